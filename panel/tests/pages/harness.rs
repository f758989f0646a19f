//! The panel over a registry in memory: three TLDs, one of which verifies registrants, the registrars alpha and beta
//! with a domain, a host and a contact each, and a logged-in user of every role.

use crate::replica::{ReadFaults, Replica};
use axum::{Router, body::to_bytes, http::Request};
use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use command_log::{CommandPage, CommandSearch};
use fake_node::{FakeNode, LogSearcher};
use hyper::service::Service;
use hyper_util::service::TowerToHyperService;
use operations::{
    cluster::{BackupStatus, BackupView, ClusterStatus, JobView},
    node_control::{ClusterLoad, ElectionRecord},
    shared_services::Services,
    values::DateTime,
};
use panel::{PanelContext, PanelMemory};
use parking_lot::Mutex;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use registry::{
    Actor, Backend, Command, ContactId, DomainName, Outcome, RegistrarId, Standalone, SvTrid,
    SvTridGenerator, Timestamp,
    auth::{self, Role, SessionBegin, User, UserAdd},
    billing::{
        AccountSet, Currency, ExchangeRates, ManualEntry, Money, Seller, SellerSet, VatAt, prepare_month_end,
    },
    contact::{
        Contact, ContactCreate, ContactData, ContactRole, PostalInfo, PostalInfoType, PreparedContact,
    },
    crypto::{
        password_hash,
        seal::{Keys, SECRET_LEN},
    },
    domain::{Domain, DomainCreate, NameServers, SecDns},
    engine::feature_level::{self, LevelRaise},
    host::HostCreate,
    registrar::{PostalAddress, Registrar, RegistrarCreate, RegistrarProfile, SESSIONS_DEFAULT, anywhere},
    repository::{self, RepositoryCreate},
    tld::{self, Amounts, DataModel, PendingState, Policy, PolicySet, Tld, TldCreate, VerificationLevel},
    types::{
        authinfo::{AuthInfoStrength, NewAuthInfo},
        time::Month,
    },
    verification::{Claim, RegistrantKind},
    view::ViewCache,
};
use std::{
    collections::BTreeMap,
    net::IpAddr,
    sync::{
        Arc, OnceLock,
        atomic::{AtomicBool, AtomicI64, Ordering},
    },
};
use storage::View;

pub const START: Timestamp = Timestamp(1_767_225_600_000);
pub const REPOSITORY: &str = "main";
/// The secret of the verification provider.
pub const PROVIDER_SECRET: &str = "secret of the service";
/// The hash of the registrars' password, `alpha-secret`. Computing it would take longer than all the rest of a harness.
const PASSWORD_HASH: &str =
    "$argon2id$v=19$m=19456,t=2,p=1$AQEBAQEBAQEBAQEBAQEBAQ$3KfdYh/5+MW+CK144ki2uTT1AilkUaEzWCG04MFFrt4";
/// The sealing key.
pub const KEY: [u8; SECRET_LEN] = [7; SECRET_LEN];
/// Every registrar has an invoice of the month before.
const MONTH_MS: i64 = 32 * 86_400_000;

pub struct Harness {
    pub backend: Standalone,
    pub services: Arc<Services>,
    app: TowerToHyperService<Router>,
    trids: Arc<SvTridGenerator>,
    pub keys: Arc<Keys>,
    /// The address from which requests come.
    pub peer: IpAddr,
    pub clock: Arc<AtomicI64>,
    stale: Arc<OnceLock<View>>,
    responses_left: Arc<AtomicI64>,
    overtaking: Arc<Mutex<Option<(Command, SvTrid)>>>,
    pub is_clock_wrong: Arc<AtomicBool>,
    pub read_faults: Arc<ReadFaults>,
}

#[derive(Debug)]
pub struct TestResponse {
    pub status: u16,
    pub location: String,
    pub headers: BTreeMap<String, String>,
    pub text: String,
}

