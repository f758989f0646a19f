//! `namingo-admin domain list`, `search` and `count`.

use crate::{
    answer::{Answer, Stop},
    columns::columns,
};
use admin::{
    Client,
    wire::{DomainCount, DomainCounted, DomainFilter, DomainItem, DomainList, DomainPage, Instant},
};
use clap::Args;
use std::fmt::Write;

/// What the domains have in common.
#[derive(Debug, Args)]
pub struct Filter {
    /// In this zone
    #[arg(long, value_name = "ZONE")]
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
    expires_from: Option<Instant>,
    /// That expire before this day
    #[arg(long, value_name = "DAY")]
    expires_before: Option<Instant>,
    /// With this name server
    #[arg(long, value_name = "HOST")]
    ns: Option<String>,
    /// With this contact in any role, by handle
    #[arg(long, value_name = "HANDLE")]
    contact: Option<String>,
}

/// How much of the list is shown.
#[derive(Debug, Args)]
pub struct Page {
    /// How many domains at most
    #[arg(long, value_name = "N", default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..))]
    limit: u32,
    /// Start at this name; the previous page prints it at its end
    #[arg(long, value_name = "NAME")]
    from: Option<String>,
}

#[derive(Debug, Args)]
pub struct List {
    #[command(flatten)]
    filter: Filter,
    #[command(flatten)]
    page: Page,
}

#[derive(Debug, Args)]
pub struct Search {
    /// A part of the name. End it with * to search by prefix, which is faster
    text: String,
    #[command(flatten)]
    list: List,
}

#[derive(Debug, Args)]
pub struct Count {
    #[command(flatten)]
    filter: Filter,
}

impl Filter {
    fn named(self, name: Option<String>) -> DomainFilter {
        DomainFilter {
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

impl List {
    pub async fn run(self, client: &Client) -> Result<Answer, Stop> {
        self.named(client, None).await
    }

    /// Requests pages until there are enough domains, or no more.
    async fn named(self, client: &Client, name: Option<String>) -> Result<Answer, Stop> {
        let (filter, limit) = (self.filter.named(name), self.page.limit as usize);
        let mut all = DomainPage { domains: Vec::new(), next: self.page.from };
        loop {
            let most = Some(u16::try_from(limit - all.domains.len()).unwrap_or(u16::MAX));
            let page =
                client.call(&DomainList { filter: filter.clone(), from: all.next.take(), most }).await?;
            all.domains.extend(page.domains);
            all.next = page.next;
            if all.next.is_none() || all.domains.len() >= limit {
                break;
            }
        }
        Answer::new(&all, text(&all))
    }
}

impl Search {
    pub async fn run(self, client: &Client) -> Result<Answer, Stop> {
        self.list.named(client, Some(self.text)).await
    }
}

impl Count {
    pub async fn run(self, client: &Client) -> Result<Answer, Stop> {
        let mut all = DomainCounted { count: 0, next: None };
        let filter = self.filter.named(None);
        loop {
            let part = client.call(&DomainCount { filter: filter.clone(), from: all.next.take() }).await?;
            all = DomainCounted { count: all.count + part.count, next: part.next };
            if all.next.is_none() {
                return Answer::new(&all, all.count.to_string());
            }
        }
    }
}

fn text(page: &DomainPage) -> String {
    let row = |domain: &DomainItem| {
        let statuses = domain.statuses.join(" ");
        [domain.name.clone(), domain.registrar.clone(), domain.expiry.0.date(), statuses]
    };
    let rows: Vec<_> = page.domains.iter().map(row).collect();
    let mut text = columns(["NAME", "REGISTRAR", "EXPIRES", "STATUS"], &rows);
    if let Some(next) = &page.next {
        // Writing into a String can't fail.
        let _ = writeln!(text, "There are more: say --from {next}");
    }
    text
}
