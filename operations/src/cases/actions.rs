//! What staff and registrars do in an open case.

use super::{
    CASE_AUDIENCE, MeasureOptions, ReportedDomains, audience, choices, defang, host_of, measure_audience,
    parse_word,
};
use crate::{ApiError, Context, Mutation, operation::Prepared, values::DateTime};
use clap::Args;
use registry::{
    Command,
    cases::{
        self, CaseAction, CaseAudience, CaseOutcome, DomainCaseAct, DomainCasesClose, DomainCasesMerge,
        MeasureKind,
    },
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

const REVERSIBLE: &[MeasureKind] = &[MeasureKind::Hold, MeasureKind::Lock, MeasureKind::Redirect];

fn act(
    context: &Context,
    number: u64,
    action: CaseAction,
    text: Option<String>,
    urls: Vec<String>,
    notify: CaseAudience,
) -> Result<Prepared, ApiError> {
    let note = context.services().seal_evidence(&text.unwrap_or_default(), urls)?;
    Ok(Prepared::new(Command::DomainCaseAct(Box::new(DomainCaseAct { number, action, note, notify }))))
}

/// The names as the case has them. They may be defanged, or in any script.
fn stored_names(names: &[String]) -> Result<Vec<String>, ApiError> {
    let invalid =
        |word: &str| ApiError::bad_request("names", format!("{} is not a domain name", defang(word)));
    names.iter().map(|word| host_of(word).map(|name| name.to_string()).ok_or_else(|| invalid(word))).collect()
}

/// Takes a measure for some or all domains of a case. Transfer and delete need a second user.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct TakeMeasure {
    /// The number of the case
    pub number: u64,
    /// The measure. redirect locks the domains and replaces their name servers and DS records
    #[arg(value_parser = choices(&MeasureKind::ALL, MeasureKind::as_str))]
    pub measure: String,
    /// The domains [default: all of the case]
    #[arg(value_name = "DOMAIN")]
    pub names: Vec<String>,
    /// A message, which the registrars of these domains see
    #[arg(long, value_name = "TEXT")]
    pub text: Option<String>,
    /// Also tell these by email: reporter, registrant. A redirect always tells the registrant, except in a court order
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[arg(long, value_name = "WHO", value_delimiter = ',', value_parser = CASE_AUDIENCE)]
    pub notify: Vec<String>,
    /// The details of the measure
    #[command(flatten)]
    pub options: MeasureOptions,
}

impl Mutation for TakeMeasure {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let order = self.options.order(&self.measure, stored_names(&self.names)?)?;
        let view = context.view().await?;
        let case = cases::by_number(&view, self.number)?.ok_or_else(|| cases::not_found(self.number))?;
        let notify = measure_audience(&self.notify, case.category, &order)?;

        let mut prepared =
            act(context, self.number, CaseAction::Measure(order), self.text, Vec::new(), notify)?;
        self.options.check_ds_owners(&view, &prepared.command)?;
        self.options.check_shrink(&view, &mut prepared.command, context.services().backend.now())?;
        Ok(prepared)
    }
}

/// Undoes one measure of a case, which stays open.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct LiftMeasure {
    /// The number of the case
    pub number: u64,
    /// The measure
    #[arg(value_parser = choices(REVERSIBLE, MeasureKind::as_str))]
    pub measure: String,
    /// The domains [default: all that have the measure]
    #[arg(value_name = "DOMAIN")]
    pub names: Vec<String>,
    /// A message, which the registrars of these domains see
    #[arg(long, value_name = "TEXT")]
    pub text: Option<String>,
    /// Also tell these by email: reporter, registrant
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[arg(long, value_name = "WHO", value_delimiter = ',', value_parser = CASE_AUDIENCE)]
    pub notify: Vec<String>,
}

impl Mutation for LiftMeasure {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let kind = parse_word("measure", &self.measure, REVERSIBLE)?;
        act(
            context,
            self.number,
            CaseAction::Lift { kind, names: stored_names(&self.names)? },
            self.text,
            Vec::new(),
            audience(&self.notify)?,
        )
    }
}

/// Adds domains to a case. Its earlier measures don't apply to them.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct AddCaseDomains {
    /// The number of the case
    pub number: u64,
    /// The domains, or URLs and hosts below them
    #[arg(value_name = "DOMAIN")]
    pub names: Vec<String>,
    /// Leave out names that are not registered here, instead of refusing
    #[arg(long)]
    pub skip_unknown: bool,
}

