//! The actions on a domain. Each is one command. Pages show a button only while the command would be accepted.

use super::{path, show, unicode};
use crate::{
    components::{Button, Field, FieldKind, Form, Page},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    preview::{self, Dialog},
    request_context::RequestContext,
};
use operations::{
    ApiError, CancelTransfer, ContactLink, DecideTransfer, DeleteDomain, DsRecord, Mutation, Prepared,
    RenewDomain, RestoreDomain, Secret, SetAuthInfo, UpdateDomain,
};
use registry::{
    ContactId, DomainName,
    contact::{self, ContactRole},
    domain::{CLIENT_LOCK, Domain, REGISTRY_LOCK},
    host,
    types::{ds_and_dnskey::Ds, epp_status::Status},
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
pub(super) async fn buttons(ctx: &RequestContext, name: &DomainName, domain: &Domain) -> Vec<Button> {
    let mut buttons = crate::pages::pending_creates::buttons(ctx, name, domain);
    for (action, word, icon) in ACTIONS {
        if !is_possible(ctx, action, name, domain).await {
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

/// Whether the simplest request of this kind would be accepted.
async fn is_possible(ctx: &RequestContext, action: DomainAction, name: &DomainName, domain: &Domain) -> bool {
    let action = match action {
        // what is set already is not offered again
        DomainAction::Hold if domain.statuses.has(hold_status(ctx)) => return false,
        DomainAction::Lock if domain.statuses.has(lock_statuses(ctx)[0]) => return false,
        // an update without a change would be refused
        DomainAction::Update => DomainAction::SetAuthInfo,
        other => other,
    };
    match prepare(ctx, action, name, domain).await {
        Ok(Ok(prepared)) => preview::would_succeed(ctx, prepared).await,
        _ => false,
    }
}

fn hold_status(ctx: &RequestContext) -> Status {
    if ctx.is_staff() { Status::ServerHold } else { Status::ClientHold }
}

fn lock_statuses(ctx: &RequestContext) -> [Status; 3] {
    if ctx.is_staff() { REGISTRY_LOCK } else { CLIENT_LOCK }
}

/// Fills the request for an action from the form, and prepares it.
pub(super) async fn prepare(
    ctx: &RequestContext,
    action: DomainAction,
    name: &DomainName,
    domain: &Domain,
) -> Result<Result<Prepared, ApiError>, PageError> {
    let (context, form) = (ctx.operation_context()?, &ctx.form);
    let unchanged =
        UpdateDomain { name: name.to_string(), reason: form.get("reason").into(), ..UpdateDomain::default() };
    let words =
        |statuses: &[Status]| statuses.iter().map(|status| status.as_str().to_owned()).collect::<Vec<_>>();
    let (text, reason) = (name.to_string(), unchanged.reason.clone());
    let update = match action {
        DomainAction::Hold => UpdateDomain { add: words(&[hold_status(ctx)]), ..unchanged },
        DomainAction::Release => UpdateDomain { remove: words(&[hold_status(ctx)]), ..unchanged },
        DomainAction::Lock => UpdateDomain { add: words(&lock_statuses(ctx)), ..unchanged },
        DomainAction::Unlock => UpdateDomain { remove: words(&lock_statuses(ctx)), ..unchanged },
        DomainAction::Update => with_form_changes(ctx, unchanged, name, domain)?,
        DomainAction::Renew => {
            let years = Some(form.get("years").parse().unwrap_or(1));
            let from = form.non_empty("from").unwrap_or_else(|| domain.expiry.date());
            return Ok(Ok(RenewDomain { name: text, years, free: false, reason }.prepare_from(from)));
        }
        DomainAction::Restore => {
            let report: String = form.get("report").chars().take(REPORT_MAX / 4).collect();
            return Ok(
                RestoreDomain { name: text, free: false, reason }.prepare_with_report(&context, &report)
            );
        }
        DomainAction::Approve | DomainAction::Reject => {
            let approve = action == DomainAction::Approve;
            return Ok(DecideTransfer { name: text, approve, reason }.prepare(&context).await);
        }
        DomainAction::Cancel => return Ok(CancelTransfer { name: text, reason }.prepare(&context).await),
        DomainAction::Delete => return Ok(DeleteDomain { name: text, reason }.prepare(&context).await),
        DomainAction::SetAuthInfo => {
            let authinfo = form.non_empty("code").map(Secret::new);
            return Ok(SetAuthInfo { name: text, authinfo, reason }.prepare(&context).await);
        }
    };
    Ok(update.prepare(&context).await)
}

/// The parts of a domain that the form can change.
struct EditableFields {
    name_servers: Vec<String>,
    registrant: String,
    contacts: Vec<(ContactRole, String)>,
    ds: Vec<String>,
}

pub(super) const ROLES: [(ContactRole, &str); 3] =
    [(ContactRole::Admin, "admin"), (ContactRole::Tech, "tech"), (ContactRole::Billing, "billing")];

fn editable_fields(ctx: &RequestContext, domain: &Domain) -> Result<EditableFields, PageError> {
    let hosts = domain.hosts.iter().map(|id| Ok(host::load_linked(&ctx.view, *id)?.name.to_string()));
    let own = domain.attributes.iter().map(|host| {
        let addresses = host.addresses.iter().map(|address| format!(" {address}"));
        Ok(addresses.fold(host.name.to_string(), |text, address| text + &address))
    });
    let handle = |id: ContactId| Ok::<_, PageError>(contact::handle_of(&ctx.view, id)?);
    let contacts = domain.contacts.iter().map(|(role, id)| Ok((*role, handle(*id)?)));
    Ok(EditableFields {
        name_servers: hosts.chain(own).collect::<Result<_, PageError>>()?,
        registrant: domain.registrant.map(handle).transpose()?.unwrap_or_default(),
        contacts: contacts.collect::<Result<_, PageError>>()?,
        ds: domain.ds.iter().map(Ds::to_string).collect(),
    })
}

/// The name servers of a form, as requests have them. Without host objects, each line is a name and its addresses.
pub(super) fn parse_name_servers(lines: &[String], are_objects: bool) -> Vec<String> {
    let words = |line: &String| -> Vec<String> {
        line.split_whitespace().map(|word| word.trim_end_matches('.').to_owned()).collect()
    };
    match are_objects {
        true => lines.iter().flat_map(words).collect(),
        false => lines.iter().map(|line| words(line).join(",")).collect(),
    }
}

/// Names the first DS record or glue address in the form that can't be parsed.
pub(super) fn find_syntax_error(ctx: &RequestContext, are_objects: bool) -> Option<String> {
    if let Some(line) = ctx.form.lines("ds").into_iter().find(|line| line.parse::<Ds>().is_err()) {
        return Some(ctx.t_args("ds-unreadable", &[("text", line.into())]));
    }
    let lines = if are_objects { Vec::new() } else { ctx.form.lines("servers") };
    let mut addresses = lines.iter().flat_map(|line| line.split_whitespace().skip(1));
    let unreadable = addresses.find(|word| word.parse::<IpAddr>().is_err())?;
    Some(ctx.t_args("glue-unreadable", &[("text", unreadable.into())]))
}

/// Adds the differences between the domain and the form to `update`.
fn with_form_changes(
    ctx: &RequestContext,
    mut update: UpdateDomain,
    name: &DomainName,
    domain: &Domain,
) -> Result<UpdateDomain, PageError> {
    let (old, are_objects) = (editable_fields(ctx, domain)?, uses_host_objects(ctx, name)?);
    let without = |all: &[String], others: &[String]| -> Vec<String> {
        let is_new = |line: &&String| !others.iter().any(|other| other.eq_ignore_ascii_case(line));
        all.iter().filter(is_new).cloned().collect()
    };
    let new = ctx.form.lines("servers");
    update.add_name_servers = parse_name_servers(&without(&new, &old.name_servers), are_objects);
    update.remove_name_servers = parse_name_servers(&without(&old.name_servers, &new), are_objects);
    for (role, word) in ROLES {
        let had: Vec<String> =
            old.contacts.iter().filter(|(is, _)| *is == role).map(|(_, h)| h.clone()).collect();
        let (has, link) = (ctx.form.words(word), |handle| ContactLink { role: role.into(), handle });
        update.add_contacts.extend(without(&has, &had).into_iter().map(link));
        update.remove_contacts.extend(without(&had, &has).into_iter().map(link));
    }
    let registrant = ctx.form.get("owner").to_owned();
    update.registrant = (!registrant.eq_ignore_ascii_case(&old.registrant)).then_some(registrant);
    let records =
        |lines: Vec<String>| -> Vec<DsRecord> { lines.iter().filter_map(|line| line.parse().ok()).collect() };
    let ds = ctx.form.lines("ds");
    (update.add_ds, update.remove_ds) = (records(without(&ds, &old.ds)), records(without(&old.ds, &ds)));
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
            let character = |byte: &u8| char::from(ALPHABET[usize::from(*byte) % ALPHABET.len()]);
            let code: String = bytes[..AUTHINFO_LEN].iter().map(character).collect();
            vec![Field::new("code", ctx.t("transfer-code"), input("code", code)).hint(ctx.t("new-code-hint"))]
        }
        DomainAction::Update => {
            let old = editable_fields(ctx, domain)?;
            let servers =
                Field::new("servers", ctx.t("name-servers"), input("servers", old.name_servers.join("\n")));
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
    if !is_possible(&ctx, action.0, &found.name, &found.domain).await {
        return Err(PageError::Forbidden);
    }
    Ok(page(&ctx, action, &found.name, &found.domain)?.into())
}

pub async fn submit(ctx: RequestContext) -> PageResult {
    let (show::VisibleDomain { name, domain, .. }, (action, word)) =
        (show::find(&ctx)?, action_in_path(&ctx)?);
    let form = page(&ctx, (action, word), &name, &domain)?;
    if let Some(error) = find_syntax_error(&ctx, uses_host_objects(&ctx, &name)?) {
        return Ok(PageResponse::form_error(form, error));
    }
    let title = ctx.t_args(&format!("act-{word}-title"), &[("name", unicode(&name).into())]);
    let to = path(name.as_str());
    let dialog = Dialog::new(title, ctx.t(&format!("act-{word}-button")), &to)
        .back(format!("{to}/{word}"))
        .destructive(action.is_destructive());
    preview::show(&ctx, prepare(&ctx, action, &name, &domain).await?, dialog, Some(form)).await
}
