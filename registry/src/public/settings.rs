//! The repository, the query rules and the TLDs. An edge has them in their own tables and types, with a default in place of
//! each private value. So the code that finds a name's TLD and checks its label is the same at every node.

use super::derivation::{DerivedRow, Deriver, encode};
use crate::{
    Timestamp,
    repository::{
        Repository, RepositorySettings,
        query_rules::{QueryRule, StoredQueryRule},
    },
    tld::{LabelPattern, Policy, Tld},
};
use storage::{RawKey, codec};

pub(super) fn repository_row(_: &Deriver<'_>, _: &RawKey, stored: &[u8]) -> DerivedRow {
    encode(Some(public_repository(codec::decode_record(stored)?)))
}

pub(super) fn tld_row(_: &Deriver<'_>, _: &RawKey, stored: &[u8]) -> DerivedRow {
    encode(Some(public_tld(codec::decode_record(stored)?)))
}

pub(super) fn query_rule_row(_: &Deriver<'_>, _: &RawKey, stored: &[u8]) -> DerivedRow {
    encode(Some(public_query_rule(codec::decode_record(stored)?)))
}

fn public_query_rule(StoredQueryRule { rule, reason: _, is_exemption }: StoredQueryRule) -> StoredQueryRule {
    let QueryRule { network, services, is_blocked, rate, quota, until } = rule;
    StoredQueryRule {
        rule: QueryRule { network, services, is_blocked, rate, quota, until },
        reason: String::new(),
        is_exemption,
    }
}

fn public_repository(repository: Repository) -> Repository {
    let Repository {
        name,
        roid_suffix,
        still_clock,
        is_dev,
        documentation_addresses: _,
        held_since: _,
        settings: _,
    } = repository;
    Repository {
        name,
        roid_suffix,
        still_clock,
        is_dev,
        documentation_addresses: false,
        held_since: None,
        settings: RepositorySettings::default(),
    }
}

fn public_tld(tld: Tld) -> Tld {
    let Tld { id, roid_suffix, import, policy, outage, created: _, pause: _, row: _ } = tld;
    Tld {
        id,
        roid_suffix,
        // Only whether one runs.
        import: import.and(Some(0)),
        policy: public_policy(policy),
        // It extends grace periods.
        outage,
        created: Timestamp::default(),
        pause: None,
        row: (0, 0),
    }
}

/// A key is private unless it stands here. An architecture test keeps anonymous queries to these keys.
fn public_policy(policy: Policy) -> Policy {
    Policy {
        icann: policy.icann,
        hosts: policy.hosts,
        dnssec: policy.dnssec,
        dns: policy.dns,
        lock_after_create_days: policy.lock_after_create_days,
        lock_after_transfer_days: policy.lock_after_transfer_days,
        publish: policy.publish,
        rdap_search: policy.rdap_search,
        contact_form: policy.contact_form,
        registrant_page: policy.registrant_page,
        phases: policy.phases,
        idn: policy.idn,
        idn_only: policy.idn_only,
        variants: policy.variants,
        label_length: policy.label_length,
        patterns: public_patterns(policy.patterns),
        drop_list: policy.drop_list,
        currencies: if policy.drop_fee.is_some() { policy.currencies } else { Vec::new() },
        drop_fee: policy.drop_fee,
        ..Policy::default()
    }
}

/// A pattern without a status stays only as an exception to a later one.
fn public_patterns(mut patterns: Vec<LabelPattern>) -> Vec<LabelPattern> {
    let count = patterns.iter().rposition(|row| row.status.is_some()).map_or(0, |last| last + 1);
    patterns.truncate(count);
    let without_class = |LabelPattern { pattern, status, class: _ }: LabelPattern| LabelPattern {
        pattern,
        status,
        class: None,
    };
    patterns.into_iter().map(without_class).collect()
}
