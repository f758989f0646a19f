//! Warns a registrant while an expired or deleted domain can still be saved.

use crate::{
    Actor, DomainName, Feature, RuleError, contact,
    domain::{Domain, DomainStage},
    engine::{
        rule::RuleContext,
        scheduler::{self, TaskKind, TaskTarget},
    },
    mail::{self, MailNotice, MailNoticeKind, MailRecipient},
    tld::{self, Policy},
};

/// Call this when a domain enters `stage`.
pub(crate) fn send(
    ctx: &mut RuleContext<'_>,
    name: &DomainName,
    domain: &Domain,
    stage: &DomainStage,
    policy: &Policy,
) -> Result<(), RuleError> {
    let Some(id) = domain.registrant.filter(|_| policy.loss_warnings) else { return Ok(()) };
    let until = match stage {
        DomainStage::OnHold { until } | DomainStage::Redemption { until, .. } => until,
        // An address in the domain itself gets no later mail.
        DomainStage::Expired { until } if Feature::TimelyLossWarnings.is_on(ctx)? => until,
        _ => return Ok(()),
    };
    if *ctx.by == Actor::System && !tld::for_domain(ctx, name)?.is_pause_end(ctx.at) {
        // domains share a mailbox and its quota, so the order matters
        scheduler::ensure_none_before(ctx, TaskKind::Lifecycle, &TaskTarget::Domain(name.clone()))?;
    }

    let registrant = contact::load_linked(ctx, id)?;
    let (mailbox, address) = registrant.hashes.mail_hashes();
    let kind = MailNoticeKind::LossWarning { is_deleted: stage.is_deleted() };
    let notice = MailNotice {
        contact: id,
        name: Some(name.clone()),
        names: 1,
        registrar: Some(domain.sponsor),
        until: Some(*until),
        ..MailNotice::new(MailRecipient::registrant(&registrant), kind)
    };
    mail::send_or_queue(ctx, (mailbox.for_loss_warnings(), address), notice)?;
    Ok(())
}
