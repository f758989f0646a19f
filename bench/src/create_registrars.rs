//! Creates more registrars than the three of `dev`, with `namingo-admin`.

use crate::{
    child_process,
    clients::epp::{Account, Accounts},
};
use std::{
    error::Error,
    io::Write,
    path::{Path, PathBuf},
    process::{Command, Stdio},
};

#[derive(Debug, clap::Args)]
pub struct Settings {
    /// Number of registrars; they are called bench-01, bench-02 and so on, with passwords NAME-secret
    #[arg(long, default_value_t = 32, value_parser = clap::value_parser!(u16).range(4..=99))]
    pub count: u16,
    /// Directory of the registry's data
    #[arg(long, default_value = "data/dev")]
    pub data_dir: PathBuf,
}

impl Settings {
    /// Creates them in a running registry.
    ///
    /// # Errors
    /// `namingo-admin` reports an error.
    pub fn run(&self) -> Result<(), Box<dyn Error>> {
        let accounts = Accounts { registrars: self.count }.list();
        let created = create_missing(&self.data_dir, &accounts)?;
        println!("{} registrars, {created} of them new", accounts.len());
        Ok(())
    }
}

/// Returns the accounts and creates those that `dev` doesn't have.
///
/// # Errors
/// `namingo-admin` reports an error.
pub fn ensure(wanted: &Accounts, data_dir: &Path) -> Result<Vec<Account>, Box<dyn Error>> {
    let accounts = wanted.list();
    create_missing(data_dir, &accounts)?;
    Ok(accounts)
}

/// Creates the missing registrars and returns their number.
fn create_missing(data_dir: &Path, accounts: &[Account]) -> Result<usize, Box<dyn Error>> {
    let list = admin(data_dir, &["registrar", "list", "--json"], "")?;
    let list: serde_json::Value = serde_json::from_str(&list)?;
    let handles: Vec<&str> =
        list.as_array().into_iter().flatten().filter_map(|registrar| registrar["handle"].as_str()).collect();
    let missing = || accounts.iter().filter(|account| !handles.contains(&account.registrar.as_str()));
    for account in missing() {
        let name = format!("Registrar {}", account.registrar);
        let create = [
            "registrar",
            "create",
            &account.registrar,
            "--name",
            &name,
            "--password-stdin",
            "--allow-from-anywhere",
        ];
        admin(data_dir, &create, &account.password)?;
    }
    Ok(missing().count())
}

/// Runs `namingo-admin` and returns its output.
///
/// # Errors
/// It fails. The message includes its error output.
pub fn admin(data_dir: &Path, arguments: &[&str], input: &str) -> Result<String, Box<dyn Error>> {
    let mut child = Command::new(child_process::sibling_binary("namingo-admin")?)
        .arg("--data-dir")
        .arg(data_dir)
        .args(arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()?;
    if let Some(mut stdin) = child.stdin.take() {
        stdin.write_all(input.as_bytes())?;
    }
    let output = child.wait_with_output()?;
    if output.status.success() {
        return Ok(String::from_utf8(output.stdout)?);
    }
    let error = String::from_utf8_lossy(&output.stderr);
    Err(format!("namingo-admin {}: {}", arguments.join(" "), error.trim()).into())
}
