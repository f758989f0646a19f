## Everywhere

registry = Registry
skip = Skip to content
menu = Menu
main-menu = Main
search-everything = Search
your-account = Your account:
back = Back
change = Edit
save = Save
confirm-settings = Change settings
confirm-permissions = Set permissions
confirm-seller = Set invoice details
confirm-budget = Set budget
confirm-figures = Record figures
confirm-names-reserved = Reserve
confirm-names-blocked = Block
confirm-names-class = Set price class
confirm-names-free-reserved = Release
confirm-names-free-blocked = Unblock
confirm-names-free-class = Remove price class
done = done
done-note = Done. Transaction ID:
check = Check
continue = Continue
export = Export CSV
print = Print
older = Older
at-least = at least { $n }
nothing = None
none = none
hidden = hidden
changed = changed
reason = Reason
reason-hint = Shared with the registrar and recorded in the audit log.
reason-audit-hint = Recorded in the audit log. Staff can read it, and any registrar that gets a message about the change.
reason-general-hint = Recorded in the audit log. If the change is about a registrar, its users or its objects, that registrar can read it.
reason-all-hint = Shared with all registrars and recorded in the audit log.
see-the-plan = Continue
nothing-changes-yet = You can review this on the next page.

## Dates and durations

month-1 = Jan
month-2 = Feb
month-3 = Mar
month-4 = Apr
month-5 = May
month-6 = Jun
month-7 = Jul
month-8 = Aug
month-9 = Sep
month-10 = Oct
month-11 = Nov
month-12 = Dec
date = { $day } { $month } { $year }
date-and-time = { $date }, { $time }
ahead = in { $span }
ago = { $span } ago
relative-years = { $n } years
relative-months = { $n } months
relative-days = { $n } days
until = until { $date }
since = since { $date }
years = { $n ->
    [one] { $n } year
   *[other] { $n } years
}
months = { $n ->
    [one] { $n } month
   *[other] { $n } months
}
days = { $n ->
    [one] { $n } day
   *[other] { $n } days
}
hours = { $n ->
    [one] { $n } hour
   *[other] { $n } hours
}
minutes = { $n ->
    [one] { $n } minute
   *[other] { $n } minutes
}
seconds = { $n ->
    [one] { $n } second
   *[other] { $n } seconds
}

## Menu

menu-domains = Domains
menu-contacts = Contacts
menu-hosts = Hosts
menu-transfers = Transfers
menu-registrars = Registrars
menu-zones = TLDs
menu-reserved = Reserved and premium names
menu-prices = Prices
menu-promotions = Promotions
menu-account = Balance
menu-invoices = Invoices
menu-cluster = Cluster
menu-epp = EPP activity
menu-approvals = Approvals
menu-disclosure = Disclosure
menu-journal = Audit log
menu-public-settings = Public services
menu-people = Users and roles
menu-messages = Messages
menu-access = EPP access
menu-drafts = Drafts
menu-verification = Verification

## Errors

problem-log-in = Sign in to continue
problem-log-in-text = Your session has ended.
problem-missing = Page not found
problem-missing-text = Check the spelling. The object may also belong to another registrar.
problem-missing-staff = Check the spelling. The object may have been deleted.
problem-forbidden = You don’t have permission to do this
problem-forbidden-text = Ask an administrator to change your role.
problem-foreign = Request blocked
problem-foreign-text = This request came from another site, so nothing was changed. Open the page in the control panel and try again.
problem-malformed = We couldn’t read this form
problem-malformed-text = Nothing was changed. Go back and send it again.
problem-too-large = This form is too large
problem-too-large-text = This form can have at most { $size }, including any files. Nothing was changed. Go back, and shorten the input or choose a smaller file.
problem-busy = The registry is busy
problem-busy-text = The request wasn’t completed. Try again in a moment.
problem-too-many = Too many requests
problem-too-many-text = { $n ->
    [one] Your IP address has reached the rate limit. Nothing was changed. Try again in { $n } minute.
   *[other] Your IP address has reached the rate limit. Nothing was changed. Try again in { $n } minutes.
}
problem-refused = We couldn’t complete this request
problem-unavailable = Temporarily unavailable
problem-behind-text = This node is out of date and can’t confirm your session.
problem-behind-page = Reload this page later, or use another node.
problem-behind-form = This attempt wasn’t processed, but an earlier one may have been. Reload this page later to send the form again.
problem-fault = Something went wrong
problem-fault-text = If you were making a change, check whether it was applied. The node’s log has the details.
unavailable-no-leader = The cluster has no leader, so changes can’t be saved. Try again in a few seconds.
unavailable-unknown = The request timed out, and the change may have been saved.
unavailable-busy = The registry is busy. Try again.
unavailable-over-budget = Your write budget is used up. Try again in a few minutes.
unavailable-clock = Changes can’t be saved because the nodes’ clocks are out of sync.
unavailable-restore-hold = The registry was restored from a backup, and can’t save this change until its staff release it. Try again later.
unavailable-node = This node can’t save changes right now. Try again.
outcome-internal = An internal error occurred.
outcome-late = The request expired, or someone else changed the object first.

