//! Writes the archive for a bug report. It leaves out every text that a user or an outside service has written.

use crate::output::result::{CliError, CommandOutput};
use admin::{CallError, Client};
use config::ClusterFile;
use operations::{
    cluster::{ShowClusterStatus, ShowJobs},
    doctor::RunDoctor,
    zone::ListZones,
};
use serde::Serialize;
use serde_json::{Value, json};
use std::{env::consts, io, path::Path, time::UNIX_EPOCH};

/// The fields that can name a user or a registrant's domain, or quote a URL with a token.
const PRIVATE_FIELDS: [&str; 7] = ["warnings", "by", "reason", "step", "command", "last_error", "concern"];

/// A part that can't be read is left out, because a node that is down is a reason for a report.
pub async fn write(client: &Client, config: &Path, path: &Path) -> Result<CommandOutput, CliError> {
    let version = json!({"version": env!("CARGO_PKG_VERSION"), "os": consts::OS, "arch": consts::ARCH});
    let settings = ClusterFile::load(config).map_err(|error| CliError::Failed(error.to_string()));
    let parts = [
        ("version.json", Ok(version)),
        ("settings.json", settings.map(|file| json!(file.redacted_settings()))),
        ("doctor.json", redacted(client.call(&RunDoctor {}).await)),
        ("cluster.json", redacted(client.call(&ShowClusterStatus {}).await)),
        ("jobs.json", redacted(client.call(&ShowJobs {}).await)),
        ("zones.json", redacted(client.call(&ListZones {}).await)),
    ];

    let mut files = Vec::new();
    let mut left_out = Vec::new();
    for (name, part) in parts {
        match part {
            Ok(value) => files.push((name, value)),
            Err(error) => left_out.push(format!("{name} is left out: {error}")),
        }
    }
    archive(path, &files)
        .map_err(|error| CliError::Failed(format!("{}: {error}; choose another file", path.display())))?;

    let names: Vec<&str> = files.iter().map(|(name, _)| *name).collect();
    let text = format!(
        "{} has {}.\nIt names your servers, TLDs and registrars. Nothing was sent.\n{}",
        path.display(),
        names.join(", "),
        left_out.join("\n")
    );
    CommandOutput::new(&json!({"file": path.to_string_lossy(), "parts": names, "left_out": left_out}), text)
}

fn redacted(reply: Result<impl Serialize, CallError>) -> Result<Value, CliError> {
    let mut value = serde_json::to_value(reply?).map_err(|error| CliError::Failed(error.to_string()))?;
    remove_private_fields(&mut value);
    Ok(value)
}

fn remove_private_fields(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(remove_private_fields),
        Value::Object(fields) => {
            fields.retain(|name, _| !PRIVATE_FIELDS.contains(&name.as_str()));
            fields.values_mut().for_each(remove_private_fields);
        }
        _ => {}
    }
}

fn archive(path: &Path, files: &[(&str, Value)]) -> io::Result<()> {
    let mut archive = tar::Builder::new(Vec::new());
    for (name, value) in files {
        let text = format!("{value:#}\n");
        let mut header = tar::Header::new_ustar();
        header.set_size(text.len() as u64);
        header.set_mode(0o644);
        header.set_mtime(UNIX_EPOCH.elapsed().unwrap_or_default().as_secs());
        archive.append_data(&mut header, format!("namingo-doctor/{name}"), text.as_bytes())?;
    }
    durable::write_new(path, archive.into_inner()?, durable::DEFAULT_MODE)
}
