//! `namingo-admin tld …`

pub(crate) mod branding;
pub(crate) mod label_list_progress;
pub(crate) mod policy;

use crate::{
    input::{EncodingArg, label_file},
    output::{
        Progress,
        columns::KeyValues,
        excerpt,
        list::{ListArgs, ListOptions, page_by_key},
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::{CallError, Client};
use clap::{Args, Subcommand};
use operations::{
    ApiError,
    api_error::ApiErrorKind,
    domain::ContactType,
    tld::{
        CloseTld, ContactModel, CreateTld, DeleteTld, DiffPolicy, LabelView, LabelsChanged, ListLabels,
        ListPolicyVersions, ListTlds, OpenTld, PauseTld, ReleaseLabels, ReservationKind, ReserveLabels,
        ShowTld, TldStateView, TldView,
    },
    values::Open,
};
use registry::{
    tld::{SetupStep, TldReason},
    types::idn::both_forms,
};
use serde::Serialize;
use std::{fmt::Write, path::PathBuf};

/// How many labels one request has. The node accepts up to [`ReserveLabels::LABELS_MAX`].
const BATCH_SIZE: usize = 500;
/// How many labels with a remark are printed. JSON has all of them.
const PRINTED_MAX: usize = 20;

#[derive(Debug, Subcommand)]
pub enum TldCommand {
    /// Add a TLD to the repository, with the default policy of a gTLD.
    ///
    /// Its domains need a registrant, unless you give --minimum-data. To start with a different policy, write a policy
    /// file and use `tld plan`. In that file, set `data = "maximum"`, or domains will have no contacts.
    ///
    /// The TLD is closed until `tld open`, so that you can set its prices and reserve names first.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin tld create example --minimum-data\n  \
        namingo-admin tld create test --require admin,tech --roid-suffix TEST\n  \
        namingo-admin tld create invalid --example nl --open")]
    Create(CreateTldArgs),
    /// Let registrars register and transfer domains in a closed TLD.
    ///
    /// If the TLD has no prices, its names are free.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin tld open example\n  \
        namingo-admin tld open example --registrar alpha,beta")]
    Open(OpenTld),
    /// Stop all registrations and transfers in a TLD.
    ///
    /// Registrars can still renew and change their domains. `tld open` admits the same registrars again.
    #[command(after_long_help = "Example:\n  namingo-admin tld close example --reason \"wrong prices\"")]
    Close(CloseTld),
    /// Delete a TLD that has no domains and no ledger entries.
    ///
    /// Its reserved, blocked and premium names are deleted with it. Its history stays.
    #[command(after_long_help = "Example:\n  namingo-admin tld delete exmaple --reason typo")]
    Delete(DeleteTld),
    /// Pause the deadlines by which registrants lose names, such as in a crisis.
    ///
    /// These move to the end of the pause: holds and deletions at expiry or for verification, the end of redemption,
    /// restore reports, pending creates, purges and unanswered transfers. Expiry dates, automatic renewals, commands,
    /// abuse measures and erasure are untouched. Registrars get a poll message.
    ///
    /// It includes the TLDs inside this one. Run it again to extend the pause. It can't be shortened.
    #[command(after_long_help = "Example:\n  \
        namingo-admin tld pause example --until 2027-03-15T12:00Z --reason \"flood, board decision 5/27\"")]
    Pause(PauseTld),
    /// List all TLDs.
    #[command(after_long_help = "Example:\n  namingo-admin tld list")]
    List(ListOptions),
    /// Show a TLD: its state and what comes next, its policy, and how many names are reserved and blocked.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin tld show example\n  \
        namingo-admin tld show example --names --json")]
    Show {
        #[command(flatten)]
        request: ShowTld,
        /// List the reserved and blocked names, too. The options for lists imply this
        #[arg(long)]
        names: bool,
        #[command(flatten)]
        options: ListOptions,
    },
    /// Write the policy of a TLD as a file, with every key explained.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin tld export example > example.toml\n  \
        namingo-admin tld export example --at 2027-03-01")]
    Export(policy::ExportPolicyArgs),
    /// Show what a policy file would change, and for how many domains. Nothing is changed.
    ///
    /// Change the policy of a TLD in three steps: write it to a file with `tld export`, edit the file, and read the
    /// plan. It ends with the command that applies it. A file for a TLD that does not exist yet creates the TLD.
    ///
    /// A policy file can have 1 MiB, and each of its lists 2,000,000 lines and 128 MiB.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin tld export example > example.toml\n  \
        namingo-admin tld plan example.toml")]
    Plan(policy::PlanArgs),
    /// Apply a plan: exactly what `tld plan` showed, or nothing.
    ///
    /// If the file or the TLD changed since, nothing happens and the new plan is shown; the exit status is 1 then.
    ///
    /// Long lists are stored in batches first, and then take effect at once with the policy. If the command is
    /// interrupted, run it again: it continues where it stopped.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin tld apply example.toml --new\n  \
        namingo-admin tld apply example.toml --plan 7f3c-22e1 --reason \"board decision 4/27\"")]
    Apply(policy::ApplyArgs),
    /// List the versions of a TLD's policy: since when, by whom, why, and what changed.
    #[command(after_long_help = "Example:\n  namingo-admin tld history example")]
    History(ListArgs<ListPolicyVersions>),
    /// Show what changed in a TLD's policy and its lists between two dates, or since a date.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin tld diff example 2027-03-01\n  \
        namingo-admin tld diff example 2027-03-01 2027-06-01")]
    Diff(DiffPolicy),
    /// Reserve names: registrars can't register them, the operator can.
    ///
    /// Registered domains stay registered; the output lists them. Unblock a blocked name first.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin tld reserve example nic www --note \"for the registry\"\n  \
        namingo-admin tld reserve example --file reserved.txt")]
    Reserve(ReserveArgs),
    /// Block names: nobody can register them.
    ///
    /// Registered domains stay registered; the output lists them. Unreserve a reserved name first.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin tld block example offensive --note \"court order 12/26\"\n  \
        namingo-admin tld block example --file blocked.txt")]
    Block(ReserveArgs),
    /// End reservations.
    #[command(after_long_help = "Example:\n  namingo-admin tld unreserve example nic")]
    Unreserve(LabelArgs),
    /// End blocks.
    #[command(after_long_help = "Example:\n  namingo-admin tld unblock example offensive")]
    Unblock(LabelArgs),
}

