//! Lets every node recognize a form that has changed something, also after a restart.
//!
//! The form's first command gets an svTRID that follows from the form's fingerprint. The registry executes an svTRID once,
//! and the journal keeps it. The API's idempotency keys can't do this, because only registrars have them.

use crate::{page_error::PageError, request_context::RequestContext};
use operations::audit::only_records_a_read;
use registry::{
    Actor, Command, Freshness, Outcome, Reply, SvTrid,
    auth::{
        SessionEnd, api_token,
        sign_in::{self, CredentialEdit, LinkAction},
    },
    crypto::document,
    disclosure, domain,
    engine::journal,
    view,
};
use std::sync::atomic::{AtomicBool, Ordering};
use storage::View;
use tokio::sync::Mutex;

/// The node in a form's svTRID, which must be the same on all nodes. No node has this id.
const NO_NODE: u64 = 0;
/// How many journal rows and events are searched, from the moment at which the form was shown.
const SEARCHED_MAX: usize = 100_000;
/// The registry remembers the outcome of each command that it has executed in this time, so these rows need no search.
/// Therefore a form that was just shown can be sent, however busy the registry is.
const REMEMBERED_MS: i64 = journal::OUTCOME_RETENTION_MS - journal::EXPIRES_MS;

/// The source of the svTRID of a form's first command.
pub struct FormKey {
    /// The svTRID of the first attempt. A refusal uses one up, so further attempts count on from it.
    first: SvTrid,
    /// The log index of the state in which the form was shown.
    shown_index: u64,
    /// It is locked during the search, so that the other commands of a repeat wait for the result.
    is_taken: Mutex<bool>,
    has_repeatable_command: AtomicBool,
}

impl FormKey {
    pub fn new(fingerprint: &[u8], shown_index: u64) -> FormKey {
        let boot = u64::from_be_bytes(fingerprint.first_chunk().copied().unwrap_or_default());
        FormKey {
            first: SvTrid { node: NO_NODE, boot, seq: 0 },
            shown_index,
            is_taken: Mutex::new(false),
            has_repeatable_command: AtomicBool::new(false),
        }
    }

    /// Whether a command has got its svTRID from this key.
    pub fn is_used(&self) -> bool {
        self.is_taken.try_lock().is_ok_and(|is_taken| *is_taken)
    }

    /// Whether the form's handler may run again although the outcome of its first run is unknown.
    pub fn allows_retry(&self) -> bool {
        self.is_used() || self.has_repeatable_command.load(Ordering::Relaxed)
    }

    /// Whether the form is known to have changed something. It needs no leader, because this node's own state has all that
    /// the form's handler has read.
    pub async fn has_taken_effect(&self, ctx: &RequestContext) -> bool {
        matches!(self.search(ctx, Freshness::Local).await, Err(PageError::AlreadySent))
    }

    /// The svTRID of the form's next attempt.
    async fn search(&self, ctx: &RequestContext, freshness: Freshness) -> Result<SvTrid, PageError> {
        let view = ctx.panel.services.backend.view(freshness).await?;
        let FormKey { first, shown_index, .. } = *self;
        let searched_max = ctx.panel.memory.form_search_limit.unwrap_or(SEARCHED_MAX);
        let search = net::blocking(move || next_attempt(&view, first, shown_index, searched_max));
        search.await.map_err(PageError::internal)?
    }
}

/// Whether a command may run again for the same form. A sign-in uses up its second factor, and each collection of disclosed
/// data needs its own record. Messages and a registrant's contacts get a command each, so a form that failed halfway must be
/// able to do the rest. A session can end only once.
fn is_repeatable(command: &Command) -> bool {
    only_records_a_read(command)
        || matches!(
            command,
            Command::SessionBegin(_)
                | Command::SessionStepUp(_)
                | Command::SessionAuthenticate(_)
                | Command::SessionEnd(SessionEnd { token: Some(_), .. })
                | Command::WrongCodeRecord(_)
                | Command::DisclosureCollect(_)
                | Command::PollAck(_)
                | Command::RegistrantResponse(_)
        )
}

/// A command that the registry has answered.
pub struct SentCommand {
    pub svtrid: SvTrid,
    pub outcome: Outcome,
}

