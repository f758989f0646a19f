//! How a registrar's systems connect: certificates, of which two are valid at a time, networks, and the password.
//! The registrar's users and staff have the same page.

use super::{
    activity, certificate_option,
    edit_forms::{self, EppPasswordForm},
};
use crate::{
    components::{Block, Card, Field, Form, Inline, Line, Page, Property, Section},
    forms::{self, Edited, Words, field_errors, form},
    inbox::{Due, Inbox, Task, TaskKind},
    layout::object_page::ObjectPage,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages,
    request_context::RequestContext,
    review::preview::{self, Dialog, ReasonForm},
};
use ipnet::IpNet;
use operations::{
    Mutation,
    node_control::EppEndpoint,
    registrar::UpdateRegistrar,
    values::{CertificateError, ClientCertificate},
};
use registry::{
    RegistrarId,
    auth::Permission,
    registrar::{self, ANYWHERE, Registrar},
};
use std::net::IpAddr;

form! {
    struct CertificateForm {
        certificate: Edited = "certificate-pem" => rows(5).hint("certificate-hint").required(),
    }
}

form! {
    struct WithdrawalForm(ctx, registrar: &Registrar) {
        withdraw: Edited = "certificate"
            => value("").select(registrar.certificates.iter().map(certificate_option)),
    }
}

form! {
    struct NetworksForm(ctx, registrar: &Registrar) {
        networks: Words = "allowed-from"
            => set_of_lines(4).values(&registrar.allow_from).hint("allowed-from-hint"),
    }
}

/// The user's own registrar; for staff, the one in the path.
fn own_registrar(ctx: &RequestContext) -> Result<(RegistrarId, Registrar), PageError> {
    match ctx.registrar() {
        Some(id) => Ok((id, registrar::by_id(&ctx.view, id)?.ok_or(PageError::NotFound)?)),
        None => pages::registrar::find(ctx),
    }
}

pub fn path(ctx: &RequestContext, registrar: &Registrar) -> String {
    if ctx.is_staff() {
        format!("{}/access", pages::registrar::path(&registrar.handle))
    } else {
        "/access".to_owned()
    }
}

pub async fn show(ctx: RequestContext) -> PageResult {
    let (id, registrar) = own_registrar(&ctx)?;
    let alert = activity::login_alert(&ctx, id, &registrar.handle).await;
    let load = super::load::card_of_one(&ctx, id).await?;
    Ok(alert.into_iter().fold(page(&ctx, &registrar).await.block(load), Page::alert).into())
}

/// What a client needs for its first login.
async fn connection_card(ctx: &RequestContext, registrar: &Registrar) -> Option<Card> {
    let EppEndpoint { host, port, issuer, authority } = ctx.panel.services.control.epp_endpoint().await?;
    let host = if host.is_empty() { Inline::Text(ctx.t("connect-host-unknown")) } else { Inline::Code(host) };
    let certificate = if registrar.certificates.is_empty() {
        "connect-certificate-optional"
    } else {
        "connect-certificate-required"
    };
    let sessions = ctx.t_args("support-sessions-limit", &[("n", i64::from(registrar.sessions_max).into())]);
    let mut properties = vec![
        Property::new(ctx.t("connect-host"), host),
        Property::new(ctx.t("connect-port"), Inline::Code(port.to_string())),
        Property::new(ctx.t("connect-protocol"), ctx.t("connect-protocol-text")),
        Property::new(ctx.t("client-id"), Inline::Code(registrar.handle.clone())),
        Property::new(ctx.t("connect-certificate"), ctx.t(certificate)),
        Property::new(ctx.t("epp-sessions"), sessions),
    ];
    properties.extend((!issuer.is_empty()).then(|| Property::new(ctx.t("connect-issuer"), issuer)));
    let card = Card::new("connect", ctx.t("connect-title")).section(Section::Properties(properties));
    let title = ctx.t("connect-authority");
    let hint = ctx.t("connect-authority-hint");
    let authority = authority.map(|text| Section::Preformatted { id: "authority", title, text, hint });
    Some(authority.into_iter().fold(card, Card::section))
}

async fn page(ctx: &RequestContext, registrar: &Registrar) -> Page {
    let mut page = Page::new("access", ctx.t("menu-access"));
    if ctx.is_staff() {
        page = Page { menu_key: "registrars", ..page }
            .breadcrumb("/registrars", ctx.t("menu-registrars"))
            .breadcrumb(pages::registrar::path(&registrar.handle), registrar.profile.name.as_str());
    }

    let access = pages::registrar::access_card(ctx, registrar);
    page = match connection_card(ctx, registrar).await {
        Some(card) => page.block(Block::Columns("aside", vec![card.into()], vec![access.plain().into()])),
        None => page.block(access),
    };
    if !ctx.has_permission(Permission::RegistrarAccess) {
        return page;
    }

    let with_reason = |id: &'static str, mut fields: Vec<Field>| {
        fields.extend(ReasonForm::fields(ctx).into_iter().map(|field| field.in_form(id)));
        fields
    };
    let form = |fields, id: &'static str| Form::new(path(ctx, registrar), with_reason(id, fields), ctx.t(id));

    let mut object = ObjectPage::new(ctx, page, path(ctx, registrar));
    let add = form(CertificateForm::fields(ctx), "certificate-add");
    object.primary_form("certificate", ctx.t("certificate-next"), String::new(), add);
    let allow = form(forms::edit::fields(ctx, NetworksForm::fields(ctx, registrar)), "networks-save");
    object.form("networks", ctx.t("allowed-from"), String::new(), allow);
    if registrar.certificates.len() > 1 {
        let withdraw = form(WithdrawalForm::fields(ctx, registrar), "certificate-withdraw");
        object.form("withdraw", ctx.t("certificate-old"), String::new(), withdraw);
    }

    let action = match ctx.is_staff() {
        true => format!("{}/password", pages::registrar::path(&registrar.handle)),
        false => "/access/password".into(),
    };
    let mut password = Form::review(ctx, action, with_reason("password", EppPasswordForm::fields(ctx)));
    if !ctx.is_staff() {
        password = password.hint(ctx.t("epp-password-change-hint"));
    }
    object.form("password", ctx.t("epp-password"), String::new(), password);
    object.page = object.page.more(super::freeze::button(ctx, registrar));
    object.finish()
}

