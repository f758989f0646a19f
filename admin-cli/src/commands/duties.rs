//! `namingo-admin duty …`: escrow deposits and reports to ICANN.

use crate::{
    input::{
        self,
        openpgp_keys::{read_public_key, read_secret_key},
        password,
    },
    output::{
        columns::{KeyValues, or_dash},
        list::{ListArgs, ListOptions},
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::Client;
use clap::{Args, Subcommand};
use operations::{
    duties::{
        DepositWeekday, DestinationView, DutiesView, DutyKind, DutyView, ListDuties, RemoveDestination,
        ResendDelivery, SetIcannAccount, SetSftpDestination, SetTmdbAccount, SignatureFormat,
    },
    values::Secret,
};
use registry::{duties::DutyStatus, types::idn::both_forms};
use std::{
    fmt::Write,
    path::{Path, PathBuf},
    time::{Duration, UNIX_EPOCH},
};

#[derive(Debug, Subcommand)]
pub enum DutyCommand {
    /// Show what is due when, and what was delivered with which receipt.
    #[command(
        after_long_help = "Examples:\n  namingo-admin duty list\n  namingo-admin duty list --tld example --days 60"
    )]
    List(ListArgs<ListDuties>),
    /// Show one deposit or report: its files, checksums, warnings and receipt.
    #[command(after_long_help = "Example:\n  namingo-admin duty show deposit example --period 2027-03-07")]
    Show(ShowArgs),
    /// Send a deposit or a report again.
    ///
    /// A deposit is written from the current state, with the next revision. Only that of the current day, or week, can
    /// be sent again. A report is sent as it was.
    #[command(
        after_long_help = "Example:\n  namingo-admin duty resend deposit example --reason \"the agent asks for it\""
    )]
    Resend(ResendDelivery),
    /// Set where a TLD's deposits or reports go. Options that you leave out stay as they are.
    #[command(subcommand)]
    Set(SetCommand),
    /// List the destinations with the fingerprints of their keys.
    #[command(after_long_help = "Example:\n  namingo-admin duty destinations")]
    Destinations(ListOptions),
    /// Remove a destination and its credentials.
    #[command(
        after_long_help = "Example:\n  namingo-admin duty remove brda example --reason \"the contract has ended\""
    )]
    Remove(RemoveDestination),
}

#[derive(Debug, Subcommand)]
pub enum SetCommand {
    /// The escrow agent. The first deposit is sent at once, and then one every night.
    ///
    /// The TLDs inside this one that have no escrow, such as com.example, get the same destination, if you give the host,
    /// the user and all keys. Each has its own deposits.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin duty set escrow example --host sftp.agent.example --user example --host-key agent-host.pub \\\n      \
        --ssh-key id_ed25519 --recipient-key agent.asc --signing-key registry-secret.asc\n  \
        namingo-admin duty set escrow example --host-key new-host.pub")]
    Escrow(Box<SftpArgs>),
    /// The server from which ICANN fetches the weekly thin deposit (BRDA).
    #[command(after_long_help = "Example:\n  \
        namingo-admin duty set brda example --weekday tuesday --host sftp.registry.example --user brda \\\n      \
        --host-key host.pub --ssh-key id_ed25519 --recipient-key icann.asc --signing-key registry-secret.asc")]
    Brda(Box<BrdaArgs>),
    /// The account at ICANN's reporting interface, for the reports of deposits and the monthly reports.
    #[command(after_long_help = "Example:\n  \
        namingo-admin duty set icann-api example --url https://api.icann.example --password-file icann.password")]
    IcannApi(ApiArgs),
    /// The account at the Trademark Clearinghouse's database, for its lists and for LORDN files.
    #[command(
        mut_arg("user", |user| user.help("The login name")),
        after_long_help = "Example:\n  \
        namingo-admin duty set tmdb example --url https://tmdb.example --user example --password-file tmdb.password"
    )]
    Tmdb(ApiArgs),
}

#[derive(Args, Debug)]
pub struct ShowArgs {
    /// What to show
    #[arg(value_enum)]
    kind: DutyKind,
    /// The TLD
    tld: String,
    /// A date such as 2027-03-07, or a month such as 2027-03 [default: the latest]
    #[arg(long, value_name = "PERIOD")]
    period: Option<String>,
}

