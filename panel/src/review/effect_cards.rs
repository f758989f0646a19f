//! Shows what a command would do. Its author and its approver see the same blocks, and the CLI shows the same details.

use super::{dry_run::Step, policy};
use crate::{
    components::{Alert, Block, Card, Property, Section, Severity},
    field_changes,
    i18n::group_digits,
    page_error::PageError,
    pages::{billing::account_statement, bulk, contact, disclosure::requester_accounts, verification},
    request_context::RequestContext,
};
use operations::{CommandDetails, Effect, format_address, format_rate, settings_pairs};
use registry::{
    Command, Timestamp,
    audit::history::{ChangeKind, CommandPreview, ObjectDiff, ObjectKind},
    auth::{
        Permission,
        api_token::LIFETIME_DEFAULT_DAYS,
        approval::{self, ApprovalSettingsSet},
    },
    billing::{Currency, Discount, Money, Seller, TokenTerms, VatAt},
    tld::{KEYS, ReservationType},
    types::dnssec::hex,
    verification::CaseDecision,
};
use storage::View;

/// How many of the objects that a case changes are shown field by field.
const CASE_OBJECTS_MAX: usize = 5;

/// The id of each label, with its value.
type Rows = Vec<(&'static str, String)>;

/// The warnings, effects and changed objects of a command. `preview` is its dry run on `view`.
pub async fn blocks(
    ctx: &RequestContext,
    view: View,
    command: &Command,
    preview: &CommandPreview,
) -> Result<Vec<Block>, PageError> {
    // An approver confirms the command that waits, not the grant.
    let waiting = match command {
        Command::ApprovalGrant(grant) => approval::by_number(&view, grant.number)?.planned,
        _ => None,
    };
    let command = waiting.as_deref().unwrap_or(command);

    let refunds = crate::pages::billing::charges::review_card(ctx, command)?;
    // a registrar's command can also post to the account of another registrar
    let entries = if ctx.is_staff() && refunds.is_none() { preview.entries.clone() } else { Vec::new() };
    let details = CommandDetails::new(&ctx.operation_context()?, view, command.clone(), entries).await?;
    let mut blocks = super::warnings::alerts(ctx, [preview])?;
    blocks.extend(super::warnings::remaining(ctx, [command])?);
    blocks.extend(detail_blocks(ctx, command, &details)?);
    blocks.extend(refunds.map(Block::Card));
    if let Command::UserRemove(it) = command
        && let Some(warning) = crate::pages::developers::tokens::removal_warning(ctx, &it.name)?
    {
        blocks.insert(0, Alert::new(Severity::Warn, warning).into());
    }
    if let Command::UserRemove(it) = command
        && ctx.has_permission(Permission::UserManage)
    {
        blocks.push(Block::Card(crate::pages::auth::known_credentials::review_card(ctx, &it.name).await?));
    }
    if let Command::PolicySet(set) = command
        && details.policy.iter().any(|change| change.key == "phases")
    {
        blocks.extend(crate::pages::tld::timeline(ctx, &set.policy).map(Block::Card));
    }
    if let Command::RegistrarFreeze(it) = command {
        blocks.splice(0..0, crate::pages::registrar::freeze::review_warning(ctx, &it.handle)?);
    }
    if let Command::BulkStart(it) = command {
        blocks.splice(0..0, crate::pages::bulk::review::selection_card(ctx, it).map(Block::Card));
    }
    if matches!(command, Command::BulkStart(it) if it.waives_fees) {
        blocks.insert(0, Alert::new(Severity::Info, ctx.t("bulk-fees-waived")).into());
    }
    blocks.extend(crate::pages::notices::review_card(ctx, command).map(Block::Card));
    if let Command::DomainMove(it) = command
        && let Ok(name) = registry::DomainName::parse(&it.name)
        && registry::restriction::is_restricted(&ctx.view, &name)?
    {
        blocks.insert(0, Alert::new(Severity::Warn, ctx.t("move-domain-restricted")).into());
    }

    // a case lists its domains, and all of them change alike
    let is_case = matches!(
        command,
        Command::DomainCaseOpen(_) | Command::DomainCaseAct(_) | Command::DomainCasesClose(_)
    );
    for (at, object) in
        preview.objects.iter().take(if is_case { CASE_OBJECTS_MAX } else { usize::MAX }).enumerate()
    {
        let object = contact::with_personal_data(ctx, command, object)?;
        blocks.extend(
            object_card(ctx, &object, format!("change-{at}"), !details.policy.is_empty()).map(Block::Card),
        );
    }
    Ok(blocks)
}

/// The objects that the steps of a change create or update.
pub fn step_cards<'s>(
    ctx: &RequestContext,
    steps: impl Iterator<Item = (&'s Step, &'s CommandPreview)>,
) -> Result<Vec<Block>, PageError> {
    let mut cards = Vec::new();
    for (step, preview) in steps {
        for object in &preview.objects {
            let object = contact::with_personal_data(ctx, &step.command, object)?;
            cards.extend(object_card(ctx, &object, format!("step-{}", cards.len()), false).map(Block::Card));
        }
    }
    Ok(cards)
}

