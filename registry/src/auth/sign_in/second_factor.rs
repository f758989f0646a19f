//! Recovery codes and passkeys. Either can replace a TOTP code.

use super::{UserMail, load, notify, store};
use crate::{
    Timestamp,
    auth::{SessionToken, invalid, panel_session, token},
    disclosure::CollectionCode,
    engine::{
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
    },
};
use serde::{Deserialize, Serialize};

/// How many recovery codes a user gets at a time.
pub const RECOVERY_CODES: usize = 10;

/// How many passkeys a user can have.
pub const PASSKEYS_MAX: usize = 10;

/// The hash of a recovery code. A code has 80 random bits, so the hash needs no key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecoveryCode([u8; 32]);

impl RecoveryCode {
    /// Formats random bytes as a code: `K7QF-2MXP-9RTD-H4WN`.
    pub fn format(random: [u8; 16]) -> String {
        CollectionCode::format_groups(&random)
    }

    /// Case, spaces and hyphens don't matter.
    pub fn hash(user: &str, text: &str) -> RecoveryCode {
        let code: String = text.chars().filter(char::is_ascii_alphanumeric).collect();
        RecoveryCode(token(format!("recovery code {user} {}", code.to_ascii_uppercase()).as_bytes()))
    }
}

pub(super) fn checked_codes(codes: &[RecoveryCode]) -> Result<Vec<RecoveryCode>, Refusal> {
    match codes.len() {
        RECOVERY_CODES => Ok(codes.to_vec()),
        _ => Err(invalid("recovery codes", format!("there must be {RECOVERY_CODES}"))),
    }
}

/// A WebAuthn credential. The panel verifies signatures; the rules only store what it needs for that.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Passkey {
    pub id: Vec<u8>,
    /// The user's own name for it.
    pub label: String,
    /// The host name of the panel that it was made for.
    pub relying_party: String,
    pub public_key: Vec<u8>,
    /// Signature counter and flags.
    pub state: Vec<u8>,
    pub created: Timestamp,
    /// When the last challenge that it answered was made. Neither that one nor an older one works again.
    pub last_challenge: Option<Timestamp>,
}

/// What a user proved besides the password. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SecondFactor {
    RecoveryCode(RecoveryCode),
    Passkey { id: Vec<u8>, challenge: Timestamp, state: Vec<u8> },
}

/// Starts a session, or steps one up, with a second factor that is not a TOTP code.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionAuthenticate {
    pub user: String,
    pub token: SessionToken,
    /// The session that is stepped up; `None`: a new one starts.
    pub replaces: Option<SessionToken>,
    pub factor: SecondFactor,
}

impl Rule for SessionAuthenticate {
    fn object(&self) -> String {
        self.user.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let user = panel_session::load_own_user(ctx, &self.user)?;

        let mut sign_in = load(ctx, &self.user)?;
        match &self.factor {
            SecondFactor::RecoveryCode(code) => {
                let position = sign_in.recovery_codes.iter().position(|unused| unused == code);
                sign_in.recovery_codes.remove(position.ok_or(Refusal::AuthenticationFailed)?);
                notify(ctx, &self.user, &sign_in, UserMail::RecoveryCodeUsed);
            }
            SecondFactor::Passkey { id, challenge, state } => {
                let passkey = sign_in.passkeys.iter_mut().find(|passkey| passkey.id == *id);
                let passkey = passkey.filter(|passkey| passkey.last_challenge < Some(*challenge));
                let passkey = passkey.ok_or(Refusal::AuthenticationFailed)?;
                (passkey.last_challenge, passkey.state) = (Some(*challenge), state.clone());
            }
        }

        // Once codes are refused, the guesser still has the password.
        if !sign_in.refuses_codes() {
            sign_in.wrong_codes = 0;
        }
        store(ctx, &self.user, &sign_in)?;

        match &self.replaces {
            None => panel_session::start(ctx, &user, self.token),
            Some(old) => {
                let session = panel_session::load_own_session(ctx, &self.user, old)?;
                panel_session::step_up(ctx, old, session, self.token)
            }
        }
    }
}
