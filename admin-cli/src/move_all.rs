//! `namingo-admin registrar move-all`: moves thousands of names in steps.

use crate::{
    acts::Reason,
    answer::{Answer, Stop},
    output::{self, Progress},
};
use admin::{
    Client,
    wire::{DomainCount, DomainFilter, RegistrarMoveAll, RegistrarMoved},
};
use clap::Args;

#[derive(Debug, Args)]
pub struct MoveAll {
    /// The current registrar, by clID
    from: String,
    /// The new registrar, by clID
    #[arg(long, value_name = "CLID")]
    to: String,
    #[command(flatten)]
    why: Reason,
}

impl MoveAll {
    pub async fn run(self, client: &Client) -> Result<Answer, Stop> {
        if output::is_watched() {
            output::note(&format!("{} has {} domains", self.from, domains(client, &self.from).await?));
        }
        let step = RegistrarMoveAll { from: self.from, to: self.to, reason: self.why.text };
        let mut progress = Progress::default();
        loop {
            let moved = client.call(&step).await?;
            progress.show(&status(&moved));
            if !moved.more {
                let left = domains(client, &step.from).await?;
                return Answer::new(&moved, text(&step, &moved, left))
                    .map(|answer| answer.complete(left == 0));
            }
        }
    }
}

fn text(step: &RegistrarMoveAll, moved: &RegistrarMoved, left: u64) -> String {
    let (RegistrarMoveAll { from, to, .. }, RegistrarMoved { domains, contacts, hosts, .. }) = (step, moved);
    let moved = format!("Domains: {domains}, contacts: {contacts}, hosts: {hosts}");
    if left == 0 {
        return format!("{to} has all that {from} had. {moved}");
    }
    format!(
        "{to} has what {from} had, but for {left} domains: they are new, or the log of the leader names a defect. Repeat the \
         command later. {moved}"
    )
}

/// How many domains a registrar has.
async fn domains(client: &Client, registrar: &str) -> Result<u64, Stop> {
    let filter = DomainFilter { registrar: Some(registrar.to_owned()), ..DomainFilter::default() };
    let (mut count, mut from) = (0, None);
    loop {
        let part = client.call(&DomainCount { filter: filter.clone(), from }).await?;
        count += part.count;
        from = part.next;
        if from.is_none() {
            return Ok(count);
        }
    }
}

fn status(RegistrarMoved { domains, contacts, hosts, .. }: &RegistrarMoved) -> String {
    format!("moved: {domains} domains, {contacts} contacts, {hosts} hosts")
}
