//! Finds what a file adds that would have no effect, or close the TLD by accident: usually a typing error. What is in
//! the policy already may stay, since old prices and promotions outlive their phases, classes and currencies.

use registry::{
    Timestamp,
    billing::{Discount, PriceRow, PricedCommand, Promotion, STANDARD},
    tld::{Policy, PolicyError},
};

/// The most characters in the name of a class, a promotion or a phase.
const NAME_MAX: usize = 64;

/// `old` is `None` for a new TLD.
pub(crate) fn check(old: Option<&Policy>, new: &Policy, now: Timestamp) -> Vec<PolicyError> {
    let mut errors = Vec::new();
    let mut add = |key, nth, found: Option<(&'static str, String)>| {
        errors.extend(found.map(|(beside, must)| PolicyError { key, conflicts_with: beside, nth, must }));
    };

    for (n, row) in new.price.iter().enumerate() {
        if old.is_none_or(|old| !old.price.contains(row)) {
            add("price", Some(n), check_name("price", &row.class).or_else(|| check_price(new, n, row)));
        }
    }

    for (n, promotion) in new.promotion.iter().enumerate() {
        if old.is_none_or(|old| !old.promotion.contains(promotion)) {
            add(
                "promotion",
                Some(n),
                check_name("promotion", &promotion.name).or_else(|| check_promotion(new, promotion)),
            );
        }
    }

    for (n, phase) in new.phases.iter().enumerate() {
        if old.is_none_or(|old| !old.phases.contains(phase)) {
            add("phases", Some(n), check_name("phases", &phase.phase));
        }
    }

    if old.is_none_or(|old| (&old.early_access, &old.currencies) != (&new.early_access, &new.currencies)) {
        add("early_access", None, check_early_access(new, now));
    }

    errors
}

/// The key that a value conflicts with, and the words after "must".
type Finding = Option<(&'static str, String)>;

/// Names are shown in replies, statements and invoices.
fn check_name(key: &'static str, name: &str) -> Finding {
    let is_name = (1..=NAME_MAX).contains(&name.chars().count()) && !name.contains(char::is_control);
    (!is_name).then(|| (key, format!("have names of 1 to {NAME_MAX} printable characters")))
}

fn check_price(policy: &Policy, nth: usize, row: &PriceRow) -> Finding {
    let phases: Vec<&str> = policy.phases.iter().map(|phase| &*phase.phase).collect();
    if let Some(phase) = row.phase.as_deref().filter(|phase| !phases.contains(phase)) {
        let names = if phases.is_empty() { "none".to_owned() } else { phases.join(", ") };
        return Some((
            "phases",
            format!("name a phase that is in phases: {phase} is not. There are: {names}"),
        ));
    }
    if policy.is_priced() && !policy.currencies.contains(&row.currency) {
        return Some(("currencies", format!("be in one of the currencies: {} is not", row.currency)));
    }
    let is_twin = |other: &&PriceRow| {
        (other.currency, &other.class, &other.whom, &other.phase, other.from, other.until)
            == (row.currency, &row.class, &row.whom, &row.phase, row.from, row.until)
    };
    let hides = |other: &PriceRow, column| other.price(column).and(row.price(column)).is_some();
    let mut twins = policy.price[nth + 1..].iter().filter(is_twin);
    let column = twins.find_map(|twin| PricedCommand::ALL.into_iter().find(|column| hides(twin, *column)))?;
    Some((
        "price",
        format!("have each price once: a later row sets {} for the same names and time", column.as_str()),
    ))
}

fn check_promotion(policy: &Policy, promotion: &Promotion) -> Finding {
    let name = &promotion.name;
    if promotion.on.is_empty() || promotion.classes.is_empty() || promotion.years == 0 {
        return Some((
            "promotion",
            format!("discount something: {name} needs a value in on, classes and years"),
        ));
    }
    let is_priced = |class: &str| class == STANDARD || policy.price.iter().any(|row| *row.class == *class);
    if let Some(class) = promotion.classes.iter().find(|class| !is_priced(class)) {
        return Some(("price", format!("name classes with a price: {class} of {name} has none")));
    }
    let Discount::Price(prices) = &promotion.discount else { return None };
    let (currency, _) = prices.iter().find(|(currency, _)| !policy.currencies.contains(currency))?;
    Some(("currencies", format!("have prices in the currencies: {currency} of {name} is none of them")))
}

/// A step without a fee in some currency closes the TLD to those who pay in it.
fn check_early_access(policy: &Policy, now: Timestamp) -> Finding {
    let early = policy.early_access.as_ref().filter(|early| now < early.until())?;
    let last = early.until().plus_ms(-1);
    let currency = policy.currencies.iter().find(|currency| early.lacks_currency(**currency, last))?;
    Some(("currencies", format!("have a fee for every step in every currency: {currency} lacks some")))
}
