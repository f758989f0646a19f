//! camt.052, camt.053 and camt.054, in versions 1 to 13. They differ little in what is read here, so namespaces are ignored.

use super::{
    BankStatement, Doubt, DoubtKind, StatementError, StatementLine, TEXT_MAX, accounts, balances::Balances,
    is_reference, one_line,
};
use bounded_xml::{XmlError, XmlLimits};
use registry::{
    Timestamp,
    billing::{BANK_REFERENCE_MAX, Currency, Decimal, Money},
};
use roxmltree::Node;
use std::collections::BTreeMap;

const NODES_MAX: usize = 500_000;
/// The schema is less than half as deep.
const LIMITS: XmlLimits = XmlLimits { depth: 40, attributes: 32, nodes: NODES_MAX };
/// How many balances of one type are compared.
const BALANCES_MAX: usize = 40;
/// The element of each kind of message, and that of its part about one account.
const REPORTS: [(&str, &str); 3] =
    [("BkToCstmrAcctRpt", "Rpt"), ("BkToCstmrStmt", "Stmt"), ("BkToCstmrDbtCdtNtfctn", "Ntfctn")];
/// The bank transaction codes for a payment that is returned, reversed or cancelled.
const RETURN_CODES: [&str; 7] = ["RRTN", "RPCR", "ARET", "AREV", "UPDD", "PRDD", "RCDD"];

fn children<'a, 'i>(node: Node<'a, 'i>, name: &str) -> impl Iterator<Item = Node<'a, 'i>> {
    node.children().filter(move |child| child.tag_name().name() == name)
}

fn find<'a, 'i>(node: Node<'a, 'i>, path: &str) -> Option<Node<'a, 'i>> {
    path.split('/').try_fold(node, |node, name| children(node, name).next())
}

/// The text at the first of the paths that has one.
fn text<'a>(node: Node<'a, '_>, paths: &[&str]) -> Option<&'a str> {
    paths.iter().find_map(|path| Some(find(node, path)?.text()?.trim()).filter(|text| !text.is_empty()))
}

/// What is wrong with the element at an offset. Its line is counted only when it is needed.
struct ElementError {
    offset: usize,
    problem: String,
}

fn invalid(node: Node<'_, '_>, problem: impl Into<String>) -> ElementError {
    ElementError { offset: node.range().start, problem: problem.into() }
}

/// Finds the lines of rising offsets in one pass over the text.
struct LineCounter<'t> {
    text: &'t str,
    offset: usize,
    line: u64,
}

impl LineCounter<'_> {
    fn at(&mut self, offset: usize) -> u64 {
        self.line += self.text.get(self.offset..offset).unwrap_or_default().matches('\n').count() as u64;
        self.offset = self.offset.max(offset);
        self.line
    }
}

pub fn parse(xml: &str) -> Result<BankStatement, StatementError> {
    let document = bounded_xml::parse(xml, LIMITS).map_err(|error| match error {
        XmlError::Limit { .. } => StatementError::Limit(error.to_string()),
        XmlError::Malformed { .. } => StatementError::Xml(error.to_string()),
    })?;
    let report_name = |message: Node<'_, '_>| {
        let name = message.tag_name().name().trim_end_matches("V01");
        REPORTS.iter().find(|(known, _)| *known == name).map(|(_, report)| *report)
    };

    let mut statement = BankStatement::default();
    let mut lines = LineCounter { text: xml, offset: 0, line: 1 };
    let mut has_report = false;
    for message in document.descendants() {
        let Some(name) = report_name(message) else { continue };
        // Supplementary data can hold any XML, also a payer's.
        if message.ancestors().skip(1).any(|outer| report_name(outer).is_some()) {
            continue;
        }
        let created = text(message, &["GrpHdr/CreDtTm"]);
        for report in children(message, name) {
            has_report = true;
            read_report(report, text(report, &["CreDtTm"]).or(created), &mut lines, &mut statement)?;
        }
    }
    if has_report { Ok(statement) } else { Err(StatementError::NotCamt) }
}

