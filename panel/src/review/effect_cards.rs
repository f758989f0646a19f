//! Shows what a command would do. Its author and its approver see the same blocks, and the CLI shows the same details.

use super::{dry_run::Step, policy, record_cards};
use crate::{
    components::{Alert, Block, Card, Line, Property, Section, Severity},
    i18n::group_digits,
    page_error::PageError,
    pages::{self, billing::account_statement, bulk, contact, disclosure::requester_accounts, verification},
    request_context::RequestContext,
};
use operations::{
    comparison::ComparedKind,
    dry_run::{CommandDetails, Effect},
};
use registry::{
    Command,
    audit::history::CommandPreview,
    auth::{Permission, approval},
    billing::{Currency, Money},
    bulk::BulkWork,
    tld::KEYS,
    types::dnssec::hex,
    verification::CaseDecision,
};
use storage::View;

/// How many of the objects that a case changes are shown field by field.
const CASE_OBJECTS_MAX: usize = 5;

/// The label of a row whose value is a contact.
const APPLICANT: &str = "pending-create-applicant";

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
    let request = if let Command::ApprovalGrant(grant) = command { Some(grant.number) } else { None };
    let command = &approval::effective_command(&view, command)?;

    let mut comparison = record_cards::compare(ctx, &view, preview)?;
    let refunds = pages::billing::charges::review_card(ctx, command)?;
    // a registrar's command can also post to the account of another registrar
    let entries = if ctx.is_staff() && refunds.is_none() { preview.entries.clone() } else { Vec::new() };
    let mut details = CommandDetails::new(&ctx.operation_context()?, view, command.clone(), entries).await?;
    if let Some(number) = request {
        details = details.of_request(number);
    }

    let (mut blocks, last) = own_blocks(ctx, command, &details).await?;
    blocks.extend(super::warnings::alerts(ctx, [preview])?);
    blocks.extend(super::caveats::of_staff(ctx, [(command.object(), preview)])?);
    blocks.extend(super::warnings::remaining(ctx, [command])?);
    blocks.extend(detail_blocks(ctx, command, &details)?);
    blocks.extend(refunds.map(Block::Card));
    blocks.extend(pages::disclosure::queue::review_blocks(ctx, command, &preview.outcome)?);
    blocks.extend(last.map(Block::Card));

    // The policy has a card of its own.
    comparison.omit_planned_labels(&details.policy);
    let mut records = comparison.records;
    for record in &mut records {
        contact::add_personal_data(ctx, command, record)?;
        if record.kind == ComparedKind::Tld && !details.policy.is_empty() {
            record.fields.retain(|field| KEYS.iter().all(|key| key.name != field.name));
        }
    }

    // a case lists its domains, and all of them change alike
    if matches!(
        command,
        Command::DomainCaseOpen(_) | Command::DomainCaseAct(_) | Command::DomainCasesClose(_)
    ) {
        let objects = preview.objects.len();
        records.drain(objects.min(CASE_OBJECTS_MAX)..objects);
    }
    blocks.extend(record_cards::cards(ctx, &records, "change"));
    Ok(blocks)
}

/// What only one kind of command has: blocks for the top of its review, and a card that follows its effects.
async fn own_blocks(
    ctx: &RequestContext,
    command: &Command,
    details: &CommandDetails,
) -> Result<(Vec<Block>, Option<Card>), PageError> {
    let mut first = Vec::new();
    let mut last = None;
    match command {
        Command::UserRemove(it) => {
            let warning = pages::developers::tokens::removal_warning(ctx, &it.name)?;
            first.extend(warning.map(|text| Alert::new(Severity::Warn, text).into()));
            if ctx.has_permission(Permission::UserManage) {
                last = Some(pages::auth::known_credentials::review_card(ctx, &it.name).await?);
            }
        }
        Command::PolicySet(set) if details.policy.iter().any(|change| change.key == "phases") => {
            last = pages::tld::timeline(ctx, &set.policy);
        }
        Command::RegistrarFreeze(it) => {
            first.extend(pages::registrar::freeze::review_warning(ctx, &it.handle)?);
        }
        Command::BulkStart(it) => {
            if let Some(text) = bulk::review::waiver_text(ctx, it) {
                first.push(Alert::new(Severity::Info, text).into());
            }
            first.extend(bulk::review::selection_card(ctx, it).map(Block::Card));
            if let BulkWork::Contact { old, new, .. } = &it.work {
                let contacts = [("before", old), ("after", new)]
                    .map(|(id, handle)| Property::new(ctx.t(id), contact::link(ctx, handle)));
                let card = Card::new("contacts", ctx.t("menu-contacts"));
                first.push(card.section(Section::Properties(contacts.into())).into());
            }
        }
        Command::DomainMove(it) => {
            if let Ok(name) = registry::DomainName::parse(&it.name)
                && registry::restriction::is_restricted(&ctx.view, &name)?
            {
                first.push(Alert::new(Severity::Warn, ctx.t("move-domain-restricted")).into());
            }
        }
        Command::HostUpdate(it) if ctx.is_staff() => first.extend(pages::host::usage_note(ctx, &it.name)?),
        _ => last = pages::notices::review_card(ctx, command),
    }
    Ok((first, last))
}

