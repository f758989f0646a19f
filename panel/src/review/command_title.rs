//! Titles that say what a command will do, for reviews and for approvals that wait.

use crate::{
    pages::{auth::roles, billing::format_money, bulk, registrar},
    request_context::RequestContext,
};
use registry::{
    Command, CommandFamily, CommandKind, auth,
    billing::{Money, Purchase},
    cases::{self, CaseAction, Measure, MeasureOrder},
    domain::{DomainUpdate, TransferOp},
    registry_lock::LockAction,
    restriction::StaffMeasure,
    tld::NewPolicy,
    view::unicode_name,
};

/// `object` stands for the command's object. `None`: [`by_kind`] says it all.
pub fn of(ctx: &RequestContext, command: &Command, object: &str) -> Option<String> {
    let name = unicode_name(object).into_owned();
    let id = match command {
        Command::DomainMove(it) => return Some(transfer(ctx, &name, &it.to)),
        Command::ApiAccessSet(it) => {
            let id = if it.is_refused { "will-refuse-api" } else { "will-allow-api" };
            return Some(ctx.t_args(id, &[("name", registrar::name_of(ctx, &it.registrar).into())]));
        }
        Command::RegistrarUnfreeze(it) if it.password.is_some() => {
            return Some(ctx.t_args(
                "will-unfreeze-and-replace",
                &[("name", registrar::name_of(ctx, &it.handle).into())],
            ));
        }
        Command::BulkStart(it) => return Some(bulk::review::title(ctx, &it.work)),
        Command::ManualEntry(it) => return Some(manual_entry(ctx, &it.registrar, it.money)),
        Command::DomainCaseOpen(open) => return Some(measure(ctx, open.measure.as_ref()?, &open.names)),
        Command::DomainCaseAct(act) => {
            let CaseAction::Measure(order) = &act.action else { return None };
            let case = cases::by_number(&ctx.view, act.number).ok()??;
            return Some(measure(
                ctx,
                order,
                &Vec::from_iter(case.domains.iter().map(|it| it.name.to_string())),
            ));
        }
        Command::AttachmentErase(it) => {
            return Some(ctx.t_args("will-erase-file", &[("number", it.number.to_string().into())]));
        }
        Command::RegistryLockAct(act) if matches!(act.action, LockAction::Override { .. }) => {
            "will-override-lock"
        }
        Command::RegistryLockAct(act) if act.action == LockAction::End => "will-end-lock",
        Command::UserInvite(it) if it.add.is_none() => {
            // A user without a password has not accepted the first invitation, and loses nothing.
            auth::user_by_name(&ctx.view, &it.name).ok()??.password?;
            "will-reset-sign-in"
        }
        Command::DomainExempt(it) if it.is_exempt => "expiry-exempt-title",
        Command::DomainExempt(_) => "expiry-unexempt-title",
        Command::DomainCreate(_) => "register-title",
        Command::DomainRenew(_) => "act-renew-title",
        Command::DomainDelete(_) => "act-delete-title",
        Command::DomainRestore(_) => "act-restore-title",
        Command::DomainUpdate(update) => update_id(update),
        Command::DomainTransfer(it) => match it.op {
            TransferOp::Approve => "act-approve-title",
            TransferOp::Reject => "act-reject-title",
            TransferOp::Cancel => "act-cancel-title",
            TransferOp::Request => return None,
        },
        Command::CommandWithTerms(it) => match &it.command {
            Purchase::Create(_) => "register-title",
            Purchase::Renew(_) => "act-renew-title",
            Purchase::Restore(_) => "act-restore-title",
            Purchase::Update(update) => update_id(update),
            Purchase::Transfer(_) => return None,
        },
        _ => return with_value(ctx, command, &name),
    };
    Some(ctx.t_args(id, &[("name", name.into())]))
}

/// The title that needs only a command's kind and object, which is all that a decided approval keeps. A command that can
/// need approval has the text `will-NAME`.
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

    // The journal puts an English noun before some objects.
    let bare = ["case ", "node ", "requester ", "bank transaction "]
        .iter()
        .find_map(|noun| object.strip_prefix(noun));
    let name = if is_about_registrar(kind) {
        registrar::name_of(ctx, object)
    } else {
        unicode_name(bare.unwrap_or(object)).into_owned()
    };
    ctx.texts.find(&id, &[("name", name.into())])
}

