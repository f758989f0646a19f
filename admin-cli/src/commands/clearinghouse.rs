//! `namingo-admin tmch …`: the Trademark Clearinghouse.

use crate::{
    input::{self, FILE_MAX, SMALL_FILE_MAX, openpgp_keys::read_public_key},
    output::{
        Progress,
        columns::{KeyValues, columns, or_dash},
        list::ListArgs,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::Client;
use clap::{Args, Subcommand};
use data_encoding::BASE64;
use operations::clearinghouse::{
    CorrectLordn, ListLordn, LoadTmchList, LordnFileView, LordnLineView, LordnView, SendLordn, SetTmchTrust,
    ShowLordnFile, ShowTmch, TmchDutyView, TmchListKind, TmchListView, TmchView,
};
use registry::types::idn::both_forms;
use std::{
    fmt::Write,
    path::{Path, PathBuf},
};

#[derive(Debug, Subcommand)]
pub enum TmchCommand {
    /// Show the trust anchors, the age of the lists, and what is due.
    #[command(after_long_help = "Example:\n  namingo-admin tmch status")]
    Status,
    /// Set whose signatures count. Options that you leave out stay as they are.
    #[command(after_long_help = "Example:\n  \
        namingo-admin tmch trust --ca tmch.crt --list-key tmdb.asc --crl-url http://crl.example/tmch.crl")]
    Trust(TrustArgs),
    /// Load a list from a file. With an account, the leader fetches the lists by itself.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin tmch load dnl dnl-latest.csv --signature dnl-latest.sig\n  \
        namingo-admin tmch load crl tmch.crl")]
    Load(LoadArgs),
    /// The reports of registered names (LORDN).
    #[command(subcommand)]
    Lordn(LordnCommand),
}

#[derive(Debug, Subcommand)]
pub enum LordnCommand {
    /// Show the unreported allocations, and the newest files with their warnings and errors.
    ///
    /// --limit, --cursor, --columns and --format are about the allocations.
    #[command(after_long_help = "Example:\n  namingo-admin tmch lordn list example")]
    List(ListArgs<ListLordn>),
    /// Print a file as it is sent.
    #[command(after_long_help = "Example:\n  namingo-admin tmch lordn show claims example")]
    Show(ShowLordnFile),
    /// Send the next file now. It replaces a file that keeps failing.
    #[command(after_long_help = "Example:\n  namingo-admin tmch lordn send claims example")]
    Send(SendLordn),
    /// Correct, release or discard lines that the Clearinghouse refuses.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin tmch lordn correct claims example D42-EXAMPLE --iana-id 9999 --reason \"our own name\"\n  \
        namingo-admin tmch lordn correct claims example --reason \"the Clearinghouse has our dates now\"")]
    Correct(Box<CorrectLordn>),
}

#[derive(Args, Debug)]
pub struct TrustArgs {
    /// The certificate of the CA behind signed marks. Another CA needs its own CRL
    #[arg(long, value_name = "FILE")]
    ca: Option<PathBuf>,
    /// The public OpenPGP key that signs the DNL and the SMD revocation list
    #[arg(long, value_name = "FILE")]
    list_key: Option<PathBuf>,
    /// Where the leader fetches the CA's CRL; empty: it doesn't
    #[arg(long, value_name = "URL")]
    crl_url: Option<String>,
}

#[derive(Args, Debug)]
pub struct LoadArgs {
    /// Which list
    #[arg(value_enum)]
    list: TmchListKind,
    /// The list as it was published
    file: PathBuf,
    /// Its detached signature. A CRL has none
    #[arg(long, value_name = "FILE")]
    signature: Option<PathBuf>,
    /// Load a list without a signature, for a trial. This is refused once a list key is set
    #[arg(long, conflicts_with = "signature")]
    unsigned: bool,
}

impl TmchCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            TmchCommand::Status => {
                let view = client.call(&ShowTmch {}).await?;
                CommandOutput::new(&view, render_status(&view))
            }
            TmchCommand::Trust(trust) => {
                let receipt = client.call(&trust.request()?).await?;
                CommandOutput::receipt(&receipt, "saved; `namingo-admin tmch status` shows the fingerprints")
            }
            TmchCommand::Load(load) => {
                let request = load.request()?;
                let mut progress = Progress::default();
                progress.show("verifying and storing the list");
                let list = client.call(&request).await?;
                CommandOutput::new(&list, format!("{}: {}", list.list, describe_list(&list)))
            }
            TmchCommand::Lordn(command) => command.run(&client).await,
        }
    }
}

impl LordnCommand {
    async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        match self {
            LordnCommand::List(args) => list_lordn(client, &args).await,
            LordnCommand::Show(request) => {
                let file = client.call(&request).await?;
                CommandOutput::data(&file, file.csv.as_str())
            }
            LordnCommand::Send(request) => CommandOutput::receipt(
                &client.call(&request).await?,
                "the file is created, and the leader sends it",
            ),
            LordnCommand::Correct(request) => {
                let what = if request.discard { "the line is discarded" } else { "saved for the next file" };
                CommandOutput::receipt(&client.call(&*request).await?, what)
            }
        }
    }
}

