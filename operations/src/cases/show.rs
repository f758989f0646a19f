//! Lists and shows cases. Only this file decides what a registrar sees of one.

use super::{
    AttachmentView, attachments::attachment_views, choices, defang, defang_text, domain_above, host_of,
    parse_word,
};
use crate::{
    ApiError, Context, Query,
    context::scan,
    domain::NameStateView,
    values::{DateTime, Open},
};
use clap::Args;
use registry::{
    Actor, RegistrarId,
    audit::history::Author,
    auth::{Permission, Tenant},
    cases,
    cases::{
        CaseDomain, CaseEntry, CaseOutcome, CaseQueue, CaseSource, CaseSourceKind, CaseState, CaseStep,
        Category, DomainCase, Evidence,
    },
    crypto::document::{self, Person},
    domain, registrar,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use storage::{StorageError, View};
use words::words;

/// How many cases a list has at most.
pub const CASES_LISTED_MAX: usize = 200;
/// The values of [`ListDomainCases::queue`].
pub const CASE_QUEUES: [&str; 5] = ["staff", "registrars", "actioned", "closed", "all"];

/// Lists at most 200 cases: those of a queue by deadline, others newest first.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ListDomainCases {
    /// Who has to act: staff, registrars, or nobody (actioned) [default: staff; with a domain, all]
    #[arg(long, value_name = "QUEUE", value_parser = CASE_QUEUES)]
    pub queue: Option<String>,
    /// Only this category
    #[arg(long, value_name = "CATEGORY", value_parser = choices(&Category::ALL, Category::as_str))]
    pub category: Option<String>,
    /// Only cases about this domain
    #[arg(long, value_name = "DOMAIN")]
    pub domain: Option<String>,
    /// Leave out this many cases, for the next page
    #[arg(skip)]
    pub skip: Option<usize>,
}

/// A case in a list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DomainCaseView {
    pub number: u64,
    pub category: Open<Category>,
    /// `staff`, `public` or `feed`.
    pub source: Open<CaseSourceKind>,
    /// The name of the feed that opened it.
    pub feed: Option<String>,
    pub reference: String,
    /// `new`, `referred`, `answered`, `unanswered`, `actioned` or `closed`.
    pub state: Open<CaseState>,
    /// `resolved`, `unfounded` or `duplicate`, once it is closed.
    pub outcome: Option<Open<CaseOutcome>>,
    pub received: DateTime,
    /// The deadline: of the registrars if it is referred, otherwise of staff.
    pub due: Option<DateTime>,
    /// Its first domain, and how many it has.
    pub domain: String,
    pub domains: usize,
}

impl Query for ListDomainCases {
    async fn run(self, context: &Context) -> Result<Vec<DomainCaseView>, ApiError> {
        let own = context.actor().registrar();
        scan(context.view().await?, move |view| self.list(view, own, CASES_LISTED_MAX)).await
    }
}

impl ListDomainCases {
    /// The first `max` matches that the registrar `own` sees, or staff.
    pub fn list(
        &self,
        view: &View,
        own: Option<RegistrarId>,
        max: usize,
    ) -> Result<Vec<DomainCaseView>, ApiError> {
        let category =
            self.category.as_deref().map(|word| parse_word("category", word, &Category::ALL)).transpose()?;
        let not_a_name = || ApiError::bad_request("domain", "this is not a domain name");
        let host = self.domain.as_deref().map(|text| host_of(text).ok_or_else(not_a_name)).transpose()?;
        let name = host.map(|host| domain_above(view, &host).map(|name| name.unwrap_or(host))).transpose()?;

        let usual = if name.is_some() || own.is_some() { "all" } else { "staff" };
        let word = parse_word("queue", self.queue.as_deref().unwrap_or(usual), &CASE_QUEUES)?;
        let queues = [
            ("staff", CaseQueue::Staff),
            ("registrars", CaseQueue::Registrars),
            ("actioned", CaseQueue::Actioned),
        ];
        let queue = queues.into_iter().find(|(known, _)| *known == word).map(|(_, queue)| queue);

        // An index only narrows the scan. Each case is still checked against all filters below.
        let numbers: Box<dyn Iterator<Item = Result<u64, StorageError>> + '_> = match (&name, own, queue) {
            (Some(name), ..) => Box::new(cases::of_domain(view, name)),
            (None, Some(id), None) => Box::new(cases::of_registrar(view, id, None)),
            (None, _, Some(queue)) => {
                Box::new(cases::queued(view, queue).map(|row| row.map(|(_, number)| number)))
            }
            (None, None, None) => Box::new(cases::newest_first(view)),
        };

