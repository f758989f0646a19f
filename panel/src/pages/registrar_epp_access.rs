//! How a registrar's systems connect: certificates, of which two are valid at a time, networks, and the password.

use super::{registrar_edit_forms, registrars};
use crate::{
    components::{Block, Card, Field, FieldKind, Form, Line, Page, Section},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    preview::{self, Dialog},
    request_context::RequestContext,
};
use ipnet::IpNet;
use operations::{CertificateError, ClientCertificate, Mutation, UpdateRegistrar};
use registry::{
    auth::Permission,
    registrar::{self, Registrar},
};
use std::net::IpAddr;

fn own_registrar(ctx: &RequestContext) -> Result<Registrar, PageError> {
    let id = ctx.registrar().ok_or(PageError::Forbidden)?;
    registrar::by_id(&ctx.view, id)?.ok_or(PageError::NotFound)
}

pub async fn show(ctx: RequestContext) -> PageResult {
    Ok(page(&ctx, &own_registrar(&ctx)?).into())
}

fn page(ctx: &RequestContext, registrar: &Registrar) -> Page {
    let page = Page::new("access", ctx.t("menu-access"));
    let summary = registrars::access_card(ctx, registrar);
    if !ctx.has_permission(Permission::RegistrarAccess) {
        return page.block(summary);
    }
    let form = |fields, button: &str| {
        Section::Form(Form { action: "/access".into(), fields, button: ctx.t(button), ..Form::default() })
    };
    let pem = Field::new("certificate", ctx.t("certificate-pem"), ctx.form.get("certificate"));
    let add = form(
        vec![pem.kind(FieldKind::TextArea(5)).hint(ctx.t("certificate-hint")).required()],
        "certificate-add",
    );
    let networks = registrar.allow_from.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n");
    let networks = if ctx.form.has("networks") { ctx.form.get("networks").to_owned() } else { networks };
    let networks = Field::new("networks", ctx.t("allowed-from"), networks).kind(FieldKind::TextArea(4));
    let allow = form(vec![networks.hint(ctx.t("allowed-from-hint"))], "networks-save");
    let mut right: Vec<Block> = vec![
        Card::new("add", ctx.t("certificate-next")).section(add).into(),
        Card::new("from", ctx.t("allowed-from")).section(allow).into(),
    ];
    if registrar.certificates.len() > 1 {
        let choice = registrar.certificates.iter().map(|c| {
            let hex = registry::types::ds_and_dnskey::hex(&c.fingerprint);
            (hex.clone(), format!("{}…", hex.get(..16).unwrap_or_default()))
        });
        let which =
            Field::new("withdraw", ctx.t("certificate"), "").kind(FieldKind::Select(choice.collect()));
        right.push(
            Card::new("withdraw", ctx.t("certificate-old"))
                .section(form(vec![which], "certificate-withdraw"))
                .into(),
        );
    }
    let password = Form {
        action: "/access/password".into(),
        fields: vec![registrar_edit_forms::password_field(ctx)],
        button: ctx.t("see-the-plan"),
        hint: ctx.t("epp-password-change-hint"),
        ..Form::default()
    };
    let password = Card::new("password", ctx.t("epp-password")).section(Section::Form(password));
    right.push(password.into());
    page.block(Block::Columns("even", vec![summary.into()], right))
}

pub async fn change_password(ctx: RequestContext) -> PageResult {
    let registrar = own_registrar(&ctx)?;
    propose(&ctx, registrar_edit_forms::password_request(&ctx, &registrar), &registrar).await
}

/// The change in the form, or what is wrong with it.
fn parse_change(ctx: &RequestContext, registrar: &Registrar) -> Result<UpdateRegistrar, Line> {
    let mut update = UpdateRegistrar { handle: registrar.handle.clone(), ..UpdateRegistrar::default() };
    if ctx.form.has("certificate") {
        let pem = ctx.form.get("certificate");
        ClientCertificate::find(pem.as_bytes()).map_err(|error| match error {
            CertificateError::Missing => ctx.t("certificate-unreadable"),
            CertificateError::Ambiguous => ctx.t("certificate-ambiguous"),
        })?;
        update.add_certificate = Some(pem.to_owned());
    } else if ctx.form.has("withdraw") {
        update.withdraw_certificate = Some(ctx.form.get("withdraw").to_owned());
    } else {
        let parse = |text: String| text.parse::<IpNet>().or_else(|_| text.parse::<IpAddr>().map(IpNet::from));
        let new = ctx.form.words("networks").into_iter().map(parse).collect::<Result<Vec<_>, _>>();
        let (new, old) = (new.map_err(|_| ctx.t("network-unreadable"))?, &registrar.allow_from);
        let without = |all: &[IpNet], others: &[IpNet]| -> Vec<String> {
            all.iter().filter(|network| !others.contains(network)).map(ToString::to_string).collect()
        };
        update.allow_from_anywhere = new.is_empty() && !old.is_empty();
        if !update.allow_from_anywhere {
            (update.allow_from, update.disallow_from) = (without(&new, old), without(old, &new));
        }
    }
    Ok(update)
}

pub async fn update(ctx: RequestContext) -> PageResult {
    let registrar = own_registrar(&ctx)?;
    match parse_change(&ctx, &registrar) {
        Ok(update) => propose(&ctx, update, &registrar).await,
        Err(message) => Ok(PageResponse::form_error(page(&ctx, &registrar), message)),
    }
}

async fn propose(ctx: &RequestContext, request: impl Mutation, registrar: &Registrar) -> PageResult {
    let dialog = Dialog::new(ctx.t("access-title"), ctx.t("save"), "/access");
    preview::propose(ctx, request, dialog, Some(page(ctx, registrar))).await
}
