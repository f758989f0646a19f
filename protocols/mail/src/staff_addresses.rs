//! Where alerts for the registry's staff go.

use crate::MailSettings;
use registry::{
    RuleError,
    auth::{self, Role, sign_in},
    crypto::seal::{Keys, SealError},
    repository, view,
};
use storage::View;

/// `staff` of `[mail]`, or else the confirmed addresses of the administrators, or else the sender's own. Never empty.
///
/// # Errors
/// The inner one: this node can't open an administrator's address.
pub(crate) fn find(
    view: &View,
    keys: &Keys,
    settings: &MailSettings,
) -> Result<Result<Vec<String>, SealError>, RuleError> {
    if let Some(staff) = &settings.staff {
        return Ok(Ok(vec![staff.clone()]));
    }

    let repository = repository::load(view)?.name;
    let mut addresses = Vec::new();
    for user in auth::users_of_tenant(view, None)? {
        if user.role == Role::Administrator
            && user.is_active(view::state_time(view))
            && let Some(email) = sign_in::load(view, &user.name)?.email
        {
            addresses.push(sign_in::open_email(keys.for_repository(&repository), &user.name, &email));
        }
    }
    if addresses.is_empty() {
        return Ok(Ok(vec![settings.sender.from.address.to_string()]));
    }
    Ok(addresses.into_iter().collect())
}
