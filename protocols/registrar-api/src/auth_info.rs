//! Hashes and compares authInfo. Wrong values count together with those sent over EPP.

use crate::{call::Call, problem::Problem, request::header, route::Answer};
use epp::{
    response::error_value::CommandSubject,
    xml::{ErrorValue, Ns, simple_types::replace},
};
use registry::{
    ObjectKind, Refusal, contact, domain,
    types::authinfo::{self, AuthProof, MinStrength, NewAuthInfo},
    view::state_time,
};
use storage::View;

pub(crate) const AUTH_INFO: &str = "Auth-Info";
pub(crate) const AUTH_INFO_ROID: &str = "Auth-Info-Roid";

impl Call {
    /// An empty value stands for none.
    pub fn hash_auth_info(&self, secret: &str) -> Result<NewAuthInfo, Problem> {
        Ok(self.epp().hash_authinfo(&replace(secret))?)
    }

    /// Compares a value with the authInfo of the object in the path, or of the domain's contact with this ROID.
    pub fn proof(&self, view: &View, secret: Option<&str>, roid: Option<&str>) -> Result<AuthProof, Problem> {
        let Some(secret) = secret.filter(|secret| !secret.is_empty()) else { return Ok(AuthProof::Missing) };
        let stored = if self.is_about_contact() {
            contact::info::find(view, &self.actor, &self.object)?.1.unrevoked_authinfo(view)?
        } else {
            domain::info::authinfo_of(view, &domain::info::find(view, &self.actor, &self.object)?.1, roid)?
        };

        if self.epp().authinfo_throttle.is_exhausted(self.registrar, &self.guessed_object()) {
            return Err(Refusal::AuthInfoThrottled.into());
        }
        if let Some(stored) = stored.filter(|stored| stored.is_valid_at(state_time(view)))
            && authinfo::matches(&self.services().keys, Some(&stored), &replace(secret))?
        {
            return Ok(AuthProof::Matches(stored));
        }

        // It counts at once, so that parallel requests get no more attempts.
        self.count_guess();
        Ok(AuthProof::Wrong)
    }

    /// A `GET` has its authInfo in a header, because URLs end up in logs.
    pub fn header_proof(&self, view: &View) -> Result<AuthProof, Problem> {
        self.proof(view, header(&self.headers, AUTH_INFO)?, header(&self.headers, AUTH_INFO_ROID)?)
    }

    /// Whether the request has the right authInfo. A wrong one is refused.
    pub fn is_authorized(&self, view: &View) -> Result<bool, Problem> {
        match self.header_proof(view)? {
            AuthProof::Missing => Ok(false),
            AuthProof::Wrong => Err(Problem::from(Refusal::AuthInfoWrong).at(AUTH_INFO)),
            AuthProof::Matches(_) => Ok(true),
        }
    }

    /// Delays the response to a wrong authInfo or allocation token.
    pub async fn throttle(&self, answer: &Answer<Vec<u8>>) {
        if answer.as_ref().is_err_and(|problem| problem.code == Refusal::TokenWrong.reason()) {
            self.count_guess();
        }
        let delay = epp::authinfo::throttle::delay(self.activity.lock().wrong_guesses);
        if !delay.is_zero() {
            tokio::time::sleep(delay).await;
        }
    }

    fn count_guess(&self) {
        let count = self.epp().authinfo_throttle.record(self.registrar, &self.guessed_object());
        self.activity.lock().wrong_guesses = count;
    }

    fn is_about_contact(&self) -> bool {
        self.route.object_kind() == Some(ObjectKind::Contact)
    }

    fn guessed_object(&self) -> ErrorValue {
        let namespace = if self.is_about_contact() { Ns::Contact } else { Ns::Domain };
        CommandSubject::new(namespace, self.activity.lock().object.clone()).name_element()
    }
}

pub(crate) fn weak_warning(needed: MinStrength) -> String {
    format!("auth_info is too easy to guess and was not stored; to set one, {needed}")
}
