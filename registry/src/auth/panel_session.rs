//! Sessions of the control panel. They are valid on every node, and end on every node at once. Only the browser has the
//! token; the registry stores its hash.

use super::{User, active_user, users_of_tenant};
use crate::{
    Feature, HOUR_MS, MINUTE_MS, RegistrarId,
    engine::{
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
        tables::{SESSION, SESSION_BY_USER, SESSION_END, USER_LAST_SIGN_IN, USER_LAST_TOTP},
    },
    types::time::Timestamp,
};
use ring::digest::{SHA256, digest};
use serde::{Deserialize, Serialize};
use storage::{Read, Record, StorageError};

/// How many sessions a user can have. Another one ends the oldest.
pub const SESSIONS_MAX: usize = 20;
/// How long after entering a code a user may do critical things: 5 minutes.
pub const STEP_UP_MS: i64 = 5 * MINUTE_MS;
/// How many expired sessions each new one deletes at most. It is more than one, so their number falls.
const PURGE_MAX: usize = 4;

/// The SHA-256 of the browser's secret.
pub type SessionToken = [u8; 32];

/// The hash that identifies a session. `secret` must be 256 random bits.
pub fn token(secret: &[u8]) -> SessionToken {
    let mut bytes = [0; 32];
    bytes.copy_from_slice(digest(&SHA256, secret).as_ref());
    bytes
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PanelSession {
    pub user: String,
    pub begun: Timestamp,
    /// When it was last used, roughly: not every request is recorded.
    pub used: Timestamp,
    /// When the user last entered a one-time code.
    pub stepped_up: Timestamp,
    /// When it ends, even if it is in use.
    pub until: Timestamp,
}

impl Record for PanelSession {}

/// How long a session may be idle, and how long it lasts. Both are shorter for users of the registry, who have access
/// to everything.
fn limits(user: &User) -> (i64, i64) {
    match user.registrar {
        None => (30 * MINUTE_MS, 12 * HOUR_MS),
        Some(_) => (8 * HOUR_MS, 7 * 24 * HOUR_MS),
    }
}

impl PanelSession {
    fn is_active(&self, user: &User, at: Timestamp) -> bool {
        at < self.until && at < self.used.plus_ms(limits(user).0)
    }

    /// Whether [`SessionTouch`] should record the use of the session now, so that it doesn't end while it is in use.
    pub fn wants_touch(&self, user: &User, at: Timestamp) -> bool {
        at >= self.used.plus_ms(limits(user).0 / 6)
    }

    /// Whether the user entered a code recently enough for critical things.
    pub fn is_stepped_up(&self, at: Timestamp) -> bool {
        at < self.stepped_up.plus_ms(STEP_UP_MS)
    }
}

/// The session of a token and its user, if both are still valid at `at`.
pub fn session(
    db: &impl Read,
    token: &SessionToken,
    at: Timestamp,
) -> Result<Option<(User, PanelSession)>, StorageError> {
    let Some(session) = db.get(&SESSION, token)? else { return Ok(None) };
    let Some(user) = active_user(db, &session.user, at)?.filter(|user| session.is_active(user, at)) else {
        return Ok(None);
    };
    // Below feature level 6, a freeze leaves the rows of sessions.
    let is_frozen = user.registrar.map_or(Ok(false), |id| crate::registrar::is_frozen(db, id))?;
    Ok((!is_frozen).then_some((user, session)))
}

/// The sessions of a user, with the hashes of their tokens.
pub fn sessions(db: &impl Read, user: &str) -> Result<Vec<(SessionToken, PanelSession)>, StorageError> {
    let name = user.to_owned();
    let mut all = Vec::new();
    for key in db.keys(&SESSION_BY_USER, (name.clone(), [0; 32])..=(name, [u8::MAX; 32])) {
        let (_, token) = key?;
        all.extend(db.get(&SESSION, &token)?.map(|session| (token, session)));
    }
    Ok(all)
}

/// The number of the last one-time code that a user entered.
pub fn last_code(db: &impl Read, user: &str) -> Result<Option<u64>, StorageError> {
    db.get(&USER_LAST_TOTP, &user.to_owned())
}

/// When a user last signed in to the control panel. Before `Feature::LastSignIn`, only their sessions tell.
pub fn last_sign_in(db: &impl Read, user: &str) -> Result<Option<Timestamp>, StorageError> {
    if let Some(at_ms) = db.get(&USER_LAST_SIGN_IN, &user.to_owned())? {
        return Ok(Some(Timestamp(at_ms.cast_signed())));
    }
    Ok(sessions(db, user)?.iter().map(|(_, session)| session.begun).max())
}

/// Starts a session. The accepting node has checked the password and the code.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionBegin {
    pub user: String,
    pub token: SessionToken,
    /// The number of the code that the user entered.
    pub code: u64,
}

