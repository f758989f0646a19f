//! `namingo-admin zone …`
//!
//! This folder has the publication of zones, and the setup of their name servers. It may not know which records a name gets.

mod delegations;
mod install;
pub(crate) mod keymgr;
pub(crate) mod servers;
mod signing;

use crate::{
    input,
    output::{
        self,
        columns::{KeyValues, columns, or_dash},
        list::{ListArgs, ListOptions, page_by_key},
        result::{CliError, CommandOutput, UNCHANGED},
    },
    target_node::TargetNode,
};
use admin::Client;
use clap::{Args, Subcommand};
use config::command_hint;
use delegations::DelegationCommand;
use operations::{
    values::Secret,
    zone::{
        AddProvider, DecideZone, ExportZone, ListProviders, ListWithheldNames, ListZones, ProviderAdded,
        ProviderKey, ProviderServer, ProviderView, PublicationDecision, ReleaseRemovals, RemoveProvider,
        UpdateProvider, WITHHELD_LISTED_MAX, ZoneState, ZoneView,
    },
};
use registry::types::idn::both_forms;
use std::{fmt::Write as _, path::PathBuf};

#[derive(Debug, Subcommand)]
pub enum ZoneCommand {
    /// Show whether each zone is published, what blocks it, and the serials at the providers' servers.
    ///
    /// The node you ask says which serial it has seen at each server. For a signed zone it also shows the keys,
    /// the stage of a rollover, problems, and what to do next.
    #[command(after_long_help = "Example:\n  namingo-admin zone status")]
    Status,
    /// List the zones with their states and serials. `zone status` also has their servers and keys.
    #[command(after_long_help = "Example:\n  namingo-admin zone list --columns zone,serial")]
    List(ListOptions),
    /// Show a zone's state and serial.
    #[command(after_long_help = "Example:\n  namingo-admin zone show example")]
    Show {
        /// The zone
        #[arg(value_parser = input::argument_parsers::name)]
        zone: String,
    },
    /// Write the published zone as a zone file.
    ///
    /// The file has a fixed order: the same serial gives the same file at every node.
    #[command(after_long_help = "Example:\n  namingo-admin zone export example > example.zone")]
    Export(ExportZone),
    /// List the names whose removal is withheld. They still resolve.
    #[command(after_long_help = "Example:\n  namingo-admin zone withheld example --format csv")]
    Withheld(ListArgs<ListWithheldNames>),
    /// Confirm that the changes which a check stopped are correct, and publish them.
    ///
    /// This approves all changes in the registry until now, unless you name a source.
    #[command(after_long_help = "Example:\n  \
        namingo-admin zone approve example --reason \"the registrant gave up 3000 domains\"")]
    Approve {
        #[command(flatten)]
        decide: DecisionArgs,
        /// Publish only the withheld removals of this source: a registrar's clID, `staff` or `system`
        #[arg(long)]
        source: Option<String>,
    },
    /// Drop the changes that a check stopped. The zone is checked again after you correct the registry.
    ///
    /// Withheld removals are checked again too: those that are now within the allowance are published.
    #[command(after_long_help = "Example:\n  \
        namingo-admin zone discard example --reason \"the names were restored\"")]
    Discard(DecisionArgs),
    /// Stop publishing changes of a zone. Name servers keep the last version.
    #[command(
        after_long_help = "Example:\n  namingo-admin zone freeze example --reason \"change of provider\""
    )]
    Freeze(DecisionArgs),
    /// Resume publishing changes of a frozen zone.
    #[command(after_long_help = "Example:\n  namingo-admin zone unfreeze example")]
    Unfreeze(DecisionArgs),
    /// Raise a zone's serial after a restore, so that it exceeds the serials at the name servers.
    #[command(after_long_help = "Example:\n  namingo-admin zone raise-serial example --above 1800000417")]
    RaiseSerial {
        #[command(flatten)]
        decide: DecisionArgs,
        /// The highest serial that any server has
        #[arg(long, value_name = "SERIAL")]
        above: u32,
    },
    /// The providers of name servers, each with its key and its servers.
    #[command(subcommand)]
    Provider(ProviderCommand),
    /// Write configuration files for a signer, a validator and public name servers.
    ///
    /// The provider's --server is the signer, its first --behind-signer the validator, and the others are public.
    /// Without a validator on another machine, the signer answers the public and feeds each --secondary.
    /// Providers without a --server take the signed zones too, with their own keys.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin zone config --install\n  \
        namingo-admin zone config --output dns --signer bind --public knot --standby 192.0.2.32:53")]
    Config(signing::ConfigArgs),
    /// Delegation checks and DS automation.
    #[command(subcommand)]
    Delegation(DelegationCommand),
}