/// Reads the part about one account.
fn read_report(
    report: Node<'_, '_>,
    created: Option<&str>,
    line_counter: &mut LineCounter<'_>,
    statement: &mut BankStatement,
) -> Result<(), StatementError> {
    let kind = report.tag_name().name();
    let first_line = line_counter.at(report.range().start);
    let iban = text(report, &["Acct/Id/IBAN"]).map(accounts::compact);
    let other = text(report, &["Acct/Id/Othr/Id", "Acct/Id/BBAN", "Acct/Id/PrtryAcct/Id"]);
    let account: String = iban.as_deref().or(other).unwrap_or_default().chars().take(34).collect();
    let currency = text(report, &["Acct/Ccy"]).and_then(Currency::parse);

    let first = statement.lines.len();
    let mut booked = BTreeMap::<Currency, i128>::new();
    for entry in children(report, "Ntry") {
        let not_booked = match text(entry, &["Sts/Cd", "Sts/Prtry", "Sts"]) {
            Some("BOOK") => None,
            // Unlike a report or a notification, a statement has only booked entries.
            None if kind == "Stmt" => None,
            status => Some(DoubtKind::NotBooked.because(&format!("Sts: {}", status.unwrap_or_default()))),
        };
        let lines = match entry_lines(entry, created) {
            Ok(lines) => lines,
            Err(ElementError { offset, problem }) => {
                let error = StatementError::Line { line: line_counter.at(offset), problem };
                if not_booked.is_none() {
                    return Err(error);
                }
                statement.notices.push(format!("{error}; skipped it, as it is not booked"));
                continue;
            }
        };

        for mut line in lines {
            if not_booked.is_none() {
                *booked.entry(line.money.currency).or_default() += i128::from(line.money.units);
            }
            let other = currency.filter(|currency| *currency != line.money.currency);
            let other = other.map(|currency| DoubtKind::OtherCurrency.because(currency.as_str()));
            line.doubt = not_booked.clone().or(other).or(line.doubt);
            line.account.clone_from(&account);
            statement.lines.push(line);
        }
    }

    let disagreeing = disagreeing_balances(report, &booked).filter(|_| kind != "Ntfctn");
    let difference = disagreeing.and_then(|balances| balances.report(first_line, statement));
    statement.lines[first..].iter_mut().for_each(|line| line.difference = difference);
    Ok(())
}

/// Only booked balances count: available ones include amounts that are not booked. A report can have several of a type,
/// for its days or its pages, so it is sound if any two agree.
fn disagreeing_balances(report: Node<'_, '_>, booked: &BTreeMap<Currency, i128>) -> Option<Balances> {
    let of_types = |codes: &[&str]| -> Vec<Money> {
        let typed = children(report, "Bal").filter(|balance| {
            text(*balance, &["Tp/CdOrPrtry/Cd", "Tp/Cd"]).is_some_and(|code| codes.contains(&code))
        });
        typed.filter_map(balance).take(BALANCES_MAX).collect()
    };
    let openings = of_types(&["OPBD", "PRCD"]);
    let mut closings = of_types(&["CLBD"]);
    if closings.is_empty() {
        closings = of_types(&["ITBD"]);
    }

    let mut pairs = Vec::new();
    for &opening in &openings {
        let sum = booked.get(&opening.currency).copied().unwrap_or_default();
        let alike = closings.iter().rev().filter(|closing| closing.currency == opening.currency);
        pairs.extend(alike.map(|&closing| Balances { opening, booked: sum, closing }));
    }
    let sound = Vec::from_iter(pairs.iter().filter(|pair| pair.agree()).map(|pair| pair.closing.currency));
    pairs.into_iter().find(|pair| !sound.contains(&pair.closing.currency))
}

fn balance(node: Node<'_, '_>) -> Option<Money> {
    let money = amount(find(node, "Amt")?).ok()?;
    Some(Money { units: money.units * sign(node)?, ..money })
}

fn return_code<'a>(node: Node<'a, '_>) -> Option<&'a str> {
    text(node, &["BkTxCd/Domn/Fmly/SubFmlyCd"]).filter(|code| RETURN_CODES.contains(code))
}

/// What speaks against posting an entry, or these of its transactions. `entry_code` is the entry's [`return_code`].
fn doubt(entry_code: Option<&str>, parts: &[Node<'_, '_>], units: i64, is_returned: bool) -> Option<Doubt> {
    let code = parts.iter().find_map(|part| return_code(*part)).or(entry_code);
    match parts {
        [_, _, ..] => Some(DoubtKind::Batch.because("")),
        _ if units < 0 => None,
        _ if is_returned || code.is_some() => Some(DoubtKind::Returned.because(code.unwrap_or_default())),
        [part] if sign(*part) == Some(-1) => Some(DoubtKind::Debit.because("CdtDbtInd: DBIT")),
        _ => None,
    }
}

/// An amount without its sign.
fn amount(node: Node<'_, '_>) -> Result<Money, ElementError> {
    let currency = node.attribute("Ccy").and_then(Currency::parse);
    let currency = currency.ok_or_else(|| invalid(node, "the amount has no known currency"))?;
    let units = Decimal::parse(node.text().unwrap_or_default().trim()).and_then(|it| it.units_of(currency));
    let units = units.filter(|units| (0..=Money::MAX).contains(units));
    Ok(Money {
        units: units.ok_or_else(|| invalid(node, format!("this is not an amount in {currency}")))?,
        currency,
    })
}

fn sign(node: Node<'_, '_>) -> Option<i64> {
    match text(node, &["CdtDbtInd"])? {
        "CRDT" => Some(1),
        "DBIT" => Some(-1),
        _ => None,
    }
}

