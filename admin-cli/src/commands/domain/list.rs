//! `namingo-admin domain list`, `search` and `count`.

use crate::{
    input::time_spans,
    output::{
        list::ListOptions,
        result::{CliError, CommandOutput},
    },
};
use admin::Client;
use clap::Args;
use operations::{
    domain::{CountDomains, DomainCriteria, DomainListItem, DomainListPage, DomainsCounted, ListDomains},
    values::DateTime,
};
use registry::{
    DomainName,
    types::{idn::to_unicode, time::TimeSpan},
};

/// How many domains are listed without `--limit`.
const LIMIT_DEFAULT: usize = 100;

#[derive(Debug, Args)]
#[command(mut_arg("limit", |arg| arg.help("How many to list at most [default: 100]")))]
pub struct ListArgs {
    #[command(flatten)]
    filter: DomainCriteria,
    /// That expire within this span from now [default: 30d]
    #[arg(long, value_name = "SPAN", num_args = 0..=1, default_missing_value = "30d")]
    #[arg(conflicts_with_all = ["expires_from", "expires_before"])]
    expiring: Option<TimeSpan>,
    #[command(flatten)]
    options: ListOptions,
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

    async fn run_with_name(self, client: &Client, name: Option<String>) -> Result<CommandOutput, CliError> {
        let mut filter = DomainCriteria { name, ..self.filter };
        if let Some(span) = self.expiring {
            let now = time_spans::registry_time(Some(client)).await;
            filter.expires_from = Some(DateTime(now));
            filter.expires_before = Some(DateTime(now.after(span)));
        }

        let options = self.options;
        let (domains, list) = options
            .fetch(LIMIT_DEFAULT, async |from, wanted| {
                let most = Some(u16::try_from(wanted).unwrap_or(u16::MAX));
                let page = client.call(&ListDomains { filter: filter.clone(), from, most }).await?;
                Ok((page.domains, page.next))
            })
            .await?;

        let all = DomainListPage { domains, next: list.next.clone() };
        list.rows(["NAME", "REGISTRAR", "EXPIRES", "STATUS"], &all.domains, |it| row(it, &options))
            .output(&all)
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

fn row(domain: &DomainListItem, options: &ListOptions) -> [String; 4] {
    let statuses = domain.statuses.join(" ");
    // the first column stays the A-label, which scripts read
    let name = DomainName::parse(&domain.name).ok().filter(|_| options.is_table());
    let unicode = name.and_then(|name| to_unicode(&name));
    let statuses = unicode.map_or_else(|| statuses.clone(), |unicode| format!("{statuses}  ({unicode})"));
    [domain.name.clone(), domain.registrar.clone(), domain.expiry.0.date(), statuses]
}
