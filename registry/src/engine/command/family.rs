//! The groups of commands that the panel, webhooks and the sandbox treat alike.

/// The column `family` in the table of commands. Each variant says what a command gets by joining it.
///
/// The first four also say what kind of object a request for approval binds, so a released command can't join or leave them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CommandFamily {
    /// A registrar's change to the domain that the command names is a webhook event. The panel links a request for
    /// approval to the domain, and shows such requests of one author as a batch.
    Domain,
    /// A registrar's change to the host that the command names is a webhook event.
    Host,
    /// A registrar's change to the contact that the command names is a webhook event.
    Contact,
    /// The panel takes the object of a request for approval as a clID. It shows the registrar's name, and links to it.
    Registrar,
    /// The audit log lists it under sessions.
    Session,
    /// The audit log hides its object, which is mostly a position of the mail job.
    Mail,
    /// It passes no item of the accreditation checklist. Rules depend on this, so a released command can't join or leave.
    Sandbox,
    /// None of these.
    Other,
}
