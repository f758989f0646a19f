//! Suspends a user at once, and lifts that. The user keeps role and credentials, and still counts as an approver.

use super::{
    User, load_managed, panel_session,
    sign_in::{self, UserLinkKind},
    write,
};
use crate::{
    Actor, Refusal, Reply, RuleError, Timestamp,
    engine::rule::{Rule, RuleContext},
};
use serde::{Deserialize, Serialize};

/// Stands for whoever is no user. It can't be a user's name, because it has spaces.
const OWNER: &str = "owner of a node";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UserSuspension {
    pub since: Timestamp,
    /// All who have ordered it. If only the first counted, an accomplice could come first, and lift it later.
    pub by: Vec<String>,
}

impl UserSuspension {
    /// Whether nobody else has ordered it, so that `actor` may lift it alone.
    pub fn is_only_by(&self, actor: &Actor) -> bool {
        self.by.iter().all(|name| name == author_name(actor))
    }
}

fn author_name(actor: &Actor) -> &str {
    actor.user_name().unwrap_or(OWNER)
}

/// Ends a user's sessions, and refuses all their credentials, links and API tokens until [`UserResume`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UserSuspend {
    pub name: String,
}

impl Rule for UserSuspend {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let old = load_managed(ctx, &self.name)?;
        let author = author_name(ctx.by).to_owned();
        if author == self.name {
            return Err(Refusal::OwnSuspension.into());
        }

        let mut new = old.clone();
        let suspension = new.suspended.get_or_insert(UserSuspension { since: ctx.at, by: Vec::new() });
        if suspension.by.contains(&author) {
            return Err(Refusal::NothingToDo.into());
        }
        suspension.by.push(author);

        write(ctx, Some(&old), &mut new)?;
        panel_session::end_all(ctx, &self.name)?;
        Ok(Reply::Ok)
    }
}

/// Lifts a user's suspension.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UserResume {
    pub name: String,
}

impl Rule for UserResume {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let old = load_managed(ctx, &self.name)?;
        let suspension = old.suspended.as_ref().ok_or(Refusal::NothingToDo)?;
        // Staff need approval instead, which the commands of registrars' users never wait for.
        if ctx.by.registrar().is_some() && !suspension.is_only_by(ctx.by) {
            return Err(Refusal::SuspendedByOther { name: self.name.clone() }.into());
        }

        write(ctx, Some(&old), &mut User { suspended: None, ..old.clone() })?;

        // A suspended user gets no mail, so the link of a reset in the meantime has not reached them.
        let sign_in = sign_in::load(ctx, &self.name)?;
        if let Some(link) =
            sign_in.link(UserLinkKind::Invitation).filter(|link| suspension.since <= link.issued)
        {
            sign_in::resend_link(ctx, &self.name, link.serial)?;
        }
        Ok(Reply::Ok)
    }
}
