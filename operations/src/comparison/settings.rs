//! What applies to the whole registry: settings, branding, keys, accepted findings and maintenance.

use super::{
    ComparedKind, EmptyMeaning,
    collector::{Collector, Fields},
    field::Field,
};
use registry::{
    auth::approval::ApprovalSettings,
    crypto::keys::{EpochStage, KeyEpoch},
    engine::tables::{
        ACCEPTED_FINDING, APPROVAL_SETTINGS, BRANDING, KEY_EPOCH, MAINTENANCE, PUBLIC_SETTINGS, QUERY_RULE,
        RECOVERY_KEY, REPOSITORY,
    },
    notices::{Impact, MaintenancePlan},
    registrar::WriteBudget,
    repository::{
        Repository, RepositorySettings,
        public_settings::PublicSettings,
        query_rules::{QueryRule, StoredQueryRule},
    },
    tld::branding::{Branding, Logo},
    types::dnssec::hex,
};
use ring::digest::{SHA256, digest};
use std::num::NonZero;
use storage::StorageError;

pub(super) fn compare(all: &mut Collector<'_>) -> Result<(), StorageError> {
    for row in all.rows.of(&REPOSITORY)? {
        all.record(ComparedKind::Settings, "", &row, repository)?;
    }
    for row in all.rows.of(&PUBLIC_SETTINGS)? {
        all.setting(ComparedKind::Settings, "", &row, |it| Ok(public(&it.cloned().unwrap_or_default())))?;
    }
    for row in all.rows.of(&QUERY_RULE)? {
        all.record(ComparedKind::QueryRule, &row.key, &row, query_rule)?;
    }
    for row in all.rows.of(&APPROVAL_SETTINGS)? {
        all.setting(ComparedKind::ApprovalSettings, "", &row, approval_settings)?;
    }
    for row in all.rows.of(&BRANDING)? {
        all.setting(ComparedKind::Branding, "", &row, branding)?;
    }
    for row in all.rows.of(&KEY_EPOCH)? {
        all.record(ComparedKind::SealingKey, row.key, &row, key_epoch)?;
    }
    for row in all.rows.of(&RECOVERY_KEY)? {
        all.record(ComparedKind::RecoveryKey, row.key, &row, |key| Ok(vec![Field::text("public key", key)]))?;
    }
    for row in all.rows.of(&ACCEPTED_FINDING)? {
        all.setting(ComparedKind::Finding, &row.key, &row, |it| {
            Ok(vec![Field::words("state", [if it.is_some() { "accepted" } else { "open" }])])
        })?;
    }
    for row in all.rows.of(&MAINTENANCE)? {
        // A new one gets another number when it is really written.
        let name = if row.before.is_some() { row.key.to_string() } else { String::new() };
        all.record(ComparedKind::Maintenance, name, &row, |it| maintenance(&it.item.plan))?;
    }
    Ok(())
}

fn repository(repository: &Repository) -> Fields {
    let mut fields = general(&repository.settings);
    fields.push(Field::switch("restore hold", repository.held_since.is_some()));
    Ok(fields)
}

/// The settings have their names in the API.
pub(super) fn general(settings: &RepositorySettings) -> Vec<Field> {
    let RepositorySettings {
        email_change_hours,
        mails_a_day,
        quiet_days,
        open_requests,
        mail_domains,
        retention,
        registrar_api,
        write_budget,
        epp_wait_max_s,
    } = settings;

    let mut fields = vec![
        Field::optional("email_change_hours", NonZero::new(*email_change_hours))
            .if_empty(EmptyMeaning::NotRequired),
        Field::text("mails_a_day", mails_a_day),
        Field::text("quiet_days", quiet_days),
        Field::text("open_requests", open_requests),
        Field::list("mail_domains", mail_domains),
        Field::switch("registrar_api", *registrar_api),
        Field::text("write_budget", write_budget),
        Field::text("max_wait_seconds", epp_wait_max_s.unwrap_or(WriteBudget::WAIT_MAX_S)),
    ];
    for (name, days) in retention.by_name() {
        fields.push(Field::optional(name, NonZero::new(days)).if_empty(EmptyMeaning::Off));
    }
    fields
}

pub(super) fn public(settings: &PublicSettings) -> Vec<Field> {
    let PublicSettings { terms, terms_url, unlimited, das_single_digit, drills, whois: _, das: _, rdap: _ } =
        settings;
    let mut fields = vec![
        Field::optional("terms", terms.as_ref()).if_empty(EmptyMeaning::Default),
        Field::optional("terms_url", terms_url.as_ref()),
        Field::list("unlimited", unlimited),
        Field::switch("das_single_digit", *das_single_digit),
        Field::switch("drills", *drills),
    ];
    fields.extend(settings.rates_by_name().map(|(name, rate)| Field::text(name, rate)));
    fields
}

fn query_rule(stored: &StoredQueryRule) -> Fields {
    let QueryRule { network: _, services, is_blocked, rate, quota, until } = &stored.rule;
    Ok(vec![
        Field::list("services", services),
        Field::switch("block", *is_blocked),
        Field::optional("rate", *rate).if_empty(EmptyMeaning::Default),
        Field::optional("quota", *quota),
        Field::time("end", *until).if_empty(EmptyMeaning::Never),
        Field::text("reason", &stored.reason),
    ])
}

fn approval_settings(settings: Option<&ApprovalSettings>) -> Fields {
    let ApprovalSettings { registrar_access, payments, delegations } = settings.copied().unwrap_or_default();
    Ok(vec![
        Field::switch("registrar access", registrar_access),
        Field::switch("payments", payments),
        Field::switch("delegations", delegations),
    ])
}

fn branding(branding: Option<&Branding>) -> Fields {
    let Branding { name, color, logo } = branding.cloned().unwrap_or_default();
    let describe =
        |logo: Logo| format!("{}, SHA-256 {}", logo.media_type, hex(digest(&SHA256, &logo.bytes).as_ref()));
    Ok(vec![
        Field::optional("name", name).if_empty(EmptyMeaning::Default),
        Field::optional("color", color).if_empty(EmptyMeaning::Default),
        Field::optional("logo", logo.map(describe)),
    ])
}

fn key_epoch(epoch: &KeyEpoch) -> Fields {
    let (state, end) = match epoch.stage {
        EpochStage::Proposed => ("proposed", None),
        EpochStage::Active { .. } => ("active", None),
        EpochStage::Retiring { at, .. } => ("active", Some(at)),
        EpochStage::Retired { at } => ("retired", Some(at)),
    };
    Ok(vec![Field::words("state", [state]), Field::time("retirement", end).if_empty(EmptyMeaning::Never)])
}

fn maintenance(plan: &MaintenancePlan) -> Fields {
    let MaintenancePlan { start, end, systems, is_emergency: _, description, url, tlds } = plan;
    let systems_with = |impact| systems.iter().filter(move |it| it.impact == impact).map(|it| &it.name);
    Ok(vec![
        Field::words("reason", [plan.reason()]),
        Field::time("start", *start),
        Field::time("end", *end),
        Field::list("full impact", systems_with(Impact::Full)),
        Field::list("partial impact", systems_with(Impact::Partial)),
        Field::list("no impact", systems_with(Impact::None)),
        Field::list("TLDs", tlds).if_empty(EmptyMeaning::All),
        Field::optional("details URL", url.as_ref()),
        Field::optional("description", description.as_ref()),
    ])
}
