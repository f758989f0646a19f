//! The actions on a domain. Each is one command. Pages show a button only while the command would be accepted.

use super::{path, show, unicode};
use crate::{
    components::{Button, Field, FieldKind, Form, Page},
    error::PageError,
    preview::{self, Proposal},
    request::RequestContext,
    response::{PageResponse, PageResult},
};
use registry::{
    Command, DomainName, contact,
    contact::ContactRole,
    crypto::seal::SealContext,
    domain::{
        Domain, DomainAddRem, DomainDelete, DomainRenew, DomainRestore, DomainTransfer, DomainUpdate,
        NameServers, Period, PeriodUnit, RestoreOp, SecDns, SecDnsUpdate, TransferOp,
    },
    host,
    types::{
        authinfo::{AuthInfoStrength, AuthProof, NewAuthInfo},
        dnssec,
        dnssec::Ds,
    },
};
use std::net::IpAddr;

/// The length of a generated authinfo, and its characters, which are easy to tell apart. It passes the strictest
/// policy even if it happens to have a pattern, or only one case.
const AUTHINFO_LEN: usize = 28;
const ALPHABET: &[u8] = b"abcdefghjkmnpqrstuvwxyzABCDEFGHJKLMNPQRSTUVWXYZ23456789";
/// The longest report of a restore, in bytes.
const REPORT_MAX: usize = 16 * 1024;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum DomainAction {
    Restore,
    Approve,
    Reject,
    Cancel,
    Renew,
    Update,
    SetAuthInfo,
    Hold,
    Release,
    Lock,
    Unlock,
    Delete,
}

/// Each action with its name in paths and text ids, and its icon. The first possible one gets the primary button.
pub(super) const ACTIONS: [(DomainAction, &str, &str); 12] = [
    (DomainAction::Restore, "restore", "undo"),
    (DomainAction::Approve, "approve", "checks"),
    (DomainAction::Reject, "reject", "flag"),
    (DomainAction::Cancel, "cancel", "undo"),
    (DomainAction::Renew, "renew", "clock"),
    (DomainAction::Update, "update", "gear"),
    (DomainAction::SetAuthInfo, "code", "key"),
    (DomainAction::Hold, "hold", "flag"),
    (DomainAction::Release, "release", "flag"),
    (DomainAction::Lock, "lock", "lock"),
    (DomainAction::Unlock, "unlock", "lock"),
    (DomainAction::Delete, "delete", "flag"),
];

impl DomainAction {
    pub(super) fn is_destructive(self) -> bool {
        matches!(self, DomainAction::Delete | DomainAction::Hold | DomainAction::Reject)
    }
}

/// The buttons of a domain's page.
pub(super) fn buttons(ctx: &RequestContext, name: &DomainName, domain: &Domain) -> Vec<Button> {
    let mut buttons = Vec::new();
    for (action, word, icon) in ACTIONS {
        let Ok(command) = probe_command(ctx, action, name, domain) else { continue };
        if !preview::would_succeed(ctx, &command) {
            continue;
        }
        let button =
            Button::new(format!("{}/{word}", path(name.as_str())), ctx.t(&format!("act-{word}"))).icon(icon);
        buttons.push(match buttons.is_empty() {
            true => button.primary(),
            false if action == DomainAction::Delete => button.destructive(),
            false => button,
        });
    }
    buttons
}

/// The simplest command of this kind, to find out whether it is possible.
fn probe_command(
    ctx: &RequestContext,
    action: DomainAction,
    name: &DomainName,
    domain: &Domain,
) -> Result<Command, PageError> {
    let has = |part: &DomainAddRem| {
        let status = part.statuses.first().and_then(|word| registry::types::status::Status::parse(word));
        status.is_some_and(|status| domain.statuses.has(status))
    };
    match action {
        // what is set already is not offered again
        DomainAction::Hold if has(&hold_statuses(ctx)) => Err(PageError::NotFound),
        DomainAction::Lock if has(&lock_statuses(ctx)) => Err(PageError::NotFound),
        DomainAction::Update | DomainAction::SetAuthInfo => {
            let unset = NewAuthInfo { strength: AuthInfoStrength::Empty, stored: None };
            Ok(Command::DomainUpdate(Box::new(DomainUpdate {
                name: name.to_string(),
                authinfo: Some(unset),
                ..DomainUpdate::default()
            })))
        }
        _ => build_command(ctx, action, name, domain),
    }
}

