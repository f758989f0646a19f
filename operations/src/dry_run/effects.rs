//! What a command does beyond the fields of the objects that it changes. Its author and its approver read this, in the
//! panel and in the CLI.
//!
//! [`Effect`] has two renderers: `Display` for the API, and the panel's translated one. Both take each effect apart
//! without `..`, so the compiler reports a detail that one of them doesn't show.

use super::caveats::{self, Caveat};
use crate::{
    ApiError, CaseEffect, Context, PolicyChange,
    context::scan,
    tld::policy::{diff::format_amounts, plan},
};
use registry::{
    Command, Timestamp,
    auth::{Permission, api_token::LIFETIME_DEFAULT_DAYS, approval::ApprovalSettingsSet},
    billing::{Discount, LedgerEntry, LedgerEntryKind, Money, STANDARD, Seller, TokenTerms, VatAt},
    disclosure,
    registrar::{self, PostalAddress, WriteBudget},
    tld::{RequesterKind, ReservationType, repository_settings::RepositorySettings},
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
    Billing(crate::BillingEffect),
    SetSeller(Box<Seller>),
    /// An allocation token. Without `registrars`, all can use it.
    CreateToken {
        tld: String,
        terms: TokenTerms,
        registrars: Vec<String>,
        uses: u32,
    },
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
    Reserve {
        name: String,
        kind: ReservationType,
        note: String,
    },
    Unreserve {
        name: String,
        kind: ReservationType,
    },
    /// `class`: `None` for the standard class.
    SetPremiumClass {
        name: String,
        class: Option<String>,
    },
    SetSettings(RepositorySettings),
    /// A link goes to a user's new address. `None`: the address is removed.
    UserEmail {
        user: String,
        email: Option<String>,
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
    RetireKey {
        epoch: u32,
        at: Timestamp,
    },
    RemoveNode {
        id: u64,
        role: String,
    },
    /// No scopes: all that its creator can give. No expiry: the default lifetime.
    CreateApiToken {
        scopes: Vec<String>,
        expires: Option<Timestamp>,
    },
    SetApprovalSettings(ApprovalSettingsSet),
    BulkJob(Box<crate::BulkReview>),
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
                | Effect::UserEmail { email: Some(_), .. }
                | Effect::Case(CaseEffect::LockContacts { .. } | CaseEffect::EraseFile { .. })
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
        scan(view, move |view| {
            let mut effects = effects(&context, view, &command)?;
            for LedgerEntry { registrar, money, kind, .. } in entries {
                effects.push(Effect::Post { registrar: registrar::handle_of(view, registrar)?, money, kind });
            }
            let description = plan::describe(&context, view, &command)?;
            let caveats = caveats::find(view, &command)?;
            Ok(CommandDetails {
                effects,
                policy: description.changes,
                warnings: description.warnings,
                caveats,
            })
        })
        .await
    }
}

fn effects(context: &Context, view: &View, command: &Command) -> Result<Vec<Effect>, ApiError> {
    let billing = crate::billing_effects(view, command)?;
    if !billing.is_empty() {
        return Ok(billing.into_iter().map(Effect::Billing).collect());
    }

    let effect = match command.clone() {
        Command::CommandWithTerms(order) if order.terms.waives_fee => Effect::WaiveFee,
        Command::DomainDecide(it) => return crate::domain::pending_creates::applicant(view, &it),
        Command::DomainExempt(it) => Effect::SetExpiryExemption { name: it.name, is_exempt: it.is_exempt },
        Command::SellerSet(set) => Effect::SetSeller(Box::new(set.seller)),
        Command::TokenCreate(token) => Effect::CreateToken {
            tld: token.tld,
            terms: token.terms,
            registrars: token.registrars,
            uses: token.uses,
        },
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
            return Ok(crate::case_effects(context, view, command)?.into_iter().map(Effect::Case).collect());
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
        Command::ReserveLabel(it) => {
            Effect::Reserve { name: format!("{}.{}", it.label, it.tld), kind: it.kind, note: it.note }
        }
        Command::UnreserveLabel(it) => {
            Effect::Unreserve { name: format!("{}.{}", it.label, it.tld), kind: it.kind }
        }
        Command::LabelBatch(batch) => {
            return effects_of_all(context, view, batch.labels.iter().map(|label| batch.command_for(label)));
        }
        Command::SetPremiumClass(it) => {
            Effect::SetPremiumClass { name: format!("{}.{}", it.label, it.tld), class: it.class }
        }
        Command::SettingsSet(set) => Effect::SetSettings(set.settings),
        Command::UserEmailSet(set) => user_email(context, view, set.name, set.email.as_ref()),
        Command::RegistrarAccredit(it) => {
            return effects(context, view, &Command::UserInvite(Box::new(it.user)));
        }
        Command::RegistrarOnboard(it) => {
            let accounts = it.accounts.into_iter().map(Command::AccountSet);
            return effects_of_all(context, view, accounts.chain([Command::UserInvite(Box::new(it.user))]));
        }
        Command::UserInvite(it) => {
            let email =
                it.email.as_ref().map(|email| user_email(context, view, it.name.clone(), Some(email)));
            return Ok([Effect::Invite { user: it.name, is_reset: it.add.is_none() }]
                .into_iter()
                .chain(email)
                .collect());
        }
        Command::SubjectErase(it) => {
            Effect::Erase { contacts: it.contacts.len(), versions: it.versions.len() }
        }
        Command::ImportBegin(begin) => Effect::BeginImport { tlds: begin.tlds, source: begin.source },
        Command::KeyRetire(retire) => Effect::RetireKey { epoch: retire.epoch, at: retire.at },
        Command::NodeRemove(remove) => Effect::RemoveNode { id: remove.id, role: remove.role.to_string() },
        Command::ApiTokenCreate(it) => Effect::CreateApiToken { scopes: it.scopes, expires: it.expires },
        Command::ApprovalSettingsSet(set) => Effect::SetApprovalSettings(set),
        Command::BulkStart(order) => {
            let review = crate::BulkReview::new(context, view, &order, crate::BulkReview::ITEMS_DEFAULT, 0)?;
            Effect::BulkJob(Box::new(review))
        }
        Command::ZoneDecide(decide) => return Ok(crate::zone::released_removals(view, &decide)?),
        _ => return Ok(Vec::new()),
    };

    Ok(vec![effect])
}

