//! Whether a TLD's zone is published, and whether its name servers have the newest version.

use super::publication_status;
use crate::{
    components::{Card, Cell, Column, Inline, Property, Section, Table},
    page_error::PageError,
    request_context::RequestContext,
};
use operations::zone::SecondaryView;
use registry::{DomainName, tld::Policy};

pub fn card(ctx: &RequestContext, name: &DomainName, policy: &Policy) -> Result<Card, PageError> {
    let mut properties = vec![Property::new(ctx.t("status"), publication_status(ctx, name, policy)?)];
    let servers: Vec<String> = policy.dns.servers.iter().map(|server| server.name.to_string()).collect();
    if !servers.is_empty() {
        properties.push(Property::new(ctx.t("name-servers"), Inline::Codes(servers)));
    }
    let mut card = Card::new("published", ctx.t("zone-dns")).section(Section::Properties(properties));
    if !ctx.is_staff() || policy.dns.servers.is_empty() {
        return Ok(card);
    }

    let mut secondaries = ctx.panel.services.control.secondaries();
    secondaries.retain(|secondary| secondary.zone == name.as_str());
    if !secondaries.is_empty() {
        let columns = vec![
            Column::key(ctx.t("tld-secondary")),
            Column::new(ctx.t("tld-provider")).secondary(),
            Column::new(ctx.t("status")),
        ];
        let row = |secondary: &SecondaryView| {
            let address = Inline::Code(secondary.address.clone());
            vec![Cell::from(address), secondary.provider.as_str().into(), status(ctx, secondary).into()]
        };
        card =
            card.section(Table::new(ctx.t("name-servers"), columns).with_rows(secondaries.iter().map(row)));
    }

    Ok(card.footer(ctx.t_args("tld-shrink-check", &[("n", i64::from(policy.dns_shrink_max.0).into())])))
}

fn status(ctx: &RequestContext, secondary: &SecondaryView) -> Inline {
    match (&secondary.error, secondary.behind_s) {
        (Some(error), _) => Inline::warning(error.as_str()),
        (None, Some(seconds)) => {
            let span = ctx.texts.duration(i64::try_from(seconds).unwrap_or(i64::MAX).saturating_mul(1000));
            Inline::warning(ctx.t_args("fresh-behind", &[("span", span.into())]))
        }
        (None, None) if secondary.serial.is_none() => Inline::Muted(ctx.t("no-answer")),
        (None, None) if secondary.unchecked => Inline::Muted(ctx.t("dns-server-unknown")),
        (None, None) => Inline::ok(ctx.t("up-to-date")),
    }
}
