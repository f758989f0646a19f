//! Changes a user's e-mail address. The new one counts once its link is opened.

use super::{UserLinkKind, UserMail, load, notify, store};
use crate::{
    Feature,
    auth::{invalid, load_managed, write},
    contact::ValueHash,
    crypto::seal::Sealed,
    engine::{
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
    },
    mail,
};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UserEmailSet {
    pub name: String,
    /// `None` removes the address.
    pub email: Option<Sealed>,
    /// The quota that a link to an unconfirmed address counts against.
    #[serde(with = "storage::Since::<4>")]
    pub mailbox: Option<ValueHash>,
}

impl Rule for UserEmailSet {
    fn object(&self) -> String {
        self.name.clone()
    }

    fn epochs(&self) -> [Option<u32>; 2] {
        [self.email.as_ref().map(|email| email.epoch), None]
    }

    /// Only staff change the address of somebody else, because only their commands can wait for approval. An
    /// owner can remove one, because the next invitation would go to a thief who has entered his own.
    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let user = load_managed(ctx, &self.name)?;
        let is_removal = self.email.is_none() && Feature::OwnersRemoveAddresses.is_on(ctx)?;
        if ctx.by.registrar().is_some() && ctx.by.user_name() != Some(&self.name) && !is_removal {
            let reason = "only the user and the registry's staff can change it";
            return Err(invalid("e-mail address", reason).into());
        }

        let old = load(ctx, &self.name)?;
        let mut new = old.clone();
        new.remove_link(UserLinkKind::PasswordReset);
        new.remove_link(UserLinkKind::EmailConfirmation);
        if self.email.is_none() {
            new.email = None;
            new.links.iter_mut().for_each(|link| link.email = None);
        } else if old.link(UserLinkKind::Invitation).is_some() {
            let reason =
                "the user has not accepted the invitation; remove the address, and invite them again";
            return Err(invalid("e-mail address", reason).into());
        } else {
            notify(ctx, &self.name, &old, UserMail::EmailChangeRequested);
            self.mailbox.map_or(Ok(()), |mailbox| mail::spend_quota(ctx, mailbox))?;
            new.issue(ctx, &self.name, UserLinkKind::EmailConfirmation, self.email.clone())?;
        }

        if new == old {
            return Err(Refusal::NothingToDo.into());
        }

        store(ctx, &self.name, &new)?;
        // the user's history shows the change, and approvals notice it
        write(ctx, Some(&user), &mut user.clone())?;
        Ok(Reply::Ok)
    }
}
