# The texts of `en.ftl` in French. Remarks about them are there.

## Everywhere

thousands-separator = { "\u00A0" }
decimal-separator = ,
countries = FR MC
link = Ouvrez cette page pour continuer. Nous ne vous demanderons jamais votre mot de passe :
registrar = Le nom a été enregistré par { $registrar }, qui peut aussi vous aider.
end = Ceci est un message automatique. Merci de ne pas y répondre.
date = { $day } { $month } { $year }
and = { $first } et { $last }
month-1 = janvier
month-2 = février
month-3 = mars
month-4 = avril
month-5 = mai
month-6 = juin
month-7 = juillet
month-8 = août
month-9 = septembre
month-10 = octobre
month-11 = novembre
month-12 = décembre
claim-name = votre nom
claim-address = votre adresse postale
claim-email = votre adresse électronique
claim-phone = votre numéro de téléphone

## To holders

ask =
    .subject = { $name } : confirmez vos données avant le { $date }
    .text =
        Vous êtes titulaire de { $name }{ $others ->
            [0] .
            [one] { " " }et d'un autre nom de domaine.
           *[other] { " " }et de { $others } autres noms de domaine.
        }

        Un registre doit savoir qu'il peut joindre les titulaires de ses noms de domaine et que leurs données sont exactes. Aidez-nous à le vérifier : { $claims }. Vous avez jusqu'au { $date }. Après cette date, le nom ne fonctionne plus tant que ce n'est pas fait.
reminder =
    .subject = { $name } ne fonctionnera plus à partir du { $date }
    .text =
        Nous vous avons demandé de confirmer vos données de titulaire de { $name }{ $others ->
            [0] .
            [one] { " " }et d'un autre nom de domaine.
           *[other] { " " }et de { $others } autres noms de domaine.
        } Il reste à vérifier : { $claims }.

        Le { $date }, le nom cessera de fonctionner : ni pages web, ni courrier électronique. Une minute suffit pour l'éviter.
held =
    .subject = { $name } ne fonctionne plus
    .text =
        Nous vous avons demandé de confirmer vos données de titulaire de { $name }{ $others ->
            [0] .
            [one] { " " }et d'un autre nom de domaine.
           *[other] { " " }et de { $others } autres noms de domaine.
        } Il reste à vérifier : { $claims }. C'est pourquoi le nom ne fonctionne pas en ce moment : ni pages web, ni courrier électronique.

        Il fonctionnera de nouveau dès que ce sera fait. Le { $date }, il sera supprimé.
last-reminder =
    .subject = { $name } sera supprimé le { $date }
    .text =
        { $name } ne fonctionne pas, parce que vous n'avez pas confirmé vos données de titulaire. Il reste à vérifier : { $claims }.

        Le { $date }, le nom sera supprimé. Il fonctionnera de nouveau dès que vos données seront confirmées.
new-address =
    .subject = { $name } : est-ce votre nouvelle adresse électronique ?
    .text =
        Quelqu'un souhaite que nous utilisions cette adresse électronique pour le titulaire de { $name }. Si c'est vous, confirmez-la avant le { $date }. Sinon, vous n'avez rien à faire.
old-address =
    .subject = { $name } : votre adresse électronique va changer
    .text =
        Votre bureau d'enregistrement nous a indiqué que le titulaire de { $name } a une nouvelle adresse électronique. Si c'est exact, vous n'avez rien à faire.

        Si vous n'en savez rien, quelqu'un essaie peut-être de prendre votre nom de domaine. Vous pouvez arrêter le changement.
old-address-gone =
    .subject = { $name } : votre adresse électronique a changé
    .text =
        Votre bureau d'enregistrement nous a indiqué que le titulaire de { $name } a une nouvelle adresse électronique, et l'a vérifiée. Désormais, nous écrivons à la nouvelle. Si c'est exact, vous n'avez rien à faire.

        Si vous n'en savez rien, demandez tout de suite à votre bureau d'enregistrement.
objection =
    .subject = { $name } : quelqu'un demande vos données
    .text =
        Quelqu'un veut savoir qui est titulaire de { $name } et nous a dit pourquoi. Avant notre décision, vous pouvez donner votre avis jusqu'au { $date }.
