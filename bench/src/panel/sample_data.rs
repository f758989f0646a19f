//! A registry with three months of uneven history: registrars with no, one and very many names, long names, names in other
//! scripts, large amounts, quiet weekends and a busy day.

use fake_node::FakeNode;
use operations::{ClusterStatus, MemberStatus, Services};
use panel::{PanelContext, PanelMemory};
use registry::{
    Actor, Command, DAY_MS, Outcome, Request, StampedRequest, SvTridGenerator, Timestamp,
    audit::daily_usage_counts::{self, Usage, UsageCount},
    auth::{self, Role, SessionBegin, UserAdd},
    billing::{
        AccountSet, Currency, ExchangeRates, Money, RecordPayment, Seller, SellerSet, VatAt,
        prepare_month_end,
    },
    cluster::drill_results::{Drill, DrillRecord},
    contact::{ContactCreate, ContactData, PostalInfo, PostalInfoType, PreparedContact},
    crypto::{
        password_hash,
        seal::{Keys, SECRET_LEN},
    },
    domain::{
        DomainAddRem, DomainCreate, DomainDelete, DomainTransfer, DomainUpdate, NameServers, SecDns,
        TransferOp,
    },
    engine::{
        apply::{CommittedEntry, apply_batch},
        tables,
    },
    host::HostCreate,
    registrar::{PostalAddress, RegistrarCreate, RegistrarProfile, SESSIONS_DEFAULT},
    tld::{
        Amounts, Policy, ReservationType, ReserveLabel, TldCreate,
        repository_settings::{self, Repository, RepositoryCreate},
    },
    types::{
        authinfo::{AuthInfoStrength, NewAuthInfo},
        time::Month,
    },
    verification::RegistrantKind,
    view::ViewCache,
};
use std::{
    collections::BTreeMap,
    error::Error,
    sync::{
        Arc,
        atomic::{AtomicI64, Ordering},
    },
};
use storage::{SimDisk, Store, StoreOptions};

pub const STAFF: &str = "ada";
pub const OWNER: &str = "olga";
const REPOSITORY: &str = "main";
/// 2026-09-24, a Thursday.
const START: i64 = 1_790_208_000_000;
const DAYS: i64 = 91;
/// Entries applied at a time.
const BATCH: usize = 1000;
const MEDIUM: usize = 60;
/// Registrars with their share of all names in thousandths. The rest is spread over the medium ones.
const NAMED_REGISTRARS: [(&str, &str, u32); 6] = [
    ("nordic", "Nordic Names", 400),
    ("quay", "Quayside Domains Ltd.", 100),
    ("long", "Nordatlantische Gesellschaft für Internetnamen und digitale Dienste mbH & Co. KG", 12),
    ("tokyo", "東京ドメイン登録株式会社", 7),
    ("single", "One Name Only", 0),
    ("new", "Just Accredited", 0),
];
const WORDS: [&str; 16] = [
    "salt", "rock", "harbour", "lantern", "meadow", "pine", "ferry", "anchor", "copper", "willow", "amber",
    "raven", "thistle", "ember", "quartz", "heron",
];

pub fn secret(who: &str) -> [u8; 32] {
    auth::token(who.as_bytes())
}

struct Registry {
    store: Arc<Store>,
    clock: Arc<AtomicI64>,
    svtrids: Arc<SvTridGenerator>,
    keys: Arc<Keys>,
    index: u64,
    steps: Vec<CommittedEntry>,
}

type Done = Result<(), Box<dyn Error>>;

impl Registry {
    fn now(&self) -> Timestamp {
        Timestamp(self.clock.load(Ordering::Relaxed))
    }

