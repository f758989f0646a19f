//! Undoes the changes of a domain's name servers and DNSSEC data, also those that came through one of its hosts.

use super::{
    Undo,
    chain::Link,
    host::{HostOutlook, outlook},
    sorted,
};
use crate::{
    CommandKind, DomainName, HostId,
    bulk::{
        BulkField, LeftReason, PlanError,
        plan::{Group, Server, Target},
    },
    domain::{self, Domain, DomainPrevious, HostAttribute},
    engine::{journal::JournalKey, record_with_history::RecordWithHistory},
    tld,
    types::dnssec::{DnsKey, Ds},
};
use std::collections::BTreeSet;

type DomainLink = Link<DomainPrevious>;
type KnownHost = (HostId, HostOutlook);
type Servers = (Vec<u64>, Option<Vec<HostAttribute>>);
type Dnssec = (Vec<Ds>, Option<Vec<DnsKey>>);

fn servers(values: &DomainPrevious) -> Servers {
    (sorted(values.hosts.iter().flatten().map(|id| id.0)), values.attributes.clone())
}

fn dnssec(values: &DomainPrevious) -> Dnssec {
    (sorted(values.ds.iter().flatten().cloned()), values.keys.clone())
}

fn value(values: &DomainPrevious) -> (Servers, Dnssec) {
    (servers(values), dnssec(values))
}

fn moves(link: &DomainLink) -> bool {
    servers(&link.before) != servers(&link.after)
}

fn is_cds(link: &DomainLink) -> bool {
    link.command == Some(CommandKind::CdsApply)
}

fn group(link: &DomainLink) -> Group {
    let attributes =
        link.after.attributes.iter().flatten().flat_map(|server| {
            server.addresses.iter().map(ToString::to_string).chain([server.name.to_string()])
        });
    let mut words = sorted(attributes);
    // New servers make one group, whatever records came with them.
    if !moves(link) {
        let records = sorted(link.after.ds.iter().flatten().map(|ds| format!("DS {}", ds.key_tag)));
        words.extend(if records.is_empty() { vec!["-DS".to_owned()] } else { records });
    }
    Group { field: BulkField::Delegation, words, ids: servers(&link.after).0 }
}

/// Hosts by ID and by name, because one that an undo has created again has only the same name.
#[derive(Default)]
struct HostSet {
    ids: BTreeSet<HostId>,
    names: BTreeSet<String>,
}

impl HostSet {
    fn extend(&mut self, hosts: Vec<KnownHost>) {
        for (id, host) in hosts {
            self.ids.insert(id);
            self.names.insert(host.wanted_name);
        }
    }

    /// Whether a host is in this set, and not in `other`.
    fn adds(&self, other: &HostSet, (id, host): &KnownHost) -> bool {
        let name = &host.wanted_name;
        self.ids.contains(id) && !other.ids.contains(id)
            || self.names.contains(name) && !other.names.contains(name)
    }
}

/// Marks the DS records from CDS that an earlier undo has replaced.
fn mark_undone_cds(links: &mut [DomainLink]) {
    let mut restored = None;
    for link in links {
        if link.made_by.is_some() && restored.is_none() {
            restored = Some(dnssec(&link.after));
        }
        link.is_undone = is_cds(link) && restored.is_some();
        if restored == Some(dnssec(&link.before)) {
            restored = None;
        }
    }
}

