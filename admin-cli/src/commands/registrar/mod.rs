//! `namingo-admin registrar …`

pub(crate) mod move_all;

use crate::{
    input::{
        arguments,
        password::{NewPassword, PasswordArgs},
    },
    output::{
        columns::{KeyValues, columns, or_dash},
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::{CallError, Client};
use clap::{Args, Subcommand};
use cluster::command_hint;
use move_all::MoveAllArgs;
use operations::{
    ApiError, ApiErrorKind, CertificateView, CreateRegistrar, ListRegistrars, Receipt, RegistrarAddress,
    RegistrarView, ResumeRegistrar, SetRegistrarPassword, ShowRegistrar, SuspendRegistrar, UpdateRegistrar,
};
use serde::Serialize;

#[derive(Debug, Subcommand)]
pub enum RegistrarCommand {
    /// Accredit a registrar.
    ///
    /// Without a password option, a password is generated and shown once.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin registrar create alpha --name \"Alpha Ltd\"\n  \
        namingo-admin registrar create beta --name \"Beta Inc\" --iana-id 9996 --url https://beta.example \\\n      \
        --abuse-email abuse@beta.example --abuse-phone +1.5555551234 --password-stdin < beta.password")]
    Create(Box<CreateArgs>),
    /// Change a registrar's data, its certificates and networks, or its number of sessions.
    ///
    /// Everything else stays as it is. An empty text ("") empties a field. A lower limit ends no session.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin registrar update alpha --max-sessions 200\n  \
        namingo-admin registrar update alpha --allow-from 192.0.2.0/24 2001:db8::/48\n  \
        namingo-admin registrar update alpha --add-certificate alpha-2027.crt\n  \
        namingo-admin registrar update alpha --name \"Alpha and Sons Ltd\" --url https://alpha.example --fax \"\"")]
    Update(Box<UpdateArgs>),
    /// List all registrars.
    #[command(after_long_help = "Example:\n  namingo-admin registrar list")]
    List,
    /// Show a registrar.
    #[command(after_long_help = "Example:\n  namingo-admin registrar show alpha")]
    Show {
        /// The clID
        handle: String,
    },
    /// Give a registrar a new password.
    ///
    /// Open sessions go on. Without a password option, a password is generated and shown once.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin registrar set-password alpha\n  \
        namingo-admin registrar set-password alpha --password-stdin < alpha.password")]
    SetPassword {
        /// The clID
        handle: String,
        #[command(flatten)]
        source: PasswordArgs,
    },
    /// Suspend a registrar: its sessions end on every node, and it can't log in.
    ///
    /// Its domains stay as they are. Suspend it again to change the note.
    #[command(after_long_help = "Example:\n  \
        namingo-admin registrar suspend alpha --note \"invoice 2026-17 is unpaid\"")]
    Suspend {
        /// The clID
        handle: String,
        /// Shown to operators only, at most 255 characters
        #[arg(long, alias = "reason", value_name = "TEXT", default_value = "")]
        note: String,
    },
    /// End a suspension.
    #[command(after_long_help = "Example:\n  namingo-admin registrar resume alpha")]
    Resume {
        /// The clID
        handle: String,
    },
    /// Give all domains, contacts and hosts of a registrar to another one, free of charge.
    ///
    /// Expiry dates don't change. Suspend the registrar first, so that it creates nothing meanwhile. The move runs in steps;
    /// if it is interrupted, run the same command again. Both registrars get one message.
    #[command(after_long_help = "Example:\n  \
        namingo-admin registrar move-all alpha --to beta --reason \"alpha lost its accreditation\"")]
    MoveAll(MoveAllArgs),
}

