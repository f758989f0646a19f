//! A scan of many domains keeps its rate and its memory, and silent servers don't hold up the others.

#![allow(clippy::unwrap_used, reason = "a test may end at any line")]

use dns::checks::{CheckSettings, Scanner};
use registry::{
    Actor, Command, Outcome, RegistrarId, Standalone, SvTridGenerator, Timestamp,
    crypto::{password_hash, seal::Keys},
    domain::{DomainCreate, NameServers, SecDns},
    engine::feature_level::{self, LevelRaise},
    registrar::{RegistrarCreate, RegistrarProfile},
    repository::RepositoryCreate,
    tld::{CdsPolicy, HostModel, Policy, TldCreate},
    types::authinfo::NewAuthInfo,
    zone::{self, FindingKind, ScanProgress},
};
use std::{
    collections::BTreeMap,
    net::SocketAddr,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering::Relaxed},
    },
    time::Instant,
};
use tokio::net::UdpSocket;

const RATE: u32 = 1000;
/// Every so many domains one has the silent server.
const SILENT_EVERY: usize = 4;

/// How many domains there are.
fn domains() -> usize {
    test_support::by_size(4000, 100_000)
}

fn registry(svtrids: &SvTridGenerator, domains: usize) -> Standalone {
    let backend = Standalone::memory(Arc::new(|| Timestamp(1_800_000_000_000)));
    let run =
        |command, by| assert!(matches!(backend.run(command, by, svtrids.next()).unwrap(), Outcome::Done(_)));
    let keys = Keys::new(&BTreeMap::from([(1, [7; 64])]));
    let name = "main".into();
    let roid_suffix = "TEST".into();
    let policy = Policy { hosts: HostModel::Attributes, delegation_checks: true, ..Policy::default() };
    let registrar = RegistrarCreate {
        handle: "alpha".into(),
        profile: RegistrarProfile { name: "Alpha".into(), ..RegistrarProfile::default() },
        password: password_hash::seal(&keys, "main", "alpha", [1; 16], [1; 12], "alpha-secret").unwrap(),
        certificate: None,
        allow_from: Vec::new(),
        sessions_max: 1,
    };
    for command in [
        Command::RepositoryCreate(RepositoryCreate {
            name,
            roid_suffix,
            documentation_addresses: true,
            still_clock: false,
            is_dev: false,
        }),
        Command::LevelRaise(LevelRaise { to: feature_level::NEWEST }),
        Command::TldCreate(Box::new(TldCreate { name: "xx".into(), roid_suffix: "XX".into(), policy })),
        Command::RegistrarCreate(Box::new(registrar)),
    ] {
        run(command, Actor::System);
    }
    for number in 0..domains {
        let server = if number % SILENT_EVERY == 0 { "silent.host" } else { "good.host" };
        let create = DomainCreate {
            name: format!("d{number:07}.xx"),
            sponsor: None,
            period: None,
            name_servers: NameServers::Attributes(vec![(server.into(), Vec::new())]),
            registrant: None,
            contacts: Vec::new(),
            authinfo: NewAuthInfo::for_import(&keys, [1; 16], "").unwrap(),
            secdns: SecDns::default(),
            options: Default::default(),
        };
        run(Command::DomainCreate(Box::new(create)), Actor::Registrar(RegistrarId(2)));
    }
    backend
}

