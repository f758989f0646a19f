//! Hands monthly reports to the leader for delivery. The command has their bytes, so every retry sends the same ones.

use super::{is_closed, load_tld};
use crate::{
    duties::{self, DeliveryKind},
    engine::{
        outcome::Reply,
        refusal::{Refusal, RuleError},
        rule::{Rule, RuleContext},
    },
    types::time::Month,
};
use serde::{Deserialize, Serialize};

/// A report that was sent before is replaced by its next revision.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReportsSend {
    pub tld: String,
    pub month: Month,
    pub transactions: Option<String>,
    pub activity: Option<String>,
}

impl Rule for ReportsSend {
    fn object(&self) -> String {
        format!("{} {}", self.tld, self.month)
    }

    fn apply(&self, ctx: &mut RuleContext<'_>) -> Result<Reply, RuleError> {
        ctx.by.ensure_operator()?;
        let (name, _) = load_tld(ctx, &self.tld)?;
        if !is_closed(ctx, self.month)? {
            return Err(Refusal::MonthOpen { month: self.month.to_string() }.into());
        }
        let reports = [
            (DeliveryKind::TransactionsReport, &self.transactions),
            (DeliveryKind::ActivityReport, &self.activity),
        ];
        for (kind, csv) in reports {
            if let Some(csv) = csv {
                duties::queue_report(ctx, &name, kind, self.month, csv.clone())?;
            }
        }
        Ok(Reply::Ok)
    }
}