fn effects_of_all(
    context: &Context,
    view: &View,
    steps: impl Iterator<Item = Command>,
) -> Result<Vec<Effect>, ApiError> {
    Ok(steps.map(|step| effects(context, view, &step)).collect::<Result<Vec<_>, _>>()?.concat())
}

/// The address is masked for users who may not read it, and on a node without keys.
fn user_email(
    context: &Context,
    view: &View,
    user: String,
    sealed: Option<&registry::crypto::seal::Sealed>,
) -> Effect {
    let may_read = [Permission::UserRead, Permission::UserManage]
        .iter()
        .any(|it| context.ensure_permission(view, *it).is_ok());
    let open =
        |_| context.services().user_email(&user, sealed).filter(|_| may_read).unwrap_or_else(|| "…".into());
    Effect::UserEmail { email: sealed.map(open), user }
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
            Effect::Billing(crate::BillingEffect { label, old, value }) => {
                write!(f, "record {label}: {}", if value.is_empty() { "none" } else { value })?;
                old.iter().filter(|old| !old.is_empty()).try_for_each(|old| write!(f, " (was {old})"))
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
            Effect::UserEmail { user, email: Some(email) } => write!(f, "mail a link for {user} to {email}"),
            Effect::UserEmail { user, email: None } => write!(f, "remove the e-mail address of {user}"),
            Effect::Invite { user, is_reset: false } => write!(f, "invite {user}"),
            Effect::Invite { user, .. } => {
                write!(f, "remove the password and second factors of {user}, and invite them again")
            }
            Effect::Erase { contacts, versions } => {
                write!(f, "erase for good: contacts: {contacts}, former versions: {versions}")
            }
            Effect::SetSeller(seller) => write_seller(f, seller),
            Effect::CreateToken { tld, terms, registrars, uses } => {
                write_token(f, terms, *uses)?;
                let registrars =
                    if registrars.is_empty() { "all registrars" } else { &registrars.join(", ") };
                write!(f, "\naccept it in .{tld} from {registrars}")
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
            Effect::Reserve { name, kind, note } if note.is_empty() => write!(f, "list {name} as {kind}"),
            Effect::Reserve { name, kind, note } => write!(f, "list {name} as {kind}: {note}"),
            Effect::Unreserve { name, kind } => write!(f, "no longer list {name} as {kind}"),
            Effect::SetPremiumClass { name, class } => {
                write!(f, "sell {name} in the class {}", class.as_deref().unwrap_or(STANDARD))
            }
            Effect::SetSettings(settings) => {
                let lines =
                    settings_pairs(settings).into_iter().map(|(key, value)| format!("set {key} to {value}"));
                let lines: Vec<_> = lines.collect();
                f.write_str(&lines.join("\n"))
            }
            Effect::BeginImport { tlds, source } => {
                write!(
                    f,
                    "begin an import into {}, of the data with the digest {}",
                    tlds.join(", "),
                    hex(source)
                )
            }
            Effect::RetireKey { epoch, at } => write!(f, "retire the encryption key {epoch} on {at}"),
            Effect::RemoveNode { id, role } => write!(f, "remove node {id} ({role})"),
            Effect::CreateApiToken { scopes, expires } => write_api_token(f, scopes, *expires),
            Effect::SetApprovalSettings(set) => write_approval_settings(f, *set),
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

fn write_approval_settings(f: &mut Formatter<'_>, set: ApprovalSettingsSet) -> fmt::Result {
    let ApprovalSettingsSet { registrar_access, payments } = set;
    let all = [("registrar access", registrar_access), ("payments", payments)];
    let line = |(what, is_on): (&str, Option<bool>)| {
        Some(format!("turn {} the approval of {what}", if is_on? { "on" } else { "off" }))
    };
    f.write_str(&all.into_iter().filter_map(line).collect::<Vec<_>>().join("\n"))
}

fn write_api_token(f: &mut Formatter<'_>, scopes: &[String], expires: Option<Timestamp>) -> fmt::Result {
    let scopes = if scopes.is_empty() { "all scopes that its creator can give" } else { &scopes.join(", ") };
    let end = expires.map_or_else(|| format!("for {LIFETIME_DEFAULT_DAYS} days"), |at| format!("until {at}"));
    write!(f, "create an API token with {scopes}, valid {end}")
}

fn write_seller(f: &mut Formatter<'_>, seller: &Seller) -> fmt::Result {
    let Seller {
        name,
        address,
        vat_id,
        company_id,
        rates,
        approval_threshold,
        invoice_day,
        vat_at,
        payment_days,
        currency,
        bank_accounts,
    } = seller;

    writeln!(f, "let one user post up to {} without approval", format_amounts(&approval_threshold.0))?;
    writeln!(f, "issue invoices as {name}, {}", format_address(address))?;
    let [vat_id, company_id] = [vat_id, company_id].map(|id| id.as_deref().unwrap_or("none"));
    writeln!(f, "state the VAT number {vat_id} and the company number {company_id}")?;

    let rates =
        join(rates.iter().map(|(from, rate)| format!("{} since {}", format_rate(*rate), from.date())));
    let due = match vat_at {
        VatAt::Invoice => "the invoice",
        VatAt::Payment => "each payment",
    };
    writeln!(f, "charge VAT with {due}: {}", if rates.is_empty() { "none" } else { &rates })?;
    if let Some(currency) = currency {
        writeln!(f, "state VAT in {currency}")?;
    }

    for account in bank_accounts {
        writeln!(f, "ask for payments to {account}")?;
    }
    write!(f, "invoice on day {invoice_day} of the month, payable within {payment_days} days")
}

fn write_token(f: &mut Formatter<'_>, terms: &TokenTerms, uses: u32) -> fmt::Result {
    let TokenTerms { labels, classes, from, until, is_for_transfer, discount } = terms;
    let price = match discount {
        None => "the usual price".into(),
        Some(Discount::Percent(percent)) => format!("{percent} % off"),
        Some(Discount::Price(prices)) => format_amounts(prices),
    };
    let classes = format!("class {}", classes.join(", "));
    let names = if labels.is_empty() { classes } else { labels.join(", ") };
    writeln!(f, "make a token for {names} at {price}; uses: {uses}")?;
    write!(f, "accept it for {}", if *is_for_transfer { "transfers" } else { "creates" })?;
    from.map_or(Ok(()), |from| write!(f, " from {from}"))?;
    until.map_or(Ok(()), |until| write!(f, " until {until}"))
}

/// The repository's settings by their names in the API.
pub fn settings_pairs(settings: &RepositorySettings) -> Vec<(&'static str, String)> {
    let RepositorySettings {
        email_change_hours,
        mails_a_day,
        quiet_days,
        open_requests,
        mail_domains,
        retention,
        registrar_api,
        write_budget,
        epp_wait_max_s,
    } = settings;
    [
        ("email_change_hours", email_change_hours.to_string()),
        ("mails_a_day", mails_a_day.to_string()),
        ("quiet_days", quiet_days.to_string()),
        ("open_requests", open_requests.to_string()),
        ("mail_domains", format!("[{}]", mail_domains.join(", "))),
        ("registrar_api", registrar_api.to_string()),
        ("write_budget", write_budget.to_string()),
        ("max_wait_seconds", epp_wait_max_s.unwrap_or(WriteBudget::WAIT_MAX_S).to_string()),
    ]
    .into_iter()
    .chain(retention.by_name().map(|(name, days)| (name, days.to_string())))
    .collect()
}

/// `1 Quay, 6711, Ede, NL`
pub fn format_address(address: &PostalAddress) -> String {
    let PostalAddress { street, city, state, postal_code, country } = address;
    join(street.iter().chain(postal_code).chain([city]).chain(state).chain([country]))
}

pub use finance::format_rate;

fn join(items: impl Iterator<Item = impl Display>) -> String {
    items.map(|item| item.to_string()).collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_rates_without_trailing_zeros() {
        assert_eq!([2100, 950, 1025, 0].map(format_rate), ["21 %", "9.5 %", "10.25 %", "0 %"]);
    }

    #[test]
    fn a_token_names_its_limits() {
        let terms = TokenTerms {
            labels: vec!["salt".into()],
            until: Timestamp::parse("2027-01-01"),
            discount: Some(Discount::Percent(85)),
            ..TokenTerms::default()
        };
        let token =
            Effect::CreateToken { tld: "test".into(), terms, registrars: vec!["alpha".into()], uses: 3 };
        let lines = [
            "make a token for salt at 85 % off; uses: 3",
            "accept it for creates until 2027-01-01T00:00:00.000Z",
            "accept it in .test from alpha",
        ];
        assert_eq!(token.to_string(), lines.join("\n"));
    }
}