#[derive(Args, Debug)]
pub struct SftpArgs {
    /// The TLD
    tld: String,
    /// The SFTP server's name or IP address
    #[arg(long, value_name = "HOST")]
    host: Option<String>,
    /// The server's port [default: 22]
    #[arg(long, value_name = "PORT")]
    port: Option<u16>,
    /// The login name
    #[arg(long, value_name = "NAME")]
    user: Option<String>,
    /// The directory on the server [default: the one after the login]
    #[arg(long, value_name = "PATH")]
    directory: Option<String>,
    /// The server's public host keys, as in a .pub or known_hosts file. No other server gets anything
    #[arg(long, value_name = "FILE")]
    host_key: Option<PathBuf>,
    /// The private SSH key for the login, without a passphrase
    #[arg(long, value_name = "FILE")]
    ssh_key: Option<PathBuf>,
    /// The receiver's public OpenPGP key
    #[arg(long, value_name = "FILE")]
    recipient_key: Option<PathBuf>,
    /// The registry's secret OpenPGP key, which signs the files
    #[arg(long, value_name = "FILE")]
    signing_key: Option<PathBuf>,
    /// A file whose first line is the signing key's passphrase [default: ask at the terminal, if it has one]
    #[arg(long, value_name = "FILE", requires = "signing_key")]
    passphrase_file: Option<PathBuf>,
    /// Split the encrypted file into parts of this size; 0: don't [default: 0]
    #[arg(long, value_name = "KIB")]
    part_kib: Option<u32>,
    /// The format of the signatures [default: armored]
    #[arg(long, value_enum, value_name = "FORMAT")]
    signature: Option<SignatureFormat>,
}

#[derive(Args, Debug)]
pub struct BrdaArgs {
    #[command(flatten)]
    sftp: SftpArgs,
    /// The deposit has the state of 00:00 UTC on this day, the day before ICANN fetches it [default: sunday]
    #[arg(long, value_enum, value_name = "DAY")]
    weekday: Option<DepositWeekday>,
}

#[derive(Args, Debug)]
pub struct ApiArgs {
    /// The TLD
    tld: String,
    /// The interface's base URL
    #[arg(long, value_name = "URL")]
    url: Option<String>,
    /// The login name [default: TLD_ry]
    #[arg(long, value_name = "NAME")]
    user: Option<String>,
    /// A file whose first line is the password
    #[arg(long, value_name = "FILE")]
    password_file: Option<PathBuf>,
}

impl DutyCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            DutyCommand::List(args) => list(&client, &args).await,
            DutyCommand::Show(show) => show.run(&client).await,
            DutyCommand::Resend(request) => {
                let what = format!(
                    "the {} of {} will be sent again",
                    request.kind.as_str(),
                    both_forms(&request.tld)
                );
                CommandOutput::receipt(&client.call(&request).await?, &what)
            }
            DutyCommand::Set(set) => set.run(&client).await,
            DutyCommand::Destinations(options) => destinations(&client, &options).await,
            DutyCommand::Remove(request) => {
                CommandOutput::receipt(&client.call(&request).await?, "the destination is removed")
            }
        }
    }
}

const IS_SET: &str = "the destination is set; `namingo-admin duty list` shows what is sent";
const NOTHING: &str = "no destination is set: see `namingo-admin duty set --help`";

impl SetCommand {
    async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let receipt = match self {
            SetCommand::Escrow(sftp) => return set_escrow(client, sftp.request()?).await,
            SetCommand::Brda(brda) => {
                let BrdaArgs { sftp, weekday } = *brda;
                client.call(&SetSftpDestination { brda: true, weekday, ..sftp.request()? }).await?
            }
            SetCommand::IcannApi(ApiArgs { tld, url, user, password_file }) => {
                let password =
                    password_file.map(|path| password::read_existing(&tld, Some(&path))).transpose()?;
                client.call(&SetIcannAccount { tld, url, user, password }).await?
            }
            SetCommand::Tmdb(ApiArgs { tld, url, user, password_file }) => {
                let password =
                    password_file.map(|path| password::read_existing(&tld, Some(&path))).transpose()?;
                client.call(&SetTmdbAccount { tld, url, user, password }).await?
            }
        };
        CommandOutput::receipt(&receipt, IS_SET)
    }
}

