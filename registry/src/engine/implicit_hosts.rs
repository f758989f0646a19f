//! Creates the name servers that a create or an update of a domain names, in the same command. EPP needs a command for each,
//! and two more for a domain whose name servers are below itself.

use crate::{
    Command, DomainName, Feature, Refusal, Reply, RuleError,
    billing::Purchase,
    domain::{self, NameServers},
    engine::{
        rule::{Rule, RuleContext},
        tables::HOST_NAME,
    },
    host::{self, HostCreate},
    tld::{self, HOSTS_MAX, NameLocation},
};
use std::net::IpAddr;
use storage::Read;

impl Command {
    /// Lets a create or an update of a domain create these hosts first. A request for approval holds one command, so this is
    /// how it covers both. Other commands stay as they are.
    #[must_use]
    pub fn with_new_hosts(mut self, hosts: Vec<HostCreate>) -> Command {
        match &mut self {
            Command::DomainCreate(create) => create.options.new_hosts = hosts,
            Command::DomainUpdate(update) => update.new_hosts = hosts,
            Command::CommandWithTerms(with_terms) => match &mut with_terms.command {
                Purchase::Create(create) => create.options.new_hosts = hosts,
                Purchase::Update(update) => update.new_hosts = hosts,
                _ => {}
            },
            _ => {}
        }
        self
    }

    /// What [`Command::with_new_hosts`] has set.
    pub fn new_hosts(&self) -> &[HostCreate] {
        match self.unconditional() {
            Command::DomainCreate(create) => &create.options.new_hosts,
            Command::DomainUpdate(update) => &update.new_hosts,
            Command::CommandWithTerms(with_terms) => match &with_terms.command {
                Purchase::Create(create) => &create.options.new_hosts,
                Purchase::Update(update) => &update.new_hosts,
                _ => &[],
            },
            _ => &[],
        }
    }
}

/// Creates the hosts of [`Command::with_new_hosts`]. Several waiting requests can bring the same host, so one that exists
/// with the same addresses is no error. See [`HostCreate::create`] for `new_domain`.
pub(crate) fn create_listed(
    ctx: &mut RuleContext<'_>,
    hosts: &[HostCreate],
    new_domain: Option<&DomainName>,
) -> Result<(), RuleError> {
    // The domain's rule refuses more name servers than that.
    for host in hosts.iter().take(HOSTS_MAX.into()) {
        if !has_host(ctx, &host.name, &host.addresses)? {
            host.create(ctx, new_domain)?;
        }
    }
    Ok(())
}

/// Applies a command after creating the hosts that it lacks. Its refusal undoes them too.
pub(super) fn apply(ctx: &mut RuleContext<'_>, command: &Command) -> Result<Reply, RuleError> {
    match added_name_servers(command) {
        Some(NameServers::Objects(names)) => create_external_hosts(ctx, names)?,
        Some(NameServers::Attributes(servers)) if Feature::GlueCreatesHosts.is_on(ctx)? => {
            if let Ok(name) = DomainName::parse(&command.object())
                && tld::locate(ctx, &name)?.superordinate_domain() == Some(&name)
            {
                return apply_with_glue(ctx, command, &name, servers);
            }
        }
        _ => {}
    }
    apply_rule(ctx, command)
}

fn apply_rule(ctx: &mut RuleContext<'_>, command: &Command) -> Result<Reply, RuleError> {
    command.rule().ok_or(Refusal::NotOperator)?.apply(ctx)
}

/// For a domain in a TLD with host objects: each name server with glue becomes a host.
fn apply_with_glue(
    ctx: &mut RuleContext<'_>,
    command: &Command,
    name: &DomainName,
    servers: &[(String, Vec<IpAddr>)],
) -> Result<Reply, RuleError> {
    let names: Vec<String> = servers.iter().map(|(server, _)| server.clone()).collect();
    let mut command = command.clone();
    let is_create = set_name_servers(&mut command, NameServers::Objects(names.clone()));
    // Otherwise a refusal about a host would hide that the domain is taken, or missing.
    if is_create == domain::find(ctx, name)?.is_some() {
        return apply_rule(ctx, &command);
    }

    for (server, addresses) in servers.iter().take(HOSTS_MAX.into()).filter(|(_, glue)| !glue.is_empty()) {
        if !has_host(ctx, server, addresses)? {
            let create = HostCreate { name: server.clone(), addresses: addresses.clone(), sponsor: None };
            create.create(ctx, is_create.then_some(name))?;
        }
    }
    create_external_hosts(ctx, &names)?;

    let reply = apply_rule(ctx, &command)?;
    // A domain that waits for a decision can't get hosts, as with EPP.
    if is_create && !matches!(reply, Reply::DomainCreated { .. }) {
        return Err(Refusal::HostAttributesUnsupported.into());
    }
    Ok(reply)
}

/// Whether a host exists with exactly these addresses.
fn has_host(ctx: &RuleContext<'_>, text: &str, addresses: &[IpAddr]) -> Result<bool, RuleError> {
    let Ok(name) = DomainName::parse(text) else { return Ok(false) };
    Ok(host::by_name(ctx, &name)?.is_some_and(|(_, host)| host.has_addresses(addresses)))
}

fn added_name_servers(command: &Command) -> Option<&NameServers> {
    match command {
        Command::DomainCreate(create) => Some(&create.name_servers),
        Command::DomainUpdate(update) => Some(&update.add.hosts),
        Command::CommandWithTerms(with_terms) => match &with_terms.command {
            Purchase::Create(create) => Some(&create.name_servers),
            Purchase::Update(update) => Some(&update.add.hosts),
            _ => None,
        },
        _ => None,
    }
}

/// Replaces [`added_name_servers`]. Returns whether the command is a create.
fn set_name_servers(command: &mut Command, servers: NameServers) -> bool {
    let (added, is_create) = match command {
        Command::DomainCreate(create) => (&mut create.name_servers, true),
        Command::DomainUpdate(update) => (&mut update.add.hosts, false),
        Command::CommandWithTerms(with_terms) => match &mut with_terms.command {
            Purchase::Create(create) => (&mut create.name_servers, true),
            Purchase::Update(update) => (&mut update.add.hosts, false),
            _ => return false,
        },
        _ => return false,
    };
    *added = servers;
    is_create
}

/// A name that can't become an external host is left to the domain's rule, whose refusal names the field.
fn create_external_hosts(ctx: &mut RuleContext<'_>, names: &[String]) -> Result<(), RuleError> {
    for name in names.iter().take(HOSTS_MAX.into()).filter_map(|text| DomainName::parse(text).ok()) {
        if !ctx.has(&HOST_NAME, &name)?
            && !name.is_single_label()
            && matches!(tld::locate(ctx, &name)?, NameLocation::Foreign)
        {
            HostCreate { name: name.to_string(), addresses: Vec::new(), sponsor: None }.apply(ctx)?;
        }
    }
    Ok(())
}
