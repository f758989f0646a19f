//! Checks that administrators and registrars can do their work.

use super::{
    DoctorCheck::{
        Account, Administrators, Approval, Credentials, Login, PasswordOnly, ProgramKeys, Programs,
    },
    DoctorFinding, Observations, growth_checks, incident_checks,
};
use crate::{
    ApiError,
    registrar::onboarding::{has_logged_in, has_password},
};
use registry::{
    RegistrarId, Timestamp,
    auth::{self, Permission, Role},
    billing,
    registrar::{self, AcceptedCertificate, Registrar},
    tld::{self, Policy},
    view::state_time,
};
use std::collections::BTreeMap;
use storage::{StorageError, View};

/// Unix users that mail servers and other services run as.
const SHARED_UNIX_USERS: [&str; 6] = ["nobody", "daemon", "mail", "postfix", "Debian-exim", "www-data"];

pub(super) fn check(view: &View, seen: &Observations) -> Result<Vec<DoctorFinding>, ApiError> {
    let mut found = Vec::from_iter(administrators(view)?);
    found.extend(approval(view)?);
    found.extend(programs(view)?);
    found.extend(program_keys(view)?);
    found.extend(incident_checks::check(view)?);

    let mut registrars = registrar::all(view)?;
    let counterparty = registry::repository::counterparty(view)?;
    registrars.retain(|(id, registrar)| registrar.suspended.is_none() && Some(*id) != counterparty);
    if registrars.is_empty() {
        let step = "Add one with `namingo-admin registrar onboard CLID --name NAME --email ADDRESS`.";
        found.push(Credentials.failure("", "There is no active registrar.").with_step(step));
    }

    let tlds = tld::all(view)?;
    for (id, registrar) in registrars {
        let handle = &registrar.handle;
        found.extend(credentials(view, &registrar)?);
        found.extend(password_only(view, &registrar)?);
        found.extend(growth_checks::client_certificate(&registrar, state_time(view)));
        found.extend(growth_checks::poll_queue(view, id, handle)?);

        // TLDs with the same currency share an account, and so its finding.
        let mut accounts = BTreeMap::new();
        for (_, tld) in tlds.iter().filter(|(_, tld)| tld.policy.registrars.admits(handle)) {
            accounts
                .extend(account(view, id, handle, &tld.policy)?.map(|finding| (finding.id.clone(), finding)));
        }
        found.extend(accounts.into_values());

        if !has_logged_in(view, seen, id)? {
            let step =
                "Ask the registrar to log in over EPP, or to accept its invitation to the control panel.";
            found.push(Login.warning(handle, format!("{handle} has never logged in.")).with_step(step));
        }
    }
    Ok(found)
}

fn has_valid(certificates: &[AcceptedCertificate], now: Timestamp) -> bool {
    certificates.iter().any(|certificate| certificate.until.is_none_or(|until| now < until))
}

fn administrators(view: &View) -> Result<Option<DoctorFinding>, StorageError> {
    let now = state_time(view);
    let mut users = auth::users_of_tenant(view, None)?;
    users.retain(|user| user.role == Role::Administrator && user.is_active(now) && user.program.is_none());
    users.retain(|user| {
        user.password.is_some() || !user.unix_users.is_empty() || has_valid(&user.certificates, now)
    });

    let message = match users.len() {
        0 => "No administrator can sign in.",
        1 => "Only one administrator can sign in, so no other can approve their critical changes.",
        _ => return Ok(None),
    };
    let step = "Add a colleague with `namingo-admin user add NAME --role administrator`.";
    Ok(Some(Administrators.warning("", message).with_step(step)))
}

fn approval(view: &View) -> Result<Option<DoctorFinding>, StorageError> {
    if auth::approval::settings(view)?.registrar_access {
        return Ok(None);
    }

    let message =
        "One staff user alone can make a registrar's API token, password or user, and then act as it.";
    let command = "namingo-admin approval settings --registrar-access true";
    Ok(Some(Approval.warning("", message).with_command(command)))
}

fn programs(view: &View) -> Result<Vec<DoctorFinding>, StorageError> {
    let mut found = Vec::new();
    for user in auth::users_of_tenant(view, None)?.iter().filter(|user| user.is_active(state_time(view))) {
        let Some(account) = user.unix_users.iter().find(|it| SHARED_UNIX_USERS.contains(&it.as_str())) else {
            continue;
        };
        if only_reports_bounces(view, user.role)? && user.program.is_some() {
            continue;
        }

        let name = &user.name;
        let role = auth::role_name(view, user.role)?;
        let approves = if user.program.is_some() { "" } else { ", and can give a second approval" };
        let message = format!(
            "Every process of the Unix user {account} acts as {name}, with the role {role}{approves}."
        );
        found.push(with_bounces_remedy(view, Programs.warning(name, message), name)?);
    }
    Ok(found)
}