#[derive(Debug, Args)]
pub struct CreateArgs {
    /// The clID: 3 to 16 letters, digits and -._
    handle: String,
    /// The name that the public sees
    #[arg(long)]
    name: String,
    /// The registrar's id at IANA
    #[arg(long, value_name = "NUMBER")]
    iana_id: Option<u32>,
    /// Its home page
    #[arg(long)]
    url: Option<String>,
    /// The host of its WHOIS service
    #[arg(long, value_name = "HOST")]
    whois_server: Option<String>,
    /// The base URL of its RDAP service, with a slash at its end
    #[arg(long, value_name = "URL")]
    rdap_url: Option<String>,
    /// Where abuse is reported
    #[arg(long, value_name = "ADDRESS")]
    abuse_email: Option<String>,
    /// Where abuse is reported by phone: +CC.NUMBER
    #[arg(long, value_name = "NUMBER")]
    abuse_phone: Option<String>,
    /// A line of its street address; up to three
    #[arg(long, value_name = "LINE", requires_all = ["city", "country"])]
    street: Vec<String>,
    /// City
    #[arg(long, requires = "street")]
    city: Option<String>,
    /// State or province
    #[arg(long, requires = "street")]
    state: Option<String>,
    /// Postal code
    #[arg(long, value_name = "CODE", requires = "street")]
    postal_code: Option<String>,
    /// Country code of two letters
    #[arg(long, value_name = "CC", requires = "street")]
    country: Option<String>,
    /// Its telephone: +CC.NUMBER
    #[arg(long, value_name = "NUMBER")]
    phone: Option<String>,
    /// Its fax: +CC.NUMBER
    #[arg(long, value_name = "NUMBER")]
    fax: Option<String>,
    /// Its public e-mail address
    #[arg(long, value_name = "ADDRESS")]
    email: Option<String>,
    /// The client certificate that it must use to log in: a PEM or DER file, or its SHA-256 fingerprint
    #[arg(long, value_name = "FILE|FINGERPRINT", value_parser = arguments::certificate)]
    certificate: Option<String>,
    /// A network or address that it may connect from [default: anywhere]
    #[arg(long, value_name = "NETWORK", num_args = 1..)]
    allow_from: Vec<String>,
    /// EPP sessions that it may have open on one node [default: 100]
    #[arg(long, value_name = "NUMBER")]
    max_sessions: Option<u32>,
    #[command(flatten)]
    source: PasswordArgs,
}

#[derive(Debug, Args)]
pub struct UpdateArgs {
    /// The clID
    handle: String,
    #[command(flatten)]
    fields: UpdateFields,
}

/// What can be changed. At least one of them must be given.
#[derive(Debug, Args)]
#[group(required = true, multiple = true)]
struct UpdateFields {
    /// The name that the public sees
    #[arg(long)]
    name: Option<String>,
    /// The registrar's id at IANA; 0 for none
    #[arg(long, value_name = "NUMBER")]
    iana_id: Option<u32>,
    /// Its home page
    #[arg(long)]
    url: Option<String>,
    /// The host of its WHOIS service
    #[arg(long, value_name = "HOST")]
    whois_server: Option<String>,
    /// The base URL of its RDAP service, with a slash at its end
    #[arg(long, value_name = "URL")]
    rdap_url: Option<String>,
    /// Where abuse is reported
    #[arg(long, value_name = "ADDRESS")]
    abuse_email: Option<String>,
    /// Where abuse is reported by phone: +CC.NUMBER
    #[arg(long, value_name = "NUMBER")]
    abuse_phone: Option<String>,
    /// Its telephone: +CC.NUMBER
    #[arg(long, value_name = "NUMBER")]
    phone: Option<String>,
    /// Its fax: +CC.NUMBER
    #[arg(long, value_name = "NUMBER")]
    fax: Option<String>,
    /// Its public e-mail address
    #[arg(long, value_name = "ADDRESS")]
    email: Option<String>,
    /// Accept only this client certificate: a PEM or DER file, or its SHA-256 fingerprint; "" for the password alone
    #[arg(long, value_name = "FILE|FINGERPRINT", value_parser = arguments::sole_certificate)]
    #[arg(conflicts_with_all = ["add_certificate", "withdraw_certificate", "no_certificate"])]
    certificate: Option<String>,
    /// Accept one more client certificate, at most two: a PEM or DER file, or its SHA-256 fingerprint
    #[arg(long, value_name = "FILE|FINGERPRINT", value_parser = arguments::certificate)]
    add_certificate: Option<String>,
    /// Stop accepting a certificate: its sessions end on every node
    #[arg(long = "revoke-certificate", alias = "withdraw-certificate", value_name = "FINGERPRINT")]
    withdraw_certificate: Option<String>,
    /// Accept the password without a certificate
    #[arg(long, conflicts_with_all = ["add_certificate", "withdraw_certificate"])]
    no_certificate: bool,
    /// Allow one more network or address; several may follow
    #[arg(long, value_name = "NETWORK", num_args = 1..)]
    allow_from: Vec<String>,
    /// Remove a network or address: sessions from there end on every node
    #[arg(long, value_name = "NETWORK", num_args = 1..)]
    disallow_from: Vec<String>,
    /// Allow connections from anywhere
    #[arg(long, conflicts_with_all = ["allow_from", "disallow_from"])]
    allow_from_anywhere: bool,
    /// EPP sessions that it may have open on one node
    #[arg(long, value_name = "NUMBER")]
    max_sessions: Option<u32>,
    /// Whether its new domains have contacts, in TLDs that leave this to registrars (data = "registrar")
    #[arg(long, value_name = "true|false")]
    maximum_data: Option<bool>,
    /// Whether the registry trusts this registrar's verification of registrants; agree on that in a contract
    #[arg(long, value_name = "true|false")]
    attests: Option<bool>,
    /// Whether it may add a status that is set, and remove one that is not; for software that can't handle the error
    #[arg(long, value_name = "true|false")]
    status_tolerance: Option<bool>,
    /// A line of its street address; up to three. The address is replaced as a whole
    #[arg(long, value_name = "LINE", requires_all = ["city", "country"])]
    street: Vec<String>,
    /// City
    #[arg(long, requires = "street")]
    city: Option<String>,
    /// State or province
    #[arg(long, requires = "street")]
    state: Option<String>,
    /// Postal code
    #[arg(long, value_name = "CODE", requires = "street")]
    postal_code: Option<String>,
    /// Country code of two letters
    #[arg(long, value_name = "CC", requires = "street")]
    country: Option<String>,
}

