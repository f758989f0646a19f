//! Status values of domains, hosts and contacts (RFC 5731 2.3, 5732 2.3, 5733 2.2) as one set of bits.
//!
//! Only statuses that somebody set are stored. `ok`, `inactive` and `linked` follow from the object and its links, so
//! they are computed when an object is shown.

use crate::{
    engine::{
        actor::Actor,
        refusal::{CommandField, Refusal, RuleError},
        rule::RuleContext,
    },
    registrar,
};
use serde::{Deserialize, Serialize};
use storage::StorageError;
use words::words;

words! {
    /// A stored status. The order is replicated: append only.
    #[derive(Serialize, Deserialize)]
    #[repr(u8)]
    pub enum Status {
        ClientDeleteProhibited = "clientDeleteProhibited",
        ClientHold = "clientHold",
        ClientRenewProhibited = "clientRenewProhibited",
        ClientTransferProhibited = "clientTransferProhibited",
        ClientUpdateProhibited = "clientUpdateProhibited",
        ServerDeleteProhibited = "serverDeleteProhibited",
        ServerHold = "serverHold",
        ServerRenewProhibited = "serverRenewProhibited",
        ServerTransferProhibited = "serverTransferProhibited",
        ServerUpdateProhibited = "serverUpdateProhibited",
    }
}

impl Status {
    /// Whether only clients can set it.
    pub fn is_client_status(self) -> bool {
        (self as u8) < Status::ServerDeleteProhibited as u8
    }

    /// Whether it prohibits deletes. Such a status is never shown together with `pendingDelete`.
    pub fn prohibits_delete(self) -> bool {
        matches!(self, Status::ClientDeleteProhibited | Status::ServerDeleteProhibited)
    }
}

/// The set of stored statuses of one object.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Statuses(u32);

impl Statuses {
    pub fn has(self, s: Status) -> bool {
        self.0 & (1 << s as u32) != 0
    }

    #[must_use]
    pub fn with(self, s: Status) -> Statuses {
        Statuses(self.0 | (1 << s as u32))
    }

    #[must_use]
    pub fn without(self, s: Status) -> Statuses {
        Statuses(self.0 & !(1 << s as u32))
    }

    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    pub fn iter(self) -> impl Iterator<Item = Status> {
        Status::ALL.into_iter().filter(move |s| self.has(*s))
    }

    /// Applies an update. Both lists are checked against the old statuses, so a status in both is refused.
    ///
    /// # Errors
    /// One belongs to the other side, is already set, or is not set. The operator may set a lock again. A registrar
    /// with status tolerance may add what is set and remove what is not; a status in both lists is then set.
    pub(crate) fn apply_update(
        self,
        ctx: &RuleContext<'_>,
        add: &[String],
        rem: &[String],
    ) -> Result<Statuses, RuleError> {
        let by_registrar = ctx.acts_as_client();
        let is_yours = |status: Status| status.is_client_status() == by_registrar;
        let not_yours = |word: &String| Refusal::StatusNotSettable { status: word.clone() };

        let mut new = self;
        for word in rem {
            let absent = || Refusal::NotPresent { about: CommandField::Status, object: word.clone() };
            let status = Status::parse(word).ok_or_else(absent)?;
            if !is_yours(status) {
                return Err(not_yours(word).into());
            }
            if !new.has(status) && !has_tolerance(ctx)? {
                return Err(absent().into());
            }
            new = new.without(status);
        }

        for word in add {
            let status = Status::parse(word).filter(|status| is_yours(*status));
            let status = status.ok_or_else(|| not_yours(word))?;
            if by_registrar && (self.has(status) || new.has(status)) && !has_tolerance(ctx)? {
                return Err(
                    Refusal::AlreadyPresent { about: CommandField::Status, object: word.clone() }.into()
                );
            }
            new = new.with(status);
        }

        Ok(new)
    }

