//! The keys of a policy as users see them: their groups, labels and values in words.
//!
//! What kind of value a key has follows from its declaration. So a new key appears here, and in the form, by itself. Its
//! label is the text `key-NAME`, or else its remark in policy files.

use crate::{
    components::{Card, Inline, Line, Section},
    refusal_messages::capitalize,
    request_context::RequestContext,
};
use registry::{
    DomainName,
    tld::{KEYS, Policy, PolicyKey, ValueKind},
};

/// Each group with the beginnings of its keys' names. The first match counts, and the last group takes the rest.
pub const GROUPS: &[(&str, &[&str])] = &[
    (
        "registration",
        &[
            "icann",
            "data",
            "contacts",
            "create_",
            "max_years",
            "hosts",
            "registrars",
            "needs_phone",
            "name_servers_",
            "registrant_countries",
            "registrant_identity",
            "pending_create",
            "approval_",
        ],
    ),
    ("names", &["label_", "patterns", "idn", "variants"]),
    (
        "expiry",
        &[
            "at_expiry",
            "expired_",
            "delete_at_",
            "redemption_",
            "restore_",
            "pending_delete",
            "drop_",
            "loss_",
            "outage_",
        ],
    ),
    ("grace", &["add_grace", "auto_renew_grace", "renew_grace", "transfer_grace", "agp_"]),
    ("transfers", &["transfer_", "authinfo_", "lock_after", "registrant_authinfo"]),
    ("billing", &["currencies", "notice_days", "fee_", "token_", "registry_lock", "early_access"]),
    ("dns", &["dns", "cds", "delegation", "parent_ds"]),
    ("verification", &["verify", "risk", "home"]),
    ("privacy", &["publish", "disclosure", "rdap_", "contact_form", "registrant_page", "change_notices"]),
    ("other", &[""]),
];
/// Lists that have pages and forms of their own.
const SHOWN_ELSEWHERE: [&str; 3] = ["price", "promotion", "phases"];
/// Keys that only staff may read. They name registrars, or show how to avoid a check.
const CONFIDENTIAL: [&str; 3] = ["registrars", "risk", "patterns"];

/// The keys of a group, each with its value in TOML.
pub fn of_group(policy: &Policy, group: &str) -> Vec<(&'static PolicyKey, String)> {
    let group_of =
        |name: &str| GROUPS.iter().find(|(_, all)| all.iter().any(|start| name.starts_with(start)));
    let all = KEYS.iter().zip(policy.pairs()).map(|(key, (_, value))| (key, value));
    all.filter(|(key, _)| group_of(key.name).is_some_and(|(own, _)| *own == group)).collect()
}

pub fn label(ctx: &RequestContext, key: &PolicyKey) -> String {
    let own = ctx.texts.find(&format!("key-{}", key.name.replace('_', "-")), &[]);
    own.unwrap_or_else(|| capitalize(&key.name.replace('_', " ")))
}

/// One word of a key's value.
pub fn value_label(ctx: &RequestContext, key: &str, word: &str) -> String {
    let find = |id: String| ctx.texts.find(&id.replace('_', "-"), &[]);
    find(format!("key-{key}-is-{word}"))
        .or_else(|| find(format!("key-is-{word}")))
        .unwrap_or_else(|| word.to_owned())
}

/// The words or numbers of a value that is no table.
pub fn words(value: &str) -> Vec<&str> {
    let items = value.trim_matches(['[', ']']).split(',').map(|item| item.trim().trim_matches('"'));
    items.filter(|item| !item.is_empty()).collect()
}

/// A key's value in a history, which has only the value. A table stays as a policy file has it.
pub fn value_text(ctx: &RequestContext, name: &str, value: &str) -> String {
    // The list of IDN tables has a line for each, with a comment.
    if value.contains('\n') || KEYS.iter().all(|key| key.name != name || key.kind == ValueKind::Toml) {
        return value.to_owned();
    }
    let labels = Vec::from_iter(words(value).iter().map(|word| value_label(ctx, name, word)));
    if labels.is_empty() { ctx.t("none") } else { labels.join(", ") }
}

/// A key's value in words.
pub fn describe_in(ctx: &RequestContext, key: &PolicyKey, policy: &Policy) -> Line {
    let value = policy.pairs().into_iter().find(|(name, _)| *name == key.name).map(|(_, value)| value);
    describe(ctx, key, &value.unwrap_or_default(), policy)
}

