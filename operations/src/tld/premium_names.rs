//! Gives many labels their price classes, with one approval. Only the panel offers this.

use super::{
    label_list_columns::is_label,
    policy::{needs_staging, set_command},
    show::find_tld,
};
use crate::{ApiError, Context, Mutation, context::scan, operation::Prepared};
use registry::{
    Command, Refusal,
    tld::{self, ListEntry, NewPolicy, PolicyApply},
};
use std::collections::BTreeMap;
use storage::Read;

/// Sets the price classes of labels. Each keeps its reservation, and all other labels stay as they are.
#[derive(Clone, Debug)]
pub struct SetPremiumClasses {
    pub tld: String,
    /// By label. `None`: `standard`.
    pub classes: BTreeMap<String, Option<Box<str>>>,
    pub reason: String,
}

impl Mutation for SetPremiumClasses {
    async fn prepare(self, context: &Context) -> Result<Prepared, ApiError> {
        scan(context.view().await?, move |view| {
            let (name, old) = find_tld(view, &self.tld)?;
            let mut labels = Vec::new();
            for (label, class) in self.classes {
                if !is_label(&label, name.as_str()) {
                    return Err(Refusal::LabelSyntax { label }.into());
                }
                let was =
                    tld::label_entry_by_id(view, old.id, &label)?.map(ListEntry::from).unwrap_or_default();
                if was.class != class {
                    labels.push((label, ListEntry { class, ..was }));
                }
            }

            if labels.is_empty() {
                return Err(Refusal::NothingToDo.into());
            }
            if needs_staging(&labels) {
                let message = "the list is too long for one change: split it".to_owned();
                return Err(ApiError::bad_request("too_many_labels", message));
            }
            let policy = NewPolicy::Set(set_command(&name, &old, old.policy.clone(), view.header().index));
            let command = Command::PolicyApply(Box::new(PolicyApply { policy, labels, staged: None }));
            Ok(Prepared::with_optional_reason(command, self.reason))
        })
        .await
    }
}
