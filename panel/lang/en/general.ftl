# The texts of the control panel in English. Say what happens to the user's names and money, then the term if an engineer
# needs it. One word for one thing. Read each sentence aloud.

## Everywhere

registry = Registry
portal = Registrar portal
skip = Skip to the content
menu = Menu
main-menu = Main
search-everything = Search everything
search-placeholder = Find a name, contact or transaction
your-account = Your account:
fresh-title = What you see was read on this node.
fresh-now = up to date
fresh-behind = { $span } behind
fresh-node = on node { $node }
back = Back
change = Change…
save = Save
done = done
done-note = Done. The number of this change is
find = Find
check = Check
continue = Continue
export = Export as CSV
print = Print
older = Older ones
newest-first = newest first
next-from = Next, from { $name }
at-least = at least { $n }
nothing = Nothing
nobody = Nobody
none = none
hidden = hidden
changed = changed
reason = Reason
reason-hint = The registrar is told. The journal keeps it.
see-the-plan = See the preview…
nothing-changes-yet = Nothing changes before you confirm on the next page.
to-overview = To the overview

## Numbers and dates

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

menu-overview = Overview
menu-domains = Domains
menu-contacts = Contacts
menu-hosts = Hosts
menu-transfers = Transfers
menu-registrars = Registrars
menu-zones = TLDs
menu-reserved = Reserved names
menu-prices = Prices
menu-account = Account
menu-invoices = Invoices
menu-cluster = Cluster
menu-epp = EPP activity
menu-approvals = Approvals
menu-disclosure = Disclosure
menu-journal = Audit trail
menu-people = Users and roles
menu-messages = Messages
menu-access = Access
group-register = Register
group-rules = Policy
group-operations = Operations
group-trust = Trust
group-portfolio = Portfolio
group-connection = Connection
group-organisation = Organisation
group-money = Billing

## Log-in

log-in = Sign in
log-in-text = to the control panel of the registry
log-in-foot = We never ask for your password or a code by phone or e-mail.
log-in-wrong = User name, password or code is wrong. Please try again.
log-in-late = That took too long. Please begin again.
log-out = Sign out
user-name = User name
password = Password
code = One-time code
code-title = Enter your code
code-text = Open your authenticator app and type the six digits it shows for “Registry”.
code-hint = The app shows a new code every 30 seconds.
code-foot = Signing in as { $name }.
code-used = This code has been used already. Please wait for the next one.
code-wrong = This code is not right. Please type the one that your app shows now.
not-you = Not you?
prove-title = It’s still you, isn’t it?
prove-text = This change is protected. Please type a new code from your authenticator app.

## Problems

problem-log-in = Please sign in
problem-log-in-text = You are not signed in any more.
problem-missing = There is no such page
problem-missing-text = Perhaps the name is misspelt, or the object belongs to another registrar.
problem-forbidden = Your role doesn’t allow this
problem-forbidden-text = Ask a colleague who may manage users to give you another role.
problem-foreign = This didn’t come from the control panel
problem-foreign-text = For your safety nothing was changed. Open the page here and try again.
problem-busy = Too much at once
problem-busy-text = Nothing was changed. Please try again in a moment.
problem-too-many = Too many requests
problem-too-many-text = Your address has reached the limit. Nothing was changed. Please try again in { $n ->
    [one] { $n } minute
   *[other] { $n } minutes
}.
problem-refused = This is not possible
problem-unavailable = This can’t be done now
problem-fault = Something went wrong here
problem-fault-text = Nothing was changed. The node’s log says more.
unavailable-no-leader = The registry has no leader at the moment, so nothing can be changed. Your text is still here: try again in a few seconds.
unavailable-unknown = There was no answer in time. The change may have been made. Press the button again: it will not be made twice.
unavailable-busy = The registry is busy. Nothing was changed; please try again.
unavailable-clock = The clocks of the registry’s machines differ too much, so nothing can be changed now.
unavailable-node = This machine can’t write at the moment. Nothing was changed; please try again.
outcome-internal = The registry met a defect, and nothing was changed. We will look at it.
outcome-late = It took too long, or somebody changed it meanwhile. Nothing was done.

## Overview

waiting-for-you = Waiting for you
waiting-none = Nothing waits for you.
most-urgent-first = most urgent first
names = Names
names-text = registered now
expire-soon = Expire within 4 weeks
expire-soon-text = of those in use
registrars = Registrars
registrars-text = accredited
nodes = Nodes
nodes-text = in the cluster
messages = Messages
messages-text = not read yet
task-transfer = Answer the transfer of { $name }
task-transfer-goes = If nobody answers, the name moves to the other registrar.
task-transfer-stays = If nobody answers, the name stays.
task-approval = Decide on { $what }
task-approval-text = A colleague proposed it and needs your approval.
task-certificate = Replace your client certificate
task-certificate-text = Upload the new one now. Both work until the old one expires.
task-messages = { $n ->
    [one] Read { $n } message
   *[other] Read { $n } messages
}
task-messages-text = The same messages wait in EPP.
suspended-own = You are suspended: nothing can be registered or changed. Please call the registry.

show-numbers = Show the numbers
day = Day
names-a-day = Names a day
names-a-day-label = { $n ->
    [0] In the last 30 days no name came or went.
    [one] In the last 30 days { $n } name came or went.
   *[other] In the last 30 days { $n } names came or went.
}
registered = registered
moved-in = transferred in
gone = deleted or transferred out
epp-a-day = EPP commands a day
epp-a-day-label = { $n ->
    [0] In the last 30 days no command was sent.
    [one] In the last 30 days { $n } command was sent.
   *[other] In the last 30 days { $n } commands were sent.
}
carried-out = executed
were-refused = refused

## Search

search-title = Found for “{ $text }”
search-hits = Begin so
search-nothing = Nothing is called so.
search-register = See whether the name is available
kind-domain = domain
kind-host = host
kind-contact = contact

## Domains