#[derive(Debug, Args)]
pub struct DecisionArgs {
    /// The zone
    zone: String,
    /// The reason, kept in the journal
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    reason: String,
}

#[derive(Debug, Subcommand)]
pub enum ProviderCommand {
    /// Add a provider, with a new TSIG key or its own.
    ///
    /// To replace a key, add a provider of another name with the same servers, give them the new key, and remove the
    /// old one.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin zone provider add quay --server 192.0.2.1:53 --server 192.0.2.2:53\n  \
        namingo-admin zone provider add own --server 192.0.2.1:53 --secondary 192.0.2.53:53\n  \
        namingo-admin zone provider add quay --server 192.0.2.1:53 --extra-address 192.0.2.1=2001:db8::1\n  \
        namingo-admin zone provider add signer --server 192.0.2.9:53 --behind-signer 192.0.2.1:53\n  \
        namingo-admin zone provider add pier --key-name xfr.pier.example --secret-file pier.secret --zone example")]
    Add {
        #[command(flatten)]
        provider: ProviderArgs,
        /// A file with the provider's own secret in base64; - for standard input
        #[arg(long, value_name = "FILE")]
        secret_file: Option<PathBuf>,
        /// The name of its own key; default: the provider's name
        #[arg(long, value_name = "NAME", requires = "secret_file")]
        key_name: Option<String>,
        /// The algorithm of its own key: hmac-sha256 (default), hmac-sha384 or hmac-sha512
        #[arg(long, value_name = "NAME", requires = "secret_file")]
        algorithm: Option<String>,
    },
    /// List all providers with their servers.
    #[command(after_long_help = "Example:\n  namingo-admin zone provider list")]
    List(ListOptions),
    /// Show a provider with its servers.
    #[command(after_long_help = "Example:\n  namingo-admin zone provider show quay")]
    Show {
        /// The name of the provider
        name: String,
    },
    /// Replace all servers of a provider.
    ///
    /// A server that remains keeps its extra addresses, unless --extra-address gives it others. With that option and no
    /// servers, all servers remain.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin zone provider update quay --server 192.0.2.3:53\n  \
        namingo-admin zone provider update quay --extra-address 192.0.2.3=2001:db8::3")]
    Update {
        #[command(flatten)]
        provider: ProviderArgs,
        /// Let it transfer all zones again
        #[arg(long, conflicts_with = "zone")]
        all_zones: bool,
    },
    /// Remove a provider. Its key is refused from then on.
    #[command(after_long_help = "Example:\n  namingo-admin zone provider remove quay")]
    Remove(RemoveProvider),
}

#[derive(Debug, Args)]
pub struct ProviderArgs {
    /// The name of the provider and of its key: 1 to 32 lower-case letters, digits and hyphens
    name: String,
    /// A server that takes the zones from here, with its port
    #[arg(long, value_name = "ADDRESS:PORT")]
    server: Vec<String>,
    /// A server behind a signer. It is also notified, so that it updates sooner
    #[arg(long, value_name = "ADDRESS:PORT")]
    behind_signer: Vec<String>,
    /// A public server that takes the signed zones. Unlike the first --behind-signer, it is never the validator
    #[arg(long, value_name = "ADDRESS:PORT")]
    secondary: Vec<String>,
    /// Other addresses of the server whose first address is SERVER, separated by commas. Ports are optional. SERVER=none
    /// removes them
    #[arg(long, value_name = "SERVER=ADDRESS")]
    extra_address: Vec<String>,
    /// Limit the provider to this zone. Repeat it for several
    #[arg(long, value_name = "ZONE")]
    zone: Vec<String>,
}

