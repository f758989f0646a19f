//! Changes a TLD's policy by a file: shows what it would change, then does exactly that, or nothing.

use super::{
    FileDiagnostic, PolicyChange, PolicyFile, admission, change_warnings, diff, icann_test_warnings,
    idn_tables::PolicyTables,
    label_list_diff::ListDiff,
    label_lists::{LabelChanges, PolicyLists},
    label_rule_conflicts,
    launch_timeline::{self, LaunchPeriod},
    life_timeline::{self, LifeStepView},
    read_policy, stage_long_lists, state_conflicts,
};
use crate::{
    ApiError, Context, Query, Workflow,
    context::scan,
    dry_run::Caveat,
    migration::import_dry_run::adoption_hint,
    tld::{inner, release_warnings},
    values::DateTime,
};
use data_encoding::HEXLOWER;
use registry::{
    Actor, Command, DomainName, Outcome, Refusal, Timestamp,
    engine::{apply, journal::JournalKey},
    idn::{self, IdnTableAdd, TableSet},
    tld::{self, DataModel, ListEntry, ListUpload, NewPolicy, Policy, PolicyApply, Tld, TldCreate},
};
use ring::digest::{SHA256, digest};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::{Read, View, codec};

/// Previews what a policy file would change. Nothing is changed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PlanPolicy {
    /// The text of the policy file, in TOML.
    pub file: String,
    /// The text of each CSV list and IDN table that the file refers to, by its file name.
    #[serde(default)]
    pub lists: BTreeMap<String, String>,
}

impl Query for PlanPolicy {
    async fn run(self, context: &Context) -> Result<PolicyPlanned, ApiError> {
        // some changes need a reason, and the plan says so
        Ok(match build_draft(&context.with_reason("a plan")?, self.file, self.lists).await? {
            Ok(draft) => PolicyPlanned::Plan(draft.plan),
            Err(diagnostics) => PolicyPlanned::Mistakes(diagnostics),
        })
    }
}

/// Applies a policy file exactly as `tld/plan` showed it, or not at all.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ApplyPolicy {
    /// The text of the policy file, in TOML.
    pub file: String,
    /// The text of each CSV list and IDN table that the file refers to, by its file name.
    #[serde(default)]
    pub lists: BTreeMap<String, String>,
    /// The value of `number` in the reply of `tld/plan`.
    pub plan: String,
    /// Why this is done. The journal keeps it.
    #[serde(default)]
    pub reason: String,
}