name = Name
life-cycle = Life cycle
expiry = Expiry
time-to-expiry = Time to expiry
registrar = Registrar
domains-filter = Filter the names
domains-filter-hint = Type the beginning of a name. You can also search for *salt*, ns:ns1.example.net, expires<30d, status:clientHold or zone:test.
domains-caption = { $n ->
    [one] { $n } name, in order of name
   *[other] { $n } names, in order of name
}
domains-shown = { $n ->
    [one] { $n } name on this page
   *[other] { $n } names on this page
}
domains-none = There are no names yet. The first one will be here as soon as it is registered.
domains-none-found = No name fits this filter.
state-registered = registered
state-restorable = can be restored
state-restoring = waits for a report
state-leaving = being removed
state-hold = on hold
state-moving = being transferred
state-inactive = no name servers
details = Details
created = Registered
owner = Owner
contact-admin = Administrative contact
contact-tech = Technical contact
contact-billing = Billing contact
name-servers = Name servers
name-servers-hint = One per line, up to 13. Without them, the name doesn’t work.
no-name-servers = none; the name doesn’t work
hosts-below = Hosts below it
dnssec = DNSSEC
signed = signed
not-signed = not signed
transfer-code = Transfer code
code-set = is set; nobody can read it
code-unset = not set; the name can’t be transferred
status = Status
statuses = Statuses
meaning = Meaning
status-ok = nothing is prohibited
status-inactive = it has no name servers
status-clienthold = its registrar took it out of the DNS
status-serverhold = the registry took it out of the DNS
status-clientdeleteprohibited = its registrar can’t delete it
status-clienttransferprohibited = it can’t move to another registrar
status-clientupdateprohibited = its registrar can’t change it
status-clientrenewprohibited = its registrar can’t renew it
status-serverdeleteprohibited = nobody can delete it: the registry locked it
status-servertransferprohibited = it can’t move: the registry locked it
status-serverupdateprohibited = nobody can change it: the registry locked it
status-serverrenewprohibited = it can’t be renewed: the registry locked it
status-pendingdelete = it doesn’t work and will be removed
status-pendingtransfer = another registrar asked for it
world = As the world sees it
asked-now = read now
dns-yes = in the DNS
dns-no = not in the DNS
das-free = available
das-registered = registered
das-other = not available
life-hint = policy of .{ $zone }; times in UTC
life-registered = Registered
life-transferred = Transferred
life-active = Working
life-active-text = paid for until then
life-renewed = Renewed
life-renewed-text = automatically, for a year
life-expired = Expired
life-expired-text = can still be renewed
life-deleted = Deleted
life-restorable = Can be restored
life-restorable-text = by its registrar
life-restored = Restored
life-report = Needs a report
life-report-text = or it is deleted again
life-leaving = Being removed
life-leaving-text = too late to restore
life-free = Available again
life-free-text = to anyone
next-title = What happens next
next-transferred = It moves to the other registrar
next-transferred-text = Unless its registrar answers before.
next-kept = The transfer ends, and it stays
next-kept-text = Unless its registrar answers before.
next-unverified = It is held, and later deleted
next-unverified-text = Unless its registrant is verified.
next-lapsed = It is deleted
next-lapsed-text = Unless its registrant is verified.
next-refund = A delete no longer gives money back
next-refund-text = Until then it refunds the last years.
next-renewed = It is renewed for a year
next-renewed-text = Automatically.
next-expired = It expires and stops working
next-expired-text = Unless it is renewed.
next-deleted = It is deleted
next-deleted-text = Unless it is renewed.
next-deleted-again = It is deleted again
next-deleted-again-text = Unless the report comes.
next-too-late = It’s too late to restore it
next-too-late-text = Until then its registrar can.
next-free = It is available again
next-free-text = Anyone can register it.
history = History
history-hint = who changed what
history-of = History of { $name }
all-entries = All entries
time = Time
what = What
who = Who
what-changed = What changed
log-entry = Log entry
reason-was = Reason: { $reason }
by-time = automatic
by-registry = the registry
field = Field
before = Before
after = After
field-sponsor = registrar
field-expiry = expires
field-registrant = owner
field-stage = state
field-authinfo = transfer code
field-ds-records = DNSSEC

did-created = Registered
did-deleted = Removed
did-changed = Changed
did-disclosure-ask = Data asked for
did-disclosure-confirm = Request for data confirmed
did-disclosure-propose = Request for data decided
did-disclosure-approve = Decision about data approved
did-disclosure-object = Registrant answered a request for its data
did-disclosure-collect = Code for data typed
did-disclosure-look = Request for data read
did-disclosure-lapse = Request for data never confirmed
did-disclosure-warning = Staff warned of a request for data
did-disclosure-tell = Registrant told who got its data
did-disclosure-close = Copy of data removed
did-disclosure-forget = Documents of a request removed
did-requester-open = Account for requests opened
did-requester-token = New token for an account for requests
did-requester-close = Account for requests closed
did-domain-create = Registered
did-domain-renew = Renewed
did-domain-update = Changed
did-domain-delete = Deleted
did-domain-restore = Restored
did-domain-transfer = Transfer
did-contacts-copy = Contacts copied for the new registrar
did-domain-class = Moved to a cheaper price class
did-domain-move = Moved by the registry
did-auto-renew = Renewed automatically
did-expire = Expired
did-auto-delete = Deleted automatically
did-pending-delete = Being removed
did-purge = Removed
did-transfer-deadline = Transferred: nobody answered
did-host-create = Host created
did-host-update = Host changed
did-host-delete = Host deleted
did-contact-create = Contact created
did-contact-update = Contact changed
did-contact-delete = Contact deleted
did-contact-transfer = Transfer of a contact
did-contact-look = Personal data shown
did-poll-ack = Message read
did-registrar-distrust = Attestations of a registrar revoked
did-book-all = Manual entries
did-case-decide = Case decided
did-import-begin = Import begun
did-role-change = Role changed
did-registrar-create = Registrar accredited
did-registrar-update = Registrar changed
did-registrar-password = Password changed
did-registrar-suspend = Registrar suspended
did-registrar-resume = Registrar let in again
did-tld-create = TLD created
did-policy-set = Policy changed
did-mark-name = Name reserved or blocked
did-unmark-name = Name released
did-person-add = User added
did-person-update = User changed
did-person-secrets = New password and codes
did-person-remove = User removed
did-session-begin = Signed in
did-session-touch = Still signed in
did-session-prove = Showed a code again
did-session-end = Signed out
did-approval-request = Asked for approval
did-approval-grant = Approved
did-approval-refuse = Refused
did-account-set = Account changed
did-authinfo-unset = Old transfer codes unset
did-bid = Ordered at a price
did-billing-set = Price group or tax number changed
did-book = Manual entry
did-clock-advance = Test clock moved
did-hold = After a restore, outgoing work held or released
did-key-activate = New encryption key in use
did-key-propose = New encryption key announced
did-key-retire = End of an encryption key announced
did-key-retired = Encryption key retired
did-month-close = Month invoiced
did-name-class = Price class of a name changed
did-node-allocate = Node added
did-node-certify = Certificate of a node renewed
did-node-remove = Node removed
did-payment = Payment entered
did-policy-apply = Policy changed
did-list-stage = Part of a list stored
did-tld-delete = TLD deleted
did-registrar-delete = Registrar deleted
did-label-batch = Names reserved, blocked or released
did-list-write = Part of a list written
did-list-discard = Part of a list discarded
did-provider-remove = DNS provider removed
did-provider-set = DNS provider changed
did-registrar-move-all = All names moved to another registrar
did-repository-found = Registry bootstrapped
did-reseal = Personal data encrypted with the new key
did-seller-set = Sender of invoices changed
did-token-create = Allocation token created
did-token-remove = Allocation token removed
did-usage-count = Use of the day counted
did-zone-decide = Decided on a zone that stands still
did-zone-publish = Zone published

## What can be done with a domain

