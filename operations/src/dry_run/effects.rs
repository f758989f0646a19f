//! What a command does beyond the fields that its [`crate::comparison::Comparison`] has. Its author and its approver read
//! this, in the panel and in the CLI.
//!
//! [`Effect`] has two renderers: `Display` for the API, and the panel's translated one. Both take each effect apart
//! without `..`, so the compiler reports a detail that one of them doesn't show.

use super::caveats::{self, Caveat};
use crate::{
    ApiError, Context,
    cases::CaseEffect,
    context::scan,
    tld::{PolicyChange, policy::plan},
};
use registry::{
    Command, Timestamp,
    auth::Permission,
    billing::{LedgerEntry, LedgerEntryKind, Money},
    disclosure, registrar,
    tld::RequesterKind,
    types::dnssec::hex,
    verification::{CaseDecision, Claims},
};
use std::fmt::{self, Display, Formatter};
use storage::View;

/// Everything about a command that the differences of its objects don't show.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CommandDetails {
    pub effects: Vec<Effect>,
    /// What changes in a TLD's policy and lists.
    pub policy: Vec<PolicyChange>,
    /// Consequences of the policy change that are easy to miss.
    pub warnings: Vec<String>,
    pub caveats: Vec<Caveat>,
}

/// One thing that a command does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// A ledger entry. `money` is the change of the registrar's balance.
    Post {
        registrar: String,
        money: Money,
        kind: LedgerEntryKind,
    },
    Case(CaseEffect),
    WaiveFee,
    /// A pending create is approved or rejected. `registrant` is the applicant's handle.
    DecideCreate {
        roid: String,
        registrar: String,
        registrant: Option<String>,
    },
    SetExpiryExemption {
        name: String,
        is_exempt: bool,
    },
    Billing(crate::billing::BillingEffect),
    /// An account for disclosure requests is opened, or gets a new token.
    AdmitRequester {
        organisation: String,
        kind: RequesterKind,
    },
    /// The contact of a new requester's account. Only users who may approve the account see it.
    RequesterContact {
        name: String,
        email: String,
    },
    MoveAllObjects {
        from: String,
        to: String,
    },
    RevokeAttestations {
        since: Timestamp,
    },
    OpenCase {
        level: String,
    },
    ReviewClaims {
        verified: Claims,
        failed: Claims,
        insufficient: Claims,
    },
    /// `tld`: `None` for the cases in all TLDs.
    DecideCase {
        decision: CaseDecision,
        tld: Option<String>,
    },
    /// A link goes to a user's new address.
    UserEmail {
        user: String,
        email: String,
    },
    /// A user is invited. If `is_reset`, an existing one loses password and second factors.
    Invite {
        user: String,
        is_reset: bool,
    },
    /// Personal data is erased for good.
    Erase {
        contacts: usize,
        versions: usize,
    },
    /// `source` is the digest of the data.
    BeginImport {
        tlds: Vec<String>,
        source: [u8; 32],
    },
    RemoveNode {
        id: u64,
        role: String,
    },
    BulkJob(Box<crate::bulk::BulkReview>),
    /// Withheld removals are published. `source` is a clID, `staff` or `system`.
    ReleaseRemovals {
        source: String,
        names: u64,
    },
}

impl Effect {
    /// Whether it shows something that is stored only sealed. What keeps its text must leave it out.
    pub(crate) fn has_personal_data(&self) -> bool {
        matches!(
            self,
            Effect::RequesterContact { .. }
                | Effect::UserEmail { .. }
                | Effect::Case(
                    CaseEffect::LockContacts { .. } | CaseEffect::EraseFile { .. } | CaseEffect::Grounds(_)
                )
        )
    }
}

impl CommandDetails {
    /// Describes a command on `view`. `entries` are the ledger entries of its dry run.
    ///
    /// A change of a policy may scan all domains of the TLD, so this runs on a blocking thread.
    pub async fn new(
        context: &Context,
        view: View,
        command: Command,
        entries: Vec<LedgerEntry>,
    ) -> Result<CommandDetails, ApiError> {
        let context = context.clone();
        scan(view, move |view| CommandDetails::blocking(&context, view, &command, entries)).await
    }

    /// For the command of a stored request, which is no duplicate of itself.
    #[must_use]
    pub fn of_request(mut self, number: u64) -> CommandDetails {
        self.caveats.retain(|caveat| *caveat != Caveat::EqualRequest(number));
        self
    }

