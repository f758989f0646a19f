menu-inbox = Inbox
menu-tasks = To do
menu-activity = Activity
menu-compliance = Compliance
menu-billing = Billing
menu-system = System
menu-settings = Settings
menu-developers = Developers
menu-duties = Escrow and reporting
menu-reports = Reports
to-overview = Go to inbox
breadcrumb = Breadcrumb
fresh-now = Node { $node } is up to date
fresh-behind = Node { $node } is { $span } behind
live-stale = This information is out of date. Last update:
search-placeholder = Search domains, registrars, cases, invoices…
search-placeholder-own = Search domains, contacts, cases, invoices…
search-pages = Pages
search-exact = Exact match
search-view-all = View all results
search-to-navigate = to navigate
search-to-close = to close
search-suggestions = { $n ->
        [one] { $n } suggestion
       *[other] { $n } suggestions
    }
search-indexing = No results yet. ROIDs are still being indexed, which takes a few seconds.
search-again = Search again
menu-summary = Overview
help = Help
help-manual = Help and manual