act-renew = Renew…
act-renew-title = Renew { $name }
act-renew-text = The years are added to its expiry.
act-renew-button = Renew it
renew-for = Renew for
renew-hint = It expires on { $date } now.
act-update = Change…
act-update-title = Change { $name }
act-update-text = What you leave as it is stays.
act-update-button = Save the changes
ds-records = DNSSEC (DS records)
ds-unreadable = “{ $text }” is not a DS record. Write key tag, algorithm, digest type and digest, with spaces between them.
glue-unreadable = “{ $text }” is not an IP address. Write one name server on each line, followed by its addresses.
ds-records-hint = One per line: key tag, algorithm, digest type, digest. Leave it empty if the name isn’t signed.
act-code = Transfer code…
act-code-title = New transfer code for { $name }
act-code-text = Whoever has this code can ask to move the name to another registrar.
act-code-button = Set this code
new-code-hint = Copy it now. Nobody can read it later.
act-hold = Hold…
act-hold-title = Put { $name } on hold
act-hold-text = Its website and e-mail stop working until the hold is lifted.
act-hold-button = Put it on hold
act-release = Lift the hold…
act-release-title = Lift the hold of { $name }
act-release-text = Its website and e-mail work again.
act-release-button = Lift the hold
act-lock = Lock…
act-lock-title = Lock { $name }
act-lock-text = It can’t be changed, deleted or moved until it is unlocked.
act-lock-button = Lock it
act-unlock = Unlock…
act-unlock-title = Unlock { $name }
act-unlock-text = It can be changed, deleted and moved again.
act-unlock-button = Unlock it
act-delete = Delete…
act-delete-title = Delete { $name }
act-delete-text = It stops working at once.
act-delete-button = Delete it
act-restore = Restore…
act-restore-title = Restore { $name }
act-restore-text = It works again, as before it was deleted.
act-restore-button = Restore it
restore-report = Why was it deleted, and why is it restored?
restore-report-hint = The registry keeps your answer.
act-approve = Approve the transfer…
act-approve-title = Approve the transfer of { $name }
act-approve-text = The name moves to the other registrar at once.
act-approve-button = Approve it
act-reject = Reject the transfer…
act-reject-title = Reject the transfer of { $name }
act-reject-text = The name stays. The other registrar is told.
act-reject-button = Reject it
act-cancel = Cancel the transfer…
act-cancel-title = Cancel the transfer of { $name }
act-cancel-text = The name stays where it is.
act-cancel-button = Cancel it

## Registering

register-names = Register names
register-lede = Nothing is registered before you confirm a preview.
names-to-check = Names to check
names-to-check-hint = Separate them with spaces, commas or new lines. Leave out the ending to check all TLDs.
answer = Answer
available = available
taken = taken
not-available = not available
register-title = Register { $name }
register-for = Register for
register-button = { $n ->
    [one] Register it
   *[other] Register { $n } names
}
register-many-title = { $n ->
    [one] Register { $n } name
   *[other] Register { $n } names
}
check-again = Check again
choose = Choose
taken-by-you = yours already
first-year = First year
renewal-costs = renewal { $amount } a year
same-for-all = the same for all chosen names; you can change each one later
names-at-a-time = up to { $n } at a time
names-free = { $n ->
    [one] { $n } name is available
   *[other] { $n } names are available
}
names-taken = { $n ->
    [one] { $n } name is not
   *[other] { $n } names are not
}
handle-hint = The handle of a contact of yours.

## Previews

plan-lede = Please read the preview. Nothing has changed yet.
plan-steps = Steps
plan-step-form = Say what you want
plan-step-read = Read the preview
plan-step-done = It is done
plan-step-colleague = A colleague approves it
plan-hint = If somebody changes this before you click, nothing happens and you see a new preview.
plan-charged = Charged
plan-charged-text = to the account of the registrar
plan-charged-nothing = it costs nothing
plan-refunded = Given back
plan-refunded-text = to the account of the registrar
plan-booked = Posted
plan-booked-text = to the account of the registrar
plan-approval = Approval
plan-approval-one = 1 colleague
plan-approval-one-text = nobody does this alone
plan-approval-none = Not needed
plan-approval-none-text = you can do this alone
plan-told = Notified
plan-told-text = { $n ->
    [0] no other registrar gets a message
    [one] registrar gets a message
   *[other] registrars get a message
}
plan-created = { $name } is new
plan-changed = What changes of { $name }
plan-deleted = { $name } is gone afterwards
plan-stale = Something has changed since you saw the preview, so nothing was done. This is the new preview.
plan-failed = Nothing was changed.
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
service-transfer = Transfer, { $years ->
    [0] no year
    [one] { $years } year
   *[other] { $years } years
}
service-restore = Restore

## Transfers

transfers-waiting = Waiting for an answer
transfers-hint = the next deadline first
transfers-none = No transfer waits for an answer.
from = From
to = To
answer-until = Answer until
transfer-in = Transfer a name in
transfer-code-hint = The owner gets it from the registrar that has the name now.
transfer-title = Ask for { $name }
transfer-button = Ask for the transfer

## Contacts

handle = Handle
public-part = Everybody sees
personal-data = Personal data
look-reason-hint = As “complaint 4711”. The audit trail keeps it, with your name.
look-button = Show it
look-noted = The audit trail keeps that you have read this, and why.
contacts-filter = Filter the contacts
contacts-filter-hint = Type the beginning of a handle.
contacts-none = There is no contact here.
new-contact = New contact
new-handle-hint = 3 to 16 letters, digits, dots and hyphens. You choose it, and it stays.
contact-hint = Name and address are encrypted. The public sees the country only.
contact-create-title = Create the contact { $name }
contact-create-button = Create it
contact-update-title = Change the contact { $name }
contact-delete-hint = Only a contact that no name uses can be deleted.
full-name = Name
organisation = Organisation
street = Street
city = City
state-or-province = State or province
postal-code = Postal code
country = Country
country-hint = Two letters, as NL or US.
email = E-mail
phone = Phone
phone-hint = As +31.201234567
address = Address
used-by = Used by
used-nowhere = No name uses it.

## Hosts

addresses = Addresses
addresses-hint = One per line. Only hosts below a name of ours have any.
no-addresses = none
hosts-filter = Filter the hosts
hosts-filter-hint = Type the beginning of a name.
hosts-none = There is no host here.
new-host = New host
host-create-title = Create the host { $name }

## Messages

messages-none = All messages are read.
messages-waiting = { $n ->
    [one] { $shown } message waits, here and in EPP
   *[other] { $shown } messages wait, here and in EPP
}
message-number = number { $id }
message-read = I’ve read it
message-read-hint = It goes from the queue of EPP, too.

## EPP activity

epp-lede = What was sent to us, and what we answered. Kept for 90 days.
epp-refused = Refused
epp-all = Everything
epp-none = No command fits. It may be older than 90 days.
epp-filter = Filter the commands
epp-filter-hint = Type a name, a command or a result code, or paste a transaction id (clTRID or svTRID) from your own logs.
epp-silent = Node { $nodes } did not answer, so its commands are missing here.
epp-why-title = Why { $name } was refused
epp-done-title = { $name }: done
epp-syntax = The command doesn’t follow the schema of EPP, so nothing was done.
name-and-reason = Name and reason
result-code = Result code
what-to-do = What to do
what-you-sent = What you sent
sent-hint = We never keep passwords, transfer codes or personal data.
sent-at = Sent
client-trid = Your id (clTRID)
server-trid = Our id (svTRID)
answered-in = answered in { $ms } ms by node { $node }
short-syntax = not valid EPP
short-exists = taken
short-not-found = doesn’t exist
short-not-sponsor = belongs to another registrar
short-authinfo-wrong = wrong transfer code
short-status-prohibits = locked
short-expiry-mismatch = wrong expiry date
short-reserved = reserved
short-pending-transfer = a transfer waits
advice-usual = Mend what the sentence names, and send the command again.
advice-syntax = Compare the command with the schema. Send the elements in its order, and announce each extension when you log in.
advice-exists = Choose another name. If you registered it yourself, the first command was executed: look at it with an info.
advice-not-found = Check how it is spelt. If it doesn’t exist yet, create it first, then send the same command again.
advice-not-sponsor = Ask for a transfer with the code of the owner.
advice-authinfo-wrong = Ask the owner for a new transfer code. Codes end after some days.
advice-status-prohibits = Remove the status first. If it begins with “server”, ask the registry.
advice-expiry-mismatch = Read the expiry date with an info. If it has moved already, the name is renewed: don’t renew it again.
advice-reserved = Ask the registry for the name.
advice-pending-transfer = Wait for the answer to the transfer that is under way.
advice-host-repeated = Name each server once.
advice-registrant-required = Create a contact for the owner, and name it in the command.
advice-contact-required = Add a contact of the type that is missing.

