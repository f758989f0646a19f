//! What each table links to, and what it is derived from. `data check` tests these statements, and `data repair` makes
//! them true again. A store has only the tables of this list, so none can go without a declaration.
//!
//! `reveals` says what a backup shows of the table: see [`Exposure`].
//!
//! `integrity/declaration.rs` explains each statement. The order of the tables is that of snapshots.

use super::{exposure::Exposure, scheduler::TaskTarget, tables::*};
use crate::{
    Feature, RegistrarId,
    auth::{Role, api_token::ApiTokenKey},
    contact,
    crypto::document,
    disclosure::Requester,
    domain::links,
    duties::{Channel, DeliveryState},
    indexes,
    integrity::{
        Check, Stage,
        declaration::Declare,
        derivations::{
            contact_transfer_keys, contacts_of, count_messages, count_subordinates, has_credential,
            has_token_hash, inspect_delegation, inspect_due_head, inspect_due_row, inspect_key_expiry,
            inspect_refunds, inspect_subordinate, inspect_unused, inspect_zone_node, inspect_zone_size,
            is_host_linked, is_payment, is_suspended, parties, restore_keys, restricted_links, sets_without,
            task_of, task_of_case, task_of_contact, transfer_keys, variants, was_always_on,
        },
        ledger_totals, repair_links,
    },
    launch::ApplicationStatus,
    registrar, registry_lock, restriction, zone,
};
use storage::{Read, TableMeta};

macro_rules! declare {
    (
        [$($of_edges:ident)*]
        $($table:ident reveals $exposure:ident: $($statement:ident($($argument:expr),*)).+;)*
    ) => {
        /// All tables, for [`storage::Store::open`].
        pub const ALL: &[TableMeta] = &[$($table.meta(),)* $($of_edges.meta(),)*];

        /// What can be read of each table without keys.
        pub const EXPOSURES: &[(TableMeta, Exposure)] = &[$(($table.meta(), Exposure::$exposure)),*];

        pub(crate) const DECLARATIONS: &[fn() -> Vec<Check>] =
            &[$(|| $table.declare()$(.$statement($($argument),*))+.checks),*];
    };
}

const NO_AMOUNT: &str = "amounts are never guessed; `namingo-admin billing reconcile` shows more";
const ADD_ENDPOINT: &str = "delete the endpoint, and have the registrar add it again";

/// One key or none, as a list.
fn when<T>(condition: bool, key: T) -> Vec<T> {
    condition.then_some(key).into_iter().collect()
}

fn list<T>(keys: impl IntoIterator<Item = T>) -> Vec<T> {
    keys.into_iter().collect()
}

