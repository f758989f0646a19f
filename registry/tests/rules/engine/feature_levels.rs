//! A released feature level is frozen: nodes of that release don't know what is added to it later.

use registry::{
    Command,
    engine::feature_level::{FIRST, NEWEST},
    tld::KEYS,
};

struct Released {
    level: u8,
    commands: usize,
    last_command: Option<&'static str>,
    features: usize,
    policy_keys: usize,
}

/// Add a line with each release, and never change one.
const RELEASED: &[Released] = &[
    Released { level: 1, commands: 97, last_command: Some("list_export"), features: 0, policy_keys: 53 },
    Released { level: 2, commands: 1, last_command: Some("domain_class"), features: 18, policy_keys: 0 },
    Released { level: 3, commands: 39, last_command: Some("registry_lock"), features: 23, policy_keys: 17 },
    Released { level: 4, commands: 42, last_command: Some("sandbox_balance"), features: 13, policy_keys: 5 },
    Released { level: 5, commands: 11, last_command: Some("bulk_step"), features: 24, policy_keys: 0 },
    Released { level: 6, commands: 5, last_command: Some("card_payment"), features: 14, policy_keys: 7 },
    Released { level: 7, commands: 0, last_command: None, features: 13, policy_keys: 1 },
    Released { level: 8, commands: 5, last_command: Some("invoice_correct"), features: 10, policy_keys: 0 },
    Released { level: 9, commands: 3, last_command: Some("account_close"), features: 12, policy_keys: 1 },
    Released {
        level: 10,
        commands: 6,
        last_command: Some("query_rule_remove"),
        features: 35,
        policy_keys: 0,
    },
];

/// The level of each feature. They are private, so this reads their table.
fn feature_levels() -> impl Iterator<Item = u8> {
    let table = include_str!("../../../src/engine/feature.rs");
    table.lines().filter_map(|line| line.split_once(" = ")?.1.split_once(',')?.0.parse().ok())
}

#[test]
fn nothing_new_claims_a_released_level() {
    // Commands are only appended, so with rising levels the counts pin the level of each one.
    assert!(Command::LEVELS.is_sorted_by_key(|(_, since)| *since), "a new command needs level {NEWEST}");

    for released in RELEASED {
        let level = released.level;
        let commands: Vec<_> =
            Command::LEVELS.iter().filter(|(_, since)| *since == level).map(|(name, _)| *name).collect();
        let features = feature_levels().filter(|since| *since == level);
        let keys = KEYS.iter().filter(|key| key.since == level);

        assert_eq!(commands.last().copied(), released.last_command, "level {level} is released");
        assert_eq!(commands.len(), released.commands, "the commands of the released level {level}");
        assert_eq!(features.count(), released.features, "the features of the released level {level}");
        assert_eq!(keys.count(), released.policy_keys, "the policy keys of the released level {level}");
    }
}

#[test]
fn every_earlier_level_is_pinned() {
    for level in FIRST..NEWEST {
        assert!(RELEASED.iter().any(|released| released.level == level), "add level {level} to RELEASED");
    }
}

#[test]
fn every_declared_level_can_be_reached() {
    let commands = Command::LEVELS.iter().map(|(_, since)| *since);
    for level in commands.chain(feature_levels()).chain(KEYS.iter().map(|key| key.since)) {
        assert!((FIRST..=NEWEST).contains(&level), "there is no level {level}");
    }
}
