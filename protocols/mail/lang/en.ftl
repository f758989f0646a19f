# What the registry writes to registrants, to people who ask for data, and to its own staff.
#
# Write for somebody who never heard of a registry, and who fears fraud: who we are, what we want, by when, what happens
# otherwise. The link follows after the text. Lines are joined; an empty line begins a new paragraph.
# $name: a domain name. $others: how many more domains of the registrant are concerned. $date: a day.

## Everywhere

# Registrants and registrars in these countries get this language. A country that no language names gets English.
thousands-separator = ,
decimal-separator = .
countries = GB US
link = Open this page to continue. We will never ask for your password:
registrar = This domain was registered through { $registrar }. You can also contact them for help.
end = This is an automated message. Please don't reply to it.
date = { $day } { $month } { $year }
and = { $first } and { $last }
month-1 = January
month-2 = February
month-3 = March
month-4 = April
month-5 = May
month-6 = June
month-7 = July
month-8 = August
month-9 = September
month-10 = October
month-11 = November
month-12 = December
claim-name = your name
claim-address = your postal address
claim-email = your e-mail address
claim-phone = your phone number

## To registrants

ask =
    .subject = { $name }: please confirm your contact details by { $date }
    .text =
        You are the registrant of { $name }{ $others ->
            [0] .
            [one] { " " }and one other domain.
           *[other] { " " }and { $others } other domains.
        }

        As the registry, we need to confirm that registrants' contact details are correct. Please verify { $claims } by { $date }. After that date, your domain will be suspended until you do.
reminder =
    .subject = { $name } will be suspended on { $date }
    .text =
        We asked you to confirm your contact details as the registrant of { $name }{ $others ->
            [0] .
            [one] { " " }and one other domain.
           *[other] { " " }and { $others } other domains.
        } We still need to verify { $claims }.

        On { $date }, your domain will be suspended, and its website and e-mail will stop working.
held =
    .subject = { $name } has been suspended
    .text =
        We asked you to confirm your contact details as the registrant of { $name }{ $others ->
            [0] .
            [one] { " " }and one other domain.
           *[other] { " " }and { $others } other domains.
        } We still need to verify { $claims }. Your domain is now suspended, so its website and e-mail don't work.

        It will be reactivated as soon as you complete the verification. Otherwise, it will be deleted on { $date }.
last-reminder =
    .subject = { $name } will be deleted on { $date }
    .text =
        { $name } is suspended because you haven't confirmed your contact details. We still need to verify { $claims }.

        The domain will be deleted on { $date }. To reactivate it, complete the verification before then.
new-address =
    .subject = { $name }: confirm your new e-mail address
    .text =
        We received a request to use this e-mail address for the registrant of { $name }. Please confirm it by { $date }. If you didn't request this, you can ignore this message.
old-address =
    .subject = { $name }: request to change your e-mail address
    .text =
        Your registrar asked us to change the registrant's e-mail address for { $name }. If you requested this, no action is needed.

        If you didn't, someone may be trying to take over your domain. You can cancel the change.
old-address-gone =
    .subject = { $name }: your e-mail address has changed
    .text =
        Your registrar has verified a new e-mail address for the registrant of { $name }. We will use it from now on. If you requested this, no action is needed.

        If you didn't, contact your registrar immediately.
objection =
    .subject = { $name }: someone has requested your data
    .text =
        We received a request to disclose the registrant's data for { $name }. You can respond until { $date }, before we decide.
registrant-message =
    .subject = Message about { $name }
    .text =
        Somebody has used our contact form to write to you as the registrant of { $name }. They can't see your
        e-mail address unless you reply to them.

        We have not checked the sender or the message. It is not from the registry or your registrar. Don't pay or
        share passwords or authorization codes because of it.

disclosed =
    .subject = { $name }: your data was disclosed
    .text =
        We disclosed the registrant's data for { $name } to a requester with a legitimate interest. You can see who received it, which data and why.
registrant-link =
    .subject = { $name }: your link to your registration data
    .text =
        Somebody asked for a link to the data that the registry holds about the registrant of { $name }. The link works for one hour. Don't forward it. If you didn't ask for it, you can ignore this message.
domain-expired-in-zone =
    .subject = { $name } has expired: renew it before { $date }
    .text =
        Your domain { $name } has expired. To keep it, have it renewed before { $date }, { $time } UTC. After that, its website and e-mail won't work, and you can lose it.
domain-expired-locked =
    .subject = { $name } has expired: renew it now
    .text =
        Your domain { $name } has expired, so its website and e-mail no longer work. The registry has locked it against deletion, but it can be deleted a few days after that lock ends. To keep it, have it renewed now.
domain-expired =
    .subject = { $name } has expired: renew it before { $date }
    .text =
        Your domain { $name } has expired, so its website and e-mail no longer work. To keep it, have it renewed before { $date }, { $time } UTC. Otherwise it will be deleted.
