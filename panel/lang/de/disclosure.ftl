## The public form

ask-title = Inhaberdaten anfragen
ask-lede = Die meisten Inhaberdaten sind nicht öffentlich. Bei berechtigtem Interesse können Sie sie hier kostenlos anfragen.
ask-nowhere = Diese Daten liegen bei den Registraren. Ermitteln Sie den Registrar der Domain per WHOIS oder RDAP und wenden Sie sich an ihn.
ask-ground = Rechtsgrundlage
ask-why = Wofür benötigen Sie diese Daten?
ask-why-hint = Beschreiben Sie das betroffene Recht und wie Sie die Daten verwenden. Senden Sie keine Dokumente.
ask-name = Ihr Name
ask-name-hint = Der Inhaber kann sehen, wer seine Daten erhalten hat und warum.
ask-email-hint = An diese Adresse senden wir einen Bestätigungslink und unsere Antwort.
ask-field = { $field } des Inhabers
ask-urgent = Es besteht Lebensgefahr oder ein laufender Angriff
ask-button = Antrag senden
ask-hint = Wir antworten innerhalb von 72 Stunden nach Ihrer Bestätigung.
ask-not-here = Geben Sie eine Domain unter einer TLD dieser Registry ein.
ask-name-wrong = Geben Sie Ihren Namen in einer Zeile ein, höchstens 200 Zeichen.
ask-email-wrong = Geben Sie eine gültige E-Mail-Adresse ein.
ask-why-wrong = Begründen Sie Ihre Anfrage in höchstens 4.000 Zeichen.
ask-fields-none = Wählen Sie die benötigten Daten aus.
ask-free = Diese Domain ist nicht registriert, daher gibt es keine Daten.
ask-registrar = Wir haben die Daten dieses Inhabers nicht. Wenden Sie sich an den Registrar der Domain.
ask-sent-title = Bestätigen Sie Ihren Antrag
ask-sent = Ein Link ist unterwegs an { $address }. Öffnen Sie ihn innerhalb von 24 Stunden, sonst verfällt der Antrag.
ask-code = Ihr Zugangscode
ask-code-text = Speichern Sie diesen Code jetzt. Er wird nicht noch einmal angezeigt, und Sie brauchen ihn, um die Daten einzusehen.
domain-name = Domainname
data-name = Name
data-address = Postanschrift
data-email = E-Mail-Adresse
data-phone = Telefonnummer
ground-crime = Straftat
ground-rights = Rechtsverletzung
ground-dispute = Domainstreit
ground-security = Angriff auf Netze oder Systeme
who-authority = Behörde
who-csirt = CSIRT
who-dispute = Streitbeilegungsstelle
who-anyone = Alle anderen

## A request, as the requester sees it

request-title = Ihr Antrag
request-unconfirmed = Bestätigen Sie, dass dieser Antrag von Ihnen stammt. Danach bearbeiten wir ihn.
request-open = Ihr Antrag ist eingegangen. Wir antworten bis { $time }.
request-granted-text = Ihrem Antrag wurde stattgegeben. Geben Sie den Zugangscode ein, den Sie bei der Antragstellung erhalten haben.
request-refused-text = Ihr Antrag wurde abgelehnt.
request-public-text = Die angefragten Daten sind öffentlich. Fragen Sie die Domain per WHOIS oder RDAP ab.
request-not-held-text = Wir haben diese Daten nicht. Die Domain ist nicht registriert, oder nur ihr Registrar hat die Daten.
request-unconfirmed-state = unbestätigt
request-open-state = offen
request-proposed-state = wartet auf Freigabe
request-granted-state = stattgegeben
request-refused-state = abgelehnt
request-public-state = bereits öffentlich
request-not-held-state = Daten nicht vorhanden
request-fields = Angefragte Daten
request-given = Offengelegte Daten
request-confirm = Antrag bestätigen
request-confirm-hint = Stammt der Antrag nicht von Ihnen, können Sie diese Seite schließen.
request-data = Inhaberdaten
request-data-hint = Stand zum Zeitpunkt unserer Entscheidung. Nur für den angegebenen Zweck verwenden.
request-code = Zugangscode
request-code-hint = Die Daten sind bis { $time } abrufbar. Nach fünf falschen Codes werden sie gesperrt.
request-read = Daten anzeigen
copy-code-wrong = Falscher Code. Verbleibende Versuche: { $n }.
copy-closed = Zu viele falsche Codes. Stellen Sie einen neuen Antrag, wenn Sie die Daten noch brauchen.
copy-gone = Die Daten sind nicht mehr abrufbar. Sie stehen sieben Tage lang bereit.

