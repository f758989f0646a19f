move-domain = Déplacer vers un autre bureau
move-domain-to = Nouveau bureau d’enregistrement
move-domain-text = Le déplacement est gratuit, sans prolongation ni code d’autorisation. Les verrous de transfert ne l’empêchent pas. Les deux bureaux sont informés.
credit-registrar = Créditer le bureau
credit-text = Le solde change immédiatement, ou dès l’approbation si elle est requise. L’écriture est facturée à la clôture du mois, et n’est imputée qu’alors sur les factures ouvertes.
credit-amount-hint = Hors taxes. Un montant négatif débite le bureau.
credit-invoice-hint = Sans numéro, un crédit porte sur les factures impayées, la plus ancienne d’abord. Chaque avoir reprend le taux de TVA et le taux de change de sa facture.
credit-reason-hint = Le bureau le voit dans son relevé.
credit-no-account = Ce bureau n’a pas encore de compte. Ouvrez-en un d’abord.
credit-post = Passer l’écriture
remind-invoice = Envoyer un rappel
remind-text = Le bureau reçoit un e-mail avec le montant dû et la facture.
remind-last = Dernier rappel : { $date }.
remind-impossible = Un rappel nécessite une adresse e-mail dans le profil du bureau.
close-cases = Clore les dossiers
merge-cases = Fusionner les dossiers
merge-cases-into = Fusionner dans
merge-cases-text = Ce dossier reçoit les domaines, preuves et fichiers. Les autres sont clos comme doublons et gardent leurs déclarants.
abuse-selected = Dossiers
abuse-selected-count = { $n ->
        [one] { $n } dossier sélectionné
       *[other] { $n } dossiers sélectionnés
    }
abuse-select-cases = { $n ->
        [one] Sélectionnez au moins { $n } dossier dans la liste.
       *[other] Sélectionnez au moins { $n } dossiers dans la liste.
    }
abuse-same-registrar = Garder le bureau actuel
abuse-notify = Informer par e-mail
abuse-notify-reporter = Déclarant
abuse-notify-registrant = Titulaire
abuse-notify-hint = Si leur adresse est connue. L’e-mail indique ce qui a été fait, sans preuves ni messages. Le titulaire est toujours informé du remplacement des serveurs de noms, sauf pour une décision de justice.
abuse-told-reporter = E-mail au déclarant mis en file
abuse-told-registrant = E-mail au titulaire mis en file
abuse-step-merged = Signalement repris de
abuse-step-merged-into = Fusionné dans
abuse-step-attached = Fichier joint
abuse-step-erased = Fichier effacé
abuse-banner-approval = En attente de l’approbation d’un second utilisateur
abuse-banner-answer = Le bureau doit répondre avant le { $time } UTC
abuse-banner-act = Prenez une mesure ou fermez ce dossier avant le { $time } UTC
abuse-banner-due = Échéance { $when }.
attachment-files = Fichiers
attachment-file = Fichier
attachment-size = Taille
attachment-added = Ajouté
attachment-add = Joindre un fichier
attachment-erase = Effacer le fichier
attachment-none = Aucun fichier. Joignez une décision ou une capture d’écran.
attachment-incomplete = Envoi incomplet
attachment-erased-meanwhile = Quelqu’un a effacé le fichier pendant l’envoi. Il n’est donc pas joint.
attachment-interrupted = L’envoi a été interrompu. Vérifiez les fichiers du dossier. Si celui-ci est absent ou incomplet, joignez-le à nouveau.
attachment-hint = 10 Mio au plus. Les fichiers sont chiffrés, réservés au personnel et effacés un an après la clôture du dossier.
privacy-kind-case-file = Fichier du dossier
privacy-kept-attachment = Lisez le fichier, puis effacez-le dans son dossier
approval-subject = Concerne
will-transfer = Transférer { $name } à { $to }
will-credit = Créditer { $name } de { $amount }
will-debit = Débiter { $name } de { $amount }
will-remind = Envoyer un rappel de la facture { $number }
will-refer = Transmettre { $name } au bureau
will-change-contacts = Modifier les contacts de { $name }
will-change-servers = Modifier les serveurs de noms de { $name }
will-change-dnssec = Modifier les enregistrements DNSSEC de { $name }
will-override-lock = Confirmer pour les contacts du verrou de { $name }
will-end-lock = Mettre fin au verrou de registre de { $name }
will-overrule-lock = Modifier le verrou de { $name } sans ses contacts
will-erase-file = Effacer définitivement un fichier du dossier { $number }
will-close-cases = { $n ->
        [one] Clore { $n } dossier
       *[other] Clore { $n } dossiers
    }
will-merge-cases = Fusionner les signalements dans le dossier { $number }
did-domain-cases-close = Dossiers clos
did-domain-cases-merge = Signalements fusionnés
did-attachment-begin = Fichier joint
did-attachment-append = Partie d’un fichier enregistrée
did-attachment-erase = Fichier effacé
did-invoice-remind = Rappel mis en file d’envoi
refusal-case-not-mergeable = Le dossier { $number } ne peut pas être fusionné. Seuls les signalements sans mesure le peuvent.
refusal-too-many-cases = Ces dossiers totalisent plus de { $max } domaines. Sélectionnez-en moins.
refusal-attachment-size = Choisissez un fichier non vide de 10 Mio au plus.
refusal-too-many-attachments = Un dossier peut avoir 50 fichiers, de 50 Mio au total. Effacez-en un d’abord.
refusal-invoice-not-overdue = La facture { $number } n’est pas en retard.
refusal-already-reminded = La facture { $number } a fait l’objet d’un rappel il y a moins de 24 heures.
refusal-already-reversed = Ce paiement est déjà contre-passé.
refusal-reversal-not-reversible = Cette écriture contre-passe un paiement. Affectez ou saisissez de nouveau ce paiement.
refusal-card-payment-not-reversible = Un paiement par carte ne peut pas être contre-passé. Remboursez-le dans le tableau de bord de Stripe.
refusal-tax-treatment-changed = Ce pays ou ce numéro de TVA changerait le régime de TVA de la facture { $number }. Remboursez plutôt ses montants, puis facturez-les de nouveau.
refusal-vat-id-invalid = Le numéro de TVA n’a pas le préfixe et le format de son pays, { $country }.
refusal-registrar-email-missing = { $registrar } n’a pas d’adresse e-mail. Ajoutez-en une à son profil.
refusal-mailbox-limit = Cette adresse a atteint sa limite quotidienne de liens. Réessayez après le { $until } UTC.
move-domain-restricted = Un dossier ou un verrou de registre restreint ce domaine. Vérifiez que le déplacement est permis.