async fn set_escrow(client: &Client, request: SetSftpDestination) -> Result<CommandOutput, CliError> {
    let mut output = CommandOutput::receipt(&client.call(&request).await?, IS_SET)?;
    // A user who may not list duties can still set the destination.
    if let Ok(view) = client.call(&ListDuties { tld: Some(request.tld), days: Some(0) }).await {
        output.text += &(render_without_escrow(&view) + &expiring_keys(&view.destinations));
    }
    Ok(output)
}

impl SftpArgs {
    fn request(self) -> Result<SetSftpDestination, CliError> {
        let text = |path: &Path| input::read_text(path, input::SMALL_FILE_MAX);
        let failed = |error: openpgp::OpenPgpError| CliError::Failed(error.to_string());
        let public = |path: &Path| read_public_key(path)?.to_armored().map_err(failed);
        let secret = |path: &Path| {
            read_secret_key(path, self.passphrase_file.as_deref())?.to_armored().map_err(failed)
        };
        Ok(SetSftpDestination {
            host_keys: self.host_key.as_deref().map(text).transpose()?,
            ssh_key: self.ssh_key.as_deref().map(text).transpose()?.map(Secret::new),
            recipient_key: self.recipient_key.as_deref().map(public).transpose()?,
            signing_key: self.signing_key.as_deref().map(secret).transpose()?.map(Secret::new),
            tld: self.tld,
            brda: false,
            host: self.host,
            port: self.port,
            user: self.user,
            directory: self.directory,
            part_kib: self.part_kib,
            signature: self.signature,
            weekday: None,
        })
    }
}

impl ShowArgs {
    async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let all =
            client.call(&ListDuties { tld: Some(self.tld.clone()), days: Some(u16::MAX) }).await?.duties;
        let is_wanted = |duty: &&DutyView| {
            duty.kind == self.kind
                && self.period.as_ref().map_or(duty.status != DutyStatus::Upcoming, |it| *it == duty.period)
        };
        let Some(duty) = all.iter().find(is_wanted) else {
            let tld = &self.tld;
            let kind = self.kind.as_str();
            return Err(CliError::Failed(format!("{tld} has no such {kind}: see `namingo-admin duty list`")));
        };

        let file = |file: &operations::duties::DepositFileView| {
            format!("{}, {} bytes, SHA-256 {}", file.name, file.bytes, file.sha256)
        };
        let text = KeyValues::default()
            .with("duty", &format!("{} of {} for {}", duty.kind.as_str(), both_forms(&duty.tld), duty.period))
            .with("deadline", &duty.deadline)
            .with("status", &status(duty))
            .with_optional("revision", duty.revision)
            .with_optional("watermark", duty.watermark)
            .with_each("files", duty.files.iter().map(file))
            .with_optional("receipt", receipt(duty))
            .with_each("notes", notes(duty));

        CommandOutput::new(duty, text.text())
    }
}

fn status(duty: &DutyView) -> String {
    if duty.at_risk { format!("{}, AT RISK", duty.status) } else { duty.status.to_string() }
}

fn receipt(duty: &DutyView) -> Option<String> {
    let receipt = duty.receipt.as_ref()?;
    let code = receipt.code.map(|code| format!("{code} ")).unwrap_or_default();
    Some(format!("{}: {code}{}", receipt.at, receipt.message))
}

fn notes(duty: &DutyView) -> Vec<String> {
    let late = duty
        .watermark
        .filter(|_| duty.late_watermark)
        .map(|at| format!("it has the state of {at}, not of midnight"));
    duty.error.iter().cloned().chain(late).chain(duty.warnings.iter().cloned()).collect()
}

fn render_without_escrow(view: &DutiesView) -> String {
    if view.without_escrow.is_empty() {
        return String::new();
    }
    let names = view.without_escrow.join(", ");
    format!("\nNo deposit has the domains of {names}. Run `duty set escrow` for each.\n")
}

