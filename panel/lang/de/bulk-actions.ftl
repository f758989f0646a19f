many-cancel = Transfers zurückziehen
many-cancel-title = { $n ->
    [one] { $n } Transfer zurückziehen
   *[other] { $n } Transfers zurückziehen
}
bulk-transfer = Liste zu uns transferieren
bulk-transfer-list = Domains und Auth-Codes
bulk-transfer-hint = Eine Domain pro Zeile, dann Leerzeichen, Tabulator oder Komma, dann ihr Code. Die Liste wird nie wieder angezeigt; behalten Sie Ihre Kopie.
bulk-transfer-line = Zeile { $line }
bulk-transfer-unreadable = Zeile { $line } muss eine Domain und dann ihren Code enthalten. Korrigieren Sie sie und fügen Sie die Liste erneut ein.
bulk-transfer-repeated = Zeile { $line } wiederholt eine Domain. Behalten Sie je einen Code und fügen Sie die Liste erneut ein.
bulk-transfer-many-wrong = Bis Zeile { $line } sind zu viele Codes falsch. Es wurde nichts beantragt. Prüfen Sie die Liste oder fügen Sie sie in Teilen ein.
bulk-transfer-title = { $n ->
    [one] { $n } Transfer beantragen
   *[other] { $n } Transfers beantragen
}
bulk-transfer-button = Transfers beantragen
menu-bulk-actions = Sammelaktionen
bulk-new = Neue Sammelaktion
bulk-none = Keine Sammelaktionen in letzter Zeit.
bulk-list-note = Diese Liste zeigt die letzten Sammelaktionen. Das Audit-Log enthält alle Änderungen.
bulk-running = Läuft
bulk-completed = Abgeschlossen
bulk-cancelled = Abgebrochen
bulk-undone = Rückgängig gemacht
bulk-partly-undone = Teilweise rückgängig gemacht
bulk-cancel = Aktion abbrechen
bulk-cancel-text = Was sie geändert hat, bleibt geändert. Sie arbeitet Feld für Feld, daher kann eine wiederhergestellte Domain noch die falschen Nameserver haben.
bulk-left-name-taken = Ein anderer Host hat seinen früheren Namen, und seine Domains wechseln dorthin. Löschen Sie ihn, wenn er nicht gebraucht wird.
bulk-left-transfer-ended = Der Transfer wurde abgelehnt oder abgebrochen. Der neue Registrar muss ihn erneut beantragen.
bulk-left-authinfo-cleared = Der Auth-Code wurde gelöscht. Setzen Sie bei Bedarf einen neuen.
undo-excluded-names = Auszunehmende Namen
undo-excluded-names-hint = Domains, Hosts und Kontakte, die unverändert bleiben, einer pro Zeile.
undo-other-pages = Die Gruppen auf anderen Seiten werden ebenfalls rückgängig gemacht, wenn Sie sie dort nicht abwählen. Mit den Schaltflächen unten blättern Sie, ohne Ihre Auswahl zu verlieren.
undo-larger-groups = Größere Gruppen
undo-smaller-groups = Kleinere Gruppen
bulk-progress = { $done } von { $total } bearbeitet
bulk-fees = Gebühren
bulk-left = Unverändert
bulk-nothing = Es gibt nichts zu ändern.
bulk-first-items = { $n ->
    [one] Eintrag anzeigen
   *[other] Die ersten { $n } Einträge anzeigen
}
bulk-more-in-file = Die CSV-Datei enthält alle.
bulk-warn-signed = { $n ->
    [one] { $n } Domain hat DS-Einträge. Sie löst nur weiter auf, wenn die neuen Server mit denselben Schlüsseln signieren.
   *[other] { $n } Domains haben DS-Einträge. Sie lösen nur weiter auf, wenn die neuen Server mit denselben Schlüsseln signieren.
}
bulk-warn-registrants = { $n ->
    [one] { $n } Domain erhält einen anderen Inhaber. Das kann ihren Auth-Code löschen und eine Verifizierung starten.
   *[other] { $n } Domains erhalten einen anderen Inhaber. Das kann ihre Auth-Codes löschen und eine Verifizierung starten.
}
bulk-warn-verifications = { $n ->
    [one] Die Verifizierung von { $n } Domain beginnt oder ändert sich. Ohne Antwort des Inhabers kann sie gesperrt werden.
   *[other] Die Verifizierung von { $n } Domains beginnt oder ändert sich. Ohne Antwort der Inhaber können sie gesperrt werden.
}
bulk-kind-undo = Änderungen rückgängig machen
bulk-kind-restore = Domains wiederherstellen
bulk-kind-name-server = Einen Nameserver ändern
bulk-kind-contact = Einen Kontakt ersetzen
bulk-field-deletion = Löschung
bulk-field-transfer = Transfer
bulk-field-statuses-set = Gesetzte Status
bulk-field-statuses-removed = Entfernte Status
bulk-field-authinfo = Auth-Code
bulk-field-host = Hostname und Adressen
bulk-field-host-deletion = Löschung eines Hosts
bulk-field-contact-data = Kontaktdaten
bulk-field-registrant = Inhaber
bulk-field-contacts = Kontakte
bulk-field-delegation = Nameserver und DNSSEC
bulk-field-restore = Wiederherstellung
bulk-field-creation = Anlage
bulk-field-expiry = Ablaufdatum
bulk-left-changed-since = Jemand hat es inzwischen geändert. Prüfen Sie den Verlauf und korrigieren Sie es bei Bedarf selbst.
bulk-left-transferred = Der Registrar hat gewechselt. Liegt eine Domain noch beim falschen, kann die Registry sie zurückübertragen.
bulk-transferred-away = Die Domain liegt jetzt bei einem anderen Registrar. Die Registry kann sie zurückübertragen und die Änderungen erneut rückgängig machen.
bulk-transferred-back-since = Die Domain ist inzwischen zu einem früheren Registrar zurückgekehrt. Machen Sie die Änderungen erneut rückgängig.
bulk-transferred-back = Die Domain liegt wieder bei einem früheren Registrar. Ist es der falsche, kann die Registry sie übertragen und die Änderungen erneut rückgängig machen. Korrigieren Sie sonst selbst, was noch falsch ist.
bulk-transferred-contact = Der Registrar hat gewechselt, und ein einzelner Kontakt zieht nur per Transfer um. Prüfen Sie den Verlauf und korrigieren Sie ihn bei Bedarf selbst.
bulk-transferred-deleted = Es wurde inzwischen gelöscht, daher ist nichts mehr rückgängig zu machen.
bulk-left-created = Es wurde neu angelegt. Löschen Sie es, wenn es nicht gewollt ist.
bulk-left-renewed = Eine Verlängerung bleibt bestehen. Die Registry kann die Gebühr erstatten.
bulk-left-lost-years = Die Löschung hat die Laufzeit verkürzt. Verlängern Sie die Domain.
bulk-left-restored = Es wurde wiederhergestellt. Löschen Sie es erneut, wenn es nicht gewollt ist.
bulk-left-gone = Es existiert nicht oder lässt sich nicht mehr wiederherstellen. Legen Sie es neu an, wenn der Name frei ist.
bulk-left-no-former-data = Die früheren Daten sind nicht gespeichert. Der Registrar muss sie neu eingeben.
bulk-left-unconfirmed = Die Daten sind wiederhergestellt, aber die frühere E-Mail-Adresse gilt erst nach ihrer Bestätigung.
bulk-left-refused = Die Regeln der Registry lassen die Änderung nicht zu. Die Details nennen den Grund.
bulk-left-failed = Ein interner Fehler ist aufgetreten. Details stehen im Log des Knotens.
undo = Rückgängig machen
undo-selection = Ausgewählte Änderungen
undo-these = Diese Änderungen rückgängig machen
undo-select-changes = Grenzen Sie zuerst das Audit-Log auf die Änderungen ein, etwa nach Registrar und Zeit.
undo-select-action = Wählen Sie zuerst eine Ihrer Sammelaktionen.
undo-groups = Änderungen nach neuem Wert
undo-groups-hint = Wählen Sie jede Gruppe ab, die so bleiben soll.
undo-changed-to = Geändert auf
undo-objects = Objekte
undo-examples = Beispiele
undo-group-kept = ausgenommen
undo-group-undone = enthalten
undo-more-groups = { $n ->
    [one] { $n } kleinere Gruppe wird ebenfalls rückgängig gemacht.
   *[other] { $n } kleinere Gruppen werden ebenfalls rückgängig gemacht.
}
undo-charge-fees = Die üblichen Gebühren berechnen, etwa für Wiederherstellungen
undo-none-selected = Wählen Sie mindestens eine Gruppe.
portfolio-listed = Aufgeführte Domains
portfolio-remove = Zu entfernender Nameserver
portfolio-add = Hinzuzufügender Nameserver
portfolio-add-hint = Füllen Sie beide aus, um sie zu tauschen. Domains ohne den alten Server werden dann übersprungen.
portfolio-old-contact = ID des bisherigen Kontakts
portfolio-new-contact = ID des neuen Kontakts
portfolio-contact-hint = Er ersetzt den bisherigen Kontakt als Inhaber und in jeder Rolle.
portfolio-names-hint = Leer lassen für alle Domains des Registrars, gleich wie viele.
portfolio-tld = Nur in dieser TLD
portfolio-start = Starten
portfolio-no-registrar = Wählen Sie einen Registrar oder geben Sie die Domains an.
bulk-left-server-status = Server-Status bleiben bestehen. Ändern Sie sie über ihre Sperre oder ihren Fall.
bulk-fees-waived = Die Registry erlässt alle Gebühren dieser Sammelaktion.
undo-fees-waived = Wiederherstellungen sind kostenlos. Erstattungen für die Löschungen und seither fällige Verlängerungen werden berechnet.
done-bulk-start = Die Massenaktion wurde gestartet. Sie können diese Seite verlassen.
