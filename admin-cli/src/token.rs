//! `namingo-admin token …`: allocation tokens.

use crate::{
    answer::{Answer, Stop},
    columns::{columns, or_dash},
    target::Target,
};
use admin::{
    Client,
    wire::{Instant, TokenCreate, TokenList, TokenRemove},
};
use clap::{Args, Subcommand};
use cluster::hint;

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Make an allocation token. It is shown once.
    ///
    /// A token unlocks names that are reserved for tokens, or gives a discount on the first year. A discount above the
    /// limit in the zone's policy (`token_alone`) needs a second person's approval.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin token add example --label bank\n  \
        namingo-admin token add example --percent 25 --uses 100 --registrar alpha --until 2027-12-31\n  \
        namingo-admin token add example --class gold --price \"200.00 EUR\"")]
    Add(Add),
    /// List the tokens of a zone, without their secret values.
    #[command(after_long_help = "Example:\n  namingo-admin token list example")]
    List {
        /// The zone
        tld: String,
    },
    /// Withdraw a token.
    #[command(after_long_help = "Example:\n  namingo-admin token remove 1042")]
    Remove {
        /// Its number
        id: u64,
    },
}

#[derive(Debug, Args)]
pub struct Add {
    /// The zone
    tld: String,
    /// A label that the token is for; may be repeated
    #[arg(long, value_name = "LABEL")]
    label: Vec<String>,
    /// A registrar that may use it; may be repeated [default: all]
    #[arg(long, value_name = "CLID")]
    registrar: Vec<String>,
    /// How often it can be used
    #[arg(long, value_name = "N", default_value_t = 1)]
    uses: u32,
    /// Percent off the first year
    #[arg(long, value_name = "N")]
    percent: Option<u8>,
    /// The price of the first year, as "5.00 EUR"; may be repeated, for each currency
    #[arg(long, value_name = "AMOUNT", conflicts_with = "percent")]
    price: Vec<String>,
    /// A class of names that it is for; may be repeated [default: standard]
    #[arg(long, value_name = "CLASS")]
    class: Vec<String>,
    /// For transfers, not for registrations
    #[arg(long)]
    for_transfer: bool,
    /// When the token becomes valid
    #[arg(long, value_name = "TIME")]
    from: Option<Instant>,
    /// When the token expires
    #[arg(long, value_name = "TIME")]
    until: Option<Instant>,
}

impl Add {
    async fn run(self, client: &Client) -> Result<Answer, Stop> {
        let create = TokenCreate {
            zone: self.tld,
            labels: self.label,
            classes: self.class,
            registrars: self.registrar,
            uses: self.uses,
            from: self.from,
            until: self.until,
            percent: self.percent,
            prices: self.price,
            for_transfer: self.for_transfer,
        };
        let made = client.call(&create).await?;
        let text = match (made.id, made.waits) {
            (Some(id), _) => format!("This is token {id}. It is shown now and never again."),
            (None, Some(number)) => format!(
                "It is shown now and never again. It works once another person has said: namingo-admin approval approve \
                 {number}"
            ),
            (None, None) => "It is shown now and never again.".to_owned(),
        };
        let answer = Answer::new(&made, format!("{}\n{}", made.token, hint::complete(&text)))?;
        Ok(if made.waits.is_some() { answer.waiting() } else { answer })
    }
}

impl Command {
    pub async fn run(self, target: &Target) -> Result<Answer, Stop> {
        let client = target.client()?;
        match self {
            Command::Add(add) => add.run(&client).await,
            Command::List { tld } => {
                let all = client.call(&TokenList { zone: tld }).await?;
                let list =
                    |texts: &[String]| if texts.is_empty() { "any".to_owned() } else { texts.join(",") };
                let rows: Vec<_> = all
                    .iter()
                    .map(|t| {
                        [
                            t.id.to_string(),
                            list(&t.labels),
                            list(&t.registrars),
                            t.left.to_string(),
                            or_dash(t.discount.as_ref()),
                            or_dash(t.until),
                        ]
                    })
                    .collect();
                Answer::new(
                    &all,
                    columns(["TOKEN", "LABELS", "REGISTRARS", "USES LEFT", "OFF", "UNTIL"], &rows),
                )
            }
            Command::Remove { id } => {
                let written = client.call(&TokenRemove { id }).await?;
                Answer::new(&written, format!("token {id} is withdrawn (svTRID {})", written.svtrid))
            }
        }
    }
}
