//! Verification of registrants: the list of open cases, and a section on the pages of contacts and domains. Both are hidden if
//! no TLD verifies registrants.

use crate::{
    components::{
        Banner, Button, Card, Cell, Column, Form, Inline, Line, Page, Property, Section, Severity, Shape,
        Table,
    },
    forms::{self, Reason, Text, form},
    i18n::format_count,
    inbox::{COUNTED_MAX, Due, Inbox, Task, TaskKind},
    layout::object_page::ObjectPage,
    page_error::PageError,
    page_response::PageResult,
    pages,
    request_context::RequestContext,
    review::preview::{self, Dialog},
    row_limit::RowLimit,
};
use operations::{
    Mutation,
    verification::{ExtendCase, HoldCase, OpenCase, ReviewClaims, WithdrawCase},
};
use registry::{
    ContactId, DAY_MS, DomainName, Timestamp,
    auth::Permission,
    contact::{self, Contact},
    domain::Domain,
    tld::Policy,
    verification::{self, CaseItem, Claim, ClaimState, Claims, VerificationStatus},
};

const ROWS: usize = 100;

form! {
    /// It follows a field for each claim.
    struct ReviewForm {
        reason: Reason => hint("reason-hint").value("").with(|field| field.in_form("judge")),
    }
}

form! {
    struct DecisionForm(ctx, word: &str) {
        decision: Text => hidden(word),
        days: Text = "case-days" => only_if(word == "extend").value(10).required(),
        reason: Reason => hint("reason-hint").value("").with(|field| field.in_form("case")),
    }
}

form! {
    struct OpeningForm(ctx, policy: &Policy) {
        level: Text = "case-level"
            => value("").select(policy.verify.iter().map(|it| (it.level.to_string(), it.level.to_string()))),
        reason: Reason => hint("reason-hint").value("").with(|field| field.in_form("open")),
    }
}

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
        () if item.case.unsent_since.is_some() => Inline::warning(ctx.t("case-unsent")),
        () => Inline::Status(Severity::Neutral, Shape::Half, ctx.t("case-asked")),
    }
}

pub async fn list(ctx: RequestContext) -> PageResult {
    if !is_enabled(&ctx) {
        return Err(PageError::NotFound);
    }

    let limit = RowLimit::new(&ctx, "/verification", ROWS);
    let mut all = verification::list(&ctx.view, ctx.registrar(), None, limit.wanted())?;
    let more = limit.cut(&mut all);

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
            Cell::from(Inline::object_link(pages::contact::path(&item.registrant), item.registrant.as_str())),
            status(&ctx, item).into(),
            claim_labels(&ctx, item.case.wanted).into(),
            format_count(item.names.into()).into(),
            Line::from(what).and(Inline::Muted(ctx.texts.relative_time(ctx.state_time(), at))).into(),
            format!(".{}", item.tld).into(),
        ]
    };

    let title = ctx.t("menu-verification");
    let table = Table::new(title.clone(), columns).with_rows(all.iter().map(row));
    let card = Card::untitled().section(table.or_text(ctx.t("cases-none")));
    let mut lede = ctx.t_args("cases-lede", &[("leaving", leaving.into()), ("waiting", waiting.into())]);
    if more.is_some() {
        lede = format!("{lede} {}", ctx.t("list-figures-cut"));
    }
    Ok(Page::new("verification", title).subtitle(lede).block(card.optional_footer(more)).into())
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
pub fn add_to_contact(
    ctx: &RequestContext,
    object: &mut ObjectPage<'_>,
    id: ContactId,
    contact: &Contact,
) -> Result<Option<Card>, PageError> {
    if !is_enabled(ctx) || !ctx.has_permission(Permission::VerificationRead) {
        return Ok(None);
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

    if may_review(ctx) {
        object.form("judge", ctx.t("judge-title"), String::new(), review_form(ctx, &contact.handle));
    }
    if let Some(case) = registrant.cases.iter().min_by_key(|case| case.delete.unwrap_or(case.hold)) {
        add_decision_forms(ctx, object, &contact.handle);
        let (severity, id, at) = match case.delete {
            Some(delete) => (Severity::Error, "banner-contact-suspended", delete),
            None => (Severity::Warn, "banner-contact-text", case.hold),
        };
        let text =
            ctx.t_args(id, &[("date", ctx.texts.date(at).into()), ("tld", case.tld.to_string().into())]);
        let review = may_review(ctx).then(|| Button::new(object.form_url("judge"), ctx.t("judge-title")));
        object.page.banner = Some(Banner::new(severity, ctx.t("banner-contact"), text).button(review));
    }
    Ok(Some(Card::new("verification", ctx.t("menu-verification")).section(Section::Properties(properties))))
}

pub fn may_review(ctx: &RequestContext) -> bool {
    ctx.is_staff() && ctx.has_permission(Permission::VerificationJudge)
}

fn review_form(ctx: &RequestContext, handle: &str) -> Form {
    let field = |claim: Claim| {
        let label = format!("proof-{claim}");
        let field = forms::field::<Text>(ctx, claim.as_str(), &label).value("");
        field.select_words("judge-{}", ["leave", "good", "wrong", "back"]).build()
    };
    let fields = Claim::ALL.into_iter().map(field).chain(ReviewForm::fields(ctx)).collect();
    Form::review(ctx, format!("{}/judge", pages::contact::path(handle)), fields)
}

fn add_decision_forms(ctx: &RequestContext, object: &mut ObjectPage<'_>, handle: &str) {
    let can_hold = ctx.is_staff() && ctx.has_permission(Permission::VerificationHold);
    let words = [("extend", may_review(ctx)), ("hold", can_hold), ("withdraw", can_hold)];
    for (word, _) in words.into_iter().filter(|(_, may)| *may) {
        let action = format!("{}/case", pages::contact::path(handle));
        let form = Form::review(ctx, action, DecisionForm::fields(ctx, word)).destructive(word == "hold");
        object.form(word, ctx.t(&format!("case-{word}")), String::new(), form);
    }
}

/// On the page of a domain: whether it depends on its registrant's verification.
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
    let link = registrant.map(|handle| Inline::link(pages::contact::path(&handle), handle));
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

    Ok(Some(Card::new("verification", ctx.t("menu-verification")).section(state.and(link))))
}