    /// Adds a command, which is carried out with the next batch.
    fn enqueue(&mut self, by: &Actor, command_name: Command) -> Done {
        self.index += 1;
        let command = Request {
            svtrid: self.svtrids.next(),
            issued: self.now(),
            by: by.clone(),
            command: command_name,
        };
        let entry = Some(StampedRequest { at: self.now(), request: command });
        self.steps.push(CommittedEntry { index: self.index, meta: Arc::from([].as_slice()), entry });
        if self.steps.len() >= BATCH { self.execute_batch().map(drop) } else { Ok(()) }
    }

    fn execute_batch(&mut self) -> Result<Vec<Option<Outcome>>, Box<dyn Error>> {
        let steps = std::mem::take(&mut self.steps);
        Ok(apply_batch(&self.store, &steps)?)
    }

    /// Carries out a command on which others depend.
    fn execute_or_fail(&mut self, by: &Actor, command: Command) -> Done {
        self.execute_batch()?;
        let what = format!("{} {}", command.name(), command.object());
        self.enqueue(by, command)?;
        match self.execute_batch()?.pop().flatten() {
            Some(Outcome::Done(_)) => Ok(()),
            other => Err(format!("{what}: {other:?}").into()),
        }
    }
}

fn operator() -> Actor {
    Actor::operator("bench").with_reason("agreed by phone")
}

fn euro() -> Currency {
    Currency::parse("EUR").unwrap_or_default()
}

fn handles() -> impl Iterator<Item = (String, String)> {
    let medium = (0..MEDIUM).map(|n| (format!("medium-{n:02}"), format!("Registrar {n} of Middle Size")));
    NAMED_REGISTRARS.iter().map(|(handle, name, _)| ((*handle).to_owned(), (*name).to_owned())).chain(medium)
}

/// The registry as the panel of a node sees it.
///
/// # Errors
/// A command is refused: the data no longer fits the rules.
pub fn site(names: u32) -> Result<PanelContext, Box<dyn Error>> {
    let clock = Arc::new(AtomicI64::new(START));
    let mut registry = Registry {
        store: Arc::new(Store::open(Arc::new(SimDisk::new()), tables::ALL, StoreOptions::default())?),
        clock: clock.clone(),
        svtrids: Arc::new(SvTridGenerator::new(1, 7)),
        keys: Arc::new(Keys::new(&BTreeMap::from([(1, [7; SECRET_LEN])]))),
        index: 0,
        steps: Vec::new(),
    };

    bootstrap(&mut registry)?;
    for (handle, name) in handles() {
        accredit(&mut registry, &handle, name)?;
    }
    history(&mut registry, names)?;
    finish(&mut registry, names)?;

    // A node flushes in the background. Here the first page that writes would wait for the flush of all names.
    registry.store.freeze();
    registry.store.flush(Some(u64::MAX))?;

    let standalone = registry::Standalone::new(
        registry.store.clone(),
        Arc::new(move || Timestamp(clock.load(Ordering::Relaxed))),
    );
    let services = Services::new(
        standalone,
        Arc::new(three_nodes()),
        registry.keys,
        REPOSITORY.into(),
        registry.svtrids,
    );
    Ok(PanelContext {
        lookup_url: None,
        node: 1,
        services: Arc::new(services),
        cache: ViewCache::default(),
        memory: PanelMemory::default(),
        provider: None,
        stripe: None,
    })
}

