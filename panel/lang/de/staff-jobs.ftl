move-domain = Zu anderem Registrar verschieben
move-domain-to = Neuer Registrar
move-domain-text = Der Wechsel ist kostenlos, verlängert nicht und braucht keinen Autorisierungscode. Transfersperren verhindern ihn nicht. Beide Registrare werden benachrichtigt.
credit-registrar = Betrag gutschreiben
credit-text = Der Saldo ändert sich sofort oder, falls nötig, mit der Freigabe. Die Buchung wird beim Monatsabschluss abgerechnet und erst dann mit offenen Rechnungen verrechnet.
credit-amount-hint = Vor Steuern. Ein negativer Betrag belastet den Registrar.
credit-invoice-hint = Ohne Nummer gilt eine Gutschrift den offenen Rechnungen, der ältesten zuerst. Sie erhält jeweils deren Steuersatz und Wechselkurs.
credit-reason-hint = Der Registrar sieht ihn im Kontoauszug.
credit-no-account = Dieser Registrar hat noch kein Konto. Eröffnen Sie zuerst eines.
credit-post = Buchen
remind-invoice = Erinnerung senden
remind-text = Der Registrar erhält eine E-Mail mit dem offenen Betrag und der Rechnung.
remind-last = Letzte Erinnerung: { $date }.
remind-impossible = Für eine Erinnerung braucht das Profil des Registrars eine E-Mail-Adresse.
close-cases = Fälle schließen
merge-cases = Fälle zusammenführen
merge-cases-into = Zusammenführen in
merge-cases-text = Dieser Fall erhält Domains, Belege und Dateien. Die anderen werden als Duplikate geschlossen und behalten ihre Meldenden.
abuse-selected = Fälle
abuse-selected-count = { $n ->
        [one] { $n } Fall ausgewählt
       *[other] { $n } Fälle ausgewählt
    }
abuse-select-cases = { $n ->
        [one] Wählen Sie in der Liste mindestens { $n } Fall.
       *[other] Wählen Sie in der Liste mindestens { $n } Fälle.
    }
abuse-same-registrar = Registrar beibehalten
abuse-notify = Per E-Mail benachrichtigen
abuse-notify-reporter = Meldende Person
abuse-notify-registrant = Inhaber
abuse-notify-hint = Sofern die Adresse bekannt ist. Die E-Mail nennt die Maßnahme, ohne Belege oder Nachrichten. Von ersetzten Nameservern erfährt der Inhaber immer, außer bei einer gerichtlichen Anordnung.
abuse-told-reporter = E-Mail an die meldende Person vorgemerkt
abuse-told-registrant = E-Mail an den Inhaber vorgemerkt
abuse-step-merged = Meldung übernommen aus
abuse-step-merged-into = Zusammengeführt in
abuse-step-attached = Datei angehängt
abuse-step-erased = Datei gelöscht
abuse-banner-approval = Wartet auf die Freigabe einer zweiten Person
abuse-banner-answer = Der Registrar muss bis { $time } UTC antworten
abuse-banner-act = Handeln Sie bis { $time } UTC oder schließen Sie den Fall
abuse-banner-due = Fällig { $when }.
attachment-files = Dateien
attachment-file = Datei
attachment-size = Größe
attachment-added = Hinzugefügt
attachment-add = Datei anhängen
attachment-erase = Datei löschen
attachment-none = Noch keine Dateien. Hängen Sie einen Beschluss oder ein Bildschirmfoto an.
attachment-incomplete = Unvollständig hochgeladen
attachment-erased-meanwhile = Jemand hat die Datei während des Hochladens gelöscht. Sie ist daher nicht angehängt.
attachment-interrupted = Das Hochladen wurde unterbrochen. Prüfen Sie die Dateien des Falls. Falls diese fehlt oder unvollständig ist, hängen Sie sie erneut an.
attachment-hint = Bis 10 MiB. Dateien sind verschlüsselt, nur für die Registry sichtbar und werden ein Jahr nach Abschluss des Falls gelöscht.
privacy-kind-case-file = Datei im Fall
privacy-kept-attachment = Datei prüfen und im Fall löschen
approval-subject = Betrifft
will-transfer = { $name } an { $to } übertragen
will-credit = { $name } { $amount } gutschreiben
will-debit = { $name } mit { $amount } belasten
will-remind = An Rechnung { $number } erinnern
will-refer = { $name } an den Registrar weiterleiten
will-change-contacts = Kontakte von { $name } ändern
will-change-servers = Nameserver von { $name } ändern
will-change-dnssec = DNSSEC-Einträge von { $name } ändern
will-override-lock = Für die Lock-Kontakte von { $name } bestätigen
will-end-lock = Registry-Lock von { $name } beenden
will-overrule-lock = Lock von { $name } ohne seine Kontakte ändern
will-erase-file = Eine Datei von Fall { $number } endgültig löschen
will-close-cases = { $n ->
        [one] { $n } Fall schließen
       *[other] { $n } Fälle schließen
    }
will-merge-cases = Meldungen in Fall { $number } zusammenführen
did-domain-cases-close = Fälle geschlossen
did-domain-cases-merge = Meldungen zusammengeführt
did-attachment-begin = Datei angehängt
did-attachment-append = Teil einer Datei gespeichert
did-attachment-erase = Datei gelöscht
did-invoice-remind = Erinnerung zum Versand vorgemerkt
refusal-case-not-mergeable = Fall { $number } lässt sich nicht zusammenführen. Das geht nur mit Missbrauchsmeldungen ohne Maßnahmen.
refusal-too-many-cases = Diese Fälle haben zusammen mehr als { $max } Domains. Wählen Sie weniger Fälle.
refusal-attachment-size = Wählen Sie eine Datei, die nicht leer und höchstens 10 MiB groß ist.
refusal-too-many-attachments = Ein Fall kann 50 Dateien mit zusammen 50 MiB haben. Löschen Sie zuerst eine.
refusal-invoice-not-overdue = Rechnung { $number } ist nicht überfällig.
refusal-already-reminded = An Rechnung { $number } wurde in den letzten 24 Stunden erinnert.
refusal-already-reversed = Diese Zahlung ist bereits storniert.
refusal-reversal-not-reversible = Diese Buchung storniert eine Zahlung. Ordnen Sie die Zahlung neu zu oder erfassen Sie sie erneut.
refusal-card-payment-not-reversible = Eine Kartenzahlung lässt sich nicht stornieren. Erstatten Sie sie im Stripe-Dashboard.
refusal-tax-treatment-changed = Mit diesem Land oder dieser USt-IdNr. würde die Rechnung { $number } anders besteuert. Erstatten Sie stattdessen ihre Beträge und berechnen Sie sie neu.
refusal-vat-id-invalid = Die USt-IdNr. hat nicht das Präfix und die Form ihres Landes, { $country }.
refusal-registrar-email-missing = { $registrar } hat keine E-Mail-Adresse. Tragen Sie zuerst eine im Profil ein.
refusal-mailbox-limit = Diese Adresse hat ihr Tageslimit für Links erreicht. Versuchen Sie es nach { $until } UTC erneut.
move-domain-restricted = Ein Fall oder ein Registry Lock beschränkt diese Domain. Prüfen Sie, ob der Wechsel zulässig ist.
