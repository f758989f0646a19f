//! Keeps the failures of the verification service from holding up the mail queue.
//!
//! The last mail whose request failed is remembered. The job `verification` repeats that request until the service
//! answers, so it is overdue as long as the service is down. After a timeout only that job calls the service. Otherwise
//! each mail that needs it would hold up all others for the length of the deadline.

use crate::{
    Service,
    service::{DEADLINE, Failure, Offer, Question},
};
use registry::{Timestamp, outbox::Next};
use std::sync::{Mutex, MutexGuard, PoisonError};

pub(crate) struct ServiceClient {
    service: Service,
    /// Divides the deadline: 1, except in tests.
    speedup: u32,
    failed: Mutex<Option<(Next, Failure)>>,
}

impl ServiceClient {
    pub fn new(service: Service, speedup: u32) -> ServiceClient {
        ServiceClient { service, speedup, failed: Mutex::default() }
    }

    fn failed(&self) -> MutexGuard<'_, Option<(Next, Failure)>> {
        self.failed.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Requests the link for a mail.
    pub async fn request(&self, mail: &Next, question: &Question, now: Timestamp) -> Result<Offer, String> {
        let known = self.failed().as_ref().map(|(_, failure)| failure.clone());
        let result = match known.filter(|failure| failure.timed_out) {
            Some(failure) => Err(failure),
            None => self.call(question, now).await,
        };
        *self.failed() = result.as_ref().err().map(|failure| (mail.clone(), failure.clone()));
        result.map_err(|failure| failure.error)
    }

    /// The mail whose request is to be repeated.
    pub fn failed_mail(&self) -> Option<Next> {
        self.failed().as_ref().map(|(mail, _)| mail.clone())
    }

    /// Repeats the request of [`ServiceClient::failed_mail`]. `None`: that mail needs the service no longer.
    pub async fn repeat(&self, question: Option<Question>, now: Timestamp) -> Result<(), String> {
        let failure = match question {
            Some(question) => self.call(&question, now).await.err(),
            None => None,
        };
        let mut failed = self.failed();
        // A newer mail may have failed meanwhile. It stays, in case the service fails only for the older one.
        *failed = failed.take().map(|(mail, _)| mail).zip(failure.clone());
        failure.map_or(Ok(()), |failure| Err(failure.error))
    }

    async fn call(&self, question: &Question, now: Timestamp) -> Result<Offer, Failure> {
        self.service.ask_within(DEADLINE / self.speedup, question, now).await
    }
}
