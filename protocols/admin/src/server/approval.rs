//! Four-eyes approval: lists the commands that wait for it, and approves or rejects them.

use super::{
    Context, Handle, NodeControl,
    policy::{self, format_amounts},
    scan,
};
use crate::wire::{
    ApiError, ApprovalDetails, ApprovalView, DateTime, GrantApproval, ListApprovals, ObjectChange, Receipt,
    RejectApproval, ShowApproval,
};
use registry::{
    Actor, Backend, Command, Outcome, Timestamp,
    audit::history::{field_text, preview_command},
    auth::{approval, approval::Approval},
    billing::Discount,
    registrar,
};
use storage::{StorageError, View};

/// How many approvals a list has at most.
const LIST_MAX: usize = 200;

impl<B: Backend, C: NodeControl> Handle<B, C> for ListApprovals {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<ApprovalView>, ApiError> {
        let (view, at) = (context.view().await?, context.services().backend.now());
        let mut approvals = approval::newest(&view, None, LIST_MAX)?;
        approvals.retain(|(_, pending)| self.all || pending.is_pending(at));
        let views = approvals.into_iter().map(|(number, pending)| to_view(&view, number, pending, at));
        Ok(views.collect::<Result<_, _>>()?)
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ShowApproval {
    async fn handle(self, context: &Context<B, C>) -> Result<ApprovalDetails, ApiError> {
        let (number, at) = (self.number, context.services().backend.now());
        scan(context.view().await?, move |view| {
            let pending = approval::by_number(view, number)?;
            let is_open = pending.is_pending(at);
            let mut effects = Vec::from_iter(pending.planned.as_deref().and_then(describe_effect));
            let planned = pending.planned.as_deref().filter(|_| is_open);
            let described = planned.map(|command| policy::describe(view, command, at)).transpose()?;
            let policy::PolicyDescription { changes: policy, warnings } = described.unwrap_or_default();
            let approval = to_view(view, number, pending, at)?;
            if !is_open {
                return Ok(ApprovalDetails {
                    approval,
                    objects: Vec::new(),
                    policy,
                    thoughts: warnings,
                    effects: Vec::new(),
                    obstacle: None,
                });
            }
            let grant = Command::ApprovalGrant(approval::ApprovalGrant { number });
            let preview = preview_command(view, &Actor::System, &grant, at)?;
            for entry in &preview.entries {
                let handle = registrar::handle_of(view, entry.registrar)?;
                effects.push(format!("book {} for {handle} ({})", entry.money, entry.kind.as_str()));
            }
            let obstacle = match preview.outcome {
                Outcome::Refused(refusal) => Some(refusal.to_string()),
                _ => None,
            };
            let objects = preview.objects.into_iter().map(|touched| ObjectChange {
                object: touched.name,
                changes: touched.changes.into_iter().map(Into::into).collect(),
            });
            Ok(ApprovalDetails {
                approval,
                objects: objects.collect(),
                policy,
                thoughts: warnings,
                effects,
                obstacle,
            })
        })
        .await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for GrantApproval {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let grant = approval::ApprovalGrant { number: self.number };
        let (svtrid, _) = context.write(Command::ApprovalGrant(grant)).await?;
        Ok(Receipt { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for RejectApproval {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let refuse = Command::ApprovalReject(approval::ApprovalReject { number: self.number });
        let (svtrid, _) = context.with_reason(&self.reason)?.write(refuse).await?;
        Ok(Receipt { svtrid: svtrid.to_string() })
    }
}

/// What a command does that neither an object nor an entry shows.
fn describe_effect(command: &Command) -> Option<String> {
    Some(match command {
        Command::SellerSet(set) => {
            format!("let one person book up to {} alone", format_amounts(&set.seller.approval_threshold.0))
        }
        Command::CommandWithTerms(bid) if bid.terms.waives_fee => "charge nothing".into(),
        Command::TokenCreate(create) => {
            let price = match &create.terms.discount {
                None => "the usual price".into(),
                Some(Discount::Percent(percent)) => format!("{percent} % off"),
                Some(Discount::Price(prices)) => format_amounts(prices),
            };
            let names = match create.terms.labels.is_empty() {
                true => format!("class {}", create.terms.classes.join(", ")),
                false => create.terms.labels.join(", "),
            };
            format!("make a token for {names} at {price}; uses: {}", create.uses)
        }
        Command::RequesterOpen(open) => {
            format!("let {} ask for data as {}", open.organisation, open.kind.as_str())
        }
        Command::RegistrarMoveAll(all) => format!("move all objects of {} to {}", all.from, all.to),
        Command::RevokeAttestations(distrust) => format!("void its proofs since {}", distrust.since),
        _ => return None,
    })
}

fn to_view(view: &View, number: u64, pending: Approval, at: Timestamp) -> Result<ApprovalView, StorageError> {
    let (by, reason) = field_text::actor(view, &pending.author)?;
    let state = match &pending.decision {
        Some(decision) if decision.is_approved => "approved",
        Some(_) => "refused",
        None if pending.is_pending(at) => "waiting",
        None => "over",
    };
    let decided_by =
        pending.decision.as_ref().map(|decision| field_text::actor(view, &decision.by)).transpose()?;
    Ok(ApprovalView {
        number,
        verb: pending.command_name,
        object: pending.object,
        by,
        reason,
        requested: DateTime(pending.requested),
        until: DateTime(pending.until),
        state: state.to_owned(),
        decided_by: decided_by.map(|(name, _)| name),
        decided: pending.decision.map(|decision| DateTime(decision.at)),
    })
}
