# The texts of `en.ftl` in German. Remarks about them are there.

## Everywhere

thousands-separator = .
decimal-separator = ,
countries = DE AT LI
link = Öffnen Sie diese Seite, um fortzufahren. Wir fragen nie nach Ihrem Passwort:
registrar = Der Name wurde über { $registrar } registriert. Auch dort hilft man Ihnen.
end = Diese Nachricht wurde automatisch erstellt. Bitte antworten Sie nicht darauf.
date = { $day }. { $month } { $year }
and = { $first } und { $last }
month-1 = Januar
month-2 = Februar
month-3 = März
month-4 = April
month-5 = Mai
month-6 = Juni
month-7 = Juli
month-8 = August
month-9 = September
month-10 = Oktober
month-11 = November
month-12 = Dezember
claim-name = Ihr Name
claim-address = Ihre Postanschrift
claim-email = Ihre E-Mail-Adresse
claim-phone = Ihre Telefonnummer

## To holders

ask =
    .subject = { $name }: Bitte bestätigen Sie Ihre Daten bis zum { $date }
    .text =
        Sie sind Inhaber der Domain { $name }{ $others ->
            [0] .
            [one] { " " }und einer weiteren Domain.
           *[other] { " " }und { $others } weiterer Domains.
        }

        Eine Registrierungsstelle muss wissen, dass sie die Inhaber ihrer Domains erreicht und dass deren Daten stimmen. Bitte helfen Sie uns, das zu prüfen: { $claims }. Sie haben Zeit bis zum { $date }. Danach funktioniert die Domain nicht mehr, bis das erledigt ist.
reminder =
    .subject = { $name } funktioniert ab dem { $date } nicht mehr
    .text =
        Wir haben Sie gebeten, Ihre Daten als Inhaber der Domain { $name }{ $others ->
            [0] { " " }zu bestätigen.
            [one] { " " }und einer weiteren Domain zu bestätigen.
           *[other] { " " }und { $others } weiterer Domains zu bestätigen.
        } Noch offen ist: { $claims }.

        Am { $date } hört die Domain auf zu funktionieren: keine Webseiten, keine E-Mail. Sie verhindern das in einer Minute.
held =
    .subject = { $name } funktioniert nicht mehr
    .text =
        Wir haben Sie gebeten, Ihre Daten als Inhaber der Domain { $name }{ $others ->
            [0] { " " }zu bestätigen.
            [one] { " " }und einer weiteren Domain zu bestätigen.
           *[other] { " " }und { $others } weiterer Domains zu bestätigen.
        } Noch offen ist: { $claims }. Darum funktioniert die Domain zurzeit nicht: keine Webseiten, keine E-Mail.

        Sie funktioniert wieder, sobald das erledigt ist. Am { $date } wird sie gelöscht.
last-reminder =
    .subject = { $name } wird am { $date } gelöscht
    .text =
        { $name } funktioniert nicht, weil Sie Ihre Daten als Inhaber nicht bestätigt haben. Noch offen ist: { $claims }.

        Am { $date } wird die Domain gelöscht. Sie funktioniert wieder, sobald Ihre Daten bestätigt sind.
new-address =
    .subject = { $name }: Ist das Ihre neue E-Mail-Adresse?
    .text =
        Jemand möchte, dass wir diese E-Mail-Adresse für den Inhaber der Domain { $name } verwenden. Wenn Sie das sind, bestätigen Sie sie bitte bis zum { $date }. Wenn nicht, müssen Sie nichts tun.
old-address =
    .subject = { $name }: Ihre E-Mail-Adresse soll geändert werden
    .text =
        Ihr Registrar hat uns mitgeteilt, dass der Inhaber der Domain { $name } eine neue E-Mail-Adresse hat. Wenn das stimmt, müssen Sie nichts tun.

        Wenn Sie davon nichts wissen, versucht vielleicht jemand, Ihnen Ihre Domain wegzunehmen. Sie können die Änderung anhalten.
