//! `namingo-admin import …` and `namingo-admin export`: whole registries, in and out.
//!
//! [`input`] reads the files for all three steps, with the help of [`index`], [`adapt`] and [`parts`]. [`plan`] decides what
//! becomes of each object, [`rehearse`] prints that, [`bring`] carries it out, and [`compare`] checks the result.

mod adapt;
mod bring;
mod compare;
mod export;
mod index;
mod input;
mod intended;
mod mend;
mod notes;
mod parts;
mod plan;
mod references;
mod rehearse;
mod report;
mod rewrite;
mod spool;

pub use export::Export;

use crate::{
    answer::{Answer, Stop},
    columns::{columns, or_dash},
    target::Target,
};
use admin::{
    Client,
    wire::{ImportEnd, ImportList},
};
use clap::{Args, Subcommand};
use escrow::Trouble;
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Show what an import of the files would do, without changing anything.
    ///
    /// The files are an escrow deposit (RFC 8909 and RFC 9022, XML or CSV) or a folder with plain CSV files.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin import try deposit.xml\n  \
        namingo-admin import try files --zone example --list refused.txt")]
    Try(Files),
    /// Import the files. After an interruption, run the same command to continue.
    ///
    /// Until `import end`, nobody can register names in the zones, and they are not published.
    #[command(after_long_help = "Example:\n  \
        namingo-admin import run deposit.xml --add-registrars --reason \"we move here\"")]
    Run(bring::Run),
    /// Compare the files with the registry, object by object, and list intended changes apart from faults.
    #[command(after_long_help = "Example:\n  \
        namingo-admin import compare deposit.xml --reason \"proof of the move\"")]
    Compare(compare::Compare),
    /// Close an import: names can be registered again, and the zones are published.
    #[command(after_long_help = "Example:\n  namingo-admin import end 1 --reason \"all names are here\"")]
    End {
        /// The number of the import
        import: u64,
        /// Why, for the journal
        #[arg(long, value_name = "TEXT")]
        reason: String,
    },
    /// All imports, the newest first.
    #[command(after_long_help = "Example:\n  namingo-admin import list")]
    List,
}

#[derive(Clone, Debug, Args)]
pub struct Files {
    /// The XML file of a deposit, or a folder
    path: PathBuf,
    /// Only take this zone; may be repeated [default: all zones that the files have]
    #[arg(long, value_name = "ZONE")]
    zone: Vec<String>,
    /// Assign the objects of registrar OLD to registrar NEW; may be repeated
    #[arg(long, value_name = "OLD=NEW", value_parser = renamed)]
    registrar: Vec<(String, String)>,
    /// Put this before the handle of each contact whose handle belongs to another contact here
    #[arg(long, value_name = "PREFIX", value_parser = prefix, conflicts_with = "without_contacts")]
    contact_prefix: Option<String>,
    /// Leave out contacts, for zones that keep none
    #[arg(long)]
    without_contacts: bool,
    /// Fix obvious mistakes in contacts: misplaced addresses and badly formatted telephone numbers
    #[arg(long)]
    mend: bool,
    /// Write every refused object, or every fault of a comparison, to this file
    #[arg(long, value_name = "FILE")]
    list: Option<PathBuf>,
    /// Write everything that is ignored, assumed or changed to this file, object by object
    #[arg(long, value_name = "FILE")]
    notes: Option<PathBuf>,
}

fn prefix(text: &str) -> Result<String, String> {
    match !text.is_empty() && registry::contact::is_handle(&format!("{text}123")) {
        true => Ok(text.to_owned()),
        false => {
            Err("use 1 to 13 letters, digits, hyphens, dots or underscores; a handle has 16 at most".into())
        }
    }
}

fn renamed(text: &str) -> Result<(String, String), String> {
    let (old, new) = text.split_once('=').ok_or("write OLD=NEW, with two clIDs")?;
    Ok((old.trim().to_owned(), new.trim().to_owned()))
}

impl Command {
    pub async fn run(self, target: &Target) -> Result<Answer, Stop> {
        let client = target.client()?;
        match self {
            Command::Try(files) => rehearse::run(&client, &files).await,
            Command::Run(run) => run.run(&client).await,
            Command::Compare(compare) => compare.run(&client).await,
            Command::End { import, reason } => {
                let written = client.call(&ImportEnd { import, reason }).await?;
                Answer::new(
                    &written,
                    format!("import {import} is closed: its zones are open for registrations"),
                )
            }
            Command::List => list(&client).await,
        }
    }
}

async fn list(client: &Client) -> Result<Answer, Stop> {
    let all = client.call(&ImportList {}).await?;
    let rows: Vec<[String; 7]> = all
        .iter()
        .map(|it| {
            [
                it.import.to_string(),
                it.zones.join(" "),
                it.begun.to_string(),
                or_dash(it.ended),
                it.domains.to_string(),
                it.contacts.to_string(),
                it.refused.to_string(),
            ]
        })
        .collect();
    Answer::new(&all, columns(["IMPORT", "ZONES", "BEGUN", "ENDED", "DOMAINS", "CONTACTS", "REFUSED"], &rows))
}

impl From<Trouble> for Stop {
    fn from(trouble: Trouble) -> Stop {
        Stop::Failed(trouble.to_string())
    }
}

impl Files {
    /// The arguments that make another command see the same objects.
    fn arguments(&self) -> Vec<String> {
        let mut all = vec![self.path.display().to_string()];
        let mut option = |name: &str, value: String| all.extend([name.to_owned(), value]);
        self.zone.iter().for_each(|zone| option("--zone", zone.clone()));
        self.registrar.iter().for_each(|(old, new)| option("--registrar", format!("{old}={new}")));
        self.contact_prefix.iter().for_each(|prefix| option("--contact-prefix", prefix.clone()));
        all.extend(self.without_contacts.then(|| "--without-contacts".to_owned()));
        all.extend(self.mend.then(|| "--mend".to_owned()));
        all
    }
}
