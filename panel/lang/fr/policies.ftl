## TLDs

zone = TLD
tld-delete = Supprimer le TLD
tld-delete-title = Supprimer .{ $name }
tld-pause = Suspendre les échéances
tld-pause-text = Pendant la pause, aucune échéance ne suspend, ne supprime, ne libère ni ne transfère un domaine. Les dates d’expiration et les renouvellements automatiques ne changent pas.
tld-pause-until = Jusqu’au (UTC)
tld-pause-until-hint = Dans 30 jours au plus. Une pause peut être prolongée, mais pas raccourcie.
tld-pause-inner = Suspendre aussi les échéances des TLD situés sous celui-ci
tld-paused = Les échéances sont suspendues jusqu’au { $date }
tld-delete-text = Seul un TLD sans domaines ni écritures peut être supprimé. Son historique est conservé.
at-expiry = À l’expiration
expiry-renews = renouvellement automatique
expiry-holds = n’est plus résolu
since-when = Créé le
change-rules = Modifier la politique
rule = Paramètre
value = Valeur
rules-in-short = Résumé de la politique
rules-title = Modifier la politique de .{ $zone }
brief-register = Enregistrement
brief-register-text = Les domaines sont enregistrés pour { $least } à { $most } ans.
brief-register-fixed = { $most ->
    [one] Les domaines sont enregistrés pour { $most } an.
   *[other] Les domaines sont enregistrés pour { $most } ans.
}
brief-refund = { $days ->
    [one] Une suppression sous { $days } jour donne lieu à un remboursement.
   *[other] Une suppression sous { $days } jours donne lieu à un remboursement.
}
brief-expiry-renew = Les domaines sont renouvelés automatiquement pour un an.
brief-expiry-hold = Les domaines ne sont pas renouvelés automatiquement.
tld-transfer-flat = Il n’ajoute aucune année et coûte le prix du transfert.
tld-transfer-free = Il n’ajoute aucune année et il est gratuit.
tld-life = Cycle de vie d’un domaine
tld-life-when = Quand
tld-life-dns = Dans le DNS
tld-life-cost = Coût pour le garder
tld-life-after-expiry = { $n ->
    [0] À l’expiration
    [one] { $n } jour après l’expiration
   *[other] { $n } jours après l’expiration
}
tld-life-after-deletion = { $n ->
    [0] À la suppression
    [one] { $n } jour après la suppression
   *[other] { $n } jours après la suppression
}
tld-life-any-registrar = tout bureau peut le restaurer avec le code de transfert
tld-life-cancel = si son bureau l’a résilié
tld-life-drop-hour = Les domaines sont libérés au prochain passage à { $time } UTC.
brief-expiry = Expiration
brief-transfer = Transfert
brief-transfer-text = Le bureau sortant a { $days } jours pour répondre.
kind = Type
note = Note
reserved-lede = Seul le registre peut enregistrer les noms réservés. Les noms bloqués ne peuvent pas l’être.
reserved-none = Aucun nom réservé ou bloqué.
reserved-search = Nom ou note
reserved-names-hint = Saisissez des noms d’un même TLD, un par ligne : jusqu’à 1 000, ou 20 000 noms premium dans un fichier.
reserved-several-tlds = La liste contient des noms sous { $one } et sous { $other }. Saisissez les noms d’un seul TLD.
reserved-file = Ou importer une liste
reserved-file-hint = Fichier texte, CSV ou classeur Excel de 1 Mio au plus. Avec les colonnes « Domain » et « Price class », ses noms deviennent premium.
reserved-file-too-large = Le fichier dépasse 1 Mio. Pour une liste plus longue, exécutez : { $command }
reserved-too-many = Vous avez saisi { $n } noms. La limite est de { $most } à la fois. Pour une liste plus longue, exécutez : { $command }
reserved-zone-hint = Pour les noms saisis sans leur TLD.
reserved-note-hint = Le motif de la modification. Obligatoire pour libérer des noms.
reserved-other-kind = { $name } est { $kind }. Pour le libérer, choisissez « { $choice } ».
mark-reserved = réservé
mark-blocked = bloqué
mark-token = exige un jeton d’attribution
mark-class = premium
mark-free-reserved = n’est plus réservé
mark-free-blocked = n’est plus bloqué
mark-free-class = n’est plus premium
premium-names = Noms premium
premium-class-hint = Rend les noms premium. Une liste peut aussi donner sa propre classe à chaque nom.
premium-class-missing = { $name } n’a pas de classe tarifaire. Choisissez-en une, ou saisissez-la dans la liste.
premium-class-unknown = { $name } a la classe { $class }, qui n’a pas de tarifs. Ajoutez-la sous « Tarifs », ou utilisez l’une de celles-ci : { $all }.
premium-two-classes = { $name } figure avec deux classes. Gardez-en une.