domain-deleted =
    .subject = { $name } was deleted: restore it before { $date }
    .text =
        Your domain { $name } was deleted, so its website and e-mail no longer work. To keep it, have it restored before { $date }, { $time } UTC. Otherwise you lose it, and somebody else can register it. If you no longer want it, you don't need to do anything.
help-registrar =
    .text = Ask your registrar, { $registrar }, to do this.
help-registry =
    .text = Your registrar, { $registrar }, can't do this at the moment. Contact the registry for help.
help-after-transfer =
    .text = A transfer from your registrar, { $registrar }, to another one is pending. Once it has ended, ask the registrar that has the domain to renew it, unless the transfer has done so.
help-soon =
    .text = Don't wait until the last day: your registrar can delete the domain earlier.
help-any =
    .text = Any other registrar can restore it for you with its transfer code.
help-any-with-new-code =
    .text = Any other registrar can restore it for you with its transfer code. You can get a new code on the registry's page for registrants.

## To people who ask for data

confirm =
    .subject = { $name }: please confirm your request
    .text =
        You requested the registrant's data for { $name }. Please confirm your e-mail address by { $date }, or the request will expire.

        If you didn't make this request, you can ignore this message.
answer =
    .subject = { $name }: we have responded to your request
    .text =
        We have responded to your request for the registrant's data for { $name }. To view the response, you need the access code that you received when you submitted the request.

## To registrars

details = For details, see your messages in the control panel or your EPP poll queue.
unverified =
    .subject = Some of your registrants are not verified
    .text =
        Some of your customers' domains are suspended or will be suspended soon. { details }
transfer =
    .subject = A transfer needs your response
    .text =
        Another registrar has requested the transfer of one or more of your domains. { details }
freeze =
    .subject = Your registrar account is frozen
    .text = Your account at the registry is frozen, because somebody may have your credentials. You can't log in or change anything, and no domain can be transferred away. Your domains keep resolving. Contact the registry's staff: they can undo changes and lift the freeze.
freeze-expiries =
    .text = These domains expire within 30 days and are not renewed automatically (at most 1,000 are listed). Ask the registry to renew those that you want to keep: { $names }.
freeze-lifted =
    .subject = The freeze of your registrar account is lifted
    .text = You can log in and manage your domains again. If the registry has replaced your credentials, its staff give you the new EPP password, and you need new API tokens.
domain-changed =
    .subject = { $name } was changed
    .text =
        This has changed for { $name }: { $changes }. { $others ->
            [0] {""}
            [one] One more of your domains was changed too.
           *[other] { $others } more of your domains were changed too.
        }
domain-changed-bulk =
    .text = This change may have concerned other domains too. If you have others, check them: you get no further mail about this change.
domain-changed-registrant =
    .text = If you didn't expect this, somebody may have taken over your domain, with its website and e-mail. Contact your registrar at once. If it can't help, contact the registry, whose staff can undo the change.
domain-changed-lock =
    .text = You get this mail as a lock contact of the domain. If you didn't expect this, contact the registry at once.
domain-changed-registrar =
    .text = You get this mail as the domain's registrar. Check its lock contacts in the control panel. If you didn't expect this, the account of one of your users may be stolen: contact the registry, whose staff can end the lock.
change-name-servers = its name servers
change-glue = the addresses of a name server
change-ds = its DNSSEC keys (DS records)
change-registrant = its registrant or their details
change-registrar = its registrar
change-publication = whether it is in the DNS
change-lock-began = it now has a registry lock
change-lock-ended = its registry lock, which the registry has ended
change-lock-contacts = its lock contacts, which the registry has replaced
credential-changed =
    .subject = The credentials of your registrar account were changed
    .text =
        This has changed in your account at the registry: { $kind ->
            [password] the EPP password
            [certificate] the client certificates
            [network] the allowed IP addresses
            [token] the API tokens
            [user] a user, or how they sign in
           *[webhook] a webhook
        }. { $by ->
            [staff] The registry's staff made the change.
           *[registrar] The change was made with one of your credentials.
        }

        The audit log in the control panel says who it was. If you didn't expect this, freeze your account there, and contact the registry at once.
case-receipt =
    .subject = We received your report about { $name }
    .text = Thank you for your report about { $name }. It is case { $case }. Our staff will review it, and act if the evidence supports it. Quote this number if you contact us about it.
report-update =
    .subject = Update on your report about { $name }
    .text = You reported { $name } to us (case { $case }). { $event }
registrant-case-update =
    .subject = Case { $case } about your domain { $name }
    .text =
        The registry has a case about your domain { $name }{ $others ->
            [0] {""}
           *[other] {" "}and { $others } more
        }. { $event } Quote case { $case } if you have questions or want to object.
