## List and details

name = Name
life-cycle = Lebenszyklus
expiry = Ablauf
registrar = Registrar
domains-filter = Domains filtern
domains-filter-hint = Geben Sie den Anfang einer Domain ein, oder nutzen Sie *salz*, ns:ns1.example.net, expires<30d, status:clientHold, tld:test oder registrar:ID.
domains-none = Noch keine Domains.
domains-none-found = Keine Domain passt zu diesem Filter.
lists = Ansichten
list-all = Alle
list-expiring = Bald ablaufend
list-held = Deaktiviert
list-locked = Gesperrt
list-restorable = In Redemption
list-unused = Ohne Nameserver
export-broken = Dieser Export ist wegen eines Lesefehlers unvollständig. Bitte exportieren Sie erneut.
state-restorable = In Redemption
state-restoring = Wiederherstellung ausstehend
state-leaving = Löschung ausstehend
state-hold = Deaktiviert
state-moving = Transfer ausstehend
state-inactive = Keine Nameserver
details = Details
created = Registriert
owner = Inhaber
contact-admin = Administrativer Kontakt
contact-tech = Technischer Kontakt
contact-billing = Rechnungskontakt
name-servers = Nameserver
no-name-servers = keine, daher ist die Domain nicht erreichbar
hosts-below = Untergeordnete Hosts
dependents = Andere Domains mit ihren Nameservern
dependents-at-risk = Gefährdete Domains, von denen andere abhängen
dependents-deadline = Nächste Frist
dependents-none-at-risk = Keine Domain, von der andere abhängen, ist gefährdet.
dependents-more = Dies sind die { $n } Domains mit den meisten abhängigen Domains. Es gibt weitere.
restore-overrule = Auch wiederherstellen, wenn ein Fall sie gelöscht hat
dnssec = DNSSEC
signed = Signiert
not-signed = Nicht signiert
transfer-code = Auth-Code
code-set = gesetzt (nicht einsehbar)
code-unset = nicht gesetzt; der Code eines Kontakts kann einen Transfer dennoch erlauben
code-expired = abgelaufen; der Code eines Kontakts kann einen Transfer dennoch erlauben
status = Status
statuses = Statuswerte
status-ok = keine Einschränkungen
status-inactive = keine Nameserver
status-clienthold = Veröffentlichung im DNS vom Registrar gesperrt
status-serverhold = Veröffentlichung im DNS von der Registry gesperrt
status-clientdeleteprohibited = Löschung vom Registrar gesperrt
status-clienttransferprohibited = Transfer vom Registrar gesperrt
status-clientupdateprohibited = Änderungen vom Registrar gesperrt
status-clientrenewprohibited = Verlängerung vom Registrar gesperrt
status-serverdeleteprohibited = Löschung von der Registry gesperrt
status-servertransferprohibited = Transfer von der Registry gesperrt
status-serverupdateprohibited = Änderungen von der Registry gesperrt
status-serverrenewprohibited = Verlängerung von der Registry gesperrt
status-pendingdelete = zur Löschung vorgemerkt
status-pendingtransfer = ein anderer Registrar hat den Transfer beantragt
world = Öffentliche Sicht
asked-now = aktuell
dns-yes = veröffentlicht
dns-no = nicht veröffentlicht
das-free = verfügbar
das-registered = registriert
das-other = nicht verfügbar
life-registered = Registriert
life-transferred = Transferiert
life-active = Aktiv
life-active-text = bis dahin bezahlt
life-renewed = Verlängert
life-renewed-text = automatisch, um ein Jahr
life-expired = Abgelaufen
life-expired-text = kann noch verlängert werden
life-deleted = Gelöscht
life-restorable = Redemption
life-restorable-text = der Registrar kann sie wiederherstellen
life-restored = Wiederhergestellt
life-report = Bericht fällig
life-report-text = sonst wird sie erneut gelöscht
life-leaving = Löschung ausstehend
life-leaving-text = nur die Registry kann sie wiederherstellen
life-free = Freigegeben
life-free-text = für alle verfügbar
next-title = Wie es weitergeht
domain-refund = Erstattung
domain-refund-of = der Belastung vom { $date }
domain-money = Abrechnung
domain-money-recent = Dies sind die neuesten Buchungen. Der Kontoauszug enthält alle.
delete-gives-back = Erstattung bei sofortiger Löschung

## Actions

