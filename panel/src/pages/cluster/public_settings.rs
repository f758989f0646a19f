//! The form for the terms, the query rates and the other settings that every node follows.

use crate::{
    components::{Field, FieldKind, Form, Page},
    forms::{self, Edited, Number, OrShow, Words, form},
    page_error::PageError,
    page_response::PageResult,
    request_context::RequestContext,
    review::preview::{self, Dialog, ReasonForm, with_reason},
};
use operations::cluster::UpdatePublicSettings;
use registry::repository::public_settings::{self, PublicSettings};

const PATH: &str = "/public-settings";

form! {
    struct SettingsForm(ctx, old: &PublicSettings) {
        terms: Edited = "public-terms" => rows(5).values(&old.terms).hint("public-terms-hint"),
        terms_url: Edited = "public-terms-url" => values(&old.terms_url),
        whois_rate: Edited<Number<u32>> = "public-whois-rate"
            => value(old.whois.per_source).hint("public-rate-hint").required(),
        whois_network_rate: Edited<Number<u32>> = "public-whois-network-rate"
            => value(old.whois.per_network).hint("public-network-rate-hint").required(),
        das_rate: Edited<Number<u32>> = "public-das-rate" => value(old.das.per_source).required(),
        das_network_rate: Edited<Number<u32>> = "public-das-network-rate"
            => value(old.das.per_network).required(),
        rdap_rate: Edited<Number<u32>> = "public-rdap-rate" => value(old.rdap.per_source).required(),
        rdap_network_rate: Edited<Number<u32>> = "public-rdap-network-rate"
            => value(old.rdap.per_network).required(),
        unlimited: Edited<Words> = "public-unlimited"
            => set_of_lines(3).values(&old.unlimited).hint("public-unlimited-hint"),
        // An edit that clears a box arrives as an empty text.
        das_single_digit: Edited = "public-das-single-digit"
            => kind(FieldKind::Checkbox).values(old.das_single_digit.then_some("yes")),
        drills: Edited = "public-drills" => kind(FieldKind::Checkbox).values(old.drills.then_some("yes")),
    }
}

fn stored_fields(ctx: &RequestContext) -> Result<Vec<Field>, PageError> {
    let stored = public_settings::load(&ctx.view)?;
    Ok(SettingsForm::fields(ctx, &stored.unwrap_or_else(|| ctx.panel.services.control.file_settings())))
}

pub fn page(ctx: &RequestContext) -> Result<Page, PageError> {
    let mut fields = forms::edit::fields(ctx, stored_fields(ctx)?);
    fields.extend(ReasonForm::fields(ctx));
    Ok(Page::new("public-settings", ctx.t("menu-public-settings")).form(Form::review(ctx, PATH, fields)))
}

pub async fn update(mut ctx: RequestContext) -> PageResult {
    let stored = stored_fields(&ctx)?;
    if !forms::edit::keep_edits(&mut ctx, &stored)? {
        return forms::edit::unchanged(&ctx, page(&ctx)?);
    }

    let form = page(&ctx)?;
    let input = SettingsForm::parse(&ctx).or_show(&form)?;
    let update = UpdatePublicSettings {
        terms: input.terms,
        terms_url: input.terms_url,
        unlimited: input.unlimited,
        whois_rate: input.whois_rate,
        whois_network_rate: input.whois_network_rate,
        das_rate: input.das_rate,
        das_network_rate: input.das_network_rate,
        rdap_rate: input.rdap_rate,
        rdap_network_rate: input.rdap_network_rate,
        das_single_digit: input.das_single_digit.map(|text| !text.is_empty()),
        drills: input.drills.map(|text| !text.is_empty()),
    };
    let dialog = Dialog::new(ctx.t("menu-public-settings"), ctx.t("confirm-settings"), PATH);
    preview::propose(&ctx, with_reason(&ctx, update), dialog, Some(form)).await
}
