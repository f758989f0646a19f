move-domain = Naar andere registrar verplaatsen
move-domain-to = Nieuwe registrar
move-domain-text = De verplaatsing is gratis, verlengt niet en vereist geen autorisatiecode. Verhuisblokkades houden haar niet tegen. Beide registrars krijgen bericht.
credit-registrar = Registrar crediteren
credit-text = Het saldo verandert direct, of na goedkeuring als die nodig is. De boeking wordt bij de maandafsluiting gefactureerd en pas dan met open facturen verrekend.
credit-amount-hint = Exclusief btw. Een negatief bedrag debiteert de registrar.
credit-invoice-hint = Zonder nummer geldt een tegoed voor de onbetaalde facturen, de oudste eerst. Elke creditnota krijgt het btw-tarief en de wisselkoers van haar factuur.
credit-reason-hint = De registrar ziet dit op het afschrift.
credit-no-account = Deze registrar heeft nog geen rekening. Open er eerst een.
credit-post = Boeken
remind-invoice = Herinnering sturen
remind-text = De registrar krijgt een e-mail met het open bedrag en de factuur.
remind-last = Laatste herinnering: { $date }.
remind-impossible = Voor een herinnering is een e-mailadres in het profiel van de registrar nodig.
close-cases = Zaken sluiten
merge-cases = Zaken samenvoegen
merge-cases-into = Samenvoegen in
merge-cases-text = Deze zaak krijgt de domeinen, het bewijs en de bestanden. De andere worden als duplicaat gesloten en houden hun melders.
abuse-selected = Zaken
abuse-selected-count = { $n ->
        [one] { $n } zaak geselecteerd
       *[other] { $n } zaken geselecteerd
    }
abuse-select-cases = { $n ->
        [one] Selecteer minstens { $n } zaak in de lijst.
       *[other] Selecteer minstens { $n } zaken in de lijst.
    }
abuse-same-registrar = Huidige registrar behouden
abuse-notify = Per e-mail informeren
abuse-notify-reporter = Melder
abuse-notify-registrant = Houder
abuse-notify-hint = Als het adres bekend is. De e-mail vermeldt wat er is gedaan, zonder bewijs of berichten. De houder hoort altijd van vervangen nameservers, behalve bij een gerechtelijk bevel.
abuse-told-reporter = E-mail aan de melder klaargezet
abuse-told-registrant = E-mail aan de houder klaargezet
abuse-step-merged = Melding overgenomen uit
abuse-step-merged-into = Samengevoegd in
abuse-step-attached = Bestand toegevoegd
abuse-step-erased = Bestand gewist
abuse-banner-approval = Wacht op goedkeuring van een tweede gebruiker
abuse-banner-answer = De registrar moet vóór { $time } UTC antwoorden
abuse-banner-act = Neem vóór { $time } UTC een maatregel of sluit deze zaak
abuse-banner-due = Termijn: { $when }.
attachment-files = Bestanden
attachment-file = Bestand
attachment-size = Grootte
attachment-added = Toegevoegd
attachment-add = Bestand toevoegen
attachment-erase = Bestand wissen
attachment-none = Nog geen bestanden. Voeg een bevel of schermafbeelding toe.
attachment-incomplete = Onvolledige upload
attachment-erased-meanwhile = Iemand heeft het bestand tijdens de upload gewist. Het is daarom niet bijgevoegd.
attachment-interrupted = De upload is onderbroken. Controleer de bestanden van de zaak. Als dit bestand ontbreekt of onvolledig is, voeg het dan opnieuw toe.
attachment-hint = Maximaal 10 MiB. Bestanden zijn versleuteld, alleen zichtbaar voor medewerkers en worden een jaar na sluiting gewist.
privacy-kind-case-file = Bestand in zaak
privacy-kept-attachment = Lees het bestand en wis het in de zaak
approval-subject = Betreft
will-transfer = { $name } overdragen aan { $to }
will-credit = { $amount } crediteren aan { $name }
will-debit = { $amount } debiteren bij { $name }
will-remind = Herinnering voor factuur { $number } sturen
will-refer = { $name } doorverwijzen naar de registrar
will-change-contacts = Contacten van { $name } wijzigen
will-change-servers = Nameservers van { $name } wijzigen
will-change-dnssec = DNSSEC-records van { $name } wijzigen
will-override-lock = Bevestigen namens de lockcontacten van { $name }
will-end-lock = Registry lock van { $name } beëindigen
will-overrule-lock = Lock van { $name } zonder de contacten wijzigen
will-erase-file = Een bestand van zaak { $number } definitief wissen
will-close-cases = { $n ->
        [one] { $n } zaak sluiten
       *[other] { $n } zaken sluiten
    }
will-merge-cases = Meldingen samenvoegen in zaak { $number }
did-domain-cases-close = Zaken gesloten
did-domain-cases-merge = Meldingen samengevoegd
did-attachment-begin = Bestand toegevoegd
did-attachment-append = Deel van een bestand opgeslagen
did-attachment-erase = Bestand gewist
did-invoice-remind = Herinnering klaargezet
refusal-case-not-mergeable = Zaak { $number } kan niet worden samengevoegd. Dat kan alleen met meldingen zonder maatregelen.
refusal-too-many-cases = Deze zaken hebben samen meer dan { $max } domeinen. Selecteer minder zaken.
refusal-attachment-size = Kies een bestand dat niet leeg en maximaal 10 MiB is.
refusal-too-many-attachments = Een zaak kan 50 bestanden van samen 50 MiB hebben. Wis er eerst een.
refusal-invoice-not-overdue = Factuur { $number } is niet vervallen.
refusal-already-reminded = Voor factuur { $number } is de afgelopen 24 uur al een herinnering aangemaakt.
refusal-already-reversed = Deze betaling is al teruggeboekt.
refusal-reversal-not-reversible = Dit is de terugboeking van een betaling. Wijs die betaling opnieuw toe of voer ze opnieuw in.
refusal-card-payment-not-reversible = Een kaartbetaling kan niet worden teruggeboekt. Betaal ze terug in het dashboard van Stripe.
refusal-tax-treatment-changed = Met dit land of btw-nummer zou factuur { $number } anders worden belast. Betaal de kosten terug en breng ze opnieuw in rekening.
refusal-vat-id-invalid = Het btw-nummer heeft niet het voorvoegsel en de vorm van het land, { $country }.
refusal-registrar-email-missing = { $registrar } heeft geen e-mailadres. Voeg er eerst een toe aan het profiel.
refusal-mailbox-limit = Dit adres heeft de daglimiet voor links bereikt. Probeer het na { $until } UTC opnieuw.
move-domain-restricted = Een zaak of registry lock beperkt dit domein. Controleer of de verplaatsing is toegestaan.
