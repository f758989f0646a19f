//! A check: one statement of a table's declaration, without the table's types.

use crate::{
    RuleError,
    contact::Contact,
    engine::{rule::RuleContext, table_declarations::DECLARATIONS},
    host::Host,
    registrar::Registrar,
};
use std::{any::Any, fmt::Debug};
use storage::{Key, RawKey, Record, StorageError, TableMeta, Tx, codec};

/// What is wrong with a row, if anything. The text has no personal data.
pub(crate) type Inspection = Result<Option<String>, StorageError>;
/// Tells whether work on a whole table is complete enough to be checked.
pub(crate) type Condition = fn(&Tx) -> Result<bool, StorageError>;
/// Compares sums over many rows on one view, and returns each wrong row with its problem. It calls the function before
/// each row, and may end early if that returns `false`.
pub(crate) type Totals = fn(&Tx, &mut dyn FnMut() -> bool) -> Result<Vec<(String, String)>, StorageError>;

pub(super) type Decode = fn(&RawKey, &[u8]) -> Result<Row, StorageError>;
type Inspect = Box<dyn Fn(&Tx, &Row) -> Inspection>;
pub(super) type Correct = Box<dyn Fn(&mut RuleContext<'_>, &Row) -> Result<(), RuleError>>;

/// One thing that must be true of the rows of a table.
pub struct Check {
    /// Such as `domain.hosts`. Repairs in the log have it, so it never changes.
    pub name: String,
    /// The table whose rows it judges.
    pub scanned: TableMeta,
    /// The table in which it looks for what those rows need.
    pub compared: TableMeta,
    pub(super) test: Test,
    pub(super) condition: Option<Condition>,
    /// What the repair does. Without one: what staff can do.
    pub(super) remedy: &'static str,
    pub(super) repair: Option<(Stage, Correct)>,
}

pub(super) enum Test {
    EachRow(Decode, Inspect),
    Totals(Totals),
}

/// When a repair runs. Each stage relies on the earlier ones: a write trusts the indexes, and a task the links.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Stage {
    Index,
    Counter,
    Link,
    Deadline,
}

/// The checks of all tables.
pub fn checks() -> Vec<Check> {
    DECLARATIONS.iter().flat_map(|declare| declare()).collect()
}

impl Check {
    /// How to decode the rows that it inspects; `None` if it has totals.
    pub(super) fn decoder(&self) -> Option<Decode> {
        match self.test {
            Test::EachRow(decode, _) => Some(decode),
            Test::Totals(_) => None,
        }
    }

    /// What is wrong with a row of the scanned table.
    pub(super) fn inspect(&self, db: &Tx, row: &Row) -> Inspection {
        let Test::EachRow(_, inspect) = &self.test else { return Ok(None) };
        let Some(problem) = inspect(db, row)? else { return Ok(None) };
        Ok(self.applies(db)?.then_some(problem))
    }

    pub(super) fn applies(&self, db: &Tx) -> Result<bool, StorageError> {
        self.condition.map_or(Ok(true), |condition| condition(db))
    }
}

/// A decoded row. All checks of a table share it.
pub(super) struct Row {
    pair: Box<dyn Any>,
    describe: fn(&Row) -> String,
}

impl Row {
    pub(super) fn of_table<K, V>(key: &RawKey, value: &[u8]) -> Result<Row, StorageError>
    where
        K: Key + Debug + 'static,
        V: Record + 'static,
    {
        let pair: (K, V) = (key.parse()?, codec::decode_record(value)?);
        Ok(Row { pair: Box::new(pair), describe: describe::<K, V> })
    }

    pub(super) fn of_index<K: Key + Debug + 'static>(key: &RawKey, _: &[u8]) -> Result<Row, StorageError> {
        let pair: (K, ()) = (key.parse()?, ());
        Ok(Row { pair: Box::new(pair), describe: describe::<K, ()> })
    }

    /// Its key and its value.
    pub(super) fn get<K: 'static, V: 'static>(&self) -> &(K, V) {
        self.pair.downcast_ref().expect("a check gets only rows of the table that it was declared with")
    }

    /// The name by which staff know it, or else its key.
    pub(super) fn name(&self) -> String {
        (self.describe)(self)
    }
}

fn describe<K: Debug + 'static, V: 'static>(row: &Row) -> String {
    let (key, value) = row.get::<K, V>();
    object_name(value).unwrap_or_else(|| key_text(key))
}

/// Hosts, contacts and registrars are stored by their numbers.
fn object_name(value: &dyn Any) -> Option<String> {
    let host = value.downcast_ref::<Host>().map(|host| host.name.to_string());
    let contact = value.downcast_ref::<Contact>().map(|contact| contact.handle.clone());
    let registrar = value.downcast_ref::<Registrar>().map(|registrar| registrar.handle.clone());
    host.or(contact).or(registrar)
}

pub(super) fn key_text(key: &dyn Debug) -> String {
    format!("{key:?}").replace('"', "")
}
