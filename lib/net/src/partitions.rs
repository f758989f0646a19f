//! Decides which partitions answer a public query, and whether "not found" can be trusted. It takes no lock and
//! allocates nothing for a query.
//!
//! A partition is *open* once it has a state to answer from, and *current* while that state is known to be recent. An
//! open partition may always show what it has. Only a current one may say that something doesn't exist.

use arc_swap::{ArcSwap, Guard};
use std::{
    collections::BTreeMap,
    sync::{
        Arc, OnceLock,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
    time::Instant,
};

/// The most partitions of one process.
pub const PARTITIONS_MAX: usize = 16;

/// Some partitions, by their numbers. It iterates from the lowest.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PartitionSet(pub u16);

impl PartitionSet {
    #[must_use]
    pub fn with(self, index: usize) -> PartitionSet {
        PartitionSet(self.0 | 1 << index)
    }

    #[must_use]
    pub fn without(self, index: usize) -> PartitionSet {
        PartitionSet(self.0 & !(1 << index))
    }

    pub fn contains(&self, index: usize) -> bool {
        self.0 >> index & 1 == 1
    }

    pub fn is_empty(&self) -> bool {
        self.0 == 0
    }

    pub fn iter(mut self) -> impl Iterator<Item = usize> {
        std::iter::from_fn(move || {
            let index = (!self.is_empty()).then_some(self.0.trailing_zeros() as usize)?;
            self = self.without(index);
            Some(index)
        })
    }
}

impl FromIterator<usize> for PartitionSet {
    fn from_iter<I: IntoIterator<Item = usize>>(indexes: I) -> PartitionSet {
        indexes.into_iter().fold(PartitionSet::default(), PartitionSet::with)
    }
}

/// Where a name belongs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Route {
    Partition(usize),
    /// Its TLD is known, but no partition may answer for it.
    Unserved,
    /// It is in no known TLD.
    Foreign,
}

#[derive(Debug, Default)]
struct RouteTable {
    by_tld: BTreeMap<Box<[u8]>, Route>,
    /// The length of the longest TLD. Longer suffixes are not looked up.
    longest: usize,
}

/// The routes at one instant. Hold them only briefly.
pub struct Routes(Option<Guard<Arc<RouteTable>>>);

impl Routes {
    /// The route of the longest TLD that `name` equals or is below. `name` is ASCII in lower case.
    #[inline]
    pub fn of(&self, mut name: &[u8]) -> Route {
        let Some(table) = &self.0 else { return Route::Partition(0) };
        loop {
            if name.len() <= table.longest
                && let Some(route) = table.by_tld.get(name)
            {
                return *route;
            }
            match name.iter().position(|byte| *byte == b'.') {
                Some(dot) => name = &name[dot + 1..],
                None => return Route::Foreign,
            }
        }
    }

    /// The known TLDs. Empty on a node of one cluster, whose state has them.
    pub fn tlds(&self) -> impl Iterator<Item = (&str, Route)> {
        let all = self.0.iter().flat_map(|table| &table.by_tld);
        all.filter_map(|(tld, route)| Some((str::from_utf8(tld).ok()?, *route)))
    }

    /// Whether a name is itself one of [`Routes::tlds`].
    pub fn is_tld(&self, name: &str) -> bool {
        self.0
            .as_ref()
            .is_some_and(|table| name.len() <= table.longest && table.by_tld.contains_key(name.as_bytes()))
    }

    /// Whether neither a name nor its parent is one of [`Routes::tlds`]. A partition that is not current may then have
    /// a longer TLD for it. Never true on a node of one cluster.
    #[inline]
    pub fn may_have_unknown_tld(&self, name: &[u8]) -> bool {
        self.0.as_ref().is_some_and(|table| {
            let parent = name.splitn(2, |byte| *byte == b'.').last().unwrap_or(name);
            !table.by_tld.contains_key(parent) && !table.by_tld.contains_key(name)
        })
    }
}

