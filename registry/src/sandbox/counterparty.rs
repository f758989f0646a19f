//! The counterparty: the registrar that the sandbox plays in transfers. It uses the ordinary rules, but every TLD
//! admits it, and it pays nothing.

use super::{SandboxError, parties};
use crate::{
    Actor, CommandKind, DAY_MS, DomainName, Outcome, RegistrarId, Reply, RuleError, billing,
    contact::{ContactCreate, ContactData, Phone, PostalInfo, PostalInfoType, PreparedContact},
    crypto::seal::{Keys, NONCE_BYTES, SealError},
    domain::{
        self, CreateOptions, Domain, DomainCreate, DomainDecide, DomainTransfer, NameServers, SecDns,
        TransferOp,
        check::{RegistrableName, parse_registrable},
    },
    engine::{
        apply::{Attempt, attempt},
        journal::{JournalWriter, TaskRun},
        rule::{Rule, RuleContext},
        scheduler::{self, OverdueResult},
    },
    repository::Repository,
    types::authinfo::{AuthInfoStrength, AuthProof, NewAuthInfo, SALT_LEN},
    verification::RegistrantKind,
};
use data_encoding::HEXLOWER;
use serde::{Deserialize, Serialize};
use std::array;
use storage::{StorageError, Tx};

/// The clID of the counterparty.
pub const COUNTERPARTY: &str = "sandbox";
/// The authInfo of every domain that the counterparty offers.
pub const OFFER_AUTHINFO: &str = "Sandbox-Offer-1";

/// Makes the counterparty register a free name, which can be transferred at once.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SandboxOffer {
    pub name: String,
    authinfo: NewAuthInfo,
    /// Created only if the TLD needs contacts. It then has all roles.
    contact: ContactCreate,
}

impl SandboxOffer {
    /// # Errors
    /// This node has no keys.
    pub fn new(
        keys: &Keys,
        repository: &Repository,
        name: String,
        random: [u8; 32],
    ) -> Result<SandboxOffer, SealError> {
        let salt = array::from_fn(|n| random[n]);
        let nonce = array::from_fn(|n| random[SALT_LEN + n]);
        let handle = format!("{COUNTERPARTY}-{}", HEXLOWER.encode(&random[SALT_LEN + NONCE_BYTES..]));

        let data = PreparedContact::new(keys, repository, &handle, nonce, &contact_data())?;
        let contact = ContactCreate::new(handle, data, NewAuthInfo::for_import(keys, salt, "")?);

        // The value is public, so it must pass whatever strength a TLD asks for.
        let hashed = NewAuthInfo::for_import(keys, salt, OFFER_AUTHINFO)?;
        let authinfo = NewAuthInfo { strength: AuthInfoStrength::Rfc9154, ..hashed };
        Ok(SandboxOffer { name, authinfo, contact })
    }
}

fn contact_data() -> ContactData {
    ContactData {
        postal: vec![PostalInfo {
            kind: PostalInfoType::Int,
            name: "Sandbox Customer".into(),
            org: None,
            street: vec!["1 Example Street".into()],
            city: "Exampleton".into(),
            state: None,
            postal_code: Some("1234 AB".into()),
            country: "NL".into(),
        }],
        voice: Some(Phone { number: "+1.2025550100".into(), extension: None }),
        fax: None,
        email: "customer@sandbox.example".into(),
        disclose: None,
        kind: RegistrantKind::default(),
        identity: None,
    }
}

impl Rule for SandboxOffer {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [self.authinfo.epoch(), Some(self.contact.data.sealed.epoch)]
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let counterparty = parties(ctx)?.counterparty;
        let actor = Actor::Registrar(counterparty);
        let RegistrableName { name, tld, .. } = parse_registrable(ctx, &self.name)?;

        let roles = tld.policy.required_contacts(ctx, counterparty)?;
        if roles.is_some() {
            ctx.on_behalf_of(&actor, |ctx| self.contact.apply(ctx))?;
        }
        let handle = &self.contact.handle;
        let create = DomainCreate {
            name: self.name.clone(),
            period: None,
            name_servers: NameServers::Objects(Vec::new()),
            registrant: roles.map(|_| handle.clone()),
            contacts: roles.into_iter().flatten().map(|role| (*role, handle.clone())).collect(),
            authinfo: self.authinfo,
            secdns: SecDns::default(),
            sponsor: None,
            options: CreateOptions::default(),
        };
        if let Reply::DomainCreatePending { .. } = ctx.on_behalf_of(&actor, |ctx| create.apply(ctx))? {
            let approve = DomainDecide { name: self.name.clone(), approve: true, id: None };
            ctx.on_behalf_of(&Actor::System, |ctx| approve.apply(ctx))?;
        }

