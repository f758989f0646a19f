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
