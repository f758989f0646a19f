//! `namingo-admin case …`: abuse cases, court orders and disputes.

use crate::{
    input::{self, EncodingArg},
    output::{
        self,
        columns::{KeyValues, columns},
        list::{ListArgs, parse_cursor},
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::Client;
use clap::{Args, Subcommand};
use operations::{
    cases::{
        AddCaseDomains, AddCaseNote, AttachCaseFile, CASES_LISTED_MAX, CaseEntryView, CaseFile, CasePreview,
        CaseStatistics, CaseStatisticsRow, CloseDomainCase, CloseDomainCases, CountDomainCases,
        DomainCaseDetails, DomainCaseView, DownloadCaseFile, EraseCaseFile, LiftMeasure, ListDomainCases,
        MergeDomainCases, OpenDomainCase, PreviewCase, SetCaseDeadline, ShowDomainCase, TakeMeasure,
    },
    values::{ListKind, NameList, NameListError},
};
use registry::{cases::attachments::ATTACHMENT_BYTES_MAX, types::idn::both_forms};
use serde::Serialize;
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub enum CaseCommand {
    /// List the cases that wait for staff, the most urgent first.
    #[command(
        after_long_help = "Examples:\n  namingo-admin case list\n  namingo-admin case list --domain bad.example"
    )]
    List(ListArgs<ListDomainCases>),
    /// Show a case with its domains, its evidence and its history. URLs are defanged.
    #[command(after_long_help = "Example:\n  namingo-admin case show 12")]
    Show(ShowDomainCase),
    /// Open a case, and take a first measure if you name one.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin case open https://bad.example/login --category phishing --measure refer\n  \
        namingo-admin case open --file domains.csv --category botnet --measure hold --shrink approve\n  \
        namingo-admin case open brand.example --category urs --reference FA2703001 --measure lock")]
    Open {
        #[command(flatten)]
        request: Box<OpenDomainCase>,
        #[command(flatten)]
        list: NameFile,
    },
    /// Add domains to a case. Its earlier measures don't apply to them.
    #[command(after_long_help = "Example:\n  namingo-admin case add 12 bad2.example bad3.example")]
    Add {
        #[command(flatten)]
        request: AddCaseDomains,
        #[command(flatten)]
        list: NameFile,
    },
    /// Take a measure: refer, hold, lock, redirect, transfer or delete.
    ///
    /// Transfer and delete can't be undone, and need a second user.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin case measure 12 hold\n  \
        namingo-admin case measure 13 redirect --ns urs1.provider.example --ns urs2.provider.example\n  \
        namingo-admin case measure 14 transfer --to beta --registrant winner-1")]
    Measure(Box<TakeMeasure>),
    /// Undo one measure. The case stays open.
    #[command(after_long_help = "Example:\n  namingo-admin case lift 12 hold cleaned.example")]
    Lift(LiftMeasure),
    /// Add a note or further evidence.
    #[command(after_long_help = "Example:\n  namingo-admin case note 12 --text \"The site is still up.\"")]
    Note(AddCaseNote),
    /// Set the deadline: that of the registrars if the case is referred, otherwise that of staff.
    #[command(after_long_help = "Example:\n  namingo-admin case deadline 13 2027-03-09T14:00:00Z")]
    Deadline(SetCaseDeadline),
    /// Close a case, and undo its holds, locks and redirects.
    #[command(after_long_help = "Example:\n  namingo-admin case close 12 --outcome resolved")]
    Close(CloseDomainCase),
    /// Close several cases with one outcome: all of them, or none.
    #[command(
        after_long_help = "Example:\n  namingo-admin case close-many 12 13 14 --outcome unfounded --notify reporter"
    )]
    CloseMany(CloseDomainCases),
    /// Merge reports into one case, and close them as duplicates.
    #[command(after_long_help = "Example:\n  namingo-admin case merge 13 14 --into 12")]
    Merge(MergeDomainCases),
    /// Attach a file of at most 10 MiB. Only staff see it.
    #[command(after_long_help = "Example:\n  namingo-admin case attach 12 order.pdf")]
    Attach {
        /// The number of the case
        number: u64,
        /// The file
        file: PathBuf,
    },
    /// Write a file of a case to standard output.
    #[command(after_long_help = "Example:\n  namingo-admin case download 12 5f0c2a9be1d34c77 > order.pdf")]
    Download(DownloadCaseFile),
    /// Erase a file of a case. This can't be undone, and needs a second user.
    #[command(
        after_long_help = "Example:\n  namingo-admin case erase-file 12 5f0c2a9be1d34c77 --reason \"ticket 4711\""
    )]
    EraseFile(EraseCaseFile),
    /// Count cases by month, category and registrar, with the time to the first measure.
    #[command(
        after_long_help = "Example:\n  namingo-admin case statistics --from 2027-01 --to 2027-12 --csv"
    )]
    Statistics {
        #[command(flatten)]
        request: CountDomainCases,
        /// Print CSV, with a column for each measure and each outcome
        #[arg(long)]
        csv: bool,
    },
}

