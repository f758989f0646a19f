## The public form

ask-title = Houdergegevens opvragen
ask-lede = De meeste houdergegevens zijn niet openbaar. Met een gerechtvaardigd belang kunt u ze hier gratis opvragen.
ask-nowhere = Deze gegevens liggen bij de registrars. Zoek de registrar van het domein op via WHOIS of RDAP en neem daarmee contact op.
ask-ground = Rechtsgrond
ask-why = Waarvoor hebt u deze gegevens nodig?
ask-why-hint = Beschrijf om welk recht het gaat en hoe u de gegevens gebruikt. Stuur geen documenten mee.
ask-name = Uw naam
ask-name-hint = De houder kan zien wie de gegevens heeft ontvangen en waarom.
ask-email-hint = We sturen een bevestigingslink en ons antwoord naar dit adres.
ask-field = Houder: { $field }
ask-urgent = Er is levensgevaar of een lopende aanval
ask-button = Verzoek indienen
ask-hint = We antwoorden binnen 72 uur na uw bevestiging.
ask-not-here = Voer een domein in onder een TLD van deze registry.
ask-name-wrong = Voer uw naam in op één regel, maximaal 200 tekens.
ask-email-wrong = Voer een geldig e-mailadres in.
ask-why-wrong = Leg in maximaal 4.000 tekens uit waarom u de gegevens nodig hebt.
ask-fields-none = Selecteer de gegevens die u nodig hebt.
ask-free = Dit domein is niet geregistreerd, dus er zijn geen gegevens.
ask-registrar = We hebben de gegevens van deze houder niet. Neem contact op met de registrar van het domein.
ask-sent-title = Bevestig uw verzoek
ask-sent = Er is een link onderweg naar { $address }. Open die binnen 24 uur, anders vervalt het verzoek.
ask-code = Uw toegangscode
ask-code-text = Bewaar deze code nu. Ze wordt niet opnieuw getoond en u hebt ze nodig om de gegevens in te zien.
domain-name = Domeinnaam
data-name = naam
data-address = postadres
data-email = e-mailadres
data-phone = telefoonnummer
ground-crime = strafbaar feit
ground-rights = inbreuk op rechten
ground-dispute = domeingeschil
ground-security = aanval op netwerken of systemen
who-authority = Overheidsinstantie
who-csirt = CSIRT
who-dispute = Geschillenbeslechter
who-anyone = Alle anderen

## A request, as the requester sees it

request-title = Uw verzoek
request-unconfirmed = Bevestig dat dit verzoek van u komt. Daarna nemen we het in behandeling.
request-open = We hebben uw verzoek ontvangen en antwoorden uiterlijk { $time }.
request-granted-text = Uw verzoek is toegekend. Voer de toegangscode in die u bij het indienen kreeg.
request-refused-text = Uw verzoek is afgewezen.
request-public-text = De gevraagde gegevens zijn openbaar. Zoek het domein op via WHOIS of RDAP.
request-not-held-text = We hebben deze gegevens niet. Het domein is niet geregistreerd, of alleen de registrar heeft ze.
request-unconfirmed-state = onbevestigd
request-open-state = open
request-proposed-state = wacht op goedkeuring
request-granted-state = toegekend
request-refused-state = afgewezen
request-public-state = al openbaar
request-not-held-state = gegevens niet aanwezig
request-fields = Gevraagde gegevens
request-given = Verstrekte gegevens
request-confirm = Verzoek bevestigen
request-confirm-hint = Komt dit verzoek niet van u, dan kunt u deze pagina sluiten.
request-data = Houdergegevens
request-data-hint = Stand op het moment van ons besluit. Gebruik ze alleen voor het opgegeven doel.
request-code = Toegangscode
request-code-hint = De gegevens zijn beschikbaar tot { $time }. Na vijf onjuiste codes worden ze geblokkeerd.
request-read = Gegevens bekijken
copy-code-wrong = Onjuiste code. Resterende pogingen: { $n }.
copy-closed = Te veel onjuiste codes. Dien een nieuw verzoek in als u de gegevens nog nodig hebt.
copy-gone = De gegevens zijn niet meer beschikbaar. Ze worden zeven dagen bewaard.

## The disclosure queue

