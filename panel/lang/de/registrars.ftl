## Poll messages

messages-none = Keine ungelesenen Nachrichten.
messages-waiting = { $n ->
    [one] { $shown } ungelesene Nachricht in Ihrer EPP-Poll-Queue
   *[other] { $shown } ungelesene Nachrichten in Ihrer EPP-Poll-Queue
}
message-number = Nachricht { $id }
message-read = Als gelesen markieren
message-read-hint = Sie wird auch aus Ihrer EPP-Poll-Queue entfernt.

## EPP activity

epp-lede = EPP-Befehle und unsere Antworten der letzten 90 Tage.
epp-refused = Abgelehnt
epp-all = Alle
epp-none = Keine passenden Befehle in den letzten 90 Tagen.
epp-filter = Befehle filtern
epp-filter-hint = Geben Sie Domain, Befehl, Ergebniscode oder Transaktions-ID (clTRID oder svTRID) ein.
epp-silent = Knoten { $nodes } hat nicht geantwortet, daher fehlen seine Befehle.
epp-why-title = Warum { $name } abgelehnt wurde
epp-done-title = { $name }: erfolgreich
epp-syntax = Der Befehl entspricht nicht dem EPP-Schema und wurde nicht ausgeführt.
name-and-reason = Objekt und Grund
result-code = Ergebniscode
what-to-do = So beheben Sie es
sent-hint = Passwörter, Auth-Codes und personenbezogene Daten sind maskiert.
sent-at = Gesendet
client-trid = Transaktions-ID des Clients (clTRID)
server-trid = Transaktions-ID des Servers (svTRID)
answered-in = in { $ms } ms von Knoten { $node } beantwortet
short-syntax = ungültiges EPP
short-exists = existiert bereits
short-not-found = nicht gefunden
short-not-sponsor = gehört zu einem anderen Registrar
short-authinfo-wrong = falscher Auth-Code
short-status-prohibits = gesperrt
short-expiry-mismatch = falsches Ablaufdatum
short-reserved = reserviert
short-pending-transfer = Transfer ausstehend
advice-usual = Beheben Sie das genannte Problem und senden Sie den Befehl erneut.
advice-syntax = Prüfen Sie den Befehl gegen das Schema. Halten Sie die Reihenfolge der Elemente ein und melden Sie jede Erweiterung beim Login an.
advice-exists = Wählen Sie einen anderen Namen. Falls Sie den Befehl schon gesendet haben, war der erste Versuch vielleicht erfolgreich.
advice-not-found = Prüfen Sie die Schreibweise. Falls das Objekt noch fehlt, legen Sie es zuerst an.
advice-not-sponsor = Beantragen Sie den Transfer mit dem Auth-Code des Inhabers.
advice-authinfo-wrong = Bitten Sie den Inhaber um einen neuen Auth-Code. Codes laufen ab.
advice-status-prohibits = Entfernen Sie zuerst den Status. Beginnt er mit „server“, wenden Sie sich an die Registry.
advice-expiry-mismatch = Prüfen Sie das aktuelle Ablaufdatum. Hat es sich schon verschoben, war die Verlängerung erfolgreich.
advice-reserved = Wenden Sie sich wegen dieses Namens an die Registry.
advice-pending-transfer = Warten Sie, bis der laufende Transfer abgeschlossen oder abgebrochen ist.
advice-host-repeated = Geben Sie jeden Nameserver nur einmal an.
advice-registrant-required = Legen Sie einen Kontakt an und geben Sie ihn als Inhaber an.
advice-contact-required = Ergänzen Sie einen Kontakt des fehlenden Typs.

## Access