impl ZoneCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            ZoneCommand::Status => status(&client).await,
            ZoneCommand::List(options) => list_zones(&client, &options).await,
            ZoneCommand::Show { zone } => list_zones(&client, &ListOptions::only(zone)).await,
            ZoneCommand::Export(request) => {
                client.stream(&request, output::data).await?;
                Ok(CommandOutput::empty())
            }
            ZoneCommand::Withheld(args) => list_withheld(&client, args).await,
            ZoneCommand::Approve { decide: DecisionArgs { zone, reason }, source: Some(source) } => {
                let what = format!("the removals of {source} from {} are published", both_forms(&zone));
                CommandOutput::receipt(&client.call(&ReleaseRemovals { zone, source, reason }).await?, &what)
            }
            ZoneCommand::Approve { decide, source: None } => {
                decide.run(&client, PublicationDecision::Approve, "is published as it is").await
            }
            ZoneCommand::Discard(decide) => {
                decide.run(&client, PublicationDecision::Discard, "is checked again").await
            }
            ZoneCommand::Freeze(decide) => {
                decide.run(&client, PublicationDecision::Freeze, "stays as it is").await
            }
            ZoneCommand::Unfreeze(decide) => {
                decide.run(&client, PublicationDecision::Thaw, "follows the registry again").await
            }
            ZoneCommand::RaiseSerial { decide, above } => {
                let name = registry::types::idn::parse_name(&decide.zone)
                    .map(|name| name.to_string())
                    .unwrap_or_default();
                let mut output =
                    decide.run(&client, PublicationDecision::After(above), "has a higher serial").await?;
                // The serial is raised, also if this user may not read the status.
                let zones = client.call(&ListZones {}).await.unwrap_or_default();
                output.text.extend(
                    zones
                        .iter()
                        .find(|zone| zone.zone == name)
                        .and_then(|zone| servers::signer_step(zone, above)),
                );
                Ok(output)
            }
            ZoneCommand::Provider(provider) => provider.run(&client).await,
            ZoneCommand::Config(config) => config.run(&client).await,
            ZoneCommand::Delegation(delegation) => delegation.run(&client).await,
        }
    }
}

impl DecisionArgs {
    async fn run(
        self,
        client: &Client,
        decision: PublicationDecision,
        what: &str,
    ) -> Result<CommandOutput, CliError> {
        let decide = DecideZone { zone: self.zone, decision, reason: self.reason };
        let receipt = client.call(&decide).await?;
        CommandOutput::receipt(&receipt, &format!("the zone {} {what}", both_forms(&decide.zone)))
    }
}

const ZONE_HEADING: [&str; 5] = ["ZONE", "STATE", "SERIAL", "DELEGATIONS", "PUBLISHED"];

fn zone_row(zone: &ZoneView, options: &ListOptions) -> [String; 5] {
    [
        options.name(&zone.zone),
        zone.state.to_string(),
        or_dash(zone.serial),
        zone.delegations.to_string(),
        or_dash(zone.published),
    ]
}

async fn list_zones(client: &Client, options: &ListOptions) -> Result<CommandOutput, CliError> {
    options.show(client.call(&ListZones {}).await?, ZONE_HEADING, |zone| zone_row(zone, options))
}

async fn list_withheld(
    client: &Client,
    args: ListArgs<ListWithheldNames>,
) -> Result<CommandOutput, CliError> {
    let ListArgs { request, options } = args;
    let (names, list) = options
        .fetch(WITHHELD_LISTED_MAX, async |after, wanted| {
            let names = client.call(&ListWithheldNames { zone: request.zone.clone(), after }).await?;
            Ok(page_by_key(names, wanted, WITHHELD_LISTED_MAX, |it| it.name.clone()))
        })
        .await?;

    let list = list.rows(["NAME", "SOURCE", "REGISTRAR", "STATE"], &names, |it| {
        [
            options.name(&it.name),
            it.source.clone(),
            or_dash(it.registrar.as_ref()),
            it.state.describe_conditions(),
        ]
    });
    list.if_empty("No removal is withheld.").output(&names)
}

async fn status(client: &Client) -> Result<CommandOutput, CliError> {
    let zones = client.call(&ListZones {}).await?;
    let rows: Vec<_> = zones.iter().map(|zone| zone_row(zone, &ListOptions::default())).collect();
    let mut text = columns(ZONE_HEADING, &rows);

    let server = |zone: &ZoneView| {
        let name = both_forms(&zone.zone).into_owned();
        let behind = move |s: u64| format!("{s} s behind");
        let each = zone.secondaries.iter().map(move |server| {
            let state = match server.error {
                Some(_) => "failing",
                None if server.unchecked => "unknown",
                None => "current",
            };
            let lag = server.behind_s.map_or_else(|| state.to_owned(), behind);
            let lag = server
                .ahead_of(zone.serial, &zone.secondaries)
                .map_or(lag, |source| format!("ahead of the {}", source.as_str()));
            let provider = server.provider.clone();
            [
                name.clone(),
                provider,
                server.address.clone(),
                or_dash(server.serial),
                lag,
                or_dash(server.error.as_ref()),
            ]
        });
        each.collect::<Vec<_>>()
    };
    let servers: Vec<_> = zones.iter().flat_map(server).collect();
    if !servers.is_empty() {
        text.push('\n');
        text.push_str(&columns(["ZONE", "PROVIDER", "SERVER", "SERIAL", "STATE", "LAST ERROR"], &servers));
    }

    for zone in &zones {
        write_advice(&mut text, zone);
        text.extend(
            zone.dnssec.as_ref().map(|signing| signing::describe(&zone.zone, signing, zone.import.is_some())),
        );
        text.push_str(&servers::advice(zone));
    }

    CommandOutput::new(&zones, text)
}

