## Accounts

account-none = No billing account yet.
account-of = { $name }
account-limit = prepaid, with a credit limit of { $amount }
account-change = Account settings
account-change-hint = A different currency opens a new account, which can change the currency in which the registrar pays.
account-title = Update the account of { $name }
payment-enter = Record a payment
payment-hint = Each reference can be recorded only once.
payment-title = Record a payment from { $name }
currency = Currency
currency-hint = Three-letter code, such as EUR.
amount = Amount
waive-fee = Waive the fee
refund-select = Refund charges
refund-charges = Charges
refund-left = Not refunded
refund-amount = Refund
refund-filter = Filter charges
refund-button = Refund
refund-title = { $n ->
    [one] Refund { $n } charge
   *[other] Refund { $n } charges
}
refund-text = The domains keep their periods. Each refund is tied to its charge, so nothing is refunded twice.
refund-price = Correct price per year
refund-price-hint = What was paid above it is refunded. Leave it empty to refund everything.
refund-nothing = Nothing is left to refund at this price.
number-unreadable = { $field }: enter a whole number in the allowed range, using digits only.
amount-hint = For example, 1250.00
amount-unreadable = Enter a valid amount and currency, such as 1250.00 and EUR.
reference = Bank reference
reference-hint = As shown on the bank statement.
credit-limit = Credit limit
balance = Balance
balance-text = current
funds = Available
funds-text = balance plus credit limit, less reserved funds
set-aside = Reserved
set-aside-text = for pending orders
warned-at = Low balance alert
warned-at-text = sent as a poll message
warn-at = Low balance alert
warned-at-hint = Leave empty to keep the current setting.
warn-off = Turn off the low balance alert
warn-off-conflict = Either enter an amount or turn off the alert.
entries = Transactions
entries-of = Transactions in { $month }
entries-part-of-day = Part of the day
entries-none = No transactions yet.
entry = Description
how-many = Quantity
balance-after = Closing balance
balance-before = Opening balance
entry-create = Registration
entry-renew = Renewal
entry-auto-renew = Automatic renewal
entry-transfer = Transfer
entry-restore = Restore
entry-early-access = Early access
entry-drop-fee = Drop fee
entry-agp = Deletions over the add grace limit
entry-payment = Payment
entry-manual = Adjustment
entry-vat = Tax
entry-refund = Refund
statement = Account statement
statement-of = { $month }, in { $currency }

## Invoices

invoices-none = No invoices yet. Each month is invoiced after it ends.
credit-notes = Credit notes
credit-notes-none = No credit notes.
invoice-number = Number
invoice-issued = Issued
invoice-month = Month
invoice-net = Subtotal
invoice-tax = Tax
invoice-tax-of = Tax, { $rate } of { $net }
invoice-total = Total
invoice-title = Invoice { $number }
credit-note-title = Credit note { $number }
invoice-issued-on = issued on { $date }
invoice-for = for { $month }
invoice-corrects = corrects invoice
invoice-correct = Correct recipient
invoice-correct-issue = Issue corrected invoice
invoice-correct-text = The registrar gets a corrected invoice with a new number. The amounts, the due date and the payment reference stay. For later invoices, also update the registrar’s profile.
invoice-corrected-title = Corrected invoice { $number }
invoice-correction-of = Corrects { $number }
invoice-replaced = A corrected invoice replaces this document:
invoice-replaced-by = Replaced by { $number }
invoice-correction-issued = Corrected invoice { $new } was issued. It replaces invoice { $old }.
invoice-seller = From
invoice-buyer = Bill to
invoice-items = Services
invoice-currency = all amounts in { $currency }
invoice-price = Unit price
invoice-settled = Net amounts were charged to your account at the time of purchase. Tax was charged with this invoice.
invoice-tax-in = Tax in { $currency }
invoice-xml = E-invoice (XML)
company-id = Company no. { $id }
vat-id = VAT { $id }
tax-reverse = Reverse charge: the buyer is liable for VAT (Articles 44 and 196 of the VAT Directive).
tax-outside = Not taxable in the registry’s country.

## Prices

prices-lede = Excluding tax. A registration covers the first year, and each further year costs the renewal price.
prices-none = No prices are set, so domains are free.
prices-hint = excluding tax; each year after the first costs the renewal price
price-class = Price class
price-standard = standard
price-create = Registration
price-renew = Renewal
price-transfer = Transfer
price-restore = Restore
price-when = Effective
price-group = group { $name }
price-registrar = { $name } only
price-period = { $amount } for { $years ->
    [one] { $years } year
   *[other] { $years } years
}
price-only-added-years = Free, or with a renewal { $price }
price-unchanged = unchanged
price-as-standard = same as standard
