## Poll messages

messages-none = No unread messages.
messages-waiting = { $n ->
    [one] { $shown } unread message in your EPP poll queue
   *[other] { $shown } unread messages in your EPP poll queue
}
message-number = message { $id }
message-read = Mark as read
message-read-hint = This also removes it from your EPP poll queue.

## EPP activity

epp-lede = EPP commands and our responses from the last 90 days.
epp-refused = Refused
epp-all = All
epp-none = No matching commands in the last 90 days.
epp-filter = Filter commands
epp-filter-hint = Enter a domain, command, result code or transaction ID (clTRID or svTRID).
epp-silent = Node { $nodes } didn’t respond, so its commands aren’t shown.
epp-why-title = Why { $name } was refused
epp-done-title = { $name } succeeded
epp-syntax = The command doesn’t match the EPP schema, so it wasn’t processed.
name-and-reason = Object and reason
result-code = Result code
what-to-do = How to fix it
sent-hint = Passwords, authorization codes and personal data are masked.
sent-at = Sent
client-trid = Client transaction ID (clTRID)
server-trid = Server transaction ID (svTRID)
answered-in = answered in { $ms } ms by node { $node }
short-syntax = invalid EPP
short-exists = already exists
short-not-found = not found
short-not-sponsor = belongs to another registrar
short-authinfo-wrong = wrong authorization code
short-status-prohibits = locked
short-expiry-mismatch = wrong expiry date
short-reserved = reserved
short-pending-transfer = transfer pending
advice-usual = Correct the problem above and send the command again.
advice-syntax = Validate the command against the schema. Keep its element order, and declare each extension at login.
advice-exists = Choose another name. If you sent this command before, the first attempt may have succeeded.
advice-not-found = Check the spelling. If it doesn’t exist yet, create it first and try again.
advice-not-sponsor = Request a transfer with the registrant’s authorization code.
advice-authinfo-wrong = Ask the registrant for a new authorization code. Codes expire.
advice-status-prohibits = Remove the status first. If it starts with “server”, contact the registry.
advice-expiry-mismatch = Check the current expiry date. If it has already moved, the renewal succeeded and you don’t need to repeat it.
advice-reserved = Contact the registry about this name.
advice-pending-transfer = Wait until the pending transfer is completed or cancelled.
advice-host-repeated = List each name server only once.
advice-registrant-required = Create a contact and set it as the registrant.
advice-contact-required = Add a contact of the missing type.

## Access

certificate = Certificate
certificates = Client certificates
certificate-next = Add a certificate
certificate-old = Revoke a certificate
certificate-pem = Certificate (PEM)
certificate-hint = Two certificates can be active at once, so you can rotate without downtime.
certificate-add = Continue
certificate-withdraw = Revoke
certificate-ambiguous = These certificates don’t form one chain. Paste only your client certificate.
certificate-unreadable = This isn’t a valid certificate. Paste everything from “BEGIN CERTIFICATE” to “END CERTIFICATE”.
no-certificates = No client certificate required.
expires = Expires
not-known = unknown
allowed-from = Allowed IP addresses
allowed-from-hint = One address or network per line. Leave empty to allow any address.
from-anywhere = any address
networks-save = Continue
network-unreadable = Enter valid IP addresses or networks, such as 192.0.2.18 or 2001:db8::/32.
access-title = Update EPP access

## Registrars

client-id = Client ID
client-id-hint = 3 to 16 letters, digits or hyphens. It can’t be changed later.
state = Status
active = Active
suspended = Suspended
suspended-since = Suspended since { $date }.
with-us-since = Accredited
with-us-since-date = accredited on { $date }
accredit = Accredit a registrar
accredit-title = Accredit { $name }
accredit-button = Accredit registrar
profile = Profile
iana-id = IANA ID
website = Website
abuse-email = Abuse e-mail
abuse-phone = Abuse phone
epp-password = EPP password
epp-password-hint = At least 8 characters. Copy it now, because it won’t be shown again.
epp-sessions = EPP sessions
registrar-suspend = Suspend registrar
registrar-suspend-title = Suspend { $name }
registrar-suspend-text = Its connections are closed, and it can’t register or change anything until it is reinstated. Its domains keep resolving and renewing.
registrar-trust = Accept attestations
registrar-trust-title = Accept attestations from { $name }
registrar-decline = Stop accepting attestations
registrar-decline-title = Stop accepting attestations from { $name }
registrar-distrust = Revoke attestations
registrar-distrust-title = Revoke the attestations of { $name }
attests-yes = This registrar can verify registrants. The registry doesn’t check their data again.
attests-no = The registry doesn’t accept this registrar’s attestations about registrants.
status-tolerance = Status tolerance
tolerance-on = This registrar may add a status that is already set, and remove one that is not.
tolerance-off = This registrar gets an error if it adds a status that is already set, or removes one that is not.
registrar-tolerant = Turn tolerance on
registrar-tolerant-title = Turn on status tolerance for { $name }
registrar-strict = Turn tolerance off
registrar-strict-title = Turn off status tolerance for { $name }
distrust-since = Revoke attestations since
distrust-hint = Affected registrants are asked to verify again, in daily batches.
registrar-delete = Delete registrar
registrar-delete-title = Delete registrar { $name }
registrar-delete-text = Only a registrar without objects, users or ledger entries can be deleted. Its history is kept.
registrar-resume = Reinstate registrar
registrar-resume-title = Reinstate { $name }
registrar-resume-text = It can log in and manage domains again immediately.
registrar-edit-title = Edit { $name }
rdap-url = RDAP server
vat-number = VAT number
price-group-name = Price group
price-group-hint = The registrar pays this group’s prices. Leave empty for standard prices.
epp-password-change-hint = Open sessions stay connected. New logins need the new password.
