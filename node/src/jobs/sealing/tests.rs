//! Tests passes with a registry in memory.

use super::{
    Tally,
    look::{BATCH, Goal, Place, look},
};
use crate::random::random;
use registry::{
    Actor, Outcome, Solo, SvTrid, SvTrids, Timestamp, Verb,
    authinfo::NewAuthInfo,
    contact::{self, ContactCreate, ContactData, Postal, PostalKind, Prepared},
    domain::{DomainCreate, NameServers, SecDns},
    keys::{AuthInfoUnset, Fingerprint, KeyActivate, KeyPropose, KeyRetire, KeyRetired},
    password,
    person::{self, CODE_SECRET, CodeSecret, PersonAdd, Proof, Role},
    registrar::{self, Profile, RegistrarCreate},
    repository::{self, RepositoryFound},
    seal::{Keys, SECRET},
    tables::{CONTACT, DOMAIN},
    tld::{DataModel, Policy, TldCreate},
    verification::HolderKind,
};
use std::{
    collections::BTreeMap,
    sync::{
        Arc,
        atomic::{AtomicI64, Ordering},
    },
};
use storage::{Read, View};

const START: i64 = 1_800_000_000_000;

struct Lab {
    solo: Solo,
    clock: Arc<AtomicI64>,
    trids: SvTrids,
    keys: Keys,
}

impl Lab {
    /// Founds a registry with both zones and a registrar. Epoch 1 is in use, and the keys of both epochs are available.
    fn new() -> Lab {
        let clock = Arc::new(AtomicI64::new(START));
        let read = clock.clone();
        let solo = Solo::memory(Arc::new(move || Timestamp(read.load(Ordering::Relaxed))));
        let keys = Keys::new(&BTreeMap::from([(1, [1; SECRET]), (2, [2; SECRET])]));
        keys.seal_with(1).unwrap();
        let lab = Lab { solo, clock, trids: SvTrids::new(1, 7), keys };
        lab.run(Verb::RepositoryFound(RepositoryFound {
            name: "main".into(),
            roid_suffix: "TEST".into(),
            documentation_addresses: true,
            still_clock: false,
        }));
        for (name, data) in [("test", DataModel::Maximum), ("example", DataModel::Minimum)] {
            let policy = Policy { data, ..Policy::default() };
            let (name, roid_suffix) = (name.into(), "TEST".into());
            lab.run(Verb::TldCreate(Box::new(TldCreate { name, roid_suffix, policy })));
        }
        lab.activate(1);
        let password =
            password::seal(&lab.keys, "main", "alpha", ([1; 16], random()), "alpha-secret").unwrap();
        let profile = Profile { name: "Alpha".into(), ..Profile::default() };
        let (handle, certificate, allow_from, sessions_max) = ("Alpha".into(), None, Vec::new(), 100);
        let create = RegistrarCreate { handle, profile, password, certificate, allow_from, sessions_max };
        lab.run(Verb::RegistrarCreate(Box::new(create)));
        let (random, secret) = (([1; 16], random()), CodeSecret::new([5; CODE_SECRET]));
        let password = person::seal_password(&lab.keys, "main", "ada", random, "ada-long-secret").unwrap();
        let codes = person::seal_code_secret(&lab.keys, "main", "ada", [6; 12], &secret).unwrap();
        lab.run(Verb::PersonAdd(Box::new(PersonAdd {
            name: "ada".into(),
            role: Role::Auditor,
            registrar: None,
            until: None,
            certificate: None,
            language: "en".into(),
            password: Some(password),
            code_secret: Some(codes),
        })));
        lab
    }

    fn trid(&self) -> SvTrid {
        self.trids.next()
    }

    fn run(&self, verb: Verb) {
        let description = format!("{verb:?}");
        let outcome = self.solo.run(verb, Actor::operator("test"), self.trid()).unwrap();
        assert!(matches!(outcome, Outcome::Done(_)), "{description}: {outcome:?}");
    }

    fn activate(&self, epoch: u32) {
        let fingerprint = Fingerprint([u8::try_from(epoch).unwrap(); 8]);
        self.run(Verb::KeyPropose(KeyPropose { epoch, fingerprint }));
        self.run(Verb::KeyActivate(KeyActivate { epoch, fingerprint }));
    }

    fn authinfo(&self) -> NewAuthInfo {
        NewAuthInfo::make(&self.keys, random(), "2fooBAR-2fooBAR-2fooBAR").unwrap()
    }

    fn contact(&self, handle: &str) {
        let data = person();
        let repository = repository::load(&self.view()).unwrap();
        let data = Prepared::new(&self.keys, &repository, handle, random(), &data).unwrap();
        let mut create = ContactCreate::new(handle.into(), data, self.authinfo());
        create.sponsor = Some("alpha".into());
        self.run(Verb::ContactCreate(Box::new(create)));
    }

    fn domain(&self, name: &str) {
        self.run(Verb::DomainCreate(Box::new(DomainCreate {
            name: name.into(),
            period: None,
            name_servers: NameServers::Objects(Vec::new()),
            registrant: None,
            contacts: Vec::new(),
            authinfo: self.authinfo(),
            secdns: SecDns::default(),
            sponsor: Some("alpha".into()),
        })));
    }

