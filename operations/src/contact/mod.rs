//! Contacts: reading and changing them as the operator.
//!
//! These operations may not know which front end calls them. They change the state only through commands of `registry`.

mod create;
mod list;
pub(crate) mod search;

pub use create::*;
pub use list::*;
pub use search::*;

use crate::{
    ApiError, Context, Mutation, Workflow,
    auth::password_hasher::no_keys,
    operation::Prepared,
    values::{DateTime, Open},
};
use clap::Args;
use registry::{
    Command,
    contact::{self, ContactData, ContactReveal, Phone, PostalInfoType, info},
    domain::TransferOp,
    repository,
    types::authinfo::{AuthInfoStrength, AuthProof, NewAuthInfo},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;

/// Reads a contact. The journal keeps who read it, and why.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RevealContact {
    /// The contact's handle
    pub handle: String,
    /// The reason, kept in the journal. The registrar is not notified
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for RevealContact {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(Prepared::with_reason(Command::ContactReveal(ContactReveal { handle: self.handle }), self.reason))
    }
}

impl Workflow for RevealContact {
    /// Shows the data only after the journal has recorded the access.
    async fn execute(self, context: &Context) -> Result<ContactView, ApiError> {
        let services = context.services();
        let (found, data) = {
            let view = context.view().await?;
            let (id, found, visibility) = info::find(&view, context.actor(), &self.handle)?;
            let found = info::info(&view, id, found, visibility)?;
            let handle = &found.contact.handle;
            let sealed = &found.contact.sealed;
            let data = contact::open(&services.keys, &services.repository, handle, sealed)?;
            (found, data)
        };
        context.submit(self.prepare(context).await?).await?;
        Ok(to_view(found, data))
    }
}

/// Sets and removes server statuses of a contact.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[command(group = clap::ArgGroup::new("change").required(true).multiple(true))]
pub struct UpdateContact {
    /// The contact's handle
    pub handle: String,
    /// Statuses to set: serverUpdateProhibited, serverDeleteProhibited or serverTransferProhibited
    #[arg(long, value_name = "STATUS", group = "change")]
    pub add: Vec<String>,
    /// Statuses to remove
    #[arg(long, value_name = "STATUS", group = "change")]
    pub remove: Vec<String>,
    /// The measure whose statuses are in `add` or `remove`. Only the same measure lifts them. Without it, they are those
    /// of the measure `update`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[arg(skip)]
    pub measure: Option<crate::domain::StatusPreset>,
    /// The reason, kept in the journal and sent to the registrar
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for UpdateContact {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let measure = crate::domain::staff_measure(context.actor(), self.measure, &self.add, &self.remove)?;
        let handle = self.handle;
        let add = self.add;
        let rem = self.remove;
        let update =
            contact::ContactUpdate { handle, add, rem, measure, ..contact::ContactUpdate::default() };
        Ok(Prepared::with_reason(Command::ContactUpdate(Box::new(update)), self.reason))
    }
}

/// Creates a contact without an authInfo.
#[derive(Clone)]
pub struct CreateContact {
    pub handle: String,
    pub data: ContactData,
    /// The clID of the sponsor; `None` if a registrar's own user acts.
    pub sponsor: Option<String>,
}

impl Mutation for CreateContact {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        self.data.ensure_within_limits(None)?;
        let keys = &context.services().keys;
        let repository = repository::load(&context.view().await?)?;
        let data =
            contact::PreparedContact::new(keys, &repository, &self.handle, random::bytes(), &self.data);
        let unset = NewAuthInfo { strength: AuthInfoStrength::Empty, stored: None };
        let create = contact::ContactCreate::new(self.handle, data.map_err(|_| no_keys())?, unset);
        let create = contact::ContactCreate { sponsor: self.sponsor, ..create };
        Ok(Prepared::new(Command::ContactCreate(Box::new(create))))
    }
}

/// Replaces the personal data of a contact. Only the panel offers this.
#[derive(Clone, Debug)]
pub struct ReplaceContactData {
    /// The version that `data` is based on.
    pub contact: Box<contact::Contact>,
    pub data: ContactData,
    /// Statuses to set, and to remove.
    pub add: Vec<String>,
    pub remove: Vec<String>,
}

