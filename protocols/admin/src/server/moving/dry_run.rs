//! What a client asks before an import. Nothing here changes the registry.

use super::{
    super::{Context, Control, Handle, scan},
    arrive::Reception,
    notes, zones,
};
use crate::wire::{Failure, ImportFind, ImportNote, ImportTried, ImportTry, ImportZone, ImportZones};
use escrow::Kind;
use registry::{
    Backend, DomainName, Refusal, contact, domain, host,
    import::{self, Rehearsed},
    registrar,
    tld::{self, AtExpiry, HostModel},
};
use storage::View;

/// How many hosts a refusal names.
const NAMED_MAX: usize = 20;

impl<B: Backend, C: Control> Handle<B, C> for ImportTry {
    async fn handle(self, context: &Context<B, C>) -> Result<ImportTried, Failure> {
        let (view, site) = (context.view().await?, context.site());
        let (zones, at) = (zones(&view, &self.zones)?, site.backend.now());
        let reception = Reception::new(&site.keys, &view, self.watermark)?;
        scan(view, move |view| {
            let (mut tried, mut arrivals, mut places) = (ImportTried::default(), Vec::new(), Vec::new());
            for (n, object) in self.objects.into_iter().enumerate() {
                match reception.object(object) {
                    Ok(arrival) => {
                        arrivals.push(arrival);
                        places.push(n);
                    }
                    Err(why) => tried.refused.push((n, why)),
                }
            }
            let results = import::rehearse(view, zones, self.import, &arrivals, at)?;
            for ((object, arrival), result) in places.into_iter().zip(&arrivals).zip(results) {
                match result {
                    Rehearsed::New(stored) => {
                        for (effect, what) in notes::of(view, arrival, stored.as_deref(), at)? {
                            tried.remarks.push((object, what.to_owned()));
                            tried.notes.push(ImportNote { object, effect, what: what.to_owned() });
                        }
                    }
                    Rehearsed::Existing => tried.existing.push(object),
                    Rehearsed::Refused(why) => {
                        tried.taken.extend(matches!(why, Refusal::Exists { .. }).then_some(object));
                        tried.refused.push((object, why.to_string()));
                    }
                }
            }
            tried.refused.sort();
            Ok(tried)
        })
        .await
    }
}

impl<B: Backend, C: Control> Handle<B, C> for ImportFind {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<String>, Failure> {
        scan(context.view().await?, move |view| {
            let import = self.before_import.map(|number| import::by_number(view, number)).transpose()?;
            let end = import.map_or(u64::MAX, |import| import.first_id);
            let wanted = match &self.registrar {
                Some(handle) => match registrar::by_handle(view, handle)? {
                    Some((id, _)) => Some(id),
                    None => return Ok(Vec::new()),
                },
                None => None,
            };
            let mut found = Vec::new();
            for name in self.names {
                let fits = |(id, sponsor)| id < end && wanted.is_none_or(|wanted| wanted == sponsor);
                if find(view, self.kind, &name)?.is_some_and(fits) {
                    found.push(name);
                }
            }
            Ok(found)
        })
        .await
    }
}

/// The numbers of an object and of its sponsor.
fn find(view: &View, kind: Kind, name: &str) -> Result<Option<(u64, u64)>, Failure> {
    Ok(match (kind, DomainName::parse(name)) {
        (Kind::Registrar, _) => registrar::by_handle(view, name)?.map(|(id, _)| (id, id)),
        (Kind::Contact, _) => contact::by_handle(view, name)?.map(|(id, contact)| (id, contact.sponsor)),
        (Kind::Host, Ok(name)) => host::by_name(view, &name)?.map(|(id, host)| (id, host.sponsor)),
        (Kind::Domain | Kind::Reserved, Ok(name)) => {
            domain::by_name(view, &name)?.map(|domain| (domain.id, domain.sponsor))
        }
        (_, Err(_)) => None,
    })
}

impl<B: Backend, C: Control> Handle<B, C> for ImportZones {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<ImportZone>, Failure> {
        scan(context.view().await?, |view| {
            let mut zones = Vec::new();
            for (name, tld) in tld::all(view)? {
                let import = tld.import.map(|number| import::by_number(view, number)).transpose()?;
                let mut waiting =
                    import::waiting_hosts(view, &import.map(|it| it.adopted).unwrap_or_default())?;
                waiting.retain(|host| host.domain.is_child_of(&name));
                zones.push(ImportZone {
                    name: name.to_string(),
                    has_host_attributes: tld.policy.hosts == HostModel::Attributes,
                    renews_at_expiry: tld.policy.at_expiry == AtExpiry::Renew,
                    expired_hold_days: tld.policy.expired_hold_days,
                    has_redemption: tld.policy.redemption_days > 0,
                    waiting_hosts: waiting.iter().map(|waiting| waiting.host.name.to_string()).collect(),
                });
            }
            Ok(zones)
        })
        .await
    }
}

/// Continues the refusal `names_below_tld`: the hosts that are in the way, and what to do. Empty if there are none.
pub(in crate::server) fn adoption_hint(view: &View, tld: &str) -> Result<String, Failure> {
    let Ok(tld) = DomainName::parse(tld) else { return Ok(String::new()) };
    let hosts = tld::hosts_below(view, &tld, NAMED_MAX + 1)?;
    if hosts.is_empty() {
        return Ok(String::new());
    }
    if host::by_name(view, &tld)?.is_some() {
        return Ok(format!(". A host has the name {tld}: rename or delete it first"));
    }
    let names: Vec<&str> = hosts.iter().take(NAMED_MAX).map(|(name, _)| name.as_str()).collect();
    let more = if hosts.len() > NAMED_MAX { " and more" } else { "" };
    Ok(format!(
        ": {}{more}. Run `namingo-admin tld create {tld} --adopt-hosts`, apply its policy and import its names. \
         The import links the hosts to their domains",
        names.join(", ")
    ))
}
