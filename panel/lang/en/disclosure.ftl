## The public form

ask-title = Request registrant data
ask-lede = Most registrant data isn’t public. If you have a legitimate interest, you can request it here, free of charge.
ask-nowhere = This data is held by the registrars. Find the domain’s registrar with WHOIS or RDAP and contact them.
ask-ground = Legal basis
ask-why = Why do you need this data?
ask-why-hint = Describe the right at stake and how you’ll use the data. Don’t include documents.
ask-name = Your name
ask-name-hint = The registrant can see who received their data and why.
ask-email-hint = We’ll send a confirmation link and our response to this address.
ask-field = The registrant’s { $field }
ask-urgent = There is a threat to life or an ongoing attack
ask-button = Submit request
ask-hint = We respond within 72 hours of your confirmation.
ask-not-here = Enter a domain under one of this registry’s TLDs.
ask-name-wrong = Enter your name on one line, up to 200 characters.
ask-email-wrong = Enter a valid email address.
ask-why-wrong = Explain why you need the data, in up to 4,000 characters.
ask-fields-none = Select the data you need.
ask-free = This domain isn’t registered, so there is no data.
ask-registrar = We don’t hold this registrant’s data. Contact the domain’s registrar.
ask-sent-title = Confirm your request
ask-sent = A link is on its way to { $address }. Open it within 24 hours, or the request expires.
ask-code = Your access code
ask-code-text = Save this code now. It won’t be shown again, and you need it to view the data if your request is granted.
domain-name = Domain name
data-name = name
data-address = postal address
data-email = email address
data-phone = phone number
ground-crime = criminal offence
ground-rights = infringement of rights
ground-dispute = domain dispute
ground-security = attack on networks or systems
who-authority = Authority
who-csirt = CSIRT
who-dispute = Dispute resolution provider
who-anyone = Anyone else

## A request, as the requester sees it

request-title = Your request
request-unconfirmed = Confirm that you made this request. We start processing it once you do.
request-open = We received your request and will respond by { $time }.
request-granted-text = Your request was granted. Enter the access code you received when you submitted it.
request-refused-text = Your request was denied.
request-public-text = The data you requested is public. Look up the domain with WHOIS or RDAP.
request-not-held-text = We don’t hold this data. The domain isn’t registered, or only its registrar has the data.
request-unconfirmed-state = unconfirmed
request-open-state = open
request-proposed-state = pending approval
request-granted-state = granted
request-refused-state = denied
request-public-state = already public
request-not-held-state = data not held
request-fields = Requested data
request-given = Disclosed data
request-confirm = Confirm request
request-confirm-hint = If you didn’t make this request, you can close this page.
request-data = Registrant data
request-data-hint = As of the time of our decision. Use it only for the purpose you stated.
request-code = Access code
request-code-hint = The data is available until { $time }. Five incorrect codes lock it.
request-read = View data
copy-code-wrong = Incorrect code. Attempts remaining: { $n }.
copy-closed = Too many incorrect codes. Submit a new request if you still need the data.
copy-gone = The data is no longer available. It is kept for seven days.

## The disclosure queue

desk-lede = { $n ->
    [one] { $n } open request. A missed deadline never grants or denies a request.
   *[other] { $n } open requests. A missed deadline never grants or denies a request.
}
desk-waiting = Open requests
desk-waiting-none = No open requests.
desk-answered = Recently decided
desk-answered-none = No decided requests yet.
desk-time = Deadline
desk-left = { $n ->
    [one] { $n } hour left
   *[other] { $n } hours left
}
desk-late = { $n ->
    [one] { $n } hour overdue
   *[other] { $n } hours overdue
}
desk-who = Requester
desk-allowed = Disclosable data
desk-decides = Reviewers
desk-people = { $n ->
    [0] none: decided automatically
    [one] { $n } staff member
   *[other] { $n } staff members
}
desk-holder = The registrant
tell-before = can object first
tell-after = is notified afterwards
tell-later = is notified afterwards, with a delay if secrecy is required
urgent = urgent
urgent-text = There is a threat to life or an ongoing attack.
quiet-text = The requester asks us not to notify the registrant.
desk-received = Received
desk-heard = Registrant can object until
desk-proposed = Proposed
desk-refuse = Deny request
desk-approve = Approve decision
desk-answered-on = Decided
desk-by-rule = automatically, by policy
desk-holder-knows = Email to the registrant due
desk-read = Viewed by the requester
desk-petition = Requester’s statement
desk-objection = Registrant’s response
desk-data = Data to disclose
desk-data-hint = Only fields that were requested and that the policy allows.
desk-propose-hint = Select the data to disclose. Select nothing to deny the request.
desk-requester-name = Requester’s name
desk-requester-reason = Requester’s reason
desk-reason-hint = Shared with the requester.
desk-reason-missing = Enter a reason of up to 4,000 characters. It is shared with the requester.
desk-refuse-title = Deny the request for { $name }
desk-give-title = Disclose data for { $name }: { $fields }
desk-confirm = Confirm decision

## Requester accounts

requesters = Requester accounts
requesters-lede = Requests from these accounts don’t need email confirmation.
requesters-none = No accounts yet for authorities, CSIRTs or dispute resolution providers.
requester-new = New account
requester-open = Create account
requester-replace = Replace token
requester-close = Close account
requester-closed = closed
requester-name = Account
requester-name-hint = Lowercase letters, digits and hyphens. This name isn’t stored confidentially, so enter no personal data. If requests can be secret, choose a neutral name.
requester-organisation-hint = This name isn’t stored confidentially, so enter no personal data. If requests can be secret, choose a neutral name.
requester-person = Contact person
requester-secret = Token
requester-secret-hint = Copy it now. It won’t be shown again. Send it as “Authorization: Bearer ACCOUNT.TOKEN”.
requester-secret-wrong = A token has 32 hexadecimal digits. Use the new one below.
requester-reason-hint = Verify the requester by calling a publicly listed number, and record that number here. Only staff can read it.

