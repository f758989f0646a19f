//! Reserved and blocked names of the TLDs. Staff type or upload many, and one approval covers them.

use crate::{
    components::{Cell, Column, Form, Inline, Line, List, Page, Table},
    forms::{self, EncodingName, File, Optional, OrShow, Text, field_errors, form},
    layout::object_page::ObjectPage,
    list_query::ListQuery,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages::domain::unicode,
    request_context::RequestContext,
    review::preview::{self, Dialog},
};
use operations::{
    ListKind, Mutation, NameList, ReleaseLabels, ReservationKind, ReserveLabels,
    label_list_columns::normalize_label,
};
use registry::{
    DomainName,
    auth::Permission,
    tld::{self, LabelEntry, ReservationType},
    types::idn::{pasted_name, unicode_name},
};
use std::collections::BTreeSet;
use storage::StorageError;

const PATH: &str = "/reserved";
const KINDS: [&str; 4] = ["reserved", "blocked", "token", "class"];
/// How many labels one page of the list examines.
const SCAN_MAX: usize = 50_000;
const FILE_BYTES_MAX: usize = 1 << 20;

form! {
    struct ReservationForm(ctx, tlds: Vec<(String, String)>) {
        name: Text = "names" => rows(4).hint("reserved-names-hint"),
        file as "names-file": File = "reserved-file" => hint("reserved-file-hint"),
        encoding: Optional<EncodingName> = "file-encoding" => hint("file-encoding-hint"),
        zone: Text => select(tlds).or_query().hint("reserved-zone-hint"),
        kind: Text => select_words("mark-{}", ["reserved", "blocked", "free-reserved", "free-blocked"]),
        note: Text => hint("reserved-note-hint"),
    }
}

fn kind_of(entry: &LabelEntry) -> &'static str {
    entry.kind.map_or("class", |kind| if kind == ReservationType::Token { "token" } else { kind.as_str() })
}

fn tld_options(ctx: &RequestContext) -> Result<Vec<(String, String)>, PageError> {
    Ok(tld::all(&ctx.view)?
        .iter()
        .map(|(name, _)| (name.to_string(), format!(".{}", unicode(name))))
        .collect())
}

/// The names after the list's cursor, by TLD and label.
fn entries(
    ctx: &RequestContext,
    query: &ListQuery,
) -> Result<impl Iterator<Item = Result<(String, LabelEntry), StorageError>>, PageError> {
    let cursor = query.from.as_deref().and_then(|name| name.split_once('.'));
    let tlds = tld::all(&ctx.view)?.into_iter();

    let mut lists = Vec::new();
    for (name, tld) in tlds.skip_while(|(name, _)| cursor.is_some_and(|(_, tld)| tld != name.as_str())) {
        if ["", name.as_str()].contains(&query.get("zone")) {
            let after = cursor.filter(|(_, tld)| *tld == name.as_str()).map(|(label, _)| label.to_owned());
            let labels = tld::label_entries(&ctx.view, tld.id, after.unwrap_or_default())?;
            lists.push(labels.map(move |row| row.map(|(label, entry)| (format!("{label}.{name}"), entry))));
        }
    }
    Ok(lists.into_iter().flatten())
}

fn list(ctx: &RequestContext) -> Result<List, PageError> {
    let query = ListQuery::new(PATH, &["q", "zone", "kind"], &ctx.query);
    let text = query.get("q").to_lowercase();
    let is_match = |(name, entry): &(String, LabelEntry)| {
        let has_text = || {
            name.contains(&text)
                || unicode_name(name).contains(&text)
                || entry.note.to_lowercase().contains(&text)
        };
        ["", kind_of(entry)].contains(&query.get("kind")) && has_text()
    };
    let found = query.scan(entries(ctx, &query)?, SCAN_MAX, is_match, |(name, _)| name.clone())?;

    let columns = vec![
        Column::key(ctx.t("name")),
        Column::new(ctx.t("kind")),
        Column::new(ctx.t("note")).secondary(),
        Column::new(ctx.t("since-when")).tertiary(),
    ];
    let label = |kind: &str| ctx.t(&format!("mark-{kind}"));
    let row = |(name, entry): &(String, LabelEntry)| {
        vec![
            Cell::from(Inline::Strong(unicode_name(name).into_owned())),
            label(kind_of(entry)).into(),
            Inline::Muted(entry.note.clone()).into(),
            ctx.texts.date(entry.since).into(),
        ]
    };
    let table = Table::new(ctx.t("menu-reserved"), columns).with_rows(found.items.iter().map(row));

    let empty = ctx.t(if query.describe().is_empty() { "reserved-none" } else { "list-none" });
    let mut list = List::new(&query, &found, table, empty);
    list.search("q", ctx.t("reserved-search"));
    list.chip("zone", ctx.t("zone"), tld_options(ctx)?);
    list.chip("kind", ctx.t("kind"), KINDS.map(|kind| (kind.to_owned(), label(kind))).into());
    Ok(list)
}

pub fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let page =
        Page::new("reserved", ctx.t("menu-reserved")).subtitle(ctx.t("reserved-lede")).block(list(ctx)?);
    if !ctx.has_permission(Permission::RulesDraft) {
        return Ok(page);
    }

    let form = Form::review(ctx, PATH, ReservationForm::fields(ctx, tld_options(ctx)?));
    let mut object = ObjectPage::new(ctx, page, PATH);
    object.primary_form("change", ctx.t("reserved-change"), String::new(), form);
    Ok(object.finish())
}

/// The command that does the same as the form, for a list of any length.
fn cli_command(input: &ReservationForm, tld: &str) -> String {
    match input.kind.as_str() {
        "blocked" => format!("namingo-admin tld block {tld} --file FILE"),
        "free-blocked" => format!("namingo-admin tld unblock {tld} --file FILE"),
        "free-reserved" => format!("namingo-admin tld unreserve {tld} --file FILE"),
        _ => format!("namingo-admin tld reserve {tld} --file FILE"),
    }
}