/// A cluster of one node that keeps no commands. Its drills are over at once.
fn single_node() -> FakeNode {
    let last =
        BackupView { index: 7, time: DateTime(START), digest: String::new(), octets: 5 << 20, keys: vec![1] };
    let job = JobView {
        node: 1,
        name: "mail".into(),
        overdue: true,
        last_success: Some(DateTime(START.plus_ms(-3_600_000))),
        last_error: Some("<mx.example> is silent".into()),
        last_error_at: Some(DateTime(START)),
        ..Default::default()
    };

    FakeNode {
        status: Some(fake_node::cluster_status("test", 2, vec![fake_node::voter(1)])),
        elections: vec![
            ElectionRecord { at: START, leader: 1, term: 2 },
            ElectionRecord { at: START.plus_ms(-5 * 3_600_000), leader: 3, term: 1 },
        ],
        backup: Some(BackupStatus { last: Some(last), ..BackupStatus::default() }),
        jobs: vec![JobView { node: 1, name: "scrub".into(), ..Default::default() }, job],
        silent_nodes: vec![2],
        allows_drills: true,
        drill_time: Some(START),
        ..FakeNode::default()
    }
}

/// What differs between the harnesses.
#[derive(Clone, Copy, Default)]
struct Options<'a> {
    old_domains: &'a [&'a str],
    cluster: Option<&'a ClusterStatus>,
    command_log: Option<&'a LogSearcher>,
    has_resolver: bool,
    has_mail_server: bool,
    load: Option<&'a ClusterLoad>,
    is_sandbox: bool,
    is_empty: bool,
    is_upgrading: bool,
    taxes_payments: bool,
    expected_findings: &'a [(operations::doctor::FindingStatus, operations::doctor::FindingText)],
}

impl Harness {
    pub fn new() -> Harness {
        Harness::with_memory(PanelMemory::default())
    }

    pub fn with_memory(memory: PanelMemory) -> Harness {
        Harness::build(memory, Options::default())
    }

    pub fn expecting(
        expected_findings: &[(operations::doctor::FindingStatus, operations::doctor::FindingText)],
    ) -> Harness {
        Harness::build(PanelMemory::default(), Options { expected_findings, ..Options::default() })
    }

    /// With domains of alpha whose grace periods are over.
    pub fn with_old_domains(names: &[&str]) -> Harness {
        Harness::build(PanelMemory::default(), Options { old_domains: names, ..Options::default() })
    }

    pub fn with_cluster(status: &ClusterStatus) -> Harness {
        Harness::build(PanelMemory::default(), Options { cluster: Some(status), ..Options::default() })
    }

    pub fn with_load(load: &ClusterLoad) -> Harness {
        Harness::build(PanelMemory::default(), Options { load: Some(load), ..Options::default() })
    }

    pub fn with_command_log(
        search: impl Fn(&CommandSearch) -> CommandPage + Send + Sync + 'static,
    ) -> Harness {
        let searcher: LogSearcher = Arc::new(search);
        Harness::build(PanelMemory::default(), Options { command_log: Some(&searcher), ..Options::default() })
    }

    pub fn with_resolver() -> Harness {
        Harness::build(PanelMemory::default(), Options { has_resolver: true, ..Options::default() })
    }

    pub fn with_mail_server() -> Harness {
        Harness::build(PanelMemory::default(), Options { has_mail_server: true, ..Options::default() })
    }

    /// Without TLDs and registrars. Its only user is `administrator`.
    pub fn empty() -> Harness {
        Harness::build(PanelMemory::default(), Options { is_empty: true, ..Options::default() })
    }

    /// At the level of the last release.
    pub fn upgrading() -> Harness {
        Harness::build(PanelMemory::default(), Options { is_upgrading: true, ..Options::default() })
    }

    /// Tax has been due with each payment since last month.
    pub fn taxing_payments() -> Harness {
        Harness::build(PanelMemory::default(), Options { taxes_payments: true, ..Options::default() })
    }

    pub fn sandbox() -> Harness {
        Harness::build(PanelMemory::default(), Options { is_sandbox: true, ..Options::default() })
    }