/// The objects that the steps of a change create or update.
pub fn step_cards<'s>(
    ctx: &RequestContext,
    steps: impl Iterator<Item = (&'s Step, &'s CommandPreview)>,
) -> Result<Vec<Block>, PageError> {
    let mut records = Vec::new();
    for (step, preview) in steps {
        for mut record in record_cards::compare(ctx, &ctx.view, preview)?.records {
            contact::add_personal_data(ctx, &step.command, &mut record)?;
            records.push(record);
        }
    }
    Ok(record_cards::cards(ctx, &records, "step"))
}

pub fn detail_blocks(
    ctx: &RequestContext,
    command: &Command,
    details: &CommandDetails,
) -> Result<Vec<Block>, PageError> {
    let mut blocks = alerts(ctx, details);
    blocks.extend(effect_blocks(ctx, &details.effects));
    blocks.extend(policy::blocks(ctx, command, &details.policy)?);
    Ok(blocks)
}

pub fn alerts(ctx: &RequestContext, details: &CommandDetails) -> Vec<Block> {
    let warnings = details.warnings.iter().map(|text| Alert::new(Severity::Warn, text.as_str()).into());
    warnings.chain(details.caveats.iter().flat_map(|caveat| super::caveats::blocks(ctx, caveat))).collect()
}

/// Each effect as `label: value`, for a row of a bulk review.
pub fn effect_lines(ctx: &RequestContext, effects: &[Effect]) -> Vec<Line> {
    let rows = effects.iter().flat_map(|effect| effect_rows(ctx, effect));
    rows.map(|(id, value)| format!("{}: {value}", ctx.t(id)).into()).collect()
}

pub fn effect_blocks(ctx: &RequestContext, effects: &[Effect]) -> Vec<Block> {
    let rows: Rows = match effects {
        [] => return Vec::new(),
        [Effect::BulkJob(review)] => return bulk::review::blocks(ctx, review),
        _ => effects.iter().flat_map(|effect| effect_rows(ctx, effect)).collect(),
    };
    let property = |(id, value): (&str, String)| {
        let value = match id {
            _ if value.is_empty() => ctx.t("none").into(),
            APPLICANT => contact::link(ctx, &value),
            _ => value.into(),
        };
        Property::new(ctx.t(id), value)
    };
    let properties = Section::Properties(rows.into_iter().map(property).collect());
    vec![Card::new("effects", ctx.t("what-changes")).section(properties).into()]
}

fn effect_rows(ctx: &RequestContext, effect: &Effect) -> Rows {
    match effect.clone() {
        Effect::Post { registrar, money, kind } => {
            let amount = group_digits(&money.to_string());
            let kind = account_statement::kind_label(ctx, kind);
            vec![("approval-balance", format!("{registrar}: {amount} ({kind})"))]
        }
        Effect::Case(effect) => pages::cases::review::effect_rows(ctx, effect),
        Effect::Billing(effect) => vec![account_statement::effect_row(ctx, &effect)],
        Effect::SetExpiryExemption { name, is_exempt } => {
            let text = ctx.t(if is_exempt { "expiry-exempt-text" } else { "expiry-unexempt-text" });
            vec![("name", registry::types::idn::both_forms(&name).into_owned()), ("expiry-exemption", text)]
        }
        Effect::DecideCreate { roid, registrar, registrant } => applicant_rows(roid, registrar, registrant),
        Effect::WaiveFee => vec![("plan-charged", ctx.t("free-of-charge"))],
        Effect::AdmitRequester { organisation, kind } => {
            vec![("kind", requester_accounts::kind_label(ctx, kind)), ("organisation", organisation)]
        }
        Effect::RequesterContact { name, email } => vec![("requester-person", name), ("email", email)],
        Effect::MoveAllObjects { from, to } => vec![("from", from), ("to", to)],
        Effect::RevokeAttestations { since } => vec![("distrust-since", ctx.texts.date(since))],
        Effect::UserEmail { email, .. } => vec![("accounts-email", email)],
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
        Effect::BeginImport { tlds, source } => {
            vec![("menu-zones", tlds.join(", ")), ("import-source", hex(&source))]
        }
        Effect::RemoveNode { id, role } => vec![("node", id.to_string()), ("role", role)],
        Effect::ReleaseRemovals { source, names } => {
            let source = match source.as_str() {
                "staff" | "system" => ctx.t(&format!("withheld-{source}")),
                handle => pages::registrar::name_of(ctx, handle),
            };
            vec![("withheld-leaving", format!("{source}: {}", crate::i18n::format_count(names)))]
        }
        // It has blocks of its own.
        Effect::BulkJob(_) => Vec::new(),
    }
}

fn applicant_rows(roid: String, registrar: String, registrant: Option<String>) -> Rows {
    let applicant = registrant.map(|handle| (APPLICANT, handle));
    applicant.into_iter().chain([("registrar", registrar), ("pending-create-roid", roid)]).collect()
}

fn or_all(ctx: &RequestContext, some: String) -> String {
    if some.is_empty() { ctx.t("list-all") } else { some }
}

/// `1,200.00 EUR, 9.50 USD`
pub fn format_amounts(all: &[(Currency, i64)]) -> String {
    let amounts = all.iter().map(|&(currency, units)| group_digits(&Money { units, currency }.to_string()));
    amounts.collect::<Vec<_>>().join(", ")
}
