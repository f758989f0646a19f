//! Prints what an import would read from a deposit or a folder, without a registry: objects as JSON on stdout, and notices,
//! errors and the census on stderr. The output has personal data.
//!
//!     cargo run -p escrow --example read_objects FILES

use escrow::RecordSource;
use std::{env, error::Error, path::PathBuf, process::ExitCode};

fn main() -> ExitCode {
    print_objects().unwrap_or_else(|error| {
        eprintln!("{error}");
        ExitCode::FAILURE
    })
}

fn print_objects() -> Result<ExitCode, Box<dyn Error>> {
    let path = PathBuf::from(env::args_os().nth(1).ok_or("name a deposit or a folder")?);
    let mut has_errors = false;
    let audit = RecordSource::open(&path)?.audit(|found| {
        match found.object {
            Ok(object) => println!("{}", serde_json::to_string(&object)?),
            Err(error) => {
                eprintln!("{}: {error}", found.location);
                has_errors = true;
            }
        }
        Ok::<(), Box<dyn Error>>(())
    })?;
    audit.notices.iter().for_each(|notice| eprintln!("{notice}"));
    audit.unbalanced().for_each(|count| eprintln!("not accounted for: {count}"));
    Ok(if has_errors || audit.unbalanced().next().is_some() { ExitCode::FAILURE } else { ExitCode::SUCCESS })
}
