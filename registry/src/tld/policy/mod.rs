//! The policy of a TLD. Each key is one line in the table below: its name in policy files, its type, its default, and
//! which names a new value affects.

pub(crate) mod apply_with_name_lists;
pub(crate) mod data_model_changes;
pub(crate) mod delegation_settings;
pub(crate) mod disclosure_settings;
pub(crate) mod dns_settings;
pub(crate) mod draft;
pub(crate) mod drop_hour;
pub(crate) mod fee_threshold_notices;
pub(crate) mod icann_price_rules;
pub(crate) mod label_settings;
pub(crate) mod later_keys;
pub(crate) mod launch_settings;
pub(crate) mod life_timeline;
pub(crate) mod price_changes;
pub(crate) mod price_list_gaps;
pub(crate) mod price_validation;
pub(crate) mod pricing_settings;
pub(crate) mod registrant_settings;
pub(crate) mod search_access;
pub(crate) mod set_policy;
pub(crate) mod transfer_cost;
pub(crate) mod validation;
pub(crate) mod value_with_file_position;
pub(crate) mod verification_settings;

use crate::{
    DAY_MS,
    billing::{Currency, DropFee, EarlyAccess, LaunchPhase, PriceRow, Promotion},
    contact::ContactRole,
    domain::Domain,
    idn::IdnTableRef,
    types::{authinfo::MinStrength, time::Timestamp},
    verification::Claim,
};
use delegation_settings::{CdsPolicy, ParentDs, ServerCount};
use disclosure_settings::LegalBasis;
use dns_settings::{DnsPolicy, Percent};
use drop_hour::DropHour;
use label_settings::{LabelLength, LabelPattern, VariantPolicy};
use pricing_settings::{AdmittedRegistrars, Amounts, NoticeDays};
use registrant_settings::IdentityPolicy;
use search_access::SearchAccess;
use serde::{Deserialize, Deserializer, Serialize};
use std::{collections::BTreeSet, fmt::Display};
use verification_settings::{Countries, Hour, RiskRule, VerificationLevel, VerifyBy, VerifyOn, Weekdays};
use words::words;

/// The longest period, in days. With a whole year, one expiry could fall into the period of the previous one.
const DAYS_MAX: u16 = 364;
/// The largest number of years in any key.
const YEARS_MAX: u8 = 99;

