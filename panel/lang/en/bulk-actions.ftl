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