desk-lede = Open verzoeken: { $n }. Een verstreken termijn leidt nooit tot toekenning of afwijzing.
desk-waiting = Open verzoeken
desk-waiting-none = Geen open verzoeken.
desk-answered = Recent beslist
desk-answered-none = Nog geen besliste verzoeken.
desk-time = Termijn
desk-left = nog { $n } uur
desk-late = { $n } uur te laat
desk-who = Aanvrager
desk-allowed = Verstrekbare gegevens
desk-decides = Beoordelaars
desk-people = { $n ->
    [0] geen: automatisch beslist
    [one] { $n } medewerker
   *[other] { $n } medewerkers
}
desk-holder = De houder
tell-before = kan eerst bezwaar maken
tell-after = wordt achteraf geïnformeerd
tell-later = wordt achteraf geïnformeerd, bij geheimhouding later
urgent = urgent
urgent-text = Er is levensgevaar of een lopende aanval.
quiet-text = De aanvrager vraagt om de houder niet te informeren.
desk-received = Ontvangen
desk-heard = Bezwaar mogelijk tot
desk-proposed = Voorgesteld
desk-refuse = Verzoek afwijzen
desk-approve = Besluit goedkeuren
desk-answered-on = Beslist
desk-by-rule = automatisch, volgens beleid
desk-holder-knows = E-mail aan de houder gepland
desk-read = Ingezien door de aanvrager
desk-petition = Toelichting van de aanvrager
desk-objection = Reactie van de houder
desk-data = Te verstrekken gegevens
desk-data-hint = Alleen velden die zijn gevraagd en die het beleid toestaat.
desk-propose-hint = Selecteer de te verstrekken gegevens. Zonder selectie wordt het verzoek afgewezen.
desk-requester-name = Naam van de aanvrager
desk-requester-reason = Reden van de aanvrager
desk-reason-hint = Wordt met de aanvrager gedeeld.
desk-reason-missing = Voer een reden van maximaal 4.000 tekens in. Die wordt met de aanvrager gedeeld.
desk-refuse-title = Verzoek over { $name } afwijzen
desk-give-title = Gegevens van { $name } verstrekken: { $fields }
desk-confirm = Besluit bevestigen

## Requester accounts

requesters = Aanvragersaccounts
requesters-lede = Verzoeken van deze accounts hoeven niet per e-mail te worden bevestigd.
requesters-none = Nog geen accounts voor overheden, CSIRT’s of geschillenbeslechters.
requester-new = Nieuw account
requester-open = Account aanmaken
requester-replace = Token vervangen
requester-close = Account sluiten
requester-closed = gesloten
requester-name = Account
requester-name-hint = Kleine letters, cijfers en streepjes. Deze naam wordt niet vertrouwelijk opgeslagen. Voer geen persoonsgegevens in. Kies een neutrale naam als verzoeken geheim kunnen zijn.
requester-organisation-hint = Deze naam wordt niet vertrouwelijk opgeslagen. Voer geen persoonsgegevens in. Kies een neutrale naam als verzoeken geheim kunnen zijn.
requester-person = Contactpersoon
requester-secret = Token
requester-secret-hint = Kopieer het nu; het wordt niet opnieuw getoond. Stuur het als “Authorization: Bearer ACCOUNT.TOKEN”.
requester-secret-wrong = Een token heeft 32 hexadecimale tekens. Gebruik het nieuwe hieronder.
requester-reason-hint = Verifieer de aanvrager via een openbaar vermeld telefoonnummer en noteer dat hier. Alleen medewerkers van de registry kunnen dit lezen.

## The published policy

policy-title = Beleid voor houdergegevens van .{ $zone }
policy-was = Van kracht van { $from } tot { $until }
policy-json = Als JSON tonen
policy-from = Van kracht vanaf
policy-until = Tot
policy-versions = Alle versies
policy-publish-none = Land en regio van de houder zijn openbaar, net als gegevens die de registrar vrijgeeft.
policy-publish = Van rechtspersonen is openbaar: { $fields }. Van particulieren alleen wat de registrar vrijgeeft.
policy-verification = Verificatie van houders
policy-verify-none = De registry verifieert geen houders. Dat doen hun registrars.
policy-level = Risico
policy-want = Te verifiëren gegevens
policy-meanwhile = Tot die tijd: het domein
meanwhile-in = werkt
meanwhile-out = is geregistreerd maar werkt niet
meanwhile-none = kan niet worden geregistreerd
policy-asked-on = Vereist
asked-on-create = bij registratie
asked-on-registrant = bij houderwijziging
asked-on-transfer = na een verhuizing
asked-on-renew = bij verlenging, als de laatste verificatie verouderd is
asked-on-change = als geverifieerde gegevens wijzigen
policy-days = Reactietermijn tot opschorting
policy-hold-days = Termijn van opschorting tot verwijdering
policy-failed-days = Termijn om onjuiste gegevens te corrigeren
policy-facts = Risicofactoren
fact-abroad = een adres in het buitenland
fact-phone-elsewhere = een telefoonnummer uit een ander land dan het adres
fact-mail-throwaway = een wegwerp-e-mailadres
fact-implausible = ongeloofwaardige gegevens
fact-label = bepaalde woorden in het domein
fact-registrar = bepaalde registrars
fact-names = een groot aantal domeinen
fact-lapsed = een eerder wegens ontbrekende verificatie verwijderd domein
policy-phone = Verplicht voor elke houder.
policy-disclosure = Verstrekking van niet-openbare gegevens
policy-disclosure-none = De registry verstrekt geen gegevens. Neem contact op met de registrar van het domein.
policy-clock = We antwoorden binnen 72 uur, of binnen 24 uur bij levensgevaar of een lopende aanval. Verzoeken die buiten dit beleid vallen, worden afgewezen.
policy-year = Verzoeken in { $year }
policy-requests = Verzoeken
policy-median = Mediane reactietijd in uren
policy-late = Te late antwoorden
policy-cases = Verificatie in { $year }
policy-median-days = Mediane reactietijd van houders in dagen
policy-count-reason = Dossiers met de reden “{ $word }”
policy-count-level = Dossiers met risiconiveau “{ $word }”
policy-count-end-verified = Als geverifieerd gesloten dossiers
policy-count-end-withdrawn = Ingetrokken dossiers
policy-count-end-lapsed = Door verwijdering gesloten dossiers
policy-count-end-empty = Dossiers zonder resterende domeinen
policy-count-names-out = Opgeschorte domeinen
policy-count-names-deleted = Verwijderde domeinen
policy-count-names-restored = Herstelde domeinen
policy-count-mails = Verificatiemails in de wachtrij gezet
fewer-than-5 = minder dan 5

