//! The EPP command log of all nodes, with the reasons for refusals and advice.

use crate::{
    components::{
        Alert, Block, Button, Card, Cell, Column, Inline, Line, List, Page, Property, Row, Section, Severity,
        Table,
    },
    list_query::ListQuery,
    page_error::PageError,
    page_response::{PageResponse, PageResult, csv},
    pages::{self, registrar_link},
    refusal_messages,
    request_context::RequestContext,
};
use command_log::{CommandMatches, CommandQuery, CommandRecord};
use registry::{RegistrarId, Timestamp, registrar};

/// How many commands an export has.
const EXPORT_ROWS: usize = 40;

/// The words of the filter, and the registrar. Staff name one in the field `registrar`, or among the words: by its clID,
/// alone or as `registrar:CLID`.
fn parse_filter(ctx: &RequestContext) -> Result<(Vec<String>, Option<RegistrarId>), PageError> {
    let mut words: Vec<String> = ctx.query.get("q").split_whitespace().map(str::to_owned).collect();
    if let Some(own) = ctx.registrar() {
        return Ok((words, Some(own)));
    }
    let find = |handle: &str| registrar::by_handle(&ctx.view, handle).map(|found| found.map(|(id, _)| id));
    let mut chosen = find(ctx.query.get("registrar"))?;
    for word in std::mem::take(&mut words) {
        match find(word.strip_prefix("registrar:").unwrap_or(&word))? {
            Some(named) => chosen = Some(named),
            None => words.push(word),
        }
    }
    Ok((words, chosen))
}

pub async fn list(ctx: RequestContext) -> PageResult {
    let text = ctx.query.get("q").to_owned();
    // a search for one transaction includes those that were not refused
    let is_id = text.parse::<registry::SvTrid>().is_ok();
    let (mut words, chosen) = parse_filter(&ctx)?;
    let only = match ctx.query.get("only") {
        "logins" => "logins",
        only if only == "all" || is_id => "all",
        _ => "refused",
    };
    words.extend((only == "logins").then(|| "command:login".to_owned()));

    let mut query = ListQuery::new("/epp", &["q", "registrar"], &ctx.query).or_cursor("before", &ctx.query);
    query.params.0.push(("only".into(), only.into()));
    let is_export = ctx.query.get("as") == "csv";
    let search = CommandQuery {
        registrar: chosen.map(|id| id.0),
        words,
        refused: only == "refused",
        before: query.from.as_ref().and_then(|from| from.parse().ok()),
        most: if is_export { EXPORT_ROWS } else { query.rows() },
        frames: false,
    };
    let (matches, unreachable) = ctx.panel.services.control.command_log(search).await;
    if is_export {
        return Ok(export(&ctx, &matches.records));
    }

    let mut page = Page::new("epp", ctx.t("menu-epp"))
        .subtitle(ctx.t("epp-lede"))
        .button(Button::export(query.url(&[("as", "csv")])));
    if !unreachable.is_empty() {
        let nodes = unreachable.iter().map(u64::to_string).collect::<Vec<_>>().join(", ");
        page = page.block(Alert::new(Severity::Warn, ctx.t_args("epp-silent", &[("nodes", nodes.into())])));
    }

    let selected = ctx.query.non_empty("id").or(is_id.then_some(text));
    let list = commands(&ctx, &query, matches, selected.as_deref())?;
    let Some(id) = selected else { return Ok(page.block(list).into()) };

    // The list is fetched without frames, so the selected command needs a query of its own.
    let one = CommandQuery {
        registrar: ctx.registrar().map(|id| id.0),
        words: vec![id],
        most: 1,
        frames: true,
        ..CommandQuery::default()
    };
    let (one, _) = ctx.panel.services.control.command_log(one).await;
    let reason = one.records.first().map(|record| detail_card(&ctx, record).into());
    Ok(page.block(Block::Columns("split", vec![list.into()], reason.into_iter().collect())).into())
}

