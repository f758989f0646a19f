//! Follows "Keep the keys in an HSM" of `docs/how-to/dnssec.md`, with Knot and SoftHSM.

use super::{
    servers::{Daemon, PROGRAMS, dig, wait_for},
    signed_registry::{self as signed, PUBLIC, SIGNER, at},
};
use std::{
    collections::BTreeSet,
    fs,
    net::SocketAddr,
    path::{Path, PathBuf},
    process::Command,
};
use tests::{
    admin_cli::admin,
    name_servers::{are_installed, server_program},
    test_cluster::TestCluster,
};

const MODULE: &str = "/usr/lib/softhsm/libsofthsm2.so";
const PIN: &str = "pin-of-the-test";
const WARNING: &str = "Existing keys don't move there by themselves";

/// A token of SoftHSM in a directory of the test.
struct Token {
    config: PathBuf,
}

impl Token {
    fn create(dir: &Path) -> Token {
        let tokens = dir.join("tokens");
        fs::create_dir_all(&tokens).unwrap();
        let token = Token { config: dir.join("softhsm2.conf") };
        fs::write(&token.config, format!("directories.tokendir = {}\n", tokens.display())).unwrap();
        token.run(
            Path::new("softhsm2-util"),
            &["--init-token", "--free", "--label", "zones", "--pin", PIN, "--so-pin", PIN],
        );
        token
    }

    fn run(&self, program: &Path, arguments: &[&str]) {
        let mut command = Command::new(program);
        let output = command.args(arguments).env("SOFTHSM2_CONF", &self.config).output().unwrap();
        assert!(output.status.success(), "{arguments:?}: {output:?}");
    }

    /// Writes the operator's file into the signer's directory, and returns its path.
    fn define_keystore(&self, signer_dir: &Path) -> PathBuf {
        let path = signer_dir.join("keystore.conf");
        let config = format!("pkcs11:token=zones;pin-value={PIN} {MODULE}");
        fs::write(&path, format!("keystore:\n  - id: hsm\n    backend: pkcs11\n    config: \"{config}\"\n"))
            .unwrap();
        path
    }

    fn start_signer(&self, config: &Path) -> Daemon {
        Daemon::start_with_env("knot", config, &[("SOFTHSM2_CONF", &self.config)])
    }
}

/// A registry with the zone `xx`, and a provider whose signer answers the public.
fn registry_with_signer() -> (TestCluster, SocketAddr) {
    let registry = TestCluster::start(1, 0);
    signed::create_tld(&registry, "xx", &[]);
    let signer = at(&registry, SIGNER);
    admin(
        &registry,
        &format!("zone provider add own --server {signer} --secondary {}", at(&registry, PUBLIC)),
    );
    (registry, signer)
}

fn write_config(registry: &TestCluster, signer: SocketAddr, flags: &str) -> PathBuf {
    signed::write_configs(registry, 1, &format!("--short-timings {flags}"))[&signer].1.clone().into()
}

/// The files below a directory that have a private key in PEM.
fn private_key_files(dir: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for path in fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().path()) {
        if path.is_dir() {
            found.extend(private_key_files(&path));
        } else if path.is_file() && String::from_utf8_lossy(&fs::read(&path).unwrap()).contains("PRIVATE KEY")
        {
            found.push(path);
        }
    }
    found
}

/// The tags of the keys that sign the answer to a query.
fn signing_tags(signer: SocketAddr, query: &str) -> BTreeSet<String> {
    let response = dig(signer, &format!("+tcp +noall +answer {query}"));
    let records = response.lines().map(|line| Vec::from_iter(line.split_whitespace()));
    records.filter(|words| words.get(3) == Some(&"RRSIG")).map(|words| words[10].to_owned()).collect()
}

fn wait_signed(daemon: &Daemon, signer: SocketAddr, query: &str) -> BTreeSet<String> {
    wait_for(|| Some(signing_tags(signer, query)).filter(|tags| !tags.is_empty()).ok_or_else(|| daemon.log()))
}

/// Checks every signature of the zone that the signer has.
fn verify_zone(daemon: &Daemon, dir: &Path) {
    daemon.knotc(&format!("zone-flush xx +outdir {}", dir.display()));
    super::servers::run(dir, "dnssec-verify", &["-o", "xx", "xx.zone"]);
}

