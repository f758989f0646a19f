## Everywhere

registry = Registry
skip = Naar de inhoud
menu = Menu
main-menu = Hoofdmenu
search-everything = Zoeken
your-account = Uw account:
back = Terug
change = Bewerken
save = Opslaan
confirm-settings = Instellingen wijzigen
confirm-permissions = Rechten instellen
confirm-seller = Factuurgegevens instellen
confirm-budget = Budget instellen
confirm-figures = Cijfers vastleggen
confirm-names-reserved = Reserveren
confirm-names-blocked = Blokkeren
confirm-names-class = Prijsklasse instellen
confirm-names-free-reserved = Vrijgeven
confirm-names-free-blocked = Deblokkeren
confirm-names-free-class = Prijsklasse verwijderen
done = voltooid
done-note = Voltooid. Transactie-ID:
check = Controleren
continue = Doorgaan
export = CSV exporteren
print = Afdrukken
older = Ouder
at-least = minstens { $n }
nothing = Geen
none = geen
hidden = verborgen
changed = gewijzigd
reason = Reden
reason-hint = Wordt met de registrar gedeeld en in het auditlog vastgelegd.
reason-audit-hint = Wordt vastgelegd in het auditlog. Medewerkers kunnen dit lezen, en elke registrar die een bericht over de wijziging krijgt.
reason-general-hint = Wordt vastgelegd in het auditlog. Gaat de wijziging over een registrar, zijn gebruikers of zijn objecten, dan kan die registrar dit lezen.
reason-all-hint = Wordt met alle registrars gedeeld en in het auditlog vastgelegd.
see-the-plan = Doorgaan
nothing-changes-yet = Op de volgende pagina kunt u alles controleren.

## Dates and durations

month-1 = jan
month-2 = feb
month-3 = mrt
month-4 = apr
month-5 = mei
month-6 = jun
month-7 = jul
month-8 = aug
month-9 = sep
month-10 = okt
month-11 = nov
month-12 = dec
date = { $day } { $month } { $year }
date-and-time = { $date }, { $time }
ahead = over { $span }
ago = { $span } geleden
relative-years = { $n } jaar
relative-months = { $n } maanden
relative-days = { $n } dagen
until = tot { $date }
since = sinds { $date }
years = { $n } jaar
months = { $n ->
    [one] { $n } maand
   *[other] { $n } maanden
}
days = { $n ->
    [one] { $n } dag
   *[other] { $n } dagen
}
hours = { $n } uur
minutes = { $n ->
    [one] { $n } minuut
   *[other] { $n } minuten
}
seconds = { $n ->
    [one] { $n } seconde
   *[other] { $n } seconden
}

## Menu

menu-domains = Domeinen
menu-contacts = Contacten
menu-hosts = Hosts
menu-transfers = Verhuizingen
menu-registrars = Registrars
menu-zones = TLD’s
menu-reserved = Gereserveerde en premiumnamen
menu-prices = Prijzen
menu-promotions = Acties
menu-account = Saldo
menu-invoices = Facturen
menu-cluster = Cluster
menu-epp = EPP-activiteit
menu-approvals = Goedkeuringen
menu-disclosure = Gegevensverzoeken
menu-journal = Auditlog
menu-public-settings = Openbare diensten
menu-people = Gebruikers en rollen
menu-messages = Berichten
menu-access = EPP-toegang
menu-drafts = Concepten
menu-verification = Verificatie

## Errors

problem-log-in = Log in om door te gaan
problem-log-in-text = Uw sessie is beëindigd.
problem-missing = Pagina niet gevonden
problem-missing-text = Controleer de spelling. Het object kan ook bij een andere registrar horen.
problem-missing-staff = Controleer de spelling. Het object is mogelijk verwijderd.
problem-forbidden = U hebt hiervoor geen rechten
problem-forbidden-text = Vraag een beheerder om uw rol te wijzigen.
problem-foreign = Verzoek geblokkeerd
problem-foreign-text = Dit verzoek kwam van een andere site, dus er is niets gewijzigd. Open de pagina in het controlepaneel en probeer het opnieuw.
problem-malformed = Dit formulier is onleesbaar
problem-malformed-text = Er is niets gewijzigd. Ga terug en verstuur het opnieuw.
problem-too-large = Dit formulier is te groot
problem-too-large-text = Dit formulier mag met bestanden hoogstens { $size } groot zijn. Er is niets gewijzigd. Ga terug en kort de invoer in, of kies een kleiner bestand.
problem-busy = De registry is overbelast
problem-busy-text = Het verzoek is niet voltooid. Probeer het zo opnieuw.
problem-too-many = Te veel verzoeken
problem-too-many-text = Uw IP-adres heeft de limiet bereikt. Er is niets gewijzigd. Probeer het over { $n } min. opnieuw.
problem-refused = Dit verzoek kan niet worden uitgevoerd
problem-unavailable = Tijdelijk niet beschikbaar
problem-behind-text = Deze node loopt achter en kan uw sessie niet bevestigen.
problem-behind-page = Laad deze pagina later opnieuw of gebruik een andere node.
problem-behind-form = Deze poging is niet verwerkt, een eerdere mogelijk wel. Laad deze pagina later opnieuw om het formulier nog eens te versturen.
problem-fault = Er is iets misgegaan
problem-fault-text = Als u iets wijzigde, controleer dan of dat is uitgevoerd. Details staan in het log van de node.
unavailable-no-leader = Het cluster heeft geen leader, dus wijzigingen kunnen niet worden opgeslagen. Probeer het over enkele seconden opnieuw.
unavailable-unknown = Time-out: de wijziging is mogelijk opgeslagen.
unavailable-busy = De registry is overbelast. Probeer het opnieuw.
unavailable-over-budget = Uw schrijfbudget is op. Probeer het over enkele minuten opnieuw.
unavailable-clock = Wijzigingen kunnen niet worden opgeslagen omdat de klokken van de nodes uiteenlopen.
unavailable-restore-hold = De registry is hersteld uit een back-up en kan deze wijziging pas opslaan als de medewerkers haar vrijgeven. Probeer het later opnieuw.
unavailable-node = Deze node kan nu niets opslaan. Probeer het opnieuw.
outcome-internal = Er is een interne fout opgetreden.
outcome-late = Het verzoek is verlopen, of iemand anders heeft het object intussen gewijzigd.

