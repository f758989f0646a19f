//! The public rows: an edge that gets only their changes has all of them, answers like a voter, and learns nothing else.
//!
//! The fixture's mirror also compares them in every other test.

mod changes;
pub mod privacy;

use crate::fixture::{
    public_mirror::{assert_public_rows, public_rows},
    *,
};
use registry::{
    Actor, Command, DomainName, Outcome, StampedRequest,
    contact::{ContactData, Disclose, DiscloseItem, PostalInfoType},
    engine::{
        apply::{CommittedEntry, apply_batch_deriving},
        tables::{CONTACT, HOST_NAME},
    },
    public::{self, EntryChanges, PublicEntry},
    tld::{self, Policy},
    verification::RegistrantKind,
    view::{self, DasLookup, NameServerFilter, Pattern, SearchPosition, SearchQuery, ViewCache},
};
use std::ops::Bound;
use storage::{Read, Store, View};

/// A voter, and an edge that follows it.
struct Pair {
    voter: Fixture,
    edge: Store,
    /// Those of the voter and of the edge. They live as long as their stores.
    caches: [ViewCache; 2],
}

impl Pair {
    fn new(voter: Fixture) -> Pair {
        Pair { edge: public::copy_of(&voter.view()).unwrap(), voter, caches: Default::default() }
    }

    fn take_snapshot(&mut self) {
        self.edge = public::copy_of(&self.voter.view()).unwrap();
        self.caches[1] = ViewCache::default();
    }

    fn apply(&mut self, step: &CommittedEntry) -> (Option<Outcome>, EntryChanges) {
        let mut batch = apply_batch_deriving(self.voter.backend.store(), std::slice::from_ref(step)).unwrap();
        match batch.changes[0].clone() {
            EntryChanges::Rows(changes) => {
                let at = step.entry.as_ref().map(|entry| entry.at);
                let entry = PublicEntry { index: step.index, meta: step.meta.clone(), at, changes };
                public::apply_batch(&self.edge, &[entry]).unwrap();
            }
            EntryChanges::TooLarge => self.take_snapshot(),
        }
        (batch.outcomes.remove(0), batch.changes.remove(0))
    }

    fn run(&mut self, by: &Actor, command: Command) -> (Option<Outcome>, EntryChanges) {
        let entry = StampedRequest { at: self.voter.now(), request: self.voter.request(by, command).into() };
        let index = self.voter.backend.store().applied() + 1;
        self.apply(&CommittedEntry { index, meta: [].as_slice().into(), entry: Some(entry) })
    }

    /// Runs a command that must succeed without a snapshot. Returns the numbers of the tables that it changes, one for
    /// each row.
    #[track_caller]
    fn done(&mut self, by: &Actor, command: Command) -> Vec<u8> {
        match self.run(by, command) {
            (Some(Outcome::Done(_)), EntryChanges::Rows(changes)) => {
                changes.writes().unwrap().iter().map(|write| write.table).collect()
            }
            other => panic!("{other:?}"),
        }
    }

    fn assert_same_rows(&self) {
        let voter = self.voter.view();
        let edge = self.edge.view();
        assert_public_rows(&public_rows(&edge), &voter);
        assert_eq!(edge.header().state_time, voter.header().state_time);
        assert_eq!(edge.header().index, voter.header().index);
    }

    /// Returns them all.
    fn assert_same_answers(&self) -> String {
        let voter = self.voter.view();
        let of_voter = answers(&voter, &self.caches[0], &voter);
        let of_edge = answers(&self.edge.view(), &self.caches[1], &voter);
        assert_eq!(of_edge.len(), of_voter.len());
        for (edge, voter) in of_edge.iter().zip(&of_voter) {
            assert_eq!(edge, voter);
        }
        of_voter.concat()
    }
}

/// Labels that the histories reserve, apply for, or block as variants.
const LABELS: [&str; 8] = ["a", "b", "c", "held", "nic", "strasse", "xn--strae-oqa", "ab--c"];

/// What `db` answers to each kind of anonymous query about the objects of `voter`.
fn answers(db: &View, cache: &ViewCache, voter: &View) -> Vec<String> {
    let mut all = Vec::new();
    let mut names: Vec<DomainName> =
        public::domain_names(voter, Bound::Unbounded).map(Result::unwrap).collect();
    for (tld_name, stored) in tld::all(voter).unwrap() {
        names.extend(LABELS.iter().filter_map(|label| tld_name.child(label)));
        let own = tld::by_name(db, &tld_name).unwrap().unwrap();
        all.push(format!("{:?}", registry::idn::published_tables(db, &own).unwrap()));
        if stored.policy.drop_list {
            all.push(format!("{:?}", view::drop_list(db, &tld_name, &own).unwrap()));
        }
    }

    let lookup = DasLookup::new(db, cache).unwrap();
    for name in &names {
        let quick = lookup.status(name.as_str().as_bytes(), &mut Vec::new()).unwrap();
        let status = view::das(db, name.as_str()).unwrap();
        all.push(format!("{name} {quick} {status} {:?}", view::domain(db, cache, name).unwrap()));
    }
    for host in voter.row_keys(&HOST_NAME, ..) {
        all.push(format!("{:?}", view::host(db, &host.unwrap()).unwrap()));
    }
    for row in voter.range(&CONTACT, ..) {
        let (id, contact) = row.unwrap();
        let roid = registry::contact::roid(voter, id, &contact).unwrap();
        all.push(format!("{:?}", view::entity(db, cache, &roid).unwrap()));
    }
    all.push(format!(
        "{:?} {:?}",
        view::active_registrars(db).unwrap(),
        view::registrars(db, "BETA").unwrap()
    ));

    let any = || Pattern::parse("*").unwrap();
    for query in [
        SearchQuery::Domains(any()),
        SearchQuery::DomainsByNameServer(NameServerFilter::Name(any())),
        SearchQuery::NameServers(NameServerFilter::Address("208.77.190.196".parse().unwrap())),
        SearchQuery::EntitiesByName(any()),
    ] {
        all.push(format!(
            "{:?}",
            view::search(db, cache, &query, &SearchPosition::default(), false).unwrap()
        ));
    }
    all
}

fn change_policy(fixture: &Fixture, tld: &str, change: impl FnOnce(&mut Policy)) -> Command {
    let mut policy = fixture.stored_tld(tld).policy;
    change(&mut policy);
    set_policy(fixture, tld, policy)
}

/// A contact with this name, which is also that of its organization.
fn person(name: &str, kind: RegistrantKind, shows_name: bool) -> ContactData {
    let items = vec![DiscloseItem::Name(PostalInfoType::Int)];
    let mut data =
        ContactData { kind, disclose: Some(Disclose { show: shows_name, items }), ..contact_data() };
    data.postal[0].name = name.into();
    data.postal[0].org = Some(name.into());
    data
}
