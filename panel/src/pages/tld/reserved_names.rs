//! Reserved, blocked and premium names of the TLDs. Staff type or upload many, and one approval covers them.

use super::{
    premium_names::{PremiumList, PremiumName},
    price_rows,
};
use crate::{
    components::{Cell, Column, Form, Inline, Line, List, Page, Severity, Table},
    forms::{self, EncodingName, File, Optional, Options, OrShow, Text, field_errors, form},
    layout::object_page::ObjectPage,
    list_query::ListQuery,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages::domain::unicode,
    request_context::RequestContext,
    review::{
        effect_cards::format_amounts,
        preview::{self, Dialog},
    },
    routes,
};
use operations::{
    Mutation,
    tld::{
        ReleaseLabels, ReservationKind, ReserveLabels, SetPremiumClasses, label_list_columns::normalize_label,
    },
    values::{ListKind, NameList},
};
use registry::{
    DomainName,
    auth::Permission,
    billing::{Buyer, PricedCommand, STANDARD},
    tld::{self, LIST_ENTRIES_MAX, LabelEntry, Policy, ReservationType},
    types::idn::{parse_name, pasted_name, unicode_name},
};
use std::collections::BTreeSet;
use storage::StorageError;

const PATH: &str = "/reserved";
const KINDS: [&str; 4] = ["reserved", "blocked", "token", "class"];
/// How many labels one page of the list examines.
const SCAN_MAX: usize = 50_000;
const FILE_BYTES_MAX: usize = 1 << 20;

form! {
    struct ReservationForm(ctx, tlds: Options, classes: Options) {
        name: Text = "names" => rows(4).hint("reserved-names-hint"),
        file as "names-file": File = "reserved-file" => hint("reserved-file-hint"),
        encoding: Optional<EncodingName> = "file-encoding" => hint("file-encoding-hint"),
        zone: Text => select(tlds).or_query().hint("reserved-zone-hint"),
        kind: Text => select_words("mark-{}", ["reserved", "blocked", "class", "free-reserved", "free-blocked", "free-class"]),
        class: Text = "price-class" => only_if(classes.len() > 1).select(classes).hint("premium-class-hint"),
        note: Text => hint("reserved-note-hint"),
    }
}

fn kind_of(entry: &LabelEntry) -> &'static str {
    entry.kind.map_or("class", |kind| if kind == ReservationType::Token { "token" } else { kind.as_str() })
}

/// What the lists say about a name that a user has searched for. `None`: nothing, or the user may not read them.
pub fn search_result(ctx: &RequestContext, text: &str) -> Result<Option<Line>, PageError> {
    if !routes::can_open(ctx, PATH) {
        return Ok(None);
    }
    let Ok(name) = parse_name(text) else { return Ok(None) };
    let tld::NameLocation::Registrable { tld: found, .. } = tld::locate(&ctx.view, &name)? else {
        return Ok(None);
    };
    let Some(entry) = tld::label_entry_by_id(&ctx.view, found.id, name.label())? else { return Ok(None) };

    let link = Inline::object_link(format!("{PATH}?q={name}"), unicode(&name));
    let kind = Inline::Tag(Severity::Neutral, ctx.t(&format!("mark-{}", kind_of(&entry))));
    let class = entry.class.map(|class| Inline::Muted(format!("{} {class}", ctx.t("price-class"))));
    Ok(Some(Line::from(link).and(kind).and(class)))
}

fn tld_options(ctx: &RequestContext) -> Result<Vec<(String, String)>, PageError> {
    Ok(tld::all(&ctx.view)?
        .iter()
        .map(|(name, _)| (name.to_string(), format!(".{}", unicode(name))))
        .collect())
}

/// No class, and the premium classes of all TLDs.
fn class_options(ctx: &RequestContext) -> Result<Options, PageError> {
    let tlds = tld::all(&ctx.view)?;
    let classes: BTreeSet<&str> = tlds.iter().flat_map(|(_, tld)| price_rows::classes(&tld.policy)).collect();
    let premium = classes.into_iter().filter(|class| *class != STANDARD);
    let options = premium.map(|class| (class.to_owned(), class.to_owned()));
    Ok([(String::new(), ctx.t("none"))].into_iter().chain(options).collect())
}

