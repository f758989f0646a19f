//! The mail server and the verification service refuse, fall silent, stall halfway and come back. Each time the alert's
//! condition holds meanwhile, the job recovers by itself, and no mail is lost.

use crate::{
    fixture::{self, Fixture},
    mail::delivery::{POLICY, create},
    node::background_jobs::jobs_at,
};
use ::mail::{MailDispatcher, MailHeaders, MailSettings, SmtpServer, SmtpTls};
use registry::{
    Actor, Backend, Command, Freshness, Outcome, Standalone, SvTrid, SvTridGenerator, Timestamp, Unavailable,
    WriteClient,
    cluster::failures::{CheckFailure, FailureNotify},
    domain::DomainCreate,
    engine::tables::JOURNAL,
    mail::{
        outbox,
        outbox::{DeliveryResult, MailDone, MailQueueAction},
        urgent,
    },
    registrar::RegistrarPassword,
    tld::{DataModel, PendingState, Policy, VerificationLevel, VerifyOn},
    verification::{self, Claim},
};
use std::{
    fs,
    io::{BufRead, BufReader, Read, Write},
    net::{SocketAddr, TcpListener},
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
    thread::{self, sleep},
    time::{Duration, Instant},
};
use tests::{
    admin_cli::admin_args,
    fault_proxy::{FaultProxy, ProxyMode},
    mail_server::{LINK_BASE, MailServer, header},
    test_cluster::{PortRange, TestCluster},
    wait_until,
};

const TIMEOUT: Duration = Duration::from_secs(90);
pub const START: &str = "2027-03-01T12:00:00Z";
const SERVICE_LINK: &str = "https://verify.example/start/4711";

/// Waits for the first mail to an address. `meanwhile` runs about once a second.
pub fn mail_to(server: &MailServer, address: &str, meanwhile: impl Fn()) -> String {
    let until = Instant::now() + TIMEOUT;
    for round in 1.. {
        let is_wanted = |mail: &String| mail.contains(&format!("Envelope-to: {address}\n"));
        if let Some(mail) = server.mails().into_iter().find(is_wanted) {
            return mail;
        }
        assert!(Instant::now() < until, "no mail to {address} in {:#?}", server.mails());
        if round % 20 == 0 {
            meanwhile();
        }
        sleep(Duration::from_millis(50));
    }
    unreachable!()
}