    fn build(memory: PanelMemory, options: Options<'_>) -> Harness {
        let mut node = FakeNode {
            has_resolver: options.has_resolver,
            mail_server: options.has_mail_server.then(|| "mx.example".to_owned()),
            load: options.load.cloned().unwrap_or_default(),
            ..single_node()
        };
        node.status = options.cluster.cloned().or(node.status);
        node.command_log = options.command_log.cloned();
        let clock = Arc::new(AtomicI64::new(START.0 - MONTH_MS));
        let read = clock.clone();
        let backend = Standalone::memory(Arc::new(move || Timestamp(read.load(Ordering::Relaxed))));
        let keys = Arc::new(Keys::new(&BTreeMap::from([(1, KEY)])));
        let trids = Arc::new(SvTridGenerator::new(1, 7));
        let stale = Arc::new(OnceLock::new());
        let overtaking = Arc::new(Mutex::new(None));
        let responses_left = Arc::new(AtomicI64::new(i64::MAX));
        let is_clock_wrong = Arc::new(AtomicBool::new(false));
        let read_faults = Arc::new(ReadFaults::default());
        let replica = Replica {
            backend: backend.clone(),
            stale: stale.clone(),
            responses_left: responses_left.clone(),
            overtaking: overtaking.clone(),
            is_clock_wrong: is_clock_wrong.clone(),
            read_faults: read_faults.clone(),
        };
        let mut services =
            Services::new(replica, Arc::new(node), keys.clone(), REPOSITORY.into(), trids.clone());
        // Each registrar has one thread, on any machine.
        services.scheduler = net::FairScheduler::new(2);
        services.expected_findings = options.expected_findings.to_vec();
        let services = Arc::new(services);
        panel::install_manual(crate::help::MANUAL);
        let app = app(services.clone(), memory);
        let harness = Harness {
            backend,
            services,
            app,
            trids,
            keys,
            peer: [127, 0, 0, 1].into(),
            clock,
            stale,
            responses_left,
            overtaking,
            is_clock_wrong,
            read_faults,
        };
        let level = if options.is_upgrading { feature_level::OLDEST_SERVED } else { feature_level::NEWEST };
        harness.operate(Command::LevelRaise(LevelRaise { to: level }));
        harness.create_repository(options.is_sandbox);
        if options.is_empty {
            harness.advance(MONTH_MS);
            harness.operate(add_user("administrator", Role::Administrator, None));
            harness.log_in("administrator", 10);
        } else {
            harness.bootstrap(options);
        }
        harness
    }

    /// The panel forgets all that it has in memory, so it is like that of another node.
    pub fn restart_panel(&mut self) {
        self.restart_panel_with(PanelMemory::default());
    }

    pub fn restart_panel_with(&mut self, memory: PanelMemory) {
        self.app = app(self.services.clone(), memory);
    }

    /// The next request reaches another node, with the same time. It reads `state`, so it races with all commands since.
    pub fn race_from(&mut self, state: View) {
        self.restart_panel();
        *self.read_faults.state_before.lock() = Some(state);
    }

    /// From now on the node's own view stays as it is.
    pub fn fall_behind(&self) {
        self.stale.get_or_init(|| self.view());
    }

    /// Puts a command into the log right before the panel's next one.
    pub fn overtake_next_command(&self, command: Command) {
        *self.overtaking.lock() = Some((command, self.trids.next()));
    }

    /// After so many commands, the panel's commands are still executed, but it doesn't learn their outcomes.
    pub fn lose_responses_after(&self, commands: i64) {
        self.responses_left.store(commands, Ordering::Relaxed);
    }

    /// Advances the clock, and lets the registry notice it.
    pub fn advance(&self, ms: i64) {
        self.clock.fetch_add(ms, Ordering::Relaxed);
        self.run(&Actor::System, Command::Heartbeat);
    }

    pub fn run(&self, by: &Actor, command: Command) -> Outcome {
        self.backend.run(command, by.clone(), self.trids.next()).unwrap()
    }

    pub fn run_ok(&self, by: &Actor, command: Command) {
        let what = format!("{} {}", command.name(), command.object());
        let outcome = self.run(by, command);
        assert!(matches!(outcome, Outcome::Done(_)), "{what}: {outcome:?}");
    }

    /// Runs a command that must succeed, as the operator `test`.
    pub fn operate(&self, command: Command) {
        self.run_ok(&Actor::operator("test"), command);
    }

    /// Its ROID suffix is its name in upper case.
    pub fn create_tld(&self, name: &str, policy: Policy) {
        let create = TldCreate { name: name.into(), roid_suffix: name.to_uppercase(), policy };
        self.operate(Command::TldCreate(Box::new(create)));
    }

    pub fn change_policy(&self, name: &str, change: impl FnOnce(Policy) -> Policy) {
        let old = self.tld(name);
        let set =
            PolicySet { tld: name.into(), revision: old.row, policy: change(old.policy), checked_at: None };
        self.operate(Command::PolicySet(Box::new(set)));
    }

    pub fn view(&self) -> View {
        self.backend.store().view()
    }

    pub fn tld(&self, name: &str) -> Tld {
        tld::by_name(&self.view(), &DomainName::parse(name).unwrap()).unwrap().expect(name)
    }

    pub fn find_domain(&self, name: &str) -> Option<Domain> {
        registry::domain::by_name(&self.view(), &DomainName::parse(name).unwrap()).unwrap()
    }

