//! `namingo-admin registrar …`

pub(crate) mod api_token;
mod checklist;
mod freeze;
pub(crate) mod move_all;
mod onboard;
mod write_budget;

use crate::{
    commands::audit::history::ObjectArgs,
    input::{argument_parsers, password::PasswordArgs},
    output::{
        columns::{KeyValues, or_dash},
        generated_secrets::Submission,
        list::{ListArgs, ListOptions},
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::Client;
use clap::{Args, Subcommand};
use operations::{
    audit::HistoryObjectKind,
    registrar::{
        CreateRegistrar, CredentialView, DeleteRegistrar, ListCredentials, ListRegistrars, MovePortfolio,
        RegistrarAddress, RegistrarView, ResumeRegistrar, SetRegistrarPassword, ShowRegistrar,
        SuspendRegistrar, UpdateRegistrar,
    },
    values::CertificateView,
};

#[derive(Debug, Subcommand)]
pub enum RegistrarCommand {
    /// Give a new or imported registrar its EPP password, its accounts and an invitation to the control panel.
    ///
    /// All of it is done, or nothing. Without a password option, a password is generated and shown once.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin registrar onboard alpha --name \"Alpha Ltd\" --email ops@alpha.example --allow-from 192.0.2.0/24\n  \
        namingo-admin registrar onboard beta --email ops@beta.example --certificate beta.crt --limit 500.00")]
    Onboard(Box<onboard::OnboardArgs>),
    /// Accredit a registrar.
    ///
    /// Without a password option, a password is generated and shown once.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin registrar create alpha --name \"Alpha Ltd\" --allow-from 192.0.2.0/24\n  \
        namingo-admin registrar create beta --name \"Beta Inc\" --iana-id 9996 --url https://beta.example \\\n      \
        --abuse-email abuse@beta.example --abuse-phone +1.5555551234 --password-stdin < beta.password")]
    Create(Box<CreateRegistrarArgs>),
    /// Change a registrar's data, its certificates and networks, its number of sessions, or its write budget.
    ///
    /// Everything else stays as it is. An empty text ("") empties a field. A lower limit ends no session.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin registrar update alpha --max-sessions 200\n  \
        namingo-admin registrar update alpha --max-writes-per-second 50\n  \
        namingo-admin registrar update alpha --allow-from 192.0.2.0/24 2001:db8::/48\n  \
        namingo-admin registrar update alpha --add-certificate alpha-2027.crt\n  \
        namingo-admin registrar update alpha --name \"Alpha and Sons Ltd\" --url https://alpha.example --fax \"\"")]
    Update(Box<UpdateRegistrarArgs>),
    /// Show or set how fast each registrar may write by default.
    ///
    /// Beyond its budget, EPP and the control panel slow down, and the HTTP API answers 429. `registrar update` sets
    /// exceptions.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin registrar write-budget\n  \
        namingo-admin registrar write-budget --max-writes-per-second 20 --max-wait-seconds 3")]
    WriteBudget(write_budget::WriteBudgetArgs),
    /// List all registrars.
    #[command(after_long_help = "Example:\n  namingo-admin registrar list")]
    List(ListOptions),
    /// Show a registrar.
    #[command(after_long_help = "Example:\n  namingo-admin registrar show alpha")]
    Show(ShowRegistrar),
    /// List the balances and the available credit of one registrar, or of all.
    #[command(after_long_help = "Example:\n  namingo-admin registrar balance alpha")]
    Balance(ListArgs<operations::billing::ListAccounts>),
    /// Show who changed a registrar, when and why, with the earlier values.
    #[command(after_long_help = "Example:\n  namingo-admin registrar history alpha")]
    History(ObjectArgs),
    /// List all that lets somebody act as a registrar, and who made it.
    #[command(after_long_help = "Example:\n  namingo-admin registrar credentials alpha")]
    Credentials(ListArgs<ListCredentials>),
    /// Delete a registrar's webhook endpoint at once.
    #[command(after_long_help = "Example:\n  namingo-admin registrar delete-webhook wh_17")]
    DeleteWebhook(operations::registrar::DeleteWebhook),
    /// In a sandbox, show how far registrars are with the accreditation checklist.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin registrar checklist\n  \
        namingo-admin registrar checklist alpha")]
    Checklist(operations::sandbox::ShowChecklists),
    /// Give a registrar a new password, and end its EPP sessions.
    ///
    /// Without a password option, a password is generated and shown once.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin registrar set-password alpha\n  \
        namingo-admin registrar set-password alpha --password-stdin < alpha.password")]
    SetPassword {
        #[command(flatten)]
        request: SetRegistrarPassword,
        #[command(flatten)]
        password: PasswordArgs,
    },
    /// Suspend a registrar: its sessions end on every node, and it can't log in.
    ///
    /// Its domains stay as they are, but it can't renew them: those at risk are listed. Suspend it again to change the note.
    #[command(after_long_help = "Example:\n  \
        namingo-admin registrar suspend alpha --note \"invoice 2026-17 is unpaid\"")]
    Suspend(SuspendRegistrar),
    /// End a suspension. For a freeze, use `registrar unfreeze`.
    #[command(after_long_help = "Example:\n  namingo-admin registrar resume alpha")]
    Resume(ResumeRegistrar),
    /// Freeze a registrar whose credentials may be stolen. This needs no approval.
    ///
    /// It is suspended, nothing can be transferred away from it, and it gets mail. A pending transfer is cancelled at its
    /// deadline. The domains that would expire meanwhile are listed.
    #[command(
        after_long_help = "Example:\n  namingo-admin registrar freeze alpha --note \"stolen password\""
    )]
    Freeze(operations::registrar::FreezeRegistrar),
    /// Lift a freeze. This needs four-eyes approval.
    #[command(after_long_help = "Example:\n  namingo-admin registrar unfreeze alpha --replace-credentials")]
    Unfreeze(freeze::UnfreezeArgs),
    /// Delete a registrar that has no objects, users or ledger entries.
    ///
    /// Its history stays, and its clID can be used again.
    #[command(after_long_help = "Example:\n  namingo-admin registrar delete kelp2 --reason typo")]
    Delete(DeleteRegistrar),
    /// Give all domains, contacts and hosts of a registrar to another one, free of charge.
    ///
    /// Expiry dates don't change. Suspend the registrar first, so that it creates nothing meanwhile. The move runs in
    /// steps; if it is interrupted, run the same command again. Both registrars get one message.
    ///
    /// --dry-run warns of expired domains, and of TLDs in which the new registrar lacks admission or an account.
    #[command(after_long_help = "Example:\n  \
        namingo-admin registrar move-all alpha --to beta --reason \"alpha lost its accreditation\"")]
    MoveAll(MovePortfolio),
    /// Manage a registrar's tokens for the HTTP API.
    #[command(subcommand)]
    ApiToken(api_token::ApiTokenCommand),
    /// Turn the HTTP API on or off, or refuse it to one registrar.
    #[command(subcommand)]
    Api(api_token::ApiAccessCommand),
}

