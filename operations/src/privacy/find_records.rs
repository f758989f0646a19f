//! Finds a person's records. No index has personal data in clear, so this opens every sealed record.

use super::{PersonalField, SubjectRecord, contact_fields, field};
use crate::{ApiError, Context, progress_stream::RowCounter, values::DateTime};
use registry::{
    ContactId, ObjectKind, Timestamp,
    audit::history,
    auth::{Tenant, sign_in},
    cases::{CaseStep, DomainCase},
    contact::{self, Contact, ContactData, fold_handle},
    crypto::{
        document::{self, Person},
        seal::RepositoryKeys,
    },
    disclosure::{self, DisclosureApplication, DocumentKind},
    domain,
    engine::{
        event::Event,
        record_with_history::RecordChange,
        tables::{
            CONTACT, DISCLOSURE, DOMAIN_CASE, FORMER_CONTACT, JOURNAL, REGISTRANT_MESSAGE, REGISTRY_LOCK,
            USER_SIGN_IN,
        },
    },
    mail::registrant_message,
    privacy::{
        InUse, contact_use,
        data_subject::{ERASE_MAX, SubjectErase, legal_hold},
    },
    registrar,
    repository::RetentionSettings,
    types::idn,
    verification::{self, Claim},
    view,
};
use std::collections::{BTreeMap, BTreeSet};
use storage::{Read, View};

/// How many records one person can have. More belong to a shared address, such as that of a proxy service.
const RECORDS_MAX: usize = ERASE_MAX;

/// How many domains of one contact are listed.
const DOMAINS_MAX: usize = 10_000;

pub(super) struct Subject {
    context: Context,
    /// In lower case.
    emails: BTreeSet<String>,
    handles: BTreeSet<String>,
    /// Whether the journal is searched for former domains. That reads all of it.
    with_history: bool,
    counter: RowCounter,
}

#[derive(Default)]
pub(super) struct Findings {
    pub records: Vec<SubjectRecord>,
    /// The contacts that are the person's, or were.
    pub handles: BTreeMap<ContactId, String>,
    pub erase: SubjectErase,
    /// The person's name in each of their present contacts.
    names: BTreeMap<ContactId, String>,
}

/// Why a record is kept, and for how long.
#[derive(Clone, Copy)]
struct Retention {
    /// `None` if the record can be erased now.
    reason: Option<&'static str>,
    until: Option<Timestamp>,
}

impl Retention {
    fn open_ended(reason: &'static str) -> Retention {
        Retention { reason: Some(reason), until: None }
    }
}

impl Findings {
    fn add(
        &mut self,
        kind: &str,
        id: &str,
        retention: Retention,
        fields: Vec<PersonalField>,
    ) -> Result<(), ApiError> {
        if self.records.len() == RECORDS_MAX {
            let message =
                format!("more than {RECORDS_MAX} records have this address; name contacts by their handles");
            return Err(ApiError::bad_request("too_many_records", message));
        }
        let retention_reason = retention.reason.map(str::to_owned);
        let retained_until = retention.until.map(DateTime);
        self.records.push(SubjectRecord {
            kind: kind.into(),
            id: id.into(),
            retention_reason,
            retained_until,
            fields,
        });
        Ok(())
    }
}

/// Says how many domains a list leaves out.
fn more_domains(count: usize) -> Option<PersonalField> {
    (count > 0).then(|| field("more_domains", count))
}

fn person_name(data: &ContactData) -> String {
    data.postal.first().map(|postal| postal.name.to_lowercase()).unwrap_or_default()
}

impl Subject {
    pub(super) fn new(
        context: Context,
        emails: &[String],
        handles: &[String],
        with_history: bool,
        counter: RowCounter,
    ) -> Subject {
        let emails = emails.iter().map(|email| idn::ascii_email(email).to_lowercase()).collect();
        Subject {
            context,
            emails,
            handles: handles.iter().map(|handle| fold_handle(handle)).collect(),
            with_history,
            counter,
        }
    }