/// Sends a command of a request that has no review.
///
/// # Errors
/// - As [`next_svtrid`].
/// - [`PageError::AlreadySent`]: another node was faster with the same form, so the command's secret must not be shown.
/// - [`PageError::SecretUnconfirmed`]: the command was executed, but it can't be read whether with this node's secret.
pub async fn send(ctx: &RequestContext, command: Command, by: Actor) -> Result<SentCommand, PageError> {
    let svtrid = if is_repeatable(&command) {
        if let Some(key) = &ctx.form_key {
            key.has_repeatable_command.store(true, Ordering::Relaxed);
        }
        ctx.panel.services.svtrids.next()
    } else {
        Box::pin(next_svtrid(ctx)).await?
    };
    let outcome = Box::pin(ctx.send(command.clone(), by, svtrid)).await?;

    // If two nodes send a form's command at once, the registry executes one, and gives both its outcome.
    if svtrid.node == NO_NODE
        && let Outcome::Done(reply) = &outcome
    {
        let is_lost = Box::pin(is_secret_lost(ctx, svtrid, &command, reply)).await;
        if is_lost.map_err(|_| PageError::SecretUnconfirmed)? {
            return Err(PageError::AlreadySent);
        }
    }
    Ok(SentCommand { svtrid, outcome })
}

/// The svTRID for the next command of a request that has no review. Only a form's first command gets its key.
///
/// # Errors
/// - [`PageError::AlreadySent`]: the request's form has changed something before.
/// - [`PageError::MaybeSent`]: the search can't tell.
pub async fn next_svtrid(ctx: &RequestContext) -> Result<SvTrid, PageError> {
    let services = &ctx.panel.services;
    let Some(key) = &ctx.form_key else { return Ok(services.svtrids.next()) };
    let mut is_taken = key.is_taken.lock().await;
    if *is_taken {
        return Ok(services.svtrids.next());
    }

    let svtrid = key.search(ctx, Freshness::Linearizable).await?;
    *is_taken = true;
    Ok(svtrid)
}

fn next_attempt(
    view: &View,
    first: SvTrid,
    shown_index: u64,
    searched_max: usize,
) -> Result<SvTrid, PageError> {
    let mut next = first;
    for attempt in view::recent_svtrids(view, first) {
        let attempt = attempt?;
        if matches!(journal::remembered(view, &attempt)?, Some(Outcome::Done(_))) {
            return Err(PageError::AlreadySent);
        }
        next.seq = attempt.seq + 1;
    }

    // The form has no index, or is from a state that a restore has replaced.
    if shown_index > view::log_index(view) {
        return Err(PageError::MaybeSent);
    }

    let remembered_since = view::state_time(view).plus_ms(-REMEMBERED_MS);
    let mut searched = 0;
    for row in view::journal_after(view, shown_index) {
        let row = row?;
        if row.at >= remembered_since {
            break;
        }
        if searched >= searched_max {
            return Err(PageError::MaybeSent);
        }
        searched += 1 + row.events.len();

        // The overdue tasks that a command has run have its svTRID too.
        if row.svtrid.node == first.node && row.svtrid.boot == first.boot && row.due.is_none() {
            if matches!(row.outcome, Outcome::Done(_)) {
                return Err(PageError::AlreadySent);
            }
            next.seq = next.seq.max(row.svtrid.seq + 1);
        }
    }
    Ok(next)
}

/// Whether the state after a command lacks a secret that this node has generated for it. Each command whose page shows such
/// a secret belongs here. For any other, it doesn't matter which node's copy was executed, so nothing is read.
async fn is_secret_lost(
    ctx: &RequestContext,
    svtrid: SvTrid,
    command: &Command,
    reply: &Reply,
) -> Result<bool, PageError> {
    let view = || ctx.panel.services.backend.view(Freshness::After(svtrid));
    Ok(match command {
        Command::WebhookCreate(create) => document::by_id(&view().await?, create.secret.id)?.is_none(),
        Command::WebhookRotate(rotate) => document::by_id(&view().await?, rotate.secret.id)?.is_none(),
        Command::ApiTokenCreate(create) => {
            let Some(registrar) = ctx.registrar() else { return Ok(true) };
            api_token::of_registrar(&view().await?, registrar)?.iter().all(|token| token.hash != create.hash)
        }
        Command::AuthInfoIssue(issue) => {
            let stored = domain::by_name(&view().await?, &issue.name)?.and_then(|domain| domain.authinfo);
            // Each code has a random salt.
            stored.map(|it| it.salt) != issue.authinfo.stored.map(|it| it.salt)
        }
        Command::DisclosureSubmit(submit) => {
            let Reply::Disclosure { number, .. } = reply else { return Ok(true) };
            disclosure::by_number(&view().await?, *number)?.is_none_or(|request| request.code != submit.code)
        }
        Command::CredentialsUpdate(update) => {
            let CredentialEdit::RecoveryCodes(codes) = &update.edit else { return Ok(false) };
            sign_in::load(&view().await?, &update.user)?.recovery_codes != *codes
        }
        Command::UserLinkUse(link) => {
            let LinkAction::AcceptInvitation { recovery_codes, .. } = &link.action else { return Ok(false) };
            sign_in::load(&view().await?, &link.name)?.recovery_codes != *recovery_codes
        }
        _ => false,
    })
}
