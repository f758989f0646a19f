//! The forms with which staff open a case and act in it.

use super::{Audience, categories, label, number, path, review, subpage, title};
use crate::{
    components::{Button, Field, Form, Line, Page},
    forms::{
        self, Choices, Date, EncodingName, FieldType, File, Invalid, Number, Optional, Options, OrShow,
        Parsed, Text, Words, field_errors, form,
    },
    page_error::PageError,
    page_response::PageResult,
    pages::{contact, registrar},
    request_context::{Params, RequestContext},
    review::{
        command_title,
        preview::{self, Dialog},
    },
};
use operations::{
    Mutation,
    cases::{
        AddCaseDomains, CloseDomainCase, LiftMeasure, MeasureOptions, OpenDomainCase, REFERRAL_HOURS,
        SetCaseDeadline, TakeMeasure,
    },
    domain::DsRecord,
    values::{DateTime, ListKind, NameList},
};
use registry::{
    cases::{self, CaseOutcome, MeasureKind},
    types::{idn, pasted_record},
};

const FILE_BYTES_MAX: usize = 1 << 20;
/// What staff can do besides the measures.
const OTHER_ACTIONS: [&str; 4] = ["lift", "add", "deadline", "close"];

/// What the form below a case's domains offers.
pub(super) const DOMAIN_ACTIONS: [&str; 7] =
    ["refer", "hold", "lock", "redirect", "lift", "transfer", "delete"];

/// DS records, as they were pasted.
enum DsRecords {}

impl FieldType for DsRecords {
    type Value = Vec<DsRecord>;

    fn parse(form: &Params, name: &str) -> Parsed<Vec<DsRecord>> {
        let lines = pasted_record::lines(form.get(name));
        lines.iter().map(|line| line.parse().map_err(|_| Invalid("abuse-ds-hint"))).collect()
    }
}

form! {
    struct NamesForm {
        names: Text = "abuse-names" => rows(6).initial_query().hint("abuse-names-hint"),
        file as "names-file": File = "abuse-file" => hint("abuse-file-hint"),
        encoding: Optional<EncodingName> = "file-encoding" => hint("file-encoding-hint"),
    }
}

form! {
    struct OpenForm(ctx, measures: Options) {
        category: Text = "abuse-category" => select(categories(ctx, |_| true)),
        reference: Optional = "abuse-reference" => initial_query().hint("abuse-reference-hint"),
        received: Optional<Date> = "abuse-received-utc" else "abuse-time-invalid" => input("datetime-local")
            .initial_query()
            .hint("abuse-received-hint"),
        text: Optional = "abuse-evidence" => rows(4).initial_query().hint("abuse-note-hint"),
        measure: Optional = "abuse-first-measure" => select(measures).initial_query(),
        notify: Audience = "abuse-notify",
    }
}

form! {
    /// Chooses an action for some domains of a case.
    pub(super) struct ChoiceForm {
        action as "do": Optional = "abuse-measure" => select_words("abuse-do-{}", DOMAIN_ACTIONS).value(""),
        /// These boxes are in the table of the domains.
        pick: Choices => only_if(false),
    }
}

form! {
    struct ActionForm(ctx, word: &str, picked: &[String], registrars: Options, liftable: &[&str]) {
        action as "do": Text => hidden(word),
        hours: Optional<Number<u16>> = "abuse-hours" => or(REFERRAL_HOURS)
            .required()
            .only_if(word == "refer"),
        ns: Words = "abuse-name-servers" => rows(2).initial_query().required().only_if(word == "redirect"),
        ds: DsRecords = "abuse-ds" => rows(2)
            .initial_query()
            .hint("abuse-ds-hint")
            .only_if(word == "redirect"),
        to: Optional = "move-domain-to" => select(registrars).initial_query().only_if(word == "transfer"),
        registrant: Optional = "abuse-registrant" => initial_query()
            .hint("abuse-registrant-hint")
            .only_if(word == "transfer"),
        measure: Text = "abuse-measure" => select_words("abuse-measure-{}", liftable)
            .initial_query()
            .only_if(word == "lift"),
        due: Optional<Date> = "abuse-due-utc" else "abuse-time-invalid" => input("datetime-local")
            .initial_query()
            .required()
            .only_if(word == "deadline"),
        outcome: Text = "abuse-outcome" => select_words("abuse-outcome-{}", outcomes())
            .initial_query()
            .only_if(word == "close"),
        names: Optional = "abuse-domains" => rows(3)
            .or(picked.join("\n"))
            .hint("abuse-subset-hint")
            .only_if(!matches!(word, "add" | "deadline" | "close")),
        text: Optional = "abuse-message" => rows(4)
            .initial_query()
            .hint("abuse-message-hint")
            .only_if(word != "add"),
        notify: Audience = "abuse-notify" => only_if(!matches!(word, "add" | "deadline")),
    }
}

