//! Opens the files that each released version left: three voters and an edge with every kind of object. Later versions
//! must start with them, and find what was written.
//!
//! `tests/scripts/record-release` writes the files of a new version, right before its release. Never write those of a released version
//! again.

use registry::audit::mass_changes::FLOOR;
use serde_json::Value;
use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
};
use tests::{
    admin_cli::{admin_args, plan_number},
    epp_session::Session,
    test_cluster::TestCluster,
};

/// The registry's clock is frozen, so nothing falls due before the comparison.
const START: &str = "2027-01-10T12:00:00Z";
/// What the registry answered when its files were written.
const RESPONSES_FILE: &str = "answers.json";

fn folder() -> PathBuf {
    tests::package_dir().join("kept")
}

/// The archives, by version.
fn archives() -> Vec<PathBuf> {
    let mut all: Vec<_> =
        fs::read_dir(folder()).into_iter().flatten().map(|file| file.unwrap().path()).collect();
    all.retain(|path| path.extension().is_some_and(|end| end == "gz"));
    all.sort_by_key(|path| {
        let name = path.file_name().unwrap().to_str().unwrap();
        name.split('.').map_while(|number| number.parse().ok()).collect::<Vec<u32>>()
    });
    assert!(!all.is_empty(), "no files are kept in {}", folder().display());
    all
}

pub fn tar(arguments: &[&str], file: &Path, dir: &Path) {
    let done = Command::new("tar").args(arguments).arg(file).arg("-C").arg(dir).arg(".").status().unwrap();
    assert!(done.success(), "tar {arguments:?} {}", file.display());
}

/// Hold this while a kept registry runs. Two copies have the same certificates and remember the same addresses, so their
/// nodes would take each other for members.
pub fn lock() -> fs::File {
    let path = std::env::temp_dir().join("namingo-test-kept.lock");
    // It may belong to another user, and reading is enough for a lock.
    let file = fs::File::open(&path).or_else(|_| fs::File::create(&path)).unwrap();
    file.lock().unwrap();
    file
}

fn start(archive: &Path) -> TestCluster {
    TestCluster::start_with_data(3, 1, |dir| tar(&["xzf"], archive, dir))
}

/// Starts a registry with the files of the last release.
pub fn last_release() -> TestCluster {
    start(archives().last().unwrap())
}

/// The same with those of an earlier one, for what the next feature level does to them.
pub fn release(version: &str) -> TestCluster {
    start(&folder().join(format!("{version}.tar.gz")))
}

/// The files of a release on this test's ports, with no node started.
pub fn stopped(version: &str) -> TestCluster {
    let archive = folder().join(format!("{version}.tar.gz"));
    let registry = TestCluster::with_data(3, 1, |dir| tar(&["xzf"], &archive, dir));
    super::before_feature_levels::use_ports(&registry.data_dir, &registry.ports);
    registry
}

/// Questions whose answers must stay. Everything that exists is in one of them. An archive has those of its release.
const QUERIES: &str = "
    tld list
    tld show example --names
    tld export example
    registrar list
    registrar show alpha
    domain list
    domain show full.test
    domain show asked.test
    domain show locked.example
    host show ns1.full.test
    contact show demo-holder --reason kept
    history domain full.test
    history registrar alpha
    user list
    keys list
    approval list --all
    zone provider list
    token list example
    verification show demo-holder
    disclosure account list
    billing accounts
    billing statement alpha EUR
    billing invoices
    billing reconcile
    billing seller
    billing transactions
    branding show
    user show ivy
    tld export shop
    domain show xn--caf-dma.shop
    domain pending
    domain exemptions
    maintenance list
    notice list
    domain show held.example
    case list
    case show 1
    registry-lock show bank.example
    privacy retention
    tmch status
    tmch lordn list brand
    tld export brand
    application list
    registrar show omega
    registrar api-token list alpha
    case show 2
    zone delegation list --registrar beta
    registrar show iota
    registrar credentials alpha
    approval settings
    undo list
    undo show 1
    history host ns3.nic.example
    host list
    contact list --registrar alpha
    tld show isle
    tld export isle
    tld export ke
    domain show hoster.isle
    domain show customer.isle
    role show monitoring
    user show bounces
    transfer list
    alarm list
    registrar write-budget
    tld export drop
    domain check free.drop
    tld show co.ke
    billing statement beta EUR
    billing invoices --credit-notes
    billing invoice 2027-000002
    zone provider show quay
    registrar show delta
    duty destinations
    tld export letter
    disclosure list
    billing statement iota EUR
    billing tax 2027
    settings show
    query-rule list
    query-rule show 198.51.100.0/24
    tld show later
    registrar show kappa