## Access

certificate = Certificate
certificates = Certificates
certificate-next = Add the next certificate
certificate-old = Withdraw a certificate
certificate-pem = Certificate (PEM)
certificate-hint = Two are valid at a time, so nothing stops while you change them.
certificate-add = See the preview…
certificate-withdraw = Withdraw…
certificate-ambiguous = These certificates are not one chain. Paste only the certificate of your client.
certificate-unreadable = This is no certificate. Paste the text from “BEGIN CERTIFICATE” to “END CERTIFICATE”.
no-certificates = None is asked for: the password alone lets in.
expires = Expires
not-known = not known
allowed-from = Allowed addresses
allowed-from-hint = One address or network per line. Empty: from anywhere.
from-anywhere = from anywhere
networks-save = See the preview…
network-unreadable = One of these is no address. Write 192.0.2.18 or 2001:db8::/32.
access-title = Change how your systems get in

## Registrars

client-id = Client id
client-id-hint = 3 to 16 letters, digits and hyphens. It can’t be changed later.
state = State
active = Active
suspended = Suspended
suspended-since = Suspended since { $date }.
with-us-since = With us since
with-us-since-date = with us since { $date }
accredit = Accredit a registrar
accredit-title = Accredit { $name }
accredit-button = Accredit it
profile = Profile
iana-id = IANA id
website = Website
abuse-email = Abuse e-mail
abuse-phone = Abuse phone
epp-password = Password for EPP
epp-password-hint = At least 8 characters. Give it to the registrar; nobody can read it later.
epp-sessions = EPP sessions
sessions-max-text = { $n ->
    [one] at most on each node
   *[other] at most on each node
}
registrar-suspend = Suspend this registrar…
registrar-suspend-title = Suspend { $name }
registrar-suspend-text = This closes its connections. It can’t register or change anything until you let it in again. Its names keep working and are still renewed.
registrar-trust = Accept its proofs
registrar-trust-title = Accept proofs from { $name }
registrar-decline = Accept no new proofs
registrar-decline-title = Accept no new proofs from { $name }
registrar-distrust = Revoke its attestations
registrar-distrust-title = Revoke the attestations of { $name }
attests-yes = This registrar may verify registrants. What it has verified is not asked again.
attests-no = The registry accepts no proofs about registrants from this registrar.
status-tolerance = Status tolerance
tolerance-on = This registrar may add a status that is already set, and remove one that is not.
tolerance-off = This registrar gets an error if it adds a status that is already set, or removes one that is not.
registrar-tolerant = Turn tolerance on
registrar-tolerant-title = Turn on status tolerance for { $name }
registrar-strict = Turn tolerance off
registrar-strict-title = Turn off status tolerance for { $name }
distrust-since = Revoke attestations since
distrust-hint = They no longer count. Their registrants are asked again, some each day.
registrar-delete = Delete the registrar…
registrar-delete-title = Delete the registrar { $name }
registrar-delete-text = Only a registrar without objects, users and ledger entries can be deleted. Its history stays.
tld-delete = Delete the TLD…
tld-delete-title = Delete .{ $name }
tld-delete-text = Only a TLD without domains and ledger entries can be deleted. Its history stays.
registrar-resume = Let it in again…
registrar-resume-title = Let { $name } in again
registrar-resume-text = It can log in, register and change names at once.

## TLDs

zone = TLD
at-expiry = At the expiry
expiry-renews = renewed automatically
expiry-holds = stops working
since-when = Since
zone-since-text = served here
change-rules = Change the policy…
rule = Key
value = Value
all-rules = Policy keys
rules-in-short = The policy in short
rules-title = Change the policy of .{ $zone }
rules-hint = Words stand in quotes, as "renew".
brief-register = Register
brief-register-text = For { $least } to { $most } years. A name deleted within { $days } days costs nothing.
brief-expiry = Expiry
brief-expiry-renew = Names renew for another year automatically. A registrar who deletes one within { $days } days gets the money back.
brief-expiry-hold = An expired name stops working. It can be renewed for { $days } more days.
brief-transfer = Transfer
brief-transfer-text = The old registrar has { $days } days to answer.
brief-delete = Delete
brief-delete-text = A deleted name can be restored for { $days } days. { $wait } days later, anyone can register it.
kind = Kind
note = Note
reserved-lede = Reserved names can be registered by the registry alone, blocked ones by nobody.
reserved-more = Only the first { $n } names of .{ $zone } are shown. This writes all of them: { $command }
reserved-none = No name is reserved or blocked.
mark-reserved = reserved
mark-blocked = blocked
mark-token = reserved for a token
mark-class = has its own price
mark-free-reserved = no longer reserved
mark-free-blocked = no longer blocked

## Billing

account-none = There is no account yet.
account-of = { $name }
account-limit = prepaid, with a credit limit of { $amount }
account-change = What the account allows
account-change-hint = Another currency opens another account.
account-title = Change the account of { $name }
payment-enter = Enter a payment
payment-hint = Each reference is posted once.
payment-title = Enter a payment of { $name }
currency = Currency
currency-hint = Three letters, as EUR.
amount = Amount
number-unreadable = { $field }: this is not a whole number, or it is too large. Use digits only.
amount-hint = As 1250.00
amount-unreadable = This is no amount of that currency. Write it as 1250.00 and EUR.
reference = Reference of the bank
reference-hint = As it stands on the bank’s statement.
credit-limit = Credit limit
balance = Balance
balance-text = now
funds = Available
funds-text = balance plus credit limit
set-aside = Set aside
set-aside-text = for transfers that wait
warned-at = We warn you at
warned-at-text = by a message, here and in EPP
warn-at = Warn at
warned-at-hint = Leave it empty for no warning.
entries = Entries
entries-of = Entries of { $month }
entries-none = Nothing has moved on this account yet.
entry = Entry
how-many = Number
balance-after = Balance after
balance-before = Balance before
balance-earlier = Balance before these entries
entry-create = Registration
entry-renew = Renewal
entry-auto-renew = Automatic renewal
entry-transfer = Transfer
entry-restore = Restore
entry-early-access = Early access
entry-agp = Deleted early, beyond the free ones
entry-payment = Payment
entry-manual = Correction
entry-vat = Tax
entry-refund = Refund
statement = Account statement
statement-of = { $month }, in { $currency }
domain-money = Billing
delete-gives-back = A delete gives back
invoices-lede = What was bought in a month, as it was issued. Nothing of it changes afterwards.
invoices-none = There is no invoice here. Each month is invoiced when it is over.
credit-notes = Credit notes
credit-notes-none = There is no credit note here.
invoice-number = Number
invoice-issued = Issued
invoice-month = Month
invoice-net = Without tax
invoice-tax = Tax
invoice-tax-of = Tax, { $rate } of { $net }
invoice-total = Total
invoice-title = Invoice { $number }
credit-note-title = Credit note { $number }
invoice-issued-on = issued on { $date }
invoice-for = for { $month }
invoice-corrects = corrects the invoice
invoice-seller = From
invoice-buyer = To
invoice-items = Services
invoice-currency = all amounts in { $currency }
invoice-price = Price
invoice-settled = The amounts without tax were taken from the account when the names were bought, the tax with this invoice.
invoice-payable = The balance did not cover everything. Please pay { $amount } by { $date }.
invoice-tax-in = Tax in { $currency }
invoice-xml = E-invoice (XML)
company-id = Company register { $id }
vat-id = VAT { $id }
tax-reverse = Reverse charge: the buyer owes the tax (articles 44 and 196 of the VAT directive).
tax-outside = Not taxable in the country of the registry.
prices-lede = For each year, without tax.
prices-none = Names cost nothing here.
prices-hint = for each year, without tax
price-class = Names
price-standard = standard
price-create = Register
price-renew = Renew
price-transfer = Transfer
price-restore = Restore
price-when = Valid
price-group = group { $name }
price-registrar = only { $name }
price-period = { $amount } for { $years ->
    [one] { $years } year
   *[other] { $years } years
}
price-as-standard = as standard

