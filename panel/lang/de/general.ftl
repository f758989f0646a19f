## Everywhere

registry = Registry
skip = Zum Inhalt springen
menu = Menü
main-menu = Hauptmenü
search-everything = Suchen
your-account = Ihr Konto:
back = Zurück
change = Bearbeiten
save = Speichern
confirm-settings = Einstellungen ändern
confirm-permissions = Berechtigungen festlegen
confirm-seller = Rechnungsangaben festlegen
confirm-budget = Budget festlegen
confirm-figures = Zahlen erfassen
confirm-names-reserved = Reservieren
confirm-names-blocked = Blockieren
confirm-names-class = Preisklasse festlegen
confirm-names-free-reserved = Freigeben
confirm-names-free-blocked = Blockierung aufheben
confirm-names-free-class = Preisklasse entfernen
done = erledigt
done-note = Erledigt. Transaktions-ID:
check = Prüfen
continue = Weiter
export = CSV exportieren
print = Drucken
older = Ältere
at-least = mindestens { $n }
nothing = Keine
none = keine
hidden = verborgen
changed = geändert
reason = Grund
reason-hint = Wird dem Registrar mitgeteilt und im Audit-Log gespeichert.
reason-audit-hint = Wird im Audit-Log gespeichert. Lesen können ihn Mitarbeitende und jeder Registrar, der eine Nachricht zur Änderung erhält.
reason-general-hint = Wird im Audit-Log gespeichert. Betrifft die Änderung einen Registrar, seine Benutzer oder seine Objekte, kann er ihn lesen.
reason-all-hint = Wird allen Registraren mitgeteilt und im Audit-Log gespeichert.
see-the-plan = Weiter
nothing-changes-yet = Auf der nächsten Seite können Sie alles prüfen.

## Dates and durations

month-1 = Jan.
month-2 = Feb.
month-3 = März
month-4 = Apr.
month-5 = Mai
month-6 = Juni
month-7 = Juli
month-8 = Aug.
month-9 = Sept.
month-10 = Okt.
month-11 = Nov.
month-12 = Dez.
date = { $day }. { $month } { $year }
date-and-time = { $date }, { $time }
ahead = in { $span }
ago = vor { $span }
relative-years = { $n } Jahren
relative-months = { $n } Monaten
relative-days = { $n } Tagen
until = bis { $date }
since = seit { $date }
years = { $n ->
    [one] { $n } Jahr
   *[other] { $n } Jahre
}
months = { $n ->
    [one] { $n } Monat
   *[other] { $n } Monate
}
days = { $n ->
    [one] { $n } Tag
   *[other] { $n } Tage
}
hours = { $n ->
    [one] { $n } Stunde
   *[other] { $n } Stunden
}
minutes = { $n ->
    [one] { $n } Minute
   *[other] { $n } Minuten
}
seconds = { $n ->
    [one] { $n } Sekunde
   *[other] { $n } Sekunden
}

## Menu

menu-domains = Domains
menu-contacts = Kontakte
menu-hosts = Hosts
menu-transfers = Transfers
menu-registrars = Registrare
menu-zones = TLDs
menu-reserved = Reservierte und Premium-Namen
menu-prices = Preise
menu-promotions = Aktionen
menu-account = Kontostand
menu-invoices = Rechnungen
menu-cluster = Cluster
menu-epp = EPP-Aktivität
menu-approvals = Freigaben
menu-disclosure = Offenlegung
menu-journal = Audit-Log
menu-public-settings = Öffentliche Dienste
menu-people = Benutzer und Rollen
menu-messages = Nachrichten
menu-access = EPP-Zugang
menu-drafts = Entwürfe
menu-verification = Verifizierung

## Errors

problem-log-in = Bitte melden Sie sich an
problem-log-in-text = Ihre Sitzung ist beendet.
problem-missing = Seite nicht gefunden
problem-missing-text = Prüfen Sie die Schreibweise. Das Objekt kann auch zu einem anderen Registrar gehören.
problem-missing-staff = Prüfen Sie die Schreibweise. Das Objekt wurde vielleicht gelöscht.
problem-forbidden = Dafür fehlt Ihnen die Berechtigung
problem-forbidden-text = Bitten Sie einen Administrator, Ihre Rolle zu ändern.
problem-foreign = Anfrage blockiert
problem-foreign-text = Die Anfrage kam von einer anderen Website, daher wurde nichts geändert. Öffnen Sie die Seite im Control Panel und versuchen Sie es erneut.
problem-malformed = Dieses Formular ist nicht lesbar
problem-malformed-text = Es wurde nichts geändert. Gehen Sie zurück und senden Sie es erneut.
problem-too-large = Dieses Formular ist zu groß
problem-too-large-text = Dieses Formular darf samt Dateien höchstens { $size } groß sein. Es wurde nichts geändert. Gehen Sie zurück und kürzen Sie die Eingabe oder wählen Sie eine kleinere Datei.
problem-busy = Die Registry ist ausgelastet
problem-busy-text = Die Anfrage wurde nicht abgeschlossen. Versuchen Sie es gleich noch einmal.
problem-too-many = Zu viele Anfragen
problem-too-many-text = Ihre IP-Adresse hat das Limit erreicht. Es wurde nichts geändert. Versuchen Sie es in { $n } Min. erneut.
problem-refused = Die Anfrage konnte nicht ausgeführt werden
problem-unavailable = Vorübergehend nicht verfügbar
problem-behind-text = Dieser Knoten ist nicht auf dem aktuellen Stand und kann Ihre Sitzung nicht bestätigen.
problem-behind-page = Laden Sie diese Seite später neu oder nutzen Sie einen anderen Knoten.
problem-behind-form = Dieser Versuch wurde nicht verarbeitet, ein früherer möglicherweise schon. Laden Sie diese Seite später neu, um das Formular erneut zu senden.
problem-fault = Ein Fehler ist aufgetreten
problem-fault-text = Falls Sie etwas ändern wollten, prüfen Sie, ob es ausgeführt wurde. Details stehen im Log des Knotens.
unavailable-no-leader = Der Cluster hat keinen Leader, daher können keine Änderungen gespeichert werden. Versuchen Sie es in einigen Sekunden erneut.
unavailable-unknown = Zeitüberschreitung: Die Änderung wurde möglicherweise gespeichert.
unavailable-busy = Die Registry ist ausgelastet. Versuchen Sie es erneut.
unavailable-over-budget = Ihr Schreibbudget ist aufgebraucht. Versuchen Sie es in einigen Minuten erneut.
unavailable-clock = Änderungen können nicht gespeichert werden, weil die Uhren der Knoten voneinander abweichen.
unavailable-restore-hold = Die Registry wurde aus einem Backup wiederhergestellt und kann diese Änderung erst speichern, wenn ihre Mitarbeiter sie freigeben. Versuchen Sie es später erneut.
unavailable-node = Dieser Knoten kann gerade nichts speichern. Versuchen Sie es erneut.
outcome-internal = Ein interner Fehler ist aufgetreten.
outcome-late = Die Anfrage ist abgelaufen, oder jemand hat das Objekt inzwischen geändert.

