## Accounts

account-none = Pas encore de compte de facturation.
account-of = { $name }
account-limit = prépayé, avec une limite de crédit de { $amount }
account-change = Paramètres du compte
account-change-hint = Une autre devise ouvre un nouveau compte, ce qui peut changer la devise dans laquelle il paie.
account-title = Modifier le compte de { $name }
payment-enter = Enregistrer un paiement
payment-hint = Chaque référence ne peut être enregistrée qu’une fois.
payment-title = Enregistrer un paiement de { $name }
currency = Devise
currency-hint = Code à trois lettres, par exemple EUR.
amount = Montant
waive-fee = Ne pas facturer
refund-select = Rembourser des frais
refund-charges = Frais
refund-left = Non remboursé
refund-amount = Remboursement
refund-filter = Filtrer les frais
refund-button = Rembourser
refund-title = { $n ->
    [one] Rembourser { $n } débit
   *[other] Rembourser { $n } débits
}
refund-text = Les domaines gardent leur durée. Chaque remboursement est lié à son débit : rien n’est remboursé deux fois.
refund-price = Prix correct par an
refund-price-hint = Ce qui a été payé en plus est remboursé. Laissez vide pour tout rembourser.
refund-nothing = Il ne reste rien à rembourser à ce prix.
number-unreadable = { $field } : saisissez un nombre entier dans la plage autorisée, en chiffres uniquement.
amount-hint = Par exemple 1250,00
amount-unreadable = Saisissez un montant et une devise valides, par exemple 1250,00 et EUR.
reference = Référence bancaire
reference-hint = Telle qu’elle figure sur le relevé bancaire.
credit-limit = Limite de crédit
balance = Solde
balance-text = actuel
funds = Disponible
funds-text = solde plus limite de crédit, hors montants réservés
set-aside = Réservé
set-aside-text = pour les commandes en attente
warned-at = Seuil d’alerte
warned-at-text = envoyé comme message EPP
warn-at = Seuil d’alerte
warned-at-hint = Laissez vide pour conserver le réglage actuel.
warn-off = Désactiver l’alerte de solde faible
warn-off-conflict = Saisissez un montant ou désactivez l’alerte, mais pas les deux.
entries = Écritures
entries-of = Écritures de { $month }
entries-part-of-day = Partie de la journée
entries-none = Aucune écriture pour le moment.
entry = Libellé
how-many = Quantité
balance-after = Nouveau solde
balance-before = Ancien solde
entry-create = Enregistrement
entry-renew = Renouvellement
entry-auto-renew = Renouvellement automatique
entry-transfer = Transfert
entry-restore = Restauration
entry-early-access = Accès anticipé
entry-drop-fee = Frais de libération
entry-agp = Suppressions au-delà de la limite de grâce
entry-payment = Paiement
entry-manual = Ajustement
entry-vat = Taxe
entry-refund = Remboursement
statement = Relevé de compte
statement-of = { $month }, en { $currency }

## Invoices

invoices-none = Aucune facture pour le moment. Chaque mois est facturé une fois écoulé.
credit-notes = Avoirs
credit-notes-none = Aucun avoir.
invoice-number = Numéro
invoice-issued = Émise le
invoice-month = Mois
invoice-net = Total HT
invoice-tax = Taxe
invoice-tax-of = Taxe, { $rate } de { $net }
invoice-total = Total
invoice-title = Facture { $number }
credit-note-title = Avoir { $number }
invoice-issued-on = émise le { $date }
invoice-for = pour { $month }
invoice-corrects = corrige la facture
invoice-correct = Rectifier le destinataire
invoice-correct-issue = Émettre la facture rectificative
invoice-correct-text = Le bureau d’enregistrement reçoit une facture rectificative avec un nouveau numéro. Les montants, l’échéance et la référence de paiement ne changent pas. Pour les prochaines factures, modifiez aussi son profil.
invoice-corrected-title = Facture rectificative { $number }
invoice-correction-of = Rectifie { $number }
invoice-replaced = Une facture rectificative remplace ce document :
invoice-replaced-by = Remplacée par { $number }
invoice-correction-issued = La facture rectificative { $new } a été émise. Elle remplace la facture { $old }.
invoice-seller = Émetteur
invoice-buyer = Destinataire
invoice-items = Services
invoice-currency = tous les montants en { $currency }
invoice-price = Prix unitaire
invoice-settled = Les montants HT ont été débités de votre compte lors de l’achat, la taxe avec cette facture.
invoice-tax-in = Taxe en { $currency }
invoice-xml = Facture électronique (XML)
company-id = N° d’entreprise { $id }
vat-id = TVA { $id }
tax-reverse = Autoliquidation : TVA due par le preneur (articles 44 et 196 de la directive TVA).
tax-outside = Non imposable dans le pays du registre.

## Prices

prices-lede = Hors taxes. Un enregistrement couvre la première année ; chaque année suivante coûte le prix du renouvellement.
prices-none = Aucun tarif n’est défini : les domaines sont gratuits.
prices-hint = hors taxes ; chaque année après la première coûte le prix du renouvellement
price-class = Classe tarifaire
price-standard = standard
price-create = Enregistrement
price-renew = Renouvellement
price-transfer = Transfert
price-restore = Restauration
price-when = Validité
price-group = groupe { $name }
price-registrar = { $name } uniquement
price-period = { $years ->
    [one] { $amount } pour { $years } an
   *[other] { $amount } pour { $years } ans
}
price-only-added-years = Gratuit, ou avec renouvellement { $price }
price-unchanged = inchangé
price-as-standard = identique au standard
