//! Bank statements: their upload, their transactions, and the assignment of those that matched nothing.

use super::{format_money, reverse_payment, statement_columns};
use crate::{
    components::{
        Alert, Banner, Block, Button, Card, Cell, Column, Form, Inline, Line, List, Page, Property, Section,
        Severity, Shape, Table,
    },
    forms::{EncodingName, File, Optional, Options, OrShow, Words, file_upload, form},
    i18n::group_digits,
    layout::object_page::ObjectPage,
    list_query::ListQuery,
    page_error::PageError,
    page_response::{PageResponse, PageResult},
    pages::{self, billing::invoice},
    refusal_messages,
    request_context::RequestContext,
    review::preview::{self, Dialog},
};
use finance::StatementError;
use operations::{
    ApiError, Query,
    billing::{
        AcceptStatement, AssignTransaction, BankTransactionStatus, BankTransactionView, IgnoreTransaction,
        ImportStatement, ListBankTransactions, PlannedImport, StatementImported,
    },
};
use registry::{
    Timestamp,
    auth::Permission,
    billing::{self, InvoiceNumber, Money},
    registrar,
};
use std::collections::BTreeSet;

/// The transactions on a full page of the operation.
const PAGE: usize = 100;
/// The review sends the whole command back, in a form of at most 256 KiB.
const COMMAND_BYTES_MAX: usize = 180 << 10;

form! {
    struct UploadForm(ctx, currencies: &BTreeSet<String>) {
        file: File = "billing-statement" => hint("billing-statement-hint").required(),
        currency: Optional => only_if(currencies.len() > 1)
            .select([String::new()].iter().chain(currencies).map(|code| (code.clone(), code.clone())))
            .hint("billing-statement-currency-hint"),
        encoding: Optional<EncodingName> = "file-encoding" => hint("file-encoding-hint"),
    }
}

form! {
    struct AssignForm(ctx, targets: Options) {
        target: Words = "billing-assign-to" => select(targets).hint("billing-assign-hint").required(),
    }
}

pub(super) fn path(number: u64) -> String {
    format!("/payments/{number}")
}

fn status(ctx: &RequestContext, one: &BankTransactionView) -> Inline {
    let text = ctx.t(&format!("billing-transaction-{}", one.status.as_str().replace('_', "-")));
    match one.status.known() {
        Some(BankTransactionStatus::Posted) => Inline::ok(text),
        Some(BankTransactionStatus::Ignored) => Inline::Status(Severity::Idle, Shape::Ring, text),
        _ => Inline::warning(text),
    }
}

fn reason(ctx: &RequestContext, one: &BankTransactionView) -> Option<String> {
    one.explain(|kind| ctx.t(&format!("billing-waits-{}", kind.as_str().replace('_', "-"))))
}

fn day(ctx: &RequestContext, one: &BankTransactionView) -> String {
    Timestamp::parse(&one.day).map(|at| ctx.texts.date(at)).unwrap_or_default()
}

/// The payer's name while it is known, the registrar, and its invoices.
fn payer(one: &BankTransactionView) -> Line {
    let Some(handle) = &one.registrar else { return one.payer.clone().into() };
    let links = one
        .invoices
        .iter()
        .filter_map(|text| Some(Inline::link(invoice::path(InvoiceNumber::parse(text)?), text)));
    let registrar = Inline::link(format!("{}/account", pages::registrar::path(handle)), handle);
    links.fold(Line::from(one.payer.clone()).and(registrar), Line::and)
}

fn table(ctx: &RequestContext, caption: String, all: &[BankTransactionView]) -> Table {
    let columns = vec![
        Column::key(ctx.t("billing-booked")),
        Column::new(ctx.t("billing-payer")).secondary(),
        Column::new(ctx.t("billing-description")).tertiary(),
        Column::number(ctx.t("amount")),
        Column::new(ctx.t("billing-waits")).secondary(),
        Column::new(ctx.t("status")),
    ];
    let row = |one: &BankTransactionView| {
        let first: Line = match one.number {
            Some(number) => Inline::object_link(path(number), day(ctx, one)).into(),
            None => day(ctx, one).into(),
        };
        vec![
            Cell::from(first).sub(one.registrar.clone().or(one.payer.clone())),
            payer(one).into(),
            one.text.as_ref().unwrap_or(&one.reference).as_str().into(),
            group_digits(&one.amount).into(),
            reason(ctx, one).unwrap_or_default().into(),
            match one.number.filter(|_| {
                one.status == BankTransactionStatus::Unassigned
                    && ctx.has_permission(Permission::AccountCredit)
            }) {
                Some(number) => {
                    Inline::button(format!("{}?form=assign", path(number)), ctx.t("billing-assign")).into()
                }
                None => status(ctx, one).into(),
            },
        ]
    };
    Table::new(caption, columns).with_rows(all.iter().map(row))
}