/// Is both the resolver and the name server of all good domains. Counts the queries for domains. With
/// `formerr_bytes`, it returns at most so many bytes of such a query with FORMERR, if the query has EDNS. With
/// `failing_type`, its zones look signed, and queries of that type get SERVFAIL.
async fn answer(
    socket: UdpSocket,
    asked: Arc<AtomicUsize>,
    formerr_bytes: Option<usize>,
    failing_type: Option<u8>,
) {
    let mut query = [0; 512];
    loop {
        let (length, from) = socket.recv_from(&mut query).await.unwrap();
        let has_edns = query[11] == 1;
        // without the OPT record, which has 11 bytes
        let mut response = query[..length - 11 * usize::from(has_edns)].to_vec();
        let rtype = response[response.len() - 3];
        let first = response[13];
        if let Some(bytes) = formerr_bytes.filter(|_| has_edns && first == b'd') {
            let has_opt = u8::from(bytes >= length);
            response = query[..length].to_vec();
            response[2..12].copy_from_slice(&[0x80, 1, 0, u8::from(bytes > 12), 0, 0, 0, 0, 0, has_opt]);
            response.truncate(bytes);
            socket.send_to(&response, from).await.unwrap();
            continue;
        }
        let data: &[u8] = match (rtype, first) {
            (1, b's') => &[127, 0, 0, 2],
            (1, _) => &[127, 0, 0, 1],
            (6, _) => &[0; 22],
            _ => &[],
        };
        asked.fetch_add(usize::from(first == b'd'), Relaxed);
        // QR, AA and AD; then the counts
        response[2..12].copy_from_slice(&[0x84, 0x20, 0, 1, 0, u8::from(!data.is_empty()), 0, 0, 0, 0]);
        if !data.is_empty() {
            response.extend([0xc0, 12, 0, rtype, 0, 1, 0, 0, 14, 16, 0, u8::try_from(data.len()).unwrap()]);
            response.extend(data);
        }
        if failing_type.is_some() && (rtype, first) == (6, b'd') {
            // a second answer: an RRSIG record that covers the SOA record
            response[7] = 2;
            response.extend([0xc0, 12, 0, 46, 0, 1, 0, 0, 14, 16, 0, 20, 0, 6, 13, 2]);
            response.extend([0; 16]);
        }
        if failing_type == Some(rtype) {
            response[3] = 2;
        }
        socket.send_to(&response, from).await.unwrap();
    }
}

fn resident_kib() -> u64 {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"));
    line.and_then(|line| line.split_whitespace().next()?.parse().ok()).unwrap_or_default()
}

#[tokio::test]
async fn a_scan_keeps_its_rate_and_passes_silent_servers() {
    let svtrids = Arc::new(SvTridGenerator::new(1, 0xb007));
    let backend = registry(&svtrids, domains());
    let good = UdpSocket::bind("127.0.0.1:0").await.unwrap();
    let at = good.local_addr().unwrap();
    let silent = UdpSocket::bind(SocketAddr::from(([127, 0, 0, 2], at.port()))).await.unwrap();
    let asked = Arc::new(AtomicUsize::new(0));
    let unanswered = Arc::new(AtomicUsize::new(0));
    tokio::spawn(answer(good, asked.clone(), None, None));
    // how many good domains were checked while the first query to the silent server waited for its timeout
    let asked_at_first_retry = Arc::new(AtomicUsize::new(0));
    let count = unanswered.clone();
    let answered = asked.clone();
    let noted = asked_at_first_retry.clone();
    tokio::spawn(async move {
        let mut senders = Vec::new();
        while let Ok((_, from)) = silent.recv_from(&mut [0; 512]).await {
            count.fetch_add(1, Relaxed);
            if senders.contains(&from) {
                let _ = noted.compare_exchange(0, answered.load(Relaxed) + 1, Relaxed, Relaxed);
            }
            senders.push(from);
        }
    });
    let settings = CheckSettings {
        resolver: Some(at),
        allowed_networks: vec!["127.0.0.0/8".parse().unwrap()],
        port: at.port(),
    };
    let scanner = Arc::new(Scanner::new(settings, backend.clone(), svtrids));
    let started = Instant::now();
    let before = resident_kib();
    let peak = AtomicUsize::new(0);
    let calls = AtomicUsize::new(0);
    let total = domains();
    let goes_on = |limit: usize| {
        let calls = calls.fetch_add(1, Relaxed);
        if calls.is_multiple_of(500) {
            peak.fetch_max(usize::try_from(resident_kib().saturating_sub(before)).unwrap(), Relaxed);
        }
        calls < limit
    };
    // the leader changes after seven eighths
    scanner.sweep(ScanProgress::default(), RATE, &|| goes_on(total / 8 * 7)).await.unwrap();
    let stored = zone::scan_progress(&backend.store().view()).unwrap().unwrap_or_default();
    assert_eq!(stored.finished_s, None);
    scanner.sweep(stored, RATE, &|| goes_on(usize::MAX)).await.unwrap();

    let view = backend.store().view();
    let elapsed = started.elapsed().as_secs_f64();
    let faulty = zone::faulty_domains(&view, None, None, total).unwrap();
    let asked = asked.load(Relaxed);
    let unanswered = unanswered.load(Relaxed);
    let peak = peak.load(Relaxed);
    println!(
        "{total} domains in {elapsed:.1} s; {asked} answers, {unanswered} queries to the silent server; {peak} KiB more memory"
    );
    assert!(zone::scan_progress(&view).unwrap().unwrap().finished_s.is_some());
    assert_eq!(faulty.len(), total.div_ceil(SILENT_EVERY));
    assert!(
        faulty
            .iter()
            .all(|(_, row)| row.findings == [FindingKind::NoResponse.about("silent.host (127.0.0.2)")])
    );
    assert!(asked >= total - faulty.len());
    assert!(asked_at_first_retry.load(Relaxed) > 10, "good servers waited for the silent one");
    assert!(unanswered < faulty.len(), "every domain waited for the silent server");
    assert!(elapsed >= total as f64 / f64::from(RATE), "faster than the rate");
    assert!(peak < 96 * 1024);
}

