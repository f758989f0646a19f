//! Reads the scenarios in `tests/scenarios/lifecycle` and `tests/scenarios/verification`. The READMEs there explain
//! the format. Each is run through the rules, and over EPP.

use registry::Timestamp;
use std::{
    cell::RefCell,
    collections::BTreeSet,
    fmt,
    panic::{AssertUnwindSafe, catch_unwind},
};
use toml::{Table, Value};

const FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/scenarios/lifecycle/scenarios.toml");
const SCENARIO_KEYS: [&str; 7] = ["id", "story", "profile", "start", "choice", "with", "steps"];

pub struct Scenario {
    pub id: String,
    /// The profile, which is also the name of the scenario's TLD.
    pub profile: String,
    /// The policy of that TLD.
    pub policy: Table,
    /// The repository's settings.
    pub registry: Table,
    pub steps: Vec<Step>,
}

/// A command at an instant, and the expected state after it.
pub struct Step {
    pub at: Timestamp,
    keys: Table,
    /// The keys whose value nobody has asked for.
    unread: RefCell<BTreeSet<String>>,
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Value::Table(self.keys.clone()).fmt(f)
    }
}

impl Step {
    pub fn new(at: Timestamp, keys: Table) -> Step {
        let unread = RefCell::new(keys.keys().filter(|key| *key != "at").cloned().collect());
        Step { at, keys, unread }
    }

    fn get(&self, key: &str) -> Option<&Value> {
        self.unread.borrow_mut().remove(key);
        self.keys.get(key)
    }

    /// The keys that were neither used nor compared so far.
    pub fn unread(&self) -> Vec<String> {
        self.unread.borrow().iter().cloned().collect()
    }

    pub fn has(&self, key: &str) -> bool {
        self.keys.contains_key(key)
    }

    pub fn text(&self, key: &str) -> Option<&str> {
        self.get(key).map(|value| value.as_str().expect("a text"))
    }

    pub fn number(&self, key: &str) -> Option<u16> {
        let number = self.get(key)?.as_integer().and_then(|number| number.try_into().ok());
        Some(number.expect("a small number"))
    }

    /// Whether a flag is set. A missing one is false.
    pub fn is(&self, key: &str) -> bool {
        self.get(key).is_some_and(|value| value.as_bool().expect("true or false"))
    }

    pub fn list(&self, key: &str) -> Option<Vec<String>> {
        let list = self.get(key)?.as_array().expect("a list");
        Some(list.iter().map(|item| item.as_str().expect("a text").to_owned()).collect())
    }

    pub fn table(&self, key: &str) -> Option<&Table> {
        self.get(key).map(|value| value.as_table().expect("a table"))
    }

    pub fn sorted(&self, key: &str) -> Option<Vec<String>> {
        self.list(key).map(sorted)
    }
}

pub fn sorted(mut list: Vec<String>) -> Vec<String> {
    list.sort();
    list
}

/// The scenarios of the life cycle.
pub fn all() -> Vec<Scenario> {
    of_file(FILE)
}

/// The scenarios of another file in the same format.
pub fn of_file(path: &str) -> Vec<Scenario> {
    let text = std::fs::read_to_string(path).expect("the scenarios are part of the project");
    let file: Table = text.parse().expect("TOML");
    let scenarios = file["scenario"].as_array().expect("a list of stories");
    scenarios.iter().map(|scenario| read(scenario, &file)).collect()
}

/// Runs all scenarios, also after one has failed.
pub fn run_each(scenarios: &[Scenario], mut run: impl FnMut(&Scenario)) {
    let fails = |scenario: &&Scenario| catch_unwind(AssertUnwindSafe(|| run(scenario))).is_err();
    let failed: Vec<_> = scenarios.iter().filter(fails).map(|scenario| &scenario.id).collect();
    println!("{} stories were played", scenarios.len());
    assert!(failed.is_empty() && !scenarios.is_empty(), "{} stories failed: {failed:?}", failed.len());
}

fn read(scenario: &Value, file: &Table) -> Scenario {
    for key in scenario.as_table().expect("a story").keys() {
        assert!(SCENARIO_KEYS.contains(&key.as_str()), "a story has no key {key}");
    }
    let text = |key: &str| scenario[key].as_str().expect("a text").to_owned();
    let profile = text("profile");
    let mut policy = file["profile"][&profile].as_table().expect("a policy").clone();
    policy.extend(scenario.get("with").and_then(Value::as_table).cloned().unwrap_or_default());
    let start = Timestamp::parse(&text("start")).expect("an instant");
    let mut at = start;
    let steps = scenario["steps"].as_array().expect("a list of steps").iter().map(|step| {
        let keys = step.as_table().expect("a step").clone();
        at = keys.get("at").and_then(Value::as_str).map_or(at, |offset| after(start, offset));
        Step::new(at, keys)
    });
    let steps = steps.collect();
    let registry = file.get("registry").and_then(Value::as_table).cloned().unwrap_or_default();
    Scenario { id: text("id"), profile, policy, registry, steps }
}

/// Adds an offset such as `+1y45d` or `+1y-1s`, part by part from left to right.
pub fn after(start: Timestamp, offset: &str) -> Timestamp {
    let mut at = start;
    let mut number = String::new();
    for c in offset.trim_start_matches('+').chars() {
        if c.is_ascii_digit() || c == '-' {
            number.push(c);
            continue;
        }
        let n: i64 = number.parse().expect("a number before each unit");
        number.clear();
        at = match c {
            'y' => at.plus_years(u8::try_from(n).expect("years ahead")),
            'd' => at.plus_ms(n * 86_400_000),
            'h' => at.plus_ms(n * 3_600_000),
            'm' => at.plus_ms(n * 60_000),
            's' => at.plus_ms(n * 1000),
            other => panic!("{offset}: there is no unit {other}"),
        };
    }
    at
}
