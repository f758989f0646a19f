## Accounts

account-none = Nog geen rekening.
account-of = { $name }
account-limit = prepaid, met een kredietlimiet van { $amount }
account-change = Rekeninginstellingen
account-change-hint = Een andere valuta opent een nieuwe rekening.
account-title = Rekening van { $name } wijzigen
payment-enter = Betaling boeken
payment-hint = Elk kenmerk kan maar één keer worden geboekt.
payment-title = Betaling van { $name } boeken
currency = Valuta
currency-hint = Drie letters, bijvoorbeeld EUR.
amount = Bedrag
waive-fee = Kosten kwijtschelden
refund-select = Kosten terugbetalen
refund-charges = Kosten
refund-left = Niet terugbetaald
refund-amount = Terugbetaling
refund-filter = Kosten filteren
refund-button = Terugbetalen
refund-title = { $n ->
    [one] { $n } afschrijving terugbetalen
   *[other] { $n } afschrijvingen terugbetalen
}
refund-text = De domeinen houden hun looptijd. Elke terugbetaling hoort bij haar afschrijving, dus niets wordt twee keer terugbetaald.
refund-price = Juiste prijs per jaar
refund-price-hint = Wat meer is betaald, wordt terugbetaald. Laat leeg om alles terug te betalen.
refund-nothing = Bij deze prijs valt er niets meer terug te betalen.
number-unreadable = { $field }: voer een geheel getal binnen het toegestane bereik in, alleen cijfers.
amount-hint = Bijvoorbeeld 1250,00
amount-unreadable = Voer een geldig bedrag en een valuta in, zoals 1250,00 en EUR.
reference = Bankkenmerk
reference-hint = Zoals op het bankafschrift staat.
credit-limit = Kredietlimiet
balance = Saldo
balance-text = huidig
funds = Beschikbaar
funds-text = saldo plus kredietlimiet, min gereserveerde bedragen
set-aside = Gereserveerd
set-aside-text = voor lopende aanvragen
warned-at = Waarschuwingsgrens
warned-at-text = als EPP-bericht
warn-at = Waarschuwingsgrens
warned-at-hint = Laat leeg om de huidige instelling te behouden.
entries = Transacties
entries-of = Transacties in { $month }
entries-part-of-day = Deel van de dag
entries-none = Nog geen transacties.
entry = Omschrijving
how-many = Aantal
balance-after = Nieuw saldo
balance-before = Beginsaldo
entry-create = Registratie
entry-renew = Verlenging
entry-auto-renew = Automatische verlenging
entry-transfer = Verhuizing
entry-restore = Herstel
entry-early-access = Vroege toegang
entry-drop-fee = Vrijgavetoeslag
entry-agp = Verwijderingen boven de respijtlimiet
entry-payment = Betaling
entry-manual = Correctie
entry-vat = Btw
entry-refund = Terugbetaling
statement = Rekeningoverzicht
statement-of = { $month }, in { $currency }

## Invoices

invoices-none = Nog geen facturen. Elke maand wordt na afloop gefactureerd.
credit-notes = Creditnota’s
credit-notes-none = Geen creditnota’s.
invoice-number = Nummer
invoice-issued = Datum
invoice-month = Maand
invoice-net = Subtotaal
invoice-tax = Btw
invoice-tax-of = Btw, { $rate } over { $net }
invoice-total = Totaal
invoice-title = Factuur { $number }
credit-note-title = Creditnota { $number }
invoice-issued-on = uitgegeven op { $date }
invoice-for = voor { $month }
invoice-corrects = corrigeert factuur
invoice-seller = Van
invoice-buyer = Aan
invoice-items = Diensten
invoice-currency = alle bedragen in { $currency }
invoice-price = Stukprijs
invoice-settled = De nettobedragen zijn bij aankoop van uw rekening afgeschreven, de btw met deze factuur.
invoice-tax-in = Btw in { $currency }
invoice-xml = E-factuur (XML)
company-id = Handelsregister { $id }
vat-id = Btw { $id }
tax-reverse = Btw verlegd (artikelen 44 en 196 van de btw-richtlijn).
tax-outside = Niet belastbaar in het land van de registry.

## Prices

prices-lede = Per jaar of per herstel, exclusief btw.
prices-none = Er zijn geen prijzen ingesteld, dus domeinen zijn gratis.
prices-hint = per jaar of per herstel, exclusief btw
price-class = Prijsklasse
price-standard = standaard
price-create = Registratie
price-renew = Verlenging
price-transfer = Verhuizing
price-restore = Herstel
price-when = Geldig
price-group = groep { $name }
price-registrar = alleen { $name }
price-period = { $amount } voor { $years } jaar
price-only-added-years = Gratis, of met verlenging { $price }
price-as-standard = gelijk aan standaard