old-address-gone =
    .subject = { $name }: Ihre E-Mail-Adresse wurde geändert
    .text =
        Ihr Registrar hat uns mitgeteilt, dass der Inhaber der Domain { $name } eine neue E-Mail-Adresse hat, und hat sie geprüft. Ab jetzt schreiben wir an die neue. Wenn das stimmt, müssen Sie nichts tun.

        Wenn Sie davon nichts wissen, fragen Sie sofort Ihren Registrar.
objection =
    .subject = { $name }: Jemand fragt nach Ihren Daten
    .text =
        Jemand möchte wissen, wer der Inhaber der Domain { $name } ist, und hat uns gesagt, warum. Bevor wir entscheiden, können Sie sich dazu äußern, bis zum { $date }.
registrant-message =
    .subject = Nachricht zu { $name }
    .text =
        Jemand hat Ihnen als Inhaber von { $name } über unser Kontaktformular geschrieben. Ihre E-Mail-Adresse
        erfährt diese Person nur, wenn Sie ihr antworten.

        Wir haben weder den Absender noch die Nachricht geprüft. Sie stammt nicht von der Registry oder Ihrem
        Registrar. Leisten Sie deswegen keine Zahlungen und geben Sie keine Passwörter oder Auth-Codes weiter.

disclosed =
    .subject = { $name }: Jemand hat Ihre Daten bekommen
    .text =
        Wir haben jemandem Daten des Inhabers der Domain { $name } gegeben, weil ein berechtigtes Interesse daran bestand. Sie können lesen, wer es war, was übermittelt wurde und warum.
registrant-link =
    .subject = { $name }: Ihr Link zu Ihren Registrierungsdaten
    .text =
        Jemand hat einen Link zu den Daten angefordert, die die Registry über den Inhaber von { $name } gespeichert hat. Der Link gilt eine Stunde. Leiten Sie ihn nicht weiter. Wenn Sie ihn nicht angefordert haben, können Sie diese Nachricht ignorieren.
domain-expired-in-zone =
    .subject = { $name } ist abgelaufen: Verlängern Sie die Domain vor dem { $date }
    .text =
        Ihre Domain { $name } ist abgelaufen. Um sie zu behalten, lassen Sie sie vor dem { $date }, { $time } UTC verlängern. Danach funktionieren Website und E-Mail nicht mehr, und Sie können die Domain verlieren.
domain-expired-locked =
    .subject = { $name } ist abgelaufen: Verlängern Sie die Domain jetzt
    .text =
        Ihre Domain { $name } ist abgelaufen. Website und E-Mail funktionieren nicht mehr. Die Registry hat sie gegen Löschung gesperrt. Wenige Tage nach dem Ende dieser Sperre kann sie aber gelöscht werden. Um sie zu behalten, lassen Sie sie jetzt verlängern.
domain-expired =
    .subject = { $name } ist abgelaufen: Verlängern Sie die Domain vor dem { $date }
    .text =
        Ihre Domain { $name } ist abgelaufen. Website und E-Mail funktionieren nicht mehr. Um sie zu behalten, lassen Sie sie vor dem { $date }, { $time } UTC verlängern. Sonst wird sie gelöscht.
domain-deleted =
    .subject = { $name } wurde gelöscht: Stellen Sie die Domain vor dem { $date } wieder her
    .text =
        Ihre Domain { $name } wurde gelöscht. Website und E-Mail funktionieren nicht mehr. Um sie zu behalten, lassen Sie sie vor dem { $date }, { $time } UTC wiederherstellen. Sonst verlieren Sie sie, und jemand anderes kann sie registrieren. Wenn Sie sie nicht mehr brauchen, müssen Sie nichts tun.
help-registrar =
    .text = Wenden Sie sich dazu an Ihren Registrar, { $registrar }.
help-registry =
    .text = Ihr Registrar, { $registrar }, kann das zurzeit nicht tun. Wenden Sie sich an die Registry.
help-after-transfer =
    .text = Ein Transfer von Ihrem Registrar, { $registrar }, zu einem anderen läuft noch. Lassen Sie die Domain danach von dem Registrar verlängern, der sie dann verwaltet, sofern der Transfer sie nicht verlängert hat.