fn statuses_for_user(ctx: &RequestContext, of_clients: &[&str], of_the_registry: &[&str]) -> DomainAddRem {
    let words = if ctx.is_staff() { of_the_registry } else { of_clients };
    DomainAddRem {
        statuses: words.iter().map(|word| (*word).to_owned()).collect(),
        ..DomainAddRem::default()
    }
}

fn hold_statuses(ctx: &RequestContext) -> DomainAddRem {
    statuses_for_user(ctx, &["clientHold"], &["serverHold"])
}

fn lock_statuses(ctx: &RequestContext) -> DomainAddRem {
    const CLIENT: [&str; 3] =
        ["clientDeleteProhibited", "clientTransferProhibited", "clientUpdateProhibited"];
    const SERVER: [&str; 3] =
        ["serverDeleteProhibited", "serverTransferProhibited", "serverUpdateProhibited"];
    statuses_for_user(ctx, &CLIENT, &SERVER)
}

/// The command for an action, with the form's values.
pub(super) fn build_command(
    ctx: &RequestContext,
    action: DomainAction,
    name: &DomainName,
    domain: &Domain,
) -> Result<Command, PageError> {
    let of = |add: DomainAddRem, rem: DomainAddRem| {
        Command::DomainUpdate(Box::new(DomainUpdate {
            name: name.to_string(),
            add,
            rem,
            ..DomainUpdate::default()
        }))
    };
    let transfer = |op| {
        let proof = AuthProof::Missing;
        Command::DomainTransfer(DomainTransfer { name: name.to_string(), op, period: None, proof })
    };
    Ok(match action {
        DomainAction::Renew => {
            let from = ctx.form.non_empty("from").unwrap_or_else(|| domain.expiry.date());
            let number = ctx.form.get("years").parse().unwrap_or(1);
            let period = Some(Period { number, unit: PeriodUnit::Year });
            Command::DomainRenew(DomainRenew { name: name.to_string(), from, period })
        }
        DomainAction::Delete => Command::DomainDelete(DomainDelete { name: name.to_string(), cltrid: None }),
        DomainAction::Restore => {
            let report = Some(seal_report(ctx, name)?);
            let op = RestoreOp::Report;
            Command::DomainRestore(DomainRestore { name: name.to_string(), op, report, change: None })
        }
        DomainAction::Approve => transfer(TransferOp::Approve),
        DomainAction::Reject => transfer(TransferOp::Reject),
        DomainAction::Cancel => transfer(TransferOp::Cancel),
        DomainAction::Hold => of(hold_statuses(ctx), DomainAddRem::default()),
        DomainAction::Release => of(DomainAddRem::default(), hold_statuses(ctx)),
        DomainAction::Lock => of(lock_statuses(ctx), DomainAddRem::default()),
        DomainAction::Unlock => of(DomainAddRem::default(), lock_statuses(ctx)),
        DomainAction::SetAuthInfo => {
            let level = registry::engine::feature_level::current(&ctx.view)?;
            let made = NewAuthInfo::new(
                &ctx.panel.services.keys,
                level,
                ctx.panel.random_bytes(),
                ctx.form.get("code"),
            );
            let authinfo = Some(made.map_err(|error| PageError::Internal(error.to_string()))?);
            Command::DomainUpdate(Box::new(DomainUpdate {
                name: name.to_string(),
                authinfo,
                ..DomainUpdate::default()
            }))
        }
        DomainAction::Update => Command::DomainUpdate(Box::new(update_from_form(ctx, name, domain)?)),
    })
}

/// Seals the report, because it may contain personal data.
fn seal_report(ctx: &RequestContext, name: &DomainName) -> Result<registry::crypto::seal::Sealed, PageError> {
    let repository = ctx.panel.repository(&ctx.view)?;
    let context = SealContext { repository: &repository, kind: "restore_report", handle: name.as_str() };
    let text: String = ctx.form.get("report").chars().take(REPORT_MAX / 4).collect();
    ctx.panel
        .services
        .keys
        .seal(&context, ctx.panel.random_bytes(), text.as_bytes())
        .map_err(|error| PageError::Internal(error.to_string()))
}