registrant-message =
    .subject = Message concernant { $name }
    .text =
        Une personne a utilisé notre formulaire de contact pour vous écrire en tant que titulaire de { $name }.
        Elle ne verra votre adresse e-mail que si vous lui répondez.

        Nous n’avons vérifié ni l’expéditeur ni le message. Il ne provient ni du registre ni de votre bureau
        d’enregistrement. N’effectuez aucun paiement et ne communiquez aucun mot de passe ni code d’autorisation.

disclosed =
    .subject = { $name } : quelqu'un a reçu vos données
    .text =
        Nous avons donné à quelqu'un des données du titulaire de { $name }, parce que cette personne avait un intérêt légitime. Vous pouvez lire qui c'était, ce qui a été transmis et pourquoi.
registrant-link =
    .subject = { $name } : votre lien vers vos données d'enregistrement
    .text =
        Quelqu'un a demandé un lien vers les données que le registre détient sur le titulaire de { $name }. Ce lien est valable une heure. Ne le transférez pas. Si vous ne l'avez pas demandé, vous pouvez ignorer ce message.
domain-expired-in-zone =
    .subject = { $name } a expiré : renouvelez-le avant le { $date }
    .text =
        Votre domaine { $name } a expiré. Pour le conserver, faites-le renouveler avant le { $date }, { $time } UTC. Ensuite, son site web et sa messagerie ne fonctionneront plus, et vous risquez de le perdre.
domain-expired-locked =
    .subject = { $name } a expiré : renouvelez-le maintenant
    .text =
        Votre domaine { $name } a expiré. Son site web et sa messagerie ne fonctionnent plus. Le registre l'a verrouillé contre la suppression, mais il peut être supprimé quelques jours après la fin de ce verrou. Pour le conserver, faites-le renouveler maintenant.
domain-expired =
    .subject = { $name } a expiré : renouvelez-le avant le { $date }
    .text =
        Votre domaine { $name } a expiré. Son site web et sa messagerie ne fonctionnent plus. Pour le conserver, faites-le renouveler avant le { $date }, { $time } UTC. Sinon, il sera supprimé.
domain-deleted =
    .subject = { $name } a été supprimé : restaurez-le avant le { $date }
    .text =
        Votre domaine { $name } a été supprimé. Son site web et sa messagerie ne fonctionnent plus. Pour le conserver, faites-le restaurer avant le { $date }, { $time } UTC. Sinon, vous le perdrez et quelqu'un d'autre pourra l'enregistrer. Si vous n'en voulez plus, vous n'avez rien à faire.
help-registrar =
    .text = Adressez-vous pour cela à votre bureau d'enregistrement, { $registrar }.
help-registry =
    .text = Votre bureau d'enregistrement, { $registrar }, ne peut pas le faire pour le moment. Contactez le registre.
help-after-transfer =
    .text = Un transfert de votre bureau d'enregistrement, { $registrar }, vers un autre est en cours. Ensuite, demandez le renouvellement à celui qui gère le domaine, sauf si le transfert l'a déjà renouvelé.
help-soon =
    .text = N'attendez pas le dernier jour : votre bureau d'enregistrement peut supprimer le domaine plus tôt.
help-any =
    .text = Tout autre bureau d'enregistrement peut le restaurer pour vous avec son code de transfert.
help-any-with-new-code =
    .text = Tout autre bureau d'enregistrement peut le restaurer pour vous avec son code de transfert. Vous pouvez obtenir un nouveau code sur la page du registre destinée aux titulaires.

## To people who ask for data

confirm =
    .subject = { $name } : confirmez votre demande
    .text =
        Vous nous avez demandé des données du titulaire de { $name }. Confirmez avant le { $date } que cette adresse est la vôtre. Sinon, il ne se passera rien.

        Si vous n'avez rien demandé, vous n'avez rien à faire.
answer =
    .subject = { $name } : votre demande a reçu une réponse
    .text =
        Votre demande de données du titulaire de { $name } a reçu une réponse. Pour la lire, il vous faut le code que vous avez reçu lors de votre demande.

## To registrars

details = Les détails figurent dans vos messages, dans le panneau de contrôle ou par EPP.
unverified =
    .subject = Des titulaires de vos noms de domaine ne sont pas vérifiés
    .text = Des noms de vos clients sont retirés de la zone, ou le seront bientôt. { details }
