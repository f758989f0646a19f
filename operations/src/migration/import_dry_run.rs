//! The queries that a client sends before an import. Nothing here changes the registry.

use super::{convert_for_import::Importer, import_batches::find_tlds, import_warnings};
use crate::{ApiError, Context, Query, context::scan};
use escrow::{ObjectRecord, RecordKind, RecordTime};
use registry::{
    DomainName, HostId, Refusal, RegistrarId, contact,
    domain::{self, Domain},
    host,
    import::{self, DryRunResult, ImportItem},
    registrar,
    tld::{self, AtExpiry, HostModel},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use storage::View;

/// How many hosts a refusal names.
const NAMED_MAX: usize = 20;

/// Shows what an import would do with some objects. Nothing is changed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DryRunImport {
    /// The TLDs that are imported.
    #[serde(deserialize_with = "crate::values::any_script::a_labels")]
    pub zones: Vec<String>,
    /// The objects from the old registry.
    pub objects: Vec<ObjectRecord>,
    /// The open import that would continue.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub import: Option<u64>,
    /// When the old registry was in this state.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub watermark: Option<RecordTime>,
}

impl Query for DryRunImport {
    async fn run(self, context: &Context) -> Result<ImportDryRun, ApiError> {
        let view = context.view().await?;
        let services = context.services();
        let tlds = find_tlds(&view, &self.zones)?;
        let at = services.backend.now();
        let importer = Importer::new(&services.keys, &view, self.watermark)?;

        scan(view, move |view| {
            let mut report = ImportDryRun::default();
            let mut items = Vec::new();
            let mut positions = Vec::new();
            for (n, object) in self.objects.into_iter().enumerate() {
                match importer.convert(object) {
                    Ok(item) => {
                        items.push(item);
                        positions.push(n);
                    }
                    Err(error) => report.refused.push((n, error.to_string())),
                }
            }

            // Objects that can't be converted are not in `items`, so `positions` maps each result back to the
            // request.
            let results = import::dry_run(view, tlds, self.import, &items, at)?;
            for ((object, item), result) in positions.into_iter().zip(&items).zip(results) {
                match result {
                    DryRunResult::New(stored) => {
                        let notes = import_warnings::for_item(view, item, stored.as_deref(), at)?;
                        let is_deleted = notes.iter().any(|(effect, _)| *effect <= ImportEffect::Deleted);
                        if stored.as_deref().is_some_and(|domain| is_deleted || is_withheld(domain)) {
                            report.out_of_zone.push(object);
                        }

                        for (effect, what) in notes {
                            let mut what = what.to_owned();
                            if let (ImportEffect::Renewed, ImportItem::Domain(domain), Some(stored)) =
                                (effect, item, &stored)
                            {
                                what += &import_warnings::renewal_cost(view, &domain.name, stored, at)?;
                            }
                            report.remarks.push((object, what.clone()));
                            report.notes.push(ImportNote { object, effect, what });
                        }
                    }
                    DryRunResult::Existing => report.existing.push(object),
                    DryRunResult::Refused(reason) => {
                        report.taken.extend(matches!(reason, Refusal::Exists { .. }).then_some(object));
                        report.refused.push((object, reason.to_string()));
                    }
                }
            }

            // The refusals come from two passes, so they aren't in the order of the request yet.
            report.refused.sort();
            Ok(report)
        })
        .await
    }
}

/// Whether its statuses or its stage keep a domain out of the zone.
fn is_withheld(domain: &Domain) -> bool {
    // A dry run leaves out the name servers that don't exist yet, so any host stands in for them.
    Domain { hosts: vec![HostId(1)], ..domain.clone() }.delegation().is_none()
}

/// What would be refused, and what differs from the TLD's policy but would be imported. The numbers are positions in
/// the request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ImportDryRun {
    pub refused: Vec<(usize, String)>,
    pub remarks: Vec<(usize, String)>,
    /// The remarks with their effects.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<ImportNote>,
    /// Objects that the registry has already.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub existing: Vec<usize>,
    /// Refused objects whose names belong to other objects here.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub taken: Vec<usize>,
    /// Domains that a hold, their expiry or their deletion keeps out of the zone.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub out_of_zone: Vec<usize>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ImportNote {
    /// The object's position in the request.
    pub object: usize,
    pub effect: ImportEffect,
    pub what: String,
}

/// What an import does to an object or to one of its values. The most severe comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum ImportEffect {
    /// The name is free at once.
    Purged,
    /// The name is deleted at once, or can't be restored any more.
    Deleted,
    Renewed,
    Changed,
    Ignored,
    Assumed,
    /// It stays as it is, but is worth knowing.
    Kept,
}

