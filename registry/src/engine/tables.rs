//! Every table and index of the registry, one line each. `docs/reference/tables.md` describes the files.
//!
//! The numbers and the names in quotes are part of the file format, and are never reused. An edge can read the tables
//! that are `public`, and [`crate::public`] decides which rows it has of them.

use crate::{
    ContactId, DisclosureId, HostId, RegistrarId, TldId,
    audit::daily_usage_counts::{DayKey, Usage, UsageCursor},
    auth::{
        PanelSession, RoleSet, SessionToken, User,
        api_token::{ApiToken, ApiTokenKey},
        approval::{Approval, ApprovalSettings, DailyTotals},
    },
    billing::{
        self, AccountKey, AdvanceKey, AdvancePayment, AgpCounts, AgpRefund, Currency, LedgerAccount,
        Promotion,
    },
    clearinghouse::{self, lordn},
    cluster::{accepted_findings::AcceptedFinding, drill_results::Drill, node::Node},
    contact::{Contact, ValueHash},
    crypto::{keys::KeyEpoch, seal::Sealed},
    disclosure::{self, DisclosureRequest},
    domain::Domain,
    duties::{Channel, Delivery, DeliveryKey, Destination},
    engine::{
        event::EventKey,
        idempotency_key::{KeyHash, KeyUse},
        journal::{JournalKey, JournalRow},
        scheduler::{QueueHead, TaskTarget},
    },
    host::Host,
    idn::{IdnLabel, IdnSource, IdnState, IdnTable, VariantSet},
    import::Import,
    indexes,
    mail::{
        RecipientQuota,
        outbox::{self, DeferredMail, MailKey},
    },
    poll::queue::PollQueue,
    privacy::former_data::{FormerVersion, VersionKey},
    public,
    registrar::{BulkMove, Registrar},
    reports,
    repository::{Repository, public_settings::PublicSettings, query_rules::StoredQueryRule},
    tld::{
        LabelEntry, LabelHistoryKey, ListChange, ListEntry, ListPart, PolicyDraft, Tld, branding::Branding,
    },
    types::{domain_name::DomainName, svtrid::SvTrid, time::Month},
    verification::{
        AttestationRevocation, CaseScope, Claims, SuspensionLimit, VerificationCase,
        yearly_statistics::CountKey,
    },
    zone::{CdsRequest, DnsProvider, DomainFindings, PublishedZone, ScanProgress, ZoneDiff, ZoneNode},
};
use storage::{Index, Table, TableMeta};

/// Policy of the repository; the only key is 0.
pub const REPOSITORY: Table<u8, Repository> = Table::new(1, "repository").public();
/// The only key is 0.
pub const BRANDING: Table<u8, Branding> = Table::new(99, "branding").public();
/// The only key is 0.
pub const PUBLIC_SETTINGS: Table<u8, PublicSettings> = Table::new(248, "public_settings").public();
/// A network as text → its rule for public queries.
pub const QUERY_RULE: Table<String, StoredQueryRule> = Table::new(249, "query_rule").public();
pub const TLD: Table<DomainName, Tld> = Table::new(2, "tld").public();
/// Reserved and blocked labels: (TLD number, label).
pub const LABEL_ENTRY: Table<(TldId, String), LabelEntry> = Table::new(3, "mark").public();
/// The host names of the registry's own services, and their suffixes.
pub const SERVICE_NAME: Index<DomainName> = Index::new(237, "service_name").public();
/// What the lists said about a label before each change.
pub const FORMER_LABEL_ENTRY: Table<LabelHistoryKey, ListEntry> = Table::new(96, "former_mark");
/// Long changes to the lists that are not written yet, by number.
pub const LIST_CHANGE: Table<u64, ListChange> = Table::new(97, "list_change").public();
/// (change, last label) → a part of its entries.
pub const LIST_PART: Table<(u64, String), ListPart> = Table::new(98, "list_part");
pub const REGISTRAR: Table<RegistrarId, Registrar> = Table::new(4, "registrar").cached();
/// Folded clID → registrar.
pub const REGISTRAR_HANDLE: Table<String, RegistrarId> = Table::new(5, "registrar_handle").public();
pub const DOMAIN: Table<DomainName, Domain> = Table::new(6, "domain");
/// (sponsor, name)
pub const DOMAIN_SPONSOR: Index<(RegistrarId, DomainName)> = Index::new(7, "domain_sponsor");
/// Pending transfers: (losing or gaining registrar, deadline in milliseconds, name). Registrar 0 has all of them.
pub const DOMAIN_TRANSFER: Index<(RegistrarId, i64, DomainName)> = Index::new(75, "domain_transfer");
/// Losing registrar, deadline, contact: the transfers of contacts that wait for an answer.
pub const CONTACT_TRANSFER: Index<(RegistrarId, i64, ContactId)> = Index::new(77, "contact_transfer");
/// Transferred domains that wait for copies of their contacts.
pub const COPY_QUEUE: Index<DomainName> = Index::new(76, "copy_queue");
/// (contact, domain): makes a contact `linked`.
pub const DOMAIN_CONTACT: Index<(ContactId, DomainName)> = Index::new(8, "domain_contact");
/// (host, domain): makes a host `linked`.
pub const DOMAIN_HOST: Index<(HostId, DomainName)> = Index::new(9, "domain_host").public();
/// (host attribute with its labels from the right, domain): the attributes below another registrable name.
pub const ATTRIBUTE_LINK: Index<(String, DomainName)> = Index::new(205, "attribute_link");
/// 0 → how far the search for those attributes is, while it runs.
pub const ATTRIBUTE_SCAN: Table<u8, crate::domain::AttributeScan> = Table::new(206, "attribute_scan");
/// (TLD, label or index label) → its release, while its drop fee lasts.
pub const RELEASED_LABEL: Table<(DomainName, String), crate::domain::ReleasedLabel> =
    Table::new(209, "released_label").public();
