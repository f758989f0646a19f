//! The statements of a table's declaration. Each adds one or more [`Check`]s.

use super::check::{Check, Condition, Correct, Decode, Inspection, Row, Stage, Test, Totals, key_text};
use crate::{
    RegistrarId, RuleError, Timestamp, TldId,
    engine::{
        rule::RuleContext,
        scheduler::{self, TaskKey},
        tables::{DUE, FORMER_NAME, REGISTRAR, TLD},
    },
    tld::TldCache,
};
use std::{fmt::Debug, marker::PhantomData};
use storage::{Index, Key, RawKey, Read, Record, StorageError, Table, TableMeta, Tx, codec};

const NO_REMEDY: &str = "the right value is unknown; a backup may have the missing row";

/// Finds something for a row, with lookups.
type Lookup<K, V, T> = fn(&Tx, &K, &V) -> Result<T, StorageError>;
/// The value that a key should have. It gets the stored one, if there is one.
type Compute<K, V> = fn(&Tx, &K, Option<&V>) -> Result<Option<V>, StorageError>;

/// A table or an index.
pub(crate) trait Declare {
    type Key;
    type Value;

    fn declare(&self) -> Declaration<Self::Key, Self::Value>;
}

impl<K: Key + Debug + 'static, V: Record + 'static> Declare for Table<K, V> {
    type Key = K;
    type Value = V;

    fn declare(&self) -> Declaration<K, V> {
        Declaration::new(self.meta(), Row::of_table::<K, V>, codec::encode_record::<V>)
    }
}

impl<K: Key + Debug + 'static> Declare for Index<K> {
    type Key = K;
    type Value = ();

    fn declare(&self) -> Declaration<K, ()> {
        Declaration::new(self.meta(), Row::of_index::<K>, |_| Vec::new())
    }
}

/// The checks that one table has declared so far.
pub(crate) struct Declaration<K, V> {
    table: TableMeta,
    decode: Decode,
    encode: fn(&V) -> Vec<u8>,
    pub(crate) checks: Vec<Check>,
    key: PhantomData<K>,
}

/// Links, and other statements about the table's own rows. Their findings are only reported, unless a repair follows.
impl<K: Key + Debug + 'static, V: 'static> Declaration<K, V> {
    fn new(table: TableMeta, decode: Decode, encode: fn(&V) -> Vec<u8>) -> Self {
        Declaration { table, decode, encode, checks: Vec::new(), key: PhantomData }
    }

    /// The rows need no other row, and can't be computed from others.
    pub(crate) fn none(self) -> Self {
        self
    }