    fn view(&self) -> View {
        self.solo.store().view()
    }

    /// Runs a complete pass. Returns how many objects it changed, and how many it could not decrypt.
    fn pass(&self, goal: &Goal) -> Tally {
        let mut tally = Tally::default();
        let mut place = Some(Place::Contacts { after: None });
        while let Some(at) = place {
            let batch = look(&self.view(), (&self.keys, "main"), goal, at).unwrap();
            assert!(batch.objects() <= BATCH + 1);
            tally.changed += batch.objects();
            tally.stuck += batch.stuck;
            let next = batch.next.clone();
            let (reseal, unset) = batch.parts(goal.current);
            reseal.into_iter().for_each(|reseal| self.run(Verb::Reseal(Box::new(reseal))));
            for (epoch, (domains, contacts)) in unset {
                self.run(Verb::AuthInfoUnset(Box::new(AuthInfoUnset { epoch, domains, contacts })));
            }
            place = next;
        }
        tally
    }
}

fn person() -> ContactData {
    ContactData {
        postal: vec![Postal {
            kind: PostalKind::Int,
            name: "Jane Doe".into(),
            org: None,
            street: Vec::new(),
            city: "Malmoe".into(),
            state: None,
            postal_code: None,
            country: "SE".into(),
        }],
        voice: None,
        fax: None,
        email: "jane@example.com".into(),
        disclose: None,
        kind: HolderKind::default(),
    }
}

#[test]
fn after_a_rotation_everything_is_sealed_anew_in_batches() {
    let lab = Lab::new();
    for n in 0..BATCH + 20 {
        lab.contact(&format!("c-{n}"));
    }
    assert_eq!(Goal::of(&lab.view()).unwrap(), None, "one epoch: nothing to do");
    lab.activate(2);
    lab.keys.seal_with(2).unwrap();
    let goal = Goal::of(&lab.view()).unwrap().unwrap();
    assert_eq!((goal.current, goal.over.len()), (2, 0));
    assert_eq!(lab.pass(&goal), Tally { changed: BATCH + 22, stuck: 0 });
    assert_eq!(lab.pass(&goal), Tally::default());
    let only_new = Keys::new(&BTreeMap::from([(2, [2; SECRET])]));
    let view = lab.view();
    for item in view.range(&CONTACT, ..) {
        let (_, found) = item.unwrap();
        assert_eq!(contact::open(&only_new, "main", &found.handle, &found.sealed).unwrap(), person());
    }
    let (_, alpha) = registrar::by_handle(&view, "alpha").unwrap().unwrap();
    assert!(password::verify(&only_new, "main", "alpha", &alpha.password, "alpha-secret").unwrap());
    let code = CodeSecret::new([5; CODE_SECRET]).code(Timestamp(START));
    let proof = Proof { name: "ada", password: "ada-long-secret", code: &code, entered: Timestamp(START) };
    let proved = person::prove(&view, (&only_new, "main"), proof, Timestamp(START)).unwrap();
    assert_eq!(proved.map(|(person, _)| person.name), Some("ada".into()));
}

#[test]
fn at_the_end_of_an_epoch_its_authinfo_goes_everywhere_and_newer_stays() {
    let lab = Lab::new();
    lab.contact("old-1");
    for n in 0..BATCH + 5 {
        lab.domain(&format!("old-{n}.example"));
    }
    lab.activate(2);
    lab.keys.seal_with(2).unwrap();
    lab.domain("new.example");
    lab.run(Verb::KeyRetire(KeyRetire { epoch: 1, at: Timestamp(START + 1000) }));
    lab.clock.store(START + 2000, Ordering::Relaxed);
    lab.run(Verb::Beat);
    let goal = Goal::of(&lab.view()).unwrap().unwrap();
    assert_eq!(goal.over, [1]);
    // One contact and the secrets of a registrar and a person are encrypted again. The contact's authInfo and that of
    // the domains are removed.
    assert_eq!(lab.pass(&goal), Tally { changed: 1 + 1 + 1 + 1 + BATCH + 5, stuck: 0 });
    assert_eq!(lab.pass(&goal), Tally::default());
    let left: Vec<_> = lab
        .view()
        .range(&DOMAIN, ..)
        .map(Result::unwrap)
        .filter(|(_, domain)| domain.authinfo.is_some())
        .map(|(name, _)| name.to_string())
        .collect();
    assert_eq!(left, ["new.example"]);
    lab.run(Verb::KeyRetired(KeyRetired { epoch: 1 }));
    assert_eq!(Goal::of(&lab.view()).unwrap(), None);
}

#[test]
fn what_does_not_open_is_counted_and_left() {
    let lab = Lab::new();
    lab.contact("lost-1");
    lab.activate(2);
    let without = Keys::new(&BTreeMap::from([(2, [2; SECRET])]));
    let goal = Goal::of(&lab.view()).unwrap().unwrap();
    let batch = look(&lab.view(), (&without, "main"), &goal, Place::Contacts { after: None }).unwrap();
    assert_eq!((batch.objects(), batch.stuck), (0, 1));
}
