## The public form

ask-title = Demander les données d’un titulaire
ask-lede = La plupart des données des titulaires ne sont pas publiques. Si vous avez un intérêt légitime, vous pouvez les demander ici gratuitement.
ask-nowhere = Ces données sont détenues par les bureaux d’enregistrement. Trouvez celui du domaine via WHOIS ou RDAP et contactez-le.
ask-ground = Base légale
ask-why = Pourquoi avez-vous besoin de ces données ?
ask-why-hint = Décrivez le droit en cause et l’usage prévu des données. Ne joignez aucun document.
ask-name = Votre nom
ask-name-hint = Le titulaire peut voir qui a reçu ses données et pourquoi.
ask-email-hint = Nous y enverrons un lien de confirmation et notre réponse.
ask-field = Titulaire : { $field }
ask-urgent = Une vie est en danger ou une attaque est en cours
ask-button = Envoyer la demande
ask-hint = Nous répondons dans les 72 heures suivant votre confirmation.
ask-not-here = Saisissez un domaine relevant d’un TLD de ce registre.
ask-name-wrong = Saisissez votre nom sur une ligne, 200 caractères au plus.
ask-email-wrong = Saisissez une adresse e-mail valide.
ask-why-wrong = Expliquez votre besoin en 4 000 caractères au plus.
ask-fields-none = Sélectionnez les données souhaitées.
ask-free = Ce domaine n’est pas enregistré : il n’y a pas de données.
ask-registrar = Nous ne détenons pas les données de ce titulaire. Contactez le bureau d’enregistrement du domaine.
ask-sent-title = Confirmez votre demande
ask-sent = Un lien va être envoyé à { $address }. Ouvrez-le sous 24 heures, sinon la demande expirera.
ask-code = Votre code d’accès
ask-code-text = Conservez ce code. Il ne sera plus affiché et il sera nécessaire pour consulter les données.
domain-name = Nom de domaine
data-name = nom
data-address = adresse postale
data-email = adresse e-mail
data-phone = numéro de téléphone
ground-crime = infraction pénale
ground-rights = atteinte à des droits
ground-dispute = litige sur le domaine
ground-security = attaque de réseaux ou de systèmes
who-authority = Autorité
who-csirt = CSIRT
who-dispute = Organisme de règlement des litiges
who-anyone = Toute autre personne

## A request, as the requester sees it

request-title = Votre demande
request-unconfirmed = Confirmez que vous êtes l’auteur de cette demande. Nous la traiterons ensuite.
request-open = Nous avons reçu votre demande et répondrons d’ici le { $time }.
request-granted-text = Votre demande est acceptée. Saisissez le code d’accès reçu lors de son envoi.
request-refused-text = Votre demande a été refusée.
request-public-text = Les données demandées sont publiques. Consultez le domaine via WHOIS ou RDAP.
request-not-held-text = Nous ne détenons pas ces données. Le domaine n’est pas enregistré, ou seul son bureau les détient.
request-unconfirmed-state = non confirmée
request-open-state = ouverte
request-proposed-state = en attente d’approbation
request-granted-state = acceptée
request-refused-state = refusée
request-public-state = déjà publique
request-not-held-state = données non détenues
request-fields = Données demandées
request-given = Données divulguées
request-confirm = Confirmer la demande
request-confirm-hint = Si cette demande ne vient pas de vous, vous pouvez fermer cette page.
request-data = Données du titulaire
request-data-hint = À la date de notre décision. À n’utiliser que pour la finalité indiquée.
request-code = Code d’accès
request-code-hint = Les données sont disponibles jusqu’au { $time }. Cinq codes erronés les verrouillent.
request-read = Afficher les données
copy-code-wrong = Code incorrect. Essais restants : { $n }.
copy-closed = Trop de codes incorrects. Envoyez une nouvelle demande si vous avez encore besoin des données.
copy-gone = Les données ne sont plus disponibles. Elles sont conservées sept jours.

## The disclosure queue

