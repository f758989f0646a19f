//! What a stored request asked for, read from its command. A command that its rule now refuses writes no rows to compare.

use super::{
    ComparedKind, EmptyMeaning, FieldDiff, FieldValue, RecordDiff, billing, collector::Fields, duties,
    field::Field, settings,
};
use registry::{
    Command,
    audit::history::ChangeKind,
    auth::{self, UserAdd, UserUpdate, sign_in::OnboardedRegistrar},
    billing::{AccountSet, BilledTo, InvoiceCorrect, Money},
    domain::{DomainAddRem, DomainCreate, DomainUpdate, NameServers, Period, PeriodUnit, SecDns},
    host::{HostAddRem, HostUpdate},
    launch::Decision,
    registrar::{ANYWHERE, AccessChange, Edit, RegistrarCreate, RegistrarUpdate},
    types::dnssec::hex,
};
use std::fmt::Display;
use storage::{StorageError, View};

/// The records have no old values. There are none if the command's name, object and effects say it all.
pub(super) fn records(view: &View, command: &Command) -> Result<Vec<RecordDiff>, StorageError> {
    use ComparedKind as Kind;

    let one = |kind, fields| vec![record(kind, command.object(), fields)];
    let mut all = match &*command.unwrapped() {
        Command::DomainMove(it) => one(Kind::Domain, vec![Field::text("sponsor", &it.to)]),
        Command::DomainSetClass(it) => one(Kind::Domain, vec![Field::text("price class", &it.class)]),
        Command::DomainCreate(it) => one(Kind::Domain, new_domain(it)),
        Command::DomainRenew(it) => one(Kind::Domain, period(it.period)),
        Command::DomainUpdate(it) => one(Kind::Domain, domain_update(it)),
        Command::HostCreate(it) => {
            let sponsor = Field::optional("sponsor", it.sponsor.as_ref());
            one(Kind::Host, given([sponsor, Field::list("addresses", &it.addresses)]))
        }
        Command::HostUpdate(it) => one(Kind::Host, host_update(it)),
        Command::ContactUpdate(it) => one(Kind::Contact, list_edits(&it.add, &it.rem)),
        Command::ApplicationDecide(it) => one(Kind::Application, decision(&it.decision)),

        Command::RegistrarCreate(it) => vec![new_registrar(it)],
        Command::RegistrarAccredit(it) => vec![new_registrar(&it.registrar)],
        Command::RegistrarOnboard(it) => {
            let mut all = Vec::from_iter(it.accounts.iter().map(account));
            if let OnboardedRegistrar::New(create) = &it.registrar {
                all.insert(0, new_registrar(create));
            } else if it.access != AccessChange::default() {
                all.insert(0, record(Kind::Registrar, command.object(), access_change(&it.access)));
            }
            all
        }
        Command::RegistrarUpdate(it) => one(Kind::Registrar, registrar_update(it)),
        Command::RegistrarSetBilling(it) => {
            one(Kind::Registrar, edits([("VAT number", &it.vat_id), ("price group", &it.group)]))
        }
        Command::ApiAccessSet(it) => one(Kind::Registrar, vec![Field::switch("HTTP API", !it.is_refused)]),
        Command::ApiTokenCreate(it) => {
            let scopes = Field::list("scopes", &it.scopes).if_empty(EmptyMeaning::All);
            let expires = Field::time("expires", it.expires).if_empty(EmptyMeaning::Default);
            vec![created(Kind::ApiToken, format!("{} ({})", it.name, it.registrar), vec![scopes, expires])]
        }

        Command::UserAdd(it) => vec![new_user(view, it)?],
        Command::UserInvite(it) => it.add.iter().map(|add| new_user(view, add)).collect::<Result<_, _>>()?,
        Command::UserUpdate(it) => one(Kind::User, user_update(view, it)?),
        Command::UserEmailSet(it) if it.email.is_none() => {
            one(Kind::User, vec![Field::new("email address", None)])
        }
        Command::RoleChange(it) => {
            one(Kind::Role, given([Field::list("permissions", it.permissions.iter().flatten())]))
        }
        other => [of_billing(other)?, of_settings(other)].concat(),
    };
    all.retain(|record| !record.fields.is_empty());
    Ok(all)
}

fn of_billing(command: &Command) -> Result<Vec<RecordDiff>, StorageError> {
    let posting = |registrar: &str, money: Money| {
        record(ComparedKind::Account, registrar, vec![Field::amount("amount", money)])
    };
    Ok(match command {
        Command::SellerSet(it) => vec![record(ComparedKind::Seller, "", billing::seller(&it.seller)?)],
        Command::InvoiceCorrect(it) => {
            let InvoiceCorrect { number, previous: _, name, address, vat_id } = (**it).clone();
            let recipient = BilledTo { handle: String::new(), name, address, vat_id };
            vec![record(ComparedKind::Invoice, number, billing::recipient(&recipient))]
        }
        Command::AccountSet(it) => vec![account(it)],
        Command::RecordPayment(it) => vec![posting(&it.registrar, it.money)],
        Command::ManualEntry(it) => vec![posting(&it.registrar, it.money)],
        Command::ManualEntryBatch(batch) => {
            batch.entries.iter().map(|it| posting(&it.registrar, it.money)).collect()
        }
        Command::BankAssign(it) => {
            let registrar = Field::optional("registrar", it.registrar.as_ref());
            vec![record(ComparedKind::BankTransaction, it.transaction, vec![registrar])]
        }
        Command::TokenCreate(it) => {
            let fields = billing::token_terms(&it.terms, &it.registrars, it.uses);
            vec![created(ComparedKind::AllocationToken, format!("(.{})", it.tld), fields)]
        }
        _ => Vec::new(),
    })
}

