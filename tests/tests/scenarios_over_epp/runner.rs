//! The registry of the scenarios, with sessions of three registrars and the operator's client.

use crate::scenarios_over_epp::{
    expectations, frames,
    scenario_parser::{Scenario, Step},
};
use admin::{CallError, Client};
use config::paths::admin_socket;
use operations::{
    Operation,
    cluster::AdvanceClock,
    domain::{DeleteDomain, MoveDomain, UpdateDomain},
    tld::{ApplyPolicy, PlanPolicy, PolicyApplied, PolicyPlanned},
};
use registry::Timestamp;
use std::collections::BTreeMap;
use tests::{
    epp_session::{Session, TestEppResponse},
    test_cluster::TestCluster,
};
use tokio::runtime::{Builder, Runtime};

pub const REGISTRARS: [&str; 3] = ["alpha", "beta", "gamma"];

/// A scenario's TLD. Names in the scenario that end with the profile's name belong to it.
struct ScenarioTld {
    profile: String,
    name: String,
}

pub struct Runner {
    pub registry: TestCluster,
    sessions: Vec<Session>,
    operator: Client,
    runtime: Runtime,
    now: Timestamp,
    tlds: Vec<ScenarioTld>,
    /// The last authInfo of each name.
    secrets: BTreeMap<String, String>,
    /// The handles that the registry chose for copies, by those in the scenarios.
    copies: BTreeMap<String, String>,
    /// Messages that were not compared yet, by TLD.
    messages: BTreeMap<String, Vec<String>>,
    /// Expectations that registrars can't see, and how often they occurred.
    unseen: BTreeMap<String, usize>,
}

impl Runner {
    /// Starts a registry at the time `now`, with a TLD for each scenario.
    pub fn start(now: Timestamp, scenarios: &[Scenario]) -> Runner {
        let registry = TestCluster::start_with_fixed_clock(1, &now.to_string());
        let sessions = REGISTRARS.map(|registrar| registry.session(1, registrar)).into();
        let operator = Client::socket(&admin_socket(&registry.data_dir, 1));
        let runtime = Builder::new_current_thread().enable_all().build().unwrap();
        let zone = |(n, scenario): (usize, &Scenario)| ScenarioTld {
            profile: scenario.profile.clone(),
            name: format!("{}{n}", scenario.profile),
        };
        let tlds = scenarios.iter().enumerate().map(zone).collect();
        let (secrets, copies, messages, unseen) = Default::default();
        let mut runner =
            Runner { registry, sessions, operator, runtime, now, tlds, secrets, copies, messages, unseen };
        for (n, scenario) in scenarios.iter().enumerate() {
            runner.create_tld(n, scenario);
        }
        for name in frames::EXTERNAL_HOSTS {
            assert_eq!(runner.send("gamma", &frames::host_create(name, false)).code, 1000, "{name}");
        }
        runner
    }

    fn call<O: Operation>(&self, operation: &O) -> Result<O::Reply, CallError> {
        self.runtime.block_on(self.operator.call(operation))
    }

    /// Creates a TLD as `tld apply FILE` does.
    fn create_tld(&self, n: usize, scenario: &Scenario) {
        let name = &self.tlds[n].name;
        // The scenarios don't say how long an authInfo is valid.
        let head = format!("zone = \"{name}\"\nroid_suffix = \"Z{n}\"\nauthinfo_days = 0\n");
        let admission = if scenario.policy.contains_key("registrars") { "" } else { "registrars = 'all'\n" };
        let file = head + admission + &scenario.policy.to_string();
        let plan = match self.call(&PlanPolicy { file: file.clone(), lists: BTreeMap::new() }).unwrap() {
            PolicyPlanned::Plan(plan) => plan.number,
            PolicyPlanned::Mistakes(mistakes) => panic!("{}: {mistakes:?}\n{file}", scenario.id),
        };
        let applied =
            self.call(&ApplyPolicy { file, lists: BTreeMap::new(), plan, reason: String::new() }).unwrap();
        assert!(matches!(applied, PolicyApplied::Done { .. }), "{}: {applied:?}", scenario.id);
    }

