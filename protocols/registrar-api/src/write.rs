//! Carries out the one command of a request: once for each `Idempotency-Key`, only on the revision of `If-Match`, or as
//! a dry run.
//!
//! The rules check key and revision again when the command is applied. If either fails there, the next attempt here reads
//! a state that shows why.

use crate::{
    call::Call,
    entity_tag::{EntityTag, IF_MATCH, IF_NONE_MATCH},
    problem::Problem,
    request::{IDEMPOTENCY_KEY, header},
    resources,
    route::{Answer, Success},
    values::{Cost, Receipt},
};
use epp::command::write::skips_dry_run;
use registry::{
    Command, Freshness, ObjectKind, Outcome, RegistrarId, Reply, SvTrid,
    auth::RequestCredential,
    contact::{self, IdentityCheck},
    crypto::seal::Keys,
    domain::{self, TransferStatus},
    engine::{
        apply,
        conditional::{Conditional, Revision},
        idempotency_key::IdempotencyKey,
        journal::JournalKey,
    },
    host, view,
};
use std::sync::atomic::Ordering;
use storage::View;

/// How often an update is built again because others keep changing its object.
const ATTEMPTS_MAX: usize = 32;

/// Builds the command from a state. `None`: the object is already as requested.
type Build<'b> = &'b mut (dyn FnMut(&View) -> Result<Option<Command>, Problem> + Send);

/// An idempotency key with the request that it stands for.
pub(crate) struct RequestKey {
    key: IdempotencyKey,
    request: Vec<u8>,
}

impl RequestKey {
    pub fn new(keys: &Keys, key: &str, request: Vec<u8>) -> Result<RequestKey, Problem> {
        Ok(RequestKey { key: IdempotencyKey::new(keys, key, &request)?, request })
    }
}

/// A write that has succeeded, now or earlier under the same key.
pub(crate) struct Done {
    pub reply: Reply,
    /// It includes the write.
    pub view: View,
    pub is_replay: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Basis {
    /// The command hardly depends on the state, so this node's own is tried first.
    Local,
    Latest,
    /// The command is a difference to its object, and fits only that revision.
    Revision,
}

impl Call {
    /// Carries out a command. A dry run ends the handler here with an error, which [`Call::or_receipt`] replaces.
    pub async fn write(
        &self,
        build: impl FnOnce(&View) -> Result<Command, Problem> + Send,
    ) -> Result<Done, Problem> {
        let mut build = Some(build);
        self.run(Basis::Latest, &mut |view: &View| {
            build.take().ok_or_else(Problem::superseded)?(view).map(Some)
        })
        .await
    }

    /// Like [`Call::write`] for a new object. It saves a round trip to the leader.
    pub async fn create(
        &self,
        mut build: impl FnMut(&View) -> Result<Command, Problem> + Send,
    ) -> Result<Done, Problem> {
        self.run(Basis::Local, &mut |view: &View| build(view).map(Some)).await
    }

    /// Like [`Call::write`] for a change that is computed from the object in the path.
    pub async fn update(
        &self,
        mut build: impl FnMut(&View) -> Result<Option<Command>, Problem> + Send,
    ) -> Result<Done, Problem> {
        self.run(Basis::Revision, &mut build).await
    }

