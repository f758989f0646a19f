## TLDs

zone = TLD
tld-delete = Delete TLD
tld-delete-title = Delete .{ $name }
tld-pause = Pause deadlines
tld-pause-text = During the pause, no deadline suspends, deletes, releases or transfers a domain. Expiry dates and automatic renewals are unchanged.
tld-pause-until = Until (UTC)
tld-pause-until-hint = At most 30 days from now. You can extend a pause, but not shorten it.
tld-pause-inner = Also pause the TLDs inside this one
tld-paused = Deadlines are paused until { $date }
tld-delete-text = Only a TLD without domains or ledger entries can be deleted. Its history is kept.
at-expiry = On expiry
expiry-renews = renews automatically
expiry-holds = stops resolving
since-when = Created
change-rules = Edit policy
rule = Setting
value = Value
rules-in-short = Policy summary
rules-title = Edit the .{ $zone } policy
brief-register = Registration
brief-register-text = Domains are registered for { $least } to { $most } years.
brief-register-fixed = { $most ->
    [one] Domains are registered for { $most } year.
   *[other] Domains are registered for { $most } years.
}
brief-refund = { $days ->
    [one] A deletion within { $days } day refunds that.
   *[other] A deletion within { $days } days refunds that.
}
brief-expiry-renew = Domains renew automatically for one year.
brief-expiry-hold = Domains don’t renew automatically.
tld-transfer-flat = A transfer adds no year, and costs the transfer price.
tld-transfer-free = A transfer adds no year, and is free.
tld-life = Life of a domain
tld-life-when = When
tld-life-dns = In the DNS
tld-life-cost = Cost to keep it
tld-life-after-expiry = { $n ->
    [0] At expiry
    [one] { $n } day after expiry
   *[other] { $n } days after expiry
}
tld-life-after-deletion = { $n ->
    [0] At deletion
    [one] { $n } day after deletion
   *[other] { $n } days after deletion
}
tld-life-any-registrar = any registrar can restore it with the transfer code
tld-life-cancel = if its registrar has cancelled it
tld-life-drop-hour = Domains are released at the next { $time } UTC.
brief-expiry = Expiry
brief-transfer = Transfer
brief-transfer-text = The losing registrar has { $days } days to respond.
kind = Type
note = Note
reserved-lede = Only the registry can register reserved names. Blocked names can’t be registered.
reserved-none = No reserved or blocked names.
reserved-search = Name or note
reserved-names-hint = Enter names of one TLD, one per line: up to 1,000, or 20,000 premium names in a file.
reserved-several-tlds = The list has names below both { $one } and { $other }. Enter the names of one TLD.
reserved-file = Or upload a list
reserved-file-hint = A text file, CSV or Excel workbook of up to 1 MiB. With the columns Domain and Price class, its names become premium.
reserved-file-too-large = The file is larger than 1 MiB. For a longer list, run: { $command }
reserved-too-many = You entered { $n } names. The limit is { $most } at a time. For a longer list, run: { $command }
reserved-zone-hint = For names that you enter without their TLD.
reserved-note-hint = The reason for the change. Required to release names.
reserved-other-kind = { $name } is { $kind }. To release it, choose “{ $choice }”.
mark-reserved = reserved
mark-blocked = blocked
mark-token = requires an allocation token
mark-class = premium
mark-free-reserved = no longer reserved
mark-free-blocked = no longer blocked
mark-free-class = no longer premium
premium-names = Premium names
premium-class-hint = Makes the names premium. A list can give each name its own class instead.
premium-class-missing = { $name } has no price class. Choose one, or enter it in the list.
premium-class-unknown = { $name } has the class { $class }, which has no prices. Add it under Prices, or use one of these: { $all }.
premium-two-classes = { $name } is listed with two classes. Keep one.

## Drafts

