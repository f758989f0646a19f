billing-bank-accounts = Bank accounts