/// Those of the registry and of its TLDs. A policy has its plan.
fn of_settings(command: &Command) -> Vec<RecordDiff> {
    let label =
        |label: &str, tld: &str, fields| record(ComparedKind::Label, format!("{label}.{tld}"), fields);
    vec![match command {
        Command::SettingsSet(it) => record(ComparedKind::Settings, "", settings::general(&it.settings)),
        Command::PublicSettingsSet(it) => record(ComparedKind::Settings, "", settings::public(&it.settings)),
        Command::ApprovalSettingsSet(it) => {
            let fields = switches([
                ("registrar access", it.registrar_access),
                ("payments", it.payments),
                ("delegations", it.delegations),
            ]);
            record(ComparedKind::ApprovalSettings, "", fields)
        }
        Command::KeyRetire(it) => {
            record(ComparedKind::SealingKey, it.epoch, vec![Field::time("retirement", it.at)])
        }
        Command::RecoveryKeySet(it) => {
            created(ComparedKind::RecoveryKey, it.number, vec![Field::text("public key", it.key)])
        }
        Command::DestinationSet(it) => {
            let name = format!("{} (.{})", it.channel, it.tld);
            record(ComparedKind::Destination, name, duties::endpoint(&it.endpoint, it.channel))
        }
        Command::ReserveLabel(it) => {
            let kind = Field::words("reservation", [it.kind.as_str()]);
            label(&it.label, &it.tld, given([kind, Field::text("note", &it.note)]))
        }
        Command::UnreserveLabel(it) => label(&it.label, &it.tld, vec![Field::new("reservation", None)]),
        Command::SetPremiumClass(it) => {
            let class = Field::optional("price class", it.class.as_ref()).if_empty(EmptyMeaning::Standard);
            label(&it.label, &it.tld, vec![class])
        }
        Command::LabelBatch(batch) => {
            return batch.labels.iter().flat_map(|it| of_settings(&batch.command_for(it))).collect();
        }
        _ => return Vec::new(),
    }]
}

fn record(kind: ComparedKind, name: impl Display, fields: Vec<Field>) -> RecordDiff {
    let fields = FieldDiff::pair(Vec::new(), fields);
    RecordDiff { kind, name: name.to_string(), change_kind: ChangeKind::Changed, fields }
}

fn created(kind: ComparedKind, name: impl Display, fields: Vec<Field>) -> RecordDiff {
    RecordDiff { change_kind: ChangeKind::Created, ..record(kind, name, fields) }
}

/// Leaves out what the command doesn't name. An empty field would read as one that it clears.
fn given(fields: impl IntoIterator<Item = Field>) -> Vec<Field> {
    fields.into_iter().filter(|field| field.value != FieldValue::Empty).collect()
}

