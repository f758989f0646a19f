//! The access that users, roles and registrars have in the restored state, but no longer in the lost one. Many commands
//! can take it away, so the states are compared. A repetition takes away only that, and leaves out what was granted.

use super::{LostChange, LostKind, secrets};
use crate::{
    Command,
    auth::{
        self, RoleChange, SessionEnd, User, UserRemove, UserUpdate, api_token,
        approval::{self, ApprovalSettingsSet},
    },
    engine::tables::{SESSION, USER},
    registrar::{
        self, ANYWHERE, AcceptedCertificate, AccessChange, Registrar, RegistrarFreeze, RegistrarSuspend,
        RegistrarUpdate,
    },
    view::state_time,
};
use data_encoding::HEXUPPER;
use ipnet::IpNet;
use std::net::{IpAddr, Ipv4Addr};
use storage::{Read, StorageError, View};

/// An empty list of certificates or networks restricts nothing. So the last one gives way to one that no client has. Its
/// successor in the lost state may be a thief's.
const NO_CERTIFICATE: AcceptedCertificate = AcceptedCertificate { fingerprint: [0; 32], until: None };
const NO_ADDRESS: IpAddr = IpAddr::V4(Ipv4Addr::BROADCAST);

pub(super) fn compare(restored: &View, lost: &View) -> Result<Vec<LostChange>, StorageError> {
    let mut found = Vec::new();
    for item in restored.range(&USER, ..) {
        let (name, old) = item?;
        let Some(new) = lost.get(&USER, &name)?.filter(|_| old.removed.is_none()) else { continue };
        if new.removed.is_some() {
            let object = format!("user {name}");
            found.push(LostChange::revocation(object, Command::UserRemove(UserRemove { name })));
        } else {
            found.extend(of_user(restored, lost, &old, &new)?);
            found.extend(of_sessions(restored, lost, &name)?);
            found.extend(secrets::of_user(restored, lost, &new)?);
        }
    }

    found.extend(of_roles(restored, lost)?);
    found.extend(of_approval_settings(restored, lost)?);

    for (id, old) in registrar::all(restored)? {
        let Some(new) = registrar::by_id(lost, id)? else { continue };
        found.extend(secrets::of_registrar(restored, lost, &new)?);
        found.extend(of_connections(restored, lost, &old, &new)?);
        found.extend(of_suspension(&old, &new));
        if api_token::is_refused(lost, id)? && !api_token::is_refused(restored, id)? {
            let refuse = api_token::ApiAccessSet { registrar: old.handle.clone(), is_refused: true };
            let object = format!("API access of {}", old.handle);
            found.push(LostChange::revocation(object, Command::ApiAccessSet(refuse)));
        }
    }
    Ok(found)
}

/// A setting that was turned on has taken away what one user could do alone.
fn of_approval_settings(restored: &View, lost: &View) -> Result<Option<LostChange>, StorageError> {
    let old = approval::settings(restored)?;
    let new = approval::settings(lost)?;
    let set = ApprovalSettingsSet {
        registrar_access: (new.registrar_access && !old.registrar_access).then_some(true),
        payments: (new.payments && !old.payments).then_some(true),
        delegations: (new.delegations && !old.delegations).then_some(true),
    };
    let repeat = (set != ApprovalSettingsSet::default()).then_some(Command::ApprovalSettingsSet(set));
    Ok(repeat.map(|repeat| LostChange::revocation(format!("approval settings {}", repeat.object()), repeat)))
}