#[derive(Debug, Args)]
pub struct CreateTldArgs {
    /// The TLD; more than one label is possible (co.example)
    tld: String,
    /// Domains carry neither registrant nor contacts; otherwise a registrant is required
    #[arg(long)]
    minimum_data: bool,
    /// Contact types that every domain needs: admin, billing, tech
    #[arg(long, value_name = "TYPE", value_delimiter = ',', conflicts_with = "minimum_data")]
    require: Vec<ContactType>,
    /// The suffix of its domains' ROIDs: 1 to 8 letters, digits, underscores [default: the TLD's last label, if valid]
    #[arg(long, value_name = "SUFFIX")]
    roid_suffix: Option<String>,
    /// Create it although there are hosts in it. It stays closed until an import has adopted them and is finished
    #[arg(long)]
    adopt_hosts: bool,
    /// Admit all registrars at once. Its names are free until it has prices
    #[arg(long)]
    open: bool,
    /// Start from an example policy: nl, cz, ke or gtld. It has no prices
    #[arg(long, value_name = "NAME", conflicts_with_all = ["minimum_data", "require"])]
    example: Option<operations::tld::PolicyExample>,
}

#[derive(Debug, Args)]
pub struct LabelArgs {
    /// The TLD
    tld: String,
    /// The labels: "nic" for nic.example
    #[arg(required_unless_present = "file")]
    labels: Vec<String>,
    /// A text, CSV or .xlsx file with one label or name per line, "-" for standard input; lines that begin with # are
    /// skipped
    #[arg(long, value_name = "FILE")]
    file: Option<PathBuf>,
    #[command(flatten)]
    encoding: EncodingArg,
}

#[derive(Debug, Args)]
pub struct ReserveArgs {
    #[command(flatten)]
    names: LabelArgs,
    /// A remark for operators, not public. Without one, each name keeps the note that it has
    #[arg(long, default_value = "", hide_default_value = true)]
    note: String,
}

