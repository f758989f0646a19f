//! The kinds of requests, and their names in logs and metrics.

use words::words;

use crate::xml::Ns;

words! {
    /// What a frame asks for: a command with its kind of object, or one of two things that are not commands.
    /// Its word is its name in logs and metrics.
    pub enum RequestKind {
        Hello = "hello",
        /// A frame that could not be parsed, or was skipped for lack of memory.
        Invalid = "invalid",
        Login = "login",
        Logout = "logout",
        PollRequest = "poll:req",
        PollAcknowledge = "poll:ack",
        DomainCheck = "domain:check",
        DomainInfo = "domain:info",
        DomainCreate = "domain:create",
        DomainDelete = "domain:delete",
        DomainRenew = "domain:renew",
        /// A `domain:update` with a restore request or report (RFC 3915).
        DomainRestore = "domain:restore",
        DomainTransfer = "domain:transfer",
        DomainUpdate = "domain:update",
        HostCheck = "host:check",
        HostInfo = "host:info",
        HostCreate = "host:create",
        HostDelete = "host:delete",
        HostUpdate = "host:update",
        ContactCheck = "contact:check",
        ContactInfo = "contact:info",
        ContactCreate = "contact:create",
        ContactDelete = "contact:delete",
        ContactTransfer = "contact:transfer",
        ContactUpdate = "contact:update",
        FundsInfo = "funds:info",
        MaintenanceInfo = "maintenance:info",
        /// A command on objects from an unknown namespace.
        Foreign = "foreign",
    }
}

impl RequestKind {
    /// The namespace of a command on domains, hosts or contacts.
    pub(crate) fn object(self) -> Option<Ns> {
        match self {
            Self::DomainCheck
            | Self::DomainInfo
            | Self::DomainCreate
            | Self::DomainDelete
            | Self::DomainRenew
            | Self::DomainRestore
            | Self::DomainTransfer
            | Self::DomainUpdate => Some(Ns::Domain),
            Self::HostCheck | Self::HostInfo | Self::HostCreate | Self::HostDelete | Self::HostUpdate => {
                Some(Ns::Host)
            }
            Self::ContactCheck
            | Self::ContactInfo
            | Self::ContactCreate
            | Self::ContactDelete
            | Self::ContactTransfer
            | Self::ContactUpdate => Some(Ns::Contact),
            Self::Hello
            | Self::Invalid
            | Self::Login
            | Self::Logout
            | Self::PollRequest
            | Self::PollAcknowledge
            | Self::FundsInfo
            | Self::MaintenanceInfo
            | Self::Foreign => None,
        }
    }

    /// Whether this is a check, an info or a poll request. A transfer query has the same kind as a transfer request, so it
    /// is not among them.
    pub(crate) fn is_read(self) -> bool {
        matches!(
            self,
            Self::PollRequest
                | Self::DomainCheck
                | Self::DomainInfo
                | Self::HostCheck
                | Self::HostInfo
                | Self::ContactCheck
                | Self::ContactInfo
                | Self::FundsInfo
                | Self::MaintenanceInfo
        )
    }
}