transfer =
    .subject = Un transfert attend votre réponse
    .text = Un autre bureau d'enregistrement demande un ou plusieurs de vos noms de domaine. { details }
freeze =
    .subject = Votre compte de bureau d’enregistrement est gelé
    .text = Votre compte auprès du registre est gelé, car un tiers détient peut-être vos identifiants. Vous ne pouvez ni vous connecter ni rien modifier, et aucun domaine ne peut être transféré ailleurs. Vos domaines restent actifs. Contactez le registre : il peut annuler des modifications et lever le gel.
freeze-expiries =
    .text = Ces domaines expirent dans les 30 jours et ne sont pas renouvelés automatiquement (1 000 au plus sont cités). Demandez au registre de renouveler ceux que vous voulez garder : { $names }.
freeze-lifted =
    .subject = Le gel de votre compte est levé
    .text = Vous pouvez de nouveau vous connecter et gérer vos domaines. Si le registre a remplacé vos identifiants, il vous remet le nouveau mot de passe EPP, et il vous faut de nouveaux jetons d’API.
domain-changed =
    .subject = { $name } a été modifié
    .text =
        Ceci a changé pour { $name } : { $changes }. { $others ->
            [0] {""}
            [one] Un autre de vos domaines a aussi été modifié.
           *[other] { $others } autres de vos domaines ont aussi été modifiés.
        }
domain-changed-bulk =
    .text = Cette modification peut concerner d’autres domaines. Vérifiez aussi vos autres domaines : vous ne recevrez pas d’autre message à ce sujet.
domain-changed-registrant =
    .text = Si vous ne vous y attendiez pas, quelqu’un a peut-être pris le contrôle de votre domaine, avec son site et sa messagerie. Contactez immédiatement votre bureau d’enregistrement. S’il ne peut pas vous aider, contactez le registre, qui peut annuler la modification.
domain-changed-lock =
    .text = Vous recevez ce message en tant que contact de verrouillage du domaine. Si vous ne vous y attendiez pas, contactez immédiatement le registre.
domain-changed-registrar =
    .text = Vous recevez ce message en tant que bureau d’enregistrement du domaine. Vérifiez ses contacts de verrouillage dans le panneau de contrôle. Si vous ne vous y attendiez pas, le compte de l’un de vos utilisateurs a peut-être été volé. Contactez le registre, qui peut mettre fin au verrou.
change-name-servers = ses serveurs de noms
change-glue = les adresses d’un serveur de noms
change-ds = ses clés DNSSEC (enregistrements DS)
change-registrant = son titulaire ou ses coordonnées
change-registrar = son bureau d’enregistrement
change-publication = sa présence dans le DNS
change-lock-began = il a désormais un verrou de registre
change-lock-ended = son verrou de registre, auquel le registre a mis fin
change-lock-contacts = les contacts de son verrou, que le registre a remplacés
credential-changed =
    .subject = Les identifiants de votre compte ont été modifiés
    .text =
        Ceci a changé dans votre compte auprès du registre : { $kind ->
            [password] le mot de passe EPP
            [certificate] les certificats clients
            [network] les adresses IP autorisées
            [token] les jetons d’API
            [user] un utilisateur, ou sa connexion
           *[webhook] un webhook
        }. { $by ->
            [staff] La modification vient du personnel du registre.
           *[registrar] La modification a été faite avec l’un de vos identifiants.
        }

        Le journal d’audit du panneau de contrôle en indique l’auteur. Si vous ne vous y attendiez pas, gelez-y votre compte et contactez immédiatement le registre.
case-receipt =
    .subject = Nous avons reçu votre signalement concernant { $name }
    .text = Merci pour votre signalement concernant { $name }. Il s’agit du dossier { $case }. Nous l’examinerons et agirons si les preuves le justifient. Indiquez ce numéro si vous nous contactez à ce sujet.
report-update =
    .subject = Suite de votre signalement concernant { $name }
    .text = Vous nous avez signalé { $name } (dossier { $case }). { $event }
registrant-case-update =
    .subject = Dossier { $case } concernant votre domaine { $name }
    .text =
        Le registre a un dossier concernant votre domaine { $name }{ $others ->
            [0] {""}
           *[other] {" "}et { $others } de plus
        }. { $event } Indiquez le dossier { $case } pour toute question ou contestation.
