//! A data subject's request, the former registrants of a domain, and the retention periods.
//!
//! This folder also has the pages for registrants.
//! These pages may not read tables or add a rule. They show what `registry` and `operations` return.

pub mod registrant_message;
pub mod registrant_page;

use crate::{
    auth::login::require_step_up,
    components::{Alert, Block, Button, Card, Field, Form, Inline, Line, Page, Property, Section, Severity},
    forms::{self, Date, Edited, Number, OrShow, Reason, Text, Words, form},
    layout::object_page::ObjectPage,
    page_error::PageError,
    page_response::{PageResponse, PageResult, csv},
    request_context::RequestContext,
    review::preview::{self, Dialog, with_reason},
    stored_texts,
};
use operations::{
    ApiError, Mutation, Workflow,
    privacy::{
        EraseDataSubject, HoldingView, PersonalField, ShowDataSubject, ShowRegistrantHistory, SubjectRecord,
    },
    tld::UpdateSettings,
    values::DateTime,
};
use parking_lot::Mutex;
use registry::{auth::Permission, repository::RetentionSettings};
use std::{collections::HashMap, sync::Arc, time::Duration};
use tokio::{
    task::JoinHandle,
    time::{Instant, sleep_until, timeout},
};

/// How long a request waits for a search, which reads every contact. Proxies and browsers would not wait for minutes.
const SEARCH_WAIT: Duration = Duration::from_secs(20);
/// How long a search waits for its user's next request. Its subject and its result are personal data.
const SEARCH_KEPT: Duration = Duration::from_secs(15 * 60);

/// A running search. It stops when it is replaced or abandoned.
pub struct Search<T>(JoinHandle<Result<T, ApiError>>);

impl<T> Drop for Search<T> {
    fn drop(&mut self) {
        self.0.abort();
    }
}

/// Each user's search that has outlasted its request, and until when it is kept.
pub type Searches<T> = Arc<Mutex<HashMap<String, (ShowDataSubject, Search<T>, Instant)>>>;

form! {
    struct SubjectForm {
        emails: Words = "privacy-emails" => or_query().hint("privacy-emails-hint"),
        contacts: Words = "privacy-contacts" => or_query().hint("privacy-contacts-hint"),
        reason: Reason => or_query().hint("privacy-reason-hint"),
    }
}

form! {
    struct DownloadForm {
        format as "as": Text => hidden("csv"),
    }
}

form! {
    struct HistoryForm {
        name: Text = "privacy-field-domain" => or_query().required(),
        on: Date = "privacy-day" => or_query().required(),
        reason: Reason => or_query().hint("privacy-reason-hint"),
    }
}

pub fn start_page(ctx: &RequestContext) -> Result<Page, PageError> {
    let page = Page::new("privacy", ctx.t("menu-privacy")).subtitle(ctx.t("privacy-lede"));
    let mut object = ObjectPage::new(ctx, page, "/privacy");

    let request = Form::new("/privacy/request", SubjectForm::fields(ctx), ctx.t("privacy-find"));
    object.primary_form("request", ctx.t("privacy-find"), ctx.t("privacy-request-text"), request);

    let history = Form::new("/privacy/registrant", HistoryForm::fields(ctx), ctx.t("privacy-look-up"));
    object.form("history", ctx.t("privacy-history"), ctx.t("privacy-history-text"), history);

    if ctx.has_permission(Permission::RulesDraft) {
        let mut fields = forms::edit::fields(ctx, retention_fields(ctx)?);
        forms::field::<Reason>(ctx, "reason", "reason")
            .hint("reason-audit-hint")
            .or_query()
            .add_to(&mut fields);
        let form = Form::review(ctx, "/privacy/retention", fields);
        object.form("retention", ctx.t("privacy-change-retention"), ctx.t("privacy-retention-text"), form);
    }

    let card = |id: &'static str, action: &str| {
        Card::new(id, ctx.t(&format!("privacy-{id}")))
            .header_end(Inline::link(object.form_url(id), ctx.t(action)))
            .section(Line::from(ctx.t(&format!("privacy-{id}-text"))))
    };
    let cards = [card("request", "privacy-find"), card("history", "privacy-look-up"), retention_card(ctx)?];
    object.page.blocks.extend(cards.map(Block::Card));
    Ok(object.finish())
}

fn setting_label(key: &str) -> String {
    format!("privacy-setting-{}", key.replace('_', "-"))
}

