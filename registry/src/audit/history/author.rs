//! Who made a change, with names instead of numbers.

use crate::{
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
}

impl Author {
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
            Author::System | Author::Staff(_) => None,
            Author::Registrar(registrar)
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
            Author::Registrar(registrar) => f.write_str(registrar),
            Author::User { registrar, name } => write!(f, "{registrar} ({name})"),
            Author::Token { registrar, name, is_by_staff } => {
                let origin = if *is_by_staff { ", made by staff" } else { "" };
                write!(f, "{registrar} (API token {name}{origin})")
            }
        }
    }
}