#[derive(Debug, Args)]
pub struct CreateRegistrarArgs {
    #[command(flatten)]
    request: CreateRegistrar,
    /// The client certificate that it must use to log in: a PEM or DER file, or its SHA-256 fingerprint
    #[arg(long, value_name = "FILE|FINGERPRINT", value_parser = argument_parsers::certificate)]
    certificate: Option<String>,
    #[command(flatten)]
    password: PasswordArgs,
}

#[derive(Debug, Args)]
pub struct UpdateRegistrarArgs {
    #[command(flatten)]
    request: UpdateRegistrar,
    /// Accept only this client certificate: a PEM or DER file, or its SHA-256 fingerprint; "" for none
    #[arg(long, value_name = "FILE|FINGERPRINT", value_parser = argument_parsers::sole_certificate)]
    #[arg(conflicts_with_all = ["add_certificate", "withdraw_certificate", "no_certificate"])]
    certificate: Option<String>,
    /// Accept one more client certificate, at most two: a PEM or DER file, or its SHA-256 fingerprint
    #[arg(long, value_name = "FILE|FINGERPRINT", value_parser = argument_parsers::certificate, conflicts_with = "no_certificate")]
    add_certificate: Option<String>,
}

impl RegistrarCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            RegistrarCommand::Onboard(onboard) => onboard.run(&client).await,
            RegistrarCommand::Create(create) => create.run(&client).await,
            RegistrarCommand::Update(update) => {
                let request = update.into_request()?;
                CommandOutput::receipt(
                    &client.call(&request).await?,
                    &format!("registrar {} is changed", request.handle),
                )
            }
            RegistrarCommand::WriteBudget(args) => args.run(&client).await,
            RegistrarCommand::Checklist(request) => checklist::show(&client, &request).await,
            RegistrarCommand::List(options) => list(&client, &options).await,
            RegistrarCommand::History(args) => args.run(&client, HistoryObjectKind::Registrar).await,
            RegistrarCommand::Credentials(args) => credentials(&client, &args).await,
            RegistrarCommand::DeleteWebhook(request) => {
                CommandOutput::receipt(&client.call(&request).await?, &format!("{} is deleted", request.id))
            }
            RegistrarCommand::Balance(args) => super::billing::lists::accounts(&client, &args).await,
            RegistrarCommand::Show(request) => {
                let reply = client.call(&request).await?;
                let expiring =
                    reply.suspended.as_ref().map(|it| freeze::render_at_risk(&it.expired, &it.expiring));
                CommandOutput::new(&reply, render(&reply) + &expiring.unwrap_or_default())
            }
            RegistrarCommand::SetPassword { mut request, password } => {
                let chosen = password.choose()?;
                request.password = chosen.password.clone();
                let what =
                    format!("registrar {} has a new password, and its EPP sessions end", request.handle);
                Submission::from_result(client.call(&request).await)?.render(&what, chosen.secrets())
            }
            RegistrarCommand::Suspend(request) => freeze::suspend(&client, &request).await,
            RegistrarCommand::Resume(request) => CommandOutput::receipt(
                &client.call(&request).await?,
                &format!("registrar {} can act again", request.handle),
            ),
            RegistrarCommand::Freeze(request) => freeze::run(&client, &request).await,
            RegistrarCommand::Unfreeze(unfreeze) => unfreeze.run(&client).await,
            RegistrarCommand::Delete(request) => CommandOutput::receipt(
                &client.call(&request).await?,
                &format!("registrar {} is deleted", request.handle),
            ),
            RegistrarCommand::MoveAll(request) => move_all::run(&client, &request).await,
            RegistrarCommand::ApiToken(command) => command.run(&client).await,
            RegistrarCommand::Api(command) => command.run(&client).await,
        }
    }
}