/// The parts of a domain that the form can change.
struct EditableFields {
    parse_name_servers: Vec<String>,
    registrant: String,
    contacts: Vec<(ContactRole, String)>,
    ds: Vec<String>,
}

const ROLES: [(ContactRole, &str); 3] =
    [(ContactRole::Admin, "admin"), (ContactRole::Tech, "tech"), (ContactRole::Billing, "billing")];

fn format_ds(ds: &Ds) -> String {
    format!("{} {} {} {}", ds.key_tag, ds.algorithm, ds.digest_type, dnssec::hex(&ds.digest))
}

fn parse_ds(text: &str) -> Option<Ds> {
    let mut parts = text.split_whitespace();
    let (tag, algorithm, kind) = (parts.next()?, parts.next()?, parts.next()?);
    let digits: String = parts.collect();
    let byte = |at: usize| u8::from_str_radix(digits.get(at..at + 2)?, 16).ok();
    let digest: Option<Vec<u8>> = (0..digits.len()).step_by(2).map(byte).collect();
    Some(Ds {
        key_tag: tag.parse().ok()?,
        algorithm: algorithm.parse().ok()?,
        digest_type: kind.parse().ok()?,
        digest: digest.filter(|digest| !digest.is_empty())?.into(),
    })
}

fn editable_fields(ctx: &RequestContext, domain: &Domain) -> Result<EditableFields, PageError> {
    let hosts = domain.hosts.iter().map(|id| Ok(host::load_linked(&ctx.view, *id)?.name.to_string()));
    let own = domain.attributes.iter().map(|host| {
        let addresses = host.addresses.iter().map(|address| format!(" {address}"));
        Ok(addresses.fold(host.name.to_string(), |text, address| text + &address))
    });
    let handle = |id: u64| Ok::<_, PageError>(contact::handle_of(&ctx.view, id)?);
    let contacts = domain.contacts.iter().map(|(role, id)| Ok((*role, handle(*id)?)));
    Ok(EditableFields {
        parse_name_servers: hosts.chain(own).collect::<Result<_, PageError>>()?,
        registrant: domain.registrant.map(handle).transpose()?.unwrap_or_default(),
        contacts: contacts.collect::<Result<_, PageError>>()?,
        ds: domain.ds.iter().map(format_ds).collect(),
    })
}

/// Reads name servers, one on each line. Without host objects, the addresses follow the name.
pub(super) fn parse_name_servers(lines: &[String], are_objects: bool) -> NameServers {
    if are_objects {
        let names = lines.iter().flat_map(|line| line.split_whitespace());
        return NameServers::Objects(names.map(|name| name.trim_end_matches('.').to_owned()).collect());
    }
    let server = |line: &String| {
        let mut words = line.split_whitespace();
        let name = words.next().unwrap_or_default().trim_end_matches('.').to_owned();
        (name, words.filter_map(|address| address.parse().ok()).collect())
    };
    NameServers::Attributes(lines.iter().map(server).collect())
}

/// Names the first DS record or glue address in the form that can't be parsed.
pub(super) fn find_syntax_error(ctx: &RequestContext, are_objects: bool) -> Option<String> {
    if let Some(line) = ctx.form.lines("ds").into_iter().find(|line| parse_ds(line).is_none()) {
        return Some(ctx.t_args("ds-unreadable", &[("text", line.into())]));
    }
    let lines = if are_objects { Vec::new() } else { ctx.form.lines("servers") };
    let mut addresses = lines.iter().flat_map(|line| line.split_whitespace().skip(1));
    let unreadable = addresses.find(|word| word.parse::<IpAddr>().is_err())?;
    Some(ctx.t_args("glue-unreadable", &[("text", unreadable.into())]))
}

