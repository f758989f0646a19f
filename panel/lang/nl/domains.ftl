## List and details

name = Naam
life-cycle = Levenscyclus
expiry = Verloopt
registrar = Registrar
domains-filter = Domeinen filteren
domains-filter-hint = Typ het begin van een domein, of gebruik *zout*, ns:ns1.example.net, expires<30d, status:clientHold, tld:test of registrar:ID.
domains-none = Nog geen domeinen.
domains-none-found = Geen domeinen voldoen aan dit filter.
lists = Weergaven
list-all = Alle
list-expiring = Verloopt binnenkort
list-held = Opgeschort
list-locked = Vergrendeld
list-restorable = In quarantaine
list-unused = Zonder nameservers
export-broken = Deze export is onvolledig door een leesfout. Exporteer opnieuw.
state-restorable = In quarantaine
state-restoring = Herstel in behandeling
state-leaving = Wordt verwijderd
state-hold = Opgeschort
state-moving = Verhuizing in behandeling
state-inactive = Geen nameservers
details = Details
created = Geregistreerd
owner = Houder
contact-admin = Administratief contact
contact-tech = Technisch contact
contact-billing = Financieel contact
name-servers = Nameservers
no-name-servers = geen, dus het domein werkt niet
hosts-below = Onderliggende hosts
dependents = Andere domeinen met zijn nameservers
dependents-at-risk = Bedreigde domeinen waarvan andere afhangen
dependents-deadline = Volgende termijn
dependents-none-at-risk = Geen domein waarvan andere afhangen dreigt verloren te gaan.
dependents-more = Dit zijn de { $n } domeinen waarvan de meeste domeinen afhangen. Er zijn er meer.
restore-overrule = Ook herstellen als een zaak het heeft verwijderd
dnssec = DNSSEC
signed = Ondertekend
not-signed = Niet ondertekend
transfer-code = Verhuiscode
code-set = ingesteld (niet in te zien)
code-unset = niet ingesteld; verhuizen kan nog met de code van een contact
code-expired = verlopen; verhuizen kan nog met de code van een contact
status = Status
statuses = Statussen
status-ok = geen beperkingen
status-inactive = geen nameservers
status-clienthold = publicatie in het DNS geblokkeerd door de registrar
status-serverhold = publicatie in het DNS geblokkeerd door de registry
status-clientdeleteprohibited = verwijderen geblokkeerd door de registrar
status-clienttransferprohibited = verhuizen geblokkeerd door de registrar
status-clientupdateprohibited = wijzigen geblokkeerd door de registrar
status-clientrenewprohibited = verlengen geblokkeerd door de registrar
status-serverdeleteprohibited = verwijderen geblokkeerd door de registry
status-servertransferprohibited = verhuizen geblokkeerd door de registry
status-serverupdateprohibited = wijzigen geblokkeerd door de registry
status-serverrenewprohibited = verlengen geblokkeerd door de registry
status-pendingdelete = wordt verwijderd
status-pendingtransfer = een andere registrar heeft verhuizing aangevraagd
world = Openbare weergave
asked-now = actueel
dns-yes = gepubliceerd
dns-no = niet gepubliceerd
das-free = beschikbaar
das-registered = geregistreerd
das-other = niet beschikbaar
life-registered = Geregistreerd
life-transferred = Verhuisd
life-active = Actief
life-active-text = betaald tot deze datum
life-renewed = Verlengd
life-renewed-text = automatisch, met een jaar
life-expired = Verlopen
life-expired-text = kan nog worden verlengd
life-deleted = Verwijderd
life-restorable = Quarantaine
life-restorable-text = de registrar kan het herstellen
life-restored = Hersteld
life-report = Herstelrapport vereist
life-report-text = anders wordt het opnieuw verwijderd
life-leaving = Wordt verwijderd
life-leaving-text = alleen de registry kan het herstellen
life-free = Vrijgegeven
life-free-text = voor iedereen beschikbaar
next-title = Wat er hierna gebeurt
domain-refund = Terugbetaling
domain-refund-of = van de afschrijving van { $date }
domain-money = Facturatie
domain-money-recent = Dit zijn de laatste boekingen. Het rekeningoverzicht bevat ze allemaal.
delete-gives-back = Terugbetaling bij verwijderen

## Actions

