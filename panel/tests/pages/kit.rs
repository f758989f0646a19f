//! The panel over a registry in memory: three zones, one of which verifies holders, the registrars alpha and beta with a name, a host and a contact each, and
//! a person of every role who is logged in.

use admin::wire::{BackupStatus, BackupView, DrillKind, DrillReport, Instant, Moment};
use axum::{Router, body::to_bytes, http::Request};
use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use hyper::service::Service;
use hyper_util::service::TowerToHyperService;
use panel::{Cluster, Election, Health, Later, Member, Memory, Site};
use registry::{
    Actor, Backend, Freshness, Outcome, Solo, SvTrid, SvTrids, Timestamp, Unavailable, Verb,
    authinfo::{NewAuthInfo, Strength},
    contact::{ContactCreate, ContactData, ContactRole, Postal, PostalKind, Prepared},
    domain::{DomainCreate, NameServers, SecDns},
    host::HostCreate,
    level::{self, LevelRaise},
    money::{AccountSet, Book, Currency, Money, Rates, Seller, SellerSet, VatAt, closings},
    password,
    person::{self, PersonAdd, Role, SessionBegin},
    registrar::{PostalAddress, Profile, RegistrarCreate, SESSIONS_DEFAULT},
    repository::{self, RepositoryFound},
    seal::{Keys, SECRET},
    time::Month,
    tld::{self, Amounts, DataModel, Level, Meanwhile, Policy, PolicySet, TldCreate},
    verification::Claim,
    verification::HolderKind,
    view::Kept,
};
use std::{
    collections::BTreeMap,
    sync::{
        Arc, Mutex, OnceLock,
        atomic::{AtomicI64, Ordering},
    },
};
use storage::View;

pub const START: Timestamp = Timestamp(1_767_225_600_000);
pub const REPOSITORY: &str = "main";
/// The secret of the outside service that verifies holders.
pub const SERVICE: &str = "secret of the service";
/// The sealing key.
pub const KEY: [u8; SECRET] = [7; SECRET];
/// Every registrar has an invoice of the month before.
const MONTH_MS: i64 = 32 * 86_400_000;

pub struct Kit {
    pub solo: Solo,
    app: TowerToHyperService<Router>,
    trids: Arc<SvTrids>,
    pub keys: Arc<Keys>,
    clock: Arc<AtomicI64>,
    stale: Arc<OnceLock<View>>,
}

/// The state of a node that can fall behind.
struct Replica {
    solo: Solo,
    stale: Arc<OnceLock<View>>,
}

impl panel::State for Replica {
    fn now(&self) -> Timestamp {
        Backend::now(&self.solo)
    }

    fn view(&self, freshness: Freshness) -> Later<'_, Result<View, Unavailable>> {
        match (freshness, self.stale.get()) {
            (Freshness::Local, Some(view)) => Box::pin(async { Ok(view.clone()) }),
            _ => panel::State::view(&self.solo, freshness),
        }
    }

    fn submit(&self, verb: Verb, by: Actor, svtrid: SvTrid) -> Later<'_, Result<Outcome, Unavailable>> {
        panel::State::submit(&self.solo, verb, by, svtrid)
    }
}

/// An answer as a test looks at it.
#[derive(Debug)]
pub struct Page {
    pub status: u16,
    pub to: String,
    pub headers: BTreeMap<String, String>,
    pub text: String,
}

/// A cluster of one node that keeps no commands. Its drills are over at once.
#[derive(Default)]
struct Alone {
    last: Mutex<Option<DrillReport>>,
}