fn read_base64(path: &Path, max: u64) -> Result<String, CliError> {
    Ok(BASE64.encode(&input::read_bytes(path, max)?))
}

impl TrustArgs {
    fn request(self) -> Result<SetTmchTrust, CliError> {
        let key = self.list_key.as_deref().map(read_public_key).transpose()?;
        Ok(SetTmchTrust {
            ca: self.ca.map(|path| read_base64(&path, SMALL_FILE_MAX)).transpose()?,
            list_key: key
                .map(|key| key.to_armored())
                .transpose()
                .map_err(|error| CliError::Failed(error.to_string()))?,
            crl_url: self.crl_url,
        })
    }
}

impl LoadArgs {
    fn request(self) -> Result<LoadTmchList, CliError> {
        match (self.list == TmchListKind::Crl, self.unsigned || self.signature.is_some()) {
            (true, true) => Err(CliError::Usage("a CRL contains its signature: name only the file".into())),
            (false, false) => {
                Err(CliError::Usage("name the list's --signature, or use --unsigned for a trial".into()))
            }
            _ => Ok(LoadTmchList {
                list: self.list,
                content: read_base64(&self.file, FILE_MAX)?,
                signature: self.signature.map(|path| read_base64(&path, SMALL_FILE_MAX)).transpose()?,
            }),
        }
    }
}

fn describe_list(list: &TmchListView) -> String {
    let mut text = list.entries.map_or("not loaded".to_owned(), |entries| {
        let noun = if entries == 1 { "entry" } else { "entries" };
        format!("{entries} {noun} of {}, loaded {}", or_dash(list.created), or_dash(list.loaded))
    });
    text.extend(list.outdated.then_some("; outdated, but in force"));
    text.extend(list.error.iter().map(|error| format!("; {error}")));
    text
}

fn render_status(view: &TmchView) -> String {
    let anchors = KeyValues::default()
        .with("CA", view.ca.as_deref().unwrap_or("not set"))
        .with_optional("CA SHA-256", view.ca_fingerprint.as_ref())
        .with("CRL from", view.crl_url.as_deref().unwrap_or("not set"))
        .with("list key", view.list_key_fingerprint.as_deref().unwrap_or("not set"));
    let all = view.lists.iter().fold(anchors, |all, list| all.with(&list.list, &describe_list(list)));
    all.text() + &render_duties(&view.duties)
}

/// A paragraph to append; empty if no TLD has such duties.
pub fn render_duties(duties: &[TmchDutyView]) -> String {
    if duties.is_empty() {
        return String::new();
    }
    let row = |duty: &TmchDutyView| {
        let status = if duty.at_risk { format!("{}, AT RISK", duty.status) } else { duty.status.to_string() };
        [
            both_forms(&duty.tld).into_owned(),
            duty.kind.clone(),
            or_dash(duty.deadline),
            status,
            or_dash(duty.error.as_ref()),
        ]
    };
    let rows: Vec<_> = duties.iter().map(row).collect();
    format!("\n{}", columns(["TLD", "CLEARINGHOUSE", "DEADLINE", "STATUS", "ERROR"], &rows))
}

async fn list_lordn(client: &Client, args: &ListArgs<ListLordn>) -> Result<CommandOutput, CliError> {
    let mut view = client.call(&args.request).await?;
    let line_row = |line: &LordnLineView| {
        [
            line.phase.to_string(),
            line.roid.clone(),
            args.options.name(&line.domain),
            line.registrar.clone(),
            line.deadline.to_string(),
            line.status.to_string(),
            or_dash(line.problem.as_ref()),
        ]
    };
    let count = format!("unreported allocations: {}", view.unreported);
    let above = if view.lines.is_empty() { String::new() } else { format!("{count}\n\n") };
    let is_partial = view.lines.len() < view.unreported;

    let heading = ["PHASE", "ROID", "DOMAIN", "REGISTRAR", "DEADLINE", "STATUS", "PROBLEM"];
    let list = args.options.cut(&mut view.lines)?.rows(heading, &view.lines, line_row);
    list.if_empty(&count)
        .partial(is_partial, "There are more: the node lists only the most urgent.")
        .between(&above, &render_lordn_files(&view))
        .output(&view)
}

fn render_lordn_files(view: &LordnView) -> String {
    let mut text = String::new();
    let file_row = |file: &LordnFileView| {
        let response = or_dash(file.error.as_ref().or(file.receipt.as_ref()));
        [
            file.phase.to_string(),
            file.created.to_string(),
            file.lines.to_string(),
            file.status.to_string(),
            response,
        ]
    };
    if !view.files.is_empty() {
        let rows: Vec<_> = view.files.iter().map(file_row).collect();
        text.push('\n');
        text += &columns(["PHASE", "FILE", "LINES", "STATUS", "RESPONSE"], &rows);
    }
    for file in &view.files {
        for finding in &file.findings {
            let _ = write!(text, "\n{}: {finding}", file.created);
        }
        if file.more_findings {
            let _ =
                write!(text, "\n{}: only the first {} findings are shown", file.created, file.findings.len());
        }
    }
    text
}
