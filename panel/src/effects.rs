//! The effects of a command beyond the fields of objects. Both its author and its approver see them.

use crate::{
    components::{Card, Property, Section},
    error::PageError,
    i18n::group_digits,
    pages::{
        disclosure_request::{seal_error, sealing_context},
        requester_accounts,
    },
    request::RequestContext,
};
use registry::{
    Command,
    auth::Permission,
    billing::{Currency, Discount, Money, Seller, TokenCreate, VatAt},
    disclosure,
    types::dnssec::hex,
    verification::CaseDecision,
};

/// How many removed, changed and added names of a list are shown, each.
const LISTED_MAX: usize = 500;

/// The id of each label, with its value.
type Rows = Vec<(&'static str, String)>;

/// `None`: the changed objects and ledger entries show everything.
pub fn effects_card(ctx: &RequestContext, command: &Command) -> Result<Option<Card>, PageError> {
    let property = |(id, value): (&str, String)| {
        Property::new(ctx.t(id), if value.is_empty() { ctx.t("none") } else { value })
    };
    let properties: Vec<Property> = effect_rows(ctx, command)?.into_iter().map(property).collect();
    Ok((!properties.is_empty())
        .then(|| Card::new("particulars", ctx.t("what-changes")).section(Section::Properties(properties))))
}

fn effect_rows(ctx: &RequestContext, command: &Command) -> Result<Rows, PageError> {
    let requester = |kind, organisation| {
        vec![("kind", requester_accounts::kind_label(ctx, kind)), ("organisation", organisation)]
    };
    Ok(match command {
        Command::RequesterOpen(open) => {
            let mut rows = requester(open.kind, open.organisation.clone());
            if ctx.has_permission(Permission::DisclosureApprove) {
                let repository = ctx.panel.repository(&ctx.view)?;
                let owner =
                    disclosure::open_account(sealing_context(ctx, &repository), &open.name, &open.owner)
                        .map_err(seal_error)?;
                rows.extend([("requester-person", owner.name), ("email", owner.email)]);
            }
            rows
        }
        Command::RequesterToken(token) => {
            let account = disclosure::find_account(&ctx.view, &token.name)?;
            account.map(|account| requester(account.kind, account.organisation)).unwrap_or_default()
        }
        Command::SellerSet(set) => seller_rows(ctx, &set.seller),
        Command::TokenCreate(create) => token_rows(ctx, create),
        Command::CommandWithTerms(bid) if bid.terms.waives_fee => {
            vec![("plan-charged", ctx.t("free-of-charge"))]
        }
        Command::ImportBegin(begin) => {
            vec![("menu-zones", begin.tlds.join(", ")), ("import-source", hex(&begin.source))]
        }
        Command::PolicyApply(apply) => {
            let mut rows = Rows::new();
            for list in operations::list_changes(&ctx.view, apply, LISTED_MAX)? {
                rows.push((
                    if list.key == "premium" { "listed-premium" } else { "listed-reserved" },
                    list.new,
                ));
                rows.extend(list.rows.into_iter().map(|row| ("listed-name", row)));
                let omitted: u64 = list.omitted.values().sum();
                rows.extend((omitted > 0).then(|| ("listed-omitted", group_digits(&omitted.to_string()))));
            }
            rows
        }
        Command::KeyRetire(retire) => {
            vec![("key-epoch", retire.epoch.to_string()), ("time", ctx.texts.date_time(retire.at))]
        }
        Command::NodeRemove(remove) => {
            vec![("node", remove.id.to_string()), ("role", remove.role.to_string())]
        }
        Command::RegistrarMoveAll(all) => vec![("from", all.from.clone()), ("to", all.to.clone())],
        Command::RevokeAttestations(distrust) => vec![("distrust-since", ctx.texts.date(distrust.since))],
        Command::CaseDecide(decide) => {
            let decision = match decide.decision {
                CaseDecision::Extend { days } => {
                    ("case-extend", ctx.t_args("days", &[("n", i64::from(days).into())]))
                }
                CaseDecision::Hold => ("what", ctx.t("case-hold")),
                CaseDecision::Withdraw => ("what", ctx.t("case-withdraw")),
            };
            vec![decision, ("zone", or_all(ctx, decide.tld.clone().unwrap_or_default()))]
        }
        _ => Rows::new(),
    })
}

fn or_all(ctx: &RequestContext, some: String) -> String {
    if some.is_empty() { ctx.t("list-all") } else { some }
}

fn join(items: impl Iterator<Item = String>) -> String {
    items.collect::<Vec<_>>().join(", ")
}

/// `1,200.00 EUR, 9.50 USD`
pub fn format_amounts(all: &[(Currency, i64)]) -> String {
    join(all.iter().map(|&(currency, units)| group_digits(&Money { units, currency }.to_string())))
}

fn seller_rows(ctx: &RequestContext, seller: &Seller) -> Rows {
    let postal = &seller.address;
    let address = postal
        .street
        .iter()
        .chain(&postal.postal_code)
        .chain([&postal.city])
        .chain(&postal.state)
        .chain([&postal.country]);
    let rates = seller.rates.iter().map(|(from, rate)| {
        let since = ctx.t_args("since", &[("date", ctx.texts.date(*from).into())]);
        format!("{}.{:02} % {since}", rate / 100, rate % 100)
    });
    let due = match seller.vat_at {
        VatAt::Invoice => "seller-tax-invoice",
        VatAt::Payment => "seller-tax-payment",
    };
    vec![
        ("seller-alone", format_amounts(&seller.approval_threshold.0)),
        ("name", seller.name.clone()),
        ("address", join(address.cloned())),
        ("vat-number", seller.vat_id.clone().unwrap_or_default()),
        ("seller-company", seller.company_id.clone().unwrap_or_default()),
        ("invoice-tax", join(rates)),
        ("seller-tax-due", ctx.t(due)),
        ("currency", join(seller.currency.iter().map(ToString::to_string))),
        ("seller-invoice-day", seller.invoice_day.to_string()),
        ("seller-payment-days", seller.payment_days.to_string()),
    ]
}

fn token_rows(ctx: &RequestContext, create: &TokenCreate) -> Rows {
    let terms = &create.terms;
    let discount = match &terms.discount {
        None => ("token-discount", String::new()),
        Some(Discount::Percent(percent)) => ("token-discount", format!("{percent} %")),
        Some(Discount::Price(prices)) => ("first-year", format_amounts(prices)),
    };
    let mut rows = vec![
        ("zone", create.tld.clone()),
        ("what", ctx.t(if terms.is_for_transfer { "price-transfer" } else { "price-create" })),
        discount,
        ("token-uses", create.uses.to_string()),
        ("names", or_all(ctx, terms.labels.join(", "))),
        ("token-classes", terms.classes.join(", ")),
        ("registrars", or_all(ctx, create.registrars.join(", "))),
    ];
    rows.extend(terms.from.map(|at| ("from", ctx.texts.date_time(at))));
    rows.extend(terms.until.map(|at| ("until-when", ctx.texts.date_time(at))));
    rows
}