fn commands(
    ctx: &RequestContext,
    query: &ListQuery,
    matches: CommandMatches,
    selected: Option<&str>,
) -> Result<List, PageError> {
    let found = query.batch(matches.records, matches.is_partial, |record| record.at.to_string());
    let mut list = List::new(query, &found, table(ctx, query, &found.items, selected), ctx.t("epp-none"));
    for only in ["refused", "logins", "all"] {
        // Each view keeps the search and the registrar.
        let mut params = vec![("q", query.get("q")), ("registrar", query.get("registrar")), ("only", only)];
        params.retain(|(_, value)| !value.is_empty());
        list.view(ctx.t(&format!("epp-{only}")), &params, None);
    }
    list.search("q", ctx.t("epp-filter"));
    pages::registrar::add_chip(ctx, &mut list)?;
    list.note(ctx.t("epp-filter-hint"));
    Ok(list)
}

/// The clID of a command's registrar; empty for a login with an unknown one.
fn handle_of(ctx: &RequestContext, record: &CommandRecord) -> String {
    let found = registrar::by_id(&ctx.view, RegistrarId(record.registrar)).ok().flatten();
    found.map(|registrar| registrar.handle).unwrap_or_default()
}

fn export(ctx: &RequestContext, records: &[CommandRecord]) -> PageResponse {
    let head = ["time", "svTRID", "clTRID", "command", "object", "code", "reason", "registrar", "address"]
        .map(Into::into)
        .to_vec();
    let row = |r: &CommandRecord| {
        let at = Timestamp(r.at).to_string();
        let code = r.code.to_string();
        [
            at,
            r.svtrid.clone(),
            r.cltrid.clone(),
            r.verb.clone(),
            r.object.clone(),
            code,
            r.reason.clone(),
            handle_of(ctx, r),
            r.address.clone(),
        ]
        .map(Into::into)
        .to_vec()
    };
    PageResponse::Csv { name: "epp".into(), text: csv([head].into_iter().chain(records.iter().map(row))) }
}

fn table(
    ctx: &RequestContext,
    query: &ListQuery,
    records: &[CommandRecord],
    selected: Option<&str>,
) -> Table {
    // beside an open command the list is narrow
    let has_registrar = ctx.is_staff() && selected.is_none();
    let mut columns = vec![Column::key(ctx.t("name-and-reason"))];
    columns.extend(has_registrar.then(|| Column::new(ctx.t("registrar")).secondary()));
    columns.extend([Column::new(ctx.t("time")).secondary(), Column::number(ctx.t("result-code"))]);
    let row = |record: &CommandRecord| {
        let name = if record.object.is_empty() { record.verb.clone() } else { record.object.clone() };
        let to = query.url(&[("id", &record.svtrid)]);
        let brief = summary(ctx, record);
        let time = ctx.texts.date_time(Timestamp(record.at));
        let first = Cell::from(Line::from(Inline::object_link(to, name)).and(Inline::Muted(brief)));
        let mut cells = vec![first.sub(time.as_str())];
        if has_registrar {
            let handle = handle_of(ctx, record);
            cells.push((!handle.is_empty()).then(|| registrar_link(ctx, &handle)).into());
        }
        cells.extend([Cell::from(time), record.code.to_string().into()]);
        let row = Row::from(cells);
        if selected == Some(record.svtrid.as_str()) { row.class("on") } else { row }
    };
    Table::new(ctx.t("menu-epp"), columns).with_rows(records.iter().map(row))
}

/// `update: name server doesn’t exist`
fn summary(ctx: &RequestContext, record: &CommandRecord) -> String {
    let command = record.verb.split_once(':').map_or(record.verb.as_str(), |(_, command)| command);
    let id = format!("short-{}", record.refusal.replace('_', "-"));
    // "doesn't exist" would seem to be about the command's own object
    let is_about_other = record.refusal == "not_found" && !record.reason.contains(record.object.as_str());
    match ctx.texts.find(&id, &[]).filter(|_| !is_about_other) {
        _ if !record.is_refused() => command.to_owned(),
        Some(brief) => format!("{command}: {brief}"),
        None if record.reason.is_empty() => format!("{command}: {}", ctx.t("short-syntax")),
        None => format!("{command}: {}", record.reason),
    }
}

