//! The epochs of the sealing keys. Secrets are never sent here: exporting and importing work on files.

use crate::{
    ApiError, Context, Mutation, Query, Workflow,
    api_error::ApiErrorKind,
    context::scan,
    node_control::NodeKeys,
    operation::Prepared,
    values::{DateTime, Open},
};
use clap::Args;
use registry::{
    Command, CommandKind,
    auth::approval,
    crypto::{
        keys::{self, EpochStage, KeyEpoch, KeyFingerprint},
        recovery_key::{self, RecoveryKey, RecoveryKeySet},
        seal::SECRET_LEN,
    },
    engine::tables::{CONTACT, DOMAIN, KEY_EPOCH, REGISTRAR, USER},
    key_rotation::{KeyActivate, KeyPropose, KeyRetire},
    types::authinfo::AuthInfo,
    view::state_time,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, fmt};
use storage::{Read, StorageError, View};
use words::words;

/// Lists the epochs of the sealing keys, which encrypt personal data: how much each seals, and which nodes have it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ListKeys {}

impl Query for ListKeys {
    async fn run(self, context: &Context) -> Result<KeysView, ApiError> {
        let by_node = context.services().control.node_keys().await;
        scan(context.view().await?, move |view| Ok(overview(view, &by_node)?)).await
    }
}

/// The epochs, how much is sealed with each, and which nodes have them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct KeysView {
    /// The epoch for new records; absent until the first one is registered.
    pub current: Option<u32>,
    /// Oldest first.
    pub epochs: Vec<EpochView>,
    /// Voters and standbys that did not report their keys, and why.
    pub silent: Vec<UnreachableNode>,
    /// The public half of the recovery key, in hexadecimal digits.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recovery_key: Option<String>,
    /// Whether the registry has no recovery key, although its feature level allows one.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_recovery_key: bool,
}