        let mut found = Vec::new();
        let mut skip = self.skip.unwrap_or_default();
        for number in numbers {
            let number = number?;
            let Some(case) = cases::by_number(view, number)?.and_then(|case| visible_case(case, own)) else {
                continue;
            };

            let matches = category.is_none_or(|category| category == case.category)
                && (word == "all" || case.queue() == queue)
                && name.as_ref().is_none_or(|name| case.domains.iter().any(|it| it.name == *name));
            match (matches, skip) {
                (false, _) => {}
                (true, 0) => found.push(summary(number, &case)),
                (true, _) => skip -= 1,
            }
            if found.len() == max {
                break;
            }
        }

        Ok(found)
    }
}

/// A case as a registrar sees it: its own domains that have got a measure, and its own part in the referral.
pub fn visible_case(mut case: DomainCase, own: Option<RegistrarId>) -> Option<DomainCase> {
    let Some(own) = own else { return Some(case) };
    if !case.registrars().contains(&own) {
        return None;
    }
    case.domains.retain(|it| it.sponsor == own && !it.taken.is_empty());
    case.awaited.retain(|id| *id == own);
    let has_answered =
        case.history.iter().any(|it| it.step == CaseStep::Answer && it.by.registrar() == Some(own));
    case.state = match case.state {
        CaseState::Referred | CaseState::Unanswered if !case.awaited.is_empty() => case.state,
        CaseState::Closed => CaseState::Closed,
        CaseState::Referred | CaseState::Unanswered | CaseState::Answered if has_answered => {
            CaseState::Answered
        }
        _ => CaseState::Actioned,
    };
    case.due = case.due.filter(|_| case.state == CaseState::Referred);
    Some(case)
}

fn summary(number: u64, case: &DomainCase) -> DomainCaseView {
    DomainCaseView {
        number,
        category: case.category.into(),
        source: case.source.kind().into(),
        feed: if let CaseSource::Feed(name) = &case.source { Some(name.to_string()) } else { None },
        reference: case.reference.to_string(),
        state: case.state.into(),
        outcome: case.closed().map(|(_, outcome)| outcome.into()),
        received: DateTime(case.received),
        due: case.due.map(DateTime),
        domain: case.domains.first().map(|it| it.name.to_string()).unwrap_or_default(),
        domains: case.domains.len(),
    }
}

/// Shows a case with its domains, its evidence and its history. URLs are defanged.
#[derive(Args, Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ShowDomainCase {
    /// The number of the case
    pub number: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DomainCaseDetails {
    pub case: DomainCaseView,
    /// Name and email address, for users with `contact.reveal`.
    pub reporter: Option<String>,
    /// The registrars whose answer is missing.
    pub awaited: Vec<String>,
    pub domains: Vec<CaseDomainView>,
    /// The reported URLs, defanged.
    pub urls: Vec<String>,
    /// Oldest first.
    pub history: Vec<CaseEntryView>,
    /// For staff with `domain.hold`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub attachments: Vec<AttachmentView>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CaseDomainView {
    pub name: String,
    /// Its sponsor at the last measure.
    pub registrar: String,
    /// False once it is purged.
    pub is_registered: bool,
    /// The measures that are in force or can't be undone.
    pub measures: Vec<String>,
    /// The state of the name, which says whether a hold has reached the zone. Absent if the name was registered again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub state: Option<NameStateView>,
}