help-soon =
    .text = Warten Sie nicht bis zum letzten Tag: Ihr Registrar kann die Domain früher löschen.
help-any =
    .text = Jeder andere Registrar kann sie mit ihrem Transfercode für Sie wiederherstellen.
help-any-with-new-code =
    .text = Jeder andere Registrar kann sie mit ihrem Transfercode für Sie wiederherstellen. Einen neuen Code erhalten Sie auf der Seite der Registry für Inhaber.

## To people who ask for data

confirm =
    .subject = { $name }: Bitte bestätigen Sie Ihre Anfrage
    .text =
        Sie haben uns um Daten des Inhabers der Domain { $name } gebeten. Bitte bestätigen Sie bis zum { $date }, dass diese Adresse Ihnen gehört. Sonst geschieht nichts.

        Wenn Sie um nichts gebeten haben, müssen Sie nichts tun.
answer =
    .subject = { $name }: Ihre Anfrage ist beantwortet
    .text =
        Ihre Anfrage nach Daten des Inhabers der Domain { $name } ist beantwortet. Um die Antwort zu lesen, brauchen Sie den Code, den Sie bei der Anfrage bekommen haben.

## To registrars

details = Einzelheiten stehen in Ihren Nachrichten im Control Panel oder über EPP.
unverified =
    .subject = Inhaber Ihrer Domains sind nicht verifiziert
    .text = Domains Ihrer Kunden sind nicht mehr in der Zone oder werden bald entfernt. { details }
transfer =
    .subject = Ein Transfer wartet auf Ihre Antwort
    .text = Ein anderer Registrar möchte eine oder mehrere Ihrer Domains übernehmen. { details }
freeze =
    .subject = Ihr Registrar-Konto ist eingefroren
    .text = Ihr Konto bei der Registry ist eingefroren, weil jemand Ihre Zugangsdaten haben könnte. Sie können sich nicht anmelden und nichts ändern, und keine Domain kann wegtransferiert werden. Ihre Domains bleiben erreichbar. Wenden Sie sich an die Registry: Sie kann Änderungen rückgängig machen und das Einfrieren aufheben.
freeze-expiries =
    .text = Diese Domains laufen innerhalb von 30 Tagen ab und werden nicht automatisch verlängert (höchstens 1.000 sind aufgeführt). Bitten Sie die Registry, diejenigen zu verlängern, die Sie behalten möchten: { $names }.
freeze-lifted =
    .subject = Ihr Registrar-Konto ist nicht mehr eingefroren
    .text = Sie können sich wieder anmelden und Ihre Domains verwalten. Falls die Registry Ihre Zugangsdaten ersetzt hat, erhalten Sie von ihr das neue EPP-Passwort und brauchen neue API-Tokens.
domain-changed =
    .subject = { $name } wurde geändert
    .text =
        Bei { $name } hat sich geändert: { $changes }. { $others ->
            [0] {""}
            [one] Eine weitere Ihrer Domains wurde ebenfalls geändert.
           *[other] { $others } weitere Ihrer Domains wurden ebenfalls geändert.
        }
domain-changed-bulk =
    .text = Diese Änderung kann weitere Domains betreffen. Prüfen Sie auch Ihre anderen Domains: Zu dieser Änderung erhalten Sie keine weitere E-Mail.
domain-changed-registrant =
    .text = Falls Sie das nicht erwartet haben, hat womöglich jemand Ihre Domain samt Website und E-Mail übernommen. Wenden Sie sich sofort an Ihren Registrar. Kann er nicht helfen, wenden Sie sich an die Registry, die die Änderung rückgängig machen kann.
domain-changed-lock =
    .text = Sie erhalten diese E-Mail als Lock-Kontakt der Domain. Falls Sie das nicht erwartet haben, wenden Sie sich sofort an die Registry.
domain-changed-registrar =
    .text = Sie erhalten diese E-Mail als Registrar der Domain. Prüfen Sie ihre Lock-Kontakte im Control Panel. Falls Sie das nicht erwartet haben, wurde vielleicht das Konto eines Ihrer Benutzer gestohlen: Wenden Sie sich an die Registry, die den Lock beenden kann.