act-renew = Verlengen
act-renew-title = { $name } verlengen
act-renew-text = De periode komt bij de huidige vervaldatum.
act-renew-button = Domein verlengen
renew-for = Verlengen met
renew-hint = Verloopt nu op { $date }.
act-update = Bewerken
act-update-title = { $name } bewerken
act-update-text = Alleen de velden die u bewerkt, worden gewijzigd.
act-update-button = Wijzigingen opslaan
ds-records = DNSSEC (DS-records)
ds-unreadable = “{ $text }” is geen DS-record. Voer key tag, algoritme, digesttype en digest in, gescheiden door spaties.
ds-records-hint = Eén per regel: key tag, algoritme, digesttype, digest. Laat leeg als het domein niet is ondertekend.
act-code = Nieuwe verhuiscode
act-code-title = Nieuwe verhuiscode voor { $name }
act-code-text = Iedereen met deze code kan een verhuizing naar een andere registrar aanvragen.
act-code-button = Code instellen
act-hold = Opschorten
act-hold-title = { $name } opschorten
act-hold-text = Website en e-mail werken niet meer tot de opschorting is opgeheven.
act-hold-button = Opschorten
act-delete-at-expiry = Opzeggen tegen de vervaldatum
act-delete-at-expiry-title = { $name } opzeggen tegen de vervaldatum
act-delete-at-expiry-text = Het domein werkt tot de vervaldatum en wordt dan verwijderd. Tot dan kunt u dit intrekken.
act-delete-at-expiry-button = Opzeggen
act-delete-at-expiry-impossible = Alleen de registrar kan dit wijzigen, als de TLD het toestaat en geen status verwijderen verbiedt.
act-keep = Opzegging intrekken
act-keep-title = { $name } behouden
act-keep-text = Het domein wordt bij verlopen niet meer verwijderd en kan weer worden verlengd.
act-keep-button = Domein behouden
statuses-delete-at-expiry-hint = In deze TLD verwijdert clientRenewProhibited het domein bij verlopen, tenzij ook verwijderen is geblokkeerd.
state-delete-at-expiry = Opgezegd
act-release = Opschorting opheffen
act-release-title = Opschorting van { $name } opheffen
act-release-text = Website en e-mail werken weer, tenzij iets anders het domein uit het DNS houdt.
act-release-button = Opschorting opheffen
act-lock = Vergrendelen
act-lock-title = { $name } vergrendelen
act-lock-text = Het kan niet worden gewijzigd, verwijderd of verhuisd tot het is ontgrendeld.
act-lock-button = Domein vergrendelen
act-unlock = Ontgrendelen
act-unlock-title = { $name } ontgrendelen
act-unlock-text = Het kan weer worden gewijzigd, verwijderd en verhuisd, tenzij een andere vergrendeling geldt.
act-unlock-button = Domein ontgrendelen
act-delete = Verwijderen
act-delete-title = { $name } verwijderen
act-delete-text = Het domein verdwijnt uit het DNS. Website en e-mail werken dan niet meer.
act-delete-button = Verwijderen
act-restore = Herstellen
act-restore-title = { $name } herstellen
act-restore-text = Het domein wordt weer actief. Terugbetaalde jaren komen niet terug, en een verlopen domein wordt verlengd.
act-restore-button = Domein herstellen
restore-report = Waarom is het verwijderd, en waarom herstelt u het?
restore-report-hint = De registry bewaart dit als herstelrapport.
act-approve = Verhuizing goedkeuren
act-approve-title = Verhuizing van { $name } goedkeuren
act-approve-text = Het domein gaat naar de nieuwe registrar zonder de termijn af te wachten.
act-approve-button = Verhuizing goedkeuren
act-reject = Verhuizing afwijzen
act-reject-title = Verhuizing van { $name } afwijzen
act-reject-text = Het domein blijft bij de huidige registrar; de aanvrager krijgt bericht.
act-reject-button = Verhuizing afwijzen
act-cancel = Verhuizing annuleren
act-cancel-title = Verhuizing van { $name } annuleren
act-cancel-text = Het domein blijft bij de huidige registrar.
act-cancel-button = Verhuizing annuleren

## Registration

register-names = Domeinen registreren
answer = Resultaat
available = beschikbaar
available-to-staff = Alleen voor de registry
available-lacks-funds = Onvoldoende tegoed
taken = bezet
not-available = niet beschikbaar
register-title = { $name } registreren
register-for = Registratieperiode
register-button = { $n ->
    [one] Domein registreren
   *[other] { $n } domeinen registreren
}
register-many-title = { $n ->
    [one] { $n } domein registreren
   *[other] { $n } domeinen registreren
}
choose = Selecteren
taken-by-you = al bij u
first-year = Eerste jaar
renewal-costs = verlenging { $amount } per jaar
names-at-a-time = maximaal { $n } tegelijk
names-free = { $n } beschikbaar
names-taken = { $n } niet beschikbaar

## Transfers

transfers-waiting = Lopende verhuizingen
transfers-hint = eerste deadline bovenaan
transfers-none = Geen lopende verhuizingen.
from = Van
to = Naar
answer-until = Reageren vóór
transfer-in = Domein hierheen verhuizen
transfer-code-hint = De houder krijgt deze van de huidige registrar.
transfer-title = Verhuizing van { $name } aanvragen
transfer-button = Verhuizing aanvragen