    fn keys(&self) -> RepositoryKeys<'_> {
        self.context.services().keys.for_repository(&self.context.services().repository)
    }

    fn has_address(&self, address: &str) -> bool {
        self.emails.contains(&idn::ascii_email(address).to_lowercase())
    }

    pub(super) fn find(&self, view: &View) -> Result<Findings, ApiError> {
        let mut found = Findings::default();
        self.contacts(view, &mut found)?;
        self.former_versions(view, &mut found)?;
        if self.with_history && !found.names.is_empty() {
            former_domains(view, &self.counter, &mut found)?;
        }
        self.disclosure_requests(view, &mut found)?;
        self.correspondents(view, &mut found)?;
        self.users(view, &mut found)?;
        Ok(found)
    }

    fn contacts(&self, view: &View, found: &mut Findings) -> Result<(), ApiError> {
        let RepositoryKeys { ring: keys, repository } = self.keys();

        for row in view.range(&CONTACT, ..) {
            let (id, contact) = row?;
            self.counter.add(1)?;
            let open = |sealed| contact::open(keys, repository, &contact.handle, sealed);
            let data = open(&contact.sealed)?;
            let pending = contact.pending_email.as_ref().map(|new| open(&new.data.sealed)).transpose()?;
            let pending = pending.map(|data| data.email);

            if !self.has_address(&data.email) && !self.handles.contains(&fold_handle(&contact.handle)) {
                // a registrar can enter any address, so an unconfirmed one gives no right to the rest
                if let Some(email) = pending.filter(|email| self.has_address(email)) {
                    let retention = Retention {
                        reason: Some("pending"),
                        until: contact.pending_email.as_ref().map(|new| new.until),
                    };
                    found.add(
                        "contact",
                        &contact.handle,
                        retention,
                        vec![field("unconfirmed_email", email)],
                    )?;
                }
                continue;
            }

            let mut fields = contact_fields(&data);
            fields.extend(pending.map(|email| field("unconfirmed_email", email)));
            fields.extend(self.contact_details(view, id, &contact)?);

            let in_use = contact_use(view, id, &contact)?;
            let retention = Retention { reason: in_use.map(InUse::as_str), until: None };
            found.add("contact", &contact.handle, retention, fields)?;
            if in_use.is_none() {
                found.erase.contacts.push((id, contact.row));
                found.erase.handles.push(contact.handle.clone());
            }

            found.names.insert(id, person_name(&data));
            found.handles.insert(id, contact.handle.clone());
        }

        Ok(())
    }

    /// Domains, verification, recipients of the data, and changes.
    fn contact_details(
        &self,
        view: &View,
        id: ContactId,
        contact: &Contact,
    ) -> Result<Vec<PersonalField>, ApiError> {
        let RepositoryKeys { ring: keys, repository } = self.keys();
        let mut fields = vec![
            field("registrar", registrar::handle_of(view, contact.sponsor)?),
            field("created", contact.created),
        ];
        let mut names = view::domains_of_contact(view, id);
        for name in names.by_ref().take(DOMAINS_MAX) {
            fields.push(field("domain", name?));
        }
        fields.extend(more_domains(names.try_fold(0, |count, name| name.map(|_| count + 1))?));

        for claim in Claim::ALL {
            let Some(verified) = contact.verification.verified_claim(claim) else { continue };
            let reference = verified.reference.as_ref();
            let reference =
                reference.map(|sealed| contact::open_reference(keys, repository, &contact.handle, sealed));
            let reference = reference.transpose()?.map(|text| format!(", {text}")).unwrap_or_default();
            fields.push(field("verified", format!("{claim}, {}{reference}", verified.since)));
        }
        fields.extend(contact.refuted_claims().iter().map(|claim| field("found_false", claim)));
        for (tld, case) in verification::cases_of(view, id)? {
            fields.push(field("verification_case", format!("{tld}: {}", case.wanted)));
        }

        // disclosures that an authority asked to keep secret are left out until that period ends
        for (_, request) in disclosure::list_disclosed(view, id, view::state_time(view))? {
            let Some(decision) = &request.decision else { continue };
            let recipient = self.application(&request)?.map(|application| application.name);
            let recipient = recipient.unwrap_or_else(|| request.requester_kind.to_string());
            fields.push(field("disclosed_to", format!("{recipient}, {}: {}", decision.at, decision.fields)));
        }

        let changes = history::history(
            view,
            Tenant::Registry,
            ObjectKind::Contact,
            &contact.handle,
            None,
            history::PAGE_MAX,
        )?;

        // History is looked up by handle, which an earlier contact may have used.
        let own = changes.entries.iter().filter(|entry| entry.at > contact.created);
        fields.extend(own.map(|entry| field("changed", format!("{}, {}", entry.at, entry.command))));
        Ok(fields)
    }

    /// A contact can pass to another person, so a version counts only if it has the person's address or name.
    fn former_versions(&self, view: &View, found: &mut Findings) -> Result<(), ApiError> {
        let settings = RetentionSettings::load(view)?;
        for row in view.range(&FORMER_CONTACT, ..) {
            let (key, version) = row?;
            self.counter.add(1)?;
            let data = version.open(self.keys())?;
            let is_own = self.has_address(&data.email)
                || self.handles.contains(&fold_handle(&version.handle))
                || found.names.get(&key.0) == Some(&person_name(&data));
            if !is_own {
                continue;
            }
            let hold = legal_hold(view, key.0)?;
            let fields = [contact_fields(&data), vec![field("replaced", version.ended)]].concat();
            let retention =
                Retention { reason: hold.map(InUse::as_str), until: Some(version.kept_until(settings)) };
            found.add("former_contact", &version.handle, retention, fields)?;
            if hold.is_none() {
                found.erase.versions.push(key);
                found.erase.handles.push(version.handle.clone());
            }
            found.handles.insert(key.0, version.handle);
        }
        Ok(())
    }

    fn application(
        &self,
        request: &disclosure::DisclosureRequest,
    ) -> Result<Option<DisclosureApplication>, ApiError> {
        let open = |sealed| disclosure::open(self.keys(), &request.code, DocumentKind::Application, sealed);
        Ok(request.documents.application.as_ref().map(open).transpose()?)
    }

    fn disclosure_requests(&self, view: &View, found: &mut Findings) -> Result<(), ApiError> {
        for row in view.range(&DISCLOSURE, ..) {
            let (number, request) = row?;
            let id = number.to_string();
            let retention =
                Retention { reason: Some("accountability"), until: request.documents_kept_until() };
            if let Some(own) = self.application(&request)?.filter(|it| self.has_address(&it.email)) {
                let fields = vec![
                    field("name", own.name),
                    field("email", own.email),
                    field("domain", &request.name),
                    field("text", own.reason),
                    field("created", request.submitted),
                ];
                found.add("disclosure_request", &id, retention, fields)?;
            }

            let is_registrant = request.registrant().is_some_and(|id| found.names.contains_key(&id));
            if let Some(sealed) = request.documents.objection.as_ref().filter(|_| is_registrant) {
                let text: String =
                    disclosure::open(self.keys(), &request.code, DocumentKind::Objection, sealed)?;
                found.add(
                    "objection",
                    &id,
                    retention,
                    vec![field("domain", &request.name), field("text", text)],
                )?;
            }
        }

        for (name, account) in disclosure::list_accounts(view)? {
            let owner = disclosure::open_account(self.keys(), &name, &account.owner)?;
            if self.has_address(&owner.email) {
                let fields = vec![field("name", owner.name), field("email", owner.email)];
                found.add("requester_account", &name, Retention::open_ended("accountability"), fields)?;
            }
        }

        Ok(())
    }

    /// The fields of a document with a [`Person`], if that is this one.
    fn person(&self, view: &View, id: u64) -> Result<Option<Vec<PersonalField>>, ApiError> {
        let person: Option<Person> = document::by_id(view, id)?.map(|it| it.open(self.keys())).transpose()?;
        let own = person.filter(|person| self.has_address(&person.email));
        Ok(own.map(|person| vec![field("name", person.name), field("email", person.email)]))
    }

    /// The files of a case that the person reported, or that is about their domain. Only somebody who reads a file can
    /// tell whose data it has, so staff erase them one by one.
    fn attachments(
        &self,
        view: &View,
        number: u64,
        case: &DomainCase,
        found: &mut Findings,
    ) -> Result<(), ApiError> {
        if case.attachments.is_empty() {
            return Ok(());
        }

        let mut reporters = Vec::from_iter(case.reporter);
        for entry in &case.history {
            if let CaseStep::Merged { case } = entry.step {
                reporters.extend(view.get(&DOMAIN_CASE, &case)?.and_then(|merged| merged.reporter));
            }
        }
        let mut is_party = false;
        for id in reporters {
            is_party |= self.person(view, id)?.is_some();
        }
        for it in &case.domains {
            let registrant =
                domain::by_name(view, &it.name)?.filter(|now| now.id == it.id).and_then(|now| now.registrant);
            is_party |= registrant.is_some_and(|id| found.handles.contains_key(&id));
        }

        for attachment in case.attachments.iter().filter(|_| is_party) {
            let retention = Retention { reason: Some("attachment"), until: case.retained_until() };
            found.add("case_file", &number.to_string(), retention, vec![field("created", attachment.at)])?;
        }
        Ok(())
    }

    /// Reporters of abuse, contacts of registry locks, and senders of messages to registrants.
    fn correspondents(&self, view: &View, found: &mut Findings) -> Result<(), ApiError> {
        for row in view.range(&DOMAIN_CASE, ..) {
            let (number, case) = row?;
            self.attachments(view, number, &case, found)?;
            if let Some(mut fields) = case.reporter.map_or(Ok(None), |id| self.person(view, id))? {
                fields.push(field("created", case.received));
                fields.extend(case.domains.iter().map(|domain| field("domain", &domain.name)));
                found.add(
                    "abuse_report",
                    &number.to_string(),
                    Retention::open_ended("accountability"),
                    fields,
                )?;
            }
        }

        for row in view.range(&REGISTRY_LOCK, ..) {
            let (name, lock) = row?;
            for id in lock.documents() {
                if let Some(fields) = self.person(view, id)? {
                    found.add("lock_contact", name.as_str(), Retention::open_ended("domain"), fields)?;
                }
            }
        }

        for number in view.row_keys(&REGISTRANT_MESSAGE, ..) {
            let number = number?;
            let message = registrant_message::open(view, self.keys(), number)?;
            if let Some(own) = message.filter(|message| self.has_address(&message.email)) {
                let fields =
                    vec![field("name", own.sender), field("email", own.email), field("text", own.text)];
                found.add("message", &number.to_string(), Retention::open_ended("delivery"), fields)?;
            }
        }

        Ok(())
    }

    fn users(&self, view: &View, found: &mut Findings) -> Result<(), ApiError> {
        for row in view.range(&USER_SIGN_IN, ..) {
            let (name, user) = row?;
            let mut fields = Vec::new();
            for (label, sealed) in
                [("email", user.email.as_ref()), ("unconfirmed_email", user.unconfirmed_email())]
            {
                let address =
                    sealed.map(|sealed| sign_in::open_email(self.keys(), &name, sealed)).transpose()?;
                fields.extend(address.filter(|address| self.has_address(address)).map(|it| field(label, it)));
            }
            if !fields.is_empty() {
                found.add("user", &name, Retention::open_ended("user"), fields)?;
            }
        }
        Ok(())
    }
}

