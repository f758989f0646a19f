//! What released names lack: their drop fee, or what their 90 days of claims need.

use crate::dry_run::Caveat;
use registry::{
    Command, DomainName, Timestamp,
    clearinghouse::{
        TmchList, list_state,
        lordn::{LordnKind, LordnQueue},
    },
    domain, launch,
    tld::{self, NameLocation, Policy},
    view::state_time,
};
use storage::{StorageError, View};

pub(crate) const MISSED_DROP_FEE: &str =
    "The drop fee counts from the purge, so these names have missed some or all of it";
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

/// For a command that releases labels without a policy.
pub(crate) fn missed_drop_fees(view: &View, command: &Command) -> Result<Option<Caveat>, StorageError> {
    let (tld, labels) = match command {
        Command::UnreserveLabel(release) => (&release.tld, std::slice::from_ref(&release.label)),
        Command::LabelBatch(batch) if batch.note.is_none() => (&batch.tld, batch.labels.as_slice()),
        _ => return Ok(None),
    };
    let mut names = Vec::new();
    for label in labels {
        names.extend(name_with_missed_drop_fee(view, tld, label)?);
    }
    Ok(if names.is_empty() { None } else { Some(Caveat::MissedDropFee(names)) })
}

/// The label's name, if a step of its drop fee has ended while it was reserved or blocked.
pub(crate) fn name_with_missed_drop_fee(
    view: &View,
    tld: &str,
    label: &str,
) -> Result<Option<DomainName>, StorageError> {
    let Ok(name) = DomainName::parse(&format!("{label}.{tld}")) else { return Ok(None) };
    let NameLocation::Registrable { tld, .. } = tld::locate(view, &name)? else { return Ok(None) };
    let has_missed = domain::has_missed_drop_fee(view, &tld, &name, state_time(view))?;
    Ok(if has_missed { Some(name) } else { None })
}
