//! Who made a change, with names instead of numbers.

use crate::{
    auth::Tenant,
    engine::{
        actor::{Actor, Staff},
        tables::STAFF_TOKEN,
    },
    registrar::handle_of,
};
use std::fmt::{self, Display, Formatter};
use storage::{Read, StorageError};

/// An [`Actor`] for readers. `registrar` is a clID. `Display` is the English of the CLI and the APIs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Author {
    #[default]
    System,
    Staff(Staff),
    Registrar(String),
    User {
        registrar: String,
        name: Box<str>,
    },
    Token {
        registrar: String,
        name: Box<str>,
        is_by_staff: bool,
    },
    /// Staff, as a registrar sees them.
    Registry,
    /// A registrar, or its user or token, as another registrar sees them.
    OtherRegistrar(String),
}

impl Author {
    /// The author as `reader` may know them. A registrar learns the names of its own users and tokens only.
    pub fn seen_by(db: &impl Read, reader: Tenant, by: &Actor) -> Result<Author, StorageError> {
        match by.registrar() {
            Some(other) if !reader.covers(other) => Ok(Author::OtherRegistrar(handle_of(db, other)?)),
            None if by.is_operator() && reader != Tenant::Registry => Ok(Author::Registry),
            _ => Author::new(db, by),
        }
    }

    /// The author as staff see them.
    pub fn new(db: &impl Read, by: &Actor) -> Result<Author, StorageError> {
        Ok(match by.clone() {
            Actor::System => Author::System,
            Actor::Operator { who, .. } => Author::Staff(who),
            Actor::Registrar(id) => Author::Registrar(handle_of(db, id)?),
            Actor::User { registrar, name } => Author::User { registrar: handle_of(db, registrar)?, name },
            Actor::Token { registrar, id, name } => {
                let is_by_staff = db.contains(&STAFF_TOKEN, &id)?;
                Author::Token { registrar: handle_of(db, registrar)?, name, is_by_staff }
            }
        })
    }

    /// `None` for the registry.
    pub fn registrar(&self) -> Option<&str> {
        match self {
            Author::System | Author::Staff(_) | Author::Registry => None,
            Author::Registrar(registrar)
            | Author::OtherRegistrar(registrar)
            | Author::User { registrar, .. }
            | Author::Token { registrar, .. } => Some(registrar),
        }
    }
}

impl Display for Author {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Author::System => f.write_str("system"),
            Author::Staff(who) => write!(f, "operator ({})", who.name()),
            Author::Registry => f.write_str("registry"),
            Author::Registrar(registrar) | Author::OtherRegistrar(registrar) => f.write_str(registrar),
            Author::User { registrar, name } => write!(f, "{registrar} ({name})"),
            Author::Token { registrar, name, is_by_staff } => {
                let origin = if *is_by_staff { ", made by staff" } else { "" };
                write!(f, "{registrar} (API token {name}{origin})")
            }
        }
    }
}