fn of_user(restored: &View, lost: &View, old: &User, new: &User) -> Result<Vec<LostChange>, StorageError> {
    let name = &old.name;
    let revocation = |what: String, update: UserUpdate| {
        let repeat = Command::UserUpdate(Box::new(UserUpdate { name: name.clone(), ..update }));
        LostChange::revocation(format!("{what} of user {name}"), repeat)
    };
    let mut found = Vec::new();

    for gone in old.certificates.iter().filter(|it| !is_among(it, &new.certificates)) {
        let update = UserUpdate { withdraw_certificate: Some(gone.fingerprint), ..UserUpdate::default() };
        found.push(revocation(describe(gone), update));
    }
    for gone in old.unix_users.iter().filter(|account| !new.unix_users.contains(account)) {
        let update = UserUpdate { remove_unix_user: Some(gone.clone()), ..UserUpdate::default() };
        found.push(revocation(format!("Unix user {gone}"), update));
    }
    if let Some(until) = new.until.filter(|until| old.until.is_none_or(|was| *until < was)) {
        let update = UserUpdate { until: Some(Some(until)), ..UserUpdate::default() };
        found.push(revocation(format!("access after {until}"), update));
    }
    if new.suspended.is_some() && old.suspended.is_none() {
        let suspend = Command::UserSuspend(auth::UserSuspend { name: name.clone() });
        found.push(LostChange::revocation(format!("access of the suspended user {name}"), suspend));
    }
    if new.program.is_some() && old.program.is_none() {
        let update = UserUpdate { is_program: Some(true), ..UserUpdate::default() };
        found.push(revocation("the right to approve".into(), update));
    }

    let had = auth::permissions(restored, old.role)?;
    let has = auth::permissions(lost, new.role)?;
    if new.role != old.role && had.iter().any(|permission| !has.contains(permission)) {
        let what = format!("role {}", auth::role_name(restored, old.role)?);
        let change = revocation(what, UserUpdate { role: Some(new.role), ..UserUpdate::default() });
        let grants =
            auth::permissions(restored, new.role)?.iter().any(|permission| !had.contains(permission));
        found.push(if grants { LostChange { repeat: None, ..change } } else { change });
    }
    Ok(found)
}

/// Sessions that would be open again.
fn of_sessions(restored: &View, lost: &View, name: &str) -> Result<Option<LostChange>, StorageError> {
    for (token, _) in auth::sessions(restored, name)? {
        if !lost.has(&SESSION, &token)? && auth::session(restored, &token, state_time(lost))?.is_some() {
            let end = Command::SessionEnd(SessionEnd { user: name.to_owned(), token: None });
            return Ok(Some(LostChange::revocation(format!("sessions of user {name}"), end)));
        }
    }
    Ok(None)
}

fn of_roles(restored: &View, lost: &View) -> Result<Vec<LostChange>, StorageError> {
    let mut found = Vec::new();
    for (name, role) in auth::roles(restored)? {
        let has = auth::permissions(lost, role)?;
        let mut kept = Vec::new();
        let mut gone = Vec::new();
        for permission in auth::permissions(restored, role)? {
            let list = if has.contains(&permission) { &mut kept } else { &mut gone };
            list.push(permission.as_str().to_owned());
        }
        if !gone.is_empty() {
            let object = format!("{} of role {name}", gone.join(", "));
            let change = RoleChange { name, is_staff: role.is_staff(), permissions: Some(kept) };
            found.push(LostChange::revocation(object, Command::RoleChange(Box::new(change))));
        }
    }
    Ok(found)
}

fn access_revocation(registrar: &Registrar, what: &str, access: AccessChange) -> LostChange {
    let handle = &registrar.handle;
    let update = RegistrarUpdate { handle: handle.clone(), access, ..RegistrarUpdate::default() };
    let repeat = Command::RegistrarUpdate(Box::new(update));
    LostChange::revocation(format!("{what} of registrar {handle}"), repeat)
}

fn of_connections(
    restored: &View,
    lost: &View,
    old: &Registrar,
    new: &Registrar,
) -> Result<Vec<LostChange>, StorageError> {
    if old.is_loopback_only(restored)? {
        // Its first certificate or network would let somebody in. So the networks that limited its tokens are only listed.
        return Ok(Vec::from_iter(of_networks(old, new).map(|change| LostChange { repeat: None, ..change })));
    }
    if new.is_loopback_only(lost)? {
        let mut found = of_certificates(old, new);
        if old.certificates.is_empty() && !old.allow_from.is_empty() {
            found.push(closure(old));
        }
        return Ok(found);
    }

    // Without a list, it accepts every certificate.
    let mut found = if new.certificates.is_empty() { Vec::new() } else { of_certificates(old, new) };
    found.extend(of_networks(old, new));
    Ok(found)
}