words! {
    /// What an entry in the history of a case records.
    pub enum CaseStepKind {
        Opened = "opened",
        Note = "note",
        Added = "added",
        Measure = "measure",
        Lifted = "lifted",
        Deadline = "deadline",
        Answer = "answer",
        Unanswered = "unanswered",
        Closed = "closed",
        Merged = "merged",
        MergedInto = "merged-into",
        Attached = "attached",
        Erased = "erased",
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CaseEntryView {
    pub at: DateTime,
    /// A user or a registrar; `None`: the registry itself, the public or a feed.
    pub by: Option<String>,
    /// `opened`, `note`, `added`, `measure`, `lifted`, `deadline`, `answer`, `unanswered`, `closed`, `merged`,
    /// `merged-into`, `attached` or `erased`.
    pub step: Open<CaseStepKind>,
    /// The measure, the outcome, the deadline, or the other case of a merge.
    pub detail: Option<String>,
    /// How many domains it was about.
    pub domains: Option<u32>,
    /// With defanged URLs.
    pub text: String,
    /// Who else got an email: `reporter`, `registrant`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notified: Vec<String>,
}

impl Query for ShowDomainCase {
    async fn run(self, context: &Context) -> Result<DomainCaseDetails, ApiError> {
        let view = context.view().await?;
        let own = context.actor().registrar();
        let case = cases::by_number(&view, self.number)?.and_then(|case| visible_case(case, own));
        let case = case.ok_or_else(|| cases::not_found(self.number))?;

        let mut urls = Vec::new();
        let mut history = Vec::new();
        for entry in &case.history {
            let evidence: Evidence = open_document(context, &view, entry.document)?.unwrap_or_default();
            for url in evidence.urls {
                let name = host_of(&url).map(|host| domain_above(&view, &host)).transpose()?.flatten();

                // A case can span registrars, and each may see only the URLs of its own domains.
                if own.is_none() || case.domains.iter().any(|it| Some(&it.name) == name.as_ref()) {
                    urls.push(defang(&url));
                }
            }

            if own.is_none_or(|own| entry.shared_with.contains(&own)) {
                history.push(entry_view(&view, entry, &evidence.text, context.actor().tenant())?);
            }
        }
        urls.sort_unstable();
        urls.dedup();

        let sees_reporter =
            own.is_none() && context.ensure_permission(&view, Permission::ContactReveal).is_ok();
        let reporter: Option<Person> =
            open_document(context, &view, case.reporter.filter(|_| sees_reporter))?;
        if reporter.is_some() {
            context.note_view(format!("reporter of case {}", self.number));
        }
        // A description or a note can name people too.
        if history.iter().any(|entry| !entry.text.is_empty()) {
            context.note_view(format!("notes of case {}", self.number));
        }

        Ok(DomainCaseDetails {
            case: summary(self.number, &case),
            reporter: reporter.map(|it| format!("{} <{}>", it.name, it.email).trim_start().to_owned()),
            awaited: case
                .awaited
                .iter()
                .map(|id| registrar::handle_of(&view, *id))
                .collect::<Result<_, _>>()?,
            domains: case.domains.iter().map(|it| domain_view(&view, it)).collect::<Result<_, _>>()?,
            urls,
            history,
            attachments: attachment_views(context, &view, &case)?,
        })
    }
}

/// Opens a document, if there is one.
pub(crate) fn open_document<T: DeserializeOwned>(
    context: &Context,
    view: &View,
    id: Option<u64>,
) -> Result<Option<T>, ApiError> {
    let services = context.services();
    let found = id.map(|id| document::by_id(view, id)).transpose()?.flatten();
    Ok(found.map(|found| found.open(services.keys.for_repository(&services.repository))).transpose()?)
}

fn domain_view(view: &View, it: &CaseDomain) -> Result<CaseDomainView, StorageError> {
    let id = domain::by_name(view, &it.name)?.map(|found| found.id);
    let state = id.is_none_or(|id| id == it.id).then(|| domain::name_state(view, &it.name)).transpose()?;
    Ok(CaseDomainView {
        state: state.as_ref().map(NameStateView::from),
        name: it.name.to_string(),
        registrar: registrar::handle_of(view, it.sponsor)?,
        is_registered: id == Some(it.id),
        measures: it.measures.iter().map(ToString::to_string).collect(),
    })
}

/// Who did something. `None`: the registry itself, or staff whom `reader` doesn't know.
pub(crate) fn author(view: &View, reader: Tenant, by: &Actor) -> Result<Option<String>, StorageError> {
    Ok(match Author::seen_by(view, reader, by)? {
        Author::Staff(who) => Some(who.name().to_owned()),
        Author::User { registrar, name } => Some(format!("{name} ({registrar})")),
        other => other.registrar().map(str::to_owned),
    })
}

fn entry_view(
    view: &View,
    entry: &CaseEntry,
    text: &str,
    reader: Tenant,
) -> Result<CaseEntryView, StorageError> {
    let is_staff = reader == Tenant::Registry;
    let (step, detail, domains) = match entry.step {
        CaseStep::Opened => (CaseStepKind::Opened, None, None),
        CaseStep::Note => (CaseStepKind::Note, None, None),
        CaseStep::DomainsAdded { domains } => (CaseStepKind::Added, None, Some(domains)),
        CaseStep::Measure { kind, domains } => (CaseStepKind::Measure, Some(kind.to_string()), Some(domains)),
        CaseStep::Lifted { kind, domains } => (CaseStepKind::Lifted, Some(kind.to_string()), Some(domains)),
        CaseStep::Deadline { due } => (CaseStepKind::Deadline, Some(due.to_string()), None),
        CaseStep::Answer => (CaseStepKind::Answer, None, None),
        CaseStep::Unanswered => (CaseStepKind::Unanswered, None, None),
        CaseStep::Closed { outcome } => (CaseStepKind::Closed, Some(outcome.to_string()), None),
        CaseStep::Merged { case } => (CaseStepKind::Merged, Some(case.to_string()), None),
        CaseStep::MergedInto { case } => (CaseStepKind::MergedInto, Some(case.to_string()), None),
        CaseStep::Attached => (CaseStepKind::Attached, None, None),
        CaseStep::AttachmentErased => (CaseStepKind::Erased, None, None),
    };
    Ok(CaseEntryView {
        at: DateTime(entry.at),
        by: author(view, reader, &entry.by)?,
        step: step.into(),
        detail,
        // the number includes the domains of other registrars
        domains: domains.filter(|_| is_staff),
        text: defang_text(text),
        notified: entry.notified.words().into_iter().filter(|_| is_staff).map(str::to_owned).collect(),
    })
}
