//! On the page of a domain: why it has each server status, its cases, and its registry lock.

use super::{label, path, status, title};
use crate::{
    components::{Card, Inline, Line, Property, Section},
    page_error::PageError,
    pages::registry_lock,
    request_context::RequestContext,
};
use operations::{Query, cases::ListDomainCases};
use registry::{
    DomainName,
    domain::Domain,
    restriction::{self, Cause},
    tld::Policy,
};

/// How many cases the card lists.
const CASES_MAX: usize = 5;

pub async fn card(
    ctx: &RequestContext,
    name: &DomainName,
    domain: &Domain,
    policy: &Policy,
) -> Result<Card, PageError> {
    let request = ListDomainCases { domain: Some(name.to_string()), ..ListDomainCases::default() };
    let mut cases = request.run(&ctx.operation_context()?).await?;
    let causes = restriction::causes(&ctx.view, name, domain, policy, ctx.state_time())?;
    let cause = |cause: Cause| match cause {
        // after a transfer, the new sponsor may not see the case
        Cause::Case(number) if cases.iter().any(|case| case.number == number) => {
            Inline::link(path(number), title(ctx, number))
        }
        Cause::Case(number) => Inline::Text(title(ctx, number)),
        Cause::Measure(measure) => Inline::Text(label(ctx, "cause", &format!("staff-{}", measure.as_str()))),
        other => Inline::Text(label(ctx, "cause", &other.kind().as_str().replace('_', "-"))),
    };

    let mut properties = Vec::new();
    for same in causes.chunk_by(|a, b| a.0 == b.0) {
        let mut line = Line::default();
        for (_, it) in same {
            let comma = if line.is_empty() { "" } else { "," };
            line = line.and(comma).and(cause(*it));
        }
        properties.push(Property::new(same[0].0.as_str().into(), line));
    }

    let mut card = Card::new("restrictions", ctx.t("abuse-restrictions"));
    card = match properties.is_empty() {
        true => card.section(Line::from(Inline::Muted(ctx.t("abuse-no-restrictions")))),
        false => card.section(Section::Properties(properties)),
    };

    let has_more = cases.len() > CASES_MAX;
    cases.truncate(CASES_MAX);
    let mut lines: Vec<Line> = Vec::new();
    for case in &cases {
        let link = Inline::link(path(case.number), title(ctx, case.number));
        lines.push(
            Line::from(link).and(label(ctx, "category", case.category.as_str())).and(status(ctx, case)),
        );
    }
    lines.extend(has_more.then(|| Inline::link(format!("/cases?domain={name}"), ctx.t("abuse-more")).into()));
    lines.push(registry_lock::summary(ctx, name).await?);

    Ok(card.section(Section::Paragraphs(lines)))
}