## Overview

waiting-none = U bent helemaal bij.
names = Domeinen
registrars = Registrars
nodes = Nodes
messages = Berichten
task-transfer-goes = Zonder reactie wordt de verhuizing automatisch goedgekeurd.
task-transfer-stays = Zonder reactie wordt de verhuizing geannuleerd.
task-certificate-text = Upload het nieuwe nu. Beide werken tot het oude verloopt.
task-messages-text = Ze staan ook in uw EPP-wachtrij.
suspended-own = Uw account is geschorst, dus u kunt niets registreren of wijzigen. Neem contact op met de registry.
show-numbers = Als tabel tonen
day = Dag
names-a-day = Domeinen per dag
names-a-day-label = Toegevoegde of verwijderde domeinen in de laatste 30 dagen: { $n }.
registered = geregistreerd
moved-in = inkomend verhuisd
gone = verwijderd of wegverhuisd
epp-a-day = EPP-commando’s per dag
epp-a-day-label = Commando’s in de laatste 30 dagen: { $n }.
carried-out = geslaagd
were-refused = geweigerd
expiry-weeks = Verlopen in de komende 8 weken
expiry-weeks-label = Domeinen die in de komende 8 weken verlopen: { $n }.
week-from = Week van

## Search

search-title = Resultaten voor “{ $text }”
search-nothing = Geen resultaten.
search-register = Beschikbaarheid controleren

## Review step

plan-lede = Controleer de gegevens. Er gebeurt niets totdat u bevestigt.
plan-steps = Stappen
plan-step-form = Gegevens
plan-step-read = Controleren
plan-step-done = Klaar
plan-step-colleague = Goedkeuring
plan-hint = Als iemand dit intussen wijzigt, vragen we u het opnieuw te controleren.
plan-charged = Kosten
plan-charged-text = op de rekening van de registrar
plan-approval = Goedkeuring
plan-approval-one = Vereist
plan-approval-one-text = een tweede gebruiker moet dit goedkeuren
plan-told = Geïnformeerd
plan-told-text = { $n ->
    [0] geen andere registrar krijgt een bericht
    [one] registrar krijgt een bericht
   *[other] registrars krijgen een bericht
}
plan-created = { $name } wordt aangemaakt
plan-changed = Wijzigingen in { $name }
plan-deleted = { $name } wordt verwijderd
plan-stale = De gegevens zijn na uw controle gewijzigd, dus het verzoek is niet voltooid. Controleer ze opnieuw.
plan-failed = Het verzoek is niet voltooid.
send-for-approval = Ter goedkeuring indienen
service-create = Registratie, { $years } jaar
service-renew = Verlenging, { $years } jaar
service-auto-renew = Automatische verlenging
service-transfer = { $years ->
    [0] Verhuizing
    [one] Verhuizing, { $years } jaar
   *[other] Verhuizing, { $years } jaar
}
service-restore = Herstel
free-of-charge = gratis: de registry scheldt de kosten kwijt
import-source = Vingerafdruk van de bron
claims-verified = Geverifieerd
claims-failed = Onjuist
claims-insufficient = Meer bewijs gevraagd
rule-applies = Geldt
listed-omitted = Niet getoonde namen
key-epoch = Sleutel
seller-alone = Daglimiet per gebruiker zonder goedkeuring
seller-company = Handelsregisternummer
seller-tax-due = Btw is verschuldigd
seller-tax-invoice = bij de factuur
seller-tax-payment = bij elke betaling
seller-invoice-day = Factuurdag
seller-payment-days = Betaaltermijn in dagen
token-discount = Korting
token-uses = Aantal keer te gebruiken
token-classes = Prijsklassen
names-text = nu geregistreerd
nodes-text = in het cluster