change-name-servers = die Nameserver
change-glue = die Adressen eines Nameservers
change-ds = die DNSSEC-Schlüssel (DS-Einträge)
change-registrant = der Inhaber oder seine Daten
change-registrar = der Registrar
change-publication = ob die Domain im DNS steht
change-lock-began = die Domain hat jetzt einen Registry-Lock
change-lock-ended = der Registry-Lock, den die Registry beendet hat
change-lock-contacts = die Lock-Kontakte, die die Registry ersetzt hat
credential-changed =
    .subject = Die Zugangsdaten Ihres Registrar-Kontos wurden geändert
    .text =
        In Ihrem Konto bei der Registry hat sich geändert: { $kind ->
            [password] das EPP-Passwort
            [certificate] die Client-Zertifikate
            [network] die erlaubten IP-Adressen
            [token] die API-Tokens
            [user] ein Benutzer oder seine Anmeldung
           *[webhook] ein Webhook
        }. { $by ->
            [staff] Die Änderung stammt von der Registry.
           *[registrar] Die Änderung erfolgte mit Ihren Zugangsdaten.
        }

        Das Audit-Log im Control Panel nennt den Urheber. Falls Sie das nicht erwartet haben, frieren Sie dort Ihr Konto ein und wenden Sie sich sofort an die Registry.
case-receipt =
    .subject = Wir haben Ihre Meldung zu { $name } erhalten
    .text = Vielen Dank für Ihre Meldung zu { $name }. Sie ist Fall { $case }. Wir prüfen sie und handeln, wenn die Belege dafür ausreichen. Nennen Sie bei Rückfragen bitte diese Nummer.
report-update =
    .subject = Neues zu Ihrer Meldung zu { $name }
    .text = Sie haben uns { $name } gemeldet (Fall { $case }). { $event }
registrant-case-update =
    .subject = Fall { $case } zu Ihrer Domain { $name }
    .text =
        Die Registry führt einen Fall zu Ihrer Domain { $name }{ $others ->
            [0] {""}
           *[other] {" "}und { $others } weiteren
        }. { $event } Nennen Sie bei Fragen oder Einwänden bitte Fall { $case }.
case-event-refer = Wir haben den Registrar um Prüfung gebeten.
case-event-hold = Wir haben die Domain ausgesetzt. Website und E-Mail funktionieren nicht mehr.
case-event-lock = Wir haben die Domain gegen Änderung, Transfer und Löschung gesperrt.
case-event-redirect = Wir haben die Nameserver der Domain ersetzt.
case-event-transfer = Wir haben die Domain übertragen.
case-event-delete = Wir haben die Domain gelöscht.
case-event-lifted = Wir haben eine Maßnahme aufgehoben.
case-event-resolved = Wir haben den Fall als erledigt geschlossen. Sperren aus diesem Fall sind aufgehoben.
case-event-unfounded = Wir haben den Fall als unbegründet geschlossen. Sperren aus diesem Fall sind aufgehoben.
case-event-duplicate = Wir haben den Fall geschlossen, weil ein anderer dieselbe Sache betrifft.
case-referred =
    .subject = Fall { $case }: Bitte kümmern Sie sich um { $name }
    .text =
        Die Registry leitet { $name }{ $others ->
            [0] {""}
           *[other] {" "}und { $others } weitere
        } an Sie weiter. Prüfen Sie die Belege zu Fall { $case } im Control Panel, handeln Sie und antworten Sie dort bis { $date }, { $time } UTC.
case-measure =
    .subject = Fall { $case }: Maßnahme der Registry für { $name }
    .text =
        Die Registry hat für { $name }{ $others ->
            [0] {""}
           *[other] {" "}und { $others } weitere
        } eine Maßnahme ergriffen: { $measure ->
            [hold] Entfernung aus dem DNS
            [lock] Sperre
            [redirect] andere Nameserver
            [transfer] Transfer
           *[delete] Löschung
        }. Einzelheiten stehen in Fall { $case } im Control Panel. Dort können Sie auch antworten.
