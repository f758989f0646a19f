# The texts of `en.ftl` in Dutch. Remarks about them are there.

## Everywhere

thousands-separator = .
decimal-separator = ,
countries = NL SR
link = Open deze pagina om verder te gaan. We vragen nooit om uw wachtwoord:
registrar = De naam is geregistreerd via { $registrar }. Ook zij kunnen u helpen.
end = Dit is een automatisch bericht. U kunt er niet op antwoorden.
date = { $day } { $month } { $year }
and = { $first } en { $last }
month-1 = januari
month-2 = februari
month-3 = maart
month-4 = april
month-5 = mei
month-6 = juni
month-7 = juli
month-8 = augustus
month-9 = september
month-10 = oktober
month-11 = november
month-12 = december
claim-name = uw naam
claim-address = uw postadres
claim-email = uw e-mailadres
claim-phone = uw telefoonnummer

## To holders

ask =
    .subject = { $name }: bevestig uw gegevens vóór { $date }
    .text =
        U bent de houder van { $name }{ $others ->
            [0] .
            [one] { " " }en nog één domeinnaam.
           *[other] { " " }en nog { $others } domeinnamen.
        }

        Een registry moet weten dat zij de houders van haar domeinnamen kan bereiken en dat hun gegevens kloppen. Help ons om dit te controleren: { $claims }. U hebt de tijd tot { $date }. Daarna werkt de domeinnaam niet meer totdat dit is gebeurd.
reminder =
    .subject = { $name } werkt vanaf { $date } niet meer
    .text =
        Wij hebben u gevraagd om uw gegevens te bevestigen als houder van { $name }{ $others ->
            [0] .
            [one] { " " }en nog één domeinnaam.
           *[other] { " " }en nog { $others } domeinnamen.
        } Dit staat nog open: { $claims }.

        Op { $date } houdt de domeinnaam op te werken: geen webpagina's, geen e-mail. U voorkomt dat in een minuut.
held =
    .subject = { $name } werkt niet meer
    .text =
        Wij hebben u gevraagd om uw gegevens te bevestigen als houder van { $name }{ $others ->
            [0] .
            [one] { " " }en nog één domeinnaam.
           *[other] { " " }en nog { $others } domeinnamen.
        } Dit staat nog open: { $claims }. Daarom werkt de domeinnaam nu niet: geen webpagina's, geen e-mail.

        Hij werkt weer zodra dit is gebeurd. Op { $date } wordt hij verwijderd.
last-reminder =
    .subject = { $name } wordt op { $date } verwijderd
    .text =
        { $name } werkt niet, omdat u uw gegevens als houder niet hebt bevestigd. Dit staat nog open: { $claims }.

        Op { $date } wordt de domeinnaam verwijderd. Hij werkt weer zodra uw gegevens zijn bevestigd.
new-address =
    .subject = { $name }: is dit uw nieuwe e-mailadres?
    .text =
        Iemand wil dat wij dit e-mailadres gebruiken voor de houder van { $name }. Als u dat bent, bevestig het dan vóór { $date }. Zo niet, dan hoeft u niets te doen.
old-address =
    .subject = { $name }: uw e-mailadres wordt gewijzigd
    .text =
        Uw registrar heeft ons laten weten dat de houder van { $name } een nieuw e-mailadres heeft. Als dat klopt, hoeft u niets te doen.

        Als u hier niets van weet, probeert iemand misschien uw domeinnaam af te pakken. U kunt de wijziging tegenhouden.
old-address-gone =
    .subject = { $name }: uw e-mailadres is gewijzigd
    .text =
        Uw registrar heeft ons laten weten dat de houder van { $name } een nieuw e-mailadres heeft, en heeft het gecontroleerd. Vanaf nu schrijven wij naar het nieuwe adres. Als dat klopt, hoeft u niets te doen.

        Als u hier niets van weet, vraag het dan meteen aan uw registrar.
objection =
    .subject = { $name }: iemand vraagt om uw gegevens
    .text =
        Iemand wil weten wie de houder van { $name } is, en heeft ons verteld waarom. Voordat wij beslissen, kunt u tot { $date } zeggen wat u ervan vindt.
