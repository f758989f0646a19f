//! The forms for a registrar's data, prices and EPP password.

use super::{find, path};
use crate::{
    components::{Field, Form, Page},
    forms::{self, Edited, Email, Lines, Number, Optional, OrShow, Password, form},
    page_error::PageError,
    page_response::PageResult,
    pages::contact::form::countries,
    request_context::RequestContext,
    review::preview::{self, Dialog, ReasonForm, with_reason},
};
use operations::{
    Mutation,
    billing::SetBillingProfile,
    registrar::{RegistrarAddress, SetRegistrarPassword, UpdateRegistrar, address_view},
    values::{Secret, phone_number},
};
use registry::registrar::{PostalAddress, Registrar, RegistrarProfile};

form! {
    struct ProfileForm(ctx, profile: &RegistrarProfile, address: Option<&PostalAddress>, registrar: &Registrar) {
        name: Edited = "full-name" => value(&profile.name).required(),
        iana: Edited<Optional<Number<u32>>> = "iana-id" => values(profile.iana_id),
        url: Edited = "website" => values(&profile.url),
        rdap_url: Edited = "rdap-url" => values(&profile.rdap_url),
        whois_server: Edited = "registrar-whois-server" => values(&profile.whois_server),
        email: Edited<Email> => values(&profile.email),
        phone: Edited => values(&profile.phone).hint("register-phone-hint"),
        fax: Edited = "field-contact-fax" => values(&profile.fax),
        abuse_email: Edited<Email> = "abuse-email" => values(&profile.abuse_email),
        abuse_phone: Edited = "abuse-phone" => values(&profile.abuse_phone).hint("register-phone-hint"),
        street: Edited<Lines> => values(address.iter().flat_map(|it| &it.street)),
        city: Edited => values(address.map(|it| &it.city)),
        postal_code: Edited<Optional> = "postal-code" => values(address.and_then(|it| it.postal_code.as_ref())),
        state: Edited<Optional> = "state-or-province" => values(address.and_then(|it| it.state.as_ref())),
        country: Edited => values(address.map(|it| &it.country)).kind(countries()),
        sessions: Edited<Number<u32>> = "epp-sessions" => value(registrar.sessions_max),
        max_writes_per_second: Edited<Optional<Number<u32>>> = "max-writes-per-second"
            => values(registrar.write_budget.map(|it| it.per_second)).hint("max-writes-per-second-hint"),
    }
}

form! {
    struct BillingForm(ctx, registrar: &Registrar) {
        vat_id: Edited = "vat-number" => values(&registrar.billing.vat_id),
        group: Edited = "price-group-name" => values(&registrar.billing.group).hint("price-group-hint"),
    }
}

form! {
    /// The password is readable, because the user has to copy it into a client.
    pub struct EppPasswordForm(ctx) {
        password: Password = "epp-password"
            => input("text").value(ctx.form.raw("password")).hint("epp-password-hint").required(),
    }
}

fn profile_fields(ctx: &RequestContext, registrar: &Registrar) -> Vec<Field> {
    ProfileForm::fields(ctx, &registrar.profile, registrar.profile.address.as_ref(), registrar)
}

/// The form of this request's route.
fn page(ctx: &RequestContext, registrar: &Registrar) -> Page {
    let to = path(&registrar.handle);
    let route = ctx.url.split('?').next().and_then(|path| path.rsplit('/').next()).unwrap_or_default();
    let (id, mut fields) = match route {
        "billing" => ("will-billing-set", forms::edit::fields(ctx, BillingForm::fields(ctx, registrar))),
        "password" => ("will-registrar-password", EppPasswordForm::fields(ctx)),
        _ => ("registrar-edit-title", forms::edit::fields(ctx, profile_fields(ctx, registrar))),
    };
    fields.extend(ReasonForm::fields(ctx));

    let form = Form::review(ctx, format!("{to}/{route}"), fields).back(ctx, &to);
    let name = registrar.profile.name.as_str();
    Page::new("registrars", ctx.t_args(id, &[("name", name.into())]))
        .breadcrumb("/registrars", ctx.t("menu-registrars"))
        .breadcrumb(to, name)
        .form(form)
}

pub fn edit(ctx: &RequestContext) -> Result<Page, PageError> {
    Ok(page(ctx, &find(ctx)?.1))
}

async fn propose(ctx: &RequestContext, request: impl Mutation, registrar: &Registrar) -> PageResult {
    let form = page(ctx, registrar);
    let dialog = Dialog::for_action(form.title.clone(), path(&registrar.handle));
    preview::propose(ctx, with_reason(ctx, request), dialog, Some(form)).await
}

pub async fn update(mut ctx: RequestContext) -> PageResult {
    let (_, registrar) = find(&ctx)?;
    let stored = profile_fields(&ctx, &registrar);
    if !forms::edit::keep_edits(&mut ctx, &stored)? {
        return forms::edit::unchanged(&ctx, page(&ctx, &registrar));
    }

    let input = ProfileForm::parse(&ctx).or_show(&page(&ctx, &registrar))?;
    let old = registrar.profile.address.clone().map(address_view).unwrap_or_default();
    let address = RegistrarAddress {
        street: input.street.unwrap_or_else(|| old.street.clone()),
        city: input.city.unwrap_or_else(|| old.city.clone()),
        state: input.state.unwrap_or_else(|| old.state.clone()),
        postal_code: input.postal_code.unwrap_or_else(|| old.postal_code.clone()),
        country: input.country.unwrap_or_else(|| old.country.clone()),
    };
    // The request has the country only if the address changes.
    let phone = |text: String| phone_number::normalize(&text, &address.country).unwrap_or(text);

    let update = UpdateRegistrar {
        handle: registrar.handle.clone(),
        name: input.name,
        iana_id: input.iana.map(|id| id.unwrap_or(0)),
        url: input.url,
        rdap_url: input.rdap_url,
        whois_server: input.whois_server,
        email: input.email,
        phone: input.phone.map(phone),
        fax: input.fax.map(phone),
        abuse_email: input.abuse_email,
        abuse_phone: input.abuse_phone.map(phone),
        address: (address != old).then(|| address.clone()),
        sessions_max: input.sessions,
        max_writes_per_second: input.max_writes_per_second.flatten(),
        default_write_budget: input.max_writes_per_second == Some(None),
        ..UpdateRegistrar::default()
    };
    propose(&ctx, update, &registrar).await
}

pub async fn update_billing(mut ctx: RequestContext) -> PageResult {
    let (_, registrar) = find(&ctx)?;
    let stored = BillingForm::fields(&ctx, &registrar);
    if !forms::edit::keep_edits(&mut ctx, &stored)? {
        return forms::edit::unchanged(&ctx, page(&ctx, &registrar));
    }

    let BillingForm { vat_id, group } = BillingForm::parse(&ctx)?;
    propose(&ctx, SetBillingProfile { registrar: registrar.handle.clone(), vat_id, group }, &registrar).await
}

/// The request that sets the password in the form.
pub fn password_request(ctx: &RequestContext, handle: &str) -> Result<SetRegistrarPassword, PageError> {
    let EppPasswordForm { password } = EppPasswordForm::parse(ctx)?;
    Ok(SetRegistrarPassword { handle: handle.into(), password: Secret::new(password) })
}

pub async fn change_password(ctx: RequestContext) -> PageResult {
    let (_, registrar) = find(&ctx)?;
    let request = password_request(&ctx, &registrar.handle)?;
    propose(&ctx, request, &registrar).await
}
