## TLDs

zone = TLD
tld-delete = TLD löschen
tld-delete-title = .{ $name } löschen
tld-pause = Fristen aussetzen
tld-pause-text = Während der Pause sperrt, löscht oder überträgt keine Frist eine Domain oder gibt sie frei. Ablaufdaten und automatische Verlängerungen bleiben unverändert.
tld-pause-until = Bis (UTC)
tld-pause-until-hint = Höchstens 30 Tage ab jetzt. Eine Pause lässt sich verlängern, aber nicht verkürzen.
tld-pause-inner = Auch in den TLDs innerhalb dieser TLD aussetzen
tld-paused = Fristen sind bis { $date } ausgesetzt
tld-delete-text = Nur eine TLD ohne Domains und Buchungen kann gelöscht werden. Ihr Verlauf bleibt erhalten.
at-expiry = Bei Ablauf
expiry-renews = automatische Verlängerung
expiry-holds = nicht mehr erreichbar
since-when = Angelegt
change-rules = Richtlinie bearbeiten
rule = Einstellung
value = Wert
rules-in-short = Richtlinie im Überblick
rules-title = Richtlinie von .{ $zone } bearbeiten
brief-register = Registrierung
brief-register-text = Domains werden für { $least } bis { $most } Jahre registriert.
brief-register-fixed = { $most ->
    [one] Domains werden für { $most } Jahr registriert.
   *[other] Domains werden für { $most } Jahre registriert.
}
brief-refund = { $days ->
    [one] Bei Löschung innerhalb von { $days } Tag wird das erstattet.
   *[other] Bei Löschung innerhalb von { $days } Tagen wird das erstattet.
}
brief-expiry-renew = Domains verlängern sich automatisch um ein Jahr.
brief-expiry-hold = Domains verlängern sich nicht automatisch.
tld-transfer-flat = Er verlängert die Domain nicht und kostet den Transferpreis.
tld-transfer-free = Er verlängert die Domain nicht und ist kostenlos.
tld-life = Lebenszyklus einer Domain
tld-life-when = Wann
tld-life-dns = Im DNS
tld-life-cost = Kosten für den Erhalt
tld-life-after-expiry = { $n ->
    [0] Bei Ablauf
    [one] { $n } Tag nach Ablauf
   *[other] { $n } Tage nach Ablauf
}
tld-life-after-deletion = { $n ->
    [0] Bei Löschung
    [one] { $n } Tag nach Löschung
   *[other] { $n } Tage nach Löschung
}
tld-life-any-registrar = jeder Registrar kann sie mit dem Transfercode wiederherstellen
tld-life-cancel = wenn der Registrar sie gekündigt hat
tld-life-drop-hour = Domains werden um die nächste { $time } UTC freigegeben.
brief-expiry = Ablauf
brief-transfer = Transfer
brief-transfer-text = Der bisherige Registrar hat { $days } Tage Zeit zu antworten.
kind = Typ
note = Notiz
reserved-lede = Reservierte Namen kann nur die Registry registrieren, blockierte niemand.
reserved-none = Keine reservierten oder blockierten Namen.
reserved-search = Name oder Notiz
reserved-names-hint = Geben Sie Namen einer TLD ein, einen pro Zeile: bis zu 1.000, oder 20.000 Premium-Namen in einer Datei.
reserved-several-tlds = Die Liste enthält Namen unter { $one } und unter { $other }. Geben Sie die Namen einer TLD ein.
reserved-file = Oder eine Liste hochladen
reserved-file-hint = Textdatei, CSV oder Excel-Arbeitsmappe mit höchstens 1 MiB. Mit den Spalten „Domain“ und „Price class“ werden die Namen zu Premium-Namen.
reserved-file-too-large = Die Datei ist größer als 1 MiB. Für eine längere Liste verwenden Sie: { $command }
reserved-too-many = Sie haben { $n } Namen eingegeben. Möglich sind { $most } auf einmal. Für eine längere Liste verwenden Sie: { $command }
reserved-zone-hint = Für Namen, die Sie ohne ihre TLD eingeben.
reserved-note-hint = Der Grund für die Änderung. Pflicht, wenn Sie Namen freigeben.
reserved-other-kind = { $name } ist { $kind }. Wählen Sie „{ $choice }“, um den Namen freizugeben.
mark-reserved = reserviert
mark-blocked = blockiert
mark-token = nur mit Allocation-Token
mark-class = Premium
mark-free-reserved = nicht mehr reserviert
mark-free-blocked = nicht mehr blockiert
mark-free-class = nicht mehr Premium
premium-names = Premium-Namen
premium-class-hint = Macht die Namen zu Premium-Namen. Stattdessen kann eine Liste jedem Namen eine eigene Klasse geben.
premium-class-missing = { $name } hat keine Preisklasse. Wählen Sie eine aus, oder tragen Sie sie in die Liste ein.
premium-class-unknown = { $name } hat die Klasse { $class }, die keine Preise hat. Fügen Sie sie unter „Preise“ hinzu, oder verwenden Sie eine von diesen: { $all }.
premium-two-classes = { $name } steht mit zwei Klassen in der Liste. Behalten Sie eine.