pub fn detail_blocks(
    ctx: &RequestContext,
    command: &Command,
    details: &CommandDetails,
) -> Result<Vec<Block>, PageError> {
    let CommandDetails { effects, policy, warnings, caveats } = details;
    let mut blocks: Vec<Block> =
        warnings.iter().cloned().map(|text| Alert::new(Severity::Warn, text).into()).collect();
    blocks.extend(caveats.iter().flat_map(|caveat| super::caveats::blocks(ctx, caveat)));
    blocks.extend(effect_blocks(ctx, command, effects));
    blocks.extend(policy::blocks(ctx, command, policy)?);
    Ok(blocks)
}

pub fn effect_blocks(ctx: &RequestContext, command: &Command, effects: &[Effect]) -> Vec<Block> {
    let rows: Rows = match (command, effects) {
        (_, []) => return Vec::new(),
        (_, [Effect::BulkJob(review)]) => return bulk::review::blocks(ctx, review),
        // All labels of a batch change alike.
        (Command::LabelBatch(batch), [first, ..]) => {
            let name =
                |label: &String| registry::view::both_forms(&format!("{label}.{}", batch.tld)).into_owned();
            let names = ("names", Vec::from_iter(batch.labels.iter().map(name)).join(", "));
            [names].into_iter().chain(effect_rows(ctx, first).into_iter().skip(1)).collect()
        }
        _ => effects.iter().flat_map(|effect| effect_rows(ctx, effect)).collect(),
    };
    let property = |(id, value): (&str, String)| {
        Property::new(ctx.t(id), if value.is_empty() { ctx.t("none") } else { value })
    };
    let properties = Section::Properties(rows.into_iter().map(property).collect());
    vec![Card::new("effects", ctx.t("what-changes")).section(properties).into()]
}

/// The changes to one object. If `shows_policy`, another card has those of a TLD's policy.
fn object_card(ctx: &RequestContext, object: &ObjectDiff, id: String, shows_policy: bool) -> Option<Card> {
    let mut changes = object.changes.clone();
    if shows_policy && object.kind == ObjectKind::Tld {
        changes.retain(|change| KEYS.iter().all(|key| key.name != change.field));
    }
    if changes.is_empty() && object.change_kind == ChangeKind::Changed {
        return None;
    }

    let title = match object.change_kind {
        ChangeKind::Created => "plan-created",
        ChangeKind::Changed => "plan-changed",
        ChangeKind::Deleted => "plan-deleted",
    };
    let title = match (object.change_kind, object.kind) {
        (ChangeKind::Created, ObjectKind::Contact) => "review-new-contact",
        (ChangeKind::Created, ObjectKind::Host) => "review-new-host",
        _ => title,
    };

    let title = ctx.t_args(title, &[("name", registry::view::both_forms(&object.name).into_owned().into())]);
    let table = field_changes::diff_table(ctx, title.clone(), &changes).diff_style();
    Some(Card::new(id, title).section(table))
}

