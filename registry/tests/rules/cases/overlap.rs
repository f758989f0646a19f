//! However cases, locks and holds overlap, and in whatever order they end, the domain and its zone are as before.

use super::*;
use crate::{
    refusals::registrant_verification::{decide, verifying},
    zone::publication::{dns, publish, published},
};
use proptest::{collection::vec, prelude::*};
use registry::{
    Outcome,
    cases::MeasureKind,
    domain::{DomainCreate, SecDns},
    engine::tables::{
        DOMAIN_CASE_QUEUE, DOMAIN_HOST, REGISTRY_LOCK, RESTRICTION, RESTRICTION_COVER, STAFF_STATUSES,
    },
    registry_lock::NewLockChange,
    restriction::StaffMeasure,
    tld::{PendingState, Policy},
    verification::{CaseDecision, CaseOpen},
    zone::ZoneFollower,
};
use std::collections::{BTreeMap, BTreeSet};
use storage::Read;

const NAME: &str = "a.test";
const LOCK: [&str; 3] = ["serverDeleteProhibited", "serverTransferProhibited", "serverUpdateProhibited"];

/// Who can want something of the domain.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Party {
    StaffHold,
    StaffLock,
    /// Sets the statuses of a lock one by one.
    StaffUpdate,
    Verification,
    RegistryLock,
    Case(u64),
}

/// The registry, and what everybody wants according to the commands so far.
struct World {
    fixture: Fixture,
    follower: ZoneFollower,
    wants: BTreeMap<Party, BTreeSet<MeasureKind>>,
    cases: u64,
}

impl World {
    /// The domain has glue and a DS record.
    fn new(client_hold: bool) -> World {
        let fixture = verifying(PendingState::In);
        let old = fixture.stored_tld("test").policy;
        fixture.operate(set_policy(&fixture, "test", Policy { dns: dns("test"), ..old }));
        let secdns = SecDns { ds: vec![ds(7)], ..SecDns::default() };
        fixture.done(&ALPHA, create(DomainCreate { secdns, ..thick(NAME) }));
        fixture.done(&staff(), decide("reg-1", CaseDecision::Withdraw));
        fixture.done(&ALPHA, create_host("ns.a.test", &["208.77.190.196"]));
        let mut update = registry::domain::DomainUpdate { name: NAME.into(), ..Default::default() };
        update.add.hosts = name_servers(&["ns.a.test"]);
        update.add.statuses.extend(client_hold.then(|| "clientHold".to_owned()));
        fixture.done(&ALPHA, Command::DomainUpdate(Box::new(update)));
        World { fixture, follower: ZoneFollower::default(), wants: BTreeMap::new(), cases: 0 }
    }

    fn confirm(&self, change: NewLockChange) {
        self.fixture.done(&staff(), request_lock(NAME, change));
        self.fixture.done(&Actor::System, respond(&self.fixture, NAME, 0, true));
    }

    /// Begins something, or ends it if it is there.
    fn toggle(&mut self, party: Party) {
        let fixture = &self.fixture;
        let ends = self.wants.remove(&party).is_some();
        let of_staff =
            |words: &[&str]| if ends { statuses(NAME, &[], words) } else { statuses(NAME, words, &[]) };
        let mut commands = Vec::new();
        match party {
            Party::StaffHold => commands.push(staff_measures::preset(NAME, StaffMeasure::Hold, !ends)),
            Party::StaffLock => commands.push(staff_measures::preset(NAME, StaffMeasure::Lock, !ends)),
            Party::StaffUpdate => commands.push(of_staff(&LOCK)),
            Party::Verification if ends => commands.push(decide("reg-1", CaseDecision::Withdraw)),
            Party::Verification => {
                commands.push(Command::CaseOpen(CaseOpen { name: NAME.into(), level: "all".into() }));
                commands.push(decide("reg-1", CaseDecision::Hold));
            }
            Party::RegistryLock => {
                self.confirm(if ends { NewLockChange::Remove } else { NewLockChange::Lock(people(1)) });
            }
            Party::Case(number) => commands.push(close(number)),
        }
        for command in commands {
            fixture.done(&staff(), command);
        }
        let holds = matches!(party, Party::StaffHold | Party::Verification);
        if !ends {
            self.wants.insert(party, [if holds { MeasureKind::Hold } else { MeasureKind::Lock }].into());
        }
    }

