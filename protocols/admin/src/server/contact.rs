//! Contacts: reading and changing them as the operator.

use super::{Context, Handle, NodeControl, password::no_keys};
use crate::wire::{
    ApiError, ApiErrorKind, ContactView, DateTime, DeleteContact, PostalInfoView, Receipt, RevealContact,
    UpdateContact,
};
use registry::{
    Backend, Command, contact,
    contact::{ContactData, ContactReveal, Phone, PostalInfoType, info},
    crypto::seal::SealError,
};

impl<B: Backend, C: NodeControl> Handle<B, C> for RevealContact {
    /// Shows the data only after the journal has recorded the access.
    async fn handle(self, context: &Context<B, C>) -> Result<ContactView, ApiError> {
        let site = context.services();
        let (found, data) = {
            let view = context.view().await?;
            let (id, found, visibility) = info::find(&view, &context.actor, &self.handle)?;
            let found = info::info(&view, id, found, visibility)?;
            let (handle, sealed) = (&found.contact.handle, &found.contact.sealed);
            let data = contact::open(&site.keys, &site.repository, handle, sealed).map_err(seal_error)?;
            (found, data)
        };
        context
            .write_with_reason(&self.reason, Command::ContactReveal(ContactReveal { handle: self.handle }))
            .await?;
        Ok(to_view(found, data))
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for UpdateContact {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let (handle, add, rem) = (self.handle, self.add, self.remove);
        let update = contact::ContactUpdate { handle, add, rem, ..contact::ContactUpdate::default() };
        let (svtrid, _) =
            context.write_with_reason(&self.reason, Command::ContactUpdate(Box::new(update))).await?;
        Ok(Receipt { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for DeleteContact {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let delete = Command::ContactDelete(contact::ContactDelete { handle: self.handle });
        let (svtrid, _) = context.write_with_reason(&self.reason, delete).await?;
        Ok(Receipt { svtrid: svtrid.to_string() })
    }
}

fn seal_error(error: SealError) -> ApiError {
    match error {
        SealError::NoKey { .. } => no_keys(),
        SealError::Broken { .. } => ApiError::new(ApiErrorKind::Internal, "internal", error.to_string()),
    }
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
    }
}

fn postal_view(postal: contact::PostalInfo) -> PostalInfoView {
    let kind = match postal.kind {
        PostalInfoType::Int => "int",
        PostalInfoType::Loc => "loc",
    };
    PostalInfoView {
        kind: kind.to_owned(),
        name: postal.name,
        org: postal.org,
        street: postal.street,
        city: postal.city,
        state: postal.state,
        postal_code: postal.postal_code,
        country: postal.country,
    }
}