fn effect_rows(ctx: &RequestContext, effect: &Effect) -> Rows {
    match effect.clone() {
        Effect::Post { registrar, money, kind } => {
            let amount = group_digits(&money.to_string());
            let kind = account_statement::kind_label(ctx, kind);
            vec![("approval-balance", format!("{registrar}: {amount} ({kind})"))]
        }
        Effect::Case(effect) => crate::pages::cases::review::effect_rows(ctx, effect),
        Effect::Billing(effect) => vec![account_statement::effect_row(ctx, &effect)],
        Effect::SetExpiryExemption { name, is_exempt } => {
            let text = ctx.t(if is_exempt { "expiry-exempt-text" } else { "expiry-unexempt-text" });
            vec![("name", registry::view::both_forms(&name).into_owned()), ("expiry-exemption", text)]
        }
        Effect::DecideCreate { roid, registrar, registrant } => applicant_rows(roid, registrar, registrant),
        Effect::WaiveFee => vec![("plan-charged", ctx.t("free-of-charge"))],
        Effect::SetSeller(seller) => seller_rows(ctx, *seller),
        Effect::CreateToken { tld, terms, registrars, uses } => {
            let mut rows = vec![("zone", tld), ("token-uses", uses.to_string())];
            rows.push(("registrars", or_all(ctx, registrars.join(", "))));
            [rows, token_rows(ctx, terms)].concat()
        }
        Effect::AdmitRequester { organisation, kind } => {
            vec![("kind", requester_accounts::kind_label(ctx, kind)), ("organisation", organisation)]
        }
        Effect::RequesterContact { name, email } => vec![("requester-person", name), ("email", email)],
        Effect::MoveAllObjects { from, to } => vec![("from", from), ("to", to)],
        Effect::RevokeAttestations { since } => vec![("distrust-since", ctx.texts.date(since))],
        Effect::UserEmail { email, .. } => vec![("accounts-email", email.unwrap_or_default())],
        Effect::Invite { user, is_reset } => {
            let text = if is_reset { "accounts-effect-reset" } else { "accounts-effect-invite" };
            vec![("accounts-invitation", ctx.t_args(text, &[("name", user.into())]))]
        }
        Effect::Erase { contacts, versions } => vec![
            ("privacy-erased-contacts", contacts.to_string()),
            ("privacy-erased-versions", versions.to_string()),
        ],
        Effect::OpenCase { level } => vec![("case-level", level)],
        Effect::ReviewClaims { verified, failed, insufficient } => {
            let all = [
                ("claims-verified", verified),
                ("claims-failed", failed),
                ("claims-insufficient", insufficient),
            ];
            let verdicts = all.into_iter().filter(|(_, claims)| !claims.is_empty());
            verdicts.map(|(id, claims)| (id, verification::cases::claim_labels(ctx, claims))).collect()
        }
        Effect::DecideCase { decision, tld } => {
            let decision = match decision {
                CaseDecision::Extend { days } => {
                    ("case-extend", ctx.t_args("days", &[("n", i64::from(days).into())]))
                }
                CaseDecision::Hold => ("what", ctx.t("case-hold")),
                CaseDecision::Withdraw => ("what", ctx.t("case-withdraw")),
            };
            vec![decision, ("zone", or_all(ctx, tld.unwrap_or_default()))]
        }
        Effect::Reserve { name, kind, note } => {
            vec![("name", name), ("after", reservation_label(ctx, kind)), ("note", note)]
        }
        Effect::Unreserve { name, kind } => {
            vec![("name", name), ("before", reservation_label(ctx, kind)), ("after", String::new())]
        }
        Effect::SetPremiumClass { name, class } => {
            vec![("name", name), ("price-class", class.unwrap_or_else(|| ctx.t("price-standard")))]
        }
        Effect::SetSettings(settings) => settings_pairs(&settings)
            .into_iter()
            .map(|(key, value)| ("rule", format!("{key} = {value}")))
            .collect(),
        Effect::BeginImport { tlds, source } => {
            vec![("menu-zones", tlds.join(", ")), ("import-source", hex(&source))]
        }
        Effect::RetireKey { epoch, at } => {
            vec![("key-epoch", epoch.to_string()), ("time", ctx.texts.date_time(at))]
        }
        Effect::RemoveNode { id, role } => vec![("node", id.to_string()), ("role", role)],
        Effect::CreateApiToken { scopes, expires } => api_token_rows(ctx, &scopes, expires),
        Effect::SetApprovalSettings(set) => approval_settings_rows(ctx, set),
        Effect::ReleaseRemovals { source, names } => {
            let source = match source.as_str() {
                "staff" | "system" => ctx.t(&format!("withheld-{source}")),
                handle => crate::pages::registrar::name_of(ctx, handle),
            };
            vec![("withheld-leaving", format!("{source}: {}", crate::i18n::format_count(names)))]
        }
        // It has blocks of its own.
        Effect::BulkJob(_) => Vec::new(),
    }
}

