//! Generates allocation tokens. Each is shown once.

use super::{Context, Control, Handle, money::amount, password::random, scan, tld::find};
use crate::wire::{Failure, Instant, TokenCreate, TokenCreated, TokenList, TokenRemove, TokenView, Written};
use registry::{
    About, Backend, Refusal, Reply, Verb,
    money::{self, Currency, Discount, Money, STANDARD, Token, TokenHash, TokenTerms},
    registrar,
    tables::TOKEN,
};
use storage::{Read, View};

/// Letters and digits that can't be confused with each other. Each has 5 bits.
const LETTERS: &[u8; 32] = b"abcdefghijkmnpqrstuvwxyz23456789";

impl<B: Backend, C: Control> Handle<B, C> for TokenCreate {
    async fn handle(self, context: &Context<B, C>) -> Result<TokenCreated, Failure> {
        let drawn: [u8; 26] = random()?;
        let token: String = drawn.iter().map(|octet| char::from(LETTERS[usize::from(octet % 32)])).collect();
        let classes = if self.classes.is_empty() { vec![STANDARD.into()] } else { self.classes };
        let prices = self.prices.iter().map(|text| amount(text).map(|price| (price.currency, price.units)));
        let discount = match (self.percent, prices.collect::<Result<Vec<_>, _>>()?) {
            (None, prices) if prices.is_empty() => None,
            (Some(percent), prices) if prices.is_empty() => Some(Discount::Percent(percent)),
            (None, prices) => Some(Discount::Price(prices)),
            _ => {
                return Err(Failure::bad_request("discount", "a token has a percentage or prices, not both"));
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
        let create = money::TokenCreate { hash: TokenHash::of(&token), zone, terms, registrars, uses };
        let (svtrid, reply, waits) = context.write_or_wait(Verb::TokenCreate(Box::new(create))).await?;
        let id = if let Reply::TokenCreated { id } = reply { Some(id) } else { None };
        Ok(TokenCreated { id, waits, token, svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: Control> Handle<B, C> for TokenList {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<TokenView>, Failure> {
        scan(context.view().await?, move |view| {
            let (_, zone) = find(view, &self.zone)?;
            let mut all = Vec::new();
            for item in view.range(&TOKEN, ..) {
                let (_, token) = item?;
                if token.zone == zone.id {
                    all.push(to_view(view, token)?);
                }
            }
            all.sort_by_key(|token| token.id);
            Ok(all)
        })
        .await
    }
}

fn to_view(view: &View, token: Token) -> Result<TokenView, Failure> {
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
        left: token.left,
        created: Instant(token.created),
        until: token.terms.until.map(Instant),
        classes: token.terms.classes.into_iter().map(Into::into).collect(),
        discount,
        for_transfer: token.terms.is_for_transfer,
    })
}

impl<B: Backend, C: Control> Handle<B, C> for TokenRemove {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        let hash = scan(context.view().await?, move |view| {
            for item in view.range(&TOKEN, ..) {
                let (hash, token) = item?;
                if token.id == self.id {
                    return Ok(TokenHash(hash));
                }
            }
            Err(Refusal::NotFound { about: About::Object, object: format!("token {}", self.id) }.into())
        })
        .await?;
        context.written(Verb::TokenRemove(money::TokenRemove { hash })).await
    }
}