/// The warning about a transaction whose statement doesn't add up.
fn unbalanced_banner(ctx: &RequestContext, one: &BankTransactionView) -> Option<Banner> {
    let difference = group_digits(one.difference.as_ref()?);
    let text = ctx.t_args("billing-unbalanced-text", &[("amount", difference.into())]);
    let accept = Button::new(format!("{}?form=accept", path(one.number?)), ctx.t("billing-accept"));
    let accept = ctx.has_permission(Permission::AccountCredit).then_some(accept);
    Some(Banner::new(Severity::Warn, ctx.t("billing-unbalanced"), text).button(accept))
}

fn upload_form(ctx: &RequestContext) -> Result<Form, PageError> {
    let currencies = billing::receivables(&ctx.view)?.iter().map(|one| one.currency.to_string()).collect();
    let form = Form::new("/payments/import", UploadForm::fields(ctx, &currencies), ctx.t("billing-review"));
    Ok(form.hint(ctx.t("billing-import-hint")))
}

async fn list_page(ctx: &RequestContext) -> Result<Page, PageError> {
    let context = ctx.operation_context()?;
    let mut page = Page::new("payments", ctx.t("menu-payments")).subtitle(ctx.t("billing-payments-lede"));
    let waiting = ListBankTransactions { unassigned: true, before: None }.run(&context).await?;
    page = page.banner(waiting.iter().find_map(|one| unbalanced_banner(ctx, one)));
    if !waiting.is_empty() {
        let title = ctx.t("billing-unassigned");
        page = page.block(Card::new("unassigned", title.clone()).section(table(ctx, title, &waiting)));
    }

    let query = ListQuery::new("/payments", &[], &ctx.query);
    let before = query.from.as_ref().and_then(|from| from.parse().ok());
    let all = ListBankTransactions { unassigned: false, before }.run(&context).await?;
    let has_more = all.len() == PAGE && all.last().is_some_and(|last| last.number > Some(1));
    let found = query.batch(all, has_more, |one| one.number.unwrap_or_default().to_string());
    let title = ctx.t("billing-transactions");
    let table = table(ctx, title.clone(), &found.items);
    let mut list = List::new(&query, &found, table, ctx.t("billing-no-transactions"));
    list.view(title, &[], None);

    let mut object = ObjectPage::new(ctx, page.block(list), "/payments");
    if ctx.has_permission(Permission::AccountCredit) {
        object.primary_form("import", ctx.t("billing-import"), String::new(), upload_form(ctx)?);
    }
    Ok(object.finish())
}

pub async fn list(ctx: RequestContext) -> PageResult {
    Ok(list_page(&ctx).await?.into())
}

/// What a statement has besides its new transactions.
fn skipped(ctx: &RequestContext, result: &StatementImported) -> Vec<Block> {
    let counts =
        [("billing-import-known", result.known), ("billing-import-debits", result.debits)].into_iter();
    let counts = counts.filter(|(_, n)| *n > 0).map(|(id, n)| ctx.t_args(id, &[("n", n.into())]));
    let notices = result.notices.iter().map(|notice| refusal_messages::to_sentence(notice));
    let text = counts.chain(notices).collect::<Vec<_>>().join(" ");
    Vec::from_iter((!text.is_empty()).then(|| Alert::new(Severity::Info, text).into()))
}

