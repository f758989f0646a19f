//! The tasks that wait for a user. They feed the home page, the menu's counts and the daily mail.
//!
//! A feature has a function beside its pages and a line in `SOURCES`. It adds only what this user can complete.

pub mod counts;
pub mod daily_mail;
mod figures;
pub mod page;

use crate::{
    page_error::PageError,
    pages::{
        auth::approvals,
        billing, cases, disclosure, doctor,
        domain::{self, pending_creates, transfers},
        duties, launch, poll, registrar, verification,
    },
    request_context::RequestContext,
};
use counts::Count;
use registry::Timestamp;

type Source = fn(&RequestContext, &mut Inbox<'_>) -> Result<(), PageError>;

const SOURCES: &[Source] = &[
    crate::pages::audit::mass_changes::tasks,
    approvals::tasks,
    approvals::outdated_tasks,
    crate::pages::registrar::freeze::tasks,
    registrar::at_risk::tasks,
    cases::tasks,
    disclosure::queue::tasks,
    verification::cases::tasks,
    launch::tasks,
    pending_creates::tasks,
    transfers::tasks,
    crate::pages::contact::transfers::tasks,
    domain::tasks,
    domain::dependents::tasks,
    duties::tasks,
    duties::report_tasks,
    crate::pages::zone::withheld_removals::tasks,
    crate::pages::clearinghouse::tasks,
    billing::inbox_tasks::of_staff,
    billing::inbox_tasks::of_registrar,
    registrar::epp_access::tasks,
    crate::pages::registrar::credentials::tasks,
    crate::pages::developers::tokens::tasks,
    crate::pages::developers::webhooks::tasks,
    poll::messages::tasks,
    crate::pages::upgrade::tasks,
    doctor::tasks,
    doctor::defect_tasks,
];

/// Deadlines of staff for which somebody else has to act first. They are neither counted nor mailed.
const WAITING_SOURCES: &[Source] = &[approvals::waiting, cases::waiting, disclosure::queue::waiting];

/// How many tasks of one kind are counted.
pub const COUNTED_MAX: usize = 1000;
/// More tasks of one kind become one item.
const LISTED_MAX: usize = 3;

/// Its texts are `inbox-KEY` for one task, `inbox-KEY-many` and `inbox-KEY-button`.
#[derive(Clone, Copy)]
pub struct TaskKind {
    pub key: &'static str,
    pub icon: &'static str,
    /// The tab that counts these tasks.
    pub tab: &'static str,
    /// The page with all of them.
    pub list: &'static str,
}

/// Sorts the most urgent first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Due {
    /// Something is broken.
    Now,
    At(Timestamp),
    Anytime,
}

pub struct Task {
    /// What the title names.
    subject: String,
    details: String,
    href: String,
    /// Where the button leads.
    action: String,
}

impl Task {
    pub fn new(subject: impl Into<String>, href: impl Into<String>, details: String) -> Task {
        let href = href.into();
        Task { subject: subject.into(), details, action: href.clone(), href }
    }

    /// Lets the button skip the object's page.
    #[must_use]
    pub fn action(self, path: &str) -> Task {
        Task { action: format!("{}/{path}", self.href), ..self }
    }
}

/// One task, or all of a kind.
struct Item {
    kind: TaskKind,
    due: Due,
    count: Count,
    title: String,
    button: String,
    task: Task,
}

pub struct Inbox<'c> {
    ctx: &'c RequestContext,
    items: Vec<Item>,
}

impl Inbox<'_> {
    /// Adds all tasks of a kind. Only those that get a row of their own are described.
    pub fn add<T>(
        &mut self,
        kind: TaskKind,
        all: impl IntoIterator<Item = (Due, T)>,
        describe: impl Fn(T) -> Result<Task, PageError>,
    ) -> Result<(), PageError> {
        let mut all = Vec::from_iter(all);
        all.sort_by_key(|(due, _)| *due);
        let count = Count { tasks: all.len(), is_partial: all.len() == COUNTED_MAX };
        for (due, found) in all {
            self.add_one(kind, due, describe(found)?);
            if count.tasks > LISTED_MAX
                && let Some(first) = self.items.pop()
            {
                let details = self.ctx.t_args("inbox-first", &[("task", first.title.into())]);
                self.items.push(Item {
                    kind,
                    due,
                    count,
                    title: self
                        .ctx
                        .t_args(&format!("inbox-{}-many", kind.key), &[("count", count.label().into())]),
                    button: self.ctx.t("inbox-view-all"),
                    task: Task::new(count.label(), kind.list, details),
                });
                break;
            }
        }
        Ok(())
    }

    /// Adds a task that always has a row of its own.
    pub fn add_one(&mut self, kind: TaskKind, due: Due, task: Task) {
        let title =
            self.ctx.t_args(&format!("inbox-{}", kind.key), &[("name", task.subject.as_str().into())]);
        let button = self.ctx.t(&format!("inbox-{}-button", kind.key));
        self.items.push(Item {
            kind,
            due,
            count: Count { tasks: 1, is_partial: false },
            title,
            button,
            task,
        });
    }
}

/// The user's tasks, earliest deadline first.
fn collect(ctx: &RequestContext) -> Result<Vec<Item>, PageError> {
    collect_from(ctx, SOURCES)
}

fn collect_from(ctx: &RequestContext, sources: &[Source]) -> Result<Vec<Item>, PageError> {
    let mut inbox = Inbox { ctx, items: Vec::new() };
    for source in sources {
        source(ctx, &mut inbox)?;
    }
    inbox.items.sort_by_key(|item| item.due);
    Ok(inbox.items)
}