## The disclosure queue

desk-lede = Offene Anträge: { $n }. Ein Fristablauf führt nie zu Stattgabe oder Ablehnung.
desk-waiting = Offene Anträge
desk-waiting-none = Keine offenen Anträge.
desk-answered = Kürzlich entschieden
desk-answered-none = Noch keine entschiedenen Anträge.
desk-time = Frist
desk-left = noch { $n } Std.
desk-late = { $n } Std. überfällig
desk-who = Antragsteller
desk-allowed = Offenlegbare Daten
desk-decides = Prüfer
desk-people = { $n ->
    [0] keine: automatisch entschieden
    [one] { $n } Person
   *[other] { $n } Personen
}
desk-holder = Der Inhaber
tell-before = kann vorher widersprechen
tell-after = wird danach informiert
tell-later = wird danach informiert, bei Geheimhaltung verzögert
urgent = dringend
urgent-text = Es besteht Lebensgefahr oder ein laufender Angriff.
quiet-text = Der Antragsteller bittet, den Inhaber nicht zu informieren.
desk-received = Eingegangen
desk-heard = Widerspruch möglich bis
desk-proposed = Vorgeschlagen
desk-refuse = Antrag ablehnen
desk-approve = Entscheidung freigeben
desk-answered-on = Entschieden
desk-by-rule = automatisch nach Richtlinie
desk-holder-knows = E-Mail an den Inhaber fällig
desk-read = Vom Antragsteller eingesehen
desk-petition = Begründung des Antragstellers
desk-objection = Stellungnahme des Inhabers
desk-data = Offenzulegende Daten
desk-data-hint = Nur Felder, die angefragt wurden und die die Richtlinie erlaubt.
desk-propose-hint = Wählen Sie die offenzulegenden Daten. Ohne Auswahl wird der Antrag abgelehnt.
desk-requester-name = Name des Antragstellers
desk-requester-reason = Begründung des Antragstellers
desk-reason-hint = Wird dem Antragsteller mitgeteilt.
desk-reason-missing = Geben Sie einen Grund mit höchstens 4.000 Zeichen ein. Er wird dem Antragsteller mitgeteilt.
desk-refuse-title = Antrag zu { $name } ablehnen
desk-give-title = Daten zu { $name } offenlegen: { $fields }
desk-confirm = Entscheidung bestätigen

## Requester accounts

requesters = Antragstellerkonten
requesters-lede = Anträge dieser Konten brauchen keine Bestätigung per E-Mail.
requesters-none = Noch keine Konten für Behörden, CSIRTs oder Streitbeilegungsstellen.
requester-new = Neues Konto
requester-open = Konto anlegen
requester-replace = Token ersetzen
requester-close = Konto schließen
requester-closed = geschlossen
requester-name = Konto
requester-name-hint = Kleinbuchstaben, Ziffern und Bindestriche. Dieser Name wird nicht vertraulich gespeichert. Geben Sie keine personenbezogenen Daten ein. Wählen Sie einen neutralen Namen, wenn Anfragen geheim sein können.
requester-organisation-hint = Dieser Name wird nicht vertraulich gespeichert. Geben Sie keine personenbezogenen Daten ein. Wählen Sie einen neutralen Namen, wenn Anfragen geheim sein können.
requester-person = Ansprechperson
requester-secret = Token
requester-secret-hint = Kopieren Sie es jetzt, es wird nicht noch einmal angezeigt. Senden Sie es als „Authorization: Bearer ACCOUNT.TOKEN“.
requester-secret-wrong = Ein Token hat 32 Hexadezimalziffern. Verwenden Sie das neue unten.
requester-reason-hint = Prüfen Sie den Antragsteller per Rückruf an eine öffentlich gelistete Nummer und notieren Sie diese hier. Nur Mitarbeitende der Registry können ihn lesen.

