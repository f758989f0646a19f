//! Staff create a registrar and invite its first user, in one form.

use crate::{
    components::{Form, Page},
    forms::{Email, Lines, Number, Optional, OrShow, Reason, Text, Words, form},
    page_error::PageError,
    page_response::PageResult,
    pages::{auth::users, contact::form::countries, registrar},
    request_context::RequestContext,
    review::preview::{self, Dialog, with_reason},
};
use operations::{
    auth::{AccreditRegistrar, InviteUser},
    registrar::{CreateRegistrar, RegistrarAddress},
    values::Secret,
};
use registry::{
    auth::{Permission, Role},
    types::dnssec::hex,
};

form! {
    struct AccreditationForm(ctx, may_invite: bool) {
        name: Text = "full-name" => required(),
        handle: Text = "client-id" => hint("client-id-hint").required(),
        iana: Optional<Number<u32>> = "iana-id",
        url: Optional = "website",
        email: Optional<Email>,
        abuse_email: Optional<Email> = "abuse-email",
        abuse_phone: Optional = "abuse-phone" => hint("accounts-phone-hint"),
        street: Lines => hint("billing-address-hint"),
        city: Text,
        postal_code: Optional = "postal-code",
        state: Optional = "state-or-province",
        country: Text => kind(countries()),
        password: Optional = "epp-password" => value("").hint("accounts-epp-password-hint"),
        networks: Words = "allowed-from" => rows(2).hint("accounts-networks-hint"),
        reason: Reason => hint("reason-hint"),
        user: Text = "user-name"
            => heading("accounts-first-user").hint("accounts-first-user-hint").only_if(may_invite),
        user_email: Optional<Email> = "accounts-email"
            => hint(users::invitation_hint(ctx)).only_if(may_invite),
        language: Optional = "accounts-language" => select(users::languages(ctx)).only_if(may_invite),
    }
}

pub fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let fields = AccreditationForm::fields(ctx, ctx.has_permission(Permission::UserManage));
    Ok(Page::new("registrars", ctx.t("accredit"))
        .breadcrumb("/registrars", ctx.t("menu-registrars"))
        .form(Form::review(ctx, "/registrars/new", fields).back(ctx, "/registrars")))
}

/// `None`: all its fields are empty. A part of an address shows `page` again.
fn address(
    ctx: &RequestContext,
    page: &Page,
    input: &AccreditationForm,
) -> Result<Option<RegistrarAddress>, PageError> {
    let address = RegistrarAddress {
        street: input.street.clone(),
        city: input.city.clone(),
        state: input.state.clone(),
        postal_code: input.postal_code.clone(),
        country: input.country.clone(),
    };
    if address == RegistrarAddress::default() {
        return Ok(None);
    }
    match ["street", "city", "country"].into_iter().find(|name| ctx.form.get(name).is_empty()) {
        Some(name) => Err(page.error_at(name, ctx.t("input-required"))),
        None => Ok(Some(address)),
    }
}

pub async fn create(ctx: RequestContext) -> PageResult {
    let page = page(&ctx)?;
    let input = AccreditationForm::parse(&ctx).or_show(&page)?;
    let address = address(&ctx, &page, &input)?;

    // nobody learns this password; the registrar sets its own on the page Access
    let unknown = || hex(&random::bytes::<32>());
    let registrar = CreateRegistrar {
        handle: input.handle,
        name: input.name,
        iana_id: input.iana,
        url: input.url,
        whois_server: None,
        rdap_url: None,
        abuse_email: input.abuse_email,
        abuse_phone: input.abuse_phone,
        address,
        phone: None,
        fax: None,
        email: input.email,
        certificate: None,
        allow_from: input.networks,
        allow_from_anywhere: false,
        sessions_max: None,
        password: Secret::new(input.password.unwrap_or_else(unknown)),
    };

    let title = ctx.t_args("accredit-title", &[("name", registrar.name.as_str().into())]);
    let dialog = |to: String| Dialog::new(title, ctx.t("accredit-button"), to).back("/registrars/new");
    let name = input.user.to_lowercase();
    let email = input.user_email;
    if name.is_empty() && email.is_none() {
        let dialog = dialog(registrar::path(&registrar.handle));
        return preview::propose(&ctx, with_reason(&ctx, registrar), dialog, Some(page)).await;
    }

    if name.is_empty() {
        return Err(page.error_at("user", ctx.t("input-required")));
    }

    let dialog = dialog(users::path(&name));
    let user = InviteUser {
        name,
        role: Some(Role::Owner.as_str().into()),
        registrar: Some(registrar.handle.clone()),
        email,
        until: None,
        language: input.language,
    };
    preview::propose(&ctx, with_reason(&ctx, AccreditRegistrar { registrar, user }), dialog, Some(page)).await
}