pub const HOST: Table<HostId, Host> = Table::new(10, "host").cached();
pub const HOST_NAME: Table<DomainName, HostId> = Table::new(11, "host_name").cached().public();
/// (superordinate domain, host)
pub const HOST_SUPERORDINATE: Index<(DomainName, HostId)> = Index::new(12, "host_superordinate");
pub const CONTACT: Table<ContactId, Contact> = Table::new(13, "contact").cached();
/// Folded handle → contact.
pub const CONTACT_HANDLE: Table<String, ContactId> = Table::new(14, "contact_handle").cached();
/// (instant in ms, kind, object): deadlines.
pub const DUE: Index<(i64, u8, TaskTarget)> = Index::new(15, "due");
/// (registrar, message): the message queues.
pub const POLL: Table<(RegistrarId, u64), EventKey> = Table::new(16, "poll");
/// (log index, step): everything that happened, in order, for ever.
pub const JOURNAL: Table<JournalKey, JournalRow> = Table::new(17, "journal");
/// svTRID → journal row; in memory, rebuilt from the end of the journal.
pub const OUTCOME: Table<SvTrid, JournalKey> = Table::volatile(18, "outcome");
/// (instant in ms at which the outcome is forgotten, svTRID); in memory.
pub const OUTCOME_UNTIL: Index<(i64, SvTrid)> = Index::volatile(19, "outcome_until");
/// 0 → an instant in ms before which no outcome is to be forgotten; in memory.
pub const OUTCOME_HEAD: Table<u8, u64> = Table::volatile(200, "outcome_head");
/// (registrar, hash of an idempotency key) → its request and journal row.
pub const IDEMPOTENCY_KEY: Table<(RegistrarId, KeyHash), KeyUse> = Table::new(144, "idempotency_key");
/// (instant in ms at which the key expires, registrar, hash)
pub const IDEMPOTENCY_UNTIL: Index<(i64, RegistrarId, KeyHash)> = Index::new(145, "idempotency_until");
/// 0 → an instant in ms before which no key expires.
pub const IDEMPOTENCY_HEAD: Table<u8, u64> = Table::new(146, "idempotency_head").cached();
/// Registrar → how many messages wait and where they begin, so that a poll need not count or search them.
pub const POLL_QUEUE: Table<RegistrarId, PollQueue> = Table::new(20, "poll_queue");
/// IANA id → registrar.
pub const REGISTRAR_IANA: Table<u32, RegistrarId> = Table::new(21, "registrar_iana").public();
/// (folded name, registrar): names need not be unique.
pub const REGISTRAR_NAME: Index<(String, RegistrarId)> = Index::new(22, "registrar_name").public();
/// Suspended registrars. Checked for every command of a registrar, and read by every node.
pub const REGISTRAR_SUSPENDED: Index<RegistrarId> = Index::new(23, "registrar_suspended");
/// API tokens by registrar and number.
pub const API_TOKEN: Table<(RegistrarId, u64), ApiToken> = Table::new(148, "api_token").cached();
/// SHA-256 of a secret → its token.
pub const API_TOKEN_HASH: Table<[u8; 32], ApiTokenKey> = Table::new(149, "api_token_hash");
/// The numbers of the API tokens that staff made. They stay for ever, because the journal names revoked tokens too.
pub const STAFF_TOKEN: Index<u64> = Index::new(181, "staff_token");
/// The registrars that may not use the HTTP API.
pub const API_REFUSED: Index<RegistrarId> = Index::new(186, "api_refused");
/// Webhook endpoints by registrar and number.
pub const WEBHOOK: Table<(RegistrarId, u64), crate::webhook::Webhook> = Table::new(187, "webhook");
/// Epochs of the sealing keys, by number; no secrets.
pub const KEY_EPOCH: Table<u32, KeyEpoch> = Table::new(24, "key_epoch").cached();
/// The public halves of the recovery keys, by number. The last one is in use.
pub const RECOVERY_KEY: Table<u32, crate::crypto::recovery_key::RecoveryKey> =
    Table::new(250, "recovery_key");
