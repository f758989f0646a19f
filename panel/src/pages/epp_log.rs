//! The EPP command log of all nodes, with the reasons for refusals and advice.

use super::registrar_link;
use crate::{
    components::{
        Alert, Block, Card, Cell, Column, Inline, Line, Page, Property, Search, Section, Severity, Tab, Table,
    },
    page_response::{PageResponse, PageResult, csv},
    refusal_messages,
    request_context::RequestContext,
    server::percent_encode,
};
use command_log::{CommandQuery, CommandRecord};
use registry::{RegistrarId, Timestamp, registrar};

const ROWS: usize = 40;

fn parse_query(ctx: &RequestContext) -> CommandQuery {
    CommandQuery {
        registrar: ctx.registrar().map(|id| id.0),
        words: ctx.query.get("q").split_whitespace().map(str::to_owned).collect(),
        refused: ctx.query.get("only") != "all",
        before: ctx.query.get("before").parse().ok(),
        most: ROWS,
        frames: false,
    }
}

pub async fn list(ctx: RequestContext) -> PageResult {
    let text = ctx.query.get("q").to_owned();
    // a search for one transaction includes those that were not refused
    let is_id = text.parse::<registry::SvTrid>().is_ok();
    let query = parse_query(&ctx);
    let query = CommandQuery { refused: query.refused && !is_id, ..query };
    let (found, unreachable) = ctx.panel.services.control.command_log(query.clone()).await;
    if ctx.query.get("as") == "csv" {
        return Ok(export(&found.records));
    }
    let only = if query.refused { "refused" } else { "all" };
    let here = |only: &str, more: &str| format!("/epp?q={}&only={only}{more}", percent_encode(&text));
    let tab = |word: &str| Tab {
        href: here(word, ""),
        text: ctx.t(&format!("epp-{word}")),
        is_current: only == word,
    };
    let mut page = Page::new("epp", ctx.t("menu-epp")).subtitle(ctx.t("epp-lede"));
    page = page.button(crate::components::Button::new(here(only, "&as=csv"), ctx.t("export")).icon("down"));
    page.tabs = (ctx.t("menu-epp"), vec![tab("refused"), tab("all")]);
    if !unreachable.is_empty() {
        let nodes = unreachable.iter().map(u64::to_string).collect::<Vec<_>>().join(", ");
        page = page.block(Alert::new(Severity::Warn, ctx.t_args("epp-silent", &[("nodes", nodes.into())])));
    }
    let search = Search {
        action: "/epp".into(),
        swap: "commands",
        label: ctx.t("epp-filter"),
        value: text.clone(),
        hint: ctx.t("epp-filter-hint").into(),
        button: ctx.t("find"),
    };
    let selected = ctx.query.non_empty("id").or_else(|| is_id.then(|| text.clone()));
    let mut card =
        Card::new("list", ctx.t(&format!("epp-{only}"))).hint(ctx.t("newest-first")).section(search);
    card = match found.records.is_empty() {
        true => card.section(Line::from(ctx.t("epp-none"))),
        false => card.section(table(&ctx, &found.records, selected.as_deref(), &here(only, ""))),
    };
    if let Some(last) = found.records.last().filter(|_| found.is_partial) {
        card = card.footer(Inline::link(here(only, &format!("&before={}", last.at)), ctx.t("older")));
    }
    let list = vec![Block::Replaceable("commands", vec![card.into()])];
    let Some(id) = selected else {
        list.into_iter().for_each(|block| page.blocks.push(block));
        return Ok(page.into());
    };
    let one = CommandQuery {
        registrar: ctx.registrar().map(|id| id.0),
        words: vec![id],
        most: 1,
        frames: true,
        ..CommandQuery::default()
    };
    let (one, _) = ctx.panel.services.control.command_log(one).await;
    let reason = one.records.first().map(|record| detail_card(&ctx, record).into());
    Ok(page.block(Block::Columns("split", list, reason.into_iter().collect())).into())
}

fn export(records: &[CommandRecord]) -> PageResponse {
    let head = ["time", "svTRID", "clTRID", "command", "object", "code", "reason"].map(Into::into).to_vec();
    let row = |r: &CommandRecord| {
        let (at, code) = (Timestamp(r.at).to_string(), r.code.to_string());
        [at, r.svtrid.clone(), r.cltrid.clone(), r.verb.clone(), r.object.clone(), code, r.reason.clone()]
            .map(Into::into)
            .to_vec()
    };
    PageResponse::Csv { name: "epp".into(), text: csv([head].into_iter().chain(records.iter().map(row))) }
}

