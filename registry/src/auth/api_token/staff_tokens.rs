//! The tokens that staff made for registrars. Their makers have seen the secrets.

use super::ApiToken;
use crate::{
    Timestamp,
    auth::{Permission, User},
    engine::{
        rule::RuleContext,
        tables::{API_TOKEN, STAFF_TOKEN},
    },
};
use storage::{Read, StorageError};

/// Each token that a staff user made, with that user.
fn with_makers(db: &impl Read) -> Result<Vec<(ApiToken, User)>, StorageError> {
    let mut found = Vec::new();
    for row in db.range(&API_TOKEN, ..) {
        let (_, token) = row?;
        let maker = token.load_creator(db)?.filter(|user| user.registrar.is_none());
        found.extend(maker.map(|user| (token, user)));
    }
    Ok(found)
}

/// The unexpired tokens of staff users who could no longer make them.
pub fn orphaned(db: &impl Read, at: Timestamp) -> Result<Vec<ApiToken>, StorageError> {
    let mut found = Vec::new();
    for (token, maker) in with_makers(db)? {
        let has_access = maker.is_active(at) && maker.has_permission(db, Permission::RegistrarAccess)?;
        if !has_access && at < token.expires {
            found.push(token);
        }
    }
    Ok(found)
}

pub(crate) fn index_earlier_staff_tokens(ctx: &mut RuleContext<'_>) -> Result<(), StorageError> {
    with_makers(ctx)?.iter().try_for_each(|(token, _)| ctx.add(&STAFF_TOKEN, &token.id))
}