#[derive(Debug, Args)]
pub struct NameFile {
    /// A list, a CSV file or a workbook with domains or URLs; - is standard input
    #[arg(long, value_name = "FILE")]
    file: Option<PathBuf>,
    /// The file's column with the names, by its title or number [default: the one titled domain or url]
    #[arg(long, value_name = "COLUMN", requires = "file")]
    column: Option<String>,
    #[command(flatten)]
    encoding: EncodingArg,
    /// Only show which names would be taken and left out
    #[arg(long)]
    dry_run: bool,
}

impl NameFile {
    fn read(&self) -> Result<Vec<String>, CliError> {
        let Some(file) = &self.file else { return Ok(Vec::new()) };
        let invalid =
            |reason: &dyn std::fmt::Display| CliError::Usage(format!("{}: {reason}", file.display()));
        let bytes = input::read_bytes(file, input::FILE_MAX)?;
        let list =
            NameList::from_file(&bytes, self.encoding.named, ListKind::Reported, self.column.as_deref())
                .map_err(|error| match error {
                    NameListError::UnclearColumn(_) if self.column.is_none() => {
                        invalid(&format!("{error}. `--column` chooses one"))
                    }
                    _ => invalid(&error),
                })?;
        list.notices.iter().for_each(|notice| output::note(&format!("{}: {notice}", file.display())));
        if list.names.is_empty() { Err(invalid(&"it has no names")) } else { Ok(list.names) }
    }
}

/// A reply, with the names that its request took and left out.
#[derive(Serialize)]
struct WithNames<'p, T> {
    #[serde(flatten)]
    reply: T,
    taken: &'p [String],
    left_out: &'p [String],
}

fn render_names(preview: &CasePreview) -> String {
    let names = KeyValues::default()
        .with_each("taken", preview.taken.iter().map(|name| both_forms(name)))
        .with_each("left out", &preview.left_out);
    names.text().trim_end().to_owned()
}

fn dry_run_output(preview: &CasePreview) -> Result<CommandOutput, CliError> {
    let approval = if preview.requires_approval { " A second user would have to approve." } else { "" };
    CommandOutput::new(
        preview,
        format!("{}\nThis is a dry run. Nothing was changed.{approval}", render_names(preview)),
    )
}

/// A node of version 0.3 has no preview.
fn with_names(
    reply: impl Serialize,
    text: &str,
    preview: Option<&CasePreview>,
) -> Result<CommandOutput, CliError> {
    let Some(preview) = preview else { return CommandOutput::new(&reply, text) };
    let reply = WithNames { reply, taken: &preview.taken, left_out: &preview.left_out };
    CommandOutput::new(&reply, format!("{text}\n{}", render_names(preview)))
}

