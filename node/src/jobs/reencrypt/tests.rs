//! Tests passes with a registry in memory.

use super::{
    PassStats,
    scan::{BATCH, ReencryptGoal, ScanCursor, scan},
};
use registry::{
    Actor, Command, Outcome, Standalone, SvTrid, SvTridGenerator, Timestamp,
    auth::{self, Role, TOTP_SECRET_LEN, TotpSecret, UserAdd},
    contact::{self, ContactCreate, ContactData, PostalInfo, PostalInfoType, PreparedContact},
    crypto::{
        keys::KeyFingerprint,
        password_hash,
        seal::{Keys, SECRET_LEN},
    },
    domain::{DomainCreate, NameServers, SecDns},
    engine::{
        feature_level::{self, LevelRaise},
        tables::{CONTACT, DOMAIN},
    },
    key_rotation::{AuthInfoUnset, KeyActivate, KeyPropose, KeyRetire, KeyRetired},
    registrar::{self, RegistrarCreate, RegistrarProfile},
    repository::{self, RepositoryCreate},
    tld::{DataModel, Policy, TldCreate},
    types::authinfo::NewAuthInfo,
    verification::RegistrantKind,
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

struct Fixture {
    standalone: Standalone,
    clock: Arc<AtomicI64>,
    svtrids: SvTridGenerator,
    keys: Keys,
}

impl Fixture {
    /// Bootstraps a registry with both TLDs and a registrar. Epoch 1 is in use, and the keys of both epochs are available.
    fn new() -> Fixture {
        let clock = Arc::new(AtomicI64::new(START));
        let read = clock.clone();
        let standalone = Standalone::memory(Arc::new(move || Timestamp(read.load(Ordering::Relaxed))));
        let keys = Keys::new(&BTreeMap::from([(1, [1; SECRET_LEN]), (2, [2; SECRET_LEN])]));
        keys.seal_with(1).unwrap();
        let fixture = Fixture { standalone, clock, svtrids: SvTridGenerator::new(1, 7), keys };
        fixture.run(Command::LevelRaise(LevelRaise { to: feature_level::NEWEST }));
        fixture.run(Command::RepositoryCreate(RepositoryCreate {
            name: "main".into(),
            roid_suffix: "TEST".into(),
            documentation_addresses: true,
            still_clock: false,
            is_dev: false,
        }));
        for (name, data) in [("test", DataModel::Maximum), ("example", DataModel::Minimum)] {
            let policy = Policy { data, ..Policy::default() };
            let name = name.into();
            let roid_suffix = "TEST".into();
            fixture.run(Command::TldCreate(Box::new(TldCreate { name, roid_suffix, policy })));
        }
        fixture.activate(1);
        let password =
            password_hash::seal(&fixture.keys, "main", "alpha", [1; 16], random::bytes(), "alpha-secret")
                .unwrap();
        let profile = RegistrarProfile { name: "Alpha".into(), ..RegistrarProfile::default() };
        let handle = "Alpha".into();
        let certificate = None;
        let allow_from = Vec::new();
        let sessions_max = 100;
        let create = RegistrarCreate { handle, profile, password, certificate, allow_from, sessions_max };
        fixture.run(Command::RegistrarCreate(Box::new(create)));
        let secret = TotpSecret::new([5; TOTP_SECRET_LEN]);
        let password =
            auth::seal_password(&fixture.keys, "main", "ada", [1; 16], random::bytes(), "ada-long-secret")
                .unwrap();
        let codes = auth::seal_totp_secret(&fixture.keys, "main", "ada", [6; 12], &secret).unwrap();
        fixture.run(Command::UserAdd(Box::new(UserAdd {
            name: "ada".into(),
            role: Role::Auditor,
            registrar: None,
            until: None,
            certificate: None,
            language: "en".into(),
            password: Some(password),
            totp_secret: Some(codes),
            is_program: false,
        })));
        fixture
    }

    fn svtrid(&self) -> SvTrid {
        self.svtrids.next()
    }

    fn run(&self, command: Command) {
        let description = format!("{command:?}");
        let outcome = self.standalone.run(command, Actor::operator("test"), self.svtrid()).unwrap();
        assert!(matches!(outcome, Outcome::Done(_)), "{description}: {outcome:?}");
    }

    fn activate(&self, epoch: u32) {
        let fingerprint = KeyFingerprint([u8::try_from(epoch).unwrap(); 8]);
        self.run(Command::KeyPropose(KeyPropose { epoch, fingerprint }));
        self.run(Command::KeyActivate(KeyActivate { epoch, fingerprint }));
    }

    fn authinfo(&self) -> NewAuthInfo {
        NewAuthInfo::for_import(&self.keys, random::bytes(), "2fooBAR-2fooBAR-2fooBAR").unwrap()
    }

    fn contact(&self, handle: &str) {
        let data = contact_data();
        let repository = repository::load(&self.view()).unwrap();
        let data = PreparedContact::new(&self.keys, &repository, handle, random::bytes(), &data).unwrap();
        let mut create = ContactCreate::new(handle.into(), data, self.authinfo());
        create.sponsor = Some("alpha".into());
        self.run(Command::ContactCreate(Box::new(create)));
    }

    fn domain(&self, name: &str) {
        self.run(Command::DomainCreate(Box::new(DomainCreate {
            name: name.into(),
            period: None,
            name_servers: NameServers::Objects(Vec::new()),
            registrant: None,
            contacts: Vec::new(),
            authinfo: self.authinfo(),
            secdns: SecDns::default(),
            sponsor: Some("alpha".into()),
            options: Default::default(),
        })));
    }

    fn view(&self) -> View {
        self.standalone.store().view()
    }

    /// Runs a complete pass. Returns how many objects it changed, and how many it could not decrypt.
    fn pass(&self, goal: &ReencryptGoal) -> PassStats {
        let mut stats = PassStats::default();
        let mut cursor = Some(ScanCursor::Contacts { after: None });
        while let Some(at) = cursor {
            let batch = scan(&self.view(), &self.keys, "main", goal, at).unwrap();
            assert!(batch.object_count() <= BATCH + 1);
            stats.changed += batch.object_count();
            stats.failures += batch.failures;
            let next = batch.next.clone();
            let (reseal, unset) = batch.into_commands(goal.current);
            reseal.into_iter().for_each(|reseal| self.run(Command::Reseal(Box::new(reseal))));
            for (epoch, (domains, contacts)) in unset {
                self.run(Command::AuthInfoUnset(Box::new(AuthInfoUnset { epoch, domains, contacts })));
            }
            cursor = next;
        }
        stats
    }
}

fn contact_data() -> ContactData {
    ContactData {
        postal: vec![PostalInfo {
            kind: PostalInfoType::Int,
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
        kind: RegistrantKind::default(),
        identity: None,
    }
}

#[test]
fn reencrypts_everything_in_batches_after_rotation() {
    let fixture = Fixture::new();
    for n in 0..BATCH + 20 {
        fixture.contact(&format!("c-{n}"));
    }
    assert_eq!(ReencryptGoal::from_view(&fixture.view()).unwrap(), None, "one epoch: nothing to do");
    fixture.activate(2);
    fixture.keys.seal_with(2).unwrap();
    let goal = ReencryptGoal::from_view(&fixture.view()).unwrap().unwrap();
    assert_eq!((goal.current, goal.expired.len()), (2, 0));
    assert_eq!(fixture.pass(&goal), PassStats { changed: BATCH + 22, failures: 0 });
    assert_eq!(fixture.pass(&goal), PassStats::default());
    let only_new = Keys::new(&BTreeMap::from([(2, [2; SECRET_LEN])]));
    let view = fixture.view();
    for item in view.range(&CONTACT, ..) {
        let (_, found) = item.unwrap();
        assert_eq!(contact::open(&only_new, "main", &found.handle, &found.sealed).unwrap(), contact_data());
    }
    let (_, alpha) = registrar::by_handle(&view, "alpha").unwrap().unwrap();
    assert!(password_hash::verify(&only_new, "main", "alpha", &alpha.password, "alpha-secret").unwrap());
    let code = TotpSecret::new([5; TOTP_SECRET_LEN]).code(Timestamp(START));
    let keys = only_new.for_repository("main");
    let ada =
        auth::verify_password(&view, keys, "ada", "ada-long-secret", Timestamp(START)).unwrap().unwrap();
    assert!(auth::verify_totp(keys, &ada, &code, Timestamp(START)).unwrap().is_some());
}

#[test]
fn removes_only_authinfo_of_expired_epoch() {
    let fixture = Fixture::new();
    fixture.contact("old-1");
    for n in 0..BATCH + 5 {
        fixture.domain(&format!("old-{n}.example"));
    }
    fixture.activate(2);
    fixture.keys.seal_with(2).unwrap();
    fixture.domain("new.example");
    fixture.run(Command::KeyRetire(KeyRetire { epoch: 1, at: Timestamp(START + 1000), is_immediate: false }));
    fixture.clock.store(START + 2000, Ordering::Relaxed);
    fixture.run(Command::Heartbeat);
    let goal = ReencryptGoal::from_view(&fixture.view()).unwrap().unwrap();
    assert_eq!(goal.expired, [1]);
    // One contact and the secrets of a registrar and a user are encrypted again. The contact's authInfo and that of
    // the domains are removed.
    assert_eq!(fixture.pass(&goal), PassStats { changed: 1 + 1 + 1 + 1 + BATCH + 5, failures: 0 });
    assert_eq!(fixture.pass(&goal), PassStats::default());
    let left: Vec<_> = fixture
        .view()
        .range(&DOMAIN, ..)
        .map(Result::unwrap)
        .filter(|(_, domain)| domain.authinfo.is_some())
        .map(|(name, _)| name.to_string())
        .collect();
    assert_eq!(left, ["new.example"]);
    fixture.run(Command::KeyRetired(KeyRetired { epoch: 1 }));
    assert_eq!(ReencryptGoal::from_view(&fixture.view()).unwrap(), None);
}

#[test]
fn counts_and_skips_undecryptable_records() {
    let fixture = Fixture::new();
    fixture.contact("lost-1");
    fixture.activate(2);
    let without = Keys::new(&BTreeMap::from([(2, [2; SECRET_LEN])]));
    let goal = ReencryptGoal::from_view(&fixture.view()).unwrap().unwrap();
    let batch = scan(&fixture.view(), &without, "main", &goal, ScanCursor::Contacts { after: None }).unwrap();
    assert_eq!((batch.object_count(), batch.failures), (0, 1));
}