fn last_error(registry: &TestCluster, job: &str) -> String {
    let found = jobs_at(registry, 1).into_iter().find(|own| own["name"] == job).unwrap();
    found["last_error"].as_str().unwrap_or_else(|| panic!("{found}")).to_owned()
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn mail_recovers_from_each_fault_of_the_mail_server() {
    let mut registry = TestCluster::start_with_fixed_clock(1, START);
    let Some(server) = MailServer::start(&registry.ports) else { return };
    let proxy = FaultProxy::start(([127, 0, 0, 1], server.port).into());
    registry.speedup = "mail=100";
    MailServer::configure(&mut registry, proxy.at.port(), "");
    registry.set_policy("test", &POLICY);
    // `250 OK` is Exim's answer to MAIL FROM, so the last fault hits the answer to RCPT TO.
    for (name, mode, error) in [
        ("refused", ProxyMode::Refuse, "connecting"),
        ("silent", ProxyMode::Silent, "did not answer"),
        ("stalled", ProxyMode::StallAfter("250 OK\r\n"), "RCPT TO failed: no answer in time"),
    ] {
        let address = format!("{name}@holder.example");
        proxy.set(mode);
        create(&registry, 1, name, &address);
        proxy.wait_hit();
        registry.wait_overdue(1, "mail");
        registry.wait_logged(error);
        assert!(!last_error(&registry, "mail").is_empty());
        assert!(server.mails().iter().all(|mail| !mail.contains(&address)), "{name}");

        let closed_seconds = || registry.metric(1, "namingo_mail_server_closed_seconds");
        if matches!(mode, ProxyMode::StallAfter(_)) {
            // The error stays on record for the panel's pages. One recipient may be its cause, so it raises no alarm.
            wait_until!(registry.metric(1, "namingo_mail_refused") > 0.0, "the mail is not set aside");
            let status = || admin_args(&registry, &["mail", "status", "--json"]);
            wait_until!(status().contains("closed_since"), "the error is not on record");
            admin_args(&registry, &["clock", "advance", "1m"]);
            assert!(closed_seconds() < 1.0);
        } else {
            admin_args(&registry, &["clock", "advance", "1m"]);
            wait_until!(closed_seconds() > 0.0, "{name}");
        }

        proxy.set(ProxyMode::Pass);
        // A mail that was set aside is due again after some minutes.
        mail_to(&server, &address, || drop(admin_args(&registry, &["clock", "advance", "1h"])));
        registry.wait_not_overdue(1, "mail");
    }
    assert_eq!(server.mails().len(), 3);
}

/// A verification service that offers the same link to everybody.
fn verification_service() -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let at = listener.local_addr().unwrap();
    thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let mut request = BufReader::new(&stream);
            let head = request.by_ref().lines().map_while(Result::ok).take_while(|line| !line.is_empty());
            let lengths =
                head.filter_map(|line| line.strip_prefix("content-length: ")?.parse::<usize>().ok());
            let mut body = vec![0; lengths.sum()];
            drop(request.read_exact(&mut body));
            let offer = format!("{{\"ref\": \"4711\", \"link\": \"{SERVICE_LINK}\"}}");
            let response = format!("HTTP/1.1 200 OK\r\ncontent-length: {}\r\n\r\n{offer}", offer.len());
            drop(stream.write_all(response.as_bytes()));
        }
    });
    at
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn verification_recovers_from_each_fault_of_the_service() {
    let mut registry = TestCluster::start_with_fixed_clock(1, START);
    let Some(server) = MailServer::start(&registry.ports) else { return };
    let proxy = FaultProxy::start(verification_service());
    fs::write(registry.data_dir.join("service.secret"), "secret\n").unwrap();
    let service = format!("[service]\nurl = \"http://{}/\"\nsecret_file = \"service.secret\"\n", proxy.at);
    registry.speedup = "verification=100";
    MailServer::configure(&mut registry, server.port, &service);
    let verify = "[{ level = \"low\", from = 0, want = [\"email\", \"name\"], names = \"in\" }]";
    registry.set_policy("test", &[POLICY[0], ("verify", verify), POLICY[2]]);
    for (name, mode) in [
        ("refused", ProxyMode::Refuse),
        ("silent", ProxyMode::Silent),
        ("stalled", ProxyMode::StallAfter("\r\n\r\n")),
    ] {
        let address = format!("{name}@holder.example");
        proxy.set(mode);
        create(&registry, 1, name, &address);
        proxy.wait_hit();
        registry.wait_overdue(1, "verification");
        assert_eq!(registry.overdue_jobs(1), ["verification"], "other mail goes on");
        let error = last_error(&registry, "verification");
        assert!(error.contains(&proxy.at.to_string()), "{error}");
        assert!(mode == ProxyMode::Refuse || error.ends_with("no answer in time"), "{error}");

        proxy.set(ProxyMode::Pass);
        registry.wait_not_overdue(1, "verification");
        let mail = mail_to(&server, &address, || {
            if registry.metric(1, "namingo_mail_refused") > 0.0 {
                admin_args(&registry, &["clock", "advance", "5m"]);
            }
        });
        assert!(mail.contains(SERVICE_LINK), "{mail}");
    }
    assert_eq!(server.mails().len(), 3);
}

/// Registers a domain whose registrant has to confirm this address.
fn register(fixture: &Fixture, name: &str) {
    let data =
        registry::contact::ContactData { email: format!("{name}@example.com"), ..fixture::contact_data() };
    fixture.done(&fixture::ALPHA, fixture::create_contact(fixture::contact_of(name, &data)));
    let domain = DomainCreate { registrant: Some(name.into()), ..fixture::domain(&format!("{name}.test")) };
    fixture.done(&fixture::ALPHA, fixture::create(domain));
}

fn verifying_registry() -> Fixture {
    let fixture = Fixture::new();
    let level = VerificationLevel {
        level: "low".into(),
        from: 0,
        want: [Claim::Email].into(),
        names: PendingState::In,
    };
    let verify = vec![level];
    let verify_on = [VerifyOn::Create].into();
    let policy = Policy { data: DataModel::Maximum, verify, verify_on, ..Policy::default() };
    fixture.done(&fixture::operator(), fixture::set_policy(&fixture, "test", policy));
    fixture
}

fn settings_for(exim: &MailServer) -> MailSettings {
    let host = "127.0.0.1".into();
    let own_name = String::new();
    let server = SmtpServer {
        host,
        port: exim.port,
        tls: SmtpTls::None,
        login: None,
        helo_name: own_name,
        speedup: 1,
    };
    MailSettings::new(server, "noreply@registry.example", None, None, LINK_BASE.into()).unwrap()
}

/// Runs the mail queue until the runtime is dropped.
fn run_queue(backend: impl Backend, exim: &MailServer) -> (tokio::runtime::Runtime, job::JobRegistry) {
    run_queue_with(backend, settings_for(exim))
}

