//! What a user has besides password and TOTP secret: a confirmed e-mail address, single-use links, recovery codes and
//! passkeys. All of it needs feature level 3.

mod change_email;
mod inbox_mail;
mod invite;
mod link;
mod onboard;
mod own_credentials;
mod second_factor;
mod use_link;
mod wrong_codes;

pub use change_email::UserEmailSet;
pub use inbox_mail::{InboxMail, InboxMailSend, InboxMailSet};
pub(crate) use invite::end_credentials_of_registrar;
pub use invite::{RegistrarAccredit, UserInvite};
pub(crate) use link::resend_link;
pub use link::{LinkChannel, OpenedUserLink, UserLink, UserLinkKind, open_link};
pub use onboard::{OnboardedRegistrar, RegistrarOnboard};
pub use own_credentials::{CredentialEdit, CredentialsUpdate};
pub use second_factor::{
    PASSKEYS_MAX, Passkey, RECOVERY_CODES, RecoveryCode, SecondFactor, SessionAuthenticate,
};
pub use use_link::{LinkAction, PasswordResetRequest, UserLinkUse};
pub(super) use wrong_codes::on_right_code;
pub use wrong_codes::{WRONG_CODES_MAX, WrongCodeRecord};

use crate::{
    ContactId, Timestamp,
    contact::ValueHash,
    crypto::seal::{NONCE_BYTES, RepositoryKeys, SealContext, SealError, Sealed},
    engine::{event::Event, rule::RuleContext, tables::USER_SIGN_IN},
    mail::{Mail, MailNotice, MailNoticeKind, MailRecipient},
};
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError};

/// The language of a user who leaves the choice to the browser.
pub const BROWSER_LANGUAGE: &str = "auto";

/// The row of one user. A user without a row has none of these things.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SignIn {
    /// The confirmed e-mail address. Password resets go there and nowhere else.
    pub email: Option<Sealed>,
    /// At most one of each kind. Expired ones stay until they are replaced.
    pub links: Vec<UserLink>,
    /// The codes that are not used yet.
    pub recovery_codes: Vec<RecoveryCode>,
    pub passkeys: Vec<Passkey>,
    /// When links went to unconfirmed addresses in the last day.
    mailed: Vec<Timestamp>,
    #[serde(with = "storage::Since::<4>")]
    pub inbox_mail: InboxMail,
    /// How many wrong one-time codes have followed the last sign-in.
    #[serde(with = "storage::Since::<9>")]
    pub wrong_codes: u8,
}

impl Record for SignIn {}

impl SignIn {
    /// The link of this kind, even if it has expired.
    pub fn link(&self, kind: UserLinkKind) -> Option<&UserLink> {
        self.links.iter().find(|link| link.kind == kind)
    }

    /// The address that waits for its confirmation.
    pub fn unconfirmed_email(&self) -> Option<&Sealed> {
        self.links.iter().find_map(|link| link.email.as_ref())
    }

    fn remove_link(&mut self, kind: UserLinkKind) {
        self.links.retain(|link| link.kind != kind);
    }

    /// Seals the addresses again with the current key. `None`: they have the key of `epoch` already.
    pub fn reseal(
        &self,
        keys: RepositoryKeys<'_>,
        user: &str,
        epoch: u32,
        mut random: impl FnMut() -> [u8; NONCE_BYTES],
    ) -> Result<Option<SignIn>, SealError> {
        let mut new = self.clone();
        let all = new.links.iter_mut().filter_map(|link| link.email.as_mut()).chain(&mut new.email);
        for email in all.filter(|email| email.epoch != epoch) {
            *email = keys.ring.reseal(&email_context(keys.repository, user), random(), email)?;
        }
        Ok((new != *self).then_some(new))
    }
}

