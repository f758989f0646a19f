//! Registrars and their credentials.

use super::{Context, Handle, NodeControl, certificate, scan};
use crate::wire::{
    ApiError, CreateRegistrar, DateTime, ListRegistrars, MovePortfolio, PortfolioMoved, Receipt,
    RegistrarAddress, RegistrarView, ResumeRegistrar, SetRegistrarPassword, ShowRegistrar, SuspendRegistrar,
    SuspensionView, UpdateRegistrar,
};
use registry::{
    Backend, Command, CommandField, Refusal, Reply,
    registrar::{self, Edit, PostalAddress, Registrar, RegistrarProfile, SESSIONS_DEFAULT},
};

impl<B: Backend, C: NodeControl> Handle<B, C> for CreateRegistrar {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let certificate = self.certificate.as_deref().map(certificate::parse_certificate).transpose()?;
        let allow_from = certificate::parse_networks(&self.allow_from)?;
        let password = context.hasher().seal_for_registrar(&self.handle, self.password).await?;
        let create = registrar::RegistrarCreate {
            handle: self.handle,
            profile: RegistrarProfile {
                name: self.name,
                iana_id: self.iana_id,
                url: self.url,
                whois_server: self.whois_server,
                rdap_url: self.rdap_url,
                abuse_email: self.abuse_email,
                abuse_phone: self.abuse_phone,
                address: self.address.map(parse_address),
                phone: self.phone,
                fax: self.fax,
                email: self.email,
            },
            password,
            certificate,
            allow_from,
            sessions_max: self.sessions_max.unwrap_or(SESSIONS_DEFAULT),
        };
        let (svtrid, _) = context.write(Command::RegistrarCreate(Box::new(create))).await?;
        Ok(Receipt { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for UpdateRegistrar {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let access = certificate::access_change(&self)?;
        let update = registrar::RegistrarUpdate {
            handle: self.handle,
            name: self.name,
            iana_id: self.iana_id.map(|id| Some(id).filter(|id| *id > 0)),
            url: edit(self.url),
            whois_server: edit(self.whois_server),
            rdap_url: edit(self.rdap_url),
            abuse_email: edit(self.abuse_email),
            abuse_phone: edit(self.abuse_phone),
            address: self.address.map(|given| Some(parse_address(given))),
            phone: edit(self.phone),
            fax: edit(self.fax),
            email: edit(self.email),
            access,
            sessions_max: self.sessions_max,
            maximum_data: self.maximum_data,
            attests: self.attests,
            status_tolerance: self.status_tolerance,
        };
        let (svtrid, _) = context.write(Command::RegistrarUpdate(Box::new(update))).await?;
        Ok(Receipt { svtrid: svtrid.to_string() })
    }
}

/// An empty text clears the field.
fn edit(text: Option<String>) -> Edit<String> {
    text.map(|text| Some(text).filter(|text| !text.is_empty()))
}

impl<B: Backend, C: NodeControl> Handle<B, C> for SetRegistrarPassword {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let password = context.hasher().seal_for_registrar(&self.handle, self.password).await?;
        let change = registrar::RegistrarPassword { handle: self.handle, password };
        let (svtrid, _) = context.write(Command::RegistrarPassword(Box::new(change))).await?;
        Ok(Receipt { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for SuspendRegistrar {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let suspend = registrar::RegistrarSuspend { handle: self.handle, note: self.note };
        let (svtrid, _) = context.write(Command::RegistrarSuspend(suspend)).await?;
        Ok(Receipt { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ResumeRegistrar {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let resume = registrar::RegistrarResume { handle: self.handle };
        let (svtrid, _) = context.write(Command::RegistrarResume(resume)).await?;
        Ok(Receipt { svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for MovePortfolio {
    async fn handle(self, context: &Context<B, C>) -> Result<PortfolioMoved, ApiError> {
        let step = registrar::RegistrarMoveAll { from: self.from, to: self.to };
        let checked = step.clone();
        scan(context.view().await?, move |view| Ok(checked.check_prices(view)?)).await?;
        match context.write_with_reason(&self.reason, Command::RegistrarMoveAll(step)).await? {
            (_, Reply::RegistrarMoved { domains, contacts, hosts, more }) => {
                Ok(PortfolioMoved { domains, contacts, hosts, more })
            }
            (svtrid, other) => Err(ApiError::unexpected_reply(svtrid, &other)),
        }
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ListRegistrars {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<RegistrarView>, ApiError> {
        let mut all = registrar::all(&context.view().await?)?;
        all.sort_by_cached_key(|(_, registrar)| registrar::fold_handle(&registrar.handle));
        Ok(all.into_iter().map(|(_, registrar)| to_view(registrar)).collect())
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ShowRegistrar {
    async fn handle(self, context: &Context<B, C>) -> Result<RegistrarView, ApiError> {
        let found = registrar::by_handle(&context.view().await?, &self.handle)?;
        let (_, registrar) =
            found.ok_or(Refusal::NotFound { about: CommandField::Object, object: self.handle })?;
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
        address: profile.address.map(address_view),
        phone: profile.phone,
        fax: profile.fax,
        email: profile.email,
        certificate: registrar.certificates.last().map(|newest| certificate::to_view(newest).fingerprint),
        certificates: registrar.certificates.iter().map(certificate::to_view).collect(),
        allow_from: registrar.allow_from.iter().map(ToString::to_string).collect(),
        created: DateTime(registrar.created),
        updated: registrar.updated.map(DateTime),
        suspended: registrar.suspended.map(|s| SuspensionView { since: DateTime(s.since), note: s.note }),
        sessions_max: registrar.sessions_max,
        maximum_data: registrar.maximum_data,
        attests: registrar.attests,
        status_tolerance: registrar.status_tolerance,
    }
}

fn parse_address(s: RegistrarAddress) -> PostalAddress {
    let RegistrarAddress { street, city, state, postal_code, country } = s;
    // ISO 3166-1 codes are upper case
    PostalAddress { street, city, state, postal_code, country: country.to_ascii_uppercase() }
}

fn address_view(a: PostalAddress) -> RegistrarAddress {
    let PostalAddress { street, city, state, postal_code, country } = a;
    RegistrarAddress { street, city, state, postal_code, country }
}
