//! Every page of the panel, with the permission that it needs. A route without one does not compile. The registry checks
//! permissions again when a change is carried out.

use crate::{
    ask::Ask,
    batch, door,
    pages::{
        access, account, approvals, cluster, contacts, desk, disclosure, domains, drafts, drills, epp,
        holder, holder_log, hosts, invoices, journal, me, messages, overview, people, policy, prices,
        profile, registrars, request_api, requesters, reserved, roles, search, transfers, verification,
        zones,
    },
    plan,
    problem::Problem,
    reply::Answer,
    site::Later,
};
use registry::person::Permission::{self, *};
use std::{future::Future, sync::LazyLock};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Method {
    Get,
    Post,
}

/// Who may open a page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Needs {
    /// A page for people without an account. No session is looked at, and its path is secret: it may be a link from a mail.
    Public,
    Nothing,
    /// Nothing in the browser: a program shows its own token, and gets JSON.
    Token,
    LogIn,
    /// All of the registry's people.
    Registry,
    May(Permission),
    /// One of these permissions.
    Either(Permission, Permission),
    /// The same, for the registry's people only.
    Staff(Permission),
    /// The same, for registrars' people only.
    Portal(Permission),
}

impl From<Permission> for Needs {
    fn from(permission: Permission) -> Needs {
        Needs::May(permission)
    }
}

impl Needs {
    /// # Errors
    /// Nobody is logged in, or the role does not allow it.
    pub fn met(self, ask: &Ask) -> Result<(), Problem> {
        let (permission, place) = match self {
            Needs::Nothing | Needs::Public | Needs::Token => return Ok(()),
            Needs::LogIn => return ask.who().map(|_| ()),
            Needs::Registry => {
                ask.who()?;
                return if ask.is_staff() { Ok(()) } else { Err(Problem::Forbidden) };
            }
            Needs::May(permission) => (permission, true),
            Needs::Either(one, other) => (if ask.may(one) { one } else { other }, true),
            Needs::Staff(permission) => (permission, ask.is_staff()),
            Needs::Portal(permission) => (permission, ask.registrar().is_some()),
        };
        ask.who()?;
        if ask.may(permission) && place { Ok(()) } else { Err(Problem::Forbidden) }
    }
}

type Handler = Box<dyn Fn(Ask) -> Later<'static, Answer> + Send + Sync>;

pub struct Route {
    pub method: Method,
    pub path: &'static str,
    pub needs: Needs,
    pub handler: Handler,
}

