## Everywhere

registry = Registre
skip = Aller au contenu
menu = Menu
main-menu = Menu principal
search-everything = Rechercher
your-account = Votre compte :
back = Retour
change = Modifier
save = Enregistrer
confirm-settings = Modifier les paramètres
confirm-permissions = Définir les autorisations
confirm-seller = Définir les données de facturation
confirm-budget = Définir le budget
confirm-figures = Consigner les chiffres
confirm-names-reserved = Réserver
confirm-names-blocked = Bloquer
confirm-names-class = Définir la classe de prix
confirm-names-free-reserved = Libérer
confirm-names-free-blocked = Débloquer
confirm-names-free-class = Retirer la classe de prix
done = effectué
done-note = Effectué. ID de transaction :
check = Vérifier
continue = Continuer
export = Exporter en CSV
print = Imprimer
older = Plus anciens
at-least = au moins { $n }
nothing = Aucun
none = aucun
hidden = masqué
changed = modifié
reason = Motif
reason-hint = Communiqué au bureau d’enregistrement et inscrit au journal d’audit.
reason-audit-hint = Inscrit au journal d’audit. Le personnel peut le lire, ainsi que tout bureau d’enregistrement informé de la modification.
reason-general-hint = Inscrit au journal d’audit. Si la modification concerne un bureau d’enregistrement, ses utilisateurs ou ses objets, celui-ci peut le lire.
reason-all-hint = Communiqué à tous les bureaux d’enregistrement et inscrit au journal d’audit.
see-the-plan = Continuer
nothing-changes-yet = Vous pourrez tout vérifier à l’étape suivante.

## Dates and durations

month-1 = janv.
month-2 = févr.
month-3 = mars
month-4 = avr.
month-5 = mai
month-6 = juin
month-7 = juil.
month-8 = août
month-9 = sept.
month-10 = oct.
month-11 = nov.
month-12 = déc.
date = { $day } { $month } { $year }
date-and-time = { $date }, { $time }
ahead = dans { $span }
ago = il y a { $span }
relative-years = { $n } ans
relative-months = { $n } mois
relative-days = { $n } jours
until = jusqu’au { $date }
since = depuis le { $date }
years = { $n ->
    [one] { $n } an
   *[other] { $n } ans
}
months = { $n } mois
days = { $n ->
    [one] { $n } jour
   *[other] { $n } jours
}
hours = { $n ->
    [one] { $n } heure
   *[other] { $n } heures
}
minutes = { $n ->
    [one] { $n } minute
   *[other] { $n } minutes
}
seconds = { $n ->
    [one] { $n } seconde
   *[other] { $n } secondes
}

## Menu

menu-domains = Domaines
menu-contacts = Contacts
menu-hosts = Hôtes
menu-transfers = Transferts
menu-registrars = Bureaux d’enregistrement
menu-zones = TLD
menu-reserved = Noms réservés et premium
menu-prices = Tarifs
menu-promotions = Promotions
menu-account = Solde
menu-invoices = Factures
menu-cluster = Cluster
menu-epp = Activité EPP
menu-approvals = Approbations
menu-disclosure = Divulgation
menu-journal = Journal d’audit
menu-public-settings = Services publics
menu-people = Utilisateurs et rôles
menu-messages = Messages
menu-access = Accès EPP
menu-drafts = Brouillons
menu-verification = Vérification

## Errors

problem-log-in = Connectez-vous pour continuer
problem-log-in-text = Votre session a pris fin.
problem-missing = Page introuvable
problem-missing-text = Vérifiez l’orthographe. L’objet appartient peut-être à un autre bureau d’enregistrement.
problem-missing-staff = Vérifiez l’orthographe. L’objet a peut-être été supprimé.
problem-forbidden = Vous n’avez pas l’autorisation requise
problem-forbidden-text = Demandez à un administrateur de modifier votre rôle.
problem-foreign = Requête bloquée
problem-foreign-text = Cette requête provient d’un autre site : rien n’a été modifié. Ouvrez la page dans la console et réessayez.
problem-malformed = Ce formulaire est illisible
problem-malformed-text = Rien n’a été modifié. Revenez en arrière et envoyez-le à nouveau.
problem-too-large = Ce formulaire est trop volumineux
problem-too-large-text = Ce formulaire est limité à { $size }, fichiers compris. Rien n’a été modifié. Revenez en arrière, puis raccourcissez la saisie ou choisissez un fichier plus petit.
problem-busy = Le registre est surchargé
problem-busy-text = La demande n’a pas abouti. Réessayez dans un instant.
problem-too-many = Trop de requêtes
problem-too-many-text = Votre adresse IP a atteint la limite. Rien n’a été modifié. Réessayez dans { $n } min.
problem-refused = Impossible de traiter cette demande
problem-unavailable = Temporairement indisponible
problem-behind-text = Ce nœud n’est pas à jour et ne peut pas confirmer votre session.
problem-behind-page = Rechargez cette page plus tard ou utilisez un autre nœud.
problem-behind-form = Cette tentative n’a pas été traitée, mais une précédente l’a peut-être été. Rechargez cette page plus tard pour renvoyer le formulaire.
problem-fault = Une erreur s’est produite
problem-fault-text = Si vous faisiez une modification, vérifiez si elle a été appliquée. Les détails figurent dans le journal du nœud.
unavailable-no-leader = Le cluster n’a pas de leader : impossible d’enregistrer. Réessayez dans quelques secondes.
unavailable-unknown = Le délai est dépassé ; la modification a peut-être été enregistrée.
unavailable-busy = Le registre est surchargé. Réessayez.
unavailable-over-budget = Votre quota d’écritures est épuisé. Réessayez dans quelques minutes.
unavailable-clock = Impossible d’enregistrer : les horloges des nœuds sont désynchronisées.
unavailable-restore-hold = Le registre a été restauré à partir d’une sauvegarde et ne peut pas enregistrer cette modification avant sa remise en service. Réessayez plus tard.
unavailable-node = Ce nœud ne peut rien enregistrer pour le moment. Réessayez.
outcome-internal = Une erreur interne s’est produite.
outcome-late = La demande a expiré, ou quelqu’un a modifié l’objet entre-temps.

