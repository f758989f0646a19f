//! What a serious command does beyond the fields of objects. Its author and the second person both read this.

use crate::{
    ask::Ask,
    pages::{
        disclosure::{sealing, seat},
        requesters,
    },
    part::{Fact, Part, Sheet},
    problem::Problem,
    text::grouped,
};
use registry::{
    Verb, disclosure,
    dnssec::hex,
    money::{Currency, Discount, Money, Seller, TokenCreate, VatAt},
    person::Permission,
    verification::Decision,
};

/// How many removed, changed and added names of a list are shown, each.
const LISTED_MAX: usize = 500;

/// The id of each label, with its value.
type Rows = Vec<(&'static str, String)>;

/// `None`: the objects and entries that change say it all.
///
/// # Errors
/// A storage fault; sealed data can't be opened.
pub fn sheet(ask: &Ask, verb: &Verb) -> Result<Option<Sheet>, Problem> {
    let fact = |(id, value): (&str, String)| {
        Fact::new(ask.say(id), if value.is_empty() { ask.say("none") } else { value })
    };
    let facts: Vec<Fact> = rows(ask, verb)?.into_iter().map(fact).collect();
    Ok((!facts.is_empty())
        .then(|| Sheet::new("particulars", ask.say("what-changes")).part(Part::Facts(facts))))
}

fn rows(ask: &Ask, verb: &Verb) -> Result<Rows, Problem> {
    let requester =
        |kind, organisation| vec![("kind", requesters::kind(ask, kind)), ("organisation", organisation)];
    Ok(match verb {
        Verb::RequesterOpen(open) => {
            let mut rows = requester(open.kind, open.organisation.clone());
            if ask.may(Permission::DisclosureApprove) {
                let repository = ask.site.repository(&ask.view)?;
                let owner = disclosure::open_account(seat(ask, &repository), &open.name, &open.owner)
                    .map_err(sealing)?;
                rows.extend([("requester-person", owner.name), ("email", owner.email)]);
            }
            rows
        }
        Verb::RequesterToken(token) => {
            let account = disclosure::account(&ask.view, &token.name)?;
            account.map(|account| requester(account.kind, account.organisation)).unwrap_or_default()
        }
        Verb::SellerSet(set) => seller(ask, &set.seller),
        Verb::TokenCreate(create) => token(ask, create),
        Verb::Bid(bid) if bid.terms.is_gift => vec![("plan-charged", ask.say("free-of-charge"))],
        Verb::ImportBegin(begin) => {
            vec![("menu-zones", begin.zones.join(", ")), ("import-source", hex(&begin.source))]
        }
        Verb::PolicyApply(apply) => {
            let mut rows = Rows::new();
            for list in admin::list_changes(&ask.view, apply, LISTED_MAX)? {
                rows.push((
                    if list.key == "premium" { "listed-premium" } else { "listed-reserved" },
                    list.new,
                ));
                rows.extend(list.rows.into_iter().map(|row| ("listed-name", row)));
                let omitted: u64 = list.omitted.values().sum();
                rows.extend((omitted > 0).then(|| ("listed-omitted", grouped(&omitted.to_string()))));
            }
            rows
        }
        Verb::KeyRetire(retire) => {
            vec![("key-epoch", retire.epoch.to_string()), ("time", ask.texts.minute(retire.at))]
        }
        Verb::NodeRemove(remove) => vec![("node", remove.id.to_string()), ("role", remove.role.to_string())],
        Verb::RegistrarMoveAll(all) => vec![("from", all.from.clone()), ("to", all.to.clone())],
        Verb::RegistrarDistrust(distrust) => vec![("distrust-since", ask.texts.day(distrust.since))],
        Verb::CaseDecide(decide) => {
            let decision = match decide.decision {
                Decision::Extend { days } => {
                    ("case-extend", ask.tell("days", &[("n", i64::from(days).into())]))
                }
                Decision::Hold => ("what", ask.say("case-hold")),
                Decision::Withdraw => ("what", ask.say("case-withdraw")),
            };
            vec![decision, ("zone", or_all(ask, decide.zone.clone().unwrap_or_default()))]
        }
        _ => Rows::new(),
    })
}

fn or_all(ask: &Ask, some: String) -> String {
    if some.is_empty() { ask.say("list-all") } else { some }
}

fn list(items: impl Iterator<Item = String>) -> String {
    items.collect::<Vec<_>>().join(", ")
}

/// `1,200.00 EUR, 9.50 USD`
pub fn amounts(all: &[(Currency, i64)]) -> String {
    list(all.iter().map(|&(currency, units)| grouped(&Money { units, currency }.to_string())))
}

fn seller(ask: &Ask, seller: &Seller) -> Rows {
    let seat = &seller.address;
    let address = seat
        .street
        .iter()
        .chain(&seat.postal_code)
        .chain([&seat.city])
        .chain(&seat.state)
        .chain([&seat.country]);
    let rates = seller.rates.iter().map(|(from, rate)| {
        let since = ask.tell("since", &[("date", ask.texts.day(*from).into())]);
        format!("{}.{:02} % {since}", rate / 100, rate % 100)
    });
    let due = match seller.vat_at {
        VatAt::Invoice => "seller-tax-invoice",
        VatAt::Payment => "seller-tax-payment",
    };
    vec![
        ("seller-alone", amounts(&seller.alone.0)),
        ("name", seller.name.clone()),
        ("address", list(address.cloned())),
        ("vat-number", seller.vat_id.clone().unwrap_or_default()),
        ("seller-company", seller.company_id.clone().unwrap_or_default()),
        ("invoice-tax", list(rates)),
        ("seller-tax-due", ask.say(due)),
        ("currency", list(seller.currency.iter().map(ToString::to_string))),
        ("seller-invoice-day", seller.invoice_day.to_string()),
        ("seller-payment-days", seller.payment_days.to_string()),
    ]
}

fn token(ask: &Ask, create: &TokenCreate) -> Rows {
    let terms = &create.terms;
    let discount = match &terms.discount {
        None => ("token-discount", String::new()),
        Some(Discount::Percent(percent)) => ("token-discount", format!("{percent} %")),
        Some(Discount::Price(prices)) => ("first-year", amounts(prices)),
    };
    let mut rows = vec![
        ("zone", create.zone.clone()),
        ("what", ask.say(if terms.is_for_transfer { "price-transfer" } else { "price-create" })),
        discount,
        ("token-uses", create.uses.to_string()),
        ("names", or_all(ask, terms.labels.join(", "))),
        ("token-classes", terms.classes.join(", ")),
        ("registrars", or_all(ask, create.registrars.join(", "))),
    ];
    rows.extend(terms.from.map(|at| ("from", ask.texts.minute(at))));
    rows.extend(terms.until.map(|at| ("until-when", ask.texts.minute(at))));
    rows
}
