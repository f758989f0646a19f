//! Chooses the title that says what a command will do. Decisions store it, so a text's id must keep its meaning.

use registry::{
    Command,
    auth::{
        self, Role,
        approval::{CommandTitle, TitleValue},
    },
    billing::Money,
    bulk::BulkWork,
    cases::{self, CaseAction, DomainCaseAct, Measure, MeasureOrder},
    domain::{DomainUpdate, TransferOp},
    registrar,
    registry_lock::LockAction,
    restriction::StaffMeasure,
    tld::NewPolicy,
    types::idn::unicode_name,
};
use storage::View;

/// `None`: the command's kind and object say it all. Only staff are told whose domains a bulk job changes.
pub fn of(view: &View, command: &Command, is_for_staff: bool) -> Option<CommandTitle> {
    let registrar = |handle: &String| TitleValue::Registrar(handle.clone());
    let title = CommandTitle::new;
    Some(match &*command.unwrapped() {
        Command::DomainMove(it) => transfer(&it.to),
        Command::ApiAccessSet(it) => {
            let text = if it.is_refused { "will-refuse-api" } else { "will-allow-api" };
            title(text).with("name", registrar(&it.registrar))
        }
        Command::RegistrarUnfreeze(it) if it.password.is_some() => {
            title("will-unfreeze-and-replace").with("name", registrar(&it.handle))
        }
        Command::BulkStart(it) => bulk_job(view, &it.work, is_for_staff),
        Command::ManualEntry(it) => manual_entry(&it.registrar, it.money),
        Command::DomainCaseOpen(open) => measure(open.measure.as_ref()?, &open.names),
        Command::DomainCaseAct(act) => case_action(view, act)?,
        Command::AttachmentErase(it) => {
            title("will-erase-file").with("number", TitleValue::Text(it.number.to_string()))
        }
        Command::RegistryLockAct(act) => match act.action {
            LockAction::Override { .. } => title("will-override-lock"),
            LockAction::End => title("will-end-lock"),
            _ => return None,
        },
        Command::UserInvite(it) if it.add.is_none() => {
            // A user without a password has not accepted the first invitation, and loses nothing.
            let has_password = auth::user_by_name(view, &it.name).ok()??.password.is_some();
            title(if has_password { "will-reset-sign-in" } else { "will-user-invite" })
        }
        Command::DomainExempt(it) if it.is_exempt => title("expiry-exempt-title"),
        Command::DomainExempt(_) => title("expiry-unexempt-title"),
        Command::DomainUpdate(update) => title(update_id(update)),
        Command::DomainTransfer(it) => match it.op {
            TransferOp::Approve => title("act-approve-title"),
            TransferOp::Reject => title("act-reject-title"),
            TransferOp::Cancel => title("act-cancel-title"),
            TransferOp::Request => return None,
        },
        Command::PolicyApply(it) if !matches!(it.policy, NewPolicy::Set(_)) => title("will-tld-create"),
        Command::LabelBatch(it) => {
            let [label] = it.labels.as_slice() else { return None };
            let text = if it.note.is_some() { "will-mark-name" } else { "will-unmark-name" };
            title(text).with("name", domain(&format!("{label}.{}", it.tld)))
        }
        other => return with_value(view, other),
    })
}

fn domain(name: &str) -> TitleValue {
    TitleValue::Text(unicode_name(name).into_owned())
}

/// The titles that have one more value than the object's name.
fn with_value(view: &View, command: &Command) -> Option<CommandTitle> {
    let role = |role: Role| auth::role_name(view, role).ok().map(TitleValue::Role);
    let (text, value) = match command {
        Command::UserAdd(it) => ("will-add-with-role", role(it.role)?),
        Command::UserInvite(it) => ("will-add-with-role", role(it.add.as_ref()?.role)?),
        Command::UserUpdate(it) => ("will-give-role", role(it.role?)?),
        Command::DomainSetClass(it) => ("will-move-to-class", TitleValue::PriceClass(Some(it.class.clone()))),
        Command::SetPremiumClass(it) => ("will-move-to-class", TitleValue::PriceClass(it.class.clone())),
        Command::RegistrarMoveAll(it) => ("will-move-all-to", TitleValue::Registrar(it.to.clone())),
        Command::TldPause(it) if !it.inner.is_empty() => {
            let inner = Vec::from_iter(it.inner.iter().map(|tld| format!(".{}", unicode_name(tld.as_str()))));
            ("will-pause-with-inner", TitleValue::Text(inner.join(", ")))
        }
        _ => return None,
    };
    Some(CommandTitle::new(text).with("value", value))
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

pub fn transfer(registrar: &str) -> CommandTitle {
    CommandTitle::new("will-transfer").with("to", TitleValue::Registrar(registrar.into()))
}

pub fn manual_entry(registrar: &str, money: Money) -> CommandTitle {
    CommandTitle::new(if money.units < 0 { "will-debit" } else { "will-credit" })
        .with("amount", TitleValue::Amount(Money { units: money.units.saturating_abs(), ..money }))
        .with("name", TitleValue::Registrar(registrar.into()))
}

/// `Change one name server: − ns.old.example, + ns.new.example, alpha`
pub fn bulk_job(view: &View, work: &BulkWork, is_for_staff: bool) -> CommandTitle {
    let mut details = match work {
        BulkWork::NameServer { remove, add, .. } => {
            let removed = remove.iter().map(|name| format!("− {name}"));
            removed.chain(add.iter().map(|name| format!("+ {name}"))).collect()
        }
        BulkWork::Contact { old, new, .. } => vec![format!("{old} → {new}")],
        BulkWork::Undo { .. } | BulkWork::Restore { .. } => Vec::new(),
    };
    if is_for_staff {
        details.extend(work.registrar().and_then(|id| registrar::handle_of(view, id).ok()));
    }
    let text = format!("bulk-kind-{}", work.kind().as_str().replace('_', "-"));
    CommandTitle { details, ..CommandTitle::new(&text) }
}

fn case_action(view: &View, act: &DomainCaseAct) -> Option<CommandTitle> {
    let text = match &act.action {
        CaseAction::Measure(order) => {
            let case = cases::by_number(view, act.number).ok()??;
            let names = Vec::from_iter(case.domains.iter().map(|it| it.name.to_string()));
            return Some(measure(order, &names));
        }
        CaseAction::Lift { .. } => "will-lift-measure",
        CaseAction::Close { .. } => "will-close-case",
        _ => return None,
    };
    Some(CommandTitle::new(text).with("number", TitleValue::Text(act.number.to_string())))
}

/// `all` has the domains of the case.
fn measure(order: &MeasureOrder, all: &[String]) -> CommandTitle {
    let title = match &order.measure {
        Measure::Transfer { registrar: Some(to), .. } => transfer(to),
        Measure::Transfer { registrant, .. } => CommandTitle::new("will-transfer")
            .with("to", TitleValue::Text(registrant.clone().unwrap_or_default())),
        Measure::Refer { .. } => CommandTitle::new("will-refer"),
        Measure::Hold => CommandTitle::new("act-hold-title"),
        Measure::Lock => CommandTitle::new("act-lock-title"),
        Measure::Redirect { .. } => CommandTitle::new("will-change-servers"),
        Measure::Delete => CommandTitle::new("act-delete-title"),
    };
    match if order.names.is_empty() { all } else { order.names.as_slice() } {
        [only] => title.with("name", domain(only)),
        names => title.with("name", TitleValue::DomainCount(names.len() as u64)),
    }
}