impl UpdateRegistrarArgs {
    fn into_request(self) -> Result<UpdateRegistrar, CliError> {
        let request = UpdateRegistrar {
            certificate: self.certificate,
            add_certificate: self.add_certificate,
            ..self.request
        };
        if request == (UpdateRegistrar { handle: request.handle.clone(), ..UpdateRegistrar::default() }) {
            return Err(CliError::Usage(
                "nothing to change: `registrar update --help` lists the options".into(),
            ));
        }
        Ok(request)
    }
}

impl CreateRegistrarArgs {
    async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let chosen = self.password.choose()?;
        let request = CreateRegistrar {
            certificate: self.certificate,
            password: chosen.password.clone(),
            ..self.request
        };
        let what = format!("registrar {} is accredited", request.handle);
        let mut submission = Submission::from_result(client.call(&request).await)?;
        warn_if_loopback_only(client, &request.handle, &mut submission).await;
        submission.render(&what, chosen.secrets())
    }
}

/// Ignores errors, because none may hide a generated password.
async fn warn_if_loopback_only(client: &Client, handle: &str, submission: &mut Submission) {
    if let Submission::Done(receipt) = submission
        && client.call(&ShowRegistrar { handle: handle.to_owned() }).await.is_ok_and(|it| it.loopback_only)
    {
        receipt.warnings.push(format!(
            "{handle} can log in to EPP only from loopback; add a network with `registrar update {handle} --allow-from`, \
             or a client certificate with `--add-certificate`"
        ));
    }
}