/// The partitions to ask for one query, in turn, until one has the object.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Selection {
    /// The partition of the name's TLD, which is asked first.
    pub owner: Option<usize>,
    others: PartitionSet,
    /// If none has the object, it doesn't exist. Otherwise the answer is "try again later".
    pub is_conclusive: bool,
}

struct Slot<B> {
    backend: OnceLock<B>,
    /// The same backend, from before it may answer.
    loaded: OnceLock<B>,
    has_failed: AtomicBool,
    /// In ms after `Shared::started`.
    current_until_ms: AtomicU64,
}

struct Shared<B> {
    slots: Vec<Slot<B>>,
    /// `None` on a node of one cluster. It answers for all names, and also with an old state.
    routes: Option<ArcSwap<RouteTable>>,
    started: Instant,
}

/// The partitions of this process with their backends, numbered from 0. Clones share them.
#[derive(Clone)]
pub struct Partitions<B>(Arc<Shared<B>>);

impl<B> Partitions<B> {
    /// For a node of one cluster.
    pub fn single(backend: B) -> Partitions<B> {
        let partitions = Partitions::with_routes(1, None);
        partitions.open(0, backend);
        partitions
    }

    /// Up to [`PARTITIONS_MAX`] partitions that are not open yet.
    pub fn new(count: usize) -> Partitions<B> {
        Partitions::with_routes(count.min(PARTITIONS_MAX), Some(ArcSwap::default()))
    }

    fn with_routes(count: usize, routes: Option<ArcSwap<RouteTable>>) -> Partitions<B> {
        let slot = |_| Slot {
            backend: OnceLock::new(),
            loaded: OnceLock::new(),
            has_failed: AtomicBool::new(false),
            current_until_ms: AtomicU64::new(0),
        };
        Partitions(Arc::new(Shared {
            slots: (0..count).map(slot).collect(),
            routes,
            started: Instant::now(),
        }))
    }

    /// Makes a partition's settings readable before it may answer. Later calls change nothing.
    pub fn set_loaded(&self, index: usize, backend: B) {
        self.0.slots[index].loaded.get_or_init(|| backend);
    }

    /// The backend of a partition that is open or loaded. Don't answer a query from it.
    pub fn loaded(&self, index: usize) -> Option<&B> {
        let slot = self.0.slots.get(index)?;
        if slot.has_failed.load(Ordering::Acquire) {
            return None;
        }
        slot.backend.get().or(slot.loaded.get())
    }

    /// Lets a partition answer. Later calls change nothing.
    pub fn open(&self, index: usize, backend: B) {
        self.0.slots[index].backend.get_or_init(|| backend);
    }

    /// A partition counts as current until this instant.
    pub fn set_current_until(&self, index: usize, until: Instant) {
        self.0.slots[index].current_until_ms.store(self.ms(until), Ordering::Release);
    }

    /// A partition never answers again.
    pub fn close(&self, index: usize) {
        self.0.slots[index].has_failed.store(true, Ordering::Release);
    }

