own-data-title = Your registration data
own-data-lede = Enter one of your domains. We’ll email a link to the address that is stored for its registrant.
own-data-send = Send link
own-data-domain-invalid = This page isn’t available for that name. Check its spelling, or ask your registrar.
own-data-sent = Check your email
own-data-sent-text = If we have an address for this domain’s registrant, a link is on its way. It works for one hour. An address gets only a few links a day. If none arrives, ask your registrar.
own-data-link-invalid = This link is invalid or has expired. Request a new one.
own-data-corrections = To correct your data, or to renew or transfer a domain, contact your registrar.
own-data-contact = Contact details
own-data-no-domains = No domain is registered with these details.
own-code-title = Transfer code
own-code-button = Get a new code
own-code-hint = With the code, another registrar can take over the domain. An earlier code stops working, and your registrar is told.
own-code-text = Give this code only to your new registrar. It is shown only once.
own-code-valid = { $n ->
    [one] It is valid for { $n } day.
   *[other] It is valid for { $n } days.
}
own-code-locked = Your registrar has locked the domain against transfers. Ask it to remove the lock.
own-code-domain-invalid = You can’t get a code for this domain here. Ask your registrar.
own-data-more-domains = This list is incomplete. Your registrar has all your domains.
key-registrant-page = Registrants can view their data
key-loss-warnings = Warn registrants before they lose a domain
key-change-notices = Tell registrants when their domain changes
did-registrant-link = Link for the registrant requested
