//! Whether a host can be created (RFC 5732 section 3.1.1). The result is that of a create, except for two things:
//! addresses are not checked, and the superordinate domain need not exist yet.

use super::create::{parse_free_name, superordinate};
use crate::engine::{
    actor::Actor,
    refusal::{Refusal, RuleError},
};
use storage::Read;

/// `Ok(None)`: `by` may create the host; `Ok(Some(why))`: it may not. The operator may act for any sponsor.
pub fn availability(db: &impl Read, by: &Actor, name: &str) -> Result<Option<Refusal>, RuleError> {
    match parse_free_name(db, name).and_then(|name| superordinate(db, by, &name, by.registrar())) {
        Ok(_) | Err(RuleError::Refused(Refusal::SuperordinateMissing { .. })) => Ok(None),
        Err(RuleError::Refused(reason)) => Ok(Some(reason)),
        Err(stop) => Err(stop),
    }
}