/// A TLD with its reserved, blocked and premium labels.
#[derive(Serialize)]
struct TldWithLabels<'a> {
    #[serde(flatten)]
    tld: &'a TldView,
    names: &'a [LabelView],
}

impl TldCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;
        match self {
            TldCommand::Create(create) => create.run(&client).await,
            TldCommand::Open(request) => open(&client, &request).await,
            TldCommand::Close(request) => CommandOutput::receipt(
                &client.call(&request).await?,
                &format!("TLD {} is closed", both_forms(&request.name)),
            ),
            TldCommand::Delete(request) => CommandOutput::receipt(
                &client.call(&request).await?,
                &format!("TLD {} is deleted", both_forms(&request.name)),
            ),
            TldCommand::Pause(request) => {
                let inner = if request.outer_only { "" } else { ", with any TLDs inside it" };
                let what =
                    format!("TLD {} is paused until {}{inner}", both_forms(&request.name), request.until);
                CommandOutput::receipt(&client.call(&request).await?, &what)
            }
            TldCommand::List(options) => list(&client, &options).await,
            TldCommand::Show { request, names, options } => show(&client, request, names, &options).await,
            TldCommand::Export(export) => export.run(&client).await,
            TldCommand::Plan(plan) => plan.run(&client).await,
            TldCommand::Apply(apply) => apply.run(&client).await,
            TldCommand::History(args) => policy::history(&client, &args).await,
            TldCommand::Diff(request) => policy::diff(&client, &request).await,
            TldCommand::Reserve(args) => args.run(&client, ReservationKind::Reserved).await,
            TldCommand::Block(args) => args.run(&client, ReservationKind::Blocked).await,
            TldCommand::Unreserve(names) => names.release(&client, ReservationKind::Reserved).await,
            TldCommand::Unblock(names) => names.release(&client, ReservationKind::Blocked).await,
        }
    }
}

async fn open(client: &Client, request: &OpenTld) -> Result<CommandOutput, CliError> {
    let receipt = client.call(request).await?;
    // The TLD is open, even if it can't be read now.
    let admitted = match client.call(&ShowTld { name: request.name.clone() }).await {
        Ok(tld) if !tld.only_registrars.is_empty() => format!("only {}", tld.only_registrars.join(", ")),
        _ => "registrars".to_owned(),
    };
    CommandOutput::receipt(&receipt, &format!("TLD {} admits {admitted}", both_forms(&request.name)))
}

impl CreateTldArgs {
    async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let roid_suffix = match self.roid_suffix {
            Some(explicit) => explicit,
            None => default_roid_suffix(&self.tld)?,
        };
        let create = CreateTld {
            model: if self.minimum_data { ContactModel::Minimum } else { ContactModel::Maximum },
            contacts_required: self.require,
            roid_suffix,
            name: self.tld,
            adopt_hosts: self.adopt_hosts,
            open: self.open,
            example: None,
        }
        .with_example(self.example);

        let receipt = client.call(&create).await?;

        let state = if self.adopt_hosts {
            "It is closed while its import runs: see `namingo-admin import list`.".to_owned()
        } else if self.open {
            "It is open to all registrars.".to_owned()
        } else {
            format!("It is closed: `namingo-admin tld show {}` lists the steps that open it.", create.name)
        };
        let name = both_forms(&create.name);
        let about = self.example.map(|example| example.description() + "\n").unwrap_or_default();
        let text = format!("the TLD {name} is created (svTRID {})\n{about}{state}", receipt.svtrid);
        Ok(CommandOutput::new(&receipt, text)?.or_unchanged(receipt.unchanged))
    }
}

