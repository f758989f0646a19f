//! Reads and writes the section `[mail]`.

use super::{
    ConfigError,
    parse::Section,
    validate::parse_url,
    write::{key, quoted},
};
use crate::{MailConfig, MailTls};
use registry::{EmailAddress, HttpUrl};
use std::{
    fmt::{self, Formatter},
    net::IpAddr,
    ops::RangeInclusive,
    path::PathBuf,
};

const MAIL: &[&str] =
    &["server", "port", "tls", "user", "password_file", "from", "returns", "staff", "pages"];
const PORT: RangeInclusive<u32> = 1..=65_535;

pub(super) fn read(root: &Section<'_>) -> Result<Option<MailConfig>, ConfigError> {
    let Some(section) = root.optional_section("mail", MAIL)? else { return Ok(None) };
    let tls = section.parsed::<MailTls>("tls")?.unwrap_or_default();
    let port = section.integer_in("port", &PORT)?.and_then(|port| u16::try_from(port).ok());
    let login = match (section.optional_text("user")?, section.optional_text("password_file")?) {
        (Some(user), Some(file)) => Some((user.to_owned(), PathBuf::from(file))),
        (None, None) => None,
        (Some(_), None) => return Err(section.error("user", "needs password_file too")),
        (None, Some(_)) => return Err(section.error("password_file", "needs user too")),
    };
    let config = MailConfig {
        server: section.text("server")?.to_owned(),
        port: port.unwrap_or(tls.default_port()),
        tls,
        login,
        from: section.text("from")?.to_owned(),
        returns: section.optional_text("returns")?.map(str::to_owned),
        staff: section.optional_text("staff")?.map(str::to_owned),
        pages: section.text("pages")?.to_owned(),
    };
    validate(&section, &config)?;
    Ok(Some(config))
}

fn validate(section: &Section<'_>, config: &MailConfig) -> Result<(), ConfigError> {
    if config.server.is_empty()
        || !config.server.bytes().all(|b| b.is_ascii_alphanumeric() || b"-.:".contains(&b))
    {
        return Err(section.error("server", "must be a name or an address, without a port"));
    }
    if config.tls == MailTls::None && config.login.is_some() && !is_loopback(&config.server) {
        let reason = "without TLS the password could be read on its way; use tls or starttls";
        return Err(section.error("tls", reason));
    }

    let from = config.from.strip_suffix('>').and_then(|from| from.rsplit_once('<'));
    let (name, address) = from.unwrap_or(("", &config.from));
    if name.chars().any(|c| c.is_control() || c == '<') || EmailAddress::parse_internal(address).is_none() {
        let reason = "must be an address such as \"Example Registry <noreply@registry.example>\"";
        return Err(section.error("from", reason));
    }
    for (key, value) in [("returns", &config.returns), ("staff", &config.staff)] {
        if value.as_deref().is_some_and(|value| EmailAddress::parse_internal(value).is_none()) {
            return Err(section.error(key, "must be an address such as \"returns@registry.example\""));
        }
    }

    if !parse_url(&config.pages).is_some_and(HttpUrl::is_https) || !config.pages.ends_with('/') {
        let reason = "must be the URL at which registrants reach the control panel, such as \"https://registry.example/\", \
                   with a slash at its end";
        return Err(section.error("pages", reason));
    }

    Ok(())
}

/// Whether the server is on this machine.
fn is_loopback(server: &str) -> bool {
    server == "localhost" || server.parse::<IpAddr>().is_ok_and(|address| address.is_loopback())
}

pub(super) fn write(f: &mut Formatter<'_>, config: &MailConfig) -> fmt::Result {
    f.write_str("\n[mail]\n")?;
    key(f, "server", &quoted(&config.server), "the server that takes our mail")?;
    key(f, "port", &config.port.to_string(), "usually 587; 465 with tls, 25 with none")?;
    key(f, "tls", &quoted(&config.tls.to_string()), "starttls, tls or none")?;
    if let Some((user, file)) = &config.login {
        key(f, "user", &quoted(user), "for the log-in at the server")?;
        key(f, "password_file", &quoted(&file.to_string_lossy()), "relative to this file")?;
    }
    key(f, "from", &quoted(&config.from), "whom registrants see as the sender")?;
    if let Some(returns) = &config.returns {
        key(f, "returns", &quoted(returns), "where undeliverable mail returns to")?;
    }
    if let Some(staff) = &config.staff {
        key(f, "staff", &quoted(staff), "the registry's staff")?;
    }
    key(f, "pages", &quoted(&config.pages), "the control panel, as registrants reach it")
}
