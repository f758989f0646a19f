//! `domain:info` (RFC 5731 section 3.1.2, RFC 3915 section 4.1.2, RFC 5910 section 5.1.2).

use registry::domain::info::{self, Hosts, Info, Standing};
use registry::domain::{DomainState, HostAttribute};
use registry::{DomainName, Stop, Timestamp, host};

use crate::authinfo::{self, AuthInfo};
use crate::denial::Trouble;
use crate::ext::{rgp, secdns, verify};
use crate::host::write_address;
use crate::pieces::in_pieces;
use crate::read::{Read, Scene};
use crate::response::Answer;
use crate::subject::Subject;
use crate::xml::types::{collapse, sized, word};
use crate::xml::{El, Ns, Syntax, Writer};

/// Parses `infoType`.
pub fn parse(element: &El<'_>) -> Result<Read, Syntax> {
    element.seq(|s| {
        let (name, hosts) = s.one("name", name)?;
        let authinfo = s.opt("authInfo", authinfo::parse)?;
        let subject = Subject::new(Ns::Domain, &*name);
        Ok(Read::long("domain:info", subject, move |scene| Box::pin(look(scene, name, hosts, authinfo))))
    })
}

fn name(element: &El<'_>) -> Result<(String, Hosts), Syntax> {
    const WORDS: [(&str, Hosts); 4] =
        [("all", Hosts::All), ("del", Hosts::Delegated), ("none", Hosts::None), ("sub", Hosts::Subordinate)];
    element.leaf(|s, text| {
        let hosts = match s.attr("hosts") {
            Some(supplied) => word(element, "the attribute hosts", &supplied, &WORDS)?,
            None => Hosts::All,
        };
        Ok((sized(element, collapse(text).into_owned(), 1, 255)?, hosts))
    })
}

async fn look(
    scene: &Scene<'_>,
    name: String,
    hosts: Hosts,
    supplied: Option<AuthInfo>,
) -> Result<Answer, Trouble> {
    let (name, domain, mut standing) = info::find(scene.view, &scene.by(), &name)?;
    if let Some((secret, roid)) = supplied.as_ref().map(AuthInfo::credentials).transpose()?.flatten() {
        scene.must_match(info::authinfo_of(scene.view, &domain, roid)?.as_ref(), secret)?;
        standing = Standing::Full;
    }
    let (hosts, below) = hosts.apart();
    let mut found = info::info(scene.view, &scene.site.kept, name, domain, standing, hosts)?;
    if below {
        let hosts = info::below(scene.view, &found.name).map_err(Stop::from)?;
        let name = |id| host::linked(scene.view, id).map(|host| host.name).map_err(Stop::from);
        found.subordinates = in_pieces(hosts, name).await?;
        found.subordinates.sort_unstable();
    }
    let state = match &found.registrant {
        Some(handle) => verify::of_registrant(scene.view, scene.client, handle)?,
        None => None,
    };
    let answer = answer(found, scene);
    Ok(match state {
        Some(state) => verify::tell(state, None, answer),
        None => answer,
    })
}

/// Creates the answer, with the data of extensions.
fn answer(mut found: Info, scene: &Scene<'_>) -> Answer {
    let (ds, keys) = (std::mem::take(&mut found.domain.ds), std::mem::take(&mut found.domain.keys));
    // the sponsor of a deleted name needs its deadlines
    let is_deleted = found.domain.stage.is_deleted();
    let rgp = found.domain.rgp_statuses(scene.at()).into_iter();
    let rgp = rgp.map(|status| (status.word, is_deleted.then_some(status.until))).collect();
    let answer = Answer::with(move |w| render(w, &found));
    rgp::tell("infData", rgp, secdns::tell(ds, keys, answer))
}

/// Writes `infDataType`. The authInfo is never included (RFC 9154 section 4.3).
fn render(w: &mut Writer, info: &Info) {
    w.element("domain:infData", &[("xmlns:domain", Ns::Domain.uri())], |w| {
        w.leaf("domain:name", info.name.as_str());
        w.leaf("domain:roid", &info.roid);
        info.statuses.iter().for_each(|word| w.empty("domain:status", &[("s", word)]));
        if let Some(handle) = &info.registrant {
            w.leaf("domain:registrant", handle);
        }
        for (role, handle) in &info.contacts {
            w.leaf_with("domain:contact", &[("type", &role.to_string())], handle);
        }
        write_hosts(w, info);
        write_history(w, info);
    });
}

fn write_hosts(w: &mut Writer, info: &Info) {
    write_name_servers(w, &info.hosts, &info.domain.attributes);
    info.subordinates.iter().for_each(|name| w.leaf("domain:host", name.as_str()));
}

/// Writes `nsType`. A zone uses either host objects or host attributes.
fn write_name_servers(w: &mut Writer, objects: &[DomainName], attributes: &[HostAttribute]) {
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

fn write_history(w: &mut Writer, info: &Info) {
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
    write_end(w, info.domain.expiry, info.domain.transferred);
}

fn write_end(w: &mut Writer, expiry: Timestamp, transferred: Option<Timestamp>) {
    w.plain("domain:exDate", expiry);
    if let Some(transferred) = transferred {
        w.plain("domain:trDate", transferred);
    }
}

/// Writes the domain as it was at the time of a message. Also `infDataType`.
pub(crate) fn state(mut domain: DomainState) -> Answer {
    let rgp = std::mem::take(&mut domain.rgp).into_iter().map(|word| (word, None)).collect();
    let answer = Answer::with(move |w| {
        w.element("domain:infData", &[("xmlns:domain", Ns::Domain.uri())], |w| {
            w.leaf("domain:name", domain.name.as_str());
            w.leaf("domain:roid", &domain.roid);
            domain.statuses.iter().for_each(|word| w.empty("domain:status", &[("s", word)]));
            write_name_servers(w, &domain.hosts, &domain.attributes);
            w.leaf("domain:clID", &domain.sponsor);
            w.plain("domain:crDate", domain.created);
            if let Some(updated) = domain.updated {
                w.plain("domain:upDate", updated);
            }
            write_end(w, domain.expiry, domain.transferred);
        });
    });
    rgp::tell("infData", rgp, answer)
}