## What a registrant sees

log-page = Uw gegevens
log-lede = We verstrekken niet-openbare gegevens alleen met een rechtsgrond. Vertrouwelijke verstrekkingen verschijnen hier later.
log-title = Wie uw gegevens heeft ontvangen
log-none = Er zijn geen verstrekkingen om te tonen.
objection-title = Iemand heeft uw gegevens opgevraagd
objection-asked = Aanvrager: { $who }. Naam: { $name }. Rechtsgrond: { $ground }. Gevraagde gegevens: { $fields }.
objection-text = Wat moeten we weten voordat we beslissen?
objection-hint = Optioneel. Uw reactie wordt niet met de aanvrager gedeeld.
objection-button = Reactie versturen
objection-thanks = Dank u. We nemen uw reactie mee in ons besluit.
objection-late = Over dit verzoek is al beslist.
desk-awaits-registrant = De houder kan tot { $date } bezwaar maken.
desk-awaits-colleague = Een collega moet uw besluit goedkeuren.
desk-registrant-changed = De houder of diens gegevens zijn gewijzigd nadat dit verzoek binnenkwam. Controleer of het verzoek ook voor de huidige gegevens geldt.
desk-decide = Besluit nemen
desk-decide-again = Ander besluit voorstellen

## Requests by letter

did-disclosure-enter = Gegevensverzoek uit een brief ingevoerd
letter-enter = Brief invoeren
letter-lede = Voor een verzoek dat per brief of e-mail is binnengekomen. De aanvrager krijgt geen e-mail van de registry: u schrijft zelf het antwoord.
letter-arrived = Dag van ontvangst
letter-arrived-hint = De termijn loopt vanaf het begin van deze dag (UTC).
letter-kind-hint = Controleer een organisatie door een openbaar vermeld nummer te bellen.
letter-ground-rights = inbreuk op rechten van de aanvrager
letter-name = Naam van de aanvrager
letter-name-hint = De houder kan zien wie zijn gegevens heeft ontvangen.
letter-name-wrong = Voer de naam op één regel in, in maximaal 200 tekens.
letter-email-hint = Optioneel. Er wordt niets naartoe gestuurd.
letter-why-hint = Waarom de gegevens nodig zijn, het kenmerk van de brief en waar het antwoord naartoe moet.
letter-why-wrong = Geef in maximaal 4.000 tekens aan waarom de gegevens nodig zijn.
letter-quiet = De aanvrager vraagt de houder nog niet te informeren
letter-fields-none = Selecteer de gegevens waar de brief om vraagt.
letter-no-legal-basis = Het beleid van deze TLD heeft nog geen rechtsgronden voor verstrekking. Voeg ze toe bij de geavanceerde instellingen van het beleid en voer daarna de brief in. Als alleen registrars de gegevens hebben, verwijs de aanvrager dan naar de registrar van het domein.
letter-edit-policy = Beleid bewerken
letter-title = Verzoek voor { $name } invoeren
letter-button = Verzoek invoeren
letter-will-be-refused = Het beleid van de TLD geeft deze aanvrager op deze rechtsgrond geen van deze gegevens. Het verzoek wordt daarom direct afgewezen.
letter-will-be-public = Deze gegevens zijn openbaar. Het verzoek wordt daarom direct gesloten.
letter-will-be-not-held = De registry heeft geen houder voor deze naam. Het verzoek wordt daarom direct gesloten.
letter-by = per brief
letter-answer-title = U verstuurt het antwoord
letter-answer = Dit verzoek kwam per brief. De registry heeft de aanvrager daarom niet geïnformeerd.
letter-answer-granted = Dit verzoek kwam per brief. De registry heeft de aanvrager daarom niet geïnformeerd. U kunt de gegevens voor uw antwoord tonen tot { $time }.
