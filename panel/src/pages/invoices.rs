//! Invoices and credit notes, as issued. Their pages can be printed as documents.

use super::account;
use crate::{
    ask::Ask,
    part::{Act, Bit, Block, Cell, Column, Fact, Line, Note, Page, Part, Sheet, Tab, Table, Tone},
    problem::Problem,
    reply::{Answer, Reply, csv},
    server::escaped,
    text::count,
};
use registry::{
    money::{self, Invoice, Number, STANDARD, Seller, Tax},
    registrar::{self, PostalAddress},
};

const ROWS: usize = 50;
/// How many documents a page searches for those of one registrar: a year of invoices to 400 registrars.
const SEARCHED: usize = 5000;

pub fn path(number: Number) -> String {
    format!("/invoices/{number}")
}

/// Part of a list, newest first, and the number after which it continues.
struct Found {
    invoices: Vec<Invoice>,
    after: Option<Number>,
}

fn find(
    ask: &Ask,
    registrar: Option<u64>,
    is_credit: bool,
    before: Option<Number>,
) -> Result<Found, Problem> {
    let (mut invoices, mut after) = (Vec::new(), None);
    for (searched, invoice) in money::invoices(&ask.view, is_credit, before).enumerate() {
        let invoice = invoice?;
        let is_wanted = registrar.is_none_or(|id| id == invoice.registrar);
        if searched == SEARCHED || is_wanted && invoices.len() == ROWS {
            return Ok(Found { invoices, after });
        }
        after = Some(invoice.number);
        if is_wanted {
            invoices.push(invoice);
        }
    }
    Ok(Found { invoices, after: None })
}

pub async fn list(ask: Ask) -> Answer {
    let handle = ask.query.filled("registrar").filter(|_| ask.is_staff());
    let registrar = match &handle {
        Some(handle) => Some(registrar::by_handle(&ask.view, handle)?.ok_or(Problem::Missing)?.0),
        None => ask.registrar(),
    };
    let is_credit = ask.query.get("kind") == "credit";
    let before = ask.query.filled("from").map(|text| Number::parse(&text).ok_or(Problem::Missing));
    let Found { invoices, after } = find(&ask, registrar, is_credit, before.transpose()?)?;
    let here = |kind: &str| match &handle {
        Some(handle) => format!("/invoices?kind={kind}&registrar={}", escaped(handle)),
        None => format!("/invoices?kind={kind}"),
    };
    let tab = |id: &str, kind, is_here| Tab { href: here(kind), text: ask.say(id), is_here };
    let mut page = Page::new("invoices", ask.say("menu-invoices")).lede(ask.say("invoices-lede"));
    if let Some(handle) = &handle {
        page = page.lede(super::registrar_link(&ask, handle));
    }
    let tabs = vec![tab("menu-invoices", "invoice", !is_credit), tab("credit-notes", "credit", is_credit)];
    page.tabs = (ask.say("kind"), tabs);
    let mut sheet = Sheet::plain();
    sheet = match invoices.is_empty() {
        true => {
            sheet.part(Line::from(ask.say(if is_credit { "credit-notes-none" } else { "invoices-none" })))
        }
        false => sheet.part(table(&ask, &invoices)),
    };
    if let Some(after) = after {
        let kind = if is_credit { "credit" } else { "invoice" };
        sheet = sheet.foot(Bit::link(format!("{}&from={after}", here(kind)), ask.say("older")));
    }
    Ok(page.block(sheet).into())
}

fn table(ask: &Ask, invoices: &[Invoice]) -> Table {
    let mut columns = vec![
        Column::key(ask.say("invoice-number")),
        Column::new(ask.say("invoice-issued")).second(),
        Column::new(ask.say("invoice-month")),
    ];
    if ask.is_staff() {
        columns.push(Column::new(ask.say("registrar")).second());
    }
    columns.extend([
        Column::number(ask.say("invoice-net")).third(),
        Column::number(ask.say("invoice-tax")).third(),
        Column::number(ask.say("invoice-total")),
    ]);
    let row = |invoice: &Invoice| {
        let (net, tax) = (invoice.net(), invoice.tax_amount());
        let amount = |units| account::amount(invoice.currency, units);
        let number = Bit::name(path(invoice.number), invoice.number.to_string());
        let mut cells = vec![
            Cell::from(number).sub(if ask.is_staff() { invoice.buyer.name.as_str() } else { "" }),
            ask.texts.day(invoice.issued).into(),
            account::month_name(ask, invoice.month).into(),
        ];
        if ask.is_staff() {
            cells.push(invoice.buyer.name.as_str().into());
        }
        let total = Line::from(Bit::Strong(amount(net + tax))).and(Bit::Mute(invoice.currency.to_string()));
        cells.extend([amount(net).into(), amount(tax).into(), total.into()]);
        cells
    };
    Table::new(ask.say("menu-invoices"), columns).with(invoices.iter().map(row))
}

