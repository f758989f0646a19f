//! Compares records before and after a command. Reviews, approvals and dry runs all show this comparison.
//!
//! It reads the rows that the dry run wrote, and may not know which command wrote them. Rows hold secrets, so each
//! subject lists the fields of its records. Balances, cursors and times of last use are never fields: they move by
//! themselves, and would outdate every review.

mod auth;
mod billing;
mod cases;
mod collector;
mod duties;
mod field;
mod requested;
mod settings;
mod tld;

pub use field::{EmptyMeaning, FieldDiff, ListEdit};

use crate::{Context, tld::PolicyChange};
use collector::Collector;
use registry::{
    Command,
    audit::history::{ChangeKind, CommandPreview},
    auth::Permission,
    engine::record_with_history::FieldValue,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use storage::{StorageError, Tx, View};
use words::words;

words! {
    pub enum ComparedKind {
        Domain = "domain",
        Host = "host",
        Contact = "contact",
        Registrar = "registrar",
        Tld = "TLD",
        User = "user",
        Role = "role",
        Label = "label",
        ApiToken = "API token",
        Webhook = "webhook",
        RegistryLock = "registry lock",
        Settings = "settings",
        ApprovalSettings = "approval settings",
        Branding = "branding",
        SealingKey = "encryption key",
        RecoveryKey = "recovery key",
        Finding = "finding",
        QueryRule = "query rule",
        Maintenance = "maintenance",
        Seller = "invoice details",
        Invoice = "invoice",
        Numbering = "numbering",
        Account = "account",
        AllocationToken = "allocation token",
        BankTransaction = "bank transaction",
        BankCsvFormat = "bank file format",
        DnsProvider = "DNS provider",
        Application = "application",
        Case = "case",
        Verification = "verification",
        Disclosure = "disclosure request",
        Requester = "requester account",
        Destination = "destination",
        Figures = "monthly figures",
        Clearinghouse = "Trademark Clearinghouse",
        LordnLine = "LORDN line",
    }
}

impl ComparedKind {
    pub fn has_history(self) -> bool {
        use ComparedKind::{Contact, Domain, Host, Registrar, Role, Tld, User};
        matches!(self, Domain | Host | Contact | Registrar | Tld | User | Role)
    }

    /// Whether a record's name is enough to tell what it is.
    pub fn is_evident_from_name(self) -> bool {
        self.has_history() || self == ComparedKind::Label
    }

    /// A registrar's command can also change records of staff, such as a case, and those of other registrars.
    pub fn is_shown_to_registrars(self) -> bool {
        use ComparedKind::{ApiToken, RegistryLock, Webhook};
        self.has_history() || matches!(self, ApiToken | Webhook | RegistryLock)
    }
}

/// A record that would change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecordDiff {
    pub kind: ComparedKind,
    /// Empty if the registry has only one of its kind, or if it has no number yet.
    pub name: String,
    pub change_kind: ChangeKind,
    pub fields: Vec<FieldDiff>,
}

impl RecordDiff {
    /// `salt.example`, `invoice details` or `DNS provider anycast`
    pub fn title(&self) -> String {
        if self.kind.is_evident_from_name() {
            return self.name.clone();
        }
        format!("{} {}", self.kind, self.name).trim_end().to_owned()
    }

    /// Only the new values, as `change salt.example: sponsor = beta`.
    pub(crate) fn requested_lines(&self) -> Vec<String> {
        let verb = if self.change_kind == ChangeKind::Created { "create" } else { "change" };
        let line = |it: crate::audit::FieldChangeView| {
            format!("{verb} {}: {} = {}", self.title(), it.field, it.after.unwrap_or_default())
        };
        self.fields.iter().map(FieldDiff::to_view).map(line).collect()
    }
}

/// All records that a command would change. Those with a history come first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Comparison {
    pub records: Vec<RecordDiff>,
    basis: Vec<u8>,
}

impl Comparison {
    /// `view` is the state on which the dry run began. Sealed values stay hidden until [`Comparison::reveal`].
    pub fn new(view: &View, preview: &CommandPreview) -> Result<Comparison, StorageError> {
        Comparison::on_draft(view, &Tx::with_rows(view, &preview.rows)?, preview)
    }