act-renew = Verlängern
act-renew-title = { $name } verlängern
act-renew-text = Der Zeitraum wird an das aktuelle Ablaufdatum angehängt.
act-renew-button = Domain verlängern
renew-for = Verlängern um
renew-hint = Läuft derzeit am { $date } ab.
act-update = Bearbeiten
act-update-title = { $name } bearbeiten
act-update-text = Nur bearbeitete Felder werden geändert.
act-update-button = Änderungen speichern
ds-records = DNSSEC (DS-Einträge)
ds-unreadable = „{ $text }“ ist kein DS-Eintrag. Geben Sie Key-Tag, Algorithmus, Digest-Typ und Digest durch Leerzeichen getrennt ein.
ds-records-hint = Einer pro Zeile: Key-Tag, Algorithmus, Digest-Typ, Digest. Leer lassen, wenn die Domain nicht signiert ist.
act-code = Neuer Auth-Code
act-code-title = Neuer Auth-Code für { $name }
act-code-text = Wer diesen Code hat, kann den Transfer zu einem anderen Registrar beantragen.
act-code-button = Code setzen
act-hold = Deaktivieren
act-hold-title = { $name } deaktivieren
act-hold-text = Website und E-Mail funktionieren nicht mehr, bis die Domain wieder aktiviert wird.
act-hold-button = Deaktivieren
act-delete-at-expiry = Zum Ablauf kündigen
act-delete-at-expiry-title = { $name } zum Ablauf kündigen
act-delete-at-expiry-text = Die Domain funktioniert bis zum Ablauf und wird dann gelöscht. Bis dahin können Sie das zurücknehmen.
act-delete-at-expiry-button = Zum Ablauf kündigen
act-delete-at-expiry-impossible = Nur der Registrar kann das ändern, wenn die TLD es erlaubt und kein Status die Löschung verbietet.
act-keep = Kündigung zurücknehmen
act-keep-title = { $name } behalten
act-keep-text = Die Domain wird bei Ablauf nicht mehr gelöscht und kann wieder verlängert werden.
act-keep-button = Domain behalten
statuses-delete-at-expiry-hint = In dieser TLD löscht clientRenewProhibited die Domain bei Ablauf, sofern nicht auch die Löschung gesperrt ist.
state-delete-at-expiry = Gekündigt
act-release = Reaktivieren
act-release-title = { $name } reaktivieren
act-release-text = Website und E-Mail funktionieren wieder, sofern nichts anderes die Domain aus dem DNS hält.
act-release-button = Reaktivieren
act-lock = Sperren
act-lock-title = { $name } sperren
act-lock-text = Die Domain kann bis zum Entsperren nicht geändert, gelöscht oder transferiert werden.
act-lock-button = Domain sperren
act-unlock = Entsperren
act-unlock-title = { $name } entsperren
act-unlock-text = Die Domain kann wieder geändert, gelöscht und transferiert werden, sofern keine andere Sperre gilt.
act-unlock-button = Domain entsperren
act-delete = Löschen
act-delete-title = { $name } löschen
act-delete-text = Die Domain wird aus dem DNS entfernt. Website und E-Mail funktionieren dann nicht mehr.
act-delete-button = Löschen
act-restore = Wiederherstellen
act-restore-title = { $name } wiederherstellen
act-restore-text = Die Domain wird wieder aktiv. Erstattete Jahre kehren nicht zurück, und eine abgelaufene Domain wird verlängert.
act-restore-button = Domain wiederherstellen
restore-report = Warum wurde sie gelöscht, und warum stellen Sie sie wieder her?
restore-report-hint = Die Registry speichert dies als Wiederherstellungsbericht.
act-approve = Transfer bestätigen
act-approve-title = Transfer von { $name } bestätigen
act-approve-text = Die Domain wechselt zum neuen Registrar, ohne die Frist abzuwarten.
act-approve-button = Transfer bestätigen
act-reject = Transfer ablehnen
act-reject-title = Transfer von { $name } ablehnen
act-reject-text = Die Domain bleibt beim bisherigen Registrar. Der neue Registrar wird benachrichtigt.
act-reject-button = Transfer ablehnen
act-cancel = Transfer abbrechen
act-cancel-title = Transfer von { $name } abbrechen
act-cancel-text = Die Domain bleibt beim bisherigen Registrar.
act-cancel-button = Transfer abbrechen

## Registration

register-names = Domains registrieren
answer = Ergebnis
available = verfügbar
available-to-staff = Nur für die Registry
available-lacks-funds = Guthaben reicht nicht
taken = vergeben
not-available = nicht verfügbar
register-title = { $name } registrieren
register-for = Laufzeit
register-button = { $n ->
    [one] Domain registrieren
   *[other] { $n } Domains registrieren
}
register-many-title = { $n ->
    [one] { $n } Domain registrieren
   *[other] { $n } Domains registrieren
}
choose = Auswählen
taken-by-you = bereits bei Ihnen
first-year = Erstes Jahr
renewal-costs = Verlängerung { $amount } pro Jahr
names-at-a-time = bis zu { $n } auf einmal
names-free = { $n } verfügbar
names-taken = { $n } nicht verfügbar

## Transfers

transfers-waiting = Ausstehende Transfers
transfers-hint = nächste Frist zuerst
transfers-none = Keine ausstehenden Transfers.
from = Von
to = Zu
answer-until = Antwort bis
transfer-in = Domain zu uns transferieren
transfer-code-hint = Der Inhaber erhält ihn vom bisherigen Registrar.
transfer-title = Transfer von { $name } beantragen
transfer-button = Transfer beantragen

