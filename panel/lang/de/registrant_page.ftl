own-data-title = Ihre Registrierungsdaten
own-data-lede = Geben Sie eine Ihrer Domains ein. Wir senden einen Link an die gespeicherte Adresse des Inhabers.
own-data-send = Link senden
own-data-domain-invalid = Für diesen Namen ist diese Seite nicht verfügbar. Prüfen Sie die Schreibweise, oder fragen Sie Ihren Registrar.
own-data-sent = Prüfen Sie Ihr Postfach
own-data-sent-text = Wenn wir eine Adresse des Inhabers haben, ist ein Link unterwegs. Er gilt eine Stunde. Eine Adresse erhält nur wenige Links pro Tag. Kommt keiner an, fragen Sie Ihren Registrar.
own-data-link-invalid = Dieser Link ist ungültig oder abgelaufen. Fordern Sie einen neuen an.
own-data-corrections = Um Ihre Daten zu berichtigen oder eine Domain zu verlängern oder zu übertragen, wenden Sie sich an Ihren Registrar.
own-data-contact = Kontaktdaten
own-data-no-domains = Mit diesen Daten ist keine Domain registriert.
own-code-title = Transfercode
own-code-button = Neuen Code abrufen
own-code-hint = Mit dem Code kann ein anderer Registrar die Domain übernehmen. Ein früherer Code wird ungültig, und Ihr Registrar wird informiert.
own-code-text = Geben Sie diesen Code nur Ihrem neuen Registrar. Er wird nur einmal angezeigt.
own-code-valid = { $n ->
    [one] Er gilt { $n } Tag.
   *[other] Er gilt { $n } Tage.
}
own-code-locked = Ihr Registrar hat die Domain gegen Transfers gesperrt. Bitten Sie ihn, die Sperre aufzuheben.
own-code-domain-invalid = Für diese Domain erhalten Sie hier keinen Code. Fragen Sie Ihren Registrar.
own-data-more-domains = Diese Liste ist unvollständig. Ihr Registrar kennt alle Ihre Domains.
key-registrant-page = Inhaber können ihre Daten einsehen
key-loss-warnings = Inhaber vor dem Verlust einer Domain warnen
key-change-notices = Inhaber über Änderungen ihrer Domain informieren
did-registrant-link = Link für den Inhaber angefordert
