own-data-title = Uw registratiegegevens
own-data-lede = Voer een van uw domeinen in. Wij mailen een link naar het opgeslagen adres van de houder.
own-data-send = Link versturen
own-data-domain-invalid = Deze pagina is niet beschikbaar voor die naam. Controleer de spelling of vraag het uw registrar.
own-data-sent = Controleer uw e-mail
own-data-sent-text = Als wij een adres van de houder hebben, is er een link onderweg. Die is een uur geldig. Een adres krijgt maar enkele links per dag. Komt er niets aan, vraag het dan uw registrar.
own-data-link-invalid = Deze link is ongeldig of verlopen. Vraag een nieuwe aan.
own-data-corrections = Neem contact op met uw registrar om uw gegevens te corrigeren of een domein te verlengen of te verhuizen.
own-data-contact = Contactgegevens
own-data-no-domains = Met deze gegevens is geen domein geregistreerd.
own-code-title = Verhuiscode
own-code-button = Nieuwe code opvragen
own-code-hint = Met de code kan een andere registrar het domein overnemen. Een eerdere code vervalt en uw registrar krijgt bericht.
own-code-text = Geef deze code alleen aan uw nieuwe registrar. De code wordt maar één keer getoond.
own-code-valid = { $n ->
    [one] De code is { $n } dag geldig.
   *[other] De code is { $n } dagen geldig.
}
own-code-locked = Uw registrar heeft het domein vergrendeld tegen verhuizing. Vraag of de vergrendeling eraf kan.
own-code-domain-invalid = Voor dit domein kunt u hier geen code krijgen. Vraag het uw registrar.
own-data-more-domains = Deze lijst is onvolledig. Uw registrar kent al uw domeinen.
key-registrant-page = Houders kunnen hun gegevens inzien
key-loss-warnings = Houders waarschuwen voordat zij een domein kwijtraken
key-change-notices = Houders informeren als hun domein wijzigt
did-registrant-link = Link voor de houder aangevraagd