impl Cluster for Alone {
    fn health(&self) -> Later<'_, Health> {
        let member = Member { id: 1, role: "voter".into(), is_reachable: true, ..Member::default() };
        let elections = vec![
            Election { at: START, leader: 1, term: 2 },
            Election { at: START.plus_ms(-5 * 3_600_000), leader: 3, term: 1 },
        ];
        let health = Health {
            cluster: "test".into(),
            node: 1,
            leader: Some(1),
            term: 2,
            members: vec![member],
            elections,
        };
        Box::pin(async { health })
    }

    fn move_leader(&self) -> Later<'_, Result<u64, String>> {
        Box::pin(async { Err("there is no other voter".into()) })
    }

    fn backups(&self) -> Later<'_, Result<BackupStatus, String>> {
        let last = BackupView {
            index: 7,
            time: Instant(START),
            digest: String::new(),
            octets: 5 << 20,
            keys: vec![1],
        };
        Box::pin(async { Ok(BackupStatus { last: Some(last), ..BackupStatus::default() }) })
    }

    fn jobs(&self) -> Later<'_, (Vec<admin::wire::JobView>, Vec<u64>)> {
        let job = admin::wire::JobView {
            node: 1,
            name: "mail".into(),
            overdue: true,
            last_success: Some(Instant(START.plus_ms(-3_600_000))),
            last_error: Some("<mx.example> is silent".into()),
            last_error_at: Some(Instant(START)),
            ..Default::default()
        };
        Box::pin(async { (vec![job], vec![2]) })
    }

    fn allows_drills(&self) -> bool {
        true
    }

    fn start_drill(&self, kind: DrillKind) -> Later<'_, Result<DrillReport, String>> {
        let moments = vec![Moment { what: "the fault begins".into(), at_ms: Some(1012) }];
        let report = DrillReport {
            kind,
            began: Some(Instant(START)),
            passed: true,
            moments,
            pace: vec![7, 0, 9],
            ..DrillReport::default()
        };
        *self.last.lock().unwrap() = Some(report.clone());
        Box::pin(async { Ok(report) })
    }

    fn last_drill(&self) -> Option<DrillReport> {
        self.last.lock().unwrap().clone()
    }

    fn activity(&self, _: activity::Query) -> Later<'_, (activity::Found, Vec<u64>)> {
        Box::pin(async { (activity::Found::default(), Vec::new()) })
    }
}

impl Kit {
    pub fn new() -> Kit {
        let clock = Arc::new(AtomicI64::new(START.0 - MONTH_MS));
        let read = clock.clone();
        let solo = Solo::memory(Arc::new(move || Timestamp(read.load(Ordering::Relaxed))));
        let keys = Arc::new(Keys::new(&BTreeMap::from([(1, KEY)])));
        let trids = Arc::new(SvTrids::new(1, 7));
        let stale = Arc::new(OnceLock::new());
        let site = Site {
            node: 1,
            state: Box::new(Replica { solo: solo.clone(), stale: stale.clone() }),
            cluster: Box::new(Alone::default()),
            keys: keys.clone(),
            svtrids: trids.clone(),
            kept: Kept::default(),
            memory: Memory::default(),
            service: Some(service()),
        };
        let app = TowerToHyperService::new(panel::app(Arc::new(site)));
        let kit = Kit { solo, app, trids, keys, clock, stale };
        kit.found();
        kit
    }

    /// From now on the node's own view stays as it is.
    pub fn fall_behind(&self) {
        self.stale.get_or_init(|| self.solo.store().view());
    }

    /// Lets time pass, and the registry notice it.
    pub fn pass(&self, ms: i64) {
        self.clock.fetch_add(ms, Ordering::Relaxed);
        self.run(&Actor::System, Verb::Beat);
    }

    pub fn run(&self, by: &Actor, verb: Verb) -> Outcome {
        self.solo.run(verb, by.clone(), self.trids.next()).unwrap()
    }

    pub fn done(&self, by: &Actor, verb: Verb) {
        let what = format!("{} {}", verb.name(), verb.object());
        let outcome = self.run(by, verb);
        assert!(matches!(outcome, Outcome::Done(_)), "{what}: {outcome:?}");
    }

    fn found(&self) {
        let operator = Actor::operator("test");
        let repository = RepositoryFound {
            name: REPOSITORY.into(),
            roid_suffix: "TEST".into(),
            documentation_addresses: true,
            still_clock: false,
        };
        self.done(&operator, Verb::LevelRaise(LevelRaise { to: level::NEWEST }));
        self.done(&operator, Verb::RepositoryFound(repository));
        let level = Level { level: "low".into(), from: 0, want: [Claim::Email].into(), names: Meanwhile::In };
        let zones =
            [("test", DataModel::Maximum), ("example", DataModel::Minimum), ("secure", DataModel::Maximum)];
        for (name, data) in zones {
            let verify = if name == "secure" { vec![level.clone()] } else { Vec::new() };
            let policy = Policy { data, verify, ..Policy::default() };
            let create = TldCreate { name: name.into(), roid_suffix: name.to_uppercase(), policy };
            self.done(&operator, Verb::TldCreate(Box::new(create)));
        }
        let seller = Seller {
            name: "Registry of .test".into(),
            address: address("Amsterdam"),
            vat_id: Some("NL001234567B01".into()),
            company_id: None,
            rates: vec![(Timestamp(0), 2100)],
            alone: Amounts::default(),
            invoice_day: 2,
            vat_at: VatAt::Invoice,
            payment_days: 14,
            currency: None,
        };
        self.done(&operator, Verb::SellerSet(Box::new(SellerSet { seller })));
        for handle in ["alpha", "beta"] {
            self.registrar(handle);
        }
        self.pass(MONTH_MS);
        let month = Month::of(Timestamp(START.0 - MONTH_MS));
        for closing in closings(&self.solo.store().view(), month, &Rates::new()).unwrap() {
            self.done(&operator, Verb::MonthClose(Box::new(closing)));
        }
        for handle in ["alpha", "beta"] {
            self.objects(handle);
        }
        for (number, role) in (10..).zip(Role::ALL) {
            for registrar in employers(role) {
                let name = person_of(role, registrar);
                self.done(&operator, add(&name, role, registrar));
                let person = person::by_name(&self.solo.store().view(), &name).unwrap().unwrap();
                let begin =
                    SessionBegin { person: name.clone(), token: person::token(&secret(&name)), code: number };
                self.done(&person.actor(""), Verb::SessionBegin(begin));
            }
        }
    }