impl CaseCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let client = target.client()?;

        let (receipt, number, what) = match self {
            CaseCommand::List(args) => return list_cases(&client, args).await,
            CaseCommand::Show(request) => {
                let reply = client.call(&request).await?;
                return CommandOutput::new(&reply, render_case(&reply));
            }
            CaseCommand::Statistics { request, csv } => {
                let reply = client.call(&request).await?;
                return match csv {
                    true => CommandOutput::data(&reply, reply.to_csv()),
                    false => CommandOutput::new(&reply, render_statistics(&reply)),
                };
            }
            CaseCommand::Open { mut request, list } => {
                request.names.extend(list.read()?);
                let preview = client.call(&PreviewCase { open: Some((*request).clone()), add: None }).await;
                if list.dry_run {
                    return dry_run_output(&preview?);
                }
                let reply = client.call(&*request).await?;
                let measure = request.measure.map(|word| format!(", measure: {word}")).unwrap_or_default();
                let text = format!(
                    "case {} is open, domains: {}{measure} (svTRID {})",
                    reply.number, reply.domains, reply.svtrid
                );
                return with_names(reply, &text, preview.as_ref().ok());
            }
            CaseCommand::Add { mut request, list } => {
                request.names.extend(list.read()?);
                let preview = client.call(&PreviewCase { open: None, add: Some(request.clone()) }).await;
                if list.dry_run {
                    return dry_run_output(&preview?);
                }
                let receipt = client.call(&request).await?;
                let text =
                    format!("case {}: the domains are added (svTRID {})", request.number, receipt.svtrid);
                let output = with_names(&receipt, &text, preview.as_ref().ok())?;
                return Ok(output.or_unchanged(receipt.unchanged).with_warnings(&receipt.warnings));
            }
            CaseCommand::Attach { number, file } => {
                let bytes = input::read_bytes(&file, ATTACHMENT_BYTES_MAX as u64)?;
                let name = file.file_name().unwrap_or_default().to_string_lossy().into_owned();
                let reply =
                    client.call(&AttachCaseFile { number, file: CaseFile::new(name, &bytes) }).await?;
                let text = format!("case {number}: attached as {} (svTRID {})", reply.id, reply.svtrid);
                return CommandOutput::new(&reply, text);
            }
            CaseCommand::Download(request) => {
                let file = client.call(&request).await?;
                output::binary(&file.bytes().map_err(|error| CliError::Failed(error.message))?)?;
                return Ok(CommandOutput { text: String::new(), ..CommandOutput::data(&file, "")? });
            }
            CaseCommand::CloseMany(it) => {
                return CommandOutput::receipt(&client.call(&it).await?, "the cases are closed");
            }
            CaseCommand::Merge(it) => (client.call(&it).await?, it.into, "the reports are merged"),
            CaseCommand::EraseFile(it) => (client.call(&it).await?, it.number, "the file is erased"),
            CaseCommand::Measure(it) => (client.call(&*it).await?, it.number, "the measure is taken"),
            CaseCommand::Lift(it) => (client.call(&it).await?, it.number, "the measure is lifted"),
            CaseCommand::Note(it) => (client.call(&it).await?, it.number, "the note is added"),
            CaseCommand::Deadline(it) => (client.call(&it).await?, it.number, "the deadline is set"),
            CaseCommand::Close(it) => (client.call(&it).await?, it.number, "closed"),
        };

        CommandOutput::receipt(&receipt, &format!("case {number}: {what}"))
    }
}

fn state(case: &DomainCaseView) -> String {
    case.outcome.as_ref().map_or_else(|| case.state.to_string(), |outcome| format!("closed: {outcome}"))
}

fn source(case: &DomainCaseView) -> String {
    case.feed.as_ref().map_or_else(|| case.source.to_string(), |feed| format!("feed {feed}"))
}