/// A write that is done or waits for four-eyes approval, with the password if it was generated.
#[derive(Serialize)]
struct WithPassword<'a> {
    #[serde(flatten)]
    written: Option<&'a Receipt>,
    #[serde(skip_serializing_if = "Option::is_none")]
    waits: Option<&'a ApiError>,
    #[serde(skip_serializing_if = "Option::is_none")]
    password: Option<&'a str>,
}

impl RegistrarCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            RegistrarCommand::Create(create) => create.run(&client).await,
            RegistrarCommand::Update(update) => {
                let text = format!("registrar {} is changed", update.handle);
                let receipt = client.call(&update.into_request()).await?;
                CommandOutput::new(&receipt, format!("{text} (svTRID {})", receipt.svtrid))
            }
            RegistrarCommand::List => list(&client).await,
            RegistrarCommand::Show { handle } => {
                let reply = client.call(&ShowRegistrar { handle }).await?;
                CommandOutput::new(&reply, render(&reply))
            }
            RegistrarCommand::SetPassword { handle, source } => {
                let chosen = source.choose()?;
                let change = SetRegistrarPassword { handle, password: chosen.password.clone() };
                render_with_password(
                    client.call(&change).await,
                    &chosen,
                    &format!("registrar {} has a new password", change.handle),
                )
            }
            RegistrarCommand::Suspend { handle, note } => {
                let text = format!("registrar {handle} is suspended");
                let receipt = client.call(&SuspendRegistrar { handle, note }).await?;
                CommandOutput::new(&receipt, format!("{text} (svTRID {})", receipt.svtrid))
            }
            RegistrarCommand::MoveAll(all) => all.run(&client).await,
            RegistrarCommand::Resume { handle } => {
                let text = format!("registrar {handle} can act again");
                let receipt = client.call(&ResumeRegistrar { handle }).await?;
                CommandOutput::new(&receipt, format!("{text} (svTRID {})", receipt.svtrid))
            }
        }
    }
}

