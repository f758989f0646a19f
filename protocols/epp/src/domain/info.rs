//! `domain:info` (RFC 5731 section 3.1.2, RFC 3915 section 4.1.2, RFC 5910 section 5.1.2, RFC 8334 section 3.2).

use registry::{
    DomainName, RuleError, Timestamp,
    domain::{
        DomainState, HostAttribute,
        info::{self, DomainInfo, HostsFilter, Visibility},
    },
    engine::defect,
    host,
    launch::{ApplicationMessage, application_info, registration_info},
};

use crate::{
    authinfo::{self, element::AuthInfoElement},
    command::read::{ReadCommand, ReadContext},
    cooperative_yield::map_yielding,
    error::CommandError,
    ext::{
        Extensions, idn,
        launch::{self, info::LaunchQuery},
        registrant_verification, rgp, secdns,
    },
    host::write_address,
    request_kind::RequestKind,
    response::{ResponseBody, error_value::CommandSubject},
    xml::{
        Element, Ns, SyntaxError, XmlWriter,
        simple_types::{check_length, collapse, enumeration},
    },
};

/// Parses `infoType`.
pub fn parse(element: &Element<'_>, extensions: &mut Extensions<'_, '_>) -> Result<ReadCommand, SyntaxError> {
    let query = extensions.opt(Ns::Launch, "info", launch::info::parse)?;
    element.seq(|s| {
        let (name, hosts) = s.one("name", name)?;
        let authinfo = s.opt("authInfo", authinfo::element::parse)?;
        let subject = CommandSubject::new(Ns::Domain, &*name);
        if let Some(query) = query {
            return Ok(ReadCommand::yielding(RequestKind::DomainInfo, subject, move |ctx| {
                Box::pin(execute_launch(ctx, name, hosts, authinfo, query))
            }));
        }
        Ok(ReadCommand::yielding(RequestKind::DomainInfo, subject, move |ctx| {
            Box::pin(execute(ctx, name, hosts, authinfo))
        }))
    })
}

fn name(element: &Element<'_>) -> Result<(String, HostsFilter), SyntaxError> {
    const WORDS: [(&str, HostsFilter); 4] = [
        ("all", HostsFilter::All),
        ("del", HostsFilter::Delegated),
        ("none", HostsFilter::None),
        ("sub", HostsFilter::Subordinate),
    ];
    element.leaf(|s, text| {
        let hosts = match s.attr("hosts") {
            Some(supplied) => enumeration(element, "the attribute hosts", &supplied, &WORDS)?,
            None => HostsFilter::All,
        };
        Ok((check_length(element, collapse(text).into_owned(), 1, 255)?, hosts))
    })
}

async fn execute(
    ctx: &ReadContext<'_>,
    name: String,
    hosts: HostsFilter,
    supplied: Option<AuthInfoElement>,
) -> Result<ResponseBody, CommandError> {
    let (name, domain, mut visibility) = info::find(ctx.view, &ctx.actor(), &name)?;
    if let Some((secret, roid)) = supplied.as_ref().map(AuthInfoElement::credentials).transpose()?.flatten() {
        ctx.ensure_matches(info::authinfo_of(ctx.view, &domain, roid)?.as_ref(), secret)?;
        visibility = Visibility::Full;
    }

    let (hosts, with_subordinates) = hosts.split_subordinate();
    let mut found = info::info(ctx.view, &ctx.service.cache, name, domain, visibility, hosts)?;
    if with_subordinates {
        let hosts = info::subordinate_ids(ctx.view, &found.name).map_err(RuleError::from)?;
        let name =
            |id| host::existing_names(ctx.view, defect::READ, &found.name, &[id]).map_err(RuleError::from);
        found.subordinates = map_yielding(hosts, name).await?.into_iter().flatten().collect();
        found.subordinates.sort_unstable();
    }

    let state = match &found.registrant {
        Some(handle) => registrant_verification::registrant_state(ctx.view, ctx.client, handle)?,
        None => None,
    };

    let table = idn::table_of(ctx.view, &found.name).map_err(RuleError::from)?;
    let answer = idn::extend(table, response(found, ctx));
    Ok(match state {
        Some(state) => registrant_verification::extend(state, None, answer),
        None => answer,
    })
}

/// Reads an application, or a domain with the phase in which it was registered.
async fn execute_launch(
    ctx: &ReadContext<'_>,
    name: String,
    hosts: HostsFilter,
    supplied: Option<AuthInfoElement>,
    query: LaunchQuery,
) -> Result<ResponseBody, CommandError> {
    let Some(application) = &query.application else {
        let found = registration_info(ctx.view, &ctx.actor(), &name, &query.phase)?;
        let response = execute(ctx, name, hosts, supplied).await?;
        return query.respond(ctx, found, response);
    };

    let (mut info, found) =
        application_info(ctx.view, &ctx.service.cache, &ctx.actor(), &name, application, hosts)?;
    let ds = std::mem::take(&mut info.domain.ds);
    let keys = std::mem::take(&mut info.domain.keys);
    // The term begins with the allocation, so there is no expiry yet.
    let response = ResponseBody::with_data(move |w| render(w, &info, None));
    query.respond(ctx, found, secdns::extend(ds, keys, response))
}

