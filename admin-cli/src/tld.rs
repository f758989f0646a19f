//! `namingo-admin tld …`

use crate::{
    answer::{Answer, Stop},
    columns::{Sheet, columns},
    name_file, policy,
    target::Target,
};
use admin::{
    CallError, Client,
    wire::{
        ContactRole, DataModel, Failure, Mark, MarkKind, MarkList, Marked, TldCreate, TldList, TldMark,
        TldShow, TldUnmark, TldView,
    },
};
use clap::{Args, Subcommand};
use serde::Serialize;
use std::{fmt::Write, path::PathBuf};

/// How many labels one request has. The node accepts up to [`TldMark::LABELS_MAX`].
const PART: usize = 500;
/// How many labels with a remark are shown to people. JSON has all of them.
const PRINTED_MAX: usize = 20;

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Add a zone to the repository, with the usual policy of a gTLD.
    ///
    /// To start with a different policy, write a policy file and use `tld plan`.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin tld create example --minimum-data\n  \
        namingo-admin tld create test --require admin,tech --roid-suffix TEST")]
    Create(Create),
    /// All zones.
    #[command(after_long_help = "Example:\n  namingo-admin tld list")]
    List,
    /// One zone: its policy, and how many names are reserved and blocked.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin tld show example\n  \
        namingo-admin tld show example --names --json")]
    Show {
        /// The zone
        tld: String,
        /// List the reserved and blocked names, too
        #[arg(long)]
        names: bool,
    },
    /// Write the policy of a zone as a file, with every key explained.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin tld export example > example.toml\n  \
        namingo-admin tld export example --at 2027-03-01")]
    Export(policy::Export),
    /// Show what a policy file would change, and for how many names. Nothing is changed.
    ///
    /// Change the policy of a zone in three steps: write it to a file with `tld export`, edit the file, and look at the
    /// plan. It ends with the command that carries it out. A file for a zone that is not there yet creates the zone.
    ///
    /// A policy file can have 1 MiB, and each of its lists 2,000,000 lines and 128 MiB. Below feature level 3, one plan
    /// can change 20,000 names.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin tld export example > example.toml\n  \
        namingo-admin tld plan example.toml")]
    Plan(policy::Look),
    /// Carry out a plan: exactly what `tld plan` showed, or nothing.
    ///
    /// If the file or the zone changed since, nothing happens and the new plan is shown; the exit status is 1 then.
    ///
    /// Long lists are stored in parts first, and then take effect at once with the policy. If the command is
    /// interrupted, run it again: it continues where it stopped.
    #[command(after_long_help = "Example:\n  \
        namingo-admin tld apply example.toml --plan 7f3c-22e1 --reason \"board decision 4/27\"")]
    Apply(policy::Apply),
    /// The versions of a zone's policy: since when, by whom, why, and what changed.
    #[command(after_long_help = "Example:\n  namingo-admin tld history example")]
    History {
        /// The zone
        tld: String,
    },
    /// What changed in a zone's policy and its lists between two dates, or since a date.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin tld diff example 2027-03-01\n  \
        namingo-admin tld diff example 2027-03-01 2027-06-01")]
    Diff(policy::Diff),
    /// Reserve names: registrars can't register them, the operator can.
    ///
    /// Registered names stay registered; the answer lists them. Unblock a blocked name first.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin tld reserve example nic www --note \"for the registry\"\n  \
        namingo-admin tld reserve example --file reserved.txt")]
    Reserve(Marking),
    /// Block names: nobody can register them.
    ///
    /// Registered names stay registered; the answer lists them. Unreserve a reserved name first.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin tld block example offensive --note \"court order 12/26\"\n  \
        namingo-admin tld block example --file blocked.txt")]
    Block(Marking),
    /// End reservations.
    #[command(after_long_help = "Example:\n  namingo-admin tld unreserve example nic")]
    Unreserve(Names),
    /// End blocks.
    #[command(after_long_help = "Example:\n  namingo-admin tld unblock example offensive")]
    Unblock(Names),
}

#[derive(Debug, Args)]
pub struct Create {
    /// The zone; more than one label is possible (co.example)
    tld: String,
    /// Domains carry neither registrant nor contacts; otherwise a registrant is required
    #[arg(long)]
    minimum_data: bool,
    /// Contact types that every domain needs: admin, billing, tech
    #[arg(long, value_name = "TYPE", value_delimiter = ',', conflicts_with = "minimum_data")]
    require: Vec<ContactRole>,
    /// The suffix of its domains' ROIDs: 1 to 8 letters, digits, underscores [default: the zone's last label, if it fits]
    #[arg(long, value_name = "SUFFIX")]
    roid_suffix: Option<String>,
    /// Create it although hosts lie below it. It stays closed until an import has adopted them and has ended
    #[arg(long)]
    adopt_hosts: bool,
}

