//! `namingo-admin approval …`

use crate::{
    answer::{Answer, Stop},
    columns::{Sheet, columns},
    policy,
    target::Target,
};
use admin::wire::{
    ApprovalGrant, ApprovalList, ApprovalPlan, ApprovalRefuse, ApprovalShow, ApprovalView, ObjectChange,
};
use clap::Subcommand;

#[derive(Debug, Subcommand)]
pub enum Command {
    /// List the plans that need a second person's approval.
    #[command(after_long_help = "Examples:\n  \
        namingo-admin approval list\n  \
        namingo-admin approval list --all")]
    List {
        /// Also show plans that were decided or have expired
        #[arg(long)]
        all: bool,
    },
    /// Show a plan, and what it would change now.
    #[command(after_long_help = "Example:\n  namingo-admin approval show 3")]
    Show {
        /// The number of the plan
        number: u64,
    },
    /// Approve a plan that somebody else made, and carry it out in that person's name.
    ///
    /// If the objects have changed since, nothing happens. The author must then plan again.
    #[command(after_long_help = "Example:\n  namingo-admin approval approve 3")]
    Approve {
        /// The number of the plan
        number: u64,
    },
    /// Refuse a plan. Its author can do this, too.
    #[command(after_long_help = "Example:\n  namingo-admin approval refuse 3 --reason \"wrong price\"")]
    Refuse {
        /// The number of the plan
        number: u64,
        /// Why, for the journal
        #[arg(long, value_name = "TEXT", default_value = "")]
        reason: String,
    },
}

impl Command {
    pub async fn run(self, target: &Target) -> Result<Answer, Stop> {
        let client = target.client()?;
        match self {
            Command::List { all } => {
                let plans = client.call(&ApprovalList { all }).await?;
                let rows: Vec<_> = plans.iter().map(row).collect();
                Answer::new(&plans, columns(["NUMBER", "COMMAND", "BY", "UNTIL", "STATE"], &rows))
            }
            Command::Show { number } => {
                let plan = client.call(&ApprovalShow { number }).await?;
                Answer::new(&plan, text(&plan))
            }
            Command::Approve { number } => {
                let written = client.call(&ApprovalGrant { number }).await?;
                Answer::new(&written, format!("approval {number}: done (svTRID {})", written.svtrid))
            }
            Command::Refuse { number, reason } => {
                let written = client.call(&ApprovalRefuse { number, reason }).await?;
                Answer::new(&written, format!("approval {number}: refused (svTRID {})", written.svtrid))
            }
        }
    }
}

fn row(plan: &ApprovalView) -> [String; 5] {
    [
        plan.number.to_string(),
        format!("{} {}", plan.verb, plan.object),
        author(plan),
        plan.until.to_string(),
        plan.state.clone(),
    ]
}

fn author(plan: &ApprovalView) -> String {
    if plan.reason.is_empty() { plan.by.clone() } else { format!("{}: {}", plan.by, plan.reason) }
}

fn text(plan: &ApprovalPlan) -> String {
    let approval = &plan.approval;
    let lines = |object: &ObjectChange| {
        let name = object.object.clone();
        let line = move |change: &admin::wire::FieldChange| match (&change.before, &change.after) {
            (None, None) => format!("{name}: {} changes", change.field),
            (before, after) => {
                let [before, after] = [before, after].map(|value| value.as_deref().unwrap_or("none"));
                format!("{name}: {} {before} -> {after}", change.field)
            }
        };
        let is_below = |field: &str| plan.policy.iter().any(|change| change.key == field);
        object.changes.iter().filter(|change| !is_below(&change.field)).map(line).collect::<Vec<_>>()
    };
    let sheet = Sheet::default()
        .with("approval", &approval.number)
        .with("command", &format!("{} {}", approval.verb, approval.object))
        .with("by", &author(approval))
        .with("asked", &approval.requested)
        .with("until", &approval.until)
        .with("state", &approval.state)
        .with_optional("decided by", approval.decided_by.as_ref())
        .with_optional("decided", approval.decided)
        .with_each("would change", plan.objects.iter().flat_map(lines))
        .with_each("would", plan.effects.iter())
        .with_optional("but", plan.obstacle.as_ref())
        .text();
    if plan.policy.is_empty() {
        return sheet;
    }
    format!("{sheet}\n{}{}", policy::coming(&plan.policy), policy::look_at(&plan.thoughts))
}