## Bulk actions

many-open = Bulkacties
many-title = Bulkacties
many-hint = Scheid ze met spaties, komma’s of regeleinden, of plak een tabel met een kolom “name”.
names-unreadable = De tabel is niet leesbaar: { $why }.
many-what = Actie
many-renew = Verlengen
many-hold = Opschorten
many-release = Opschorting opheffen
many-lock = Vergrendelen
many-unlock = Ontgrendelen
many-approve = Verhuizingen goedkeuren
many-reject = Verhuizingen afwijzen
many-delete = Verwijderen
many-renew-title = { $n ->
    [one] { $n } domein verlengen
   *[other] { $n } domeinen verlengen
}
many-hold-title = { $n ->
    [one] { $n } domein opschorten
   *[other] { $n } domeinen opschorten
}
many-release-title = { $n ->
    [one] Opschorting van { $n } domein opheffen
   *[other] Opschorting van { $n } domeinen opheffen
}
many-lock-title = { $n ->
    [one] { $n } domein vergrendelen
   *[other] { $n } domeinen vergrendelen
}
many-unlock-title = { $n ->
    [one] { $n } domein ontgrendelen
   *[other] { $n } domeinen ontgrendelen
}
many-approve-title = { $n ->
    [one] { $n } verhuizing goedkeuren
   *[other] { $n } verhuizingen goedkeuren
}
many-reject-title = { $n ->
    [one] { $n } verhuizing afwijzen
   *[other] { $n } verhuizingen afwijzen
}
many-delete-title = { $n ->
    [one] { $n } domein verwijderen
   *[other] { $n } domeinen verwijderen
}
batch-all = de hele selectie
batch-left-out = { $n ->
    [one] { $n } domein wordt overgeslagen
   *[other] { $n } domeinen worden overgeslagen
}
batch-names = { $n ->
    [one] { $n } domein
   *[other] { $n } domeinen
}
batch-hint = Domeinen die vóór uw bevestiging wijzigen, worden overgeslagen.
batch-changed = Overgeslagen omdat het na uw controle is gewijzigd.
batch-done = { $n } van { $all } domeinen verwerkt.
batch-waits = { $n } van { $all } domeinen ter goedkeuring ingediend.
batch-missing = Dit domein is niet geregistreerd.
batch-price-depends = De prijs hangt af van de andere domeinen. Dien het opnieuw in nadat die zijn goedgekeurd.
batch-proved = Code geaccepteerd. U kunt doorgaan.
batch-go-on = Doorgaan
batch-go-on-hint = Verwerkt de overige domeinen. Niets wordt dubbel uitgevoerd.
batch-empty = Voer minstens één domein in.
batch-too-many = U hebt { $n } domeinen ingevoerd. De limiet is { $most } tegelijk.
why = Reden
what-changes = Wijzigingen
not-done = niet uitgevoerd
not-known-yet = uitkomst onbekend

## Contacts

handle = Contact-ID
public-part = Openbare gegevens
personal-data = Persoonsgegevens
look-reason-hint = Bijvoorbeeld “klacht 4711”. Wordt met uw naam in het auditlog vastgelegd. Alleen medewerkers van de registry kunnen dit lezen.
look-button = Gegevens tonen
look-noted = Uw inzage en de reden zijn in het auditlog vastgelegd.
contacts-filter = Contacten filteren
contacts-filter-hint = Typ het begin van een contact-ID.
contacts-none = Geen contacten gevonden.
new-contact = Nieuw contact
contact-hint = Naam en adres worden versleuteld opgeslagen. Het beleid van de TLD bepaalt wat openbaar is.
contact-create-title = Contact { $name } aanmaken
contact-create-button = Aanmaken
contact-update-title = Contact { $name } bewerken
contact-delete-hint = Een contact kan alleen worden verwijderd als geen domein het gebruikt.
full-name = Naam
organisation = Organisatie
street = Straat
city = Plaats
state-or-province = Provincie of regio
postal-code = Postcode
country = Land
email = E-mail
phone = Telefoon
address = Adres
used-by = Gebruikt door
used-nowhere = Door geen enkel domein gebruikt.

## Hosts

addresses = IP-adressen
addresses-hint = Eén per regel. Alleen voor hosts onder een domein van deze registry (glue-records).
no-addresses = geen
hosts-filter = Hosts filteren
hosts-filter-hint = Typ het begin van een hostnaam.
hosts-none = Geen hosts gevonden.
new-host = Nieuwe host
host-create-title = Host { $name } aanmaken