    /// Replaces the routes of all TLDs.
    pub fn set_routes<'t>(&self, routes: impl IntoIterator<Item = (&'t str, Route)>) {
        let by_tld: BTreeMap<Box<[u8]>, Route> =
            routes.into_iter().map(|(tld, route)| (tld.as_bytes().into(), route)).collect();
        let longest = by_tld.keys().map(|tld| tld.len()).max().unwrap_or(0);
        if let Some(table) = &self.0.routes {
            table.store(Arc::new(RouteTable { by_tld, longest }));
        }
    }

    fn ms(&self, at: Instant) -> u64 {
        u64::try_from(at.saturating_duration_since(self.0.started).as_millis()).unwrap_or(u64::MAX)
    }

    pub fn is_single(&self) -> bool {
        self.0.routes.is_none()
    }

    pub fn all(&self) -> PartitionSet {
        (0..self.0.slots.len()).collect()
    }

    /// The backend of a partition that is open.
    pub fn get(&self, index: usize) -> Option<&B> {
        let slot = self.0.slots.get(index)?;
        slot.backend.get().filter(|_| !slot.has_failed.load(Ordering::Acquire))
    }

    /// The partitions that are open and current. Call it before you take their views.
    pub fn current(&self) -> PartitionSet {
        if self.is_single() {
            return PartitionSet(1);
        }
        let now = self.ms(Instant::now());
        let is_current = |index: &usize| {
            now < self.0.slots[*index].current_until_ms.load(Ordering::Acquire) && self.get(*index).is_some()
        };
        self.all().iter().filter(is_current).collect()
    }

    pub fn routes(&self) -> Routes {
        Routes(self.0.routes.as_ref().map(ArcSwap::load))
    }

    /// For an object that belongs to no TLD, such as a registrar.
    pub fn select_all(&self) -> Selection {
        Selection { owner: None, others: self.all(), is_conclusive: self.current() == self.all() }
    }

    /// For a domain. A name that is foreign, or two or more labels below its TLD, is in doubt while any partition is not
    /// current, because that may have a new TLD.
    pub fn select_domain(&self, name: &str) -> Selection {
        let routes = self.routes();
        let owner = match routes.of(name.as_bytes()) {
            Route::Partition(owner) => owner,
            Route::Unserved => return Selection::default(),
            Route::Foreign => return self.select_all(),
        };

        let current = self.current();
        let mut selection = Selection {
            owner: Some(owner),
            others: PartitionSet::default(),
            is_conclusive: current.contains(owner),
        };
        if routes.may_have_unknown_tld(name.as_bytes()) {
            selection.is_conclusive = current == self.all();
        }

        // The TLD com.xx may also be a domain of xx, which delegates it.
        if routes.is_tld(name)
            && let Some((_, parent)) = name.split_once('.')
            && let Route::Partition(other) = routes.of(parent.as_bytes())
        {
            selection.others = selection.others.with(other).without(owner);
            selection.is_conclusive &= current.contains(other);
        }

        selection
    }

    /// For a name server. The partitions of other TLDs may have it as an external host.
    pub fn select_host(&self, name: &str) -> Selection {
        let selection = self.select_domain(name);
        let Some(owner) = selection.owner.filter(|_| !self.is_single()) else { return selection };
        let all = self.all();
        let current = self.current();
        // their copies have no addresses, so they can't stand in for the owner's
        let others = if current.contains(owner) { all.without(owner) } else { selection.others };
        Selection { owner: Some(owner), others, is_conclusive: current == all }
    }

    /// The partitions that may have domains below `suffix`. Empty if nobody answers for its TLD.
    pub fn below(&self, suffix: &str) -> PartitionSet {
        let routes = self.routes();
        let is_below = |tld: &str| tld.strip_suffix(suffix).is_some_and(|rest| rest.ends_with('.'));
        let nested = routes.tlds().filter_map(|(tld, route)| match route {
            Route::Partition(index) if is_below(tld) => Some(index),
            _ => None,
        });
        match routes.of(suffix.as_bytes()) {
            Route::Partition(owner) => nested.chain([owner]).collect(),
            Route::Unserved => PartitionSet::default(),
            Route::Foreign => self.all(),
        }
    }

    /// The open partitions of a selection, in the order in which they are asked.
    pub fn backends(&self, selection: Selection) -> Backends<'_, B> {
        Backends { partitions: self, rest: selection }
    }
}

/// See [`Partitions::backends`].
pub struct Backends<'p, B> {
    partitions: &'p Partitions<B>,
    rest: Selection,
}