fn retention_fields(ctx: &RequestContext) -> Result<Vec<Field>, PageError> {
    let field = |(key, days): (&'static str, u16)| {
        forms::field::<Text>(ctx, key, &setting_label(key)).input("number").value(days).required().build()
    };
    Ok(RetentionSettings::load(&ctx.view)?.by_name().map(field).into())
}

fn retention_card(ctx: &RequestContext) -> Result<Card, PageError> {
    let value = |days: u16| if days == 0 { ctx.t("privacy-off") } else { days.to_string() };
    let all = RetentionSettings::load(&ctx.view)?.by_name();
    let settings = all.map(|(key, days)| (ctx.t(&setting_label(key)), Line::from(value(days))));
    Ok(Card::new("retention", ctx.t("privacy-retention")).section(Section::Settings(settings.into())))
}

/// Shows the forms again if the request was wrong.
fn form_error(ctx: &RequestContext, error: ApiError) -> PageResult {
    match PageError::from(error) {
        PageError::Invalid(message) => Ok(PageResponse::form_error(start_page(ctx)?, message)),
        PageError::Refused(refusal) => preview::refused(ctx, start_page(ctx)?, &refusal),
        other => Err(other),
    }
}

/// The text whose id ends with a stable word from an operation's reply.
fn label(ctx: &RequestContext, id: &str) -> String {
    ctx.texts.find(&id.replace('_', "-"), &[]).unwrap_or_else(|| id.to_owned())
}

pub(super) fn properties(ctx: &RequestContext, fields: &[PersonalField]) -> Vec<Property> {
    let property = |same: &[PersonalField]| {
        let values: Vec<_> =
            same.iter().map(|field| stored_texts::format_timestamps(ctx, &field.value)).collect();
        let id = format!("privacy-field-{}", same[0].name);
        Property::new(label(ctx, &id), values.join("; "))
    };
    fields.chunk_by(|one, other| one.name == other.name).map(property).collect()
}

fn subject(ctx: &RequestContext) -> Result<ShowDataSubject, PageError> {
    let SubjectForm { emails, contacts, reason } = SubjectForm::parse(ctx)?;
    Ok(ShowDataSubject { emails, contacts, reason })
}

fn record_card(ctx: &RequestContext, at: usize, record: &SubjectRecord) -> Card {
    let state = match &record.retention_reason {
        None => Inline::ok(ctx.t("privacy-erasable")),
        Some(reason) => Inline::warning(label(ctx, &format!("privacy-kept-{reason}"))),
    };
    let mut all = vec![Property::new(ctx.t("privacy-erasure"), state)];
    all.extend(
        record.retained_until.map(|until| Property::new(ctx.t("privacy-until"), ctx.texts.date(until.0))),
    );
    all.extend(properties(ctx, &record.fields));
    let title = format!("{} {}", label(ctx, &format!("privacy-kind-{}", record.kind)), record.id);
    Card::new(format!("record-{at}"), title).section(Section::Properties(all))
}

fn carried(ctx: &RequestContext, fields: &[Field]) -> Vec<Field> {
    fields.iter().map(|field| Field::hidden(field.name, forms::edit::sent(&ctx.form, field))).collect()
}

/// Starts a search, or continues the user's last one. `None`: it goes on in the background.
async fn wait_for<T: Send + 'static>(
    searches: &Searches<T>,
    user: &str,
    continues: bool,
    subject: ShowDataSubject,
    start: impl FnOnce(ShowDataSubject) -> JoinHandle<Result<T, ApiError>>,
) -> Result<Option<Result<T, ApiError>>, PageError> {
    let lock = || searches.lock();
    let last = lock().remove(user).filter(|(last, ..)| continues && *last == subject);
    let mut search = last.map_or_else(|| Search(start(subject.clone())), |(_, search, _)| search);
    let Ok(ended) = timeout(SEARCH_WAIT, &mut search.0).await else {
        let until = Instant::now() + SEARCH_KEPT;
        lock().insert(user.to_owned(), (subject, search, until));
        let searches = Arc::clone(searches);
        tokio::spawn(async move {
            sleep_until(until).await;
            searches.lock().retain(|_, (.., kept)| *kept > until);
        });
        return Ok(None);
    };
    ended.map(Some).map_err(|error| PageError::Internal(error.to_string()))
}