## The published policy

policy-title = Richtlinie zu Inhaberdaten für .{ $zone }
policy-was = Gültig von { $from } bis { $until }
policy-json = Als JSON anzeigen
policy-from = Gültig ab
policy-until = Bis
policy-versions = Alle Versionen
policy-publish-none = Öffentlich sind Land und Region des Inhabers sowie Daten, die der Registrar freigibt.
policy-publish = Bei juristischen Personen ist öffentlich: { $fields }. Bei natürlichen Personen nur, was der Registrar freigibt.
policy-verification = Verifizierung von Inhabern
policy-verify-none = Die Registry verifiziert keine Inhaber. Das übernehmen die Registrare.
policy-level = Risiko
policy-want = Zu verifizierende Daten
policy-meanwhile = Die Domain bis dahin
meanwhile-in = ist erreichbar
meanwhile-out = ist registriert, aber nicht erreichbar
meanwhile-none = kann nicht registriert werden
policy-asked-on = Erforderlich
asked-on-create = bei der Registrierung
asked-on-registrant = bei einem Inhaberwechsel
asked-on-transfer = nach einem Transfer
asked-on-renew = bei Verlängerung, wenn die letzte Verifizierung veraltet ist
asked-on-change = wenn sich verifizierte Daten ändern
policy-days = Antwortfrist bis zur Deaktivierung
policy-hold-days = Frist von der Deaktivierung bis zur Löschung
policy-failed-days = Frist zur Korrektur falscher Daten
policy-facts = Risikofaktoren
fact-abroad = eine Anschrift im Ausland
fact-phone-elsewhere = eine Telefonnummer aus einem anderen Land als die Anschrift
fact-mail-throwaway = eine Wegwerf-E-Mail-Adresse
fact-implausible = unplausible Daten
fact-label = bestimmte Wörter in der Domain
fact-registrar = bestimmte Registrare
fact-names = sehr viele Domains
fact-lapsed = eine mangels Verifizierung gelöschte Domain
policy-phone = Für jeden Inhaber erforderlich.
policy-disclosure = Offenlegung nicht öffentlicher Daten
policy-disclosure-none = Die Registry legt keine Daten offen. Wenden Sie sich an den Registrar der Domain.
policy-clock = Wir antworten innerhalb von 72 Stunden, bei Lebensgefahr oder laufendem Angriff innerhalb von 24 Stunden. Anträge, die diese Richtlinie nicht abdeckt, werden abgelehnt.
policy-year = Anträge { $year }
policy-requests = Anträge
policy-median = Antwortzeit in Stunden (Median)
policy-late = Verspätete Antworten
policy-cases = Verifizierung { $year }
policy-median-days = Tage bis zur Antwort der Inhaber (Median)
policy-count-reason = Fälle mit dem Grund „{ $word }“
policy-count-level = Fälle mit der Risikostufe „{ $word }“
policy-count-end-verified = Als verifiziert geschlossene Fälle
policy-count-end-withdrawn = Zurückgezogene Fälle
policy-count-end-lapsed = Durch Löschung geschlossene Fälle
policy-count-end-empty = Fälle ohne verbleibende Domains
policy-count-names-out = Deaktivierte Domains
policy-count-names-deleted = Gelöschte Domains
policy-count-names-restored = Wiederhergestellte Domains
policy-count-mails = Vorgemerkte Verifizierungs-E-Mails
fewer-than-5 = weniger als 5

## What a registrant sees

