//! `namingo-admin price …`: the rows of the TLDs' price lists.

use crate::{
    output::{
        columns::or_dash,
        list::ListOptions,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use admin::Client;
use clap::Subcommand;
use operations::tld::{ExportPolicy, ListTlds, read_policy};
use registry::{
    billing::{Currency, Price, PriceRow, PriceScope, PricedCommand, STANDARD},
    tld::Policy,
};
use serde::Serialize;

const HEADING: [&str; 12] = [
    "TLD", "ROW", "CURRENCY", "CLASS", "FOR", "PHASE", "FROM", "UNTIL", "CREATE", "RENEW", "TRANSFER",
    "RESTORE",
];

#[derive(Debug, Subcommand)]
pub enum PriceCommand {
    /// List the rows of the price lists, without promotions. To change them, see `tld plan`.
    #[command(after_long_help = "Example:\n  namingo-admin price list example --columns class,create,renew")]
    List {
        /// The TLD [default: all]
        tld: Option<String>,
        #[command(flatten)]
        options: ListOptions,
    },
    /// Show one row of a TLD's price list.
    #[command(after_long_help = "Example:\n  namingo-admin price show example 1")]
    Show {
        /// The TLD
        tld: String,
        /// The number of the row
        row: String,
    },
}

#[derive(Serialize)]
struct PriceLine {
    tld: String,
    /// From 1, as in a statement's price rule.
    row: usize,
    currency: String,
    class: String,
    /// `all`, `group NAME` or `registrar CLID`.
    scope: String,
    phase: Option<String>,
    from: Option<String>,
    until: Option<String>,
    create: Option<String>,
    renew: Option<String>,
    transfer: Option<String>,
    restore: Option<String>,
}

impl PriceCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let (tld, options) = match self {
            PriceCommand::List { tld, options } => (tld, options),
            PriceCommand::Show { tld, row } => (Some(tld), ListOptions::only(row)),
        };
        let mut all = Vec::new();
        for (tld, policy) in policies(&target.client()?, tld).await? {
            all.extend(policy.price.iter().enumerate().map(|(at, row)| to_line(&tld, &policy, at + 1, row)));
        }

        let row = |line: &PriceLine| {
            [
                options.name(&line.tld),
                line.row.to_string(),
                line.currency.clone(),
                line.class.clone(),
                line.scope.clone(),
                or_dash(line.phase.as_ref()),
                or_dash(line.from.as_ref()),
                or_dash(line.until.as_ref()),
                or_dash(line.create.as_ref()),
                or_dash(line.renew.as_ref()),
                or_dash(line.transfer.as_ref()),
                or_dash(line.restore.as_ref()),
            ]
        };
        options
            .cut(&mut all)?
            .keyed_by(1)
            .rows(HEADING, &all, row)
            .if_empty("There are no prices.")
            .output(&all)
    }
}

/// The policy of one TLD, or of all. It reads their exports, which a node of any version sends.
pub async fn policies(client: &Client, tld: Option<String>) -> Result<Vec<(String, Policy)>, CliError> {
    let tlds: Vec<String> = match tld {
        Some(tld) => vec![tld],
        None => client.call(&ListTlds {}).await?.into_iter().map(|tld| tld.name).collect(),
    };
    let mut all = Vec::new();
    for name in tlds {
        let exported = client.call(&ExportPolicy { name: name.clone(), at: None, lists: false }).await?;
        let file = read_policy(&exported.file);
        all.push((file.tld.unwrap_or(name), file.policy));
    }
    Ok(all)
}

/// `all`, `group NAME` or `registrar CLID`.
pub fn render_scope(scope: &PriceScope) -> String {
    match scope {
        PriceScope::Everybody => "all".to_owned(),
        PriceScope::Group(group) => format!("group {group}"),
        PriceScope::Registrar(clid) => format!("registrar {clid}"),
    }
}

fn to_line(tld: &str, policy: &Policy, number: usize, row: &PriceRow) -> PriceLine {
    let price = |command: PricedCommand| row.price(command).map(|price| render_price(row.currency, price));
    PriceLine {
        tld: tld.to_owned(),
        row: number,
        currency: row.currency.as_str().to_owned(),
        class: row.class.to_string(),
        scope: render_scope(&row.whom),
        phase: row.phase.as_deref().map(str::to_owned),
        from: row.from.map(|at| at.to_string()),
        until: row.until.map(|at| at.to_string()),
        create: price(PricedCommand::Create),
        renew: price(PricedCommand::Renew),
        transfer: if policy.charges_transfers() {
            price(PricedCommand::Transfer)
        } else {
            Some(row.currency.format_amount(0))
        },
        restore: price(PricedCommand::Restore),
    }
}

/// The price of each year, or the total of each period as `1=9.00 2=17.00`.
fn render_price(currency: Currency, price: &Price) -> String {
    match price {
        Price::Year(units) => currency.format_amount(*units),
        Price::Periods(periods) => {
            let totals =
                periods.iter().map(|(years, units)| format!("{years}={}", currency.format_amount(*units)));
            totals.collect::<Vec<_>>().join(" ")
        }
        Price::Standard => STANDARD.to_owned(),
    }
}
