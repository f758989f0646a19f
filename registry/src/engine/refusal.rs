//! All reasons why the registry refuses a command. A refusal is part of the replicated outcome and names the offending
//! value. One table has everything about it. Refusals never contain personal data or secrets.

mod rewording;

pub use rewording::reworded;

use crate::{
    DisclosureId,
    billing::{Currency, Money},
    contact::{ContactDataError, ContactRole, IdentityKind},
    engine::scheduler::TaskTarget,
    idn::{IdnaError, TableError},
    launch::{MarkError, NoticeError},
    tld::ReservationType,
    types::{
        authinfo::MinStrength,
        dnssec::DsError,
        domain_name::{DomainName, NameError},
        time::Timestamp,
        value_limits::{ValueField, ValueLimit},
    },
    verification::Claims,
};
use serde::{Deserialize, Serialize};
use std::fmt;
use storage::StorageError;

/// The part of a command that a refusal is about. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CommandField {
    /// The object of the command itself.
    Object,
    Registrant,
    Contact,
    NameServer,
    Status,
    /// A DS record, by its key tag.
    Ds,
    Address,
    /// Its text is never included.
    AuthInfo,
    /// The report of a restore. Its text is never included.
    Report,
    /// A name server that is not a host object.
    HostAttribute,
    /// A DNSSEC key, by its tag. The tag is not part of the command.
    Key,
}

impl CommandField {
    /// Parses the name.
    ///
    /// # Errors
    /// [`Refusal::NameSyntax`].
    pub fn parse_name(self, text: &str) -> Result<DomainName, Refusal> {
        DomainName::parse(text).map_err(|error| Refusal::NameSyntax {
            about: self,
            name: text.into(),
            fault: error,
        })
    }
}

impl CommandField {
    /// The element that contains the name.
    fn at(self, text: &str) -> OffendingElement {
        match self {
            CommandField::Object | CommandField::Key => None,
            CommandField::Registrant => at("registrant", text),
            CommandField::Contact => at("contact", text),
            CommandField::NameServer => at("hostObj", text),
            CommandField::Status => at("status", text),
            CommandField::Ds => at("secDNS:keyTag", text),
            CommandField::Address => at("addr", text),
            CommandField::AuthInfo => at("authInfo", text),
            CommandField::Report => at("rgp:report", text),
            CommandField::HostAttribute => at("hostName", text),
        }
    }
}

/// The words before the name in a sentence.
impl fmt::Display for CommandField {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            CommandField::Object => "",
            CommandField::Registrant => "registrant ",
            CommandField::Contact => "contact ",
            CommandField::NameServer | CommandField::HostAttribute => "name server ",
            CommandField::Status => "status ",
            CommandField::Ds => "DS with key tag ",
            CommandField::Address => "address ",
            CommandField::AuthInfo => "authInfo ",
            CommandField::Report => "report ",
            CommandField::Key => "DNSSEC key with tag ",
        })
    }
}

