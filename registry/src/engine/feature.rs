//! What each feature level changes in the rules, which replay old logs as they first ran. A rule asks for a [`Feature`],
//! never for a number. Servers, jobs and pages never run at an old level, so they can't ask.
//!
//! New commands and policy keys have their level in their own tables, and new fields in [`storage::Since`].

use crate::engine::feature_level;
use storage::{Read, StorageError};

/// Name, level, and what changes.
macro_rules! features {
    ($($name:ident = $level:expr, $description:literal;)*) => {
        /// A change of behaviour that begins at a feature level. It is never stored, so names and order can change.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub(crate) enum Feature {
            $(#[doc = $description] $name,)*
        }

        impl Feature {
            /// The level that turns it on.
            pub const fn level(self) -> u8 {
                match self {
                    $(Feature::$name => $level,)*
                }
            }
        }
    };
}

features! {
    CompletePriceLists = 2,
        "A price list needs a renewal, transfer and restore price wherever a domain can need one, also in a \
         new TLD.";
    IcannPriceRules = 2,
        "With `icann = true`, notice periods and promotions must follow the registry agreement, and a price \
         can't be withdrawn without notice.";
    WithdrawnPriceNotices = 2, "A price notice also names the shortest period that is no longer offered.";
    FeeThresholdNotices = 2, "Registrars are notified when `fee_over` is introduced or lowered.";
    PromotionsSkipPremiumYears = 2,
        "A promotion doesn't discount the years of a premium class that it doesn't name.";
    TokensNeverRaisePrices = 2, "An allocation token never raises a price above the list price.";
    TokenCurrencyCheck = 2,
        "A token with fixed prices is refused if none is in the registrar's currency, unless the name is \
         reserved.";
    TokenApprovalUsesFuturePrices = 2,
        "Coming list prices also decide whether a token's discount needs four-eyes approval.";
    UnusableTokensRefused = 2, "A token that no command could use can't be created.";
    ListHistory = 2, "Earlier versions of the premium and reserved lists are kept.";
    CreditNotesFirst = 2, "Credit notes are issued before the month's invoice.";
    SeparateRebateCreditNotes = 2,
        "If a month's rebates exceed its purchases, the purchases get an invoice and the rebates a credit \
         note.";
    InvoicesWithoutVat = 2, "A seller whose tax rate is 0 can issue domestic invoices.";
    AdvanceInvoiceChecks = 2,
        "An advance invoice needs valid VAT numbers, and is limited by the invoiced balance instead of the \
         current one.";
    SellerTextChecks = 2, "The seller's details that appear on invoices are validated when they are set.";
    SellerHistory = 2,
        "The journal keeps the seller's previous details, so an approval detects a concurrent change.";
    LedgerEntryCorrections = 2, "A manual entry can correct a ledger entry, including another manual one.";
    ManualBatchLimit = 2, "The limit on the amount of a manual entry also applies to the totals of a batch.";

    PeriodsInMonths = 3, "EPP accepts whole years given in months.";
    IgnoredTransferPeriod = 3, "Where transfers can't add years, a requested period of one year is ignored.";
    UrgentDnssecUpdates = 3, "A DNSSEC update with `urgent` is accepted.";
    FreeCommandsNeedNoFee = 3, "A command that costs nothing doesn't have to state its fee.";
    ApprovalByEffect = 3,
        "Four-eyes approval depends on a command's effect, such as the total of its manual ledger entries.";
    ApprovalForTldChanges = 3,
        "Creating a TLD, and changing reserved names, premium classes or the registry's settings, needs \
         four-eyes approval.";
    ApprovalForContactChanges = 3, "Staff need four-eyes approval to update, delete or transfer a contact.";
    ApprovalForAllFeeWaivers = 3, "Every fee waiver needs four-eyes approval, whatever its amount.";
    CaseApprovalNormalizesTld = 3,
        "A decision on a verification case counts its domains for four-eyes approval however the TLD is \
         spelled.";
    SettingsHistory = 3,
        "The journal keeps the registry's previous settings, so an approval detects a concurrent change.";
    DisclosureNeedsApprover = 3,
        "A disclosure that needs two users can be proposed only if another user can approve it.";
    FinanceSetsBillingProfile = 3, "The role `finance` can set a registrar's billing profile.";
    StatusCauses = 3,
        "Staff can't remove a server status that a case, a registry lock or another cause still holds.";
    ErasableContactHistory = 3,
        "A contact's former data is stored outside the journal, where it can be erased.";
    SkipEmptyMonths = 3, "A month with nothing to invoice is closed without invoice data.";
    InvoicesByEmail = 3, "Invoices and credit notes are emailed to the registrar.";
    SellerPaymentChecks = 3,
        "The seller's bank accounts are validated, and its details must be valid in XML.";
    PaymentIndex = 3, "Payments are indexed by time, for the import of bank statements.";
    ImportedContactRoids = 3, "Imported contacts are indexed by their original ROID.";
    ImportMatchesContactsByData = 3,
        "An import recognizes an existing contact by its sponsor and data if the files lack its ROID or \
         creation date.";
    ImportAdoptsHosts = 3,
        "An import turns external hosts below its TLD into subordinate hosts, and accepts existing hosts of \
         other TLDs.";
    ImportMergesLabels = 3,
        "An import adds a missing state, price class or note to a name that is already listed.";
    ImportRestartsPeriods = 3,
        "An imported domain that is deleted or expired gets a full redemption or hold period if the files \
         don't say when it ends.";

    ValueLimits = 4,
        "A registrar's new values and new ROID suffixes must be valid in a deposit, such as a postal code of at most \
         16 characters.";
    SavedHostsPurgedInOrder = 4,
        "After downtime, a redirected domain loses a purged name server that was saved for the rollback \
         before any later change, so its registrar gets the same poll messages as without downtime.";
    WholeZoneAfterImport = 4, "A published zone gets all names of an import under one new serial.";
    PolicyChangeRechecksZone = 4, "A zone that is held because of its policy is checked again when that changes.";
    ApprovalIgnoresOwnWrites = 4,
        "A command that changes an object twice can be approved, such as `tld create --adopt-hosts` or an import that \
         replaces another.";
    ApproversMailed = 4, "Staff who can approve a request get a mail about it.";
    RestoreReportIndex = 4, "Restores that wait for their report are indexed, for the registrar's inbox.";
    TmdbAccounts = 4, "A TLD can have an account at the Trademark Clearinghouse.";
    ContactTransferIndex = 4, "Pending transfers of contacts are indexed, for the registrar's inbox.";
    StaffMeasures = 4,
        "Staff's `lock`, `hold` and `update --add` each hold their own statuses, and can't lift those of the others.";
    DsAutomationPractice = 4,
        "DS automation follows RFC 10026 and RFC 9975. An update lock or a manual change no longer stops it, a \
         manual removal suspends it, dead addresses are left out after a day, and contacts are notified.";
    CoverEndsWithOverduePurge = 4,
        "After downtime, a domain whose purge is overdue no longer protects its hosts and registrant from changes.";
    PatternCauseNotStored = 4,
        "The refusal of an invalid regular expression names only its key. `tld plan` still shows what is wrong with it.";

    PurgeUnlinksHosts = 5,
        "A rejected or expired pending create takes its hosts out of the domains that use them. An import refuses a \
         host below a pending create; at lower levels, the node that accepts the import does.";
    FailedTasksBlockNobody = 5,
        "A scheduled task that makes no progress is postponed. A domain with a postponed task no longer holds up those \
         that use its hosts.";
    FailedCdsQueries = 5,
        "A name server that fails only CDS or CDNSKEY queries gets the finding `cds_query_failed`, instead of `lame` \
         or `no_response`.";
    WebhookAttemptsLeaveNoRow = 5, "Attempts to deliver a webhook add no row to the journal.";
    OnlyDeadWebhooksDisabled = 5, "A failed last retry doesn't disable an endpoint that takes other events.";
    ApplicationSecrecy = 5,
        "While a phase runs, no refusal shows which names other registrars have applied for. An application in an \
         `idn_only` phase no longer blocks the ASCII variants of its name.";
    AllocationChecksSponsor = 5, "A sole application waits for staff if its registrar could not create the name now.";
    ApplicationsKeepTheirTld = 5,
        "A name with undecided applications can't become a TLD. If it has become one, they can still be rejected.";
    ApplicationRounds = 5, "An application is decided at the end of its own phase, even if the next has the same name.";
    OwnLabelClaims = 5,
        "A label on the DNL needs its own claims notice. A name that only has a listed variant is not reported.";
    ClaimsAfterRelease = 5,
        "With `icann = true`, a name that is released after the start of the claims period gets 90 days of claims.";
    EarlyDeletionsCounted = 5, "The renewal rate leaves out domains that are purged before their expiry.";
    LordnRepeats = 5, "The other lines of a rejected LORDN file are sent again at once, also if newer lines wait.";
    LordnZones = 5, "The zones of a TLD, such as `example` and `co.example`, share their LORDN files and one account.";
    LostRegistrantReplaced = 5, "A domain whose registrant is missing, as `data check` reports it, can be given another.";
    GlueCreatesHosts = 5, "In a TLD with host objects, `glue` in the registrars' API creates the hosts with their domain.";
    CorrectedStatements = 5,
        "`billing accept` posts the waiting payments of a bank statement that doesn't add up. A corrected file posts \
         them too.";
    RegistrarAccessApproval = 5, "In a new registry, whatever lets staff act as a registrar needs four-eyes approval.";
    StaffAccessNotices = 5,
        "A registrar gets a poll message when a staff user makes or changes one of its credentials. Histories say \
         which API tokens staff made.";
    MassChangeAlarm = 5,
        "Staff and the registrar are told when it redirects or removes unusually many delegations in an hour.";
    HostEnds = 5, "Histories tell deleted hosts apart that had the same last name.";
    RemovalsWithheldBySource = 5,
        "Mass removals no longer stop a whole zone. Only those of their sources are withheld, and staff have their own \
         allowance.";
    DisputeCover = 5,
        "The lock of a dispute or a court order also covers the registrant and the sponsor's name servers. The \
         refusal for a covered object says that staff can change it.";
    SizeIndexes = 5,
        "The leader builds indexes of links, sponsors, cases, history and the ledger. Once they are complete, no rule stops \
         at 10,000 links, and none reads all objects. A registrar with an application is told when its host is renamed.";

    PurgeEndsAllReferences = 6,
        "A purge also removes host attributes and external hosts below the name from the domains that use them. A name \
         that is registered again is published only after all old delegations that lead below it have left their zones. \
         A name that an earlier purge left with such dependents is reserved for staff.";
    RemovalsByCause = 6, "A domain that loses its last name server through a purge counts against the cause of that purge.";
    OwnNamesReserved = 6, "Each name in the `dns` key of a TLD reserves its domain for staff.";
    PolicyAddressWins = 6,
        "No host stops a zone. An address in the policy wins, and a server of the zone keeps its last address if its host \
         goes.";
    TldPauses = 6, "A pause of a TLD moves its harmful deadlines. The sandbox has a sample of its poll message.";
    RestoreUntilPurge = 6, "Staff can restore a domain that is pending delete.";
    ConvergingUndo = 6,
        "A new undo passes earlier undos and changes that cancel out. It brings back deleted contacts, servers whose name \
         is taken, and the years and charges that a deletion took back.";
    CompleteFreeze = 6,
        "A freeze ends the registrar's sessions, and stops DS automation and the confirmation of what was requested before.";
    MassChangeIncidents = 6,
        "The alarm for mass changes also counts DNSSEC data, authInfo, registrants and transfers. It stays open until \
         staff close it.";
    CctldRules = 6,
        "The sandbox has samples of the poll messages for a name that expires in the zone, and for a registrant's authInfo. \
         No transfer restores a domain that was imported as deleted.";
    AtomicCardPayments = 6, "One command posts a card payment or hands it to staff, so that it can't be both.";
    NewTldDrafts = 6, "A draft can describe a TLD that doesn't exist yet.";
    BouncePermission = 6, "The permission `mail.bounce` and the role `bounces` exist.";
    WithheldRemovalNotices = 6, "A registrar gets a poll message when its removals are withheld, and when they are released.";
    MlDsaAlgorithm = 7, "DS records and keys can have the DNSSEC algorithm 18, ML-DSA-44.";

    TimeToRenew = 7,
        "Five days to renew remain after the registry's lock against deletion, and once for each expiry after a pending \
         transfer. A poll message has the new deadline, and a new sponsor of an expired domain gets one too.";
    HeldNamesStayTaken = 7,
        "A name that its registrar deletes or cancels under a server status is free after 30 days at the earliest.";
    RepeatedRestoresRenew = 7, "A restore request after a missed report buys the missing years at once.";
    UndoKeepsExpiry = 7,
        "Where names don't renew themselves, staff's undo of a deletion brings an expired domain back as expired, with \
         at least five days to renew. It charges no year.";
    TransferForecasts = 7,
        "The expiry and the credit of a pending transfer are those of its deadline, not those of the present.";
    RestoresUnderAnyPrices = 7,
        "Without a redemption period, a restore that has no price is free. Staff's restore buys its years one by one if \
         their period isn't sold.";
    AuthInfoEndsWithAddress = 7,
        "A new authInfo from the registrant's page ends when the registrant or its e-mail address changes.";
    LiveVariantsWait = 7,
        "Where transfers wait for an answer, a deleted domain can't be transferred while it has a variant that isn't deleted.";
    TimelyLossWarnings = 7,
        "A registrant is also warned at the expiry of a domain that stays in the zone. A waiting warning follows a new address.";
    ImportKeepsExpiredStages = 7,
        "An imported domain that has expired keeps its stage, gets a full hold from the import, and needs no creation date.";
    EarlyDeletionsLost = 7,
        "The renewal rate counts a domain that is purged before its expiry as lost, in the month of that expiry.";
    DataCheckAwaitsImports = 7,
        "The data check and its repair leave a zone's delegations alone until an import has published them.";
    NoVetoOfOwnRemoval = 8,
        "Users can't reject their own removal or demotion, and a change of their account doesn't outdate its request.";
    ApproversKeepCounting = 8,
        "A user who has counted as an approver still counts after a revocation, or a reset of their sign-in.";
    InvitationEndsWithInviter = 8,
        "The inviter's copy of an invitation is checked again when it is accepted, and doesn't return with the inviter's access.";
    StaffDeleteWebhooks = 8, "Staff can delete a registrar's webhook endpoint.";
    SecretReplacementTimes = 8,
        "A requester's token and a destination's credentials note when they were replaced, which tells who knows them.";

    LastSignIn = 8, "The time of a user's last sign-in is kept after the session ends.";
    WritesCarryCredentials = 8,
        "A write is refused if its session, certificate or network has ended when it is applied. A freeze or a suspension \
         ends EPP sessions for good, also on a node that was cut off meanwhile.";
    RecordVersions = 8,
        "An edit is not applied if its record has changed since it was read. A request for approval of a destination is \
         outdated by another change of that destination.";
    AuthInfoChecksVariants = 8,
        "The registrant's page gives no authInfo for a domain whose variant is disputed, is locked by the registry, or has \
         a new registrant.";
    AllAdvancesCredited = 8,
        "A negative payment credits all advance invoices that it takes back, not only the newest 100.";

    DrillDetails = 9,
        "Every node keeps which nodes a drill has affected, and what each has answered. Storing a drill in a user's name \
         needs `cluster.drill` instead of `cluster.operate`.";
    LockGuardsByEffect = 9,
        "A change by staff needs approval if it gives a locked domain other name servers or DS records, whichever command \
         makes it. A registrar can rename a host that another one's locked domain uses only below its own domains or `.invalid`.";
    StaffEndLocks = 9,
        "Staff can end a registry lock without its contacts. A lock notes who named its contacts, which tells who may \
         read their mail.";
    ChangeNotices = 9,
        "Lock contacts get a mail when their domain changes, or staff end its lock. So do registrants in a TLD with \
         `change_notices`.";
    CredentialMails = 9,
        "A registrar gets a mail for each change of its credentials, whoever makes it.";
    OwnersRemoveAddresses = 9,
        "A registrar's owner can remove a colleague's e-mail address, which a thief may have entered.";
    JointApprovals = 9,
        "A grant that a joint approval of an earlier release has wrapped counts as the command that it approves. For rows that \
         are stored already, histories, the journal and undo take the author from the request, as long as that is kept.";
    PaymentDays = 9,
        "A payment keeps the day on which the money arrived. Its advance invoice has that day's tax rate, and states the day.";
    RepaymentsCreditAdvances = 9,
        "A negative payment credits advance invoices as they were issued, even if the registrar is now taxed differently. \
         It spares those that the balance covers, and its reversal issues the others again.";
    StatedExchangeRates = 9, "An invoice that states its tax in the tax currency also states the exchange rate.";
    CountsLeaveNoRow = 9, "The commands that only count queries, usage and monthly figures add no row to the journal.";
    TldDeletionSaysToWait = 9, "If only its published zone keeps a TLD from being deleted, the refusal says to wait.";

    SafeDefaults = 10, "A raise replaces the former defaults that staff don't keep, and ends the notes about the upgrade.";
    RedirectsGuarded = 10,
        "A change by staff needs approval if it redirects any domain. A registrar can rename a host that another one's domain \
         uses only below its own domains or `.invalid`.";
    NewLockNotices = 10, "The registrant and the registrar get a mail when a registry lock begins.";
    StaffRedirectNotices = 10, "The registrant gets a mail when staff change a domain's name servers outside of a case.";
    PublicEdges = 10, "An edge gets only the public rows.";
    OneDrillAtATime = 10, "A drill can't begin while another runs, and one that has ended stays so. It can end as not run.";
    UndoFollowsMovesBack = 10, "An undo can take back the changes at another registrar of a domain that staff have moved back.";
    RecoveryKeys = 10, "A registry can have a recovery key, and `doctor` asks for one.";
    WiderPauses = 10,
        "A pause also moves the deadlines of contacts, of requests for registry locks and of referrals. An outage extends \
         objection periods, grace periods, a sunrise and a landrush. A test registry has no outages.";
    DeadlinesAwaitMail = 10, "A deadline that a mail announces starts when the mail server takes that mail.";
    MailOutlastsOutages = 10, "A refused mail is tried for 90 days instead of five, and dropped mails are counted.";
    OnboardingRepeats = 10, "An onboarding can invite a user whom the registrar has already.";
    OwnersGetRegistrarMail = 10, "Mail for a registrar without an address in its profile goes to its owner.";
    UnfreezeEndsAllAccess = 10,
        "Lifting a freeze with a new password ends webhooks, authInfo and users' credentials, and earlier transfers need an approval.";
    SuspensionPausesTokens = 10, "An API token doesn't work while the user who made it is suspended.";
    ReservationsKeepNotes = 10, "A name that is reserved or blocked without a note keeps the note that it has.";
    ImportsReplaceOmissions = 10,
        "The reservation of a name that an import left out ends when a later import brings the name. It never changes \
         another reservation.";
    OperationsNamesReserved = 10, "With `icann = true`, the names nic, rdds, whois and www are reserved for staff.";
    ServiceNamesReserved = 10, "The leader stores the host names of its `cluster.toml`, and only staff can register their domains.";
    PublicSettings = 10, "The terms, the query rates, the form of DAS and the permission for drills are stored, not read from files.";
    EqualRequestsWaitOnce = 10, "Of an author's equal requests for approval that arrive together, only the first is stored.";
    RegistrarsKeepAnOwner = 10, "The last of a registrar's users who can manage users can't give that up.";
    SecrecyIsKeptOrRefused = 10, "A disclosure request that asks for secrecy is refused, and never granted, if its legal basis allows none.";
    DecisionsKeepTheirTarget = 10,
        "A disclosure, a review of claims, an approval and a request for a registry lock hold only for the objects and \
         the data that their authors saw.";
    RenewalsAndEditsWaitTogether = 10,
        "A renewal and an edit of the same domain don't outdate each other's request for approval.";
    RejectionsMailed = 10, "The author of a request for approval gets a mail when it is rejected.";
    PasswordOnlyOnLoopback = 10,
        "A registrar with neither a certificate nor a network logs in to EPP only from loopback. Access from anywhere is \
         stored as two networks, which the raise and a sandbox set.";
    RedemptionOutlastsSuspension = 10, "A redemption period does not end while the domain's registrar is suspended or frozen.";
    EndedMonthsKeepTheirTax = 10,
        "What pays a month that had ended on the day of the payment is no advance, and no invoice deducts an advance of a \
         later month.";
    ReverseChargeAdvances = 10, "A payment in advance from another member state gets an advance invoice with reverse charge.";
    ImportedGlueIsOptional = 10, "An imported domain can use a name server in another domain that has no address.";
    InnerTldsInheritEscrow = 10, "A TLD without an escrow destination has that of the nearest TLD around it.";
    CreditsReduceUnpaidInvoices = 10, "A credit that names no invoice or entry is for the unpaid invoices, oldest first.";
    BankEncodings = 10, "The encoding that staff name for a bank's statements is remembered.";
    PaymentsTaxedByTheirDay = 10,
        "A payment that is posted later is taxed by the countries and the seller's settings of its own day.";
}

impl Feature {
    /// Whether the cluster has reached the feature's level.
    pub fn is_on(self, db: &impl Read) -> Result<bool, StorageError> {
        Ok(self.is_on_at(feature_level::current(db)?))
    }

    /// Whether a cluster at `level` has the feature.
    pub const fn is_on_at(self, level: u8) -> bool {
        level >= self.level()
    }
}
