//! Single-use links for users. The state has only their serial numbers; the URL adds an HMAC.

use super::{SignIn, UserMail, load, send};
use crate::{
    HOUR_MS, Refusal, RuleError, Timestamp,
    auth::{User, active_user, invalid, user_by_name},
    crypto::seal::{Keys, SealError, Sealed},
    engine::rule::RuleContext,
    verification::{LinkPurpose, SignedLink},
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

/// How many links go to unconfirmed addresses of one user in a day.
const MAILS_PER_DAY: usize = 10;

/// What a link is for. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum UserLinkKind {
    Invitation,
    PasswordReset,
    EmailConfirmation,
}

impl UserLinkKind {
    fn lifetime_ms(self) -> i64 {
        match self {
            UserLinkKind::Invitation => 7 * 24 * HOUR_MS,
            UserLinkKind::PasswordReset => HOUR_MS,
            UserLinkKind::EmailConfirmation => 24 * HOUR_MS,
        }
    }
}

/// How a link reaches its user. The two URLs differ, because only a mailed one proves the address.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinkChannel {
    Mail,
    /// Whoever invited the user passes it on.
    Inviter,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UserLink {
    pub kind: UserLinkKind,
    /// The log index of the command that made it.
    pub serial: u64,
    pub issued: Timestamp,
    /// The user who made it; `None`: a node or its owner.
    pub issuer: Option<String>,
    /// The unconfirmed address that it goes to; `None`: the confirmed one, if there is one.
    pub email: Option<Sealed>,
}

impl UserLink {
    /// When it expires.
    pub fn until(&self) -> Timestamp {
        self.issued.plus_ms(self.kind.lifetime_ms())
    }

    /// Whether the copy for [`LinkChannel::Inviter`] still works. It ends with its issuer's right to invite.
    pub fn is_inviter_copy_valid(&self, db: &impl Read, at: Timestamp) -> Result<bool, StorageError> {
        let Some(name) = &self.issuer else { return Ok(true) };
        let Some(issuer) = user_by_name(db, name)? else { return Ok(false) };
        Ok(issuer.invites_since <= self.serial && issuer.can_invite(db, at)?)
    }

    /// Its URL without the panel's base URL.
    ///
    /// # Errors
    /// This node has no keys.
    pub fn path(&self, keys: &Keys, user: &str, channel: LinkChannel) -> Result<String, SealError> {
        let link = SignedLink::sign(keys, LinkPurpose::User, self.serial, &self.signed_value(user, channel))?;
        Ok(format!("user/{user}.{link}"))
    }

    fn signed_value(&self, user: &str, channel: LinkChannel) -> String {
        format!("{user} {} {} {}", self.kind as u8, self.issued.0, channel as u8)
    }
}

impl SignIn {
    /// Makes a link and mails it. It replaces the last one of its kind.
    pub(super) fn issue(
        &mut self,
        ctx: &mut RuleContext<'_>,
        user: &str,
        kind: UserLinkKind,
        email: Option<Sealed>,
    ) -> Result<(), Refusal> {
        self.mailed.retain(|sent| ctx.at < sent.plus_ms(24 * HOUR_MS));
        if email.is_some() {
            if self.mailed.len() >= MAILS_PER_DAY {
                let reason = format!("{MAILS_PER_DAY} links were sent in the last day; try again tomorrow");
                return Err(invalid("e-mail address", reason));
            }
            self.mailed.push(ctx.at);
        }
        let serial = ctx.row.0;
        if email.is_some() || self.email.is_some() {
            send(ctx, user, UserMail::Link(serial));
        }
        self.remove_link(kind);
        let issuer = ctx.by.user_name().map(str::to_owned);
        self.links.push(UserLink { kind, serial, issued: ctx.at, issuer, email });
        Ok(())
    }

    /// The link with this serial number, unless it was used or has expired.
    pub fn valid_link(&self, serial: u64, at: Timestamp) -> Option<&UserLink> {
        self.links.iter().find(|link| link.serial == serial && at < link.until())
    }
}

/// Mails a link again if it is still valid, and was mailed before. Its expiry stays.
pub(crate) fn resend_link(ctx: &mut RuleContext<'_>, user: &str, serial: u64) -> Result<(), RuleError> {
    let sign_in = load(ctx, user)?;
    if sign_in.valid_link(serial, ctx.at).is_some_and(|link| link.email.is_some() || sign_in.email.is_some())
    {
        send(ctx, user, UserMail::Link(serial));
    }
    Ok(())
}

/// A link that is valid.
#[derive(Clone, Debug)]
pub struct OpenedUserLink {
    pub user: User,
    pub link: UserLink,
    pub channel: LinkChannel,
}

/// Checks the last segment of a link's path. `None`: it is forged, used or expired, its user has no access, or it
/// is the copy of an inviter who has lost theirs.
pub fn open_link(
    db: &impl Read,
    keys: &Keys,
    text: &str,
    at: Timestamp,
) -> Result<Option<OpenedUserLink>, StorageError> {
    let Some((name, signed)) = text.split_once('.') else { return Ok(None) };
    let signed = SignedLink::parse(signed).filter(|signed| signed.purpose == LinkPurpose::User);
    let Some((signed, user)) = signed.zip(active_user(db, name, at)?) else { return Ok(None) };
    let Some(link) = load(db, name)?.valid_link(signed.number, at).cloned() else { return Ok(None) };

    for channel in [LinkChannel::Mail, LinkChannel::Inviter] {
        if signed.is_valid_for(db, keys, &link.signed_value(name, channel))? {
            let is_valid = channel == LinkChannel::Mail || link.is_inviter_copy_valid(db, at)?;
            return Ok(is_valid.then_some(OpenedUserLink { user, link, channel }));
        }
    }
    Ok(None)
}
