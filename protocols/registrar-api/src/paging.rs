//! Pages of lists. A cursor is the key at which a scan continues. It is sealed, because that may be the name of another
//! registrar's object, and so that no client can choose it.

use crate::{
    call::Call,
    problem::Problem,
    route::{Answer, Success},
};
use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use registry::{
    Freshness, RegistrarId,
    crypto::seal::{SealContext, Sealed},
};
use schemars::JsonSchema;
use serde::{Serialize, de::DeserializeOwned};
use storage::{StorageError, View, codec};

pub(crate) const LIMIT_DEFAULT: usize = 100;
pub(crate) const LIMIT_MAX: usize = 1000;
/// How many objects of all registrars one page examines.
const SCANNED_MAX: usize = 1_000_000;
/// How many of them it reads before other requests get a turn.
pub(crate) const SCAN_STEP: usize = 200;

/// A page of a list.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(rename = "{T}Page")]
pub(crate) struct Page<T> {
    pub items: Vec<T>,
    /// Send it as `after` for the next page. A page can be short or empty and still have one.
    pub next: Option<String>,
}

impl<T> Page<T> {
    /// A list that is always short.
    pub fn whole(items: Vec<T>) -> Success<Page<T>> {
        Success::ok(Page { items, next: None })
    }
}

impl Call {
    /// The key that [`Call::page`] put into `after`.
    pub fn cursor<K: DeserializeOwned>(&self) -> Result<Option<K>, Problem> {
        let Some(text) = &self.after else { return Ok(None) };
        let open = || {
            let sealed: Sealed = codec::decode(&URL_SAFE_NO_PAD.decode(text).ok()?).ok()?;
            let plain = self.with_list(|list| self.services().keys.open(list, &sealed)).ok()?;
            codec::decode::<K>(&plain).ok()
        };
        open()
            .map(Some)
            .ok_or_else(|| Problem::invalid("after", "after must be the `next` of a page of this list"))
    }

    pub fn page<T, K: Serialize>(&self, items: Vec<T>, next: Option<K>) -> Answer<Page<T>> {
        let seal = |key: K| {
            self.with_list(|list| self.services().keys.seal(list, random::bytes(), &codec::encode(&key)))
        };
        let next = next.map(seal).transpose()?.map(|sealed| URL_SAFE_NO_PAD.encode(codec::encode(&sealed)));
        Ok(Success::ok(Page { items, next }))
    }

    /// The registrar, if its contacts and hosts can be read without those of others. Until then a step must return
    /// everybody's, because a short one ends the list.
    pub fn indexed_sponsor(&self, view: &View) -> Result<Option<RegistrarId>, StorageError> {
        Ok(registry::indexes::has_objects(view)?.then_some(self.registrar))
    }

    /// A page of the registrar's own objects, from rows that may include those of others.
    ///
    /// `step` returns the next [`SCAN_STEP`] keys with their registrars, at or after a key. `render` may leave one out.
    pub async fn scan_page<T: Send, K: PartialEq + Serialize + DeserializeOwned + Send>(
        &self,
        step: impl Fn(&View, Option<&K>) -> Result<Vec<(K, RegistrarId)>, StorageError> + Send,
        render: impl Fn(&View, &K) -> Result<Option<T>, Problem> + Send,
    ) -> Answer<Page<T>> {
        let mut view = self.view().await?;
        let mut last: Option<K> = self.cursor()?;
        let mut items = Vec::new();

        for _ in 0..SCANNED_MAX / SCAN_STEP {
            let rows = step(&view, last.as_ref())?;
            let is_end = rows.len() < SCAN_STEP;
            for (key, registrar) in rows {
                if registrar == self.registrar && last.as_ref() != Some(&key) {
                    // A full page ends only before another item, so that the last page is not empty.
                    if items.len() == self.limit {
                        return self.page(items, last);
                    }
                    items.extend(render(&view, &key)?);
                }
                last = Some(key);
            }
            if is_end {
                return Ok(Page::whole(items));
            }

            drop(view);
            tokio::task::yield_now().await;
            view = self.services().backend.view(Freshness::Local).await?;
        }
        self.page(items, last)
    }

    /// A cursor opens only for the same registrar and path.
    fn with_list<T>(&self, work: impl FnOnce(&SealContext<'_>) -> T) -> T {
        let list = format!("{} {} {}", self.registrar, self.route.id, self.object);
        work(&SealContext { repository: &self.services().repository, kind: "cursor", handle: &list })
    }
}