#[tokio::test]
async fn a_server_without_edns_is_asked_again_without_it() {
    let svtrids = Arc::new(SvTridGenerator::new(1, 0xb007));
    let backend = registry(&svtrids, 2);
    let name = registry::DomainName::parse("d0000001.xx").unwrap();
    // only the header, the question too, or even the OPT record
    for formerr_bytes in [12, 29, 512] {
        let server = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let at = server.local_addr().unwrap();
        let asked = Arc::new(AtomicUsize::new(0));
        tokio::spawn(answer(server, asked.clone(), Some(formerr_bytes), None));
        let allowed_networks = vec!["127.0.0.0/8".parse().unwrap()];
        let settings = CheckSettings { resolver: Some(at), allowed_networks, port: at.port() };
        let scanner = Scanner::new(settings, backend.clone(), svtrids.clone());
        let target = zone::scan_target(&backend.store().view(), &name).unwrap().unwrap();
        assert_eq!(scanner.check_now(&target).await.unwrap().findings, []);
        assert!(asked.load(Relaxed) > 0);
    }
}

#[tokio::test]
async fn a_server_that_fails_only_cds_queries_is_not_lame() {
    const CDS: u8 = 59;
    const CDNSKEY: u8 = 60;
    let svtrids = Arc::new(SvTridGenerator::new(1, 0xb007));
    let backend = registry(&svtrids, 2);
    let name = registry::DomainName::parse("d0000001.xx").unwrap();
    for failing_type in [CDS, CDNSKEY] {
        let server = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let at = server.local_addr().unwrap();
        tokio::spawn(answer(server, Arc::default(), None, Some(failing_type)));
        let allowed_networks = vec!["127.0.0.0/8".parse().unwrap()];
        let settings = CheckSettings { resolver: Some(at), allowed_networks, port: at.port() };
        let scanner = Scanner::new(settings, backend.clone(), svtrids.clone());

        let mut target = zone::scan_target(&backend.store().view(), &name).unwrap().unwrap();
        target.cds = CdsPolicy::Bootstrap;
        let findings = scanner.check_now(&target).await.unwrap().findings;
        assert_eq!(findings, [FindingKind::CdsQueryFailed.about("good.host (127.0.0.1)")]);
    }
}