    /// The same, for a caller that has the draft. It can name what earlier commands on that draft have created.
    pub(crate) fn on_draft(
        view: &View,
        draft: &Tx,
        preview: &CommandPreview,
    ) -> Result<Comparison, StorageError> {
        let mut collector = Collector::new(view, draft, preview);
        auth::compare(&mut collector)?;
        billing::compare(&mut collector)?;
        cases::compare(&mut collector)?;
        duties::compare(&mut collector)?;
        settings::compare(&mut collector)?;
        tld::compare(&mut collector)?;
        Ok(collector.finish())
    }

    /// The values that a stored request names, if its `preview` shows none. That happens when its rule now refuses it, or
    /// when somebody else has made the same change.
    pub fn requested_instead(
        &self,
        view: &View,
        command: &Command,
        preview: &CommandPreview,
    ) -> Result<Vec<RecordDiff>, StorageError> {
        let has_changes =
            self.records.iter().any(|it| !it.fields.is_empty() || it.change_kind != ChangeKind::Changed);
        if has_changes || !preview.entries.is_empty() {
            return Ok(Vec::new());
        }
        requested::records(view, command)
    }

    /// Bytes that stay equal until somebody else changes what the command would replace. They have no new values,
    /// because those can depend on the time and on the next free number.
    pub fn basis(&self) -> Vec<u8> {
        self.basis.clone()
    }

    /// Opens users' email addresses, if this user may read them. The result must not be stored.
    pub fn reveal(&mut self, context: &Context, view: &View) {
        for record in self.records.iter_mut().filter(|record| record.kind == ComparedKind::User) {
            for value in record.fields.iter_mut().flat_map(|field| [&mut field.before, &mut field.after]) {
                if let FieldValue::SealedEmail(sealed) = &*value
                    && let Some(email) = readable_email(context, view, &record.name, sealed)
                {
                    *value = FieldValue::Text(email);
                }
            }
            // An address that is sealed again has other bytes.
            record.fields.retain(|field| field.before != field.after || field.after.is_hidden());
        }
    }

    /// Leaves out the labels if a policy's plan, which has all changes to the lists, is shown too.
    pub fn omit_planned_labels(&mut self, plan: &[PolicyChange]) {
        if !plan.is_empty() {
            self.records.retain(|record| record.kind != ComparedKind::Label);
        }
    }

    /// The records as replies have them.
    pub(crate) fn objects(&self) -> Vec<ObjectChange> {
        let object = |record: &RecordDiff| ObjectChange {
            object: record.title(),
            changes: record.fields.iter().map(FieldDiff::to_view).collect(),
        };
        self.records.iter().map(object).collect()
    }

    /// The records' lines among a reply's `effects`. Programs find each edit of a record without a history there.
    pub(crate) fn effects(&self) -> Vec<String> {
        let mut lines = Vec::new();
        for record in &self.records {
            let title = record.title();
            match record.change_kind {
                ChangeKind::Created => lines.push(format!("create {title}")),
                ChangeKind::Deleted => lines.push(format!("remove {title}")),
                ChangeKind::Changed => {}
            }
            // A user's address is not part of the user's history.
            let fields =
                record.fields.iter().filter(|it| !record.kind.has_history() || it.name == "email address");
            lines.extend(fields.map(|field| change_effect(&title, &field.to_view())));
        }
        lines
    }
}

fn change_effect(object: &str, change: &crate::audit::FieldChangeView) -> String {
    format!("change {object}: {change}")
}

/// The `effects` of a reply that don't repeat its `objects`, for a client that shows both.
pub fn effects_beyond<'e>(effects: &'e [String], objects: &[ObjectChange]) -> Vec<&'e str> {
    let mut repeated = BTreeSet::new();
    for ObjectChange { object, changes } in objects {
        repeated.extend(changes.iter().map(|change| change_effect(object, change)));
    }
    effects.iter().filter(|line| !repeated.contains(*line)).map(String::as_str).collect()
}

/// A user's address. `None`: the reader may not see it, or this node has no keys.
pub(crate) fn readable_email(
    context: &Context,
    view: &View,
    user: &str,
    sealed: &registry::crypto::seal::Sealed,
) -> Option<String> {
    let sufficient = [Permission::UserRead, Permission::UserManage];
    if sufficient.iter().all(|it| context.ensure_permission(view, *it).is_err()) {
        return None;
    }
    context.services().user_email(user, Some(sealed))
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ObjectChange {
    pub object: String,
    pub changes: Vec<crate::audit::FieldChangeView>,
}