    async fn run(&self, basis: Basis, build: Build<'_>) -> Result<Done, Problem> {
        let backend = &self.services().backend;
        for attempt in 0..ATTEMPTS_MAX {
            let is_local = attempt == 0 && basis == Basis::Local && !self.is_dry_run;
            let view = if is_local { backend.view(Freshness::Local).await? } else { self.view().await? };

            // This comes first: the earlier request may have used up the authInfo, or changed the revision.
            match self.earlier_reply(&view) {
                Ok(None) => {}
                _ if is_local => continue,
                Ok(Some(reply)) => {
                    return Ok(Done { reply: self.note_success(reply)?, view, is_replay: true });
                }
                Err(problem) => return Err(problem),
            }

            let revision = self.expected_revision(&view, basis)?;
            let mut command = match build(&view) {
                Ok(Some(command)) => command,
                Ok(None) => return Ok(Done { reply: self.note_success(Reply::Ok)?, view, is_replay: false }),
                Err(_) if is_local => continue,
                Err(problem) => return Err(problem),
            };
            if IdentityCheck::is_needed(&view, &command)? {
                if is_local {
                    continue;
                }
                IdentityCheck::attach(&view, &self.services().keys, &mut command)?;
            }
            let svtrid = self.activity.lock().svtrid;
            let credential_change = self.connection.credential_change(&self.caller, &command, svtrid);
            let command = Command::Conditional(Box::new(Conditional {
                command: Box::new(command),
                key: self.key.as_ref().map(|key| key.key),
                revision: revision.filter(|_| !self.is_dry_run),
                creates_hosts: true,
                bulk: None,
                record_version: None,
            }));

            let outcome = if self.is_dry_run {
                apply::dry_run(&view, &self.actor, &command, backend.now())?.0
            } else {
                self.submit(view, command, svtrid).await?
            };
            match outcome {
                Outcome::Done(reply) => {
                    // A dry run ends here.
                    let reply = self.note_success(reply)?;
                    if let Some(event) = credential_change {
                        event.record();
                    }
                    let view = backend.view(Freshness::After(svtrid)).await?;
                    return Ok(Done { reply, view, is_replay: false });
                }
                Outcome::Refused(refusal) => return Err(refusal.into()),
                Outcome::Superseded => self.activity.lock().svtrid = self.services().svtrids.next(),
                Outcome::Expired => {
                    return Err(Problem::new(
                        2400,
                        "unavailable",
                        "the request was not carried out in time; try again",
                    ));
                }
                Outcome::Internal => return Err(Problem::internal(&format!("the rule of {svtrid} failed"))),
            }
        }
        Err(Problem::superseded())
    }

    fn earlier_reply(&self, view: &View) -> Result<Option<Reply>, Problem> {
        let Some(RequestKey { key, request }) = &self.key else { return Ok(None) };
        let Some(earlier) = key.earlier_use(view, self.registrar)? else { return Ok(None) };
        if !earlier.is_for(&self.services().keys, request)? {
            let detail =
                "this Idempotency-Key was used for another request in the last 24 hours; use a new key";
            return Err(Problem::new(2002, "idempotency_key_reused", detail).at(IDEMPOTENCY_KEY));
        }
        let Some(Outcome::Done(reply)) = view::journal_row(view, earlier.row)?.map(|row| row.outcome) else {
            return Err(Problem::internal(&"an idempotency key leads to no successful command"));
        };
        self.activity.lock().is_replay = true;
        Ok(Some(reply))
    }

    /// Evaluates the request's preconditions (RFC 9110 section 13.1), and returns the revision that the command must find.
    fn expected_revision(&self, view: &View, basis: Basis) -> Result<Option<Revision>, Problem> {
        let kind = self.route.object_kind();
        let wanted = header(&self.headers, IF_MATCH)?.filter(|tags| tags.trim() != "*");
        let unwanted = header(&self.headers, IF_NONE_MATCH)?.filter(|_| kind.is_some());
        let has_condition = wanted.is_some() || unwanted.is_some();
        if !has_condition && basis != Basis::Revision {
            return Ok(None);
        }
        let Some(kind) = kind else {
            return Err(Problem::invalid(IF_MATCH, "only an existing domain, host or contact has an ETag"));
        };

        let (row, sponsor) = self.row_and_sponsor(view, kind)?;
        if has_condition {
            // What another registrar has seen depends on the authInfo that it sent then, so only its revision is compared.
            let shown =
                if sponsor == self.registrar { resources::entity_tag(self, view, kind)? } else { None };
            let current = shown.unwrap_or_else(|| EntityTag::of_revision(row));
            let failed = |header: &str, reason: &str| {
                let detail = format!("{} {reason}", self.object);
                Problem::new(2002, "precondition_failed", detail).at(header).with_status(412)
            };
            if wanted.is_some_and(|tags| !current.matches(tags)) {
                return Err(failed(
                    IF_MATCH,
                    "has another ETag; get it again, and send its ETag with the quotes",
                ));
            }
            if unwanted.is_some_and(|tags| current.is_known(tags)) {
                return Err(failed(IF_NONE_MATCH, "has an ETag that If-None-Match excludes"));
            }
        }
        Ok(Some(Revision::new(view, kind, &self.object, row)?))
    }