impl Workflow for ApplyPolicy {
    async fn execute(self, context: &Context) -> Result<PolicyApplied, ApiError> {
        let context = context.with_reason(&self.reason)?;
        let draft = match build_draft(&context, self.file, self.lists).await? {
            Ok(draft) => draft,
            Err(diagnostics) => return Ok(PolicyApplied::Mistakes(diagnostics)),
        };

        // This comes first, because the apply that is repeated has outdated its own plan.
        if draft.plan.changes.is_empty() && !draft.plan.is_new {
            return Ok(PolicyApplied::Unchanged(true));
        }
        if draft.plan.number != self.plan {
            return Ok(PolicyApplied::Moved(draft.plan));
        }

        for table in draft.tables {
            context.write(Command::IdnTableAdd(Box::new(table))).await?;
        }
        let command = match draft.upload {
            Some(upload) => {
                let staged = Some(stage_long_lists::stage(&context, upload, &draft.entries).await?);
                Command::PolicyApply(Box::new(PolicyApply {
                    policy: draft.policy,
                    labels: Vec::new(),
                    staged,
                }))
            }
            None => apply_command(draft.policy, draft.entries),
        };

        let svtrid = context.write(command).await?.svtrid;
        Ok(PolicyApplied::Done { svtrid: svtrid.to_string(), plan: draft.plan })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[allow(clippy::large_enum_variant, reason = "there is one for each request")]
pub enum PolicyPlanned {
    /// The errors in the files; of each file the first 1,000.
    Mistakes(Vec<FileDiagnostic>),
    Plan(PolicyPlan),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum PolicyApplied {
    /// Nothing was changed, because the file has these errors.
    Mistakes(Vec<FileDiagnostic>),
    /// Nothing was changed, because the file or the TLD has changed since the plan was made. This is the new plan.
    Moved(PolicyPlan),
    Done {
        svtrid: String,
        plan: PolicyPlan,
    },
    /// Always `true`: nothing was written, because the TLD has this policy already.
    Unchanged(bool),
}

/// The changes that a policy file would make.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PolicyPlan {
    pub zone: String,
    /// `7f3c-22e1`: identifies the present policy and the new one.
    pub number: String,
    /// Whether the TLD doesn't exist yet and would be created.
    pub is_new: bool,
    /// The log index and the time at which the TLD was read.
    pub index: u64,
    pub at: DateTime,
    /// In the order of the keys. Empty if the file matches the present policy.
    pub changes: Vec<PolicyChange>,
    /// Warnings: consequences that are easy to miss.
    #[serde(default)]
    pub thoughts: Vec<String>,
    /// How many registrars get a message about their prices.
    #[serde(default)]
    pub told: u64,
    /// What it takes to apply the plan: a second user, a reason.
    #[serde(default)]
    pub needs: Vec<String>,
    /// Whether domains may have contacts, as a sentence. Only for a new TLD, or if the plan changes that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub contacts: Option<String>,
    /// For each new IDN table, how many characters, sequences and variants it has.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub idn_tables: Vec<String>,
    /// The timeline of a launch, from now on.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub launch: Vec<LaunchPeriod>,
    /// What happens to a name after its expiry, and after its deletion.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub life: Vec<LifeStepView>,
}

/// What the author of a policy and its approver both read.
#[derive(Default)]
pub(crate) struct PolicyDescription {
    pub changes: Vec<PolicyChange>,
    pub warnings: Vec<String>,
    pub caveats: Vec<Caveat>,
}

/// A file without errors, ready to be applied.
struct PolicyDraft {
    plan: PolicyPlan,
    policy: NewPolicy,
    entries: LabelChanges,
    /// Set if the labels have to be staged in batches.
    upload: Option<ListUpload>,
    /// The IDN tables that have to be stored first.
    tables: Vec<IdnTableAdd>,
}

/// Reads a file and compares it with the TLD's present policy.
async fn build_draft(
    context: &Context,
    text: String,
    lists: BTreeMap<String, String>,
) -> Result<Result<PolicyDraft, Vec<FileDiagnostic>>, ApiError> {
    let by = context.actor().clone();
    let mut draft = scan(context.view().await?, move |view| {
        let too_large = stage_long_lists::too_large(&text, &lists);
        if !too_large.is_empty() {
            return Ok(Err(too_large));
        }
        let file = read_policy(&text);
        let read = PolicyLists::read(&file, &lists);
        let mut tables = lists;
        tables.retain(|name, _| file.policy.idn.iter().any(|table| *table.file == **name));
        Ok(compare(view, &by, file, read, &tables)?.map_err(stage_long_lists::limit_diagnostics))
    })
    .await?;
    if let Ok(draft) = &mut draft {
        draft.plan.thoughts.extend(change_warnings::missing_mail(context, draft.policy.parts().1));
    }
    Ok(draft)
}

fn compare(
    view: &View,
    by: &Actor,
    mut file: PolicyFile,
    mut lists: PolicyLists,
    table_files: &BTreeMap<String, String>,
) -> Result<Result<PolicyDraft, Vec<FileDiagnostic>>, ApiError> {
    let mut diagnostics = file.diagnostics.clone();
    diagnostics.append(&mut lists.diagnostics);
    let Some(zone) = &file.tld else { return Ok(Err(diagnostics)) };
    let name = match DomainName::parse(zone) {
        Ok(name) => name,
        Err(error) => {
            diagnostics.push(file.diagnostic("zone", &format!("be the name of a TLD: {error}")));
            return Ok(Err(diagnostics));
        }
    };

    let old = tld::by_name(view, &name)?;
    let defaults = Policy::for_new_tld();
    let present = old.as_ref().map_or(&defaults, |old| &old.policy);
    file.fill_in(present);
    file.policy.registrars = admission::admitted_by_file(view, &name, old.as_ref(), &file)?;
    let skipped = super::sandbox_import::adapt(view, &mut file, present)?;
    let mut tables = PolicyTables::read(view, &mut file, old.as_ref().map(|old| &old.policy), table_files)?;
    diagnostics.append(&mut tables.diagnostics);
    let file = &file;
    diagnostics.extend(check_roid_suffix(&name, file, old.as_ref()));

    let listed = old.as_ref().map(|old| tld::lists(view, old.id, None)).transpose()?.unwrap_or_default();
    let entries = lists.differences(&listed);
    diagnostics.extend(lists.unpriced(file, &listed));
    let notices = std::mem::take(&mut lists.notices);
    drop(lists);

    let before = old.as_ref().map(|old| &old.policy);
    let at = Timestamp(view.header().state_time);
    diagnostics.extend(state_conflicts::find(view, by, &name, before, file)?);

    // The checks above all run before this return, so that one attempt shows all their errors.
    if !diagnostics.is_empty() {
        return Ok(Err(diagnostics));
    }

    let number = plan_number(&name, old.as_ref().map(|old| old.row), file, &entries);
    let policy = new_policy(view.header().index, &name, old.as_ref(), file, file.policy.clone());
    let upload = stage_long_lists::needs_staging(&entries)
        .then(|| stage_long_lists::upload(&name, view.header().index, &entries));
    // of a long change, the first batch stands for all: the rows were checked above
    let command = apply_command(
        new_policy(view.header().index, &name, old.as_ref(), file, tables.stored_part(&file.policy)),
        if upload.is_some() { stage_long_lists::first_batch(&entries) } else { &entries }.to_vec(),
    );

    // the rule may find further reasons to refuse, for example in other TLDs
    let mut needs = Vec::new();
    match apply::dry_run(view, by, &command, at)?.0 {
        Outcome::Refused(Refusal::ApprovalRequired) => needs.push("a second user".to_owned()),
        Outcome::Refused(refusal) => return Ok(Err(vec![explain_refusal(view, &name, file, &refusal)?])),
        _ => {}
    }

    let (notified, early) =
        before.map_or(Ok((0, None)), |old| change_warnings::price_notices(view, old, &file.policy))?;
    needs.extend(early.map(|early| format!("--reason, because {early}")));

    let mut labels = ListDiff::default();
    let unlisted = ListEntry::default();
    for (label, is) in &entries {
        labels.add(view, name.as_str(), label, [listed.get(label).unwrap_or(&unlisted), is])?;
    }
    let (tld_name, new) = policy.parts();
    let PolicyDescription { changes, mut warnings, caveats } =
        describe_policy(view, tld_name, new, labels, &tables.set, at)?;
    warnings.extend(caveats.iter().map(ToString::to_string));
    let idn_tables = tables.counts(before);
    let failed_tests = icann_test_warnings::warnings(view, tld_name, new, new_roid_suffix(&command), at)?;
    let left_out = if changes.is_empty() { Vec::new() } else { inner::warnings(view, &command)? };
    let closed = Vec::from_iter(admission::closed_notice(&name, file));
    let warnings = [skipped, notices, tables.notices, warnings, failed_tests, left_out, closed].concat();

    let data = file.policy.data;
    let contacts = before.is_none_or(|old| old.data != data).then(|| contacts_notice(data).to_owned());
    let plan = PolicyPlan {
        zone: name.to_string(),
        number,
        is_new: old.is_none(),
        index: view.header().index,
        at: DateTime(at),
        changes,
        thoughts: warnings.into_iter().chain(change_warnings::former_defaults(&file.policy)).collect(),
        told: notified,
        contacts,
        idn_tables,
        launch: launch_timeline::periods(&file.policy, at),
        life: life_timeline::steps(&file.policy, at),
        needs,
    };
    Ok(Ok(PolicyDraft { plan, policy, entries, upload, tables: tables.uploads }))
}

fn explain_refusal(
    view: &View,
    name: &DomainName,
    file: &PolicyFile,
    refusal: &Refusal,
) -> Result<FileDiagnostic, ApiError> {
    Ok(match refusal {
        Refusal::TldOverlaps { .. } => {
            FileDiagnostic::at(file.line("zone"), format!("{refusal}{}", adoption_hint(view, name.as_str())?))
        }
        other => state_conflicts::locate_refusal(file, other),
    })
}

/// A policy file and `tld create` have opposite defaults for contacts, so a plan spells them out.
fn contacts_notice(data: DataModel) -> &'static str {
    match data {
        DataModel::Minimum => {
            "NOT ALLOWED. Domains have no registrant and no contacts. To allow them, write data = \"maximum\"."
        }
        DataModel::Maximum => "allowed. Every domain needs a registrant.",
        DataModel::Registrar => "allowed for registrars with `registrar update --maximum-data true`.",
    }
}

/// Describes what a command would do to a TLD's policy and lists. A release of labels has only warnings, and other commands
/// nothing.
pub(crate) fn describe(
    context: &Context,
    view: &View,
    command: &Command,
) -> Result<PolicyDescription, ApiError> {
    let at = context.services().backend.now();
    let ((name, policy), labels) = match command {
        Command::TldCreate(create) => ((&*create.name, &create.policy), ListDiff::default()),
        Command::PolicySet(set) => ((&*set.tld, &set.policy), ListDiff::default()),
        Command::PolicyApply(apply) => (apply.policy.parts(), ListDiff::for_command(view, apply)?),
        other => {
            let warnings = release_warnings::for_command(view, other, at)?;
            return Ok(PolicyDescription { warnings, ..PolicyDescription::default() });
        }
    };
    // a draft may name a table that was never uploaded
    let stored: Vec<_> =
        policy.idn.iter().filter(|it| idn::is_stored(view, it).unwrap_or(false)).cloned().collect();
    let tables = idn::table_set(view, &stored).unwrap_or_default();
    let mut description = describe_policy(view, name, policy, labels, &tables, at)?;
    description.warnings.extend(icann_test_warnings::warnings(
        view,
        name,
        policy,
        new_roid_suffix(command),
        at,
    )?);
    if let Some(old) =
        DomainName::parse(name).ok().map(|name| tld::by_name(view, &name)).transpose()?.flatten()
    {
        let (_, early) = change_warnings::price_notices(view, &old.policy, policy)?;
        description.caveats.extend(early.map(Caveat::ShortNotice));
    }
    description.warnings.extend(change_warnings::former_defaults(policy));
    description.warnings.extend(change_warnings::missing_mail(context, policy));
    Ok(description)
}

/// The ROID suffix of the TLD that a command creates.
fn new_roid_suffix(command: &Command) -> Option<&str> {
    match command {
        Command::TldCreate(create) => Some(&create.roid_suffix),
        Command::PolicyApply(apply) => match &apply.policy {
            NewPolicy::Create(create) => Some(&create.roid_suffix),
            NewPolicy::Set(_) => None,
        },
        _ => None,
    }
}

fn describe_policy(
    view: &View,
    zone: &str,
    new: &Policy,
    labels: ListDiff,
    tables: &TableSet,
    at: Timestamp,
) -> Result<PolicyDescription, ApiError> {
    let Ok(zone) = DomainName::parse(zone) else { return Ok(PolicyDescription::default()) };
    let before = tld::by_name(view, &zone)?;
    let old = before.as_ref().map(|tld| &tld.policy);

    let releases = labels.frees_names() || old.is_some_and(|old| new.releases_names(old, &zone));
    let warnings = [
        labels.warnings(),
        if releases { release_warnings::for_tld(view, zone.as_str(), Some(new), at)? } else { Vec::new() },
        old.map(|old| change_warnings::general(old, new)).unwrap_or_default(),
        old.map(|old| change_warnings::hidden_price_increases(view, old, new, at))
            .transpose()?
            .unwrap_or_default(),
        change_warnings::open_periods(new, at),
        change_warnings::unknown_phases(new, at),
        launch_timeline::warnings(old, new, at),
        life_timeline::warnings(old, new),
        change_warnings::publication(view, &zone, old, new)?,
        change_warnings::registered_own_names(view, &zone, old, new)?,
        Vec::from_iter(change_warnings::binding_prices(old, new)),
    ];
    let caveats = change_warnings::unsellable_names(view, before.as_ref(), new, &labels.class_growth, at)?;

    let conflicts = old.map(|old| label_rule_conflicts::find(view, &zone, old, new, tables)).transpose()?;
    let changes = [
        diff::with_affected_domains(view, &zone, old, new, at)?,
        labels.changes(),
        conflicts.unwrap_or_default(),
    ];

    Ok(PolicyDescription { changes: changes.concat(), warnings: warnings.concat(), caveats })
}

/// Checks the ROID suffix. That of an existing TLD can't change, and a new TLD needs one.
fn check_roid_suffix(name: &DomainName, file: &PolicyFile, old: Option<&Tld>) -> Option<FileDiagnostic> {
    match (old, &file.roid_suffix) {
        (Some(old), Some(new)) if old.roid_suffix != *new => {
            Some(file.diagnostic("roid_suffix", &format!("stay \"{}\": it never changes", old.roid_suffix)))
        }
        (None, None) if default_roid_suffix(name).is_none() => {
            let message = format!(
                "roid_suffix is missing: the new TLD {name} has no last label of 1 to 8 letters and digits"
            );
            Some(FileDiagnostic::at(file.line("zone"), message))
        }
        _ => None,
    }
}

/// The default suffix of a new TLD: its last label.
fn default_roid_suffix(name: &DomainName) -> Option<String> {
    let last = name.as_str().rsplit('.').next()?.to_ascii_uppercase();
    let is_valid = (1..=8).contains(&last.len()) && last.bytes().all(|b| b.is_ascii_alphanumeric());
    is_valid.then_some(last)
}

/// The policy of the file. At `index`, nothing in the TLD prevented it.
fn new_policy(
    index: u64,
    name: &DomainName,
    old: Option<&Tld>,
    file: &PolicyFile,
    policy: Policy,
) -> NewPolicy {
    let zone = name.to_string();
    let Some(old) = old else {
        let roid_suffix = file.roid_suffix.clone().or_else(|| default_roid_suffix(name)).unwrap_or_default();
        return NewPolicy::Create(Box::new(TldCreate { name: zone, roid_suffix, policy }));
    };
    NewPolicy::Set(super::drafts::set_command(name, old, policy, index))
}

/// The command that applies a policy and its lists at once.
fn apply_command(policy: NewPolicy, entries: LabelChanges) -> Command {
    match policy {
        NewPolicy::Create(create) if entries.is_empty() => Command::TldCreate(create),
        NewPolicy::Set(set) if entries.is_empty() => Command::PolicySet(set),
        policy => Command::PolicyApply(Box::new(PolicyApply { policy, labels: entries, staged: None })),
    }
}

/// A short number that identifies this exact plan: the present policy and the new one. Only somebody who has seen the
/// plan can know it.
fn plan_number(
    zone: &DomainName,
    row: Option<JournalKey>,
    file: &PolicyFile,
    entries: &[(String, ListEntry)],
) -> String {
    let digest = digest(&SHA256, &codec::encode(&(zone, row, &file.roid_suffix, &file.policy, entries)));
    let digits = HEXLOWER.encode(&digest.as_ref()[..4]);
    format!("{}-{}", &digits[..4], &digits[4..])
}