fn bootstrap(registry: &mut Registry) -> Done {
    let repository = RepositoryCreate {
        name: REPOSITORY.into(),
        roid_suffix: "BENCH".into(),
        documentation_addresses: true,
        still_clock: false,
    };
    registry.execute_or_fail(&operator(), Command::RepositoryCreate(repository))?;

    for (name, prices) in [("fjord", "12.00"), ("kelp", "7.50"), ("quay", "1200000.00")] {
        let data = if name == "quay" { "maximum" } else { "minimum" };
        let file = format!(
            "zone = \"{name}\"\ndata = \"{data}\"\ncurrencies = [\"EUR\"]\nprice = [{{ currency = \"EUR\", create = \"{prices}\", renew = \"9.50\", \
             transfer = \"9.50\", restore = \"60.00\" }}]\n"
        );
        let policy: Policy = operations::read_policy(&file).policy;
        let create = TldCreate { name: name.into(), roid_suffix: name.to_uppercase(), policy };
        registry.execute_or_fail(&operator(), Command::TldCreate(Box::new(create)))?;
    }

    let seller = Seller {
        name: "Fjord Registry Foundation".into(),
        address: address("Bergen"),
        vat_id: Some("NO987654321MVA".into()),
        company_id: None,
        rates: vec![(Timestamp(0), 2500)],
        approval_threshold: Amounts::default(),
        // the history below closes months itself
        invoice_day: 0,
        vat_at: VatAt::Invoice,
        payment_days: 14,
        bank_accounts: Vec::new(),
        currency: None,
    };
    registry.execute_or_fail(&operator(), Command::SellerSet(Box::new(SellerSet { seller })))?;

    for (label, kind) in [
        ("nic", ReservationType::Reserved),
        ("government", ReservationType::Reserved),
        ("abuse", ReservationType::Blocked),
    ] {
        let mark =
            ReserveLabel { tld: "fjord".into(), label: label.into(), kind, note: "by contract".into() };
        registry.execute_or_fail(&operator(), Command::ReserveLabel(mark))?;
    }
    Ok(())
}

fn address(city: &str) -> PostalAddress {
    PostalAddress {
        street: vec!["1 Old Quay".into()],
        city: city.into(),
        state: None,
        postal_code: Some("5003".into()),
        country: "NO".into(),
    }
}

fn accredit(registry: &mut Registry, handle: &str, name: String) -> Done {
    let sealed = password_hash::seal(&registry.keys, REPOSITORY, handle, [1; 16], [2; 12], "bench-secret-1")?;
    let profile = RegistrarProfile {
        name,
        address: Some(address("Bergen")),
        email: Some(format!("desk@{handle}.example")),
        ..RegistrarProfile::default()
    };
    let create = RegistrarCreate {
        handle: handle.into(),
        profile,
        password: sealed,
        certificate: None,
        allow_from: Vec::new(),
        sessions_max: SESSIONS_DEFAULT,
    };
    registry.execute_or_fail(&operator(), Command::RegistrarCreate(Box::new(create)))?;
    if handle == "new" {
        return Ok(());
    }

    let registrar = handle.to_owned();
    let limit = Some(Money::MAX / 2);
    registry.execute_or_fail(
        &operator(),
        Command::AccountSet(AccountSet { registrar: registrar.clone(), currency: euro(), limit, warn: None }),
    )?;

    let money = Money { units: 1_234_567_890, currency: euro() };
    registry.execute_or_fail(
        &operator(),
        Command::RecordPayment(RecordPayment { registrar, money, reference: format!("bank {handle}") }),
    )
}

fn unset() -> NewAuthInfo {
    NewAuthInfo { strength: AuthInfoStrength::Empty, stored: None }
}

fn create(name: String, sponsor: &str) -> Command {
    Command::DomainCreate(Box::new(DomainCreate {
        name,
        period: None,
        name_servers: NameServers::default(),
        registrant: None,
        contacts: Vec::new(),
        authinfo: unset(),
        secdns: SecDns::default(),
        sponsor: Some(sponsor.into()),
        options: Default::default(),
    }))
}

/// Which registrar gets the name with this number.
fn sponsor(number: u32) -> String {
    let mut endpoints = number.wrapping_mul(2_654_435_761) % 1000;
    for (handle, _, share) in NAMED_REGISTRARS {
        if endpoints < share {
            return handle.into();
        }
        endpoints -= share;
    }
    format!("medium-{:02}", number as usize % MEDIUM)
}