        // The lock of new domains is shorter than a year, so no task becomes due.
        let lock_ms = i64::from(tld.policy.lock_after_create_days) * DAY_MS;
        if let Some(old) = domain::by_name(ctx, &name)?.filter(|_| lock_ms > 0) {
            let mut new = Domain { authinfo: old.authinfo, ..old.aged(lock_ms) };
            domain::write(ctx, &name, Some(&old), Some(&mut new))?;
        }
        Ok(Reply::Ok)
    }
}

/// Makes the counterparty request the transfer of one of the caller's domains, with the authInfo that the domain has.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SandboxRequest {
    pub name: String,
}

impl Rule for SandboxRequest {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let counterparty = parties(ctx)?.counterparty;
        let (_, domain) = domain::load_sponsored(ctx, &self.name)?;
        let authinfo = domain.unrevoked_authinfo(ctx)?.filter(|authinfo| authinfo.is_valid_at(ctx.at));
        let proof = AuthProof::Matches(authinfo.ok_or(SandboxError::AuthInfoUnset)?);

        let request =
            DomainTransfer { name: self.name.clone(), op: TransferOp::Request, period: None, proof };
        ctx.on_behalf_of(&Actor::Registrar(counterparty), |ctx| apply_and_post(ctx, &request))
    }
}

/// The other registrar of a transfer is charged or refunded as usual.
fn apply_and_post(ctx: &mut RuleContext<'_>, rule: &dyn Rule) -> Result<Reply, RuleError> {
    let reply = rule.apply(ctx)?;
    billing::post_task_charges(ctx)?;
    Ok(reply)
}

/// Whether the label asks for an approval or a rejection. `None`: for silence.
fn is_approved(name: &DomainName) -> Option<bool> {
    match name.label().split_once('-')?.0 {
        "approve" => Some(true),
        "reject" => Some(false),
        _ => None,
    }
}

/// Answers a pending transfer of one of the counterparty's domains.
pub(super) fn answer_transfer(
    tx: &mut Tx,
    writer: &mut JournalWriter,
    counterparty: RegistrarId,
    name: &DomainName,
) -> Result<(), StorageError> {
    let Some(approve) = is_approved(name) else { return Ok(()) };
    let op = if approve { TransferOp::Approve } else { TransferOp::Reject };
    let answer = DomainTransfer { name: name.to_string(), op, period: None, proof: AuthProof::Missing };
    run_as(tx, writer, Actor::Registrar(counterparty), CommandKind::DomainTransfer, &answer)
}

/// Decides a pending create by the same labels, so that a registrar need not wait for staff.
pub(super) fn decide_create(
    tx: &mut Tx,
    writer: &mut JournalWriter,
    name: &DomainName,
) -> Result<(), StorageError> {
    let Some(approve) = is_approved(name) else { return Ok(()) };
    run_as(
        tx,
        writer,
        Actor::System,
        CommandKind::DomainDecide,
        &DomainDecide { name: name.to_string(), approve, id: None },
    )
}

/// Runs a rule with a journal row of its own. If it refuses, there was nothing for `by` to answer.
fn run_as(
    tx: &mut Tx,
    writer: &mut JournalWriter,
    by: Actor,
    kind: CommandKind,
    rule: &dyn Rule,
) -> Result<(), StorageError> {
    let command = kind.name();
    let at = writer.at();
    let mut budget = scheduler::OVERDUE_MAX;
    for _ in 0..scheduler::OVERDUE_MAX {
        match attempt(tx, &by, at, writer, None, |ctx| apply_and_post(ctx, rule))? {
            Attempt::Done(reply, events) => {
                let outcome = Outcome::Done(reply);
                return writer.write_task_of(
                    tx,
                    by,
                    TaskRun { command, object: rule.object(), at, outcome, events },
                );
            }
            Attempt::Overdue(object) => {
                if scheduler::run_overdue(tx, writer, object, at, &mut budget)? != OverdueResult::Done {
                    break;
                }
            }
            Attempt::Defect(cause) => {
                writer.report_defect(tx, command, &rule.object(), cause);
                break;
            }
            Attempt::Refused(_) | Attempt::Superseded => break,
        }
    }
    Ok(())
}