/// The remark in policy files, key, type and default; then which names a change affects, and the feature level of
/// a later key.
macro_rules! policy {
    ($(#[doc = $remark:literal] $key:ident: $type:ty = $usual:expr, $touches:ident $(, $since:literal)?;)*) => {
        /// The policy of a TLD. The order is replicated: append only.
        #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
        pub struct Policy { $(#[doc = $remark] $(#[serde(with = $since)])? pub $key: $type,)* }

        /// The defaults suit a usual gTLD. A new TLD starts from [`Policy::for_new_tld`].
        impl Default for Policy {
            fn default() -> Policy {
                Policy { $($key: $usual,)* }
            }
        }

        /// All keys, in their order.
        pub const KEYS: &[PolicyKey] = &[$(PolicyKey {
            name: stringify!($key),
            remark: $remark,
            form: <$type as PolicyValue>::FORM,
            kind: <$type as PolicyValue>::KIND,
            affects: ChangeScope::$touches,
            since: later_keys::declared_level(concat!("" $(, $since)?)),
        },)*];

        impl Policy {
            /// Each key with its value, as a policy file writes it.
            pub fn pairs(&self) -> Vec<(&'static str, String)> {
                vec![$((stringify!($key), self.$key.text()),)*]
            }

            /// Sets a key. Returns whether the key exists and the value has the right form.
            pub fn set<'d>(&mut self, key: &str, value: impl Deserializer<'d>) -> bool {
                match key {
                    $(stringify!($key) => <$type>::deserialize(value).map(|new| self.$key = new).is_ok(),)*
                    _ => false,
                }
            }

            /// This policy with one key taken from another.
            #[must_use]
            pub fn with(&self, key: &str, other: &Policy) -> Policy {
                let mut new = self.clone();
                match key {
                    $(stringify!($key) => new.$key.clone_from(&other.$key),)*
                    _ => {}
                }
                new
            }

            /// Keys whose values are impossible, with the form that they should have.
            pub(super) fn out_of_bounds(&self) -> Vec<(&'static str, &'static str)> {
                let all = [$((stringify!($key), <$type as PolicyValue>::FORM, self.$key.is_valid()),)*];
                all.into_iter().filter(|(.., possible)| !possible).map(|(key, form, _)| (key, form)).collect()
            }
        }
    };
}

policy! {
    /// true: also enforces the limits of ICANN's registry agreement
    icann: bool = false, None;
    /// "minimum": domains have no registrant and no contacts; "maximum": they have both; "registrar": set per registrar
    data: DataModel = DataModel::Minimum, Later;
    /// the types of contacts that every domain needs: "admin", "billing", "tech"
    contacts: BTreeSet<ContactRole> = BTreeSet::new(), Later;
    /// "renew": an expired domain is renewed for a year; "hold": it leaves the DNS until it is renewed
    at_expiry: AtExpiry = AtExpiry::Renew, NextExpiry;
    /// the shortest and the longest period of a new registration, in years
    create_years: (u8, u8) = (1, 10), Later;
    /// how many years ahead an expiry date may lie
    max_years: u8 = 10, Later;
    /// days after a create in which a delete refunds it and frees the name at once
    add_grace_days: u16 = 5, Later;
    /// days after an automatic renewal in which a delete refunds it
    auto_renew_grace_days: u16 = 45, Later;
    /// days after a renewal in which a delete refunds it
    renew_grace_days: u16 = 5, Later;
    /// days after a transfer in which a delete refunds it
    transfer_grace_days: u16 = 5, Later;
    /// days that the losing registrar has to answer a transfer request; 0: transfers complete at once
    transfer_pending_days: u16 = 5, Later;
    /// what happens to a transfer request without an answer: "approve" or "reject"
    transfer_unanswered: UnansweredTransfer = UnansweredTransfer::Approve, Later;
    /// the years that a transfer adds if the request names no period
    transfer_years: u8 = 1, Later;
    /// the longest period that a transfer request may name, in years
    transfer_years_max: u8 = 1, Later;
    /// days for which a new authInfo (transfer code) is valid; 0: it doesn't expire
    authinfo_days: u16 = 14, Later;
    /// days in which a new domain can't be transferred
    lock_after_create_days: u16 = 0, Locks;
    /// days in which a transferred domain can't be transferred again
    lock_after_transfer_days: u16 = 0, Locks;
    /// with at_expiry = "hold": days in which an expired domain can be renewed
    expired_hold_days: u16 = 0, Later;
    /// days in which a deleted domain can be restored
    redemption_days: u16 = 30, Later;
    /// days that a registrar has to send the restore report; 0: none is needed
    restore_report_days: u16 = 7, Later;
    /// days from the end of redemption until the name is free
    pending_delete_days: u16 = 5, Later;
    /// "objects": name servers are host objects; "attributes": they are part of each domain
    hosts: HostModel = HostModel::Objects, None;
    /// "ds": registrars send DS records; "key": they send keys, and the registry computes the DS records
    dnssec: DnssecInterface = DnssecInterface::Ds, None;
    /// who may create domains and request transfers: "all", or a list of clIDs
    registrars: AdmittedRegistrars = AdmittedRegistrars::All, Later;
    /// refunded deletes in the add grace period, per registrar and month; further ones are charged again
    agp_free: u32 = 50, Later;
    /// the same allowance in percent of the registrar's new domains that stay; the higher one applies
    agp_percent: u32 = 10, Later;
    /// the currencies of the prices; a registrar pays in the first one in which it has an account
    currencies: Vec<Currency> = Vec::new(), Later;
    /// days of notice before a price rises: create for creates and restores, renew for renewals and transfers
    notice_days: NoticeDays = NoticeDays { create: 30, renew: 180 }, None;
    /// a command that costs more than this must state its fee with EPP's fee extension
    fee_over: Amounts = Amounts::default(), Later;
    /// true: responses with fees also show the balance and the credit limit
    fee_balance: bool = true, None;
    /// prices without tax; a registrar's own price wins over its group's, and that over the general one
    price: Vec<PriceRow> = Vec::new(), Later;
    /// temporary discounts; if several apply, the lowest price wins
    promotion: Vec<Promotion> = Vec::new(), Later;
    /// launch phases such as sunrise and landrush; a phase gets launch rules from its kind
    phases: Vec<LaunchPhase> = Vec::new(), Later;
    /// a fee on top of a create, which falls in steps
    early_access: Option<EarlyAccess> = None, Later;
    /// the zone's name servers, SOA mailbox, TTLs and own records; without servers it is not published
    dns: DnsPolicy = DnsPolicy::default(), None;
    /// the percentage of delegations that may vanish in an hour before publication waits for the operator
    dns_shrink_max: Percent = Percent(1), None;
    /// the levels of registrant verification, by risk points; []: nobody is verified
    verify: Vec<VerificationLevel> = Vec::new(), Later;
    /// risk factors, and the points that each adds
    risk: Vec<RiskRule> = Vec::new(), Later;
    /// the countries that the risk factor "abroad" doesn't count
    home: Countries = Countries::default(), Later;
    /// the events that start a verification: "create", "registrant", "transfer", "renew", "change"
    verify_on: BTreeSet<VerifyOn> = BTreeSet::from([VerifyOn::Create, VerifyOn::Registrant, VerifyOn::Change]), Later;
    /// who emails the registrant first: "registry" or "registrar"
    verify_by: VerifyBy = VerifyBy::Registry, Later;
    /// days that a registrant has to verify before its domains are suspended (leave the DNS)
    verify_days: u16 = 25, Later;
    /// days that suspended domains stay registered before they are deleted
    verify_hold_days: u16 = 30, Later;
    /// reminders are sent this many days before the suspension, and before the deletion
    verify_remind_days: Vec<u16> = vec![15, 5], Later;
    /// days that domains stay in the DNS after their registrant's data was found false
    verify_failed_days: u16 = 3, Later;
    /// years after which a renewal requires a new verification; 0: never
    verify_years: u8 = 0, Later;
    /// the days on which domains may be suspended, 1 for Monday; []: any day, at any hour
    verify_weekdays: Weekdays = Weekdays::default(), Later;
    /// the hour of suspensions on those days, in UTC
    verify_hour: Hour = Hour(0), Later;
    /// the most domains that are suspended automatically in a day; further cases wait, and staff are alerted
    verify_brake: u32 = 100, Later;
    /// true: new registrants and admin contacts need a telephone number
    needs_phone: bool = false, Later;
    /// what WHOIS and RDAP show of registrants that are legal persons: "name", "address", "email", "phone"
    publish: BTreeSet<Claim> = BTreeSet::new(), None;
    /// an allocation token with a higher discount, in percent, needs four-eyes approval
    token_alone: Percent = Percent(50), None;
    /// who can request data that is not public, on which legal basis, and how many users decide; []: nobody
    disclosure: Vec<LegalBasis> = Vec::new(), None;
    /// the strength that a new authInfo needs, 128 with icann; "legacy": 128, and a create with less is refused
    authinfo_bits: MinStrength = MinStrength::LEGACY, Later, "storage::Since::<3>";
    /// "copy": the gaining registrar gets its own copies of a domain's contacts; "keep": it must replace them
    transfer_contacts: TransferContacts = TransferContacts::Keep, Later, "storage::Since::<3>";
    /// who may search this TLD over RDAP, and so list it: "nobody", "everybody", or "token" for requester accounts
    rdap_search: SearchAccess = SearchAccess::Nobody, None, "storage::Since::<3>";
    /// true: anybody can write to a registrant through a form that doesn't show the email address
    contact_form: bool = false, None, "storage::Since::<3>";
    /// for a TLD inside another: its DS records come from the outer TLD's dns.records ("manual") or its own CDS ("cds")
    parent_ds: ParentDs = ParentDs::Manual, None, "storage::Since::<3>";
    /// CDS and CDNSKEY records of domains: "off"; "update": they change DS records; "bootstrap": they also add the first
    cds: CdsPolicy = CdsPolicy::Off, None, "storage::Since::<3>";
    /// true: domains are scanned for lame name servers and broken DNSSEC, even with cds = "off"
    delegation_checks: bool = false, None, "storage::Since::<3>";
    /// a domain that has name servers needs at least this many
    name_servers_min: ServerCount = ServerCount(0), Later, "storage::Since::<3>";
    /// IDN tables beside this file, named by language tag: RFC 7940 as "de.xml", or a list of characters as "de.txt"
    idn: Vec<IdnTableRef> = Vec::new(), Later, "storage::Since::<3>";
    /// true: only internationalized names can be registered
    idn_only: bool = false, Later, "storage::Since::<3>";
    /// variants of a registered name: "blocked" for everybody, or the allocatable ones open to its "registrant"
    variants: VariantPolicy = VariantPolicy::Blocked, Later, "storage::Since::<3>";
    /// the shortest and the longest label that registrars can register, in characters
    label_length: LabelLength = LabelLength::default(), Later, "storage::Since::<3>";
    /// regular expressions for whole labels, each with a status or a price class; the first match counts
    patterns: Vec<LabelPattern> = Vec::new(), Later, "storage::Since::<3>";
    /// the countries that a new registrant's address may be in; []: all
    registrant_countries: Countries = Countries::default(), Later, "storage::Since::<3>";
    /// the identity numbers that new registrants need: a regular expression for personal, business or both
    registrant_identity: IdentityPolicy = IdentityPolicy::default(), Later, "storage::Since::<3>";
    /// days that staff have to approve a registrar's create, before it is rejected; 0: no approval is needed
    pending_create_days: u16 = 0, Later, "storage::Since::<3>";
    /// the price of a registry lock for a year; {}: it is free
    registry_lock_fee: Amounts = Amounts::default(), Later, "storage::Since::<3>";
    /// true: a change of registrant clears the authInfo, unless the same command sets one
    authinfo_reset: bool = false, Later, "storage::Since::<4>";
    /// true: deleted domains and their release times are published as a CSV file
    drop_list: bool = false, None, "storage::Since::<4>";
    /// the hour in UTC at which deleted names are released; "any": as soon as their periods end
    drop_hour: DropHour = DropHour(None), Later, "storage::Since::<4>";
    /// true: registrants can request a link to a page with their data, domains and disclosures
    registrant_page: bool = false, None, "storage::Since::<4>";
    /// true: registrants get an email when a domain expires or is deleted, while it can still be renewed or restored
    loss_warnings: bool = false, Later, "storage::Since::<4>";
    /// an outage of this many hours pauses the TLD's harmful deadlines for seven days; 0: none does
    outage_pause_hours: u32 = 0, None, "storage::Since::<6>";
    /// with at_expiry = "hold": days in which an expired domain stays in the DNS, before its hold
    expired_zone_days: u16 = 0, Later, "storage::Since::<6>";
    /// true: a domain with clientRenewProhibited is deleted at its expiry, unless a status prohibits deletes
    delete_at_expiry: bool = false, Cancellations, "storage::Since::<6>";
    /// true: a transfer restores a deleted domain for the gaining registrar, at once and at the price of a restore
    transfer_in_redemption: bool = false, None, "storage::Since::<6>";
    /// true: a transfer that adds no year costs the transfer price of one year
    transfer_flat_fee: bool = false, Later, "storage::Since::<6>";
    /// true: only staff can give a domain another registrant, and registrars can't rename a registrant
    approval_covers_registrant: bool = false, None, "storage::Since::<6>";
    /// true: registrants can get a new authInfo (transfer code) on their page
    registrant_authinfo: bool = false, None, "storage::Since::<6>";
    /// a fee on top of the create of a released name, which falls in steps from its release
    drop_fee: Option<DropFee> = None, Later, "storage::Since::<7>";
    /// true: registrants get an email when the name servers, the DS records or the registrant of a domain change
    change_notices: bool = false, Later, "storage::Since::<9>";
}

impl Policy {
    /// The strength that a new authInfo needs.
    pub(crate) fn min_strength(&self) -> MinStrength {
        if self.icann && self.authinfo_bits != MinStrength::LEGACY {
            MinStrength::RFC_9154
        } else {
            self.authinfo_bits
        }
    }

    /// When an authInfo expires that is set at `at`.
    pub(crate) fn authinfo_until(&self, at: Timestamp) -> Timestamp {
        match self.authinfo_days {
            0 => Timestamp::LAST,
            days => at.plus_ms(i64::from(days) * DAY_MS),
        }
    }
}

/// The properties of a key, apart from its value.
#[derive(Clone, Copy, Debug)]
pub struct PolicyKey {
    pub name: &'static str,
    /// The explanation in policy files.
    pub remark: &'static str,
    /// The form of a value, as the words after "must".
    pub form: &'static str,
    pub kind: ValueKind,
    pub affects: ChangeScope,
    /// The feature level that introduced the key.
    pub since: u8,
}

/// What a key's value is. A form chooses its input by this.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ValueKind {
    Boolean,
    Number,
    Percent,
    /// One of these words.
    OneOf(&'static [&'static str]),
    /// Any number of these words.
    SomeOf(&'static [&'static str]),
    /// A list of words or numbers.
    List,
    /// A number or a word.
    Word,
    /// A table, or a list of tables.
    Toml,
}