/// Nodes that were allocated or removed, by number. Rows stay for ever.
pub const NODE: Table<u64, Node> = Table::new(25, "node").public();
/// Domain → the report of its last restore, sealed.
pub const RESTORE_REPORT: Table<DomainName, Sealed> = Table::new(26, "restore_report");
/// (kind, owner) → a sealed value of another table's row.
pub const SEALED_VALUE: Table<(String, String), Sealed> = Table::new(120, "sealed_value");
/// (kind, name, journal row): the last row of each removed object, where its history begins.
pub const ENDED: Index<(u8, String, JournalKey)> = Index::new(27, "ended");
/// Number → the name of a removed host, contact or registrar, for histories and the journal.
pub const FORMER_NAME: Table<u64, String> = Table::new(28, "former_name");
/// Domain → how many subordinate hosts it has, so that creates and checks need not count them.
pub const HOST_COUNT: Table<DomainName, u64> = Table::new(29, "host_count");
/// Users by name, including removed ones. Rows stay for ever.
pub const USER: Table<String, User> = Table::new(30, "person");
/// (registrar, or 0 for the registry; name): users who are not removed.
pub const USER_BY_TENANT: Index<(RegistrarId, String)> = Index::new(31, "person_of");
/// Certificate or Unix user → user, for the operator's API.
pub const USER_CREDENTIAL: Table<String, String> = Table::new(32, "person_proof");
/// User → the number of the last one-time code used.
pub const USER_LAST_TOTP: Table<String, u64> = Table::new(33, "person_code");
/// User → the instant in ms at which their latest session of the control panel began.
pub const USER_LAST_SIGN_IN: Table<String, u64> = Table::new(241, "user_last_sign_in");
/// User → e-mail address, links, recovery codes and passkeys.
pub const USER_SIGN_IN: Table<String, crate::auth::sign_in::SignIn> = Table::new(105, "user_sign_in");
/// Id of a contact or host → the instant in ms since which nothing uses it.
pub const UNUSED: Table<u64, u64> = Table::new(106, "unused");
/// (contact, journal row that replaced its data) → that data, sealed.
pub const FORMER_CONTACT: Table<VersionKey, FormerVersion> = Table::new(107, "former_contact");
/// (instant in ms at which it was replaced, version)
pub const FORMER_CONTACT_END: Index<(i64, VersionKey)> = Index::new(108, "former_contact_end");
/// Hash of a token → session of the control panel.
pub const SESSION: Table<SessionToken, PanelSession> = Table::new(34, "session");
/// (user, hash of a token)
pub const SESSION_BY_USER: Index<(String, SessionToken)> = Index::new(35, "session_of");
/// (instant in ms at which it ends, hash of a token)
pub const SESSION_END: Index<(i64, SessionToken)> = Index::new(36, "session_end");
/// Pending and decided approvals, by number.
pub const APPROVAL: Table<u64, Approval> = Table::new(37, "approval");
/// Staff user → what they did without approval on their last day of such work.
pub const DAILY_TOTALS: Table<String, DailyTotals> = Table::new(39, "daily_totals");
/// The only key is 0.
pub const APPROVAL_SETTINGS: Table<u8, ApprovalSettings> = Table::new(180, "approval_settings");
/// Registrar → the progress of the operator's move of everything that it has.
pub const BULK_MOVE: Table<RegistrarId, BulkMove> = Table::new(38, "bulk_move");
/// Domains that renew for free instead of expiring.
pub const EXPIRY_EXEMPT: Index<DomainName> = Index::new(141, "expiry_exempt");
/// Coming and recent maintenance, by id.
pub const MAINTENANCE: Table<u64, crate::notices::MaintenanceRow> = Table::new(142, "maintenance");
/// The latest notices to registrars, by number.
pub const NOTICE: Table<u64, crate::notices::Notice> = Table::new(143, "notice");
/// Published zones.
pub const ZONE: Table<DomainName, PublishedZone> = Table::new(40, "zone");
/// (zone, labels from the right) → the published records of a name, in the canonical order of the DNS.
pub const ZONE_NODE: Table<(TldId, String), ZoneNode> = Table::new(41, "zone_node");
/// (zone, number) → the changes from one serial to the next.
pub const ZONE_DIFFERENCE: Table<(TldId, u64), ZoneDiff> = Table::new(42, "zone_difference");
/// (zone, name) → a removal that waits for `zone approve`.
pub const ZONE_WITHHELD: Table<(TldId, DomainName), crate::zone::WithheldRemoval> =
    Table::new(204, "zone_withheld");