registrant-message =
    .subject = Bericht over { $name }
    .text =
        Iemand heeft u als houder van { $name } geschreven via ons contactformulier. Die persoon ziet uw
        e-mailadres alleen als u antwoordt.

        Wij hebben de afzender en het bericht niet gecontroleerd. Het komt niet van het register of uw registrar.
        Betaal niets en deel geen wachtwoorden of verhuiscodes naar aanleiding van dit bericht.

disclosed =
    .subject = { $name }: iemand heeft uw gegevens gekregen
    .text =
        Wij hebben iemand gegevens van de houder van { $name } gegeven, omdat die daar een gerechtvaardigd belang bij had. U kunt lezen wie het was, wat die kreeg en waarom.
registrant-link =
    .subject = { $name }: uw link naar uw registratiegegevens
    .text =
        Iemand heeft een link aangevraagd naar de gegevens die de registry over de houder van { $name } bewaart. De link is een uur geldig. Stuur hem niet door. Hebt u hem niet aangevraagd, dan kunt u dit bericht negeren.
domain-expired-in-zone =
    .subject = { $name } is verlopen: verleng het domein vóór { $date }
    .text =
        Uw domein { $name } is verlopen. Wilt u het houden, laat het dan vóór { $date }, { $time } UTC verlengen. Daarna werken de website en e-mail niet meer, en kunt u het kwijtraken.
domain-expired-locked =
    .subject = { $name } is verlopen: verleng het domein nu
    .text =
        Uw domein { $name } is verlopen. De website en e-mail werken niet meer. De registry heeft het tegen verwijdering vergrendeld, maar enkele dagen na het einde daarvan kan het worden verwijderd. Wilt u het houden, laat het dan nu verlengen.
domain-expired =
    .subject = { $name } is verlopen: verleng het domein vóór { $date }
    .text =
        Uw domein { $name } is verlopen. De website en e-mail werken niet meer. Wilt u het houden, laat het dan vóór { $date }, { $time } UTC verlengen. Anders wordt het verwijderd.
domain-deleted =
    .subject = { $name } is verwijderd: herstel het domein vóór { $date }
    .text =
        Uw domein { $name } is verwijderd. De website en e-mail werken niet meer. Wilt u het houden, laat het dan vóór { $date }, { $time } UTC herstellen. Anders raakt u het kwijt en kan iemand anders het registreren. Hebt u het niet meer nodig, dan hoeft u niets te doen.
help-registrar =
    .text = Vraag dit aan uw registrar, { $registrar }.
help-registry =
    .text = Uw registrar, { $registrar }, kan dit op dit moment niet doen. Neem contact op met de registry.
help-after-transfer =
    .text = Er loopt een verhuizing van uw registrar, { $registrar }, naar een andere. Laat het domein daarna verlengen door de registrar die het dan beheert, tenzij de verhuizing het al heeft verlengd.
help-soon =
    .text = Wacht niet tot de laatste dag: uw registrar kan het domein eerder verwijderen.
help-any =
    .text = Elke andere registrar kan het met de verhuiscode voor u herstellen.
help-any-with-new-code =
    .text = Elke andere registrar kan het met de verhuiscode voor u herstellen. Een nieuwe code krijgt u op de pagina van de registry voor houders.

## To people who ask for data

confirm =
    .subject = { $name }: bevestig uw verzoek
    .text =
        U hebt ons om gegevens van de houder van { $name } gevraagd. Bevestig vóór { $date } dat dit adres van u is. Anders gebeurt er niets.

        Als u nergens om hebt gevraagd, hoeft u niets te doen.
answer =
    .subject = { $name }: uw verzoek is beantwoord
    .text =
        Uw verzoek om gegevens van de houder van { $name } is beantwoord. Om het antwoord te lezen hebt u de code nodig die u bij uw verzoek kreeg.

## To registrars

details = De details staan in uw berichten in het controlepaneel of via EPP.
unverified =
    .subject = Houders van uw domeinnamen zijn niet geverifieerd
    .text = Namen van uw klanten zijn uit de zone gehaald, of dat gebeurt binnenkort. { details }
transfer =
    .subject = Een verhuizing wacht op uw antwoord
    .text = Een andere registrar vraagt om een of meer van uw domeinnamen. { details }