async fn list(client: &Client, options: &ListOptions) -> Result<CommandOutput, CliError> {
    let all = client.call(&ListRegistrars {}).await?;
    let row = |r: &RegistrarView| {
        [
            r.handle.clone(),
            or_dash(r.iana_id),
            r.name.clone(),
            or_dash(r.abuse_email.as_ref()),
            r.suspended
                .as_ref()
                .map_or("active", |it| if it.frozen { "frozen" } else { "suspended" })
                .to_owned(),
            r.created.to_string(),
        ]
    };
    options.show(all, ["REGISTRAR", "IANA ID", "NAME", "ABUSE E-MAIL", "STATE", "CREATED"], row)
}

async fn credentials(client: &Client, args: &ListArgs<ListCredentials>) -> Result<CommandOutput, CliError> {
    let all = client.call(&args.request).await?;
    let row = |it: &CredentialView| {
        [
            it.kind.to_string(),
            or_dash(Some(&it.name).filter(|name| !name.is_empty())),
            or_dash(it.made_by.as_ref()),
            or_dash(it.made),
            or_dash(it.expires.map(|expires| expires.0.date())),
            or_dash(it.suspended),
        ]
    };
    args.options.show(all, ["KIND", "NAME", "MADE BY", "MADE", "EXPIRES", "SUSPENDED"], row)
}

fn render_address(address: &RegistrarAddress) -> String {
    let parts =
        address.street.iter().chain([&address.city]).chain(&address.state).chain(&address.postal_code);
    parts.chain([&address.country]).cloned().collect::<Vec<_>>().join(", ")
}

pub fn render_certificate(c: &CertificateView) -> String {
    match c.expires {
        Some(expires) => format!("{} until {expires}", c.fingerprint),
        None => format!("{} (its end is not known)", c.fingerprint),
    }
}

fn render(r: &RegistrarView) -> String {
    let or = |items: Vec<String>, none: &str| if items.is_empty() { vec![none.to_owned()] } else { items };
    let without_networks =
        if r.loopback_only { "loopback only, until it has a certificate or a network" } else { "anywhere" };
    KeyValues::default()
        .with("registrar", &r.handle)
        .with("name", &r.name)
        .with_optional("IANA id", r.iana_id)
        .with_optional("URL", r.url.as_ref())
        .with_optional("WHOIS server", r.whois_server.as_ref())
        .with_optional("RDAP URL", r.rdap_url.as_ref())
        .with_optional("abuse e-mail", r.abuse_email.as_ref())
        .with_optional("abuse phone", r.abuse_phone.as_ref())
        .with_optional("address", r.address.as_ref().map(render_address))
        .with_optional("phone", r.phone.as_ref())
        .with_optional("fax", r.fax.as_ref())
        .with_optional("e-mail", r.email.as_ref())
        .with_each(
            "certificate",
            or(r.certificates.iter().map(render_certificate).collect(), "none is demanded"),
        )
        .with_each("connects from", or(r.allow_from.clone(), without_networks))
        .with("sessions", &format!("at most {}", r.sessions_max))
        .with_optional("write budget", r.write_budget)
        .with(
            "new domains",
            if r.maximum_data {
                "with contacts, in TLDs where registrars choose"
            } else {
                "without contacts, in TLDs where registrars choose"
            },
        )
        .with("attestations", if r.attests { "trusted" } else { "not trusted" })
        .with("status tolerance", if r.status_tolerance { "on" } else { "off" })
        .with_optional("HTTP API", r.api_refused.then_some("refused"))
        .with("created", &r.created)
        .with_optional("updated", r.updated)
        .with_optional("suspended since", r.suspended.as_ref().map(|s| s.since))
        .with_optional(
            "frozen",
            r.suspended.as_ref().and_then(|s| s.frozen.then_some("no outgoing transfers")),
        )
        .with_optional("note", r.suspended.as_ref().map(|s| &s.note).filter(|note| !note.is_empty()))
        .text()
}
