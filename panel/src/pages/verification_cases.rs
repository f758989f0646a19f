//! Verification of registrants: the list of open cases, and a section on the pages of contacts and domains. Both are hidden if
//! no TLD verifies registrants.

use super::contacts;
use crate::{
    components::{
        Card, Cell, Column, Field, FieldKind, Form, Inline, Line, Page, Property, Section, Severity, Shape,
        Table,
    },
    i18n::format_count,
    page_error::PageError,
    page_response::PageResult,
    preview::{self, Dialog},
    request_context::RequestContext,
};
use operations::{ExtendCase, HoldCase, Mutation, OpenCase, ReviewClaims, WithdrawCase};
use registry::{
    ContactId, DAY_MS, DomainName, Timestamp,
    auth::Permission,
    contact::{self, Contact},
    domain::Domain,
    tld::Policy,
    verification::{self, CaseItem, Claim, ClaimState, Claims, VerificationStatus},
};

const ROWS: usize = 100;

/// Whether some TLD verifies registrants.
pub fn is_enabled(ctx: &RequestContext) -> bool {
    let tlds = ctx.panel.cache.tlds(&ctx.view);
    tlds.is_ok_and(|tlds| tlds.any(|policy| !policy.verify.is_empty()))
}

pub fn claim_labels(ctx: &RequestContext, claims: Claims) -> String {
    claims.iter().map(|claim| ctx.t(&format!("proof-{claim}"))).collect::<Vec<_>>().join(", ")
}

/// What happens to the domains next, and when.
fn next_deadline(ctx: &RequestContext, item: &CaseItem) -> (String, Timestamp) {
    match item.case.delete {
        Some(delete) => (ctx.t("case-deleted"), delete),
        None => (ctx.t("case-leaves"), item.case.hold),
    }
}

fn status(ctx: &RequestContext, item: &CaseItem) -> Inline {
    match () {
        () if item.case.review.is_some() => Inline::warning(ctx.t("case-review")),
        () if item.case.is_throttled => Inline::warning(ctx.t("case-braked")),
        () if item.case.is_suspended() => Inline::Status(Severity::Error, Shape::Square, ctx.t("case-out")),
        () => Inline::Status(Severity::Neutral, Shape::Half, ctx.t("case-asked")),
    }
}

pub async fn list(ctx: RequestContext) -> PageResult {
    if !is_enabled(&ctx) {
        return Err(PageError::NotFound);
    }

    let all = verification::list(&ctx.view, ctx.registrar(), None, ROWS)?;
    let tomorrow = ctx.state_time().plus_ms(DAY_MS);
    let leaves =
        |item: &&CaseItem| !item.case.is_suspended() && !item.needs_staff() && item.case.hold < tomorrow;
    let leaving: u64 = all.iter().filter(leaves).map(|item| u64::from(item.names)).sum();
    let waiting = all.iter().filter(|item| item.needs_staff()).count() as u64;
    let [leaving, waiting] = [("cases-leaving", leaving), ("cases-waiting", waiting)]
        .map(|(id, n)| ctx.t_args(id, &[("n", n.into())]));

    let columns = vec![
        Column::key(ctx.t("owner")),
        Column::new(ctx.t("state")),
        Column::new(ctx.t("case-wanted")),
        Column::number(ctx.t("names")),
        Column::new(ctx.t("next-title")).secondary(),
        Column::new(ctx.t("zone")).tertiary(),
    ];
    let row = |item: &CaseItem| {
        let (what, at) = next_deadline(&ctx, item);
        vec![
            Cell::from(Inline::object_link(contacts::path(&item.registrant), item.registrant.as_str())),
            status(&ctx, item).into(),
            claim_labels(&ctx, item.case.wanted).into(),
            format_count(item.names.into()).into(),
            Line::from(what).and(Inline::Muted(ctx.texts.relative_time(ctx.state_time(), at))).into(),
            format!(".{}", item.tld).into(),
        ]
    };

    let title = ctx.t("menu-verification");
    let card = match all.is_empty() {
        true => Card::untitled().section(Line::from(ctx.t("cases-none"))),
        false => Card::untitled().section(Table::new(title.clone(), columns).with_rows(all.iter().map(row))),
    };
    let page = Page::new("verification", title)
        .subtitle(ctx.t_args("cases-lede", &[("leaving", leaving.into()), ("waiting", waiting.into())]));
    Ok(page.block(card).into())
}