";

/// What the questions of 0.1.0 and 0.2.0 are called today.
const RENAMED: [(&str, &str); 3] =
    [("money check", "billing reconcile"), ("money ", "billing "), ("person list", "user list")];

/// The fields of earlier answers that the changelog has removed, each after its question.
const REMOVED: [&str; 1] = ["approval settings.delegations"];

fn lines(text: &str) -> impl Iterator<Item = &str> {
    text.lines().map(str::trim).filter(|line| !line.is_empty())
}

fn run_queries<'q>(registry: &TestCluster, questions: impl Iterator<Item = &'q str>) -> Value {
    let response = |query: &str| {
        let renamed = RENAMED.iter().fold(query.to_owned(), |query, (old, new)| query.replacen(old, new, 1));
        let words: Vec<&str> = renamed.split(' ').chain(["--json"]).collect();
        let output = registry.admin(1, &words);
        // some answers are texts
        (query.to_owned(), serde_json::from_str(&output).unwrap_or(Value::String(output)))
    };
    Value::Object(questions.map(response).collect())
}

/// Whether everything in `old` is in `new`. Later versions may say more.
pub fn assert_contains(new: &Value, old: &Value, path: &str) {
    match (new, old) {
        (Value::Object(new), Value::Object(old)) => {
            for (key, value) in old {
                let field = format!("{path}.{key}");
                if REMOVED.iter().any(|removed| field.ends_with(removed)) {
                    continue;
                }
                let found = new.get(key).unwrap_or_else(|| panic!("{path}: {key} is missing"));
                assert_contains(found, value, &field);
            }
        }
        // A raise gives administrators the permissions that came with its levels.
        (Value::Array(new), Value::Array(old)) if path.ends_with(".permissions") => {
            assert!(old.iter().all(|permission| new.contains(permission)), "{path}: {new:?}");
        }
        (Value::Array(new), Value::Array(old)) => {
            assert_eq!(new.len(), old.len(), "{path}");
            new.iter()
                .zip(old)
                .enumerate()
                .for_each(|(n, (a, b))| assert_contains(a, b, &format!("{path}[{n}]")));
        }
        // A policy file may have more keys and other comments.
        (Value::String(new), Value::String(old))
            if path.contains("tld export ") && path.rsplit('.').next() == Some("file") =>
        {
            let [new, old] = [new, old].map(|file| toml::from_str::<Value>(file).unwrap());
            assert_contains(&new, &old, &format!("{path} as TOML"));
        }
        _ => assert_eq!(new, old, "{path}"),
    }
}

#[test]
#[ignore = "system test: run with tests/run --all"]
fn data_of_each_release_still_opens() {
    let _lock = lock();
    let mut archives = archives();
    if !test_support::is_full_size() {
        // The oldest passes through every upgrade, and the newest has every kind of object.
        archives.drain(1..archives.len() - 1);
    }

    for archive in archives {
        let registry = start(&archive);
        let kept = fs::read_to_string(registry.data_dir.join(RESPONSES_FILE)).unwrap();
        let kept: Value = serde_json::from_str(&kept).unwrap();
        let questions = kept.as_object().unwrap().keys().map(String::as_str);
        assert_contains(&run_queries(&registry, questions), &kept, &archive.display().to_string());
        crate::disk::data_repair::assert_sound(&registry);
        admin_args(&registry, &["cluster", "upgrade", "--yes"]);
        crate::disk::data_repair::assert_sound(&registry);
        let (equal, output) = registry.equal_members(1);
        assert_eq!(equal, 4, "{output}");
        let mut session = registry.session(2, "alpha");
        assert_eq!(session.create("after-the-upgrade.example").unwrap().code, 1000);
    }
}

