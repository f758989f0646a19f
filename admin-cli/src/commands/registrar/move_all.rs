//! `namingo-admin registrar move-all`: moves thousands of domains in steps.

use crate::{
    commands::domain::list,
    output::{
        self, Progress,
        result::{CliError, CommandOutput},
    },
};
use admin::Client;
use operations::{
    domain::DomainCriteria,
    registrar::{MovePortfolio, PortfolioMoved},
};

pub async fn run(client: &Client, step: &MovePortfolio) -> Result<CommandOutput, CliError> {
    let remaining = DomainCriteria { registrar: Some(step.from.clone()), ..DomainCriteria::default() };
    if output::is_interactive() {
        output::note(&format!("{} has {} domains", step.from, list::count(client, &remaining).await?));
    }
    let mut progress = Progress::default();
    loop {
        let moved = client.call(step).await?;
        progress.show(&render_progress(&moved));
        if !moved.more {
            let left = list::count(client, &remaining).await?;
            return Ok(CommandOutput::new(&moved, render(step, &moved, left))?.with_success(left == 0));
        }
    }
}

fn render(step: &MovePortfolio, moved: &PortfolioMoved, left: u64) -> String {
    let MovePortfolio { from, to, .. } = step;
    let PortfolioMoved { domains, contacts, hosts, .. } = moved;
    let moved = format!("Domains: {domains}, contacts: {contacts}, hosts: {hosts}");
    if left == 0 {
        return format!("{to} has all that {from} had. {moved}");
    }
    format!(
        "{to} has what {from} had, but for {left} domains: they are new, or the log of the leader names a defect. Repeat the \
         command later. {moved}"
    )
}

fn render_progress(PortfolioMoved { domains, contacts, hosts, .. }: &PortfolioMoved) -> String {
    format!("moved: {domains} domains, {contacts} contacts, {hosts} hosts")
}