pub async fn change_password(ctx: RequestContext) -> PageResult {
    let (_, registrar) = own_registrar(&ctx)?;
    let request = edit_forms::password_request(&ctx, &registrar.handle)?;
    propose(&ctx, request, &registrar).await
}

/// The change in the form, or what is wrong with it. `None`: there is none.
fn parse_change(
    ctx: &RequestContext,
    registrar: &Registrar,
    has_edits: bool,
) -> Result<Option<UpdateRegistrar>, Line> {
    let mut update = UpdateRegistrar { handle: registrar.handle.clone(), ..UpdateRegistrar::default() };
    if let Some(pem) = CertificateForm::parse(ctx)?.certificate {
        ClientCertificate::find(pem.as_bytes()).map_err(|error| {
            let id = match error {
                CertificateError::Missing => "certificate-unreadable",
                CertificateError::Ambiguous => "certificate-ambiguous",
                CertificateError::Key => "certificate-key",
                CertificateError::Format => "certificate-format",
            };
            field_errors::at("certificate", ctx.t(id))
        })?;
        update.add_certificate = Some(pem);
    } else if let Some(fingerprint) = WithdrawalForm::parse(ctx)?.withdraw {
        update.withdraw_certificate = Some(fingerprint);
    } else if !has_edits {
        return Ok(None);
    } else {
        let parse = |text: String| text.parse::<IpNet>().or_else(|_| text.parse::<IpAddr>().map(IpNet::from));
        let new = NetworksForm::parse(ctx)?.networks.into_iter().map(parse).collect::<Result<Vec<_>, _>>();
        let new = new.map_err(|_| field_errors::at("networks", ctx.t("network-unreadable")))?;

        let old = &registrar.allow_from;
        let without = |all: &[IpNet], others: &[IpNet]| -> Vec<String> {
            all.iter().filter(|network| !others.contains(network)).map(ToString::to_string).collect()
        };
        if new.is_empty() && *old != ANYWHERE {
            return Err(field_errors::at("networks", ctx.t("networks-last")));
        }
        update.allow_from = without(&new, old);
        update.disallow_from = without(old, &new);
    }

    Ok(Some(update))
}

pub async fn update(mut ctx: RequestContext) -> PageResult {
    let (_, registrar) = own_registrar(&ctx)?;
    let stored = NetworksForm::fields(&ctx, &registrar);
    let has_edits = forms::edit::keep_edits(&mut ctx, &stored)?;
    match parse_change(&ctx, &registrar, has_edits) {
        Ok(Some(update)) => propose(&ctx, update, &registrar).await,
        Ok(None) => forms::edit::unchanged(&ctx, page(&ctx, &registrar).await),
        Err(message) => Ok(PageResponse::form_error(page(&ctx, &registrar).await, message)),
    }
}

async fn propose(ctx: &RequestContext, request: impl Mutation, registrar: &Registrar) -> PageResult {
    let dialog = Dialog::for_action(ctx.t("access-title"), path(ctx, registrar));
    preview::propose(ctx, preview::with_reason(ctx, request), dialog, Some(page(ctx, registrar).await)).await
}

/// Access that is not set up, or a client certificate that expires within 30 days, unless a later one is there.
pub fn tasks(ctx: &RequestContext, inbox: &mut Inbox<'_>) -> Result<(), PageError> {
    let may_replace =
        ctx.has_permission(Permission::RegistrarAccess) && ctx.has_permission(Permission::RegistrarRead);
    let Some(id) = ctx.registrar().filter(|_| may_replace) else { return Ok(()) };
    let own = registrar::by_id(&ctx.view, id)?.ok_or(PageError::NotFound)?;
    if own.is_loopback_only(&ctx.view)? {
        let kind = TaskKind { key: "epp-access", icon: "key", tab: "access", list: "/access" };
        inbox.add_one(
            kind,
            Due::Anytime,
            Task::new("", "/access?form=networks", ctx.t("epp-access-missing")),
        );
    }

    let last = own.certificates.iter().map(|it| it.until.unwrap_or(registry::Timestamp::LAST)).max();
    if let Some(until) = last.filter(|until| *until < ctx.state_time().plus_days(30)) {
        let kind = TaskKind { key: "certificate", icon: "key", tab: "access", list: "/access" };
        inbox.add_one(
            kind,
            Due::At(until),
            Task::new("", "/access?form=certificate", ctx.t("task-certificate-text")),
        );
    }
    Ok(())
}
