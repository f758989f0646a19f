//! The panel's only place that takes stored English apart. Releases have stored these formats, and a decision's summary
//! still has them, because the CLI prints it. Everything else keeps its type until it is shown.

use crate::{
    field_changes::field_label,
    i18n::{Texts, group_digits},
    pages::{registrar, tld::policy_keys},
    request_context::RequestContext,
    review::command_title,
};
use registry::{
    CommandKind, RegistrarId, TaskName, Timestamp,
    auth::approval::Approval,
    billing::{PricedCommand, STANDARD},
    engine::journal::JournalRow,
    registrar::handle_of,
    tld::KEYS,
    types::idn::unicode_name,
};

/// The node's number in `owner of node 1`.
pub fn owned_node(owner: &str) -> Option<&str> {
    owner.strip_prefix("owner of node ")
}

/// Who suspended a user: a user's name, or `root`.
pub fn suspender(stored: &str) -> &str {
    if stored == "owner of a node" { "root" } else { stored }
}

/// The journal puts an English noun before some objects.
pub fn without_noun(object: &str) -> &str {
    let nouns = ["case ", "node ", "requester ", "bank transaction "];
    nouns.iter().find_map(|noun| object.strip_prefix(noun)).unwrap_or(object)
}

/// Whether the journal describes an object in English, as in `case 5` or `seller`, instead of naming it.
pub fn is_description(object: &str) -> bool {
    let nouns = ["all", "auction", "jobs", "repository", "retention", "seller", "token"];
    // An amount such as `5.00 EUR` has no English word.
    let is_phrase = object.contains([' ', '=']) && object.contains(char::is_lowercase);
    is_phrase || nouns.contains(&object)
}

/// The object of a row in a reader's words, if it has a command's stored name or a registrar's number.
pub fn reworded_object(ctx: &RequestContext, row: &JournalRow) -> Option<String> {
    // `book alpha`
    if row.command_kind() == Some(CommandKind::ApprovalRequest) {
        let (command, object) = row.object.split_once(' ')?;
        let title = command_title::by_kind(ctx, CommandKind::from_name(command)?, object);
        return title.or_else(|| Some(format!("{}: {object}", crate::history::command_label(ctx, command))));
    }

    // `2026-01 EUR of registrar 14`. Other objects can be text that a user typed.
    let has_number = row.command_kind() == Some(CommandKind::MonthClose)
        || matches!(
            row.task_name(),
            Some(TaskName::AddGraceLimit | TaskName::Distrust | TaskName::Postponed)
        );
    let (before, rest) = row.object.split_once("registrar ").filter(|_| has_number)?;
    let (number, after) = rest.split_at(rest.find(' ').unwrap_or(rest.len()));
    let handle = handle_of(&ctx.view, number.parse::<RegistrarId>().ok()?).ok()?;
    Some(format!("{before}{}{after}", registrar::name_of(ctx, &handle)))
}

pub fn case_number(object: &str) -> Option<u64> {
    object.strip_prefix("case ")?.parse().ok()
}

/// One kind of command adds a user, repeats an invitation or resets a sign-in. Before level 9, a decided request
/// has only its summary to tell them apart.
pub fn invitation_title(ctx: &RequestContext, approval: &Approval) -> Option<String> {
    if approval.command_kind() != Some(CommandKind::UserInvite) {
        return None;
    }

    let name = approval.object.as_str();
    let added = format!("invite {name}");
    let password = format!("{name}: password");
    let id = if approval.summary.contains(&added) {
        "will-person-add"
    } else if approval.summary.iter().any(|line| line.starts_with(&password)) {
        "will-reset-sign-in"
    } else {
        return None;
    };
    Some(ctx.t_args(id, &[("name", name.into())]))
}

/// What a decided request was about. The length of a price list is left out if its changed rows follow.
pub fn summary_lines(ctx: &RequestContext, approval: &Approval) -> Vec<String> {
    let has_price_rows = approval.summary.iter().any(|line| price_row(ctx, line).is_some());
    let mut lines = Vec::new();
    for line in &approval.summary {
        if let Some(row) = price_row(ctx, line) {
            lines.push(row);
        } else if !(has_price_rows && line.starts_with("price: ")) {
            lines.push(summary_line(ctx, approval, line));
        }
    }
    lines
}