fn read_names(ctx: &RequestContext, input: &ReservationForm) -> Result<NameList, Line> {
    let mut list = forms::pasted_names::parse(ctx, &input.name, ListKind::Candidates)?;
    if let Some(bytes) = &input.file {
        if bytes.len() > FILE_BYTES_MAX {
            let args = [("command", cli_command(input, &input.zone).into())];
            return Err(field_errors::at("names-file", ctx.t_args("reserved-file-too-large", &args)));
        }
        let uploaded = NameList::from_file(bytes, input.encoding, ListKind::Labels, None);
        let uploaded = uploaded.map_err(|error| forms::pasted_names::message(ctx, &error))?;
        list.names.extend(uploaded.names);
        list.notices.extend(uploaded.notices);
    }
    Ok(list)
}

/// The one TLD of the names, and their labels. A label alone is in the TLD that the form has.
fn split(
    ctx: &RequestContext,
    names: &[String],
    input: &ReservationForm,
) -> Result<(String, Vec<String>), Line> {
    let chosen = input.zone.as_str();
    let tld_of = |name: &String| {
        let name = pasted_name(name);
        name.trim_end_matches('.').split_once('.').map_or(chosen, |(_, tld)| tld).to_ascii_lowercase()
    };
    let mut tlds: BTreeSet<String> = names.iter().map(tld_of).collect();
    let invalid = |message: String| field_errors::at("name", message);
    let tld = tlds.pop_first().ok_or_else(|| invalid(ctx.t("batch-empty")))?;
    if let Some(other) = tlds.pop_first() {
        let args = [("one", format!(".{tld}").into()), ("other", format!(".{other}").into())];
        return Err(invalid(ctx.t_args("reserved-several-tlds", &args)));
    }
    if DomainName::parse(&tld).is_err() {
        return Err(invalid(ctx.t("reserved-names-hint")));
    }

    let labels: BTreeSet<String> = names.iter().map(|name| normalize_label(name, &tld)).collect();
    if labels.len() > ReserveLabels::LABELS_MAX {
        let args = [
            ("n", labels.len().into()),
            ("most", ReserveLabels::LABELS_MAX.into()),
            ("command", cli_command(input, &tld).into()),
        ];
        return Err(invalid(ctx.t_args("reserved-too-many", &args)));
    }
    Ok((tld, labels.into_iter().collect()))
}

/// The error for a release of reserved names that has a blocked one, or the reverse. `word` is the chosen type.
fn other_kind_error(
    ctx: &RequestContext,
    zone: &str,
    labels: &[String],
    word: &str,
) -> Result<Option<Line>, PageError> {
    let other = match word {
        "free-reserved" => ReservationType::Blocked,
        "free-blocked" => ReservationType::Reserved,
        _ => return Ok(None),
    };
    let Ok(tld_name) = DomainName::parse(zone) else { return Ok(None) };
    let Some(found) = tld::by_name(&ctx.view, &tld_name)? else { return Ok(None) };
    for label in labels {
        if tld::label_entry_by_id(&ctx.view, found.id, label)?.is_some_and(|it| it.kind == Some(other)) {
            let name = unicode_name(&format!("{label}.{zone}")).into_owned();
            let args = [
                ("name", name.into()),
                ("kind", ctx.t(&format!("mark-{other}")).into()),
                ("choice", ctx.t(&format!("mark-free-{other}")).into()),
            ];
            return Ok(Some(field_errors::at("kind", ctx.t_args("reserved-other-kind", &args))));
        }
    }
    Ok(None)
}

pub async fn change(ctx: RequestContext) -> PageResult {
    let form = page(&ctx)?;
    let input = ReservationForm::parse(&ctx).or_show(&form)?;
    let read =
        read_names(&ctx, &input).and_then(|list| Ok((split(&ctx, &list.names, &input)?, list.notices)));
    let ((name, labels), notices) = match read {
        Ok(read) => read,
        Err(error) => return Ok(PageResponse::form_error(form, error)),
    };

    let ReservationForm { kind: word, note, .. } = input;
    if let Some(error) = other_kind_error(&ctx, &name, &labels, &word)? {
        return Ok(PageResponse::form_error(form, error));
    }
    if word.starts_with("free-") && note.is_empty() {
        return Ok(PageResponse::form_error(form, field_errors::at("note", ctx.t("refusal-reason-missing"))));
    }
    let kind = match word.trim_start_matches("free-") {
        "reserved" => ReservationKind::Reserved,
        "blocked" => ReservationKind::Blocked,
        _ => return Err(PageError::NotFound),
    };
    let object = match labels.as_slice() {
        [label] => unicode_name(&format!("{label}.{name}")).into_owned(),
        all => ctx.t_args("batch-names", &[("n", all.len().into())]),
    };

    let context = ctx.operation_context()?;
    let mut prepared = match word.starts_with("free-") {
        true => ReleaseLabels { name, kind, labels }.prepare(&context).await,
        false => ReserveLabels { name, kind, labels, note: note.clone() }.prepare(&context).await,
    };
    if let Ok(prepared) = &mut prepared {
        prepared.reason = note;
    }

    let dialog = Dialog::new(format!("{object}: {}", ctx.t(&format!("mark-{word}"))), ctx.t("save"), PATH);
    Ok(match preview::build(&ctx, prepared, dialog).await? {
        Ok(review) => forms::pasted_names::with_notices(review, &notices).into(),
        Err(alert) => PageResponse::InvalidForm(Box::new(form.alert(alert))),
    })
}