certificate = Zertifikat
certificates = Client-Zertifikate
certificate-next = Zertifikat hinzufügen
certificate-old = Zertifikat widerrufen
certificate-pem = Zertifikat (PEM)
certificate-hint = Zwei Zertifikate können gleichzeitig gelten, sodass Sie ohne Ausfall wechseln können.
certificate-add = Weiter
certificate-withdraw = Widerrufen
certificate-ambiguous = Diese Zertifikate bilden keine Kette. Fügen Sie nur Ihr Client-Zertifikat ein.
certificate-unreadable = Das ist kein gültiges Zertifikat. Fügen Sie alles von „BEGIN CERTIFICATE“ bis „END CERTIFICATE“ ein.
no-certificates = Kein Client-Zertifikat erforderlich.
expires = Läuft ab
not-known = unbekannt
allowed-from = Erlaubte IP-Adressen
allowed-from-hint = Eine Adresse oder ein Netz pro Zeile. Leer lassen, um alle zu erlauben.
from-anywhere = jede Adresse
networks-save = Weiter
network-unreadable = Geben Sie gültige IP-Adressen oder Netze ein, etwa 192.0.2.18 oder 2001:db8::/32.
access-title = EPP-Zugang ändern

## Registrars

client-id = Client-ID
client-id-hint = 3 bis 16 Buchstaben, Ziffern oder Bindestriche. Später nicht änderbar.
state = Status
active = Aktiv
suspended = Gesperrt
suspended-since = Gesperrt seit { $date }.
with-us-since = Akkreditiert
with-us-since-date = akkreditiert am { $date }
accredit = Registrar akkreditieren
accredit-title = { $name } akkreditieren
accredit-button = Registrar akkreditieren
profile = Profil
iana-id = IANA-ID
website = Website
abuse-email = Abuse-E-Mail
abuse-phone = Abuse-Telefon
epp-password = EPP-Passwort
epp-password-hint = Mindestens 8 Zeichen. Kopieren Sie es jetzt, es wird nicht noch einmal angezeigt.
epp-sessions = EPP-Sitzungen
registrar-suspend = Registrar sperren
registrar-suspend-title = { $name } sperren
registrar-suspend-text = Seine Verbindungen werden getrennt, und er kann bis zum Entsperren nichts registrieren oder ändern. Seine Domains bleiben erreichbar und werden weiter verlängert.
registrar-trust = Bestätigungen akzeptieren
registrar-trust-title = Bestätigungen von { $name } akzeptieren
registrar-decline = Keine Bestätigungen mehr akzeptieren
registrar-decline-title = Keine Bestätigungen von { $name } mehr akzeptieren
registrar-distrust = Bestätigungen widerrufen
registrar-distrust-title = Bestätigungen von { $name } widerrufen
attests-yes = Dieser Registrar darf Inhaber verifizieren. Die Registry prüft deren Daten nicht erneut.
attests-no = Die Registry akzeptiert keine Bestätigungen dieses Registrars über Inhaber.
status-tolerance = Status-Toleranz
tolerance-on = Dieser Registrar darf einen bereits gesetzten Status setzen und einen nicht gesetzten entfernen.
tolerance-off = Dieser Registrar erhält einen Fehler, wenn er einen bereits gesetzten Status setzt oder einen nicht gesetzten entfernt.
registrar-tolerant = Toleranz einschalten
registrar-tolerant-title = Status-Toleranz für { $name } einschalten
registrar-strict = Toleranz ausschalten
registrar-strict-title = Status-Toleranz für { $name } ausschalten
distrust-since = Bestätigungen widerrufen ab
distrust-hint = Betroffene Inhaber werden in täglichen Schritten erneut um Verifizierung gebeten.
registrar-delete = Registrar löschen
registrar-delete-title = Registrar { $name } löschen
registrar-delete-text = Nur ein Registrar ohne Objekte, Benutzer und Buchungen kann gelöscht werden. Sein Verlauf bleibt erhalten.
registrar-resume = Registrar entsperren
registrar-resume-title = { $name } entsperren
registrar-resume-text = Er kann sich sofort wieder anmelden und Domains verwalten.
registrar-edit-title = { $name } bearbeiten
rdap-url = RDAP-Server
vat-number = USt-IdNr.
price-group-name = Preisgruppe
price-group-hint = Der Registrar zahlt die Preise dieser Gruppe. Leer lassen für Standardpreise.
epp-password-change-hint = Offene Sitzungen bleiben bestehen. Neue Logins brauchen das neue Passwort.