    pub fn domain(&self, name: &str) -> Domain {
        self.find_domain(name).expect(name)
    }

    pub fn contact(&self, handle: &str) -> (ContactId, Contact) {
        registry::contact::by_handle(&self.view(), handle).unwrap().expect(handle)
    }

    pub fn registrar(&self, handle: &str) -> (RegistrarId, Registrar) {
        registry::registrar::by_handle(&self.view(), handle).unwrap().expect(handle)
    }

    pub fn user(&self, name: &str) -> User {
        auth::user_by_name(&self.view(), name).unwrap().expect(name)
    }

    fn create_repository(&self, is_sandbox: bool) {
        let repository = RepositoryCreate {
            name: REPOSITORY.into(),
            roid_suffix: "TEST".into(),
            documentation_addresses: true,
            still_clock: true,
            is_dev: false,
        };
        if is_sandbox {
            let counterparty_password =
                password_hash::seal(&self.keys, REPOSITORY, "sandbox", [1; 16], [2; 12], "unknown").unwrap();
            let create = registry::sandbox::SandboxCreate { repository, counterparty_password };
            self.operate(Command::SandboxCreate(Box::new(create)));
        } else {
            self.operate(Command::RepositoryCreate(repository));
        }
    }

    fn bootstrap(&self, options: Options<'_>) {
        let level = VerificationLevel {
            level: "low".into(),
            from: 0,
            want: [Claim::Email].into(),
            names: PendingState::In,
        };
        let zones =
            [("test", DataModel::Maximum), ("example", DataModel::Minimum), ("secure", DataModel::Maximum)];
        for (name, data) in zones {
            let verify = if name == "secure" { vec![level.clone()] } else { Vec::new() };
            self.create_tld(name, Policy { data, verify, ..Policy::default() });
        }
        self.set_seller();
        if options.taxes_payments {
            let seller = registry::view::seller(&self.view()).unwrap().unwrap();
            let seller = Seller { vat_at: VatAt::Payment, ..seller };
            self.operate(Command::SellerSet(Box::new(SellerSet { seller })));
        }
        for handle in ["alpha", "beta"] {
            self.add_registrar(handle);
            let money = Money { units: -123_450, currency: Currency::parse("EUR").unwrap() };
            let entry = ManualEntry { registrar: handle.into(), money, corrects: None, invoice: None };
            self.run_ok(&Actor::operator("test").with_reason("agreed"), Command::ManualEntry(entry));
        }
        for name in options.old_domains {
            self.operate(Harness::create_domain(name, "alpha"));
        }
        self.advance(MONTH_MS);
        let month = Month::of(Timestamp(START.0 - MONTH_MS));
        for closing in prepare_month_end(&self.view(), month, &ExchangeRates::new()).unwrap() {
            self.operate(Command::MonthClose(Box::new(closing)));
        }
        for handle in ["alpha", "beta"] {
            self.add_objects(handle);
        }
        for (number, role) in (10..).zip(Role::ALL) {
            for registrar in employers(role) {
                let name = user_with_role(role, registrar);
                self.operate(add_user(&name, role, registrar));
                self.log_in(&name, number);
            }
        }
    }

    /// Keeps a user's session alive. A request does that too, but only in the background.
    pub fn touch_session(&self, name: &str) {
        let touch = auth::SessionTouch { user: name.into(), token: auth::token(&secret(name)) };
        self.run_ok(&self.user(name).actor(""), Command::SessionTouch(touch));
    }

    /// `code` must be greater than at the user's last login.
    pub fn log_in(&self, name: &str, code: u64) {
        let user = self.user(name);
        let begin = SessionBegin { user: name.into(), token: auth::token(&secret(name)), code };
        self.run_ok(&user.actor(""), Command::SessionBegin(begin));
    }

    /// It charges 21 % VAT.
    pub fn set_seller(&self) {
        let seller = Seller {
            name: "Registry of .test".into(),
            address: address("Amsterdam"),
            vat_id: Some("NL001234567B01".into()),
            company_id: None,
            rates: vec![(Timestamp(0), 2100)],
            approval_threshold: Amounts::default(),
            invoice_day: 2,
            vat_at: VatAt::Invoice,
            payment_days: 14,
            bank_accounts: Vec::new(),
            currency: None,
        };
        self.operate(Command::SellerSet(Box::new(SellerSet { seller })));
    }

