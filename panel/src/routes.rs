//! Every page of the panel, with the permission that it needs. A route without one does not compile. The registry checks
//! permissions again when a command is executed.

use crate::{
    auth::{demo_login_link, login, user_link},
    components::Page,
    page_error::PageError,
    page_response::PageResult,
    pages::{
        audit::journal,
        auth::{approvals, known_credentials, my_account, my_credentials, roles, users},
        billing::{self, account_statement, prices, promotions},
        bulk, cases,
        cluster::{self, drills},
        contact, developers,
        disclosure::{self, requester_accounts},
        domain::{self, pending_creates, transfers},
        help, host, launch, notices, poll, privacy,
        registrar::{self, epp_log},
        registry_lock,
        reports::{self, activity},
        search,
        tld::{self, policy_drafts, reserved_names},
        verification::{self, email_confirmation},
        zone::{self, delegations},
    },
    request_context::RequestContext,
    review::{bulk_preview, confirmation},
};
use operations::shared_services::BoxFuture;
use registry::auth::Permission::{self, *};
use serde::{Deserialize, Serialize};
use std::{future::Future, sync::LazyLock};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Method {
    Get,
    Post,
}

/// Who may open a page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RouteAccess {
    /// A page for visitors without an account. No session is looked up, and the path is secret: it may be a mailed link.
    Public,
    Anyone,
    /// For API clients, which send their own bearer token and get JSON.
    Token,
    LoggedIn,
    /// Every staff member who may read approvals, which an account for bounces or monitoring may not.
    AnyStaff,
    Requires(Permission),
    /// One of these permissions.
    Either(Permission, Permission),
    /// This permission, for staff only.
    Staff(Permission),
    /// This permission, for registrars' users only.
    Portal(Permission),
}

impl From<Permission> for RouteAccess {
    fn from(permission: Permission) -> RouteAccess {
        RouteAccess::Requires(permission)
    }
}

impl RouteAccess {
    /// # Errors
    /// Nobody is logged in, or the role does not allow it.
    pub fn check(self, ctx: &RequestContext) -> Result<(), PageError> {
        let (permission, is_audience) = match self {
            RouteAccess::Anyone | RouteAccess::Public | RouteAccess::Token => return Ok(()),
            RouteAccess::LoggedIn => return ctx.current_user().map(|_| ()),
            RouteAccess::AnyStaff => {
                let permissions = &ctx.current_user()?.permissions;
                let can_read = permissions.iter().copied().any(operations::auth::can_read_approvals);
                return if ctx.is_staff() && can_read { Ok(()) } else { Err(PageError::Forbidden) };
            }
            RouteAccess::Requires(permission) => (permission, true),
            RouteAccess::Either(one, other) => (if ctx.has_permission(one) { one } else { other }, true),
            RouteAccess::Staff(permission) => (permission, ctx.is_staff()),
            RouteAccess::Portal(permission) => (permission, ctx.registrar().is_some()),
        };
        ctx.current_user()?;
        if ctx.has_permission(permission) && is_audience { Ok(()) } else { Err(PageError::Forbidden) }
    }
}

type Handler = Box<dyn Fn(RequestContext) -> BoxFuture<'static, PageResult> + Send + Sync>;

pub struct Route {
    pub method: Method,
    pub path: &'static str,
    pub access: RouteAccess,
    pub handler: Handler,
    /// The page that shows what this page's form has done, if the path doesn't tell.
    pub result_page: Option<&'static str>,
}

impl Route {
    fn result_at(self, path: &'static str) -> Route {
        Route { result_page: Some(path), ..self }
    }
}

fn route<F>(
    method: Method,
    path: &'static str,
    access: impl Into<RouteAccess>,
    handler: fn(RequestContext) -> F,
) -> Route
where
    F: Future<Output = PageResult> + Send + 'static,
{
    let handler: Handler = Box::new(move |ctx| Box::pin(handler(ctx)));
    Route { method, path, access: access.into(), handler, result_page: None }
}

