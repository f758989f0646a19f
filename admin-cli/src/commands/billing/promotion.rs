//! `namingo-admin promotion …`: the promotions in the TLDs' policies.

use super::price::{policies, render_scope};
use crate::{
    input::time_spans,
    output::{
        columns::or_dash,
        list::ListOptions,
        result::{CliError, CommandOutput},
    },
    target_node::TargetNode,
};
use clap::Subcommand;
use operations::domain::service_name;
use registry::{
    Timestamp,
    billing::{Discount, Money, Promotion},
};
use serde::Serialize;

const HEADING: [&str; 11] =
    ["TLD", "NAME", "STATUS", "DISCOUNT", "ON", "YEARS", "CLASSES", "FOR", "FROM", "UNTIL", "LIMIT"];

#[derive(Debug, Subcommand)]
pub enum PromotionCommand {
    /// List the promotions. To change them, see `tld plan`.
    #[command(after_long_help = "Example:\n  namingo-admin promotion list example")]
    List {
        /// The TLD [default: all]
        tld: Option<String>,
        #[command(flatten)]
        options: ListOptions,
    },
    /// Show a promotion.
    #[command(after_long_help = "Example:\n  namingo-admin promotion show example spring")]
    Show {
        /// The TLD
        tld: String,
        /// The promotion's name
        name: String,
    },
}

#[derive(Serialize)]
struct PromotionLine {
    tld: String,
    name: String,
    /// `scheduled`, `active` or `ended`.
    status: &'static str,
    discount: String,
    on: Vec<&'static str>,
    years: u8,
    classes: Vec<Box<str>>,
    /// Empty: for all registrars.
    scope: Vec<String>,
    from: String,
    until: String,
    limit: Option<u32>,
    limit_each: Option<u32>,
}

impl PromotionCommand {
    pub async fn run(self, target: &TargetNode) -> Result<CommandOutput, CliError> {
        let (tld, options) = match self {
            PromotionCommand::List { tld, options } => (tld, options),
            PromotionCommand::Show { tld, name } => (Some(tld), ListOptions::only(name)),
        };
        let client = target.client()?;
        let now = time_spans::registry_time(Some(&client)).await;
        let mut all = Vec::new();
        for (tld, policy) in policies(&client, tld).await? {
            all.extend(policy.promotion.into_iter().map(|promotion| to_line(&tld, promotion, now)));
        }

        let row = |line: &PromotionLine| {
            [
                options.name(&line.tld),
                line.name.clone(),
                line.status.to_owned(),
                line.discount.clone(),
                line.on.join(" "),
                line.years.to_string(),
                line.classes.join(" "),
                if line.scope.is_empty() { "all".to_owned() } else { line.scope.join(", ") },
                line.from.clone(),
                line.until.clone(),
                or_dash(line.limit),
            ]
        };
        let list = options.cut(&mut all)?.keyed_by(1);
        list.rows(HEADING, &all, row).if_empty("There are no promotions.").output(&all)
    }
}

fn to_line(tld: &str, promotion: Promotion, now: Timestamp) -> PromotionLine {
    let discount = match &promotion.discount {
        Discount::Percent(percent) => format!("{percent} %"),
        Discount::Price(prices) => {
            let amounts = prices.iter().map(|&(currency, units)| Money { units, currency }.to_string());
            Vec::from_iter(amounts).join(", ")
        }
    };
    PromotionLine {
        tld: tld.to_owned(),
        status: promotion.status(now).as_str(),
        name: promotion.name.into(),
        discount,
        on: promotion.on.into_iter().map(service_name).collect(),
        years: promotion.years,
        classes: promotion.classes,
        scope: promotion.whom.iter().map(render_scope).collect(),
        from: promotion.from.to_string(),
        until: promotion.until.to_string(),
        limit: promotion.limit,
        limit_each: promotion.limit_each,
    }
}