impl<'p, B> Iterator for Backends<'p, B> {
    type Item = (usize, &'p B);

    fn next(&mut self) -> Option<(usize, &'p B)> {
        loop {
            let index = self.rest.owner.take().or_else(|| self.rest.others.iter().next())?;
            self.rest.others = self.rest.others.without(index);
            if let Some(backend) = self.partitions.get(index) {
                return Some((index, backend));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    /// `a` has xx and is current. `b` has com.xx and yy, and is not open.
    fn two() -> Partitions<char> {
        let partitions = Partitions::new(2);
        let a = Route::Partition(0);
        let b = Route::Partition(1);
        partitions.set_routes([("xx", a), ("com.xx", b), ("yy", b), ("zz", Route::Unserved)]);
        partitions.open(0, 'a');
        partitions.set_current_until(0, Instant::now() + Duration::from_secs(3600));
        partitions
    }

    fn asked(partitions: &Partitions<char>, selection: Selection) -> (String, bool) {
        (partitions.backends(selection).map(|(_, name)| *name).collect(), selection.is_conclusive)
    }

    #[test]
    fn the_longest_tld_decides() {
        let routes = two().routes();
        for (name, index) in [("a.xx", 0), ("xcom.xx", 0), ("a.com.xx", 1), ("ns.a.com.xx", 1), ("com.xx", 1)]
        {
            assert_eq!(routes.of(name.as_bytes()), Route::Partition(index), "{name}");
        }
        for name in ["", ".", "a.xxx", "xx.a", "axx"] {
            assert_eq!(routes.of(name.as_bytes()), Route::Foreign, "{name}");
        }
        assert_eq!(["xx", "yy", "x", "zz"].map(|suffix| two().below(suffix).0), [3, 2, 3, 0]);
    }

    #[test]
    fn only_current_partitions_can_deny() {
        let partitions = two();
        let domain = |name| asked(&partitions, partitions.select_domain(name));
        let host = |name| asked(&partitions, partitions.select_host(name));
        assert_eq!([domain("a.xx"), domain("xx")], [("a".into(), true), ("a".into(), true)]);
        assert_eq!([host("a.xx"), host("ns.a.xx")], [("a".into(), false), ("a".into(), false)]);
        assert_eq!(domain("a.unlisted.xx"), ("a".into(), false));
        assert_eq!([domain("a.com.xx"), host("ns.a.yy")], [(String::new(), false), (String::new(), false)]);
        assert_eq!(domain("a.other"), ("a".into(), false));
        partitions.open(1, 'b');
        assert_eq!(domain("a.com.xx"), ("b".into(), false));
        assert_eq!([host("ns.a.xx"), host("ns.a.yy")], [("ab".into(), false), ("b".into(), false)]);
        partitions.set_current_until(1, Instant::now() + Duration::from_secs(3600));
        assert_eq!(domain("a.unlisted.xx"), ("a".into(), true));
        assert_eq!([domain("a.com.xx"), domain("com.xx")], [("b".into(), true), ("ba".into(), true)]);
        assert_eq!([domain("a.other"), host("ns.a.yy")], [("ab".into(), true), ("ba".into(), true)]);
        assert_eq!(domain("a.zz"), (String::new(), false));
        partitions.close(1);
        assert_eq!([domain("a.yy"), domain("a.xx")], [(String::new(), false), ("a".into(), true)]);
    }

    #[test]
    fn a_single_cluster_answers_everything() {
        let single = Partitions::single('a');
        for selection in [single.select_domain("a.xx"), single.select_host("a"), single.select_all()] {
            assert_eq!(asked(&single, selection), ("a".into(), true));
        }
    }

    #[test]
    fn a_loaded_partition_gives_its_settings_but_no_answers() {
        let partitions = two();
        assert_eq!((partitions.loaded(0), partitions.loaded(1)), (Some(&'a'), None));
        partitions.set_loaded(1, 'b');
        assert_eq!((partitions.loaded(1), partitions.get(1)), (Some(&'b'), None));
        partitions.close(1);
        assert_eq!(partitions.loaded(1), None);
    }
}