words! {
    /// The stage of a key epoch. An unregistered one is known only from the data that it has sealed.
    pub enum EpochStageKind {
        Proposed = "proposed",
        Active = "active",
        Retiring = "retiring",
        Retired = "retired",
        Unregistered = "unregistered",
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct EpochView {
    pub epoch: u32,
    /// The first 8 bytes of the secret's SHA-256, in hexadecimal digits; absent if no node has registered it.
    pub fingerprint: Option<String>,
    /// `proposed`, `active`, `retiring`, `retired`, or `unregistered`.
    pub stage: Open<EpochStageKind>,
    /// When it became active.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since: Option<DateTime>,
    /// When its authInfo will be, or was, unset.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ends: Option<DateTime>,
    /// How many contacts are sealed with it.
    pub contacts: u64,
    /// How many registrar passwords are sealed with it.
    pub passwords: u64,
    /// How many domains and contacts have an authInfo made with it.
    pub authinfo: u64,
    /// Nodes that have its secret.
    pub held_by: Vec<u64>,
    /// Nodes that need its secret but don't have it.
    pub missing_on: Vec<u64>,
    /// Nodes that have a different secret.
    pub differs_on: Vec<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct UnreachableNode {
    pub id: u64,
    pub why: String,
}

/// Generates a new secret, saves it beside the backups, distributes it to every voter and standby, and seals with it from
/// then on.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RotateKey {
    /// Don't wait until the backup location has the new key, for example after a break-in
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[arg(long)]
    pub now: bool,
}

impl Workflow for RotateKey {
    /// Proposes the epoch, distributes its secret, and only then makes it current. So every node and the backups have the
    /// secret before anything is sealed with it.
    async fn execute(self, context: &Context) -> Result<KeyRotated, ApiError> {
        ensure_no_recovery_key_waits(&context.view().await?)?;
        let (epoch, proposed) = next_epoch(&context.view().await?)?;
        let control = &context.services().control;
        // If the backups can't take a key, this first try fails before a new one is on the disk.
        self.back_up_keys(context).await?;
        let fingerprint = control.generate_key(epoch, proposed).await.map_err(not_rotated)?;
        self.back_up_keys(context).await?;
        if proposed != Some(fingerprint) {
            context.write(Command::KeyPropose(KeyPropose { epoch, fingerprint })).await?;
        }
        let mut nodes = control.distribute_key(epoch).await.map_err(not_rotated)?;
        nodes.sort_unstable();
        let svtrid = context.write(Command::KeyActivate(KeyActivate { epoch, fingerprint })).await?.svtrid;
        Ok(KeyRotated { epoch, fingerprint: fingerprint.to_string(), nodes, svtrid: svtrid.to_string() })
    }
}

impl RotateKey {
    async fn back_up_keys(&self, context: &Context) -> Result<(), ApiError> {
        if self.now {
            return Ok(());
        }
        let recovery_key = recovery_key::current(&context.view().await?)?;
        context.services().control.back_up_keys(recovery_key).await.map_err(|error| {
            let message =
                format!("the key was not replaced, because later backups couldn't be restored: {error}");
            ApiError::new(ApiErrorKind::Refused, "key_not_backed_up", message)
        })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct KeyRotated {
    pub epoch: u32,
    pub fingerprint: String,
    /// The nodes that have it.
    pub nodes: Vec<u64>,
    pub svtrid: String,
}

/// Announces when an epoch's authInfo will be unset. After that, the epoch is retired.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RetireKey {
    /// The epoch's number
    pub epoch: u32,
    /// When: a date, or an instant as 2027-03-01T12:00:00Z
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[arg(long, value_name = "TIME", required_unless_present = "now")]
    pub at: Option<DateTime>,
    /// At once, as after a break-in
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[arg(long, conflicts_with = "at")]
    pub now: bool,
}

impl Mutation for RetireKey {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let at = match (self.at, self.now) {
            (Some(at), false) => at.0,
            (None, true) => context.services().backend.now(),
            _ => return Err(ApiError::bad_request("retirement_time", "set either at or now")),
        };
        let retire = KeyRetire { epoch: self.epoch, at, is_immediate: self.now };
        Ok(Prepared::new(Command::KeyRetire(retire)))
    }
}

/// Sets the recovery key. The nodes encrypt the sealing keys to it, and save them beside the backups.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetRecoveryKey {
    /// An X25519 public key, as 64 hexadecimal digits.
    pub public_key: String,
    /// Without this, the request is refused if the registry has a recovery key.
    #[serde(default)]
    pub replace: bool,
}

impl Mutation for SetRecoveryKey {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let invalid =
            || ApiError::bad_request("public_key", "this is no X25519 public key of 64 hexadecimal digits");
        let key = RecoveryKey::parse(&self.public_key).ok_or_else(invalid)?;
        // A point of low order would stop all backups.
        config::encrypt_key(key, 0, &[0; SECRET_LEN]).map_err(|_| invalid())?;
        let set = if self.replace {
            RecoveryKeySet::next(&context.view().await?, key)?
        } else {
            RecoveryKeySet::first(key)
        };
        Ok(Prepared::new(Command::RecoveryKeySet(set)))
    }
}

/// The new secret would be encrypted to the old recovery key, which may be stolen.
fn ensure_no_recovery_key_waits(view: &View) -> Result<(), ApiError> {
    for (number, request) in approval::pending(view, state_time(view))? {
        if request.command_kind() == Some(CommandKind::RecoveryKeySet) {
            let message =
                format!("a new recovery key waits as approval {number}; approve or reject it first");
            return Err(ApiError::new(ApiErrorKind::Refused, "recovery_key_waits", message));
        }
    }
    Ok(())
}

fn not_rotated(error: impl fmt::Display) -> ApiError {
    ApiError::new(ApiErrorKind::Unavailable, "key_not_distributed", error.to_string())
}

