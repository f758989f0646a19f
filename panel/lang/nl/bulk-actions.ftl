many-cancel = Verhuizingen annuleren
many-cancel-title = { $n ->
    [one] { $n } verhuizing annuleren
   *[other] { $n } verhuizingen annuleren
}
bulk-transfer = Lijst hierheen verhuizen
bulk-transfer-list = Domeinen en verhuiscodes
bulk-transfer-hint = Eén domein per regel, dan een spatie, tab of komma, dan de code. De lijst wordt nooit meer getoond, dus bewaar uw kopie.
bulk-transfer-line = Regel { $line }
bulk-transfer-unreadable = Regel { $line } moet een domein en daarna de code bevatten. Verbeter de regel en plak de lijst opnieuw.
bulk-transfer-repeated = Regel { $line } herhaalt een domein. Houd één code per domein over en plak de lijst opnieuw.
bulk-transfer-many-wrong = Tot regel { $line } zijn te veel codes onjuist. Er is niets aangevraagd. Controleer de lijst of plak deze in delen.
bulk-transfer-title = { $n ->
    [one] { $n } verhuizing aanvragen
   *[other] { $n } verhuizingen aanvragen
}
bulk-transfer-button = Verhuizingen aanvragen
menu-bulk-actions = Bulkacties
bulk-new = Nieuwe bulkactie
bulk-none = Geen recente bulkacties.
bulk-list-note = Deze lijst toont recente bulkacties. Het auditlog bewaart alle wijzigingen.
bulk-running = Bezig
bulk-completed = Voltooid
bulk-cancelled = Afgebroken
bulk-undone = Ongedaan gemaakt
bulk-partly-undone = Deels ongedaan gemaakt
bulk-cancel = Deze actie afbreken
bulk-cancel-text = Wat al is gewijzigd, blijft gewijzigd. De actie werkt veld voor veld, dus een hersteld domein kan nog de verkeerde nameservers hebben.
bulk-left-name-taken = Een andere host heeft de vroegere naam, en de domeinen gaan daarheen. Verwijder de host als die niet nodig is.
bulk-left-transfer-ended = De verhuizing is geweigerd of geannuleerd. De nieuwe registrar moet die opnieuw aanvragen.
bulk-left-authinfo-cleared = De verhuiscode is gewist. Stel zo nodig een nieuwe in.
undo-excluded-names = Uit te sluiten namen
undo-excluded-names-hint = Domeinen, hosts en contacten die ongewijzigd blijven, één per regel.
undo-other-pages = De groepen op andere pagina’s worden ook ongedaan gemaakt, tenzij u ze daar uitvinkt. Met de knoppen hieronder bladert u zonder uw selectie te verliezen.
undo-larger-groups = Grotere groepen
undo-smaller-groups = Kleinere groepen
bulk-progress = { $done } van { $total } verwerkt
bulk-fees = Kosten
bulk-left = Ongewijzigd
bulk-nothing = Er is niets te wijzigen.
bulk-first-items = { $n ->
    [one] De regel tonen
   *[other] De eerste { $n } regels tonen
}
bulk-more-in-file = Het CSV-bestand bevat ze allemaal.
bulk-warn-signed = { $n ->
    [one] { $n } domein heeft DS-records. Het werkt alleen nog als de nieuwe servers met dezelfde sleutels ondertekenen.
   *[other] { $n } domeinen hebben DS-records. Ze werken alleen nog als de nieuwe servers met dezelfde sleutels ondertekenen.
}
bulk-warn-registrants = { $n ->
    [one] { $n } domein krijgt een andere houder. Dat kan de verhuiscode wissen en een verificatie starten.
   *[other] { $n } domeinen krijgen een andere houder. Dat kan de verhuiscodes wissen en een verificatie starten.
}
bulk-warn-verifications = { $n ->
    [one] De verificatie van { $n } domein begint of verandert. Het kan worden opgeschort als de houder niet reageert.
   *[other] De verificatie van { $n } domeinen begint of verandert. Ze kunnen worden opgeschort als de houders niet reageren.
}
bulk-kind-undo = Wijzigingen ongedaan maken
bulk-kind-restore = Domeinen herstellen
bulk-kind-name-server = Eén nameserver wijzigen
bulk-kind-contact = Eén contact vervangen
bulk-field-deletion = Verwijdering
bulk-field-transfer = Verhuizing
bulk-field-statuses-set = Ingestelde statussen
bulk-field-statuses-removed = Verwijderde statussen
bulk-field-authinfo = Verhuiscode
bulk-field-host = Hostnaam en adressen
bulk-field-host-deletion = Verwijdering van een host
bulk-field-contact-data = Contactgegevens
bulk-field-registrant = Houder
bulk-field-contacts = Contacten
bulk-field-delegation = Nameservers en DNSSEC
bulk-field-restore = Herstel
bulk-field-creation = Aanmaak
bulk-field-expiry = Vervaldatum
bulk-left-changed-since = Iemand heeft dit sindsdien gewijzigd. Bekijk de geschiedenis en corrigeer het zo nodig zelf.
bulk-left-transferred = De registrar is gewijzigd. Staat een domein nog bij de verkeerde, dan kan de registry het terugzetten.
bulk-transferred-away = Het staat nu bij een andere registrar. De registry kan het terugzetten en de wijzigingen opnieuw ongedaan maken.
bulk-transferred-back-since = Het is sindsdien teruggekeerd bij een eerdere registrar. Maak de wijzigingen opnieuw ongedaan.
bulk-transferred-back = Het staat weer bij een eerdere registrar. Is dat de verkeerde, dan kan de registry het verplaatsen en de wijzigingen opnieuw ongedaan maken. Corrigeer anders zelf wat nog niet klopt.
bulk-transferred-contact = De registrar is gewijzigd, en een los contact verplaatst alleen met een verhuizing. Bekijk de geschiedenis en corrigeer het zo nodig zelf.
bulk-transferred-deleted = Het is sindsdien verwijderd, dus er valt niets meer ongedaan te maken.
bulk-left-created = Het is nieuw aangemaakt. Verwijder het als het niet gewenst is.
bulk-left-renewed = Een verlenging blijft staan. De registry kan de kosten terugbetalen.
bulk-left-lost-years = De verwijdering heeft de looptijd verkort. Verleng het domein.
bulk-left-restored = Het is hersteld. Verwijder het opnieuw als het niet gewenst is.
bulk-left-gone = Het bestaat niet of kan niet meer worden hersteld. Maak het opnieuw aan als de naam vrij is.
bulk-left-no-former-data = De vorige gegevens zijn niet bewaard. De registrar moet ze opnieuw invoeren.
bulk-left-unconfirmed = De gegevens zijn hersteld, maar het vorige e-mailadres geldt pas na bevestiging.
bulk-left-refused = De regels van de registry staan de wijziging niet toe. De details zeggen waarom.
bulk-left-failed = Er is een interne fout opgetreden. Het log van de node bevat de details.
undo = Ongedaan maken
undo-selection = Geselecteerde wijzigingen
undo-these = Deze wijzigingen ongedaan maken
undo-select-changes = Beperk eerst het auditlog tot de wijzigingen, bijvoorbeeld op registrar en tijd.
undo-select-action = Kies eerst een van uw bulkacties.
undo-groups = Wijzigingen per nieuwe waarde
undo-groups-hint = Vink elke groep uit die zo moet blijven.
undo-changed-to = Gewijzigd in
undo-objects = Objecten
undo-examples = Voorbeelden
undo-group-kept = uitgesloten
undo-group-undone = inbegrepen
undo-more-groups = { $n ->
    [one] { $n } kleinere groep wordt ook ongedaan gemaakt.
   *[other] { $n } kleinere groepen worden ook ongedaan gemaakt.
}
undo-charge-fees = De gebruikelijke kosten rekenen, zoals voor herstel
undo-none-selected = Selecteer minstens één groep.
portfolio-listed = Opgegeven domeinen
portfolio-remove = Te verwijderen nameserver
portfolio-add = Toe te voegen nameserver
portfolio-add-hint = Vul beide in om ze te wisselen. Domeinen zonder de oude server worden dan overgeslagen.
portfolio-old-contact = ID van het huidige contact
portfolio-new-contact = ID van het nieuwe contact
portfolio-contact-hint = Het vervangt het huidige contact als houder en in elke rol.
portfolio-names-hint = Laat leeg voor alle domeinen van de registrar, hoeveel het er ook zijn.
portfolio-tld = Alleen in deze TLD
portfolio-start = Starten
portfolio-no-registrar = Kies een registrar of geef de domeinen op.
bulk-left-server-status = Serverstatussen blijven staan. Wijzig ze via hun blokkade, slot of zaak.
bulk-fees-waived = De registry scheldt alle kosten van deze bulkactie kwijt.
undo-fees-waived = Herstel is gratis. Terugbetalingen voor de opheffingen en sindsdien verschuldigde verlengingen worden in rekening gebracht.
done-bulk-start = De bulkactie is gestart. U kunt deze pagina verlaten.