fn run_queue_with(
    backend: impl Backend,
    settings: MailSettings,
) -> (tokio::runtime::Runtime, job::JobRegistry) {
    // With the transaction ids of an earlier queue, results would count as recorded, and their mails would be repeated.
    static BOOT: AtomicU64 = AtomicU64::new(7);
    let keys = Arc::new(fixture::keys());
    let svtrids = Arc::new(SvTridGenerator::new(2, BOOT.fetch_add(1, Ordering::Relaxed)));
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let frame = job::JobRegistry::default();
    runtime.spawn(MailDispatcher { backend, keys, svtrids, settings }.run(frame.clone(), || true));
    (runtime, frame)
}

/// Interrupts the run that submits the first command, as its deadline would if the leader could not commit.
#[derive(Clone)]
struct InterruptsOnce(Standalone, Arc<AtomicBool>);

impl Backend for InterruptsOnce {
    fn now(&self) -> Timestamp {
        Backend::now(&self.0)
    }

    async fn view(&self, freshness: Freshness) -> Result<storage::View, Unavailable> {
        Backend::view(&self.0, freshness).await
    }

    async fn submit_for(
        &self,
        command: Command,
        by: Actor,
        svtrid: SvTrid,
        client: WriteClient<'_>,
    ) -> Result<Outcome, Unavailable> {
        assert!(self.1.swap(true, Ordering::AcqRel), "this run is interrupted on purpose");
        Backend::submit_for(&self.0, command, by, svtrid, client).await
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn an_address_that_is_gone_keeps_a_mail_from_no_other_recipient() {
    let ports = PortRange::take();
    let Some(exim) = MailServer::start(&ports) else { return };
    let settings = settings_for(&exim);
    let send = async |users: [&str; 2]| {
        let to = users.map(|user| format!("{user}@example.com"));
        let headers = MailHeaders {
            to: &to,
            subject: "s",
            message_id: "1@a.example",
            language: "en",
            at: Timestamp(0),
        };
        let mail = ::mail::compose(&settings.sender, headers, "text").unwrap();
        settings.server.open().await.unwrap().send(&mail).await
    };

    let runtime = tokio::runtime::Runtime::new().unwrap();
    assert!(runtime.block_on(send(["gone", "gone-too"])).is_err());
    assert!(runtime.block_on(send(["gone", "ada"])).is_ok());
    assert_eq!(header(&exim.wait_for(1)[0], "Envelope-to"), "ada@example.com");
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_mail_is_not_sent_again_after_its_run_was_interrupted() {
    let ports = PortRange::take();
    let Some(exim) = MailServer::start(&ports) else { return };
    let fixture = verifying_registry();
    register(&fixture, "first");
    register(&fixture, "second");
    let (_runtime, frame) = run_queue(InterruptsOnce(fixture.backend.clone(), Arc::default()), &exim);
    mail_to(&exim, "second@example.com", || ());
    assert_eq!((exim.mails().len(), frame.status()[0].total_failures), (2, 1));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_late_request_for_verification_is_sent_once_and_states_the_deadline_that_it_starts() {
    let ports = PortRange::take();
    let Some(exim) = MailServer::start(&ports) else { return };
    let fixture = verifying_registry();
    register(&fixture, "late");
    // The server is down from 1 January to 2 March.
    fixture.advance(60 * fixture::DAY);
    while fixture.tick(500).1 {}

    let _queue = run_queue(fixture.backend.clone(), &exim);
    let case = || verification::list(&fixture.view(), None, None, 1).unwrap().remove(0).case;
    wait_until!(case().unsent_since.is_none(), "{:?}", case());
    assert_eq!(case().deadline().date(), "2026-03-27");

    let mail = mail_to(&exim, "late@example.com", || ());
    assert!(mail.contains("27 maart 2026"), "{mail}");
    assert_eq!(outbox::queue(&fixture.view(), fixture.now()).unwrap().today.sent, 1);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_notice_to_a_registrar_waits_ninety_days_and_is_counted_if_it_is_dropped() {
    let ports = PortRange::take();
    let Some(exim) = MailServer::start(&ports) else { return };
    let fixture = Fixture::new();
    for (handle, days) in [("alpha", 2), ("beta", 89)] {
        let address = format!("desk@{handle}.example");
        fixture.operate(fixture::edit_registrar(handle, |it| it.email = Some(Some(address))));
        fixture.operate(new_password(handle));
        fixture.advance(days * fixture::DAY);
        while fixture.tick(500).1 {}
    }

    let _queue = run_queue(fixture.backend.clone(), &exim);
    mail_to(&exim, "desk@beta.example", || ());
    assert_eq!(exim.mails().len(), 1);
    assert_eq!(outbox::queue(&fixture.view(), fixture.now()).unwrap().today.dropped, 1);
}

/// A command that its registrar gets a mail about.
fn new_password(handle: &str) -> Command {
    let password = fixture::password("another");
    Command::RegistrarPassword(Box::new(RegistrarPassword {
        handle: handle.into(),
        password,
        ends_sessions: false,
    }))
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn neither_one_recipient_nor_ten_thousand_refused_mails_block_the_queue() {
    let ports = PortRange::take();
    let Some(exim) = MailServer::start(&ports) else { return };
    let fixture = verifying_registry();
    let refuse = |mail| {
        let fate = DeliveryResult::Refused { error: "450".into() };
        fixture.done(
            &Actor::System,
            Command::MailDone(MailDone { mail, result: fate, tries: None, provider_responded: None }),
        );
    };
    (0..10_000).for_each(|event| refuse((0, 0, event)));
    register(&fixture, "refused-once");
    refuse(outbox::next_in_journal(&fixture.view(), (1, 0, 0)).unwrap().unwrap().key);
    fixture.advance(6 * 60_000);
    for name in ["closing", "busy", "welcome"] {
        register(&fixture, name);
    }

    let (_runtime, frame) = run_queue(fixture.backend.clone(), &exim);

    assert!(header(&mail_to(&exim, "welcome@example.com", || ()), "Subject").contains("welcome.test"));
    mail_to(&exim, "refused-once@example.com", || ());
    let (waiting, _) = outbox::due(&fixture.view(), fixture.now().plus_ms(3_600_000), (1, 0, 0)).unwrap();
    let errors = waiting.iter().filter_map(|mail| {
        storage::Read::get(&fixture.view(), &registry::engine::tables::OUTBOX, &mail.key).unwrap()
    });
    let errors: Vec<String> = errors.map(|mail| mail.error.into()).filter(|error| error != "450").collect();
    assert_eq!(errors, ["RCPT TO was refused: 421 4.7.0", "RCPT TO was refused: 451 4.2.1"]);
    assert_eq!(frame.status()[0].total_failures, 0);
}

fn notify_failure(fixture: &Fixture) {
    let failure = CheckFailure { id: "nodes:node-3".into(), message: "It is silent.".into() };
    let notify = FailureNotify { begun: vec![failure], ended: Vec::new() };
    fixture.operate(Command::FailureNotify(Box::new(notify)));
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_mail_about_a_failure_overtakes_a_backlog_and_the_next_leader_does_not_repeat_it() {
    let ports = PortRange::take();
    let Some(exim) = MailServer::start(&ports) else { return };
    let fixture = verifying_registry();
    let queue = || outbox::queue(&fixture.view(), fixture.now()).unwrap();
    for name in ["deferred", "first", "second"] {
        register(&fixture, name);
    }
    let mail = outbox::next_in_journal(&fixture.view(), (0, 0, 0)).unwrap().unwrap().key;
    let result = DeliveryResult::Refused { error: "450".into() };
    let refusal = MailDone { mail, result, tries: None, provider_responded: None };
    fixture.done(&Actor::System, Command::MailDone(refusal));
    fixture.advance(6 * 60_000);
    notify_failure(&fixture);
    let alert = urgent::next(&fixture.view(), fixture.now()).unwrap().unwrap().key;
    assert_eq!(queue().new, 3);
    assert_eq!(queue().waiting.len(), 1);

    let first_leader = run_queue(fixture.backend.clone(), &exim);
    wait_until!(queue().today.sent == 4, "{:?}", queue());
    drop(first_leader);

    // Exim delivers in parallel, so only the journal has the order.
    let view = fixture.view();
    let (_, first_result) =
        storage::Read::range(&view, &JOURNAL, (alert.0 + 1, 0)..).next().unwrap().unwrap();
    assert_eq!(&*first_result.object, outbox::journal_name(alert));
    drop(view);

    register(&fixture, "last");
    let _second_leader = run_queue(fixture.backend.clone(), &exim);
    mail_to(&exim, "last@example.com", || ());
    let mails = exim.wait_for(5);
    assert_eq!(mails.len(), 5);
    assert_eq!(mails.iter().filter(|mail| mail.contains("nodes:node-3")).count(), 1);
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn a_mail_about_a_failure_counts_as_refused_until_the_address_of_staff_is_corrected() {
    let ports = PortRange::take();
    let Some(exim) = MailServer::start(&ports) else { return };
    let fixture = Fixture::new();
    let is_refused = || urgent::is_any_refused(&fixture.view()).unwrap();
    notify_failure(&fixture);
    assert!(!is_refused());

    let mut settings = settings_for(&exim);
    settings.staff = Some("gone@example.com".into());
    let queue = run_queue_with(fixture.backend.clone(), settings);
    wait_until!(is_refused(), "{:?}", exim.mails());
    drop(queue);

    fixture.advance(1000);
    fixture.operate(Command::MailQueueAction(MailQueueAction::Retry));
    let _queue = run_queue(fixture.backend.clone(), &exim);
    wait_until!(!is_refused(), "{:?}", exim.mails());
    assert!(exim.wait_for(1)[0].contains("nodes:node-3"));
}
