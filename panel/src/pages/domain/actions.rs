//! The actions on a domain. Each is one command. Pages show a button only while the command would be accepted.

use super::{
    dnssec_field,
    new_hosts::{self, NameServer},
    path, show, unicode,
};
use crate::{
    components::{Alert, Button, Field, FieldKind, Form, Page, Severity},
    forms::{
        self, Checkbox, Edited, FieldBuilder, FieldType, Optional, OrShow, Parsed, StaffReason, Text, Words,
        form,
    },
    i18n::Texts,
    page_error::PageError,
    page_response::PageResult,
    pages::{self, billing::may_waive_fees, status_switches},
    request_context::{Params, RequestContext},
    review::{
        dry_run::Step,
        preview::{self, Dialog},
    },
    routes::can_open,
};
use operations::{
    ApiError, Mutation,
    domain::{
        CancelTransfer, ContactLink, DecideTransfer, DeleteDomain, RenewDomain, RestoreDomain, SetAuthInfo,
        StatusPreset, UpdateDomain,
    },
    operation::Prepared,
    values::Secret,
};
use registry::{
    ContactId, DomainName, Refusal,
    contact::{
        self,
        ContactRole::{self, Admin, Billing, Tech},
    },
    domain::{CLIENT_LOCK, Domain, DomainStage, REGISTRY_LOCK},
    host::{self, HostCreate},
    registrar,
    restriction::{self, Cause, StaffMeasure},
    tld::{self, Tld},
    types::epp_status::{Status, Statuses},
};

/// The button that leaves the form for that of a new contact.
const NEW_REGISTRANT: &str = "new-registrant";
/// The length of a generated authinfo, and its characters, which are easy to tell apart. It passes the strictest
/// policy even if it happens to have a pattern, or only one case.
const AUTHINFO_LEN: usize = 28;
const ALPHABET: &[u8] = b"abcdefghjkmnpqrstuvwxyzABCDEFGHJKLMNPQRSTUVWXYZ23456789";
/// The longest report of a restore, in characters.
const REPORT_MAX: usize = 4096;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum DomainAction {
    Restore,
    Approve,
    Reject,
    Cancel,
    Renew,
    Update,
    /// Only in bulk: replaces the name servers, or some contacts.
    SetNameServers,
    SetContacts,
    SetAuthInfo,
    Hold,
    Release,
    Lock,
    Unlock,
    Statuses,
    DeleteAtExpiry,
    /// Takes that back.
    Keep,
    Delete,
}

/// Each action with its name in paths and text ids, and its icon.
pub(super) const ACTIONS: [(DomainAction, &str, &str); 15] = [
    (DomainAction::Restore, "restore", "undo"),
    (DomainAction::Approve, "approve", "checks"),
    (DomainAction::Reject, "reject", "x"),
    (DomainAction::Cancel, "cancel", "undo"),
    (DomainAction::Renew, "renew", "renew"),
    (DomainAction::Update, "update", "edit"),
    (DomainAction::SetAuthInfo, "code", "key"),
    (DomainAction::Hold, "hold", "pause"),
    (DomainAction::Release, "release", "check"),
    (DomainAction::Lock, "lock", "lock"),
    (DomainAction::Unlock, "unlock", "lock"),
    (DomainAction::Statuses, "statuses", "checks"),
    (DomainAction::DeleteAtExpiry, "delete-at-expiry", "clock"),
    (DomainAction::Keep, "keep", "undo"),
    (DomainAction::Delete, "delete", "trash"),
];

impl DomainAction {
    pub(super) fn is_destructive(self) -> bool {
        matches!(
            self,
            DomainAction::Delete | DomainAction::DeleteAtExpiry | DomainAction::Hold | DomainAction::Reject
        )
    }
}

/// A period of one to ten years. `None`: it is no number.
pub(super) enum Years {}

impl FieldType for Years {
    type Value = Option<u16>;