impl Undo<'_> {
    /// `is_new`: the domain was registered after the review.
    pub(super) fn delegation(
        &mut self,
        links: &mut [DomainLink],
        now: &Domain,
        is_new: bool,
    ) -> Result<(), PlanError> {
        mark_undone_cds(links);
        self.blame_cds(links)?;

        let present = now.snapshot();
        let reach = self.reach(links, &value, &group);
        let mut source = reach.source();
        // An earlier undo has chosen hosts by the names that they had before its selection. This one may go back further.
        if let Some(end) = reach.end
            && self.had_renamed_host(links, end, &now.hosts)?
        {
            source = Some(end);
        }
        let former = source.map_or(&present, |link| &link.before);

        let hosts = self.outlooks(former)?;
        let wanted = sorted(hosts.iter().map(|(_, host)| host.wanted_name.clone()));
        let expected = sorted(self.outlooks(&present)?.iter().map(|(_, host)| host.own_name().to_owned()));
        let has_wanted_hosts = wanted.iter().all(|name| expected.contains(name))
            && expected.iter().all(|name| wanted.contains(name));
        if has_wanted_hosts && former.attributes == present.attributes && dnssec(former) == dnssec(&present) {
            return Ok(());
        }

        let reviewed = self.planner.order.reviewed;
        let is_late = |link: &DomainLink| link.key.0 > reviewed && moves(link);
        let attributes = former.attributes.iter().flatten().map(|server| server.name.to_string());
        let mut added = wanted.into_iter().chain(attributes);
        let since = source.map_or(self.scopes.first_row, |link| link.key);
        if is_new || links.iter().any(is_late) {
            self.plan.leave(BulkField::Delegation, LeftReason::ChangedSince);
        } else if added
            .try_fold(false, |any, name| Ok::<_, PlanError>(any || self.is_below_purged(&name, since)?))?
        {
            self.plan.leave(BulkField::Delegation, LeftReason::Gone);
        } else {
            let server = |(id, host): KnownHost| match host.present_name {
                Some(_) if !host.is_displaced => Server::Object(id),
                _ => Server::Named(host.wanted_name),
            };
            let hosts = hosts.into_iter().map(server).collect();
            self.plan
                .add(BulkField::Delegation, Target::Delegation { values: Box::new(former.clone()), hosts });
        }
        Ok(())
    }

    fn outlooks(&self, values: &DomainPrevious) -> Result<Vec<KnownHost>, PlanError> {
        let ids = values.hosts.iter().flatten();
        ids.map(|id| Ok((*id, outlook(self.planner, self.scopes, *id)?))).collect()
    }

    /// Whether this undo has selected a rename of a host that the domain had before `end`, or got from an undo since and
    /// lost again.
    fn had_renamed_host(
        &self,
        links: &[DomainLink],
        end: &DomainLink,
        present: &[HostId],
    ) -> Result<bool, PlanError> {
        // If `end` took back a change that this walk has not reached, the servers before it are the thief's.
        let mut older = links.iter().filter(|link| link.key < end.key && moves(link));
        if end.made_by.is_some_and(|job| older.any(|link| link.selected_by.contains(&job))) {
            return Ok(false);
        }

        let mut hosts = self.outlooks(&end.before)?;
        for link in links.iter().take_while(|link| link.key >= end.key) {
            let Some(job) = link.made_by else { continue };
            if self.scopes.reverses_undo(job) {
                return Ok(false);
            }
            hosts.extend(self.outlooks(&link.after)?.into_iter().filter(|(id, _)| !present.contains(id)));
        }
        Ok(hosts.iter().any(|(_, host)| host.is_rename_selected))
    }

    /// Whether the domain above a server was purged since the row `since`. Its name may be a stranger's by now.
    pub(super) fn is_below_purged(&self, server: &str, since: JournalKey) -> Result<bool, PlanError> {
        let view = self.planner.view;
        let Ok(server) = DomainName::parse(server) else { return Ok(false) };
        let Some(above) = tld::locate(view, &server)?.registrable() else { return Ok(false) };
        Ok(domain::purges(view, &above, since).next().transpose()?.is_some())
    }

    /// A thief's servers may have published CDS records. What the registry took from them is undone too.
    fn blame_cds(&mut self, links: &mut [DomainLink]) -> Result<(), PlanError> {
        if !links.iter().any(is_cds) {
            return Ok(());
        }

        let order = self.planner.order;
        let mut stolen = Vec::new();
        let mut stolen_hosts = HostSet::default();
        let mut honest_hosts = HostSet::default();
        let mut is_redirected = false;
        for link in links.iter_mut().rev() {
            if moves(link) {
                if self.takes_back(link, &group) {
                    if !is_redirected {
                        honest_hosts.extend(self.outlooks(&link.before)?);
                    }
                    stolen_hosts.extend(self.outlooks(&link.after)?);
                }

                // The end of a case's redirect brings the thief's servers back, and a narrower undo may leave some.
                let is_thiefs = |host: &KnownHost| stolen_hosts.adds(&honest_hosts, host);
                let stays = stolen.contains(&servers(&link.after))
                    || link.made_by.is_some() && self.outlooks(&link.after)?.iter().any(is_thiefs);
                is_redirected = self.takes_back(link, &group) || order.is_converging && stays;
                if is_redirected {
                    stolen.push(servers(&link.after));
                }
            } else if is_cds(link) && is_redirected {
                link.before.clone_from(&link.after);
            } else if is_cds(link)
                && self.outlooks(&link.before)?.iter().any(|(_, it)| it.was_stolen(link.key))
            {
                if order.is_converging && link.key.0 <= order.reviewed {
                    link.is_selected = true;
                } else {
                    self.plan.leave(BulkField::Delegation, LeftReason::ChangedSince);
                }
            }
        }
        Ok(())
    }
}