lock-request =
    .subject = Bestätigen Sie einen Antrag zum Registry Lock von { $name }
    .text =
        Sie sind als Lock-Kontakt von { $name } benannt. Bei der Registry wurde beantragt, { $change ->
            [lock] die Domain zu sperren
            [unlock] die Domain für { $minutes } Minuten zu entsperren
            [contacts] die Lock-Kontakte zu ersetzen
           *[remove] den Registry Lock aufzuheben
        }. Bestätigen Sie das bis { $date }, { $time } UTC nur, wenn Sie es erwarten. Lehnen Sie es andernfalls ab und informieren Sie Ihren Registrar.
case-due =
    .subject = Fall { $case } ({ $category }) ist bald fällig
    .text = In Fall { $case } muss bis { $date }, { $time } UTC gehandelt werden. Siehe `namingo-admin case show { $case }`.
case-late =
    .subject = Fall { $case } ({ $category }) ist überfällig
    .text = In Fall { $case } musste bis { $date }, { $time } UTC gehandelt werden. Siehe `namingo-admin case show { $case }`.
case-unanswered =
    .subject = Fall { $case }: Ein Registrar hat nicht rechtzeitig geantwortet
    .text = Der Fall liegt wieder bei der Registry. Siehe `namingo-admin case show { $case }`.
mass-change =
    .subject = Ungewöhnlich viele Ihrer Domains wurden geändert
    .text =
        Innerhalb einer Stunde wurden ungewöhnlich viele Ihrer Domains geändert oder zum Transfer angefordert. Falls das nicht beabsichtigt war, wurde vielleicht ein Passwort oder API-Token gestohlen: Frieren Sie Ihr Konto im Control Panel ein und wenden Sie sich an die Registry, die die Änderungen rückgängig machen kann.

        Sie stehen in Ihrem Audit-Log:
balance =
    .subject = Ihr Guthaben ist niedrig
    .text = Ihr Guthaben ist fast oder ganz aufgebraucht. Ohne Zahlung können Registrierungen abgelehnt werden. { details }
invoice-payable =
    .subject = Rechnung { $number } von { $seller }
    .text = Im Anhang finden Sie Ihre Rechnung über { $total }, als PDF und als elektronische Rechnung (UBL). Bitte zahlen Sie { $payable } bis zum { $date } mit dem Verwendungszweck { $reference }.
invoice-reminder =
    .subject = Zahlungserinnerung: Rechnung { $number } von { $seller }
    .text = Die Rechnung { $number } war am { $date } fällig, und { $payable } sind noch offen. Bitte zahlen Sie mit dem Verwendungszweck { $reference }. Die Rechnung finden Sie im Anhang. Falls Sie gerade gezahlt haben, ist diese Erinnerung gegenstandslos.
invoice-paid =
    .subject = Rechnung { $number } von { $seller }
    .text = Im Anhang finden Sie Ihre Rechnung über { $total }, als PDF und als elektronische Rechnung (UBL). Sie ist bezahlt. Sie müssen nichts überweisen.
invoice-corrected =
    .subject = Berichtigte Rechnung { $number } von { $seller }
    .text = Das Dokument im Anhang ersetzt die Rechnung { $original }. Nur Ihr Name, Ihre Anschrift oder Ihre USt-IdNr. hat sich geändert. Der Betrag von { $total }, die Fälligkeit und der Verwendungszweck bleiben gleich. Bitte zahlen Sie nicht doppelt.
credit-note =
    .subject = Rechnungskorrektur { $number } von { $seller }
    .text = Im Anhang finden Sie Ihre Rechnungskorrektur über { $total }, als PDF und als elektronische Rechnung (UBL). Der Betrag wurde Ihrem Konto gutgeschrieben.
prices =
    .subject = Ihre Preise ändern sich
    .text = Die Registry ändert Preise, die Sie zahlen. { details }

## To users of the control panel

user-invitation =
    .subject = Einladung zum Control Panel der Registry
    .text = Sie sind zum Control Panel der Registry eingeladen. Ihr Benutzername ist { $user }. Öffnen Sie diesen Link innerhalb von 7 Tagen, um Ihr Passwort zu wählen und eine Authenticator-App einzurichten. Er gilt einmal.
