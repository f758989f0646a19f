//! `namingo-admin domain list`, `search` and `count`.

use crate::output::{
    columns::columns,
    output_and_error::{CliError, CommandOutput},
};
use admin::Client;
use clap::Args;
use operations::{CountDomains, DomainCriteria, DomainListItem, DomainListPage, DomainsCounted, ListDomains};
use registry::{DomainName, view::to_unicode};
use std::fmt::Write;

/// How much of the list is shown.
#[derive(Debug, Args)]
pub struct PageArgs {
    /// How many domains at most
    #[arg(long, alias = "rows", value_name = "N", default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..))]
    limit: u32,
    /// Start at this name; the previous page prints it at its end
    #[arg(long, value_name = "NAME")]
    from: Option<String>,
}

#[derive(Debug, Args)]
pub struct ListArgs {
    #[command(flatten)]
    filter: DomainCriteria,
    #[command(flatten)]
    page: PageArgs,
}

#[derive(Debug, Args)]
pub struct SearchArgs {
    /// A part of the name. End it with * to search by prefix, which is faster
    text: String,
    #[command(flatten)]
    list: ListArgs,
}

#[derive(Debug, Args)]
pub struct CountArgs {
    #[command(flatten)]
    filter: DomainCriteria,
}

impl ListArgs {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        self.run_with_name(client, None).await
    }

    /// Requests pages until there are enough domains, or no more.
    async fn run_with_name(self, client: &Client, name: Option<String>) -> Result<CommandOutput, CliError> {
        let filter = DomainCriteria { name, ..self.filter };
        let limit = self.page.limit as usize;
        let mut all = DomainListPage { domains: Vec::new(), next: self.page.from };
        loop {
            let max = Some(u16::try_from(limit - all.domains.len()).unwrap_or(u16::MAX));
            let page = client
                .call(&ListDomains { filter: filter.clone(), from: all.next.take(), most: max })
                .await?;
            all.domains.extend(page.domains);
            all.next = page.next;
            if all.next.is_none() || all.domains.len() >= limit {
                break;
            }
        }
        CommandOutput::new(&all, render(&all))
    }
}

impl SearchArgs {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        self.list.run_with_name(client, Some(self.text)).await
    }
}

impl CountArgs {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        let count = count(client, &self.filter).await?;
        CommandOutput::new(&DomainsCounted { count, next: None }, count.to_string())
    }
}

/// Counts the domains that match, in as many requests as that needs.
pub async fn count(client: &Client, filter: &DomainCriteria) -> Result<u64, CliError> {
    let mut count = 0;
    let mut from = None;
    loop {
        let page = client.call(&CountDomains { filter: filter.clone(), from }).await?;
        count += page.count;
        from = page.next;
        if from.is_none() {
            return Ok(count);
        }
    }
}

fn render(page: &DomainListPage) -> String {
    let row = |domain: &DomainListItem| {
        let statuses = domain.statuses.join(" ");
        // the first column stays the A-label, which scripts read
        let unicode = DomainName::parse(&domain.name).ok().and_then(|name| to_unicode(&name));
        let statuses = unicode.map_or_else(|| statuses.clone(), |unicode| format!("{statuses}  ({unicode})"));
        [domain.name.clone(), domain.registrar.clone(), domain.expiry.0.date(), statuses]
    };
    let rows: Vec<_> = page.domains.iter().map(row).collect();
    let mut text = columns(["NAME", "REGISTRAR", "EXPIRES", "STATUS"], &rows);
    if let Some(next) = &page.next {
        let _ = writeln!(text, "There are more: use --from {next}");
    }
    text
}
