menu-inbox = Posteingang
menu-tasks = Zu erledigen
menu-activity = Aktivität
menu-compliance = Compliance
menu-billing = Abrechnung
menu-system = System
menu-settings = Einstellungen
menu-developers = Entwickler
menu-duties = Escrow und Meldungen
menu-reports = Berichte
to-overview = Zum Posteingang
breadcrumb = Pfad
fresh-now = Knoten { $node } ist aktuell
fresh-behind = Knoten { $node } liegt { $span } zurück
live-stale = Diese Angaben sind veraltet. Letzte Aktualisierung:
search-placeholder = Domains, Registrare, Fälle, Rechnungen suchen …
search-placeholder-own = Domains, Kontakte, Fälle, Rechnungen suchen …
search-pages = Seiten
search-exact = Genauer Treffer
search-view-all = Alle Ergebnisse anzeigen
search-to-navigate = zum Wählen
search-to-close = zum Schließen
search-suggestions = { $n ->
        [one] { $n } Vorschlag
       *[other] { $n } Vorschläge
    }
search-indexing = Noch keine Ergebnisse. Die ROIDs werden gerade indexiert. Das dauert einige Sekunden.
search-again = Erneut suchen
menu-summary = Übersicht
help = Hilfe
help-manual = Hilfe und Handbuch (auf Englisch)