user-password-reset =
    .subject = Passwort zurücksetzen
    .text = Jemand möchte das Passwort von { $user } zurücksetzen. Falls Sie das nicht waren, ignorieren Sie diese E-Mail. Andernfalls öffnen Sie diesen Link innerhalb einer Stunde. Er gilt einmal, und Ihr zweiter Faktor bleibt unverändert.
user-email-confirmation =
    .subject = Bestätigen Sie Ihre E-Mail-Adresse
    .text = Diese Adresse wurde für den Benutzer { $user } im Control Panel der Registry eingetragen. Wenn Sie das sind, bestätigen Sie sie innerhalb von 24 Stunden mit diesem Link. Andernfalls ignorieren Sie diese E-Mail.
user-email-change =
    .subject = Ihre E-Mail-Adresse wird geändert
    .text = Für { $user } wurde eine neue E-Mail-Adresse eingetragen. Nach der Bestätigung gehen Links zum Zurücksetzen des Passworts dorthin. Falls Sie das nicht erwartet haben, ändern Sie Ihr Passwort, was den Vorgang abbricht, und informieren Sie Ihren Administrator.
user-approval =
    .subject = Eine Anfrage wartet auf Ihre Freigabe
    .text = Eine Änderung wartet auf Freigabe, und Sie können sie als { $user } freigeben. Prüfen Sie sie hier:
user-request-rejected =
    .subject = Ihr Antrag wurde abgelehnt
    .text = Eine Änderung, die Sie als { $user } beantragt haben, wurde abgelehnt und nicht ausgeführt. Den Grund finden Sie hier:
user-inbox =
    .subject = Ihre offenen Aufgaben
    .text = Diese Aufgaben warten auf { $user }, die früheste Frist zuerst:
user-inbox-task =
    .text = - { $task }
user-inbox-end =
    .text = Sie können diese tägliche E-Mail auf Ihrer Kontoseite abschalten. Hier geht es zum Posteingang:
user-codes-refused =
    .subject = Jemand könnte Ihr Passwort kennen
    .text =
        Jemand mit dem Passwort oder einer Sitzung von { $user } hat 20 falsche Codes in Folge eingegeben. Codes Ihrer Authenticator-App werden abgelehnt, bis sich Ihr Passwort ändert.

        Setzen Sie das Passwort auf der Anmeldeseite zurück, oder melden Sie sich mit einem Passkey oder Wiederherstellungscode an und ändern Sie es. Wählen Sie ein Passwort, das Sie nie verwendet haben. Falls Sie das nicht waren, informieren Sie sofort Ihren Administrator.
user-recovery-code =
    .subject = Ein Wiederherstellungscode wurde verwendet
    .text = Ein Wiederherstellungscode von { $user } wurde zur Anmeldung oder zur Bestätigung einer Änderung verwendet. Falls Sie das nicht waren, informieren Sie sofort Ihren Administrator.
user-credentials-changed =
    .subject = Ihre Anmeldedaten wurden geändert
    .text = Das Passwort oder ein zweiter Faktor von { $user } wurde geändert. Falls Sie das nicht erwartet haben, informieren Sie sofort Ihren Administrator.

## To the registry's staff

request-due =
    .subject = { $name }: noch { $hours ->
            [0] weniger als eine Stunde
            [1] 1 Stunde
           *[other] { $hours } Stunden
        } für einen Offenlegungsantrag
    .text =
        Der Offenlegungsantrag { $request } zu { $name } ist noch offen. Die Antwort ist am { $date } um { $time } UTC fällig. Siehe `namingo-admin disclosure list`.
request-late =
    .subject = { $name }: Ein Offenlegungsantrag ist überfällig
    .text =
        Der Offenlegungsantrag { $request } zu { $name } ist noch offen. Die Antwort war am { $date } um { $time } UTC fällig. Siehe `namingo-admin disclosure list`.