/// 0 → the least serial of the catalog zone, so that the serial also rises when a zone is removed.
pub const CATALOG_BASE: Table<u8, u64> = Table::new(44, "catalog_base");
/// How many delegations each registrar has redirected or removed lately, and its alarms.
pub const DELEGATION_CHANGES: Table<RegistrarId, crate::audit::mass_changes::DelegationChanges> =
    Table::new(45, "delegation_changes");
/// The name that a host gave up, the journal row that renamed it, and its new name.
pub const HOST_RENAME: Index<(String, JournalKey, String)> = Index::new(46, "host_rename");
/// The journal row that removed a host. Rows have only names, and several hosts can end with the same one.
pub const HOST_END: Table<HostId, JournalKey> = Table::new(47, "host_end");
/// Providers that receive the zones, by name.
pub const PROVIDER: Table<String, DnsProvider> = Table::new(43, "provider");
/// The last CDS request of a domain, or of a TLD inside another one, that was accepted.
pub const CDS_ACCEPTED: Table<DomainName, CdsRequest> = Table::new(150, "cds_accepted");
/// Registrars that don't want DS automation.
pub const CDS_OPT_OUT: Index<RegistrarId> = Index::new(151, "cds_opt_out");
/// Domains whose last delegation check found something.
pub const DELEGATION_FINDINGS: Table<DomainName, DomainFindings> = Table::new(152, "delegation_findings");
/// (sponsor, name) of those domains.
pub const DELEGATION_FINDINGS_SPONSOR: Index<(RegistrarId, DomainName)> =
    Index::new(153, "delegation_findings_sponsor");
/// 0 → how far the scan of all domains is.
pub const DELEGATION_SCAN: Table<u8, ScanProgress> = Table::new(154, "delegation_scan");
/// Domains whose DS records were last set by CDS records, or removed manually.
pub const CDS_STATE: Table<DomainName, crate::zone::CdsState> = Table::new(155, "cds_state");
/// Domains whose CDS request was not confirmed by all name servers.
pub const CDS_RETRY: Table<DomainName, crate::zone::CdsRetry> = Table::new(156, "cds_retry");
/// (registrar, day since 1970) → counts for charts.
pub const USAGE: Table<DayKey, Usage> = Table::new(57, "usage");
/// 0 → how far the journal has been counted for [`USAGE`].
pub const USAGE_CURSOR: Table<u8, UsageCursor> = Table::new(58, "usage_place");

/// (kind of owner, its number, currency): accounts of registrars, and those on the other side of their entries.
pub const ACCOUNT: Table<AccountKey, LedgerAccount> = Table::new(50, "account");
/// (TLD, promotion, registrar or 0): how often a limited promotion was used.
pub const PROMOTION_USE: Table<(TldId, String, RegistrarId), u64> = Table::new(51, "promotion_use");
/// (log index, step, event) of a charge: how much of it was refunded. A manual entry or a payment is here once it is
/// reversed.
pub const REFUNDED: Table<(u64, u16, u16), u64> = Table::new(52, "given_back");
/// (registrar, TLD, month): how many new domains were kept, and how many were deleted in their add grace period.
pub const ADD_GRACE: Table<(RegistrarId, TldId, Month), AgpCounts> = Table::new(53, "add_grace");
/// (registrar, TLD, month, number): the refund for each deleted domain, until the month is over.
pub const ADD_GRACE_DELETED: Table<(RegistrarId, TldId, Month, u32), AgpRefund> =
    Table::new(54, "add_grace_deleted");
/// SHA-256 of an allocation token → what it can be used for.
pub const TOKEN: Table<[u8; 32], billing::AllocationToken> = Table::new(55, "token");
/// (currency, the bank's reference) → the entry of a payment.
pub const PAYMENT: Table<(Currency, String), EventKey> = Table::new(56, "payment");
/// (log index, step, event) of every payment, from feature level 3.
pub const PAYMENT_ORDER: Index<(u64, u16, u16)> = Index::new(130, "payment_order");