fn searching_page(ctx: &RequestContext, path: &str) -> Page {
    let fields = carried(ctx, &[SubjectForm::fields(ctx), DownloadForm::fields(ctx)].concat());
    let form = Form::new(format!("{path}?continue=1"), fields, ctx.t("continue"));
    Page::new("privacy", ctx.t("privacy-request"))
        .block(Alert::new(Severity::Info, ctx.t("privacy-searching")))
        .block(Card::untitled().section(form))
}

fn report_page(ctx: &RequestContext, records: &[SubjectRecord]) -> Page {
    let mut page =
        Page::new("privacy", ctx.t("privacy-request")).breadcrumb("/privacy", ctx.t("menu-privacy"));
    if records.is_empty() {
        return page.block(Alert::new(Severity::Info, ctx.t("privacy-nothing")));
    }

    let erasable = records.iter().filter(|record| record.retention_reason.is_none()).count() as u64;
    page = page.subtitle(
        ctx.t_args("privacy-found", &[("n", (records.len() as u64).into()), ("erasable", erasable.into())]),
    );

    let hidden = carried(ctx, &SubjectForm::fields(ctx));
    let fields = [hidden.clone(), DownloadForm::fields(ctx)].concat();
    let download = Form::new("/privacy/request", fields, ctx.t("privacy-download"));
    let mut actions = Card::untitled().section(download.hint(ctx.t("privacy-download-hint")));
    if erasable > 0 && ctx.has_permission(Permission::ContactWrite) {
        let erase = Form::new("/privacy/erase", hidden, ctx.t("privacy-erase"));
        actions = actions.section(erase.destructive(true).hint(ctx.t("privacy-erase-hint")));
    }

    page = page.block(actions);
    records.iter().enumerate().fold(page, |page, (at, record)| page.block(record_card(ctx, at, record)))
}

pub async fn request(ctx: RequestContext) -> PageResult {
    require_step_up(&ctx, "/privacy?form=request")?;
    let context = ctx.operation_context()?;
    let start = |subject: ShowDataSubject| tokio::spawn(async move { subject.execute(&context).await });
    let searches = &ctx.panel.memory.subject_searches;
    let user = &ctx.current_user()?.user.name;
    let subject = subject(&ctx)?;
    let records = match wait_for(searches, user, ctx.query.has("continue"), subject, start).await? {
        Some(Ok(records)) => records,
        Some(Err(error)) => return form_error(&ctx, error),
        None => return Ok(searching_page(&ctx, "/privacy/request").into()),
    };
    if DownloadForm::parse(&ctx)?.format != "csv" {
        return Ok(report_page(&ctx, &records).into());
    }
    let mut rows = vec![["kind", "id", "field", "value"].map(Into::into).to_vec()];
    for SubjectRecord { kind, id, fields, .. } in &records {
        rows.extend(
            fields.iter().map(|field| [kind, id, &field.name, &field.value].map(Into::into).to_vec()),
        );
    }
    Ok(PageResponse::Csv { name: "personal-data".into(), text: csv(rows) })
}

pub async fn erase(ctx: RequestContext) -> PageResult {
    let dialog = Dialog::new(ctx.t("privacy-erase"), ctx.t("privacy-erase"), "/privacy").destructive(true);
    let context = ctx.operation_context()?;
    let start = |subject| tokio::spawn(async move { EraseDataSubject { subject }.prepare(&context).await });
    let searches = &ctx.panel.memory.erasure_searches;
    let user = &ctx.current_user()?.user.name;
    let subject = subject(&ctx)?;
    let Some(prepared) = wait_for(searches, user, ctx.query.has("continue"), subject, start).await? else {
        return Ok(searching_page(&ctx, "/privacy/erase").into());
    };
    preview::show(&ctx, prepared, dialog, Some(start_page(&ctx)?)).await
}

fn holding_card(ctx: &RequestContext, at: usize, holding: &HoldingView) -> Card {
    let title = format!("{} – {}", ctx.texts.date_time(holding.from.0), ctx.texts.date_time(holding.until.0));
    let mut all = vec![
        Property::new(ctx.t("privacy-field-registrar"), holding.registrar.as_str()),
        Property::new(
            ctx.t("privacy-registrant"),
            holding.registrant.clone().unwrap_or_else(|| ctx.t("none")),
        ),
    ];
    all.extend(properties(ctx, &holding.data));
    let card = Card::new(format!("holding-{at}"), title).section(Section::Properties(all));
    match holding.registrant.is_some() && holding.data.is_empty() {
        true => card.section(Line::from(Inline::warning(ctx.t("privacy-data-gone")))),
        false => card,
    }
}