freeze =
    .subject = Uw registraraccount is bevroren
    .text = Uw account bij de registry is bevroren, omdat iemand mogelijk uw inloggegevens heeft. U kunt niet inloggen of iets wijzigen, en geen enkel domein kan worden wegverhuisd. Uw domeinen blijven werken. Neem contact op met de registry: die kan wijzigingen ongedaan maken en de bevriezing opheffen.
freeze-expiries =
    .text = Deze domeinen verlopen binnen 30 dagen en worden niet automatisch verlengd (hoogstens 1.000 worden vermeld). Vraag de registry de domeinen te verlengen die u wilt houden: { $names }.
freeze-lifted =
    .subject = De bevriezing van uw registraraccount is opgeheven
    .text = U kunt weer inloggen en uw domeinen beheren. Als de registry uw inloggegevens heeft vervangen, krijgt u van haar het nieuwe EPP-wachtwoord en hebt u nieuwe API-tokens nodig.
domain-changed =
    .subject = { $name } is gewijzigd
    .text =
        Dit is gewijzigd voor { $name }: { $changes }. { $others ->
            [0] {""}
            [one] Nog een van uw domeinen is ook gewijzigd.
           *[other] Nog { $others } van uw domeinen zijn ook gewijzigd.
        }
domain-changed-bulk =
    .text = Deze wijziging kan ook andere domeinen betreffen. Controleer ook uw andere domeinen: u krijgt over deze wijziging geen verdere e-mail.
domain-changed-registrant =
    .text = Verwachtte u dit niet, dan heeft iemand mogelijk uw domein overgenomen, met website en e-mail. Neem direct contact op met uw registrar. Kan die niet helpen, neem dan contact op met de registry, die de wijziging ongedaan kan maken.
domain-changed-lock =
    .text = U krijgt deze e-mail als lockcontact van het domein. Verwachtte u dit niet, neem dan direct contact op met de registry.
domain-changed-registrar =
    .text = U krijgt deze e-mail als registrar van het domein. Controleer de lockcontacten in het controlepaneel. Verwachtte u dit niet, dan is mogelijk het account van een van uw gebruikers gestolen: neem contact op met de registry, die de lock kan beëindigen.
change-name-servers = de nameservers
change-glue = de adressen van een nameserver
change-ds = de DNSSEC-sleutels (DS-records)
change-registrant = de houder of diens gegevens
change-registrar = de registrar
change-publication = of het in het DNS staat
change-lock-began = het heeft nu een registry lock
change-lock-ended = de registry lock, die de registry heeft beëindigd
change-lock-contacts = de lockcontacten, die de registry heeft vervangen
credential-changed =
    .subject = De inloggegevens van uw registraraccount zijn gewijzigd
    .text =
        Dit is gewijzigd in uw account bij de registry: { $kind ->
            [password] het EPP-wachtwoord
            [certificate] de clientcertificaten
            [network] de toegestane IP-adressen
            [token] de API-tokens
            [user] een gebruiker, of hoe die inlogt
           *[webhook] een webhook
        }. { $by ->
            [staff] De registry heeft de wijziging aangebracht.
           *[registrar] De wijziging is met uw inloggegevens aangebracht.
        }

        Het auditlog in het controlepaneel vermeldt wie het was. Verwachtte u dit niet, bevries daar dan uw account en neem direct contact op met de registry.
case-receipt =
    .subject = Wij hebben uw melding over { $name } ontvangen
    .text = Dank voor uw melding over { $name }. Dit is zaak { $case }. Wij beoordelen de melding en grijpen in als het bewijs daartoe aanleiding geeft. Noem dit nummer als u hierover contact opneemt.
report-update =
    .subject = Nieuws over uw melding over { $name }
    .text = U hebt { $name } bij ons gemeld (zaak { $case }). { $event }
registrant-case-update =
    .subject = Zaak { $case } over uw domein { $name }
    .text =
        De registry heeft een zaak over uw domein { $name }{ $others ->
            [0] {""}
           *[other] {" "}en nog { $others }
        }. { $event } Noem zaak { $case } bij vragen of bezwaar.
