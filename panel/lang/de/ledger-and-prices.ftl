## Accounts

account-none = Noch kein Abrechnungskonto.
account-of = { $name }
account-limit = Vorkasse, mit einem Kreditlimit von { $amount }
account-change = Kontoeinstellungen
account-change-hint = Eine andere Währung eröffnet ein neues Konto. Das kann ändern, in welcher Währung der Registrar zahlt.
account-title = Konto von { $name } ändern
payment-enter = Zahlung erfassen
payment-hint = Jede Referenz kann nur einmal erfasst werden.
payment-title = Zahlung von { $name } erfassen
currency = Währung
currency-hint = Drei Buchstaben, etwa EUR.
amount = Betrag
waive-fee = Gebühr erlassen
refund-select = Gebühren erstatten
refund-charges = Gebühren
refund-left = Nicht erstattet
refund-amount = Erstattung
refund-filter = Posten filtern
refund-button = Erstatten
refund-title = { $n ->
    [one] { $n } Gebühr erstatten
   *[other] { $n } Gebühren erstatten
}
refund-text = Die Domains behalten ihre Laufzeit. Jede Erstattung gehört zu ihrer Gebühr, sodass nichts doppelt erstattet wird.
refund-price = Richtiger Preis pro Jahr
refund-price-hint = Was darüber hinaus bezahlt wurde, wird erstattet. Leer lassen, um alles zu erstatten.
refund-nothing = Bei diesem Preis bleibt nichts zu erstatten.
number-unreadable = { $field }: Geben Sie eine ganze Zahl im erlaubten Bereich ein, nur mit Ziffern.
amount-hint = Zum Beispiel 1250,00
amount-unreadable = Geben Sie Betrag und Währung gültig ein, etwa 1250,00 und EUR.
reference = Bankreferenz
reference-hint = Wie auf dem Kontoauszug angegeben.
credit-limit = Kreditlimit
balance = Saldo
balance-text = aktuell
funds = Verfügbar
funds-text = Saldo plus Kreditlimit, ohne reservierte Beträge
set-aside = Reserviert
set-aside-text = für ausstehende Aufträge
warned-at = Warnschwelle
warned-at-text = als Poll-Nachricht
warn-at = Warnschwelle
warned-at-hint = Leer lassen, um die Einstellung beizubehalten.
warn-off = Warnung bei niedrigem Guthaben abschalten
warn-off-conflict = Geben Sie entweder einen Betrag ein oder schalten Sie die Warnung ab.
entries = Buchungen
entries-of = Buchungen im { $month }
entries-part-of-day = Teil des Tages
entries-none = Noch keine Buchungen.
entry = Beschreibung
how-many = Anzahl
balance-after = Neuer Saldo
balance-before = Alter Saldo
entry-create = Registrierung
entry-renew = Verlängerung
entry-auto-renew = Automatische Verlängerung
entry-transfer = Transfer
entry-restore = Wiederherstellung
entry-early-access = Early Access
entry-drop-fee = Freigabegebühr
entry-agp = Löschungen über dem Kulanzlimit
entry-payment = Zahlung
entry-manual = Korrektur
entry-vat = Steuer
entry-refund = Erstattung
statement = Kontoauszug
statement-of = { $month }, in { $currency }

## Invoices

invoices-none = Noch keine Rechnungen. Jeder Monat wird nach seinem Ende abgerechnet.
credit-notes = Gutschriften
credit-notes-none = Keine Gutschriften.
invoice-number = Nummer
invoice-issued = Ausgestellt
invoice-month = Monat
invoice-net = Netto
invoice-tax = Steuer
invoice-tax-of = Steuer, { $rate } auf { $net }
invoice-total = Gesamt
invoice-title = Rechnung { $number }
credit-note-title = Gutschrift { $number }
invoice-issued-on = ausgestellt am { $date }
invoice-for = für { $month }
invoice-corrects = korrigiert Rechnung
invoice-correct = Empfänger berichtigen
invoice-correct-issue = Berichtigte Rechnung ausstellen
invoice-correct-text = Der Registrar erhält eine berichtigte Rechnung mit neuer Nummer. Beträge, Fälligkeit und Verwendungszweck bleiben gleich. Ändern Sie für spätere Rechnungen auch sein Profil.
invoice-corrected-title = Berichtigte Rechnung { $number }
invoice-correction-of = Berichtigt { $number }
invoice-replaced = Eine berichtigte Rechnung ersetzt dieses Dokument:
invoice-replaced-by = Ersetzt durch { $number }
invoice-correction-issued = Die berichtigte Rechnung { $new } wurde ausgestellt. Sie ersetzt die Rechnung { $old }.
invoice-seller = Von
invoice-buyer = An
invoice-items = Leistungen
invoice-currency = alle Beträge in { $currency }
invoice-price = Einzelpreis
invoice-settled = Die Nettobeträge wurden Ihrem Konto beim Kauf belastet, die Steuer mit dieser Rechnung.
invoice-tax-in = Steuer in { $currency }
invoice-xml = E-Rechnung (XML)
company-id = Handelsregister { $id }
vat-id = USt-IdNr. { $id }
tax-reverse = Steuerschuldnerschaft des Leistungsempfängers (Artikel 44 und 196 der Mehrwertsteuerrichtlinie).
tax-outside = Im Land der Registry nicht steuerbar.

## Prices

prices-lede = Ohne Steuer. Eine Registrierung umfasst das erste Jahr, jedes weitere kostet den Verlängerungspreis.
prices-none = Es sind keine Preise festgelegt, Domains sind kostenlos.
prices-hint = ohne Steuer; jedes Jahr nach dem ersten kostet den Verlängerungspreis
price-class = Preisklasse
price-standard = Standard
price-create = Registrierung
price-renew = Verlängerung
price-transfer = Transfer
price-restore = Wiederherstellung
price-when = Gültig
price-group = Gruppe { $name }
price-registrar = nur { $name }
price-period = { $years ->
    [one] { $amount } für { $years } Jahr
   *[other] { $amount } für { $years } Jahre
}
price-only-added-years = Kostenlos, mit Verlängerung { $price }
price-unchanged = unverändert
price-as-standard = wie Standard