/// Records that a session is in use.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionTouch {
    pub user: String,
    pub token: SessionToken,
}

/// Records that the user entered another code, before doing something critical. The session gets a new token.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionStepUp {
    pub user: String,
    pub token: SessionToken,
    pub new_token: SessionToken,
    pub code: u64,
}

/// Ends one session of a user, or all of them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionEnd {
    pub user: String,
    pub token: Option<SessionToken>,
}

impl Rule for SessionBegin {
    fn object(&self) -> String {
        self.user.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let user = load_own_user(ctx, &self.user)?;
        super::sign_in::on_right_code(ctx, &self.user)?;
        use_code(ctx, &self.user, self.code)?;
        start(ctx, &user, self.token)
    }
}

impl Rule for SessionTouch {
    fn object(&self) -> String {
        self.user.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let old = load_own_session(ctx, &self.user, &self.token)?;
        let new = PanelSession { used: ctx.at, ..old.clone() };
        ctx.replace(&SESSION, &self.token, &old, &new)?;
        Ok(Reply::Ok)
    }
}

impl Rule for SessionStepUp {
    fn object(&self) -> String {
        self.user.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let old = load_own_session(ctx, &self.user, &self.token)?;
        super::sign_in::on_right_code(ctx, &self.user)?;
        use_code(ctx, &self.user, self.code)?;
        step_up(ctx, &self.token, old, self.new_token)
    }
}

impl Rule for SessionEnd {
    fn object(&self) -> String {
        self.user.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        super::load_managed(ctx, &self.user)?;
        let Some(token) = &self.token else {
            end_all(ctx, &self.user)?;
            return Ok(Reply::Ok);
        };
        let found = ctx.get(&SESSION, token)?.filter(|session| session.user == self.user);
        end(ctx, token, &found.ok_or(Refusal::SessionExpired)?)?;
        Ok(Reply::Ok)
    }
}

/// The user, if they issue the command themselves. Nobody else can log them in.
pub(super) fn load_own_user(ctx: &RuleContext<'_>, name: &str) -> Result<User, RuleError> {
    let user = active_user(ctx, name, ctx.at)?.filter(|_| ctx.by.user_name() == Some(name));
    Ok(user.ok_or_else(|| Refusal::UserUnknown { name: name.into() })?)
}

/// A user's own session, if it is still valid.
pub(super) fn load_own_session(
    ctx: &RuleContext<'_>,
    user: &str,
    token: &SessionToken,
) -> Result<PanelSession, RuleError> {
    load_own_user(ctx, user)?;
    let found = session(ctx, token, ctx.at)?.filter(|(_, session)| session.user == user);
    Ok(found.ok_or(Refusal::SessionExpired)?.1)
}

/// Accepts a code only once: neither it nor an earlier one works again, on any node.
pub(super) fn use_code(ctx: &mut RuleContext<'_>, user: &str, code: u64) -> Result<(), RuleError> {
    let name = user.to_owned();
    match ctx.get(&USER_LAST_TOTP, &name)? {
        Some(last) if code <= last => return Err(Refusal::CodeUsed.into()),
        Some(last) => ctx.replace(&USER_LAST_TOTP, &name, &last, &code)?,
        None => ctx.insert(&USER_LAST_TOTP, &name, &code)?,
    }
    Ok(())
}

