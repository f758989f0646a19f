//! Registrars and their credentials.

use super::{Context, Control, Handle, access, scan};
use crate::wire::{
    Failure, Instant, RegistrarCreate, RegistrarList, RegistrarMoveAll, RegistrarMoved, RegistrarPassword,
    RegistrarResume, RegistrarShow, RegistrarSuspend, RegistrarUpdate, RegistrarView, Seat, Suspension,
    Written,
};
use registry::{
    About, Backend, Refusal, Reply, Verb,
    registrar::{self, Edit, PostalAddress, Profile, Registrar, SESSIONS_DEFAULT},
};

impl<B: Backend, C: Control> Handle<B, C> for RegistrarCreate {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        let certificate = self.certificate.as_deref().map(access::certificate).transpose()?;
        let allow_from = access::networks(&self.allow_from)?;
        let password = context.hashing().seal(&self.handle, self.password).await?;
        let create = registrar::RegistrarCreate {
            handle: self.handle,
            profile: Profile {
                name: self.name,
                iana_id: self.iana_id,
                url: self.url,
                whois_server: self.whois_server,
                rdap_url: self.rdap_url,
                abuse_email: self.abuse_email,
                abuse_phone: self.abuse_phone,
                address: self.address.map(address),
                phone: self.phone,
                fax: self.fax,
                email: self.email,
            },
            password,
            certificate,
            allow_from,
            sessions_max: self.sessions_max.unwrap_or(SESSIONS_DEFAULT),
        };
        let (svtrid, _) = context.write(Verb::RegistrarCreate(Box::new(create))).await?;
        Ok(Written { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: Control> Handle<B, C> for RegistrarUpdate {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        let access = access::change(&self)?;
        let update = registrar::RegistrarUpdate {
            handle: self.handle,
            name: self.name,
            iana_id: self.iana_id.map(|id| Some(id).filter(|id| *id > 0)),
            url: edit(self.url),
            whois_server: edit(self.whois_server),
            rdap_url: edit(self.rdap_url),
            abuse_email: edit(self.abuse_email),
            abuse_phone: edit(self.abuse_phone),
            address: self.address.map(|seat| Some(address(seat))),
            phone: edit(self.phone),
            fax: edit(self.fax),
            email: edit(self.email),
            access,
            sessions_max: self.sessions_max,
            maximum_data: self.maximum_data,
            attests: self.attests,
            status_tolerance: self.status_tolerance,
        };
        let (svtrid, _) = context.write(Verb::RegistrarUpdate(Box::new(update))).await?;
        Ok(Written { svtrid: svtrid.to_string() })
    }
}

/// An empty text clears the field.
fn edit(text: Option<String>) -> Edit<String> {
    text.map(|text| Some(text).filter(|text| !text.is_empty()))
}

impl<B: Backend, C: Control> Handle<B, C> for RegistrarPassword {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        let password = context.hashing().seal(&self.handle, self.password).await?;
        let change = registrar::RegistrarPassword { handle: self.handle, password };
        let (svtrid, _) = context.write(Verb::RegistrarPassword(Box::new(change))).await?;
        Ok(Written { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: Control> Handle<B, C> for RegistrarSuspend {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        let suspend = registrar::RegistrarSuspend { handle: self.handle, note: self.note };
        let (svtrid, _) = context.write(Verb::RegistrarSuspend(suspend)).await?;
        Ok(Written { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: Control> Handle<B, C> for RegistrarResume {
    async fn handle(self, context: &Context<B, C>) -> Result<Written, Failure> {
        let resume = registrar::RegistrarResume { handle: self.handle };
        let (svtrid, _) = context.write(Verb::RegistrarResume(resume)).await?;
        Ok(Written { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: Control> Handle<B, C> for RegistrarMoveAll {
    async fn handle(self, context: &Context<B, C>) -> Result<RegistrarMoved, Failure> {
        let step = registrar::RegistrarMoveAll { from: self.from, to: self.to };
        let checked = step.clone();
        scan(context.view().await?, move |view| Ok(checked.check_prices(view)?)).await?;
        match context.act(&self.reason, Verb::RegistrarMoveAll(step)).await? {
            (_, Reply::RegistrarMoved { domains, contacts, hosts, more }) => {
                Ok(RegistrarMoved { domains, contacts, hosts, more })
            }
            (svtrid, other) => Err(Failure::of_another_command(svtrid, &other)),
        }
    }
}

impl<B: Backend, C: Control> Handle<B, C> for RegistrarList {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<RegistrarView>, Failure> {
        let mut all = registrar::all(&context.view().await?)?;
        all.sort_by_cached_key(|(_, registrar)| registrar::fold(&registrar.handle));
        Ok(all.into_iter().map(|(_, registrar)| to_view(registrar)).collect())
    }
}

impl<B: Backend, C: Control> Handle<B, C> for RegistrarShow {
    async fn handle(self, context: &Context<B, C>) -> Result<RegistrarView, Failure> {
        let found = registrar::by_handle(&context.view().await?, &self.handle)?;
        let (_, registrar) = found.ok_or(Refusal::NotFound { about: About::Object, object: self.handle })?;
        Ok(to_view(registrar))
    }
}

fn to_view(registrar: Registrar) -> RegistrarView {
    let profile = registrar.profile;
    RegistrarView {
        handle: registrar.handle,
        name: profile.name,
        iana_id: profile.iana_id,
        url: profile.url,
        whois_server: profile.whois_server,
        rdap_url: profile.rdap_url,
        abuse_email: profile.abuse_email,
        abuse_phone: profile.abuse_phone,
        address: profile.address.map(seat),
        phone: profile.phone,
        fax: profile.fax,
        email: profile.email,
        certificate: registrar.certificates.last().map(|newest| access::to_view(newest).fingerprint),
        certificates: registrar.certificates.iter().map(access::to_view).collect(),
        allow_from: registrar.allow_from.iter().map(ToString::to_string).collect(),
        created: Instant(registrar.created),
        updated: registrar.updated.map(Instant),
        suspended: registrar.suspended.map(|s| Suspension { since: Instant(s.since), note: s.note }),
        sessions_max: registrar.sessions_max,
        maximum_data: registrar.maximum_data,
        attests: registrar.attests,
        status_tolerance: registrar.status_tolerance,
    }
}

fn address(s: Seat) -> PostalAddress {
    let Seat { street, city, state, postal_code, country } = s;
    // ISO 3166-1 codes are upper case
    PostalAddress { street, city, state, postal_code, country: country.to_ascii_uppercase() }
}

fn seat(a: PostalAddress) -> Seat {
    let PostalAddress { street, city, state, postal_code, country } = a;
    Seat { street, city, state, postal_code, country }
}