## Overview

waiting-none = Alles erledigt.
names = Domains
registrars = Registrare
nodes = Knoten
messages = Nachrichten
task-transfer-goes = Ohne Antwort wird der Transfer automatisch bestätigt.
task-transfer-stays = Ohne Antwort wird der Transfer abgebrochen.
task-certificate-text = Laden Sie das neue jetzt hoch. Beide gelten, bis das alte abläuft.
task-messages-text = Sie stehen auch in Ihrer EPP-Poll-Queue.
suspended-own = Ihr Konto ist gesperrt. Sie können nichts registrieren oder ändern. Wenden Sie sich an die Registry.
show-numbers = Als Tabelle anzeigen
day = Tag
names-a-day = Domains pro Tag
names-a-day-label = Zu- und Abgänge in den letzten 30 Tagen: { $n }.
registered = registriert
moved-in = eingehend transferiert
gone = gelöscht oder abgegeben
epp-a-day = EPP-Befehle pro Tag
epp-a-day-label = Befehle in den letzten 30 Tagen: { $n }.
carried-out = erfolgreich
were-refused = abgelehnt
expiry-weeks = Ablauf in den nächsten 8 Wochen
expiry-weeks-label = Domains, die in den nächsten 8 Wochen ablaufen: { $n }.
week-from = Woche ab

## Search

search-title = Ergebnisse für „{ $text }“
search-nothing = Keine Ergebnisse.
search-register = Verfügbarkeit prüfen

## Review step

plan-lede = Prüfen Sie die Angaben. Bis Sie bestätigen, geschieht nichts.
plan-steps = Schritte
plan-step-form = Angaben
plan-step-read = Prüfen
plan-step-done = Fertig
plan-step-colleague = Freigabe
plan-hint = Ändert jemand inzwischen etwas, bitten wir Sie um eine erneute Prüfung.
plan-charged = Belastung
plan-charged-text = auf dem Konto des Registrars
plan-approval = Freigabe
plan-approval-one = Erforderlich
plan-approval-one-text = ein zweiter Benutzer muss freigeben
plan-told = Benachrichtigt
plan-told-text = { $n ->
    [0] kein anderer Registrar erhält eine Nachricht
    [one] Registrar erhält eine Nachricht
   *[other] Registrare erhalten eine Nachricht
}
plan-created = { $name } wird angelegt
plan-changed = Änderungen an { $name }
plan-deleted = { $name } wird gelöscht
plan-stale = Die Angaben haben sich seit Ihrer Prüfung geändert, daher wurde die Anfrage nicht abgeschlossen. Bitte prüfen Sie sie erneut.
plan-failed = Die Anfrage wurde nicht abgeschlossen.
send-for-approval = Zur Freigabe senden
service-create = { $years ->
    [one] Registrierung, { $years } Jahr
   *[other] Registrierung, { $years } Jahre
}
service-renew = { $years ->
    [one] Verlängerung, { $years } Jahr
   *[other] Verlängerung, { $years } Jahre
}
service-auto-renew = Automatische Verlängerung
service-transfer = { $years ->
    [0] Transfer
    [one] Transfer, { $years } Jahr
   *[other] Transfer, { $years } Jahre
}
service-restore = Wiederherstellung
free-of-charge = kostenlos: Die Registry erlässt die Gebühr
import-source = Fingerabdruck der Quelle
claims-verified = Verifiziert
claims-failed = Falsch
claims-insufficient = Weitere Nachweise angefordert
rule-applies = Gilt
listed-omitted = Nicht angezeigte Namen
key-epoch = Schlüssel
seller-alone = Tageslimit pro Benutzer ohne Freigabe
seller-company = Handelsregisternummer
seller-tax-due = Steuer ist fällig
seller-tax-invoice = mit der Rechnung
seller-tax-payment = mit jeder Zahlung
seller-invoice-day = Rechnungstag
seller-payment-days = Zahlungsziel in Tagen
token-discount = Rabatt
token-uses = Verwendungen
token-classes = Preisklassen
names-text = derzeit registriert
nodes-text = im Cluster
