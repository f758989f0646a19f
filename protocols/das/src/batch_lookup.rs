//! Looks up the names of one batch, each in the view of its partition.

use net::{PartitionSet, Route, Routes};
use registry::view::{DasLookup, DasStatus};
use storage::{StorageError, View};
use tracing::error;

use crate::shared_state::DasContext;

pub(crate) struct BatchLookup<'a, B> {
    context: &'a DasContext<B>,
    views: &'a [Option<View>],
    routes: Routes,
    /// The partitions that were current before their views were taken.
    current: PartitionSet,
    /// Those whose state could not be read.
    damaged: PartitionSet,
    /// Each is prepared for the first name that needs it.
    lookups: Vec<Option<DasLookup<'a>>>,
}

impl<'a, B> BatchLookup<'a, B> {
    pub(crate) fn new(context: &'a DasContext<B>, views: &'a [Option<View>], current: PartitionSet) -> Self {
        let routes = context.partitions.routes();
        let damaged = PartitionSet::default();
        BatchLookup {
            context,
            views,
            routes,
            current,
            damaged,
            lookups: views.iter().map(|_| None).collect(),
        }
    }

    /// As [`DasLookup::status`]. A partition that is not current only confirms registered names.
    ///
    /// # Errors
    /// The state is damaged. With several partitions, only its names are unavailable instead.
    pub(crate) fn status(&mut self, name: &[u8], scratch: &mut Vec<u8>) -> Result<DasStatus, StorageError> {
        let index = match self.routes.of(name) {
            Route::Partition(index) if !self.damaged.contains(index) => index,
            Route::Foreign if self.current == self.context.partitions.all() => return Ok(DasStatus::Invalid),
            _ => return Ok(DasStatus::Unavailable),
        };
        match self.status_in(index, name, scratch) {
            Ok(DasStatus::Invalid)
                if self.routes.may_have_unknown_tld(name)
                    && self.current != self.context.partitions.all() =>
            {
                Ok(DasStatus::Unavailable)
            }
            Ok(status) if status == DasStatus::Registered || self.current.contains(index) => Ok(status),
            Ok(_) => Ok(DasStatus::Unavailable),
            Err(error) if self.context.partitions.is_single() => Err(error),
            Err(error) => {
                error!(service = "das", %error, "a query failed because a partition's state is damaged");
                self.damaged = self.damaged.with(index);
                Ok(DasStatus::Unavailable)
            }
        }
    }

    fn status_in(
        &mut self,
        index: usize,
        name: &[u8],
        scratch: &mut Vec<u8>,
    ) -> Result<DasStatus, StorageError> {
        match (&mut self.lookups[index], &self.views[index]) {
            (Some(lookup), _) => lookup.status(name, scratch),
            (empty, Some(view)) => {
                empty.insert(DasLookup::new(view, &self.context.caches[index])?).status(name, scratch)
            }
            (None, None) => Ok(DasStatus::Unavailable),
        }
    }
}