/// Explains what stops a zone, and what to do.
fn write_advice(text: &mut String, zone: &ZoneView) {
    let name = &zone.zone;
    let check_failure = zone.concern.as_deref().unwrap_or_default();
    let advice = match zone.state {
        ZoneState::Published if zone.rebuilding => {
            "it keeps its serial until it has all imported names.".to_owned()
        }
        ZoneState::Published => return,
        ZoneState::Unpublished if zone.import.is_some() && check_failure.is_empty() => {
            "it waits for an import: see `namingo-admin move status`.".to_owned()
        }
        ZoneState::Frozen => {
            format!("`namingo-admin zone unfreeze {name}` lets it follow the registry again.")
        }
        ZoneState::Held if zone.approvable && !zone.withheld.is_empty() => format!(
            "{check_failure}.\n  To list them: namingo-admin zone withheld {name}\n  \
             If this is right: namingo-admin zone approve {name}\n  \
             If not, restore the domains or lift their holds. To check the rest again: namingo-admin zone discard {name}"
        ),
        ZoneState::Held if zone.approvable => format!(
            "{check_failure}. The last good zone stays in service.\n  If this is right: namingo-admin zone approve {name}\n  \
             If not, correct it in the registry, then: namingo-admin zone discard {name}"
        ),
        ZoneState::Held => format!(
            "{check_failure}. The last good zone stays in service.\n  Correct it, then: namingo-admin zone discard {name}"
        ),
        ZoneState::Unpublished if check_failure.is_empty() => {
            "it is being built for the first time.".to_owned()
        }
        ZoneState::Unpublished => {
            format!("{check_failure}: `namingo-admin tld export {name}` shows the key.")
        }
    };
    let _ = write!(text, "\n{} is {}: {}\n", both_forms(name), zone.state, command_hint::complete(&advice));
}

impl ProviderArgs {
    fn servers(&self) -> Vec<ProviderServer> {
        let server = |behind_signer: bool, public: bool| {
            move |address: &String| ProviderServer {
                address: address.clone(),
                behind_signer,
                public,
                extra_addresses: None,
            }
        };
        let direct = self.server.iter().map(server(false, false));
        let behind = self.behind_signer.iter().map(server(true, false));
        direct.chain(behind).chain(self.secondary.iter().map(server(true, true))).collect()
    }

    /// The servers after an update.
    async fn updated_servers(&self, client: &Client) -> Result<Vec<ProviderServer>, CliError> {
        let mut servers = self.servers();
        if servers.is_empty() && !self.extra_address.is_empty() {
            let providers = client.call(&ListProviders {}).await?;
            let present = providers.into_iter().filter(|it| it.name == self.name).flat_map(|it| it.servers);
            servers.extend(present);
        }
        self.with_extra_addresses(servers)
    }

    fn with_extra_addresses(
        &self,
        mut servers: Vec<ProviderServer>,
    ) -> Result<Vec<ProviderServer>, CliError> {
        for option in &self.extra_address {
            let invalid = |reason: &str| CliError::Usage(format!("--extra-address {option}: {reason}"));
            let (first, addresses) = option
                .split_once('=')
                .ok_or_else(|| invalid("name the server too, as in 192.0.2.1=2001:db8::1"))?;

            let mut named = servers.iter_mut().filter(|server| server.is_named_by(first));
            let server = named.next().ok_or_else(|| {
                invalid(&format!("{} has no server {first}; name a server by its first address", self.name))
            })?;
            if named.next().is_some() {
                return Err(invalid(&format!("several servers have the address {first}; add the port")));
            }

            let extra = server.extra_addresses.get_or_insert_default();
            if addresses != "none" {
                extra.extend(addresses.split(',').map(str::to_owned));
            }
        }
        Ok(servers)
    }
}

