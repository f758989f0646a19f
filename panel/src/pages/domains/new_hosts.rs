//! The name servers of a form. Those that don't exist yet are created on the way.

use crate::{page_error::PageError, request_context::RequestContext};
use operations::{CreateHost, Mutation};
use registry::{Command, DomainName, host, view};
use std::net::IpAddr;

/// A line of the field `servers`: a name, and its addresses if it needs glue.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NameServer {
    pub name: String,
    pub addresses: Vec<IpAddr>,
}

impl NameServer {
    /// As requests have it. Only a TLD without host objects takes the addresses here.
    pub fn to_request(&self, are_objects: bool) -> String {
        let addresses = self.addresses.iter().filter(|_| !are_objects);
        addresses.fold(self.name.clone(), |text, address| format!("{text},{address}"))
    }

    /// Whether it lies below a domain, so that it can be created only after that.
    pub fn is_below(&self, domain: &str) -> bool {
        self.name.strip_suffix(domain).is_some_and(|labels| labels.is_empty() || labels.ends_with('.'))
    }
}

/// Reads names, each followed by its addresses. Spaces, commas and new lines separate them.
///
/// # Errors
/// The first word that is neither a host name nor the address of one.
pub fn parse(words: &[String]) -> Result<Vec<NameServer>, &str> {
    let mut servers: Vec<NameServer> = Vec::new();
    for word in words {
        match (word.parse::<IpAddr>(), servers.last_mut()) {
            (Ok(address), Some(server)) => server.addresses.push(address),
            (Ok(_), None) => return Err(word),
            (Err(_), _) => {
                let name = view::parse_name(word.trim_end_matches('.')).map_err(|_| word.as_str())?;
                servers.push(NameServer { name: name.to_string(), addresses: Vec::new() });
            }
        }
    }
    Ok(servers)
}

/// The name servers in the form.
///
/// # Errors
/// The message for the form.
pub fn from_form(ctx: &RequestContext) -> Result<Vec<NameServer>, String> {
    let words = ctx.form.words("servers");
    let servers =
        parse(&words).map_err(|word| ctx.t_args("register-server-invalid", &[("text", word.into())]))?;
    let max = usize::from(registry::tld::HOSTS_MAX);
    if servers.len() > max {
        Err(ctx.t_args("register-servers-too-many", &[("n", max.into())]))
    } else {
        Ok(servers)
    }
}

/// The name servers that are no host objects yet.
pub fn missing(ctx: &RequestContext, servers: &[NameServer]) -> Result<Vec<NameServer>, PageError> {
    let mut missing: Vec<NameServer> = Vec::new();
    for server in servers {
        let Ok(name) = DomainName::parse(&server.name) else { continue };
        if host::info::find_effective(&ctx.view, &name)?.is_none() && !missing.contains(server) {
            missing.push(server.clone());
        }
    }
    Ok(missing)
}

/// The commands that create hosts. `sponsor` is a clID, or empty if a registrar's own user acts.
pub async fn create_commands(
    ctx: &RequestContext,
    servers: Vec<NameServer>,
    sponsor: &str,
) -> Result<Vec<Command>, PageError> {
    let (context, mut commands) = (ctx.operation_context()?, Vec::new());
    for NameServer { name, addresses } in servers {
        let create = CreateHost { name, sponsor: sponsor.to_owned(), addresses, reason: String::new() };
        commands.push(create.prepare(&context).await?.command);
    }
    Ok(commands)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_belong_to_the_name_before_them() {
        let words = |text: &str| text.split(' ').map(str::to_owned).collect::<Vec<_>>();
        let servers = parse(&words("NS1.a.test. 192.0.2.1 2001:db8::1 ns.aa.test")).unwrap();
        assert_eq!(servers[0].to_request(false), "ns1.a.test,192.0.2.1,2001:db8::1");
        assert_eq!(servers[0].to_request(true), "ns1.a.test");
        assert!(servers[0].is_below("a.test") && !servers[1].is_below("a.test"));
        assert_eq!(parse(&words("192.0.2.1 ns1.a.test")), Err("192.0.2.1"));
        assert_eq!(parse(&words("ns1.a.test 192.0.2.300")), Err("192.0.2.300"));
    }
}