## Overview

waiting-none = Vous êtes à jour.
names = Domaines
registrars = Bureaux d’enregistrement
nodes = Nœuds
messages = Messages
task-transfer-goes = Sans réponse, le transfert est approuvé automatiquement.
task-transfer-stays = Sans réponse, le transfert est annulé.
task-certificate-text = Ajoutez le nouveau dès maintenant. Les deux restent valides jusqu’à l’expiration de l’ancien.
task-messages-text = Ils figurent aussi dans votre file d’attente EPP.
suspended-own = Votre compte est suspendu : vous ne pouvez rien enregistrer ni modifier. Contactez le registre.
show-numbers = Afficher le tableau
day = Jour
names-a-day = Domaines par jour
names-a-day-label = Domaines ajoutés ou retirés ces 30 derniers jours : { $n }.
registered = enregistrés
moved-in = transferts entrants
gone = supprimés ou transferts sortants
epp-a-day = Commandes EPP par jour
epp-a-day-label = Commandes envoyées ces 30 derniers jours : { $n }.
carried-out = réussies
were-refused = refusées
expiry-weeks = Expirations des 8 prochaines semaines
expiry-weeks-label = Domaines expirant dans les 8 prochaines semaines : { $n }.
week-from = Semaine du

## Search

search-title = Résultats pour « { $text } »
search-nothing = Aucun résultat.
search-register = Vérifier la disponibilité

## Review step

plan-lede = Vérifiez les détails. Rien ne se passe avant votre confirmation.
plan-steps = Étapes
plan-step-form = Détails
plan-step-read = Vérification
plan-step-done = Terminé
plan-step-colleague = Approbation
plan-hint = Si quelqu’un modifie cet élément entre-temps, vous devrez le vérifier à nouveau.
plan-charged = Débité
plan-charged-text = du compte du bureau d’enregistrement
plan-approval = Approbation
plan-approval-one = Requise
plan-approval-one-text = un second utilisateur doit approuver
plan-told = Notifiés
plan-told-text = { $n ->
    [0] aucun autre bureau ne reçoit de message
    [one] bureau reçoit un message
   *[other] bureaux reçoivent un message
}
plan-created = Création de { $name }
plan-changed = Modifications de { $name }
plan-deleted = Suppression de { $name }
plan-stale = Les détails ont changé depuis votre vérification : la demande n’a pas abouti. Vérifiez-les à nouveau.
plan-failed = La demande n’a pas abouti.
send-for-approval = Envoyer pour approbation
service-create = { $years ->
    [one] Enregistrement, { $years } an
   *[other] Enregistrement, { $years } ans
}
service-renew = { $years ->
    [one] Renouvellement, { $years } an
   *[other] Renouvellement, { $years } ans
}
service-auto-renew = Renouvellement automatique
service-transfer = { $years ->
    [0] Transfert
    [one] Transfert, { $years } an
   *[other] Transfert, { $years } ans
}
service-restore = Restauration
free-of-charge = gratuit : le registre renonce aux frais
import-source = Empreinte de la source
claims-verified = Vérifié
claims-failed = Inexact
claims-insufficient = Justificatifs supplémentaires demandés
rule-applies = S’applique
listed-omitted = Noms non affichés
key-epoch = Clé
seller-alone = Plafond quotidien par utilisateur sans approbation
seller-company = Numéro d’entreprise
seller-tax-due = Taxe exigible
seller-tax-invoice = à la facturation
seller-tax-payment = à chaque paiement
seller-invoice-day = Jour de facturation
seller-payment-days = Délai de paiement en jours
token-discount = Remise
token-uses = Utilisations
token-classes = Classes tarifaires
names-text = actuellement enregistrés
nodes-text = dans le cluster