/// Disclosure requests, by number.
pub const DISCLOSURE: Table<DisclosureId, DisclosureRequest> = Table::new(80, "request");
/// Accounts of frequent requesters, by name. Rows stay for ever.
pub const REQUESTER: Table<String, disclosure::RequesterAccount> = Table::new(81, "requester");
/// (requester, request): what is under way.
pub const DISCLOSURE_BY_REQUESTER: Index<(String, DisclosureId)> = Index::new(82, "request_of");
/// (instant in ms at which the decision is due, request): undecided requests.
pub const DISCLOSURE_OPEN: Index<(i64, DisclosureId)> = Index::new(83, "request_open");
/// (contact, request): who got a registrant's data, or wants it.
pub const DISCLOSURE_BY_REGISTRANT: Index<(ContactId, DisclosureId)> = Index::new(84, "request_holder");

/// The seller; the only key is 0.
pub const SELLER: Table<u8, billing::Seller> = Table::new(60, "seller");
/// (1 for credit notes, year, number): invoices and credit notes as issued.
pub const INVOICE: Table<(u8, u32, u64), billing::Invoice> = Table::new(61, "invoice");
/// (registrar, currency, month) → the number of its invoice.
pub const BILLED: Table<(RegistrarId, Currency, Month), billing::InvoiceNumber> = Table::new(62, "billed");

/// 0 → the cluster's feature level, once it was raised ([`crate::engine::feature_level`]).
/// 1 → the log index from which purges remove host attributes, if a TLD had them before.
pub const LEVEL: Table<u8, u64> = storage::codec::LEVEL;
/// (contact, TLD) → what the registrant still has to prove there, and by when.
pub const CASE: Table<(ContactId, DomainName), VerificationCase> = Table::new(70, "case");
/// The hash of an e-mail address → the mails that it got in the last day.
pub const RECIPIENT_QUOTA: Table<ValueHash, RecipientQuota> = Table::new(71, "reach");
/// TLD → how many domains were suspended today because their registrants were not verified.
pub const SUSPENSION_LIMIT: Table<DomainName, SuspensionLimit> = Table::new(72, "brake");
/// 0 → where the search for due work begins: no row of [`DUE`] is before it.
pub const DUE_HEAD: Table<u8, QueueHead> = Table::new(63, "due_head");
/// (TLD, promotion) → a promotion that is no longer in the TLD's policy. Its name stays taken.
pub const PROMOTION_ENDED: Table<(TldId, String), Promotion> = Table::new(64, "promotion_ended");
/// (registrar, currency, year, number) → what no monthly invoice has deducted of an advance invoice yet.
pub const ADVANCE: Table<AdvanceKey, AdvancePayment> = Table::new(65, "advance");
/// Day since 1970 → the seller as it was before its first change on that day.
pub const FORMER_SELLER: Table<i64, billing::FormerSeller> = Table::new(66, "former_seller");
/// (year, number, month) → the net sum of that month's manual entries that credit the invoice.
pub const INVOICE_CREDITED: Table<(u32, u64, Month), u64> = Table::new(67, "invoice_credited");
/// Invoice → the sum of the payments that named it.
pub const INVOICE_PAID: Table<(u8, u32, u64), u64> = Table::new(121, "invoice_paid");
/// The year and number of an invoice, and those of a corrected invoice for it.
pub const INVOICE_CORRECTION: Index<(u32, u64, u32, u64)> = Index::new(242, "invoice_correction");
/// Invoice → the time of its last reminder.
pub const INVOICE_REMINDED: Table<(u8, u32, u64), u64> = Table::new(131, "invoice_reminded");
/// Sponsor, deadline in ms, and a domain whose restore waits for its report.
pub const RESTORE_REPORT_DUE: Index<(RegistrarId, i64, DomainName)> = Index::new(132, "restore_report_due");
/// 0 → the counterparty. Only a sandbox has this row, from its first command on.
pub const SANDBOX: Table<u8, RegistrarId> = Table::new(133, "sandbox");
/// (registrar, item of the checklist) → the first command that passed it.
pub const SANDBOX_CHECK: Table<(RegistrarId, String), JournalKey> = Table::new(134, "sandbox_check");
/// Transactions from bank statements, by number.
pub const BANK_TRANSACTION: Table<u64, billing::BankTransaction> = Table::new(122, "bank_transaction");
/// (booking day in ms, currency, the bank's reference) → the number of the transaction.
pub const BANK_REFERENCE: Table<billing::BankKey, u64> = Table::new(123, "bank_reference");
/// Bank transactions that wait for staff.
pub const BANK_UNASSIGNED: Index<u64> = Index::new(124, "bank_unassigned");
/// The digest of a header → what staff chose for a bank's CSV files.
pub const BANK_CSV_FORMAT: Table<[u8; 32], billing::BankCsvFormat> = Table::new(231, "bank_csv_format");
/// (TLD, month, registrar) → what the journal says it did.
pub const FIGURES: Table<reports::FiguresKey, reports::Figures> = Table::new(125, "figures");
/// 0 → how far the journal has been counted for [`FIGURES`].
pub const FIGURES_CURSOR: Table<u8, reports::FiguresCursor> = Table::new(126, "figures_cursor");
/// (TLD or 0, month, node, its start) → the queries and commands that the process answered.
pub const NODE_COUNTS: Table<reports::NodeKey, reports::NodeCounts> = Table::new(127, "node_counts");
/// (TLD, month) → DNS queries and transfer disputes, as staff entered them.
pub const STAFF_FIGURES: Table<(TldId, Month), reports::StaffFigures> = Table::new(128, "staff_figures");
/// (TLD, month of the decision, log index) → a request for an exemption from the add grace limit.
pub const AGP_EXEMPTION: Table<(TldId, Month, u64), reports::AgpExemption> = Table::new(129, "agp_exemption");
/// How far the journal's mails have been sent; the only key is 0.
pub const OUTBOX_CURSOR: Table<u8, outbox::OutboxCursor> = Table::new(90, "outbox_place");
/// (log index, step, event) of a mail that is urgent, or that the server refused → when it is tried next.
pub const OUTBOX: Table<MailKey, DeferredMail> = Table::new(91, "outbox");
/// (case, beginning of the SHA-256 of the provider's reference) → when the provider responded, in ms.
pub const PROVIDER_RESULT: Table<(u64, u64), u64> = Table::new(92, "service_answer");
/// (TLD, channel) → where its deposits or reports go.
pub const DESTINATION: Table<(DomainName, Channel), Destination> = Table::new(190, "destination");
/// (TLD, kind, start of the period in ms) → a deposit or report with its receipt.
pub const DELIVERY: Table<DeliveryKey, Delivery> = Table::new(191, "delivery");
/// Reports that wait to be sent to ICANN.
pub const REPORT_QUEUE: Index<DeliveryKey> = Index::new(192, "report_queue");
/// The only key is 0.
pub const TMCH_TRUST: Table<u8, clearinghouse::Trust> = Table::new(164, "tmch_trust");
pub const TMCH_LIST: Table<u8, clearinghouse::ListState> = Table::new(165, "tmch_list");
/// (list; label, SMD ID or serial number)
pub const TMCH_ENTRY: Table<(u8, String), clearinghouse::ListEntry> = Table::new(166, "tmch_entry");
/// Allocations that are not reported yet.
pub const LORDN_LINE: Table<lordn::LineKey, lordn::QueuedLine> = Table::new(167, "lordn_line");
pub const LORDN_FILE: Table<lordn::FileKey, lordn::LordnFile> = Table::new(168, "lordn_file");
/// Each file as it is sent.
pub const LORDN_TEXT: Table<lordn::FileKey, String> = Table::new(169, "lordn_text");
/// Imports from other registries, by number.
pub const IMPORT: Table<u64, Import> = Table::new(85, "import");
/// Number → a role whose permissions are not the default ones.
pub const ROLE: Table<u16, RoleSet> = Table::new(93, "role");
/// Policy changes that users work on, by number.
pub const DRAFT: Table<u64, PolicyDraft> = Table::new(94, "draft");
/// 0 → the latest `data repair`, and what it has left to do.
pub const DATA_REPAIR: Table<u8, crate::integrity::RepairState> = Table::new(48, "data_repair");
/// Time in ms at which it began → a drill with its result.
pub const DRILL: Table<i64, Drill> = Table::new(95, "drill");
/// The id of a finding of `doctor` → who accepted it, and what it said then.
pub const ACCEPTED_FINDING: Table<String, AcceptedFinding> = Table::new(240, "accepted_finding");
/// The id of a failure of `doctor` → what staff were told of it, until it is over.
pub const NOTIFIED_FAILURE: Table<String, crate::cluster::failures::CheckFailure> =
    Table::new(247, "notified_failure");