/// `price: + { currency = "EUR", from = "2026-06-01T00:00:00Z", create = "20.00" }`. The line may be cut.
fn price_row(ctx: &RequestContext, line: &str) -> Option<String> {
    let (sign, fields) = line.strip_prefix("price: ")?.split_once(" { ")?;
    let id = match sign {
        "+" => "price-row-added",
        "-" => "price-row-removed",
        _ => return None,
    };

    let translate = |field: &str| {
        let Some((key, value)) = field.split_once(" = ") else { return field.to_owned() };
        match (key, Timestamp::parse(value)) {
            ("currency", _) => value.to_owned(),
            ("group", _) => ctx.t_args("price-group", &[("name", value.into())]),
            ("registrar", _) => ctx.t_args("price-registrar", &[("name", value.into())]),
            ("from", Some(at)) => ctx.t_args("from-day", &[("date", ctx.texts.date(at).into())]),
            ("until", Some(at)) => ctx.t_args("until", &[("date", ctx.texts.date(at).into())]),
            _ => {
                let label = ctx.texts.find(&format!("price-{key}"), &[]).unwrap_or_else(|| key.to_owned());
                format!("{label} {value}")
            }
        }
    };
    let fields = fields.strip_suffix(" }").unwrap_or(fields).replace('"', "");
    let prices = fields.split(", ").map(translate).collect::<Vec<_>>().join(", ");
    Some(ctx.t_args(id, &[("prices", prices.into())]))
}

/// A line of a decided request, which is stored in English, as close to the words of its review as the text allows.
fn summary_line(ctx: &RequestContext, approval: &Approval, line: &str) -> String {
    let name = approval.object.as_str();
    if line == format!("invite {name}") {
        return ctx.t_args("accounts-effect-invite", &[("name", name.into())]);
    }
    if line == format!("remove the password and second factors of {name}, and invite them again") {
        return ctx.t_args("accounts-effect-reset", &[("name", name.into())]);
    }
    if let Some(text) = policy_line(ctx, line).or_else(|| posting_line(ctx, line)) {
        return text;
    }
    if let Some((object, change)) = line.split_once(": ") {
        if change.starts_with("session resets") {
            return format!("{object}, {}: {}", ctx.t("field-session-resets"), ctx.t("sessions-ended"));
        }
        if !change.contains(" -> ")
            && let Some(field) = change.strip_suffix(" changes")
        {
            return format!("{object}, {}: {}", field_label(ctx, field), ctx.t("changed"));
        }
    }
    format_timestamps(ctx, line).replace(" -> ", " → ")
}

/// `post 245.03 EUR for pebble (manual)`
fn posting_line(ctx: &RequestContext, line: &str) -> Option<String> {
    let (amount, rest) = line.strip_prefix("post ")?.split_once(" for ")?;
    let (registrar, _) = rest.split_once(" (")?;
    Some(format!("{}, {registrar}: {}", ctx.t("approval-balance"), group_digits(amount)))
}

/// `add_grace_days: 5 -> 7`. The line may be cut.
fn policy_line(ctx: &RequestContext, line: &str) -> Option<String> {
    let (name, values) = line.split_once(": ")?;
    let label = if let Some(key) = KEYS.iter().find(|key| key.name == name) {
        policy_keys::label(ctx, key)
    } else {
        // A price, such as `create EUR`.
        let (command, rest) = name.split_once(' ')?;
        rest.get(..3).filter(|currency| currency.bytes().all(|byte| byte.is_ascii_uppercase()))?;
        format!("{} {rest}", ctx.texts.find(&format!("price-{command}"), &[])?)
    };

    let plain = |(at, part): (usize, &str)| {
        let is_quoted = at % 2 == 1;
        if is_quoted {
            return part.to_owned();
        }
        let mut text = part.replace("[]", &ctx.t("none")).replace("{}", &ctx.t("none"));
        for command in PricedCommand::ALL {
            let word = command.as_str();
            text = text.replace(&format!(" {word} = "), &format!(" {}: ", ctx.t(&format!("price-{word}"))));
        }
        let signs = [("{ ", "("), (" }", ")"), (" = ", ": "), (" -> ", " → "), ("_", " ")];
        signs.into_iter().fold(text.replace(['[', ']'], ""), |text, (from, to)| text.replace(from, to))
    };
    Some(format!("{label}: {}", values.split('"').enumerate().map(plain).collect::<String>()))
}

