## List and details

name = Name
life-cycle = Lifecycle
expiry = Expires
registrar = Registrar
domains-filter = Filter domains
domains-filter-hint = Enter the start of a domain, or use *salt*, ns:ns1.example.net, expires<30d, status:clientHold, tld:test or registrar:ID.
domains-none = No domains yet.
domains-none-found = No domains match this filter.
lists = Views
list-all = All
list-expiring = Expiring soon
list-held = On hold
list-locked = Locked
list-restorable = In redemption
list-unused = No name servers
export-broken = This export is incomplete because of a read error. Export it again.
state-restorable = In redemption
state-restoring = Pending restore
state-leaving = Pending delete
state-hold = On hold
state-moving = Pending transfer
state-inactive = No name servers
details = Details
created = Registered
owner = Registrant
contact-admin = Administrative contact
contact-tech = Technical contact
contact-billing = Billing contact
name-servers = Name servers
no-name-servers = none, so the domain doesn’t resolve
hosts-below = Subordinate hosts
dependents = Other domains that use its name servers
dependents-at-risk = Domains at risk that others depend on
dependents-deadline = Next deadline
dependents-none-at-risk = No domain that others depend on is about to be lost.
dependents-more = These are the { $n } domains with the most dependents. There are more.
restore-overrule = Restore it even if a case deleted it
dnssec = DNSSEC
signed = Signed
not-signed = Not signed
transfer-code = Authorization code
code-set = set (it can’t be displayed)
code-unset = not set; a contact’s code can still authorize a transfer
code-expired = expired; a contact’s code can still authorize a transfer
status = Status
statuses = Statuses
status-ok = no restrictions
status-inactive = no name servers
status-clienthold = DNS publication blocked by the registrar
status-serverhold = DNS publication blocked by the registry
status-clientdeleteprohibited = deletion blocked by the registrar
status-clienttransferprohibited = transfers blocked by the registrar
status-clientupdateprohibited = updates blocked by the registrar
status-clientrenewprohibited = renewal blocked by the registrar
status-serverdeleteprohibited = deletion blocked by the registry
status-servertransferprohibited = transfers blocked by the registry
status-serverupdateprohibited = updates blocked by the registry
status-serverrenewprohibited = renewal blocked by the registry
status-pendingdelete = scheduled for deletion
status-pendingtransfer = another registrar requested a transfer
world = Public view
asked-now = live
dns-yes = published
dns-no = not published
das-free = available
das-registered = registered
das-other = not available
life-registered = Registered
life-transferred = Transferred
life-active = Active
life-active-text = paid until this date
life-renewed = Renewed
life-renewed-text = automatically, for one year
life-expired = Expired
life-expired-text = can still be renewed
life-deleted = Deleted
life-restorable = Redemption
life-restorable-text = the registrar can restore it
life-restored = Restored
life-report = Restore report due
life-report-text = or it is deleted again
life-leaving = Pending delete
life-leaving-text = only the registry can restore it
life-free = Released
life-free-text = available to anyone
next-title = What happens next
domain-refund = Refund
domain-refund-of = of the charge of { $date }
domain-money = Billing
domain-money-recent = These are the latest entries. The account statement has all.
delete-gives-back = Refund if deleted now

## Actions

act-renew = Renew
act-renew-title = Renew { $name }
act-renew-text = The period is added to the current expiry date.
act-renew-button = Renew domain
renew-for = Renew for
renew-hint = Currently expires on { $date }.
act-update = Edit
act-update-title = Edit { $name }
act-update-text = Only the fields you edit are changed.
act-update-button = Save changes
ds-records = DNSSEC (DS records)
ds-unreadable = “{ $text }” is not a DS record. Enter the key tag, algorithm, digest type and digest, separated by spaces.
ds-records-hint = One per line: key tag, algorithm, digest type, digest. Leave empty if the domain isn’t signed.
act-code = New authorization code
act-code-title = New authorization code for { $name }
act-code-text = Anyone with this code can request a transfer to another registrar.
act-code-button = Set code
act-hold = Put on hold
act-hold-title = Put { $name } on hold
act-hold-text = Its website and email stop working until the hold is removed.
act-hold-button = Put on hold
act-delete-at-expiry = Delete at expiry
act-delete-at-expiry-title = Delete { $name } at its expiry
act-delete-at-expiry-text = The domain works until its expiry, and is then deleted. You can take this back until then.
act-delete-at-expiry-button = Delete at expiry
act-delete-at-expiry-impossible = Only the registrar can change this, in a TLD that allows it, and while no status prohibits deletion.
act-keep = Keep after expiry
act-keep-title = Keep { $name }
act-keep-text = The domain is no longer deleted at its expiry, and can be renewed again.
act-keep-button = Keep domain
statuses-delete-at-expiry-hint = In this TLD, clientRenewProhibited deletes the domain at its expiry, unless deletion is blocked too.
state-delete-at-expiry = Cancelled
act-release = Remove hold
act-release-title = Remove the hold on { $name }
act-release-text = Its website and email work again, unless something else keeps it out of the DNS.
act-release-button = Remove hold
act-lock = Lock
act-lock-title = Lock { $name }
act-lock-text = It can’t be updated, deleted or transferred until it is unlocked.
act-lock-button = Lock domain
act-unlock = Unlock
act-unlock-title = Unlock { $name }
act-unlock-text = It can be updated, deleted and transferred again, unless another lock applies.
act-unlock-button = Unlock domain
act-delete = Delete
act-delete-title = Delete { $name }
act-delete-text = The domain leaves the DNS, and its website and email stop working.
act-delete-button = Delete
act-restore = Restore
act-restore-title = Restore { $name }
act-restore-text = The domain becomes active again. Refunded years don’t return, and an expired domain is renewed.
act-restore-button = Restore domain
restore-report = Why was it deleted, and why are you restoring it?
restore-report-hint = The registry keeps this as the restore report.
act-approve = Approve transfer
act-approve-title = Approve the transfer of { $name }
act-approve-text = The domain moves to the gaining registrar without waiting for the deadline.
act-approve-button = Approve transfer
act-reject = Reject transfer
act-reject-title = Reject the transfer of { $name }
act-reject-text = The domain stays with its current registrar, and the gaining registrar is notified.
act-reject-button = Reject transfer
act-cancel = Cancel transfer
act-cancel-title = Cancel the transfer of { $name }
act-cancel-text = The domain stays with its current registrar.
act-cancel-button = Cancel transfer

