move-domain = Move to another registrar
move-domain-to = New registrar
move-domain-text = The move is free, adds no year and needs no authorization code. Transfer locks don’t prevent it. Both registrars are notified.
credit-registrar = Credit registrar
credit-text = The balance changes now, or on approval if one is needed. The entry is invoiced when the month is closed, and only then counts toward open invoices.
credit-amount-hint = Before tax. Enter a negative amount to debit the registrar.
credit-invoice-hint = Without a number, a credit is for the unpaid invoices, oldest first. Each credit note has its invoice’s tax rate and exchange rate.
credit-reason-hint = The registrar sees it in its statement.
credit-no-account = This registrar has no account yet. Open one first.
credit-post = Post entry
remind-invoice = Send reminder
remind-text = The registrar gets an email with the open amount and the invoice.
remind-last = Last reminder: { $date }.
remind-impossible = A reminder needs an email address in the registrar’s profile.
close-cases = Close cases
merge-cases = Merge cases
merge-cases-into = Merge into
merge-cases-text = This case gets the domains, evidence and files. The others are closed as duplicates, and keep their reporters.
abuse-selected = Cases
abuse-selected-count = { $n ->
        [one] { $n } case selected
       *[other] { $n } cases selected
    }
abuse-select-cases = { $n ->
        [one] Select at least { $n } case in the list.
       *[other] Select at least { $n } cases in the list.
    }
abuse-same-registrar = Keep the current registrar
abuse-notify = Notify by email
abuse-notify-reporter = Reporter
abuse-notify-registrant = Registrant
abuse-notify-hint = If we have their address. The email says what was done, without evidence or messages. The registrant always hears of replaced name servers, except in a court order.
abuse-told-reporter = Email to the reporter queued
abuse-told-registrant = Email to the registrant queued
abuse-step-merged = Report added from
abuse-step-merged-into = Merged into
abuse-step-attached = File attached
abuse-step-erased = File erased
abuse-banner-approval = Waiting for a second user’s approval
abuse-banner-answer = The registrar must answer by { $time } UTC
abuse-banner-act = Take a measure or close this case by { $time } UTC
abuse-banner-due = Due { $when }.
attachment-files = Files
attachment-file = File
attachment-size = Size
attachment-added = Added
attachment-add = Attach file
attachment-erase = Erase file
attachment-none = No files yet. Attach an order or a screenshot.
attachment-incomplete = Incomplete upload
attachment-erased-meanwhile = Someone erased the file during the upload, so it isn’t attached.
attachment-interrupted = The upload was interrupted. Check the case’s files. If this one is missing or incomplete, attach it again.
attachment-hint = Up to 10 MiB. Files are encrypted, visible only to staff, and erased a year after the case is closed.
privacy-kind-case-file = File in case
privacy-kept-attachment = Read the file, then erase it in its case
approval-subject = Concerns
will-transfer = Transfer { $name } to { $to }
will-credit = Credit { $amount } to { $name }
will-debit = Debit { $amount } from { $name }
will-remind = Send a reminder of invoice { $number }
will-refer = Refer { $name } to the registrar
will-change-contacts = Change the contacts of { $name }
will-change-servers = Change the name servers of { $name }
will-change-dnssec = Change the DNSSEC records of { $name }
will-override-lock = Confirm for the lock contacts of { $name }
will-end-lock = End the registry lock of { $name }
will-overrule-lock = Change the lock of { $name } without its contacts
will-erase-file = Erase a file of case { $number } permanently
will-close-cases = { $n ->
        [one] Close { $n } case
       *[other] Close { $n } cases
    }
will-merge-cases = Merge reports into case { $number }
did-domain-cases-close = Cases closed
did-domain-cases-merge = Reports merged
did-attachment-begin = File attached
did-attachment-append = Part of a file stored
did-attachment-erase = File erased
did-invoice-remind = Reminder queued
refusal-case-not-mergeable = Case { $number } can’t be merged. Only abuse reports without measures can.
refusal-too-many-cases = These cases have more than { $max } domains together. Select fewer cases.
refusal-attachment-size = Choose a file that isn’t empty and has at most 10 MiB.
refusal-too-many-attachments = A case can have 50 files of 50 MiB in total. Erase one first.
refusal-invoice-not-overdue = Invoice { $number } isn’t overdue.
refusal-already-reminded = Invoice { $number } already had a reminder in the last 24 hours.
refusal-already-reversed = This payment is already reversed.
refusal-reversal-not-reversible = This entry reverses a payment. Assign or record that payment again.
refusal-card-payment-not-reversible = A card payment can’t be reversed. Refund it in Stripe’s dashboard.
refusal-tax-treatment-changed = This country or VAT number would change how invoice { $number } is taxed. Refund its charges and charge them again instead.
refusal-vat-id-invalid = The VAT number doesn’t have the prefix and the form of its country, { $country }.
refusal-registrar-email-missing = { $registrar } has no email address. Add one to its profile first.
refusal-mailbox-limit = This address has reached its daily limit of links. Try again after { $until } UTC.
move-domain-restricted = A case or a registry lock restricts this domain. Check that it allows the move.