/// The operator's commands, in order. A bar is a space inside a word. `DIR` has the [`FILES`], and `PLAN` is
/// the plan for the command's file.
const COMMANDS: &str = r#"
    billing seller --bank-account EUR=NL91ABNA0417164300 --name Registry --street Quay --postal-code 1011 --city Amsterdam --country NL --vat-id NL001234567B01 --rate 2027-01-01=21
    registrar update alpha --street Road --postal-code 1012 --city Utrecht --country NL --max-sessions 20 --allow-from 127.0.0.0/8
    billing account alpha EUR --limit 100.00 --warn 10.00
    billing account beta EUR --limit 100.00
    billing pay alpha 250.00|EUR --reference bank-1
    billing profile alpha --vat-id NL001234567B01 --group volume
    billing adjust alpha 5.00|EUR --reason outage
    tld reserve example nic www --note ours
    tld block example offensive --note order
    token add example --label bank
    zone provider add quay --server 127.0.0.1:5353
    user add ada --role administrator
    user add olga --role owner --registrar alpha
    domain create nic.example --registrar alpha --years 2
    domain exempt nic.example --reason ours
    maintenance schedule --start 2090-01-01 --end 2090-01-02 --system EPP --tld example
    notice send Welcome --registrar alpha
    domain create locked.example --registrar beta
    domain lock locked.example --reason asked
    domain create gone.example --registrar beta
    domain hold gone.example --reason phishing
    domain delete gone.example --reason order
    host create ns1.nic.example --registrar alpha --address 192.0.2.1 2001:db8::1 --reason ours
    registrar create delta --name Delta
    registrar suspend delta --note unpaid
    verification review demo-holder --verified name address --reason passport
    disclosure account open police-nl --kind authority --organisation Police --person Jansen --email desk@police.example --reason known
    branding set --name Example|NIC --color 0b6b4f
    tmch load smdrl DIR/smdrl.csv --unsigned
    user invite ivy --role owner --registrar beta --email ivy@beta.example
    billing import DIR/statement.csv --currency EUR --encoding windows-1252
    tld apply DIR/shop.toml --plan PLAN --reason opening
    domain create café.shop --registrar alpha
    epp --as alpha create waiting.shop
    domain create held.example --registrar beta
    case open https://held.example/login --category phishing --text reported --measure hold
    case measure 1 refer --hours 48
    domain create bank.example --registrar alpha
    registry-lock request bank.example --contact Ada|<ada@bank.example>
    privacy retention --unused-contact-days 365 --former-contact-days 730
    zone delegation cds-opt-out beta true
    report disputes example 2027-01 alpha --won 1
    case open held.example --category spam --text again
    case attach 2 DIR/fr.txt
    case merge 2 --into 1
    registrar onboard omega --name Omega --email office@omega.example
    registrar api on
    registrar api refuse beta
    registrar api-token create alpha --name shop --scope domain.read
    tmch load dnl DIR/dnl.csv --unsigned
    tld apply DIR/brand.toml --plan PLAN --reason launch
    domain create coffee.brand --registrar alpha --application
    domain create coffee.brand --registrar beta --application
    tld reserve brand famous
    domain create famous.brand --registrar alpha
    doctor accept mail --reason planned
    host create ns2.nic.example --registrar alpha --address 192.0.2.2 --reason ours
    host update ns2.nic.example --rename ns3.nic.example --reason ours
    host delete ns3.nic.example --reason ours
    epp --as gamma create undone.example
    undo start --registrar gamma --reason stolen --wait
    registrar create iota --name Iota
    registrar freeze iota --note stolen
    tld create ke --open --example ke
    tld apply DIR/isle.toml --plan PLAN --reason opening
    domain create hoster.isle --registrar alpha
    domain create customer.isle --registrar beta --ns ns1.hoster.isle --ns ns2.hoster.isle
    tld pause isle --until 2027-01-20T12:00:00Z --reason flood
    role set monitoring --permission cluster.read --reason status
    user add bounces --role bounces --program
    tld create co.ke --open --minimum-data
    tld pause ke --until 2027-01-20T12:00:00Z --reason flood
    registrar write-budget --max-writes-per-second 1000
    registrar update iota --max-writes-per-second 5
    tld apply DIR/drop.toml --plan PLAN --reason opening
    domain create free.drop --registrar alpha
    epp --as alpha delete free.drop
    domain create taken.drop --registrar alpha
    epp --as alpha delete taken.drop
    domain create taken.drop --registrar alpha
    billing seller --currency EUR --vat-at-payment true
    registrar update beta --street Lane --postal-code 1013 --city Delft --country NL
    billing pay beta 121.00|EUR --reference bank-2
    billing correct 2027-000001 --name Beta|BV --vat-id NL009876543B01 --reason renamed
    billing reverse beta bank-2 --reason mistaken
    user add max --role administrator
    user suspend max --reason stolen
    user add sam --role administrator
    user suspend sam --reason stolen
    user resume sam
    zone provider update quay --extra-address 127.0.0.1=[::1]:5353
    registrar set-password delta
    registrar write-budget --max-wait-seconds 3
    disclosure account token police-nl --reason lost
    duty set icann-api isle --url https://127.0.0.1:1 --password-file DIR/icann.password
    duty set icann-api isle --url https://127.0.0.1:1 --user isle --password-file DIR/icann.password
    restore-hold raise-number 2027-000124
    billing account iota EUR
    billing account iota USD
    billing close-account iota USD
    registrar update iota --street Road --postal-code 1014 --city Gouda --country NL
    billing pay iota 12.10|EUR --reference bank-3 --day 2027-01-08
    tld apply DIR/letter.toml --plan PLAN --reason opening
    domain create asked.letter --registrar alpha --registrant demo-holder
    disclosure enter asked.letter --arrived 2027-01-10 --kind authority --ground crime --fields name --person Police --why fraud
    settings set --terms For|information|only. --terms-url https://nic.example/terms --whois-rate 600
    query-rule add 198.51.100.0/24 --block --until 2090-01-01T00:00:00Z --reason scraper
    query-rule add 2001:db8::/48 --rate 10 --quota 1000 --service rdap --reason busy
    tld create later --minimum-data
    registrar create kappa --name Kappa --allow-from-anywhere
    registrar freeze kappa --note stolen
    registrar unfreeze kappa --replace-credentials --reason cleaned
    keys export DIR/recovery.keys
    approval settings --registrar-access true --payments true
    keys rotate
