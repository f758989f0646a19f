## Pages that a registrant opens from a mail

link-title = Is dit uw e-mailadres?
link-text = Dit adres is opgegeven als e-mailadres van de houder van:
link-more-names = en meer
link-yes = Ja, dit is mijn adres
link-no = Nee, dit is niet mijn adres
link-sure = Weet u zeker dat dit niet uw adres is?
link-sure-text = Als we geen ander adres van de houder hebben, vragen we erom. Tot die tijd kunnen deze domeinen uitvallen:
link-sure-yes = Dit is niet mijn adres
link-stop = Wijziging van uw e-mailadres annuleren?
link-stop-text = We hebben een verzoek ontvangen om uw e-mailadres te wijzigen. Komt het niet van u, annuleer het dan. Het betreft:
link-stop-yes = Wijziging annuleren
link-stop-foot = Is het nieuwe adres van u, dan kunt u deze pagina sluiten.
link-thanks = Dank u
link-known = U hebt dit adres al bevestigd.
link-confirmed = Uw e-mailadres is bevestigd.
link-denied = We gebruiken dit adres niet voor deze houder.
link-stopped = Uw e-mailadres is niet gewijzigd. Vraag uw registrar wie om de wijziging heeft gevraagd.
link-nothing-else = U hoeft verder niets te doen.
link-rest = We moeten vóór { $date } nog { $claims } verifiëren.
link-registrar = Uw registrar kan dit ook voor u doen.
link-prove = Nu verifiëren
link-log = Bekijk wie uw gegevens heeft ontvangen
link-objection = Iemand heeft uw gegevens voor { $name } opgevraagd
link-service = Verifieer uw identiteit
link-service-text = Onze dienstverlener voert deze controle uit en meldt ons alleen of uw gegevens kloppen.
link-service-go = Doorgaan naar verificatie
link-service-silent = De dienstverlener is niet bereikbaar. Probeer het morgen opnieuw.
claim-name = uw naam
claim-address = uw postadres
claim-email = uw e-mailadres
claim-phone = uw telefoonnummer
problem-dead = Deze link is ongeldig of verlopen
problem-dead-text = Open onze meest recente e-mail en gebruik de volledige link.

## Verification cases

cases-lede = { $leaving }, { $waiting }.
cases-leaving = { $n ->
    [0] Morgen wordt geen domein opgeschort
    [one] Morgen wordt { $n } domein opgeschort
   *[other] Morgen worden { $n } domeinen opgeschort
}
cases-waiting = { $n ->
    [0] geen dossiers te beoordelen
    [one] { $n } dossier te beoordelen
   *[other] { $n } dossiers te beoordelen
}
cases-none = Geen openstaande verificaties.
proof-name = Naam
proof-address = Adres
proof-email = E-mail
proof-phone = Telefoon
proof-state-open = niet gevraagd
proof-state-wanted = verificatie vereist
proof-state-verified = geverifieerd
proof-state-false = onjuist
proof-verified-since = geverifieerd op { $date }
case-wanted = Ontbreekt
case-review = te beoordelen
case-braked = gepauzeerd: daglimiet voor opschortingen bereikt
case-unsent = gepauzeerd: e-mail nog niet verzonden
case-out = opgeschort
case-asked = wacht op de houder
case-leaves = domeinen worden opgeschort
case-deleted = domeinen worden verwijderd
case-leaves-on = opschorting op { $date }
case-deleted-on = verwijdering op { $date }
case-names = { $n ->
    [one] { $n } domein
   *[other] { $n } domeinen
}
case-was-extended = Termijn voor verificatie verlengd
case-was-held = Niet-geverifieerde domeinen opgeschort
case-was-withdrawn = Verificatiedossier ingetrokken
case-extend = Termijn verlengen
case-hold = Domeinen nu opschorten
case-withdraw = Dossier intrekken
case-days = Dagen
case-level = Risiconiveau
case-open = Verificatie aanvragen
case-open-title = Verificatie aanvragen bij de houder van { $name }
judge-title = Bewijs beoordelen
judge-of = Bewijs van { $name }
judge-leave = geen wijziging
judge-good = juist
judge-wrong = onjuist
judge-back = meer bewijs vragen
name-out = opgeschort tot de houder is geverifieerd
name-asked = verificatie van de houder loopt
name-lapsed = verwijderd omdat de houder niet heeft geverifieerd:
name-free = geen verificatie vereist