case-event-refer = We asked the registrar to investigate.
case-event-hold = We suspended the domain, so its website and email no longer work.
case-event-lock = We locked the domain against changes, transfers and deletion.
case-event-redirect = We replaced the domain's name servers.
case-event-transfer = We transferred the domain.
case-event-delete = We deleted the domain.
case-event-lifted = We lifted a measure that we had taken.
case-event-resolved = We closed the case as resolved. Any suspension or lock from this case has ended.
case-event-unfounded = We closed the case as unfounded. Any suspension or lock from this case has ended.
case-event-duplicate = We closed the case because another one covers the same matter.
case-referred =
    .subject = Case { $case }: please act on { $name }
    .text =
        The registry refers { $name }{ $others ->
            [0] {""}
           *[other] {" "}and { $others } more
        } to you. Review the evidence in case { $case } in the control panel, act, and answer there before { $date }, { $time } UTC.
case-measure =
    .subject = Case { $case }: the registry acted on { $name }
    .text =
        The registry has taken a measure for { $name }{ $others ->
            [0] {""}
           *[other] {" "}and { $others } more
        }: { $measure ->
            [hold] removal from the DNS
            [lock] a lock
            [redirect] other name servers
            [transfer] a transfer
           *[delete] deletion
        }. Case { $case } in the control panel has the details, and you can answer there.
lock-request =
    .subject = Confirm a request for the registry lock of { $name }
    .text =
        You are named as a lock contact of { $name }. The registry was asked to { $change ->
            [lock] lock the domain
            [unlock] unlock the domain for { $minutes } minutes
            [contacts] replace the lock contacts
           *[remove] remove the lock
        }. Confirm this before { $date }, { $time } UTC only if you expect it. Otherwise decline it, and tell your registrar.
case-due =
    .subject = Case { $case } ({ $category }) is due soon
    .text = Staff must act in case { $case } before { $date }, { $time } UTC. See `namingo-admin case show { $case }`.
case-late =
    .subject = Case { $case } ({ $category }) is overdue
    .text = Staff had to act in case { $case } before { $date }, { $time } UTC. See `namingo-admin case show { $case }`.
case-unanswered =
    .subject = Case { $case }: a registrar did not answer in time
    .text = The case is back with staff. See `namingo-admin case show { $case }`.
mass-change =
    .subject = Unusually many of your domains were changed
    .text =
        Within an hour, unusually many of your domains were changed or requested for transfer. If you did not intend this, a password or an API token may be stolen: freeze your account in the control panel, and contact the registry, which can undo the changes.

        Your audit log lists them:
balance =
    .subject = Your account balance is low
    .text =
        Please add funds. Otherwise, new registrations may be refused. { details }
invoice-payable =
    .subject = Invoice { $number } from { $seller }
    .text = Your invoice for { $total } is attached, as PDF and as an electronic invoice (UBL). Please pay { $payable } by { $date }, with the payment reference { $reference }.
invoice-reminder =
    .subject = Reminder: invoice { $number } from { $seller } is overdue
    .text = Invoice { $number } was due on { $date }, and { $payable } is still open. Please pay it with the payment reference { $reference }. The invoice is attached. If you have just paid, you can ignore this reminder.
invoice-paid =
    .subject = Invoice { $number } from { $seller }
    .text = Your invoice for { $total } is attached, as PDF and as an electronic invoice (UBL). It is paid. There is nothing to transfer.
invoice-corrected =
    .subject = Corrected invoice { $number } from { $seller }
    .text = The attached document replaces invoice { $original }. Only your name, address or VAT number has changed. The total of { $total }, the due date and the payment reference stay the same. Do not pay it a second time.
credit-note =
    .subject = Credit note { $number } from { $seller }
    .text = Your credit note for { $total } is attached, as PDF and as an electronic invoice (UBL). The amount has been credited to your account.
prices =
    .subject = Your prices are changing
    .text =
        The registry is changing prices that apply to you. { details }

## To the registry's staff

request-due =
    .subject = { $name }: { $hours ->
            [0] less than an hour
            [1] 1 hour
           *[other] { $hours } hours
        } left to answer a disclosure request
    .text =
        Disclosure request { $request } for { $name } is still open. The response is due on { $date } at { $time } UTC. See `namingo-admin disclosure list`.
request-late =
    .subject = { $name }: a disclosure request is overdue
    .text =
        Disclosure request { $request } for { $name } is still open. The response was due on { $date } at { $time } UTC. See `namingo-admin disclosure list`.
alert-brake =
    .subject = { $zone }: daily suspension limit reached
    .text =
        The registrant { $holder } wasn't verified in time, so { $names } of their domains in { $zone } were due to be suspended today. The daily limit (verify_brake) postpones this until tomorrow. If the registrant has more domains than the limit allows, staff must decide. See `namingo-admin verification show { $quoted }`.