declare! {
    // Only edges have rows in these. Their digest is compared with a new derivation, so they need no checks.
    [
        PUBLIC_MARK PUBLIC_DOMAIN PUBLIC_HOST PUBLIC_REGISTRAR PUBLIC_CONTACT PUBLIC_CONTACT_LINK PUBLIC_CONTACT_ROID
        PUBLIC_CASE PUBLIC_DROP PUBLIC_APPLICATION PUBLIC_LEFTOVER PUBLIC_JOURNAL
    ]

    REPOSITORY reveals Policies: none();
    BRANDING reveals Policies: none();
    PUBLIC_SETTINGS reveals Policies: none();
    QUERY_RULE reveals Cluster: none();
    TLD reveals Policies: link("history", &JOURNAL, |_, it| vec![it.row])
        .link("import", &IMPORT, |_, it| list(it.import))
        .link("idn", &IDN_TABLE, |_, it| list(it.policy.idn.iter().map(|table| table.digest)));
    LABEL_ENTRY reveals Policies: link_tld(|key, _| key.0);
    SERVICE_NAME reveals Policies: none();
    FORMER_LABEL_ENTRY reveals Policies: none();
    LIST_CHANGE reveals Policies: deadline(|db, number, _| task_of(db, &TaskTarget::ListChange(*number)));
    LIST_PART reveals Policies: link("change", &LIST_CHANGE, |key, _| vec![key.0]).repair_by_removal(Stage::Link);
    IDN_TABLE reveals Policies: link("source", &IDN_SOURCE, |digest, _| vec![*digest]);
    IDN_SOURCE reveals Policies: link("table", &IDN_TABLE, |digest, _| vec![*digest]);
    IDN_STATE reveals Policies:
        link_tld(|tld, _| *tld).deadline(|db, tld, _| task_of(db, &TaskTarget::IdnIndex(*tld)));
    IDN_LABEL reveals Domains: rule("variant_set", VARIANT_SET.meta(), |db, key, it| {
            Ok(sets_without(db, key, it)?.first().map(|(index, _)| format!("the variants of {index} lack it")))
        })
        .repair(Stage::Index, "adds the entry", repair_links::add_to_variant_sets);
    VARIANT_SET reveals Domains: computed_from(IDN_LABEL.meta(), variants);
    PENDING_CREATE reveals Domains: index_of(
        &DOMAIN,
        |name, it| list(it.pending_create().map(|pending| (pending.until.0, name.clone()))),
        |key| key.1.clone()
    );
    // Its name servers may go with their superordinate domains. Decided ones outlive their contacts and TLDs.
    APPLICATION reveals Launch: link_registrars("sponsor", |_, it| vec![it.domain.sponsor])
        .link("tld", &TLD, |_, it| list(it.name.parent().filter(|_| !it.status.is_final())))
        .link("contacts", &CONTACT, |_, it| list(contacts_of(&it.domain).filter(|_| !it.status.is_final())))
        .advice("reject the application")
        .deadline(|db, id, it| task_of(db, &TaskTarget::Application(it.name.clone(), *id)));
    APPLICATION_LABEL reveals Launch: index_of(
        &APPLICATION,
        |id, it| when(!it.status.is_final(), (it.tld, it.index_label.clone(), *id)),
        |key| key.2
    );
    APPLICATION_LINK reveals Launch: index_of(
        &APPLICATION,
        |id, it| list(it.linked_ids().into_iter().filter(|_| !it.status.is_final()).map(|object| (object, *id))),
        |key| key.1
    );
    APPLICATION_SPONSOR reveals Launch:
        index_of(&APPLICATION, |id, it| when(!it.status.is_final(), (it.domain.sponsor, *id)), |key| key.1);
    APPLICATION_PENDING reveals Launch:
        index_of(&APPLICATION, |id, it| when(it.status == ApplicationStatus::PendingAllocation, *id), |id| *id);
    LAUNCH_REGISTRATION reveals Launch: link("domain", &DOMAIN, |name, _| vec![name.clone()])
        .repair(Stage::Link, "removes the row", |ctx, name, _| Ok(crate::launch::forget_registration(ctx, name)?));
    // TLD numbers are never used again, so the rows of a deleted one are harmless.
    RELEASE_CLAIMS reveals Launch: none();
    LABEL_CLAIMS reveals Launch: none();
    FORMER_LABEL_RULES reveals Policies: none();
    REGISTRAR reveals Registrars: link("history", &JOURNAL, |_, it| vec![it.row]);
    REGISTRAR_HANDLE reveals Registrars: lookup_of(&REGISTRAR, |it| Some(registrar::fold_handle(&it.handle)));
    DOMAIN reveals Domains: link("tld", &TLD, |name, _| list(name.parent()))
        .link("sponsor", &REGISTRAR, |_, it| vec![it.sponsor])
        .link_registrars("registrars", |_, it| parties(it.creator, it.updater, it.transfer))
        .link("registrant", &CONTACT, |_, it| list(it.registrant))
        .advice("a registrant is never guessed; ask the sponsor, then run \
                 `namingo-admin domain update NAME --registrant ID --reason TEXT`")
        .link("contacts", &CONTACT, |_, it| list(it.contacts.iter().map(|(_, id)| *id)))
        .repair(Stage::Link, "removes the contact from the domain", repair_links::remove_missing_contacts)
        .link("hosts", &HOST, |_, it| it.hosts.clone())
        .repair(Stage::Link, "removes the name server from the domain", repair_links::remove_missing_hosts)
        .link("history", &JOURNAL, |_, it| vec![it.row])
        .link("charges", &JOURNAL, |_, it| {
            list(it.graces.iter().filter(|grace| grace.refundable.is_some()).map(|grace| grace.charge.row))
        })
        .advice(NO_AMOUNT)
        .rule("delegation", ZONE_NODE.meta(), |db, name, _| inspect_delegation(db, name))
        .repair(Stage::Link, "publishes the name again", |ctx, name, _| repair_links::republish(ctx, name))
        .deadline(|_, name, it| Ok(it.next_task().map(|task| task.key(&TaskTarget::Domain(name.clone())))));
    DOMAIN_SPONSOR reveals Domains:
        index_of(&DOMAIN, |name, it| vec![(it.sponsor, name.clone())], |key| key.1.clone());
    DOMAIN_TRANSFER reveals Domains: index_of(&DOMAIN, transfer_keys, |key| key.2.clone());
    CONTACT_TRANSFER reveals Contacts: has_keys_of(&CONTACT, contact_transfer_keys)
        .only_if(|db| was_always_on(db, Feature::ContactTransferIndex))
        .has_only_keys_of(&CONTACT, contact_transfer_keys, |key| key.2);
    // Its job drops the names that are gone.
    COPY_QUEUE reveals Domains: none();
    DOMAIN_CONTACT reveals Domains:
        index_of(&DOMAIN, |name, it| list(contacts_of(it).map(|id| (id, name.clone()))), |key| key.1.clone());
    DOMAIN_HOST reveals Domains: has_keys_of(&DOMAIN, |name, it| list(it.hosts.iter().map(|id| (*id, name.clone()))))
        .has_entries_of(&RESTRICTION, restricted_links)
        .has_only(DOMAIN.meta(), |db, key, _| is_host_linked(db, key.0, &key.1));
    HOST reveals Domains: link_registrars("sponsor", |_, it| vec![it.sponsor])
        .link_registrars("registrars", |_, it| parties(it.creator, it.updater, None))
        .link("superordinate", &DOMAIN, |_, it| list(it.superordinate.clone()))
        .advice("whoever registers that name gets the host; register it again, or rename or delete the host")
        .rule("host_superordinate", HOST_SUPERORDINATE.meta(), |db, id, it| inspect_subordinate(db, *id, it))
        .repair(Stage::Index, "adds the entry", repair_links::add_subordinate)
        .link("history", &JOURNAL, |_, it| vec![it.row]);
    HOST_NAME reveals Domains: lookup_of(&HOST, |it| Some(it.name.clone()));
    // Hosts declare that they have their keys, because the repair of one also changes a count.
    HOST_SUPERORDINATE reveals Domains:
        has_only_keys_of(&HOST, |id, it| list(it.superordinate.clone().map(|domain| (domain, *id))), |key| key.1);
    HOST_COUNT reveals Domains:
        counter_of(&HOST, |_, it| it.superordinate.clone(), |db, name, _| count_subordinates(db, name));
    CONTACT reveals Contacts: link("sponsor", &REGISTRAR, |_, it| vec![it.sponsor])
        .link_registrars("registrars", |_, it| parties(it.creator, it.updater, it.transfer))
        .link("history", &JOURNAL, |_, it| vec![it.row])
        .deadline(|_, _, it| Ok(task_of_contact(it)));
    CONTACT_HANDLE reveals Contacts: lookup_of(&CONTACT, |it| Some(contact::fold_handle(&it.handle)));
    // Of two contacts with one ROID, the first has the entry.
    CONTACT_ROID reveals Contacts:
        has_entries_of(&CONTACT, |_, id, it| Ok(list(it.roid.as_ref().map(|roid| (roid.to_ascii_uppercase(), *id)))))
        .only_if(|db| was_always_on(db, Feature::ImportedContactRoids))
        .has_only(CONTACT.meta(), |db, roid, id| {
            Ok(db.get(&CONTACT, id)?.and_then(|it| it.roid).is_some_and(|own| own.eq_ignore_ascii_case(roid)))
        });
    REGISTRANT_MESSAGE reveals Messages: link("document", &SEALED_VALUE, |_, it| vec![document::key(it.document)])
        .repair_by_removal(Stage::Link);
    DUE reveals Jobs:
        rule("task", DOMAIN.meta(), |db, row, _| inspect_due_row(db, row)).repair_by_removal(Stage::Deadline);
    POLL reveals Messages: link_registrars("registrar", |key, _| vec![key.0])
        .link("event", &JOURNAL, |_, it| vec![it.row])
        .repair(Stage::Link, "removes the message", repair_links::remove_message);
    POLL_QUEUE reveals Messages: counter_of(&POLL, |key, _| Some(key.0), count_messages);
    IDEMPOTENCY_KEY reveals RegistrarApi: link("outcome", &JOURNAL, |_, it| vec![it.row])
        .advice("the key expires within a day")
        .rule("head", IDEMPOTENCY_HEAD.meta(), |db, _, it| inspect_key_expiry(db, it))
        .repair(Stage::Index, "resets the search", |ctx, _, _| repair_links::reset_idempotency_head(ctx));
    IDEMPOTENCY_UNTIL reveals RegistrarApi:
        index_of(&IDEMPOTENCY_KEY, |key, it| vec![(it.until.0, key.0, key.1)], |key| (key.1, key.2));
    // The keys declare that it is before them.
    IDEMPOTENCY_HEAD reveals RegistrarApi: none();
    REGISTRAR_IANA reveals Registrars: lookup_of(&REGISTRAR, |it| it.profile.iana_id);
    REGISTRAR_NAME reveals Registrars:
        index_of(&REGISTRAR, |id, it| vec![(registrar::fold_name(&it.profile.name), *id)], |key| key.1);
    REGISTRAR_SUSPENDED reveals Registrars: has_keys_of(&REGISTRAR, |id, it| when(it.suspended.is_some(), *id))
        .has_only(REGISTRAR.meta(), |db, id, _| is_suspended(db, *id));
    API_TOKEN reveals RegistrarApi: link("registrar", &REGISTRAR, |key, _| vec![key.0]);
    API_TOKEN_HASH reveals RegistrarApi:
        has_entries_of(&API_TOKEN, |_, key, it| Ok(vec![(it.hash, ApiTokenKey { registrar: key.0, id: key.1 })]))
        .has_only(API_TOKEN.meta(), has_token_hash);
    // It outlives its tokens.
    STAFF_TOKEN reveals RegistrarApi: none();
    API_REFUSED reveals RegistrarApi: link("registrar", &REGISTRAR, |id, _| vec![*id]);
    WEBHOOK reveals RegistrarApi: link("registrar", &REGISTRAR, |key, _| vec![key.0])
        .link("secret", &SEALED_VALUE, |_, it| vec![document::key(it.secret)])
        .advice(ADD_ENDPOINT)
        .link("url", &SEALED_VALUE, |_, it| list(it.sealed_url.map(document::key)))
        .advice(ADD_ENDPOINT);
    KEY_EPOCH reveals Cluster: none();
    RECOVERY_KEY reveals Cluster: none();
    NODE reveals Cluster: none();
    RESTORE_REPORT reveals Ciphertext:
        link("domain", &DOMAIN, |name, _| vec![name.clone()]).repair_by_removal(Stage::Link);
    SEALED_VALUE reveals Ciphertext: none();
    ENDED reveals Journal: link("history", &JOURNAL, |key, _| vec![key.2]).repair_by_removal(Stage::Link);
    FORMER_NAME reveals Journal: none();
    USER reveals Users: link_registrars("registrar", |_, it| list(it.registrar))
        .link("role", &ROLE, |_, it| when(matches!(it.role, Role::Custom { .. }), it.role.number()))
        .advice("give the user another role")
        .link("history", &JOURNAL, |_, it| vec![it.row]);
    USER_BY_TENANT reveals Users: index_of(
        &USER,
        |name, it| when(it.removed.is_none(), (it.registrar.unwrap_or(RegistrarId::NONE), name.clone())),
        |key| key.1.clone()
    );
    USER_CREDENTIAL reveals Users:
        has_entries_of(&USER, |_, name, it| Ok(list(it.credential_keys().into_iter().map(|key| (key, name.clone())))))
        .has_only(USER.meta(), |db, credential, user| has_credential(db, credential, user));
    USER_LAST_TOTP reveals Sessions: link("user", &USER, |name, _| vec![name.clone()]).repair_by_removal(Stage::Link);
    USER_SIGN_IN reveals Users: link("user", &USER, |name, _| vec![name.clone()]).repair_by_removal(Stage::Link);
    // The row of a user is never deleted.
    USER_LAST_SIGN_IN reveals Sessions: none();
    UNUSED reveals Contacts:
        rule("object", CONTACT.meta(), |db, id, _| inspect_unused(db, *id)).repair_by_removal(Stage::Link);
    // It outlives its contact.
    FORMER_CONTACT reveals Contacts: none();
    FORMER_CONTACT_END reveals Contacts: index_of(&FORMER_CONTACT, |key, it| vec![(it.ended.0, *key)], |key| key.1);
    SESSION reveals Sessions:
        link("user", &USER, |_, it| vec![it.user.clone()]).advice("the session can't be used, and expires");
    SESSION_BY_USER reveals Sessions: index_of(&SESSION, |token, it| vec![(it.user.clone(), *token)], |key| key.1);
    SESSION_END reveals Sessions: index_of(&SESSION, |token, it| vec![(it.until.0, *token)], |key| key.1);
    APPROVAL reveals Approvals: none();
    DAILY_TOTALS reveals Approvals: link("user", &USER, |name, _| vec![name.clone()]).repair_by_removal(Stage::Link);
    APPROVAL_SETTINGS reveals Approvals: none();
    BULK_MOVE reveals Jobs: link("registrars", &REGISTRAR, |from, it| vec![*from, it.to]);
    ACCOUNT reveals Billing: totals(JOURNAL.meta(), ledger_totals::compare).advice(NO_AMOUNT);
    // What was counted depends on the policy of each moment.
    PROMOTION_USE reveals Billing: none();
    REFUNDED reveals Billing: link("charge", &JOURNAL, |key, _| vec![(key.0, key.1)]).advice(NO_AMOUNT);
    ADD_GRACE reveals Billing: rule("refunds", ADD_GRACE_DELETED.meta(), inspect_refunds)
        .advice(NO_AMOUNT)
        .deadline(|db, key, _| task_of(db, &TaskTarget::AddGrace(key.0, key.1, key.2)));
    ADD_GRACE_DELETED reveals Billing:
        link("month", &ADD_GRACE, |key, _| vec![(key.0, key.1, key.2)]).advice(NO_AMOUNT);
    TOKEN reveals Policies: link_tld(|_, it| it.tld).link("registrars", &REGISTRAR, |_, it| it.registrars.clone());
    PAYMENT reveals Payments: link("entry", &JOURNAL, |_, it| vec![it.row]).advice(NO_AMOUNT);
    PAYMENT_ORDER reveals Payments: has_keys_of(&PAYMENT, |_, it| vec![(it.row.0, it.row.1, it.n)])
        .only_if(|db| Feature::PaymentIndex.is_on(db))
        .has_only(PAYMENT.meta(), |db, key, _| is_payment(db, *key));
    EXPIRY_EXEMPT reveals Domains:
        link("domain", &DOMAIN, |name, _| vec![name.clone()]).repair_by_removal(Stage::Link);
    MAINTENANCE reveals Messages: deadline(|db, id, _| task_of(db, &TaskTarget::Maintenance(*id)));
    NOTICE reveals Messages: link_registrars("registrars", |_, it| list(it.registrars.iter().copied()));
    ZONE reveals Zones: link("tld", &TLD, |name, _| vec![name.clone()])
        .rule("delegations", ZONE_NODE.meta(), |db, _, it| inspect_zone_size(db, it))
        .repair(Stage::Counter, "computes it again", repair_links::recount_delegations);
    ZONE_NODE reveals Zones: rule("domain", DOMAIN.meta(), inspect_zone_node)
        .repair(Stage::Link, "takes the name out of the zone", repair_links::republish_node);
    ZONE_DIFFERENCE reveals Zones: link_tld(|key, _| key.0);
    // It may name domains that are purged.
    ZONE_WITHHELD reveals Zones: none();
    CATALOG_BASE reveals Zones: none();
    DELEGATION_CHANGES reveals Registrars: none();
    HOST_END reveals Journal: none();
    // It may name zones that don't exist yet.
    PROVIDER reveals Zones: none();
    CDS_ACCEPTED reveals Zones: rule("name", DOMAIN.meta(), |db, name, _| {
            let exists = db.has(&DOMAIN, name)? || db.has(&TLD, name)?;
            Ok((!exists).then(|| "no domain and no TLD has this name".to_owned()))
        })
        .repair_by_removal(Stage::Link);
    CDS_OPT_OUT reveals Zones: link_registrars("registrar", |id, _| vec![*id]);
    DELEGATION_FINDINGS reveals Zones: link("domain", &DOMAIN, |name, _| vec![name.clone()])
        .repair(Stage::Link, "removes the row", |ctx, name, it| Ok(zone::write_findings(ctx, name, Some(it), None)?));
    DELEGATION_FINDINGS_SPONSOR reveals Zones:
        index_of(&DELEGATION_FINDINGS, |name, it| vec![(it.sponsor, name.clone())], |key| key.1.clone());
    DELEGATION_SCAN reveals Zones: none();
    CDS_STATE reveals Zones: link("domain", &DOMAIN, |name, _| vec![name.clone()]).repair_by_removal(Stage::Link);
    CDS_RETRY reveals Zones: link("domain", &DOMAIN, |name, _| vec![name.clone()]).repair_by_removal(Stage::Link);
    // Statistics also count what no row keeps, such as queries.
    USAGE reveals Reports: none();
    USAGE_CURSOR reveals Reports: none();
    SELLER reveals Billing: none();
    INVOICE_CREDITED reveals Billing: none();
    FORMER_SELLER reveals Billing: none();
    INVOICE reveals Billing: link_registrars("registrar", |_, it| vec![it.registrar])
        .link("corrects", &INVOICE, |_, it| list(it.corrects.map(|number| number.key())));
    BILLED reveals Billing: link("invoice", &INVOICE, |_, number| vec![number.key()]);
    LEVEL reveals Cluster: none();
    CASE reveals Verification: link("tld", &TLD, |key, _| vec![key.1.clone()])
        .link("contact", &CONTACT, |key, _| vec![key.0])
        .repair(Stage::Link, "removes the case", repair_links::remove_case)
        .deadline(task_of_case);
    RECIPIENT_QUOTA reveals Messages: deadline(|db, address, _| task_of(db, &TaskTarget::Mailbox(*address)));
    SUSPENSION_LIMIT reveals Verification: link("tld", &TLD, |name, _| vec![name.clone()])
        .deadline(|db, name, _| task_of(db, &TaskTarget::Tld(name.clone())));
    DUE_HEAD reveals Jobs:
        rule("first", DUE.meta(), |db, _, it| inspect_due_head(db, it)).repair_by_removal(Stage::Index);
    PROMOTION_ENDED reveals Policies: none();
    ADVANCE reveals Billing: link("invoice", &INVOICE, |key, _| vec![(0, key.2, key.3)]).advice(NO_AMOUNT);
    INVOICE_PAID reveals Billing: link("invoice", &INVOICE, |key, _| vec![*key]).advice(NO_AMOUNT);
    INVOICE_CORRECTION reveals Billing:
        index_of(&INVOICE, |_, it| when(it.is_correction(), it.correction_key()), |key| (0, key.2, key.3));
    INVOICE_REMINDED reveals Billing: link("invoice", &INVOICE, |key, _| vec![*key]).repair_by_removal(Stage::Link);
    RESTORE_REPORT_DUE reveals Domains: has_keys_of(&DOMAIN, restore_keys)
        .only_if(|db| was_always_on(db, Feature::RestoreReportIndex))
        .has_only_keys_of(&DOMAIN, restore_keys, |key| key.2.clone());
    SANDBOX reveals Registrars: link("counterparty", &REGISTRAR, |_, id| vec![*id]);
    SANDBOX_CHECK reveals Registrars: link("command", &JOURNAL, |_, row| vec![*row]).repair_by_removal(Stage::Link);
    BANK_TRANSACTION reveals Payments:
        link("payer", &SEALED_VALUE, |_, it| when(it.state.has_details(), it.booking.sealed_key()))
        .advice("look the payer up in the bank's statement, and assign the payment");
    BANK_REFERENCE reveals Payments: lookup_of(&BANK_TRANSACTION, |it| Some(it.booking.key()));
    BANK_UNASSIGNED reveals Payments:
        index_of(&BANK_TRANSACTION, |number, it| when(it.state.is_unassigned(), *number), |key| *key);
    BANK_CSV_FORMAT reveals Payments: none();
    // These record past months, also of TLDs and registrars that are gone.
    FIGURES reveals Reports: none();
    FIGURES_CURSOR reveals Reports: none();
    NODE_COUNTS reveals Reports: none();
    STAFF_FIGURES reveals Reports: none();
    AGP_EXEMPTION reveals Reports: none();
    OUTBOX_CURSOR reveals Messages: none();
    OUTBOX reveals Messages: link("mail", &JOURNAL, |key, _| vec![(key.0, key.1)]).repair_by_removal(Stage::Link);
    PROVIDER_RESULT reveals Verification: none();
    IMPORT reveals Jobs: none();
    DESTINATION reveals Reports: link("tld", &TLD, |key, _| vec![key.0.clone()]);
    DELIVERY reveals Reports: none();
    REPORT_QUEUE reveals Reports: index_of(
        &DELIVERY,
        |key, it| when(key.1.channel() == Channel::IcannApi && it.state == DeliveryState::Queued, key.clone()),
        |key| key.clone()
    );
    TMCH_TRUST reveals Launch: none();
    TMCH_LIST reveals Launch: none();
    TMCH_ENTRY reveals Launch: none();
    // A line is reported even if its domain is gone.
    LORDN_LINE reveals Launch: none();
    LORDN_FILE reveals Launch: link("text", &LORDN_TEXT, |key, _| vec![key.clone()]);
    LORDN_TEXT reveals Launch: link("file", &LORDN_FILE, |key, _| vec![key.clone()]);
    REVOCATION reveals Verification: deadline(|db, registrar, _| task_of(db, &TaskTarget::Revocation(*registrar)));
    VERIFY_COUNT reveals Verification: none();
    // It outlives its domain and the registrant.
    DISCLOSURE reveals Disclosure: link("requester", &REQUESTER, |_, it| match &it.requester {
            Requester::Account(name) => vec![name.to_string()],
            Requester::Individual(_) | Requester::Letter => Vec::new(),
        })
        .deadline(|db, number, _| task_of(db, &TaskTarget::Disclosure(*number)));
    REQUESTER reveals Disclosure: none();
    DISCLOSURE_BY_REQUESTER reveals Disclosure:
        index_of(&DISCLOSURE, |number, it| when(it.decision.is_none(), (it.requester.key(), *number)), |key| key.1);
    DISCLOSURE_OPEN reveals Disclosure: index_of(
        &DISCLOSURE,
        |number, it| list(it.due().filter(|_| it.decision.is_none()).map(|due| (due.0, *number))),
        |key| key.1
    );
    DISCLOSURE_BY_REGISTRANT reveals Disclosure:
        index_of(&DISCLOSURE, |number, it| list(it.registrant().map(|id| (id, *number))), |key| key.1);
    ROLE reveals Users: link("history", &JOURNAL, |_, it| vec![it.row]);
    DRAFT reveals Policies: none();
    DRILL reveals Cluster: none();
    ACCEPTED_FINDING reveals Cluster: none();
    NOTIFIED_FAILURE reveals Cluster: none();
    SKIPPED_NUMBERS reveals Cluster: none();
    RESTRICTION reveals Locks: link("domain", &DOMAIN, |name, _| vec![name.clone()])
        .repair(Stage::Link, "removes the row", |ctx, name, it| Ok(restriction::write(ctx, name, Some(it), None)?))
        .link("hosts", &HOST, |_, it| list(it.hosts().copied()))
        .repair(Stage::Link, "forgets the name server", repair_links::forget_missing_hosts);
    RESTRICTION_COVER reveals Locks:
        index_of(&RESTRICTION, |name, it| list(it.covered.iter().map(|id| (*id, name.clone()))), |key| key.1.clone());
    // It outlives its domains, and its documents may be erased.
    DOMAIN_CASE reveals Cases: link_registrars("registrars", |_, it| it.registrars())
        .deadline(|db, number, _| task_of(db, &TaskTarget::DomainCase(*number)));
    DOMAIN_CASE_NAME reveals Cases:
        index_of(&DOMAIN_CASE, |number, it| list(it.domains.iter().map(|of| (of.name.clone(), *number))), |key| key.1);
    DOMAIN_CASE_REGISTRAR reveals Cases:
        index_of(&DOMAIN_CASE, |number, it| list(it.registrars().into_iter().map(|id| (id, *number))), |key| key.1);
    DOMAIN_CASE_QUEUE reveals Cases: index_of(&DOMAIN_CASE, |number, it| it.queue_keys(*number), |key| key.2);
    // It tells a registration that was reported from a later one.
    FEED_LISTED reveals Cases: none();
    LOCK_REQUEST_COUNT reveals Locks: link_registrars("registrar", |id, _| vec![*id]);
    REGISTRY_LOCK reveals Locks: link("domain", &DOMAIN, |name, _| vec![name.clone()])
        .repair(Stage::Link, "removes the row", |ctx, name, _| Ok(registry_lock::forget(ctx, name)?))
        .link("contacts", &SEALED_VALUE, |_, it| list(it.documents().into_iter().map(document::key)))
        .advice("set the lock's contacts again")
        .deadline(|db, name, _| task_of(db, &TaskTarget::RegistryLock(name.clone())));
    // Domains can't be found by their numbers. Those are never used again, so a stray row is harmless.
    STAFF_STATUSES reveals Locks: none();
    INDEX_BUILD reveals Jobs: totals(DOMAIN_GROUP.meta(), indexes::compare)
        .rebuild("builds the indexes again, which `cluster status` shows", indexes::restart);
    // Any object may be counted or not. A lost or stray mark shows in the counts of its links.
    COUNTED_OBJECT reveals Domains: none();
    LINK_COUNT reveals Domains: built_by(&INDEX_BUILD);
    REGISTRANT_DOMAIN reveals Domains: built_by(&INDEX_BUILD);
    DOMAIN_GROUP reveals Domains: built_by(&INDEX_BUILD);
    SPONSORED reveals Domains: built_by(&INDEX_BUILD);
    HOST_SUFFIX reveals Domains: built_by(&INDEX_BUILD);
    REFERENCE reveals Domains: built_by(&INDEX_BUILD);
    CASE_QUEUE reveals Verification: built_by(&INDEX_BUILD);
    REGISTRAR_JOURNAL reveals Journal: built_by(&INDEX_BUILD);
    HOST_RENAME reveals Journal: built_by(&INDEX_BUILD);
    LEDGER_SUM reveals Billing: built_by(&INDEX_BUILD);
    // Like the journal, jobs and their results name what existed then.
    BULK_JOB reveals Jobs: none();
    BULK_RUNNING reveals Jobs: index_of(&BULK_JOB, |number, it| list(it.running_key(*number)), |key| key.1);
    BULK_RESULT reveals Jobs: none();
    ATTRIBUTE_LINK reveals Domains: has_entries_of(&DOMAIN, |db, name, _| links::host_attributes::entries(db, name))
        .only_if(links::host_attributes::is_complete)
        .has_only(DOMAIN.meta(), |db, key, _| links::host_attributes::is_used(db, key));
    ATTRIBUTE_SCAN reveals Domains: deadline(|db, _, _| task_of(db, &TaskTarget::AttributeScan));
    // It may outlive its TLD.
    RELEASED_LABEL reveals Domains:
        deadline(|db, key, _| task_of(db, &TaskTarget::ReleasedLabel(key.0.clone(), key.1.clone())));
    DATA_REPAIR reveals Jobs: deadline(|db, _, _| task_of(db, &TaskTarget::DataRepair));
    // The past: it names what existed then.
    JOURNAL reveals Journal: none();
    // Each node rebuilds these at its start.
    OUTCOME reveals Journal: none();
    OUTCOME_UNTIL reveals Journal: none();
    OUTCOME_HEAD reveals Journal: none();
}
