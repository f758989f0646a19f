//! Builds a comparison from the changed rows of a dry run.

use super::{ComparedKind, Comparison, EmptyMeaning, FieldDiff, FieldValue, RecordDiff, field::Field};
use registry::{
    ObjectKind, RegistrarId, TldId,
    audit::history::{ChangeKind, CommandPreview, ObjectDiff},
    registrar, tld,
};
use std::fmt::Display;
use storage::{ChangedRow, ChangedRows, StorageError, Tx, View, codec};

pub(super) type Fields = Result<Vec<Field>, StorageError>;

pub(super) struct Collector<'a> {
    pub before: &'a View,
    pub after: &'a Tx,
    pub rows: &'a ChangedRows,
    found: Comparison,
}

impl<'a> Collector<'a> {
    /// Begins with the records that have a history.
    pub fn new(before: &'a View, after: &'a Tx, preview: &'a CommandPreview) -> Collector<'a> {
        let versions = Vec::from_iter(preview.objects.iter().map(|it| (it.kind as u8, &it.name, it.before)));
        let records = preview.objects.iter().map(history_record).collect();
        let found = Comparison { records, basis: codec::encode(&versions) };
        Collector { before, after, rows: &preview.rows, found }
    }

    pub fn finish(self) -> Comparison {
        self.found
    }

    /// A row that is created, changed or deleted.
    pub fn record<K, V>(
        &mut self,
        kind: ComparedKind,
        name: impl Display,
        row: &ChangedRow<K, V>,
        fields: impl Fn(&V) -> Fields,
    ) -> Result<(), StorageError> {
        let before = row.before.as_ref().map(&fields).transpose()?;
        let after = row.after.as_ref().map(&fields).transpose()?;
        self.add(kind, name, before, after);
        Ok(())
    }

    /// A record that always exists: without a row, it has its defaults.
    pub fn setting<K, V>(
        &mut self,
        kind: ComparedKind,
        name: impl Display,
        row: &ChangedRow<K, V>,
        fields: impl Fn(Option<&V>) -> Fields,
    ) -> Result<(), StorageError> {
        self.add(kind, name, Some(fields(row.before.as_ref())?), Some(fields(row.after.as_ref())?));
        Ok(())
    }

    /// A record with the fields of both versions. `None`: it doesn't exist then.
    pub fn add(
        &mut self,
        kind: ComparedKind,
        name: impl Display,
        before: Option<Vec<Field>>,
        after: Option<Vec<Field>>,
    ) {
        let change_kind = match (&before, &after) {
            (None, None) => return,
            (None, _) => ChangeKind::Created,
            (_, None) => ChangeKind::Deleted,
            _ => ChangeKind::Changed,
        };
        let mut fields = FieldDiff::pair(before.unwrap_or_default(), after.unwrap_or_default());
        let is_new = change_kind == ChangeKind::Created;
        fields.retain(|it| it.before != it.after || (is_new && it.empty != EmptyMeaning::Nothing));
        self.push(RecordDiff { kind, name: name.to_string(), change_kind, fields });
    }

    fn push(&mut self, mut record: RecordDiff) {
        if record.fields.is_empty() && record.change_kind == ChangeKind::Changed {
            return;
        }

        let basis = &mut self.found.basis;
        basis.extend(codec::encode(&(record.kind.as_str(), &record.name, record.change_kind as u8)));
        if record.change_kind == ChangeKind::Changed {
            for field in &record.fields {
                basis.extend(codec::encode(&(field.name, &field.qualifier, &field.before)));
            }
        }

        // Some fields of users, registrars and domains are stored in tables of their own.
        if record.kind.has_history()
            && let Some(main) =
                self.found.records.iter_mut().rfind(|it| it.kind == record.kind && it.name == record.name)
        {
            main.fields.append(&mut record.fields);
            return;
        }
        self.found.records.push(with_plain_absence(record));
    }

    pub fn registrar(&self, id: RegistrarId) -> Result<String, StorageError> {
        registrar::handle_of(self.after, id)
    }

    /// `None`: the command deletes the TLD, with all that belongs to it.
    pub fn tld(&self, id: TldId) -> Result<Option<String>, StorageError> {
        Ok(tld::by_id(self.after, id)?.map(|(name, _)| name.to_string()))
    }
}

fn history_record(object: &ObjectDiff) -> RecordDiff {
    let kind = match object.kind {
        ObjectKind::Domain => ComparedKind::Domain,
        ObjectKind::Host => ComparedKind::Host,
        ObjectKind::Contact => ComparedKind::Contact,
        ObjectKind::Registrar => ComparedKind::Registrar,
        ObjectKind::Tld => ComparedKind::Tld,
        ObjectKind::User => ComparedKind::User,
        ObjectKind::RoleSet => ComparedKind::Role,
    };
    let mut fields = Vec::from_iter(object.changes.iter().cloned().map(FieldDiff::from));

    // These decide who can log in, so a new one shows them even if they are empty.
    if kind == ComparedKind::Registrar {
        for (name, empty) in
            [("certificates", EmptyMeaning::NotRequired), ("allowed from", EmptyMeaning::NotSet)]
        {
            if let Some(field) = fields.iter_mut().find(|field| field.name == name) {
                field.empty = empty;
            } else if object.change_kind == ChangeKind::Created {
                fields.extend(FieldDiff::pair(Vec::new(), vec![Field::new(name, None).if_empty(empty)]));
            }
        }
    }
    with_plain_absence(RecordDiff {
        kind,
        name: object.name.clone(),
        change_kind: object.change_kind,
        fields,
    })
}

/// A record that doesn't exist has no values. A deleted registrar's certificates aren't "not required".
fn with_plain_absence(mut record: RecordDiff) -> RecordDiff {
    if record.change_kind != ChangeKind::Changed {
        for field in &mut record.fields {
            if field.before != FieldValue::Empty || field.after != FieldValue::Empty {
                field.empty = EmptyMeaning::Nothing;
            }
        }
    }
    record
}
