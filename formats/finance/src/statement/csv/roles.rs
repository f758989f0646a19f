//! What a column can be for, and the titles by which it is recognized.

use super::amounts::currency_in;
use crate::statement::words::{Words, fold};
use words::words;

words! {
    /// Users choose a role by its word, which is stored, so never change it.
    pub enum ColumnRole {
        Date = "date" => "date bookingdate postingdate posteddate postdate completeddate datecompleted buchungstag \
            buchungsdatum buchung boekdatum boekingsdatum datecomptable datedecomptabilisation datum transactiondate \
            transactiedatum dateoperation datedoperation fecha data valuedate",
        Amount = "amount" => "amount transactionamount betrag umsatz bedrag transactiebedrag montant importe importo",
        Credit = "credit" => "credit credits creditamount paidin moneyin deposit deposits haben gutschrift",
        Debit = "debit" => "debit debits debitamount paidout moneyout withdrawal withdrawals soll belastung lastschrift",
        Direction = "direction" => "direction debitcredit creditdebit creditdebitindicator debitcreditindicator cdtdbtind dc \
            cd drcr crdr afbij sh sollhaben sens",
        Currency = "currency" => "currency currencycode ccy wahrung waehrung munt muntsoort valutacode devise",
        Description = "description" => "description transactiondescription desc text details narrative message memo \
            purpose reason remittanceinformation verwendungszweck vwz beschreibung omschrijving mededeling mededelingen \
            libelle communication concepto",
        Reference = "reference" => "reference paymentreference betalingskenmerk referenz zahlungsreferenz",
        Payer = "payer" => "payer payername name counterparty counterpartyname partnername auftraggeber \
            auftraggeberempfanger zahlungspflichtiger beguenstigterzahlungspflichtiger namezahlungsbeteiligter \
            naamtegenpartij naamomschrijving contrepartie",
        Id = "id" => "transactionid bankreference transactiereferentie id",
        Status = "status" => "status state transactionstatus statut",
        Account = "account" => "ouraccount ownaccount accountiban auftragskonto ibanauftragskonto rekening ibanbban account \
            accountnumber",
        Ignore = "ignore" => "escaped",
    }
    /// The best first.
    fn titles;
}

impl ColumnRole {
    pub fn allows_several(self) -> bool {
        matches!(self, ColumnRole::Description | ColumnRole::Ignore)
    }

    pub(super) fn is_money(self) -> bool {
        matches!(self, ColumnRole::Amount | ColumnRole::Credit | ColumnRole::Debit)
    }

    /// The role that a title suggests, and the title's rank among those of the role.
    pub(super) fn of_title(title: &str) -> Option<(ColumnRole, usize)> {
        let title = without_currency(title);
        ColumnRole::ALL.iter().find_map(|role| {
            let unnumbered = title.trim_end_matches(|c: char| c.is_ascii_digit() && role.allows_several());
            Some((*role, Words(role.titles()).position(unnumbered)?))
        })
    }
}

/// `betrag` for `Betrag (€)` and `Betrag in EUR`.
pub fn without_currency(title: &str) -> String {
    match currency_in(title) {
        Some(mark) => fold(&title.replace(&format!(" in {mark}"), "").replace(mark, "")),
        None => fold(title),
    }
}