    /// `target` has a row for each key that `keys` returns.
    pub(crate) fn link<TK: Key + Debug + 'static, TV>(
        self,
        field: &str,
        target: &Table<TK, TV>,
        keys: fn(&K, &V) -> Vec<TK>,
    ) -> Self {
        let target = target.meta();
        self.inspecting(field, target, move |db, key, value| {
            let mut missing = Vec::new();
            for wanted in keys(key, value) {
                if !db.has_raw(target, &RawKey::of(&wanted))? {
                    missing.push(key_text(&wanted));
                }
            }
            Ok(links_to_nothing(target, &missing))
        })
    }

    /// The registrars exist, or were deleted.
    pub(crate) fn link_registrars(self, field: &str, ids: fn(&K, &V) -> Vec<RegistrarId>) -> Self {
        self.inspecting(field, REGISTRAR.meta(), move |db, key, value| {
            let mut missing = Vec::new();
            for id in ids(key, value) {
                if id != RegistrarId::NONE && !db.has(&REGISTRAR, &id)? && !db.has(&FORMER_NAME, &id.0)? {
                    missing.push(id.to_string());
                }
            }
            Ok(links_to_nothing(REGISTRAR.meta(), &missing))
        })
    }

    /// A TLD has this number.
    pub(crate) fn link_tld(self, id: fn(&K, &V) -> TldId) -> Self {
        self.inspecting("tld", TLD.meta(), move |db, key, value| {
            let id = id(key, value);
            let exists = db.cached(TLD.meta(), TldCache::load)?.names().any(|(_, tld)| tld.id == id);
            Ok(links_to_nothing(TLD.meta(), &[id.to_string()]).filter(|_| !exists))
        })
    }

    /// `inspect` finds nothing. It looks mostly at the table `compared`.
    pub(crate) fn rule(self, name: &str, compared: TableMeta, inspect: Lookup<K, V, Option<String>>) -> Self {
        self.inspecting(name, compared, inspect)
    }

    /// The rows agree with sums over the table `compared`.
    pub(crate) fn totals(mut self, compared: TableMeta, totals: Totals) -> Self {
        let name = format!("{}.totals", self.table.name);
        self.checks.push(new_check(name, self.table, compared, Test::Totals(totals)));
        self
    }

    /// The totals of another table compare this one with its sources, and their repair rebuilds it.
    pub(crate) fn built_by<BK, BV>(self, _: &Table<BK, BV>) -> Self {
        self
    }

    /// The repair of the last totals. It gets no rows, because comparing again would take too long for a rule. The table
    /// must have a row with the key 0.
    pub(crate) fn rebuild(
        self,
        remedy: &'static str,
        start: fn(&mut RuleContext<'_>) -> Result<(), RuleError>,
    ) -> Self {
        self.correcting(Stage::Index, remedy, move |ctx, _| start(ctx))
    }

    /// The next task of each row is in the table of deadlines. A postponed task is not, so its repair runs it.
    pub(crate) fn deadline(self, task: Lookup<K, V, Option<TaskKey>>) -> Self {
        let declared = self.inspecting("deadline", DUE.meta(), move |db, key, value| {
            let Some(row) = task(db, key, value)? else { return Ok(None) };
            let problem =
                || format!("its task of {} has failed and was postponed, or is lost", Timestamp(row.0));
            Ok((!db.contains(&DUE, &row)?).then(problem))
        });
        declared.correcting(Stage::Deadline, "schedules the task for its own time", move |ctx, row| {
            let (key, value) = row.get::<K, V>();
            let Some(row) = task(ctx, key, value)? else { return Ok(()) };
            Ok(scheduler::add(ctx, &row)?)
        })
    }

    /// How the last statement is made true again. `correct` gets only rows with a finding.
    pub(crate) fn repair(
        self,
        stage: Stage,
        remedy: &'static str,
        correct: fn(&mut RuleContext<'_>, &K, &V) -> Result<(), RuleError>,
    ) -> Self {
        self.correcting(stage, remedy, move |ctx, row| {
            let (key, value) = row.get::<K, V>();
            correct(ctx, key, value)
        })
    }

    /// The repair of the last statement removes the row. Nothing may be derived from it.
    pub(crate) fn repair_by_removal(self, stage: Stage) -> Self {
        let table = self.table;
        self.correcting(stage, "removes the row", move |ctx, row| {
            Ok(ctx.set_raw(table, &RawKey::of(&row.get::<K, V>().0), None)?)
        })
    }

    /// What staff can do about a finding of the last statement.
    pub(crate) fn advice(mut self, remedy: &'static str) -> Self {
        if let Some(check) = self.checks.last_mut() {
            check.remedy = remedy;
        }
        self
    }

    /// The statements so far hold only while `condition` does, such as once an index is complete.
    pub(crate) fn only_if(mut self, condition: Condition) -> Self {
        for check in &mut self.checks {
            check.condition = Some(condition);
        }
        self
    }

    fn inspecting(
        mut self,
        field: &str,
        compared: TableMeta,
        inspect: impl Fn(&Tx, &K, &V) -> Inspection + 'static,
    ) -> Self {
        let name = format!("{}.{field}", self.table.name);
        self.checks.push(new_check(name, self.table, compared, each_row(self.decode, inspect)));
        self
    }

    fn correcting(
        mut self,
        stage: Stage,
        remedy: &'static str,
        correct: impl Fn(&mut RuleContext<'_>, &Row) -> Result<(), RuleError> + 'static,
    ) -> Self {
        let correct: Correct = Box::new(correct);
        if let Some(check) = self.checks.last_mut() {
            check.remedy = remedy;
            check.repair = Some((stage, correct));
        }
        self
    }
}

/// What is derived from other tables. The repair rebuilds it.
impl<K: Key + Debug + 'static, V: 'static> Declaration<K, V> {
    /// The table has the keys that `entries` returns for each row of `source`.
    pub(crate) fn has_entries_of<SK: Key + Debug + 'static, SV: Record + 'static>(
        self,
        source: &Table<SK, SV>,
        entries: Lookup<SK, SV, Vec<(K, V)>>,
    ) -> Self {
        let table = self.table;
        self.lacking(source, move |db, key, value| absent(db, table, entries(db, key, value)?))
    }

    /// The table has no other rows than those for which `is_wanted` finds a reason in `source`.
    pub(crate) fn has_only(self, source: TableMeta, is_wanted: Lookup<K, V, bool>) -> Self {
        self.wanting(source, is_wanted)
    }

    /// `missing` returns the entries that a row of `source` needs, and that the table lacks.
    fn lacking<SK: Key + Debug + 'static, SV: Record + 'static>(
        mut self,
        source: &Table<SK, SV>,
        missing: impl Fn(&Tx, &SK, &SV) -> Result<Vec<(K, V)>, StorageError> + Copy + 'static,
    ) -> Self {
        let table = self.table;
        let encode = self.encode;
        let test = each_row::<SK, SV>(Row::of_table::<SK, SV>, move |db, key, value| {
            Ok(missing(db, key, value)?.first().map(|(key, _)| lacks(table, key)))
        });
        self.checks.push(new_check(
            format!("{}.{}", source.meta().name, table.name),
            source.meta(),
            table,
            test,
        ));

        self.correcting(Stage::Index, "adds the entry", move |ctx, row| {
            let (key, value) = row.get::<SK, SV>();
            for (key, value) in missing(ctx, key, value)? {
                ctx.set_raw(table, &RawKey::of(&key), Some(encode(&value)))?;
            }
            Ok(())
        })
    }

    fn wanting(
        self,
        source: TableMeta,
        is_wanted: impl Fn(&Tx, &K, &V) -> Result<bool, StorageError> + 'static,
    ) -> Self {
        let declared = self.inspecting("source", source, move |db, key, value| {
            Ok((!is_wanted(db, key, value)?).then(|| format!("no row of {} has this entry", source.name)))
        });
        declared.repair_by_removal(Stage::Index)
    }
}

impl<K: Key + Debug + 'static> Declaration<K, ()> {
    /// The index has exactly the `keys` of the rows of `source`. `owner` returns the row that a key is for.
    pub(crate) fn index_of<SK: Key + Debug + 'static, SV: Record + 'static>(
        self,
        source: &'static Table<SK, SV>,
        keys: fn(&SK, &SV) -> Vec<K>,
        owner: fn(&K) -> SK,
    ) -> Self {
        self.has_keys_of(source, keys).has_only_keys_of(source, keys, owner)
    }

    /// One half of [`Declaration::index_of`]: no key is missing.
    pub(crate) fn has_keys_of<SK: Key + Debug + 'static, SV: Record + 'static>(
        self,
        source: &Table<SK, SV>,
        keys: fn(&SK, &SV) -> Vec<K>,
    ) -> Self {
        let table = self.table;
        self.lacking(source, move |db, key, value| {
            absent(db, table, keys(key, value).into_iter().map(|key| (key, ())).collect())
        })
    }

    /// The other half: no key is left over.
    pub(crate) fn has_only_keys_of<SK: Key + 'static, SV: Record + 'static>(
        self,
        source: &'static Table<SK, SV>,
        keys: fn(&SK, &SV) -> Vec<K>,
        owner: fn(&K) -> SK,
    ) -> Self {
        self.wanting(source.meta(), move |db, key, _| {
            let owner = owner(key);
            Ok(db.get(source, &owner)?.is_some_and(|row| keys(&owner, &row).contains(key)))
        })
    }
}

impl<K: Key + Debug + 'static, V: Record + Debug + PartialEq + 'static> Declaration<K, V> {
    /// The table finds the rows of `source` by another `key`, which no two of them share.
    pub(crate) fn lookup_of<SV: Record + 'static>(
        self,
        source: &'static Table<V, SV>,
        key: fn(&SV) -> Option<K>,
    ) -> Self
    where
        V: Key,
    {
        let table = self.table;
        let has_key = move |db: &Tx, wanted: &K, id: &V| -> Result<bool, StorageError> {
            Ok(db.get(source, id)?.is_some_and(|row| key(&row).as_ref() == Some(wanted)))
        };
        // The row that the table finds by a key, unless the entry is stale. The usual case needs no second lookup.
        let holder = move |db: &Tx, wanted: &K, own: &V| -> Result<Option<V>, StorageError> {
            Ok(match db.get(&Table::<K, V>::new(table.id, table.name), wanted)? {
                Some(id) if id == *own || has_key(db, wanted, &id)? => Some(id),
                _ => None,
            })
        };

        let mut declared = self.lacking(source, move |db, id, row| {
            let Some(wanted) = key(row) else { return Ok(Vec::new()) };
            Ok(if holder(db, &wanted, id)?.is_none() { vec![(wanted, id.clone())] } else { Vec::new() })
        });

        let unique = each_row::<V, SV>(Row::of_table::<V, SV>, move |db, id, row| {
            let Some(wanted) = key(row) else { return Ok(None) };
            let other = holder(db, &wanted, id)?.filter(|other| other != id);
            Ok(other.map(|other| {
                format!("it can't be found, because row {other:?} is {} too", key_text(&wanted))
            }))
        });
        let name = format!("{}.unique", table.name);
        declared.checks.push(new_check(name, source.meta(), table, unique));
        declared
            .advice("rename or delete the one that can be found, then repair")
            .wanting(source.meta(), has_key)
    }

    /// Each row has the value that `compute` gets from `source`, which must not take long.
    pub(crate) fn computed_from(self, source: TableMeta, compute: Compute<K, V>) -> Self {
        let table = self.table;
        let declared = self.inspecting("value", source, move |db, key, stored| {
            Ok(match compute(db, key, Some(stored))? {
                Some(right) if right == *stored => None,
                Some(right) => {
                    Some(format!("it is {stored:?}, but the rows of {} make {right:?}", source.name))
                }
                None => Some(format!("it is {stored:?}, but {} has no rows for it", source.name)),
            })
        });
        declared.correcting(Stage::Counter, "computes it again", move |ctx, row| {
            let (key, stored) = row.get::<K, V>();
            let right = compute(ctx, key, Some(stored))?.map(|right| codec::encode_record(&right));
            Ok(ctx.set_raw(table, &RawKey::of(key), right)?)
        })
    }

    /// Like [`Declaration::computed_from`]. The table also has the `key` of each row of `source`.
    pub(crate) fn counter_of<SK: Key + Debug + 'static, SV: Record + 'static>(
        mut self,
        source: &Table<SK, SV>,
        key: fn(&SK, &SV) -> Option<K>,
        compute: Compute<K, V>,
    ) -> Self {
        let table = self.table;
        let test = each_row::<SK, SV>(Row::of_table::<SK, SV>, move |db, source_key, value| {
            let Some(wanted) = key(source_key, value) else { return Ok(None) };
            Ok((!db.has_raw(table, &RawKey::of(&wanted))?).then(|| lacks(table, &wanted)))
        });
        self.checks.push(new_check(
            format!("{}.{}", source.meta().name, table.name),
            source.meta(),
            table,
            test,
        ));

        let declared = self.correcting(Stage::Counter, "computes it again", move |ctx, row| {
            let (source_key, value) = row.get::<SK, SV>();
            let Some(wanted) = key(source_key, value) else { return Ok(()) };
            let right = compute(ctx, &wanted, None)?.map(|right| codec::encode_record(&right));
            Ok(ctx.set_raw(table, &RawKey::of(&wanted), right)?)
        });
        declared.computed_from(source.meta(), compute)
    }
}