/// The element of a command that a refusal is about, with its text; `None`: the whole object. A prefix in the name
/// means an element of that extension.
pub type OffendingElement = Option<(&'static str, String)>;

fn at(element: &'static str, text: impl fmt::Display) -> OffendingElement {
    Some((element, text.to_string()))
}

/// A variant with its fields, then its word, code (RFC 5730 section 3), element and sentence.
macro_rules! refusals {
    ($(
        $(#[$doc:meta])*
        $refusal:ident $({ $($(#[$format:meta])* $field:ident: $type:ty),* })? =>
        $word:literal, $code:expr, $element:expr, $sentence:literal $(, $part:expr)*;
    )*) => {
        /// A reason to refuse. The order is replicated: append only.
        #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
        pub enum Refusal {
            $($(#[$doc])* $refusal $({ $($(#[$format])* $field: $type),* })?,)*
        }

        #[allow(unused_variables, reason = "hardly any refusal needs all that it carries in every place")]
        impl Refusal {
            /// Every word that [`Refusal::reason`] can return.
            pub const REASONS: &[&str] = &[$($word),*];

            /// For the reference: each refusal's word, the source text of its code, and its message with placeholders.
            pub const TEMPLATES: &[(&str, &str, &str)] = &[$(($word, stringify!($code), $sentence)),*];

            /// A short stable word for metrics and counters.
            pub fn reason(&self) -> &'static str {
                match self { $(Refusal::$refusal { .. } => $word,)* }
            }

            /// The result code of RFC 5730.
            pub fn code(&self) -> u16 {
                match self { $(Refusal::$refusal { $($($field),*)? } => $code,)* }
            }

            pub fn element(&self) -> OffendingElement {
                match self { $(Refusal::$refusal { $($($field),*)? } => $element,)* }
            }
        }

        /// The sentence for the registrar: what was wrong, and if possible what to do.
        #[allow(unused_variables, reason = "hardly any refusal needs all that it carries in every place")]
        impl fmt::Display for Refusal {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                match self { $(Refusal::$refusal { $($($field),*)? } => write!(f, $sentence $(, $part)*),)* }
            }
        }
    };
}

refusals! {
    // authorization
    NotOperator => "not_operator", 2201, None, "only the operator may do this";
    NotSponsor { about: CommandField, object: String } =>
        "not_sponsor", 2201, about.at(object), "{about}{object} is sponsored by another registrar";
    AuthenticationFailed => "authentication_failed", 2200, None, "authentication failed";
    AuthInfoWrong => "authinfo_wrong", 2202, None, "the authInfo is wrong, or the object has none";
    // names
    NameSyntax { about: CommandField, name: String, fault: NameError } =>
        "name_syntax", 2005, about.at(name), "{about}{name:?} is not a valid name: {fault}";
    NotServed { name: String } => "not_served", 2306, None, "{name} is not in a TLD of this registry";
    NotRegistrable { name: String } =>
        "not_registrable", 2306, None, "{name} is not exactly one label below a TLD of this registry";
    ReservedHyphens { name: String } =>
        "reserved_hyphens", 2306, None, "{name}: hyphens in the third and fourth position are reserved";
    FakeALabel { name: String } => "fake_a_label", 2005, None, "{name} is not a valid A-label (IDNA 2008)";
    IdnUnsupported { name: String } =>
        "idn_unsupported", 2306, None, "{name}: this TLD does not accept internationalized names";
    Reserved { name: String } => "reserved", 2306, None, "{name} is reserved";
    Blocked { name: String } => "blocked", 2306, None, "{name} is blocked";
    // objects
    Exists { object: String } => "exists", 2302, None, "{object} exists already";
    NotFound { about: CommandField, object: String } =>
        "not_found", 2303, about.at(object), "{about}{object} does not exist";
    // domains
    PeriodUnit { months: u16 } =>
        "period_unit", 2306, at("period", months), "registration periods are whole years: use unit y";
    PeriodOutOfRange { years: u16, min: u8, max: u8 } =>
        "period_out_of_range", 2004, at("period", years),
        "a period of {years} years is outside the range of {min} to {max} years";
    RegistrantRequired => "registrant_required", 2003, None, "a registrant is required in this TLD";
    RegistrantForbidden { handle: String } =>
        "registrant_forbidden", 2306, at("registrant", handle), "this TLD does not accept a registrant (minimum data)";
    ContactRequired { role: ContactRole } =>
        "contact_required", 2003, None, "a contact of type {role} is required in this TLD";
    ContactsForbidden { handle: String } =>
        "contacts_forbidden", 2306, at("contact", handle), "this TLD does not accept contacts (minimum data)";
    ContactRepeated { role: ContactRole, handle: String } =>
        "contact_repeated", 2306, at("contact", handle), "{role} contact {handle} is given twice";
    TooManyContacts { handle: String, max: u16 } =>
        "too_many_contacts", 2306, at("contact", handle), "more than {max} contacts of one type";
    HostAttributesUnsupported =>
        "host_attributes_unsupported", 2102, at("hostAttr", ""),
        "name servers are host objects here: use hostObj, not hostAttr";
    HostRepeated { about: CommandField, host: String } =>
        "host_repeated", 2306, about.at(host), "name server {host} is given twice";
    TooManyHosts { about: CommandField, host: String, max: u16 } =>
        "too_many_hosts", 2306, about.at(host), "more than {max} name servers";
    GlueMissing { about: CommandField, host: String } =>
        "glue_missing", 2306, about.at(host),
        "name server {host} is in a TLD of this registry and has no address";
    KeyDataUnsupported =>
        "key_data_unsupported", 2306, at("secDNS:keyData", ""),
        "keyData is not supported in this TLD: use dsData only";
    /// RFC 5910 section 5.2.1 asks for 2102.
    MaxSigLifeUnsupported =>
        "max_sig_life_unsupported", 2102, at("secDNS:maxSigLife", ""), "maxSigLife is not supported";
    DsInvalid { key_tag: u16, fault: DsError } =>
        "ds_invalid", fault.code(), fault.element(), "DS with key tag {key_tag}: {fault}";
    DsRepeated { key_tag: u16 } =>
        "ds_repeated", 2306, at("secDNS:keyTag", key_tag), "DS with key tag {key_tag} is given twice";
    TooManyDs { key_tag: u16, max: u16 } =>
        "too_many_ds", 2306, at("secDNS:keyTag", key_tag), "more than {max} DS records";
    // hosts
    SuperordinateMissing { domain: String } =>
        "superordinate_missing", 2303, None, "the superordinate domain {domain} does not exist";
    HostNotAllowed { host: String } =>
        "host_not_allowed", 2306, None, "{host} can't be a host: it is a single label or a TLD of this registry";
    AddressesForbidden { host: String, address: String } =>
        "addresses_forbidden", 2306, at("addr", address),
        "{host} is an external host and can't have addresses";
    AddressNotGlobal { address: String } =>
        "address_not_global", 2306, at("addr", address), "{address} is not a globally reachable unicast address";
    AddressRepeated { address: String } =>
        "address_repeated", 2306, at("addr", address), "address {address} is given twice";
    TooManyAddresses { address: String, max: u16 } =>
        "too_many_addresses", 2306, at("addr", address), "more than {max} addresses";
    // contacts
    ContactsUnsupported => "contacts_unsupported", 2307, None, "no TLD of this registry accepts contacts";
    HandleSyntax { handle: String } =>
        "handle_syntax", 2005, None, "{handle:?} is not an identifier of 3 to 16 letters, digits and -._";
    /// The text is personal: whoever sent it finds it there.
    ContactInvalid { fault: ContactDataError } => "contact_invalid", fault.code(), None, "{fault}";
    // poll
    MessageNotFound { id: String } => "message_not_found", 2303, None, "there is no message {id} in your queue";
    // policy
    RegistrarInvalid { field: String, reason: String } =>
        "registrar_invalid", 2005, None, "registrar {field}: {}", reworded(reason);
    TldInvalid { field: String, reason: String } =>
        "tld_invalid", 2005, None, "TLD {field}: {}", reworded(reason);
    TldOverlaps { tld: String } =>
        "names_below_tld", 2305, None,
        "{tld} can't become a TLD: it is registered as a domain, or has subordinate hosts";
    LabelSyntax { label: String } => "label_syntax", 2005, None, "{label:?} is not a valid label in this TLD";
    NotListed { name: String, kind: ReservationType } => "not_marked", 2303, None, "{name} is not {kind}";
    RepositoryExists => "repository_founded", 2302, None, "the repository already exists";
    SponsorRequired => "sponsor_required", 2003, None, "a sponsoring registrar is required";
    RepositoryInvalid { field: String, reason: String } =>
        "repository_invalid", 2005, None, "repository {field}: {reason}";
    TooManySubordinates { domain: String, max: u16 } =>
        "too_many_subordinates", 2306, None, "{domain} already has the maximum of {max} subordinate hosts";
    /// The client's login is no longer valid; no further command is accepted from it.
    Suspended => "suspended", 2501, None, "this registrar is suspended; ask the registry's operator";
    NotSuspended { registrar: String } => "not_suspended", 2303, None, "{registrar} is not suspended";
    KeyEpochInvalid { epoch: u32, reason: String } =>
        "key_epoch_invalid", 2005, None, "key epoch {epoch} {}", reworded(reason);
    NodeInvalid { id: u64, reason: String } => "node_invalid", 2005, None, "node {id} {reason}";
    AlreadyListed { name: String, kind: ReservationType } =>
        "marked", 2306, None, "{name} is already {kind}; remove that entry first";
    TooManySessions { max: u32 } =>
        "too_many_sessions", 2502, None,
        "at most {max} sessions of this registrar at a time on this node; close one first";
    // domain lifecycle
    StatusProhibits { name: String, status: String } =>
        "status_prohibits", 2304, None, "the status {status} of {name} prohibits it";
    ExpiryMismatch { given: String, expiry: Timestamp } =>
        "expiry_mismatch", 2306, at("curExpDate", given), "it expires on {}, not on {given}", expiry.date();
    ExpiryTooLate { period: Option<u16>, max: u8 } =>
        "expiry_too_late", 2306, period.and_then(|years| at("period", years)),
        "it would expire more than {max} years from now";
    HasSubordinateHosts { host: String } =>
        "hosts_below", 2305, None, "the host {host} lies below it; delete that first";
    NotRestorable { name: String } =>
        "not_restorable", 2304, None,
        "{name} can't be restored: it is not in the redemption period, or its restore report is pending";
    RestoreWithChanges { about: CommandField, object: String } =>
        "restore_with_changes", 2002, about.at(object),
        "a restore can't include other changes, and a restore request can't include a report: {about}{object}";
    ReportMissing => "report_missing", 2003, None, "a restore with op=\"report\" needs its report";
    AlreadySponsor { name: String } => "own_object", 2106, None, "{name} is already sponsored by this registrar";
    PendingTransfer { name: String } => "pending_transfer", 2300, None, "a transfer of {name} is already pending";
    NotPendingTransfer { name: String } => "not_pending_transfer", 2301, None, "no transfer of {name} is pending";
    NotParty { name: String } =>
        "not_party", 2201, None, "only another registrar may perform this transfer operation on {name}";
    AuthInfoMissing => "authinfo_missing", 2003, None, "a transfer needs the authorization information";
    /// RFC 9154 section 5.2.
    AuthInfoWeak { #[serde(with = "storage::Since::<3>")] needed: MinStrength } =>
        "authinfo_weak", 2202, None,
        "the authorization information is too easy to guess: {needed}";
    TransferPeriod { years: u16, max: u8 } =>
        "transfer_period", 2306, at("period", years), "a transfer adds {max} years at most here, not {years}";
    StatusNotSettable { status: String } =>
        "status_not_yours", 2306, at("status", status), "{status} is not yours to set or remove";
    StatusConflict { status: String } =>
        "status_conflict", 2304, at("status", status),
        "{status} can't be set while a transfer or the deletion is pending";
    /// For a contact, it never says whose domains they are.
    Linked { object: String, domains: u16 } => "linked", 2305, None, "{object} is in use; linked domains: {domains}";
    AlreadyPresent { about: CommandField, object: String } =>
        "present", 2306, about.at(object), "{about}{object} is already present";
    NotPresent { about: CommandField, object: String } =>
        "absent", 2306, about.at(object), "{about}{object} is not present";
    NothingToDo => "nothing_to_do", 2003, None, "the command changes nothing";
    /// RFC 5910 section 5.2.5 asks for 2102.
    UrgentUnsupported =>
        "urgent_unsupported", 2102, at("secDNS:update", ""),
        "urgent updates are not supported: every update is published at once";
    NoTestClock =>
        "clock_runs", 2304, None,
        "the clock can only be moved in a registry that was created with `namingo-node dev --clock`";
    LinkedByOthers { object: String } =>
        "linked_by_others", 2305, None, "{object} is in use by domains of other registrars";
    AddressNotAllowed { address: String } =>
        "address_not_allowed", 2501, None,
        "this registrar may not connect from {address}; ask the registry's operator to allow that address";
    CertificateNotAccepted =>
        "certificate_not_accepted", 2501, None,
        "the client certificate was withdrawn or has expired; connect with another one";
    AuthInfoThrottled =>
        "authinfo_spent", 2202, None,
        "too many wrong authInfo attempts for this object; try again in an hour";
    // other data models of a TLD
    HostObjectsUnsupported { host: String } =>
        "host_objects_unsupported", 2102, at("hostObj", host),
        "this TLD does not accept host objects: use hostAttr, not hostObj";
    GlueElsewhere { host: String, domain: String, address: String } =>
        "glue_elsewhere", 2306, at("addr", address), "{host} can't have addresses: it is not subordinate to {domain}";
    DsDataUnsupported =>
        "ds_data_unsupported", 2306, at("secDNS:dsData", ""), "dsData is not supported in this TLD: use keyData";
    HostsUnsupported => "hosts_unsupported", 2307, None, "no TLD of this registry accepts host objects";
    // users
    UserInvalid { field: String, reason: String } =>
        "person_invalid", 2005, None, "{field} of the user: {}", reworded(reason);
    UserUnknown { name: String } =>
        "person_unknown", 2201, None, "the user {name} does not exist, or their access has ended";
    NotPermitted { name: String, role: String, permission: String } =>
        "not_permitted", 2201, None,
        "{name} may not do this: the role {role} does not have the permission {permission}";
    ApprovalRequired => "second_person_needed", 2201, None, "a second user must approve this action";
    CodeUsed => "code_used", 2200, None, "this one-time code was used already; wait for the next one";
    SessionExpired => "session_over", 2002, None, "this session has expired; log in again";
    ApprovalInvalid { number: u64, reason: String } => "approval_invalid", 2304, None, "approval {number} {reason}";
    ReasonMissing => "reason_missing", 2003, None, "a reason is required for the journal";
    // billing
    NotForSale { class: String, years: u8, currency: Currency } =>
        "not_for_sale", 2306, None,
        "there is no {years}-year price in {currency} for the class {class}";
    FeeRequired { name: String, total: Money } =>
        "fee_required", 2003, None, "{name} costs {total}: state at least this fee in the fee extension";
    FeeTooLow { given: String, total: Money } =>
        "fee_too_low", 2004, at("fee:fee", given), "the fee is {total}, but the command states {given}";
    FeeCurrency { given: String, currency: Currency } =>
        "fee_currency", 2004, at("fee:currency", given), "your account here is in {currency}, not in {given}";
    FeeFraction { given: String, currency: Currency } =>
        "fee_fraction", 2005, at("fee:fee", given), "{given} has too many decimal places for {currency}";
    InsufficientFunds { name: String, available: Money, total: Money } =>
        "no_funds", 2104, None, "{name} needs {total}, and {available} is available";
    NoAccount { currencies: String } =>
        "no_account", 2104, None, "this TLD requires an account in {currencies}, and the registrar has none";
    /// Never with the token.
    TokenWrong => "token_wrong", 2201, None, "the allocation token is not valid for this command";
    NotAdmitted { registrar: String } =>
        "not_admitted", 2201, None, "this TLD does not accept new domains from {registrar}";
    /// Until a later launch phase begins.
    PhaseClosed { phase: String, opens: Timestamp } =>
        "phase_closed", 2306, None, "the TLD is in its {phase} phase; general availability begins on {opens}";
    PriceNotice { what: String, was: Money, is: Money, at: Timestamp, first: Timestamp } =>
        "price_notice", 2306, None,
        "{what} rises from {was} to {is} on {at}: a price increase requires notice, so the earliest date is {first}";
    PhaseUnknown { phase: String } =>
        "phase_unknown", 2004, None, "the TLD has no launch phase {phase}, or it has ended";
    MoneyInvalid { field: String, reason: String } =>
        "money_invalid", 2005, None, "the value for {field} is wrong: {}", reworded(reason);
    ZoneState { zone: String, reason: String } => "zone_state", 2304, None, "the zone {zone}: {reason}";
    ProviderInvalid { provider: String, reason: String } =>
        "provider_invalid", 2005, None, "provider {provider}: {reason}";
    RefundTooLarge { left: Money } =>
        "more_than_paid", 2306, None, "at most {left} of this charge can still be refunded";
    MonthOpen { month: String } =>
        "month_open", 2306, None, "close {month} first; a month can be closed when it is over";
    LevelNeeded { needed: u8, level: u8 } =>
        "level_needed", 2101, None,
        "this needs feature level {needed}, but the cluster is at level {level}; `namingo-admin cluster upgrade` shows \
         when it rises";
    LevelNotHigher { level: u8, to: u8 } =>
        "level_not_higher", 2306, None, "the cluster is at feature level {level}, which can only rise, not become {to}";
    // registrant verification
    /// 2306 for a registrant that gets no further domain, 2304 for a domain that can't be restored.
    NotVerified { about: CommandField, object: String, claims: Claims } =>
        "not_verified", if *about == CommandField::Object { 2304 } else { 2306 }, about.at(object),
        "{about}{object} has to be verified first; missing: {claims}";
    PhoneMissing { about: CommandField, handle: String } =>
        "phone_missing", 2003, about.at(handle), "{about}{handle} needs a telephone number in this TLD";
    NotTrusted =>
        "not_trusted", 2201, at("verify:proof", ""),
        "the registry does not accept proofs from this registrar; the registrant gets a link instead";
    EvidenceInsufficient { claims: Claims, means: String } =>
        "proof_unfit", 2306, at("verify:proof", ""),
        "{means:?} with this method does not prove: {claims}; or its date is in the future, or there are more than 4 proofs";
    ClaimFalse { claims: Claims } =>
        "claim_false", 2304, at("verify:proof", ""),
        "these details were found to be false: {claims}; correct them first";
    /// Whatever is wrong with it.
    LinkInvalid => "link_dead", 2202, None, "this link is invalid or has expired";
    CaseMissing { registrant: String } =>
        "case_missing", 2303, None, "{registrant} has no open verification case that this applies to";
    CaseInvalid { reason: String } => "case_invalid", 2005, None, "{}", reworded(reason);
    // imports
    ImportInProgress { name: String } =>
        "moving_in", 2306, None, "{name}: an import into this TLD is in progress; try again when it has finished";
    ImportState { reason: String } => "import_state", 2304, None, "the import {}", reworded(reason);
    ImportInvalid { field: String, reason: String } =>
        "import_invalid", 2005, None, "{field}: {}", reworded(reason);
    // disclosure requests
    TwoUsersRequired =>
        "second_person", 2201, None,
        "two named users must decide this, and the node's owner doesn't count: each uses the panel or their own certificate";
    FieldNotAllowed { field: String } =>
        "field_not_allowed", 2306, None,
        "{field} can't be disclosed: it was not requested, or the policy does not allow it";
    ObjectionPeriodOpen { until: Timestamp } =>
        "holder_asked", 2304, None, "the registrant can object until {until}: decide after that";
    TooManyRequests { max: u16 } =>
        "too_many_requests", 2306, None, "at most {max} requests at a time: wait for an answer first";
    RequestDecided { number: DisclosureId } =>
        "request_answered", 2304, None, "request {number} has already been decided";
    RequesterInvalid { field: String, reason: String } =>
        "requester_invalid", 2005, None, "{field} of the account: {reason}";
    RoleInvalid { role: String, reason: String } =>
        "role_invalid", 2005, None, "the role {role} {}", reworded(reason);
    DraftInvalid { reason: String } => "draft_invalid", 2005, None, "the draft {reason}";
    DeliveryInvalid { reason: String } => "delivery_invalid", 2306, None, "{reason}";
    // delegations
    TooFewHosts { min: u8 } =>
        "too_few_hosts", 2306, None, "a domain in this TLD has at least {min} name servers, or none";
    NameHasRecords { name: String } =>
        "name_has_records", 2306, None,
        "{name} can't be delegated, because the policy's dns.records has records for it";
    // labels and registrants
    IdnaInvalid { name: String, fault: IdnaError } =>
        "idna_invalid", 2005, None, "{name} is not valid under IDNA2008: {fault}";
    NotInIdnTable { name: String, table: String, fault: TableError } =>
        "not_in_idn_table", 2306, None, "{name} is not allowed by the IDN table {table}: {fault}";
    IdnTableUnknown { table: String, tables: String } =>
        "idn_table_unknown", 2306, at("idn:table", table), "this TLD has no IDN table {table:?}; it has [{tables}]";
    IdnRequired { name: String } => "idn_required", 2306, None, "{name}: this TLD accepts only internationalized names";
    VariantBlocked { name: String, variant: String } =>
        "variant_blocked", 2306, None, "{name} is blocked because its variant {variant} is registered";
    LabelLength { name: String, min: u8, max: u8 } =>
        "label_length", 2306, None, "{name}: labels in this TLD have {min} to {max} characters";
    RegistrantCountry { handle: String, countries: String } =>
        "registrant_country", 2306, at("registrant", handle),
        "registrant {handle} needs an address in one of: {countries}";
    IdentityMissing { handle: String, kinds: String } =>
        "identity_missing", 2003, at("registrant", handle),
        "registrant {handle} needs a {kinds} identity number in this TLD";
    IdentityInvalid { handle: String, kind: IdentityKind, pattern: String } =>
        "identity_invalid", 2306, at("registrant", handle),
        "the {kind} identity number of registrant {handle} must match {pattern}";
    NotPendingCreate { name: String } => "not_pending_create", 2304, None, "{name} is not waiting for approval";
    // cases and registry locks
    StatusHeld { name: String, status: String, causes: String } =>
        "status_held", 2304, at("status", status), "{name} keeps {status} because of: {causes}; end that first";
    LockState { name: String, reason: String } => "lock_state", 2304, None, "registry lock of {name}: {reason}";
    ImportBlocked { import: u64, blocker: crate::import::ImportBlocker } =>
        "import_blocked", 2304, None, "import {import} {blocker}";
    // values
    ValueInvalid { field: ValueField, limit: ValueLimit } => "value_invalid", 2005, None, "the {field} {limit}";
    // staff's daily work
    CaseNotMergeable { number: u64 } =>
        "case_not_mergeable", 2304, None,
        "case {number} can't be merged: only an abuse report without measures can, and only into another case";
    TooManyCases { max: u64 } =>
        "too_many_cases", 2306, None, "these cases have more than {max} domains together; choose fewer cases";
    AttachmentSize => "attachment_size", 2306, None, "a file can't be empty or larger than 10 MiB";
    TooManyAttachments =>
        "too_many_attachments", 2306, None, "a case can have 50 files of 50 MiB in total; erase one first";
    InvoiceNotOverdue { number: String } => "invoice_not_overdue", 2304, None, "invoice {number} is not overdue";
    AlreadyReminded { number: String } =>
        "already_reminded", 2304, None, "a reminder of invoice {number} was sent in the last 24 hours";
    RegistrarEmailMissing { registrar: String } =>
        "registrar_email_missing", 2304, None, "{registrar} has no email address; add one to its profile first";
    MailboxLimit { until: Timestamp } =>
        "mailbox_limit", 2306, None, "this address has reached its daily limit of links; try again after {until}";
    // the Trademark Clearinghouse
    TmchListMissing { list: crate::clearinghouse::TmchList } =>
        "tmch_list_missing", 2306, None, "the registry has not loaded the Trademark Clearinghouse's {list} yet";
    TmchInvalid { error: crate::clearinghouse::TmchError } => "tmch_invalid", 2306, None, "{error}";
    // API tokens
    ApiTokenInvalid =>
        "api_token_invalid", 2200, None, "the API token is unknown, revoked or expired, or the user who made it is suspended";
    ApiRefused => "api_refused", 2201, None, "the API is turned off for this registrar; only the registry can turn it on";
    ScopeMissing { scope: String } => "scope_missing", 2201, None, "this needs an API token with the scope {scope}";
    ScopeNotGrantable { scope: String, scopes: String } =>
        "scope_not_grantable", 2306, None, "you can't give a token the scope {scope:?}; choose from {scopes}";
    ApiTokenName { max: u64 } => "api_token_name", 2005, None, "a token's name has 1 to {max} printable characters";
    ApiTokenExpiry { max: u8 } =>
        "api_token_expiry", 2004, None, "a token's expiry must be in the future, and within {max} years";
    TooManyApiTokens { max: u64 } =>
        "too_many_api_tokens", 2306, None, "a registrar can have {max} API tokens; revoke one first";
    // webhooks
    WebhookUrlLength { max: u64 } => "webhook_url_length", 2005, at("url", ""), "a URL has at most {max} characters";
    TooManyWebhooks { max: u64 } =>
        "too_many_webhooks", 2306, None, "a registrar can have {max} webhook endpoints; delete one first";
    WebhookFailing =>
        "webhook_failing", 2304, None, "this endpoint is disabled or too many deliveries wait; retry them first";
    ExemptionInvalid { name: String, error: crate::domain::ExemptionError } =>
        "exemption_invalid", 2304, None, "{name} {error}";
    AnnouncementInvalid { error: crate::notices::NoticeError } => "announcement_invalid", 2306, None, "{error}";
    // launches
    PhaseMismatch { sent: String, actual: String } =>
        "phase_mismatch", 2306, None, "the launch phase is {actual}, not {sent}";
    LaunchTypeMismatch { phase: String, takes_applications: bool } =>
        "launch_type_mismatch", 2306, None, "the {phase} phase takes {}",
        if *takes_applications { "applications, not registrations" } else { "registrations, not applications" };
    ApplicationRequired { phase: String } =>
        "application_required", 2003, None, "the {phase} phase takes only applications; send the create as one";
    PhaseNeedsToken { phase: String } =>
        "phase_needs_token", 2003, None, "a create needs an allocation token during the {phase} phase";
    MarkRequired { name: String } =>
        "mark_required", 2003, None, "{name} needs a signed mark during sunrise";
    MarkInvalid { name: String, fault: MarkError } =>
        "mark_invalid", 2306, None, "the signed mark can't be used for {name}: {fault}";
    NoticeRequired { name: String, key: String } =>
        "notice_required", 2003, None,
        "{name} matches a trademark; send the claims notice that the registrant accepted (lookup key {key})";
    NoticeSyntax => "notice_syntax", 2005, None, "a notice ID has 8 hexadecimal digits, followed by 19 decimal digits";
    NoticeInvalid { name: String, fault: NoticeError } =>
        "notice_invalid", 2306, None, "the claims notice can't be used for {name}: {fault}";
    IanaIdRequired { registrar: String } =>
        "iana_id_required", 2306, None, "{registrar} needs an IANA ID to register names that match a trademark";
    NameAppliedFor { name: String } =>
        "name_applied_for", 2306, None, "{name} is unavailable until the applications for it are decided";
    ApplicationsUnsupported => "applications_unsupported", 2102, None, "this TLD has no phase with applications";
    ApplicationDecided { number: u64 } => "application_decided", 2304, None, "application {number} is already decided";
    ApplicationStatuses => "application_statuses", 2306, None, "statuses can be set only after the allocation";
    TooManyApplications { name: String, max: u16 } =>
        "too_many_applications", 2306, None, "a registrar can have {max} applications for {name} and its variants";
    PhaseRunning { phase: String, until: Timestamp } =>
        "phase_running", 2304, None, "the {phase} phase takes applications until {until}; allocate the name after that";
    AuctionPrice { number: u64, reserved: Option<Money> } =>
        "auction_price", 2306, None, "the price of application {number} must be {}",
        reserved.map_or("left out, because it is free".into(), |min| format!("at least {min}, in that currency"));
    // the sandbox
    NotSandbox => "not_sandbox", 2306, None, "this works only in a sandbox, and this registry is not one";
    SandboxInvalid { fault: crate::sandbox::SandboxError } => "sandbox_invalid", 2306, None, "{fault}";
    // Programs know this refusal by the word of `StatusProhibits`, which it was at earlier feature levels.
    ObjectCovered { name: String, status: String } =>
        "status_prohibits", 2304, None,
        "the status {status} of {name} prohibits it: a locked domain uses it; the registry's staff can still change it";
    Frozen { registrar: String } =>
        "frozen", 2304, None, "{registrar} is frozen; the registry's staff must lift the freeze first";
    NotFrozen { registrar: String } => "not_frozen", 2303, None, "{registrar} is not frozen";
    TooManyBulkJobs { max: u8 } =>
        "too_many_bulk_jobs", 2306, None, "{max} bulk jobs are running already; wait until one has finished";
    // pauses and late restores
    PauseEnd { after: Timestamp, latest: Timestamp } =>
        "pause_end", 2004, None, "the pause must end after {after}, and by {latest}; it can be extended, but not shortened";
    DeletedByCase { name: String, case: u64 } =>
        "deleted_by_case", 2304, None,
        "{name} was deleted by case {case}; to restore it anyway, name that case with --overrule-case";
    ProgramCannotApprove { name: String } =>
        "program_cannot_approve", 2201, None, "{name} is a program's account, which can't approve anything; ask a colleague";
    RegistrantApproved { object: String } =>
        "registrant_approved", 2306, None,
        "{object}: the registry approves registrants in this TLD, so only it can replace or rename one";
    RecentRegistrantChange { days: u16 } =>
        "recent_registrant_change", 2304, None,
        "the registrant or its e-mail address has changed in the last {days} days; ask the registrar for a transfer code";
    LockedOrDisputed { name: String } =>
        "locked_or_disputed", 2304, None, "{name} has a registry lock or an open dispute";
    VariantNotDeleted { name: String, variant: String } =>
        "variant_not_deleted", 2304, None,
        "{name} is deleted, but its variant {variant} is not; request the transfer of {variant}, which moves both";
    PendingCreateReplaced { name: String } =>
        "pending_create_replaced", 2304, None,
        "the pending create of {name} is not the one that you reviewed; check its applicant, and decide again";
    OwnSuspension => "own_suspension", 2306, None, "you can't suspend yourself; ask a colleague";
    SuspendedByOther { name: String } =>
        "suspended_by_other", 2201, None, "somebody else has suspended {name}; ask them, or the registry, to lift it";
    OwnRemoval { number: u64 } =>
        "own_removal", 2201, None,
        "approval {number} removes or reduces your own access, so you can't reject it; ask its author or a colleague";
    AccessEnded => "access_ended", 2501, None, "this session was ended, or its credential was revoked; log in again";
    // corrections of payments and invoices
    AlreadyReversed => "already_reversed", 2304, None, "this payment is already reversed";
    ReversalNotReversible =>
        "reversal_not_reversible", 2304, None, "this entry reverses a payment; assign or record that payment again";
    CardPaymentNotReversible =>
        "card_payment_not_reversible", 2304, None, "a card payment can't be reversed; refund it in Stripe's dashboard";
    NotCorrectable { number: String } =>
        "not_correctable", 2304, None, "{number} is not an original invoice; correct the invoice that it refers to";
    TaxTreatmentChanged { number: String } =>
        "tax_treatment_changed", 2306, None,
        "this country or VAT number would change how {number} is taxed; refund its charges and charge them again instead";
    VatIdInvalid { country: String } =>
        "vat_id_invalid", 2005, None, "the VAT number doesn't have the prefix and the form of its country, {country}";
    UnsafeRename { host: String } =>
        "unsafe_rename", 2305, None,
        "other domains depend on {host}, so rename it only below one of your own domains, or below sacrificial.invalid (RFC 9874)";
    ArrivalOutOfRange { max: u16 } =>
        "arrival_out_of_range", 2004, None, "the day of arrival must be today, or one of the last {max} days";
    LastAccount { registrar: String } =>
        "last_account", 2304, None, "{registrar} has no other open account; open one first, or suspend the registrar";
    PaymentDayInvalid =>
        "payment_day_invalid", 2004, None,
        "the day of a payment can't be in the future, or more than a year ago; check its year, or leave it out";
    OnlyOwner => "only_owner", 2306, None, "nobody else could manage your users; first make a colleague an owner";
    RegistrantChanged { name: String } =>
        "registrant_changed", 2304, None,
        "the registrant of {name} has changed since this request arrived or you last read it; read its data, and decide again";
    RegistrantGone { name: String } =>
        "registrant_gone", 2303, None,
        "{name} is no longer registered or has no registrant, so there is nothing to disclose; reject the request";
    SecrecyUnavailable =>
        "secrecy_unavailable", 2306, None,
        "this legal basis allows no secrecy, so the registrant would be told; ask without secrecy only if that is acceptable";
    ContactChanged { handle: String } =>
        "contact_changed", 2304, None, "the data of {handle} has changed since you read it; read it again, and repeat your review";
    AccessNotSetUp { address: String } =>
        "access_not_set_up", 2501, None,
        "a password alone can't log in from {address}; add a client certificate or an allowed network \
         under EPP access in the control panel, or ask the registry's operator";
    DrillRunning { node: u64 } =>
        "drill_running", 2304, None, "node {node} is running a drill; try again when it has ended";
}

/// Why a rule stops early: a refusal, an outdated state (the accepting node then rebuilds the command), or a storage
/// error (the node stops, unless it is a defect).
#[derive(Debug, thiserror::Error)]
pub enum RuleError {
    #[error("{0}")]
    Refused(Refusal),
    #[error("the object changed meanwhile")]
    Superseded,
    /// This object has an overdue task. It runs first, and then the rule starts again.
    #[error("an overdue task must run first")]
    Overdue(TaskTarget),
    #[error("{0}")]
    Storage(StorageError),
}

impl From<Refusal> for RuleError {
    fn from(r: Refusal) -> RuleError {
        RuleError::Refused(r)
    }
}

impl From<StorageError> for RuleError {
    fn from(f: StorageError) -> RuleError {
        RuleError::Storage(f)
    }
}
