//! Reads and writes the section `[service]`, which names the provider that verifies registrants.

use super::{
    ConfigError,
    parse::Section,
    validate::is_secure_url,
    write::{key, quoted},
};
use crate::ServiceConfig;
use std::{
    fmt::{self, Formatter},
    path::PathBuf,
};

const SERVICE: &[&str] = &["url", "secret_file"];

pub(super) fn read(root: &Section<'_>) -> Result<Option<ServiceConfig>, ConfigError> {
    let Some(section) = root.optional_section("service", SERVICE)? else { return Ok(None) };
    let url = section.text("url")?.to_owned();
    if !is_secure_url(&url) {
        let reason = "must be a URL with https, such as \"https://verify.example/namingo\"";
        return Err(section.error("url", reason));
    }
    Ok(Some(ServiceConfig { url, secret_file: PathBuf::from(section.text("secret_file")?) }))
}

pub(super) fn write(f: &mut Formatter<'_>, config: &ServiceConfig) -> fmt::Result {
    f.write_str("\n[service]\n")?;
    key(f, "url", &quoted(&config.url), "the service that verifies registrants")?;
    key(f, "secret_file", &quoted(&config.secret_file.to_string_lossy()), "both sides sign with it")
}