alert-brake =
    .subject = { $zone }: Tageslimit für Deaktivierungen erreicht
    .text =
        Der Inhaber { $holder } wurde nicht rechtzeitig verifiziert, daher sollten heute { $names } seiner Domains in { $zone } deaktiviert werden. Das Tageslimit (verify_brake) verschiebt das auf morgen. Hat der Inhaber mehr Domains, als das Limit erlaubt, muss die Registry entscheiden. Siehe `namingo-admin verification show { $quoted }`.
alert-locked =
    .subject = { $zone }: Gesperrte Domains von { $holder } konnten nicht gelöscht werden
    .text =
        Der Inhaber { $holder } wurde nicht rechtzeitig verifiziert. { $names } seiner Domains in { $zone } sind zur Löschung fällig, haben aber den Status serverDeleteProhibited. Sie bleiben deaktiviert und werden gelöscht, sobald der Status entfernt wird.
letters-dropped =
    .subject = E-Mails an den Inhaber { $holder } wurden verworfen
    .text =
        Für den Inhaber { $holder } warten zu viele Nachrichten, daher werden neue verworfen. Möglicherweise versucht jemand, das Postfach zu überfluten. Siehe `namingo-admin verification show { $quoted }`.
mass-change-alert =
    .subject = Ungewöhnlich viele Domains von { $registrar } wurden geändert
    .text =
        Innerhalb einer Stunde gab es { $names } gleichartige Änderungen oder Transferanfragen für Domains des Registrars { $registrar }, und weitere können folgen. Fragen Sie nach, ob das beabsichtigt ist. Falls nicht, frieren Sie den Registrar ein und machen Sie die Änderungen rückgängig.

        Sie stehen im Audit-Log:
failures-begun =
    .subject = Prüfungen schlagen fehl: { $checks }
    .text = Diese Prüfungen der Registry schlagen fehl. Sie erhalten eine weitere E-Mail, wenn das vorbei ist.
failures-ended =
    .subject = Behoben: { $checks }
    .text = Diese Fehler sind vorbei oder wurden akzeptiert. Sie wurden wie folgt gemeldet.
failures-item =
    .text = - { $id }: { $message }
failures-remedy =
    .text = `namingo-admin doctor` zeigt, was zu tun ist, ebenso diese Seite:
service-silent =
    .subject = Der Verifizierungsdienst ist seit dem { $date } nicht erreichbar
    .text =
        Der Verifizierungsdienst antwortet seit dem { $date } nicht. E-Mails, die von ihm abhängen, warten so lange. `namingo-admin mail status` zeigt den letzten Fehler.
test =
    .subject = Test
    .text =
        Dies ist ein Test der Registry. Der E-Mail-Versand funktioniert.

## DNSSEC

dnssec-automated =
    .subject = { $name }: DNSSEC wird jetzt automatisch gepflegt
    .text =
        DNSSEC schützt { $name } vor gefälschten DNS-Antworten. Der DNS-Betreiber hat uns die Schlüssel übermittelt, und wir halten sie automatisch aktuell. Sie müssen nichts tun.
dnssec-changed =
    .subject = { $name }: DNSSEC-Schlüssel wurden geändert
    .text =
        Die DNSSEC-Schlüssel (DS-Einträge) von { $name } wurden vom Registrar oder von der Registry geändert. Wenn Sie das nicht erwartet haben, wenden Sie sich an Ihren Registrar.
dnssec-removed =
    .subject = { $name }: DNSSEC wurde ausgeschaltet
    .text =
        DNSSEC schützt { $name } nicht mehr vor gefälschten DNS-Antworten. Dienste, die darauf aufbauen, etwa DANE für E-Mail, können ausfallen. Wenn Sie das nicht erwartet haben, wenden Sie sich an Ihren Registrar.
dnssec-problem =
    .subject = { $name }: Bitte prüfen Sie DNSSEC
    .text =
        Wir können die DNSSEC-Schlüssel von { $name } nicht aktualisieren, oder sie passen nicht zu den Daten der Nameserver. Website und E-Mail können dadurch unerreichbar werden. Bitte leiten Sie diese Nachricht an den DNS-Betreiber weiter. Ihr Registrar kennt die Einzelheiten. Fehlercodes: { $codes }.
