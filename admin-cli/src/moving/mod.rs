//! `namingo-admin import …` and `namingo-admin export`: whole registries, in and out.
//!
//! [`index`] learns what the files have, [`rehearse`] asks the node what would become of it, [`parts`] cuts it into parts,
//! [`bring`] sends them, and [`compare`] proves that both sides are equal.

mod bring;
mod compare;
mod export;
mod index;
mod mend;
mod parts;
mod rehearse;
mod report;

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
use escrow::{Object, Past, Source, Trouble};
use std::{collections::BTreeMap, path::PathBuf};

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
    /// Compare the files with the registry, object by object, and list every difference.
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
    /// Leave out contacts, for zones that keep none
    #[arg(long)]
    without_contacts: bool,
    /// Fix obvious mistakes in contacts: misplaced addresses and badly formatted telephone numbers
    #[arg(long)]
    mend: bool,
    /// Write every refused object to this file, one on each line
    #[arg(long, value_name = "FILE")]
    list: Option<PathBuf>,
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
    fn open(&self) -> Result<Source, Stop> {
        Ok(Source::open(&self.path)?)
    }

    /// Changes an object as the options say. `None`: it is left out.
    fn adapt(&self, mut object: Object) -> Option<Object> {
        match &mut object {
            Object::Registrar(registrar) if self.is_renamed(&registrar.id) => return None,
            Object::Contact(_) if self.without_contacts => return None,
            Object::Contact(contact) => {
                self.rename(&mut contact.past);
                if self.mend {
                    mend::mend(contact);
                }
            }
            Object::Host(host) => {
                tidy(&mut host.name);
                self.rename(&mut host.past);
            }
            Object::Domain(domain) => {
                tidy(&mut domain.name);
                domain.hosts.iter_mut().for_each(tidy);
                self.rename(&mut domain.past);
                if self.without_contacts {
                    domain.registrant = None;
                    domain.contacts.clear();
                }
            }
            Object::Reserved(reserved) => tidy(&mut reserved.name),
            Object::Registrar(_) => {}
        }
        Some(object)
    }

    fn is_renamed(&self, id: &str) -> bool {
        self.registrar.iter().any(|(old, _)| old.eq_ignore_ascii_case(id))
    }

    fn rename(&self, past: &mut Past) {
        let names: BTreeMap<String, &String> =
            self.registrar.iter().map(|(old, new)| (old.to_ascii_lowercase(), new)).collect();
        if names.is_empty() {
            return;
        }
        let transfer = past.transfer.iter_mut().flat_map(|it| [&mut it.gaining, &mut it.acting]);
        let all = [Some(&mut past.registrar), past.creator.as_mut(), past.updater.as_mut()];
        for id in all.into_iter().flatten().chain(transfer) {
            if let Some(new) = names.get(&id.to_ascii_lowercase()) {
                (*new).clone_into(id);
            }
        }
    }
}

/// Names in lower case, without the dot of the root.
fn tidy(name: &mut String) {
    *name = name.trim_end_matches('.').to_ascii_lowercase();
}
