//! Lists hosts, page by page.

use super::HostView;
use crate::{
    ApiError, Context, Query,
    context::scan,
    host::host_view,
    values::object_lists::{page_size, sponsor},
};
use clap::Args;
use registry::{CommandField, view::paged_lists};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Lists hosts, sorted by name.
#[derive(Args, Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ListHosts {
    /// Only those of this registrar
    #[arg(long, value_name = "CLID")]
    pub registrar: Option<String>,
    /// Only those whose names begin with this
    #[arg(long, value_name = "TEXT")]
    pub prefix: Option<String>,
    /// The value of `next` in the previous page.
    #[arg(skip)]
    pub from: Option<String>,
    /// The size of a page. The default is 100, the maximum 1000.
    #[arg(skip)]
    pub most: Option<usize>,
}

impl Query for ListHosts {
    async fn run(self, context: &Context) -> Result<HostListPage, ApiError> {
        let view = context.view().await?;
        let sponsor = sponsor(context, &view, self.registrar.as_deref())?;
        let from = self.from.as_deref().map(|name| CommandField::Object.parse_name(name)).transpose()?;
        let prefix = self.prefix.unwrap_or_default();
        let max = page_size(self.most);
        scan(view, move |view| {
            let page = paged_lists::hosts(view, sponsor, &prefix, from.as_ref(), max)?;
            let hosts = page.items.iter().map(|host| host_view(view, host.name.as_str()));
            Ok(HostListPage {
                hosts: hosts.collect::<Result<_, _>>()?,
                next: page.next.map(|name| name.to_string()),
            })
        })
        .await
    }
}

/// A page may be short or empty although there are more.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct HostListPage {
    pub hosts: Vec<HostView>,
    /// Where the next page begins; `None`: this is the last one.
    pub next: Option<String>,
}
