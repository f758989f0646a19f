//! Titles that say what a command will do, for reviews and for approvals.

use crate::{
    pages::{auth::roles, billing::format_money, registrar},
    request_context::RequestContext,
    stored_texts,
};
use registry::{
    Command, CommandFamily, CommandKind,
    auth::approval::{CommandTitle, TitleValue},
    types::idn::unicode_name,
};

/// `object` stands for the command's object. `None`: [`by_kind`] says it all.
pub fn of(ctx: &RequestContext, command: &Command, object: &str) -> Option<String> {
    text(ctx, &operations::auth::command_title::of(&ctx.view, command, ctx.is_staff())?, object)
}

/// `None`: a newer release has stored a text that this one lacks.
pub fn text(ctx: &RequestContext, title: &CommandTitle, object: &str) -> Option<String> {
    let value = |value: &TitleValue| match value {
        TitleValue::Text(text) => text.clone(),
        TitleValue::Registrar(handle) => registrar::name_of(ctx, handle),
        TitleValue::Role(name) => roles::translate(ctx, name),
        TitleValue::Amount(money) => format_money(money.currency, money.units),
        TitleValue::DomainCount(n) => ctx.t_args("abuse-domain-count", &[("n", (*n).into())]),
        TitleValue::PriceClass(class) => class.clone().unwrap_or_else(|| ctx.t("price-standard")),
    };
    let mut args = Vec::new();
    for variable in ["name", "to", "amount", "number", "value"] {
        let own = title.values.iter().find(|(name, _)| name == variable).map(|(_, it)| value(it));
        args.push((variable, own.unwrap_or_else(|| unicode_name(object).into_owned()).into()));
    }

    let text = ctx.texts.find(&title.text, &args)?;
    Some(if title.details.is_empty() { text } else { format!("{text}: {}", title.details.join(", ")) })
}

/// The title that needs only a command's kind and object. A command that can need approval has
/// the text `will-NAME`.
pub fn by_kind(ctx: &RequestContext, kind: CommandKind, object: &str) -> Option<String> {
    let id = match kind {
        CommandKind::DomainCreate => "register-title".to_owned(),
        CommandKind::DomainRenew => "act-renew-title".to_owned(),
        CommandKind::DomainDelete => "act-delete-title".to_owned(),
        CommandKind::DomainRestore => "act-restore-title".to_owned(),
        CommandKind::DomainUpdate => "act-update-title".to_owned(),
        CommandKind::RegistryLockAct => "will-overrule-lock".to_owned(),
        CommandKind::PolicyApply => "will-policy-set".to_owned(),
        CommandKind::RegistrarAccredit | CommandKind::RegistrarOnboard => "will-registrar-create".to_owned(),
        other => format!("will-{}", other.name().replace('_', "-")),
    };

    let name = if is_about_registrar(kind) {
        registrar::name_of(ctx, object)
    } else {
        unicode_name(stored_texts::without_noun(object)).into_owned()
    };
    ctx.texts.find(&id, &[("name", name.into())])
}

pub fn is_about_registrar(kind: CommandKind) -> bool {
    kind.family() == CommandFamily::Registrar
        || matches!(
            kind,
            CommandKind::RegistrarSetBilling
                | CommandKind::ManualEntry
                | CommandKind::RecordPayment
                | CommandKind::PaymentReverse
                | CommandKind::AccountSet
                | CommandKind::AccountClose
        )
}
