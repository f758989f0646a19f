//! The epochs of the sealing keys: which nodes have them, what is still sealed with them, how to add one and how to
//! retire one.

use super::{Context, Handle, NodeControl, scan};
use crate::wire::{
    ApiError, ApiErrorKind, DateTime, EpochView, KeyRotated, KeysView, ListKeys, Receipt, RetireKey,
    RotateKey, UnreachableNode,
};
use registry::{
    Backend, Command,
    crypto::{
        keys,
        keys::{EpochStage, KeyActivate, KeyEpoch, KeyFingerprint, KeyPropose},
    },
    engine::tables::{CONTACT, DOMAIN, KEY_EPOCH, REGISTRAR, USER},
    types::authinfo::AuthInfo,
};
use std::{collections::BTreeMap, future::Future};
use storage::{Read, StorageError, View};

/// The epochs that a node has, or why it did not answer.
pub type NodeKeys = Result<BTreeMap<u32, KeyFingerprint>, String>;

/// What the node provides for the sealing keys. The secrets never leave the nodes.
pub trait KeyControl {
    /// The keys of every voter and standby, by node.
    fn node_keys(&self) -> impl Future<Output = BTreeMap<u64, NodeKeys>> + Send;

    /// Generates a secret for a new epoch and stores it on this node. If the secret that was `proposed` is already
    /// here, it is used again. Returns the fingerprint, or the reason for a failure.
    fn generate_key(
        &self,
        epoch: u32,
        proposed: Option<KeyFingerprint>,
    ) -> impl Future<Output = Result<KeyFingerprint, String>> + Send;

    /// Copies the secret of an epoch from this node to every voter and standby. Returns the nodes that have it, or the
    /// reason for a failure.
    fn distribute_key(&self, epoch: u32) -> impl Future<Output = Result<Vec<u64>, String>> + Send;
}

impl<B: Backend, C: NodeControl> Handle<B, C> for ListKeys {
    async fn handle(self, context: &Context<B, C>) -> Result<KeysView, ApiError> {
        let by_node = context.services().control.node_keys().await;
        scan(context.view().await?, move |view| Ok(overview(view, &by_node)?)).await
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for RotateKey {
    /// Proposes the epoch, distributes its secret, and only then makes it current. So every node has the secret before
    /// anything is sealed with it.
    async fn handle(self, context: &Context<B, C>) -> Result<KeyRotated, ApiError> {
        let (epoch, proposed) = next_epoch(&context.view().await?)?;
        let control = &context.services().control;
        let fingerprint = control.generate_key(epoch, proposed).await.map_err(not_rotated)?;
        if proposed != Some(fingerprint) {
            context.write(Command::KeyPropose(KeyPropose { epoch, fingerprint })).await?;
        }
        let mut nodes = control.distribute_key(epoch).await.map_err(not_rotated)?;
        nodes.sort_unstable();
        let (svtrid, _) = context.write(Command::KeyActivate(KeyActivate { epoch, fingerprint })).await?;
        Ok(KeyRotated { epoch, fingerprint: fingerprint.to_string(), nodes, svtrid: svtrid.to_string() })
    }
}

impl<B: Backend, C: NodeControl> Handle<B, C> for RetireKey {
    async fn handle(self, context: &Context<B, C>) -> Result<Receipt, ApiError> {
        let retire = keys::KeyRetire { epoch: self.epoch, at: self.at.0 };
        let (svtrid, _) = context.write(Command::KeyRetire(retire)).await?;
        Ok(Receipt { svtrid: svtrid.to_string() })
    }
}

fn not_rotated(reason: String) -> ApiError {
    ApiError::new(ApiErrorKind::Unavailable, "key_not_distributed", reason)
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
        let reason = reply.as_ref().err()?.clone();
        Some(UnreachableNode { id: *id, why: reason })
    });
    Ok(KeysView {
        current: keys::current(view)?,
        silent: silent.collect(),
        epochs: epochs.into_values().collect(),
    })
}

fn to_view(number: u32, known: &KeyEpoch, by_node: &BTreeMap<u64, NodeKeys>) -> EpochView {
    let replies =
        || by_node.iter().filter_map(|(id, reply)| Some((*id, reply.as_ref().ok()?.get(&number).copied())));
    let nodes = |wanted: fn(Option<KeyFingerprint>, KeyFingerprint) -> bool| -> Vec<u64> {
        replies().filter(|(_, found)| wanted(*found, known.fingerprint)).map(|(id, _)| id).collect()
    };
    let (stage, since, ends) = match known.stage {
        EpochStage::Proposed => ("proposed", None, None),
        EpochStage::Active { since } => ("active", Some(since), None),
        EpochStage::Retiring { since, at } => ("retiring", Some(since), Some(at)),
        EpochStage::Retired { at } => ("retired", None, Some(at)),
    };
    EpochView {
        epoch: number,
        fingerprint: Some(known.fingerprint.to_string()),
        stage: stage.to_owned(),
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
        let unregistered = || EpochView { epoch, stage: "unregistered".to_owned(), ..EpochView::default() };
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