    /// Like [`CommandDetails::new`], for a caller that is on a blocking thread.
    pub fn blocking(
        context: &Context,
        view: &View,
        command: &Command,
        entries: Vec<LedgerEntry>,
    ) -> Result<CommandDetails, ApiError> {
        let mut effects = effects(context, view, command)?;
        for LedgerEntry { registrar, money, kind, .. } in entries {
            effects.push(Effect::Post { registrar: registrar::handle_of(view, registrar)?, money, kind });
        }
        let description = plan::describe(context, view, command)?;
        let mut caveats = caveats::find(view, command)?;
        if context.actor().is_operator() {
            caveats.extend(caveats::reach(view, command)?);
        }
        caveats.extend(description.caveats);
        if let [Effect::BulkJob(review)] = effects.as_slice() {
            caveats.extend_from_slice(&review.caveats);
        }
        Ok(CommandDetails { effects, policy: description.changes, warnings: description.warnings, caveats })
    }
}

fn effects(context: &Context, view: &View, command: &Command) -> Result<Vec<Effect>, ApiError> {
    let billing = crate::billing::billing_effects(view, command)?;
    if !billing.is_empty() {
        return Ok(billing.into_iter().map(Effect::Billing).collect());
    }

    let effect = match command.clone() {
        Command::CommandWithTerms(order) if order.terms.waives_fee => Effect::WaiveFee,
        Command::DomainDecide(it) => return crate::domain::pending_creates::applicant(view, &it),
        Command::DomainExempt(it) => Effect::SetExpiryExemption { name: it.name, is_exempt: it.is_exempt },
        Command::RequesterOpen(open) => {
            let contact = requester_contact(context, view, &open);
            let admit = Effect::AdmitRequester { organisation: open.organisation, kind: open.kind };
            return Ok([admit].into_iter().chain(contact).collect());
        }
        Command::RequesterToken(token) => match disclosure::find_account(view, &token.name)? {
            Some(account) => {
                Effect::AdmitRequester { organisation: account.organisation, kind: account.kind }
            }
            None => return Ok(Vec::new()),
        },
        Command::DomainCaseOpen(_)
        | Command::DomainCaseAct(_)
        | Command::DomainCasesClose(_)
        | Command::DomainCasesMerge(_)
        | Command::AttachmentErase(_)
        | Command::RegistryLockAct(_) => {
            return Ok(crate::cases::case_effects(context, view, command)?
                .into_iter()
                .map(Effect::Case)
                .collect());
        }
        Command::RegistrarMoveAll(all) => Effect::MoveAllObjects { from: all.from, to: all.to },
        Command::RevokeAttestations(revoke) => Effect::RevokeAttestations { since: revoke.since },
        Command::CaseOpen(open) => Effect::OpenCase { level: open.level },
        Command::VerificationReview(review) => Effect::ReviewClaims {
            verified: review.verified,
            failed: review.failed,
            insufficient: review.insufficient,
        },
        Command::CaseDecide(decide) => Effect::DecideCase { decision: decide.decision, tld: decide.tld },
        Command::UserEmailSet(set) => {
            return Ok(Vec::from_iter(
                set.email.iter().map(|it| user_email(context, view, set.name.clone(), it)),
            ));
        }
        Command::RegistrarAccredit(it) => {
            return effects(context, view, &Command::UserInvite(Box::new(it.user)));
        }
        Command::RegistrarOnboard(it) => {
            return effects(context, view, &Command::UserInvite(Box::new(it.user)));
        }
        Command::UserInvite(it) => {
            // Without a new address, the link goes to the one that the user has.
            let stored = registry::auth::sign_in::load(view, &it.name)?;
            let email = it.email.as_ref().or(stored.email.as_ref()).or(stored.unconfirmed_email());
            let email = email.map(|email| user_email(context, view, it.name.clone(), email));
            return Ok([Effect::Invite { user: it.name, is_reset: it.add.is_none() }]
                .into_iter()
                .chain(email)
                .collect());
        }
        Command::SubjectErase(it) => {
            Effect::Erase { contacts: it.contacts.len(), versions: it.versions.len() }
        }
        Command::ImportBegin(begin) => Effect::BeginImport { tlds: begin.tlds, source: begin.source },
        Command::NodeRemove(remove) => Effect::RemoveNode { id: remove.id, role: remove.role.to_string() },
        Command::BulkStart(order) => {
            let review = crate::bulk::BulkReview::new(
                context,
                view,
                &order,
                crate::bulk::BulkReview::ITEMS_DEFAULT,
                0,
            )?;
            Effect::BulkJob(Box::new(review))
        }
        Command::ZoneDecide(decide) => return Ok(crate::zone::released_removals(view, &decide)?),
        _ => return Ok(Vec::new()),
    };

    Ok(vec![effect])
}

