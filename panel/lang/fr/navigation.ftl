menu-inbox = Réception
menu-tasks = À faire
menu-activity = Activité
menu-compliance = Conformité
menu-billing = Facturation
menu-system = Système
menu-settings = Paramètres
menu-developers = Développeurs
menu-duties = Séquestre et rapports
menu-reports = Rapports
to-overview = Aller à la boîte de réception
breadcrumb = Fil d’Ariane
fresh-now = Le nœud { $node } est à jour
fresh-behind = Le nœud { $node } a { $span } de retard
live-stale = Ces informations sont périmées. Dernière mise à jour :
search-placeholder = Rechercher domaines, bureaux, dossiers, factures…
search-placeholder-own = Rechercher domaines, contacts, dossiers, factures…
search-pages = Pages
search-exact = Correspondance exacte
search-view-all = Voir tous les résultats
search-to-navigate = pour naviguer
search-to-close = pour fermer
search-suggestions = { $n ->
        [one] { $n } suggestion
       *[other] { $n } suggestions
    }
search-indexing = Pas encore de résultat. L’indexation des ROID est en cours et prend quelques secondes.
search-again = Relancer la recherche
menu-summary = Aperçu
help = Aide
help-manual = Aide et manuel (en anglais)