#[derive(Debug, Args)]
pub struct Names {
    /// The zone
    tld: String,
    /// The labels: "nic" for nic.example
    #[arg(required_unless_present = "file")]
    labels: Vec<String>,
    /// A text, CSV or .xlsx file with one label or name per line, "-" for standard input; lines that begin with # are skipped
    #[arg(long, value_name = "FILE")]
    file: Option<PathBuf>,
}

#[derive(Debug, Args)]
pub struct Marking {
    #[command(flatten)]
    names: Names,
    /// A remark for operators, not public
    #[arg(long, default_value = "", hide_default_value = true)]
    note: String,
}

/// A zone with its marked names.
#[derive(Serialize)]
struct Whole<'a> {
    #[serde(flatten)]
    tld: &'a TldView,
    names: &'a [Mark],
}

impl Command {
    pub async fn run(self, target: &Target) -> Result<Answer, Stop> {
        let client = target.client()?;
        match self {
            Command::Create(create) => create.run(&client).await,
            Command::List => list(&client).await,
            Command::Show { tld, names } => show(&client, tld, names).await,
            Command::Export(export) => export.run(&client).await,
            Command::Plan(look) => look.run(&client).await,
            Command::Apply(apply) => apply.run(&client).await,
            Command::History { tld } => policy::history(&client, tld).await,
            Command::Diff(diff) => diff.run(&client).await,
            Command::Reserve(marking) => marking.run(&client, MarkKind::Reserved).await,
            Command::Block(marking) => marking.run(&client, MarkKind::Blocked).await,
            Command::Unreserve(names) => names.unmark(&client, MarkKind::Reserved).await,
            Command::Unblock(names) => names.unmark(&client, MarkKind::Blocked).await,
        }
    }
}

impl Create {
    async fn run(self, client: &Client) -> Result<Answer, Stop> {
        let roid_suffix = match self.roid_suffix {
            Some(explicit) => explicit,
            None => suffix_of(&self.tld)?,
        };
        let create = TldCreate {
            model: if self.minimum_data { DataModel::Minimum } else { DataModel::Maximum },
            contacts_required: self.require,
            roid_suffix,
            name: self.tld,
            adopt_hosts: self.adopt_hosts,
        };
        let written = client.call(&create).await?;
        if self.adopt_hosts {
            let text = format!(
                "the zone {} is created (svTRID {}). It stays closed until its import ends: see `namingo-admin import list`",
                create.name, written.svtrid
            );
            return Answer::new(&written, text);
        }
        Answer::new(&written, format!("the zone {} is served (svTRID {})", create.name, written.svtrid))
    }
}

/// The zone's last label in upper case, if it is a valid suffix for ROIDs.
fn suffix_of(zone: &str) -> Result<String, Stop> {
    let last = zone.rsplit('.').next().unwrap_or_default();
    if (1..=8).contains(&last.len()) && last.bytes().all(|b| b.is_ascii_alphanumeric()) {
        return Ok(last.to_ascii_uppercase());
    }
    let why = format!(
        "{last:?} is not a valid ROID suffix; give --roid-suffix, 1 to 8 letters, digits and underscores"
    );
    Err(Stop::Usage(why))
}

async fn list(client: &Client) -> Result<Answer, Stop> {
    let all = client.call(&TldList {}).await?;
    let row = |tld: &TldView| {
        [
            tld.name.clone(),
            tld.model.to_string(),
            words(&tld.contacts_required),
            tld.reserved.to_string(),
            tld.blocked.to_string(),
            tld.created.to_string(),
        ]
    };
    let rows: Vec<_> = all.iter().map(row).collect();
    Answer::new(&all, columns(["ZONE", "DATA", "REQUIRES", "RESERVED", "BLOCKED", "CREATED"], &rows))
}

fn words(roles: &[ContactRole]) -> String {
    match roles {
        [] => "-".to_owned(),
        roles => roles.iter().map(ToString::to_string).collect::<Vec<_>>().join(","),
    }
}

