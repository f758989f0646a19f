//! Contacts: reading and changing them as the operator.

use super::{Context, Control, Handle, password::keyless};
use crate::wire::{
    ContactDelete, ContactShow, ContactUpdate, ContactView, Failure, Instant, Kind, Postal, Written,
};
use registry::{
    Backend, Verb,
    contact::{self, ContactData, ContactLook, Phone, PostalKind, info},
    seal::SealFault,
};

impl<B: Backend, C: Control> Handle<B, C> for ContactShow {
    /// Shows the data only after the journal has recorded the access.
    async fn handle(self, context: &Context<B, C>) -> Result<ContactView, Failure> {
        let site = context.site();
        let (found, data) = {
            let view = context.view().await?;
            let (id, found, standing) = info::find(&view, &context.by, &self.handle)?;
            let found = info::info(&view, id, found, standing)?;
            let (handle, sealed) = (&found.contact.handle, &found.contact.sealed);
            let data = contact::open(&site.keys, &site.repository, handle, sealed).map_err(closed)?;
            (found, data)
        };
        context.act(&self.reason, Verb::ContactLook(ContactLook { handle: self.handle })).await?;
        Ok(to_view(found, data))
    }
}

impl<B: Backend, C: Control> Handle<B, C> for ContactUpdate {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        let (handle, add, rem) = (self.handle, self.add, self.remove);
        let update = contact::ContactUpdate { handle, add, rem, ..contact::ContactUpdate::default() };
        let (svtrid, _) = context.act(&self.reason, Verb::ContactUpdate(Box::new(update))).await?;
        Ok(Written { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: Control> Handle<B, C> for ContactDelete {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        let delete = Verb::ContactDelete(contact::ContactDelete { handle: self.handle });
        let (svtrid, _) = context.act(&self.reason, delete).await?;
        Ok(Written { svtrid: svtrid.to_string() })
    }
}

fn closed(fault: SealFault) -> Failure {
    match fault {
        SealFault::NoKey { .. } => keyless(),
        SealFault::Broken { .. } => Failure::new(Kind::Internal, "internal", fault.to_string()),
    }
}

fn to_view(info: info::Info, data: ContactData) -> ContactView {
    let phone = |phone: Phone| match phone.extension {
        Some(extension) => format!("{} ext. {extension}", phone.number),
        None => phone.number,
    };
    ContactView {
        handle: info.contact.handle,
        roid: info.roid,
        statuses: info.statuses.into_iter().map(str::to_owned).collect(),
        sponsor: info.sponsor,
        created: Instant(info.contact.created),
        creator: info.creator,
        updated: info.contact.updated.map(Instant),
        updater: info.updater,
        postal: data.postal.into_iter().map(postal).collect(),
        voice: data.voice.map(phone),
        fax: data.fax.map(phone),
        email: data.email,
    }
}

fn postal(postal: contact::Postal) -> Postal {
    let kind = match postal.kind {
        PostalKind::Int => "int",
        PostalKind::Loc => "loc",
    };
    Postal {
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