case-event-refer = Nous avons demandé au bureau d’enregistrement d’enquêter.
case-event-hold = Nous avons suspendu le domaine. Son site et ses e-mails ne fonctionnent plus.
case-event-lock = Nous avons verrouillé le domaine contre les modifications, les transferts et la suppression.
case-event-redirect = Nous avons remplacé les serveurs de noms du domaine.
case-event-transfer = Nous avons transféré le domaine.
case-event-delete = Nous avons supprimé le domaine.
case-event-lifted = Nous avons levé une mesure.
case-event-resolved = Nous avons clos le dossier comme résolu. Ses suspensions et verrous sont levés.
case-event-unfounded = Nous avons clos le dossier comme non fondé. Ses suspensions et verrous sont levés.
case-event-duplicate = Nous avons clos le dossier, car un autre porte sur les mêmes faits.
case-referred =
    .subject = Dossier { $case } : veuillez intervenir sur { $name }
    .text =
        Le registre vous transmet { $name }{ $others ->
            [0] {""}
           *[other] {" "}et { $others } de plus
        }. Examinez les preuves du dossier { $case } dans le panneau de contrôle, agissez et répondez-y avant le { $date } à { $time } UTC.
case-measure =
    .subject = Dossier { $case } : mesure du registre pour { $name }
    .text =
        Le registre a pris une mesure pour { $name }{ $others ->
            [0] {""}
           *[other] {" "}et { $others } de plus
        } : { $measure ->
            [hold] retrait du DNS
            [lock] verrouillage
            [redirect] autres serveurs de noms
            [transfer] transfert
           *[delete] suppression
        }. Les détails figurent dans le dossier { $case } du panneau de contrôle, où vous pouvez répondre.
lock-request =
    .subject = Confirmez une demande concernant le verrou de registre de { $name }
    .text =
        Vous êtes désigné comme contact de verrouillage de { $name }. Il a été demandé au registre de { $change ->
            [lock] verrouiller le domaine
            [unlock] déverrouiller le domaine pendant { $minutes } minutes
            [contacts] remplacer les contacts de verrouillage
           *[remove] supprimer le verrou
        }. Ne confirmez, avant le { $date } à { $time } UTC, que si vous attendez cette demande. Sinon, refusez-la et prévenez votre bureau d’enregistrement.
case-due =
    .subject = Le dossier { $case } ({ $category }) arrive à échéance
    .text = Il faut agir dans le dossier { $case } avant le { $date } à { $time } UTC. Voir `namingo-admin case show { $case }`.
case-late =
    .subject = Le dossier { $case } ({ $category }) est en retard
    .text = Il fallait agir dans le dossier { $case } avant le { $date } à { $time } UTC. Voir `namingo-admin case show { $case }`.
case-unanswered =
    .subject = Dossier { $case } : un bureau d’enregistrement n’a pas répondu à temps
    .text = Le dossier revient au registre. Voir `namingo-admin case show { $case }`.
mass-change =
    .subject = Un nombre inhabituel de vos domaines a été modifié
    .text =
        En une heure, un nombre inhabituel de vos domaines a été modifié ou a fait l’objet d’une demande de transfert. Si ce n’était pas voulu, un mot de passe ou un jeton d’API a peut-être été volé. Gelez votre compte dans le panneau de contrôle et contactez le registre, qui peut annuler les modifications.

        Elles figurent dans votre journal d’audit.
balance =
    .subject = Votre solde est faible
    .text = Votre solde est épuisé ou presque. Sans paiement, des enregistrements peuvent être refusés. { details }
invoice-payable =
    .subject = Facture { $number } de { $seller }
    .text = Vous trouverez ci-joint votre facture de { $total }, en PDF et en facture électronique (UBL). Merci de régler { $payable } au plus tard le { $date }, avec la référence de paiement { $reference }.
invoice-reminder =
    .subject = Rappel : la facture { $number } de { $seller } est échue
    .text = La facture { $number } était payable le { $date }, et il reste { $payable } à régler. Merci de payer avec la référence { $reference }. La facture est jointe. Si vous venez de payer, ignorez ce rappel.
