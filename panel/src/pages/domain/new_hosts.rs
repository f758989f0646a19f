//! The name servers of a form. Those that don't exist yet are created on the way.

use crate::{
    components::{Inline, Line},
    forms::field_errors,
    page_error::PageError,
    pages,
    request_context::RequestContext,
};
use operations::{Mutation, host::CreateHost};
use registry::{
    Command, DomainName,
    host::{self, HostCreate},
    tld::HOSTS_MAX,
    types::idn,
};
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

/// What is wrong with the name servers of a form.
#[derive(Debug, PartialEq, Eq)]
pub enum Problem {
    /// This word is neither a host name nor the address of one.
    Unreadable(String),
    TooMany,
}

impl Problem {
    pub fn message(&self, ctx: &RequestContext) -> String {
        match self {
            Self::Unreadable(word) => {
                ctx.t_args("register-server-invalid", &[("text", word.as_str().into())])
            }
            Self::TooMany => ctx.t_args("register-servers-too-many", &[("n", HOSTS_MAX.into())]),
        }
    }
}

/// Reads names, each followed by its addresses. Spaces, commas and new lines separate them. A name that is repeated is
/// one server with all those addresses.
fn parse(words: &[String]) -> Result<Vec<NameServer>, Problem> {
    let mut servers: Vec<NameServer> = Vec::new();
    let mut current: Option<usize> = None;
    for word in words {
        let unreadable = || Problem::Unreadable(word.clone());
        if let Ok(address) = word.parse::<IpAddr>() {
            let addresses = &mut servers[current.ok_or_else(unreadable)?].addresses;
            if !addresses.contains(&address) {
                addresses.push(address);
            }
            continue;
        }

        let name = idn::parse_name(&idn::pasted_name(word)).map_err(|_| unreadable())?.to_string();
        current = servers.iter().position(|server| server.name == name);
        if current.is_none() {
            if servers.len() == usize::from(HOSTS_MAX) {
                return Err(Problem::TooMany);
            }
            current = Some(servers.len());
            servers.push(NameServer { name, addresses: Vec::new() });
        }
    }
    Ok(servers)
}

/// The name servers in the form.
pub fn from_form(ctx: &RequestContext) -> Result<Vec<NameServer>, Problem> {
    parse(&ctx.form.words("servers"))
}

/// Whether the domain's command creates the new hosts, instead of steps of their own. Staff may need approval, and a request
/// for that holds one command.
pub fn come_with_domain(ctx: &RequestContext) -> bool {
    ctx.is_staff()
}

/// The hint below the field.
pub fn hint(ctx: &RequestContext, id: &str) -> String {
    format!("{} {}", ctx.t(id), ctx.t("register-new-hosts-hint"))
}

/// The hosts for [`Command::with_new_hosts`]. `sponsor` is a clID.
pub fn for_command(servers: Vec<NameServer>, sponsor: &str) -> Vec<HostCreate> {
    let create =
        |NameServer { name, addresses }| HostCreate { name, addresses, sponsor: Some(sponsor.to_owned()) };
    servers.into_iter().map(create).collect()
}

/// The name servers that are no host objects yet, or the error for one that exists with other addresses. Other domains
/// may use that host, so a domain's form doesn't change it.
pub fn missing(
    ctx: &RequestContext,
    servers: &[NameServer],
) -> Result<Result<Vec<NameServer>, Line>, PageError> {
    let mut missing: Vec<NameServer> = Vec::new();
    for server in servers {
        let Ok(name) = DomainName::parse(&server.name) else { continue };
        match host::info::find_effective(&ctx.view, &name)? {
            Some((_, host)) if !server.addresses.is_empty() && !host.has_addresses(&server.addresses) => {
                return Ok(Err(other_addresses_error(ctx, &host)?));
            }
            None => missing.push(server.clone()),
            Some(_) => {}
        }
    }
    Ok(Ok(missing))
}

fn other_addresses_error(ctx: &RequestContext, host: &host::Host) -> Result<Line, PageError> {
    let text = |id| ctx.t_args(id, &[("name", host.name.as_str().into())]);
    if host.superordinate.is_none() {
        return Ok(field_errors::at("servers", text("register-host-external")));
    }
    if !ctx.tenant()?.covers(host.sponsor) {
        return Ok(field_errors::at("servers", text("register-host-foreign")));
    }
    let link = Inline::link(pages::host::path(&host.name), text("register-host-open"));
    Ok(field_errors::at("servers", text("register-host-differs")).and(link))
}

/// The commands with which a registrar's own user creates hosts.
pub async fn create_commands(
    ctx: &RequestContext,
    servers: Vec<NameServer>,
) -> Result<Vec<Command>, PageError> {
    let context = ctx.operation_context()?;
    let mut commands = Vec::new();
    for NameServer { name, addresses } in servers {
        let create = CreateHost { name, sponsor: String::new(), addresses, reason: String::new() };
        commands.push(create.prepare(&context).await?.command);
    }
    Ok(commands)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn words(text: &str) -> Vec<String> {
        text.split(' ').map(str::to_owned).collect()
    }

    #[test]
    fn a_repeated_name_is_one_server() {
        let typed = words("ns1.a.test 192.0.2.1 ns2.a.test NS1.a.test. 2001:db8::1 192.0.2.1");
        let servers: Vec<_> = parse(&typed).unwrap().iter().map(|server| server.to_request(false)).collect();
        assert_eq!(servers, ["ns1.a.test,192.0.2.1,2001:db8::1", "ns2.a.test"]);
    }

    #[test]
    fn addresses_belong_to_the_name_before_them() {
        let servers = parse(&words("NS1.a.test. 192.0.2.1 2001:db8::1 ns.aa.test")).unwrap();
        assert_eq!(servers[0].to_request(false), "ns1.a.test,192.0.2.1,2001:db8::1");
        assert_eq!(servers[0].to_request(true), "ns1.a.test");
        assert!(servers[0].is_below("a.test") && !servers[1].is_below("a.test"));
        assert_eq!(parse(&words("192.0.2.1 ns1.a.test")), Err(Problem::Unreadable("192.0.2.1".into())));
        assert_eq!(parse(&words("ns1.a.test 192.0.2.300")), Err(Problem::Unreadable("192.0.2.300".into())));
    }
}