## Cluster

cluster-works = Writes and queries work
cluster-no-leader = Nothing can be written: there is no leader
cluster-silent = Writes work, but a node does not answer
cluster-disk = Writes work, but a disk is full
cluster-name = cluster { $name }
leader-is = node { $node } leads, term { $term }
leader-none = nobody leads
alarm-no-leader = Nobody leads, so nothing can be written.
alarm-no-leader-text = Queries are still answered. Start voters until more than half of them run.
alarm-silent = Node { $node } does not answer.
alarm-silent-text = Look at its machine and its connection. The others go on without it.
alarm-disk = The disk of node { $node } is full.
alarm-disk-text = It can’t write. Make room there; it goes on by itself.
keeps-working = Can lose
any-nodes = { $n ->
    [0] no voter
    [one] any { $n } voter
   *[other] any { $n } voters
}
voters-needed = { $n } of { $all } voters are enough
changes-so-far = Changes so far
changes-so-far-text = entries of the log
elections = Last elections
elections-hint = as this node saw them since it started
election-winner = Leader
election-led = For how long
election-leads = still leads
election-term = Term
nodes-hint = voters accept writes, edges answer queries
node = Node
node-number = Node { $node }
role = Role
role-leader = leader
role-voter = voter
role-standby = standby
role-edge = edge
delay = Delay
applied = Last entry
clock = Clock
no-answer = no answer
writes-first = writes first
up-to-date = up to date
you-are-here = you are here
pause = Pause
go-on = Go on
move-leader-open = Move the leader…
move-leader-title = Take the leadership away from this machine
move-leader = Move the leader
move-leader-happens = The voter that is furthest takes over. Nothing is stopped.
move-leader-noticed = Changes wait for less than a tenth of a second. Nobody is disconnected.
move-leader-ends = The new leader stays. You can move it again at any time.
leader-moved = Node { $node } leads now.
leader-not-moved = The leader could not be moved: { $why }

safety = DNS zones and jobs
jobs = Jobs
jobs-paused = paused since the restore of { $date }
job-deadlines = Deadlines
job-late = catching up
job-mail = Mail
job-mail-sent = { $n } sent today
job-mail-stopped = the server has taken nothing since { $date }
background-jobs = Background jobs
job = Job
job-last-success = Last success
job-last-error = Last error
job-ok = ok
job-failing = failing
job-overdue = overdue
job-never = never
jobs-unreported = Node { $node } did not report its jobs.
job-invoices-due = { $month } is being closed
zone-published = published
zone-serial = serial { $serial } of { $date }
zone-begins = The first version is being built.
zone-no-servers = Not published: the policy key “dns” names no name servers.
zone-stopped = stands still until somebody decides; the last good one stays in service
backup = Last backup
backup-made = { $date }, { $n } MiB
backup-none = none
backup-runs = another is being made
backup-failed = The last try failed.

## Drills

in-seconds = { $n } s
in-milliseconds = { $n } ms
plan-title = The preview
drills-title = Try what happens when something fails
drills-off = Drills are switched off. To allow them, set drills = true in [cluster] of cluster.toml, and restart the nodes.
drills-few = A cluster survives a fault only with three voters or more, so there is nothing to try here.
drill-choice = What shall happen?
drill-happens = What happens
drill-noticed = Who notices
drill-ends = How it ends
drill-watched = Who watches
drill-watched-text = Node { $node }, on which you are. Nothing happens to it, and it writes all the time to measure the gap.
drill-before = Before it begins
drill-before-text = Every node must be ready. If one isn’t, nothing happens.
drill-start = Begin now
drill-start-hint = It begins at once. You may have to show a code first.
drill-not-begun = Nothing has happened: { $why }
drill-kill-leader = The leader’s process dies
drill-kill-leader-happens = The leader’s process ends at once, as in a crash, and starts again after five seconds. The others choose a new leader.
drill-kill-leader-noticed = Changes wait for about a second. Whoever is connected to that node must connect again.
drill-kill-leader-ends = By itself, also if you close this page.
drill-partition = The leader is cut off
drill-partition-happens = For five seconds the leader and the other nodes can’t reach each other. The others choose a new leader.
drill-partition-noticed = Changes wait for about a second, and on the node that is cut off until it is back.
drill-partition-ends = By itself after five seconds, also if you close this page.
drill-full-disk = The leader’s disk is full
drill-full-disk-happens = For five seconds the leader behaves as if its disk were full. Another node takes over. No file is written for that.
drill-full-disk-noticed = Changes wait for a moment.
drill-full-disk-ends = By itself after five seconds, also if you close this page.
drill-clock-jump = The leader’s clock is wrong
drill-clock-jump-happens = For five seconds the leader’s clock is an hour ahead. Another node takes over.
drill-clock-jump-noticed = Changes wait for a moment.
drill-clock-jump-ends = By itself after five seconds, also if you close this page.
drill-rolling-restart = All other nodes restart
drill-rolling-restart-happens = Every node but this one is stopped and started, one after the other, as for an update.
drill-rolling-restart-noticed = Whoever is connected to a node must connect again. Changes wait for a moment when the leader stops.
drill-rolling-restart-ends = When the last node is ready again.
drill-restore = The newest backup is restored
drill-restore-happens = The newest backup and the log behind it are restored beside the registry and compared with what they should be.
drill-restore-noticed = Nobody. It needs free space on the disk of this node.
drill-restore-ends = When it is compared. The copy is removed.
drill-last = Last drill: { $what }
drill-runs = under way
drill-passed = passed
drill-failed = failed
drill-after = After
drill-not-yet = not yet
drill-never = never
drill-gap = Longest time without a change
drill-writes = Changes
drill-failed-writes = Of them failed
drill-pace = Changes over time; where there is a gap, nothing could be changed

## Audit trail

journal-lede = Every change and every refusal, for ever.
journal-filter = Filter the entries
journal-filter-hint = Type a name, a user or a transaction id.
journal-none = No entry fits.
outcome = Outcome
failed = failed

## Approvals

