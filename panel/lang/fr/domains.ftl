## List and details

name = Nom
life-cycle = Cycle de vie
expiry = Expiration
registrar = Bureau d’enregistrement
domains-filter = Filtrer les domaines
domains-filter-hint = Saisissez le début d’un domaine, ou utilisez *sel*, ns:ns1.example.net, expires<30d, status:clientHold, tld:test ou registrar:ID.
domains-none = Aucun domaine pour le moment.
domains-none-found = Aucun domaine ne correspond à ce filtre.
lists = Vues
list-all = Tous
list-expiring = Bientôt expirés
list-held = Suspendus
list-locked = Verrouillés
list-restorable = En rédemption
list-unused = Sans serveurs de noms
export-broken = Cet export est incomplet à cause d’une erreur de lecture. Relancez-le.
state-restorable = En rédemption
state-restoring = Restauration en attente
state-leaving = Suppression en attente
state-hold = Suspendu
state-moving = Transfert en attente
state-inactive = Sans serveurs de noms
details = Détails
created = Enregistré
owner = Titulaire
contact-admin = Contact administratif
contact-tech = Contact technique
contact-billing = Contact de facturation
name-servers = Serveurs de noms
no-name-servers = aucun : le domaine n’est pas résolu
hosts-below = Hôtes subordonnés
dependents = Autres domaines utilisant ses serveurs de noms
dependents-at-risk = Domaines menacés dont d’autres dépendent
dependents-deadline = Prochaine échéance
dependents-none-at-risk = Aucun domaine dont d’autres dépendent n’est menacé.
dependents-more = Voici les { $n } domaines dont dépendent le plus de domaines. Il y en a d’autres.
restore-overrule = Restaurer même si un dossier l’a supprimé
dnssec = DNSSEC
signed = Signé
not-signed = Non signé
transfer-code = Code d’autorisation
code-set = défini (non affichable)
code-unset = non défini ; le code d’un contact peut encore autoriser un transfert
code-expired = expiré ; le code d’un contact peut encore autoriser un transfert
status = Statut
statuses = Statuts
status-ok = aucune restriction
status-inactive = aucun serveur de noms
status-clienthold = publication dans le DNS bloquée par le bureau d’enregistrement
status-serverhold = publication dans le DNS bloquée par le registre
status-clientdeleteprohibited = suppression bloquée par le bureau d’enregistrement
status-clienttransferprohibited = transfert bloqué par le bureau d’enregistrement
status-clientupdateprohibited = modifications bloquées par le bureau d’enregistrement
status-clientrenewprohibited = renouvellement bloqué par le bureau d’enregistrement
status-serverdeleteprohibited = suppression bloquée par le registre
status-servertransferprohibited = transfert bloqué par le registre
status-serverupdateprohibited = modifications bloquées par le registre
status-serverrenewprohibited = renouvellement bloqué par le registre
status-pendingdelete = sera supprimé
status-pendingtransfer = un autre bureau a demandé le transfert
world = Vue publique
asked-now = en direct
dns-yes = publié
dns-no = non publié
das-free = disponible
das-registered = enregistré
das-other = indisponible
life-registered = Enregistré
life-transferred = Transféré
life-active = Actif
life-active-text = payé jusqu’à cette date
life-renewed = Renouvelé
life-renewed-text = automatiquement, pour un an
life-expired = Expiré
life-expired-text = peut encore être renouvelé
life-deleted = Supprimé
life-restorable = Rédemption
life-restorable-text = le bureau peut le restaurer
life-restored = Restauré
life-report = Rapport attendu
life-report-text = sinon il est à nouveau supprimé
life-leaving = Suppression en attente
life-leaving-text = seul le registre peut le restaurer
life-free = Libéré
life-free-text = disponible pour tous
next-title = Prochaines étapes
domain-refund = Remboursement
domain-refund-of = du débit du { $date }
domain-money = Facturation
domain-money-recent = Voici les dernières écritures. Le relevé de compte les contient toutes.
delete-gives-back = Remboursement en cas de suppression

## Actions