fn has_programs() -> bool {
    are_installed(&PROGRAMS) && are_installed(&["softhsm2-util", "keymgr", "dnssec-verify"])
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn knot_signs_and_rolls_its_keys_with_no_private_key_in_a_file() {
    if !has_programs() {
        return;
    }
    let (registry, signer) = registry_with_signer();
    let token = Token::create(&registry.data_dir.with_file_name("hsm"));
    write_config(&registry, signer, "--keystore hsm");
    // The second call has to remember the keystore, also after a change of the provider.
    admin(
        &registry,
        &format!("zone provider update own --server {signer} --secondary {}", at(&registry, 22)),
    );
    let config = write_config(&registry, signer, "");
    token.define_keystore(&config.with_extension(""));

    let daemon = token.start_signer(&config);
    let old_zsk = wait_signed(&daemon, signer, "xx SOA");
    let old_ksk = wait_signed(&daemon, signer, "xx DNSKEY");
    daemon.knotc("zone-ksk-submitted xx");
    daemon.knotc("zone-key-rollover xx zsk");
    wait_for(|| {
        let tags = signing_tags(signer, "xx SOA");
        if !tags.is_empty() && tags.is_disjoint(&old_zsk) { Ok(()) } else { Err(daemon.log()) }
    });
    wait_for(|| {
        let keys = dig(signer, "+tcp +short +nodnssec xx DNSKEY");
        if keys.lines().count() == 2 { Ok(()) } else { Err(keys) }
    });
    daemon.knotc("zone-key-rollover xx ksk");
    wait_for(|| {
        let has_new_ksk = !signing_tags(signer, "xx DNSKEY").is_subset(&old_ksk);
        if has_new_ksk { Ok(()) } else { Err(daemon.log()) }
    });

    let dir = config.parent().unwrap();
    verify_zone(&daemon, dir);
    assert_eq!(private_key_files(dir), Vec::<PathBuf>::new());
    assert!(!fs::read_to_string(&config).unwrap().contains(PIN));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn existing_keys_move_into_the_hsm_as_the_guide_says() {
    if !has_programs() {
        return;
    }
    let (registry, signer) = registry_with_signer();
    let token = Token::create(&registry.data_dir.with_file_name("hsm"));
    let config = write_config(&registry, signer, "");
    let signer_dir = config.with_extension("");
    let daemon = token.start_signer(&config);
    let ksk = wait_signed(&daemon, signer, "xx DNSKEY");
    let files = private_key_files(&signer_dir);
    assert_eq!(files.len(), 2);

    let scratch = registry.data_dir.with_file_name("import");
    fs::create_dir_all(&scratch).unwrap();
    let import = scratch.join("import.conf");
    let text = format!(
        "include: {}\ndatabase:\n    storage: {}\npolicy:\n  - id: hsm\n    keystore: hsm\n\
         template:\n  - id: default\n    dnssec-policy: hsm\n",
        token.define_keystore(&signer_dir).display(),
        scratch.display()
    );
    fs::write(&import, text).unwrap();
    for file in &files {
        let file = file.to_str().unwrap();
        token.run(
            &server_program("keymgr"),
            &["-c", import.to_str().unwrap(), "xx", "import-pem", file, "algorithm=13"],
        );
    }

    write_config(&registry, signer, "--keystore hsm");
    daemon.knotc("reload");
    files.iter().for_each(|file| fs::remove_file(file).unwrap());
    daemon.knotc("zone-sign xx");
    assert_eq!(signing_tags(signer, "xx DNSKEY"), ksk);
    verify_zone(&daemon, &scratch);
    assert_eq!([private_key_files(&signer_dir), private_key_files(&scratch)].concat(), Vec::<PathBuf>::new());
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn the_keystore_is_checked_remembered_and_forgotten() {
    let (registry, _) = registry_with_signer();
    let dir = registry.data_dir.with_file_name("system");
    let command =
        format!("zone config --output {} --standby {}", dir.display(), at(&registry, signed::STANDBY));
    let refused =
        |flags: &str| registry.admin_refused(1, &Vec::from_iter(format!("{command} {flags}").split(' ')));
    let files_with_keystore = || {
        let texts =
            fs::read_dir(&dir).unwrap().map(|entry| fs::read_to_string(entry.unwrap().path()).unwrap());
        texts
            .filter(|text| text.contains("keystore: \"hsm\"") && text.contains("/etc/knot/keystore.conf"))
            .count()
    };

    let uri = refused("--keystore pkcs11:pin-value=1234");
    assert!(uri.contains("takes the id") && !uri.contains("1234"), "{uri}");
    assert!(refused("--keystore hsm --signer bind").contains("needs knot"));
    assert!(!admin(&registry, &command).contains(WARNING));

    for flags in [" --keystore hsm", ""] {
        assert!(admin(&registry, &format!("{command}{flags}")).contains(WARNING));
        assert_eq!(files_with_keystore(), 2, "the signer and the standby");
    }
    assert!(admin(&registry, "zone provider list").contains("in the keystore hsm"));
    assert!(refused("--signer bind").contains("--no-keystore"));

    assert!(admin(&registry, &format!("{command} --no-keystore")).contains(WARNING));
    assert!(!admin(&registry, &command).contains(WARNING));
    assert_eq!(files_with_keystore(), 0);
}