    fn widget(field: FieldBuilder<'_>) -> FieldBuilder<'_> {
        let option = |n: i64| (n.to_string(), Texts::current().t_args("years", &[("n", n.into())]));
        field.select((1..=10).map(option))
    }

    fn parse(form: &Params, name: &str) -> Parsed<Option<u16>> {
        Ok(form.get(name).parse().ok())
    }
}

form! {
    struct ActionForm(ctx, action: DomainAction, domain: &Domain) {
        years: Years = "renew-for" => initial(1)
            .hint_text(ctx.t_args("renew-hint", &[("date", ctx.texts.date(domain.expiry).into())]))
            .only_if(action == DomainAction::Renew),
        /// The expiry that the user saw, so that sending the form twice can't renew twice.
        from: Optional => kind(FieldKind::Hidden)
            .initial(domain.expiry.date())
            .only_if(action == DomainAction::Renew),
        report: Text = "restore-report" => rows(4)
            .hint("restore-report-hint")
            .required()
            .only_if(action == DomainAction::Restore),
        overrule: Checkbox = "restore-overrule"
            => only_if(action == DomainAction::Restore && matches!(domain.stage, DomainStage::PendingDelete { .. })),
        code: Optional = "transfer-code" => initial(new_authinfo())
            .hint("transfer-new-code-hint")
            .only_if(action == DomainAction::SetAuthInfo),
        free: Checkbox = "waive-fee"
            => only_if(matches!(action, DomainAction::Renew | DomainAction::Restore) && may_waive_fees(ctx)),
        reason: StaffReason => hint("reason-hint"),
    }
}

form! {
    struct UpdateForm(ctx, old: &EditableFields, has_contacts: bool) {
        servers: Edited = "name-servers" => set_of_lines(3)
            .values(&old.name_servers)
            .hint_text(new_hosts::hint(ctx, "register-servers-hint")),
        owner: Edited => value(&old.registrant).only_if(has_contacts),
        admin: Edited<Words> = "contact-admin" => values(old.handles(Admin)).only_if(has_contacts),
        tech: Edited<Words> = "contact-tech" => values(old.handles(Tech)).only_if(has_contacts),
        billing: Edited<Words> = "contact-billing" => values(old.handles(Billing)).only_if(has_contacts),
    }
}

pub fn new_authinfo() -> String {
    let bytes: [u8; 32] = random::bytes();
    let character = |byte: &u8| char::from(ALPHABET[usize::from(*byte) % ALPHABET.len()]);
    bytes[..AUTHINFO_LEN].iter().map(character).collect()
}

/// The actions that are possible now, each with its button.
pub(super) async fn offered(
    ctx: &RequestContext,
    name: &DomainName,
    domain: &Domain,
) -> Vec<(DomainAction, Button)> {
    let mut all = Vec::new();
    for (action, word, icon) in ACTIONS {
        if is_offered(&check(ctx, action, name, domain).await) {
            let button =
                Button::new(format!("{}/{word}", path(name.as_str())), ctx.t(&format!("act-{word}")));
            all.push((action, button.icon(icon)));
        }
    }
    all
}

/// Tries the simplest request of this kind.
async fn check(
    ctx: &RequestContext,
    action: DomainAction,
    name: &DomainName,
    domain: &Domain,
) -> Result<(), PageError> {
    let is_set = match action {
        DomainAction::DeleteAtExpiry => domain.statuses.has(Status::ClientRenewProhibited),
        DomainAction::Hold => domain.statuses.has(hold_status(ctx)),
        DomainAction::Lock => lock_statuses(ctx).iter().all(|status| domain.statuses.has(*status)),
        _ => false,
    };
    // an update without a change would be refused
    let own_lock =
        if ctx.is_staff() { Status::ServerUpdateProhibited } else { Status::ClientUpdateProhibited };
    let action = match action {
        DomainAction::Update => DomainAction::SetAuthInfo,
        DomainAction::Statuses => {
            let mut update = UpdateDomain { name: name.to_string(), ..UpdateDomain::default() };
            // Staff can set a status that is set already, but can't remove one that a case holds.
            let switched = if domain.statuses.has(own_lock) && !ctx.is_staff() {
                &mut update.remove
            } else {
                &mut update.add
            };
            switched.push(own_lock.as_str().into());
            return preview::check(ctx, &update.prepare(&ctx.operation_context()?).await?.command);
        }
        other => other,
    };
    match preview::check(ctx, &prepare(ctx, action, name, domain).await??.command) {
        // The form can overrule the case.
        Err(PageError::Refused(Refusal::DeletedByCase { .. })) => {}
        checked => checked?,
    }
    if is_set { Err(PageError::Invalid(ctx.t("review-already-set"))) } else { Ok(()) }
}

/// An action keeps its button if it lacks only funds, or if hosts must be deleted first. Its page says so.
fn is_offered(checked: &Result<(), PageError>) -> bool {
    use Refusal::{HasSubordinateHosts, InsufficientFunds, NoAccount, NotForSale};
    matches!(
        checked,
        Ok(())
            | Err(PageError::Refused(
                NoAccount { .. } | InsufficientFunds { .. } | NotForSale { .. } | HasSubordinateHosts { .. }
            ))
    )
}

/// Only a registrar cancels a domain, and only where the status has that meaning.
fn ensure_cancellable(
    ctx: &RequestContext,
    action: DomainAction,
    name: &DomainName,
    domain: &Domain,
) -> Result<(), PageError> {
    let policy = &tld_of(ctx, name)?.policy;
    let is_possible = match action {
        DomainAction::Keep => domain.is_cancelled(policy),
        _ => Domain { statuses: domain.statuses.with(Status::ClientRenewProhibited), ..domain.clone() }
            .is_cancelled(policy),
    };
    if ctx.is_staff() || !is_possible {
        return Err(PageError::Invalid(ctx.t("act-delete-at-expiry-impossible")));
    }
    Ok(())
}

fn hold_status(ctx: &RequestContext) -> Status {
    if ctx.is_staff() { Status::ServerHold } else { Status::ClientHold }
}

fn lock_statuses(ctx: &RequestContext) -> [Status; 3] {
    if ctx.is_staff() { REGISTRY_LOCK } else { CLIENT_LOCK }
}

/// The statuses of a lock that a domain has, or lacks. If there are none it is all, so that the refusal names one.
fn part_of_lock(ctx: &RequestContext, domain: &Domain, is_set: bool) -> Vec<Status> {
    let all = lock_statuses(ctx);
    let part: Vec<_> = all.into_iter().filter(|status| domain.statuses.has(*status) == is_set).collect();
    if part.is_empty() { all.into() } else { part }
}

/// Fills the request for an action from the form, and prepares it.
pub(super) async fn prepare(
    ctx: &RequestContext,
    action: DomainAction,
    name: &DomainName,
    domain: &Domain,
) -> Result<Result<Prepared, ApiError>, PageError> {
    let context = ctx.operation_context()?;
    let ActionForm { years, from, report, overrule, code, free, reason } = ActionForm::parse(ctx)?;
    let text = name.to_string();
    let unchanged = UpdateDomain { name: text.clone(), reason: reason.clone(), ..UpdateDomain::default() };
    let words =
        |statuses: &[Status]| statuses.iter().map(|status| status.as_str().to_owned()).collect::<Vec<_>>();

    if matches!(action, DomainAction::DeleteAtExpiry | DomainAction::Keep) {
        ensure_cancellable(ctx, action, name, domain)?;
    }
    let cancellation = || words(&[Status::ClientRenewProhibited]);
    let hold = Some(StatusPreset::Hold);
    let lock = Some(StatusPreset::Lock);
    let update = match action {
        DomainAction::Hold => UpdateDomain { add: words(&[hold_status(ctx)]), measure: hold, ..unchanged },
        DomainAction::Release => {
            UpdateDomain { remove: words(&[hold_status(ctx)]), measure: hold, ..unchanged }
        }
        // Staff also take the statuses that a case holds, so that these stay when it ends.
        DomainAction::Lock if ctx.is_staff() => {
            UpdateDomain { add: words(&lock_statuses(ctx)), measure: lock, ..unchanged }
        }
        DomainAction::Unlock if ctx.is_staff() => {
            UpdateDomain { remove: words(&lock_statuses(ctx)), measure: lock, ..unchanged }
        }
        DomainAction::DeleteAtExpiry => UpdateDomain { add: cancellation(), ..unchanged },
        DomainAction::Keep => UpdateDomain { remove: cancellation(), ..unchanged },
        DomainAction::Lock => UpdateDomain { add: words(&part_of_lock(ctx, domain, false)), ..unchanged },
        DomainAction::Unlock => UpdateDomain { remove: words(&part_of_lock(ctx, domain, true)), ..unchanged },
        DomainAction::Statuses => {
            let [add, remove] =
                status_switches::changes(ctx, status_switches::OF_DOMAIN, switched_on(ctx, name, domain)?);
            UpdateDomain { add, remove, ..unchanged }
        }
        DomainAction::Update => {
            let old = editable_fields(ctx, domain)?;
            let update = with_contacts(ctx, with_name_servers(ctx, unchanged, name, &old)?, &old)?;
            match dnssec_field::with_changes(ctx, update, domain, tld_of(ctx, name)?.policy.dnssec) {
                Ok(update) => update,
                Err(error) => return Ok(Err(error)),
            }
        }
        DomainAction::SetNameServers => {
            with_name_servers(ctx, unchanged, name, &editable_fields(ctx, domain)?)?
        }
        DomainAction::SetContacts => with_contacts(ctx, unchanged, &editable_fields(ctx, domain)?)?,
        DomainAction::Renew => {
            let years = Some(years.unwrap_or(1));
            let from = from.unwrap_or_else(|| domain.expiry.date());
            return Ok(Ok(RenewDomain { name: text, years, free, reason }.prepare_from(from)));
        }
        DomainAction::Restore => {
            if report.chars().count() > REPORT_MAX {
                let message = ctx.t_args("input-too-long", &[("max", REPORT_MAX.into())]);
                return Ok(Err(ApiError::bad_request("report", message)));
            }
            let overrule_case =
                if overrule { registry::cases::deleting_case(&ctx.view, name, domain.id)? } else { None };
            return Ok(RestoreDomain { name: text, free, overrule_case, reason }
                .prepare_with_report(&context, &report));
        }
        DomainAction::Approve | DomainAction::Reject => {
            let approve = action == DomainAction::Approve;
            return Ok(DecideTransfer { name: text, approve, reason }.prepare(&context).await);
        }
        DomainAction::Cancel => return Ok(CancelTransfer { name: text, reason }.prepare(&context).await),
        DomainAction::Delete => return Ok(DeleteDomain { name: text, reason }.prepare(&context).await),
        DomainAction::SetAuthInfo => {
            let authinfo = code.map(Secret::new);
            return Ok(SetAuthInfo { name: text, authinfo, reason }.prepare(&context).await);
        }
    };

    let hosts = if update.add_name_servers.is_empty() { Vec::new() } else { own_hosts(ctx, name, domain)? };
    Ok(update.prepare(&context).await.map(|mut prepared| {
        prepared.command = prepared.command.with_new_hosts(hosts);
        prepared
    }))
}

/// The form's unknown name servers, if the update creates them itself. [`host_steps`] reports the errors among them.
fn own_hosts(ctx: &RequestContext, name: &DomainName, domain: &Domain) -> Result<Vec<HostCreate>, PageError> {
    if !new_hosts::come_with_domain(ctx) || !uses_host_objects(ctx, name)? {
        return Ok(Vec::new());
    }
    let missing = new_hosts::missing(ctx, &entered_servers(ctx)?)?.unwrap_or_default();
    Ok(new_hosts::for_command(missing, &registrar::handle_of(&ctx.view, domain.sponsor)?))
}

/// The parts of a domain that the form can change.
struct EditableFields {
    name_servers: Vec<String>,
    registrant: String,
    contacts: Vec<(ContactRole, String)>,
}

impl EditableFields {
    fn handles(&self, role: ContactRole) -> Vec<String> {
        self.contacts.iter().filter(|(is, _)| *is == role).map(|(_, handle)| handle.clone()).collect()
    }
}

/// The roles besides the registrant, in the order of the forms' fields.
pub(super) const ROLES: [ContactRole; 3] = [Admin, Tech, Billing];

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
    })
}