/// One line, or one for each transaction of a batch if their amounts add up to that of the entry.
fn entry_lines(entry: Node<'_, '_>, created: Option<&str>) -> Result<Vec<StatementLine>, ElementError> {
    let booked = amount(find(entry, "Amt").ok_or_else(|| invalid(entry, "the entry has no amount"))?)?;
    let direction = sign(entry).ok_or_else(|| invalid(entry, "the entry is neither a credit nor a debit"))?;
    let day = text(entry, &["BookgDt/Dt", "BookgDt/DtTm", "ValDt/Dt", "ValDt/DtTm"]);
    // The schema demands no date. Without one, a duplicate can't be recognized, so staff decide.
    let undated = day.is_none().then(|| DoubtKind::Incomplete.because("BookgDt"));
    let day = day.or(created).and_then(|day| Timestamp::parse(day.get(..10)?));
    let day = day.ok_or_else(|| invalid(entry, "the entry has no valid booking date"))?;

    let parts: Vec<_> = children(entry, "NtryDtls").flat_map(|details| children(details, "TxDtls")).collect();

    // All parts share these, so they are read once. The copies of the text must stay in proportion to the entry.
    let entry_code = return_code(entry);
    let is_reversed = matches!(text(entry, &["RvslInd"]), Some("true" | "1"));
    let entry_text = text(entry, &["AddtlNtryInf"]).map(|text| one_line(text, TEXT_MAX));
    let entry_text = entry_text.filter(|text| text.len() * parts.len() <= 10 * entry.range().len());

    let own = |node, path| text(node, &[path]).filter(|text| is_reference(text));
    let line = |units: i64, reference: String, parts: &[Node<'_, '_>]| {
        let payer = ["RltdPties/Dbtr/Nm", "RltdPties/Dbtr/Pty/Nm", "RltdPties/UltmtDbtr/Nm"];
        let is_returned = is_reversed || parts.iter().any(|part| find(*part, "RtrInf").is_some());
        let mut words: Vec<_> = parts.iter().flat_map(|part| remittance(*part)).collect();
        if words.is_empty() {
            words.extend(entry_text.as_deref());
        }
        StatementLine {
            reference,
            payer: parts.iter().find_map(|part| text(*part, &payer)).unwrap_or_default().into(),
            text: words.join(" "),
            is_reversal: units < 0 && is_returned,
            doubt: doubt(entry_code, parts, units, is_returned).or_else(|| undated.clone()),
            ..StatementLine::new(day, Money { units, ..booked })
        }
    };

    let share = |part: &Node<'_, '_>| {
        let found = amount(find(*part, "Amt").or_else(|| find(*part, "AmtDtls/TxAmt/Amt"))?).ok()?;
        (found.currency == booked.currency).then(|| found.units * sign(*part).unwrap_or(direction))
    };
    let total = booked.units * direction;
    let reference = own(entry, "AcctSvcrRef");

    // The sum is 128 bits wide so that a large batch can't overflow it.
    let adds_up =
        |shares: &Vec<i64>| shares.iter().map(|units| i128::from(*units)).sum::<i128>() == total.into();

    match parts.iter().map(share).collect::<Option<Vec<_>>>().filter(adds_up) {
        Some(shares) if parts.len() > 1 => {
            let reference = reference.map(|text| one_line(text, BANK_REFERENCE_MAX));
            let one = |((n, part), units): ((usize, &Node<'_, '_>), i64)| {
                // The transactions of a batch share the entry's reference, so their position tells them apart.
                let named = reference.as_ref().map(|entry| format!("{entry}/{}", n + 1));
                let named = named.or_else(|| {
                    text(*part, &["Refs/AcctSvcrRef"]).filter(|it| is_reference(it)).map(Into::into)
                });
                line(units, named.unwrap_or_default(), std::slice::from_ref(part))
            };
            Ok(parts.iter().enumerate().zip(shares).map(one).collect())
        }
        _ => {
            let reference = reference.or_else(|| own(*parts.first()?, "Refs/AcctSvcrRef"));
            let mut whole = line(total, reference.unwrap_or_default().into(), &parts);
            if text(entry, &["NtryDtls/Btch/NbOfTxs"]).is_some_and(|count| count.parse() != Ok(1_u64)) {
                whole.doubt = Some(DoubtKind::Batch.because(""));
            }
            Ok(vec![whole])
        }
    }
}

/// Everything that the payer wrote. Some put the reference into the end-to-end ID.
fn remittance<'a>(part: Node<'a, '_>) -> Vec<&'a str> {
    let is_text =
        |node: &Node<'_, '_>| matches!(node.tag_name().name(), "Ustrd" | "Ref" | "Nb" | "AddtlRmtInf");
    let nodes = children(part, "RmtInf").flat_map(|info| info.descendants()).filter(is_text);
    let others = ["Refs/EndToEndId", "AddtlTxInf"].into_iter().filter_map(|path| text(part, &[path]));
    nodes.filter_map(|node| node.text()).chain(others).filter(|text| is_reference(text)).collect()
}
