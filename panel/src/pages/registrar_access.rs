//! How a registrar's systems connect: certificates, of which two are valid at a time, networks, and the password.

use super::{registrar_profile, registrars};
use crate::{
    components::{Block, Button, Card, Field, FieldKind, Form, Page, Section},
    error::PageError,
    preview::{self, Proposal},
    request::RequestContext,
    response::{PageResponse, PageResult},
};
use ipnet::IpNet;
use operations::{CertificateError, ClientCertificate};
use registry::{
    Command,
    auth::Permission,
    registrar::{self, AcceptedCertificate, AccessChange, Registrar, RegistrarUpdate},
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
            let hex = registry::types::dnssec::hex(&c.fingerprint);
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
        fields: vec![registrar_profile::password_field(ctx)],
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
    let page = page(&ctx, &registrar);
    match registrar_profile::password_command(&ctx, &registrar.handle).await? {
        Ok(command) => propose(&ctx, command, page).await,
        Err(error) => Ok(PageResponse::form_error(page, error)),
    }
}

/// Reads a certificate in PEM, which may come with its chain. The error is the id of a text.
fn parse_certificate(text: &str) -> Result<AcceptedCertificate, &'static str> {
    match ClientCertificate::find(text.as_bytes()) {
        Ok(found) => Ok(operations::pin_certificate(&found)),
        Err(CertificateError::Missing) => Err("certificate-unreadable"),
        Err(CertificateError::Ambiguous) => Err("certificate-ambiguous"),
    }
}

/// The change in the form. The error is the id of a text.
fn parse_change(ctx: &RequestContext, registrar: &Registrar) -> Result<AccessChange, &'static str> {
    let mut change = AccessChange::default();
    if ctx.form.has("certificate") {
        change.add_certificate = Some(parse_certificate(ctx.form.get("certificate"))?);
    } else if ctx.form.has("withdraw") {
        let wanted = ctx.form.get("withdraw");
        let found =
            registrar.certificates.iter().find(|c| registry::types::dnssec::hex(&c.fingerprint) == wanted);
        change.withdraw_certificate = Some(found.ok_or("certificate-unreadable")?.fingerprint);
    } else {
        let read = |text: String| {
            text.parse::<IpNet>().or_else(|_| text.parse::<IpAddr>().map(IpNet::from).map_err(|_| ()))
        };
        let all = ctx.form.words("networks").into_iter().map(read).collect::<Result<Vec<IpNet>, _>>();
        let all = all.map_err(|_| "network-unreadable")?;
        change.allow_from_anywhere = all.is_empty() && !registrar.allow_from.is_empty();
        if !change.allow_from_anywhere {
            let removed = registrar.allow_from.iter().filter(|network| !all.contains(network));
            change.disallow_from = removed.copied().collect();
            change.allow_from =
                all.iter().filter(|network| !registrar.allow_from.contains(network)).copied().collect();
        }
    }
    Ok(change)
}

pub async fn update(ctx: RequestContext) -> PageResult {
    let registrar = own_registrar(&ctx)?;
    let page = page(&ctx, &registrar);
    let access = match parse_change(&ctx, &registrar) {
        Ok(access) => access,
        Err(id) => {
            return Ok(PageResponse::form_error(page, ctx.t(id)));
        }
    };
    let update = RegistrarUpdate { handle: registrar.handle.clone(), access, ..RegistrarUpdate::default() };
    propose(&ctx, Command::RegistrarUpdate(Box::new(update)), page).await
}

async fn propose(ctx: &RequestContext, command: Command, mut page: Page) -> PageResult {
    let proposal = Proposal {
        verb: command,
        reason: String::new(),
        title: ctx.t("access-title"),
        button: ctx.t("save"),
        stops: false,
        back: "/access".into(),
        done: "/access".into(),
    };
    preview::show_or_form(ctx, proposal, |refusal| {
        page.blocks.insert(0, preview::refusal_alert(ctx, refusal).into());
        page.button(Button::new("/access", ctx.t("back")))
    })
    .await
}
