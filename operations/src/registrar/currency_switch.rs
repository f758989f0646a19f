//! Warns of the commands that change the currency in which a registrar pays. `tld plan` warns of a policy that does.

use crate::dry_run::Caveat;
use registry::{
    Command, DomainName,
    auth::{approval, sign_in::OnboardedRegistrar},
    billing::{self, Currency, Money},
    registrar,
};
use std::{collections::BTreeMap, fmt};
use storage::{StorageError, View};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CurrencySwitch {
    /// The clID.
    pub registrar: String,
    pub tlds: Vec<DomainName>,
    pub from: Currency,
    /// What it can spend in its new currency. `None`: it has no account left for these TLDs.
    pub available: Option<Money>,
}

pub(crate) fn caveats(view: &View, command: &Command) -> Result<Vec<Caveat>, StorageError> {
    let (handle, opened) = match command {
        Command::AccountSet(it) => (&it.registrar, std::slice::from_ref(it)),
        Command::AccountClose(it) => (&it.registrar, &[][..]),
        Command::RegistrarOnboard(it) => match &it.registrar {
            OnboardedRegistrar::Imported(known) => (&known.handle, &it.accounts[..]),
            OnboardedRegistrar::New(_) => return Ok(Vec::new()),
        },
        Command::ApprovalGrant(it) => {
            let planned = approval::by_number(view, it.number).ok().and_then(|found| found.planned);
            return planned.map_or(Ok(Vec::new()), |planned| caveats(view, &planned));
        }
        _ => return Ok(Vec::new()),
    };
    let Some((id, _)) = registrar::by_handle(view, handle)? else { return Ok(Vec::new()) };

    let changes = if let Command::AccountClose(it) = command {
        billing::changes_by_closing(view, id, it.currency)?
    } else {
        billing::changes_by_opening(view, id, &Vec::from_iter(opened.iter().map(|it| it.currency)))?
    };
    let mut groups = BTreeMap::<_, Vec<_>>::new();
    for change in changes {
        groups.entry((change.from, change.to)).or_default().push(change.tld);
    }

    let available_in = |currency: Currency| -> Result<Money, StorageError> {
        let mut account = billing::account(view, id, currency)?.unwrap_or_default();
        if let Some(limit) = opened.iter().find(|it| it.currency == currency).and_then(|it| it.limit) {
            account.limit = limit.clamp(0, Money::MAX);
        }
        Ok(Money { units: account.available(), currency })
    };
    let mut all = Vec::new();
    for ((from, to), tlds) in groups {
        let available = to.map(available_in).transpose()?;
        all.push(Caveat::CurrencySwitch(CurrencySwitch { registrar: handle.clone(), tlds, from, available }));
    }
    Ok(all)
}

impl fmt::Display for CurrencySwitch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let CurrencySwitch { registrar, tlds, from, available } = self;
        let tlds = Vec::from_iter(tlds.iter().map(|name| format!(".{name}"))).join(", ");
        match available {
            Some(available) => write!(
                f,
                "At once, {registrar} will pay in {to} instead of {from} for {tlds}, at the prices in {to} and from that \
                 account, where {available} is available. `billing account` opens an account, and `billing close-account` \
                 closes one.",
                to = available.currency
            ),
            None => write!(
                f,
                "At once, {registrar} will have no account for {tlds}, so its purchases there are refused."
            ),
        }
    }
}