desk-lede = Demandes ouvertes : { $n }. Un délai dépassé ne vaut ni acceptation ni refus.
desk-waiting = Demandes ouvertes
desk-waiting-none = Aucune demande ouverte.
desk-answered = Décisions récentes
desk-answered-none = Aucune demande tranchée pour le moment.
desk-time = Échéance
desk-left = reste { $n } h
desk-late = { $n } h de retard
desk-who = Demandeur
desk-allowed = Données communicables
desk-decides = Examinateurs
desk-people = { $n ->
    [0] aucun : décision automatique
    [one] { $n } personne
   *[other] { $n } personnes
}
desk-holder = Le titulaire
tell-before = peut d’abord s’opposer
tell-after = est informé ensuite
tell-later = est informé ensuite, avec un délai si le secret est requis
urgent = urgent
urgent-text = Une vie est en danger ou une attaque est en cours.
quiet-text = Le demandeur souhaite que le titulaire ne soit pas informé.
desk-received = Reçue
desk-heard = Opposition possible jusqu’au
desk-proposed = Proposé
desk-refuse = Refuser la demande
desk-approve = Approuver la décision
desk-answered-on = Tranchée
desk-by-rule = automatiquement, selon la politique
desk-holder-knows = E-mail au titulaire prévu le
desk-read = Consultée par le demandeur
desk-petition = Déclaration du demandeur
desk-objection = Réponse du titulaire
desk-data = Données à divulguer
desk-data-hint = Uniquement les champs demandés et autorisés par la politique.
desk-propose-hint = Sélectionnez les données à divulguer. Sans sélection, la demande est refusée.
desk-requester-name = Nom du demandeur
desk-requester-reason = Motif du demandeur
desk-reason-hint = Communiqué au demandeur.
desk-reason-missing = Saisissez un motif de 4 000 caractères au plus. Il est communiqué au demandeur.
desk-refuse-title = Refuser la demande concernant { $name }
desk-give-title = Divulguer les données de { $name } : { $fields }
desk-confirm = Confirmer la décision

## Requester accounts

requesters = Comptes de demandeurs
requesters-lede = Les demandes de ces comptes n’exigent pas de confirmation par e-mail.
requesters-none = Aucun compte pour des autorités, CSIRT ou organismes de règlement des litiges.
requester-new = Nouveau compte
requester-open = Créer le compte
requester-replace = Remplacer le jeton
requester-close = Fermer le compte
requester-closed = fermé
requester-name = Compte
requester-name-hint = Minuscules, chiffres et tirets. Ce nom n’est pas stocké de façon confidentielle. Ne saisissez aucune donnée personnelle. Choisissez un nom neutre si les demandes peuvent être secrètes.
requester-organisation-hint = Ce nom n’est pas stocké de façon confidentielle. Ne saisissez aucune donnée personnelle. Choisissez un nom neutre si les demandes peuvent être secrètes.
requester-person = Personne responsable
requester-secret = Jeton
requester-secret-hint = Copiez-le maintenant, il ne sera plus affiché. Envoyez-le sous la forme « Authorization: Bearer ACCOUNT.TOKEN ».
requester-secret-wrong = Un jeton compte 32 chiffres hexadécimaux. Utilisez le nouveau ci-dessous.
requester-reason-hint = Vérifiez le demandeur en appelant un numéro public, et notez ce numéro ici. Seul le personnel du registre peut le lire.

## The published policy

policy-title = Politique de données des titulaires de .{ $zone }
policy-was = En vigueur du { $from } au { $until }
policy-json = Afficher en JSON
policy-from = En vigueur depuis le
policy-until = Jusqu’au
policy-versions = Toutes les versions
policy-publish-none = Le pays et la région du titulaire sont publics, ainsi que les données que son bureau rend publiques.
policy-publish = Pour les personnes morales, sont publics : { $fields }. Pour les particuliers, seules les données rendues publiques par le bureau le sont.
policy-verification = Vérification des titulaires
policy-verify-none = Le registre ne vérifie pas les titulaires. Leurs bureaux s’en chargent.
policy-level = Risque
policy-want = Données à vérifier
policy-meanwhile = D’ici là, le domaine
meanwhile-in = est résolu
meanwhile-out = est enregistré mais non résolu
meanwhile-none = ne peut pas être enregistré
policy-asked-on = Requise
asked-on-create = à l’enregistrement
asked-on-registrant = au changement de titulaire
asked-on-transfer = après un transfert
asked-on-renew = au renouvellement, si la dernière vérification est ancienne
asked-on-change = quand des données vérifiées changent
policy-days = Délai de réponse avant suspension
policy-hold-days = Délai entre suspension et suppression
policy-failed-days = Délai pour corriger des données inexactes
policy-facts = Facteurs de risque
fact-abroad = une adresse à l’étranger
fact-phone-elsewhere = un numéro d’un autre pays que l’adresse
fact-mail-throwaway = une adresse e-mail jetable
fact-implausible = des données invraisemblables
fact-label = certains mots dans le domaine
fact-registrar = certains bureaux d’enregistrement
fact-names = un grand nombre de domaines
fact-lapsed = un domaine déjà supprimé faute de vérification
policy-phone = Obligatoire pour chaque titulaire.
policy-disclosure = Divulgation des données non publiques
policy-disclosure-none = Le registre ne divulgue aucune donnée. Contactez le bureau d’enregistrement du domaine.
policy-clock = Nous répondons sous 72 heures, ou sous 24 heures si une vie est en danger ou une attaque en cours. Les demandes non prévues par cette politique sont refusées.
policy-year = Demandes en { $year }
policy-requests = Demandes
policy-median = Délai de réponse médian en heures
policy-late = Réponses tardives
policy-cases = Vérification en { $year }
policy-median-days = Délai de réponse médian des titulaires en jours
policy-count-reason = Dossiers pour le motif « { $word } »
policy-count-level = Dossiers de risque « { $word } »
policy-count-end-verified = Dossiers clos après vérification
policy-count-end-withdrawn = Dossiers retirés
policy-count-end-lapsed = Dossiers clos par suppression
policy-count-end-empty = Dossiers sans domaine restant
policy-count-names-out = Domaines suspendus
policy-count-names-deleted = Domaines supprimés
policy-count-names-restored = Domaines restaurés
policy-count-mails = E-mails de vérification mis en file d’attente
fewer-than-5 = moins de 5