log-page = Ihre Daten
log-lede = Nicht öffentliche Daten legen wir nur mit Rechtsgrundlage offen. Vertrauliche Offenlegungen erscheinen hier später.
log-title = Wer Ihre Daten erhalten hat
log-none = Es gibt keine Offenlegungen anzuzeigen.
objection-title = Jemand hat Ihre Daten angefragt
objection-asked = Antragsteller: { $who }. Name: { $name }. Rechtsgrundlage: { $ground }. Angefragte Daten: { $fields }.
objection-text = Was sollten wir vor der Entscheidung wissen?
objection-hint = Optional. Der Antragsteller sieht Ihre Antwort nicht.
objection-button = Antwort senden
objection-thanks = Vielen Dank. Wir berücksichtigen Ihre Antwort bei der Entscheidung.
objection-late = Über diesen Antrag wurde bereits entschieden.
desk-awaits-registrant = Der Inhaber kann bis { $date } widersprechen.
desk-awaits-colleague = Eine zweite Person muss Ihre Entscheidung freigeben.
desk-registrant-changed = Der Inhaber oder seine Daten haben sich nach Eingang des Antrags geändert. Prüfen Sie, ob der Antrag auch für die aktuellen Daten gilt.
desk-decide = Entscheiden
desk-decide-again = Andere Entscheidung vorschlagen

## Requests by letter

did-disclosure-enter = Offenlegungsantrag aus einem Brief erfasst
letter-enter = Brief erfassen
letter-lede = Für einen Antrag, der per Brief oder E-Mail kam. Der Antragsteller erhält keine E-Mail von der Registry: Sie schreiben die Antwort selbst.
letter-arrived = Eingangstag
letter-arrived-hint = Die Frist läuft ab Beginn dieses Tages (UTC).
letter-kind-hint = Prüfen Sie eine Organisation durch einen Anruf unter einer öffentlich bekannten Nummer.
letter-ground-rights = Verletzung von Rechten des Antragstellers
letter-name = Name des Antragstellers
letter-name-hint = Der Inhaber kann sehen, wer seine Daten erhalten hat.
letter-name-wrong = Geben Sie den Namen in einer Zeile mit höchstens 200 Zeichen ein.
letter-email-hint = Optional. An diese Adresse wird nichts gesendet.
letter-why-hint = Wofür die Daten benötigt werden, das Aktenzeichen des Briefs und wohin die Antwort geht.
letter-why-wrong = Geben Sie in höchstens 4.000 Zeichen an, wofür die Daten benötigt werden.
letter-quiet = Der Antragsteller bittet darum, den Inhaber noch nicht zu benachrichtigen
letter-fields-none = Wählen Sie die Daten aus, um die der Brief bittet.
letter-no-legal-basis = Die Richtlinie dieser TLD hat noch keine Rechtsgrundlagen für die Offenlegung. Ergänzen Sie sie in den erweiterten Einstellungen der Richtlinie und erfassen Sie dann den Brief. Wenn nur die Registrare die Daten haben, verweisen Sie den Antragsteller an den Registrar der Domain.
letter-edit-policy = Richtlinie bearbeiten
letter-title = Antrag zu { $name } erfassen
letter-button = Antrag erfassen
letter-will-be-refused = Die Richtlinie der TLD gibt diesem Antragsteller auf dieser Rechtsgrundlage keine dieser Daten. Der Antrag wird daher sofort abgelehnt.
letter-will-be-public = Diese Daten sind öffentlich. Der Antrag wird daher sofort geschlossen.
letter-will-be-not-held = Die Registry hat zu diesem Namen keinen Inhaber. Der Antrag wird daher sofort geschlossen.
letter-by = per Brief
letter-answer-title = Sie senden die Antwort
letter-answer = Dieser Antrag kam per Brief. Die Registry hat den Antragsteller daher nicht benachrichtigt.
letter-answer-granted = Dieser Antrag kam per Brief. Die Registry hat den Antragsteller daher nicht benachrichtigt. Sie können die Daten für Ihre Antwort bis { $time } anzeigen.