/// Why a command was refused. For a login this says more than the response did.
pub fn reason(ctx: &RequestContext, record: &CommandRecord) -> String {
    let own = ctx.texts.find(&format!("epp-cause-{}", record.refusal.replace('_', "-")), &[]);
    match own {
        Some(cause) => cause,
        None if !record.reason.is_empty() => refusal_messages::to_sentence(&record.reason),
        None if record.code == 2001 => ctx.t("epp-syntax"),
        None => ctx.t_args("epp-see-response", &[("code", record.code.to_string().into())]),
    }
}

fn detail_card(ctx: &RequestContext, record: &CommandRecord) -> Card {
    let name = if record.object.is_empty() { record.verb.as_str() } else { record.object.as_str() };
    let args = [("name", name.into())];
    if !record.is_refused() {
        return Card::new("why", ctx.t_args("epp-done-title", &args)).section(record_properties(ctx, record));
    }
    let title = if record.verb == "login" { "epp-login-title" } else { "epp-why-title" };
    let mut card =
        Card::new("why", ctx.t_args(title, &args)).section(Section::Lead(reason(ctx, record).into()));
    let id = if record.refusal.is_empty() { "syntax" } else { record.refusal.as_str() };
    let advice = refusal_messages::advice(ctx.texts, id).unwrap_or_else(|| ctx.t("advice-usual"));
    card = card
        .section(Section::Instructions { title: ctx.t("what-to-do"), steps: vec![advice.into()] })
        .section(record_properties(ctx, record));
    let frames = [("sent", "epp-request", &record.sent), ("response", "epp-response", &record.response)];
    for (id, title, frame) in frames.into_iter().filter(|(.., frame)| !frame.is_empty()) {
        let title = ctx.t(title);
        let text = indent_xml(frame);
        card = card.section(Section::Preformatted { id, title, text, hint: String::new() });
    }
    if record.sent.is_empty() { card } else { card.footer(ctx.t("sent-hint")) }
}

fn record_properties(ctx: &RequestContext, record: &CommandRecord) -> Section {
    let time = ctx.t_args("answered-in", &[("ms", record.ms.into()), ("node", record.node.into())]);
    let mut properties = vec![
        Property::new(
            ctx.t("sent-at"),
            Line::from(Inline::Code(Timestamp(record.at).to_string())).and(Inline::Muted(time)),
        ),
        Property::new(ctx.t("client-trid"), Inline::Code(record.cltrid.clone())),
        Property::new(ctx.t("server-trid"), Inline::Code(record.svtrid.clone())),
        Property::new(ctx.t("result-code"), record.code.to_string()),
    ];

    if !record.address.is_empty() {
        let certificate = match record.certificate.as_str() {
            "" => Inline::Muted(ctx.t("none")),
            fingerprint => Inline::Code(fingerprint.to_owned()),
        };
        properties.push(Property::new(ctx.t("epp-client-address"), Inline::Code(record.address.clone())));
        properties.push(Property::new(ctx.t("certificate"), certificate));
    }

    let handle = handle_of(ctx, record);
    if ctx.is_staff() && !handle.is_empty() {
        properties.insert(0, Property::new(ctx.t("registrar"), registrar_link(ctx, &handle)));
    }
    Section::Properties(properties)
}

/// Puts each element of a frame on its own line, and indents it.
fn indent_xml(frame: &str) -> String {
    let mut out = String::new();
    let mut depth = 0_usize;
    let mut was_text = false;
    for piece in frame.split_inclusive('>') {
        let (text, tag) = piece.split_at(piece.find('<').unwrap_or(piece.len()));
        let text = text.trim();
        let closes = tag.starts_with("</");
        if closes {
            depth = depth.saturating_sub(1);
        }
        if text.is_empty() && !(closes && was_text) && !out.is_empty() {
            out.push('\n');
            out.push_str(&"  ".repeat(depth.min(20)));
        }
        out.push_str(text);
        out.push_str(tag);
        was_text = !closes && !tag.ends_with("/>") && !tag.starts_with("<?");
        if was_text {
            depth += 1;
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::indent_xml;

    #[test]
    fn indents_xml_frames() {
        let frame = "<epp><command><renew><a:name>x.test</a:name><b/></renew></command></epp>";
        let lines = "<epp>\n  <command>\n    <renew>\n      <a:name>x.test</a:name>\n      <b/>\n    </renew>\n  </command>\n</epp>";
        assert_eq!(indent_xml(frame), lines);
    }
}
