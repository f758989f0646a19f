//! The steps of the form that registers domains. Each carries the input of the others in hidden fields.

use super::{
    actions::Years,
    availability,
    create::{
        FORM, buyer, chosen_names, dnssec_interface, has_picks, required_roles, sponsor, tld_of, typed_names,
    },
    dnssec_field, launch_fields, new_hosts,
};
use crate::{
    components::{Alert, Block, Button, Card, Field, FieldKind, Flow, Form, Page},
    forms::{Checkbox, Choices, Edited, Optional, Options, StaffReason, Text, Words, form},
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages::{contact, registrar},
    request_context::{Params, RequestContext},
    review::bulk_preview,
};
use registry::contact::ContactRole::{self, Admin, Billing, Tech};
use std::collections::BTreeSet;
use words::words;

const PATH: &str = "/domains/new";

words! {
    pub(super) enum FormStep {
        Domains = "domains",
        Registrant = "registrant",
        Servers = "servers",
    }
}

impl FormStep {
    /// The step that a form or a query names.
    pub(super) fn of(sent: &Params) -> Option<FormStep> {
        FormStep::parse(sent.get("step"))
    }
}

form! {
    pub(super) struct DomainsForm(ctx, checked: &str, registrars: Options, only_registrar: &str) {
        names: Edited = "register-domains" => rows(3)
            .value(checked)
            .or(ctx.form.get("names"))
            .hint_text(ctx.t_args("register-names-hint", &[("n", bulk_preview::NAMES_MAX.into())]))
            .required(),
        checked: Text => hidden(checked),
        check: Checkbox = "register-check" => kind(FieldKind::Submit).value("yes"),
        /// These boxes are in the table of the names' availability.
        pick: Choices => only_if(false),
        years: Years = "register-for",
        sponsor: Text = "registrar" => select(registrars)
            .value(sponsor(ctx))
            .or(only_registrar)
            .required()
            .only_if(ctx.is_staff()),
        /// Later steps carry an unchecked box as an empty value.
        free: Optional = "waive-fee" => kind(FieldKind::Checkbox).only_if(crate::pages::billing::may_waive_fees(ctx)),
        reason: StaffReason => hint("reason-hint"),
    }
}

form! {
    pub(super) struct RegistrantForm(ctx, roles: &BTreeSet<ContactRole>) {
        /// `None`: the form has the data of a new contact.
        owner: Optional,
        admin: Words = "contact-admin" => hint("order-role-hint").only_if(roles.contains(&Admin)),
        tech: Words = "contact-tech" => hint("order-role-hint").only_if(roles.contains(&Tech)),
        billing: Words = "contact-billing" => hint("order-role-hint").only_if(roles.contains(&Billing)),
    }
}

form! {
    struct ServersForm(ctx) {
        servers: Words = "name-servers" => rows(4).hint_text(new_hosts::hint(ctx, "register-servers-hint")),
    }
}

/// The names as they were typed, one in each line.
fn lines(names: &[(String, String)]) -> String {
    names.iter().map(|(name, _)| name.as_str()).collect::<Vec<_>>().join("\n")
}

fn fields(ctx: &RequestContext, step: FormStep, names: &[(String, String)]) -> Result<Vec<Field>, PageError> {
    let mut fields = vec![Field::heading(ctx.t(&format!("order-heading-{}", step.as_str())))];
    match step {
        FormStep::Domains => {
            let checked = lines(&typed_names(ctx)?.unwrap_or_default());
            let none = ctx.t("register-choose-registrar");
            let registrars = if ctx.is_staff() { registrar::options(ctx, none)? } else { Vec::new() };
            let only_registrar = registrar::sponsor_field::only_choice(ctx)?;
            fields.extend(DomainsForm::fields(ctx, &checked, registrars, &only_registrar));
        }
        FormStep::Registrant => {
            fields.extend(RegistrantForm::fields(ctx, &required_roles(ctx, names)?.unwrap_or_default()));

            let mut needs_identity = false;
            for (_, stored) in names {
                needs_identity |=
                    tld_of(ctx, stored)?.is_some_and(|tld| tld.policy.registrant_identity.is_required());
            }
            let is_asked = |field: &Field| needs_identity || !field.name.starts_with("identity");
            let as_typed = |mut field: Field| {
                field.value = ctx.form.get(field.name).into();
                field.only_for("new-contact")
            };
            // A new contact's data follows the heading and the picker.
            fields.splice(
                2..2,
                contact::form::main_fields(ctx, None).into_iter().filter(is_asked).map(as_typed),
            );
        }
        FormStep::Servers => {
            fields.extend(ServersForm::fields(ctx));
            fields.extend(dnssec_interface(ctx, names)?.map(|it| dnssec_field::new_field(ctx, it)));
            fields.extend(launch_fields::notice_fields(ctx, names)?);
        }
    }
    Ok(fields)
}

