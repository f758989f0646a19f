//! Contacts (RFC 5733).

mod change;
mod personal_data;
mod show;

use crate::{call::Call, entity_tag::EntityTag, problem::Problem, route::Route};
use registry::auth::Permission::{ContactRead, ContactWrite};
use storage::View;

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/contacts", "list_contacts", show::list)
            .scope(ContactRead)
            .paged()
            .summary("Lists your contacts by ID, without personal data."),
        Route::post("/contacts", "create_contact", change::create)
            .scope(ContactWrite)
            .verb("contact:create")
            .statuses(&[201])
            .summary("Creates a contact."),
        Route::get("/contacts/{id}", "get_contact", show::get)
            .scope(ContactRead)
            .verb("contact:info")
            .auth_info()
            .summary("Shows a contact. Its personal data needs the scope `contact.reveal` too."),
        Route::patch("/contacts/{id}", "update_contact", change::update)
            .scope(ContactWrite)
            .verb("contact:update")
            .statuses(&[200, 202])
            .summary("Changes a contact, or reports what you have verified."),
        Route::delete("/contacts/{id}", "delete_contact", change::delete)
            .scope(ContactWrite)
            .verb("contact:delete")
            .summary("Deletes a contact that no domain uses."),
    ]
}

pub(super) fn entity_tag(call: &Call, view: &View) -> Result<Option<EntityTag>, Problem> {
    Ok(show::render(call, view, &call.object)?.tag)
}