"#;

const FILES: [(&str, &str); 10] = [
    (
        "letter.toml",
        "zone = 'letter'\nregistrars = 'all'\ndata = 'maximum'\ncontacts = []\nchange_notices = true\n\
         disclosure = [{ who = 'authority', ground = 'crime', fields = ['name'], people = 2, tell = 'later' }]",
    ),
    (
        "drop.toml",
        "zone = 'drop'\nadd_grace_days = 0\nredemption_days = 0\nrestore_report_days = 0\npending_delete_days = 0\n\
         currencies = ['EUR']\ndrop_list = true\ndrop_fee = { hours = 24, EUR = ['20.00', '5.00'] }\n\
         price = [{ currency = 'EUR', create = '1.00', renew = '1.00', transfer = '1.00', restore = '1.00' }]",
    ),
    (
        "isle.toml",
        "zone = 'isle'\nregistrars = 'all'\nhosts = 'attributes'\ndelete_at_expiry = true\ntransfer_in_redemption = true\n\
         registrant_page = true\nregistrant_authinfo = true",
    ),
    (
        "brand.toml",
        "zone = 'brand'\nregistrars = 'all'\ndrop_list = true\ndrop_hour = 14\nphases = [\n\
         { phase = 'landrush', kind = 'landrush', from = 2027-01-10T12:00:00Z, until = 2090-01-01T00:00:00Z },\n\
         { phase = 'claims', kind = 'claims', from = 2027-01-10T12:00:00Z, until = 2090-06-01T00:00:00Z }]",
    ),
    (
        "dnl.csv",
        "1,2027-01-10T00:00:00Z\nDNL,lookup-key,insertion-datetime\nfamous,1/key,2027-01-10T00:00:00Z\n",
    ),
    (
        "shop.toml",
        "zone = 'shop'\nregistrars = 'all'\nidn = ['fr.txt']\npending_create_days = 14\npatterns = [{ match = '..', status = 'reserved' }]",
    ),
    ("fr.txt", "a-z 0-9 - é"),
    ("icann.password", "secret\n"),
    ("smdrl.csv", "1,2027-01-01T00:00:00Z\nsmd-id,insertion-datetime\n1-2,2027-01-01T00:00:00Z\n"),
    ("statement.csv", "date,amount,payer,description\n2027-01-09,7.00,Ada Example,thanks\n"),
];

pub const DOMAIN: &str = "xmlns:domain='urn:ietf:params:xml:ns:domain-1.0'";
const HOST: &str = "xmlns:host='urn:ietf:params:xml:ns:host-1.0'";
pub const AUTH_INFO: &str =
    "<domain:authInfo><domain:pw>4sT-9kq.Xw2!vLm7Rz_0Bc</domain:pw></domain:authInfo>";