fn claim_status(ctx: &RequestContext, state: ClaimState) -> Inline {
    let text = ctx.t(&format!("proof-state-{}", state.as_str()));
    match state {
        ClaimState::Open => Inline::Status(Severity::Idle, Shape::Ring, text),
        ClaimState::Wanted => Inline::Status(Severity::Warn, Shape::Half, text),
        ClaimState::Verified { since } => {
            Inline::ok(ctx.t_args("proof-verified-since", &[("date", ctx.texts.date(since).into())]))
        }
        ClaimState::False => Inline::Status(Severity::Error, Shape::Square, text),
    }
}

/// What a registrant has proved, what is missing, and what staff can do about it.
pub fn contact_cards(ctx: &RequestContext, id: ContactId, contact: &Contact) -> Result<Vec<Card>, PageError> {
    if !is_enabled(ctx) || !ctx.has_permission(Permission::VerificationRead) {
        return Ok(Vec::new());
    }

    let registrant = verification::state(&ctx.view, id, contact)?;
    let mut properties: Vec<Property> = registrant
        .claims
        .iter()
        .map(|(claim, state)| Property::new(ctx.t(&format!("proof-{claim}")), claim_status(ctx, *state)))
        .collect();
    for case in &registrant.cases {
        let names = ctx.t_args("case-names", &[("n", i64::from(case.names).into())]);
        let (id, at) =
            case.delete.map_or(("case-leaves-on", case.hold), |delete| ("case-deleted-on", delete));
        let date = ctx.t_args(id, &[("date", ctx.texts.date_time(at).into())]);
        properties.push(
            Property::new(format!(".{}", case.tld), Line::from(names).and(Inline::Muted(date)))
                .starts_group(),
        );
    }

    let mut cards =
        vec![Card::new("verification", ctx.t("menu-verification")).section(Section::Properties(properties))];
    if ctx.is_staff() && ctx.has_permission(Permission::VerificationJudge) {
        cards.push(review_form(ctx, &contact.handle));
    }
    if !registrant.cases.is_empty() {
        cards.extend(decide_form(ctx, &contact.handle));
    }
    Ok(cards)
}

fn reason_field(ctx: &RequestContext, form: &'static str) -> Field {
    Field::new("reason", ctx.t("reason"), "").in_form(form).required()
}

fn review_form(ctx: &RequestContext, handle: &str) -> Card {
    let choice =
        ["leave", "good", "wrong", "back"].map(|word| (word.to_owned(), ctx.t(&format!("judge-{word}"))));
    let field = |claim: Claim| {
        Field::new(claim.as_str(), ctx.t(&format!("proof-{claim}")), "")
            .kind(FieldKind::Select(choice.clone().into()))
    };
    let mut fields: Vec<Field> = Claim::ALL.into_iter().map(field).collect();
    fields.push(reason_field(ctx, "judge"));
    let form = Form {
        action: format!("{}/judge", contacts::path(handle)),
        fields,
        button: ctx.t("see-the-plan"),
        ..Form::default()
    };
    Card::new("judge", ctx.t("judge-title")).section(Section::Form(form))
}

fn decide_form(ctx: &RequestContext, handle: &str) -> Option<Card> {
    let can_review = ctx.has_permission(Permission::VerificationJudge);
    let can_hold = ctx.has_permission(Permission::VerificationHold);
    let words = [("extend", can_review), ("hold", can_hold), ("withdraw", can_hold)];
    let choice: Vec<_> = words
        .into_iter()
        .filter(|(_, may)| *may && ctx.is_staff())
        .map(|(word, _)| (word.to_owned(), ctx.t(&format!("case-{word}"))))
        .collect();
    if choice.is_empty() {
        return None;
    }
    let form = Form {
        action: format!("{}/case", contacts::path(handle)),
        fields: vec![
            Field::new("decision", ctx.t("many-what"), "").kind(FieldKind::Select(choice)),
            Field::new("days", ctx.t("case-days"), "10").hint(ctx.t("case-days-hint")),
            reason_field(ctx, "case"),
        ],
        button: ctx.t("see-the-plan"),
        ..Form::default()
    };
    Some(Card::new("case", ctx.t("case-title")).section(Section::Form(form)))
}