## Bulk actions

many-open = Sammelaktionen
many-title = Sammelaktionen
many-hint = Trennen Sie sie durch Leerzeichen, Kommas oder Zeilenumbrüche, oder fügen Sie eine Tabelle mit der Spalte „name“ ein.
names-unreadable = Die Tabelle ist nicht lesbar: { $why }.
many-what = Aktion
many-renew = Verlängern
many-hold = Deaktivieren
many-release = Reaktivieren
many-lock = Sperren
many-unlock = Entsperren
many-approve = Transfers bestätigen
many-reject = Transfers ablehnen
many-delete = Löschen
many-renew-title = { $n ->
    [one] { $n } Domain verlängern
   *[other] { $n } Domains verlängern
}
many-hold-title = { $n ->
    [one] { $n } Domain deaktivieren
   *[other] { $n } Domains deaktivieren
}
many-release-title = { $n ->
    [one] { $n } Domain reaktivieren
   *[other] { $n } Domains reaktivieren
}
many-lock-title = { $n ->
    [one] { $n } Domain sperren
   *[other] { $n } Domains sperren
}
many-unlock-title = { $n ->
    [one] { $n } Domain entsperren
   *[other] { $n } Domains entsperren
}
many-approve-title = { $n ->
    [one] { $n } Transfer bestätigen
   *[other] { $n } Transfers bestätigen
}
many-reject-title = { $n ->
    [one] { $n } Transfer ablehnen
   *[other] { $n } Transfers ablehnen
}
many-delete-title = { $n ->
    [one] { $n } Domain löschen
   *[other] { $n } Domains löschen
}
batch-all = alle ausgewählten
batch-left-out = { $n ->
    [one] { $n } Domain wird übersprungen
   *[other] { $n } Domains werden übersprungen
}
batch-names = { $n ->
    [one] { $n } Domain
   *[other] { $n } Domains
}
batch-hint = Domains, die sich vor Ihrer Bestätigung ändern, werden übersprungen.
batch-changed = Übersprungen, weil sie sich nach Ihrer Prüfung geändert hat.
batch-done = { $n } von { $all } Domains erledigt.
batch-waits = { $n } von { $all } Domains zur Freigabe gesendet.
batch-missing = Diese Domain ist nicht registriert.
batch-price-depends = Ihr Preis hängt von den anderen Domains ab. Reichen Sie sie erneut ein, sobald diese genehmigt sind.
batch-proved = Code bestätigt. Sie können fortfahren.
batch-go-on = Weiter
batch-go-on-hint = Verarbeitet die restlichen Domains. Nichts wird doppelt ausgeführt.
batch-empty = Geben Sie mindestens eine Domain ein.
batch-too-many = Sie haben { $n } Domains eingegeben. Möglich sind { $most } auf einmal.
why = Grund
what-changes = Änderungen
not-done = nicht ausgeführt
not-known-yet = Ergebnis unbekannt

## Contacts

handle = Kontakt-ID
public-part = Öffentliche Daten
personal-data = Personenbezogene Daten
look-reason-hint = Zum Beispiel „Beschwerde 4711“. Wird mit Ihrem Namen im Audit-Log gespeichert. Nur Mitarbeitende der Registry können ihn lesen.
look-button = Daten anzeigen
look-noted = Ihr Zugriff und der Grund wurden im Audit-Log gespeichert.
contacts-filter = Kontakte filtern
contacts-filter-hint = Geben Sie den Anfang einer Kontakt-ID ein.
contacts-none = Keine Kontakte gefunden.
new-contact = Neuer Kontakt
contact-hint = Name und Anschrift werden verschlüsselt gespeichert. Was öffentlich ist, bestimmt die Richtlinie der TLD.
contact-create-title = Kontakt { $name } anlegen
contact-create-button = Anlegen
contact-update-title = Kontakt { $name } bearbeiten
contact-delete-hint = Ein Kontakt kann nur gelöscht werden, wenn keine Domain ihn verwendet.
full-name = Name
organisation = Organisation
street = Straße
city = Ort
state-or-province = Bundesland oder Region
postal-code = Postleitzahl
country = Land
email = E-Mail
phone = Telefon
address = Anschrift
used-by = Verwendet von
used-nowhere = Von keiner Domain verwendet.

## Hosts

addresses = IP-Adressen
addresses-hint = Eine pro Zeile. Nur für Hosts unter einer Domain dieser Registry (Glue-Records).
no-addresses = keine
hosts-filter = Hosts filtern
hosts-filter-hint = Geben Sie den Anfang eines Hostnamens ein.
hosts-none = Keine Hosts gefunden.
new-host = Neuer Host
host-create-title = Host { $name } anlegen
