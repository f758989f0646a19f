//! Results from the external provider that verifies registrants. Each of its references counts once.

use crate::{
    engine::{
        outcome::Reply,
        refusal::RuleError,
        rule::{Rule, RuleContext},
        tables::PROVIDER_RESULT,
    },
    types::time::DAY_MS,
    verification::{VerificationMethod, VerificationReview},
};
use serde::{Deserialize, Serialize};
use storage::{Read, StorageError};

/// How long a reference is remembered. Cases are over much earlier.
const REMEMBERED_MS: u64 = 730 * DAY_MS as u64;
/// How many outdated references one result removes.
const SWEPT_MAX: usize = 2;

/// The results for a registrant, with the beginning of the SHA-256 of the provider's reference.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProviderResult {
    pub reference: u64,
    pub review: VerificationReview,
}

impl Rule for ProviderResult {
    fn object(&self) -> String {
        self.review.object()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let key = (self.review.case.map_or(0, |(case, _)| case), self.reference);
        if ctx.has(&PROVIDER_RESULT, &key)? {
            return Ok(Reply::Ok);
        }
        let now = u64::try_from(ctx.at.0).unwrap_or_default();
        // the oldest cases have the lowest numbers
        let first =
            ctx.range(&PROVIDER_RESULT, ..).take(SWEPT_MAX).collect::<Result<Vec<_>, StorageError>>()?;
        for (key, at) in first.into_iter().filter(|(_, at)| at.saturating_add(REMEMBERED_MS) < now) {
            ctx.remove(&PROVIDER_RESULT, &key, &at)?;
        }
        ctx.insert(&PROVIDER_RESULT, &key, &now)?;
        self.review.apply(ctx)
    }
}

/// The method that these means belong to.
pub fn method_of(means: &str) -> VerificationMethod {
    match means {
        "link" | "code" | "letter" => VerificationMethod::Reach,
        "id_card"
        | "population_register"
        | "residence_permit"
        | "utility_bill"
        | "bank_statement"
        | "tax_statement"
        | "passport"
        | "driving_licence" => VerificationMethod::Document,
        "company_register" | "company_statement" => VerificationMethod::Register,
        "bank_account" => VerificationMethod::Payment,
        "address_database" => VerificationMethod::Data,
        _ => VerificationMethod::Eid,
    }
}