/// Which existing names a new value affects at once. For all others it applies to periods that begin later. Periods
/// that have begun keep their end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChangeScope {
    /// No name.
    None,
    /// No name now; it applies to what begins later.
    Later,
    /// All names that have not expired: the new value decides what happens at their next expiry.
    NextExpiry,
    /// Names whose lock begins or ends because of the change.
    Locks,
    /// Names that the change schedules for deletion at their expiry, or no longer does.
    Cancellations,
}

impl ChangeScope {
    /// Whether the change from `old` to `new` at `at` affects a name at once.
    pub fn affects(self, name: &Domain, old: &Policy, new: &Policy, at: Timestamp) -> bool {
        match self {
            ChangeScope::None | ChangeScope::Later => false,
            ChangeScope::NextExpiry => name.expiry > at,
            ChangeScope::Locks => name.is_locked(old, at) != name.is_locked(new, at),
            ChangeScope::Cancellations => name.is_cancelled(old) != name.is_cancelled(new),
        }
    }
}

words! {
    /// Whether domains of a TLD have contacts. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    pub enum DataModel {
        /// No registrant, no contacts: personal data stays with the registrar.
        Minimum = "minimum",
        /// A registrant and the required contacts ("thick").
        Maximum = "maximum",
        /// Each registrar chooses one of the two for all of its names.
        Registrar = "registrar",
    }
}

