menu-inbox = Inbox
menu-tasks = Te doen
menu-activity = Activiteit
menu-compliance = Naleving
menu-billing = Facturatie
menu-system = Systeem
menu-settings = Instellingen
menu-developers = Ontwikkelaars
menu-duties = Escrow en rapportage
menu-reports = Rapporten
to-overview = Naar de inbox
breadcrumb = Kruimelpad
fresh-now = Node { $node } is actueel
fresh-behind = Node { $node } loopt { $span } achter
live-stale = Deze gegevens zijn verouderd. Laatst bijgewerkt:
search-placeholder = Zoek domeinen, registrars, zaken, facturen…
search-placeholder-own = Zoek domeinen, contacten, zaken, facturen…
search-pages = Pagina’s
search-exact = Exacte overeenkomst
search-view-all = Alle resultaten bekijken
search-to-navigate = om te kiezen
search-to-close = om te sluiten
search-suggestions = { $n ->
        [one] { $n } suggestie
       *[other] { $n } suggesties
    }
search-indexing = Nog geen resultaten. De ROID’s worden nog geïndexeerd. Dat duurt enkele seconden.
search-again = Opnieuw zoeken
menu-summary = Overzicht
help = Help
help-manual = Help en handleiding (in het Engels)