/// For a new TOTP secret, whose codes were never used.
pub(super) fn forget_last_code(ctx: &mut RuleContext<'_>, user: &str) -> Result<(), StorageError> {
    last_code(ctx, user)?.map_or(Ok(()), |code| ctx.remove(&USER_LAST_TOTP, &user.to_owned(), &code))
}

/// Starts a session for a user who is authenticated.
pub(super) fn start(ctx: &mut RuleContext<'_>, user: &User, token: SessionToken) -> Result<Reply, RuleError> {
    if Feature::LastSignIn.is_on(ctx)? {
        record_sign_in(ctx, user)?;
    }

    purge_expired(ctx)?;
    let mut all = sessions(ctx, &user.name)?;
    all.sort_by_key(|(_, session)| session.begun);
    for (token, session) in all.iter().take((all.len() + 1).saturating_sub(SESSIONS_MAX)) {
        end(ctx, token, session)?;
    }
    let at = ctx.at;
    let until = at.plus_ms(limits(user).1);
    let user = user.name.clone();
    begin(ctx, token, &PanelSession { user, begun: at, used: at, stepped_up: at, until })
}

fn record_sign_in(ctx: &mut RuleContext<'_>, user: &User) -> Result<(), StorageError> {
    let at_ms = ctx.at.0.cast_unsigned();
    match ctx.get(&USER_LAST_SIGN_IN, &user.name)? {
        Some(last) => ctx.replace(&USER_LAST_SIGN_IN, &user.name, &last, &at_ms),
        None => ctx.insert(&USER_LAST_SIGN_IN, &user.name, &at_ms),
    }
}

pub(super) fn step_up(
    ctx: &mut RuleContext<'_>,
    token: &SessionToken,
    old: PanelSession,
    new_token: SessionToken,
) -> Result<Reply, RuleError> {
    end(ctx, token, &old)?;
    begin(ctx, new_token, &PanelSession { used: ctx.at, stepped_up: ctx.at, ..old })
}

fn begin(ctx: &mut RuleContext<'_>, token: SessionToken, session: &PanelSession) -> Result<Reply, RuleError> {
    if ctx.has(&SESSION, &token)? {
        return Err(Refusal::SessionExpired.into());
    }
    ctx.insert(&SESSION, &token, session)?;
    ctx.add(&SESSION_BY_USER, &(session.user.clone(), token))?;
    ctx.add(&SESSION_END, &(session.until.0, token))?;
    Ok(Reply::Ok)
}

fn end(ctx: &mut RuleContext<'_>, token: &SessionToken, session: &PanelSession) -> Result<(), StorageError> {
    ctx.remove(&SESSION, token, session)?;
    ctx.remove_key(&SESSION_BY_USER, &(session.user.clone(), *token))?;
    ctx.remove_key(&SESSION_END, &(session.until.0, *token))
}

pub(super) fn end_all(ctx: &mut RuleContext<'_>, user: &str) -> Result<(), StorageError> {
    sessions(ctx, user)?.iter().try_for_each(|(token, session)| end(ctx, token, session))
}

pub(crate) fn end_sessions_of_registrar(
    ctx: &mut RuleContext<'_>,
    id: RegistrarId,
) -> Result<(), StorageError> {
    users_of_tenant(ctx, Some(id))?.iter().try_for_each(|user| end_all(ctx, &user.name))
}

pub(super) fn end_others(
    ctx: &mut RuleContext<'_>,
    user: &str,
    kept: &SessionToken,
) -> Result<(), StorageError> {
    let all = sessions(ctx, user)?;
    all.iter().filter(|(token, _)| token != kept).try_for_each(|(token, session)| end(ctx, token, session))
}

/// Deletes expired sessions, at most [`PURGE_MAX`].
fn purge_expired(ctx: &mut RuleContext<'_>) -> Result<(), StorageError> {
    let over: Vec<_> =
        ctx.keys(&SESSION_END, ..(ctx.at.0, [0; 32])).take(PURGE_MAX).collect::<Result<_, _>>()?;
    for (_, token) in over {
        if let Some(session) = ctx.get(&SESSION, &token)? {
            end(ctx, &token, &session)?;
        }
    }
    Ok(())
}