    fn row_and_sponsor(&self, view: &View, kind: ObjectKind) -> Result<(JournalKey, RegistrarId), Problem> {
        Ok(match kind {
            ObjectKind::Domain => {
                let (_, found, _) = domain::info::find(view, &self.actor, &self.object)?;
                (found.row, found.sponsor)
            }
            ObjectKind::Host => {
                let found = host::info::info(view, &self.object)?.host;
                (found.row, found.sponsor)
            }
            _ => {
                let (_, found, _) = contact::info::find(view, &self.actor, &self.object)?;
                (found.row, found.sponsor)
            }
        })
    }

    /// Like an EPP session, a connection whose writes keep succeeding skips the early check of its creates.
    async fn submit(&self, view: View, command: Command, svtrid: SvTrid) -> Result<Outcome, Problem> {
        let backend = &self.services().backend;
        let writes_done = &self.connection.writes_done;
        let is_direct = skips_dry_run(&view, self.cache(), &command, writes_done.load(Ordering::Relaxed));
        drop(view);

        let credential = Some(RequestCredential::ApiToken { address: self.connection.address });
        let outcome = if is_direct {
            backend.submit_with(command, self.actor.clone(), svtrid, credential).await
        } else {
            backend.execute_with(command, self.actor.clone(), svtrid, credential).await
        };

        if matches!(outcome, Ok(Outcome::Done(_))) {
            writes_done.fetch_add(1, Ordering::Relaxed);
        } else {
            writes_done.store(0, Ordering::Relaxed);
        }
        Ok(outcome?)
    }

    /// Keeps the cost and the status for the response, and returns the rest of the reply.
    fn note_success(&self, reply: Reply) -> Result<Reply, Problem> {
        let (reply, fees) = reply.split_fees();
        let mut activity = self.activity.lock();
        activity.cost = Some(fees.as_ref().map(Cost::new).unwrap_or_default());
        if self.is_dry_run {
            return Err(Problem::not_found("a dry run has no object to show"));
        }
        activity.status = status_of(&reply);
        Ok(reply)
    }

    /// What the write of this request cost.
    pub fn cost(&self) -> Cost {
        self.activity.lock().cost.clone().unwrap_or_default()
    }

    pub fn receipt(&self) -> Success<Receipt> {
        Success::ok(Receipt { dry_run: self.is_dry_run, cost: self.cost() })
    }

    /// A write that has succeeded is reported so, even if its object is gone, has another sponsor, or can't be read now.
    pub fn or_receipt(&self, answer: Answer<Vec<u8>>) -> Answer<Vec<u8>> {
        let has_succeeded = self.activity.lock().cost.is_some();
        let has_no_object = match &answer {
            Ok(success) => success.sponsor.is_some_and(|sponsor| sponsor != self.registrar),
            Err(problem) => matches!(problem.status, 403 | 404 | 503),
        };
        if has_succeeded && has_no_object { self.receipt().encode() } else { answer }
    }
}

fn status_of(reply: &Reply) -> u16 {
    match reply {
        Reply::DomainCreated { .. } | Reply::HostCreated { .. } | Reply::ContactCreated { .. } => 201,
        Reply::DomainCreatePending { .. }
        | Reply::DomainDeleted { pending: true }
        | Reply::ContactUpdatePending => 202,
        Reply::DomainTransferred(transfer) | Reply::ContactTransferred(transfer)
            if transfer.status == TransferStatus::Pending =>
        {
            202
        }
        _ => 200,
    }
}