## Drafts

drafts-lede = Modifications de politique proposées. Elles nécessitent une approbation si un autre utilisateur peut la donner.
drafts-none = Aucun brouillon. Créez-en un depuis la page d’un TLD :
draft-title = Brouillon
draft-open = non soumis
draft-waits = en attente d’approbation
draft-in-force = appliqué
draft-saved = enregistré par { $name }, { $date }
draft-in-force-text = Toutes les modifications de ce brouillon sont appliquées. Vous pouvez l’abandonner.
draft-waits-text = Ce brouillon attend l’approbation d’un second utilisateur.
draft-see-approval = Voir la demande
draft-reason = Motif
draft-reason-hint = Sert de titre au brouillon et figure au journal d’audit. Le personnel peut le lire, ainsi que tout bureau d’enregistrement informé de la modification.
draft-add-prices = Ajouter des tarifs
draft-add-promotion = Ajouter une promotion
draft-add-phase = Ajouter une phase
draft-add-rules = Modifier les paramètres
draft-drop = Abandonner le brouillon
draft-drop-hint = La politique en vigueur reste inchangée.
draft-same = Ces valeurs sont déjà en vigueur : rien à enregistrer.
draft-invalid = Le paramètre « { $setting } » a une valeur incorrecte.
draft-contradicts = Les paramètres « { $setting } » et « { $other } » sont incompatibles. Modifiez l’un des deux.
policy-registrar-unknown = Le bureau { $name } n’existe pas. Vérifiez son identifiant.
policy-price-missing = La classe { $class } doit avoir un tarif « { $price } » en { $currency }.
policy-price-late = La classe { $class } doit avoir un tarif « { $price } » en { $currency } à partir du { $date }.
draft-newer = Quelqu’un a enregistré ce brouillon entre-temps. Rouvrez-le et refaites votre modification.
draft-conflict = Quelqu’un a modifié les mêmes paramètres
draft-conflict-text = vos valeurs remplaceraient les siennes
draft-conflict-acknowledgement = Remplacer ses valeurs par les miennes
draft-was = Avant
draft-theirs = Actuel
draft-yours = Votre valeur
changed-on = Modifié
put-in-force = Appliquer les modifications
see-changes = Vérifier les modifications
change-prices = Modifier les tarifs
price-add-class = Ajouter une classe tarifaire
price-add-currency = Ajouter une devise
price-change-scheduled = Modifier ou retirer
prices-that-change = Modifications de tarifs
rules-that-change = Modifications de la politique
rules-of-new-tld = Paramètres différents des valeurs par défaut
rule-applies-later = Dès maintenant. Les délais en cours gardent leurs dates.
rule-applies-expiry = À la prochaine expiration. Domaines concernés : { $count }
rule-applies-locks = Aussitôt. Domaines verrouillés ou déverrouillés : { $count }
rule-show-names = Afficher les noms
price-of = Tarif
price-from = À partir du
price-difference = Variation
not-offered = non proposé
at-once = immédiatement
new-prices-title = Nouveaux tarifs de .{ $zone }
new-prices-lede = Les tarifs actuels s’appliquent jusqu’à l’entrée en vigueur des nouveaux.
scheduled-prices-title = Tarifs programmés de .{ $zone }
price-withdraw = Retirer ces tarifs
price-from-hint = Seules les hausses exigent un préavis. Les prix d’enregistrement et de restauration peuvent augmenter à partir du { $create }, ceux de renouvellement et de transfert à partir du { $renew }. Les baisses sont possibles dès aujourd’hui.
price-from-first-hint = Les premiers prix d’une classe ou d’une devise n’exigent aucun préavis. Ils peuvent s’appliquer dès aujourd’hui.
price-notice-waived = Le préavis n’est pas respecté.
price-threshold-falls = Le prix au-delà duquel les bureaux d’enregistrement doivent confirmer les frais baisse à { $amount } sans préavis.
price-class-hint = Saisissez le nom de la nouvelle classe, par exemple gold.
price-list-exists = Ce TLD a déjà { $name }. Pour ses tarifs, choisissez « Modifier les tarifs ».
price-whom = S’applique à
price-everybody = tous les bureaux
price-whom-unknown = { $name } n’est ni un bureau ni un groupe tarifaire. Choisissez dans la liste.
price-create-hint = Pour la première année. Laissez vide pour garder le tarif actuel.
price-year-hint = Par an. Laissez vide pour garder le tarif actuel.
price-restore-hint = Par restauration. Laissez vide pour garder le tarif actuel.
prices-same = Ces tarifs s’appliquent déjà à cette date. Modifiez-en au moins un.
prices-differ-on-date = D’autres tarifs s’appliquent à cette date : { $prices }. Saisissez-les pour les conserver, ou continuez pour les remplacer.
file-encoding = Encodage
file-encoding-hint = Uniquement pour un fichier texte qui n’est pas en UTF-8. Par exemple windows-1250.
file-encoding-needed = Ce fichier n’est ni en UTF-8 ni dans l’encodage indiqué. Enregistrez-le en UTF-8 ou indiquez son encodage. Choisissez-le ensuite à nouveau.
file-encoding-unknown = Indiquez un encodage tel que windows-1250 ou ISO-8859-2.
date-unreadable = Saisissez une date valide, par exemple 2027-06-01.
days-unreadable = Saisissez les deux dates, par exemple 2027-06-01. La fin doit suivre le début.
percent-unreadable = Saisissez une remise entière de 1 à 100.
new-promotion-title = Nouvelle promotion pour .{ $zone }
new-promotion-lede = Le formulaire reprend la dernière promotion, s’il y en a une.
promotion-name = Nom
promotion-name-hint = Figure sur les factures des bureaux. Doit être unique.
promotion-on = Service
promotion-percent = Remise (%)
promotion-percent-hint = sur le tarif hors promotion
promotion-years = Années
promotion-years-hint = Nombre d’années remisées par achat.
promotion-group = Groupe de bureaux
promotion-group-hint = Laissez vide pour tous les bureaux.
promotion-limit = Limite
promotion-limit-hint = Nombre total d’utilisations. Laissez vide pour ne pas limiter.
promotion-uses = Limite : { $n }
promotion-uses-each = Limite par bureau d’enregistrement : { $n }
promotion-scheduled = planifiée
promotion-active = active
promotion-ended = terminée
promotion-end = Terminer les promotions
promotion-end-select = Sélectionnez des promotions actives ou planifiées d’un même TLD.
promotion-end-text = Ensuite, les bureaux d’enregistrement ne bénéficient plus de : { $names }. Les remises passées restent acquises.
promotion = Promotion
percent-off = { $n } % de remise
from-day = à partir du { $date }
new-phase-title = Nouvelle phase pour .{ $zone }
new-phase-lede = Une phase dotée de règles de lancement ferme aussi le TLD jusqu’à son début.
phase = Phase
phase-sunrise = Sunrise
phase-landrush = Landrush
phase-claims = Revendications de marques
phase-limited = Enregistrement limité
phase-custom = Phase personnalisée
phases-title = Phases de lancement
first-day = Début
first-day-hint = à 00:00 UTC
end-day = Fin
end-day-hint = prend fin ce jour-là à 00:00 UTC
from-until = du { $from } au { $until }
zone-dns = DNS
