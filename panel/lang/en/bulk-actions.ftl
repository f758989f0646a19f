many-cancel = Cancel transfers
many-cancel-title = { $n ->
    [one] Cancel { $n } transfer
   *[other] Cancel { $n } transfers
}
bulk-transfer = Transfer a list in
bulk-transfer-list = Domains and authorization codes
bulk-transfer-hint = One domain per line, then a space, tab or comma, then its code. The list is never shown again, so keep your copy.
bulk-transfer-line = Line { $line }
bulk-transfer-unreadable = Line { $line } must have a domain, and then its code. Correct it and paste the list again.
bulk-transfer-repeated = Line { $line } repeats a domain. Keep one code for each, and paste the list again.
bulk-transfer-many-wrong = Too many codes up to line { $line } are incorrect. Nothing was requested. Check the list, or paste it in parts.
bulk-transfer-title = { $n ->
    [one] Request { $n } transfer
   *[other] Request { $n } transfers
}
bulk-transfer-button = Request transfers
menu-bulk-actions = Bulk actions
bulk-new = New bulk action
bulk-none = No recent bulk actions.
bulk-list-note = This list has recent bulk actions. The audit log keeps all changes.
bulk-running = Running
bulk-completed = Completed
bulk-cancelled = Cancelled
bulk-undone = Undone
bulk-partly-undone = Partly undone
bulk-cancel = Stop this action
bulk-cancel-text = What it has changed stays changed. It runs field by field, so a restored domain may still have the wrong name servers.
bulk-left-name-taken = Another host has its former name, and its domains move there. Delete it if it isn’t wanted.
bulk-left-transfer-ended = Its transfer was rejected or cancelled. The gaining registrar must request it again.
bulk-left-authinfo-cleared = Its authorization code was cleared. Set a new one if it is needed.
undo-excluded-names = Names to leave out
undo-excluded-names-hint = Domains, hosts and contacts that stay as they are, one per line.
undo-other-pages = The groups on other pages are undone too, unless you deselect them there. The buttons below change the page and keep your selection.
undo-larger-groups = Larger groups
undo-smaller-groups = Smaller groups
bulk-progress = { $done } of { $total } processed
bulk-fees = Fees
bulk-left = Left unchanged
bulk-nothing = There is nothing to change.
bulk-first-items = { $n ->
    [one] Show the entry
   *[other] Show the first { $n } entries
}
bulk-more-in-file = The CSV file lists them all.
bulk-warn-signed = { $n ->
    [one] { $n } domain has DS records. It stops resolving unless its new servers sign with the same keys.
   *[other] { $n } domains have DS records. They stop resolving unless their new servers sign with the same keys.
}
bulk-warn-registrants = { $n ->
    [one] { $n } domain gets another registrant. That can clear its authorization code and start a verification.
   *[other] { $n } domains get another registrant. That can clear their authorization codes and start a verification.
}
bulk-warn-verifications = { $n ->
    [one] The verification of { $n } domain begins or changes. It can be suspended if its registrant doesn’t respond.
   *[other] The verification of { $n } domains begins or changes. They can be suspended if their registrants don’t respond.
}
bulk-kind-undo = Undo changes
bulk-kind-restore = Restore domains
bulk-kind-name-server = Change one name server
bulk-kind-contact = Replace one contact
bulk-field-deletion = Deletion
bulk-field-transfer = Transfer
bulk-field-statuses-set = Statuses set
bulk-field-statuses-removed = Statuses removed
bulk-field-authinfo = Authorization code
bulk-field-host = Host name and addresses
bulk-field-host-deletion = Deletion of a host
bulk-field-contact-data = Contact data
bulk-field-registrant = Registrant
bulk-field-contacts = Contacts
bulk-field-delegation = Name servers and DNSSEC
bulk-field-restore = Restore
bulk-field-creation = Creation
bulk-field-expiry = Expiration date
bulk-left-changed-since = Someone has changed it since. Check its history, and correct it yourself if needed.
bulk-left-transferred = Its registrar has changed. If a domain is still at the wrong one, the registry can move it back.
bulk-transferred-away = It is at another registrar now. The registry can move it back, and undo again.
bulk-transferred-back-since = It has come back to a former registrar since. Undo again.
bulk-transferred-back = It is back at a former registrar. If that is the wrong one, the registry can move it, and undo again. Otherwise correct what is still wrong yourself.
bulk-transferred-contact = Its registrar has changed, and only a transfer moves a single contact. Check its history, and correct it yourself if needed.
bulk-transferred-deleted = It has been deleted since, so nothing is left to undo.
bulk-left-created = It was created. Delete it if it isn’t wanted.
bulk-left-renewed = A renewal stays. The registry can refund its charge.
bulk-left-lost-years = The deletion took years off its term. Renew the domain.
bulk-left-restored = It was restored. Delete it again if it isn’t wanted.
bulk-left-gone = It doesn’t exist, or can no longer be restored. Create it again if the name is available.
bulk-left-no-former-data = The former data isn’t kept. The registrar must enter it again.
bulk-left-unconfirmed = The data is back, but the former email address counts only once its owner confirms it.
bulk-left-refused = The registry’s rules refuse the change. The details say why.
bulk-left-failed = An internal error occurred. The node’s log has the details.
undo = Undo
undo-selection = Selected changes
undo-these = Undo these changes
undo-select-changes = Narrow the audit log to the changes first, for example by registrar and time.
undo-select-action = Choose one of your bulk actions first.
undo-groups = Changes by new value
undo-groups-hint = Clear the checkbox of each group that should stay as it is.
undo-changed-to = Was changed to
undo-objects = Objects
undo-examples = Examples
undo-group-kept = left out
undo-group-undone = included
undo-more-groups = { $n ->
    [one] { $n } smaller group is undone too.
   *[other] { $n } smaller groups are undone too.
}
undo-charge-fees = Charge the usual fees, such as for restores
undo-none-selected = Select at least one group.
portfolio-listed = Listed domains
portfolio-remove = Name server to remove
portfolio-add = Name server to add
portfolio-add-hint = Fill in both to swap them. Domains without the old server are then skipped.
portfolio-old-contact = ID of the current contact
portfolio-new-contact = ID of the new contact
portfolio-contact-hint = It takes the current contact’s place as registrant and in every role.
portfolio-names-hint = Leave it empty for all of the registrar’s domains, however many there are.
portfolio-tld = Only in this TLD
portfolio-start = Start
portfolio-no-registrar = Choose a registrar, or list the domains.
bulk-left-server-status = Server statuses stay. Change them with their hold, lock or case.
bulk-fees-waived = The registry waives all fees of this bulk action.
undo-fees-waived = Restores are free. Refunds for the deletions are charged again, and so are renewals that have fallen due since.
done-bulk-start = The bulk action has started. You can leave this page.
