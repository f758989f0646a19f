//! When a command needs a fresh second factor, so that a stolen cookie is not enough for it. Each row of the table of
//! commands names one of these functions. A command that is critical or waits for approval needs one anyway.

use crate::{
    cases::{CaseAction, DomainCaseAct, DomainCaseOpen, MeasureKind, MeasureOrder},
    engine::conditional::Conditional,
    registry_lock::{LockAction, NewLockChange, RegistryLockAct},
};

pub(super) fn never<C>(_: &C) -> bool {
    false
}

/// It grants rights, redirects payments, erases data or changes a portfolio.
pub(super) fn always<C>(_: &C) -> bool {
    true
}

pub(super) fn conditional(conditional: &Conditional) -> bool {
    conditional.command.needs_step_up()
}

pub(super) fn new_case(open: &DomainCaseOpen) -> bool {
    open.measure.as_ref().is_some_and(is_redirect)
}

pub(super) fn case_action(act: &DomainCaseAct) -> bool {
    matches!(&act.action, CaseAction::Measure(order) if is_redirect(order))
}

/// Unlike a hold, it lets somebody get certificates and mail, which nobody can take back.
fn is_redirect(order: &MeasureOrder) -> bool {
    order.measure.kind() == MeasureKind::Redirect
}

/// The address of a lock contact is a credential.
pub(super) fn lock_action(act: &RegistryLockAct) -> bool {
    matches!(act.action, LockAction::Request(NewLockChange::Lock(_) | NewLockChange::Contacts(_)))
}