pub async fn import(ctx: RequestContext) -> PageResult {
    let form = list_page(&ctx).await?;
    let UploadForm { file, currency, encoding } = UploadForm::parse(&ctx).or_show(&form)?;
    let is_resent = ctx.form.has(file_upload::RESENT);
    let bytes = if is_resent { file_upload::content(&ctx.form, file_upload::RESENT) } else { file };
    let bytes = bytes.ok_or_else(|| form.error_at("file", ctx.t("billing-import-no-file")))?;
    let message = |error: StatementError| {
        if error.is_wrong_encoding() {
            ctx.t("file-encoding-needed")
        } else {
            refusal_messages::to_sentence(&error.to_string())
        }
    };
    let remembered = billing::bank_csv_formats(&ctx.view)?;
    let read =
        finance::StatementFiles::read(&bytes, encoding, &remembered).map_err(message).or_show(&form)?;

    let request = ImportStatement {
        currency,
        csv: statement_columns::choices(&ctx, is_resent)?,
        dry_run: true,
        ..ImportStatement::default()
    };
    let columns = statement_columns::form(&ctx, &request, &read, is_resent);
    let columns_page = |columns: Form| {
        Page::new("payments", ctx.t("billing-import"))
            .breadcrumb("/payments", ctx.t("menu-payments"))
            .block(statement_columns::card(&ctx, columns))
    };
    if ctx.form.has(statement_columns::CHANGE) {
        return Ok(columns.map_or(form, columns_page).into());
    }
    let dialog = Dialog::new(ctx.t("billing-import"), ctx.t("billing-import-button"), "/payments");
    let planned = match request.plan(read, &ctx.operation_context()?).await {
        // The remedy in these messages is an option of the command line.
        Ok(Err(error)) if error.needs_choices() => {
            let page = columns.map_or(form, columns_page);
            return Ok(PageResponse::form_error(page, ctx.t("billing-csv-needed")));
        }
        Ok(planned) => planned.map_err(ApiError::from),
        Err(error) => Err(error),
    };
    let PlannedImport { result, prepared } = match planned {
        Ok(planned) => planned,
        Err(error) => {
            let page = columns.map_or(form, columns_page);
            return preview::show(&ctx, Err(error), dialog, Some(page)).await;
        }
    };
    let Some(prepared) = prepared else {
        let mut page = columns.map_or(form, columns_page);
        page.blocks.splice(0..0, skipped(&ctx, &result));
        return Ok(page.alert(Alert::new(Severity::Ok, ctx.t("billing-import-nothing"))).into());
    };

    if storage::codec::encode(&prepared.command).len() > COMMAND_BYTES_MAX {
        return Err(form.error_at("file", ctx.t("billing-import-too-long")));
    }

    Ok(match preview::build(&ctx, Ok(prepared), dialog).await? {
        Ok(mut page) => {
            let title = ctx.t("billing-new-transactions");
            let table = table(&ctx, title.clone(), &result.transactions);
            let card = Card::new("new-transactions", title).section(table);
            // after the steps and the sums
            let at =
                page.blocks.iter().position(|block| matches!(block, Block::Card(_) | Block::ConfirmBar(_)));
            let at = at.unwrap_or_default();
            page.blocks.splice(at..at, skipped(&ctx, &result).into_iter().chain([card.into()]));
            page.blocks
                .extend(columns.map(|columns| Block::Card(statement_columns::change_card(&ctx, columns))));
            page.into()
        }
        Err(alert) => PageResponse::InvalidForm(Box::new(form.alert(alert))),
    })
}

fn find(ctx: &RequestContext) -> Result<(u64, BankTransactionView), PageError> {
    let number = ctx.path.get("id").parse().map_err(|_| PageError::NotFound)?;
    let found = operations::billing::bank_transaction_view(&ctx.operation_context()?, &ctx.view, number)?;
    Ok((number, found.ok_or(PageError::NotFound)?))
}

/// Each unpaid invoice, those over this very amount first, and then each account. A value is `clID` or `clID NUMBER`.
fn targets(ctx: &RequestContext, money: Money) -> Result<Options, PageError> {
    let mut invoices = Vec::new();
    let mut accounts = Vec::new();
    for one in billing::receivables(&ctx.view)?.into_iter().filter(|one| one.currency == money.currency) {
        let Some(found) = registrar::by_id(&ctx.view, one.registrar)? else { continue };
        let name = &found.profile.name;
        for (invoice, open) in &one.invoices {
            let number = invoice::number_label(ctx, invoice)?;
            let text = format!("{name}: {number}, {}", format_money(one.currency, *open));
            invoices.push((*open != money.units, text, format!("{} {}", found.handle, invoice.number)));
        }
        accounts.push((ctx.t_args("billing-account-of", &[("name", name.as_str().into())]), found.handle));
    }
    invoices.sort();
    accounts.sort();
    let all = invoices.into_iter().map(|(_, text, value)| (text, value)).chain(accounts);
    Ok([(String::new(), ctx.t("billing-choose"))]
        .into_iter()
        .chain(all.map(|(text, value)| (value, text)))
        .collect())
}