    /// With an account in EUR.
    pub fn add_registrar(&self, handle: &str) {
        let operator = Actor::operator("test");
        let sealed =
            password_hash::seal_hash(&self.keys, REPOSITORY, handle, [2; 12], PASSWORD_HASH).unwrap();
        let profile = RegistrarProfile {
            name: format!("Names of {handle}"),
            address: Some(address(&format!("Seat of {handle}"))),
            ..RegistrarProfile::default()
        };
        let create = RegistrarCreate {
            handle: handle.into(),
            profile,
            password: sealed,
            certificate: None,
            allow_from: anywhere(&self.view()).unwrap(),
            sessions_max: SESSIONS_DEFAULT,
        };
        self.run_ok(&operator, Command::RegistrarCreate(Box::new(create)));
        let currency = Currency::parse("EUR").unwrap();
        let open = AccountSet { registrar: handle.into(), currency, limit: Some(1_000_000), warn: None };
        self.run_ok(&operator, Command::AccountSet(open));
    }

    /// Returns its ID. Its name and address have `mark` in them.
    pub fn add_contact(&self, mark: &str, sponsor: &str) -> String {
        let contact = format!("{mark}-owner");
        let repository = repository::load(&self.view()).unwrap();
        let data =
            PreparedContact::new(&self.keys, &repository, &contact, [3; 12], &contact_data(mark)).unwrap();
        let mut create = ContactCreate::new(contact.clone(), data, empty_authinfo());
        create.sponsor = Some(sponsor.to_owned());
        self.operate(Command::ContactCreate(Box::new(create)));
        contact
    }

    /// A domain in each TLD, a host and a contact, all named after the registrar.
    fn add_objects(&self, handle: &str) {
        let sponsor = || Some(handle.to_owned());
        let contact = self.add_contact(handle, handle);
        self.operate(domain(&format!("{handle}-name.test"), handle, Some(contact.clone())));
        self.operate(domain(&format!("{handle}-asked.secure"), handle, Some(contact)));
        self.operate(Harness::create_domain(&format!("{handle}-dns.example"), handle));
        let host = HostCreate {
            name: format!("ns1.{handle}-dns.example"),
            addresses: vec![[192, 0, 2, 7].into()],
            sponsor: sponsor(),
        };
        self.operate(Command::HostCreate(Box::new(host)));
    }

    /// From now on each new registrant in `test` has to prove these claims; alpha's contact gets a domain there.
    pub fn require_verification(&self, want: &[Claim]) {
        let want = want.iter().copied().collect();
        let level = VerificationLevel { level: "high".into(), from: 0, want, names: PendingState::In };
        self.change_policy("test", |old| Policy { verify: vec![level], ..old });
        self.operate(domain("alpha-asked.test", "alpha", Some("alpha-owner".into())));
    }

    /// Registers a name without contacts for a registrar.
    pub fn create_domain(name: &str, sponsor: &str) -> Command {
        domain(name, sponsor, None)
    }

    pub async fn get(&self, user_name: &str, path: &str) -> TestResponse {
        self.request(user_name, "GET", path, String::new(), &[("sec-fetch-site", "same-origin")]).await
    }

    pub async fn post(&self, user_name: &str, path: &str, fields: &[(&str, &str)]) -> TestResponse {
        let fields = fields
            .iter()
            .map(|(name, value)| format!("{name}={}", utf8_percent_encode(value, NON_ALPHANUMERIC)));
        let body = fields.collect::<Vec<_>>().join("&");
        self.request(user_name, "POST", path, body, &[("sec-fetch-site", "same-origin")]).await
    }

    /// `user_name` is empty if nobody is logged in.
    pub async fn request(
        &self,
        user_name: &str,
        method: &str,
        path: &str,
        body: String,
        headers: &[(&str, &str)],
    ) -> TestResponse {
        let mut request = Request::builder().method(method).uri(path).header("host", "panel.test");
        if !user_name.is_empty() {
            request =
                request.header("cookie", format!("__Host-s={}", URL_SAFE_NO_PAD.encode(secret(user_name))));
        }
        if method == "POST" && headers.iter().all(|(name, _)| *name != "content-type") {
            request = request.header("content-type", "application/x-www-form-urlencoded");
        }
        for (name, value) in headers {
            request = request.header(*name, *value);
        }
        let request = request.extension(panel::server::PeerAddress(self.peer));
        let response = self.app.call(request.body(body).unwrap()).await.unwrap();
        let (parts, body) = response.into_parts();
        let text = String::from_utf8_lossy(&to_bytes(body, usize::MAX).await.unwrap()).into_owned();
        let headers = parts
            .headers
            .iter()
            .map(|(name, value)| (name.as_str().to_owned(), value.to_str().unwrap_or_default().to_owned()));
        let headers: BTreeMap<_, _> = headers.collect();
        let to = headers.get("location").cloned().unwrap_or_default();
        TestResponse { status: parts.status.as_u16(), location: to, headers, text }
    }

