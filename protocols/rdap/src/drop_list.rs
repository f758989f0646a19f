//! Serves `/drop-list/TLD.csv` from this node's own state.

use std::{collections::BTreeMap, fmt::Write, sync::Arc, time::Duration};

use bytes::Bytes;
use parking_lot::Mutex;
use registry::{
    Backend, DomainName, Freshness, Timestamp,
    engine::tables::TLD,
    tld::{self, Tld},
    view::{self, DroppingName},
};
use storage::{StorageError, View};
use tokio::{task::spawn_blocking, time::timeout};

use crate::{
    repositories::Repository,
    response::{RdapError, RdapResponse},
};

/// How long a list is served before it is built again.
const CACHED_S: i64 = 60;
/// How long a request waits for the build of another one.
const WAIT: Duration = Duration::from_secs(10);

#[derive(Default)]
pub(crate) struct DropLists {
    cached: Mutex<BTreeMap<DomainName, CachedList>>,
    /// Only one list is built at a time, because that reads many domains.
    turn: Arc<tokio::sync::Mutex<()>>,
}

struct CachedList {
    csv: Bytes,
    built: Timestamp,
    /// The revision of the TLDs, on which release times depend.
    revision: u64,
}

impl DropLists {
    fn get(&self, db: &View, name: &DomainName) -> Option<Bytes> {
        let revision = db.revision(TLD.meta()).ok()?;
        let cached = self.cached.lock();
        let list = cached.get(name)?;
        let is_fresh =
            list.revision == revision && view::state_time(db) < list.built.plus_ms(CACHED_S * 1000);
        is_fresh.then(|| list.csv.clone())
    }

    fn get_or_build(&self, db: &View, name: &DomainName) -> Result<Option<Bytes>, StorageError> {
        let Some(tld) = publishing_tld(db, name)? else { return Ok(None) };
        if let Some(csv) = self.get(db, name) {
            return Ok(Some(csv));
        }

        let csv = Bytes::from(build_csv(db, name, &tld)?);
        let revision = db.revision(TLD.meta())?;
        let list = CachedList { csv: csv.clone(), built: view::state_time(db), revision };
        self.cached.lock().insert(name.clone(), list);
        Ok(Some(csv))
    }
}

fn build_csv(db: &View, tld_name: &DomainName, tld: &Tld) -> Result<String, StorageError> {
    let has_fee = tld.policy.drop_fee.is_some();
    let mut text = String::from("name,release_time,restorable");
    if has_fee {
        text.push_str(",drop_fee_until");
        for currency in &tld.policy.currencies {
            let _ = write!(text, ",drop_fee_{currency}");
        }
    }
    text.push_str("\r\n");

    for entry in view::drop_list(db, tld_name, tld)? {
        // An A-label needs no quotes, and can't begin a spreadsheet's formula.
        let _ = write!(text, "{},{},{}", entry.name, entry.release, entry.is_restorable);
        if has_fee {
            write_fee(&mut text, tld, &entry, view::state_time(db));
        }
        text.push_str("\r\n");
    }
    Ok(text)
}

/// Adds the end and the amounts of the step that runs now, or of the first one if the name isn't free yet.
fn write_fee(text: &mut String, tld: &Tld, entry: &DroppingName, now: Timestamp) {
    let currencies = &tld.policy.currencies;
    let Some((fee, start)) = tld.policy.drop_fee.as_ref().zip(entry.fee_start) else {
        text.push_str(&",".repeat(1 + currencies.len()));
        return;
    };

    let steps = fee.starting_at(start);
    let at = now.max(entry.release);
    let _ = write!(text, ",{}", steps.step_end(at));
    for currency in currencies {
        let _ = write!(text, ",{}", currency.format_amount(steps.fee(*currency, at).unwrap_or_default()));
    }
}

fn publishing_tld(db: &View, name: &DomainName) -> Result<Option<Tld>, StorageError> {
    Ok(tld::by_name(db, name)?.filter(|tld| tld.policy.drop_list))
}

/// `None` if there is no such TLD, or it publishes no list.
pub(crate) async fn respond<B: Backend>(
    &Repository { backend, service }: &Repository<'_, B>,
    name: &DomainName,
) -> Result<Option<RdapResponse>, RdapError> {
    let response = |csv: Bytes| RdapResponse::complete("text/csv; charset=utf-8; header=present", csv);
    let db = backend.view(Freshness::Local).await?;
    if publishing_tld(&db, name)?.is_none() {
        return Ok(None);
    }
    if let Some(csv) = service.drop_lists.get(&db, name) {
        return Ok(Some(response(csv)));
    }
    drop(db);

    let turn = timeout(WAIT, Arc::clone(&service.drop_lists.turn).lock_owned()).await;
    let turn = turn.map_err(|_| RdapError::Unavailable)?;
    let db = backend.view(Freshness::Local).await?;
    let service = Arc::clone(service);
    let name = name.clone();
    let build = spawn_blocking(move || {
        // The thread keeps the turn, so a client that leaves can't start more work.
        let _turn = turn;
        service.drop_lists.get_or_build(&db, &name)
    });
    Ok(build.await.map_err(|_| RdapError::Unavailable)??.map(response))
}