    pub fn move_to(&mut self, at: Timestamp) {
        let seconds = (at.0 - self.now.0) / 1000;
        if seconds > 0 {
            let by = format!("{seconds}s").parse().unwrap();
            assert_eq!(self.call(&AdvanceClock { by }).unwrap().now.0, at);
            self.now = at;
        }
    }

    pub fn send(&mut self, by: &str, command: &str) -> TestEppResponse {
        let at = REGISTRARS.iter().position(|registrar| *registrar == by).expect("a registrar");
        self.sessions[at].command(command).unwrap()
    }

    /// Converts a name in a scenario to its name in this registry. Names without a dot are contacts.
    pub fn local_name(&self, n: usize, name: &str) -> String {
        if !name.contains('.') {
            let handle = format!("{name}-{n}");
            return self.copies.get(&handle).cloned().unwrap_or(handle);
        }
        let ScenarioTld { profile, name: zone } = &self.tlds[n];
        let inside = name.strip_suffix(profile.as_str()).filter(|rest| rest.ends_with('.'));
        inside.map_or_else(|| name.to_owned(), |rest| format!("{rest}{zone}"))
    }

    /// Runs a step and checks its expectations.
    pub fn play(&mut self, n: usize, step: &Step, next: Option<&Step>) -> Result<(), String> {
        if let Some(command_name) = step.text("do") {
            let by = step.text("by").unwrap();
            let code = step.number("code").unwrap();
            let name = self.local_name(n, step.text("name").unwrap());
            if by == "operator" {
                self.operate(command_name, &name, step, code)?;
            } else {
                let command = self.command(n, command_name, &name, step);
                let response = self.send(by, &command);
                if response.code != code {
                    return Err(response.xml);
                }
            }
        }
        if let Some(copy) = step.text("registrant_is") {
            self.find_copy(n, step, copy)?;
        }
        self.collect_messages();
        let zone = self.tlds[n].name.clone();
        let early = expectations::unexpected(self.messages.remove(&zone).unwrap_or_default(), step)?;
        // If a command makes something due immediately, the leader does it a moment later. The scenario checks it after a
        // second, but the message may already have arrived.
        let is_next = |next: &Step| step.has("do") && next.at == step.at.plus_ms(1000);
        if !early.is_empty() && !next.is_some_and(is_next) {
            return Err(format!("messages that were not expected: {early:?}"));
        }
        self.messages.insert(zone, early);
        expectations::compare(self, n, step)
    }

    /// Checks that the domain's registrant is a new contact of its sponsor, and remembers it under the scenario's handle.
    fn find_copy(&mut self, n: usize, step: &Step, copy: &str) -> Result<(), String> {
        let name = self.local_name(n, step.text("see").or(step.text("name")).unwrap());
        let sponsor = step.text("sponsor").expect("registrant_is comes with sponsor");
        let domain = self.send(sponsor, &frames::info(&name));
        let handle = domain.text("registrant").ok_or_else(|| domain.xml.clone())?;
        let contact = self.send(sponsor, &frames::contact_info(handle));
        let original = self.local_name(n, copy.strip_suffix("-copy").expect("the handle of a copy"));
        if handle == original || contact.text("clID") != Some(sponsor) {
            return Err(format!("the registrant is no copy for {sponsor}: {}", contact.xml));
        }
        self.copies.insert(format!("{copy}-{n}"), handle.to_owned());
        Ok(())
    }

    /// Runs an operator's command on a domain and checks whether it succeeds or is refused.
    fn operate(&self, command: &str, name: &str, step: &Step, code: u16) -> Result<(), String> {
        let name = name.to_owned();
        let reason = "the story wants it".to_owned();
        let list = |key: &str| step.list(key).unwrap_or_default();
        let done = match command {
            "update" => {
                let add = list("add");
                let remove = list("rem");
                self.call(&UpdateDomain { name, add, remove, reason, ..UpdateDomain::default() })
            }
            "delete" => self.call(&DeleteDomain { name, reason }),
            "move" => self.call(&MoveDomain { name, to: step.text("to").unwrap().to_owned(), reason }),
            other => panic!("the operator has no verb {other}"),
        };
        match done {
            Ok(_) if code < 2000 => Ok(()),
            Err(CallError::Failed(_)) if code >= 2000 => Ok(()),
            other => Err(format!("the operator's {command} came to {other:?}, expected {code}")),
        }
    }

