//! Tries commands in the user's name on a draft of the state.

use crate::{page_error::PageError, request_context::RequestContext};
pub use operations::dry_run::lacks_only_approval;
use registry::{
    Actor, Command, Outcome, Refusal, SvTrid, Unavailable,
    audit::history::CommandPreview,
    billing::{Decimal, FeeLimit, PurchaseTerms},
    contact::IdentityCheck,
    crypto::seal::Keys,
};
use ring::digest::{SHA256, digest};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, sync::Arc};
use storage::{View, codec};

/// An [`operations::dry_run::DryRun`] of the user who is logged in.
pub struct DryRun {
    draft: operations::dry_run::DryRun,
    keys: Arc<Keys>,
    by: Actor,
}

impl DryRun {
    pub fn new(ctx: &RequestContext, view: &View, reason: &str) -> Result<DryRun, PageError> {
        Ok(DryRun {
            draft: operations::dry_run::DryRun::new(&ctx.panel.services, view),
            keys: ctx.panel.services.keys.clone(),
            by: ctx.current_user()?.user.actor(reason),
        })
    }

    /// The effects of a command, and whether it needs four-eyes approval.
    pub fn run(&mut self, command: &Command) -> Result<(CommandPreview, bool), PageError> {
        Ok(self.draft.run(&self.by, command)?)
    }

    /// Adds what the command must carry: the check of its registrant's identity number, and its fee if it must state one.
    /// The user sees that fee in the review, and pays no more.
    pub fn complete_and_run(&mut self, command: &mut Command) -> Result<(CommandPreview, bool), PageError> {
        IdentityCheck::attach(self.draft.state(), &self.keys, command)?;
        let attempt = self.run(command)?;
        let Outcome::Refused(Refusal::FeeRequired { total, .. }) = &attempt.0.outcome else {
            return Ok(attempt);
        };
        let amount = Decimal::parse(&total.currency.format_amount(total.units)).unwrap_or_default();
        let fee = Some(FeeLimit { amount, currency: Some(total.currency.as_str().into()) });
        *command = command.clone().with_terms(PurchaseTerms { fee, ..PurchaseTerms::default() });
        self.run(command)
    }

    /// An approval holds one command, so a step that needs approval is refused.
    pub fn run_steps(&mut self, steps: &[Step]) -> Result<Vec<CommandPreview>, PageError> {
        steps.iter().map(|step| Ok(self.draft.run_alone(&self.by, &step.command)?)).collect()
    }
}

/// The first refusal among previews.
pub fn first_refusal<'p>(previews: impl IntoIterator<Item = &'p CommandPreview>) -> Option<&'p Refusal> {
    previews.into_iter().find_map(|preview| match &preview.outcome {
        Outcome::Refused(refusal) => Some(refusal),
        _ => None,
    })
}

/// A fingerprint that stays equal until somebody changes one of the records, or the price. It has no balance and no
/// current time, or a busy registrar's review could never be confirmed. The dry run began on `view`.
pub fn fingerprint(view: &View, preview: &CommandPreview) -> Result<[u8; 32], PageError> {
    let records = operations::comparison::Comparison::new(view, preview)?.basis();
    let money: Vec<_> = preview.entries.iter().map(|entry| (entry.registrar, entry.money)).collect();
    let overrides: Vec<_> = preview.overrides.iter().map(ToString::to_string).collect();
    let encoded =
        codec::encode(&(records, &preview.charges, &preview.refunds, money, &preview.reserved, overrides));
    let mut bytes = [0; 32];
    bytes.copy_from_slice(digest(&SHA256, &encoded).as_ref());
    Ok(bytes)
}

/// A free command that accompanies a change, such as the creation of a new domain's contact.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Step {
    pub command: Command,
    pub svtrid: SvTrid,
}

impl Step {
    pub fn all(ctx: &RequestContext, commands: Vec<Command>) -> Vec<Step> {
        commands
            .into_iter()
            .map(|command| Step { command, svtrid: ctx.panel.services.svtrids.next() })
            .collect()
    }
}

/// Removes the steps that an earlier confirmation has executed.
pub fn drop_executed(steps: &mut Vec<Step>, known: &BTreeMap<SvTrid, Outcome>) {
    steps.retain(|step| !matches!(known.get(&step.svtrid), Some(Outcome::Done(_))));
}

/// Executes steps in their order, up to the first that fails. Returns its outcome.
pub async fn execute_steps(
    ctx: &RequestContext,
    by: &Actor,
    steps: &[Step],
) -> Result<Option<Outcome>, Unavailable> {
    for Step { command, svtrid } in steps {
        match ctx.send(command.clone(), by.clone(), *svtrid).await? {
            Outcome::Done(_) => {}
            failed => return Ok(Some(failed)),
        }
    }
    Ok(None)
}