case-event-refer = Wij hebben de registrar gevraagd dit te onderzoeken.
case-event-hold = Wij hebben het domein opgeschort. De website en e-mail werken niet meer.
case-event-lock = Wij hebben het domein vergrendeld tegen wijziging, verhuizing en verwijdering.
case-event-redirect = Wij hebben de nameservers van het domein vervangen.
case-event-transfer = Wij hebben het domein overgedragen.
case-event-delete = Wij hebben het domein verwijderd.
case-event-lifted = Wij hebben een maatregel opgeheven.
case-event-resolved = Wij hebben de zaak als opgelost gesloten. Blokkades uit deze zaak zijn opgeheven.
case-event-unfounded = Wij hebben de zaak als ongegrond gesloten. Blokkades uit deze zaak zijn opgeheven.
case-event-duplicate = Wij hebben de zaak gesloten, omdat een andere over hetzelfde gaat.
case-referred =
    .subject = Zaak { $case }: onderneem actie voor { $name }
    .text =
        De registry verwijst { $name }{ $others ->
            [0] {""}
           *[other] {" "}en nog { $others }
        } naar u door. Bekijk het bewijs in zaak { $case } in het beheerpaneel, onderneem actie en antwoord daar vóór { $date }, { $time } UTC.
case-measure =
    .subject = Zaak { $case }: maatregel van de registry voor { $name }
    .text =
        De registry heeft voor { $name }{ $others ->
            [0] {""}
           *[other] {" "}en nog { $others }
        } een maatregel genomen: { $measure ->
            [hold] verwijdering uit het DNS
            [lock] vergrendeling
            [redirect] andere nameservers
            [transfer] verhuizing
           *[delete] opheffing
        }. De details staan in zaak { $case } in het beheerpaneel. Daar kunt u ook antwoorden.
lock-request =
    .subject = Bevestig een verzoek voor de registry lock van { $name }
    .text =
        U bent aangewezen als lockcontact van { $name }. De registry is gevraagd om { $change ->
            [lock] het domein te vergrendelen
            [unlock] het domein { $minutes } minuten te ontgrendelen
            [contacts] de lockcontacten te vervangen
           *[remove] de lock op te heffen
        }. Bevestig dit vóór { $date }, { $time } UTC alleen als u het verwacht. Wijs het anders af en waarschuw uw registrar.
case-due =
    .subject = De termijn van zaak { $case } ({ $category }) verloopt binnenkort
    .text = In zaak { $case } is actie nodig vóór { $date }, { $time } UTC. Zie `namingo-admin case show { $case }`.
case-late =
    .subject = De termijn van zaak { $case } ({ $category }) is verstreken
    .text = In zaak { $case } was actie nodig vóór { $date }, { $time } UTC. Zie `namingo-admin case show { $case }`.
case-unanswered =
    .subject = Zaak { $case }: een registrar heeft niet op tijd geantwoord
    .text = De zaak ligt weer bij de registry. Zie `namingo-admin case show { $case }`.
mass-change =
    .subject = Ongewoon veel van uw domeinen zijn gewijzigd
    .text =
        Binnen een uur zijn ongewoon veel van uw domeinen gewijzigd of voor verhuizing aangevraagd. Was dat niet de bedoeling, dan is mogelijk een wachtwoord of API-token gestolen: bevries uw account in het controlepaneel en neem contact op met de registry, die de wijzigingen ongedaan kan maken.

        Ze staan in uw auditlog:
balance =
    .subject = Uw saldo is laag
    .text = Uw tegoed is bijna of helemaal op. Zonder betaling kunnen registraties worden geweigerd. { details }
invoice-payable =
    .subject = Factuur { $number } van { $seller }
    .text = In de bijlage vindt u uw factuur van { $total }, als pdf en als elektronische factuur (UBL). Betaal { $payable } uiterlijk op { $date }, met het betalingskenmerk { $reference }.
invoice-reminder =
    .subject = Herinnering: factuur { $number } van { $seller } is vervallen
    .text = Factuur { $number } verviel op { $date }, en er staat nog { $payable } open. Betaal met het betalingskenmerk { $reference }. De factuur vindt u in de bijlage. Hebt u net betaald, dan kunt u deze herinnering negeren.
