//! Generates allocation tokens. Each is shown once.

use super::parse_amount::parse_amount;
use crate::{
    ApiError, Context, Mutation, Query, Workflow, context::scan, operation::Prepared, tld::show::find_tld,
    values::DateTime,
};
use clap::Args;
use registry::{
    Command, CommandField, Refusal, Reply,
    billing::{self, AllocationToken, Currency, Discount, Money, STANDARD, TokenHash, TokenTerms},
    engine::tables::TOKEN,
    registrar,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::{Read, View};

/// Letters and digits that can't be confused with each other. Each has 5 bits.
const ALPHABET: &[u8; 32] = b"abcdefghijkmnpqrstuvwxyz23456789";

/// Generates an allocation token (RFC 8495), which unlocks reserved names or gives a discount. The reply shows it once.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CreateToken {
    /// The TLD
    #[arg(value_name = "TLD")]
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub zone: String,
    /// Labels that the token is for
    #[serde(default, deserialize_with = "crate::values::any_script::a_labels")]
    #[arg(long = "label", value_name = "LABEL")]
    pub labels: Vec<String>,
    /// Price classes that it is for [default: standard]
    #[serde(default)]
    #[arg(long = "class", value_name = "CLASS")]
    pub classes: Vec<String>,
    /// Registrars that may use it [default: all]
    #[serde(default)]
    #[arg(long = "registrar", value_name = "CLID")]
    pub registrars: Vec<String>,
    /// How often it can be used
    #[arg(long, value_name = "N", default_value_t = 1)]
    pub uses: u32,
    /// When the token becomes valid
    #[serde(default)]
    #[arg(long, value_name = "TIME")]
    pub from: Option<DateTime>,
    /// When the token expires
    #[serde(default)]
    #[arg(long, value_name = "TIME")]
    pub until: Option<DateTime>,
    /// Percent off the first year
    #[serde(default)]
    #[arg(long, value_name = "N")]
    pub percent: Option<u8>,
    /// The price of the first year in each currency, as "5.00 EUR"
    #[serde(default)]
    #[arg(long = "price", value_name = "AMOUNT", conflicts_with = "percent")]
    pub prices: Vec<String>,
    /// For transfers, not for registrations
    #[serde(default)]
    #[arg(long)]
    pub for_transfer: bool,
}

impl Workflow for CreateToken {
    async fn execute(self, context: &Context) -> Result<TokenCreated, ApiError> {
        let entropy: [u8; 26] = random::bytes();
        let token: String = entropy.iter().map(|byte| char::from(ALPHABET[usize::from(byte % 32)])).collect();

        let classes = if self.classes.is_empty() { vec![STANDARD.into()] } else { self.classes };
        let prices =
            self.prices.iter().map(|text| parse_amount(text).map(|price| (price.currency, price.units)));
        let discount = match (self.percent, prices.collect::<Result<Vec<_>, _>>()?) {
            (None, prices) if prices.is_empty() => None,
            (Some(percent), prices) if prices.is_empty() => Some(Discount::Percent(percent)),
            (None, prices) => Some(Discount::Price(prices)),
            _ => {
                return Err(ApiError::bad_request(
                    "discount",
                    "a token has a percentage or prices, not both",
                ));
            }
        };

        let terms = TokenTerms {
            labels: self.labels.iter().map(|label| label.to_ascii_lowercase()).collect(),
            classes: classes.into_iter().map(Into::into).collect(),
            from: self.from.map(|from| from.0),
            until: self.until.map(|until| until.0),
            is_for_transfer: self.for_transfer,
            discount,
        };
        let tld = self.zone;
        let registrars = self.registrars;
        let uses = self.uses;
        let create = billing::TokenCreate { hash: TokenHash::new(&token), tld, terms, registrars, uses };

        let submitted =
            context.submit_or_store(Prepared::new(Command::TokenCreate(Box::new(create)))).await?;
        let id = if let Reply::TokenCreated { id } = submitted.reply { Some(id) } else { None };
        Ok(TokenCreated {
            id,
            waits: submitted.approval(),
            token,
            svtrid: submitted.svtrid.to_string(),
            warnings: submitted.warnings,
        })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TokenCreated {
    /// `None`: it waits for approval, and can be used after that.
    pub id: Option<u64>,
    /// The number of the approval that it waits for.
    pub waits: Option<u64>,
    /// Shown here only once.
    pub token: String,
    pub svtrid: String,
    /// What it leaves out, such as the TLDs inside the one that it names.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
}

/// Lists the allocation tokens of a TLD, without their secret values.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListTokens {
    /// The TLD
    #[arg(value_name = "TLD")]
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub zone: String,
}

impl Query for ListTokens {
    async fn run(self, context: &Context) -> Result<Vec<TokenView>, ApiError> {
        scan(context.view().await?, move |view| {
            let (_, tld) = find_tld(view, &self.zone)?;
            let mut all = Vec::new();
            for item in view.range(&TOKEN, ..) {
                let (_, token) = item?;
                if token.tld == tld.id {
                    all.push(to_view(view, token)?);
                }
            }
            all.sort_by_key(|token| token.id);
            Ok(all)
        })
        .await
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TokenView {
    pub id: u64,
    pub labels: Vec<String>,
    pub registrars: Vec<String>,
    pub left: u32,
    pub created: DateTime,
    pub until: Option<DateTime>,
    pub classes: Vec<String>,
    /// `25 %`, or prices; `None`: it opens reserved names.
    pub discount: Option<String>,
    pub for_transfer: bool,
}

/// Withdraws an allocation token.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RemoveToken {
    /// The token's number
    pub id: u64,
}

impl Mutation for RemoveToken {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let hash = scan(context.view().await?, move |view| {
            for item in view.range(&TOKEN, ..) {
                let (hash, token) = item?;
                if token.id == self.id {
                    return Ok(TokenHash(hash));
                }
            }
            Err(Refusal::NotFound { about: CommandField::Object, object: format!("token {}", self.id) }
                .into())
        })
        .await?;
        Ok(Prepared::new(Command::TokenRemove(billing::TokenRemove { hash })))
    }
}

fn to_view(view: &View, token: AllocationToken) -> Result<TokenView, ApiError> {
    let price =
        |(currency, units): &(Currency, i64)| Money { units: *units, currency: *currency }.to_string();
    let discount = token.terms.discount.map(|discount| match discount {
        Discount::Percent(percent) => format!("{percent} %"),
        Discount::Price(prices) => prices.iter().map(price).collect::<Vec<_>>().join(", "),
    });
    let handles = token.registrars.iter().map(|id| registrar::handle_of(view, *id));
    Ok(TokenView {
        id: token.id,
        labels: token.terms.labels,
        registrars: handles.collect::<Result<_, _>>()?,
        left: token.uses_left,
        created: DateTime(token.created),
        until: token.terms.until.map(DateTime),
        classes: token.terms.classes.into_iter().map(Into::into).collect(),
        discount,
        for_transfer: token.terms.is_for_transfer,
    })
}