## Overview

waiting-none = You’re all caught up.
names = Domains
registrars = Registrars
nodes = Nodes
messages = Messages
task-transfer-goes = Without a response, the transfer is approved automatically.
task-transfer-stays = Without a response, the transfer is cancelled.
task-certificate-text = Upload the new one now. Both work until the old one expires.
task-messages-text = They’re also in your EPP poll queue.
suspended-own = Your account is suspended, so you can’t register or change anything. Contact the registry.
show-numbers = View as table
day = Day
names-a-day = Domains per day
names-a-day-label = Domains added or removed in the last 30 days: { $n }.
registered = registered
moved-in = transferred in
gone = deleted or transferred out
epp-a-day = EPP commands per day
epp-a-day-label = Commands sent in the last 30 days: { $n }.
carried-out = succeeded
were-refused = refused
expiry-weeks = Expiring in the next 8 weeks
expiry-weeks-label = Domains that expire in the next 8 weeks: { $n }.
week-from = Week of

## Search

search-title = Results for “{ $text }”
search-nothing = No results.
search-register = Check availability

## Review step

plan-lede = Review the details. Nothing happens until you confirm.
plan-steps = Steps
plan-step-form = Details
plan-step-read = Review
plan-step-done = Done
plan-step-colleague = Approval
plan-hint = If someone changes this in the meantime, you’ll be asked to review it again.
plan-charged = Charged
plan-charged-text = to the registrar’s account
plan-approval = Approval
plan-approval-one = Required
plan-approval-one-text = a second user must approve this
plan-told = Notified
plan-told-text = { $n ->
    [0] no other registrar gets a message
    [one] registrar gets a message
   *[other] registrars get a message
}
plan-created = { $name } will be created
plan-changed = Changes to { $name }
plan-deleted = { $name } will be deleted
plan-stale = The details changed after you reviewed them, so the request wasn’t completed. Review them again.
plan-failed = The request wasn’t completed.
send-for-approval = Send for approval
service-create = Registration, { $years ->
    [one] { $years } year
   *[other] { $years } years
}
service-renew = Renewal, { $years ->
    [one] { $years } year
   *[other] { $years } years
}
service-auto-renew = Automatic renewal
service-transfer = { $years ->
    [0] Transfer
    [one] Transfer, { $years } year
   *[other] Transfer, { $years } years
}
service-restore = Restore
free-of-charge = free: the registry waives the fee
import-source = Source fingerprint
claims-verified = Verified
claims-failed = Incorrect
claims-insufficient = More evidence requested
rule-applies = Applies
listed-omitted = Names not shown
key-epoch = Key
seller-alone = Daily limit per user without approval
seller-company = Company number
seller-tax-due = Tax is due
seller-tax-invoice = with the invoice
seller-tax-payment = with each payment
seller-invoice-day = Invoice day
seller-payment-days = Payment term in days
token-discount = Discount
token-uses = Uses
token-classes = Price classes
names-text = currently registered
nodes-text = in the cluster