invoice-paid =
    .subject = Factuur { $number } van { $seller }
    .text = In de bijlage vindt u uw factuur van { $total }, als pdf en als elektronische factuur (UBL). De factuur is voldaan. U hoeft niets over te maken.
invoice-corrected =
    .subject = Gecorrigeerde factuur { $number } van { $seller }
    .text = Het document in de bijlage vervangt factuur { $original }. Alleen uw naam, adres of btw-nummer is gewijzigd. Het totaal van { $total }, de vervaldatum en het betalingskenmerk blijven gelijk. Betaal niet dubbel.
credit-note =
    .subject = Creditnota { $number } van { $seller }
    .text = In de bijlage vindt u uw creditnota van { $total }, als pdf en als elektronische factuur (UBL). Het bedrag is op uw rekening bijgeschreven.
prices =
    .subject = Uw prijzen veranderen
    .text = De registry wijzigt prijzen die u betaalt. { details }

## To users of the control panel

user-invitation =
    .subject = Uitnodiging voor het controlepaneel van de registry
    .text = U bent uitgenodigd voor het controlepaneel van de registry. Uw gebruikersnaam is { $user }. Open deze link binnen 7 dagen om uw wachtwoord te kiezen en een authenticator-app in te stellen. Hij werkt één keer.
user-password-reset =
    .subject = Stel uw wachtwoord opnieuw in
    .text = Iemand heeft gevraagd het wachtwoord van { $user } opnieuw in te stellen. Was u dat niet, negeer dan deze e-mail. Open anders deze link binnen een uur. Hij werkt één keer en uw tweede factor blijft ongewijzigd.
user-email-confirmation =
    .subject = Bevestig uw e-mailadres
    .text = Dit adres is ingevoerd voor de gebruiker { $user } van het controlepaneel van de registry. Bent u dat, open dan binnen 24 uur deze link om het te bevestigen. Zo niet, negeer dan deze e-mail.
user-email-change =
    .subject = Uw e-mailadres wordt gewijzigd
    .text = Voor { $user } is een nieuw e-mailadres ingevoerd. Na bevestiging gaat wachtwoordherstel daarheen. Verwachtte u dit niet, wijzig dan uw wachtwoord, waarmee het verzoek vervalt, en waarschuw uw beheerder.
user-approval =
    .subject = Een verzoek wacht op uw goedkeuring
    .text = Een wijziging wacht op goedkeuring, en u kunt die als { $user } geven. Bekijk de wijziging hier:
user-request-rejected =
    .subject = Uw verzoek is afgewezen
    .text = Een wijziging die u als { $user } hebt aangevraagd, is afgewezen en niet uitgevoerd. Lees de reden hier:
user-inbox =
    .subject = Uw openstaande taken
    .text = Deze taken wachten op { $user }, de vroegste termijn eerst:
user-inbox-task =
    .text = - { $task }
user-inbox-end =
    .text = U kunt deze dagelijkse e-mail uitzetten op uw accountpagina. Open hier uw inbox:
user-codes-refused =
    .subject = Iemand kent mogelijk uw wachtwoord
    .text =
        Iemand met het wachtwoord of een sessie van { $user } heeft 20 foute codes op rij ingevoerd. Codes van uw authenticator-app worden geweigerd totdat uw wachtwoord wijzigt.

        Stel het opnieuw in op de inlogpagina, of log in met een passkey of herstelcode en wijzig het. Kies een wachtwoord dat u nooit hebt gebruikt. Was u dat niet, waarschuw dan direct uw beheerder.
user-recovery-code =
    .subject = Er is een herstelcode gebruikt
    .text = Een herstelcode van { $user } is gebruikt om in te loggen of een wijziging te bevestigen. Was u dat niet, waarschuw dan direct uw beheerder.
user-credentials-changed =
    .subject = Uw inloggegevens zijn gewijzigd
    .text = Het wachtwoord of een tweede factor van { $user } is gewijzigd. Verwachtte u dit niet, waarschuw dan direct uw beheerder.

## To the registry's staff

request-due =
    .subject = { $name }: nog { $hours ->
            [0] minder dan een uur
            [1] 1 uur
           *[other] { $hours } uur
        } voor een gegevensverzoek
    .text =
        Gegevensverzoek { $request } voor { $name } staat nog open. Het antwoord moet uiterlijk { $date } om { $time } UTC zijn gegeven. Zie `namingo-admin disclosure list`.