act-renew = Renouveler
act-renew-title = Renouveler { $name }
act-renew-text = La durée s’ajoute à la date d’expiration actuelle.
act-renew-button = Renouveler le domaine
renew-for = Renouveler pour
renew-hint = Expire actuellement le { $date }.
act-update = Modifier
act-update-title = Modifier { $name }
act-update-text = Seuls les champs modifiés sont mis à jour.
act-update-button = Enregistrer les modifications
ds-records = DNSSEC (enregistrements DS)
ds-unreadable = « { $text } » n’est pas un enregistrement DS. Saisissez l’identifiant de clé, l’algorithme, le type d’empreinte et l’empreinte, séparés par des espaces.
ds-records-hint = Un par ligne : identifiant de clé, algorithme, type d’empreinte, empreinte. Laissez vide si le domaine n’est pas signé.
act-code = Nouveau code d’autorisation
act-code-title = Nouveau code d’autorisation pour { $name }
act-code-text = Toute personne ayant ce code peut demander un transfert vers un autre bureau d’enregistrement.
act-code-button = Définir le code
act-hold = Suspendre
act-hold-title = Suspendre { $name }
act-hold-text = Son site web et sa messagerie cessent de fonctionner jusqu’à la levée de la suspension.
act-hold-button = Suspendre
act-delete-at-expiry = Supprimer à l’expiration
act-delete-at-expiry-title = Supprimer { $name } à son expiration
act-delete-at-expiry-text = Le domaine fonctionne jusqu’à son expiration, puis il est supprimé. Vous pouvez annuler d’ici là.
act-delete-at-expiry-button = Supprimer à l’expiration
act-delete-at-expiry-impossible = Seul le bureau peut changer cela, si le TLD le permet et qu’aucun statut n’interdit la suppression.
act-keep = Garder après l’expiration
act-keep-title = Garder { $name }
act-keep-text = Le domaine n’est plus supprimé à son expiration et peut de nouveau être renouvelé.
act-keep-button = Garder le domaine
statuses-delete-at-expiry-hint = Dans ce TLD, clientRenewProhibited supprime le domaine à son expiration, sauf si la suppression est aussi bloquée.
state-delete-at-expiry = Résilié
act-release = Lever la suspension
act-release-title = Lever la suspension de { $name }
act-release-text = Son site web et sa messagerie fonctionnent à nouveau, sauf si une autre cause l’exclut du DNS.
act-release-button = Lever la suspension
act-lock = Verrouiller
act-lock-title = Verrouiller { $name }
act-lock-text = Il ne pourra être ni modifié, ni supprimé, ni transféré avant son déverrouillage.
act-lock-button = Verrouiller le domaine
act-unlock = Déverrouiller
act-unlock-title = Déverrouiller { $name }
act-unlock-text = Il pourra à nouveau être modifié, supprimé et transféré, sauf si un autre verrou s’applique.
act-unlock-button = Déverrouiller le domaine
act-delete = Supprimer
act-delete-title = Supprimer { $name }
act-delete-text = Le domaine est retiré du DNS. Son site web et sa messagerie cessent alors de fonctionner.
act-delete-button = Supprimer
act-restore = Restaurer
act-restore-title = Restaurer { $name }
act-restore-text = Le domaine redevient actif. Les années remboursées ne sont pas rétablies, et un domaine expiré est renouvelé.
act-restore-button = Restaurer le domaine
restore-report = Pourquoi a-t-il été supprimé, et pourquoi le restaurez-vous ?
restore-report-hint = Le registre conserve ce texte comme rapport de restauration.
act-approve = Approuver le transfert
act-approve-title = Approuver le transfert de { $name }
act-approve-text = Le domaine passe au nouveau bureau d’enregistrement sans attendre l’échéance.
act-approve-button = Approuver le transfert
act-reject = Refuser le transfert
act-reject-title = Refuser le transfert de { $name }
act-reject-text = Le domaine reste chez son bureau actuel, et le demandeur en est informé.
act-reject-button = Refuser le transfert
act-cancel = Annuler le transfert
act-cancel-title = Annuler le transfert de { $name }
act-cancel-text = Le domaine reste chez son bureau d’enregistrement actuel.
act-cancel-button = Annuler le transfert

## Registration

register-names = Enregistrer des domaines
answer = Résultat
available = disponible
available-to-staff = Registre uniquement
available-lacks-funds = Fonds insuffisants
taken = déjà pris
not-available = indisponible
register-title = Enregistrer { $name }
register-for = Durée d’enregistrement
register-button = { $n ->
    [one] Enregistrer le domaine
   *[other] Enregistrer { $n } domaines
}
register-many-title = { $n ->
    [one] Enregistrer { $n } domaine
   *[other] Enregistrer { $n } domaines
}
choose = Sélectionner
taken-by-you = déjà chez vous
first-year = Première année
renewal-costs = renouvellement à { $amount } par an
names-at-a-time = jusqu’à { $n } à la fois
names-free = { $n ->
    [one] { $n } disponible
   *[other] { $n } disponibles
}
names-taken = { $n ->
    [one] { $n } indisponible
   *[other] { $n } indisponibles
}

## Transfers