/// Names the first name server in the form that can't be parsed.
pub(super) fn find_syntax_error(ctx: &RequestContext) -> Option<String> {
    new_hosts::from_form(ctx).err().map(|problem| problem.message(ctx))
}

fn entered_servers(ctx: &RequestContext) -> Result<Vec<NameServer>, PageError> {
    new_hosts::from_form(ctx).map_err(|problem| PageError::Invalid(problem.message(ctx)))
}

fn without(all: &[String], others: &[String]) -> Vec<String> {
    let is_new = |line: &&String| !others.iter().any(|other| other.eq_ignore_ascii_case(line));
    all.iter().filter(is_new).cloned().collect()
}

fn with_name_servers(
    ctx: &RequestContext,
    update: UpdateDomain,
    name: &DomainName,
    old: &EditableFields,
) -> Result<UpdateDomain, PageError> {
    if UpdateForm::parse(ctx)?.servers.is_none() {
        return Ok(update);
    }
    let are_objects = uses_host_objects(ctx, name)?;
    let to_request = |server: &NameServer| server.to_request(are_objects);
    let new: Vec<String> = entered_servers(ctx)?.iter().map(to_request).collect();
    let old: Vec<String> = old.name_servers.iter().map(|line| line.replace(' ', ",")).collect();
    Ok(UpdateDomain {
        add_name_servers: without(&new, &old),
        remove_name_servers: without(&old, &new),
        ..update
    })
}

