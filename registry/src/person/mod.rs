//! The people who use the registry: who works for the registry or for a registrar, how they log in, and what they may
//! do.
//!
//! The journal names people, so a name is never reused: a removed person stays as a name without rights. Full names and
//! addresses are not stored. Passwords and the secrets of one-time codes are sealed, so that edges can't read any.
//!
//! Approval by a second person is in [`crate::approval`]. The servers count failed log-ins.

mod add;
mod needs;
mod permission;
mod proof;
mod remove;
mod roles;
mod secrets;
mod session;
mod update;

pub use add::PersonAdd;
pub use needs::{has_approver, is_grave, needs};
pub(crate) use needs::{may_act, may_act_alone, may_give_alone};
pub use permission::{Permission, Role, Tenant};
pub use proof::{
    CODE_SECRET, CodeSecret, Proof, check_code, judge, prove, reseal, seal_code_secret, seal_password,
};
pub use remove::PersonRemove;
pub use roles::{
    ROLES_MAX, RoleChange, RoleSet, RoleSetWas, changed_role, permissions, role_by_name, role_name, roles,
};
pub use secrets::PersonSecrets;
pub use session::{
    PROVED_MS, SESSIONS_MAX, Session, SessionBegin, SessionEnd, SessionProve, SessionTouch, Token, session,
    sessions, token,
};
pub use update::PersonUpdate;

use crate::{
    actor::{Actor, Staff},
    dnssec::hex,
    history::show,
    record::record,
    refusal::{Refusal, Stop},
    registrar::Certificate,
    rule::Act,
    seal::Sealed,
    tables::{PERSON, PERSON_OF, PERSON_PROOF},
    time::Timestamp,
};
use storage::{Fault, Read};

/// How many people the registry and each registrar can have.
pub const PEOPLE_MAX: usize = 500;
/// How many certificates a person can have: the one in use, and its replacement.
pub const CERTIFICATES_MAX: usize = 2;
/// How many Unix users a person can have.
pub const UNIX_USERS_MAX: usize = 8;

record! {
    /// A person.
    pub struct Person, PersonWas named by String {
        name: String,
        /// The registrar that the person works for; `None`: the registry.
        registrar: Option<u64> => "registrar" show::employer,
        role: Role => "role" show::role,
        created: Timestamp,
        /// From this time on, the person has no access.
        until: Option<Timestamp> => "until" show::optional,
        removed: Option<Timestamp> => "removed" show::optional,
        /// Client certificates for the operator's API from other machines.
        certificates: Vec<Certificate> => "certificates" show::certificates,
        /// Unix users that may use the operator's API on a node's machine.
        unix_users: Vec<String> => "Unix users" show::texts,
        /// The language of the control panel, as `en`.
        language: String => "language" show::text,
    }
    secret {
        password: Option<Sealed> => "password",
        /// The secret of the person's one-time codes.
        code_secret: Option<Sealed> => "one-time codes",
    }
}

impl Person {
    /// Whether the person has access.
    pub fn lives(&self, at: Timestamp) -> bool {
        self.removed.is_none() && self.until.is_none_or(|until| at < until)
    }

    /// The person as the author of commands.
    pub fn actor(&self, reason: &str) -> Actor {
        let name = self.name.as_str().into();
        match self.registrar {
            Some(registrar) => Actor::User { registrar, name },
            None => Actor::Operator { who: Staff::Person(name), reason: reason.into() },
        }
    }

    /// The keys in [`PERSON_PROOF`] that identify the person at the operator's API.
    fn proofs(&self) -> Vec<String> {
        let certificates = self.certificates.iter().map(|c| of_certificate(&c.fingerprint));
        certificates.chain(self.unix_users.iter().map(|user| of_unix_user(user))).collect()
    }
}

/// The prefix of a certificate's key in [`PERSON_PROOF`].
const CERTIFICATE: &str = "certificate ";

fn of_certificate(fingerprint: &[u8; 32]) -> String {
    format!("{CERTIFICATE}{}", hex(fingerprint))
}

fn of_unix_user(user: &str) -> String {
    format!("user {user}")
}