pub(super) fn outcomes() -> impl Iterator<Item = &'static str> {
    CaseOutcome::ALL.iter().map(|it| it.as_str())
}

/// The names that were typed, and those of an uploaded file. A form that is shown again then has them all.
fn read_names(ctx: &mut RequestContext) -> Result<NameList, Line> {
    let NamesForm { names, file, encoding } = NamesForm::parse(ctx)?;
    let mut list = forms::pasted_names::parse(ctx, &names, ListKind::Reported)?;
    let Some(bytes) = file else { return Ok(list) };
    if bytes.len() > FILE_BYTES_MAX {
        return Err(field_errors::at("names-file", ctx.t("abuse-file-hint")));
    }

    let uploaded = NameList::from_file(&bytes, encoding, ListKind::Reported, None);
    let uploaded = uploaded.map_err(|error| forms::pasted_names::message(ctx, &error))?;
    list.names.extend(uploaded.names);
    list.notices.extend(uploaded.notices);
    ctx.form.0.insert(0, ("names".into(), list.names.join("\n")));
    Ok(list)
}

fn review_form(ctx: &RequestContext, action: &str, back: &str, fields: Vec<Field>) -> Form {
    let back = Some(Button::new(back, ctx.t("abuse-back")));
    Form { back, ..Form::new(action, fields, ctx.t("abuse-review")) }
}

pub fn new_page(ctx: &RequestContext) -> Result<Page, PageError> {
    let mut measures = vec![(String::new(), ctx.t("abuse-no-measure"))];
    measures.extend(["refer", "hold", "lock"].map(|word| (word.to_owned(), label(ctx, "do", word))));
    let fields = [NamesForm::fields(ctx), OpenForm::fields(ctx, measures)].concat();
    Ok(subpage(ctx, ctx.t("abuse-new")).form(review_form(ctx, "/cases/new", "/cases", fields)))
}

pub async fn open(mut ctx: RequestContext) -> PageResult {
    let list = read_names(&mut ctx);
    let page = new_page(&ctx)?;
    let list = list.or_show(&page)?;
    let OpenForm { category, reference, received, text, measure, notify } =
        OpenForm::parse(&ctx).or_show(&page)?;

    let dialog = Dialog::new(ctx.t("abuse-new"), ctx.t("abuse-open"), "/cases")
        .back("/cases/new")
        .destructive(measure.as_deref() == Some("hold"));
    let request = OpenDomainCase {
        names: list.names.clone(),
        skip_unknown: true,
        category,
        reference,
        received: received.map(DateTime),
        text,
        measure,
        notify,
        options: MeasureOptions { shrink: Some(review::shrink_choice(&ctx)), ..MeasureOptions::default() },
        ..OpenDomainCase::default()
    };
    let prepared = request.prepare(&ctx.operation_context()?).await;
    review::show(&ctx, prepared, dialog, page, &list).await
}

/// The case and the action that a request names.
fn chosen(ctx: &RequestContext) -> Result<(u64, &'static str), PageError> {
    let number = number(ctx)?;
    cases::by_number(&ctx.view, number)?.ok_or(PageError::NotFound)?;
    let word = ChoiceForm::parse(ctx)?
        .action
        .or_else(|| ctx.query.non_empty("do"))
        .unwrap_or_else(|| "refer".into());
    let mut known = MeasureKind::ALL.iter().map(|kind| kind.as_str()).chain(OTHER_ACTIONS);
    Ok((number, known.find(|known| *known == word).ok_or(PageError::NotFound)?))
}