approvals-lede = What nobody does alone. Approve only what you have read.
approvals-none = Nothing waits for approval.
asked-on = Asked on
until-when = Until
decided-by = Decided by
approved = approved
refused = refused
waits = waits
too-late = too late
your-decision = Your decision
approval-and-more = { $name } and { $n } more
approval-all = For all { $n } names with this author and reason; you see them next
approval-balance = Change of the balance
approval-grant = Approve…
approval-grant-hint = It is executed at once, exactly as previewed.
approval-refuse = Refuse…
approval-refuse-hint = Nothing is changed.

## Users

about-you = About you
you-may = You may
session = Session
sessions = Sessions
begun = Signed in
last-used = Last used
this-one = this one
another = another
end-sessions = Sign out everywhere
end-sessions-hint = This session ends, too.
people-lede = Each has a name of its own, and what its role allows.
add-person = Add a user
add-person-title = Add { $name }
add-person-hint = Copy password and key now. Nobody can read them later.
person-name-hint = Small letters, digits and hyphens. The journal names users, so a name is never used again.
works-for = Works for
new-secrets = New password and codes
new-password-hint = Give it to the user. At least 12 characters.
code-secret = Key for the authenticator app
code-secret-hint = The user types it into the app once.
person-role = Change the role…
person-role-title = Change the role of { $name }
person-secrets = Set them…
person-secrets-title = New password and codes for { $name }
person-remove = Remove this user…
person-remove-title = Remove { $name }
removed = Removed
role-read-only = Reader of the registry
role-operator = Operator on duty
role-administrator = Registry administrator
role-finance = Finance
role-support = Support
role-abuse = Abuse desk
role-auditor = Auditor
role-owner = Owner
role-engineer = Engineer
role-accountant = Accountant
role-reader = Reader
role-desk = Disclosure desk
may-domain-read = see domains, hosts and transfers
may-domain-write = register, renew, change, transfer and delete names
may-domain-hold = put names on hold
may-contact-read = see the public part of contacts
may-contact-write = create and change contacts
may-contact-reveal = see personal data, with a reason
may-registrar-read = see registrars
may-registrar-manage = accredit and suspend registrars
may-registrar-access = change certificates, addresses and passwords
may-account-read = see accounts and invoices
may-account-credit = post payments and manual entries
may-rules-read = see the policies of the TLDs
may-rules-draft = draft changes of policies
may-cluster-read = see the cluster
may-cluster-operate = operate the cluster
may-cluster-drill = make backups and drills
may-epp-read = see EPP activity
may-audit-read = see the audit trail
may-person-read = see users
may-person-manage = add and remove users, and change roles
may-registry-move = bring names from another registry, and take copies of whole TLDs

## Pages that open from a mail

link-title = Is this your e-mail address?
link-text = You got a mail from us because somebody named your address as that of the registrant of:
link-more-names = and more
link-yes = Yes, it is mine
link-no = No, it is not mine
link-sure = Is it really not yours?
link-sure-text = If you say so, we ask the registrant for another address. Until we have one, these names may stop working:
link-sure-yes = It is not mine
link-stop = Stop the change of your e-mail address?
link-stop-text = Somebody told us that you have a new e-mail address. If you know nothing about it, stop the change. It is about:
link-stop-yes = Stop the change
link-stop-foot = If the new address is yours, close this page.
link-thanks = Thank you
link-known = You have confirmed this address.
link-confirmed = Your e-mail address is confirmed.
link-denied = We write to this address no more.
link-stopped = Your e-mail address stays as it was. Ask your registrar who wanted to change it.
link-nothing-else = There is nothing else to do.
link-rest = We still have to check { $claims }, by { $date }.
link-registrar = Your registrar can do that for you, too.
link-prove = Do it now
link-log = See who got your data
link-objection = Somebody asks for your data of { $name }
link-service = Prove who you are
link-service-text = A service does this for us. It tells us only whether your data is right.
link-service-go = Go to the service
link-service-silent = The service does not answer. Please try again tomorrow.
claim-name = your name
claim-address = your postal address
claim-email = your e-mail address
claim-phone = your telephone number
problem-dead = This link does not work
problem-dead-text = It may be old, or incomplete. Open the newest mail from us, and use the whole link in it.
may-verification-read = see which registrants have to prove what
may-verification-judge = say whether proofs are good, and give more time
may-verification-hold = take names of registrants out of the zone, or withdraw a case
may-disclosure-read = see requests for data that is not public
may-disclosure-propose = read and decide such requests, with a reason
may-disclosure-approve = approve decisions of colleagues, and open accounts for authorities

## Asking for data that is not public

ask-title = Ask who holds a domain name
ask-lede = Much of what we know about the registrants of names is not public. If you have a good reason, you can ask for it here. It is free of charge.
ask-nowhere = The registrars of the names have this data. Ask the registrar: WHOIS and RDAP name it.
ask-ground = Reason in law
ask-why = Why do you need this data?
ask-why-hint = Name the right that is at stake, and what you will do with the data. Don’t send documents.
ask-name = Your name
ask-name-hint = The registrant can read who got its data, and why.
ask-email-hint = We send you a link to confirm the request. The answer comes there, too.
ask-field = The registrant’s { $field }
ask-urgent = A life is at stake, or an attack is running now
ask-button = Send the request
ask-hint = You get an answer within 72 hours after you have confirmed it.
ask-not-here = This is no name below a TLD of this registry.
ask-name-wrong = Write your name in one line, with 200 characters at most.
ask-email-wrong = This is no e-mail address that we can write to.
ask-why-wrong = Say why you need the data, in 4,000 characters at most.
ask-fields-none = Tick what you want to know.
ask-free = Nobody has registered this name, so there is no data.
ask-registrar = We don’t have the data of this name’s registrant. Its registrar has it: ask there.
ask-sent-title = Now confirm your request
ask-sent = We have sent a link to { $address }. Open it within a day, or the request is dropped.
ask-code = Your code
ask-code-text = Write it down: it is shown only now, and nobody can send it again. It opens the data, if you get it.
domain-name = Domain name
data-name = name
data-address = postal address
data-email = e-mail address
data-phone = telephone number
ground-crime = criminal offence
ground-rights = a right of yours is violated
ground-dispute = dispute about the name
ground-security = attack on networks or systems
who-authority = Authority
who-csirt = Team against attacks
who-dispute = Dispute provider
who-anyone = Anyone else

## One request

request-title = Your request
request-unconfirmed = Confirm that this request is yours. Our time to answer begins then.
request-open = Your request is here. You get an answer until { $time }.
request-granted-text = You can read the data now. You need the code that was shown when the request was made.
request-refused-text = Your request is refused.
request-public-text = Everybody can see what you asked for: look the name up in WHOIS or RDAP.
request-not-held-text = We have no such data. The name is free, or only its registrar has the data.
request-unconfirmed-state = not confirmed
request-open-state = open
request-proposed-state = waits for approval
request-granted-state = given
request-refused-state = refused
request-public-state = public already
request-not-held-state = not with us
request-fields = Asked for
request-given = Given
request-confirm = Yes, this is my request
request-confirm-hint = If you did not send it, close this page: nothing happens.
request-data = The data
request-data-hint = As it was when we decided. Use it only for the reason that you gave.
request-code = Your code
request-code-hint = The data lies here until { $time }. Five wrong codes close it.
request-read = Read the data
copy-code-wrong = This is not the code. { $n } more wrong ones close the data.
copy-closed = Too many wrong codes: the data is closed. Send a new request if you still need it.
copy-gone = The data is not here any more. It lies ready for seven days.

