//! Earlier versions of a TLD's policy, and what changed between two of them.

use super::{Context, Handle, NodeControl, diff, find_tld, list_diff, scan};
use crate::wire::{
    ApiError, ApiErrorKind, DateTime, DiffPolicy, ListPolicyVersions, PolicyChange, PolicyVersion,
};
use registry::{
    Backend, Timestamp,
    audit::{history, history::field_text},
    tld,
    tld::{Policy, Tld},
};
use storage::{Read, View};

/// How many versions are listed.
const VERSIONS_MAX: usize = 1000;

impl<B: Backend, C: NodeControl> Handle<B, C> for ListPolicyVersions {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<PolicyVersion>, ApiError> {
        scan(context.view().await?, move |view| {
            let (name, now) = find_tld(view, &self.name)?;
            let zone = now.id;
            let all = history::versions::<Tld>(view, name.as_str(), Some(now), VERSIONS_MAX + 1)?;
            let policy = |n: usize| all.get(n).and_then(|version| version.values.as_ref()?.policy.as_ref());
            let mut views = Vec::new();
            for (n, version) in all.iter().enumerate().take(VERSIONS_MAX) {
                let keys = match (policy(n + 1), policy(n)) {
                    (Some(old), Some(new)) => {
                        let mut keys = changed_keys(old, new);
                        if tld::has_changed_lists(view, zone, version.row.at, version.key.0)? {
                            keys.push("lists".to_owned());
                        }
                        keys
                    }
                    _ => Vec::new(),
                };
                let (by, reason) = field_text::actor(view, &version.row.by)?;
                let approver =
                    version.row.approver.as_ref().map(|by| field_text::actor(view, by)).transpose()?;
                views.push(PolicyVersion {
                    from: DateTime(version.row.at),
                    by,
                    approver: approver.map(|(name, _)| name),
                    reason,
                    svtrid: version.row.svtrid.to_string(),
                    keys,
                });
            }
            Ok(views)
        })
        .await
    }
}

fn changed_keys(old: &Policy, new: &Policy) -> Vec<String> {
    let pairs = old.pairs().into_iter().zip(new.pairs());
    pairs.filter(|((_, old), (_, new))| old != new).map(|((key, _), _)| key.to_owned()).collect()
}

impl<B: Backend, C: NodeControl> Handle<B, C> for DiffPolicy {
    async fn handle(self, context: &Context<B, C>) -> Result<Vec<PolicyChange>, ApiError> {
        scan(context.view().await?, move |view| {
            let old = policy_at(view, &self.name, self.from)?;
            let to = self.to.unwrap_or(DateTime(Timestamp(view.header().state_time)));
            let new = policy_at(view, &self.name, to)?;
            let zone = find_tld(view, &self.name)?.1.id;
            let [was, is] = [self.from, to].map(|at| tld::lists(view, zone, Some(at.0)));
            Ok([diff::between(view, &old, &new, to.0)?, list_diff::between(&was?, &is?)].concat())
        })
        .await
    }
}

/// The policy that a TLD had at an instant.
pub fn policy_at(view: &View, zone: &str, at: DateTime) -> Result<Policy, ApiError> {
    let (name, now) = find_tld(view, zone)?;
    let then = history::values_at(view, name.as_str(), Some(now), at.0)?;
    then.and_then(|was| was.policy).ok_or_else(|| {
        ApiError::new(ApiErrorKind::Refused, "not_found", format!("there was no zone {name} on {at}"))
    })
}
