//! What users may do. Only [`User::has_permission`] checks it: menus, pages, the operator's API and the rules all
//! call it.

use super::{Role, User, custom_roles};
use crate::RegistrarId;
use storage::{Read, StorageError};
use words::words;

words! {
    /// What a user may do, or may not.
    pub enum Permission {
        /// Domains, hosts and transfers, with their histories.
        DomainRead = "domain.read",
        /// Registers, renews, changes, transfers, deletes and restores domains; the same for hosts.
        DomainWrite = "domain.write",
        /// Takes a domain out of its zone, and puts it back.
        DomainHold = "domain.hold",
        /// What everybody may see of a contact, and where it is used.
        ContactRead = "contact.read",
        ContactWrite = "contact.write",
        /// Personal data, for a reason that the journal keeps.
        ContactReveal = "contact.reveal",
        RegistrarRead = "registrar.read",
        /// Accredits, changes, suspends.
        RegistrarManage = "registrar.manage",
        /// A registrar's certificates, networks and password.
        RegistrarAccess = "registrar.access",
        /// Balances, entries, invoices.
        AccountRead = "account.read",
        /// Posts manual ledger entries.
        AccountCredit = "account.credit",
        /// TLDs: their policies, prices, reserved and blocked names.
        RulesRead = "rules.read",
        RulesDraft = "rules.draft",
        ClusterRead = "cluster.read",
        /// Nodes, leadership, clocks, sealing keys.
        ClusterOperate = "cluster.operate",
        /// Backups, and failures on purpose.
        ClusterDrill = "cluster.drill",
        /// Commands that registrars sent, and their responses.
        EppRead = "epp.read",
        /// The journal: who did what.
        AuditRead = "audit.read",
        /// Verification cases.
        VerificationRead = "verification.read",
        /// Reviews evidence, opens cases, extends deadlines.
        VerificationJudge = "verification.judge",
        /// Suspends a registrant's domains now, or withdraws a case.
        VerificationHold = "verification.hold",
        UserRead = "person.read",
        UserManage = "person.manage",
        /// Imports domains from another registry, and exports whole TLDs.
        RegistryMove = "registry.move",
        /// Disclosure requests, without the data.
        DisclosureRead = "disclosure.read",
        /// Reads what was asked for, for a reason that the journal keeps, and decides alone or as the first of two.
        DisclosurePropose = "disclosure.propose",
        /// Decides as the second user, and opens accounts for requesters.
        DisclosureApprove = "disclosure.approve",
        /// Reports mail that has bounced. `cluster.operate` includes it.
        MailBounce = "mail.bounce",
    }
}

impl Permission {
    /// Whether users of registrars can have it. The others are about the registry itself.
    pub fn is_for_registrars(self) -> bool {
        Role::Owner.permissions().contains(&self)
    }
}

/// Whose objects a user may work with.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tenant {
    /// All objects.
    Registry,
    /// Only those of one registrar, by its number. The user sees nothing of others.
    Registrar(RegistrarId),
}

impl Tenant {
    /// Whether this includes objects of `registrar`.
    pub fn covers(self, registrar: RegistrarId) -> bool {
        match self {
            Tenant::Registry => true,
            Tenant::Registrar(own) => own == registrar,
        }
    }
}

impl User {
    pub fn tenant(&self) -> Tenant {
        self.registrar.map_or(Tenant::Registry, Tenant::Registrar)
    }

    /// Whether the user may do this, with the objects of their [`User::tenant`].
    pub fn has_permission(&self, db: &impl Read, permission: Permission) -> Result<bool, StorageError> {
        Ok(custom_roles::permissions(db, self.role)?.contains(&permission))
    }
}
