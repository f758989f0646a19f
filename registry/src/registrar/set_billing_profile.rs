//! The registrar's data for prices and invoices.

use super::{BillingProfile, Edit, Registrar, create::invalid, load_as_operator, write};
use crate::engine::{
    outcome::Reply,
    refusal::RuleError,
    rule::{Rule, RuleContext},
};
use serde::{Deserialize, Serialize};

/// Changes the price group and the VAT number of a registrar.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegistrarSetBilling {
    pub handle: String,
    pub vat_id: Edit<String>,
    pub group: Edit<String>,
}

/// The maximum length of each, in characters.
const TEXT_MAX: usize = 32;

/// Whether a text can be stored as a VAT number or as the name of a price group.
pub(crate) fn is_billing_word(text: &str) -> bool {
    (1..=TEXT_MAX).contains(&text.len()) && text.bytes().all(|b| b.is_ascii_graphic() && b != b'"')
}

impl Rule for RegistrarSetBilling {
    fn object(&self) -> String {
        self.handle.clone()
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        let (id, old) = load_as_operator(ctx, &self.handle)?;
        for (field, edit) in [("vat_id", &self.vat_id), ("group", &self.group)] {
            if edit.iter().flatten().any(|text| !is_billing_word(text)) {
                return Err(invalid(field, "1 to 32 printable characters without spaces").into());
            }
        }
        let edited = |edit: &Edit<String>, was: &Option<String>| edit.clone().unwrap_or_else(|| was.clone());
        let billing = BillingProfile {
            vat_id: edited(&self.vat_id, &old.billing.vat_id),
            group: edited(&self.group, &old.billing.group),
        };
        if billing != old.billing {
            let mut new = Registrar { billing, updated: Some(ctx.at), ..old.clone() };
            write(ctx, id, Some(&old), &mut new)?;
        }
        Ok(Reply::Ok)
    }
}
