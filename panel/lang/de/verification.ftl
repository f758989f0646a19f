## Pages that a registrant opens from a mail

link-title = Ist das Ihre E-Mail-Adresse?
link-text = Diese Adresse wurde als E-Mail-Adresse des Inhabers angegeben für:
link-more-names = und weitere
link-yes = Ja, das ist meine
link-no = Nein, das ist nicht meine
link-sure = Ist das sicher nicht Ihre Adresse?
link-sure-text = Haben wir keine andere Adresse des Inhabers, bitten wir ihn um eine. Bis dahin können diese Domains ausfallen:
link-sure-yes = Das ist nicht meine
link-stop = Änderung Ihrer E-Mail-Adresse abbrechen?
link-stop-text = Wir haben einen Auftrag zur Änderung Ihrer E-Mail-Adresse erhalten. Stammt er nicht von Ihnen, brechen Sie ihn ab. Betroffen sind:
link-stop-yes = Änderung abbrechen
link-stop-foot = Ist die neue Adresse Ihre, können Sie diese Seite schließen.
link-thanks = Vielen Dank
link-known = Sie haben diese Adresse bereits bestätigt.
link-confirmed = Ihre E-Mail-Adresse ist bestätigt.
link-denied = Wir verwenden diese Adresse nicht für diesen Inhaber.
link-stopped = Ihre E-Mail-Adresse wurde nicht geändert. Fragen Sie Ihren Registrar, wer die Änderung beauftragt hat.
link-nothing-else = Sie müssen nichts weiter tun.
link-rest = Bis zum { $date } müssen wir noch prüfen: { $claims }.
link-registrar = Auch Ihr Registrar kann das für Sie erledigen.
link-prove = Jetzt verifizieren
link-log = Sehen, wer Ihre Daten erhalten hat
link-objection = Jemand hat Ihre Daten zu { $name } angefragt
link-service = Bestätigen Sie Ihre Identität
link-service-text = Unser Dienstleister übernimmt die Prüfung. Er teilt uns nur mit, ob Ihre Daten stimmen.
link-service-go = Weiter zur Verifizierung
link-service-silent = Der Dienstleister ist nicht erreichbar. Bitte versuchen Sie es morgen erneut.
claim-name = Ihren Namen
claim-address = Ihre Postanschrift
claim-email = Ihre E-Mail-Adresse
claim-phone = Ihre Telefonnummer
problem-dead = Dieser Link ist ungültig oder abgelaufen
problem-dead-text = Öffnen Sie unsere neueste E-Mail und verwenden Sie den vollständigen Link.

## Verification cases

cases-lede = { $leaving }, { $waiting }.
cases-leaving = { $n ->
    [0] Morgen wird keine Domain deaktiviert
    [one] Morgen wird { $n } Domain deaktiviert
   *[other] Morgen werden { $n } Domains deaktiviert
}
cases-waiting = { $n ->
    [0] kein Fall ist zu prüfen
    [one] { $n } Fall ist zu prüfen
   *[other] { $n } Fälle sind zu prüfen
}
cases-none = Keine offenen Verifizierungen.
proof-name = Name
proof-address = Anschrift
proof-email = E-Mail
proof-phone = Telefon
proof-state-open = nicht angefordert
proof-state-wanted = Verifizierung erforderlich
proof-state-verified = verifiziert
proof-state-false = falsch
proof-verified-since = verifiziert am { $date }
case-wanted = Fehlt
case-review = zu prüfen
case-braked = angehalten: Tageslimit für Deaktivierungen erreicht
case-unsent = angehalten: E-Mail noch nicht gesendet
case-out = deaktiviert
case-asked = wartet auf den Inhaber
case-leaves = Domains werden deaktiviert
case-deleted = Domains werden gelöscht
case-leaves-on = Deaktivierung am { $date }
case-deleted-on = Löschung am { $date }
case-names = { $n ->
    [one] { $n } Domain
   *[other] { $n } Domains
}
case-was-extended = Frist der Verifizierung verlängert
case-was-held = Nicht verifizierte Domains deaktiviert
case-was-withdrawn = Verifizierungsfall zurückgezogen
case-extend = Frist verlängern
case-hold = Domains jetzt deaktivieren
case-withdraw = Fall zurückziehen
case-days = Tage
case-level = Risikostufe
case-open = Verifizierung anfordern
case-open-title = Verifizierung vom Inhaber von { $name } anfordern
judge-title = Nachweise prüfen
judge-of = Nachweise von { $name }
judge-leave = keine Änderung
judge-good = korrekt
judge-wrong = falsch
judge-back = weitere Nachweise anfordern
name-out = deaktiviert, bis der Inhaber verifiziert ist
name-asked = Verifizierung des Inhabers ausstehend
name-lapsed = gelöscht, weil der Inhaber nicht nachgewiesen hat:
name-free = keine Verifizierung erforderlich