words! {
    /// How name servers are registered (RFC 5731 section 1.1). The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    pub enum HostModel {
        Objects = "objects",
        Attributes = "attributes",
    }
}

words! {
    /// What registrars send for a signed delegation (RFC 5910 section 4). The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    pub enum DnssecInterface {
        Ds = "ds",
        Key = "key",
    }
}

words! {
    /// What happens at a name's expiry. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    pub enum AtExpiry {
        Renew = "renew",
        Hold = "hold",
    }
}

words! {
    /// How a transfer ends if nobody answers. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    pub enum UnansweredTransfer {
        Approve = "approve",
        Reject = "reject",
    }
}

words! {
    /// What happens to a domain's contacts at a transfer. The order is replicated: append only.
    #[derive(Default, Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    pub enum TransferContacts {
        /// The domain keeps the losing registrar's contacts.
        #[default]
        Keep = "keep",
        Copy = "copy",
    }
}

/// A value in a policy file.
pub(super) trait PolicyValue {
    /// The form of a value, as the words after "must".
    const FORM: &'static str;
    const KIND: ValueKind = ValueKind::Toml;

    /// The text of the value in TOML.
    fn text(&self) -> String;

    /// Whether the value is valid in any policy.
    fn is_valid(&self) -> bool {
        true
    }
}