## The disclosure desk

desk-lede = { $n } requests wait for an answer. Time alone never gives data, and never refuses.
desk-waiting = Waiting for an answer
desk-waiting-none = Nobody waits for data.
desk-answered = Answered lately
desk-answered-none = There were no requests yet.
desk-time = Time
desk-left = { $n } hours left
desk-late = { $n } hours late
desk-who = Who asks
desk-allowed = Can be given
desk-decides = Who decides
desk-people = { $n ->
    [0] nobody: answered by rule
    [one] 1 person
   *[other] { $n } people
}
desk-holder = The registrant
tell-before = is asked first
tell-after = is told afterwards
tell-later = is told afterwards, or later if silence is needed
urgent = urgent
urgent-text = A life is at stake, or an attack is running.
quiet-text = The requester asks for silence towards the registrant.
desk-received = Received
desk-heard = The registrant can answer until
desk-proposed = Proposed
desk-refuse = Refuse the request
desk-approve = Approve a colleague’s decision
desk-answered-on = Answered
desk-by-rule = by the policy, without staff
desk-holder-knows = The registrant knows
desk-read = Read by the requester
desk-petition = The request in its own words
desk-objection = The registrant says
desk-data = What could be given
desk-data-hint = Only fields that were asked for and that the policy allows.
desk-propose-hint = Tick what the requester gets. Tick nothing to refuse.
desk-reason-hint = The requester reads it.
desk-reason-missing = Write a reason, with 4,000 characters at most: the requester reads it.
desk-refuse-title = Refuse the request about { $name }
desk-give-title = Give data of { $name }: { $fields }
desk-confirm = Decide so

## The published policy

policy-title = Data of registrants in .{ $zone }
policy-was = In force from { $from } until { $until }
policy-json = The same as JSON
policy-from = In force from
policy-until = Until
policy-versions = All versions
policy-publish-none = Everybody sees the country and state of a registrant, and what its registrar discloses.
policy-publish = Of companies and other legal persons everybody sees: { $fields }. Of people only what the registrar discloses.
policy-verification = What registrants must prove
policy-verify-none = The registry asks registrants for no proof. Their registrars do.
policy-level = Risk
policy-want = To be proved
policy-meanwhile = The name meanwhile
meanwhile-in = works
meanwhile-out = is registered, and does not work yet
meanwhile-none = is not registered before the proof
policy-asked-on = Asked
asked-on-create = for a new name
asked-on-registrant = when a name gets another registrant
asked-on-transfer = after a transfer
asked-on-renew = at a renewal, if the proof is old
asked-on-change = when proved data changes
policy-days = Time to answer, until the names stop working
policy-hold-days = After that, until they are deleted
policy-failed-days = After data was found false, until they stop working
policy-facts = What raises the risk
fact-abroad = an address in another country
fact-phone-elsewhere = a telephone of another country than the address
fact-mail-throwaway = a throwaway mailbox
fact-implausible = data that can hardly be true
fact-label = certain words in the name
fact-registrar = certain registrars
fact-names = many names
fact-lapsed = a name lost for want of an answer
policy-phone = Every registrant needs one.
policy-disclosure = Who gets data that is not public
policy-disclosure-none = The registry gives no data. Ask the registrar of the name.
policy-clock = We answer within 72 hours, or within 24 if a life is at stake or an attack is running. What the policy does not list is refused.
policy-year = Requests in { $year }
policy-requests = Requests
policy-median = Hours until staff answered, median
policy-late = Late answers
policy-cases = Verification in { $year }
policy-median-days = Days until registrants answered, median
policy-count-reason = Cases with the reason “{ $word }”
policy-count-level = Cases with the risk “{ $word }”
policy-count-end-verified = Cases that ended with all proofs
policy-count-end-withdrawn = Cases that were withdrawn
policy-count-end-lapsed = Cases that ended with a deletion
policy-count-end-empty = Cases with no name left
policy-count-names-out = Names taken out of the zone
policy-count-names-deleted = Names deleted
policy-count-names-restored = Names restored
policy-count-mails = Mails that asked for proofs
fewer-than-5 = fewer than 5

## What a registrant reads about its data

log-page = Your data
log-lede = We give data that is not public only to people who have a good reason in law. Here is everybody who got yours.
log-title = Who got your data
log-none = Nobody got data of yours that is not public.
objection-title = Somebody asks for your data
objection-asked = Who asks: { $who }. Name: { $name }. Reason in law: { $ground }. Asked for: { $fields }.
objection-text = What should we know before we decide?
objection-hint = Only we read it, not the person who asks. You can leave it empty.
objection-button = Send the answer
objection-thanks = Thank you. We read it before we decide.
objection-late = We have decided about this request already.
## Lists of domains

lists = Lists
list-all = All
list-expiring = Expire soon
list-held = On hold
list-locked = Locked
list-restorable = Can be restored
list-unused = Without name servers
export-broken = This table is not complete: the registry could not read the rest. Please export it again.

## Many names at a time

many-open = Many names…
many-title = Do something with many names
many-chosen = With the chosen names…
many-hint = Separate them with spaces, commas or new lines, or paste a table with a column "name".
names-unreadable = The table can't be read: { $why }.
many-what = What to do
many-years = Years, for a renewal
many-renew = Renew
many-hold = Put on hold
many-release = Lift the hold
many-lock = Lock
many-unlock = Unlock
many-approve = Approve the transfers
many-reject = Reject the transfers
many-delete = Delete
many-renew-title = { $n ->
    [one] Renew { $n } name
   *[other] Renew { $n } names
}
many-hold-title = { $n ->
    [one] Put { $n } name on hold
   *[other] Put { $n } names on hold
}
many-release-title = { $n ->
    [one] Lift the hold of { $n } name
   *[other] Lift the hold of { $n } names
}
many-lock-title = { $n ->
    [one] Lock { $n } name
   *[other] Lock { $n } names
}
many-unlock-title = { $n ->
    [one] Unlock { $n } name
   *[other] Unlock { $n } names
}
many-approve-title = { $n ->
    [one] Approve { $n } transfer
   *[other] Approve { $n } transfers
}
many-reject-title = { $n ->
    [one] Reject { $n } transfer
   *[other] Reject { $n } transfers
}
many-delete-title = { $n ->
    [one] Delete { $n } name
   *[other] Delete { $n } names
}
batch-all = all that you chose
batch-left-out = { $n ->
    [one] { $n } name is left out
   *[other] { $n } names are left out
}
batch-names = { $n ->
    [one] { $n } name
   *[other] { $n } names
}
batch-funds = { $amount } will be left
batch-hint = A name that changes before you click is left out.
batch-changed = Somebody changed it after you read the preview, so nothing was done. Please look at it again.
batch-done = { $n } of { $all } names are done.
batch-waits = { $n } of { $all } names wait for approval.
batch-missing = This name is not registered.
batch-proved = The code is right. You can go on now.
batch-go-on = Go on
batch-go-on-hint = This does the rest. Nothing is done twice.
batch-empty = Please enter at least one name.
batch-too-many = These are { $n } names. Please take { $most } at a time.
why = Why
what-changes = What changes
not-done = not done
not-known-yet = not known yet

## Policy drafts