fn edits<const N: usize>(all: [(&'static str, &Edit<String>); N]) -> Vec<Field> {
    all.into_iter().filter_map(|(name, edit)| Some(Field::optional(name, edit.as_ref()?.as_ref()))).collect()
}

fn switches<const N: usize>(all: [(&'static str, Option<bool>); N]) -> Vec<Field> {
    all.into_iter().filter_map(|(name, is_on)| Some(Field::switch(name, is_on?))).collect()
}

fn list_edits(added: &[String], removed: &[String]) -> Vec<Field> {
    given([Field::list("to add", added), Field::list("to remove", removed)])
}

fn texts(items: &[impl Display]) -> Vec<String> {
    items.iter().map(ToString::to_string).collect()
}

fn period(period: Option<Period>) -> Vec<Field> {
    Vec::from_iter(period.map(|it| match it.unit {
        PeriodUnit::Year => Field::text("years", it.number),
        PeriodUnit::Month => Field::text("months", it.number),
    }))
}

fn host_names(servers: &NameServers) -> Vec<String> {
    match servers {
        NameServers::Objects(names) => names.clone(),
        NameServers::Attributes(hosts) => hosts.iter().map(|(name, _)| name.clone()).collect(),
    }
}

fn new_domain(create: &DomainCreate) -> Vec<Field> {
    let mut fields = given([
        Field::optional("sponsor", create.sponsor.as_ref()),
        Field::contact("registrant", create.registrant.as_ref()),
        Field::list("name servers", host_names(&create.name_servers)),
    ]);
    fields.extend(period(create.period));
    fields
}

fn domain_update(update: &DomainUpdate) -> Vec<Field> {
    let items = |part: &DomainAddRem, secdns: Option<&SecDns>| {
        let mut all = [part.statuses.clone(), host_names(&part.hosts)].concat();
        all.extend(part.contacts.iter().map(|(role, handle)| format!("{role} {handle}")));
        all.extend(secdns.into_iter().flat_map(|it| [texts(&it.ds), texts(&it.keys)].concat()));
        all
    };
    let secdns = update.secdns.as_ref();
    let added = items(&update.add, secdns.map(|it| &it.add));
    let mut removed = items(&update.rem, secdns.map(|it| &it.rem));
    if secdns.is_some_and(|it| it.rem_all) {
        removed.push("DNSSEC".into());
    }

    let mut fields = list_edits(&added, &removed);
    fields.extend(update.registrant.iter().map(|it| Field::contact("registrant", Some(it))));
    fields.extend(update.authinfo.iter().map(|it| Field::secret("authinfo", it)));
    fields
}

fn host_update(update: &HostUpdate) -> Vec<Field> {
    let items = |part: &HostAddRem| [part.statuses.clone(), texts(&part.addresses)].concat();
    let mut fields = list_edits(&items(&update.add), &items(&update.rem));
    fields.extend(update.new_name.iter().map(|it| Field::text("name", it)));
    fields
}

fn decision(decision: &Decision) -> Vec<Field> {
    match decision {
        Decision::Allocate { price } => {
            given([Field::words("state", ["allocated"]), Field::amount("amount", *price)])
        }
        Decision::Reject => vec![Field::words("state", ["rejected"])],
    }
}

fn new_registrar(create: &RegistrarCreate) -> RecordDiff {
    let fields = vec![
        Field::text("name", &create.profile.name),
        Field::optional("IANA id", create.profile.iana_id),
        Field::list("allowed from", &create.allow_from).if_empty(EmptyMeaning::NotSet),
    ];
    created(ComparedKind::Registrar, &create.handle, fields)
}

fn registrar_update(update: &RegistrarUpdate) -> Vec<Field> {
    let mut fields = given([
        Field::optional("name", update.name.as_ref()),
        Field::optional("sessions at most", update.sessions_max),
    ]);
    fields.extend(update.iana_id.map(|it| Field::optional("IANA id", it)));
    fields.extend(edits([
        ("url", &update.url),
        ("WHOIS server", &update.whois_server),
        ("RDAP url", &update.rdap_url),
        ("abuse e-mail", &update.abuse_email),
        ("abuse phone", &update.abuse_phone),
        ("address", &update.address.as_ref().map(|it| it.as_ref().map(billing::address_text))),
        ("phone", &update.phone),
        ("fax", &update.fax),
        ("e-mail", &update.email),
    ]));
    fields.extend(switches([
        ("maximum data", update.maximum_data),
        ("verifies holders", update.attests),
        ("status tolerance", update.status_tolerance),
    ]));
    if let Some(budget) = &update.write_budget {
        fields.push(Field::optional("write budget", budget.as_ref()).if_empty(EmptyMeaning::Default));
    }
    fields.extend(access_change(&update.access));
    fields
}

fn access_change(access: &AccessChange) -> Vec<Field> {
    let mut added = texts(&access.allow_from);
    added.extend(access.add_certificate.iter().map(|it| hex(&it.fingerprint)));
    let mut removed = texts(&access.disallow_from);
    removed.extend(access.withdraw_certificate.map(|it| hex(&it)));
    let mut fields = list_edits(&added, &removed);
    if access.allow_from_anywhere {
        fields.push(Field::list("allowed from", ANYWHERE));
    }
    if access.no_certificate {
        fields.push(Field::new("certificates", None).if_empty(EmptyMeaning::NotRequired));
    }
    fields
}

fn account(set: &AccountSet) -> RecordDiff {
    let money = |units| Money { units, currency: set.currency };
    let mut fields = given([Field::amount("credit limit", set.limit.map(money))]);
    if let Some(warn) = set.warn {
        fields.push(Field::amount("low balance warning", warn.map(money)).if_empty(EmptyMeaning::Off));
    }
    record(ComparedKind::Account, format!("{} {}", set.registrar, set.currency), fields)
}

fn new_user(view: &View, add: &UserAdd) -> Result<RecordDiff, StorageError> {
    let fields = given([
        Field::new("role", Some(FieldValue::Role(auth::role_name(view, add.role)?))),
        Field::optional("registrar", add.registrar.as_ref()),
        Field::time("until", add.until),
    ]);
    Ok(created(ComparedKind::User, &add.name, fields))
}

fn user_update(view: &View, update: &UserUpdate) -> Fields {
    let role = update.role.map(|role| auth::role_name(view, role)).transpose()?;
    let mut fields = given([Field::new("role", role.map(FieldValue::Role))]);
    fields.extend(update.until.map(|it| Field::time("until", it).if_empty(EmptyMeaning::Never)));

    let mut added = Vec::from_iter(update.add_unix_user.clone());
    added.extend(update.add_certificate.iter().map(|it| hex(&it.fingerprint)));
    let mut removed = Vec::from_iter(update.remove_unix_user.clone());
    removed.extend(update.withdraw_certificate.map(|it| hex(&it)));
    fields.extend(list_edits(&added, &removed));
    Ok(fields)
}
