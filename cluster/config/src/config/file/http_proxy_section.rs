//! Reads and writes the section `[http_proxy]`.

use super::{
    ConfigError,
    parse::Section,
    write::{key, quoted},
};
use http_client::{Proxy, Url};
use ipnet::IpNet;
use std::{
    fmt::{self, Formatter},
    net::IpAddr,
};

const KEYS: &[&str] = &["url", "no_proxy"];

pub(super) fn read(root: &Section<'_>) -> Result<Option<Proxy>, ConfigError> {
    let Some(section) = root.optional_section("http_proxy", KEYS)? else { return Ok(None) };

    // The error doesn't quote the URL, which may have a password.
    let Some(url) = Url::parse(section.text("url")?).ok().filter(is_proxy_url) else {
        return Err(section.error("url", "must be http://HOST:PORT or http://USER:PASSWORD@HOST:PORT"));
    };

    let mut no_proxy = Vec::new();
    for entry in section.texts("no_proxy")?.unwrap_or_default() {
        if !is_domain(entry) && entry.parse::<IpNet>().is_err() && entry.parse::<IpAddr>().is_err() {
            let reason =
                format!("{entry:?} is not a domain or a network, such as \"nic.example\" or \"10.0.0.0/8\"");
            return Err(section.error("no_proxy", reason));
        }
        no_proxy.push(entry.to_owned());
    }
    Ok(Some(Proxy { url, no_proxy }))
}

fn is_proxy_url(url: &Url) -> bool {
    let ends_after_port = url.path() == "/" && url.query().is_none() && url.fragment().is_none();
    url.scheme() == "http" && url.domain().is_none_or(is_domain) && ends_after_port
}

fn is_domain(text: &str) -> bool {
    !text.is_empty() && text.chars().all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c))
}

pub(super) fn write(f: &mut Formatter<'_>, proxy: Option<&Proxy>) -> fmt::Result {
    let Some(proxy) = proxy else { return Ok(()) };
    f.write_str("\n[http_proxy]\n")?;
    key(f, "url", &quoted(proxy.url.as_str()), "for outgoing HTTP, except webhooks")?;
    let direct: Vec<String> = proxy.no_proxy.iter().map(|entry| quoted(entry)).collect();
    key(f, "no_proxy", &format!("[{}]", direct.join(", ")), "called directly, like loopback")
}
