# What the registry writes to holders of domain names, to people who ask for data, and to its own staff.
#
# Write for somebody who never heard of a registry, and who fears fraud: who we are, what we want, by when, what happens
# otherwise. The link follows after the text. Lines are joined; an empty line begins a new paragraph.
# $name: a domain name. $others: how many more names of the holder are concerned. $date: a day.

## Everywhere

# Registrants and registrars in these countries get this language. A country that no language names gets English.
countries = GB US
link = This page has more, and the buttons. It needs no password, and we never ask for one:
registrar = The name was registered through { $registrar }. They can help you, too.
end = A program wrote this mail, and nobody reads answers to it.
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
claim-phone = your telephone number

## To holders

ask =
    .subject = { $name }: please confirm your data by { $date }
    .text =
        You are the holder of { $name }{ $others ->
            [0] .
            [one] { " " }and one more domain name.
           *[other] { " " }and { $others } more domain names.
        }

        A registry must know that it can reach the holders of its names, and that their data is true. Please help us to check this: { $claims }. You have time until { $date }. After that, the name stops working until it is done.
reminder =
    .subject = { $name } stops working on { $date }
    .text =
        We asked you to confirm your data as the holder of { $name }{ $others ->
            [0] .
            [one] { " " }and one more domain name.
           *[other] { " " }and { $others } more domain names.
        } This is still open: { $claims }.

        On { $date } the name stops working: no web pages, no mail. It takes you a minute to prevent that.
held =
    .subject = { $name } does not work any more
    .text =
        We asked you to confirm your data as the holder of { $name }{ $others ->
            [0] .
            [one] { " " }and one more domain name.
           *[other] { " " }and { $others } more domain names.
        } This is still open: { $claims }. So the name does not work at the moment: no web pages, no mail.

        It works again as soon as this is done. On { $date } it will be deleted.
last-reminder =
    .subject = { $name } will be deleted on { $date }
    .text =
        { $name } does not work, because you have not confirmed your data as its holder. This is still open: { $claims }.

        On { $date } the name will be deleted. It works again as soon as your data is confirmed.
new-address =
    .subject = { $name }: is this your new e-mail address?
    .text =
        Somebody wants us to use this e-mail address for the holder of { $name }. If this is you, please confirm it by { $date }. If not, you need not do anything.
old-address =
    .subject = { $name }: your e-mail address is to change
    .text =
        Your registrar told us that the holder of { $name } has a new e-mail address. If this is true, you need not do anything.

        If you know nothing about it, somebody may be trying to take your domain name. You can stop the change.
old-address-gone =
    .subject = { $name }: your e-mail address has changed
    .text =
        Your registrar told us that the holder of { $name } has a new e-mail address, and has checked it. From now on we write to the new one. If this is true, you need not do anything.

        If you know nothing about it, ask your registrar at once.
objection =
    .subject = { $name }: somebody asks for your data
    .text =
        Somebody wants to know who the holder of { $name } is, and has told us why. Before we decide, you can say what you think of it, until { $date }.
registrant-message =
    .subject = Message about { $name }
    .text =
        Somebody has used our contact form to write to you as the registrant of { $name }. They can't see your
        email address unless you reply to them.

        We have not checked the sender or the message. It is not from the registry or your registrar. Don't pay or
        share passwords or authorization codes because of it.

disclosed =
    .subject = { $name }: somebody got your data
    .text =
        We gave somebody data of the holder of { $name }, because they had a legal interest in it. You can read who it was, what they got, and why.

## To people who ask for data

confirm =
    .subject = { $name }: please confirm your request
    .text =
        You asked us for data of the holder of { $name }. Please confirm that this address is yours, by { $date }. Otherwise nothing happens.

        If you did not ask for anything, you need not do anything.
answer =
    .subject = { $name }: there is an answer to your request
    .text =
        There is an answer to your request for data of the holder of { $name }. To read it you need the code that you got when you asked.

## To registrars

details = Your messages in the control panel or over EPP have the details.
unverified =
    .subject = Holders of your domain names are not verified
    .text = Names of your customers are out of the zone, or will leave it soon. { details }
transfer =
    .subject = A transfer waits for your answer
    .text = Another registrar asks for one or more of your domain names. { details }
case-receipt =
    .subject = We received your report about { $name }
    .text = Thank you for your report about { $name }. It is case { $case }. Our staff will review it, and act if the evidence supports it. Quote this number if you contact us about it.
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
balance =
    .subject = Your account is low
    .text = Little or no money is left. Without a payment, registrations may be refused. { details }
prices =
    .subject = Your prices change
    .text = The registry changes prices that you pay. { details }

## To the registry's staff: only in English, like the control panel

request-due =
    .subject = { $name }: { $hours ->
            [0] less than an hour
            [1] 1 hour
           *[other] { $hours } hours
        } left to answer a request for data
    .text =
        Somebody asked for data of the holder of { $name }, and nobody has decided. The answer is due on { $date } at { $time } UTC. It is request { $request } in `namingo-admin disclosure list`.
request-late =
    .subject = { $name }: the answer to a request for data is late
    .text =
        Somebody asked for data of the holder of { $name }, and nobody has decided. The answer was due on { $date } at { $time } UTC. It is request { $request } in `namingo-admin disclosure list`.
alert-brake =
    .subject = { $zone }: too many names would leave the zone in one day
    .text =
        The holder { $holder } did not confirm its data, and { $names } of its names in { $zone } should have left the zone today. The brake (verify_brake) keeps them in, until tomorrow. If the holder has more names than the brake allows in a day, somebody must decide: see `namingo-admin verification show { $quoted }`.
alert-locked =
    .subject = { $zone }: locked names of { $holder } could not be deleted
    .text =
        The holder { $holder } did not confirm its data in time. { $names } of its names in { $zone } should be deleted now, but they have the status serverDeleteProhibited. They stay out of the zone. They are deleted as soon as somebody removes the status.
letters-dropped =
    .subject = Letters to the holder { $holder } were dropped
    .text =
        Too many letters wait for the e-mail address of the holder { $holder }, so further ones are dropped. Somebody may be trying to flood this mailbox: see `namingo-admin verification show { $quoted }`.
service-silent =
    .subject = The verification service has been out of reach since { $date }
    .text =
        The outside service that verifies holders has not answered since { $date }. Holders get no mails that need it until it answers again. `namingo-admin mail status` shows the last error.
test =
    .subject = Test
    .text =
        This is a test from the registry. Mail works.

## To users of the control panel

user-invitation =
    .subject = You’re invited to the registry’s control panel
    .text = You’re invited to the registry’s control panel. Your user name is { $user }. Open this link within 7 days to choose your password and set up an authenticator app. It works once.
user-password-reset =
    .subject = Reset your password
    .text = Someone asked to reset the password of { $user }. If it wasn’t you, ignore this e-mail. Otherwise open this link within an hour. It works once, and your second factor stays as it is.
user-email-confirmation =
    .subject = Confirm your e-mail address
    .text = This address was entered for the user { $user } of the registry’s control panel. If that is you, open this link within 24 hours to confirm it. If not, ignore this e-mail.
user-email-change =
    .subject = Your e-mail address is being changed
    .text = A new e-mail address was entered for { $user }. Password resets will go there once it is confirmed. If you didn’t expect this, change your password, which cancels it, and tell your administrator.
user-credentials-changed =
    .subject = Your sign-in details were changed
    .text = The password or a second factor of { $user } was changed. If you didn’t expect this, tell your administrator at once.