fn quoted(word: impl Display) -> String {
    format!("\"{word}\"")
}

impl PolicyValue for bool {
    const FORM: &'static str = "be true or false";
    const KIND: ValueKind = ValueKind::Boolean;

    fn text(&self) -> String {
        self.to_string()
    }
}

/// Days.
impl PolicyValue for u16 {
    const FORM: &'static str = "be a whole number of days, 0 to 364";
    const KIND: ValueKind = ValueKind::Number;

    fn text(&self) -> String {
        self.to_string()
    }

    fn is_valid(&self) -> bool {
        *self <= DAYS_MAX
    }
}

/// A count.
impl PolicyValue for u32 {
    const FORM: &'static str = "be a whole number";
    const KIND: ValueKind = ValueKind::Number;

    fn text(&self) -> String {
        self.to_string()
    }
}

/// Years.
impl PolicyValue for u8 {
    const FORM: &'static str = "be a whole number of years, 0 to 99";
    const KIND: ValueKind = ValueKind::Number;

    fn text(&self) -> String {
        self.to_string()
    }

    fn is_valid(&self) -> bool {
        *self <= YEARS_MAX
    }
}

/// The minimum and maximum number of years.
impl PolicyValue for (u8, u8) {
    const FORM: &'static str = "be the least and the most years, such as [1, 10]";