impl Mutation for ReplaceContactData {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let ReplaceContactData { contact: stored, data: new, add, remove } = self;
        let keys = &context.services().keys;
        let repository = repository::load(&context.view().await?)?;
        let old = contact::open(keys, &repository.name, &stored.handle, &stored.sealed)?;
        new.ensure_within_limits(Some(&old))?;

        // Naming the current address would cancel a new one that waits for its confirmation.
        let names_email = new.email != old.email;
        let data = (new != old)
            .then(|| {
                contact::UpdatedContactData::new(
                    keys,
                    &repository,
                    &stored,
                    &old,
                    new,
                    names_email,
                    random::bytes,
                )
            })
            .transpose()?;

        let update =
            contact::ContactUpdate { handle: stored.handle, add, rem: remove, data, ..Default::default() };
        Ok(Prepared::new(Command::ContactUpdate(Box::new(update))))
    }
}

/// Approves or rejects the pending transfer of a contact, as its sponsor.
#[derive(Clone, Debug)]
pub struct DecideContactTransfer {
    pub handle: String,
    pub approve: bool,
}

impl Mutation for DecideContactTransfer {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let op = if self.approve { TransferOp::Approve } else { TransferOp::Reject };
        let transfer = contact::ContactTransfer { handle: self.handle, op, proof: AuthProof::Missing };
        Ok(Prepared::new(Command::ContactTransfer(transfer)))
    }
}

/// Deletes a contact that no domain uses.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DeleteContact {
    /// The contact's handle
    pub handle: String,
    /// The reason, kept in the journal and sent to the registrar
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
}

impl Mutation for DeleteContact {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let delete = Command::ContactDelete(contact::ContactDelete { handle: self.handle });
        Ok(Prepared::with_reason(delete, self.reason))
    }
}

/// A contact with everything that its registrar submitted.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ContactView {
    pub handle: String,
    pub roid: String,
    pub statuses: Vec<String>,
    pub sponsor: String,
    pub created: DateTime,
    pub creator: String,
    pub updated: Option<DateTime>,
    pub updater: Option<String>,
    pub postal: Vec<PostalInfoView>,
    pub voice: Option<String>,
    pub fax: Option<String>,
    pub email: String,
    /// `personal` or `business`, and the number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub identity: Option<String>,
}

/// Prints no personal data.
impl fmt::Debug for ContactView {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "ContactView({})", self.handle)
    }
}

/// One of the two forms of a postal address.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PostalInfoView {
    /// `int` (ASCII) or `loc`.
    pub kind: Open<PostalInfoType>,
    pub name: String,
    pub org: Option<String>,
    pub street: Vec<String>,
    pub city: String,
    pub state: Option<String>,
    pub postal_code: Option<String>,
    pub country: String,
}

fn to_view(info: info::ContactInfo, data: ContactData) -> ContactView {
    let phone = |phone: Phone| match phone.extension {
        Some(extension) => format!("{} ext. {extension}", phone.number),
        None => phone.number,
    };
    ContactView {
        handle: info.contact.handle,
        roid: info.roid,
        statuses: info.statuses.into_iter().map(str::to_owned).collect(),
        sponsor: info.sponsor,
        created: DateTime(info.contact.created),
        creator: info.creator,
        updated: info.contact.updated.map(DateTime),
        updater: info.updater,
        postal: data.postal.into_iter().map(postal_view).collect(),
        voice: data.voice.map(phone),
        fax: data.fax.map(phone),
        email: data.email,
        identity: data.identity.map(|identity| format!("{} {}", identity.kind, identity.number)),
    }
}

fn postal_view(postal: contact::PostalInfo) -> PostalInfoView {
    PostalInfoView {
        kind: postal.kind.into(),
        name: postal.name,
        org: postal.org,
        street: postal.street,
        city: postal.city,
        state: postal.state,
        postal_code: postal.postal_code,
        country: postal.country,
    }
}