impl Mutation for AddCaseDomains {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let found =
            ReportedDomains::resolve(&context.view().await?, &self.names)?.ensure_known(self.skip_unknown)?;
        act(
            context,
            self.number,
            CaseAction::AddDomains { names: found.names },
            None,
            found.urls,
            CaseAudience::default(),
        )
    }
}

/// Adds a note or further evidence to a case.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct AddCaseNote {
    /// The number of the case
    pub number: u64,
    /// The note. Only staff see it
    #[arg(long, value_name = "TEXT")]
    pub text: Option<String>,
    /// URLs as evidence. The registrar of a URL's domain sees it once it takes part in the case
    #[arg(long = "url", value_name = "URL")]
    pub urls: Vec<String>,
}

impl Mutation for AddCaseNote {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        act(context, self.number, CaseAction::Note, self.text, self.urls, CaseAudience::default())
    }
}

/// Sets the deadline of a case: that of the registrars if it is referred, otherwise that of staff.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetCaseDeadline {
    /// The number of the case
    pub number: u64,
    /// The deadline. For a further URS order, 24 hours after it arrived
    #[arg(value_name = "TIME")]
    pub due: DateTime,
    /// Why. Registrars see it if the deadline is theirs
    #[serde(default)]
    #[arg(long, value_name = "TEXT")]
    pub text: Option<String>,
}

impl Mutation for SetCaseDeadline {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        act(
            context,
            self.number,
            CaseAction::Deadline { due: self.due.0 },
            self.text,
            Vec::new(),
            CaseAudience::default(),
        )
    }
}

/// Closes a case, and undoes its holds, locks and redirects. For a URS case this is the rollback.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct CloseDomainCase {
    /// The number of the case
    pub number: u64,
    /// How it ended
    #[arg(long, value_name = "OUTCOME", value_parser = choices(&CaseOutcome::ALL, CaseOutcome::as_str))]
    pub outcome: String,
    /// A message, which the registrars of the case see
    #[arg(long, value_name = "TEXT")]
    pub text: Option<String>,
    /// Also tell these by email: reporter, registrant
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[arg(long, value_name = "WHO", value_delimiter = ',', value_parser = CASE_AUDIENCE)]
    pub notify: Vec<String>,
}

impl Mutation for CloseDomainCase {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let outcome = parse_word("outcome", &self.outcome, &CaseOutcome::ALL)?;
        act(
            context,
            self.number,
            CaseAction::Close { outcome },
            self.text,
            Vec::new(),
            audience(&self.notify)?,
        )
    }
}

/// Closes several cases with one outcome: all of them, or none. They can have 1,000 domains together.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct CloseDomainCases {
    /// The numbers of the cases
    #[arg(value_name = "NUMBER", required = true)]
    pub numbers: Vec<u64>,
    /// How they ended
    #[arg(long, value_name = "OUTCOME", value_parser = choices(&CaseOutcome::ALL, CaseOutcome::as_str))]
    pub outcome: String,
    /// Also tell these by email: reporter, registrant
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[arg(long, value_name = "WHO", value_delimiter = ',', value_parser = CASE_AUDIENCE)]
    pub notify: Vec<String>,
}

impl Mutation for CloseDomainCases {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        Ok(Prepared::new(Command::DomainCasesClose(DomainCasesClose {
            numbers: self.numbers.into_iter().collect(),
            outcome: parse_word("outcome", &self.outcome, &CaseOutcome::ALL)?,
            notify: audience(&self.notify)?,
        })))
    }
}

/// Merges abuse reports without measures into one case, and closes them as duplicates.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct MergeDomainCases {
    /// The numbers of the reports
    #[arg(value_name = "NUMBER", required = true)]
    pub numbers: Vec<u64>,
    /// The case that gets their domains, evidence and files
    #[arg(long, value_name = "NUMBER")]
    pub into: u64,
}

impl Mutation for MergeDomainCases {
    async fn prepare(self, _: &Context) -> Result<Prepared, ApiError> {
        let into = self.into;
        let numbers = self.numbers.into_iter().filter(|number| *number != into).collect();
        Ok(Prepared::new(Command::DomainCasesMerge(DomainCasesMerge { numbers, into })))
    }
}

/// A registrar's answer. Only the panel has it, because only staff use the API.
#[derive(Clone, Debug)]
pub struct AnswerCase {
    pub number: u64,
    pub text: String,
}

impl Mutation for AnswerCase {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        act(context, self.number, CaseAction::Answer, Some(self.text), Vec::new(), CaseAudience::default())
    }
}
