//! Lists the commands that wait for a second person, and carries out that person's decisions.

use super::{
    Context, Control, Handle,
    policy::{self, amounts},
    scan,
};
use crate::wire::{
    ApprovalGrant, ApprovalList, ApprovalPlan, ApprovalRefuse, ApprovalShow, ApprovalView, Failure, Instant,
    ObjectChange, Written,
};
use registry::{
    Actor, Backend, Outcome, Timestamp, Verb,
    approval::{self, Approval},
    history::{foresee, show},
    money::Discount,
    registrar,
};
use storage::{Fault, View};

/// How many plans a list has at most.
const LIST_MAX: usize = 200;

impl<B: Backend, C: Control> Handle<B, C> for ApprovalList {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<ApprovalView>, Failure> {
        let (view, at) = (context.view().await?, context.site().backend.now());
        let mut plans = approval::newest(&view, None, LIST_MAX)?;
        plans.retain(|(_, plan)| self.all || plan.waits(at));
        let views = plans.into_iter().map(|(number, plan)| to_view(&view, number, plan, at));
        Ok(views.collect::<Result<_, _>>()?)
    }
}

impl<B: Backend, C: Control> Handle<B, C> for ApprovalShow {
    async fn handle(self, context: &Context<B, C>) -> Result<ApprovalPlan, Failure> {
        let (number, at) = (self.number, context.site().backend.now());
        scan(context.view().await?, move |view| {
            let plan = approval::by_number(view, number)?;
            let is_open = plan.waits(at);
            let mut effects = Vec::from_iter(plan.planned.as_deref().and_then(effect));
            let planned = plan.planned.as_deref().filter(|_| is_open);
            let described = planned.map(|verb| policy::describe(view, verb, at)).transpose()?;
            let policy::Description { changes: policy, thoughts } = described.unwrap_or_default();
            let approval = to_view(view, number, plan, at)?;
            if !is_open {
                return Ok(ApprovalPlan {
                    approval,
                    objects: Vec::new(),
                    policy,
                    thoughts,
                    effects: Vec::new(),
                    obstacle: None,
                });
            }
            let grant = Verb::ApprovalGrant(approval::ApprovalGrant { number });
            let seen = foresee(view, &Actor::System, &grant, at)?;
            for entry in &seen.entries {
                let handle = registrar::handle_of(view, entry.registrar)?;
                effects.push(format!("book {} for {handle} ({})", entry.money, entry.kind.word()));
            }
            let obstacle = match seen.outcome {
                Outcome::Refused(refusal) => Some(refusal.to_string()),
                _ => None,
            };
            let objects = seen.objects.into_iter().map(|touched| ObjectChange {
                object: touched.name,
                changes: touched.changes.into_iter().map(Into::into).collect(),
            });
            Ok(ApprovalPlan { approval, objects: objects.collect(), policy, thoughts, effects, obstacle })
        })
        .await
    }
}

impl<B: Backend, C: Control> Handle<B, C> for ApprovalGrant {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        let grant = approval::ApprovalGrant { number: self.number };
        let (svtrid, _) = context.write(Verb::ApprovalGrant(grant)).await?;
        Ok(Written { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: Control> Handle<B, C> for ApprovalRefuse {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        let refuse = Verb::ApprovalRefuse(approval::ApprovalRefuse { number: self.number });
        let (svtrid, _) = context.because(&self.reason)?.write(refuse).await?;
        Ok(Written { svtrid: svtrid.to_string() })
    }
}

/// What a command does that neither an object nor an entry shows.
fn effect(verb: &Verb) -> Option<String> {
    Some(match verb {
        Verb::SellerSet(set) => format!("let one person book up to {} alone", amounts(&set.seller.alone.0)),
        Verb::Bid(bid) if bid.terms.is_gift => "charge nothing".into(),
        Verb::TokenCreate(create) => {
            let price = match &create.terms.discount {
                None => "the usual price".into(),
                Some(Discount::Percent(percent)) => format!("{percent} % off"),
                Some(Discount::Price(prices)) => amounts(prices),
            };
            let names = match create.terms.labels.is_empty() {
                true => format!("class {}", create.terms.classes.join(", ")),
                false => create.terms.labels.join(", "),
            };
            format!("make a token for {names} at {price}; uses: {}", create.uses)
        }
        Verb::RequesterOpen(open) => {
            format!("let {} ask for data as {}", open.organisation, open.kind.word())
        }
        Verb::RegistrarMoveAll(all) => format!("move all objects of {} to {}", all.from, all.to),
        Verb::RegistrarDistrust(distrust) => format!("void its proofs since {}", distrust.since),
        _ => return None,
    })
}

fn to_view(view: &View, number: u64, plan: Approval, at: Timestamp) -> Result<ApprovalView, Fault> {
    let (by, reason) = show::actor(view, &plan.author)?;
    let state = match &plan.decision {
        Some(decision) if decision.is_approved => "approved",
        Some(_) => "refused",
        None if plan.waits(at) => "waiting",
        None => "over",
    };
    let decided_by = plan.decision.as_ref().map(|decision| show::actor(view, &decision.by)).transpose()?;
    Ok(ApprovalView {
        number,
        verb: plan.verb,
        object: plan.object,
        by,
        reason,
        requested: Instant(plan.requested),
        until: Instant(plan.until),
        state: state.to_owned(),
        decided_by: decided_by.map(|(name, _)| name),
        decided: plan.decision.map(|decision| Instant(decision.at)),
    })
}