/// Three months, day by day. Most names were there before, as after an import.
fn history(registry: &mut Registry, names: u32) -> Done {
    let imported = names / 10 * 9;
    let mut number = 0;
    for day in 0..DAYS {
        let weekday = (day + 3) % 7;
        let weight = if weekday > 4 { 1 } else { 4 + day % 3 };
        let weight = if day == 70 { 25 } else { weight };
        let rest = i64::from(names - imported);
        let today = if day == 0 { i64::from(imported) } else { rest * weight / (4 * DAYS) };

        for _ in 0..today {
            let word = WORDS[number as usize % WORDS.len()];
            let zone = ["fjord", "fjord", "kelp"][number as usize % 3];
            registry.enqueue(&operator(), create(format!("{word}-{number}.{zone}"), &sponsor(number)))?;
            number += 1;
        }

        for n in 0..today.min(20) * i64::from(day > 0) {
            let name = format!("{}-{}.fjord", WORDS[(n * 48) as usize % 16], n * 48 + day * 960);
            let command = match n % 4 {
                0 => Command::DomainDelete(DomainDelete { name, cltrid: None }),
                _ => {
                    let add = DomainAddRem { statuses: vec!["clientHold".into()], ..DomainAddRem::default() };
                    Command::DomainUpdate(Box::new(DomainUpdate { name, add, ..DomainUpdate::default() }))
                }
            };
            registry.enqueue(&operator(), command)?;
        }
        commands(registry, day, weight)?;

        registry.clock.fetch_add(DAY_MS, Ordering::Relaxed);
        registry.enqueue(&Actor::System, Command::Heartbeat)?;
        if Month::of(registry.now()) != Month::of(Timestamp(registry.now().0 - DAY_MS)) {
            registry.execute_batch()?;
            let month = Month::of(Timestamp(registry.now().0 - DAY_MS));
            let closings = prepare_month_end(&registry.store.view(), month, &ExchangeRates::new())
                .map_err(|stop| format!("{stop:?}"))?;
            for closing in closings {
                registry.execute_or_fail(&operator(), Command::MonthClose(Box::new(closing)))?;
            }
        }
    }
    Ok(())
}

/// EPP commands of a day, as the nodes report them.
fn commands(registry: &mut Registry, day: i64, weight: i64) -> Done {
    registry.execute_batch()?;
    let today = daily_usage_counts::day_of(registry.now());
    let mut days = BTreeMap::new();
    for (endpoints, (handle, _)) in handles().enumerate() {
        let Some((id, _)) = registry::registrar::by_handle(&registry.store.view(), &handle)? else {
            continue;
        };
        let commands = (weight * 40_000 / (endpoints as i64 + 1)) as u64;
        let refused = if day == 40 { commands / 2 } else { commands / 50 };
        days.insert((id.0, today), Usage { commands, refused, ..Usage::default() });
    }
    registry.execute_or_fail(&operator(), Command::UsageCount(Box::new(UsageCount::of_days(None, days))))
}