/// Takes all networks away.
fn closure(old: &Registrar) -> LostChange {
    let mut access = AccessChange { disallow_from: old.allow_from.clone(), ..AccessChange::default() };
    // Only the choice of anywhere can be revoked without a replacement.
    if old.allow_from != ANYWHERE {
        access.allow_from.push(IpNet::from(NO_ADDRESS));
    }
    access_revocation(old, "login with the password alone", access)
}

fn of_certificates(old: &Registrar, new: &Registrar) -> Vec<LostChange> {
    let mut found = Vec::new();
    let keeps_one = old.certificates.iter().any(|it| is_among(it, &new.certificates));
    for gone in old.certificates.iter().filter(|it| !is_among(it, &new.certificates)) {
        let mut what = describe(gone);
        let mut access =
            AccessChange { withdraw_certificate: Some(gone.fingerprint), ..AccessChange::default() };
        if !keeps_one {
            what.push_str(" (none is left)");
            access.add_certificate = Some(NO_CERTIFICATE);
        }
        found.push(access_revocation(old, &what, access));
    }

    for kept in &new.certificates {
        let access = AccessChange { add_certificate: Some(*kept), ..AccessChange::default() };
        if old.certificates.is_empty() {
            // The restored state lets this certificate in already, like any other.
            found.push(access_revocation(old, &format!("login without {}", describe(kept)), access));
            continue;
        }
        let Some(until) = kept.until else { continue };
        let ends_later = |it: &AcceptedCertificate| {
            it.fingerprint == kept.fingerprint && it.until.is_none_or(|was| until < was)
        };
        if old.certificates.iter().any(ends_later) {
            found.push(access_revocation(old, &format!("{} after {until}", describe(kept)), access));
        }
    }
    found
}

/// Leaves the addresses that both states let in.
fn of_networks(old: &Registrar, new: &Registrar) -> Option<LostChange> {
    if new.allow_from.is_empty() || new.allow_from == ANYWHERE {
        return None;
    }
    if old.allow_from.is_empty() {
        let access = AccessChange { allow_from: new.allow_from.clone(), ..AccessChange::default() };
        return Some(access_revocation(old, "login from anywhere", access));
    }

    // Two networks are either apart, or one contains the other.
    let is_within = |network: &IpNet, all: &[IpNet]| all.iter().any(|outer| outer.contains(network));
    let mut gone = old.allow_from.clone();
    gone.retain(|network| !is_within(network, &new.allow_from));
    if gone.is_empty() {
        return None;
    }
    let mut narrower = new.allow_from.clone();
    narrower.retain(|network| is_within(network, &gone));

    let networks: Vec<String> = gone.iter().map(ToString::to_string).collect();
    let mut what = format!("login from {}", networks.join(", "));
    if narrower.is_empty() && gone.len() == old.allow_from.len() {
        what.push_str(" (none is left)");
        narrower.push(IpNet::from(NO_ADDRESS));
    }
    let access = AccessChange { disallow_from: gone, allow_from: narrower, ..AccessChange::default() };
    Some(access_revocation(old, &what, access))
}

fn of_suspension(old: &Registrar, new: &Registrar) -> Option<LostChange> {
    let note = new.suspended.as_ref()?.note.clone();
    let handle = old.handle.clone();
    let suspension =
        |object: String, repeat: Command| LostChange::repeatable(LostKind::Suspension, object, repeat);
    if !old.is_frozen() && new.is_frozen() {
        let object = format!("freeze of registrar {handle}");
        Some(suspension(object, Command::RegistrarFreeze(RegistrarFreeze { handle, note })))
    } else if old.suspended.is_none() {
        let object = format!("registrar {handle}");
        Some(suspension(object, Command::RegistrarSuspend(RegistrarSuspend { handle, note })))
    } else {
        None
    }
}

fn is_among(certificate: &AcceptedCertificate, all: &[AcceptedCertificate]) -> bool {
    all.iter().any(|other| other.fingerprint == certificate.fingerprint)
}

fn describe(certificate: &AcceptedCertificate) -> String {
    format!("certificate {}…", HEXUPPER.encode(&certificate.fingerprint[..8]))
}