    /// With an account that has one entry.
    fn registrar(&self, handle: &str) {
        let operator = Actor::operator("test");
        let sealed =
            password::seal(&self.keys, REPOSITORY, handle, ([1; 16], [2; 12]), "alpha-secret").unwrap();
        let profile = Profile {
            name: format!("Names of {handle}"),
            address: Some(address(&format!("Seat of {handle}"))),
            ..Profile::default()
        };
        let create = RegistrarCreate {
            handle: handle.into(),
            profile,
            password: sealed,
            certificate: None,
            allow_from: Vec::new(),
            sessions_max: SESSIONS_DEFAULT,
        };
        self.done(&operator, Verb::RegistrarCreate(Box::new(create)));
        let currency = Currency::parse("EUR").unwrap();
        let open = AccountSet { registrar: handle.into(), currency, limit: Some(1_000_000), warn: None };
        self.done(&operator, Verb::AccountSet(open));
        let money = Money { units: -123_450, currency };
        self.done(
            &operator.because("agreed"),
            Verb::Book(Book { registrar: handle.into(), money, of: None }),
        );
    }

    /// A name in each zone, a host and a contact, all of which carry the registrar's own marks.
    fn objects(&self, handle: &str) {
        let operator = Actor::operator("test");
        let sponsor = || Some(handle.to_owned());
        let data = person(handle);
        let contact = format!("{handle}-owner");
        let repository = repository::load(&self.solo.store().view()).unwrap();
        let data = Prepared::new(&self.keys, &repository, &contact, [3; 12], &data).unwrap();
        let mut create = ContactCreate::new(contact.clone(), data, unset());
        create.sponsor = sponsor();
        self.done(&operator, Verb::ContactCreate(Box::new(create)));
        self.done(&operator, domain(&format!("{handle}-name.test"), handle, Some(contact.clone())));
        self.done(&operator, domain(&format!("{handle}-asked.secure"), handle, Some(contact)));
        self.done(&operator, Kit::name(&format!("{handle}-dns.example"), handle));
        let host = HostCreate {
            name: format!("ns1.{handle}-dns.example"),
            addresses: vec![[192, 0, 2, 7].into()],
            sponsor: sponsor(),
        };
        self.done(&operator, Verb::HostCreate(Box::new(host)));
    }

    /// From now on each new holder in `test` has to prove these claims; alpha's owner gets a name there.
    pub fn ask_holders(&self, want: &[Claim]) {
        let operator = Actor::operator("test");
        let zone = registry::DomainName::parse("test").unwrap();
        let old = tld::by_name(&self.solo.store().view(), &zone).unwrap().unwrap();
        let want = want.iter().copied().collect();
        let level = Level { level: "high".into(), from: 0, want, names: Meanwhile::In };
        let policy = Policy { verify: vec![level], ..old.policy };
        let set = PolicySet { zone: "test".into(), revision: old.row, policy, complete: None };
        self.done(&operator, Verb::PolicySet(Box::new(set)));
        let create = DomainCreate {
            name: "alpha-asked.test".into(),
            period: None,
            name_servers: NameServers::default(),
            contacts: vec![(ContactRole::Admin, "alpha-owner".into())],
            registrant: Some("alpha-owner".into()),
            authinfo: unset(),
            secdns: SecDns::default(),
            sponsor: Some("alpha".into()),
        };
        self.done(&operator, Verb::DomainCreate(Box::new(create)));
    }

    /// Registers a name without contacts for a registrar.
    pub fn name(name: &str, sponsor: &str) -> Verb {
        domain(name, sponsor, None)
    }

    pub async fn get(&self, who: &str, path: &str) -> Page {
        self.ask(who, "GET", path, String::new(), &[("sec-fetch-site", "same-origin")]).await
    }

    pub async fn post(&self, who: &str, path: &str, fields: &[(&str, &str)]) -> Page {
        let fields = fields.iter().map(|(name, value)| format!("{name}={}", encoded(value)));
        let body = fields.collect::<Vec<_>>().join("&");
        self.ask(who, "POST", path, body, &[("sec-fetch-site", "same-origin")]).await
    }