invoice-paid =
    .subject = Facture { $number } de { $seller }
    .text = Vous trouverez ci-joint votre facture de { $total }, en PDF et en facture électronique (UBL). Elle est réglée. Aucun virement n’est nécessaire.
invoice-corrected =
    .subject = Facture rectificative { $number } de { $seller }
    .text = Le document ci-joint remplace la facture { $original }. Seuls votre nom, votre adresse ou votre numéro de TVA ont changé. Le total de { $total }, l’échéance et la référence de paiement restent les mêmes. Ne la réglez pas une seconde fois.
credit-note =
    .subject = Avoir { $number } de { $seller }
    .text = Vous trouverez ci-joint votre avoir de { $total }, en PDF et en facture électronique (UBL). Le montant a été crédité sur votre compte.
prices =
    .subject = Vos prix changent
    .text = Le registre modifie des prix que vous payez. { details }

## To users of the control panel

user-invitation =
    .subject = Invitation au panneau de contrôle du registre
    .text = Vous êtes invité au panneau de contrôle du registre. Votre nom d’utilisateur est { $user }. Ouvrez ce lien dans les 7 jours pour choisir votre mot de passe et configurer une application d’authentification. Il est à usage unique.
user-password-reset =
    .subject = Réinitialisez votre mot de passe
    .text = Quelqu’un a demandé à réinitialiser le mot de passe de { $user }. Si ce n’est pas vous, ignorez cet e-mail. Sinon, ouvrez ce lien dans l’heure. Il est à usage unique et votre second facteur reste inchangé.
user-email-confirmation =
    .subject = Confirmez votre adresse e-mail
    .text = Cette adresse a été saisie pour l’utilisateur { $user } du panneau de contrôle du registre. Si c’est vous, ouvrez ce lien dans les 24 heures pour la confirmer. Sinon, ignorez cet e-mail.
user-email-change =
    .subject = Votre adresse e-mail va changer
    .text = Une nouvelle adresse e-mail a été saisie pour { $user }. Une fois confirmée, elle recevra les réinitialisations du mot de passe. Si vous ne vous y attendiez pas, changez votre mot de passe, ce qui annule la demande, et prévenez votre administrateur.
user-approval =
    .subject = Une demande attend votre approbation
    .text = Une modification attend une approbation, que vous pouvez donner en tant que { $user }. Examinez-la ici :
user-request-rejected =
    .subject = Votre demande a été refusée
    .text = Une modification que vous avez demandée en tant que { $user } a été refusée et n’a pas été appliquée. Lisez le motif ici :
user-inbox =
    .subject = Vos tâches en attente
    .text = Ces tâches attendent { $user }, par ordre d’échéance :
user-inbox-task =
    .text = - { $task }
user-inbox-end =
    .text = Vous pouvez désactiver cet e-mail quotidien sur la page de votre compte. Ouvrez votre boîte de réception ici :
user-codes-refused =
    .subject = Quelqu’un connaît peut-être votre mot de passe
    .text =
        Quelqu’un qui détient le mot de passe ou une session de { $user } a saisi 20 codes erronés de suite. Les codes de votre application d’authentification sont refusés jusqu’au changement de votre mot de passe.

        Réinitialisez-le sur la page de connexion, ou connectez-vous avec une clé d’accès ou un code de récupération et changez-le. Choisissez un mot de passe que vous n’avez jamais utilisé. Si ce n’est pas vous, prévenez immédiatement votre administrateur.
user-recovery-code =
    .subject = Un code de récupération a été utilisé
    .text = Un code de récupération de { $user } a servi à se connecter ou à confirmer une modification. Si ce n’est pas vous, prévenez immédiatement votre administrateur.
user-credentials-changed =
    .subject = Vos informations de connexion ont été modifiées
    .text = Le mot de passe ou un second facteur de { $user } a été modifié. Si vous ne vous y attendiez pas, prévenez immédiatement votre administrateur.

## To the registry's staff

request-due =
    .subject = { $name } : il reste { $hours ->
            [0] moins d'une heure
            [1] 1 heure
           *[other] { $hours } heures
        } pour une demande de divulgation
    .text =
        La demande de divulgation { $request } pour { $name } est encore ouverte. La réponse est attendue le { $date } à { $time } UTC. Voir `namingo-admin disclosure list`.