impl ProviderCommand {
    async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        match self {
            ProviderCommand::Add { provider, secret_file, key_name, algorithm } => {
                let secret =
                    secret_file.map(|path| input::read_text(&path, input::SMALL_FILE_MAX)).transpose()?;
                let key = secret.map(|secret| ProviderKey {
                    name: key_name.unwrap_or_else(|| provider.name.clone()),
                    algorithm: algorithm.unwrap_or_else(|| "hmac-sha256".to_owned()),
                    secret: Secret::new(secret),
                });
                let add = AddProvider {
                    servers: provider.with_extra_addresses(provider.servers())?,
                    name: provider.name,
                    key,
                    zones: provider.zone,
                };

                let added = client.call(&add).await?;
                if added.unchanged {
                    return Ok(CommandOutput::new(&added, UNCHANGED)?.with_warnings(&added.warnings));
                }

                // An operator who supplied the secret doesn't need it printed.
                if add.key.is_some() {
                    return CommandOutput::new(
                        &added,
                        format!("{} can take the zones with its key {}", add.name, added.key),
                    );
                }
                render_new_provider(&added, &add.servers)
            }
            ProviderCommand::List(options) => list(client, &options).await,
            ProviderCommand::Show { name } => list(client, &ListOptions::only(name)).await,
            ProviderCommand::Update { provider, all_zones } => {
                // An empty list means all zones, so it is sent only if that was asked for.
                let zones = (all_zones || !provider.zone.is_empty()).then(|| provider.zone.clone());
                let servers = provider.updated_servers(client).await?;
                let change = UpdateProvider { servers, name: provider.name, zones };
                let receipt = client.call(&change).await?;
                let mut output =
                    CommandOutput::receipt(&receipt, &format!("{} has these servers now", change.name))?;
                if !receipt.unchanged {
                    output.text += "Servers with files of `zone config` need new ones for this change.\n";
                }
                Ok(output)
            }
            ProviderCommand::Remove(request) => {
                let receipt = client.call(&request).await?;
                let mut output =
                    CommandOutput::receipt(&receipt, &format!("{} gets no zones any more", request.name))?;
                output.text +=
                    "A signer or validator accepts its key until you install new files of `zone config`.\n";
                Ok(output)
            }
        }
    }
}

fn render_new_provider(added: &ProviderAdded, servers: &[ProviderServer]) -> Result<CommandOutput, CliError> {
    let text = KeyValues::default()
        .with("key", &added.key)
        .with("algorithm", &added.algorithm)
        .with("secret", added.secret.expose())
        .with("catalog zone", &added.catalog)
        .text();
    // a key that the registry makes has the provider's name
    let name = &added.key;
    // Servers behind another provider's signer get their files with that provider's.
    let is_guest = !servers.is_empty() && servers.iter().all(|server| server.behind_signer);
    let option = if is_guest { String::new() } else { format!(" --provider {name}") };
    let head = format!("{name} can take the zones with this key:");
    Ok(CommandOutput::new(
        added,
        format!(
            "{head}\n{text}`namingo-admin zone config --output DIR{option}` writes the configuration for its servers."
        ),
    )?.with_warnings(&added.warnings))
}

async fn list(client: &Client, options: &ListOptions) -> Result<CommandOutput, CliError> {
    let mut providers = client.call(&ListProviders {}).await?;
    let list = options.cut(&mut providers)?;

    let rows = |provider: &ProviderView| {
        let row = |address: &str, how: &str| {
            [provider.name.clone(), address.to_owned(), how.to_owned(), provider.created.to_string()]
        };
        if provider.servers.is_empty() {
            return vec![row("-", "-")];
        }
        let how = |server: &ProviderServer| match (server.public, server.behind_signer) {
            (true, _) => "as a secondary",
            (false, true) => "behind a signer",
            (false, false) => "from here",
        };
        provider.servers.iter().map(|server| row(&server.address, how(server))).collect()
    };

    let mut text = String::new();
    for provider in &providers {
        text.extend(provider.key.as_ref().map(|key| format!("{} has its own key {key}.\n", provider.name)));
        if let Some(keystore) = &provider.keystore {
            let _ =
                writeln!(text, "The signer of {} keeps its keys in the keystore {keystore}.", provider.name);
        }
        for (first, extra) in &provider.extra_addresses {
            let _ = writeln!(text, "{first} of {} also answers at: {}", provider.name, extra.join(", "));
        }
        if !provider.zones.is_empty() {
            let zones: Vec<_> = provider.zones.iter().map(|zone| both_forms(zone)).collect();
            let _ = writeln!(text, "{} is limited to: {}", provider.name, zones.join(", "));
        }
    }

    list.row_groups(["PROVIDER", "SERVER", "TAKES ZONES", "SINCE"], &providers, rows)
        .between("", &text)
        .output(&providers)
}