/// On the page of a domain: whether it depends on its registrant's verification. Staff can open a case.
pub fn domain_card(
    ctx: &RequestContext,
    name: &DomainName,
    domain: &Domain,
    policy: &Policy,
) -> Result<Option<Card>, PageError> {
    if policy.verify.is_empty() || !ctx.has_permission(Permission::VerificationRead) {
        return Ok(None);
    }

    let registrant = domain.registrant.map(|id| contact::handle_of(&ctx.view, id)).transpose()?;
    let link = registrant.map(|handle| Inline::link(contacts::path(&handle), handle));
    let state: Line = match domain.verification {
        // the domain keeps the number of a case that is over
        Some(VerificationStatus::Requested { case, .. }) if !is_open(ctx, domain, case)? => {
            Inline::ok(ctx.t("name-free")).into()
        }
        Some(VerificationStatus::Requested { .. })
            if verification::is_suspended(&ctx.view, name, domain, policy)? =>
        {
            Inline::Status(Severity::Error, Shape::Square, ctx.t("name-out")).into()
        }
        Some(VerificationStatus::Requested { .. }) => {
            Inline::Status(Severity::Warn, Shape::Half, ctx.t("name-asked")).into()
        }
        Some(VerificationStatus::Lapsed { missing }) => {
            Line::from(Inline::warning(ctx.t("name-lapsed"))).and(claim_labels(ctx, missing))
        }
        None => Inline::ok(ctx.t("name-free")).into(),
    };

    let mut card = Card::new("verification", ctx.t("menu-verification")).section(state.and(link));
    if ctx.is_staff() && ctx.has_permission(Permission::VerificationJudge) && domain.registrant.is_some() {
        let levels =
            policy.verify.iter().map(|level| (level.level.to_string(), level.level.to_string())).collect();
        let form = Form {
            action: format!("{}/verification", super::domains::path(name.as_str())),
            fields: vec![
                Field::new("level", ctx.t("case-level"), "").kind(FieldKind::Select(levels)),
                reason_field(ctx, "open"),
            ],
            button: ctx.t("case-open"),
            ..Form::default()
        };
        card = card.section(Section::Form(form));
    }
    Ok(Some(card))
}

fn is_open(ctx: &RequestContext, domain: &Domain, number: u64) -> Result<bool, PageError> {
    let Some(registrant) = domain.registrant else { return Ok(false) };
    Ok(verification::cases_of(&ctx.view, registrant)?.iter().any(|(_, case)| case.number == number))
}

pub async fn review(ctx: RequestContext) -> PageResult {
    let handle = ctx.path.get("handle");
    let marked = |word: &str| -> Vec<String> {
        let chosen = Claim::ALL.into_iter().filter(|claim| ctx.form.get(claim.as_str()) == word);
        chosen.map(|claim| claim.to_string()).collect()
    };
    let review = ReviewClaims {
        holder: handle.into(),
        good: marked("good"),
        wrong: marked("wrong"),
        back: marked("back"),
        reason: ctx.form.get("reason").into(),
    };
    let title = ctx.t_args("judge-of", &[("name", handle.into())]);
    preview::propose(&ctx, review, Dialog::new(title, ctx.t("save"), contacts::path(handle)), None).await
}

pub async fn decide(ctx: RequestContext) -> PageResult {
    let handle = ctx.path.get("handle");
    let word = ctx.form.get("decision");
    let context = ctx.operation_context()?;
    let holder = handle.to_owned();
    let reason = ctx.form.get("reason").to_owned();
    let prepared = match word {
        "extend" => {
            let days = ctx.form.get("days").parse().unwrap_or(0);
            ExtendCase { holder, zone: None, days, reason }.prepare(&context).await
        }
        "hold" => HoldCase { holder, zone: None, reason }.prepare(&context).await,
        "withdraw" => WithdrawCase { holder, zone: None, reason }.prepare(&context).await,
        _ => return Err(PageError::NotFound),
    };
    let title = format!("{}: {handle}", ctx.t(&format!("case-{word}")));
    let dialog = Dialog::new(title, ctx.t("save"), contacts::path(handle)).destructive(word == "hold");
    preview::show(&ctx, prepared, dialog, None).await
}

pub async fn open_case(ctx: RequestContext) -> PageResult {
    let name = ctx.path.get("name");
    let form = &ctx.form;
    let open =
        OpenCase { name: name.into(), level: form.get("level").into(), reason: form.get("reason").into() };
    let title = ctx.t_args("case-open-title", &[("name", name.into())]);
    preview::propose(&ctx, open, Dialog::new(title, ctx.t("save"), super::domains::path(name)), None).await
}