pub async fn registrant(ctx: RequestContext) -> PageResult {
    require_step_up(&ctx, "/privacy?form=history")?;
    let HistoryForm { name, on, reason } = HistoryForm::parse(&ctx).or_show(&start_page(&ctx)?)?;
    let request = ShowRegistrantHistory { name: name.clone(), on: DateTime(on), reason };
    let all = match request.execute(&ctx.operation_context()?).await {
        Ok(all) => all,
        Err(error) => return form_error(&ctx, error),
    };

    let title =
        ctx.t_args("privacy-history-of", &[("name", name.into()), ("date", ctx.texts.date(on).into())]);
    let mut page = Page::new("privacy", title)
        .breadcrumb("/privacy", ctx.t("menu-privacy"))
        .button(Button::print(ctx.t("accounts-print")));
    if all.is_empty() {
        page = page.block(Alert::new(Severity::Info, ctx.t("privacy-not-registered")));
    }
    Ok(all.iter().enumerate().fold(page, |page, (at, one)| page.block(holding_card(&ctx, at, one))).into())
}

pub async fn set_retention(mut ctx: RequestContext) -> PageResult {
    let stored = retention_fields(&ctx)?;
    let has_edits = forms::edit::keep_edits(&mut ctx, &stored)?;
    let page = ctx.has_permission(Permission::ContactReveal).then(|| start_page(&ctx)).transpose()?;
    if !has_edits {
        return forms::edit::unchanged(
            &ctx,
            page.unwrap_or_else(|| Page::new("", ctx.t("privacy-retention"))),
        );
    }

    let mut days = [None; 3];
    for (value, (key, _)) in days.iter_mut().zip(RetentionSettings::default().by_name()) {
        *value = match forms::read::<Edited<Number<u16>>>(&ctx, key, &setting_label(key), None) {
            Ok(number) => number,
            Err(error) => return Ok(PageResponse::form_error(page.ok_or(PageError::Forbidden)?, error)),
        };
    }
    let [unused_contact_days, unused_host_days, former_contact_days] = days;
    let update = UpdateSettings {
        unused_contact_days,
        unused_host_days,
        former_contact_days,
        ..UpdateSettings::default()
    };
    let done = if page.is_some() { "/privacy" } else { "/" };
    let dialog = Dialog::for_action(ctx.t("privacy-change-retention"), done);
    preview::propose(&ctx, with_reason(&ctx, update), dialog, page).await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_replaced_search_is_stopped() {
        let searches = Searches::<u8>::default();
        let mut tasks = Vec::new();
        for _ in 0..2 {
            let task = tokio::spawn(std::future::pending::<Result<u8, ApiError>>());
            tasks.push(task.abort_handle());
            let found = wait_for(&searches, "ada", false, ShowDataSubject::default(), |_| task).await;
            assert!(matches!(found, Ok(None)));
        }
        assert!(tasks[0].is_finished() && !tasks[1].is_finished());
    }

    #[tokio::test(start_paused = true)]
    async fn a_long_search_is_continued_only_by_its_user_and_for_its_subject() {
        let searches = Searches::<u8>::default();
        let ask = async |user: &str, continues: bool, email: &str, result: u8| {
            let subject = ShowDataSubject { emails: vec![email.into()], ..ShowDataSubject::default() };
            let work = async move {
                tokio::time::sleep(SEARCH_WAIT * 3 / 2).await;
                Ok(result)
            };
            let found = wait_for(&searches, user, continues, subject, |_| tokio::spawn(work)).await;
            found.ok().flatten().and_then(Result::ok)
        };
        assert_eq!(ask("ada", false, "a@example.com", 1).await, None);
        assert_eq!(ask("bob", true, "a@example.com", 2).await, None);
        assert_eq!(ask("ada", true, "b@example.com", 3).await, None);
        assert_eq!(ask("ada", false, "b@example.com", 4).await, None);
        assert_eq!(ask("ada", true, "b@example.com", 5).await, Some(4));

        assert_eq!(searches.lock().len(), 1);
        tokio::time::sleep(SEARCH_KEPT).await;
        assert!(searches.lock().is_empty(), "the result that bob never fetched is dropped");
    }
}