fn get<F>(path: &'static str, access: impl Into<RouteAccess>, handler: fn(RequestContext) -> F) -> Route
where
    F: Future<Output = PageResult> + Send + 'static,
{
    route(Method::Get, path, access, handler)
}

/// A GET route that only shows a page.
fn page(
    path: &'static str,
    access: impl Into<RouteAccess>,
    build: fn(&RequestContext) -> Result<Page, PageError>,
) -> Route {
    let handler: Handler = Box::new(move |ctx| Box::pin(async move { Ok(build(&ctx)?.into()) }));
    Route { method: Method::Get, path, access: access.into(), handler, result_page: None }
}

fn post<F>(path: &'static str, access: impl Into<RouteAccess>, handler: fn(RequestContext) -> F) -> Route
where
    F: Future<Output = PageResult> + Send + 'static,
{
    route(Method::Post, path, access, handler)
}

static ROUTES: LazyLock<Vec<Route>> = LazyLock::new(routes);

pub fn all() -> &'static [Route] {
    &ROUTES
}

/// Whether the user may open a page. Menus and pages link to no others.
pub fn can_open(ctx: &RequestContext, path: &str) -> bool {
    let route = all().iter().find(|route| route.path == path && route.method == Method::Get);
    route.is_some_and(|route| route.access.check(ctx).is_ok())
}

#[rustfmt::skip]
fn routes() -> Vec<Route> {
    use RouteAccess::{Either, LoggedIn, Anyone, Portal, Public, AnyStaff, Staff, Token};
    vec![
        get("/verify/{link}", Public, email_confirmation::show),
        post("/verify/{link}", Public, email_confirmation::submit),
        get("/login", Anyone, login::show),
        post("/login", Anyone, login::login),
        get("/login/link", Public, demo_login_link::open),
        page("/login/forgot", Public, user_link::forgot_password),
        post("/login/forgot", Public, user_link::request_reset),
        get("/user/{link}", Public, user_link::show),
        post("/user/{link}", Public, user_link::submit),
        post("/logout", LoggedIn, login::logout),
        post("/prove", LoggedIn, login::step_up),
        page("/me", LoggedIn, my_account::show),
        post("/me/sessions", LoggedIn, my_account::end_all_sessions),
        post("/me/language", LoggedIn, my_account::change_language),
        post("/me/daily-mail", LoggedIn, my_account::set_daily_mail),
        page("/me/password", LoggedIn, my_credentials::password_page),
        post("/me/secrets", LoggedIn, my_credentials::change_password),
        page("/me/email", LoggedIn, my_credentials::email_page),
        post("/me/email", LoggedIn, my_credentials::change_email),
        get("/me/authenticator", LoggedIn, my_credentials::show_authenticator),
        post("/me/authenticator", LoggedIn, my_credentials::replace_authenticator),
        page("/me/recovery-codes", LoggedIn, my_credentials::recovery_codes_page),
        post("/me/recovery-codes", LoggedIn, my_credentials::replace_recovery_codes),
        page("/me/passkeys", LoggedIn, my_credentials::passkey_page),
        post("/me/passkeys", LoggedIn, my_credentials::add_passkey),
        get("/me/passkeys/remove", LoggedIn, my_credentials::confirm_passkey_removal),
        post("/me/passkeys/remove", LoggedIn, my_credentials::remove_passkey),
        // a reviewed change goes through here, after the user has seen its preview
        post("/apply", LoggedIn, confirmation::apply),
        post("/apply-all", LoggedIn, bulk_preview::apply),
        post("/back", LoggedIn, crate::forms::typed_input::back),

        get("/", LoggedIn, crate::inbox::page::show),
        get("/waiting", AnyStaff, crate::inbox::page::waiting),
        get("/activity", DomainRead, activity::show),
        get("/search", LoggedIn, search::show),
        get("/help", LoggedIn, help::show),
        get("/help/", LoggedIn, help::show),
        get("/help/{*path}", LoggedIn, help::show),

        get("/domains", DomainRead, domain::list),
        get("/domains/new", DomainWrite, domain::new),
        post("/domains/new", DomainWrite, domain::register),
        get("/domains/{name}", DomainRead, domain::show),
        get("/domains/{name}/history", DomainRead, domain::history),
        get("/domains/{name}/{act}", DomainRead, domain::form),
        post("/domains/{name}/{act}", DomainRead, domain::submit),
        post("/domains/{name}/exempt", Staff(AccountCredit), domain::expiry_exemption::submit),
        get("/dependents", DomainRead, domain::dependents::list),
        get("/exemptions", DomainRead, domain::expiry_exemption::list),
        page("/domains/{name}/move", Staff(DomainWrite), domain::move_to_registrar::page),
        post("/domains/{name}/move", Staff(DomainWrite), domain::move_to_registrar::submit),
        get("/bulk", Either(DomainWrite, DomainHold), domain::bulk_form),
        post("/bulk", Either(DomainWrite, DomainHold), domain::bulk_submit),
        page("/bulk/transfer", Portal(DomainWrite), bulk::transfers::page),
        post("/bulk/transfer", Portal(DomainWrite), bulk::transfers::submit),
        get("/bulk/portfolio", DomainWrite, bulk::portfolio::form),
        post("/bulk/portfolio", DomainWrite, bulk::portfolio::submit),
        get("/bulk-actions", DomainRead, bulk::list),
        get("/bulk-actions/{id}", DomainRead, bulk::result::show),
        get("/bulk-actions/{id}/cancel", DomainWrite, bulk::result::cancel),
        get("/undo", DomainWrite, bulk::undo::form),
        post("/undo", DomainWrite, bulk::undo::submit),
        get("/sandbox", RegistrarRead, crate::pages::sandbox::show),
        post("/sandbox", Portal(DomainWrite), crate::pages::sandbox::submit),
        get("/applications", DomainRead, launch::list),
        page("/applications/auction", Staff(DomainWrite), launch::auction::page),
        post("/applications/auction", Staff(DomainWrite), launch::auction::upload),
        page("/applications/{id}", DomainRead, launch::show::page),
        post("/applications/{id}/allocate", Staff(DomainWrite), launch::show::allocate),
        post("/applications/{id}/reject", Staff(DomainWrite), launch::show::reject),
        post("/applications/{id}/withdraw", Portal(DomainWrite), launch::show::withdraw),
        get("/pending-creates", DomainRead, pending_creates::list),
        page("/pending-creates/{name}/{act}", Staff(DomainWrite), pending_creates::page),
        post("/pending-creates/{name}/{act}", Staff(DomainWrite), pending_creates::submit),
        post("/pending-creates/{name}/{act}/applicant", Staff(ContactReveal), pending_creates::reveal_applicant),
        get("/transfers", DomainRead, transfers::list),
        post("/transfers", Portal(DomainWrite), transfers::request),

        get("/contacts", ContactRead, contact::list),
        page("/contacts/new", ContactWrite, contact::new_page),
        post("/contacts/new", ContactWrite, contact::create),
        get("/contacts/{handle}", ContactRead, contact::show),
        page("/contacts/{handle}/update", ContactWrite, contact::edit_page),
        post("/contacts/{handle}/update", ContactWrite, contact::update),
        post("/contacts/{handle}/open", Staff(ContactReveal), contact::staff_edit::open),
        post("/contacts/{handle}/look", Staff(ContactReveal), contact::reveal),
        get("/contacts/{handle}/history", ContactRead, crate::pages::audit::history::of_contact),
        post("/contacts/{handle}/history", Staff(ContactReveal), crate::pages::audit::history::reveal),
        post("/contacts/{handle}/delete", ContactWrite, contact::delete),
        get("/contacts/{handle}/approve", Portal(ContactWrite), crate::pages::contact::transfers::approve),
        get("/contacts/{handle}/reject", Portal(ContactWrite), crate::pages::contact::transfers::reject),
        page("/abuse", Public, cases::report_form::page),
        post("/abuse", Public, cases::report_form::create),
        get("/cases", DomainRead, cases::list::list),
        page("/cases/new", Staff(DomainHold), cases::forms::new_page),
        post("/cases/new", Staff(DomainHold), cases::forms::open),
        get("/cases/statistics", Staff(DomainRead), cases::statistics::show),
        get("/cases/statistics.csv", Staff(DomainRead), cases::statistics::csv),
        get("/cases/{id}", DomainRead, cases::show::show),
        post("/cases/{id}/comment", Either(DomainHold, DomainWrite), cases::show::comment),
        post("/cases/{id}/choose", Staff(DomainHold), cases::forms::choose),
        get("/cases/{id}/act", Staff(DomainHold), cases::forms::choose),
        post("/cases/{id}/act", Staff(DomainHold), cases::forms::act),
        page("/cases/close", Staff(DomainHold), cases::bulk::close_page),
        post("/cases/close", Staff(DomainHold), cases::bulk::close),
        page("/cases/merge", Staff(DomainHold), cases::bulk::merge_page),
        post("/cases/merge", Staff(DomainHold), cases::bulk::merge),
        page("/cases/{id}/files", Staff(DomainHold), cases::attachments::upload_page),
        post("/cases/{id}/files", Staff(DomainHold), cases::attachments::upload),
        page("/cases/{id}/files/{file}/erase", Staff(DomainHold), cases::attachments::erase_page),
        post("/cases/{id}/files/{file}/erase", Staff(DomainHold), cases::attachments::erase),
        get("/cases/{id}/files/{file}", Staff(DomainHold), cases::attachments::download),
        get("/locks", DomainRead, registry_lock::list),
        get("/domains/{name}/registry-lock", DomainRead, registry_lock::show),
        post("/domains/{name}/registry-lock", DomainWrite, registry_lock::act),
        get("/lock/{name}/{link}", Public, registry_lock::confirmation::show),
        post("/lock/{name}/{link}", Public, registry_lock::confirmation::submit),
        get("/verification", VerificationRead, verification::cases::list),
        post("/contacts/{handle}/judge", Staff(VerificationJudge), verification::cases::review),
        post("/contacts/{handle}/case", Staff(VerificationRead), verification::cases::decide),
        post("/domains/{name}/verification", Staff(VerificationJudge), verification::cases::open_case),

        get("/hosts", DomainRead, host::list),
        page("/hosts/new", DomainWrite, host::new_page),
        post("/hosts/new", DomainWrite, host::create),
        get("/hosts/{name}", DomainRead, host::show),
        get("/hosts/{name}/history", DomainRead, crate::pages::audit::history::of_host),
        page("/hosts/{name}/update", DomainWrite, host::edit_page),
        post("/hosts/{name}/update", DomainWrite, host::update),
        post("/hosts/{name}/delete", DomainWrite, host::delete),

        get("/notices", LoggedIn, notices::list),
        page("/notices/new", Staff(RegistrarManage), notices::notice_form::page),
        post("/notices/new", Staff(RegistrarManage), notices::notice_form::send),
        page("/maintenance/new", Staff(ClusterOperate), notices::maintenance_form::new)
            .result_at("/notices"),
        post("/maintenance/new", Staff(ClusterOperate), notices::maintenance_form::schedule),
        page("/maintenance/{id}/edit", Staff(ClusterOperate), notices::maintenance_form::edit),
        post("/maintenance/{id}/edit", Staff(ClusterOperate), notices::maintenance_form::update),
        get("/maintenance/{id}/cancel", Staff(ClusterOperate), notices::maintenance_form::cancel),
        get("/messages", Portal(DomainRead), poll::messages::show),
        post("/messages", Portal(DomainWrite), poll::messages::acknowledge),
        get("/epp", EppRead, epp_log::list),
        get("/developers", Portal(RegistrarAccess), developers::show),
        page("/api-tokens", Portal(RegistrarAccess), developers::tokens::list),
        page("/webhooks", Portal(RegistrarAccess), developers::webhooks::list),
        page("/developers/tokens", Portal(RegistrarAccess), developers::tokens::create_page)
            .result_at("/api-tokens"),
        post("/developers/tokens", Portal(RegistrarAccess), developers::tokens::create),
        page("/developers/tokens/{id}", Portal(RegistrarAccess), developers::tokens::revoke_page),
        post("/developers/tokens/{id}", Portal(RegistrarAccess), developers::tokens::revoke),
        page("/developers/webhooks", Portal(RegistrarAccess), developers::webhooks::create_page)
            .result_at("/webhooks"),
        post("/developers/webhooks", Portal(RegistrarAccess), developers::webhooks::create),
        page("/developers/webhooks/{id}", Portal(RegistrarAccess), developers::webhooks::page),
        post("/developers/webhooks/{id}", Portal(RegistrarAccess), developers::webhooks::act),
        page("/developers/webhooks/{id}/{event}", Portal(RegistrarAccess), developers::deliveries::page),
        post("/developers/webhooks/{id}/{event}", Portal(RegistrarAccess), developers::deliveries::resend),
        get("/access", Portal(RegistrarRead), registrar::epp_access::show),
        post("/access", Portal(RegistrarAccess), registrar::epp_access::update),
        post("/access/password", Portal(RegistrarAccess), registrar::epp_access::change_password),

        get("/account", Portal(AccountRead), account_statement::show),
        post("/account", Portal(AccountRead), account_statement::start_top_up),
        get("/invoices", AccountRead, crate::pages::billing::invoice_list::list),
        get("/invoices/{id}", AccountRead, billing::invoice::show),
        get("/tax", Staff(AccountRead), billing::tax::show),
        get("/balances", Staff(AccountRead), billing::balances::list),
        get("/charges", Staff(AccountCredit), billing::charges::list),
        get("/charges/refund", Staff(AccountCredit), billing::charges::refund_form),
        post("/charges/refund", Staff(AccountCredit), billing::charges::refund),
        get("/invoices/{id}/remind", Staff(AccountCredit), billing::reminder::review),
page("/invoices/{id}/correct", Staff(AccountCredit), billing::correct_invoice::page),
post("/invoices/{id}/correct", Staff(AccountCredit), billing::correct_invoice::submit),
page("/entries/{id}/reverse", Staff(AccountCredit), billing::reverse_payment::page),
post("/entries/{id}/reverse", Staff(AccountCredit), billing::reverse_payment::submit),
        get("/payments", Staff(AccountRead), billing::payments::list),
        post("/payments/import", Staff(AccountCredit), billing::payments::import),
        page("/payments/{id}", Staff(AccountRead), billing::payments::show),
        post("/payments/{id}", Staff(AccountCredit), billing::payments::assign),
        post("/payments/{id}/accept", Staff(AccountCredit), billing::payments::accept),
        post("/payments/{id}/ignore", Staff(AccountCredit), billing::payments::ignore),
        get("/close-month", Staff(AccountCredit), billing::close_month::show),
        post("/close-month", Staff(AccountCredit), billing::close_month::close),
        get("/seller", Staff(AccountCredit), billing::seller::edit),
        post("/seller", Staff(AccountCredit), billing::seller::update),
        get("/reports", Staff(AccountRead), reports::show),
        get("/reports/{tld}/{month}", Staff(AccountRead), reports::icann::show),
        post("/reports/{tld}/{month}/{act}", Staff(AccountCredit), reports::icann::submit),
        get("/prices", RulesRead, prices::list),

        page("/registrars", Staff(RegistrarRead), registrar::list),
        page("/registrars/new", Staff(RegistrarManage), registrar::onboarding::page),
        post("/registrars/new", Staff(RegistrarManage), registrar::onboarding::create),
        get("/registrars/{handle}", RegistrarRead, registrar::show),
        get("/registrars/{handle}/account", Staff(AccountRead), account_statement::show_for_registrar),
        post("/registrars/{handle}/account", Staff(AccountCredit), account_statement::change),
        page("/registrars/{handle}/close-account", Staff(AccountCredit), billing::close_account::page),
        post("/registrars/{handle}/close-account", Staff(AccountCredit), billing::close_account::submit),
        page("/registrars/{handle}/credit", Staff(AccountCredit), billing::credit::page),
        post("/registrars/{handle}/credit", Staff(AccountCredit), billing::credit::submit),
        page("/registrars/{handle}/update", Staff(RegistrarManage), registrar::edit_forms::edit),
        post("/registrars/{handle}/update", Staff(RegistrarManage), registrar::edit_forms::update),
        page("/registrars/{handle}/billing", Staff(AccountCredit), registrar::edit_forms::edit),
        post("/registrars/{handle}/billing", Staff(AccountCredit), registrar::edit_forms::update_billing),
        get("/registrars/{handle}/access", Staff(RegistrarAccess), registrar::epp_access::show),
        post("/registrars/{handle}/access", Staff(RegistrarAccess), registrar::epp_access::update),
        get("/registrars/{handle}/credentials", Staff(AuditRead), crate::pages::registrar::credentials::show),
        get("/registrars/{handle}/tokens/{id}/revoke", Staff(RegistrarAccess), crate::pages::registrar::credentials::revoke),
        page("/orphaned-tokens", Staff(RegistrarAccess), crate::pages::registrar::credentials::orphaned),
        page("/registrars/{handle}/password", Staff(RegistrarAccess), registrar::edit_forms::edit),
        post("/registrars/{handle}/password", Staff(RegistrarAccess), registrar::edit_forms::change_password),
        post("/registrars/{handle}/suspend", Staff(RegistrarManage), registrar::suspend),
        post("/registrars/{handle}/resume", Staff(RegistrarManage), registrar::resume),
        get("/registrars/{handle}/freeze", Either(RegistrarManage, UserManage), crate::pages::registrar::freeze::review),
        page("/registrars/{handle}/unfreeze", Staff(RegistrarManage), crate::pages::registrar::freeze::unfreeze_page),
        post("/registrars/{handle}/unfreeze", Staff(RegistrarManage), crate::pages::registrar::freeze::unfreeze),
        post("/registrars/{handle}/delete", Staff(RegistrarManage), registrar::delete),
        post("/registrars/{handle}/trust", Staff(RegistrarManage), registrar::accept_attestations),
        post("/registrars/{handle}/decline", Staff(RegistrarManage), registrar::decline_attestations),
        post("/registrars/{handle}/tolerant", Staff(RegistrarManage), registrar::enable_tolerance),
        post("/registrars/{handle}/strict", Staff(RegistrarManage), registrar::disable_tolerance),
        post("/registrars/{handle}/distrust", Staff(VerificationHold), registrar::revoke_attestations),

        get("/zones", RulesRead, tld::list),
        page("/new-tld", Staff(RulesDraft), tld::create_page),
        post("/new-tld", Staff(RulesDraft), tld::create),
        get("/zones/{zone}", RulesRead, tld::show),
        get("/zones/{zone}/policy", RulesRead, tld::show_rules),
        post("/zones/{zone}/pause", Staff(RulesDraft), tld::pause::submit),
        post("/zones/{zone}/delete", Staff(RulesDraft), tld::delete),
        page("/zones/{zone}/rules", Staff(RulesDraft), policy_drafts::policy_form),
        post("/zones/{zone}/rules", Staff(RulesDraft), policy_drafts::save_policy),
        page("/zones/{zone}/prices", Staff(RulesDraft), policy_drafts::price_form),
        post("/zones/{zone}/prices", Staff(RulesDraft), policy_drafts::save_prices),
        page("/zones/{zone}/promotion", Staff(RulesDraft), policy_drafts::promotion_form),
        post("/zones/{zone}/promotion", Staff(RulesDraft), policy_drafts::add_promotion),
        post("/zones/{zone}/open", Staff(RulesDraft), tld::open),
        post("/zones/{zone}/close", Staff(RulesDraft), tld::close),
        page("/zones/{zone}/launch", Staff(RulesDraft), policy_drafts::launch_form),
        post("/zones/{zone}/launch", Staff(RulesDraft), policy_drafts::save_launch),
        page("/zones/{zone}/phase", Staff(RulesDraft), policy_drafts::phase_form),
        post("/zones/{zone}/phase", Staff(RulesDraft), policy_drafts::add_phase),
        get("/drafts", Staff(RulesRead), policy_drafts::list),
        get("/drafts/{id}", Staff(RulesRead), policy_drafts::show),
        post("/drafts/{id}", Staff(RulesDraft), policy_drafts::discard),
        page("/promotions", Staff(RulesRead), promotions::list),
        page("/promotions/end", Staff(RulesDraft), promotions::end_form),
        post("/promotions/end", Staff(RulesDraft), promotions::end),
        page("/reserved", Staff(RulesRead), reserved_names::page),
        post("/reserved", Staff(RulesDraft), reserved_names::change),

        get("/zones/{zone}/withheld", Staff(ClusterOperate), crate::pages::zone::withheld_removals::show),
        post("/zones/{zone}/withheld", Staff(ClusterOperate), crate::pages::zone::withheld_removals::decide),
        get("/dns", Staff(ClusterRead), zone::status::show),
        get("/delegations", DomainRead, delegations::list),
        post("/delegations", DomainRead, delegations::check),
        post("/delegations/scan", ClusterOperate, delegations::start_scan),
        post("/delegations/automation", Portal(RegistrarAccess), delegations::set_automation),
        get("/cluster", ClusterRead, cluster::status::show),
        get("/cluster/leader", ClusterOperate, cluster::status::preview_leader_transfer),
        post("/cluster/leader", ClusterOperate, cluster::status::transfer_leadership),
        get("/cluster/drill", ClusterDrill, drills::show_preview),
        post("/cluster/drill", ClusterDrill, drills::start),
        get("/usage", Staff(ClusterRead), crate::pages::reports::usage::show),
        page("/query-rules/new", Staff(ClusterOperate), crate::pages::reports::query_rules::add_page),
        post("/query-rules/new", Staff(ClusterOperate), crate::pages::reports::query_rules::add),
        page("/query-rules/remove", Staff(ClusterOperate), crate::pages::reports::query_rules::remove_page),
        post("/query-rules/remove", Staff(ClusterOperate), crate::pages::reports::query_rules::remove),
        page("/write-budget", Staff(RulesDraft), registrar::default_budget::page),
        post("/write-budget", Staff(RulesDraft), registrar::default_budget::update),
        page("/public-settings", Staff(RulesDraft), cluster::public_settings::page),
        post("/public-settings", Staff(RulesDraft), cluster::public_settings::update),
        get("/readiness", Staff(ClusterRead), crate::pages::doctor::show),
        get("/readiness/finding", ClusterOperate, crate::pages::doctor::show_finding),
        post("/readiness/finding", ClusterOperate, crate::pages::doctor::decide),
        get("/duties", ClusterRead, crate::pages::duties::list),
        get("/duties/{tld}/{kind}/{period}", ClusterRead, crate::pages::duties::show),
        post("/duties/{tld}/{kind}/{period}", ClusterOperate, crate::pages::duties::resend),
        get("/journal", AuditRead, journal::list),
        post("/alarms/close", Staff(RegistrarManage), crate::pages::audit::mass_changes::close),
        get("/approvals", AnyStaff, approvals::list),
        get("/approvals/{id}", AnyStaff, approvals::show),
        post("/approvals/{id}", AnyStaff, approvals::decide),
        page("/approval-settings", Staff(UserManage), crate::pages::auth::approval_settings::page),
        post("/approval-settings", Staff(UserManage), crate::pages::auth::approval_settings::submit),
        page("/disclosure", Staff(DisclosureRead), disclosure::queue::list),
        post("/disclosure", Token, disclosure::json_api::create),
        page("/disclosure/new", Public, disclosure::request_form::new_page),
        post("/disclosure/new", Public, disclosure::request_form::create),
        get("/disclosure/r/{link}", Public, disclosure::request_form::status),
        post("/disclosure/r/{link}", Public, disclosure::request_form::confirm_or_collect),
        page("/disclosure/enter", Staff(DisclosurePropose), disclosure::letter_form::page),
        post("/disclosure/enter", Staff(DisclosurePropose), disclosure::letter_form::submit),
        page("/disclosure/{id}", Staff(DisclosureRead), disclosure::queue::show),
        post("/disclosure/{id}/look", Staff(DisclosurePropose), disclosure::queue::reveal),
        post("/disclosure/{id}/propose", Staff(DisclosurePropose), disclosure::queue::propose),
        post("/disclosure/{id}/approve", Staff(DisclosureApprove), disclosure::queue::approve),
        page("/requesters", Staff(DisclosureRead), requester_accounts::list),
        page("/requesters/new", Staff(DisclosureApprove), requester_accounts::new_page),
        post("/requesters/new", Staff(DisclosureApprove), requester_accounts::create),
        page("/requesters/{id}/change", Staff(DisclosureApprove), requester_accounts::edit_page),
        post("/requesters/{id}/change", Staff(DisclosureApprove), requester_accounts::change),
        page("/message", Public, crate::pages::privacy::registrant_message::page),
        post("/message", Public, crate::pages::privacy::registrant_message::send),
        page("/registrant", Public, crate::pages::privacy::registrant_page::form_page),
        post("/registrant", Public, crate::pages::privacy::registrant_page::send_link),
        get("/registrant/{link}", Public, crate::pages::privacy::registrant_page::show),
        post("/registrant/{link}", Public, crate::pages::privacy::registrant_page::issue_authinfo),
        get("/holder/{link}", Public, disclosure::registrant_log::show),
        post("/holder/{link}", Public, disclosure::registrant_log::submit_objection),
        get("/policy/{zone}", Public, disclosure::public_policy::show),
        page("/privacy", Staff(ContactReveal), privacy::start_page),
        post("/privacy/request", Staff(ContactReveal), privacy::request),
        post("/privacy/erase", Staff(ContactWrite), privacy::erase),
        post("/privacy/registrant", Staff(ContactReveal), privacy::registrant),
        post("/privacy/retention", Staff(RulesDraft), privacy::set_retention),
        page("/people", UserRead, users::list),
        page("/people/new", UserManage, users::new_page),
        post("/people/new", UserManage, users::add),
        get("/people/{name}", UserRead, users::show),
        post("/people/{name}/role", UserManage, users::change_role),
        post("/people/{name}/secrets", UserManage, users::invite_again),
        get("/people/{name}/invitation", UserManage, users::reveal_invitation),
        post("/people/{name}/email", Staff(UserManage), users::change_email),
        post("/people/{name}/remove-email", UserManage, users::remove_email),
        post("/people/{name}/remove", UserManage, users::remove),
        post("/people/{name}/suspend", UserManage, users::suspend),
        post("/people/{name}/resume", UserManage, users::resume),
        get("/people/{name}/credentials", UserManage, known_credentials::show),
        page("/roles", Staff(UserRead), roles::list),
        page("/roles/new", Staff(UserManage), roles::new_page),
        post("/roles/new", Staff(UserManage), roles::add),
        page("/roles/{name}", Staff(UserRead), roles::page),
        post("/roles/{name}", Staff(UserManage), roles::change),
    ]
}