transfers-waiting = Transferts en attente
transfers-hint = échéance la plus proche d’abord
transfers-none = Aucun transfert en attente.
from = De
to = Vers
answer-until = Répondre avant le
transfer-in = Transférer un domaine
transfer-code-hint = Le titulaire l’obtient auprès du bureau d’enregistrement actuel.
transfer-title = Demander le transfert de { $name }
transfer-button = Demander le transfert

## Bulk actions

many-open = Actions groupées
many-title = Actions groupées
many-hint = Séparez-les par des espaces, des virgules ou des retours à la ligne, ou collez un tableau avec une colonne « name ».
names-unreadable = Impossible de lire le tableau : { $why }.
many-what = Action
many-renew = Renouveler
many-hold = Suspendre
many-release = Lever la suspension
many-lock = Verrouiller
many-unlock = Déverrouiller
many-approve = Approuver les transferts
many-reject = Refuser les transferts
many-delete = Supprimer
many-renew-title = { $n ->
    [one] Renouveler { $n } domaine
   *[other] Renouveler { $n } domaines
}
many-hold-title = { $n ->
    [one] Suspendre { $n } domaine
   *[other] Suspendre { $n } domaines
}
many-release-title = { $n ->
    [one] Lever la suspension de { $n } domaine
   *[other] Lever la suspension de { $n } domaines
}
many-lock-title = { $n ->
    [one] Verrouiller { $n } domaine
   *[other] Verrouiller { $n } domaines
}
many-unlock-title = { $n ->
    [one] Déverrouiller { $n } domaine
   *[other] Déverrouiller { $n } domaines
}
many-approve-title = { $n ->
    [one] Approuver { $n } transfert
   *[other] Approuver { $n } transferts
}
many-reject-title = { $n ->
    [one] Refuser { $n } transfert
   *[other] Refuser { $n } transferts
}
many-delete-title = { $n ->
    [one] Supprimer { $n } domaine
   *[other] Supprimer { $n } domaines
}
batch-all = toute la sélection
batch-left-out = { $n ->
    [one] { $n } domaine sera ignoré
   *[other] { $n } domaines seront ignorés
}
batch-names = { $n ->
    [one] { $n } domaine
   *[other] { $n } domaines
}
batch-hint = Les domaines modifiés avant votre confirmation sont ignorés.
batch-changed = Ignoré car modifié après votre vérification.
batch-done = Domaines traités : { $n } sur { $all }.
batch-waits = Domaines envoyés pour approbation : { $n } sur { $all }.
batch-missing = Ce domaine n’est pas enregistré.
batch-price-depends = Son prix dépend des autres domaines. Soumettez-le à nouveau après leur approbation.
batch-proved = Code accepté. Vous pouvez continuer.
batch-go-on = Continuer
batch-go-on-hint = Traite les domaines restants. Rien n’est appliqué deux fois.
batch-empty = Saisissez au moins un domaine.
batch-too-many = Vous avez saisi { $n } domaines. La limite est de { $most } à la fois.
why = Motif
what-changes = Modifications
not-done = non appliqué
not-known-yet = résultat inconnu

## Contacts

handle = Identifiant du contact
public-part = Données publiques
personal-data = Données personnelles
look-reason-hint = Par exemple « réclamation 4711 ». Inscrit au journal d’audit avec votre nom. Seul le personnel du registre peut le lire.
look-button = Afficher les données
look-noted = Votre consultation et son motif ont été inscrits au journal d’audit.
contacts-filter = Filtrer les contacts
contacts-filter-hint = Saisissez le début d’un identifiant de contact.
contacts-none = Aucun contact trouvé.
new-contact = Nouveau contact
contact-hint = Le nom et l’adresse sont stockés chiffrés. La politique du TLD détermine ce qui est public.
contact-create-title = Créer le contact { $name }
contact-create-button = Créer
contact-update-title = Modifier le contact { $name }
contact-delete-hint = Un contact ne peut être supprimé que si aucun domaine ne l’utilise.
full-name = Nom
organisation = Organisation
street = Rue
city = Ville
state-or-province = Région ou province
postal-code = Code postal
country = Pays
email = E-mail
phone = Téléphone
address = Adresse
used-by = Utilisé par
used-nowhere = Aucun domaine ne l’utilise.

## Hosts

addresses = Adresses IP
addresses-hint = Une par ligne. Uniquement pour les hôtes sous un domaine de ce registre (glue).
no-addresses = aucune
hosts-filter = Filtrer les hôtes
hosts-filter-hint = Saisissez le début d’un nom d’hôte.
hosts-none = Aucun hôte trouvé.
new-host = Nouvel hôte
host-create-title = Créer l’hôte { $name }