## What a registrant sees

log-page = Vos données
log-lede = Nous ne divulguons de données non publiques que sur une base légale. Les divulgations confidentielles apparaissent ici plus tard.
log-title = Qui a reçu vos données
log-none = Aucune divulgation à afficher.
objection-title = Quelqu’un demande vos données
objection-asked = Demandeur : { $who }. Nom : { $name }. Base légale : { $ground }. Données demandées : { $fields }.
objection-text = Que devons-nous savoir avant de décider ?
objection-hint = Facultatif. Votre réponse n’est pas communiquée au demandeur.
objection-button = Envoyer la réponse
objection-thanks = Merci. Nous tiendrons compte de votre réponse avant de décider.
objection-late = Cette demande a déjà été tranchée.
desk-awaits-registrant = Le titulaire peut s’y opposer jusqu’au { $date }.
desk-awaits-colleague = Un collègue doit approuver votre décision.
desk-registrant-changed = Le titulaire ou ses données ont changé après l’arrivée de la demande. Vérifiez qu’elle s’applique aussi aux données actuelles.
desk-decide = Prendre une décision
desk-decide-again = Proposer une autre décision

## Requests by letter

did-disclosure-enter = Demande de divulgation saisie à partir d’un courrier
letter-enter = Saisir un courrier
letter-lede = Pour une demande reçue par courrier ou par e-mail. Le demandeur ne reçoit aucun e-mail du registre. Vous rédigez la réponse.
letter-arrived = Date de réception
letter-arrived-hint = Le délai court à partir du début de ce jour (UTC).
letter-kind-hint = Vérifiez une organisation en appelant un numéro publié.
letter-ground-rights = atteinte aux droits du demandeur
letter-name = Nom du demandeur
letter-name-hint = Le titulaire peut voir qui a reçu ses données.
letter-name-wrong = Saisissez le nom sur une ligne, en 200 caractères au plus.
letter-email-hint = Facultatif. Rien n’y est envoyé.
letter-why-hint = Le motif de la demande, la référence du courrier et l’adresse de réponse.
letter-why-wrong = Indiquez le motif de la demande, en 4 000 caractères au plus.
letter-quiet = Le demandeur demande de ne pas encore informer le titulaire
letter-fields-none = Sélectionnez les données demandées dans le courrier.
letter-no-legal-basis = La politique de ce TLD ne prévoit encore aucune base légale de divulgation. Ajoutez-en dans les réglages avancés de la politique, puis saisissez le courrier. Si seuls les bureaux d’enregistrement détiennent les données, renvoyez le demandeur vers celui du domaine.
letter-edit-policy = Modifier la politique
letter-title = Saisir la demande concernant { $name }
letter-button = Enregistrer la demande
letter-will-be-refused = La politique du TLD n’accorde aucune de ces données à ce demandeur sur cette base légale. La demande sera donc refusée immédiatement.
letter-will-be-public = Ces données sont publiques. La demande sera donc close immédiatement.
letter-will-be-not-held = Le registre n’a pas de titulaire pour ce nom. La demande sera donc close immédiatement.
letter-by = par courrier
letter-answer-title = Vous envoyez la réponse
letter-answer = Cette demande est arrivée par courrier. Le registre n’a donc pas informé le demandeur.
letter-answer-granted = Cette demande est arrivée par courrier. Le registre n’a donc pas informé le demandeur. Vous pouvez afficher les données pour votre réponse jusqu’au { $time }.