    fn command(&mut self, n: usize, command_name: &str, name: &str, step: &Step) -> String {
        let hosts = |key: &str| -> Vec<String> {
            step.list(key).unwrap_or_default().iter().map(|host| self.local_name(n, host)).collect()
        };
        let contact = step.text("registrant").map(|handle| self.local_name(n, handle));
        match command_name {
            "create" => {
                let hosts = if step.list("ns").is_some() {
                    hosts("ns")
                } else {
                    frames::EXTERNAL_HOSTS.map(str::to_owned).into()
                };
                let secret = secret(self.secrets.len());
                let command = frames::create(name, step, &hosts, contact.as_deref(), &secret);
                // A refused create sets no authInfo.
                if step.number("code") == Some(1000) {
                    self.secrets.insert(name.to_owned(), secret);
                }
                command
            }
            "renew" => {
                let from = step.text("from").map(str::to_owned).or_else(|| {
                    let known = self.info(name)?;
                    known.text("exDate").map(|at| at[..10].to_owned())
                });
                frames::renew(name, &from.expect("the name is there"), step)
            }
            "delete" => frames::delete(name),
            "update" => {
                let hosts = [hosts("add_ns"), hosts("rem_ns")];
                let new = step.text("auth").map(|_| secret(1_000 + self.secrets.len()));
                let command = frames::update(name, step, hosts, contact.as_deref(), new.as_deref());
                self.secrets.extend(new.map(|new| (name.to_owned(), new)));
                command
            }
            "restore" => frames::restore(name, step),
            "transfer" => {
                let usual = if step.text("op") == Some("request") { "right" } else { "none" };
                let given = match step.text("auth").unwrap_or(usual) {
                    "right" => self.secrets.get(name).cloned(),
                    "wrong" => Some(secret(999)),
                    _ => None,
                };
                frames::transfer(name, step, given.as_deref())
            }
            "host-create" => frames::host_create(name, name.ends_with(&self.tlds[n].name)),
            "host-delete" => frames::host_delete(name),
            "host-rename" => frames::host_rename(name, &self.local_name(n, step.text("to").unwrap())),
            "contact-create" => frames::contact_create(name),
            "contact-update" => frames::contact_update(name),
            "contact-delete" => frames::contact_delete(name),
            other => panic!("there is no verb {other}"),
        }
    }

    /// Returns a domain as its sponsor sees it.
    pub fn info(&mut self, name: &str) -> Option<TestEppResponse> {
        let mut responses = REGISTRARS.iter().map(|registrar| self.send(registrar, &frames::info(name)));
        responses.find(|response| response.code == 1000)
    }

    /// Reads and acknowledges all messages of all registrars.
    fn collect_messages(&mut self) {
        for registrar in REGISTRARS {
            loop {
                let response = self.send(registrar, "<poll op=\"req\"/>");
                if response.code != 1301 {
                    break;
                }
                let id = expectations::attributes(&response.xml, "msgQ", "id").concat();
                let name = response.text("name").unwrap_or_default();
                let zone = name.rsplit('.').next().unwrap_or_default().to_owned();
                let message = format!("{registrar} {}", expectations::kind(&response));
                self.messages.entry(zone).or_default().push(message);
                self.send(registrar, &format!("<poll op=\"ack\" msgID=\"{id}\"/>"));
            }
        }
    }

    /// Counts an expectation that can't be seen over EPP.
    pub fn miss(&mut self, fact: &str) {
        *self.unseen.entry(fact.to_owned()).or_default() += 1;
    }

    pub fn unseen(&self) -> String {
        let all: Vec<String> =
            self.unseen.iter().map(|(fact, times)| format!("{fact} {times} times")).collect();
        format!("not seen over EPP: {}", all.join(", "))
    }
}

/// Returns an authInfo that is strong enough for RFC 9154, different for each number.
fn secret(number: usize) -> String {
    format!("Story-{number:04}-aB3$xY9%kL7+")
}
