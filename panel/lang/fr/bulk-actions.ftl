many-cancel = Annuler les transferts
many-cancel-title = { $n ->
    [one] Annuler { $n } transfert
   *[other] Annuler { $n } transferts
}
bulk-transfer = Transférer une liste
bulk-transfer-list = Domaines et codes d’autorisation
bulk-transfer-hint = Un domaine par ligne, puis une espace, une tabulation ou une virgule, puis son code. La liste ne sera plus affichée : gardez votre copie.
bulk-transfer-line = Ligne { $line }
bulk-transfer-unreadable = La ligne { $line } doit contenir un domaine, puis son code. Corrigez-la et collez de nouveau la liste.
bulk-transfer-repeated = La ligne { $line } répète un domaine. Gardez un seul code par domaine et collez de nouveau la liste.
bulk-transfer-many-wrong = Trop de codes sont incorrects jusqu’à la ligne { $line }. Rien n’a été demandé. Vérifiez la liste ou collez-la en plusieurs fois.
bulk-transfer-title = { $n ->
    [one] Demander { $n } transfert
   *[other] Demander { $n } transferts
}
bulk-transfer-button = Demander les transferts
menu-bulk-actions = Actions groupées
bulk-new = Nouvelle action groupée
bulk-none = Aucune action groupée récente.
bulk-list-note = Cette liste présente les actions groupées récentes. Le journal d’audit conserve toutes les modifications.
bulk-running = En cours
bulk-completed = Terminée
bulk-cancelled = Interrompue
bulk-undone = Défaite
bulk-partly-undone = Partiellement défaite
bulk-cancel = Interrompre cette action
bulk-cancel-text = Ce qu’elle a modifié reste modifié. Elle procède champ par champ : un domaine restauré peut donc encore avoir les mauvais serveurs de noms.
bulk-left-name-taken = Un autre hôte porte son ancien nom, et ses domaines y sont déplacés. Supprimez-le s’il est inutile.
bulk-left-transfer-ended = Son transfert a été refusé ou annulé. Le bureau entrant doit le redemander.
bulk-left-authinfo-cleared = Son code d’autorisation a été effacé. Définissez-en un nouveau si nécessaire.
undo-excluded-names = Noms à exclure
undo-excluded-names-hint = Domaines, hôtes et contacts qui restent inchangés, un par ligne.
undo-other-pages = Les groupes des autres pages sont aussi annulés, sauf si vous les y décochez. Les boutons ci-dessous changent de page et conservent votre sélection.
undo-larger-groups = Groupes plus grands
undo-smaller-groups = Groupes plus petits
bulk-progress = { $done } sur { $total } traitées
bulk-fees = Frais
bulk-left = Sans modification
bulk-nothing = Il n’y a rien à modifier.
bulk-first-items = { $n ->
    [one] Afficher l’entrée
   *[other] Afficher les { $n } premières entrées
}
bulk-more-in-file = Le fichier CSV les contient toutes.
bulk-warn-signed = { $n ->
    [one] { $n } domaine a des enregistrements DS. Il ne sera plus résolu si les nouveaux serveurs ne signent pas avec les mêmes clés.
   *[other] { $n } domaines ont des enregistrements DS. Ils ne seront plus résolus si les nouveaux serveurs ne signent pas avec les mêmes clés.
}
bulk-warn-registrants = { $n ->
    [one] { $n } domaine change de titulaire. Cela peut effacer son code d’autorisation et lancer une vérification.
   *[other] { $n } domaines changent de titulaire. Cela peut effacer leurs codes d’autorisation et lancer une vérification.
}
bulk-warn-verifications = { $n ->
    [one] La vérification de { $n } domaine commence ou change. Il peut être suspendu si son titulaire ne répond pas.
   *[other] La vérification de { $n } domaines commence ou change. Ils peuvent être suspendus si leurs titulaires ne répondent pas.
}
bulk-kind-undo = Annuler des modifications
bulk-kind-restore = Restaurer des domaines
bulk-kind-name-server = Modifier un serveur de noms
bulk-kind-contact = Remplacer un contact
bulk-field-deletion = Suppression
bulk-field-transfer = Transfert
bulk-field-statuses-set = Statuts ajoutés
bulk-field-statuses-removed = Statuts retirés
bulk-field-authinfo = Code d’autorisation
bulk-field-host = Nom et adresses de l’hôte
bulk-field-host-deletion = Suppression d’un hôte
bulk-field-contact-data = Données du contact
bulk-field-registrant = Titulaire
bulk-field-contacts = Contacts
bulk-field-delegation = Serveurs de noms et DNSSEC
bulk-field-restore = Restauration
bulk-field-creation = Création
bulk-field-expiry = Date d’expiration
bulk-left-changed-since = Quelqu’un l’a modifié depuis. Consultez son historique et corrigez-le si nécessaire.
bulk-left-transferred = Son bureau d’enregistrement a changé. Si un domaine est encore chez le mauvais bureau, le registre peut le rendre.
bulk-transferred-away = Il est désormais chez un autre bureau d’enregistrement. Le registre peut le rendre, puis annuler de nouveau.
bulk-transferred-back-since = Il est revenu depuis chez un ancien bureau d’enregistrement. Annulez de nouveau.
bulk-transferred-back = Il est de retour chez un ancien bureau d’enregistrement. Si ce n’est pas le bon, le registre peut le déplacer, puis annuler de nouveau. Sinon, corrigez ce qui reste incorrect.
bulk-transferred-contact = Son bureau d’enregistrement a changé, et seul un transfert déplace un contact isolé. Consultez son historique et corrigez-le si nécessaire.
bulk-transferred-deleted = Il a été supprimé depuis. Il ne reste rien à annuler.
bulk-left-created = Il a été créé. Supprimez-le s’il n’est pas souhaité.
bulk-left-renewed = Un renouvellement reste acquis. Le registre peut le rembourser.
bulk-left-lost-years = La suppression a réduit sa durée. Renouvelez le domaine.
bulk-left-restored = Il a été restauré. Supprimez-le de nouveau s’il n’est pas souhaité.
bulk-left-gone = Il n’existe pas ou ne peut plus être restauré. Recréez-le si le nom est disponible.
bulk-left-no-former-data = Les anciennes données ne sont pas conservées. Le bureau d’enregistrement doit les saisir de nouveau.
bulk-left-unconfirmed = Les données sont rétablies, mais l’ancienne adresse e-mail ne compte qu’une fois confirmée.
bulk-left-refused = Les règles du registre refusent la modification. Les détails en donnent la raison.
bulk-left-failed = Une erreur interne s’est produite. Le journal du nœud donne les détails.
undo = Annuler
undo-selection = Modifications sélectionnées
undo-these = Annuler ces modifications
undo-select-changes = Limitez d’abord le journal d’audit aux modifications, par exemple par bureau d’enregistrement et par période.
undo-select-action = Choisissez d’abord une de vos actions groupées.
undo-groups = Modifications par nouvelle valeur
undo-groups-hint = Décochez chaque groupe qui doit rester tel quel.
undo-changed-to = Remplacé par
undo-objects = Objets
undo-examples = Exemples
undo-group-kept = exclu
undo-group-undone = inclus
undo-more-groups = { $n ->
    [one] { $n } groupe plus petit est aussi annulé.
   *[other] { $n } groupes plus petits sont aussi annulés.
}
undo-charge-fees = Facturer les frais habituels, par exemple pour les restaurations
undo-none-selected = Sélectionnez au moins un groupe.
portfolio-listed = Domaines listés
portfolio-remove = Serveur de noms à retirer
portfolio-add = Serveur de noms à ajouter
portfolio-add-hint = Remplissez les deux pour les échanger. Les domaines sans l’ancien serveur sont alors ignorés.
portfolio-old-contact = Identifiant du contact actuel
portfolio-new-contact = Identifiant du nouveau contact
portfolio-contact-hint = Il remplace le contact actuel comme titulaire et dans chaque rôle.
portfolio-names-hint = Laissez vide pour tous les domaines du bureau d’enregistrement, quel que soit leur nombre.
portfolio-tld = Seulement dans ce TLD
portfolio-start = Démarrer
portfolio-no-registrar = Choisissez un bureau d’enregistrement ou indiquez les domaines.
bulk-left-server-status = Les statuts serveur restent. Modifiez-les par leur suspension, leur verrou ou leur dossier.
bulk-fees-waived = Le registre ne facture aucuns frais pour cette action groupée.
undo-fees-waived = Les restaurations sont gratuites. Les remboursements dus aux suppressions sont refacturés, ainsi que les renouvellements échus depuis.
done-bulk-start = L’action groupée est lancée. Vous pouvez quitter cette page.
