//! What is served: the zones, and a catalog of them (RFC 9432), from which secondaries learn about new zones
//! automatically.

use crate::records::{self, Line, WireName, from_labels, line, wire};
use domain::{
    base::Name,
    rdata::{Ns, Ptr, Txt},
};
use registry::{
    DomainName,
    zone::{self, Since, Zone},
};
use storage::{Fault, View};

/// The TTL of the catalog's records. Resolvers never use them.
const CATALOG_TTL: u32 = 0;

/// The name of the catalog zone of a repository.
pub fn catalog_name(repository: &str) -> String {
    format!("{repository}.catalog.invalid")
}

pub(crate) enum Served {
    Zone(DomainName, Box<Zone>),
    Catalog { name: WireName, serial: u32, members: Vec<(u64, DomainName)> },
}

/// How much of a zone a client requests.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Part {
    Whole,
    /// The changes after this serial.
    Since(u32),
}

impl Served {
    /// `None`: no such zone is in service.
    pub fn find(view: &View, repository: &str, name: &str) -> Result<Option<Served>, Fault> {
        if name.eq_ignore_ascii_case(&catalog_name(repository)) {
            let (serial, members) = zone::catalogue(view)?;
            let name = from_labels(name.split('.')).unwrap_or_else(Name::root_vec);
            return Ok(Some(Served::Catalog { name, serial, members }));
        }
        let Ok(name) = DomainName::parse(name) else { return Ok(None) };
        Ok(zone::by_name(view, &name)?.map(|zone| Served::Zone(name, Box::new(zone))))
    }

    pub fn serial(&self) -> u32 {
        match self {
            Served::Zone(_, zone) => zone.serial.unwrap_or_default(),
            Served::Catalog { serial, .. } => *serial,
        }
    }

    pub fn soa(&self) -> Line {
        self.soa_at(self.serial())
    }

    fn soa_at(&self, serial: u32) -> Line {
        match self {
            Served::Zone(name, zone) => records::soa(name, &zone.dns, serial),
            Served::Catalog { name, .. } => {
                let nobody = from_labels(["invalid"].into_iter()).unwrap_or_else(Name::root_vec);
                records::soa_of(name, (nobody.clone(), nobody), serial, (CATALOG_TTL, CATALOG_TTL))
            }
        }
    }

    /// Whether a transfer sends all delegations of a zone.
    pub fn is_full_transfer(&self, view: &View, part: Part) -> Result<bool, Fault> {
        Ok(match (self, part) {
            (Served::Catalog { .. }, _) => false,
            (Served::Zone(..), Part::Whole) => true,
            (Served::Zone(_, zone), Part::Since(serial)) => matches!(zone.since(view, serial)?, Since::Whole),
        })
    }

    /// Passes the records of a transfer to `out`, in the order in which they are sent.
    pub fn each<E: From<Fault>>(
        &self,
        view: &View,
        part: Part,
        out: &mut impl FnMut(&Line) -> Result<(), E>,
    ) -> Result<(), E> {
        let since = match (part, self) {
            (Part::Whole, _) => Since::Whole,
            (Part::Since(serial), Served::Zone(_, zone)) => zone.since(view, serial)?,
            (Part::Since(serial), Served::Catalog { serial: own, .. }) if serial == *own => Since::Current,
            (Part::Since(_), Served::Catalog { .. }) => Since::Whole,
        };
        out(&self.soa())?;
        match (since, self) {
            (Since::Current, _) => return Ok(()),
            (Since::Differences(from), Served::Zone(_, zone)) => self.differences(view, zone, from, out)?,
            (_, Served::Zone(name, zone)) => {
                records::apex(name, zone).iter().try_for_each(&mut *out)?;
                for node in zone::nodes(view, name, zone) {
                    let (name, found) = node?;
                    records::of(&name, &found, &zone.dns).iter().try_for_each(&mut *out)?;
                }
            }
            (_, Served::Catalog { name, members, .. }) => {
                catalog(name, members).iter().try_for_each(&mut *out)?;
            }
        }
        out(&self.soa())
    }

    fn differences<E: From<Fault>>(
        &self,
        view: &View,
        zone: &Zone,
        from: u64,
        out: &mut impl FnMut(&Line) -> Result<(), E>,
    ) -> Result<(), E> {
        for difference in zone::differences(view, zone, from) {
            let difference = difference?;
            out(&self.soa_at(difference.from))?;
            for change in &difference.changes {
                let gone = records::without(&change.was, &change.is);
                records::of(&change.name, &gone, &zone.dns).iter().try_for_each(&mut *out)?;
            }
            out(&self.soa_at(difference.to))?;
            for change in &difference.changes {
                let come = records::without(&change.is, &change.was);
                records::of(&change.name, &come, &zone.dns).iter().try_for_each(&mut *out)?;
            }
        }
        Ok(())
    }
}

/// The catalog's records (RFC 9432 section 4): a placeholder name server, the version, and a pointer to each zone.
fn catalog(name: &WireName, members: &[(u64, DomainName)]) -> Vec<Line> {
    let below = |labels: &[&str]| {
        let own: Vec<_> = name.iter().filter(|label| !label.is_root()).map(|l| l.to_string()).collect();
        let labels = labels.iter().copied().chain(own.iter().map(String::as_str));
        from_labels(labels).unwrap_or_else(Name::root_vec)
    };
    let nobody = from_labels(["invalid"].into_iter()).unwrap_or_else(Name::root_vec);
    let mut lines = vec![line(name, CATALOG_TTL, Ns::new(nobody))];
    lines.extend(
        Txt::from_octets(b"\x012".to_vec())
            .ok()
            .map(|version| line(&below(&["version"]), CATALOG_TTL, version)),
    );
    lines.extend(
        members
            .iter()
            .map(|(id, zone)| line(&below(&[&format!("z{id}"), "zones"]), CATALOG_TTL, Ptr::new(wire(zone)))),
    );
    lines
}