fn with_contacts(
    ctx: &RequestContext,
    mut update: UpdateDomain,
    old: &EditableFields,
) -> Result<UpdateDomain, PageError> {
    let UpdateForm { owner, admin, tech, billing, .. } = UpdateForm::parse(ctx)?;
    for (role, edited) in ROLES.into_iter().zip([admin, tech, billing]) {
        let Some(has) = edited else { continue };
        let had = old.handles(role);
        let link = |handle| ContactLink { role: role.into(), handle };
        update.add_contacts.extend(without(&has, &had).into_iter().map(link));
        update.remove_contacts.extend(without(&had, &has).into_iter().map(link));
    }
    update.registrant = owner.filter(|owner| !owner.eq_ignore_ascii_case(&old.registrant));
    Ok(update)
}

/// The steps that create the form's unknown name servers for a domain's sponsor. An error is shown on `form`.
pub(super) async fn host_steps(
    ctx: &RequestContext,
    name: &DomainName,
    form: &Page,
) -> Result<Vec<Step>, PageError> {
    if !uses_host_objects(ctx, name)? {
        return Ok(Vec::new());
    }
    let missing = new_hosts::missing(ctx, &entered_servers(ctx)?)?.or_show(form)?;
    if new_hosts::come_with_domain(ctx) {
        return Ok(Vec::new());
    }
    Ok(Step::all(ctx, new_hosts::create_commands(ctx, missing).await?))
}

