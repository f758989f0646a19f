//! Checks that administrators and registrars can do their work.

use super::{
    DoctorCheck::{
        Account, Administrators, Approval, Credentials, Login, PasswordOnly, ProgramKeys, Programs,
    },
    DoctorFinding, Observations, RemedyForm, TextValue, growth_checks, incident_checks,
};
use crate::{
    ApiError,
    registrar::onboarding::{has_logged_in, has_password},
    text,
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
        let step =
            text!("add-one", code = "namingo-admin registrar onboard CLID --name NAME --email ADDRESS");
        found.push(
            Credentials
                .failure("", text!("there-no-active-registrar"))
                .with_step(step)
                .with_form(RemedyForm::NewRegistrar),
        );
    }

    let tlds = tld::all(view)?;
    for (id, registrar) in registrars {
        let handle = &registrar.handle;
        found.extend(growth_checks::client_certificate(&registrar, state_time(view)));
        found.extend(growth_checks::poll_queue(view, id, handle)?);

        // Onboarding also opens its accounts, and nobody can log in as it until then.
        if !has_password(view, handle)? {
            found.push(not_onboarded(handle));
            continue;
        }
        found.extend(locked_out(view, &registrar));
        found.extend(password_only(view, &registrar)?);

        // TLDs with the same currency share an account, and so its finding.
        let mut accounts = BTreeMap::new();
        for (_, tld) in tlds.iter().filter(|(_, tld)| tld.policy.registrars.admits(handle)) {
            accounts
                .extend(account(view, id, handle, &tld.policy)?.map(|finding| (finding.id.clone(), finding)));
        }
        found.extend(accounts.into_values());

        if !has_logged_in(view, seen, id)? {
            let step = text!("ask-registrar-log-over");
            found.push(Login.warning(handle, text!("never-logged", handle)).with_step(step));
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
        0 => text!("no-administrator-can-sign"),
        1 => text!("only-one-administrator-can"),
        _ => return Ok(None),
    };
    let step = text!("add-colleague", code = "namingo-admin user add NAME --role administrator");
    Ok(Some(Administrators.warning("", message).with_step(step).with_form(RemedyForm::NewUser)))
}

fn approval(view: &View) -> Result<Option<DoctorFinding>, StorageError> {
    if auth::approval::settings(view)?.registrar_access {
        return Ok(None);
    }

    let message = text!("one-staff-user-alone");
    let command = "namingo-admin approval settings --registrar-access true";
    Ok(Some(Approval.warning("", message).with_command(command).with_form(RemedyForm::ApprovalSettings)))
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
        let role =
            if user.program.is_some() { role.to_text() } else { text!("can-give-second-approval", role) };
        let message = text!("every-process-unix-user", account, name, role);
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
        let message = text!("user-who-holds-key", name, role);
        let step = text!("give-only-permissions-needs").and(text!(
            "then-run",
            code = format!("namingo-admin doctor accept program-keys:{name} --reason TEXT")
        ));
        found.push(ProgramKeys.warning(name, message).with_step(step).with_form(RemedyForm::Accept));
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
        return Ok(finding.with_step(text!("role-bounces-can-do").and(text!(
            "if-none-users-needs",
            code = "namingo-admin role set bounces --permission mail.bounce --reason TEXT",
            next = command
        ))));
    }
    Ok(finding.with_step(text!("if-only-reports-bounces")).with_command(command))
}

fn not_onboarded(handle: &str) -> DoctorFinding {
    Credentials
        .failure(handle, text!("was-imported-no-password", handle))
        .with_command(format!("namingo-admin registrar onboard {handle}"))
        .with_form(RemedyForm::EppPassword(handle.into()))
}

fn locked_out(view: &View, registrar: &Registrar) -> Option<DoctorFinding> {
    let handle = &registrar.handle;
    let is_locked_out =
        !registrar.certificates.is_empty() && !has_valid(&registrar.certificates, state_time(view));
    is_locked_out.then(|| {
        let step = text!(
            "ask-new-one-run",
            code = format!("namingo-admin registrar update {handle} --certificate FILE")
        );
        Credentials
            .failure(handle, text!("client-certificate-expired", handle))
            .with_step(step)
            .with_form(RemedyForm::EppAccess(handle.to_string()))
    })
}

fn password_only(view: &View, registrar: &Registrar) -> Result<Option<DoctorFinding>, ApiError> {
    let handle = &registrar.handle;
    // A sandbox has nothing to steal.
    if !registrar.is_open_to_password(view)? || registry::repository::is_sandbox(view)? {
        return Ok(None);
    }

    let message = text!("whoever-has-epp-password", handle);
    let step = text!(
        "ask-certificate-or-networks",
        code = format!("namingo-admin registrar update {handle} --allow-from NETWORK")
    );
    Ok(Some(
        PasswordOnly
            .warning(handle, message)
            .with_step(step)
            .with_form(RemedyForm::EppAccess(handle.to_string())),
    ))
}

fn account(
    view: &View,
    id: RegistrarId,
    handle: &str,
    policy: &Policy,
) -> Result<Option<DoctorFinding>, StorageError> {
    let Some(first) = policy.currencies.first() else { return Ok(None) };
    let Some((currency, account)) = billing::account_in(view, policy, id)? else {
        let message = text!("no-account-cant-buy", handle, first);
        let command = format!("namingo-admin billing account {handle} {first}");
        return Ok(Some(
            Account
                .failure(&format!("{handle}/{first}"), message)
                .with_command(command)
                .with_form(RemedyForm::Account { registrar: handle.into(), currency: first.to_string() }),
        ));
    };

    Ok((account.available() <= 0).then(|| {
        let message = text!("neither-funds-nor-credit", handle, currency);
        let step = text!(
            "ask-pay-or-give",
            code = format!("namingo-admin billing account {handle} {currency} --limit AMOUNT")
        );
        Account
            .warning(&format!("{handle}/{currency}"), message)
            .with_step(step)
            .with_form(RemedyForm::Account { registrar: handle.into(), currency: currency.to_string() })
    }))
}