/// Translates a row of a list of names, such as `+ bücher: class gold`. A user's note, and what follows it, stays as it is.
pub fn list_row(ctx: &RequestContext, row: &str) -> String {
    let Some((sign, rest)) = row.split_once(' ') else { return row.to_owned() };
    let Some((label, rest)) = rest.split_once(": ") else { return row.to_owned() };
    let (entries, note) = rest.split_at(rest.find(", \"").unwrap_or(rest.len()));

    let translate = |entry: &str| match entry.strip_prefix("class ") {
        Some(class) => ctx.t_args("rule-list-class", &[("name", class.into())]),
        None => ctx.texts.find(&format!("mark-{entry}"), &[]).unwrap_or_else(|| entry.to_owned()),
    };
    let entries = match entries.strip_prefix("no longer ") {
        Some(entry) => ctx.t_args("rule-list-former", &[("entry", translate(entry).into())]),
        None => entries.split(" -> ").map(translate).collect::<Vec<_>>().join(" → "),
    };
    format!("{sign} {}: {entries}{note}", unicode_name(label))
}

/// The class that a row of the premium list gives its name. `None`: the name leaves the list.
pub fn new_class(row: &str) -> Option<&str> {
    if row.starts_with('-') {
        return None;
    }
    row.rsplit_once(" class ").map(|(_, class)| class)
}

/// Translates `create, class gold, 3 years`, which the replicated refusal holds only as text.
pub fn price_label(texts: Texts, what: &str) -> String {
    let translate = |part: &str| {
        if let Some(class) = part.strip_prefix("class ") {
            return format!("{} {class}", texts.t("price-class"));
        }
        if let Some(years) = part.strip_suffix(" years").and_then(|years| years.parse::<i64>().ok()) {
            return texts.t_args("years", &[("n", years.into())]);
        }
        texts.find(&format!("price-{part}"), &[]).unwrap_or_else(|| part.to_owned())
    };
    let parts = what.split(", ").filter(|part| part.strip_prefix("class ") != Some(STANDARD));
    parts.map(translate).collect::<Vec<_>>().join(", ")
}

/// Translates the errors of a policy that the forms for prices and registrars can cause. `must` is the stored text, without
/// its first word.
pub fn policy_error(texts: Texts, must: &str) -> Option<String> {
    if let Some(rest) = must.strip_prefix("name registrars that are there: ") {
        let handle = rest.strip_suffix(" is not")?;
        return Some(texts.t_args("policy-registrar-unknown", &[("name", handle.into())]));
    }

    // `have one for renew in EUR, class gold, at 2026-01-01T00:00:00.000Z: names expire then`
    let (price, _) = must.strip_prefix("have one for ")?.rsplit_once(": ")?;
    let (command, rest) = price.split_once(" in ")?;
    let (currency, rest) = rest.split_once(", class ")?;
    let (class, at) = rest.rsplit_once(", at ").unwrap_or((rest, ""));
    let date = Timestamp::parse(at).map(|at| texts.date(at));
    let id = if date.is_some() { "policy-price-late" } else { "policy-price-missing" };
    let args = [
        ("price", texts.find(&format!("price-{command}"), &[])?.into()),
        ("currency", currency.into()),
        ("class", class.into()),
        ("date", date.unwrap_or_default().into()),
    ];
    Some(texts.t_args(id, &args))
}

/// Formats the timestamps in a text of the journal.
pub fn format_timestamps(ctx: &RequestContext, text: &str) -> String {
    const INSTANT: usize = "2026-01-01T00:00:00.000Z".len();
    let mut out = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(first) = rest.chars().next() {
        let instant = rest.get(..INSTANT).filter(|found| found.ends_with('Z')).and_then(Timestamp::parse);
        if let Some(at) = instant {
            out.push_str(&ctx.texts.date_time(at));
            rest = &rest[INSTANT..];
        } else {
            out.push(first);
            rest = &rest[first.len_utf8()..];
        }
    }
    out
}
