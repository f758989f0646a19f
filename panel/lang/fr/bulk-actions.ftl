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