async fn show(client: &Client, name: String, names: bool) -> Result<Answer, Stop> {
    let tld = client.call(&TldShow { name: name.clone() }).await?;
    let mut text = Sheet::default()
        .with("zone", &tld.name)
        .with("data", &tld.model)
        .with("requires", &words(&tld.contacts_required))
        .with("ROID suffix", &tld.roid_suffix)
        .with("created", &tld.created)
        .with("reserved", &tld.reserved)
        .with("blocked", &tld.blocked)
        .text();
    if !names {
        return Answer::new(&tld, text);
    }
    let marks = all_marks(client, name).await?;
    let rows: Vec<_> = marks
        .iter()
        .map(|m| {
            let class = m.class.as_ref().map(|class| format!("of class {class}"));
            let is: Vec<_> = m.kind.map(|kind| kind.to_string()).into_iter().chain(class).collect();
            [format!("{}.{}", m.label, tld.name), is.join(", "), m.since.to_string(), m.note.clone()]
        })
        .collect();
    text.push('\n');
    text.push_str(&columns(["NAME", "IS", "SINCE", "NOTE"], &rows));
    Answer::new(&Whole { tld: &tld, names: &marks }, text)
}

async fn all_marks(client: &Client, name: String) -> Result<Vec<Mark>, Stop> {
    let mut marks: Vec<Mark> = Vec::new();
    loop {
        let after = marks.last().map(|mark| mark.label.clone());
        let page = client.call(&MarkList { name: name.clone(), after }).await?;
        let ended = !page.more || page.marks.is_empty();
        marks.extend(page.marks);
        if ended {
            return Ok(marks);
        }
    }
}

impl Marking {
    async fn run(self, client: &Client, kind: MarkKind) -> Result<Answer, Stop> {
        let labels = self.names.labels()?;
        let part = |labels| TldMark { name: self.names.tld.clone(), kind, labels, note: self.note.clone() };
        done(&in_parts(client, labels, part).await?, &kind.to_string(), &self.names.tld)
    }
}

impl Names {
    async fn unmark(self, client: &Client, kind: MarkKind) -> Result<Answer, Stop> {
        let labels = self.labels()?;
        let part = |labels| TldUnmark { name: self.tld.clone(), kind, labels };
        done(&in_parts(client, labels, part).await?, &format!("no longer {kind}"), &self.tld)
    }

    fn labels(&self) -> Result<Vec<String>, Stop> {
        let mut labels = self.labels.clone();
        if let Some(file) = &self.file {
            labels.extend(name_file::labels(file, &self.tld)?);
        }
        Ok(labels)
    }
}

/// Sends a list in parts and adds up the answers.
async fn in_parts<O: admin::wire::Operation<Reply = Marked>>(
    client: &Client,
    labels: Vec<String>,
    part: impl Fn(Vec<String>) -> O,
) -> Result<Marked, Stop> {
    let mut sum = Marked::default();
    for some in labels.chunks(PART) {
        match client.call(&part(some.to_vec())).await {
            Ok(marked) => {
                sum.done += marked.done;
                sum.registered.extend(marked.registered);
                sum.rejected.extend(marked.rejected);
            }
            Err(CallError::Failed(failure)) if sum.done > 0 => {
                let message = format!("after {} labels of earlier parts: {}", sum.done, failure.message);
                return Err(CallError::Failed(Failure { message, ..failure }).into());
            }
            Err(error) => return Err(error.into()),
        }
    }
    Ok(sum)
}

fn done(marked: &Marked, what: &str, zone: &str) -> Result<Answer, Stop> {
    let mut text = match marked.done {
        1 => format!("1 name is {what} in {zone}\n"),
        n => format!("{n} names are {what} in {zone}\n"),
    };
    let registered =
        marked.registered.iter().map(|label| format!("registered, and stays so: {label}.{zone}"));
    let rejected = marked.rejected.iter().map(|r| format!("refused: {}: {}", r.label, r.failure));
    some(&mut text, registered, "registered");
    some(&mut text, rejected, "refused");
    Ok(Answer::new(marked, text)?.complete(marked.rejected.is_empty()))
}

/// Prints the first lines, and how many more there are.
fn some(text: &mut String, mut lines: impl ExactSizeIterator<Item = String>, what: &str) {
    for line in lines.by_ref().take(PRINTED_MAX) {
        // Writing into a String can't fail.
        let _ = writeln!(text, "{line}");
    }
    if lines.len() > 0 {
        let _ = writeln!(text, "and {} more are {what}; --json lists all", lines.len());
    }
}
