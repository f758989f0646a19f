//! Lists contacts, page by page.

use crate::{
    ApiError, Context, Query,
    context::scan,
    values::{
        DateTime,
        object_lists::{page_size, sponsor},
    },
};
use clap::Args;
use registry::{registrar, view::paged_lists};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Lists contacts, sorted by handle. It opens no personal data, so it writes no row in the journal.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ListContacts {
    /// Only those of this registrar
    #[arg(long, value_name = "CLID")]
    pub registrar: Option<String>,
    /// Only those whose handles begin with this
    #[arg(long, value_name = "TEXT")]
    pub prefix: Option<String>,
    /// The value of `next` in the previous page.
    #[arg(skip)]
    pub from: Option<String>,
    /// The size of a page. The default is 100, the maximum 1000.
    #[arg(skip)]
    pub most: Option<usize>,
}

impl Query for ListContacts {
    async fn run(self, context: &Context) -> Result<ContactListPage, ApiError> {
        let view = context.view().await?;
        let sponsor = sponsor(context, &view, self.registrar.as_deref())?;
        scan(view, move |view| {
            let prefix = self.prefix.as_deref().unwrap_or_default();
            let page =
                paged_lists::contacts(view, sponsor, prefix, self.from.as_deref(), page_size(self.most))?;
            let mut contacts = Vec::new();
            for contact in page.items {
                contacts.push(ContactListItem {
                    sponsor: registrar::handle_of(view, contact.sponsor)?,
                    created: DateTime(contact.created),
                    updated: contact.updated.map(DateTime),
                    handle: contact.handle,
                });
            }
            Ok(ContactListPage { contacts, next: page.next })
        })
        .await
    }
}

/// A page may be short or empty although there are more.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ContactListPage {
    pub contacts: Vec<ContactListItem>,
    /// Where the next page begins; `None`: this is the last one.
    pub next: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ContactListItem {
    pub handle: String,
    pub sponsor: String,
    pub created: DateTime,
    pub updated: Option<DateTime>,
}
