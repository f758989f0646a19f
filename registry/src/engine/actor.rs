//! Who issues a command, and what they may do.

use crate::{
    RegistrarId,
    auth::Tenant,
    engine::refusal::{Refusal, RuleError},
};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Actor {
    /// A logged-in registrar, by object number.
    Registrar(RegistrarId),
    /// Somebody who works for the registry, through the operator's API.
    Operator {
        who: Staff,
        /// The reason, for the journal and for the registrars that are notified; may be empty.
        reason: Box<str>,
    },
    /// The registry itself, when a deadline passes.
    System,
    /// A registrar's employee, through the control panel.
    User {
        registrar: RegistrarId,
        /// The user's name; names are never reused.
        name: Box<str>,
    },
    /// A registrar's program, through the HTTP API.
    Token {
        registrar: RegistrarId,
        id: u64,
        /// The token's name, which the journal still shows after the token is revoked.
        name: Box<str>,
    },
}

/// Who acts for the registry. The order is replicated: append only.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Staff {
    /// A user, by name; names are never reused.
    User(Box<str>),
    /// The owner of a node, as `owner of node 1`. Such a user can read the node's files anyway.
    Owner(Box<str>),
}

impl Staff {
    pub fn name(&self) -> &str {
        match self {
            Staff::User(name) | Staff::Owner(name) => name,
        }
    }
}

impl Actor {
    /// The owner of a node, without a reason.
    pub fn operator(owner: &str) -> Actor {
        Actor::Operator { who: Staff::Owner(owner.into()), reason: "".into() }
    }

    /// The same actor with a reason. Only operators give reasons.
    pub fn with_reason(&self, reason: &str) -> Actor {
        match self {
            Actor::Operator { who, .. } => Actor::Operator { who: who.clone(), reason: reason.into() },
            other => other.clone(),
        }
    }

    /// Empty unless an operator gave one.
    pub fn reason(&self) -> &str {
        if let Actor::Operator { reason, .. } = self { reason } else { "" }
    }

    /// Refuses everyone but the operator and the registry itself with [`Refusal::NotOperator`].
    pub fn ensure_operator(&self) -> Result<(), RuleError> {
        match self {
            Actor::Operator { .. } | Actor::System => Ok(()),
            Actor::Registrar(_) | Actor::User { .. } | Actor::Token { .. } => {
                Err(Refusal::NotOperator.into())
            }
        }
    }

    /// Refuses an operator who gave no reason with [`Refusal::ReasonMissing`].
    pub fn ensure_reason(&self) -> Result<(), RuleError> {
        match self {
            Actor::Operator { reason, .. } if reason.is_empty() => Err(Refusal::ReasonMissing.into()),
            _ => Ok(()),
        }
    }

    pub fn is_operator(&self) -> bool {
        matches!(self, Actor::Operator { .. })
    }

    /// Whether a registrar's program acts, over EPP or with an API token.
    pub fn is_client(&self) -> bool {
        matches!(self, Actor::Registrar(_) | Actor::Token { .. })
    }

    /// The registrar's number, if a registrar or one of its users acts.
    pub fn registrar(&self) -> Option<RegistrarId> {
        match self {
            Actor::Registrar(registrar) | Actor::User { registrar, .. } | Actor::Token { registrar, .. } => {
                Some(*registrar)
            }
            Actor::Operator { .. } | Actor::System => None,
        }
    }

    /// Whose objects the actor may read.
    pub fn tenant(&self) -> Tenant {
        self.registrar().map_or(Tenant::Registry, Tenant::Registrar)
    }

    /// The name of the user who acts, if the registry knows it.
    pub fn user_name(&self) -> Option<&str> {
        match self {
            Actor::Operator { who: Staff::User(name), .. } | Actor::User { name, .. } => Some(name),
            Actor::Operator { who: Staff::Owner(_), .. }
            | Actor::Registrar(_)
            | Actor::Token { .. }
            | Actor::System => None,
        }
    }
}