alert-locked =
    .subject = { $zone }: locked domains of { $holder } could not be deleted
    .text =
        The registrant { $holder } wasn't verified in time. { $names } of their domains in { $zone } are due for deletion, but have the status serverDeleteProhibited. They stay suspended, and will be deleted when the status is removed.
letters-dropped =
    .subject = Mail to the registrant { $holder } was dropped
    .text =
        Too many messages are queued for the registrant { $holder }, so new ones are dropped. Someone may be trying to flood this mailbox. See `namingo-admin verification show { $quoted }`.
mass-change-alert =
    .subject = Unusually many domains of { $registrar } were changed
    .text =
        Within an hour, there were { $names } changes or transfer requests of one kind for domains of the registrar { $registrar }, and more may follow. Ask it whether this is intended. If not, freeze the registrar and undo the changes.

        The audit log lists them:
failures-begun =
    .subject = Checks failing: { $checks }
    .text = These checks of the registry fail. You get one more mail when that is over.
failures-ended =
    .subject = Resolved: { $checks }
    .text = These failures are over, or staff have accepted them. They were reported as follows.
failures-item =
    .text = - { $id }: { $message }
failures-remedy =
    .text = `namingo-admin doctor` shows what to do, and so does this page:
service-silent =
    .subject = The verification provider has been unreachable since { $date }
    .text =
        The verification provider hasn't responded since { $date }. Mail that depends on it is delayed until it responds. `namingo-admin mail status` shows the last error.
test =
    .subject = Test
    .text =
        This is a test from the registry. Mail works.

## To users of the control panel

user-invitation =
    .subject = You're invited to the registry's control panel
    .text = You're invited to the registry's control panel. Your username is { $user }. Open this link within 7 days to choose your password and set up an authenticator app. It works once.
user-password-reset =
    .subject = Reset your password
    .text = Someone asked to reset the password of { $user }. If it wasn't you, ignore this e-mail. Otherwise open this link within an hour. It works once, and your second factor stays as it is.
user-email-confirmation =
    .subject = Confirm your e-mail address
    .text = This address was entered for the user { $user } of the registry's control panel. If that is you, open this link within 24 hours to confirm it. If not, ignore this e-mail.
user-email-change =
    .subject = Your e-mail address is being changed
    .text = A new e-mail address was entered for { $user }. Password resets will go there once it is confirmed. If you didn't expect this, change your password, which cancels it, and tell your administrator.
user-approval =
    .subject = A request needs your approval
    .text = A colleague's change is waiting for approval, and you can approve it as { $user }. Review it here:
user-request-rejected =
    .subject = Your request was rejected
    .text = A colleague has rejected a change that you requested as { $user }. The change was not made. Read the reason here:
user-inbox =
    .subject = Your open tasks
    .text = These tasks are waiting for { $user }, earliest deadline first:
user-inbox-task =
    .text = - { $task }
user-inbox-end =
    .text = You can turn off this daily e-mail on your account page. Open your inbox here:
user-codes-refused =
    .subject = Somebody may have your password
    .text =
        Somebody who has the password or a session of { $user } has entered 20 wrong codes in a row. Codes from your authenticator app are now refused until your password changes.

        Choose "Forgot your password?" on the sign-in page, or sign in with a passkey or a recovery code and change it. Choose a password that you have never used. If it wasn't you, tell your administrator at once.
user-recovery-code =
    .subject = A recovery code was used
    .text = A recovery code of { $user } was used to sign in or to confirm a change. If it wasn't you, tell your administrator at once.
user-credentials-changed =
    .subject = Your sign-in details were changed
    .text = The password or a second factor of { $user } was changed. If you didn't expect this, tell your administrator at once.

## DNSSEC

dnssec-automated =
    .subject = { $name }: DNSSEC is now maintained automatically
    .text =
        DNSSEC protects { $name } against forged DNS answers. Its DNS operator has sent us its keys, and we will keep them up to date automatically. You don't need to do anything.
dnssec-changed =
    .subject = { $name }: DNSSEC keys were changed
    .text =
        The DNSSEC keys (DS records) of { $name } were changed by its registrar or by the registry. If you didn't expect this, contact your registrar.
dnssec-removed =
    .subject = { $name }: DNSSEC was turned off
    .text =
        DNSSEC no longer protects { $name } against forged DNS answers. Services that depend on it, such as DANE for e-mail, may stop working. If you didn't expect this, contact your registrar.
dnssec-problem =
    .subject = { $name }: DNSSEC needs attention
    .text =
        We can't update the DNSSEC keys of { $name }, or they don't match what its name servers publish. This can make its website and e-mail unreachable. Please forward this message to its DNS operator. Your registrar has the details. Error codes: { $codes }.