/// The measures of a case that can be lifted from at least one of its domains.
pub(super) fn liftable(ctx: &RequestContext, number: u64) -> Result<Vec<&'static str>, PageError> {
    let case = cases::by_number(&ctx.view, number)?.ok_or(PageError::NotFound)?;
    let in_force = MeasureKind::ALL
        .iter()
        .copied()
        .filter(|kind| case.domains.iter().any(|it| it.measures.contains(kind)));
    Ok(in_force.filter(|kind| kind.is_reversible()).map(MeasureKind::as_str).collect())
}

async fn action_page(ctx: &RequestContext, number: u64, word: &str) -> Result<Page, PageError> {
    let picked = ChoiceForm::parse(ctx)?.pick;
    let registrars = registrar::options(ctx, ctx.t("abuse-same-registrar"))?;
    let mut fields = ActionForm::fields(ctx, word, &picked, registrars, &liftable(ctx, number)?);
    if word == "add" {
        fields.extend(NamesForm::fields(ctx));
    }

    let case = path(number);
    let mut form = review_form(ctx, &format!("{case}/act"), &case, fields);
    if word == "deadline" {
        // This action has no review.
        form.button = label(ctx, "do", word);
    }
    let page = subpage(ctx, label(ctx, "do", word))
        .breadcrumb(&case, title(ctx, number))
        .subtitle(label(ctx, "about", word))
        .form(form);

    // A transfer's new registrant is a contact of the new registrar, once that is chosen.
    let sponsor = registry::registrar::by_handle(&ctx.view, ctx.form.get("to"))?.map(|(id, _)| id);
    contact::picker::add(ctx, page, sponsor, "picker-same-registrant").await
}

/// The form of an action. A selection of domains is posted, because it may be too long for a URL.
pub async fn choose(ctx: RequestContext) -> PageResult {
    let (number, word) = chosen(&ctx)?;
    Ok(action_page(&ctx, number, word).await?.into())
}

pub async fn act(mut ctx: RequestContext) -> PageResult {
    let list = read_names(&mut ctx);
    let (number, word) = chosen(&ctx)?;
    let form = action_page(&ctx, number, word).await?;
    if contact::picker::is_search(&ctx) {
        return Ok(form.into());
    }
    let context = ctx.operation_context()?;

    let mut list = list.or_show(&form)?;
    let ActionForm { hours, ns, ds, to, registrant, measure, due, outcome, names, text, notify, .. } =
        ActionForm::parse(&ctx).or_show(&form)?;

    // No names mean all domains of the case, which a list of nothing but a header must not.
    if list.names.is_empty() && names.is_some() {
        return Err(form.error_at("names", ctx.t("abuse-names-hint")));
    }
    let names = if word == "add" { list.names.clone() } else { std::mem::take(&mut list.names) };
    let prepared = match word {
        "add" => AddCaseDomains { number, names, skip_unknown: true }.prepare(&context).await,
        "lift" => LiftMeasure { number, measure, names, text, notify }.prepare(&context).await,
        "close" => CloseDomainCase { number, outcome, text, notify }.prepare(&context).await,
        "deadline" => {
            let due = DateTime(due.ok_or_else(|| form.error_at("due", ctx.t("abuse-time-invalid")))?);
            return preview::execute(&ctx, SetCaseDeadline { number, due, text }, &path(number), form).await;
        }
        _ => {
            let name_servers = ns.iter().map(|name| idn::pasted_name(name).into_owned()).collect();
            let shrink = Some(review::shrink_choice(&ctx));
            let options = MeasureOptions { hours, name_servers, ds, to, registrant, shrink };
            TakeMeasure { number, measure: word.into(), names, text, notify, options }.prepare(&context).await
        }
    };

    let button = label(&ctx, "do", word);
    let heading = prepared.as_ref().ok().and_then(|it| command_title::of(&ctx, &it.command, ""));
    let heading = heading.unwrap_or_else(|| format!("{}: {button}", title(&ctx, number)));
    let dialog = Dialog::new(heading, button, path(number)).explain(label(&ctx, "about", word));
    let dialog = dialog.destructive(matches!(word, "hold" | "redirect" | "transfer" | "delete"));
    review::show(&ctx, prepared, dialog, form, &list).await
}