pub(super) fn uses_host_objects(ctx: &RequestContext, name: &DomainName) -> Result<bool, PageError> {
    Ok(tld_of(ctx, name)?.policy.hosts == tld::HostModel::Objects)
}

fn tld_of(ctx: &RequestContext, name: &DomainName) -> Result<std::sync::Arc<Tld>, PageError> {
    match tld::locate(&ctx.view, name)? {
        tld::NameLocation::Registrable { tld, .. } => Ok(tld),
        _ => Err(PageError::NotFound),
    }
}

/// The statuses whose switches are on. Staff's switches are a measure of their own, so that a court order can be added
/// to a lock, and outlasts it.
fn switched_on(ctx: &RequestContext, name: &DomainName, domain: &Domain) -> Result<Statuses, PageError> {
    if !ctx.is_staff() {
        return Ok(domain.statuses);
    }
    let causes = restriction::causes(&ctx.view, name, domain, &tld_of(ctx, name)?.policy, ctx.state_time())?;
    let own = causes
        .into_iter()
        .filter(|(_, cause)| matches!(cause, Cause::Staff | Cause::Measure(StaffMeasure::Update)));
    Ok(own.map(|(status, _)| status).fold(Statuses::default(), Statuses::with))
}

/// The fields of an action that edits stored values. Other actions have none.
fn stored_fields(
    ctx: &RequestContext,
    action: DomainAction,
    name: &DomainName,
    domain: &Domain,
) -> Result<Vec<Field>, PageError> {
    match action {
        DomainAction::Update => {}
        DomainAction::Statuses => {
            let field =
                status_switches::field(ctx, status_switches::OF_DOMAIN, switched_on(ctx, name, domain)?);
            return Ok(vec![if ctx.is_staff() {
                field.hint(ctx.t("abuse-own-statuses-hint"))
            } else if tld_of(ctx, name)?.policy.delete_at_expiry {
                field.hint(ctx.t("statuses-delete-at-expiry-hint"))
            } else {
                field
            }]);
        }
        _ => return Ok(Vec::new()),
    }

    let tld = tld_of(ctx, name)?;
    let old = editable_fields(ctx, domain)?;

    // The TLD's data model may have changed since the domain was created.
    let takes_contacts = tld.policy.required_contacts(&ctx.view, domain.sponsor)?.is_some();
    let has_contacts = takes_contacts || !old.registrant.is_empty() || !old.contacts.is_empty();

    let mut fields = UpdateForm::fields(ctx, &old, has_contacts);
    fields.push(dnssec_field::field(ctx, domain, tld.policy.dnssec));
    Ok(fields)
}

