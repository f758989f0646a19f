//! Decides what becomes of each record of the zones, once the files are known. None is dropped without a finding.

use super::{LossCause, Survey, ZoneFindingKind};
use crate::{
    FileLocation,
    zone_file::{ALIAS, Delegation, Flaw, OtherRecord, parent, record_type_name, suffixes},
};
use domain::base::iana::Rtype;
use registry::{DomainName, zone::OwnRecord};

impl Survey<'_> {
    pub(super) fn account_for_records(&mut self) {
        let zones = &self.view.zones;
        for (position, delegation) in zones.delegations.iter().enumerate() {
            self.account_for_delegation(delegation, self.is_registered[position]);
        }

        for (name, addresses) in &zones.addresses {
            if self.is_glue(name) {
                self.result.records_read += addresses.list.len() as u64;
                continue;
            }
            for address in &addresses.list {
                let rtype = if address.is_ipv4() { Rtype::A } else { Rtype::AAAA };
                let line = format!("{name}. {rtype} {address}");
                let kind = if zones.apex_servers.contains(name) {
                    ZoneFindingKind::OwnServer
                } else if self.is_delegated(name) && self.siblings.contains(name) {
                    ZoneFindingKind::SiblingGlue
                } else if self.is_delegated(name) {
                    ZoneFindingKind::UnusedGlue
                } else {
                    self.refuse_if_needed(&addresses.location, name, rtype);
                    self.kind_of_own_record(name, &line)
                };
                self.list(kind, &addresses.location, line);
            }
        }

        for OtherRecord { record, flaw } in &zones.others {
            let data = format!("{} {}", record_type_name(record.rtype), record.data.join(" "));
            let kind = if *flaw == Some(Flaw::OutsideZone) {
                ZoneFindingKind::Outside
            } else if *flaw == Some(Flaw::Malformed) {
                ZoneFindingKind::Malformed
            } else if self.is_delegated(&record.owner) {
                ZoneFindingKind::Hidden
            } else {
                if [Rtype::MX, Rtype::CNAME, ALIAS].contains(&record.rtype) {
                    self.refuse_if_needed(&record.location, &record.owner, record.rtype);
                }
                self.kind_of_own_record(&record.owner, &format!("{}. {data}", record.owner))
            };
            let ttl = record.ttl_s.map(|ttl_s| format!("{ttl_s} ")).unwrap_or_default();
            self.list(kind, &record.location, format!("{}. {ttl}{data}", record.owner));
        }

        for ((rtype, ttl_s), (location, count)) in &zones.ttls {
            self.note(ZoneFindingKind::Ttl, location, format!("{ttl_s} s in {count} of the {rtype} records"));
        }
    }

    fn account_for_delegation(&mut self, delegation: &Delegation, is_registered: bool) {
        let Delegation { name, location, servers, ds } = delegation;
        let above = parent(name).unwrap_or_default();
        let is_tld = self.view.tlds.all.contains(&**name);
        let is_domain = self.view.is_domain(delegation);

        if is_tld || servers.is_empty() || !is_domain && self.is_delegated(above) {
            let server_kind = if is_tld { ZoneFindingKind::InnerTld } else { ZoneFindingKind::Hidden };
            for server in servers {
                self.list(server_kind, location, format!("{name}. NS {server}."));
            }
            let ds_kind = if is_tld { ZoneFindingKind::OwnRecord } else { ZoneFindingKind::Hidden };
            for ds in ds {
                self.list(ds_kind, location, format!("{name}. DS {ds}"));
            }
            return;
        }

        let records = (servers.len() + ds.len()) as u64;
        if !self.view.tlds.is_selected(name) {
            self.result.records_listed += records;
            self.note(ZoneFindingKind::OtherTld, location, name.to_string());
            return;
        }

        self.result.records_read += records;
        if !is_domain {
            self.refuse(location, name, LossCause::TooDeep(above.to_owned()));
        } else if !is_registered {
            self.refuse(location, name, LossCause::NotInFiles);
        } else if let Some(cause) = self.loss_of_glue(delegation) {
            self.refuse(location, name, cause);
        } else if let [server] = &servers[..] {
            self.note(ZoneFindingKind::OneServer, location, format!("{name}. NS {server}."));
        }
    }

    /// Why none of the name servers that a domain keeps could be reached as before.
    fn loss_of_glue(&self, delegation: &Delegation) -> Option<LossCause> {
        let servers: Vec<&str> = match self.common_servers.get(&*delegation.name) {
            Some(common) => common.iter().map(String::as_str).collect(),
            None => delegation.servers.iter().map(|server| &**server).collect(),
        };
        let is_replaced = |server: &&str| self.keeps_address.get(*server) == Some(&false);
        if servers.is_empty() || !servers.iter().all(|server| is_replaced(server) || self.is_stranded(server))
        {
            return None;
        }

        if servers.iter().any(is_replaced) {
            return Some(LossCause::NoAddressStays(servers.join(", ")));
        }
        Some(LossCause::NeedsSiblingGlue(servers.join(", ")))
    }

    /// Whether a name server loses its glue, and its own domain has no name server that could tell its address.
    fn is_stranded(&self, server: &str) -> bool {
        let zones = &self.view.zones;
        let loses_glue = |name: &str| {
            let is_own =
                [Rtype::A, Rtype::AAAA].into_iter().any(|rtype| self.view.tlds.has_own_record(name, rtype));
            let is_kept = is_own || self.is_glue(name) || zones.apex_servers.contains(name);
            self.siblings.contains(name) && self.view.tlds.is_selected(name) && !is_kept
        };
        if !loses_glue(server) {
            return false;
        }
        match self.view.tlds.domain_of(server).and_then(|domain| zones.position(domain)) {
            Some(position) => zones.delegations[position].servers.iter().all(|other| loses_glue(other)),
            None => true,
        }
    }

    /// Whether a name is at or below a delegation within its TLD, so that other servers answer for it.
    fn is_delegated(&self, name: &str) -> bool {
        let mut within_tld = suffixes(name).take_while(|suffix| !self.view.tlds.all.contains(*suffix));
        within_tld.any(|suffix| self.view.zones.position(suffix).is_some())
    }

    /// Refuses the domain of the files that resolves through this record, unless the policy has taken that over.
    fn refuse_if_needed(&mut self, location: &FileLocation, owner: &str, rtype: Rtype) {
        let tlds = &self.view.tlds;
        let Some(domain) = tlds.domain_of(owner) else { return };
        if !tlds.has_own_record(owner, rtype) && self.undelegated.remove(domain) {
            self.refuse(
                location,
                domain,
                LossCause::OnlyRecords(format!("{owner}. {}", record_type_name(rtype))),
            );
        }
    }

    /// Asks the parser of `dns.records`. A policy also refuses a wildcard directly below its zone, and a DS record that
    /// is not a TLD's.
    fn kind_of_own_record(&self, owner: &str, line: &str) -> ZoneFindingKind {
        let tlds = &self.view.tlds;
        let zone = tlds.tld_of(owner).and_then(|tld| DomainName::parse(tld).ok());
        let record = zone.and_then(|zone| OwnRecord::parse(line, &zone).ok());
        let is_wildcard = tlds.domain_of(owner).is_some_and(|domain| domain.starts_with("*."));
        match record {
            Some(record) if record.ds().is_none() && !is_wildcard => ZoneFindingKind::OwnRecord,
            _ => ZoneFindingKind::Unsupported,
        }
    }

    fn list(&mut self, kind: ZoneFindingKind, location: &FileLocation, line: String) {
        self.result.records_listed += 1;
        self.note(kind, location, line);
    }
}
