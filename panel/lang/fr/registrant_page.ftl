own-data-title = Vos données d’enregistrement
own-data-lede = Saisissez l’un de vos domaines. Nous enverrons un lien à l’adresse enregistrée de son titulaire.
own-data-send = Envoyer le lien
own-data-domain-invalid = Cette page n’est pas disponible pour ce nom. Vérifiez son orthographe ou contactez votre bureau d’enregistrement.
own-data-sent = Consultez votre messagerie
own-data-sent-text = Si nous avons l’adresse du titulaire, un lien est en route. Il est valable une heure. Une adresse ne reçoit que quelques liens par jour. Si rien n’arrive, contactez votre bureau d’enregistrement.
own-data-link-invalid = Ce lien est invalide ou a expiré. Demandez-en un nouveau.
own-data-corrections = Pour corriger vos données, renouveler ou transférer un domaine, contactez votre bureau d’enregistrement.
own-data-contact = Coordonnées
own-data-no-domains = Aucun domaine n’est enregistré avec ces coordonnées.
own-code-title = Code de transfert
own-code-button = Obtenir un nouveau code
own-code-hint = Avec ce code, un autre bureau peut reprendre le domaine. L’ancien code cesse de fonctionner et votre bureau est informé.
own-code-text = Ne donnez ce code qu’à votre nouveau bureau. Il ne s’affiche qu’une fois.
own-code-valid = { $n ->
    [one] Il est valable { $n } jour.
   *[other] Il est valable { $n } jours.
}
own-code-locked = Votre bureau a verrouillé le domaine contre les transferts. Demandez-lui de lever le verrou.
own-code-domain-invalid = Vous ne pouvez pas obtenir de code ici pour ce domaine. Demandez à votre bureau.
own-data-more-domains = Cette liste est incomplète. Votre bureau d’enregistrement connaît tous vos domaines.
key-registrant-page = Les titulaires peuvent consulter leurs données
key-loss-warnings = Avertir les titulaires avant la perte d’un domaine
key-change-notices = Informer les titulaires des modifications de leur domaine
did-registrant-link = Lien demandé pour le titulaire