async fn destinations(client: &Client, options: &ListOptions) -> Result<CommandOutput, CliError> {
    let mut all = client.call(&ListDuties { tld: None, days: Some(0) }).await?.destinations;
    let row = |it: &DestinationView| {
        [
            options.name(&it.tld),
            it.kind.to_string(),
            or_dash(it.address.as_ref()),
            or_dash(it.since),
            it.host_keys.join(" "),
            or_dash(it.recipient_fingerprint.as_ref()),
            or_dash(it.signer_fingerprint.as_ref()),
        ]
    };
    let heading = ["TLD", "KIND", "ADDRESS", "SINCE", "HOST KEYS", "RECIPIENT KEY", "SIGNER KEY"];
    let list = options.cut(&mut all)?.rows(heading, &all, row);
    let blocks: Vec<String> = all.iter().map(render_destination).collect();
    list.blocks(blocks.join("\n")).if_empty(NOTHING).output(&all)
}

async fn list(client: &Client, args: &ListArgs<ListDuties>) -> Result<CommandOutput, CliError> {
    let mut view = client.call(&args.request).await?;
    let below = render_notes(&view) + &render_without_escrow(&view);
    let row = |duty: &DutyView| {
        let kind = duty.kind.as_str().to_owned();
        let revision = or_dash(duty.revision);
        [
            args.options.name(&duty.tld),
            kind,
            duty.period.clone(),
            duty.deadline.to_string(),
            status(duty),
            revision,
            or_dash(receipt(duty)),
        ]
    };

    let heading = ["TLD", "DUTY", "PERIOD", "DEADLINE", "STATUS", "REVISION", "RECEIPT"];
    let nothing = if view.tmch.is_empty() { NOTHING } else { "no deposit or report to ICANN is due" };
    let list = args.options.cut(&mut view.duties)?.rows(heading, &view.duties, row);
    list.if_empty(nothing).between("", &below).output(&view)
}

fn render_notes(view: &DutiesView) -> String {
    let mut text = super::clearinghouse::render_duties(&view.tmch);

    // older notes are in `duty show`
    for same in view.duties.chunk_by(|one, other| (&one.tld, one.kind) == (&other.tld, other.kind)) {
        let Some(duty) = same.iter().find(|duty| duty.revision.is_some()) else { continue };
        for note in notes(duty) {
            let _ = write!(
                text,
                "\n{} of {} for {}: {note}",
                duty.kind.as_str(),
                both_forms(&duty.tld),
                duty.period
            );
        }
    }

    text += &expiring_keys(&view.destinations);
    for missing in view.destinations.iter().filter(|it| it.address.is_none()) {
        let _ = write!(
            text,
            "\n{} has icann = true, and no destination {}",
            both_forms(&missing.tld),
            missing.kind
        );
    }

    text
}

/// A line for each OpenPGP key that expires within 30 days, as in the alert.
fn expiring_keys(destinations: &[DestinationView]) -> String {
    let soon = (UNIX_EPOCH.elapsed().unwrap_or_default() + Duration::from_hours(30 * 24)).as_millis();
    let mut text = String::new();
    for it in destinations {
        for (key, expires) in [("recipient", it.recipient_key_expires), ("signing", it.signing_key_expires)] {
            if let Some(at) = expires.filter(|at| u128::from(at.0.0.unsigned_abs()) < soon) {
                let tld = both_forms(&it.tld);
                let _ = write!(
                    text,
                    "\n{} of {tld}: the {key} key is valid only until {at}; set a new one with --{key}-key",
                    it.kind
                );
            }
        }
    }
    text
}

fn render_destination(destination: &DestinationView) -> String {
    let word = |value: &dyn std::fmt::Debug| format!("{value:?}").to_lowercase();
    KeyValues::default()
        .with("destination", &format!("{} of {}", destination.kind, both_forms(&destination.tld)))
        .with("address", destination.address.as_deref().unwrap_or("not set"))
        .with_optional("since", destination.since)
        .with_each("host keys", &destination.host_keys)
        .with_optional("encrypted to", destination.recipient_fingerprint.as_ref())
        .with_optional("recipient key expires", destination.recipient_key_expires)
        .with_optional("signed by", destination.signer_fingerprint.as_ref())
        .with_optional("signing key expires", destination.signing_key_expires)
        .with_optional("signatures", destination.signature.map(|format| word(&format)))
        .with_optional("parts", destination.part_kib.map(|kib| format!("{kib} KiB")))
        .with_optional("weekday", destination.weekday.map(|day| word(&day)))
        .text()
}
