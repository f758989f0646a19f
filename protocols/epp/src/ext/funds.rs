//! `funds:info`, the balance query of PHP Namingo (`schema/funds-1.0.xsd`). As there, a client need not announce it at
//! login.

use registry::Stop;
use registry::money::{Account, Currency};
use registry::view::objects::primary_account;

use crate::denial::Denial;
use crate::read::Read;
use crate::response::Answer;
use crate::result::ResultCode;
use crate::subject::Subject;
use crate::xml::{El, Ns, Syntax, Writer};

/// Parses `info`, which is empty.
pub fn parse(element: &El<'_>) -> Result<Read, Syntax> {
    element.seq(|_| Ok(()))?;
    Ok(Read::new("funds:info", Subject::new(Ns::Funds, ""), |scene| {
        let Some((currency, account)) = primary_account(scene.view, scene.client.id).map_err(Stop::from)?
        else {
            let reason = "this registrar has no account; ask the registry to open one";
            return Err(Denial::new(ResultCode::DoesNotExist, reason).into());
        };
        Ok(Answer::with(move |w| render(w, currency, &account)))
    }))
}

fn render(w: &mut Writer, currency: Currency, account: &Account) {
    w.element("funds:infData", &[("xmlns:funds", Ns::Funds.uri())], |w| {
        w.leaf("funds:balance", &currency.show(account.balance));
        w.leaf("funds:currency", currency.as_str());
        // Clients expect the unused part of the credit limit, without a positive balance.
        w.leaf("funds:availableCredit", &currency.show(account.available().min(account.limit)));
        w.leaf("funds:creditLimit", &currency.show(account.limit));
        w.element("funds:creditThreshold", &[], |w| {
            w.leaf("funds:fixed", &currency.show(account.warn.unwrap_or(0)));
        });
    });
}