/// Finds a person by name, including removed ones.
///
/// # Errors
/// A storage fault.
pub fn by_name(db: &impl Read, name: &str) -> Result<Option<Person>, Fault> {
    db.get(&PERSON, &name.to_owned())
}

/// A person who has access.
///
/// # Errors
/// A storage fault.
pub fn living(db: &impl Read, name: &str, at: Timestamp) -> Result<Option<Person>, Fault> {
    Ok(by_name(db, name)?.filter(|person| person.lives(at)))
}

/// The person who owns a certificate, if it is still accepted.
///
/// # Errors
/// A storage fault.
pub fn by_certificate(
    db: &impl Read,
    fingerprint: &[u8; 32],
    at: Timestamp,
) -> Result<Option<Person>, Fault> {
    let found = by_proof(db, &of_certificate(fingerprint), at)?;
    let accepts = |c: &Certificate| c.fingerprint == *fingerprint && c.until.is_none_or(|until| at < until);
    Ok(found.filter(|person| person.certificates.iter().any(accepts)))
}

/// The person who uses this Unix user.
///
/// # Errors
/// A storage fault.
pub fn by_unix_user(db: &impl Read, user: &str, at: Timestamp) -> Result<Option<Person>, Fault> {
    by_proof(db, &of_unix_user(user), at)
}

fn by_proof(db: &impl Read, proof: &String, at: Timestamp) -> Result<Option<Person>, Fault> {
    db.get(&PERSON_PROOF, proof)?.map_or(Ok(None), |name| living(db, &name, at))
}

/// The people of a registrar, or of the registry, by name, without removed ones.
///
/// # Errors
/// A storage fault.
pub fn of_tenant(db: &impl Read, registrar: Option<u64>) -> Result<Vec<Person>, Fault> {
    let mut people = Vec::new();
    for key in db.keys(&PERSON_OF, tenant(registrar)) {
        people.extend(by_name(db, &key?.1)?);
    }
    Ok(people)
}

/// The range of a registrar's people in [`PERSON_OF`]. The registry's people use the number 0, which no registrar has.
fn tenant(registrar: Option<u64>) -> std::ops::Range<(u64, String)> {
    let id = registrar.unwrap_or(0);
    (id, String::new())..(id + 1, String::new())
}

/// A person whom the author of a command may manage. The registry's people manage everybody, others only their own
/// colleagues.
fn managed(act: &Act<'_>, name: &str) -> Result<Person, Stop> {
    let missing = || Refusal::PersonUnknown { name: name.into() };
    let person = by_name(act, name)?.filter(|person| person.removed.is_none()).ok_or_else(missing)?;
    match act.by {
        Actor::Registrar(_) => Err(Refusal::NotOperator.into()),
        Actor::User { registrar, .. } if person.registrar != Some(*registrar) => Err(missing().into()),
        Actor::User { .. } | Actor::Operator { .. } | Actor::System => Ok(person),
    }
}

/// The only function that writes a person's row and its indexes. `old` is `None` for a new person.
fn write(act: &mut Act<'_>, old: Option<&Person>, new: &mut Person) -> Result<(), Fault> {
    let name = new.name.clone();
    act.save(&PERSON, &name, &name, old, Some(new))?;
    let place = |p: &Person| p.removed.is_none().then(|| (p.registrar.unwrap_or(0), p.name.clone()));
    act.reindex(&PERSON_OF, old.and_then(place), place(new))?;
    let (had, has) = (old.map(Person::proofs).unwrap_or_default(), new.proofs());
    // keep revoked certificates, so that they can't be used again
    had.iter()
        .filter(|proof| !has.contains(proof) && !proof.starts_with(CERTIFICATE))
        .try_for_each(|proof| act.remove(&PERSON_PROOF, proof, &name))?;
    has.iter()
        .filter(|proof| !had.contains(proof))
        .try_for_each(|proof| act.insert(&PERSON_PROOF, proof, &name))
}

fn invalid(field: &str, why: impl Into<String>) -> Refusal {
    Refusal::PersonInvalid { field: field.into(), why: why.into() }
}