/// The address is masked for users who may not read it, and on a node without keys.
fn user_email(
    context: &Context,
    view: &View,
    user: String,
    sealed: &registry::crypto::seal::Sealed,
) -> Effect {
    let email = crate::comparison::readable_email(context, view, &user, sealed).unwrap_or_else(|| "…".into());
    Effect::UserEmail { user, email }
}

/// `None`: the user may not read it, or this node has no keys.
fn requester_contact(context: &Context, view: &View, open: &disclosure::RequesterOpen) -> Option<Effect> {
    if context.ensure_permission(view, Permission::DisclosureApprove).is_err() {
        return None;
    }
    let services = context.services();
    let owner =
        disclosure::open_account(services.keys.for_repository(&services.repository), &open.name, &open.owner);
    let owner = owner.ok()?;
    context.note_view(format!("requester {}", open.name));
    Some(Effect::RequesterContact { name: owner.name, email: owner.email })
}

/// Completes "The command would …". An effect with many details has several lines.
impl Display for Effect {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Effect::Post { registrar, money, kind } => {
                write!(f, "post {money} for {registrar} ({})", kind.as_str())
            }
            Effect::Case(effect) => effect.fmt(f),
            Effect::Billing(crate::billing::BillingEffect { label, value }) => {
                write!(f, "record {label}: {}", if value.is_empty() { "none" } else { value })
            }
            Effect::SetExpiryExemption { name, is_exempt: true } => {
                write!(f, "renew {name} for free at every expiry")
            }
            Effect::SetExpiryExemption { name, is_exempt: false } => {
                write!(f, "end the exemption of {name} from expiry")
            }
            Effect::DecideCreate { roid, registrar, registrant } => {
                write!(f, "decide the pending create {roid} of {registrar}")?;
                registrant.iter().try_for_each(|handle| write!(f, ", for the applicant {handle}"))
            }
            Effect::WaiveFee => f.write_str("charge nothing"),
            Effect::UserEmail { user, email } => write!(f, "mail a link for {user} to {email}"),
            Effect::Invite { user, is_reset: false } => write!(f, "invite {user}"),
            Effect::Invite { user, .. } => {
                write!(f, "remove the password and second factors of {user}, and invite them again")
            }
            Effect::Erase { contacts, versions } => {
                write!(f, "erase for good: contacts: {contacts}, former versions: {versions}")
            }
            Effect::AdmitRequester { organisation, kind } => {
                write!(f, "let {organisation} ask for data as {kind}")
            }
            Effect::RequesterContact { name, email } => write!(f, "record {name}, {email}, as responsible"),
            Effect::MoveAllObjects { from, to } => write!(f, "move all objects of {from} to {to}"),
            Effect::RevokeAttestations { since } => write!(f, "void its proofs since {since}"),
            Effect::OpenCase { level } => write!(f, "ask the registrant for the proofs of the level {level}"),
            Effect::ReviewClaims { verified, failed, insufficient } => {
                let all = [("verified", verified), ("failed", failed), ("insufficient", insufficient)];
                let verdicts = all.into_iter().filter(|(_, claims)| !claims.is_empty());
                let lines =
                    verdicts.map(|(verdict, claims)| format!("mark as {verdict}: {}", join(claims.iter())));
                f.write_str(&lines.collect::<Vec<_>>().join("\n"))
            }
            Effect::DecideCase { decision, tld } => write_case_decision(f, *decision, tld.as_deref()),
            Effect::BeginImport { tlds, source } => {
                write!(
                    f,
                    "begin an import into {}, of the data with the digest {}",
                    tlds.join(", "),
                    hex(source)
                )
            }
            Effect::RemoveNode { id, role } => write!(f, "remove node {id} ({role})"),
            Effect::BulkJob(review) => review.fmt(f),
            Effect::ReleaseRemovals { source, names } => {
                write!(f, "take names out of the zone: {names} by {source}")
            }
        }
    }
}

fn write_case_decision(f: &mut Formatter<'_>, decision: CaseDecision, tld: Option<&str>) -> fmt::Result {
    match decision {
        CaseDecision::Extend { days } => write!(f, "extend the case by {days} days")?,
        CaseDecision::Hold => f.write_str("take the registrant's domains out of the zone now")?,
        CaseDecision::Withdraw => f.write_str("withdraw the case")?,
    }
    match tld {
        Some(tld) => write!(f, ", in .{tld}"),
        None => f.write_str(", in all TLDs"),
    }
}

fn join(items: impl Iterator<Item = impl Display>) -> String {
    items.map(|item| item.to_string()).collect::<Vec<_>>().join(", ")
}