impl UpdateArgs {
    fn into_request(self) -> UpdateRegistrar {
        let UpdateArgs { handle, fields: f } = self;
        UpdateRegistrar {
            handle,
            name: f.name,
            iana_id: f.iana_id,
            url: f.url,
            whois_server: f.whois_server,
            rdap_url: f.rdap_url,
            abuse_email: f.abuse_email,
            abuse_phone: f.abuse_phone,
            address: f.city.zip(f.country).map(|(city, country)| RegistrarAddress {
                street: f.street,
                city,
                state: f.state,
                postal_code: f.postal_code,
                country,
            }),
            phone: f.phone,
            fax: f.fax,
            email: f.email,
            // Nodes of 0.2.0 don't know this field, so --certificate is sent as "remove all, add one".
            certificate: None,
            no_certificate: f.no_certificate || f.certificate.is_some(),
            add_certificate: f.certificate.filter(|text| !text.is_empty()).or(f.add_certificate),
            withdraw_certificate: f.withdraw_certificate,
            allow_from: f.allow_from,
            disallow_from: f.disallow_from,
            allow_from_anywhere: f.allow_from_anywhere,
            sessions_max: f.max_sessions,
            maximum_data: f.maximum_data,
            attests: f.attests,
            status_tolerance: f.status_tolerance,
        }
    }
}

impl CreateArgs {
    async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let chosen = self.source.choose()?;
        let address = self.city.zip(self.country).map(|(city, country)| RegistrarAddress {
            street: self.street,
            city,
            state: self.state,
            postal_code: self.postal_code,
            country,
        });
        let create = CreateRegistrar {
            handle: self.handle,
            name: self.name,
            iana_id: self.iana_id,
            url: self.url,
            whois_server: self.whois_server,
            rdap_url: self.rdap_url,
            abuse_email: self.abuse_email,
            abuse_phone: self.abuse_phone,
            address,
            phone: self.phone,
            fax: self.fax,
            email: self.email,
            certificate: self.certificate,
            allow_from: self.allow_from,
            sessions_max: self.max_sessions,
            password: chosen.password.clone(),
        };
        render_with_password(
            client.call(&create).await,
            &chosen,
            &format!("registrar {} is accredited", create.handle),
        )
    }
}

fn render_with_password(
    reply: Result<Receipt, CallError>,
    chosen: &NewPassword,
    what: &str,
) -> Result<CommandOutput, CliError> {
    let password = chosen.generated.then(|| chosen.password.expose());
    let (mut text, receipt, waits) = match reply {
        Ok(receipt) => (format!("{what} (svTRID {})\n", receipt.svtrid), Some(receipt), None),
        Err(CallError::Failed(failure)) if failure.kind == ApiErrorKind::Waiting => {
            (command_hint::complete(&format!("{failure}\n")), None, Some(failure))
        }
        Err(error) => return Err(error.into()),
    };
    if let Some(password) = password {
        text.push_str(&format!("password, shown only now: {password}\n"));
    }
    let answer = CommandOutput::new(
        &WithPassword { written: receipt.as_ref(), waits: waits.as_ref(), password },
        text,
    )?;
    Ok(if waits.is_some() { answer.awaiting_approval() } else { answer })
}

async fn list(client: &Client) -> Result<CommandOutput, CliError> {
    let all = client.call(&ListRegistrars {}).await?;
    let row = |r: &RegistrarView| {
        [
            r.handle.clone(),
            or_dash(r.iana_id),
            r.name.clone(),
            or_dash(r.abuse_email.as_ref()),
            if r.suspended.is_some() { "suspended" } else { "active" }.to_owned(),
            r.created.to_string(),
        ]
    };
    let rows: Vec<_> = all.iter().map(row).collect();
    CommandOutput::new(
        &all,
        columns(["REGISTRAR", "IANA ID", "NAME", "ABUSE E-MAIL", "STATE", "CREATED"], &rows),
    )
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
        .with_each("connects from", or(r.allow_from.clone(), "anywhere"))
        .with("sessions", &format!("at most {}", r.sessions_max))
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
        .with("created", &r.created)
        .with_optional("updated", r.updated)
        .with_optional("suspended since", r.suspended.as_ref().map(|s| s.since))
        .with_optional("note", r.suspended.as_ref().map(|s| &s.note).filter(|note| !note.is_empty()))
        .text()
}