/// (series, year or 0, the number before a gap) → the number after it.
pub const SKIPPED_NUMBERS: Table<(u8, u32, u64), u64> = Table::new(101, "skipped_numbers");

/// Registrar → the progress of the revocation of its attestations.
pub const REVOCATION: Table<RegistrarId, AttestationRevocation> = Table::new(73, "distrust");
/// (TLD, year, what is counted) → a verification statistic.
pub const VERIFY_COUNT: Table<CountKey, u64> = Table::new(74, "verify_count");

/// Imported ROID in upper case → contact.
pub const CONTACT_ROID: Table<String, ContactId> = Table::new(160, "contact_roid");
/// Log index → a message to a registrant, until its mail is sent.
pub const REGISTRANT_MESSAGE: Table<u64, crate::mail::registrant_message::StoredMessage> =
    Table::new(161, "registrant_message");

/// SHA-256 of an IDN table's file → the compiled table.
pub const IDN_TABLE: Table<[u8; 32], IdnTable> = Table::new(135, "idn_table").public();
/// The same → the file.
pub const IDN_SOURCE: Table<[u8; 32], IdnSource> = Table::new(136, "idn_source").public();
/// TLD → its IDN tables in force, and the progress of a change.
pub const IDN_STATE: Table<TldId, IdnState> = Table::new(137, "idn_state").public();
/// (TLD, A-label) → its IDN table and its index label.
pub const IDN_LABEL: Table<(TldId, String), IdnLabel> = Table::new(138, "idn_label").public();
/// (TLD, index label) → the A-labels that have it.
pub const VARIANT_SET: Table<(TldId, String), VariantSet> = Table::new(139, "variant_set").public();
/// (deadline in ms, domain): creates that wait for a decision.
pub const PENDING_CREATE: Index<(i64, DomainName)> = Index::new(140, "pending_create");
/// Applications for names, by id. Decided ones stay.
pub const APPLICATION: Table<u64, crate::launch::Application> = Table::new(210, "application");
/// (TLD, index label, id) of undecided applications.
pub const APPLICATION_LABEL: Index<(TldId, String, u64)> = Index::new(211, "application_label");
/// (contact or host, id) of undecided applications.
pub const APPLICATION_LINK: Index<(u64, u64)> = Index::new(212, "application_link");
/// (sponsor, id) of undecided applications.
pub const APPLICATION_SPONSOR: Index<(RegistrarId, u64)> = Index::new(213, "application_sponsor");
/// Applications that wait for staff.
pub const APPLICATION_PENDING: Index<u64> = Index::new(214, "application_pending");
/// Domains that came with a mark, a claim or an application.
pub const LAUNCH_REGISTRATION: Table<DomainName, crate::launch::LaunchRegistration> =
    Table::new(215, "launch_registration");