pub async fn show(ask: Ask) -> Answer {
    let number = Number::parse(ask.path.get("id")).ok_or(Problem::Missing)?;
    let tenant = ask.tenant()?;
    let found = money::invoice(&ask.view, number)?.filter(|invoice| tenant.covers(invoice.registrar));
    let invoice = found.ok_or(Problem::Missing)?;
    match ask.query.get("as") {
        "csv" => return Ok(export(&ask, &invoice)),
        "xml" => {
            return Ok(Reply::Xml { name: format!("invoice-{number}"), text: admin::invoice_xml(&invoice) });
        }
        _ => {}
    }
    let id = if number.is_credit { "credit-note-title" } else { "invoice-title" };
    let month = account::month_name(&ask, invoice.month);
    let mut page = Page::new("invoices", ask.tell(id, &[("number", number.to_string().into())]))
        .below("/invoices", ask.say("menu-invoices"))
        .lede(ask.tell("invoice-issued-on", &[("date", ask.texts.day(invoice.issued).into())]))
        .lede(ask.tell("invoice-for", &[("month", month.into())]))
        .act(Act::new(format!("{}?as=csv", path(number)), ask.say("export")).icon("down"))
        .act(Act::new(format!("{}?as=xml", path(number)), ask.say("invoice-xml")).icon("down"))
        .act(Act::print(ask.say("print")));
    if let Some(of) = invoice.of {
        page = page.lede(Line::from(ask.say("invoice-corrects")).and(Bit::link(path(of), of.to_string())));
    }
    let (seller, buyer) = (&invoice.seller, &invoice.buyer);
    let party = |id, title: &str, lines: Vec<String>| {
        let lines = lines.into_iter().enumerate();
        let line = |(at, text)| if at == 0 { Bit::Strong(text).into() } else { Line::from(text) };
        Sheet::new(id, ask.say(title)).part(Part::Words(lines.map(line).collect()))
    };
    let from = party("seller", "invoice-seller", letterhead(&ask, seller));
    let to =
        party("buyer", "invoice-buyer", address(&ask, &buyer.name, &buyer.address, buyer.vat_id.as_ref()));
    let mut list = Sheet::new("items", ask.say("invoice-items"))
        .hint(ask.tell("invoice-currency", &[("currency", invoice.currency.to_string().into())]))
        .part(items(&ask, &invoice))
        .part(Part::Sums(sums(&ask, &invoice)));
    list = match invoice.tax {
        Tax::Standard => list,
        Tax::Reverse => list.part(Line::from(ask.say("tax-reverse"))),
        Tax::Outside => list.part(Line::from(ask.say("tax-outside"))),
    };
    page = page.block(Block::Columns("even", vec![from.into()], vec![to.into()])).block(list);
    if invoice.payable > 0 {
        let amount = format!("{} {}", account::amount(invoice.currency, invoice.payable), invoice.currency);
        let args = [("amount", amount.into()), ("date", ask.texts.day(invoice.due()).into())];
        page = page.block(Note::new(Tone::Info, ask.tell("invoice-payable", &args)));
    } else if !number.is_credit && !invoice.is_advance() {
        page = page.block(Note::new(Tone::Info, ask.say("invoice-settled")));
    }
    Ok(page.into())
}

/// The seller's name, address and numbers.
pub fn letterhead(ask: &Ask, seller: &Seller) -> Vec<String> {
    let mut lines = address(ask, &seller.name, &seller.address, seller.vat_id.as_ref());
    lines.extend(seller.company_id.as_deref().map(|id| ask.tell("company-id", &[("id", id.into())])));
    lines
}