    /// Whether a registrar with status tolerance asks for the client statuses that the object has already. Its own
    /// `clientUpdateProhibited` does not stop that, so it can lock an object twice.
    pub(crate) fn is_tolerated_repeat(
        self,
        ctx: &RuleContext<'_>,
        add: &[String],
        rem: &[String],
    ) -> Result<bool, StorageError> {
        let is_set =
            |word: &String| Status::parse(word).filter(|s| s.is_client_status()).map(|s| self.has(s));
        Ok(add.len() + rem.len() > 0
            && add.iter().all(|word| is_set(word) == Some(true))
            && rem.iter().all(|word| is_set(word) == Some(false))
            && !self.has(Status::ServerUpdateProhibited)
            && has_tolerance(ctx)?)
    }

    /// The prohibition that stops `by`: the server's, or the client's. The operator may ignore the client's.
    pub(crate) fn prohibition(self, by: &Actor, server: Status, client: Option<Status>) -> Option<Status> {
        let client = client.filter(|_| by.registrar().is_some());
        [Some(server), client].into_iter().flatten().find(|status| self.has(*status))
    }

    /// Refuses if a status prohibits updates, unless `rem` removes the caller's own prohibition.
    pub(crate) fn ensure_update_allowed(self, by: &Actor, name: &str, rem: &[String]) -> Result<(), Refusal> {
        let own = if by.registrar().is_some() {
            Status::ClientUpdateProhibited
        } else {
            Status::ServerUpdateProhibited
        };
        let kept = if rem.iter().any(|word| word == own.as_str()) { self.without(own) } else { self };
        let client = Some(Status::ClientUpdateProhibited);
        prohibited(name, kept.prohibition(by, Status::ServerUpdateProhibited, client))
    }

    /// Refuses if a status prohibits deletes.
    pub(crate) fn ensure_delete_allowed(self, by: &Actor, name: &str) -> Result<(), Refusal> {
        let client = Some(Status::ClientDeleteProhibited);
        prohibited(name, self.prohibition(by, Status::ServerDeleteProhibited, client))
    }

    /// The statuses to show for a host or contact: the stored ones, `pendingTransfer` and `linked` if requested, and
    /// `ok` if there is none besides `linked`, as RFC 5732 and RFC 5733 require.
    pub fn words(self, pending_transfer: bool, linked: bool) -> Vec<&'static str> {
        let mut words: Vec<&'static str> = self.iter().map(Status::as_str).collect();
        if pending_transfer {
            words.push("pendingTransfer");
        }
        if words.is_empty() {
            words.push("ok");
        }
        if linked {
            words.push("linked");
        }
        words
    }
}

/// Whether the command comes from a registrar with [`registrar::Registrar::status_tolerance`].
fn has_tolerance(ctx: &RuleContext<'_>) -> Result<bool, StorageError> {
    let Some(id) = ctx.by.registrar() else { return Ok(false) };
    Ok(registrar::by_id(ctx, id)?.is_some_and(|found| found.status_tolerance))
}

fn prohibited(name: &str, status: Option<Status>) -> Result<(), Refusal> {
    status.map_or(Ok(()), |status| {
        Err(Refusal::StatusProhibits { name: name.into(), status: status.as_str().into() })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_follow_the_set() {
        let none = Statuses::default();
        assert_eq!(none.words(false, false), ["ok"]);
        assert_eq!(none.words(false, true), ["ok", "linked"]);
        assert_eq!(none.words(true, false), ["pendingTransfer"]);
        let on_hold = none.with(Status::ClientHold);
        assert_eq!(on_hold.words(false, true), ["clientHold", "linked"]);
        assert!(on_hold.has(Status::ClientHold) && !on_hold.has(Status::ServerHold) && !on_hold.is_empty());
    }

    #[test]
    fn the_order_is_pinned() {
        for (i, s) in Status::ALL.into_iter().enumerate() {
            assert_eq!(s as usize, i);
        }
    }
}
