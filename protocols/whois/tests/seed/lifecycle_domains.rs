//! Domains in every lifecycle stage at one instant.

use registry::{
    Actor, Command, Outcome, Request, StampedRequest, Standalone, SvTridGenerator, Timestamp,
    domain::{
        DomainCreate, DomainDelete, DomainRenew, DomainRestore, DomainTransfer, Period, PeriodUnit,
        RestoreOp, TransferOp,
    },
    tld::{AtExpiry, Policy, TldCreate},
    types::authinfo::{AuthProof, NewAuthInfo, SALT_LEN},
    view,
};

/// That instant.
pub const NOW: &str = "2028-01-10T12:00:00Z";

/// Each name says what state it is in at [`NOW`].
pub const NAMES: [&str; 10] = [
    "new.example",
    "renewed.example",
    "auto-renewed.example",
    "transferred.example",
    "asked-for.example",
    "expired.hold",
    "deleted.example",
    "restored.example",
    "leaving.example",
    "gone.example",
];

/// The sample repository, a year later.
pub fn repository() -> Standalone {
    let life = LifecycleSeed { backend: super::repository(), ids: SvTridGenerator::new(3, 3) };
    life.create_tld();
    for name in &NAMES[1..] {
        let years = if name.contains("expired") || name.contains("auto") { 1 } else { 2 };
        life.alpha("2026-12-20T12:00:00Z", life.create(name, years));
    }
    life.alpha("2027-12-01T12:00:00Z", delete("gone.example"));
    life.alpha("2027-12-10T12:00:00Z", delete("leaving.example"));
    life.alpha("2028-01-02T12:00:00Z", delete("deleted.example"));
    life.alpha("2028-01-02T12:00:00Z", delete("restored.example"));
    life.beta("2028-01-04T12:00:00Z", transfer("transferred.example", TransferOp::Request));
    let name = "restored.example".into();
    let change = None;
    let restore = DomainRestore { name, op: RestoreOp::Request, report: None, change, overrules_case: None };
    life.alpha("2028-01-05T12:00:00Z", Command::DomainRestore(restore));
    life.alpha("2028-01-07T12:00:00Z", transfer("transferred.example", TransferOp::Approve));
    life.beta("2028-01-08T12:00:00Z", transfer("asked-for.example", TransferOp::Request));
    let name = "renewed.example".into();
    let from = "2028-12-20".into();
    life.alpha("2028-01-08T12:00:00Z", Command::DomainRenew(DomainRenew { name, from, period: None }));
    life.alpha("2028-01-09T12:00:00Z", life.create("new.example", 1));
    life.run(NOW, Actor::System, Command::Tick { limit: 500 });
    life.backend
}

struct LifecycleSeed {
    backend: Standalone,
    ids: SvTridGenerator,
}

impl LifecycleSeed {
    fn run(&self, at: &str, by: Actor, verb: Command) {
        let at = Timestamp::parse(at).unwrap();
        let command = Request { svtrid: self.ids.next(), issued: at, by, command: verb, credential: None };
        let outcome = self.backend.run_entry(StampedRequest { at, request: command.into() }).unwrap();
        assert!(matches!(outcome, Outcome::Done(_)), "{outcome:?}");
    }

    fn alpha(&self, at: &str, command: Command) {
        self.run(at, self.registrar("alpha"), command);
    }

    fn beta(&self, at: &str, command: Command) {
        self.run(at, self.registrar("beta"), command);
    }

    fn registrar(&self, handle: &str) -> Actor {
        Actor::Registrar(view::registrars(&self.backend.store().view(), handle).unwrap()[0].id)
    }

    /// Creates a TLD whose domains are not renewed automatically.
    fn create_tld(&self) {
        let policy = Policy {
            at_expiry: AtExpiry::Hold,
            auto_renew_grace_days: 0,
            expired_hold_days: 30,
            ..Policy::default()
        };
        let create = TldCreate { name: "hold".into(), roid_suffix: "HOLD".into(), policy };
        self.run("2026-12-01T12:00:00Z", Actor::operator("seed"), Command::TldCreate(Box::new(create)));
    }

    fn create(&self, name: &str, years: u16) -> Command {
        Command::DomainCreate(Box::new(DomainCreate {
            period: Some(Period { number: years, unit: PeriodUnit::Year }),
            authinfo: authinfo(),
            sponsor: None,
            ..super::minimal(name, "alpha")
        }))
    }
}

fn authinfo() -> NewAuthInfo {
    NewAuthInfo::for_import(&super::keys(), [3; SALT_LEN], "known to beta alone: K4ph").unwrap()
}

fn delete(name: &str) -> Command {
    Command::DomainDelete(DomainDelete { name: name.into(), cltrid: None })
}

fn transfer(name: &str, op: TransferOp) -> Command {
    let proof = authinfo().stored.map_or(AuthProof::Missing, AuthProof::Matches);
    Command::DomainTransfer(DomainTransfer { name: name.into(), op, period: None, proof })
}
