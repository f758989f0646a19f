//! `namingo-admin registrar move-all`: moves thousands of domains in steps.

use crate::{
    commands::domain::actions::ReasonArg,
    output,
    output::{
        Progress,
        result::{CliError, CommandOutput},
    },
};
use admin::Client;
use clap::Args;
use operations::{CountDomains, DomainCriteria, MovePortfolio, PortfolioMoved};

#[derive(Debug, Args)]
pub struct MoveAllArgs {
    /// The current registrar, by clID
    from: String,
    /// The new registrar, by clID
    #[arg(long, value_name = "CLID")]
    to: String,
    #[command(flatten)]
    why: ReasonArg,
}

impl MoveAllArgs {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        if output::is_interactive() {
            output::note(&format!("{} has {} domains", self.from, count_domains(client, &self.from).await?));
        }
        let step = MovePortfolio { from: self.from, to: self.to, reason: self.why.text };
        let mut progress = Progress::default();
        loop {
            let moved = client.call(&step).await?;
            progress.show(&render_progress(&moved));
            if !moved.more {
                let left = count_domains(client, &step.from).await?;
                return CommandOutput::new(&moved, render(&step, &moved, left))
                    .map(|answer| answer.with_success(left == 0));
            }
        }
    }
}

fn render(step: &MovePortfolio, moved: &PortfolioMoved, left: u64) -> String {
    let (MovePortfolio { from, to, .. }, PortfolioMoved { domains, contacts, hosts, .. }) = (step, moved);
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
async fn count_domains(client: &Client, registrar: &str) -> Result<u64, CliError> {
    let filter = DomainCriteria { registrar: Some(registrar.to_owned()), ..DomainCriteria::default() };
    let (mut count, mut from) = (0, None);
    loop {
        let part = client.call(&CountDomains { filter: filter.clone(), from }).await?;
        count += part.count;
        from = part.next;
        if from.is_none() {
            return Ok(count);
        }
    }
}

fn render_progress(PortfolioMoved { domains, contacts, hosts, .. }: &PortfolioMoved) -> String {
    format!("moved: {domains} domains, {contacts} contacts, {hosts} hosts")
}