    /// `who`: a person's name; empty: nobody is logged in.
    pub async fn ask(
        &self,
        who: &str,
        method: &str,
        path: &str,
        body: String,
        headers: &[(&str, &str)],
    ) -> Page {
        let mut request = Request::builder().method(method).uri(path).header("host", "panel.test");
        if !who.is_empty() {
            request = request.header("cookie", format!("__Host-s={}", URL_SAFE_NO_PAD.encode(secret(who))));
        }
        if method == "POST" {
            request = request.header("content-type", "application/x-www-form-urlencoded");
        }
        for (name, value) in headers {
            request = request.header(*name, *value);
        }
        let response = self.app.call(request.body(body).unwrap()).await.unwrap();
        let (parts, body) = response.into_parts();
        let text = String::from_utf8(to_bytes(body, usize::MAX).await.unwrap().to_vec()).unwrap();
        let headers = parts
            .headers
            .iter()
            .map(|(name, value)| (name.as_str().to_owned(), value.to_str().unwrap_or_default().to_owned()));
        let headers: BTreeMap<_, _> = headers.collect();
        let to = headers.get("location").cloned().unwrap_or_default();
        Page { status: parts.status.as_u16(), to, headers, text }
    }

    /// The last entry: whoever changes something moves it.
    pub fn index(&self) -> u64 {
        use storage::Read;
        self.solo.store().view().header().index
    }

    pub fn now(&self) -> Timestamp {
        Backend::now(&self.solo)
    }
}

pub fn service() -> mail::Service {
    let secret =
        std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("service-{}", std::process::id()));
    std::fs::write(&secret, SERVICE).unwrap();
    mail::Service {
        url: "http://127.0.0.1:9/".into(),
        secret,
        answer: "https://panel.test/service/answer".into(),
    }
}

fn domain(name: &str, sponsor: &str, owner: Option<String>) -> Verb {
    Verb::DomainCreate(Box::new(DomainCreate {
        name: name.into(),
        period: None,
        name_servers: NameServers::default(),
        contacts: owner.iter().map(|owner| (ContactRole::Admin, owner.clone())).collect(),
        registrant: owner,
        authinfo: unset(),
        secdns: SecDns::default(),
        sponsor: Some(sponsor.into()),
    }))
}

/// For whom a role works.
pub fn employers(role: Role) -> Vec<Option<&'static str>> {
    if role.is_staff() { vec![None] } else { vec![Some("alpha"), Some("beta")] }
}

pub fn person_of(role: Role, registrar: Option<&str>) -> String {
    registrar.map_or_else(|| role.word().to_owned(), |registrar| format!("{registrar}-{}", role.word()))
}

fn secret(name: &str) -> [u8; 32] {
    person::token(name.as_bytes())
}

pub fn add(name: &str, role: Role, registrar: Option<&str>) -> Verb {
    Verb::PersonAdd(Box::new(PersonAdd {
        name: name.into(),
        role,
        registrar: registrar.map(str::to_owned),
        until: None,
        certificate: None,
        language: "en".into(),
        password: None,
        code_secret: None,
    }))
}

pub fn unset() -> NewAuthInfo {
    NewAuthInfo { strength: Strength::Empty, stored: None }
}

fn address(city: &str) -> PostalAddress {
    PostalAddress {
        street: vec!["1 Quay".into()],
        city: city.into(),
        state: None,
        postal_code: Some("1011 AB".into()),
        country: "NL".into(),
    }
}

fn person(mark: &str) -> ContactData {
    ContactData {
        postal: vec![Postal {
            kind: PostalKind::Int,
            name: format!("Person of {mark}"),
            org: None,
            street: vec![format!("1 {mark} Street")],
            city: format!("City of {mark}"),
            state: None,
            postal_code: None,
            country: "NL".into(),
        }],
        voice: None,
        fax: None,
        email: format!("person@{mark}.test"),
        disclose: None,
        kind: HolderKind::default(),
    }
}

fn encoded(text: &str) -> String {
    text.bytes()
        .map(
            |octet| {
                if octet.is_ascii_alphanumeric() { char::from(octet).into() } else { format!("%{octet:02X}") }
            },
        )
        .collect()
}

/// The value of a hidden field.
pub fn hidden(page: &Page, name: &str) -> String {
    let begin = format!("name=\"{name}\" value=\"");
    let at =
        page.text.find(&begin).unwrap_or_else(|| panic!("no field {name} in {}", page.text)) + begin.len();
    page.text[at..].split('"').next().unwrap_or_default().to_owned()
}
