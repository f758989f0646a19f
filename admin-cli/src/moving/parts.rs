//! Cuts the files into parts that a registry can take one after the other: whatever an object refers to comes before it.
//! The same files always give the same parts, so an interrupted import can go on.
//!
//! A host needs the domain above it, and that domain may use the host as a name server. So domains with hosts below them
//! come without name servers, and get them at the end.

use super::{Files, index::Index};
use crate::answer::Stop;
use admin::wire::ImportOrigin;
use escrow::{Kind, Object, Place, Source};
use std::collections::BTreeMap;

/// How many objects a part has.
const OBJECTS: usize = 500;
/// The size of a part as JSON, in octets. The node takes a little more.
const OCTETS: usize = 700 << 10;

#[derive(Debug, Default)]
pub struct Part {
    pub objects: Vec<Object>,
    pub name_servers: Vec<(String, Vec<String>)>,
    pub origins: BTreeMap<String, ImportOrigin>,
    /// Where each object and each list of name servers is in the files.
    pub places: Vec<(Place, Kind, String)>,
    octets: usize,
}

pub struct Parts<'p> {
    pub files: &'p Files,
    pub source: &'p Source,
    pub index: &'p Index,
    /// Whether registrars come, too.
    pub registrars: bool,
}

type Send<'s> = &'s mut dyn FnMut(Part) -> Result<(), Stop>;

impl Parts<'_> {
    pub fn all(&self, send: Send<'_>) -> Result<(), Stop> {
        let is_parent = |object: &Object| self.index.parents.contains(&object.name());
        let is_inside = |object: &Object| self.index.above(&object.name()).is_some();
        let first: &[Kind] =
            if self.registrars { &[Kind::Registrar, Kind::Reserved] } else { &[Kind::Reserved] };
        self.some(first, send, &mut |object| Some(object))?;
        let outside = |object: Object| Some(object).filter(|it| it.kind() == Kind::Contact || !is_inside(it));
        self.some(&[Kind::Contact, Kind::Host], send, &mut { outside })?;
        let (mut later, mut origins) = (Vec::new(), BTreeMap::new());
        if !self.index.parents.is_empty() {
            self.some(&[Kind::Domain], send, &mut |object| match object {
                Object::Domain(mut domain) if self.index.parents.contains(&domain.name) => {
                    let hosts = std::mem::take(&mut domain.hosts);
                    // of two domains with one name, the second is refused
                    let is_first = !origins.contains_key(&domain.name);
                    origins.entry(domain.name.clone()).or_insert_with(|| ImportOrigin::from(&domain.past));
                    if is_first && !hosts.is_empty() {
                        later.push((domain.name.clone(), hosts));
                    }
                    Some(Object::Domain(domain))
                }
                _ => None,
            })?;
            let send = &mut |part| send(self.with_origins(part, &origins));
            self.some(&[Kind::Host], send, &mut |object| Some(object).filter(is_inside))?;
        }
        self.some(&[Kind::Domain], send, &mut |object| Some(object).filter(|object| !is_parent(object)))?;
        let file = Place { file: "name servers".into(), line: 0 };
        for domains in later.chunks(OBJECTS) {
            let places = domains.iter().map(|(name, _)| (file.clone(), Kind::Domain, name.clone())).collect();
            let part = Part { name_servers: domains.to_vec(), places, ..Part::default() };
            send(self.with_origins(part, &origins))?;
        }
        Ok(())
    }

    /// Says which domains the part belongs to. The registry may have others with the same names.
    fn with_origins(&self, part: Part, all: &BTreeMap<String, ImportOrigin>) -> Part {
        let origin = |name: &String| Some((name.clone(), all.get(&self.index.above(name)?)?.clone()));
        Part { origins: part.places.iter().filter_map(|(_, _, name)| origin(name)).collect(), ..part }
    }

    /// Sends the objects of some kinds that `choose` returns. [`Index::lost`] has those that can't be read.
    fn some(
        &self,
        kinds: &[Kind],
        send: Send<'_>,
        choose: &mut dyn FnMut(Object) -> Option<Object>,
    ) -> Result<(), Stop> {
        let mut part = Part::default();
        self.source.read::<Stop>(kinds, |found| {
            let object = found.object.ok().and_then(|object| self.files.adapt(object));
            let object = object.filter(|object| self.index.takes(self.files, object)).and_then(&mut *choose);
            let Some(object) = object else { return Ok(()) };
            let octets =
                serde_json::to_string(&object).map_err(|cause| Stop::Failed(cause.to_string()))?.len();
            if part.objects.len() == OBJECTS || part.octets + octets > OCTETS {
                send(std::mem::take(&mut part))?;
            }
            part.octets += octets;
            part.places.push((found.place, found.kind, object.name()));
            part.objects.push(object);
            Ok(())
        })?;
        if part.objects.is_empty() { Ok(()) } else { send(part) }
    }
}