/// Lets staff open a case about a domain's registrant.
pub fn add_domain_form(
    ctx: &RequestContext,
    object: &mut ObjectPage<'_>,
    name: &DomainName,
    domain: &Domain,
    policy: &Policy,
) {
    if may_review(ctx) && !policy.verify.is_empty() && domain.registrant.is_some() {
        let action = format!("{}/verification", crate::pages::domain::path(name.as_str()));
        let form = Form::new(action, OpeningForm::fields(ctx, policy), ctx.t("case-open"));
        object.form("verify", ctx.t("case-open"), String::new(), form);
    }
}

fn is_open(ctx: &RequestContext, domain: &Domain, number: u64) -> Result<bool, PageError> {
    let Some(registrant) = domain.registrant else { return Ok(false) };
    Ok(verification::cases_of(&ctx.view, registrant)?.iter().any(|(_, case)| case.number == number))
}

pub async fn review(ctx: RequestContext) -> PageResult {
    let handle = ctx.path.get("handle");
    let mut verdicts = Vec::new();
    for claim in Claim::ALL {
        verdicts.push((claim, forms::read::<Text>(&ctx, claim.as_str(), "", None)?));
    }
    let marked = |word: &str| -> Vec<String> {
        verdicts.iter().filter(|(_, verdict)| verdict == word).map(|(claim, _)| claim.to_string()).collect()
    };
    let review = ReviewClaims {
        holder: handle.into(),
        good: marked("good"),
        wrong: marked("wrong"),
        back: marked("back"),
        reason: ReviewForm::parse(&ctx)?.reason,
    };
    let title = ctx.t_args("judge-of", &[("name", handle.into())]);
    let dialog = Dialog::new(title, ctx.t("desk-confirm"), pages::contact::path(handle));
    preview::propose(&ctx, review, dialog, None).await
}

pub async fn decide(ctx: RequestContext) -> PageResult {
    let handle = ctx.path.get("handle");
    let DecisionForm { decision: word, days, reason } = DecisionForm::parse(&ctx)?;
    let context = ctx.operation_context()?;
    let holder = handle.to_owned();
    let prepared = match word.as_str() {
        "extend" => {
            let days = days.parse().unwrap_or(0);
            ExtendCase { holder, zone: None, days, reason }.prepare(&context).await
        }
        "hold" => HoldCase { holder, zone: None, reason }.prepare(&context).await,
        "withdraw" => WithdrawCase { holder, zone: None, reason }.prepare(&context).await,
        _ => return Err(PageError::NotFound),
    };
    let action = ctx.t(&format!("case-{word}"));
    let dialog = Dialog::new(format!("{action}: {handle}"), action, pages::contact::path(handle))
        .destructive(word == "hold");
    preview::show(&ctx, prepared, dialog, None).await
}

pub async fn open_case(ctx: RequestContext) -> PageResult {
    let name = ctx.path.get("name");
    let OpeningForm { level, reason } = OpeningForm::parse(&ctx)?;
    let open = OpenCase { name: name.into(), level, reason };
    let title = ctx.t_args("case-open-title", &[("name", name.into())]);
    preview::propose(
        &ctx,
        open,
        Dialog::new(title, ctx.t("case-open"), crate::pages::domain::path(name)),
        None,
    )
    .await
}

/// Staff review evidence and decide on delayed suspensions. A registrar gets its customers to verify.
pub fn tasks(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    let is_responsible = |item: &&CaseItem| match ctx.registrar() {
        Some(_) => item.case.review.is_none(),
        None if item.case.review.is_some() => may_review(ctx),
        None => item.case.is_throttled && ctx.has_permission(Permission::VerificationHold),
    };
    let may_read =
        ctx.has_permission(Permission::VerificationRead) && ctx.has_permission(Permission::ContactRead);
    if !(may_read && is_enabled(ctx) && (ctx.is_staff() || ctx.has_permission(Permission::ContactWrite))) {
        return Ok(());
    }

    let all = verification::list(&ctx.view, ctx.registrar(), None, COUNTED_MAX)?;
    // No deadline passes during a review.
    let due = |item: &CaseItem| {
        if item.case.review.is_some() { Due::Anytime } else { Due::At(item.case.deadline()) }
    };
    let key = if ctx.is_staff() { "evidence" } else { "verification" };
    let kind = TaskKind { key, icon: "shield", tab: "verification", list: "/verification" };
    inbox.add(kind, all.iter().filter(is_responsible).map(|item| (due(item), item)), |item| {
        let tenant = ctx.tenant()?;
        let is_own = contact::find_effective(&ctx.view, &item.registrant)?
            .is_some_and(|(_, found)| tenant.covers(found.sponsor));
        let href = if is_own { pages::contact::path(&item.registrant) } else { kind.list.into() };
        let domains = ctx.t_args("case-names", &[("n", i64::from(item.names).into())]);
        Ok(Task::new(
            item.registrant.as_str(),
            href,
            format!("{} · {domains}", claim_labels(ctx, item.case.wanted)),
        ))
    })
}