/// What a mail to a user says. The order is replicated: append only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum UserMail {
    /// The link with this serial number.
    Link(u64),
    /// The password or a second factor has changed.
    CredentialsChanged,
    /// To the confirmed address: another one is to replace it.
    EmailChangeRequested,
    RecoveryCodeUsed,
    /// The open tasks of a day since 1970.
    Inbox {
        day: i64,
    },
    /// A request waits for the user's approval.
    Approval {
        number: u64,
    },
    /// Somebody has the password, and has entered too many wrong codes.
    CodesRefused,
    /// A colleague has rejected the user's request for approval.
    RequestRejected {
        number: u64,
    },
}

pub fn load(db: &impl Read, user: &str) -> Result<SignIn, StorageError> {
    Ok(db.get(&USER_SIGN_IN, &user.to_owned())?.unwrap_or_default())
}

/// Whether a user was invited and has not accepted yet.
pub fn is_invited(db: &impl Read, user: &str) -> Result<bool, StorageError> {
    Ok(load(db, user)?.link(UserLinkKind::Invitation).is_some())
}

/// The only function that writes the row. An empty one is not stored, so lower feature levels never get one.
pub(super) fn store(ctx: &mut RuleContext<'_>, user: &str, new: &SignIn) -> Result<(), StorageError> {
    let name = user.to_owned();
    match (ctx.get(&USER_SIGN_IN, &name)?, *new == SignIn::default()) {
        (None, true) => Ok(()),
        (None, false) => ctx.insert(&USER_SIGN_IN, &name, new),
        (Some(old), true) => ctx.remove(&USER_SIGN_IN, &name, &old),
        (Some(old), false) => ctx.replace(&USER_SIGN_IN, &name, &old, new),
    }
}

/// Ends all links after somebody has set a user's secrets. A new TOTP secret replaces every second factor.
pub(super) fn on_new_secrets(
    ctx: &mut RuleContext<'_>,
    user: &str,
    has_password: bool,
    has_totp: bool,
) -> Result<(), StorageError> {
    let mut sign_in = load(ctx, user)?;
    sign_in.links.clear();
    if has_password {
        sign_in.wrong_codes = 0;
    }
    if has_totp {
        sign_in.recovery_codes.clear();
        sign_in.passkeys.clear();
    }
    notify(ctx, user, &sign_in, UserMail::CredentialsChanged);
    store(ctx, user, &sign_in)
}

/// Sends a mail to the confirmed address, if there is one.
pub(super) fn notify(ctx: &mut RuleContext<'_>, user: &str, sign_in: &SignIn, about: UserMail) {
    if sign_in.email.is_some() {
        send(ctx, user, about);
    }
}

fn send(ctx: &mut RuleContext<'_>, user: &str, about: UserMail) {
    let notice = MailNotice {
        to: MailRecipient::User { name: user.to_owned() },
        contact: ContactId::NONE,
        kind: MailNoticeKind::User(about),
        name: None,
        names: 0,
        registrar: None,
        until: None,
    };
    ctx.emit(Event::Mail(Box::new(Mail { address: ValueHash::default(), notices: vec![notice] })));
}

fn email_context<'a>(repository: &'a str, user: &'a str) -> SealContext<'a> {
    SealContext { repository, kind: "user email", handle: user }
}

/// Seals a user's e-mail address; `nonce` must be random.
///
/// # Errors
/// This node has no keys.
pub fn seal_email(
    keys: RepositoryKeys<'_>,
    user: &str,
    nonce: [u8; NONCE_BYTES],
    address: &str,
) -> Result<Sealed, SealError> {
    keys.ring.seal(&email_context(keys.repository, user), nonce, address.as_bytes())
}

/// Opens what [`seal_email`] made.
///
/// # Errors
/// This node lacks the key, or the record can't be decrypted.
pub fn open_email(keys: RepositoryKeys<'_>, user: &str, sealed: &Sealed) -> Result<String, SealError> {
    let plain = keys.ring.open(&email_context(keys.repository, user), sealed)?;
    String::from_utf8(plain).map_err(|_| SealError::Broken { epoch: sealed.epoch })
}