/// The differences between the domain and the form.
fn update_from_form(
    ctx: &RequestContext,
    name: &DomainName,
    domain: &Domain,
) -> Result<DomainUpdate, PageError> {
    let old = editable_fields(ctx, domain)?;
    let are_objects = domain.attributes.is_empty() && uses_host_objects(ctx, name)?;
    let without = |all: &[String], others: &[String]| -> Vec<String> {
        let is_new = |line: &&String| !others.iter().any(|other| other.eq_ignore_ascii_case(line));
        all.iter().filter(is_new).cloned().collect()
    };
    let mut update = DomainUpdate { name: name.to_string(), ..DomainUpdate::default() };
    let new = ctx.form.lines("servers");
    update.add.hosts = parse_name_servers(&without(&new, &old.parse_name_servers), are_objects);
    update.rem.hosts = parse_name_servers(&without(&old.parse_name_servers, &new), are_objects);
    for (role, word) in ROLES {
        let had: Vec<String> =
            old.contacts.iter().filter(|(is, _)| *is == role).map(|(_, h)| h.clone()).collect();
        let has = ctx.form.words(word);
        update.add.contacts.extend(without(&has, &had).into_iter().map(|handle| (role, handle)));
        update.rem.contacts.extend(without(&had, &has).into_iter().map(|handle| (role, handle)));
    }
    let registrant = ctx.form.get("owner").to_owned();
    update.registrant = (!registrant.eq_ignore_ascii_case(&old.registrant)).then_some(registrant);
    let ds = ctx.form.lines("ds");
    let part = |lines: Vec<String>| SecDns {
        ds: lines.iter().filter_map(|line| parse_ds(line)).collect(),
        ..SecDns::default()
    };
    let (add, rem) = (part(without(&ds, &old.ds)), part(without(&old.ds, &ds)));
    if !(add.ds.is_empty() && rem.ds.is_empty()) {
        update.secdns = Some(SecDnsUpdate { add, rem, ..SecDnsUpdate::default() });
    }
    Ok(update)
}

pub(super) fn uses_host_objects(ctx: &RequestContext, name: &DomainName) -> Result<bool, PageError> {
    let registry::tld::NameLocation::Registrable { tld, .. } = registry::tld::locate(&ctx.view, name)? else {
        return Err(PageError::NotFound);
    };
    Ok(tld.policy.hosts == registry::tld::HostModel::Objects)
}

fn form_fields(ctx: &RequestContext, action: DomainAction, domain: &Domain) -> Result<Vec<Field>, PageError> {
    let input = |name: &str, default: String| {
        if ctx.form.has(name) { ctx.form.get(name).to_owned() } else { default }
    };
    let mut fields = match action {
        DomainAction::Renew => {
            let years =
                (1..=10).map(|n: i64| (n.to_string(), ctx.t_args("years", &[("n", n.into())]))).collect();
            let until = ctx.t_args("renew-hint", &[("date", ctx.texts.date(domain.expiry).into())]);
            vec![
                Field::new("years", ctx.t("renew-for"), input("years", "1".into()))
                    .kind(FieldKind::Select(years))
                    .hint(until),
                Field::hidden("from", input("from", domain.expiry.date())),
            ]
        }
        DomainAction::Restore => {
            let report = Field::new("report", ctx.t("restore-report"), input("report", String::new()));
            vec![report.kind(FieldKind::TextArea(4)).hint(ctx.t("restore-report-hint")).required()]
        }
        DomainAction::SetAuthInfo => {
            let bytes: [u8; 32] = ctx.panel.random_bytes();
            let letter = |byte: &u8| char::from(ALPHABET[usize::from(*byte) % ALPHABET.len()]);
            let code: String = bytes[..AUTHINFO_LEN].iter().map(letter).collect();
            vec![Field::new("code", ctx.t("transfer-code"), input("code", code)).hint(ctx.t("new-code-hint"))]
        }
        DomainAction::Update => {
            let old = editable_fields(ctx, domain)?;
            let servers = Field::new(
                "servers",
                ctx.t("name-servers"),
                input("servers", old.parse_name_servers.join("\n")),
            );
            let mut fields = vec![servers.kind(FieldKind::TextArea(3)).hint(ctx.t("name-servers-hint"))];
            if !old.registrant.is_empty() || !old.contacts.is_empty() {
                fields.push(Field::new("owner", ctx.t("owner"), input("owner", old.registrant.clone())));
                for (role, word) in ROLES {
                    let handles: Vec<String> = old
                        .contacts
                        .iter()
                        .filter(|(is, _)| *is == role)
                        .map(|(_, handle)| handle.clone())
                        .collect();
                    fields.push(Field::new(
                        word,
                        ctx.t(&format!("contact-{word}")),
                        input(word, handles.join(" ")),
                    ));
                }
            }
            let ds = Field::new("ds", ctx.t("ds-records"), input("ds", old.ds.join("\n")));
            fields.push(ds.kind(FieldKind::TextArea(2)).hint(ctx.t("ds-records-hint")));
            fields
        }
        _ => Vec::new(),
    };
    if ctx.is_staff() {
        let reason = Field::new("reason", ctx.t("reason"), ctx.form.get("reason"));
        fields.push(reason.hint(ctx.t("reason-hint")).required());
    }
    Ok(fields)
}

