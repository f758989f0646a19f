//! Measures what deriving the public rows costs a voter, without consensus:
//!
//!     cargo run --release -p registry --example public_cost -- EMPTY_FOLDER [NAMES]
//!
//! Two stores apply the same creates in turn, and one of them derives. Each domain has its own named registrant, two
//! shared contacts and two name servers. Flushes are not timed.

#![allow(
    clippy::disallowed_methods,
    clippy::disallowed_types,
    clippy::unwrap_used,
    reason = "a measurement uses the clock and files, and may panic"
)]

#[allow(dead_code, reason = "the tests of the rules use the rest")]
#[path = "../tests/rules/fixture.rs"]
mod fixture;

use fixture::*;
use registry::{
    Actor, Command, Outcome, Request, StampedRequest,
    contact::{ContactData, Disclose, DiscloseItem, PostalInfoType},
    domain::DomainCreate,
    engine::{
        apply::{CommittedEntry, apply_batch, apply_batch_deriving},
        tables,
    },
    public::{self, EntryChanges},
};
use std::{
    path::Path,
    sync::Arc,
    time::{Duration, Instant},
};
use storage::{DirDisk, FingerprintOptions, StorageError, Store, StoreOptions, TableMeta};

const BATCH: u32 = 50;
const HOSTS: [&str; 2] = ["ns1.hoster.invalid", "ns2.hoster.invalid"];

#[derive(Default)]
struct Totals {
    plain: Duration,
    deriving: Duration,
    /// The bytes of the changes.
    sent: usize,
}

struct Voters {
    plain: Store,
    deriving: Store,
}

fn open_store(folder: &Path) -> Store {
    std::fs::create_dir_all(folder).unwrap();
    let fingerprints = FingerprintOptions {
        tables: tables::FINGERPRINTED,
        optional_tables: tables::FINGERPRINTED_IF_ROOM,
        bytes_max: 64 << 20,
    };
    let options = StoreOptions { cache_bytes: 256 << 20, fingerprints, ..StoreOptions::default() };
    Store::open(Arc::new(DirDisk::open(folder).unwrap()), tables::ALL, options).unwrap()
}

impl Voters {
    fn apply(&self, commands: impl IntoIterator<Item = (Actor, Command)>, totals: &mut Totals) {
        let first = self.plain.applied() + 1;
        let step = |(index, (by, command)): (u64, (Actor, Command))| {
            let at = START.plus_ms(index.cast_signed());
            let request = Request { svtrid: svtrid(index), issued: at, by, command, credential: None };
            let entry = Some(StampedRequest { at, request: request.into() });
            CommittedEntry { index, meta: index.to_be_bytes().into(), entry }
        };
        let steps = Vec::from_iter((first..).zip(commands).map(step));

        // The second store finds the commands in the processor's cache, so the two take turns.
        let derives_first = (first / u64::from(2 * BATCH)).is_multiple_of(2);
        for derives in [derives_first, !derives_first] {
            let started = Instant::now();
            if derives {
                let batch = apply_batch_deriving(&self.deriving, &steps).unwrap();
                totals.deriving += started.elapsed();
                for changes in batch.changes {
                    if let EntryChanges::Rows(rows) = changes {
                        totals.sent += rows.byte_len();
                    }
                }
            } else {
                let outcomes = apply_batch(&self.plain, &steps).unwrap();
                totals.plain += started.elapsed();
                assert!(
                    outcomes.iter().all(|outcome| matches!(outcome, Some(Outcome::Done(_)))),
                    "{outcomes:?}"
                );
            }
        }

        if self.plain.should_freeze() {
            for store in [&self.plain, &self.deriving] {
                store.freeze();
                store.flush(Some(u64::MAX)).unwrap();
            }
        }
    }
}

fn main() {
    let mut arguments = std::env::args().skip(1);
    let folder = arguments.next().expect("usage: public_cost EMPTY_FOLDER [NAMES]");
    let folder = Path::new(&folder);
    let names: u32 = arguments.next().map_or(200_000, |text| text.parse().unwrap());
    let voters =
        Voters { plain: open_store(&folder.join("plain")), deriving: open_store(&folder.join("deriving")) };

    let contacts = ["adm-1", "tec-1"].map(|handle| create_contact(contact(handle)));
    let shared = contacts.into_iter().chain(HOSTS.map(|host| create_host(host, &[])));
    voters
        .apply(bootstrap_commands().into_iter().chain(shared.map(|it| (ALPHA, it))), &mut Totals::default());

    let disclose = Some(Disclose { show: true, items: vec![DiscloseItem::Name(PostalInfoType::Int)] });
    let data = ContactData { disclose, ..contact_data() };
    let new_contact = |number: u32| (ALPHA, create_contact(contact_of(&format!("reg-{number}"), &data)));
    let new_domain = |number: u32| {
        // Real names arrive in no order.
        let name = format!("name-{:08x}.test", number.wrapping_mul(0x9E37_79B1));
        let registrant = Some(format!("reg-{number}"));
        (ALPHA, create(DomainCreate { registrant, name_servers: name_servers(&HOSTS), ..thick(&name) }))
    };

    let mut of_contacts = Totals::default();
    let mut of_domains = Totals::default();
    for start in (0..names).step_by(BATCH as usize) {
        let numbers = start..names.min(start + BATCH);
        voters.apply(numbers.clone().map(new_contact), &mut of_contacts);
        voters.apply(numbers.map(new_domain), &mut of_domains);
    }

    let micros = |time: Duration| time.as_secs_f64() * 1e6 / f64::from(names);
    for (kind, totals) in [("domain", of_domains), ("contact", of_contacts)] {
        let plain = micros(totals.plain);
        let deriving = micros(totals.deriving);
        let sent = totals.sent / names as usize;
        println!(
            "{kind} create: {plain:.1} µs, deriving {deriving:.1} µs ({:+.1}), {sent} bytes of changes",
            deriving - plain
        );
    }

    let started = Instant::now();
    let mut bytes = 0;
    let mut count = |_: TableMeta, key: &[u8], value: &[u8]| -> Result<(), StorageError> {
        bytes += key.len() + value.len();
        Ok(())
    };
    public::derive_all(&voters.deriving.view(), &mut count).unwrap();
    println!(
        "a name: {} bytes of public rows, derived in {:.1} µs",
        bytes / names as usize,
        micros(started.elapsed())
    );
}