/// Creates the response, with the data of extensions.
fn response(mut found: DomainInfo, ctx: &ReadContext<'_>) -> ResponseBody {
    let ds = std::mem::take(&mut found.domain.ds);
    let keys = std::mem::take(&mut found.domain.keys);
    // the sponsor of a deleted name needs its deadlines
    let is_deleted = found.domain.stage.is_deleted();
    let rgp = found.domain.rgp_statuses(ctx.now()).into_iter();
    let rgp = rgp.map(|status| (status.name, is_deleted.then_some(status.until))).collect();
    let response = ResponseBody::with_data(move |w| render(w, &found, Some(found.domain.expiry)));
    rgp::extend("infData", rgp, secdns::extend(ds, keys, response))
}

/// Writes `infDataType`. The authInfo is never included (RFC 9154 section 4.3).
fn render(w: &mut XmlWriter, info: &DomainInfo, expiry: Option<Timestamp>) {
    w.element("domain:infData", &[("xmlns:domain", Ns::Domain.uri())], |w| {
        w.leaf("domain:name", info.name.as_str());
        w.leaf("domain:roid", &registry::types::roid::valid_form(&info.roid));
        info.statuses.iter().for_each(|word| w.empty("domain:status", &[("s", word)]));
        if let Some(handle) = &info.registrant {
            w.leaf("domain:registrant", handle);
        }
        for (role, handle) in &info.contacts {
            w.leaf_with("domain:contact", &[("type", &role.to_string())], handle);
        }
        write_hosts(w, info);
        write_history(w, info);
        if let Some(expiry) = expiry {
            write_expiry_and_transfer(w, expiry, info.domain.transferred);
        }
    });
}

fn write_hosts(w: &mut XmlWriter, info: &DomainInfo) {
    write_name_servers(w, &info.hosts, &info.domain.attributes);
    info.subordinates.iter().for_each(|name| w.leaf("domain:host", name.as_str()));
}

/// Writes `nsType`. A TLD uses either host objects or host attributes.
fn write_name_servers(w: &mut XmlWriter, objects: &[DomainName], attributes: &[HostAttribute]) {
    if objects.is_empty() && attributes.is_empty() {
        return;
    }
    w.element("domain:ns", &[], |w| {
        objects.iter().for_each(|name| w.leaf("domain:hostObj", name.as_str()));
        for host in attributes {
            w.element("domain:hostAttr", &[], |w| {
                w.leaf("domain:hostName", host.name.as_str());
                host.addresses.iter().for_each(|address| write_address(w, "domain:hostAddr", address));
            });
        }
    });
}

fn write_history(w: &mut XmlWriter, info: &DomainInfo) {
    w.leaf("domain:clID", &info.sponsor);
    if let Some(creator) = &info.creator {
        w.leaf("domain:crID", creator);
    }
    w.plain("domain:crDate", info.domain.created);
    if let Some(updater) = &info.updater {
        w.leaf("domain:upID", updater);
    }
    if let Some(updated) = info.domain.updated {
        w.plain("domain:upDate", updated);
    }
}

fn write_expiry_and_transfer(w: &mut XmlWriter, expiry: Timestamp, transferred: Option<Timestamp>) {
    w.plain("domain:exDate", expiry);
    if let Some(transferred) = transferred {
        w.plain("domain:trDate", transferred);
    }
}

/// Writes an undecided application for a message. Also `infDataType`.
pub(crate) fn render_application(w: &mut XmlWriter, application: &ApplicationMessage) {
    w.element("domain:infData", &[("xmlns:domain", Ns::Domain.uri())], |w| {
        w.leaf("domain:name", &application.name);
        w.leaf("domain:roid", &registry::types::roid::valid_form(&application.roid));
        w.empty("domain:status", &[("s", "pendingCreate")]);
        w.leaf("domain:clID", &application.sponsor);
    });
}

/// Writes the domain as it was at the time of a message. Also `infDataType`.
pub(crate) fn snapshot(mut domain: DomainState) -> ResponseBody {
    let rgp = std::mem::take(&mut domain.rgp).into_iter().map(|word| (word, None)).collect();
    let response = ResponseBody::with_data(move |w| {
        w.element("domain:infData", &[("xmlns:domain", Ns::Domain.uri())], |w| {
            w.leaf("domain:name", domain.name.as_str());
            w.leaf("domain:roid", &registry::types::roid::valid_form(&domain.roid));
            domain.statuses.iter().for_each(|word| w.empty("domain:status", &[("s", word)]));
            write_name_servers(w, &domain.hosts, &domain.attributes);
            w.leaf("domain:clID", &domain.sponsor);
            w.plain("domain:crDate", domain.created);
            if let Some(updated) = domain.updated {
                w.plain("domain:upDate", updated);
            }
            write_expiry_and_transfer(w, domain.expiry, domain.transferred);
        });
    });
    rgp::extend("infData", rgp, response)
}