/// A name and an address, as on a letter.
fn address(ask: &Ask, name: &str, at: &PostalAddress, vat_id: Option<&String>) -> Vec<String> {
    let city = [at.postal_code.as_deref(), Some(&at.city), at.state.as_deref(), Some(&at.country)];
    let mut lines = vec![name.to_owned()];
    lines.extend(at.street.iter().cloned());
    lines.push(city.into_iter().flatten().collect::<Vec<_>>().join(" "));
    lines.extend(vat_id.map(|id| ask.tell("vat-id", &[("id", id.as_str().into())])));
    lines
}

/// `Renewal, premium, 2 years`
fn what(ask: &Ask, item: &money::Item) -> String {
    let mut words = vec![account::kind_word(ask, item.kind)];
    words.extend(Some(item.class.clone()).filter(|class| class != STANDARD && !class.is_empty()));
    if item.years > 0 {
        words.push(ask.tell("years", &[("n", i64::from(item.years).into())]));
    }
    words.join(", ")
}

/// `21 %`. Rates are in hundredths of a percent.
fn percent(rate: u16) -> String {
    let text = format!("{}.{:02}", rate / 100, rate % 100);
    format!("{} %", text.trim_end_matches('0').trim_end_matches('.'))
}

fn items(ask: &Ask, invoice: &Invoice) -> Table {
    let columns = vec![
        Column::key(ask.say("entry")),
        Column::new(ask.say("zone")).second(),
        Column::number(ask.say("how-many")),
        Column::number(ask.say("invoice-price")).second(),
        Column::number(ask.say("invoice-tax")).third(),
        Column::number(ask.say("amount")),
    ];
    let amount = |units| account::amount(invoice.currency, units);
    let row = |(item, number): (&money::Item, &u32)| {
        let zone = if item.zone.is_empty() { String::new() } else { format!(".{}", item.zone) };
        vec![
            Cell::from(what(ask, item)).sub(zone.as_str()),
            zone.as_str().into(),
            count((*number).into()).into(),
            amount(item.price).into(),
            percent(item.rate).into(),
            amount(item.price * i64::from(*number)).into(),
        ]
    };
    Table::new(ask.say("invoice-items"), columns).with(invoice.items.iter().map(row))
}

fn sums(ask: &Ask, invoice: &Invoice) -> Vec<Fact> {
    let amount = |units| account::amount(invoice.currency, units);
    let mut facts = vec![Fact::new(ask.say("invoice-net"), amount(invoice.net()))];
    for (rate, net, tax) in invoice.totals().into_iter().filter(|(rate, ..)| *rate > 0) {
        let args = [("rate", percent(rate).into()), ("net", amount(net).into())];
        facts.push(Fact::new(ask.tell("invoice-tax-of", &args), amount(tax)));
    }
    let total = format!("{} {}", amount(invoice.net() + invoice.tax_amount()), invoice.currency);
    facts.push(Fact::new(ask.say("invoice-total"), Bit::Strong(total)).begins());
    if let Some(tax) = invoice.tax_here() {
        let term = ask.tell("invoice-tax-in", &[("currency", tax.currency.to_string().into())]);
        facts.push(Fact::new(term, account::amount(tax.currency, tax.units)));
    }
    facts
}

fn export(ask: &Ask, invoice: &Invoice) -> Reply {
    let head = ["entry", "class", "zone", "years", "number", "price", "amount", "tax rate", "currency"];
    let mut rows = vec![head.map(Into::into).to_vec()];
    for (item, number) in &invoice.items {
        let show = |units| invoice.currency.show(units);
        rows.push(vec![
            account::kind_word(ask, item.kind).into(),
            item.class.as_str().into(),
            item.zone.as_str().into(),
            item.years.to_string().into(),
            number.to_string().into(),
            show(item.price).into(),
            show(item.price * i64::from(*number)).into(),
            percent(item.rate).into(),
            invoice.currency.to_string().into(),
        ]);
    }
    Reply::Csv { name: format!("invoice-{}", invoice.number), text: csv(rows) }
}

#[cfg(test)]
mod tests {
    use super::percent;

    #[test]
    fn a_rate_has_the_decimals_that_it_needs() {
        assert_eq!([2100, 950, 1025, 0].map(percent), ["21 %", "9.5 %", "10.25 %", "0 %"]);
    }
}
