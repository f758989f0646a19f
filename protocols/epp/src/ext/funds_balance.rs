//! `funds:info`, the balance query of PHP Namingo (`schema/funds-1.0.xsd`). As there, a client need not announce it at
//! login.

use registry::{
    RuleError,
    billing::{Currency, LedgerAccount},
    view::paged_lists::primary_account,
};

use crate::{
    command::read::ReadCommand,
    error::EppError,
    request_kind::RequestKind,
    response::{ResponseBody, error_value::CommandSubject, result_code::ResultCode},
    xml::{Element, Ns, SyntaxError, XmlWriter},
};

/// Parses `info`, which is empty.
pub fn parse(element: &Element<'_>) -> Result<ReadCommand, SyntaxError> {
    element.seq(|_| Ok(()))?;
    Ok(ReadCommand::new(RequestKind::FundsInfo, CommandSubject::new(Ns::Funds, ""), |ctx| {
        let Some((currency, account)) = primary_account(ctx.view, ctx.client.id).map_err(RuleError::from)?
        else {
            let reason = "this registrar has no account; ask the registry to open one";
            return Err(EppError::new(ResultCode::DoesNotExist, reason).into());
        };
        Ok(ResponseBody::with_data(move |w| render(w, currency, &account)))
    }))
}

fn render(w: &mut XmlWriter, currency: Currency, account: &LedgerAccount) {
    w.element("funds:infData", &[("xmlns:funds", Ns::Funds.uri())], |w| {
        w.leaf("funds:balance", &currency.format_amount(account.balance));
        w.leaf("funds:currency", currency.as_str());
        // Clients expect the unused part of the credit limit, without a positive balance.
        w.leaf("funds:availableCredit", &currency.format_amount(account.available().min(account.limit)));
        w.leaf("funds:creditLimit", &currency.format_amount(account.limit));
        w.element("funds:creditThreshold", &[], |w| {
            w.leaf("funds:fixed", &currency.format_amount(account.warn.unwrap_or(0)));
        });
    });
}
