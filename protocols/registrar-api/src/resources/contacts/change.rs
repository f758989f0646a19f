//! Creates, changes and deletes a contact. Its data is sealed as a whole, so a patch is merged into it here.

use super::{
    personal_data::PersonalData,
    show::{Contact, render},
};
use crate::{
    auth_info::weak_warning,
    call::Call,
    merge_patch::{Patch, merge, status_difference},
    problem::Problem,
    request::Input,
    route::{Answer, Empty},
    values::{Receipt, Time, Word, one_of},
};
use epp::ext::registrant_verification::REFERENCE_MAX;
use registry::{
    Command, Reply,
    contact::{self, ContactCreate, ContactDelete, ContactUpdate, PreparedContact, UpdatedContactData, info},
    domain::CLIENT_LOCK,
    reports::Counter,
    verification::{self, Claim, VerificationMethod},
};
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::{Map, Value};
use std::sync::Arc;
use storage::View;

/// A contact to create.
#[derive(Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
pub(super) struct NewContact {
    /// 3 to 16 letters, digits and `-._`.
    id: Word,
    /// The code that allows a transfer. It is never returned.
    auth_info: Option<String>,
    #[serde(default)]
    evidence: Vec<Evidence>,
    // It is parsed in a second step, because errors inside a flattened struct lose their member's name.
    #[serde(flatten)]
    #[schemars(with = "PersonalData")]
    data: Map<String, Value>,
}

/// A merge patch (RFC 7396): a member replaces the value, and `null` removes it.
#[derive(Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
pub(super) struct ContactPatch {
    /// Replaces the client statuses. The others stay as they are.
    #[serde(default)]
    statuses: Patch<Vec<String>>,
    /// The code that allows a transfer. It is never returned.
    #[serde(default)]
    auth_info: Patch<String>,
    #[serde(default, deserialize_with = "crate::merge_patch::list")]
    evidence: Vec<Evidence>,
    #[serde(flatten)]
    #[schemars(with = "PersonalData")]
    data: Map<String, Value>,
}

/// What you have verified about a contact, if the registry accepts evidence from you.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct Evidence {
    /// Any of `name`, `address`, `email` and `phone`.
    claims: Vec<String>,
    /// `reach`, `document`, `register`, `eid`, `payment` or `data`.
    method: String,
    /// What you verified it with, such as `passport`.
    means: Word,
    verified_at: Time,
    /// Your own reference, of at most 100 characters.
    reference: Option<Word>,
}

impl Evidence {
    fn seal(&self, call: &Call, id: &str) -> Result<verification::Evidence, Problem> {
        if self.reference.as_ref().is_some_and(|text| text.0.chars().count() > REFERENCE_MAX) {
            return Err(Problem::invalid(
                "evidence.reference",
                format!("a reference has at most {REFERENCE_MAX} characters"),
            ));
        }
        let services = call.services();
        let seal = |text: &Word| {
            contact::seal_reference(&services.keys, &services.repository, id, random::bytes(), &text.0)
        };
        let claims =
            self.claims.iter().map(|word| one_of("evidence.claims", word, &Claim::ALL, Claim::as_str));
        Ok(verification::Evidence {
            claims: claims.collect::<Result<_, _>>()?,
            method: one_of(
                "evidence.method",
                &self.method,
                &VerificationMethod::ALL,
                VerificationMethod::as_str,
            )?,
            means: self.means.0.as_str().into(),
            at: self.verified_at.0,
            reference: self.reference.as_ref().map(seal).transpose()?,
        })
    }
}

pub(super) async fn create(call: Arc<Call>, new: NewContact) -> Answer<Contact> {
    let id = &new.id.0;
    call.set_object(id);
    call.count(Counter::ContactCreate);
    let done = call.create(|view| new.command(&call, view)).await?;

    let mut success = render(&call, &done.view, id)?.located_at(&format!("/contacts/{id}"));
    if let Reply::ContactCreated { weak_authinfo, .. } = done.reply {
        success.body.warning = weak_authinfo.map(weak_warning);
    }
    Ok(success)
}

impl NewContact {
    fn command(&self, call: &Call, view: &View) -> Result<Command, Problem> {
        let id = &self.id.0;
        let data = Input::Body(self.data.clone().into()).parse::<PersonalData>()?.into_data(None)?;
        data.ensure_within_limits(None)?;

        let repository = call.cache().repository(view)?;
        let prepared = PreparedContact::new(&call.services().keys, &repository, id, random::bytes(), &data)?;
        let authinfo = call.hash_auth_info(self.auth_info.as_deref().unwrap_or_default())?;
        let proofs =
            self.evidence.iter().map(|evidence| evidence.seal(call, id)).collect::<Result<_, _>>()?;
        Ok(Command::ContactCreate(Box::new(ContactCreate {
            proofs,
            ..ContactCreate::new(id.clone(), prepared, authinfo)
        })))
    }
}

pub(super) async fn update(call: Arc<Call>, patch: ContactPatch) -> Answer<Contact> {
    call.count(Counter::ContactUpdate);
    let done = call.update(|view| patch.command(&call, view)).await?;
    render(&call, &done.view, &call.object)
}

impl ContactPatch {
    fn command(&self, call: &Call, view: &View) -> Result<Option<Command>, Problem> {
        let (id, stored, visibility) = info::find(view, &call.actor, &call.object)?;
        let old = info::info(view, id, stored, visibility)?;
        let statuses = status_difference(&self.statuses, old.contact.statuses, &old.statuses, &CLIENT_LOCK)?;

        let changes = ContactUpdate {
            add: statuses.add,
            rem: statuses.rem,
            // Equal data is written too. Otherwise a token that may not read it could test guesses.
            data: (!self.data.is_empty()).then(|| self.merged(call, view, &old.contact)).transpose()?,
            authinfo: self.auth_info.replacement().map(|secret| call.hash_auth_info(&secret)).transpose()?,
            proofs: self
                .evidence
                .iter()
                .map(|evidence| evidence.seal(call, &call.object))
                .collect::<Result<_, _>>()?,
            ..ContactUpdate::default()
        };
        if changes == ContactUpdate::default() && old.contact.sponsor == call.registrar {
            return Ok(None);
        }
        Ok(Some(Command::ContactUpdate(Box::new(ContactUpdate { handle: call.object.clone(), ..changes }))))
    }

    fn merged(
        &self,
        call: &Call,
        view: &View,
        stored: &contact::Contact,
    ) -> Result<UpdatedContactData, Problem> {
        let keys = &call.services().keys;
        let repository = call.cache().repository(view)?;
        let old = contact::open(keys, &repository.name, &stored.handle, &stored.sealed)?;

        let mut members =
            serde_json::to_value(PersonalData::new(&old)).map_err(|error| Problem::internal(&error))?;
        merge(&mut members, &self.data);
        let new = Input::Body(members).parse::<PersonalData>()?.into_data(Some(&old))?;
        new.ensure_within_limits(Some(&old))?;

        let names_email = self.data.contains_key("email");
        Ok(UpdatedContactData::new(keys, &repository, stored, &old, new, names_email, random::bytes)?)
    }
}

pub(super) async fn delete(call: Arc<Call>, _: Empty) -> Answer<Receipt> {
    call.count(Counter::ContactDelete);
    call.write(|_| Ok(Command::ContactDelete(ContactDelete { handle: call.object.clone() }))).await?;
    Ok(call.receipt())
}