drafts-lede = Proposed policy changes. Applying one needs approval if another user can give it.
drafts-none = No drafts. Start one from a TLD’s page:
draft-title = Draft
draft-open = not submitted
draft-waits = pending approval
draft-in-force = applied
draft-saved = saved by { $name }, { $date }
draft-in-force-text = All changes in this draft have been applied. You can discard it.
draft-waits-text = This draft is waiting for a second user’s approval.
draft-see-approval = View request
draft-reason = Reason
draft-reason-hint = Used as the draft’s title and recorded in the audit log. Staff can read it, and any registrar that gets a message about the change.
draft-add-prices = Add prices
draft-add-promotion = Add promotion
draft-add-phase = Add phase
draft-add-rules = Edit settings
draft-drop = Discard draft
draft-drop-hint = The current policy isn’t affected.
draft-same = These values are already in effect, so there is nothing to save.
draft-invalid = The setting “{ $setting }” has an invalid value.
draft-contradicts = The settings “{ $setting }” and “{ $other }” don’t fit together. Change one of them.
policy-registrar-unknown = There is no registrar { $name }. Check the client ID.
policy-price-missing = The class { $class } needs a price for “{ $price }” in { $currency }.
policy-price-late = The class { $class } needs a price for “{ $price }” in { $currency } from { $date }.
draft-newer = Someone else saved this draft in the meantime. Reopen it and make your change again.
draft-conflict = Someone else changed the same settings
draft-conflict-text = your values would replace theirs
draft-conflict-acknowledgement = Replace their values with mine
draft-was = Before
draft-theirs = Current
draft-yours = Yours
changed-on = Updated
put-in-force = Apply changes
see-changes = Review changes
change-prices = Change prices
price-add-class = Add price class
price-add-currency = Add currency
price-change-scheduled = Edit or withdraw
prices-that-change = Price changes
rules-that-change = Policy changes
rules-of-new-tld = Settings that differ from the defaults
rule-applies-later = From now on. Periods that are running keep their dates.
rule-applies-expiry = At the next expiry. Domains affected: { $count }
rule-applies-locks = At once. Domains locked or unlocked: { $count }
rule-show-names = Show names
price-of = Price
price-from = Effective from
price-difference = Change
not-offered = not offered
at-once = immediately
new-prices-title = New prices for .{ $zone }
new-prices-lede = Current prices apply until the new ones take effect.
scheduled-prices-title = Scheduled prices for .{ $zone }
price-withdraw = Withdraw these prices
price-from-hint = Only increases need notice. Registration and restore prices can rise from { $create }, renewal and transfer prices from { $renew }. Reductions can start today.
price-from-first-hint = The first prices of a class or a currency need no notice. They can start today.
price-notice-waived = This waives the notice period.
price-threshold-falls = The price above which registrars must confirm a fee falls to { $amount } without notice.
price-class-hint = Enter a name for the new class, such as gold.
price-list-exists = This TLD already has { $name }. To edit its prices, choose “Change prices”.
price-whom = Applies to
price-everybody = all registrars
price-whom-unknown = { $name } is no registrar or price group. Choose one from the list.
price-create-hint = For the first year. Leave empty to keep the current price.
price-year-hint = Per year. Leave empty to keep the current price.
price-restore-hint = Per restore. Leave empty to keep the current price.
prices-same = These prices already apply on that date. Change at least one.
prices-differ-on-date = Other prices apply on that date: { $prices }. Enter them to keep them, or continue to replace them.
file-encoding = Encoding
file-encoding-hint = Only for a text file that isn’t in UTF-8. For example, windows-1250.
file-encoding-needed = This file isn’t in UTF-8 or the encoding that you entered. Save it as UTF-8, or enter its encoding. Then choose it again.
file-encoding-unknown = Enter an encoding such as windows-1250 or ISO-8859-2.
date-unreadable = Enter a valid date, such as 2027-06-01.
days-unreadable = Enter both dates, such as 2027-06-01. The end must be after the start.
percent-unreadable = Enter a discount as a whole number from 1 to 100.
new-promotion-title = New promotion in .{ $zone }
new-promotion-lede = The form is prefilled from the last promotion, if there is one.
promotion-name = Name
promotion-name-hint = Appears on registrars’ invoices. Must be unique.
promotion-on = Service
promotion-percent = Discount (%)
promotion-percent-hint = off the price without the promotion
promotion-years = Years
promotion-years-hint = How many years of each purchase are discounted.
promotion-group = Registrar group
promotion-group-hint = Leave empty for all registrars.
promotion-limit = Limit
promotion-limit-hint = Total number of uses. Leave empty for no limit.
promotion-uses = Limit: { $n }
promotion-uses-each = Limit per registrar: { $n }
promotion-scheduled = scheduled
promotion-active = active
promotion-ended = ended
promotion-end = End promotions
promotion-end-select = Select active or scheduled promotions of one TLD.
promotion-end-text = Once this is applied, registrars no longer get: { $names }. Earlier discounts stay.
promotion = Promotion
percent-off = { $n }% off
from-day = from { $date }
new-phase-title = New phase for .{ $zone }
new-phase-lede = A phase with launch rules also closes the TLD until it begins.
phase = Phase
phase-sunrise = Sunrise
phase-landrush = Landrush
phase-claims = Trademark claims
phase-limited = Limited registration
phase-custom = Custom phase
phases-title = Launch phases
first-day = Start date
first-day-hint = at 00:00 UTC
end-day = End date
end-day-hint = ends at 00:00 UTC on this day
from-until = { $from } to { $until }
zone-dns = DNS