/// What the pages need besides names: names in other scripts, hosts, contacts, users, transfers and a drill.
fn finish(registry: &mut Registry, names: u32) -> Done {
    for name in ["xn--bcherfreunde-thb.fjord", "xn--r8jz45g.fjord", "xn--fiqs8s.kelp"] {
        registry.enqueue(&operator(), create(name.into(), "nordic"))?;
    }
    let longest = format!(
        "{}.fjord",
        "a-very-long-name-that-somebody-really-wanted-to-have-for-".to_string() + "years"
    );
    registry.execute_or_fail(&operator(), create(longest, "nordic"))?;
    registry.execute_or_fail(&operator(), create("only-one.fjord".into(), "single"))?;

    for n in 0..2000 {
        let sponsor = Some(sponsor(n));
        let host = HostCreate { name: format!("ns{n}.elsewhere.example"), addresses: Vec::new(), sponsor };
        registry.enqueue(&operator(), Command::HostCreate(Box::new(host)))?;
    }
    registry.execute_batch()?;

    let repository = repository_settings::load(&registry.store.view()).map_err(|stop| format!("{stop:?}"))?;
    // At the default size, these are more than a page examines.
    for n in 0..(names / 20).max(5000) {
        let command = sample_contact(&registry.keys, &repository, n)?;
        registry.enqueue(&operator(), command)?;
    }

    for n in 0..8 {
        let name = format!("{}-{}.fjord", WORDS[(n * 48) as usize % 16], n * 48 + 96_000);
        let transfer = DomainTransfer {
            name,
            op: TransferOp::Request,
            period: None,
            proof: registry::types::authinfo::AuthProof::Wrong,
        };
        registry.enqueue(&operator(), Command::DomainTransfer(transfer))?;
    }

    let moments = [("the fault begins", 1012), ("the others notice it", 1480), ("another node leads", 1630)];
    let drill = Drill {
        kind: "kill-leader".into(),
        watched_by: 2,
        has_passed: true,
        milestones: moments.map(|(what, at)| (what.to_owned(), Some(at))).into(),
        write_gap_ms: 655,
        writes: 5120,
        write_rate: (0..80).map(|n| if (10..17).contains(&n) { 0 } else { 60 + n % 9 }).collect(),
        ..Drill::default()
    };
    let began = Timestamp(registry.now().0 - DAY_MS);
    registry.execute_or_fail(&operator(), Command::DrillRecord(Box::new(DrillRecord { began, drill })))?;

    for (name, role, registrar) in [
        (STAFF, Role::Administrator, None),
        ("bob", Role::Administrator, None),
        ("max", Role::Support, None),
        (OWNER, Role::Owner, Some("nordic")),
    ] {
        let add = UserAdd {
            name: name.into(),
            role,
            registrar: registrar.map(str::to_owned),
            until: None,
            certificate: None,
            language: "en".into(),
            password: None,
            totp_secret: None,
        };
        registry.execute_or_fail(&operator(), Command::UserAdd(Box::new(add)))?;
    }

    for name in [STAFF, OWNER] {
        let found = auth::user_by_name(&registry.store.view(), name)?.ok_or("a person")?;
        let begin = SessionBegin { user: name.into(), token: auth::token(&secret(name)), code: 1 };
        registry.execute_or_fail(&found.actor(""), Command::SessionBegin(begin))?;
    }

    while let Some(count) = daily_usage_counts::count(&registry.store.view())? {
        registry.execute_or_fail(&operator(), Command::UsageCount(Box::new(count)))?;
    }
    Ok(())
}

fn sample_contact(keys: &Keys, repository: &Repository, number: u32) -> Result<Command, Box<dyn Error>> {
    let handle = format!("holder-{number}");
    let postal = PostalInfo {
        kind: PostalInfoType::Int,
        name: format!("Holder {number}"),
        org: number.is_multiple_of(3).then(|| format!("Company {number} Ltd.")),
        street: vec!["1 Old Quay".into()],
        city: "Bergen".into(),
        state: None,
        postal_code: Some("5003".into()),
        country: "NO".into(),
    };

    let email = format!("holder-{number}@mail.example");
    let data = ContactData {
        postal: vec![postal],
        voice: None,
        fax: None,
        email,
        disclose: None,
        kind: RegistrantKind::default(),
        identity: None,
    };

    let data = PreparedContact::new(keys, repository, &handle, [3; 12], &data)?;
    let mut create = ContactCreate::new(handle, data, unset());
    create.sponsor = Some(sponsor(number));
    Ok(Command::ContactCreate(Box::new(create)))
}

/// A healthy cluster of three nodes that keeps no commands.
fn three_nodes() -> FakeNode {
    let members = [1, 2, 3].map(|id| MemberStatus { applied: Some(1_048_576), ..fake_node::voter(id) });
    let status = ClusterStatus { leader: Some(2), ..fake_node::cluster_status("bench", 4, members.into()) };
    FakeNode { status: Some(status), allows_drills: true, ..FakeNode::default() }
}
