//! Generates allocation tokens. Each is shown once.

use super::{Context, Handle, NodeControl, billing::parse_amount, password::random, scan, tld::find_tld};
use crate::wire::{
    ApiError, CreateToken, DateTime, ListTokens, Receipt, RemoveToken, TokenCreated, TokenView,
};
use registry::{
    Backend, Command, CommandField, Refusal, Reply, billing,
    billing::{AllocationToken, Currency, Discount, Money, STANDARD, TokenHash, TokenTerms},
    engine::tables::TOKEN,
    registrar,
};
use storage::{Read, View};

/// Letters and digits that can't be confused with each other. Each has 5 bits.
const ALPHABET: &[u8; 32] = b"abcdefghijkmnpqrstuvwxyz23456789";

impl<B: Backend, C: NodeControl> Handle<B, C> for CreateToken {
    async fn handle(self, context: &Context<B, C>) -> Result<TokenCreated, ApiError> {
        let entropy: [u8; 26] = random()?;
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
        let (zone, registrars, uses) = (self.zone, self.registrars, self.uses);
        let create =
            billing::TokenCreate { hash: TokenHash::new(&token), tld: zone, terms, registrars, uses };
        let (svtrid, reply, approval) = context.write_or_wait(Command::TokenCreate(Box::new(create))).await?;
        let id = if let Reply::TokenCreated { id } = reply { Some(id) } else { None };
        Ok(TokenCreated { id, waits: approval, token, svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ListTokens {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<TokenView>, ApiError> {
        scan(context.view().await?, move |view| {
            let (_, zone) = find_tld(view, &self.zone)?;
            let mut all = Vec::new();
            for item in view.range(&TOKEN, ..) {
                let (_, token) = item?;
                if token.tld == zone.id {
                    all.push(to_view(view, token)?);
                }
            }
            all.sort_by_key(|token| token.id);
            Ok(all)
        })
        .await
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

impl<B: Backend, C: NodeControl> Handle<B, C> for RemoveToken {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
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
        context.write_for_receipt(Command::TokenRemove(billing::TokenRemove { hash })).await
    }
}