/// The TLD's last label in upper case, if it is a valid suffix for ROIDs.
fn default_roid_suffix(tld: &str) -> Result<String, CliError> {
    if !tld.chars().all(|c| c.is_alphanumeric() || "-.".contains(c)) {
        let reason = format!(
            "{tld:?} is not the name of a TLD: use letters, digits and hyphens, and dots between labels"
        );
        return Err(CliError::Usage(reason));
    }
    let last = tld.rsplit('.').next().unwrap_or_default();
    if (1..=8).contains(&last.len()) && last.bytes().all(|b| b.is_ascii_alphanumeric()) {
        return Ok(last.to_ascii_uppercase());
    }
    let reason = format!(
        "{last:?} is not a valid ROID suffix; give --roid-suffix, 1 to 8 letters, digits and underscores"
    );
    Err(CliError::Usage(reason))
}

async fn list(client: &Client, options: &ListOptions) -> Result<CommandOutput, CliError> {
    let all = client.call(&ListTlds {}).await?;
    let row = |tld: &TldView| {
        [
            options.name(&tld.name),
            tld.model.to_string(),
            render_roles(&tld.contacts_required),
            tld.reserved.to_string(),
            tld.blocked.to_string(),
            tld.created.to_string(),
        ]
    };
    options.show(all, ["TLD", "DATA", "REQUIRES", "RESERVED", "BLOCKED", "CREATED"], row)
}

fn render_roles(roles: &[ContactType]) -> String {
    match roles {
        [] => "-".to_owned(),
        roles => roles.iter().map(ToString::to_string).collect::<Vec<_>>().join(","),
    }
}

fn reason_text(reason: &Open<TldReason>) -> String {
    reason.known().map_or_else(|| reason.to_string(), |known| known.text().to_owned())
}

/// The next change that comes by itself, or else the steps that open the TLD.
fn render_next(state: &TldStateView) -> Option<String> {
    if let (Some(at), Some(reason)) = (&state.next_at, &state.next_reason) {
        return Some(format!("from {at}: {}", reason_text(reason)));
    }
    let steps: Vec<_> = state.steps_left.iter().filter_map(Open::known).map(SetupStep::text).collect();
    (!steps.is_empty()).then(|| steps.join("; "))
}

async fn show(
    client: &Client,
    request: ShowTld,
    names: bool,
    options: &ListOptions,
) -> Result<CommandOutput, CliError> {
    let tld = client.call(&request).await?;
    let state = &tld.state;
    let mut text = KeyValues::default()
        .with("TLD", &both_forms(&tld.name))
        .with("state", &format!("{}: {}", state.status, reason_text(&state.reason)))
        .with_optional("next", render_next(state))
        .with_optional("paused until", tld.paused_until)
        .with("data", &tld.model)
        .with("requires", &render_roles(&tld.contacts_required))
        .with("ROID suffix", &tld.roid_suffix)
        .with("created", &tld.created)
        .with("reserved", &tld.reserved)
        .with("blocked", &tld.blocked)
        .text();

    if !names && options.is_default() {
        return CommandOutput::new(&tld, text);
    }

    let (entries, list) = options
        .fetch(usize::MAX, async |after, wanted| {
            let page = client.call(&ListLabels { name: request.name.clone(), after }).await?;
            let page_max = if page.more { page.marks.len() } else { usize::MAX };
            Ok(page_by_key(page.marks, wanted, page_max, |entry| entry.label.clone()))
        })
        .await?;
    let row = |entry: &LabelView| {
        let class = entry.class.as_ref().map(|class| format!("of class {class}"));
        let is: Vec<_> = entry.kind.map(|kind| kind.to_string()).into_iter().chain(class).collect();
        let name = options.name(&format!("{}.{}", entry.label, tld.name));
        [name, is.join(", "), entry.since.to_string(), entry.note.clone()]
    };

    text.push('\n');
    list.rows(["NAME", "IS", "SINCE", "NOTE"], &entries, row)
        .between(&text, "")
        .output(&TldWithLabels { tld: &tld, names: &entries })
}

impl ReserveArgs {
    async fn run(self, client: &Client, kind: ReservationKind) -> Result<CommandOutput, CliError> {
        let labels = self.names.labels()?;
        let part =
            |labels| ReserveLabels { name: self.names.tld.clone(), kind, labels, note: self.note.clone() };
        render_result(&send_in_batches(client, labels, part).await?, &kind.to_string(), &self.names.tld)
    }
}