fn transaction_page(ctx: &RequestContext, number: u64, one: &BankTransactionView) -> Result<Page, PageError> {
    let title = ctx.t_args("billing-payment-title", &[("amount", group_digits(&one.amount).into())]);
    let mut page =
        Page::new("payments", title).breadcrumb("/payments", ctx.t("menu-payments")).status(status(ctx, one));

    let text = |id: &str, text: &Option<String>| {
        Some(Property::new(ctx.t(id), text.clone().filter(|text| !text.is_empty())?))
    };
    let mut properties = vec![Property::new(ctx.t("billing-booked"), day(ctx, one))];
    properties
        .extend(text("billing-payer", &one.payer).into_iter().chain(text("billing-description", &one.text)));
    properties.push(Property::new(ctx.t("billing-bank-reference"), Inline::Code(one.reference.clone())));
    properties.extend(one.registrar.as_ref().map(|_| Property::new(ctx.t("registrar"), payer(one))));
    properties.extend(text("billing-waits", &reason(ctx, one)));
    if one.status == BankTransactionStatus::PossibleDuplicate {
        page = page.banner(Banner::new(
            Severity::Warn,
            ctx.t("banner-duplicate"),
            ctx.t("billing-duplicate-text"),
        ));
    }
    page = page.banner(unbalanced_banner(ctx, one));
    page = page.block(Card::untitled().section(Section::Properties(properties)));

    if reverse_payment::is_permitted(ctx)
        && let Some(stored) = billing::bank_transaction(&ctx.view, number)?
        && let Some(payment) = stored.payment(&ctx.view, number)?
    {
        page =
            page.button(Button::new(reverse_payment::path(payment), ctx.t("payment-reverse")).icon("undo"));
    }

    let is_open =
        one.status != BankTransactionStatus::Posted && ctx.has_permission(Permission::AccountCredit);
    let Some(money) = Money::parse(&one.amount).filter(|_| is_open) else { return Ok(page) };
    let form =
        Form::new(path(number), AssignForm::fields(ctx, targets(ctx, money)?), ctx.t("billing-review"));

    // The form opens alone, so it repeats what helps to choose.
    let clues = [Some(day(ctx, one)), one.payer.clone(), one.text.clone(), reason(ctx, one)];
    let clues: Vec<String> = clues.into_iter().flatten().filter(|text| !text.is_empty()).collect();
    let mut object = ObjectPage::new(ctx, page, path(number));
    object.primary_form("assign", ctx.t("billing-assign"), clues.join(" · "), form);
    if one.difference.is_some() {
        let form = Form::new(format!("{}/accept", path(number)), Vec::new(), ctx.t("billing-review"));
        object.open_if_requested("accept", ctx.t("billing-accept"), ctx.t("billing-accept-hint"), form);
    }
    if one.status != BankTransactionStatus::Ignored {
        let form = Form::new(format!("{}/ignore", path(number)), Vec::new(), ctx.t("billing-ignore"));
        object.form("ignore", ctx.t("billing-ignore"), ctx.t("billing-ignore-hint"), form);
    }
    Ok(object.finish())
}

pub fn show(ctx: &RequestContext) -> Result<Page, PageError> {
    let (number, one) = find(ctx)?;
    transaction_page(ctx, number, &one)
}

fn dialog(ctx: &RequestContext, id: &str, transaction: u64) -> Dialog {
    Dialog::new(ctx.t(id), ctx.t(id), "/payments").back(path(transaction))
}

pub async fn assign(ctx: RequestContext) -> PageResult {
    let (transaction, one) = find(&ctx)?;
    let page = transaction_page(&ctx, transaction, &one)?;
    let mut words = AssignForm::parse(&ctx)?.target.into_iter();
    let registrar = words.next().ok_or_else(|| page.error_at("target", ctx.t("billing-assign-nothing")))?;
    // The review names a likely duplicate before the user confirms.
    let request = AssignTransaction { transaction, registrar, invoices: words.collect(), force: true };
    preview::propose(&ctx, request, dialog(&ctx, "billing-assign", transaction), Some(page)).await
}

pub async fn accept(ctx: RequestContext) -> PageResult {
    let (transaction, _) = find(&ctx)?;
    let dialog = dialog(&ctx, "billing-accept", transaction);
    preview::propose(&ctx, AcceptStatement { transaction }, dialog, None).await
}

pub async fn ignore(ctx: RequestContext) -> PageResult {
    let (transaction, _) = find(&ctx)?;
    let dialog = dialog(&ctx, "billing-ignore", transaction);
    preview::propose(&ctx, IgnoreTransaction { transaction }, dialog, None).await
}