/// What the first year of a class costs now, in each currency in which it is for sale.
fn class_price(ctx: &RequestContext, policy: &Policy, class: &str) -> String {
    let buyer = Buyer::default();
    let prices = policy.currencies.iter().filter_map(|currency| {
        let price =
            policy.pricing(*currency, &buyer, ctx.state_time()).total(class, PricedCommand::Create, 1)?;
        Some((*currency, price.units))
    });
    let prices = Vec::from_iter(prices);
    if prices.is_empty() { ctx.t("not-offered") } else { format_amounts(&prices) }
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
                || entry.class.as_ref().is_some_and(|class| class.to_lowercase() == text)
        };
        let is_premium_match = query.get("kind") == "class" && entry.class.is_some();
        (is_premium_match || ["", kind_of(entry)].contains(&query.get("kind"))) && has_text()
    };
    let found = query.scan(entries(ctx, &query)?, SCAN_MAX, is_match, |(name, _)| name.clone())?;

    let columns = vec![
        Column::key(ctx.t("name")),
        Column::new(ctx.t("kind")),
        Column::new(ctx.t("price-class")).secondary(),
        Column::new(ctx.t("note")).secondary(),
        Column::new(ctx.t("since-when")).tertiary(),
    ];
    let label = |kind: &str| ctx.t(&format!("mark-{kind}"));
    let tlds = tld::all(&ctx.view)?;
    let class_and_price = |name: &str, class: &str| {
        let (_, zone) = name.split_once('.')?;
        let (_, tld) = tlds.iter().find(|(known, _)| known.as_str() == zone)?;
        Some(Line::from(class).and(Inline::Muted(class_price(ctx, &tld.policy, class))))
    };
    let row = |(name, entry): &(String, LabelEntry)| {
        let class = Line::from(entry.class.as_deref().and_then(|class| class_and_price(name, class)));
        vec![
            Cell::from(Inline::Strong(unicode_name(name).into_owned())).sub(class.clone()),
            label(kind_of(entry)).into(),
            class.into(),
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

    let form = Form::review(ctx, PATH, ReservationForm::fields(ctx, tld_options(ctx)?, class_options(ctx)?));
    // The form starts with the TLD that the list shows.
    let path = ListQuery::new(PATH, &["zone"], &ctx.query).url(&[]);
    let mut object = ObjectPage::new(ctx, page, path);
    object.primary_form("change", ctx.t("reserved-change"), String::new(), form);
    Ok(object.finish())
}

/// The command that does the same as the form, for a list of any length.
fn cli_command(input: &ReservationForm, tld: &str) -> String {
    match input.kind.as_str() {
        "blocked" => format!("namingo-admin tld block {tld} --file FILE"),
        "free-blocked" => format!("namingo-admin tld unblock {tld} --file FILE"),
        "free-reserved" => format!("namingo-admin tld unreserve {tld} --file FILE"),
        "class" | "free-class" => "namingo-admin tld plan FILE".to_owned(),
        _ => format!("namingo-admin tld reserve {tld} --file FILE"),
    }
}

fn read_names(ctx: &RequestContext, input: &ReservationForm) -> Result<NameList, Line> {
    let mut list = forms::pasted_names::parse(ctx, &input.name, ListKind::Candidates)?;
    if let Some(bytes) = &input.file {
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
    labels_max: usize,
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
        let args = [
            ("one", format!(".{}", unicode_name(&tld)).into()),
            ("other", format!(".{}", unicode_name(&other)).into()),
        ];
        return Err(invalid(ctx.t_args("reserved-several-tlds", &args)));
    }
    if DomainName::parse(&tld).is_err() {
        return Err(invalid(ctx.t("reserved-names-hint")));
    }

    let labels: BTreeSet<String> = names.iter().map(|name| normalize_label(name, &tld)).collect();
    if labels.len() > labels_max {
        let args = [
            ("n", labels.len().into()),
            ("most", labels_max.into()),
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

/// Moves the tables that have a column for the class out of the form. The type "reserved" is preselected, so with such a table
/// or a chosen class it means "premium".
fn take_premium_tables(ctx: &RequestContext, input: &mut ReservationForm) -> Result<PremiumList, Line> {
    let mut list = PremiumList::default();
    if !["reserved", "class"].contains(&input.kind.as_str()) {
        return Ok(list);
    }
    if list.add_table(ctx, input.name.as_bytes(), None)? {
        input.name.clear();
    }
    if let Some(bytes) = &input.file
        && list.add_table(ctx, bytes, input.encoding)?
    {
        input.file = None;
    }
    if !list.names.is_empty() || !input.class.is_empty() {
        input.kind = "class".into();
    }
    Ok(list)
}

/// `list` has the names that came with their class. The others get that of the form.
async fn change_classes(
    ctx: &RequestContext,
    input: ReservationForm,
    mut list: PremiumList,
    form: Page,
) -> PageResult {
    let class = if input.kind == "class" { input.class.as_str() } else { STANDARD };
    let plain = read_names(ctx, &input).or_show(&form)?;
    list.names.extend(plain.names.into_iter().map(|name| PremiumName { name, class: class.into() }));
    list.notices.extend(plain.notices);

    let names = Vec::from_iter(list.names.iter().map(|it| it.name.clone()));
    let (zone, labels) = split(ctx, &names, &input, LIST_ENTRIES_MAX).or_show(&form)?;
    let found = tld::all(&ctx.view)?.into_iter().find(|(name, _)| name.as_str() == zone);
    let Some((_, found)) = found else {
        let args = [("object", format!(".{}", unicode_name(&zone)).into())];
        return Err(form.error_at("name", ctx.t_args("refusal-not-found", &args)));
    };
    let classes = list.classes(ctx, &zone, &found.policy).or_show(&form)?;

    let dialog = dialog(ctx, &zone, &labels, &input.kind);
    let request = SetPremiumClasses { tld: zone, classes, reason: input.note };
    let prepared = request.prepare(&ctx.operation_context()?).await;
    Ok(match preview::build(ctx, prepared, dialog).await? {
        Ok(review) => forms::pasted_names::with_notices(review, &list.notices).into(),
        Err(alert) => PageResponse::InvalidForm(Box::new(form.alert(alert))),
    })
}

/// `word` is the chosen type.
fn dialog(ctx: &RequestContext, zone: &str, labels: &[String], word: &str) -> Dialog {
    let object = match labels {
        [label] => unicode_name(&format!("{label}.{zone}")).into_owned(),
        all => {
            // A list's names can decide the TLD, whatever the form says.
            let count = ctx.t_args("batch-names", &[("n", all.len().into())]);
            format!("{count} (.{})", unicode_name(zone))
        }
    };
    let title = format!("{object}: {}", ctx.t(&format!("mark-{word}")));
    Dialog::new(title, ctx.t(&format!("confirm-names-{word}")), PATH)
}

pub async fn change(ctx: RequestContext) -> PageResult {
    let form = page(&ctx)?;
    let mut input = ReservationForm::parse(&ctx).or_show(&form)?;
    if input.file.as_ref().is_some_and(|bytes| bytes.len() > FILE_BYTES_MAX) {
        let args = [("command", cli_command(&input, &input.zone).into())];
        return Err(form.error_at("names-file", ctx.t_args("reserved-file-too-large", &args)));
    }
    let premium = take_premium_tables(&ctx, &mut input).or_show(&form)?;
    if ["class", "free-class"].contains(&input.kind.as_str()) {
        return Box::pin(change_classes(&ctx, input, premium, form)).await;
    }

    let read = read_names(&ctx, &input)
        .and_then(|list| Ok((split(&ctx, &list.names, &input, ReserveLabels::LABELS_MAX)?, list.notices)));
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
    let dialog = dialog(&ctx, &name, &labels, &word);

    let context = ctx.operation_context()?;
    let mut prepared = match word.starts_with("free-") {
        true => ReleaseLabels { name, kind, labels }.prepare(&context).await,
        false => ReserveLabels { name, kind, labels, note: note.clone() }.prepare(&context).await,
    };
    if let Ok(prepared) = &mut prepared {
        prepared.reason = note;
    }

    Ok(match preview::build(&ctx, prepared, dialog).await? {
        Ok(review) => forms::pasted_names::with_notices(review, &notices).into(),
        Err(alert) => PageResponse::InvalidForm(Box::new(form.alert(alert))),
    })
}
