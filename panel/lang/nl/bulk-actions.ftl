many-cancel = Verhuizingen annuleren
many-cancel-title = { $n ->
    [one] { $n } verhuizing annuleren
   *[other] { $n } verhuizingen annuleren
}
bulk-transfer = Lijst hierheen verhuizen
bulk-transfer-list = Domeinen en verhuiscodes
bulk-transfer-hint = Eén domein per regel, dan een spatie, tab of komma, dan de code. De lijst wordt nooit meer getoond, dus bewaar uw kopie.
bulk-transfer-line = Regel { $line }
bulk-transfer-unreadable = Regel { $line } moet een domein en daarna de code bevatten. Verbeter de regel en plak de lijst opnieuw.
bulk-transfer-repeated = Regel { $line } herhaalt een domein. Houd één code per domein over en plak de lijst opnieuw.
bulk-transfer-many-wrong = Tot regel { $line } zijn te veel codes onjuist. Er is niets aangevraagd. Controleer de lijst of plak deze in delen.
bulk-transfer-title = { $n ->
    [one] { $n } verhuizing aanvragen
   *[other] { $n } verhuizingen aanvragen
}
bulk-transfer-button = Verhuizingen aanvragen
