//! Name servers, on their own and in a domain's response.

use std::net::IpAddr;

use registry::{
    DomainName, RuleError,
    view::{self, NameServerView, PublicHost, to_unicode},
};

use storage::View;

use super::{RdapResponse, ResponseContext, events, status_mapping};
use crate::object::{IpAddresses, Link, NameServer};

impl ResponseContext<'_> {
    /// Returns the response for a host object, or `None` if there is none.
    pub(crate) fn name_server(
        &self,
        db: &View,
        name: &DomainName,
    ) -> Result<Option<RdapResponse>, RuleError> {
        let Some(host) = view::host(db, name)? else { return Ok(None) };
        let at = view::state_time(db);
        let mut object = self.host_object(&host, self.topmost_self("nameserver", host.name.as_str()));
        object.events = events(&[("registration", Some(host.created)), ("last changed", host.updated)], at);
        Ok(Some(self.found(&object)))
    }

    pub(super) fn host_object<'b>(&'b self, host: &'b PublicHost, link: Link<'b>) -> NameServer<'b> {
        let mut object = plain(&host.name, &host.addresses);
        object.handle = Some(&host.roid);
        object.status = status_mapping::from_epp(&host.statuses);
        object.links.push(link);
        object.entities.push(self.inner_registrar(&host.registrar));
        object
    }

    /// Returns a name server for a domain's response. Only host objects have a link, because only they can be queried.
    pub(super) fn inner_name_server<'b>(&'b self, server: &'b NameServerView) -> NameServer<'b> {
        let mut result = plain(&server.name, &server.addresses);
        if let Some(object) = &server.object {
            result.handle = Some(&object.roid);
            result.status = status_mapping::from_epp(&object.statuses);
            result.links.push(self.inner_self("nameserver", server.name.as_str()));
        }
        result
    }
}

fn plain<'a>(name: &'a DomainName, addresses: &[IpAddr]) -> NameServer<'a> {
    NameServer {
        object_class_name: "nameserver",
        handle: None,
        ldh_name: name.as_str(),
        unicode_name: to_unicode(name),
        ip_addresses: ip_addresses(addresses),
        status: Vec::new(),
        entities: Vec::new(),
        events: Vec::new(),
        links: Vec::new(),
    }
}

fn ip_addresses(addresses: &[IpAddr]) -> Option<IpAddresses> {
    let of = |v4: bool| addresses.iter().filter(|a| a.is_ipv4() == v4).map(IpAddr::to_string).collect();
    (!addresses.is_empty()).then(|| IpAddresses { v4: of(true), v6: of(false) })
}
