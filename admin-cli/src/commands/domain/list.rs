//! `namingo-admin domain list`, `search` and `count`.

use crate::output::{
    columns::columns,
    result::{CliError, CommandOutput},
};
use admin::Client;
use clap::Args;
use operations::{
    CountDomains, DateTime, DomainCriteria, DomainListItem, DomainListPage, DomainsCounted, ListDomains,
};
use std::fmt::Write;

/// What the domains have in common.
#[derive(Debug, Args)]
pub struct FilterArgs {
    /// In this TLD
    #[arg(long = "tld", alias = "zone", value_name = "TLD")]
    zone: Option<String>,
    /// Of this registrar, by clID
    #[arg(long, value_name = "CLID")]
    registrar: Option<String>,
    /// With this status: serverHold, clientTransferProhibited, inactive, redemptionPeriod and the like. Of several
    /// with commas between them, any one
    #[arg(long, value_name = "STATUS")]
    status: Option<String>,
    /// That expire on this day or later
    #[arg(long, value_name = "DAY")]
    expires_from: Option<DateTime>,
    /// That expire before this day
    #[arg(long, value_name = "DAY")]
    expires_before: Option<DateTime>,
    /// With this name server
    #[arg(long, value_name = "HOST")]
    ns: Option<String>,
    /// With this contact in any role, by handle
    #[arg(long, value_name = "HANDLE")]
    contact: Option<String>,
}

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
    filter: FilterArgs,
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
    filter: FilterArgs,
}

impl FilterArgs {
    fn into_filter(self, name: Option<String>) -> DomainCriteria {
        DomainCriteria {
            name,
            zone: self.zone,
            registrar: self.registrar,
            status: self.status,
            expires_from: self.expires_from,
            expires_before: self.expires_before,
            name_server: self.ns,
            contact: self.contact,
        }
    }
}

impl ListArgs {
    pub async fn run(self, client: &Client) -> Result<CommandOutput, CliError> {
        self.run_with_name(client, None).await
    }

    /// Requests pages until there are enough domains, or no more.
    async fn run_with_name(self, client: &Client, name: Option<String>) -> Result<CommandOutput, CliError> {
        let (filter, limit) = (self.filter.into_filter(name), self.page.limit as usize);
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
        let mut all = DomainsCounted { count: 0, next: None };
        let filter = self.filter.into_filter(None);
        loop {
            let part = client.call(&CountDomains { filter: filter.clone(), from: all.next.take() }).await?;
            all = DomainsCounted { count: all.count + part.count, next: part.next };
            if all.next.is_none() {
                return CommandOutput::new(&all, all.count.to_string());
            }
        }
    }
}

fn render(page: &DomainListPage) -> String {
    let row = |domain: &DomainListItem| {
        let statuses = domain.statuses.join(" ");
        [domain.name.clone(), domain.registrar.clone(), domain.expiry.0.date(), statuses]
    };
    let rows: Vec<_> = page.domains.iter().map(row).collect();
    let mut text = columns(["NAME", "REGISTRAR", "EXPIRES", "STATUS"], &rows);
    if let Some(next) = &page.next {
        // Writing into a String can't fail.
        let _ = writeln!(text, "There are more: use --from {next}");
    }
    text
}