fn route<F>(method: Method, path: &'static str, needs: impl Into<Needs>, handler: fn(Ask) -> F) -> Route
where
    F: Future<Output = Answer> + Send + 'static,
{
    Route { method, path, needs: needs.into(), handler: Box::new(move |ask| Box::pin(handler(ask))) }
}

fn get<F>(path: &'static str, needs: impl Into<Needs>, handler: fn(Ask) -> F) -> Route
where
    F: Future<Output = Answer> + Send + 'static,
{
    route(Method::Get, path, needs, handler)
}

fn post<F>(path: &'static str, needs: impl Into<Needs>, handler: fn(Ask) -> F) -> Route
where
    F: Future<Output = Answer> + Send + 'static,
{
    route(Method::Post, path, needs, handler)
}

static ROUTES: LazyLock<Vec<Route>> = LazyLock::new(routes);

pub fn all() -> &'static [Route] {
    &ROUTES
}

/// Whether the reader may open a page. Menus and pages link to no others.
pub fn may_see(ask: &Ask, path: &str) -> bool {
    let route = all().iter().find(|route| route.path == path && route.method == Method::Get);
    route.is_some_and(|route| route.needs.met(ask).is_ok())
}

#[rustfmt::skip]
fn routes() -> Vec<Route> {
    use Needs::{Either, LogIn, Nothing, Portal, Public, Registry, Staff, Token};
    vec![
        get("/verify/{link}", Public, holder::show),
        post("/verify/{link}", Public, holder::answer),
        get("/login", Nothing, door::name),
        post("/login", Nothing, door::enter),
        post("/logout", LogIn, door::leave),
        post("/prove", LogIn, door::prove),
        get("/me", LogIn, me::show),
        post("/me/sessions", LogIn, me::end_session),
        post("/me/secrets", LogIn, me::secrets),
        // every change goes through here, after the person has read its plan
        post("/apply", LogIn, plan::apply),
        post("/apply-all", LogIn, batch::apply),

        get("/", LogIn, overview::show),
        get("/search", LogIn, search::find),

        get("/domains", DomainRead, domains::list),
        get("/domains/new", Portal(DomainWrite), domains::new),
        post("/domains/new", Portal(DomainWrite), domains::register),
        get("/domains/{name}", DomainRead, domains::show),
        get("/domains/{name}/history", DomainRead, domains::history),
        get("/domains/{name}/{act}", DomainRead, domains::form),
        post("/domains/{name}/{act}", DomainRead, domains::act),
        get("/bulk", Either(DomainWrite, DomainHold), domains::many),
        post("/bulk", Either(DomainWrite, DomainHold), domains::act_on_many),
        get("/transfers", DomainRead, transfers::list),
        post("/transfers", Portal(DomainWrite), transfers::request),

        get("/contacts", ContactRead, contacts::list),
        get("/contacts/new", Portal(ContactWrite), contacts::new),
        post("/contacts/new", Portal(ContactWrite), contacts::create),
        get("/contacts/{handle}", ContactRead, contacts::show),
        get("/contacts/{handle}/update", ContactWrite, contacts::edit),
        post("/contacts/{handle}/update", ContactWrite, contacts::update),
        post("/contacts/{handle}/look", Staff(ContactReveal), contacts::look),
        post("/contacts/{handle}/delete", ContactWrite, contacts::delete),
        get("/verification", VerificationRead, verification::list),
        post("/contacts/{handle}/judge", Staff(VerificationJudge), verification::judge),
        post("/contacts/{handle}/case", Staff(VerificationRead), verification::decide),
        post("/domains/{name}/verification", Staff(VerificationJudge), verification::open),

        get("/hosts", DomainRead, hosts::list),
        get("/hosts/new", Portal(DomainWrite), hosts::new),
        post("/hosts/new", Portal(DomainWrite), hosts::create),
        get("/hosts/{name}", DomainRead, hosts::show),
        get("/hosts/{name}/update", DomainWrite, hosts::edit),
        post("/hosts/{name}/update", DomainWrite, hosts::update),
        post("/hosts/{name}/delete", DomainWrite, hosts::delete),

        get("/messages", Portal(DomainRead), messages::show),
        post("/messages", Portal(DomainWrite), messages::acknowledge),
        get("/epp", EppRead, epp::list),
        get("/access", Portal(RegistrarRead), access::show),
        post("/access", Portal(RegistrarAccess), access::change),
        post("/access/password", Portal(RegistrarAccess), access::password),

        get("/account", Portal(AccountRead), account::show),
        get("/invoices", AccountRead, invoices::list),
        get("/invoices/{id}", AccountRead, invoices::show),
        get("/prices", RulesRead, prices::list),

        get("/registrars", Staff(RegistrarRead), registrars::list),
        get("/registrars/new", Staff(RegistrarManage), registrars::new),
        post("/registrars/new", Staff(RegistrarManage), registrars::create),
        get("/registrars/{handle}", RegistrarRead, registrars::show),
        get("/registrars/{handle}/account", Staff(AccountRead), account::of_registrar),
        post("/registrars/{handle}/account", Staff(AccountCredit), account::change),
        get("/registrars/{handle}/update", Staff(RegistrarManage), profile::edit),
        post("/registrars/{handle}/update", Staff(RegistrarManage), profile::update),
        post("/registrars/{handle}/billing", Staff(RegistrarManage), profile::billing),
        post("/registrars/{handle}/password", Staff(RegistrarAccess), profile::change_password),
        post("/registrars/{handle}/suspend", Staff(RegistrarManage), registrars::suspend),
        post("/registrars/{handle}/resume", Staff(RegistrarManage), registrars::resume),
        post("/registrars/{handle}/trust", Staff(RegistrarManage), registrars::accept_proofs),
        post("/registrars/{handle}/decline", Staff(RegistrarManage), registrars::decline_proofs),
        post("/registrars/{handle}/tolerant", Staff(RegistrarManage), registrars::tolerant),
        post("/registrars/{handle}/strict", Staff(RegistrarManage), registrars::strict),
        post("/registrars/{handle}/distrust", Staff(VerificationHold), registrars::distrust),

        get("/zones", RulesRead, zones::list),
        get("/zones/{zone}", RulesRead, zones::show),
        get("/zones/{zone}/rules", Staff(RulesDraft), drafts::rules),
        post("/zones/{zone}/rules", Staff(RulesDraft), drafts::save_rules),
        get("/zones/{zone}/prices", Staff(RulesDraft), drafts::prices),
        post("/zones/{zone}/prices", Staff(RulesDraft), drafts::save_prices),
        get("/zones/{zone}/promotion", Staff(RulesDraft), drafts::promotion),
        post("/zones/{zone}/promotion", Staff(RulesDraft), drafts::add_promotion),
        get("/zones/{zone}/phase", Staff(RulesDraft), drafts::phase),
        post("/zones/{zone}/phase", Staff(RulesDraft), drafts::add_phase),
        get("/drafts", Staff(RulesRead), drafts::list),
        get("/drafts/{id}", Staff(RulesRead), drafts::show),
        post("/drafts/{id}", Staff(RulesDraft), drafts::discard),
        get("/reserved", Staff(RulesRead), reserved::list),
        post("/reserved", Staff(RulesDraft), reserved::change),

        get("/cluster", ClusterRead, cluster::show),
        get("/cluster/leader", ClusterOperate, cluster::leader),
        post("/cluster/leader", ClusterOperate, cluster::move_leader),
        get("/cluster/drill", ClusterDrill, drills::plan),
        post("/cluster/drill", ClusterDrill, drills::start),
        get("/journal", AuditRead, journal::list),
        get("/approvals", Registry, approvals::list),
        get("/approvals/{id}", Registry, approvals::show),
        post("/approvals/{id}", Registry, approvals::decide),
        get("/disclosure", Staff(DisclosureRead), desk::list),
        post("/disclosure", Token, request_api::take),
        get("/disclosure/new", Public, disclosure::new),
        post("/disclosure/new", Public, disclosure::ask),
        get("/disclosure/r/{link}", Public, disclosure::status),
        post("/disclosure/r/{link}", Public, disclosure::act),
        get("/disclosure/{id}", Staff(DisclosureRead), desk::show),
        post("/disclosure/{id}/look", Staff(DisclosurePropose), desk::look),
        post("/disclosure/{id}/propose", Staff(DisclosurePropose), desk::propose),
        post("/disclosure/{id}/approve", Staff(DisclosureApprove), desk::approve),
        get("/requesters", Staff(DisclosureRead), requesters::list),
        get("/requesters/new", Staff(DisclosureApprove), requesters::new),
        post("/requesters/new", Staff(DisclosureApprove), requesters::open),
        get("/requesters/{id}/change", Staff(DisclosureApprove), requesters::edit),
        post("/requesters/{id}/change", Staff(DisclosureApprove), requesters::change),
        get("/holder/{link}", Public, holder_log::show),
        post("/holder/{link}", Public, holder_log::answer),
        get("/policy/{zone}", Public, policy::show),
        get("/people", PersonRead, people::list),
        get("/people/new", PersonManage, people::new),
        post("/people/new", PersonManage, people::add),
        get("/people/{name}", PersonRead, people::show),
        post("/people/{name}/role", PersonManage, people::role_change),
        post("/people/{name}/secrets", PersonManage, people::secrets),
        post("/people/{name}/remove", PersonManage, people::remove),
        get("/roles", Staff(PersonRead), roles::list),
        get("/roles/new", Staff(PersonManage), roles::new),
        post("/roles/new", Staff(PersonManage), roles::add),
        get("/roles/{name}", Staff(PersonRead), roles::show),
        post("/roles/{name}", Staff(PersonManage), roles::change),
    ]
}