/// The next epoch, and its proposed fingerprint if an earlier rotation was not finished.
fn next_epoch(view: &View) -> Result<(u32, Option<KeyFingerprint>), ApiError> {
    if keys::current(view)?.is_none() {
        let reason =
            "the first key epoch is not registered yet; the leader does it within a second, try again";
        return Err(ApiError::new(ApiErrorKind::Unavailable, "no_key_epoch", reason));
    }
    let epoch = keys::next(view)?;
    Ok((epoch, view.get(&KEY_EPOCH, &epoch)?.map(|known| known.fingerprint)))
}

fn overview(view: &View, by_node: &BTreeMap<u64, NodeKeys>) -> Result<KeysView, StorageError> {
    let mut epochs: BTreeMap<u32, EpochView> = keys::all(view)?
        .into_iter()
        .map(|(number, known)| (number, to_view(number, &known, by_node)))
        .collect();
    count_sealed(view, &mut epochs)?;
    let silent = by_node.iter().filter_map(|(id, reply)| {
        let reason = reply.as_ref().err()?.to_string();
        Some(UnreachableNode { id: *id, why: reason })
    });
    Ok(KeysView {
        current: keys::current(view)?,
        silent: silent.collect(),
        epochs: epochs.into_values().collect(),
        recovery_key: recovery_key::current(view)?.map(|key| key.to_string()),
        needs_recovery_key: recovery_key::is_missing(view)?,
    })
}

fn to_view(number: u32, known: &KeyEpoch, by_node: &BTreeMap<u64, NodeKeys>) -> EpochView {
    let replies =
        || by_node.iter().filter_map(|(id, reply)| Some((*id, reply.as_ref().ok()?.get(&number).copied())));
    let nodes = |wanted: fn(Option<KeyFingerprint>, KeyFingerprint) -> bool| -> Vec<u64> {
        replies().filter(|(_, found)| wanted(*found, known.fingerprint)).map(|(id, _)| id).collect()
    };
    let (stage, since, ends) = match known.stage {
        EpochStage::Proposed => (EpochStageKind::Proposed, None, None),
        EpochStage::Active { since } => (EpochStageKind::Active, Some(since), None),
        EpochStage::Retiring { since, at } => (EpochStageKind::Retiring, Some(since), Some(at)),
        EpochStage::Retired { at } => (EpochStageKind::Retired, None, Some(at)),
    };
    EpochView {
        epoch: number,
        fingerprint: Some(known.fingerprint.to_string()),
        stage: stage.into(),
        since: since.map(DateTime),
        ends: ends.map(DateTime),
        held_by: nodes(|found, known| found == Some(known)),
        missing_on: if known.is_needed() { nodes(|found, _| found.is_none()) } else { Vec::new() },
        differs_on: nodes(|found, known| found.is_some_and(|other| other != known)),
        ..EpochView::default()
    }
}

/// Reads every contact, registrar, user and domain, which takes seconds for each million.
fn count_sealed(view: &View, epochs: &mut BTreeMap<u32, EpochView>) -> Result<(), StorageError> {
    let mut at = |epoch: u32, add: fn(&mut EpochView)| {
        let unregistered =
            || EpochView { epoch, stage: EpochStageKind::Unregistered.into(), ..EpochView::default() };
        add(epochs.entry(epoch).or_insert_with(unregistered));
    };
    let made_with = |authinfo: Option<AuthInfo>| authinfo.map(|a| a.epoch);
    for item in view.range(&CONTACT, ..) {
        let (_, contact) = item?;
        at(contact.sealed.epoch, |epoch| epoch.contacts += 1);
        made_with(contact.authinfo).into_iter().for_each(|number| at(number, |epoch| epoch.authinfo += 1));
    }
    for item in view.range(&REGISTRAR, ..) {
        at(item?.1.password.epoch, |epoch| epoch.passwords += 1);
    }
    for item in view.range(&USER, ..) {
        let (_, user) = item?;
        user.password.iter().for_each(|sealed| at(sealed.epoch, |epoch| epoch.passwords += 1));
    }
    for item in view.range(&DOMAIN, ..) {
        made_with(item?.1.authinfo).into_iter().for_each(|number| at(number, |epoch| epoch.authinfo += 1));
    }
    Ok(())
}
