## TLDs

zone = TLD
tld-delete = TLD verwijderen
tld-delete-title = .{ $name } verwijderen
tld-pause = Termijnen pauzeren
tld-pause-text = Tijdens de pauze wordt geen domein door een termijn opgeschort, verwijderd, vrijgegeven of verhuisd. Vervaldatums en automatische verlengingen blijven gelijk.
tld-pause-until = Tot (UTC)
tld-pause-until-hint = Hoogstens 30 dagen vanaf nu. U kunt een pauze verlengen, maar niet inkorten.
tld-pause-inner = Ook de TLD’s binnen deze TLD pauzeren
tld-paused = Termijnen zijn gepauzeerd tot { $date }
tld-delete-text = Alleen een TLD zonder domeinen of boekingen kan worden verwijderd. De geschiedenis blijft bewaard.
at-expiry = Bij verlopen
expiry-renews = automatische verlenging
expiry-holds = werkt niet meer
since-when = Aangemaakt
change-rules = Beleid bewerken
rule = Instelling
value = Waarde
rules-in-short = Samenvatting van het beleid
rules-title = Beleid van .{ $zone } bewerken
brief-register = Registratie
brief-register-text = Domeinen worden voor { $least } tot { $most } jaar geregistreerd.
brief-register-fixed = { $most ->
    [one] Domeinen worden voor { $most } jaar geregistreerd.
   *[other] Domeinen worden voor { $most } jaar geregistreerd.
}
brief-refund = { $days ->
    [one] Bij verwijderen binnen { $days } dag volgt terugbetaling.
   *[other] Bij verwijderen binnen { $days } dagen volgt terugbetaling.
}
brief-expiry-renew = Domeinen worden automatisch met een jaar verlengd.
brief-expiry-hold = Domeinen worden niet automatisch verlengd.
tld-transfer-flat = De verhuizing voegt geen jaar toe en kost de verhuisprijs.
tld-transfer-free = De verhuizing voegt geen jaar toe en is gratis.
tld-life = Levenscyclus van een domein
tld-life-when = Wanneer
tld-life-dns = In het DNS
tld-life-cost = Kosten om het te houden
tld-life-after-expiry = { $n ->
    [0] Bij verlopen
    [one] { $n } dag na verlopen
   *[other] { $n } dagen na verlopen
}
tld-life-after-deletion = { $n ->
    [0] Bij verwijdering
    [one] { $n } dag na verwijdering
   *[other] { $n } dagen na verwijdering
}
tld-life-any-registrar = elke registrar kan het herstellen met de verhuiscode
tld-life-cancel = als de registrar het heeft opgezegd
tld-life-drop-hour = Domeinen komen vrij op het eerstvolgende tijdstip { $time } UTC.
brief-expiry = Verlopen
brief-transfer = Verhuizing
brief-transfer-text = De huidige registrar heeft { $days } dagen om te reageren.
kind = Type
note = Notitie
reserved-lede = Alleen de registry kan gereserveerde namen registreren. Geblokkeerde namen kunnen niet worden geregistreerd.
reserved-none = Geen gereserveerde of geblokkeerde namen.
reserved-search = Naam of notitie
reserved-names-hint = Voer namen van één TLD in, één per regel: tot 1.000, of 20.000 premiumnamen in een bestand.
reserved-several-tlds = De lijst bevat namen onder { $one } en onder { $other }. Voer de namen van één TLD in.
reserved-file = Of upload een lijst
reserved-file-hint = Een tekstbestand, CSV of Excel-werkmap van hoogstens 1 MiB. Met de kolommen ‘Domain’ en ‘Price class’ worden de namen premium.
reserved-file-too-large = Het bestand is groter dan 1 MiB. Gebruik voor een langere lijst: { $command }
reserved-too-many = U hebt { $n } namen ingevoerd. De limiet is { $most } tegelijk. Gebruik voor een langere lijst: { $command }
reserved-zone-hint = Voor namen die u zonder TLD invoert.
reserved-note-hint = De reden voor de wijziging. Verplicht om namen vrij te geven.
reserved-other-kind = { $name } is { $kind }. Kies “{ $choice }” om de naam vrij te geven.
mark-reserved = gereserveerd
mark-blocked = geblokkeerd
mark-token = vereist een toewijzingstoken
mark-class = premium
mark-free-reserved = niet meer gereserveerd
mark-free-blocked = niet meer geblokkeerd
mark-free-class = niet meer premium
premium-names = Premiumnamen
premium-class-hint = Maakt de namen premium. Een lijst kan elke naam ook een eigen klasse geven.
premium-class-missing = { $name } heeft geen prijsklasse. Kies er een, of vul die in de lijst in.
premium-class-unknown = { $name } heeft de klasse { $class }, die geen prijzen heeft. Voeg die toe onder Prijzen, of gebruik een van deze: { $all }.
premium-two-classes = { $name } staat met twee klassen in de lijst. Houd er één.