request-late =
    .subject = { $name }: een gegevensverzoek is te laat
    .text =
        Gegevensverzoek { $request } voor { $name } staat nog open. De termijn verstreek op { $date } om { $time } UTC. Zie `namingo-admin disclosure list`.
alert-brake =
    .subject = { $zone }: daglimiet voor opschortingen bereikt
    .text =
        De houder { $holder } is niet op tijd geverifieerd, dus { $names } domeinen in { $zone } zouden vandaag worden opgeschort. De daglimiet (verify_brake) stelt dit uit tot morgen. Heeft de houder meer domeinen dan de limiet toestaat, dan moet de registry beslissen. Zie `namingo-admin verification show { $quoted }`.
alert-locked =
    .subject = { $zone }: vergrendelde domeinen van { $holder } konden niet worden verwijderd
    .text =
        De houder { $holder } is niet op tijd geverifieerd. { $names } domeinen in { $zone } moeten worden verwijderd, maar hebben de status serverDeleteProhibited. Ze blijven opgeschort en worden verwijderd zodra de status weg is.
letters-dropped =
    .subject = E-mail aan de houder { $holder } is niet verzonden
    .text =
        Er staan te veel berichten klaar voor de houder { $holder }, dus nieuwe vervallen. Mogelijk probeert iemand deze mailbox te overspoelen. Zie `namingo-admin verification show { $quoted }`.
mass-change-alert =
    .subject = Ongewoon veel domeinen van { $registrar } zijn gewijzigd
    .text =
        Binnen een uur waren er { $names } gelijksoortige wijzigingen of verhuisverzoeken voor domeinen van de registrar { $registrar }, en er kunnen er meer volgen. Vraag na of dat de bedoeling is. Zo niet, bevries dan de registrar en maak de wijzigingen ongedaan.

        Ze staan in het auditlog:
failures-begun =
    .subject = Controles mislukken: { $checks }
    .text = Deze controles van de registry mislukken. U krijgt nog een e-mail wanneer dat voorbij is.
failures-ended =
    .subject = Opgelost: { $checks }
    .text = Deze fouten zijn voorbij of geaccepteerd. Ze zijn als volgt gemeld.
failures-item =
    .text = - { $id }: { $message }
failures-remedy =
    .text = `namingo-admin doctor` toont wat u moet doen, net als deze pagina:
service-silent =
    .subject = De verificatiedienst is sinds { $date } onbereikbaar
    .text =
        De verificatiedienst reageert sinds { $date } niet. E-mail die ervan afhangt, wacht zolang. `namingo-admin mail status` toont de laatste fout.
test =
    .subject = Test
    .text =
        Dit is een test van de registry. E-mail werkt.

## DNSSEC

dnssec-automated =
    .subject = { $name }: DNSSEC wordt nu automatisch bijgehouden
    .text =
        DNSSEC beschermt { $name } tegen vervalste DNS-antwoorden. De DNS-beheerder heeft ons de sleutels doorgegeven, en wij houden ze automatisch actueel. U hoeft niets te doen.
dnssec-changed =
    .subject = { $name }: de DNSSEC-sleutels zijn gewijzigd
    .text =
        De DNSSEC-sleutels (DS-records) van { $name } zijn gewijzigd door de registrar of de registry. Had u dit niet verwacht, neem dan contact op met uw registrar.
dnssec-removed =
    .subject = { $name }: DNSSEC is uitgeschakeld
    .text =
        DNSSEC beschermt { $name } niet meer tegen vervalste DNS-antwoorden. Diensten die ervan afhangen, zoals DANE voor e-mail, kunnen uitvallen. Had u dit niet verwacht, neem dan contact op met uw registrar.
dnssec-problem =
    .subject = { $name }: DNSSEC vraagt om aandacht
    .text =
        Wij kunnen de DNSSEC-sleutels van { $name } niet bijwerken, of ze passen niet bij de gegevens van de nameservers. De website en e-mail kunnen daardoor onbereikbaar worden. Stuur dit bericht door naar de DNS-beheerder. Uw registrar heeft de details. Foutcodes: { $codes }.
