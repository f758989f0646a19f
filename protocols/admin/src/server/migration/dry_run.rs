//! The queries that a client sends before an import. Nothing here changes the registry.

use super::{
    super::{Context, Handle, NodeControl, scan},
    find_tlds, import_notes,
    importer::Importer,
};
use crate::wire::{
    ApiError, DryRunImport, FindExisting, ImportDryRun, ImportNote, ImportTld, ListImportTlds,
};
use escrow::RecordKind;
use registry::{
    Backend, DomainName, Refusal, contact, domain, host,
    import::{self, DryRunResult},
    registrar,
    tld::{self, AtExpiry, HostModel},
};
use storage::View;

/// How many hosts a refusal names.
const NAMED_MAX: usize = 20;

impl<B: Backend, C: NodeControl> Handle<B, C> for DryRunImport {
    async fn handle(self, context: &Context<B, C>) -> Result<ImportDryRun, ApiError> {
        let (view, site) = (context.view().await?, context.services());
        let (zones, at) = (find_tlds(&view, &self.zones)?, site.backend.now());
        let importer = Importer::new(&site.keys, &view, self.watermark)?;
        scan(view, move |view| {
            let (mut report, mut items, mut positions) = (ImportDryRun::default(), Vec::new(), Vec::new());
            for (n, object) in self.objects.into_iter().enumerate() {
                match importer.convert(object) {
                    Ok(item) => {
                        items.push(item);
                        positions.push(n);
                    }
                    Err(reason) => report.refused.push((n, reason)),
                }
            }
            let results = import::dry_run(view, zones, self.import, &items, at)?;
            for ((object, item), result) in positions.into_iter().zip(&items).zip(results) {
                match result {
                    DryRunResult::New(stored) => {
                        for (effect, what) in import_notes::for_item(view, item, stored.as_deref(), at)? {
                            report.remarks.push((object, what.to_owned()));
                            report.notes.push(ImportNote { object, effect, what: what.to_owned() });
                        }
                    }
                    DryRunResult::Existing => report.existing.push(object),
                    DryRunResult::Refused(reason) => {
                        report.taken.extend(matches!(reason, Refusal::Exists { .. }).then_some(object));
                        report.refused.push((object, reason.to_string()));
                    }
                }
            }
            report.refused.sort();
            Ok(report)
        })
        .await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for FindExisting {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<String>, ApiError> {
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
                let is_match = |(id, sponsor)| id < end && wanted.is_none_or(|wanted| wanted == sponsor);
                if find_object(view, self.kind, &name)?.is_some_and(is_match) {
                    found.push(name);
                }
            }
            Ok(found)
        })
        .await
    }
}

/// The ids of an object and of its sponsor.
fn find_object(view: &View, kind: RecordKind, name: &str) -> Result<Option<(u64, u64)>, ApiError> {
    Ok(match (kind, DomainName::parse(name)) {
        (RecordKind::Registrar, _) => registrar::by_handle(view, name)?.map(|(id, _)| (id, id)),
        (RecordKind::Contact, _) => {
            contact::by_handle(view, name)?.map(|(id, contact)| (id, contact.sponsor))
        }
        (RecordKind::Host, Ok(name)) => host::by_name(view, &name)?.map(|(id, host)| (id, host.sponsor)),
        (RecordKind::Domain | RecordKind::Reserved, Ok(name)) => {
            domain::by_name(view, &name)?.map(|domain| (domain.id, domain.sponsor))
        }
        (_, Err(_)) => None,
    })
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ListImportTlds {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<ImportTld>, ApiError> {
        scan(context.view().await?, |view| {
            let mut zones = Vec::new();
            for (name, tld) in tld::all(view)? {
                let import = tld.import.map(|number| import::by_number(view, number)).transpose()?;
                let mut waiting =
                    import::unadopted_hosts(view, &import.map(|it| it.adopted).unwrap_or_default())?;
                waiting.retain(|host| host.domain.is_child_of(&name));
                zones.push(ImportTld {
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
pub(in crate::server) fn adoption_hint(view: &View, tld: &str) -> Result<String, ApiError> {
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
