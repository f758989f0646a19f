//! A draft is visible to its writer only, until it is kept or undone.

use proptest::{collection::vec, prelude::*};
use std::{collections::BTreeMap, sync::Arc};
use storage::{ChangedRow, Index, Read, Store, Table, Tx, codec::LEVEL, verify_digest};

const ROWS: Table<u8, u64> = Table::new(1, "rows");
const KEYS: Index<u8> = Index::new(2, "keys");

#[derive(Clone, Debug)]
enum Op {
    Set(u8, u64),
    Unset(u8),
    Keep,
    Undo,
}

fn op() -> impl Strategy<Value = Op> {
    prop_oneof![
        6 => (0..12u8, 0..5u64).prop_map(|(k, v)| Op::Set(k, v)),
        3 => (0..12u8).prop_map(Op::Unset),
        2 => Just(Op::Keep),
        2 => Just(Op::Undo),
    ]
}

fn assert_matches_model(tx: &Tx, model: &BTreeMap<u8, u64>) {
    let expected: Vec<_> = model.iter().map(|(k, v)| (*k, *v)).collect();
    assert_eq!(tx.range(&ROWS, ..).map(Result::unwrap).collect::<Vec<_>>(), expected);
    let mut down: Vec<_> = tx.range_rev(&ROWS, 2..9).map(Result::unwrap).collect();
    down.reverse();
    assert_eq!(down, expected.iter().copied().filter(|(k, _)| (2..9).contains(k)).collect::<Vec<_>>());
    assert_eq!(
        tx.keys(&KEYS, ..).map(Result::unwrap).collect::<Vec<_>>(),
        model.keys().copied().collect::<Vec<_>>()
    );
}

fn assert_lists_changes(tx: &Tx, kept: &BTreeMap<u8, u64>, now: &BTreeMap<u8, u64>) {
    let row = |key| ChangedRow { key, before: kept.get(&key).copied(), after: now.get(&key).copied() };
    let expected: Vec<_> = (0..12u8).map(row).filter(|row| row.before != row.after).collect();
    let changed = tx.changed_rows().unwrap();
    assert_eq!(changed.of(&ROWS).unwrap(), expected);

    let added_or_removed = expected.iter().filter(|row| row.before.is_none() || row.after.is_none());
    let keys = changed.of_index(&KEYS).unwrap();
    assert!(keys.iter().map(|row| row.key).eq(added_or_removed.map(|row| row.key)));
}

proptest! {
    #[test]
    fn a_draft_is_visible_until_it_is_undone(batches in vec(vec(op(), 0..20), 1..5)) {
        let store = Store::memory(&[ROWS.meta(), KEYS.meta()]);
        let mut kept = BTreeMap::new();
        for (n, ops) in batches.iter().enumerate() {
            let mut tx = store.begin();
            let mut now = kept.clone();
            let mut id = tx.next_id();
            tx.keep();
            for op in ops {
                match op {
                    Op::Set(k, v) => {
                        match now.insert(*k, *v) {
                            Some(old) => tx.replace(&ROWS, k, &old, v).unwrap(),
                            None => {
                                tx.insert(&ROWS, k, v).unwrap();
                                tx.add(&KEYS, k).unwrap();
                            }
                        }
                        prop_assert!(tx.next_id() > id);
                    }
                    Op::Unset(k) => if let Some(old) = now.remove(k) {
                        tx.remove(&ROWS, k, &old).unwrap();
                        tx.remove_key(&KEYS, k).unwrap();
                    },
                    Op::Keep => {
                        tx.keep();
                        kept.clone_from(&now);
                        id = tx.header().next_id - 1;
                    }
                    Op::Undo => {
                        tx.undo();
                        now.clone_from(&kept);
                        prop_assert_eq!(tx.header().next_id, id + 1);
                    }
                }
                assert_matches_model(&tx, &now);
                assert_lists_changes(&tx, &kept, &now);
            }
            kept = now;
            tx.commit(n as u64 + 1, Arc::from([].as_slice()));
            verify_digest(&store.view()).unwrap();
            if n % 2 == 0 && store.freeze() {
                store.flush(Some(u64::MAX)).unwrap();
            }
            let before = store.view().header().clone();
            let mut dry = store.view().draft();
            dry.insert(&ROWS, &200, &1).unwrap();
            dry.keep();
            prop_assert_eq!(dry.get(&ROWS, &200).unwrap(), Some(1));
            drop(dry);
            prop_assert_eq!(store.view().header().clone(), before);
            prop_assert_eq!(store.view().get(&ROWS, &200).unwrap(), None);
        }
    }
}

#[test]
fn a_shared_row_is_decoded_once_and_belongs_to_its_state() {
    let store = Store::memory(&[LEVEL.meta()]);
    let empty = store.view();
    assert_eq!(empty.get_shared(&LEVEL, 0).unwrap(), None);

    let mut batch = store.begin();
    batch.insert(&LEVEL, &0, &1).unwrap();
    assert_eq!(batch.get_shared(&LEVEL, 0).unwrap().as_deref(), Some(&1));
    batch.undo();
    assert_eq!(batch.get_shared(&LEVEL, 0).unwrap(), None);
    batch.insert(&LEVEL, &0, &2).unwrap();
    batch.commit(1, Arc::from([]));

    let shared = || store.view().get_shared(&LEVEL, 0).unwrap().unwrap();
    assert_eq!(*shared(), 2);
    assert!(Arc::ptr_eq(&shared(), &shared()));
    assert_eq!(empty.get_shared(&LEVEL, 0).unwrap(), None);
}