fn table(ctx: &RequestContext, records: &[CommandRecord], selected: Option<&str>, here: &str) -> Table {
    let columns = vec![
        Column::new(ctx.t("time")).narrow(),
        Column::key(ctx.t("name-and-reason")),
        Column::number(ctx.t("result-code")),
    ];
    let row = |record: &CommandRecord| {
        let name = if record.object.is_empty() { record.verb.clone() } else { record.object.clone() };
        let to = format!("{here}&id={}", percent_encode(&record.svtrid));
        let brief = summary(ctx, record);
        let cells: Vec<Cell> = vec![
            ctx.texts.date_time(Timestamp(record.at)).into(),
            Line::from(Inline::object_link(to, name)).and(Inline::Muted(brief)).into(),
            record.code.to_string().into(),
        ];
        let row = crate::components::Row::from(cells);
        if selected == Some(record.svtrid.as_str()) { row.class("on") } else { row }
    };
    Table::new(ctx.t("menu-epp"), columns).with_rows(records.iter().map(row))
}

/// `update: name server doesn’t exist`
fn summary(ctx: &RequestContext, record: &CommandRecord) -> String {
    let command = record.verb.split_once(':').map_or(record.verb.as_str(), |(_, command)| command);
    let id = format!("short-{}", record.refusal.replace('_', "-"));
    match ctx.texts.find(&id, &[]) {
        _ if !record.is_refused() => command.to_owned(),
        Some(brief) => format!("{command}: {brief}"),
        None if record.reason.is_empty() => format!("{command}: {}", ctx.t("short-syntax")),
        None => format!("{command}: {}", record.reason),
    }
}

fn detail_card(ctx: &RequestContext, record: &CommandRecord) -> Card {
    let name = if record.object.is_empty() { record.verb.as_str() } else { record.object.as_str() };
    let args = [("name", name.into())];
    if !record.is_refused() {
        return Card::new("why", ctx.t_args("epp-done-title", &args)).section(record_properties(ctx, record));
    }
    let reason = match record.reason.is_empty() {
        true => ctx.t("epp-syntax"),
        false => {
            let mut characters = record.reason.chars();
            let first: String = characters.next().map(|c| c.to_uppercase().collect()).unwrap_or_default();
            format!("{first}{}.", characters.as_str().trim_end_matches('.'))
        }
    };
    let mut card = Card::new("why", ctx.t_args("epp-why-title", &args)).section(Section::Lead(reason.into()));
    let id = if record.refusal.is_empty() { "syntax" } else { record.refusal.as_str() };
    let advice = refusal_messages::advice(ctx.texts, id).unwrap_or_else(|| ctx.t("advice-usual"));
    card = card
        .section(Section::Instructions { title: ctx.t("what-to-do"), steps: vec![advice.into()] })
        .section(record_properties(ctx, record));
    if record.sent.is_empty() {
        return card;
    }
    card.section(Section::Preformatted {
        id: "sent",
        title: ctx.t("what-you-sent"),
        text: indent_xml(&record.sent),
        hint: ctx.t("sent-hint"),
    })
}

fn record_properties(ctx: &RequestContext, record: &CommandRecord) -> Section {
    let time = ctx.t_args("answered-in", &[("ms", record.ms.into()), ("node", record.node.into())]);
    let mut properties = vec![
        Property::new(
            ctx.t("sent-at"),
            Line::from(Timestamp(record.at).to_string()).and(Inline::Muted(time)),
        ),
        Property::new(ctx.t("client-trid"), Inline::Code(record.cltrid.clone())),
        Property::new(ctx.t("server-trid"), Inline::Code(record.svtrid.clone())),
        Property::new(ctx.t("result-code"), record.code.to_string()),
    ];
    if ctx.is_staff()
        && let Ok(handle) = registrar::handle_of(&ctx.view, RegistrarId(record.registrar))
    {
        properties.insert(0, Property::new(ctx.t("registrar"), registrar_link(ctx, &handle)));
    }
    Section::Properties(properties)
}

/// Puts each element of a frame on its own line, and indents it.
fn indent_xml(frame: &str) -> String {
    let (mut out, mut depth) = (String::new(), 0_usize);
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