    fn step(&mut self, what: u8, pick: usize) {
        let open: Vec<u64> = self
            .wants
            .keys()
            .filter_map(|it| if let Party::Case(n) = it { Some(*n) } else { None })
            .collect();
        let case = open.get(pick % open.len().max(1)).copied();
        let chosen = [Measure::Hold, Measure::Lock, redirect("one.invalid"), redirect("two.invalid")]
            [pick / 8 % 4]
            .clone();
        let kind = chosen.kind();
        match (what, case) {
            (0, _) => self.toggle([Party::StaffHold, Party::StaffLock, Party::StaffUpdate][pick % 3]),
            (1, _) => self.toggle(Party::Verification),
            (2, _) => self.toggle(Party::RegistryLock),
            (3, _) if self.wants.contains_key(&Party::RegistryLock) => {
                self.confirm(NewLockChange::Unlock { minutes: 60 });
                self.wants.insert(Party::RegistryLock, BTreeSet::new());
            }
            (4, _) => {
                pass(&self.fixture, HOUR);
                self.wants.entry(Party::RegistryLock).and_modify(|wants| *wants = [MeasureKind::Lock].into());
            }
            (5 | 6, Some(number)) => {
                let wants = self.wants.get_mut(&Party::Case(number)).unwrap();
                let (command, works) = match what {
                    5 => (measure(number, chosen), wants.insert(kind) || kind == MeasureKind::Redirect),
                    _ => (act(number, CaseAction::Lift { kind, names: Vec::new() }), wants.remove(&kind)),
                };
                assert_eq!(matches!(self.fixture.run(&staff(), command), Outcome::Done(_)), works);
            }
            (7, Some(number)) => self.toggle(Party::Case(number)),
            _ => {
                let category = [Category::Urs, Category::Phishing][pick % 2];
                self.fixture.done(&staff(), open_case(new_case(category, &[NAME], Some(chosen))));
                self.cases += 1;
                self.wants.insert(Party::Case(self.cases), [kind].into());
            }
        }
    }

    /// Checks that the statuses and the zone show the union of what everybody wants.
    fn assert_union(&mut self, client_hold: bool) {
        let wanted = |kind| self.wants.values().any(|wants| wants.contains(&kind));
        let holds = wanted(MeasureKind::Hold);
        let redirects = wanted(MeasureKind::Redirect);
        let locks = redirects || wanted(MeasureKind::Lock);
        let shown: BTreeSet<String> =
            causes(&self.fixture, NAME).iter().filter_map(|it| Some(it.split_once(' ')?.0.into())).collect();
        let expected = LOCK.into_iter().filter(|_| locks).chain(holds.then_some("serverHold"));
        assert_eq!(shown, expected.map(str::to_owned).collect::<BTreeSet<_>>());
        assert_eq!(self.fixture.stored_domain(NAME).statuses.iter().any(|it| it.as_str() == LOCK[2]), locks);

        publish(&self.fixture, &mut self.follower);
        let zone = published(&self.fixture.view(), &name("test"));
        let is_delegated = !holds && (redirects || !client_hold);
        let records = zone.get(&name(NAME)).map(|records| records.ds.clone());
        assert_eq!(records, is_delegated.then(|| vec![ds(if redirects { 99 } else { 7 })]));
        assert_eq!(zone.contains_key(&name("ns.a.test")), is_delegated && !redirects, "glue");
    }

    fn snapshot(&mut self) -> impl PartialEq + std::fmt::Debug + use<> {
        publish(&self.fixture, &mut self.follower);
        let view = self.fixture.view();
        let links: Vec<_> = view.keys(&DOMAIN_HOST, ..).map(Result::unwrap).collect();
        let rows = view.range(&RESTRICTION, ..).count()
            + view.range(&REGISTRY_LOCK, ..).count()
            + view.range(&STAFF_STATUSES, ..).count();
        let keys = view.keys(&RESTRICTION_COVER, ..).count() + view.keys(&DOMAIN_CASE_QUEUE, ..).count();
        // a domain keeps the number of a verification case that is over
        let domain = registry::domain::Domain {
            verification: None,
            ..without_dates(self.fixture.stored_domain(NAME))
        };
        (domain, published(&view, &name("test")), links, rows + keys)
    }
}

fn staff() -> Actor {
    operator().with_reason("a test")
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn ending_everything_in_any_order_leaves_no_trace(
        client_hold: bool,
        steps in vec((0..10u8, 0..32usize), 1..25),
        order in vec(0..32usize, 30),
    ) {
        let mut world = World::new(client_hold);
        let before = world.snapshot();
        for (what, pick) in steps {
            world.step(what, pick);
            world.assert_union(client_hold);
        }
        for pick in order {
            let Some(party) = world.wants.keys().nth(pick % world.wants.len().max(1)).copied() else { break };
            world.toggle(party);
            world.assert_union(client_hold);
        }
        prop_assert_eq!(world.snapshot(), before);
    }
}
