## Pages that a registrant opens from a mail

link-title = Est-ce bien votre adresse e-mail ?
link-text = Cette adresse a été indiquée comme celle du titulaire de :
link-more-names = et d’autres
link-yes = Oui, c’est la mienne
link-no = Non, ce n’est pas la mienne
link-sure = Confirmez-vous que ce n’est pas la vôtre ?
link-sure-text = Si nous n’avons pas d’autre adresse du titulaire, nous lui en demanderons une. D’ici là, ces domaines peuvent cesser de fonctionner :
link-sure-yes = Ce n’est pas la mienne
link-stop = Annuler le changement de votre adresse e-mail ?
link-stop-text = Nous avons reçu une demande de changement de votre adresse e-mail. Si elle ne vient pas de vous, annulez-la. Elle concerne :
link-stop-yes = Annuler le changement
link-stop-foot = Si la nouvelle adresse est la vôtre, vous pouvez fermer cette page.
link-thanks = Merci
link-known = Vous avez déjà confirmé cette adresse.
link-confirmed = Votre adresse e-mail est confirmée.
link-denied = Nous n’utiliserons pas cette adresse pour ce titulaire.
link-stopped = Votre adresse e-mail n’a pas été modifiée. Demandez à votre bureau d’enregistrement qui a fait cette demande.
link-nothing-else = Vous n’avez rien d’autre à faire.
link-rest = Nous devons encore vérifier { $claims } avant le { $date }.
link-registrar = Votre bureau d’enregistrement peut aussi s’en charger.
link-prove = Vérifier maintenant
link-log = Voir qui a reçu vos données
link-objection = Quelqu’un demande vos données pour { $name }
link-service = Vérifiez votre identité
link-service-text = Notre prestataire effectue ce contrôle. Il nous indique seulement si vos données sont exactes.
link-service-go = Passer à la vérification
link-service-silent = Le prestataire de vérification est indisponible. Veuillez réessayer demain.
claim-name = votre nom
claim-address = votre adresse postale
claim-email = votre adresse e-mail
claim-phone = votre numéro de téléphone
problem-dead = Ce lien est invalide ou a expiré
problem-dead-text = Ouvrez notre e-mail le plus récent et utilisez le lien complet.

## Verification cases

cases-lede = { $leaving }, { $waiting }.
cases-leaving = { $n ->
    [0] Aucun domaine ne sera suspendu demain
    [one] { $n } domaine sera suspendu demain
   *[other] { $n } domaines seront suspendus demain
}
cases-waiting = { $n ->
    [0] aucun dossier à examiner
    [one] { $n } dossier à examiner
   *[other] { $n } dossiers à examiner
}
cases-none = Aucune vérification en cours.
proof-name = Nom
proof-address = Adresse
proof-email = E-mail
proof-phone = Téléphone
proof-state-open = non demandé
proof-state-wanted = vérification requise
proof-state-verified = vérifié
proof-state-false = inexact
proof-verified-since = vérifié le { $date }
case-wanted = Manquant
case-review = à examiner
case-braked = en pause : limite quotidienne de suspensions atteinte
case-unsent = en pause : e-mail pas encore envoyé
case-out = suspendu
case-asked = en attente du titulaire
case-leaves = les domaines sont suspendus
case-deleted = les domaines sont supprimés
case-leaves-on = suspension le { $date }
case-deleted-on = suppression le { $date }
case-names = { $n ->
    [one] { $n } domaine
   *[other] { $n } domaines
}
case-was-extended = Délai de vérification prolongé
case-was-held = Domaines non vérifiés suspendus
case-was-withdrawn = Dossier de vérification retiré
case-extend = Prolonger le délai
case-hold = Suspendre les domaines maintenant
case-withdraw = Retirer le dossier
case-days = Jours
case-level = Niveau de risque
case-open = Demander une vérification
case-open-title = Demander une vérification au titulaire de { $name }
judge-title = Examiner les justificatifs
judge-of = Justificatifs de { $name }
judge-leave = aucun changement
judge-good = exact
judge-wrong = inexact
judge-back = demander d’autres justificatifs
name-out = suspendu jusqu’à la vérification du titulaire
name-asked = vérification du titulaire en attente
name-lapsed = supprimé car le titulaire n’a pas justifié :
name-free = aucune vérification requise