/// TLD → the end of the claims for its last release of names. The row also shows that its claims period has begun.
pub const RELEASE_CLAIMS: Table<TldId, crate::launch::ReleaseClaims> = Table::new(201, "release_claims");
/// (TLD, released label or its index label) → the end of its claims.
pub const LABEL_CLAIMS: Table<(TldId, String), crate::launch::ReleaseClaims> =
    Table::new(202, "label_claims");
/// (TLD, log index of a policy that released names) → the TLD before that, and the end of their claims.
pub const FORMER_LABEL_RULES: Table<(TldId, u64), crate::launch::FormerLabelRules> =
    Table::new(203, "former_label_rules");
/// Domain → what cases and a registry lock want of it, and what they have replaced.
pub const RESTRICTION: Table<DomainName, crate::restriction::Restrictions> = Table::new(170, "restriction");
/// (host or contact, domain): objects that a restriction of the domain may cover.
pub const RESTRICTION_COVER: Index<(u64, DomainName)> = Index::new(171, "restriction_cover");
/// Domain or contact → the server statuses that each of staff's measures holds.
pub const STAFF_STATUSES: Table<u64, crate::restriction::StaffStatuses> = Table::new(179, "staff_statuses");
/// Abuse cases, court orders and disputes, by number.
pub const DOMAIN_CASE: Table<u64, crate::cases::DomainCase> = Table::new(172, "domain_case");
/// (domain, case)
pub const DOMAIN_CASE_NAME: Index<(DomainName, u64)> = Index::new(173, "domain_case_name");
/// (registrar, case): the cases that a registrar sees.
pub const DOMAIN_CASE_REGISTRAR: Index<(RegistrarId, u64)> = Index::new(174, "domain_case_registrar");
/// (queue, deadline in ms, case): open cases.
pub const DOMAIN_CASE_QUEUE: Index<(u8, i64, u64)> = Index::new(175, "domain_case_queue");
/// (feed, domain) → the registration that the feed has reported.
pub const FEED_LISTED: Table<(String, DomainName), crate::DomainId> = Table::new(176, "feed_listed");
/// Registrar → a day since 1970, and how many requests about registry locks it made on it.
pub const LOCK_REQUEST_COUNT: Table<RegistrarId, (u64, u16)> = Table::new(178, "lock_request_count");
/// Registry locks and requests for them, by domain.
pub const REGISTRY_LOCK: Table<DomainName, crate::registry_lock::RegistryLock> =
    Table::new(177, "registry_lock");