## Drafts

drafts-lede = Voorgestelde beleidswijzigingen. Goedkeuring is nodig als een andere gebruiker die kan geven.
drafts-none = Geen concepten. Begin er een op de pagina van een TLD:
draft-title = Concept
draft-open = niet ingediend
draft-waits = wacht op goedkeuring
draft-in-force = toegepast
draft-saved = opgeslagen door { $name }, { $date }
draft-in-force-text = Alle wijzigingen in dit concept zijn toegepast. U kunt het verwerpen.
draft-waits-text = Dit concept wacht op goedkeuring van een tweede gebruiker.
draft-see-approval = Verzoek bekijken
draft-reason = Reden
draft-reason-hint = Dient als titel van het concept en wordt in het auditlog vastgelegd. Medewerkers kunnen dit lezen, en elke registrar die een bericht over de wijziging krijgt.
draft-add-prices = Prijzen toevoegen
draft-add-promotion = Actie toevoegen
draft-add-phase = Fase toevoegen
draft-add-rules = Instellingen bewerken
draft-drop = Concept verwerpen
draft-drop-hint = Het huidige beleid blijft ongewijzigd.
draft-same = Deze waarden gelden al, dus er is niets op te slaan.
draft-invalid = De instelling ‘{ $setting }’ heeft een ongeldige waarde.
draft-contradicts = De instellingen ‘{ $setting }’ en ‘{ $other }’ passen niet bij elkaar. Wijzig er een.
policy-registrar-unknown = Er is geen registrar { $name }. Controleer de client-ID.
policy-price-missing = De klasse { $class } heeft een prijs voor ‘{ $price }’ in { $currency } nodig.
policy-price-late = De klasse { $class } heeft vanaf { $date } een prijs voor ‘{ $price }’ in { $currency } nodig.
draft-newer = Iemand anders heeft dit concept intussen opgeslagen. Open het opnieuw en herhaal uw wijziging.
draft-conflict = Iemand anders heeft dezelfde instellingen gewijzigd
draft-conflict-text = uw waarden zouden die vervangen
draft-conflict-acknowledgement = Die waarden door de mijne vervangen
draft-was = Voorheen
draft-theirs = Huidig
draft-yours = Uw waarde
changed-on = Gewijzigd
put-in-force = Wijzigingen toepassen
see-changes = Wijzigingen controleren
change-prices = Prijzen wijzigen
price-add-class = Prijsklasse toevoegen
price-add-currency = Valuta toevoegen
price-change-scheduled = Bewerken of intrekken
prices-that-change = Prijswijzigingen
rules-that-change = Beleidswijzigingen
rules-of-new-tld = Instellingen die van de standaard afwijken
rule-applies-later = Vanaf nu. Lopende termijnen houden hun datums.
rule-applies-expiry = Bij de volgende vervaldatum. Betrokken domeinen: { $count }
rule-applies-locks = Direct. Vergrendelde of ontgrendelde domeinen: { $count }
rule-show-names = Namen tonen
price-of = Prijs
price-from = Geldig vanaf
price-difference = Verschil
not-offered = niet aangeboden
at-once = direct
new-prices-title = Nieuwe prijzen voor .{ $zone }
new-prices-lede = De huidige prijzen gelden tot de nieuwe ingaan.
scheduled-prices-title = Geplande prijzen voor .{ $zone }
price-withdraw = Deze prijzen intrekken
price-from-hint = Alleen verhogingen moeten worden aangekondigd. De prijzen voor registratie en herstel kunnen vanaf { $create } stijgen, die voor verlenging en verhuizing vanaf { $renew }. Verlagingen kunnen vandaag ingaan.
price-from-first-hint = De eerste prijzen van een klasse of valuta hoeven niet te worden aangekondigd. Ze kunnen vandaag ingaan.
price-notice-waived = De aankondigingstermijn wordt niet nageleefd.
price-threshold-falls = De prijs waarboven registrars de kosten moeten bevestigen, daalt zonder aankondiging naar { $amount }.
price-class-hint = Voer een naam voor de nieuwe klasse in, zoals gold.
price-list-exists = Deze TLD heeft { $name } al. Kies ‘Prijzen wijzigen’ om de prijzen te bewerken.
price-whom = Geldt voor
price-everybody = alle registrars
price-whom-unknown = { $name } is geen registrar of prijsgroep. Kies er een uit de lijst.
price-create-hint = Voor het eerste jaar. Laat leeg om de huidige prijs te houden.
price-year-hint = Per jaar. Laat leeg om de huidige prijs te houden.
price-restore-hint = Per herstel. Laat leeg om de huidige prijs te houden.
prices-same = Deze prijzen gelden al op die datum. Wijzig er minstens één.
prices-differ-on-date = Op die datum gelden andere prijzen: { $prices }. Voer ze in om ze te behouden, of ga door om ze te vervangen.
file-encoding = Tekencodering
file-encoding-hint = Alleen voor een tekstbestand dat niet in UTF-8 is. Bijvoorbeeld windows-1250.
file-encoding-needed = Dit bestand is niet in UTF-8 of in de ingevulde tekencodering. Sla het op als UTF-8 of vul de tekencodering in. Kies het daarna opnieuw.
file-encoding-unknown = Vul een tekencodering in, zoals windows-1250 of ISO-8859-2.
date-unreadable = Voer een geldige datum in, zoals 2027-06-01.
days-unreadable = Voer beide datums in, zoals 2027-06-01. Het einde moet na het begin liggen.
percent-unreadable = Voer de korting in als geheel getal van 1 tot 100.
new-promotion-title = Nieuwe actie in .{ $zone }
new-promotion-lede = Het formulier is ingevuld met de laatste actie, als die er is.
promotion-name = Naam
promotion-name-hint = Staat op de facturen van registrars. Moet uniek zijn.
promotion-on = Dienst
promotion-percent = Korting (%)
promotion-percent-hint = op de prijs zonder actie
promotion-years = Jaren
promotion-years-hint = Hoeveel jaren per aankoop korting krijgen.
promotion-group = Registrargroep
promotion-group-hint = Laat leeg voor alle registrars.
promotion-limit = Limiet
promotion-limit-hint = Totaal aantal keer te gebruiken. Laat leeg voor onbeperkt.
promotion-uses = Limiet: { $n }
promotion-uses-each = Limiet per registrar: { $n }
promotion-scheduled = gepland
promotion-active = actief
promotion-ended = beëindigd
promotion-end = Acties beëindigen
promotion-end-select = Selecteer actieve of geplande acties van één TLD.
promotion-end-text = Daarna krijgen registrars niet meer: { $names }. Eerdere kortingen blijven staan.
promotion = Actie
percent-off = { $n }% korting
from-day = vanaf { $date }
new-phase-title = Nieuwe fase voor .{ $zone }
new-phase-lede = Een fase met lanceringsregels sluit de TLD ook totdat ze begint.
phase = Fase
phase-sunrise = Sunrise
phase-landrush = Landrush
phase-claims = Merkclaims
phase-limited = Beperkte registratie
phase-custom = Aangepaste fase
phases-title = Lanceringsfasen
first-day = Begindatum
first-day-hint = om 00:00 UTC
end-day = Einddatum
end-day-hint = eindigt op deze dag om 00:00 UTC
from-until = { $from } tot { $until }
zone-dns = DNS