    fn text(&self) -> String {
        format!("[{}, {}]", self.0, self.1)
    }

    fn is_valid(&self) -> bool {
        1 <= self.0 && self.0 <= self.1 && self.1 <= YEARS_MAX
    }
}

impl PolicyValue for BTreeSet<ContactRole> {
    const FORM: &'static str =
        "be a list of \"admin\", \"billing\" and \"tech\", such as [\"admin\", \"tech\"] or []";
    const KIND: ValueKind = ValueKind::SomeOf(&["admin", "billing", "tech"]);

    fn text(&self) -> String {
        format!("[{}]", self.iter().map(quoted).collect::<Vec<_>>().join(", "))
    }
}

impl PolicyValue for MinStrength {
    const FORM: &'static str = "be a whole number of bits, 20 to 128, or \"legacy\"";
    const KIND: ValueKind = ValueKind::Word;

    fn text(&self) -> String {
        self.0.map_or_else(|| quoted("legacy"), |bits| bits.to_string())
    }

    fn is_valid(&self) -> bool {
        self.0.is_none_or(|bits| (20..=128).contains(&bits))
    }
}

impl PolicyValue for DataModel {
    const FORM: &'static str = "be \"minimum\", \"maximum\" or \"registrar\"";
    const KIND: ValueKind = ValueKind::OneOf(&["minimum", "maximum", "registrar"]);

    fn text(&self) -> String {
        quoted(self.as_str())
    }
}

impl PolicyValue for HostModel {
    const FORM: &'static str = "be \"objects\" or \"attributes\"";
    const KIND: ValueKind = ValueKind::OneOf(&["objects", "attributes"]);

    fn text(&self) -> String {
        quoted(self.as_str())
    }
}

impl PolicyValue for DnssecInterface {
    const FORM: &'static str = "be \"ds\" or \"key\"";
    const KIND: ValueKind = ValueKind::OneOf(&["ds", "key"]);

    fn text(&self) -> String {
        quoted(self.as_str())
    }
}

impl PolicyValue for AtExpiry {
    const FORM: &'static str = "be \"renew\" or \"hold\"";
    const KIND: ValueKind = ValueKind::OneOf(&["renew", "hold"]);

    fn text(&self) -> String {
        quoted(self.as_str())
    }
}

impl PolicyValue for TransferContacts {
    const FORM: &'static str = "be \"copy\" or \"keep\"";
    const KIND: ValueKind = ValueKind::OneOf(&["copy", "keep"]);

    fn text(&self) -> String {
        quoted(self.as_str())
    }
}

impl PolicyValue for UnansweredTransfer {
    const FORM: &'static str = "be \"approve\" or \"reject\"";
    const KIND: ValueKind = ValueKind::OneOf(&["approve", "reject"]);

    fn text(&self) -> String {
        quoted(self.as_str())
    }
}