/// The frame of a step; `None` is the review. A completed step is opened by sending the form to `target`.
fn flow(
    ctx: &RequestContext,
    names: &[(String, String)],
    current: Option<FormStep>,
    target: &str,
) -> Result<Flow, PageError> {
    let has_contacts = current == Some(FormStep::Registrant) || required_roles(ctx, names)?.is_some();
    let needed: Vec<_> =
        FormStep::ALL.into_iter().filter(|step| has_contacts || *step != FormStep::Registrant).collect();
    let link = |word: &str| (format!("{target}?step={word}"), ctx.t(&format!("order-step-{word}")));
    Ok(Flow {
        label: ctx.t("plan-steps"),
        steps: needed
            .iter()
            .map(|step| link(step.as_str()))
            .chain([(String::new(), ctx.t("plan-step-read"))])
            .collect(),
        current: needed.iter().position(|step| Some(*step) == current).unwrap_or(needed.len()),
        form: FORM,
        blocks: Vec::new(),
        summary_title: ctx.t("order-summary"),
        summary: Vec::new(),
    })
}

pub(super) async fn page(ctx: &RequestContext, step: FormStep) -> Result<Page, PageError> {
    let names = chosen_names(ctx)?.unwrap_or_default();
    let mut flow = flow(ctx, &names, Some(step), PATH)?;
    let mut all = fields(ctx, step, &names)?;
    all.push(Field::hidden("step", step.as_str()));
    for other in FormStep::ALL.into_iter().filter(|other| *other != step) {
        let carried = fields(ctx, other, &names)?.into_iter().filter(Field::is_editable);
        all.extend(carried.map(|field| Field::hidden(field.name, field.value)));
    }

    let typed = typed_names(ctx)?.unwrap_or_default();
    if step != FormStep::Domains {
        all.push(Field::hidden("checked", lines(&typed)));
        all.extend(names.iter().map(|(_, stored)| Field::hidden("pick", stored.as_str())));
        flow.summary = availability::order_summary(
            ctx,
            buyer(ctx)?,
            &names,
            DomainsForm::parse(ctx)?.years.unwrap_or(1),
        )?;
    } else if !typed.is_empty() {
        let picks = has_picks(ctx).then_some(DomainsForm::parse(ctx)?.pick);
        let table = availability::table(ctx, buyer(ctx)?, &typed, picks.as_deref())?;
        flow.blocks.push(Card::new("availability", ctx.t("register-availability")).section(table).into());
    }

    let back =
        flow.current.checked_sub(1).map(|place| Button::new(flow.steps[place].0.clone(), ctx.t("back")));
    let form = Form::new(PATH, all, ctx.t("continue")).hint(ctx.t("nothing-changes-yet"));
    flow.blocks.push(Block::Form(Form { id: FORM, is_primary: true, back, back_submits: true, ..form }));
    let page = Page::new("domains", ctx.t("register-names")).breadcrumb("/domains", ctx.t("menu-domains"));
    contact::picker::add(ctx, page.block(Block::Flow(flow)), buyer(ctx)?, "picker-new-contact").await
}

/// The step with the field that an error is about, or else the one that was sent.
pub(super) async fn refused(ctx: &RequestContext, alert: Alert) -> PageResult {
    let names = chosen_names(ctx)?.unwrap_or_default();
    let mut shown = FormStep::of(&ctx.form).unwrap_or(FormStep::Domains);
    for step in FormStep::ALL {
        let fields = fields(ctx, step, &names)?;
        if alert.line.field_error().is_some_and(|error| error.position(&fields).is_some()) {
            shown = step;
        }
    }
    Ok(PageResponse::InvalidForm(Box::new(page(ctx, shown).await?.alert(alert))))
}

/// Puts a review into the frame of the steps, with its amounts beside it and the price on its button.
pub(super) fn as_last_step(
    ctx: &RequestContext,
    names: &[(String, String)],
    mut review: Page,
) -> Result<Page, PageError> {
    if review.forms_mut().is_empty() {
        return Ok(review);
    }

    let mut flow = flow(ctx, names, None, "/back")?;
    for block in std::mem::take(&mut review.blocks) {
        match block {
            Block::Steps { .. } => {}
            Block::Stats(stats) => flow.summary = stats,
            Block::ConfirmBar(mut form) => {
                let charged = flow.summary.iter().filter(|stat| stat.key == "charged");
                let amount = charged
                    .map(|stat| format!("{} {}", stat.value, stat.unit))
                    .collect::<Vec<_>>()
                    .join(" + ");
                if !amount.is_empty() && !ctx.is_staff() {
                    form.button = ctx.t_args(
                        "order-button",
                        &[("action", form.button.clone().into()), ("amount", amount.into())],
                    );
                }
                flow.blocks.push(Block::ConfirmBar(Form { id: FORM, ..form }));
            }
            other => flow.blocks.push(other),
        }
    }
    review.menu_key = "domains";
    Ok(review.breadcrumb("/domains", ctx.t("menu-domains")).block(Block::Flow(flow)))
}