/// Lists what a client must know of each TLD to prepare an import.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListImportTlds {}

impl Query for ListImportTlds {
    async fn run(self, context: &Context) -> Result<Vec<ImportTld>, ApiError> {
        scan(context.view().await?, |view| {
            let mut tlds = Vec::new();
            for (name, tld) in tld::all(view)? {
                let import = tld.import.map(|number| import::by_number(view, number)).transpose()?;
                let mut waiting =
                    import::unadopted_hosts(view, &import.map(|it| it.adopted).unwrap_or_default())?;
                waiting.retain(|host| host.domain.is_child_of(&name));
                tlds.push(ImportTld {
                    name: name.to_string(),
                    has_host_attributes: tld.policy.hosts == HostModel::Attributes,
                    // ICANN's test of a deposit wants an address for each host in the TLD.
                    has_optional_glue: !tld.policy.icann && domain::is_imported_glue_optional(view)?,
                    renews_at_expiry: tld.policy.at_expiry == AtExpiry::Renew,
                    expired_hold_days: tld.policy.expired_hold_days,
                    currencies: tld
                        .policy
                        .currencies
                        .iter()
                        .filter(|_| tld.policy.is_priced())
                        .map(ToString::to_string)
                        .collect(),
                    own_records: tld.policy.dns.records.clone(),
                    has_redemption: tld.policy.redemption_days > 0,
                    waiting_hosts: waiting.iter().map(|waiting| waiting.host.name.to_string()).collect(),
                });
            }
            Ok(tlds)
        })
        .await
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ImportTld {
    pub name: String,
    pub has_host_attributes: bool,
    /// Whether imported domains can use a host without an address in another of its domains.
    #[serde(default)]
    pub has_optional_glue: bool,
    pub renews_at_expiry: bool,
    /// For how many days an expired domain is on hold, if the TLD doesn't renew it.
    pub expired_hold_days: u16,
    pub has_redemption: bool,
    /// Hosts that were here before the TLD, and that its open import has yet to adopt.
    pub waiting_hosts: Vec<String>,
    /// The currencies of its prices. Empty: it has none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub currencies: Vec<String>,
    /// The lines of `dns.records` in its policy.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub own_records: Vec<String>,
}

/// Finds out which of some objects exist here.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FindExisting {
    /// The kind of the objects.
    pub kind: RecordKind,
    /// Their names or IDs.
    pub names: Vec<String>,
    /// Only contacts and domains of this registrar.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub registrar: Option<String>,
    /// Only objects that were here before this import began.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub before_import: Option<u64>,
}

impl Query for FindExisting {
    async fn run(self, context: &Context) -> Result<Vec<String>, ApiError> {
        scan(context.view().await?, move |view| {
            let import = self.before_import.map(|number| import::by_number(view, number)).transpose()?;
            let end = import.map_or(u64::MAX, |import| import.first_id);
            let sponsor_id = match &self.registrar {
                Some(handle) => match registrar::by_handle(view, handle)? {
                    Some((id, _)) => Some(id),
                    None => return Ok(Vec::new()),
                },
                None => None,
            };
            let mut found = Vec::new();
            for name in self.names {
                let is_match =
                    |(id, sponsor)| id < end && sponsor_id.is_none_or(|sponsor_id| sponsor_id == sponsor);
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
fn find_object(view: &View, kind: RecordKind, name: &str) -> Result<Option<(u64, RegistrarId)>, ApiError> {
    Ok(match (kind, DomainName::parse(name)) {
        (RecordKind::Registrar, _) => registrar::by_handle(view, name)?.map(|(id, _)| (id.0, id)),
        (RecordKind::Contact, _) => {
            contact::by_handle(view, name)?.map(|(id, contact)| (id.0, contact.sponsor))
        }
        (RecordKind::Host, Ok(name)) => host::by_name(view, &name)?.map(|(id, host)| (id.0, host.sponsor)),
        (RecordKind::Domain | RecordKind::Reserved, Ok(name)) => {
            domain::by_name(view, &name)?.map(|domain| (domain.id.0, domain.sponsor))
        }
        (_, Err(_)) => None,
    })
}

/// Continues the refusal `names_below_tld`: the hosts that are in the way, and what to do. Empty if there are none.
pub(crate) fn adoption_hint(view: &View, tld: &str) -> Result<String, ApiError> {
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
