## Poll messages

messages-none = Geen ongelezen berichten.
messages-waiting = { $n ->
    [one] { $shown } ongelezen bericht in uw EPP-wachtrij
   *[other] { $shown } ongelezen berichten in uw EPP-wachtrij
}
message-number = bericht { $id }
message-read = Markeren als gelezen
message-read-hint = Het verdwijnt ook uit uw EPP-wachtrij.

## EPP activity

epp-lede = EPP-commando’s en onze antwoorden van de laatste 90 dagen.
epp-refused = Geweigerd
epp-all = Alle
epp-none = Geen commando’s gevonden in de laatste 90 dagen.
epp-filter = Commando’s filteren
epp-filter-hint = Voer een domein, commando, resultaatcode of transactie-ID (clTRID of svTRID) in.
epp-silent = Node { $nodes } reageerde niet, dus de commando’s daarvan ontbreken.
epp-why-title = Waarom { $name } is geweigerd
epp-done-title = { $name }: geslaagd
epp-syntax = Het commando voldoet niet aan het EPP-schema en is niet verwerkt.
name-and-reason = Object en reden
result-code = Resultaatcode
what-to-do = Zo lost u het op
sent-hint = Wachtwoorden, verhuiscodes en persoonsgegevens zijn gemaskeerd.
sent-at = Verzonden
client-trid = Transactie-ID van client (clTRID)
server-trid = Transactie-ID van server (svTRID)
answered-in = in { $ms } ms beantwoord door node { $node }
short-syntax = ongeldig EPP
short-exists = bestaat al
short-not-found = niet gevonden
short-not-sponsor = hoort bij een andere registrar
short-authinfo-wrong = onjuiste verhuiscode
short-status-prohibits = vergrendeld
short-expiry-mismatch = onjuiste vervaldatum
short-reserved = gereserveerd
short-pending-transfer = verhuizing in behandeling
advice-usual = Los het genoemde probleem op en verstuur het commando opnieuw.
advice-syntax = Valideer het commando tegen het schema. Houd de volgorde van de elementen aan en meld elke extensie bij het inloggen.
advice-exists = Kies een andere naam. Als u dit commando eerder verstuurde, is de eerste poging mogelijk geslaagd.
advice-not-found = Controleer de spelling. Bestaat het nog niet, maak het dan eerst aan.
advice-not-sponsor = Vraag een verhuizing aan met de verhuiscode van de houder.
advice-authinfo-wrong = Vraag de houder om een nieuwe verhuiscode. Codes verlopen.
advice-status-prohibits = Verwijder eerst de status. Begint die met “server”, neem dan contact op met de registry.
advice-expiry-mismatch = Controleer de huidige vervaldatum. Is die al verschoven, dan is de verlenging geslaagd.
advice-reserved = Neem over deze naam contact op met de registry.
advice-pending-transfer = Wacht tot de lopende verhuizing is voltooid of geannuleerd.
advice-host-repeated = Vermeld elke nameserver maar één keer.
advice-registrant-required = Maak een contact aan en geef het op als houder.
advice-contact-required = Voeg een contact van het ontbrekende type toe.

## Access

certificate = Certificaat
certificates = Clientcertificaten
certificate-next = Certificaat toevoegen
certificate-old = Certificaat intrekken
certificate-pem = Certificaat (PEM)
certificate-hint = Er kunnen twee certificaten tegelijk actief zijn, zodat u zonder onderbreking kunt wisselen.
certificate-add = Doorgaan
certificate-withdraw = Intrekken
certificate-ambiguous = Deze certificaten vormen geen keten. Plak alleen uw clientcertificaat.
certificate-unreadable = Dit is geen geldig certificaat. Plak alles van “BEGIN CERTIFICATE” tot “END CERTIFICATE”.
no-certificates = Geen clientcertificaat vereist.
expires = Verloopt
not-known = onbekend
allowed-from = Toegestane IP-adressen
allowed-from-hint = Eén adres of netwerk per regel. Laat leeg om elk adres toe te staan.
from-anywhere = elk adres
networks-save = Doorgaan
network-unreadable = Voer geldige IP-adressen of netwerken in, zoals 192.0.2.18 of 2001:db8::/32.
access-title = EPP-toegang wijzigen

## Registrars

client-id = Client-ID
client-id-hint = 3 tot 16 letters, cijfers of streepjes. Later niet te wijzigen.
state = Status
active = Actief
suspended = Geschorst
suspended-since = Geschorst sinds { $date }.
with-us-since = Geaccrediteerd
with-us-since-date = geaccrediteerd op { $date }
accredit = Registrar accrediteren
accredit-title = { $name } accrediteren
accredit-button = Registrar accrediteren
profile = Profiel
iana-id = IANA-ID
website = Website
abuse-email = E-mail voor misbruik
abuse-phone = Telefoon voor misbruik
epp-password = EPP-wachtwoord
epp-password-hint = Minstens 8 tekens. Kopieer het nu; het wordt niet opnieuw getoond.
epp-sessions = EPP-sessies
registrar-suspend = Registrar schorsen
registrar-suspend-title = { $name } schorsen
registrar-suspend-text = De verbindingen worden verbroken en de registrar kan niets registreren of wijzigen tot de schorsing is opgeheven. De domeinen blijven werken en worden verlengd.
registrar-trust = Verklaringen accepteren
registrar-trust-title = Verklaringen van { $name } accepteren
registrar-decline = Geen verklaringen meer accepteren
registrar-decline-title = Geen verklaringen van { $name } meer accepteren
registrar-distrust = Verklaringen intrekken
registrar-distrust-title = Verklaringen van { $name } intrekken
attests-yes = Deze registrar mag houders verifiëren. De registry controleert hun gegevens niet opnieuw.
attests-no = De registry accepteert geen verklaringen van deze registrar over houders.
status-tolerance = Statustolerantie
tolerance-on = Deze registrar mag een al ingestelde status toevoegen en een ontbrekende verwijderen.
tolerance-off = Deze registrar krijgt een fout bij het toevoegen van een al ingestelde status of het verwijderen van een ontbrekende.
registrar-tolerant = Tolerantie inschakelen
registrar-tolerant-title = Statustolerantie inschakelen voor { $name }
registrar-strict = Tolerantie uitschakelen
registrar-strict-title = Statustolerantie uitschakelen voor { $name }
distrust-since = Verklaringen intrekken vanaf
distrust-hint = Betrokken houders worden in dagelijkse groepen opnieuw om verificatie gevraagd.
registrar-delete = Registrar verwijderen
registrar-delete-title = Registrar { $name } verwijderen
registrar-delete-text = Alleen een registrar zonder objecten, gebruikers of boekingen kan worden verwijderd. De geschiedenis blijft bewaard.
registrar-resume = Schorsing opheffen
registrar-resume-title = Schorsing van { $name } opheffen
registrar-resume-text = De registrar kan direct weer inloggen en domeinen beheren.
registrar-edit-title = { $name } bewerken
rdap-url = RDAP-server
vat-number = Btw-nummer
price-group-name = Prijsgroep
price-group-hint = De registrar betaalt de prijzen van deze groep. Laat leeg voor standaardprijzen.
epp-password-change-hint = Open sessies blijven verbonden. Nieuwe logins vereisen het nieuwe wachtwoord.
