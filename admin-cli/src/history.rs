//! `namingo-admin history …`

use crate::{
    answer::{Answer, Stop},
    target::Target,
};
use admin::wire::{FieldChange, HistoryEntry, HistoryQuery, HistoryView, ObjectKind, What};
use clap::{Args, Subcommand};
use std::fmt::Write;

/// Indentation of lines below the one with the time.
const INDENT: &str = "    ";

#[derive(Debug, Subcommand)]
pub enum Command {
    /// A domain.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin history domain shop.example\n  \
        namingo-admin history domain shop.example --changes 100 --json")]
    Domain(Of),
    /// A host.
    #[command(after_long_help = "Example:\n  namingo-admin history host ns1.shop.example")]
    Host(Of),
    /// A contact, by its handle. Personal data is not shown: only that it changed.
    #[command(after_long_help = "Example:\n  namingo-admin history contact sh8013")]
    Contact(Of),
    /// A registrar, by its clID.
    #[command(after_long_help = "Example:\n  namingo-admin history registrar alpha")]
    Registrar(Of),
    /// A zone, and its policy.
    #[command(after_long_help = "Example:\n  namingo-admin history tld example")]
    Tld(Of),
    /// A person's permissions and credentials.
    #[command(after_long_help = "Example:\n  namingo-admin history person ada")]
    Person(Of),
}

#[derive(Debug, Args)]
pub struct Of {
    /// The name, handle or clID; deleted objects work, too
    name: String,
    /// How many changes at most, the newest first
    #[arg(long, value_name = "N", default_value_t = 20, value_parser = clap::value_parser!(u16).range(1..=10_000))]
    changes: u16,
}

impl Command {
    pub async fn run(self, target: &Target) -> Result<Answer, Stop> {
        let (kind, of) = match self {
            Command::Domain(of) => (ObjectKind::Domain, of),
            Command::Host(of) => (ObjectKind::Host, of),
            Command::Contact(of) => (ObjectKind::Contact, of),
            Command::Registrar(of) => (ObjectKind::Registrar, of),
            Command::Tld(of) => (ObjectKind::Tld, of),
            Command::Person(of) => (ObjectKind::Person, of),
        };
        let (client, most) = (target.client()?, usize::from(of.changes));
        let mut all = HistoryView::default();
        loop {
            let page = HistoryQuery { kind, name: of.name.clone(), from: all.next.take() };
            let page = client.call(&page).await?;
            all.entries.extend(page.entries);
            all.next = page.next;
            if all.next.is_none() || all.entries.len() >= most {
                break;
            }
        }
        let is_cut = all.next.is_some() || all.entries.len() > most;
        all.entries.truncate(most);
        let mut text: String = all.entries.iter().map(|entry| entry_text(entry, &of.name)).collect();
        if is_cut {
            // Writing into a String can't fail.
            let _ = writeln!(text, "There are earlier changes: say --changes {}", most.saturating_mul(5));
        }
        Answer::new(&all.entries, text)
    }
}

/// When, what, by whom and why, followed by one line for each field.
fn entry_text(entry: &HistoryEntry, name: &str) -> String {
    let with = if entry.object.eq_ignore_ascii_case(name) { "" } else { &format!(" {}", entry.object) };
    let why = if entry.reason.is_empty() { "" } else { &format!(": {}", entry.reason) };
    let at = entry.due.unwrap_or(entry.at);
    let approver = entry.approver.iter().map(|approver| format!(", approved by {approver}"));
    let approver: String = approver.collect();
    let mut text = format!("{at}  {}{with} by {}{approver}{why}\n", entry.verb, entry.by);
    if entry.what == What::Deleted {
        let _ = writeln!(text, "{INDENT}gone; it was:");
    }
    for change in &entry.changes {
        let _ = writeln!(text, "{INDENT}{}: {}", change.field, values(change, entry.what));
    }
    text
}

fn values(change: &FieldChange, what: What) -> String {
    let or_none = |value: &Option<String>| value.clone().unwrap_or_else(|| "none".to_owned());
    match (what, &change.before, &change.after) {
        (_, None, None) => "changed".to_owned(),
        (What::Created, _, after) => or_none(after),
        (What::Deleted, before, _) => or_none(before),
        (What::Changed, before, after) => format!("{} -> {}", or_none(before), or_none(after)),
    }
}