async fn list_cases(client: &Client, args: ListArgs<ListDomainCases>) -> Result<CommandOutput, CliError> {
    let ListArgs { mut request, options } = args;
    let (cases, list) = options
        .fetch(CASES_LISTED_MAX, async |from, wanted| {
            request.skip = from.as_deref().map(parse_cursor::<usize>).transpose()?;
            let mut cases = client.call(&request).await?;
            let has_more = cases.len() > wanted || cases.len() == CASES_LISTED_MAX;
            cases.truncate(wanted);
            let next = request.skip.unwrap_or_default().saturating_add(cases.len());
            Ok((cases, has_more.then(|| next.to_string())))
        })
        .await?;

    let row = |case: &DomainCaseView| {
        let more = if case.domains > 1 { format!(" +{}", case.domains - 1) } else { String::new() };
        let due = case.due.map_or_else(|| "-".into(), |at| at.to_string());
        [
            case.number.to_string(),
            case.category.to_string(),
            format!("{}{more}", options.name(&case.domain)),
            source(case),
            state(case),
            due,
        ]
    };

    list.rows(["CASE", "CATEGORY", "DOMAINS", "SOURCE", "STATE", "DUE"], &cases, row)
        .if_empty("there are no such cases; `--queue all` lists every case")
        .output(&cases)
}

fn render_entry(entry: &CaseEntryView) -> String {
    let parts = [
        Some(format!("{} {}", entry.at, entry.step)),
        entry.detail.clone(),
        entry.domains.map(|count| format!("(domains: {count})")),
        entry.by.as_ref().map(|by| format!("by {by}")),
        (!entry.notified.is_empty()).then(|| format!("(emailed: {})", entry.notified.join(", "))),
        Some(entry.text.split_whitespace().collect::<Vec<_>>().join(" "))
            .filter(|it| !it.is_empty())
            .map(|it| format!("\"{it}\"")),
    ];
    parts.into_iter().flatten().collect::<Vec<_>>().join(" ")
}

fn render_case(details: &DomainCaseDetails) -> String {
    let case = &details.case;
    let domains = details.domains.iter().map(|it| {
        let measures = if it.is_registered { it.measures.join(", ") } else { "purged".into() };
        let line = format!("{} ({}) {measures}", both_forms(&it.name), it.registrar);
        let dns = it.state.as_ref().map(|state| format!("; {}", state.describe_dns()));
        format!("{}{}", line.trim_end(), dns.unwrap_or_default())
    });
    let files = details.attachments.iter().map(|it| {
        let state = if it.is_complete { "" } else { ", incomplete" };
        format!("{} {} ({} bytes{state})", it.id, it.name, it.bytes)
    });
    KeyValues::default()
        .with("case", &case.number)
        .with("category", &case.category)
        .with_optional("reference", Some(&case.reference).filter(|it| !it.is_empty()))
        .with("source", &source(case))
        .with_optional("reporter", details.reporter.as_ref())
        .with("received", &case.received)
        .with("state", &state(case))
        .with_optional("due", case.due)
        .with_each("no answer from", &details.awaited)
        .with_each("domain", domains)
        .with_each("URL", &details.urls)
        .with_each("file", files)
        .with_each("history", details.history.iter().map(render_entry))
        .text()
}

fn render_statistics(statistics: &CaseStatistics) -> String {
    if statistics.rows.is_empty() {
        return format!("no case was received from {} to {}", statistics.from, statistics.to);
    }
    let row = |row: &CaseStatisticsRow| {
        let taken = row
            .measures
            .iter()
            .filter(|(_, count)| **count > 0)
            .map(|(word, count)| format!("{word} {count}"));
        [
            row.month.clone(),
            row.category.clone(),
            row.registrar.clone(),
            row.cases.to_string(),
            row.domains.to_string(),
            row.median_action_minutes.map_or_else(|| "-".into(), |minutes| format!("{minutes} min")),
            taken.collect::<Vec<_>>().join(", "),
        ]
    };
    let heading = ["MONTH", "CATEGORY", "REGISTRAR", "CASES", "DOMAINS", "MEDIAN TO ACTION", "MEASURES"];
    columns(heading, &statistics.rows.iter().map(row).collect::<Vec<_>>())
}