fn form_fields(
    ctx: &RequestContext,
    action: DomainAction,
    name: &DomainName,
    domain: &Domain,
) -> Result<Vec<Field>, PageError> {
    let stored = stored_fields(ctx, action, name, domain)?;
    let mut fields = if stored.is_empty() { stored } else { forms::edit::fields(ctx, stored) };
    fields.extend(ActionForm::fields(ctx, action, domain));
    Ok(fields)
}

fn action_in_path(ctx: &RequestContext) -> Result<(DomainAction, &'static str), PageError> {
    let found = ACTIONS.into_iter().find(|(_, word, _)| *word == ctx.path.get("act"));
    found.map(|(action, word, _)| (action, word)).ok_or(PageError::NotFound)
}

async fn page(
    ctx: &RequestContext,
    action: DomainAction,
    word: &str,
    name: &DomainName,
    domain: &Domain,
) -> Result<Page, PageError> {
    let title = ctx.t_args(&format!("act-{word}-title"), &[("name", unicode(name).into())]);
    let to = return_path(ctx, action, name);
    let mut fields = form_fields(ctx, action, name, domain)?;
    if let Some(position) = fields.iter().position(|field| field.name == "owner")
        && can_open(ctx, "/contacts/new")
    {
        let button = Field::new(NEW_REGISTRANT, ctx.t("new-registrant"), "yes").kind(FieldKind::Submit);
        fields.insert(position + 1, button);
    }

    let form = Form::review(ctx, format!("{}/{word}", path(name.as_str())), fields)
        .hint(ctx.t("nothing-changes-yet"))
        .back(ctx, &to);
    let page = Page::new("domains", title)
        .breadcrumb("/domains", ctx.t("menu-domains"))
        .breadcrumb(to, unicode(name))
        .subtitle(ctx.t(&format!("act-{word}-text")))
        .form(form);
    pages::contact::picker::add(ctx, page, Some(domain.sponsor), "picker-no-registrant").await
}

