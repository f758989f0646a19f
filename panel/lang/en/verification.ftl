## Pages that a registrant opens from a mail

link-title = Is this your email address?
link-text = This address was given as the registrant’s email address for:
link-more-names = and more
link-yes = Yes, it’s mine
link-no = No, it’s not mine
link-sure = Are you sure it’s not yours?
link-sure-text = If the registrant has no other address with us, we’ll ask for one. Until we have one, these domains may stop working:
link-sure-yes = It’s not mine
link-stop = Cancel the change of your email address?
link-stop-text = We received a request to change your email address. If you didn’t ask for this, cancel it. It affects:
link-stop-yes = Cancel the change
link-stop-foot = If the new address is yours, you can close this page.
link-thanks = Thank you
link-known = You’ve already confirmed this address.
link-confirmed = Your email address is confirmed.
link-denied = We won’t use this address for this registrant.
link-stopped = Your email address wasn’t changed. Ask your registrar who requested the change.
link-nothing-else = No further action is needed.
link-rest = We still need to verify { $claims } by { $date }.
link-registrar = Your registrar can also do this for you.
link-prove = Verify now
link-log = See who received your data
link-objection = Someone has requested your data for { $name }
link-service = Verify your identity
link-service-text = Our verification provider does this check. It only tells us whether your data is correct.
link-service-go = Continue to verification
link-service-silent = The verification provider is unavailable. Please try again tomorrow.
claim-name = your name
claim-address = your postal address
claim-email = your email address
claim-phone = your phone number
problem-dead = This link is invalid or has expired
problem-dead-text = Open our most recent email and use the complete link.

## Verification cases

cases-lede = { $leaving }, { $waiting }.
cases-leaving = { $n ->
    [0] No domains will be suspended tomorrow
    [one] { $n } domain will be suspended tomorrow
   *[other] { $n } domains will be suspended tomorrow
}
cases-waiting = { $n ->
    [0] no cases need review
    [one] { $n } case needs review
   *[other] { $n } cases need review
}
cases-none = No open verifications.
proof-name = Name
proof-address = Address
proof-email = Email
proof-phone = Phone
proof-state-open = not requested
proof-state-wanted = verification required
proof-state-verified = verified
proof-state-false = incorrect
proof-verified-since = verified on { $date }
case-wanted = Missing
case-review = needs review
case-braked = paused: daily suspension limit reached
case-unsent = paused: the email is not sent yet
case-out = suspended
case-asked = waiting for the registrant
case-leaves = domains are suspended
case-deleted = domains are deleted
case-leaves-on = to be suspended on { $date }
case-deleted-on = to be deleted on { $date }
case-names = { $n ->
    [one] { $n } domain
   *[other] { $n } domains
}
case-was-extended = Verification deadline extended
case-was-held = Unverified domains suspended
case-was-withdrawn = Verification case withdrawn
case-extend = Extend deadline
case-hold = Suspend domains now
case-withdraw = Withdraw case
case-days = Days
case-level = Risk level
case-open = Request verification
case-open-title = Request verification from the registrant of { $name }
judge-title = Review evidence
judge-of = Evidence from { $name }
judge-leave = no change
judge-good = correct
judge-wrong = incorrect
judge-back = request more evidence
name-out = suspended until the registrant is verified
name-asked = registrant verification pending
name-lapsed = deleted because the registrant didn’t verify:
name-free = no verification required
