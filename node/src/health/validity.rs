//! The period of a certificate, on which `/servingz` depends.

use std::{
    ops::Range,
    sync::{Arc, Mutex, PoisonError},
};

/// When a service's certificate is valid, in Unix time. Clones share it, and follow renewals.
#[derive(Clone, Debug, Default)]
pub struct Validity(Arc<Mutex<Range<i64>>>);

impl Validity {
    pub fn set(&self, period: Range<i64>) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = period;
    }

    pub fn includes_now(&self) -> bool {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).contains(&acme::unix_time())
    }
}