/// The registry can't know who holds a key, so it takes a program and the holder of its key for two users.
fn program_keys(view: &View) -> Result<Vec<DoctorFinding>, StorageError> {
    let mut found = Vec::new();
    for user in auth::users_of_tenant(view, None)? {
        let is_active_program = user.program.is_some() && user.is_active(state_time(view));
        if !is_active_program || !auth::permissions(view, user.role)?.into_iter().any(can_request_changes) {
            continue;
        }

        let name = &user.name;
        let role = auth::role_name(view, user.role)?;
        let message = format!(
            "A user who holds the key of the program {name} can request changes with its role {role}, and approve them alone."
        );
        let step = format!(
            "Give it only the permissions that it needs, and keep its certificate and Unix user from all who can approve. \
             Then run `namingo-admin doctor accept program-keys:{name} --reason TEXT`."
        );
        found.push(ProgramKeys.warning(name, message).with_step(step));
    }
    Ok(found)
}

fn can_request_changes(permission: Permission) -> bool {
    use Permission::*;
    match permission {
        DomainWrite | DomainHold | ContactWrite | RegistrarManage | RegistrarAccess | AccountCredit
        | RulesDraft | ClusterOperate | VerificationJudge | VerificationHold | UserManage | RegistryMove
        | DisclosurePropose | DisclosureApprove => true,
        DomainRead | ContactRead | ContactReveal | RegistrarRead | AccountRead | RulesRead | ClusterRead
        | ClusterDrill | EppRead | AuditRead | VerificationRead | UserRead | DisclosureRead | MailBounce => {
            false
        }
    }
}

fn only_reports_bounces(view: &View, role: Role) -> Result<bool, StorageError> {
    Ok(auth::permissions(view, role)?.iter().all(|it| *it == Permission::MailBounce))
}

fn with_bounces_remedy(
    view: &View,
    finding: DoctorFinding,
    user: &str,
) -> Result<DoctorFinding, StorageError> {
    let command = format!("namingo-admin user update {user} --role bounces --program true");

    // The upgrade leaves a custom role of this name as it is.
    if let Some(role) = auth::role_by_name(view, "bounces")?
        && !only_reports_bounces(view, role)?
    {
        return Ok(finding.with_step(format!(
            "The role bounces can do more than report them. If none of its users needs that, run \
             `namingo-admin role set bounces --permission mail.bounce --reason TEXT`, and then `{command}`."
        )));
    }
    Ok(finding.with_step("If it only reports bounces, give it the role for that.").with_command(command))
}

fn credentials(view: &View, registrar: &Registrar) -> Result<Option<DoctorFinding>, ApiError> {
    let handle = &registrar.handle;
    if !has_password(view, handle)? {
        let finding = Credentials.failure(handle, format!("{handle} was imported, and has no password yet."));
        return Ok(Some(finding.with_command(format!("namingo-admin registrar onboard {handle}"))));
    }

    let is_locked_out =
        !registrar.certificates.is_empty() && !has_valid(&registrar.certificates, state_time(view));
    Ok(is_locked_out.then(|| {
        let step = format!(
            "Ask for a new one, and run `namingo-admin registrar update {handle} --certificate FILE`."
        );
        Credentials
            .failure(handle, format!("The client certificate of {handle} has expired."))
            .with_step(step)
    }))
}

fn password_only(view: &View, registrar: &Registrar) -> Result<Option<DoctorFinding>, ApiError> {
    let handle = &registrar.handle;
    // A sandbox has nothing to steal, and `credentials` reports a registrar without a password.
    if !registrar.is_open_to_password(view)?
        || registry::repository::is_sandbox(view)?
        || !has_password(view, handle)?
    {
        return Ok(None);
    }

    let message = format!("Whoever has the EPP password of {handle} can log in from anywhere.");
    let step = format!(
        "Ask for its client certificate or its networks, and run `namingo-admin registrar update {handle} --allow-from NETWORK`."
    );
    Ok(Some(PasswordOnly.warning(handle, message).with_step(step)))
}

fn account(
    view: &View,
    id: RegistrarId,
    handle: &str,
    policy: &Policy,
) -> Result<Option<DoctorFinding>, StorageError> {
    let Some(first) = policy.currencies.first() else { return Ok(None) };
    let Some((currency, account)) = billing::account_in(view, policy, id)? else {
        let message =
            format!("{handle} has no account in {first}, so it can't buy domains with prices in {first}.");
        let command = format!("namingo-admin billing account {handle} {first}");
        return Ok(Some(Account.failure(&format!("{handle}/{first}"), message).with_command(command)));
    };

    Ok((account.available() <= 0).then(|| {
        let message = format!("{handle} has neither funds nor credit in {currency}.");
        let step =
            format!("Ask it to pay, or give it credit with `namingo-admin billing account {handle} {currency} --limit AMOUNT`.");
        Account.warning(&format!("{handle}/{currency}"), message).with_step(step)
    }))
}