    /// The last log index, which every change advances.
    pub fn index(&self) -> u64 {
        use storage::Read;
        self.view().header().index
    }

    pub fn now(&self) -> Timestamp {
        Backend::now(&self.backend)
    }
}

fn app(services: Arc<Services>, memory: PanelMemory) -> TowerToHyperService<Router> {
    let context = PanelContext {
        lookup_url: Some("https://lookup.test/".into()),
        node: 1,
        services,
        cache: ViewCache::default(),
        memory,
        provider: Some(provider()),
        stripe: None,
    };
    TowerToHyperService::new(panel::app(Arc::new(context)))
}

pub fn provider() -> mail::VerificationProvider {
    let secret =
        std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("service-{}", std::process::id()));
    std::fs::write(&secret, PROVIDER_SECRET).unwrap();
    mail::VerificationProvider {
        url: "http://127.0.0.1:9/".into(),
        secret,
        callback_url: "https://panel.test/service/answer".into(),
    }
}

pub fn domain(name: &str, sponsor: &str, owner: Option<String>) -> Command {
    Command::DomainCreate(Box::new(DomainCreate {
        name: name.into(),
        period: None,
        name_servers: NameServers::default(),
        contacts: owner.iter().map(|owner| (ContactRole::Admin, owner.clone())).collect(),
        registrant: owner,
        authinfo: empty_authinfo(),
        secdns: SecDns::default(),
        sponsor: Some(sponsor.into()),
        options: Default::default(),
    }))
}

/// For whom a role works.
pub fn employers(role: Role) -> Vec<Option<&'static str>> {
    if role.is_staff() { vec![None] } else { vec![Some("alpha"), Some("beta")] }
}

pub fn user_with_role(role: Role, registrar: Option<&str>) -> String {
    registrar.map_or_else(|| role.as_str().to_owned(), |registrar| format!("{registrar}-{}", role.as_str()))
}

fn secret(name: &str) -> [u8; 32] {
    auth::token(name.as_bytes())
}

pub fn add_user(name: &str, role: Role, registrar: Option<&str>) -> Command {
    Command::UserAdd(Box::new(UserAdd {
        name: name.into(),
        role,
        registrar: registrar.map(str::to_owned),
        until: None,
        certificate: None,
        language: auth::sign_in::BROWSER_LANGUAGE.into(),
        password: None,
        totp_secret: None,
        is_program: false,
    }))
}

pub fn empty_authinfo() -> NewAuthInfo {
    NewAuthInfo { strength: AuthInfoStrength::Empty, stored: None }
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

pub fn contact_data(mark: &str) -> ContactData {
    ContactData {
        postal: vec![PostalInfo {
            kind: PostalInfoType::Int,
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
        kind: RegistrantKind::default(),
        identity: None,
    }
}

/// The value of a hidden field.
pub fn hidden_field(page: &TestResponse, name: &str) -> String {
    let begin = format!("name=\"{name}\" value=\"");
    let at =
        page.text.find(&begin).unwrap_or_else(|| panic!("no field {name} in {}", page.text)) + begin.len();
    page.text[at..].split('"').next().unwrap_or_default().to_owned()
}

#[track_caller]
pub fn assert_has(page: &TestResponse, texts: &[&str]) {
    for text in texts {
        assert!(page.text.contains(text), "no {text} in {}", page.text);
    }
}

#[track_caller]
pub fn assert_lacks(page: &TestResponse, texts: &[&str]) {
    for text in texts {
        assert!(!page.text.contains(text), "{text} in {}", page.text);
    }
}

/// Confirms a preview.
pub async fn confirm(harness: &Harness, user_name: &str, preview: &TestResponse) -> TestResponse {
    assert_eq!(preview.status, 200, "{}", preview.text);
    // A review's button names its action.
    assert_lacks(preview, &[">Save</button>"]);
    let to = if preview.text.contains("action=\"/apply-all\"") { "/apply-all" } else { "/apply" };
    harness.post(user_name, to, &[("ticket", &hidden_field(preview, "ticket"))]).await
}