/// The page that follows an action. After a transfer, one of the registrars can't open the domain's page.
fn return_path(ctx: &RequestContext, action: DomainAction, name: &DomainName) -> String {
    let is_transfer = matches!(action, DomainAction::Approve | DomainAction::Reject | DomainAction::Cancel);
    if is_transfer && !ctx.is_staff() { "/transfers".to_owned() } else { path(name.as_str()) }
}

/// The domain of an action. A registrar can cancel its own request for a domain that it can't see yet.
fn find(ctx: &RequestContext, action: DomainAction) -> Result<(DomainName, Domain), PageError> {
    if action == DomainAction::Cancel
        && let Ok(name) = registry::types::idn::parse_name(ctx.path.get("name"))
        && let Some(domain) = registry::domain::find_effective(&ctx.view, &name)?
        && domain.pending_transfer().is_some_and(|transfer| Some(transfer.gaining) == ctx.registrar())
    {
        return Ok((name, domain));
    }
    show::find(ctx).map(|found| (found.name, found.domain))
}

pub async fn form(ctx: RequestContext) -> PageResult {
    if let Some(page) = Box::pin(forms::typed_input::end_detour(&ctx)).await {
        return Ok(page.into());
    }
    let (action, word) = action_in_path(&ctx)?;
    let (name, domain) = find(&ctx, action)?;
    let page = page(&ctx, action, word, &name, &domain).await?;
    let alert = match check(&ctx, action, &name, &domain).await {
        // without fields, the review is the first step
        Ok(()) if form_fields(&ctx, action, &name, &domain)?.is_empty() => return submit(ctx).await,
        Ok(()) => return Ok(page.into()),
        Err(PageError::Refused(refusal)) => preview::refusal_alert(&ctx, &refusal),
        Err(PageError::Invalid(message)) => Alert::new(Severity::Warn, message),
        Err(error) => return Err(error),
    };
    let back = Button::new(return_path(&ctx, action, &name), ctx.t("back"));
    Ok(Page { blocks: vec![alert.into()], subtitle: Vec::new(), buttons: Vec::new(), ..page }
        .button(back)
        .into())
}

pub async fn submit(mut ctx: RequestContext) -> PageResult {
    let (action, word) = action_in_path(&ctx)?;
    let (name, domain) = find(&ctx, action)?;
    if ctx.form.has(NEW_REGISTRANT) {
        let form = Box::pin(page(&ctx, action, word, &name, &domain)).await?;
        return forms::typed_input::begin_detour(&ctx, form, &format!("/contacts/new?domain={name}"));
    }

    let stored = stored_fields(&ctx, action, &name, &domain)?;
    let is_unchanged = !stored.is_empty() && !forms::edit::keep_edits(&mut ctx, &stored)?;
    let form = page(&ctx, action, word, &name, &domain).await?;
    if pages::contact::picker::is_search(&ctx) {
        return Ok(form.into());
    }
    if is_unchanged {
        return forms::edit::unchanged(&ctx, form);
    }
    if let Some(error) = find_syntax_error(&ctx) {
        return Err(form.error_at("servers", error));
    }

    let mut dialog = Dialog::new(
        form.title.clone(),
        ctx.t(&format!("act-{word}-button")),
        return_path(&ctx, action, &name),
    )
    .destructive(action.is_destructive());
    dialog = match form_fields(&ctx, action, &name, &domain)?.is_empty() {
        true => dialog.explain(ctx.t(&format!("act-{word}-text"))),
        false => dialog.back(format!("{}/{word}", path(name.as_str()))),
    };
    if action == DomainAction::Update {
        dialog = dialog.with_steps(host_steps(&ctx, &name, &form).await?, Vec::new());
    } else if let Some(code) = ActionForm::parse(&ctx)?.code.filter(|_| action == DomainAction::SetAuthInfo) {
        dialog = dialog.reveal(ctx.t("transfer-code"), code);
    }
    preview::show(&ctx, prepare(&ctx, action, &name, &domain).await?, dialog, Some(form)).await
}