/// The domains that once named one of the person's contacts. The journal has only the contact's number.
fn former_domains(view: &View, counter: &RowCounter, found: &mut Findings) -> Result<(), ApiError> {
    let mut named: BTreeMap<ContactId, BTreeSet<_>> = BTreeMap::new();
    for row in view.range(&JOURNAL, ..) {
        counter.add(1)?;
        for event in row?.1.events {
            let Event::Domain { name, change } = event else { continue };
            let (RecordChange::Updated { was, .. } | RecordChange::Deleted { was, .. }) = change else {
                continue;
            };
            let ids = was.contacts.iter().flatten().map(|(_, id)| *id).chain(was.registrant.flatten());
            for id in ids.filter(|id| found.names.contains_key(id)) {
                named.entry(id).or_default().insert(name.clone());
            }
        }
    }

    for (id, mut names) in named {
        for name in view::domains_of_contact(view, id) {
            names.remove(&name?);
        }

        let handle = found.handles.get(&id).cloned().unwrap_or_default();
        let mut fields: Vec<_> = names.iter().take(DOMAINS_MAX).map(|name| field("domain", name)).collect();
        fields.extend(more_domains(names.len().saturating_sub(DOMAINS_MAX)));
        if !fields.is_empty() {
            found.add("former_domains", &handle, Retention::open_ended("journal"), fields)?;
        }
    }

    Ok(())
}