fn describe(ctx: &RequestContext, key: &PolicyKey, value: &str, policy: &Policy) -> Line {
    let with_unit = |id: &str, n: i64| ctx.t_args(id, &[("n", n.into())]);
    let text = match (key.name, key.kind, value.parse::<i64>()) {
        ("create_years", ..) => {
            let (least, most) = policy.create_years;
            ctx.t_args(
                "key-years-range",
                &[("least", i64::from(least).into()), ("most", i64::from(most).into())],
            )
        }
        ("label_length", ..) => {
            let least = i64::from(policy.label_length.0);
            let most = i64::from(policy.label_length.1);
            ctx.t_args("key-characters-range", &[("least", least.into()), ("most", most.into())])
        }
        ("pending_create_days", _, Ok(0)) => ctx.t("key-not-required"),
        ("registry_lock_fee", ..) => crate::review::effect_cards::format_amounts(&policy.registry_lock_fee.0),
        ("notice_days", ..) => {
            let create = i64::from(policy.notice_days.create);
            let renew = i64::from(policy.notice_days.renew);
            ctx.t_args("key-notice-days-value", &[("create", create.into()), ("renew", renew.into())])
        }
        ("dns", ..) => {
            policy.dns.servers.iter().map(|server| server.name.to_string()).collect::<Vec<_>>().join(", ")
        }
        ("fee_over", ..) => crate::review::effect_cards::format_amounts(&policy.fee_over.0),
        ("authinfo_days" | "verify_years", _, Ok(0)) => ctx.t("key-never"),
        (name, ValueKind::Number, Ok(n)) if name.ends_with("_days") => with_unit("days", n),
        (name, ValueKind::Number, Ok(n)) if name.contains("_years") => with_unit("years", n),
        (_, kind, Ok(n)) if kind == ValueKind::Percent || key.name.ends_with("_percent") => format!("{n} %"),
        (_, ValueKind::Toml, _) if matches!(value, "[]" | "{}" | "false") => String::new(),
        (_, ValueKind::Toml, _) if value.starts_with('[') && value.contains('{') => {
            with_unit("key-entries", i64::try_from(value.matches("{ ").count()).unwrap_or(i64::MAX))
        }
        (_, ValueKind::Toml, _) => value
            .trim_matches(['{', '}'])
            .replace('"', "")
            .replace(" = ", ": ")
            .replace('_', " ")
            .trim()
            .to_owned(),
        (name, ..) => {
            words(value).iter().map(|word| value_label(ctx, name, word)).collect::<Vec<_>>().join(", ")
        }
    };
    if text.is_empty() { Inline::Muted(ctx.t("none")).into() } else { text.into() }
}

/// Whether a key has no effect with this policy.
fn is_idle(key: &str, policy: &Policy) -> bool {
    let needs_verification = key.starts_with("verify_") || key == "risk" || key == "home";
    (needs_verification && policy.verify.is_empty())
        || (key.starts_with("expired_") && policy.at_expiry == registry::tld::AtExpiry::Renew)
}

/// A card for each group, with the keys that the user may read.
pub fn cards(ctx: &RequestContext, tld: &DomainName, policy: &Policy) -> Vec<Card> {
    let is_shown = |name: &str| {
        !SHOWN_ELSEWHERE.contains(&name)
            && !is_idle(name, policy)
            && (ctx.is_staff() || !CONFIDENTIAL.contains(&name))
    };
    let card = |(group, _): &(&'static str, &[&str])| {
        let keys = of_group(policy, group).into_iter().filter(|(key, _)| is_shown(key.name));
        let rows: Vec<_> =
            keys.map(|(key, value)| (label(ctx, key), describe(ctx, key, &value, policy))).collect();
        let card = Card::new(format!("rules-{group}"), ctx.t(&format!("key-group-{group}")));
        let card = match *group {
            "verification" | "privacy" => {
                card.header_end(Inline::link(format!("/policy/{tld}"), ctx.t("tld-public-policy")))
            }
            _ => card,
        };
        (!rows.is_empty()).then(|| card.section(Section::Settings(rows)))
    };
    GROUPS.iter().filter_map(card).collect()
}