fn applicant_rows(roid: String, registrar: String, registrant: Option<String>) -> Rows {
    let applicant = registrant.map(|handle| ("pending-create-applicant", handle));
    applicant.into_iter().chain([("registrar", registrar), ("pending-create-roid", roid)]).collect()
}

fn api_token_rows(ctx: &RequestContext, scopes: &[String], expires: Option<Timestamp>) -> Rows {
    let expires = expires.unwrap_or(ctx.state_time().plus_days(LIFETIME_DEFAULT_DAYS));
    vec![("dev-scopes", or_all(ctx, scopes.join(", "))), ("expires", ctx.texts.date(expires))]
}

fn approval_settings_rows(ctx: &RequestContext, set: ApprovalSettingsSet) -> Rows {
    let ApprovalSettingsSet { registrar_access, payments } = set;
    let state = |is_on: bool| ctx.t(if is_on { "approval-setting-on" } else { "approval-setting-off" });
    let all = [("approval-registrar-access", registrar_access), ("approval-payments", payments)];
    all.into_iter().filter_map(|(id, is_on)| Some((id, state(is_on?)))).collect()
}

fn reservation_label(ctx: &RequestContext, kind: ReservationType) -> String {
    ctx.t(match kind {
        ReservationType::Reserved => "mark-reserved",
        ReservationType::Blocked => "mark-blocked",
        ReservationType::Token => "mark-token",
    })
}

fn or_all(ctx: &RequestContext, some: String) -> String {
    if some.is_empty() { ctx.t("list-all") } else { some }
}

/// `1,200.00 EUR, 9.50 USD`
pub fn format_amounts(all: &[(Currency, i64)]) -> String {
    let amounts = all.iter().map(|&(currency, units)| group_digits(&Money { units, currency }.to_string()));
    amounts.collect::<Vec<_>>().join(", ")
}

fn seller_rows(ctx: &RequestContext, seller: Seller) -> Rows {
    let Seller {
        name,
        address,
        vat_id,
        company_id,
        rates,
        approval_threshold,
        invoice_day,
        vat_at,
        payment_days,
        currency,
        bank_accounts,
    } = seller;

    let rates = rates.into_iter().map(|(from, rate)| {
        let since = ctx.t_args("since", &[("date", ctx.texts.date(from).into())]);
        if from.0 > 0 { format!("{} {since}", format_rate(rate)) } else { format_rate(rate) }
    });
    let banks = bank_accounts.iter().map(ToString::to_string);
    let due = match vat_at {
        VatAt::Invoice => "seller-tax-invoice",
        VatAt::Payment => "seller-tax-payment",
    };

    vec![
        ("seller-alone", format_amounts(&approval_threshold.0)),
        ("name", name),
        ("address", format_address(&address)),
        ("vat-number", vat_id.unwrap_or_default()),
        ("seller-company", company_id.unwrap_or_default()),
        ("invoice-tax", rates.collect::<Vec<_>>().join(", ")),
        ("seller-tax-due", ctx.t(due)),
        ("currency", currency.map(|currency| currency.to_string()).unwrap_or_default()),
        ("seller-invoice-day", invoice_day.to_string()),
        ("seller-payment-days", payment_days.to_string()),
        ("billing-bank-accounts", banks.collect::<Vec<_>>().join(", ")),
    ]
}

fn token_rows(ctx: &RequestContext, terms: TokenTerms) -> Rows {
    let TokenTerms { labels, classes, from, until, is_for_transfer, discount } = terms;
    let discount = match discount {
        None => ("token-discount", String::new()),
        Some(Discount::Percent(percent)) => ("token-discount", format!("{percent} %")),
        Some(Discount::Price(prices)) => ("first-year", format_amounts(&prices)),
    };
    let mut rows = vec![
        ("what", ctx.t(if is_for_transfer { "price-transfer" } else { "price-create" })),
        discount,
        ("names", or_all(ctx, labels.join(", "))),
        ("token-classes", classes.join(", ")),
    ];
    rows.extend(from.map(|at| ("from", ctx.texts.date_time(at))));
    rows.extend(until.map(|at| ("until-when", ctx.texts.date_time(at))));
    rows
}
