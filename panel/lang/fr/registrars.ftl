## Poll messages

messages-none = Aucun message non lu.
messages-waiting = { $n ->
    [one] { $shown } message non lu dans votre file EPP
   *[other] { $shown } messages non lus dans votre file EPP
}
message-number = message { $id }
message-read = Marquer comme lu
message-read-hint = Il est aussi retiré de votre file d’attente EPP.

## EPP activity

epp-lede = Commandes EPP et nos réponses des 90 derniers jours.
epp-refused = Refusées
epp-all = Toutes
epp-none = Aucune commande correspondante ces 90 derniers jours.
epp-filter = Filtrer les commandes
epp-filter-hint = Saisissez un domaine, une commande, un code de résultat ou un ID de transaction (clTRID ou svTRID).
epp-silent = Le nœud { $nodes } n’a pas répondu : ses commandes ne sont pas affichées.
epp-why-title = Motif du refus de { $name }
epp-done-title = { $name } : réussite
epp-syntax = La commande ne respecte pas le schéma EPP et n’a pas été traitée.
name-and-reason = Objet et motif
result-code = Code de résultat
what-to-do = Comment corriger
sent-hint = Les mots de passe, codes d’autorisation et données personnelles sont masqués.
sent-at = Envoyée
client-trid = ID de transaction client (clTRID)
server-trid = ID de transaction serveur (svTRID)
answered-in = réponse en { $ms } ms du nœud { $node }
short-syntax = EPP non valide
short-exists = existe déjà
short-not-found = introuvable
short-not-sponsor = appartient à un autre bureau
short-authinfo-wrong = code d’autorisation incorrect
short-status-prohibits = verrouillé
short-expiry-mismatch = date d’expiration incorrecte
short-reserved = réservé
short-pending-transfer = transfert en attente
advice-usual = Corrigez le problème indiqué et renvoyez la commande.
advice-syntax = Validez la commande avec le schéma. Respectez l’ordre des éléments et déclarez chaque extension à la connexion.
advice-exists = Choisissez un autre nom. Si vous aviez déjà envoyé cette commande, le premier essai a peut-être réussi.
advice-not-found = Vérifiez l’orthographe. Si l’objet n’existe pas encore, créez-le puis réessayez.
advice-not-sponsor = Demandez un transfert avec le code d’autorisation du titulaire.
advice-authinfo-wrong = Demandez un nouveau code d’autorisation au titulaire. Les codes expirent.
advice-status-prohibits = Retirez d’abord le statut. S’il commence par « server », contactez le registre.
advice-expiry-mismatch = Vérifiez la date d’expiration actuelle. Si elle a déjà changé, le renouvellement a réussi.
advice-reserved = Contactez le registre au sujet de ce nom.
advice-pending-transfer = Attendez la fin ou l’annulation du transfert en cours.
advice-host-repeated = N’indiquez chaque serveur de noms qu’une fois.
advice-registrant-required = Créez un contact et désignez-le comme titulaire.
advice-contact-required = Ajoutez un contact du type manquant.

## Access

certificate = Certificat
certificates = Certificats clients
certificate-next = Ajouter un certificat
certificate-old = Révoquer un certificat
certificate-pem = Certificat (PEM)
certificate-hint = Deux certificats peuvent être actifs à la fois, pour une rotation sans interruption.
certificate-add = Continuer
certificate-withdraw = Révoquer
certificate-ambiguous = Ces certificats ne forment pas une chaîne. Collez uniquement votre certificat client.
certificate-unreadable = Ce certificat n’est pas valide. Collez tout le texte de « BEGIN CERTIFICATE » à « END CERTIFICATE ».
no-certificates = Aucun certificat client requis.
expires = Expiration
not-known = inconnu
allowed-from = Adresses IP autorisées
allowed-from-hint = Une adresse ou un réseau par ligne. Laissez vide pour tout autoriser.
from-anywhere = toute adresse
networks-save = Continuer
network-unreadable = Saisissez des adresses IP ou des réseaux valides, comme 192.0.2.18 ou 2001:db8::/32.
access-title = Modifier l’accès EPP

## Registrars

client-id = Identifiant client
client-id-hint = 3 à 16 lettres, chiffres ou tirets. Non modifiable ensuite.
state = Statut
active = Actif
suspended = Suspendu
suspended-since = Suspendu depuis le { $date }.
with-us-since = Accrédité le
with-us-since-date = accrédité le { $date }
accredit = Accréditer un bureau
accredit-title = Accréditer { $name }
accredit-button = Accréditer le bureau
profile = Profil
iana-id = Identifiant IANA
website = Site web
abuse-email = E-mail pour les abus
abuse-phone = Téléphone pour les abus
epp-password = Mot de passe EPP
epp-password-hint = 8 caractères au moins. Copiez-le maintenant, il ne sera plus affiché.
epp-sessions = Sessions EPP
registrar-suspend = Suspendre le bureau
registrar-suspend-title = Suspendre { $name }
registrar-suspend-text = Ses connexions sont fermées et il ne peut plus rien enregistrer ni modifier avant d’être rétabli. Ses domaines restent actifs et sont renouvelés.
registrar-trust = Accepter les attestations
registrar-trust-title = Accepter les attestations de { $name }
registrar-decline = Ne plus accepter les attestations
registrar-decline-title = Ne plus accepter les attestations de { $name }
registrar-distrust = Révoquer les attestations
registrar-distrust-title = Révoquer les attestations de { $name }
attests-yes = Ce bureau peut vérifier les titulaires. Le registre ne contrôle pas à nouveau leurs données.
attests-no = Le registre n’accepte pas les attestations de ce bureau sur les titulaires.
status-tolerance = Tolérance des statuts
tolerance-on = Ce bureau peut ajouter un statut déjà présent et en retirer un absent.
tolerance-off = Ce bureau reçoit une erreur s’il ajoute un statut déjà présent ou en retire un absent.
registrar-tolerant = Activer la tolérance
registrar-tolerant-title = Activer la tolérance des statuts pour { $name }
registrar-strict = Désactiver la tolérance
registrar-strict-title = Désactiver la tolérance des statuts pour { $name }
distrust-since = Révoquer les attestations depuis le
distrust-hint = Les titulaires concernés sont à nouveau invités à se faire vérifier, par lots quotidiens.
registrar-delete = Supprimer le bureau
registrar-delete-title = Supprimer le bureau { $name }
registrar-delete-text = Seul un bureau sans objets, utilisateurs ni écritures peut être supprimé. Son historique est conservé.
registrar-resume = Rétablir le bureau
registrar-resume-title = Rétablir { $name }
registrar-resume-text = Il peut immédiatement se reconnecter et gérer ses domaines.
registrar-edit-title = Modifier { $name }
rdap-url = Serveur RDAP
vat-number = Numéro de TVA
price-group-name = Groupe tarifaire
price-group-hint = Le bureau paie les tarifs de ce groupe. Laissez vide pour les tarifs standard.
epp-password-change-hint = Les sessions ouvertes sont maintenues. Les nouvelles connexions exigent le nouveau mot de passe.