/// 0 → how far the tables below are built ([`crate::indexes`]).
pub const INDEX_BUILD: Table<u8, indexes::BuildProgress> = Table::new(109, "index_build").cached();
/// Contact or host with many links → 1. It is a table, because only those are cached.
pub const COUNTED_OBJECT: Table<u64, u64> = Table::new(110, "counted_object").cached();
/// How many links each group of such an object has.
pub const LINK_COUNT: Table<indexes::LinkGroup, u64> = Table::new(111, "link_count");
/// (group, domain): the domains that have such a contact as their registrant, except deleted ones.
pub const REGISTRANT_DOMAIN: Index<(indexes::LinkGroup, DomainName)> = Index::new(112, "registrant_domain");
/// (group, expiry in ms, name) of every domain.
pub const DOMAIN_GROUP: Index<indexes::DomainKey> = Index::new(113, "domain_group");
/// (sponsor, kind, folded handle or name) of every contact and host.
pub const SPONSORED: Index<(RegistrarId, u8, String)> = Index::new(114, "sponsored");
/// (whether it is subordinate, labels from the right) of every host.
pub const HOST_SUFFIX: Index<(bool, String)> = Index::new(115, "host_suffix");
/// (registrar or TLD, kind, name or number): what else prevents its deletion.
pub const REFERENCE: Index<(String, u8, String)> = Index::new(116, "reference");
/// Open verification cases by urgency, for staff and for each registrar that sees them.
pub const CASE_QUEUE: Index<indexes::CaseRank> = Index::new(117, "case_queue");
/// (registrar, journal row or stretch of the log): where the journal concerns a registrar.
pub const REGISTRAR_JOURNAL: Index<(RegistrarId, JournalKey)> = Index::new(118, "registrar_journal");
/// The ledger's entries, added up by account, month and kind.
pub const LEDGER_SUM: Table<indexes::LedgerGroup, indexes::LedgerSum> = Table::new(119, "ledger_sum");

/// Undos and other bulk jobs, by the number of their bulk action.
pub const BULK_JOB: Table<u64, crate::bulk::BulkJob> = Table::new(182, "bulk_job");
/// (the author's registrar or 0, job): the jobs that are not finished.
pub const BULK_RUNNING: Index<(RegistrarId, u64)> = Index::new(183, "bulk_running");
/// (job, the item's number from 0) → what became of it.
pub const BULK_RESULT: Table<(u64, u64), crate::bulk::BulkResult> = Table::new(184, "bulk_result");

// Only edges have rows in the following tables.

pub const PUBLIC_MARK: Index<u8> = storage::PUBLIC_MARK;
pub const PUBLIC_DOMAIN: Table<DomainName, public::DomainRow> = Table::new(217, "public_domain").public();
pub const PUBLIC_HOST: Table<HostId, public::HostRow> = Table::new(218, "public_host").public();
pub const PUBLIC_REGISTRAR: Table<RegistrarId, public::RegistrarRow> =
    Table::new(219, "public_registrar").public();
/// (contact with many links, what a TLD publishes of its registrants) → how domains show it.
pub const PUBLIC_CONTACT: Table<(ContactId, Claims), public::ContactRow> =
    Table::new(220, "public_contact").public();
/// (contact with few links, a domain that shows its name)
pub const PUBLIC_CONTACT_LINK: Index<(ContactId, DomainName)> =
    Index::new(221, "public_contact_link").public();
/// Imported ROID in upper case → a contact whose name a domain shows.
pub const PUBLIC_CONTACT_ROID: Table<String, ContactId> = Table::new(222, "public_contact_roid").public();
/// (contact with many links, TLD) → which of its domains a verification case suspends.
pub const PUBLIC_CASE: Table<(ContactId, DomainName), CaseScope> = Table::new(223, "public_case").public();
/// (TLD with a drop list, deleted domain) → its release.
pub const PUBLIC_DROP: Table<(DomainName, DomainName), public::DropRow> =
    Table::new(224, "public_drop").public();
/// (TLD, index label) with an undecided application whose phase has ended.
pub const PUBLIC_APPLICATION: Index<(TldId, String)> = Index::new(225, "public_application").public();
/// Names that an old purge has left with dependents.
pub const PUBLIC_LEFTOVER: Index<DomainName> = Index::new(226, "public_leftover").public();
/// 0 → the key and the time of the journal's last row.
pub const PUBLIC_JOURNAL: Table<u8, public::LastJournalRow> = Table::new(227, "public_journal").public();

/// Tables in which most lookups find nothing: DAS does millions per second, and every create does some.
pub const FINGERPRINTED: &[TableMeta] =
    &[DOMAIN.meta(), LABEL_ENTRY.meta(), TLD.meta(), VARIANT_SET.meta(), PUBLIC_DOMAIN.meta()];
/// The same for tables that only creates search. They get the memory that DAS leaves.
pub const FINGERPRINTED_IF_ROOM: &[TableMeta] =
    &[COUNTED_OBJECT.meta(), ZONE_NODE.meta(), IDEMPOTENCY_KEY.meta()];

// Each table also needs its line there, which says what it links to and what it is derived from.
pub use super::table_declarations::{ALL, EXPOSURES};