## Drafts

drafts-lede = Vorgeschlagene Richtlinienänderungen. Sie brauchen eine Freigabe, wenn ein anderer Benutzer sie erteilen kann.
drafts-none = Keine Entwürfe. Beginnen Sie einen auf der Seite einer TLD:
draft-title = Entwurf
draft-open = nicht eingereicht
draft-waits = wartet auf Freigabe
draft-in-force = übernommen
draft-saved = gespeichert von { $name }, { $date }
draft-in-force-text = Alle Änderungen dieses Entwurfs wurden übernommen. Sie können ihn verwerfen.
draft-waits-text = Dieser Entwurf wartet auf die Freigabe durch einen zweiten Benutzer.
draft-see-approval = Antrag ansehen
draft-reason = Grund
draft-reason-hint = Dient als Titel des Entwurfs und wird im Audit-Log gespeichert. Lesen können ihn Mitarbeitende und jeder Registrar, der eine Nachricht zur Änderung erhält.
draft-add-prices = Preise hinzufügen
draft-add-promotion = Aktion hinzufügen
draft-add-phase = Phase hinzufügen
draft-add-rules = Einstellungen bearbeiten
draft-drop = Entwurf verwerfen
draft-drop-hint = Die geltende Richtlinie bleibt unverändert.
draft-same = Diese Werte gelten bereits. Es gibt nichts zu speichern.
draft-invalid = Die Einstellung „{ $setting }“ hat einen ungültigen Wert.
draft-contradicts = Die Einstellungen „{ $setting }“ und „{ $other }“ passen nicht zusammen. Ändern Sie eine davon.
policy-registrar-unknown = Es gibt keinen Registrar { $name }. Prüfen Sie die Client-ID.
policy-price-missing = Die Klasse { $class } braucht einen Preis für „{ $price }“ in { $currency }.
policy-price-late = Die Klasse { $class } braucht ab { $date } einen Preis für „{ $price }“ in { $currency }.
draft-newer = Jemand hat diesen Entwurf inzwischen gespeichert. Öffnen Sie ihn erneut und wiederholen Sie Ihre Änderung.
draft-conflict = Jemand hat dieselben Einstellungen geändert
draft-conflict-text = Ihre Werte würden diese ersetzen
draft-conflict-acknowledgement = Diese Werte durch meine ersetzen
draft-was = Vorher
draft-theirs = Aktuell
draft-yours = Ihr Wert
changed-on = Geändert
put-in-force = Änderungen übernehmen
see-changes = Änderungen prüfen
change-prices = Preise ändern
price-add-class = Preisklasse hinzufügen
price-add-currency = Währung hinzufügen
price-change-scheduled = Bearbeiten oder zurückziehen
prices-that-change = Preisänderungen
rules-that-change = Richtlinienänderungen
rules-of-new-tld = Einstellungen, die vom Standard abweichen
rule-applies-later = Ab jetzt. Laufende Fristen behalten ihre Daten.
rule-applies-expiry = Beim nächsten Ablauf. Betroffene Domains: { $count }
rule-applies-locks = Sofort. Gesperrte oder entsperrte Domains: { $count }
rule-show-names = Namen anzeigen
price-of = Preis
price-from = Gültig ab
price-difference = Änderung
not-offered = nicht angeboten
at-once = sofort
new-prices-title = Neue Preise für .{ $zone }
new-prices-lede = Die aktuellen Preise gelten, bis die neuen in Kraft treten.
scheduled-prices-title = Geplante Preise für .{ $zone }
price-withdraw = Diese Preise zurückziehen
price-from-hint = Nur Erhöhungen müssen angekündigt werden. Die Preise für Registrierung und Wiederherstellung können ab { $create } steigen, die für Verlängerung und Transfer ab { $renew }. Senkungen sind ab heute möglich.
price-from-first-hint = Die ersten Preise einer Klasse oder Währung müssen nicht angekündigt werden. Sie können ab heute gelten.
price-notice-waived = Die Ankündigungsfrist wird nicht eingehalten.
price-threshold-falls = Der Preis, über dem Registrare eine Gebühr bestätigen müssen, sinkt ohne Ankündigung auf { $amount }.
price-class-hint = Geben Sie einen Namen für die neue Klasse ein, etwa gold.
price-list-exists = Diese TLD hat { $name } bereits. Um die Preise zu bearbeiten, wählen Sie „Preise ändern“.
price-whom = Gilt für
price-everybody = alle Registrare
price-whom-unknown = { $name } ist kein Registrar und keine Preisgruppe. Wählen Sie einen Eintrag aus der Liste.
price-create-hint = Für das erste Jahr. Leer lassen, um den aktuellen Preis zu behalten.
price-year-hint = Pro Jahr. Leer lassen, um den aktuellen Preis zu behalten.
price-restore-hint = Pro Wiederherstellung. Leer lassen, um den aktuellen Preis zu behalten.
prices-same = Diese Preise gelten an diesem Tag bereits. Ändern Sie mindestens einen.
prices-differ-on-date = An diesem Tag gelten andere Preise: { $prices }. Geben Sie sie ein, um sie beizubehalten, oder fahren Sie fort, um sie zu ersetzen.
file-encoding = Zeichenkodierung
file-encoding-hint = Nur für eine Textdatei, die nicht in UTF-8 ist. Zum Beispiel windows-1250.
file-encoding-needed = Diese Datei ist weder in UTF-8 noch in der angegebenen Zeichenkodierung. Speichern Sie sie als UTF-8 oder geben Sie ihre Zeichenkodierung an. Wählen Sie sie dann erneut.
file-encoding-unknown = Geben Sie eine Zeichenkodierung wie windows-1250 oder ISO-8859-2 an.
date-unreadable = Geben Sie ein gültiges Datum ein, etwa 2027-06-01.
days-unreadable = Geben Sie beide Daten ein, etwa 2027-06-01. Das Ende muss nach dem Beginn liegen.
percent-unreadable = Geben Sie den Rabatt als ganze Zahl von 1 bis 100 ein.
new-promotion-title = Neue Aktion in .{ $zone }
new-promotion-lede = Das Formular ist mit der letzten Aktion vorbelegt, falls es eine gibt.
promotion-name = Name
promotion-name-hint = Erscheint auf den Rechnungen der Registrare. Muss eindeutig sein.
promotion-on = Leistung
promotion-percent = Rabatt (%)
promotion-percent-hint = auf den Preis ohne Aktion
promotion-years = Jahre
promotion-years-hint = Wie viele Jahre je Kauf rabattiert werden.
promotion-group = Registrargruppe
promotion-group-hint = Leer lassen für alle Registrare.
promotion-limit = Limit
promotion-limit-hint = Gesamtzahl der Verwendungen. Leer lassen für unbegrenzt.
promotion-uses = Limit: { $n }
promotion-uses-each = Limit je Registrar: { $n }
promotion-scheduled = geplant
promotion-active = aktiv
promotion-ended = beendet
promotion-end = Aktionen beenden
promotion-end-select = Wählen Sie aktive oder geplante Aktionen einer TLD aus.
promotion-end-text = Danach erhalten Registrare nicht mehr: { $names }. Bisherige Rabatte bleiben.
promotion = Aktion
percent-off = { $n } % Rabatt
from-day = ab { $date }
new-phase-title = Neue Phase für .{ $zone }
new-phase-lede = Eine Phase mit Einführungsregeln schließt die TLD auch bis zu ihrem Beginn.
phase = Phase
phase-sunrise = Sunrise
phase-landrush = Landrush
phase-claims = Trademark Claims
phase-limited = Eingeschränkte Registrierung
phase-custom = Eigene Phase
phases-title = Startphasen
first-day = Beginn
first-day-hint = um 00:00 UTC
end-day = Ende
end-day-hint = endet an diesem Tag um 00:00 UTC
from-until = { $from } bis { $until }
zone-dns = DNS