## Registration

register-names = Register domains
answer = Result
available = available
available-to-staff = Staff only
available-lacks-funds = Not enough funds
taken = taken
not-available = not available
register-title = Register { $name }
register-for = Registration period
register-button = { $n ->
    [one] Register domain
   *[other] Register { $n } domains
}
register-many-title = { $n ->
    [one] Register { $n } domain
   *[other] Register { $n } domains
}
choose = Select
taken-by-you = already yours
first-year = First year
renewal-costs = renews at { $amount } per year
names-at-a-time = up to { $n } at a time
names-free = { $n } available
names-taken = { $n } not available

## Transfers

transfers-waiting = Pending transfers
transfers-hint = earliest deadline first
transfers-none = No pending transfers.
from = From
to = To
answer-until = Respond by
transfer-in = Transfer a domain in
transfer-code-hint = The registrant gets it from the current registrar.
transfer-title = Request the transfer of { $name }
transfer-button = Request transfer

## Bulk actions

many-open = Bulk actions
many-title = Bulk actions
many-hint = Separate them with spaces, commas or line breaks, or paste a table with a “name” column.
names-unreadable = We couldn’t read the table: { $why }.
many-what = Action
many-renew = Renew
many-hold = Put on hold
many-release = Remove hold
many-lock = Lock
many-unlock = Unlock
many-approve = Approve transfers
many-reject = Reject transfers
many-delete = Delete
many-renew-title = { $n ->
    [one] Renew { $n } domain
   *[other] Renew { $n } domains
}
many-hold-title = { $n ->
    [one] Put { $n } domain on hold
   *[other] Put { $n } domains on hold
}
many-release-title = { $n ->
    [one] Remove the hold on { $n } domain
   *[other] Remove the hold on { $n } domains
}
many-lock-title = { $n ->
    [one] Lock { $n } domain
   *[other] Lock { $n } domains
}
many-unlock-title = { $n ->
    [one] Unlock { $n } domain
   *[other] Unlock { $n } domains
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
    [one] Delete { $n } domain
   *[other] Delete { $n } domains
}
batch-all = all selected
batch-left-out = { $n ->
    [one] { $n } domain will be skipped
   *[other] { $n } domains will be skipped
}
batch-names = { $n ->
    [one] { $n } domain
   *[other] { $n } domains
}
batch-hint = Domains that change before you confirm are skipped.
batch-changed = Skipped because it changed after your review.
batch-done = { $n } of { $all } domains completed.
batch-waits = { $n } of { $all } domains sent for approval.
batch-missing = This domain isn’t registered.
batch-price-depends = Its price depends on the other domains. Submit it again after they are approved.
batch-proved = Code accepted. You can continue.
batch-go-on = Continue
batch-go-on-hint = Processes the remaining domains. Nothing is applied twice.
batch-empty = Enter at least one domain.
batch-too-many = You entered { $n } domains. The limit is { $most } at a time.
why = Reason
what-changes = Changes
not-done = not applied
not-known-yet = outcome unknown

## Contacts

handle = Contact ID
public-part = Public data
personal-data = Personal data
look-reason-hint = For example, “complaint 4711”. Recorded in the audit log with your name. Only staff can read it.
look-button = Reveal data
look-noted = Your access and its reason were recorded in the audit log.
contacts-filter = Filter contacts
contacts-filter-hint = Enter the start of a contact ID.
contacts-none = No contacts found.
new-contact = New contact
contact-hint = The name and address are stored encrypted. The TLD’s policy decides what is public.
contact-create-title = Create contact { $name }
contact-create-button = Create
contact-update-title = Edit contact { $name }
contact-delete-hint = A contact can only be deleted when no domain uses it.
full-name = Name
organisation = Organisation
street = Street
city = City
state-or-province = State or province
postal-code = Postal code
country = Country
email = Email
phone = Phone
address = Address
used-by = Used by
used-nowhere = Not used by any domain.

## Hosts

addresses = IP addresses
addresses-hint = One per line. Only for hosts under a domain in this registry (glue records).
no-addresses = none
hosts-filter = Filter hosts
hosts-filter-hint = Enter the start of a host name.
hosts-none = No hosts found.
new-host = New host
host-create-title = Create host { $name }