request-late =
    .subject = { $name } : une demande de divulgation est en retard
    .text =
        La demande de divulgation { $request } pour { $name } est encore ouverte. La réponse était attendue le { $date } à { $time } UTC. Voir `namingo-admin disclosure list`.
alert-brake =
    .subject = { $zone } : limite quotidienne de suspensions atteinte
    .text =
        Le titulaire { $holder } n'a pas été vérifié à temps : { $names } de ses domaines dans { $zone } devaient être suspendus aujourd'hui. La limite quotidienne (verify_brake) reporte cela à demain. S'il a plus de domaines que la limite ne le permet, le registre doit décider. Voir `namingo-admin verification show { $quoted }`.
alert-locked =
    .subject = { $zone } : des domaines verrouillés de { $holder } n'ont pas pu être supprimés
    .text =
        Le titulaire { $holder } n'a pas été vérifié à temps. { $names } de ses domaines dans { $zone } doivent être supprimés, mais ont le statut serverDeleteProhibited. Ils restent suspendus et seront supprimés au retrait de ce statut.
letters-dropped =
    .subject = Des e-mails au titulaire { $holder } ont été abandonnés
    .text =
        Trop de messages sont en attente pour le titulaire { $holder } : les nouveaux sont abandonnés. Quelqu'un tente peut-être de saturer cette boîte. Voir `namingo-admin verification show { $quoted }`.
mass-change-alert =
    .subject = Un nombre inhabituel de domaines de { $registrar } a été modifié
    .text =
        En une heure, les domaines du bureau d’enregistrement { $registrar } ont fait l’objet de { $names } modifications ou demandes de transfert du même type, et d’autres peuvent suivre. Demandez-lui si c’est voulu. Sinon, gelez son compte et annulez les modifications.

        Elles figurent dans le journal d’audit.
failures-begun =
    .subject = Vérifications en échec : { $checks }
    .text = Ces vérifications du registre échouent. Vous recevrez un autre e-mail quand ce sera terminé.
failures-ended =
    .subject = Résolu : { $checks }
    .text = Ces échecs sont terminés, ou le personnel les a acceptés. Ils avaient été signalés comme suit.
failures-item =
    .text = - { $id }: { $message }
failures-remedy =
    .text = `namingo-admin doctor` indique la marche à suivre, tout comme cette page :
service-silent =
    .subject = Le prestataire de vérification est injoignable depuis le { $date }
    .text =
        Le prestataire de vérification ne répond plus depuis le { $date }. Les e-mails qui en dépendent sont retardés. `namingo-admin mail status` affiche la dernière erreur.
test =
    .subject = Test
    .text =
        Ceci est un test du registre. L'envoi d'e-mails fonctionne.

## DNSSEC

dnssec-automated =
    .subject = { $name } : DNSSEC est désormais géré automatiquement
    .text =
        DNSSEC protège { $name } contre les réponses DNS falsifiées. Son opérateur DNS nous a transmis ses clés, et nous les tiendrons à jour automatiquement. Vous n'avez rien à faire.
dnssec-changed =
    .subject = { $name } : les clés DNSSEC ont été modifiées
    .text =
        Les clés DNSSEC (enregistrements DS) de { $name } ont été modifiées par son bureau d'enregistrement ou par le registre. Si vous ne vous y attendiez pas, contactez votre bureau d'enregistrement.
dnssec-removed =
    .subject = { $name } : DNSSEC a été désactivé
    .text =
        DNSSEC ne protège plus { $name } contre les réponses DNS falsifiées. Les services qui en dépendent, comme DANE pour la messagerie, peuvent cesser de fonctionner. Si vous ne vous y attendiez pas, contactez votre bureau d'enregistrement.
dnssec-problem =
    .subject = { $name } : DNSSEC demande votre attention
    .text =
        Nous ne pouvons pas mettre à jour les clés DNSSEC de { $name }, ou elles ne correspondent pas aux données de ses serveurs de noms. Son site web et sa messagerie peuvent devenir inaccessibles. Veuillez transmettre ce message à son opérateur DNS. Votre bureau d'enregistrement dispose des détails. Codes d'erreur : { $codes }.
