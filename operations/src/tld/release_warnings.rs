//! What the 90 days of claims for released names need, and a TLD lacks.

use registry::{
    Command, DomainName, Feature, Timestamp,
    clearinghouse::{
        TmchList, list_state,
        lordn::{LordnKind, LordnQueue},
    },
    launch,
    tld::{self, Policy},
};
use storage::{StorageError, View};

const REQUIRED: &str = "ICANN requires 90 days of claims for released names";

/// For a release of names in the TLD `name`. `new` is the policy that comes with it, if any.
pub(crate) fn for_tld(
    view: &View,
    name: &str,
    new: Option<&Policy>,
    now: Timestamp,
) -> Result<Vec<String>, StorageError> {
    let Ok(name) = DomainName::parse(name) else { return Ok(Vec::new()) };
    let Some(found) = tld::by_name(view, &name)? else { return Ok(Vec::new()) };
    if !launch::release_needs_claims(view, &found, new.unwrap_or(&found.policy), now)? {
        return Ok(Vec::new());
    }

    let mut warnings = Vec::new();
    if !Feature::ClaimsAfterRelease.is_on(view)? {
        let level = Feature::ClaimsAfterRelease.level();
        warnings
            .push(format!("{REQUIRED}. They get them only if you release them at feature level {level}."));
    }
    let queue = LordnQueue { tld: name.clone(), kind: LordnKind::Claims };
    if queue.account_zone(view)?.is_none() {
        warnings.push(format!(
            "{REQUIRED}, and {name} has no account at the Clearinghouse to report them. Add one with \
             `namingo-admin duty set tmdb {name}`."
        ));
    }
    let problem = match list_state(view, TmchList::Dnl)?.current {
        None => Some("no DNL is loaded, so their creates are refused"),
        Some(version) if version.outdated_at() <= now => {
            Some("the DNL is outdated, so newer marks get no notice")
        }
        Some(_) => None,
    };
    warnings.extend(
        problem.map(|problem| format!("{REQUIRED}, and {problem}. See `namingo-admin tmch status`.")),
    );
    Ok(warnings)
}

/// For a command that releases labels without a policy. Empty for others.
pub(crate) fn for_command(
    view: &View,
    command: &Command,
    now: Timestamp,
) -> Result<Vec<String>, StorageError> {
    match command {
        Command::UnreserveLabel(release) => for_tld(view, &release.tld, None, now),
        Command::LabelBatch(batch) if batch.note.is_none() => for_tld(view, &batch.tld, None, now),
        _ => Ok(Vec::new()),
    }
}
