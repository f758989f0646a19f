//! A contact as a registrar sees it.

use super::personal_data::PersonalData;
use crate::{
    call::Call,
    entity_tag::EntityTag,
    paging::{Page, SCAN_STEP},
    route::{Answer, Empty, Success},
    values::Time,
};
use registry::{
    auth::Permission,
    contact::{self, info},
    domain::info::Visibility,
    reports::Counter,
    types::roid,
    verification,
    view::paged_lists,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, sync::Arc};
use storage::View;

/// A contact. Its personal data is left out in lists, and for tokens without the scope `contact.reveal`.
#[derive(Serialize, JsonSchema)]
pub(super) struct Contact {
    id: String,
    roid: String,
    /// The statuses of RFC 5733.
    statuses: Vec<&'static str>,
    #[serde(flatten)]
    data: Option<PersonalData>,
    /// For `name`, `address`, `email` and `phone`: `open`, `wanted`, `verified` or `false`.
    verification: BTreeMap<&'static str, &'static str>,
    /// The clID of the sponsor.
    registrar: String,
    created_by: String,
    created_at: Time,
    updated_by: Option<String>,
    updated_at: Option<Time>,
    transferred_at: Option<Time>,
    /// Set if a create did not store its `auth_info`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warning: Option<String>,
}

pub(super) fn render(call: &Call, view: &View, handle: &str) -> Answer<Contact> {
    let (id, stored, mut visibility) = info::find(view, &call.actor, handle)?;
    if call.route.takes_auth_info && call.is_authorized(view)? {
        visibility = Visibility::Full;
    }
    let found = info::info(view, id, stored, visibility)?;
    let stored = &found.contact;

    let services = call.services();
    let open = || contact::open(&services.keys, &services.repository, &stored.handle, &stored.sealed);
    let data = (call.has_scope(Permission::ContactReveal) && !call.route.is_paged).then(open).transpose()?;
    let claims = verification::state(view, id, stored)?.claims;

    let body = Contact {
        id: stored.handle.clone(),
        roid: roid::valid_form(&found.roid).to_string(),
        statuses: found.statuses,
        data: None,
        verification: claims.into_iter().map(|(claim, state)| (claim.as_str(), state.as_str())).collect(),
        registrar: found.sponsor,
        created_by: found.creator,
        created_at: Time(stored.created),
        updated_by: found.updater,
        updated_at: stored.updated.map(Time),
        transferred_at: stored.transferred.map(Time),
        warning: None,
    };
    let mut success = Success::object(body, stored.row, stored.sponsor)?;
    if let Some(data) = data {
        call.connection.record_view(&call.caller, call.route, &stored.handle);
        success.body.data = Some(PersonalData::new(&data));
        success.tag = success.tag.map(EntityTag::with_personal_data);
    }
    Ok(success)
}

pub(super) async fn get(call: Arc<Call>, _: Empty) -> Answer<Contact> {
    call.count(Counter::ContactInfo);
    render(&call, &call.view().await?, &call.object)
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Filter {
    /// The beginning of the ID.
    #[serde(default)]
    prefix: String,
}

pub(super) async fn list(call: Arc<Call>, filter: Filter) -> Answer<Page<Contact>> {
    call.scan_page(
        |view, from: Option<&String>| {
            let page = paged_lists::contacts(
                view,
                call.indexed_sponsor(view)?,
                &filter.prefix,
                from.map(String::as_str),
                SCAN_STEP,
            )?;
            Ok(page.items.into_iter().map(|contact| (contact.handle, contact.sponsor)).collect())
        },
        |view, handle: &String| match render(&call, view, handle) {
            // A transfer that is overdue has taken the contact away already.
            Err(problem) if problem.is_refusal => Ok(None),
            shown => Ok(Some(shown?.body)),
        },
    )
    .await
}