menu-drafts = Drafts
drafts-lede = Policy changes that somebody prepares. They change nothing until a colleague approves them.
drafts-none = Nobody prepares a change. Begin one on the page of a TLD:
draft-title = Draft
draft-open = not sent yet
draft-waits = waits for approval
draft-in-force = in force
draft-saved = saved by { $name }, { $date }
draft-in-force-text = Everything in this draft is in force. You can discard it.
draft-waits-text = A colleague has to decide.
draft-see-approval = See the request
draft-reason = Reason
draft-reason-hint = It names the draft, and the journal keeps it.
draft-add-prices = Prices…
draft-add-promotion = Promotion…
draft-add-phase = Phase…
draft-add-rules = Other keys…
draft-drop = Discard the draft
draft-drop-hint = The policy in force stays as it is.
draft-same = These values are in force already, so there is nothing to save.
draft-newer = A colleague saved this draft meanwhile. Open it again to see both changes, then repeat yours.
draft-conflict = Somebody else changed the same keys
draft-conflict-text = your values would replace theirs
draft-was = Before
draft-theirs = In force now
draft-yours = Yours
changed-on = Changed
put-in-force = Put it in force
see-changes = See what changes…
change-prices = Change prices…
prices-that-change = Prices that change
rules-that-change = Policy changes
price-of = Price
price-from = From
price-was = Now
price-is = New
price-difference = Change
not-offered = not offered
at-once = at once
new-prices-title = New prices of .{ $zone }
new-prices-lede = Earlier prices count until the new ones begin.
price-from-hint = Prices can rise from { $date } on. Lower ones can begin today.
price-classes = there are: { $all }
price-whom = For whom
price-whom-hint = Empty: everybody. Or a registrar’s client id, or group:NAME.
price-year-hint = for one year; leave empty what stays
prices-same = These prices count already on that day. Change at least one.
date-unreadable = This is not a date. Write it as 2027-06-01.
days-unreadable = Write both days as 2027-06-01. The end must come after the beginning.
percent-unreadable = The discount is a whole number from 1 to 100.
new-promotion-title = New promotion in .{ $zone }
new-promotion-lede = The form begins with the values of the last promotion.
promotion-name = Name
promotion-name-hint = Registrars see it on their invoices. Each name is used once.
promotion-on = On
promotion-percent = Discount in percent
promotion-percent-hint = of the usual price
promotion-years = Years
promotion-years-hint = so many years of a purchase are cheaper, counted from the first
promotion-group = Group of registrars
promotion-group-hint = Empty: for everybody.
promotion-limit = Limit
promotion-limit-hint = How often it can be used altogether. Empty: without a limit.
promotion = Promotion
percent-off = { $n } % off
from-day = from { $date }
new-phase-title = New phase of .{ $zone }
new-phase-lede = Outside of its phases a TLD is open to everybody.
phase = Phase
phase-sunrise = Trademark owners
phase-landrush = Early registration
phase-claims = Trademark claims
phase-limited = Limited registration
phase-custom = Special phase
phases-title = Launch phases
first-day = From
first-day-hint = at 00:00 UTC
end-day = Until
end-day-hint = ends at 00:00 UTC on this day
from-until = { $from } to { $until }
zone-dns = In the DNS

## Roles

roles = Roles
roles-lede = A role says what users may do.
permissions = Permissions
role-usual = as usual
role-changed = changed
role-new = New role
role-name = Name
role-name-hint = Lower-case letters, digits and hyphens.
role-hint = Users with this role are affected at once. A colleague must approve it.
role-title = Permissions of the role { $name }
role-all = This role always has every permission, so that nobody can lock the registry out.
own-secrets = New password and codes
own-secrets-hint = You will have to sign in again.

drills-earlier = Earlier drills
drill-watched-by = watched by node { $node }

## Kinds of hits

kind-approval = approval
kind-draft = draft
kind-registrar = registrar

## A registrar's data

registrar-edit-title = Change the data of { $name }
rdap-url = RDAP server
vat-number = VAT number
price-group-name = Price group
price-group-hint = Prices for this group count for the registrar. Empty: the general prices.
epp-password-change-hint = Open connections stay. The next log-in needs the new password.

## Expiry

expiry-weeks = Expiry, next 8 weeks
expiry-weeks-label = { $n ->
    [0] In the next 8 weeks no name expires.
    [one] In the next 8 weeks { $n } name expires.
   *[other] In the next 8 weeks { $n } names expire.
}
week-from = Week from

## Verified registrants

menu-verification = Verification
cases-lede = { $leaving }, { $waiting }.
cases-leaving = { $n ->
    [0] No name leaves the zone tomorrow
    [one] { $n } name leaves the zone tomorrow
   *[other] { $n } names leave the zone tomorrow
}
cases-waiting = { $n ->
    [0] no case waits for you
    [one] { $n } case waits for you
   *[other] { $n } cases wait for you
}
cases-none = No registrant has to prove anything at the moment.
proof-name = Name
proof-address = Address
proof-email = E-mail
proof-phone = Phone
proof-state-open = not asked
proof-state-wanted = has to be proved
proof-state-verified = verified
proof-state-false = found false
proof-verified-since = verified since { $date }
case-wanted = Missing
case-review = waits for you
case-braked = stopped: too many names at once
case-out = out of the zone
case-asked = registrant was asked
case-leaves = names leave the zone
case-deleted = names are deleted
case-leaves-on = leave the zone on { $date }
case-deleted-on = are deleted on { $date }
case-names = { $n ->
    [one] { $n } name
   *[other] { $n } names
}
case-title = Decide the case
case-extend = Give more time
case-hold = Take the names out of the zone now
case-withdraw = Withdraw the case
case-days = Days
case-days-hint = only to give more time
case-level = Level
case-open = Ask the registrant for proofs…
case-open-title = Ask the registrant of { $name } for proofs
judge-title = Review the proofs
judge-of = Proofs of { $name }
judge-leave = no change
judge-good = is right
judge-wrong = is false
judge-back = not enough, ask again
name-out = out of the zone until its registrant answers
name-asked = its registrant has to answer
name-lapsed = deleted, because its registrant did not prove:
name-free = nothing is missing from its registrant

## Accounts of requesters

requesters = Requester accounts
requesters-lede = Requests from an account count at once, without a confirmation by e-mail.
requesters-none = No authority, team against attacks or dispute provider has an account yet.
requester-new = Open an account…
requester-open = Open the account
requester-replace = Replace the token
requester-close = Close the account
requester-closed = closed
requester-name = Account
requester-name-hint = Lower-case letters, digits and hyphens.
requester-person = Person responsible
requester-secret = Token
requester-secret-hint = Copy it now: it is not shown again. Requests carry it as “Authorization: Bearer ACCOUNT.TOKEN”.
requester-secret-wrong = A token has 32 hexadecimal digits. Please take the new one below.
requester-reason-hint = Call back a number from a public source, and note here which.

## Particulars of serious commands

free-of-charge = nothing: the registry waives the fee
import-source = Fingerprint of the source
claims-verified = Verified
claims-failed = Found false
claims-insufficient = Not enough, asked again
rule-applies = Applies
listed-omitted = Names not shown
key-epoch = Key
seller-alone = Without approval, per user and day
seller-company = Company register
seller-tax-due = Tax is due
seller-tax-invoice = with the invoice
seller-tax-payment = with each payment
seller-invoice-day = Day of invoicing
seller-payment-days = Days to pay
token-discount = Discount
token-uses = Uses
token-classes = Price classes
