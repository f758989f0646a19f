//! Data that an edge must receive. It gets only public rows, so the files of cases don't delay it.

use std::{fs, path::Path};
use test_support::Rng;

/// A slow link still delivers such an entry within seconds, so the edge doesn't count as stuck.
pub(super) const TABLE_BYTES: usize = 256 << 10;

/// Adds `tlds` TLDs whose names begin with `prefix`, each with a large IDN table. Their files are written to `dir`.
pub fn write_public_backlog(dir: &Path, prefix: &str, tlds: u64, admin: impl Fn(&str) -> String) {
    for number in 0..tlds {
        let name = format!("{prefix}-{number}");
        let mut rng = Rng::new(number + 1);
        let mut table = format!("U+00E4 # {name}\n");
        while table.len() < TABLE_BYTES {
            table += &format!("# {:016x}\n", rng.below(u64::MAX));
        }
        fs::write(dir.join(format!("{name}.txt")), table).expect("a temporary file");

        let file = dir.join(format!("{name}.toml"));
        let policy = format!("zone = \"{name}.test\"\nroid_suffix = \"BULK\"\nidn = [\"{name}.txt\"]\n");
        fs::write(&file, policy).expect("a temporary file");
        admin(&plan_tld(&file.display().to_string(), &admin));
    }
}

/// Plans the TLD in `file`. Returns the command that applies the plan.
pub(super) fn plan_tld(file: &str, admin: impl Fn(&str) -> String) -> String {
    let output = admin(&format!("tld plan {file}"));
    let plan = output.rsplit("--plan ").next().and_then(|rest| rest.split_whitespace().next());
    format!("tld apply {file} --plan {}", plan.expect("a plan"))
}
