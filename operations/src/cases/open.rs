//! Opens a case.

use super::{
    CASE_AUDIENCE, CASE_URL_BYTES_MAX, MeasureOptions, as_evidence, choices, domain_above, host_of,
    measure_audience, parse_word,
};
use crate::{
    ApiError, Context, Mutation,
    operation::{MutationReply, Prepared, SubmittedCommand},
    shared_services::Services,
    values::DateTime,
};
use clap::Args;
use registry::{
    Command, Reply,
    cases::{Category, DOMAINS_MAX, DomainCaseOpen, MeasureKind, Reporter},
    contact::ValueHash,
    crypto::document::Person,
    domain,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use storage::View;

/// How many lines a list can have. Several may be about one domain.
const LINES_MAX: usize = 20 * DOMAINS_MAX;

/// The domains that a list of names and URLs refers to.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReportedDomains {
    /// Each once, in the order of the list.
    pub names: Vec<String>,
    /// As many as a document takes.
    pub urls: Vec<String>,
    /// What refers to no registered domain.
    pub unknown: Vec<String>,
}

impl ReportedDomains {
    pub fn resolve(view: &View, words: &[String]) -> Result<ReportedDomains, ApiError> {
        if words.len() > LINES_MAX {
            return Err(ApiError::bad_request(
                "names",
                format!("a list has at most {LINES_MAX} lines: split it"),
            ));
        }

        let mut found = ReportedDomains::default();
        let mut seen = BTreeSet::new();
        let mut bytes = 0;
        for word in words {
            let name = host_of(word).map(|host| domain_above(view, &host)).transpose()?.flatten();
            let registered =
                name.as_ref().map(|name| domain::find_effective(view, name)).transpose()?.flatten();
            let Some(name) = registered.and(name) else {
                found.unknown.push(word.clone());
                continue;
            };

            let fits = |url: &String| bytes + url.len() < CASE_URL_BYTES_MAX / 2 && !found.urls.contains(url);
            if let Some(url) = as_evidence(word, &name).filter(fits) {
                bytes += url.len() + 1;
                found.urls.push(url);
            }

            if seen.insert(name.clone()) {
                found.names.push(name.to_string());
            }
        }

        Ok(found)
    }

    /// Refuses a list with unknown names, unless the user wants to skip them and others are left.
    pub(super) fn ensure_known(self, skip_unknown: bool) -> Result<ReportedDomains, ApiError> {
        if self.unknown.is_empty() || skip_unknown && !self.names.is_empty() {
            return Ok(self);
        }
        let short = |word: &String| super::defang(&word.chars().take(80).collect::<String>());
        let first: Vec<String> = self.unknown.iter().take(5).map(short).collect();
        let more = if self.unknown.len() > first.len() {
            format!(" and {} more", self.unknown.len() - first.len())
        } else {
            String::new()
        };
        let advice = if self.names.is_empty() { "" } else { "; correct that, or add `--skip-unknown`" };
        Err(ApiError::bad_request(
            "names",
            format!("not registered here: {}{more}{advice}", first.join(", ")),
        ))
    }
}

/// Opens a case about abuse, a court order or a dispute, and takes a first measure if you name one.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct OpenDomainCase {
    /// The domains, or URLs and hosts below them
    #[arg(value_name = "DOMAIN")]
    pub names: Vec<String>,
    /// Leave out names that are not registered here, instead of refusing
    #[arg(long)]
    pub skip_unknown: bool,
    /// What the case is about
    #[arg(long, value_name = "CATEGORY", value_parser = choices(&Category::ALL, Category::as_str))]
    pub category: String,
    /// The number that the court or the provider uses. Registrars see it; urs and udrp need it. Backups have it
    /// unencrypted, so use a neutral one for a confidential case
    #[arg(long, value_name = "TEXT")]
    pub reference: Option<String>,
    /// When the report or the order arrived [default: now]
    #[arg(long, value_name = "TIME")]
    pub received: Option<DateTime>,
    /// When staff must have acted [default: 24 hours after it arrived]
    #[arg(long, value_name = "TIME")]
    pub due: Option<DateTime>,
    /// The evidence in words. Only staff see it
    #[arg(long, value_name = "TEXT")]
    pub text: Option<String>,
    /// Further URLs as evidence. They are never fetched
    #[arg(long = "url", value_name = "URL")]
    pub urls: Vec<String>,
    /// The email address of the reporter, who gets a receipt
    #[arg(long, value_name = "ADDRESS")]
    pub reporter: Option<String>,
    /// The first measure, for all domains
    #[arg(long, value_name = "MEASURE", value_parser = choices(&MeasureKind::ALL, MeasureKind::as_str))]
    pub measure: Option<String>,
    /// Also tell these of the measure by email: reporter, registrant. A redirect always tells the registrant, except in a
    /// court order
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[arg(long, value_name = "WHO", value_delimiter = ',', value_parser = CASE_AUDIENCE)]
    pub notify: Vec<String>,
    /// The details of the measure
    #[command(flatten)]
    pub options: MeasureOptions,
}

impl Services {
    /// Seals a reporter, with the hashes for the quota of their receipts.
    pub fn seal_reporter(&self, person: &Person) -> Result<Reporter, ApiError> {
        Ok(Reporter {
            person: self.seal_person(person)?,
            hashes: ValueHash::of_address(&self.keys, &person.email)?,
        })
    }
}

impl Mutation for OpenDomainCase {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        let view = context.view().await?;
        let services = context.services();
        let found = ReportedDomains::resolve(&view, &self.names)?.ensure_known(self.skip_unknown)?;
        let person = |email| services.seal_reporter(&Person { email, ..Person::default() });

        if self.measure.is_none()
            && self.options
                != (MeasureOptions { shrink: self.options.shrink.clone(), ..MeasureOptions::default() })
        {
            return Err(ApiError::bad_request("measure", "name the measure that these options are for"));
        }

        if self.measure.is_none() && !self.notify.is_empty() {
            return Err(ApiError::bad_request("measure", "choose the measure that the email is about"));
        }

        let category = parse_word("category", &self.category, &Category::ALL)?;
        let measure = self.measure.map(|word| self.options.order(&word, Vec::new())).transpose()?;
        let notify =
            measure.as_ref().map(|order| measure_audience(&self.notify, category, order)).transpose()?;
        let open = DomainCaseOpen {
            category,
            names: found.names,
            reference: self.reference.unwrap_or_default().trim().into(),
            received: self.received.map(|at| at.0),
            due: self.due.map(|at| at.0),
            evidence: services
                .seal_evidence(&self.text.unwrap_or_default(), [found.urls, self.urls].concat())?,
            reporter: self.reporter.map(person).transpose()?,
            measure,
            notify: notify.unwrap_or_default(),
        };

        let mut command = Command::DomainCaseOpen(Box::new(open));
        self.options.check_ds_owners(&view, &command)?;
        self.options.check_shrink(&view, &mut command, services.backend.now())?;
        Ok(Prepared::new(command))
    }
}

/// The case is open.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DomainCaseOpened {
    pub svtrid: String,
    pub number: u64,
    /// How many domains it has.
    pub domains: usize,
}

impl MutationReply for DomainCaseOpened {
    async fn build(submitted: SubmittedCommand, _: &Context) -> Result<DomainCaseOpened, ApiError> {
        let (Reply::CaseOpened { number }, Command::DomainCaseOpen(open)) =
            (&submitted.reply, &submitted.command)
        else {
            return Err(submitted.unexpected());
        };
        Ok(DomainCaseOpened {
            svtrid: submitted.svtrid.to_string(),
            number: *number,
            domains: open.names.len(),
        })
    }
}