## The published policy

policy-title = Registrant data policy for .{ $zone }
policy-was = In effect from { $from } to { $until }
policy-json = View as JSON
policy-from = Effective from
policy-until = Until
policy-versions = All versions
policy-publish-none = A registrant’s country and state are public, along with any data that the registrar discloses.
policy-publish = For legal persons, this data is public: { $fields }. For individuals, only data that the registrar discloses is public.
policy-verification = Registrant verification
policy-verify-none = The registry doesn’t verify registrants. Their registrars do.
policy-level = Risk
policy-want = Data to verify
policy-meanwhile = Until then, the domain
meanwhile-in = resolves
meanwhile-out = is registered but doesn’t resolve
meanwhile-none = can’t be registered
policy-asked-on = Required
asked-on-create = on registration
asked-on-registrant = on a change of registrant
asked-on-transfer = after a transfer
asked-on-renew = on renewal, if the last verification is out of date
asked-on-change = when verified data changes
policy-days = Time to respond before suspension
policy-hold-days = Time from suspension to deletion
policy-failed-days = Time to correct false data before suspension
policy-facts = Risk factors
fact-abroad = an address in another country
fact-phone-elsewhere = a phone number from a different country than the address
fact-mail-throwaway = a disposable email address
fact-implausible = implausible data
fact-label = certain words in the domain
fact-registrar = certain registrars
fact-names = a large number of domains
fact-lapsed = a domain previously deleted for lack of verification
policy-phone = Required for every registrant.
policy-disclosure = Disclosure of non-public data
policy-disclosure-none = The registry doesn’t disclose data. Contact the domain’s registrar.
policy-clock = We respond within 72 hours, or within 24 hours if there is a threat to life or an ongoing attack. Requests that this policy doesn’t cover are denied.
policy-year = Requests in { $year }
policy-requests = Requests
policy-median = Median response time in hours
policy-late = Late responses
policy-cases = Verification in { $year }
policy-median-days = Median days until registrants responded
policy-count-reason = Cases with the reason “{ $word }”
policy-count-level = Cases with the risk level “{ $word }”
policy-count-end-verified = Cases closed as verified
policy-count-end-withdrawn = Cases withdrawn
policy-count-end-lapsed = Cases closed by deletion
policy-count-end-empty = Cases with no domains left
policy-count-names-out = Domains suspended
policy-count-names-deleted = Domains deleted
policy-count-names-restored = Domains restored
policy-count-mails = Verification emails queued
fewer-than-5 = fewer than 5

## What a registrant sees

log-page = Your data
log-lede = We disclose non-public data only to requesters with a legal basis. Disclosures that must stay confidential appear here later.
log-title = Who received your data
log-none = There are no disclosures to show.
objection-title = Someone has requested your data
objection-asked = Requester: { $who }. Name: { $name }. Legal basis: { $ground }. Requested data: { $fields }.
objection-text = What should we know before we decide?
objection-hint = Optional. Your response isn’t shared with the requester.
objection-button = Send response
objection-thanks = Thank you. We’ll consider your response before we decide.
objection-late = This request has already been decided.
desk-awaits-registrant = The registrant can object until { $date }.
desk-awaits-colleague = A colleague must approve your decision.
desk-registrant-changed = The registrant or their data changed after this request arrived. Check that the request also applies to the current data.
desk-decide = Make a decision
desk-decide-again = Propose another decision

## Requests by letter

did-disclosure-enter = Disclosure request entered from a letter
letter-enter = Enter a letter
letter-lede = For a request that came by letter or email. The requester gets no email from the registry: you write the answer.
letter-arrived = Day of arrival
letter-arrived-hint = The deadline runs from the start of this day (UTC).
letter-kind-hint = Verify an organisation by calling a publicly listed number.
letter-ground-rights = infringement of the requester’s rights
letter-name = Requester’s name
letter-name-hint = The registrant can see who received their data.
letter-name-wrong = Enter the name on one line, up to 200 characters.
letter-email-hint = Optional. Nothing is sent to it.
letter-why-hint = Why the data is needed, the letter’s reference, and where to send the answer.
letter-why-wrong = Say why the data is needed, in up to 4,000 characters.
letter-quiet = The requester asks us not to notify the registrant yet
letter-fields-none = Select the data that the letter asks for.
letter-no-legal-basis = This TLD’s policy has no legal bases for disclosure yet. Add them under Advanced in the policy, and then enter the letter. If only registrars keep the data, refer the requester to the domain’s registrar.
letter-edit-policy = Edit policy
letter-title = Enter the request for { $name }
letter-button = Enter request
letter-will-be-refused = The TLD’s policy gives this requester none of this data on this legal basis, so the request will be denied at once.
letter-will-be-public = This data is public, so the request will be closed at once.
letter-will-be-not-held = The registry has no registrant for this name, so the request will be closed at once.
letter-by = by letter
letter-answer-title = You send the answer
letter-answer = This request came by letter, so the registry hasn’t told the requester.
letter-answer-granted = This request came by letter, so the registry hasn’t told the requester. You can reveal the data for your answer until { $time }.