fn action_in_path(ctx: &RequestContext) -> Result<(DomainAction, &'static str), PageError> {
    let found = ACTIONS.into_iter().find(|(_, word, _)| *word == ctx.path.get("act"));
    found.map(|(action, word, _)| (action, word)).ok_or(PageError::NotFound)
}

fn page(
    ctx: &RequestContext,
    (action, word): (DomainAction, &str),
    name: &DomainName,
    domain: &Domain,
) -> Result<Page, PageError> {
    let title = ctx.t_args(&format!("act-{word}-title"), &[("name", unicode(name).into())]);
    let to = path(name.as_str());
    let form = Form {
        action: format!("{to}/{word}"),
        fields: form_fields(ctx, action, domain)?,
        button: ctx.t("see-the-plan"),
        hint: ctx.t("nothing-changes-yet"),
        back: Some(Button::new(to.clone(), ctx.t("back"))),
        ..Form::default()
    };
    Ok(Page::new("domains", title.clone())
        .breadcrumb("/domains", ctx.t("menu-domains"))
        .breadcrumb(to, unicode(name))
        .subtitle(ctx.t(&format!("act-{word}-text")))
        .block(preview::form_card(form)))
}

pub async fn form(ctx: RequestContext) -> PageResult {
    let (found, action) = (show::find(&ctx)?, action_in_path(&ctx)?);
    if !preview::would_succeed(&ctx, &probe_command(&ctx, action.0, &found.name, &found.domain)?) {
        return Err(PageError::Forbidden);
    }
    Ok(page(&ctx, action, &found.name, &found.domain)?.into())
}

pub async fn submit(ctx: RequestContext) -> PageResult {
    let (show::VisibleDomain { name, domain, .. }, (action, word)) =
        (show::find(&ctx)?, action_in_path(&ctx)?);
    let to = path(name.as_str());
    let proposal = Proposal {
        verb: build_command(&ctx, action, &name, &domain)?,
        reason: ctx.form.get("reason").into(),
        title: ctx.t_args(&format!("act-{word}-title"), &[("name", unicode(&name).into())]),
        button: ctx.t(&format!("act-{word}-button")),
        stops: action.is_destructive(),
        back: format!("{to}/{word}"),
        done: to,
    };
    let form_page = page(&ctx, (action, word), &name, &domain)?;
    if let Some(error) =
        find_syntax_error(&ctx, domain.attributes.is_empty() && uses_host_objects(&ctx, &name)?)
    {
        return Ok(PageResponse::form_error(form_page, error));
    }
    preview::show_or_form(&ctx, proposal, |refusal| {
        let mut page = form_page;
        page.blocks.insert(0, preview::refusal_alert(&ctx, refusal).into());
        page
    })
    .await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ds_records_round_trip() {
        let text = "12345 13 2 0a0b0c";
        let ds = parse_ds("12345 13 2 0A0B 0C").unwrap();
        assert_eq!(format_ds(&ds).to_lowercase(), text);
        for bad in ["", "1 2 3", "1 2 3 0", "1 2 3 zz", "x 2 3 00", "1 2 3 é"] {
            assert!(parse_ds(bad).is_none(), "{bad}");
        }
    }
}