fn is_about_registrar(kind: CommandKind) -> bool {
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

/// The titles that have one more value than the object's name.
fn with_value(ctx: &RequestContext, command: &Command, name: &str) -> Option<String> {
    let (id, value) = match command {
        Command::UserAdd(it) => ("will-add-with-role", roles::label(ctx, it.role).ok()?),
        Command::UserInvite(it) => ("will-add-with-role", roles::label(ctx, it.add.as_ref()?.role).ok()?),
        Command::UserUpdate(it) => ("will-give-role", roles::label(ctx, it.role?).ok()?),
        Command::DomainSetClass(it) => ("will-move-to-class", it.class.clone()),
        Command::SetPremiumClass(it) => {
            ("will-move-to-class", it.class.clone().unwrap_or_else(|| ctx.t("price-standard")))
        }
        Command::RegistrarMoveAll(it) => ("will-move-all-to", registrar::name_of(ctx, &it.to)),
        Command::TldPause(it) if !it.inner.is_empty() => {
            let inner = Vec::from_iter(it.inner.iter().map(|tld| format!(".{}", unicode_name(tld.as_str()))));
            ("will-pause-with-inner", inner.join(", "))
        }
        Command::PolicyApply(it) if !matches!(it.policy, NewPolicy::Set(_)) => {
            return by_kind(ctx, CommandKind::TldCreate, name);
        }
        Command::LabelBatch(it) => {
            let [label] = it.labels.as_slice() else { return None };
            let single =
                if it.note.is_some() { CommandKind::ReserveLabel } else { CommandKind::UnreserveLabel };
            return by_kind(ctx, single, &format!("{label}.{}", it.tld));
        }
        _ => return None,
    };
    Some(ctx.t_args(id, &[("name", name.into()), ("value", value.into())]))
}

/// A title names one change only if the update has no other.
fn update_id(update: &DomainUpdate) -> &'static str {
    let DomainUpdate { add, rem, .. } = update;
    let statuses_id = match (update.measure, rem.statuses.is_empty()) {
        (StaffMeasure::Lock, true) => "act-lock-title",
        (StaffMeasure::Lock, false) => "act-unlock-title",
        (StaffMeasure::Hold, true) => "act-hold-title",
        (StaffMeasure::Hold, false) => "act-release-title",
        (StaffMeasure::Update, _) => "act-statuses-title",
    };
    let parts = [
        (update.authinfo.is_some(), "act-code-title"),
        (!add.statuses.is_empty() || !rem.statuses.is_empty(), statuses_id),
        (
            update.registrant.is_some() || !add.contacts.is_empty() || !rem.contacts.is_empty(),
            "will-change-contacts",
        ),
        (add.hosts != Default::default() || rem.hosts != Default::default(), "will-change-servers"),
        (update.secdns.is_some(), "will-change-dnssec"),
    ];
    let changed: Vec<_> = parts.into_iter().filter_map(|(is_changed, id)| is_changed.then_some(id)).collect();
    if let [only] = changed[..] { only } else { "act-update-title" }
}

pub fn transfer(ctx: &RequestContext, name: &str, registrar: &str) -> String {
    ctx.t_args("will-transfer", &[("name", name.into()), ("to", registrar::name_of(ctx, registrar).into())])
}

pub fn manual_entry(ctx: &RequestContext, registrar: &str, money: Money) -> String {
    let amount = format_money(money.currency, money.units.saturating_abs());
    let id = if money.units < 0 { "will-debit" } else { "will-credit" };
    ctx.t_args(id, &[("amount", amount.into()), ("name", registrar::name_of(ctx, registrar).into())])
}

/// `all` has the domains of the case.
fn measure(ctx: &RequestContext, order: &MeasureOrder, all: &[String]) -> String {
    let names = if order.names.is_empty() { all } else { order.names.as_slice() };
    let name = match names {
        [only] => unicode_name(only).into_owned(),
        _ => ctx.t_args("abuse-domain-count", &[("n", names.len().into())]),
    };
    let id = match &order.measure {
        Measure::Transfer { registrar: Some(to), .. } => return transfer(ctx, &name, to),
        Measure::Transfer { registrant, .. } => {
            return ctx.t_args(
                "will-transfer",
                &[("name", name.into()), ("to", registrant.clone().unwrap_or_default().into())],
            );
        }
        Measure::Refer { .. } => "will-refer",
        Measure::Hold => "act-hold-title",
        Measure::Lock => "act-lock-title",
        Measure::Redirect { .. } => "will-change-servers",
        Measure::Delete => "act-delete-title",
    };
    ctx.t_args(id, &[("name", name.into())])
}