fn new_check(name: String, scanned: TableMeta, compared: TableMeta, test: Test) -> Check {
    Check { name, scanned, compared, test, condition: None, remedy: NO_REMEDY, repair: None }
}

fn each_row<K: 'static, V: 'static>(
    decode: Decode,
    inspect: impl Fn(&Tx, &K, &V) -> Inspection + 'static,
) -> Test {
    let untyped = move |db: &Tx, row: &Row| {
        let (key, value) = row.get::<K, V>();
        inspect(db, key, value)
    };
    Test::EachRow(decode, Box::new(untyped))
}

fn absent<K: Key, V>(db: &Tx, table: TableMeta, entries: Vec<(K, V)>) -> Result<Vec<(K, V)>, StorageError> {
    let mut absent = Vec::new();
    for entry in entries {
        if !db.has_raw(table, &RawKey::of(&entry.0))? {
            absent.push(entry);
        }
    }
    Ok(absent)
}

fn lacks(table: TableMeta, key: &dyn Debug) -> String {
    format!("{} lacks its entry {}", table.name, key_text(key))
}

fn links_to_nothing(target: TableMeta, missing: &[String]) -> Option<String> {
    (!missing.is_empty())
        .then(|| format!("it links to {} {}, which is missing", target.name, missing.join(" and ")))
}