/// What registrars do over EPP, at two nodes: a name with everything, and a transfer that waits.
fn register(registry: &TestCluster) {
    let [mut alpha, mut beta] = [(1, "alpha"), (2, "beta")].map(|(node, who)| registry.session(node, who));
    let done = |session: &mut Session, command: String| {
        let response = session.command(&command).unwrap();
        assert!(matches!(response.code, 1000 | 1001), "{command}: {}", response.xml);
    };
    let users = "<domain:registrant>demo-holder</domain:registrant><domain:contact type='admin'>demo-admin\
        </domain:contact><domain:contact type='tech'>demo-tech</domain:contact>";
    for name in ["full.test", "asked.test"] {
        let create =
            format!("<create><domain:create {DOMAIN}><domain:name>{name}</domain:name>{users}{AUTH_INFO}");
        done(&mut alpha, format!("{create}</domain:create></create>"));
    }
    done(
        &mut alpha,
        format!(
            "<create><host:create {HOST}><host:name>ns1.full.test</host:name><host:addr>192.0.2.7</host:addr>\
             </host:create></create>"
        ),
    );
    done(
        &mut alpha,
        format!(
            "<update><domain:update {DOMAIN}><domain:name>full.test</domain:name><domain:add><domain:ns>\
             <domain:hostObj>ns1.full.test</domain:hostObj></domain:ns><domain:status s='clientHold'/></domain:add>\
             </domain:update></update><extension><secDNS:update xmlns:secDNS='urn:ietf:params:xml:ns:secDNS-1.1'>\
             <secDNS:add><secDNS:dsData><secDNS:keyTag>12345</secDNS:keyTag><secDNS:alg>13</secDNS:alg>\
             <secDNS:digestType>2</secDNS:digestType><secDNS:digest>{}</secDNS:digest></secDNS:dsData></secDNS:add>\
             </secDNS:update></extension>",
            "3F".repeat(32)
        ),
    );
    done(
        &mut beta,
        format!(
            "<transfer op='request'><domain:transfer {DOMAIN}><domain:name>asked.test</domain:name>{AUTH_INFO}\
             </domain:transfer></transfer>"
        ),
    );
}

/// Changes the authInfo of a new domain often enough for the alarm for mass changes.
fn raise_alarm(registry: &TestCluster, registrar: &str) {
    let name = format!("busy-{registrar}.example");
    let mut session = registry.session(1, registrar);
    session.register(&name);
    for count in 0..FLOOR {
        let update = format!(
            "<update><domain:update {DOMAIN}><domain:name>{name}</domain:name><domain:chg><domain:authInfo>\
             <domain:pw>4sT-9kq.Xw2!vLm7Rz_0Bc{count}</domain:pw></domain:authInfo></domain:chg></domain:update></update>"
        );
        session.expect(&update, 1000);
    }
}

/// Writes the files of this version.
#[test]
#[ignore = "on request: see docs/how-to/testing.md"]
fn on_request_keep() {
    if !test_support::is_recording_release() {
        return;
    }
    let mut registry = TestCluster::start_with_fixed_clock_and_edges(3, 1, START);
    let dir = tempfile::tempdir().unwrap();
    FILES.iter().for_each(|(name, text)| fs::write(dir.path().join(name), text).unwrap());
    let dir = dir.path().to_str().unwrap();
    let plan = |file: &str| plan_number(&registry.admin(1, &["tld", "plan", file])).to_owned();
    let expand = |word: &str| word.replace('|', " ").replace("DIR", dir);
    for command in lines(COMMANDS) {
        let mut words: Vec<String> = command.split(' ').map(expand).collect();
        if let Some(at) = words.iter().position(|word| word == "PLAN") {
            words[at] = plan(&words[2]);
        }
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        registry.admin(1, &words);
    }
    register(&registry);
    raise_alarm(&registry, "alpha");
    raise_alarm(&registry, "beta");
    admin_args(&registry, &["alarm", "close", "beta", "--reason", "planned"]);

    // The answers must not change after they are noted.
    registry.wait_until("nothing is sealed with the first key", || {
        let first = &run_queries(&registry, lines("keys list"))["keys list"]["epochs"][0];
        first["contacts"] == 0 && first["passwords"] == 0
    });
    let responses = serde_json::to_string_pretty(&run_queries(&registry, lines(QUERIES))).unwrap();
    fs::write(registry.data_dir.join(RESPONSES_FILE), responses).unwrap();
    assert!(registry.stop());
    fs::create_dir_all(folder()).unwrap();
    let archive = folder().join(concat!(env!("CARGO_PKG_VERSION"), ".tar.gz"));
    tar(&["czf"], &archive, &registry.data_dir);
    println!("{}: {} bytes", archive.display(), fs::metadata(&archive).unwrap().len());
}