impl LabelArgs {
    async fn release(self, client: &Client, kind: ReservationKind) -> Result<CommandOutput, CliError> {
        let labels = self.labels()?;
        let part = |labels| ReleaseLabels { name: self.tld.clone(), kind, labels };
        render_result(&send_in_batches(client, labels, part).await?, &format!("no longer {kind}"), &self.tld)
    }

    fn labels(&self) -> Result<Vec<String>, CliError> {
        let mut labels = self.labels.clone();
        if let Some(file) = &self.file {
            labels.extend(label_file::read_labels(file, &self.tld, self.encoding.named)?);
        }
        Ok(labels)
    }
}

/// Sends a list in batches and adds up the responses.
async fn send_in_batches<O: operations::Operation<Reply = LabelsChanged>>(
    client: &Client,
    labels: Vec<String>,
    part: impl Fn(Vec<String>) -> O,
) -> Result<LabelsChanged, CliError> {
    if client.is_dry_run() {
        let mut report = operations::dry_run::DryRunReport::default();
        for some in labels.chunks(BATCH_SIZE) {
            report.add(client.preview(&part(some.to_vec())).await?);
        }
        return Err(CallError::Previewed(Box::new(report)).into());
    }

    let mut progress = Progress::default();
    let mut sum = LabelsChanged { unchanged: true, ..LabelsChanged::default() };
    let mut waiting = None::<ApiError>;

    for (n, some) in labels.chunks(BATCH_SIZE).enumerate() {
        if n > 0 {
            progress.show(&format!("{} of {} labels", n * BATCH_SIZE, labels.len()));
        }

        match client.call(&part(some.to_vec())).await {
            Ok(changed) => {
                sum.done += changed.done;
                sum.unchanged &= changed.unchanged;
                sum.registered.extend(changed.registered);
                sum.rejected.extend(changed.rejected);
                // most batches have the same ones
                sum.warnings.retain(|known| !changed.warnings.contains(known));
                sum.warnings.extend(changed.warnings);
            }
            // each batch is an approval of its own
            Err(CallError::Failed(failure)) if failure.kind == ApiErrorKind::Waiting => {
                sum.unchanged &= failure.unchanged;
                let earlier =
                    waiting.take().map(|earlier| earlier.message + ". Next batch: ").unwrap_or_default();
                waiting = Some(ApiError { message: earlier + &failure.message, ..failure });
            }
            Err(CallError::Failed(failure)) if sum.done > 0 => {
                let message = format!("after {} labels of earlier batches: {}", sum.done, failure.message);
                return Err(CallError::Failed(ApiError { message, ..failure }).into());
            }
            Err(error) => return Err(error.into()),
        }
    }

    match waiting {
        Some(failure) => Err(CallError::Failed(ApiError { unchanged: sum.unchanged, ..failure }).into()),
        None => Ok(sum),
    }
}

fn render_result(changed: &LabelsChanged, what: &str, tld: &str) -> Result<CommandOutput, CliError> {
    let shown = both_forms(tld);
    let mut text = match changed.done {
        1 => format!("1 name is {what} in {shown}\n"),
        n => format!("{n} names are {what} in {shown}\n"),
    };
    let registered = changed
        .registered
        .iter()
        .map(|label| format!("registered, and stays so: {}", both_forms(&format!("{label}.{tld}"))));
    let rejected = changed.rejected.iter().map(|r| excerpt(&format!("refused: {}: {}", r.label, r.failure)));
    write_truncated(&mut text, registered, "registered");
    write_truncated(&mut text, rejected, "refused");
    text += &policy::render_warnings(&changed.warnings);
    Ok(CommandOutput::new(changed, text)?
        .or_unchanged(changed.unchanged)
        .with_success(changed.rejected.is_empty()))
}

/// Prints the first lines, and how many more there are.
fn write_truncated(text: &mut String, mut lines: impl ExactSizeIterator<Item = String>, what: &str) {
    for line in lines.by_ref().take(PRINTED_MAX) {
        let _ = writeln!(text, "{line}");
    }
    if lines.len() > 0 {
        let _ = writeln!(text, "and {} more are {what}; --json lists all", lines.len());
    }
}
