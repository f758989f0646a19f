//! One checkbox for each status that the user can set: the client statuses for a registrar, the server statuses for staff.

use crate::{
    components::Field,
    forms::{self, Choices, Edited},
    request_context::RequestContext,
};
use registry::types::epp_status::{
    Status::{self, *},
    Statuses,
};

const NAME: &str = "statuses";

pub const OF_HOST: &[Status] =
    &[ClientUpdateProhibited, ClientDeleteProhibited, ServerUpdateProhibited, ServerDeleteProhibited];
pub const OF_CONTACT: &[Status] = &[
    ClientTransferProhibited,
    ClientUpdateProhibited,
    ClientDeleteProhibited,
    ServerTransferProhibited,
    ServerUpdateProhibited,
    ServerDeleteProhibited,
];
pub const OF_DOMAIN: &[Status] = &[
    ClientTransferProhibited,
    ClientUpdateProhibited,
    ClientDeleteProhibited,
    ClientRenewProhibited,
    ClientHold,
    ServerTransferProhibited,
    ServerUpdateProhibited,
    ServerDeleteProhibited,
    ServerRenewProhibited,
    ServerHold,
];

fn own(ctx: &RequestContext, all: &[Status]) -> Vec<Status> {
    all.iter().copied().filter(|status| status.is_client_status() != ctx.is_staff()).collect()
}

pub fn field(ctx: &RequestContext, all: &[Status], set: Statuses) -> Field {
    let own = own(ctx, all);
    let choice = |status: &Status| {
        let word = status.as_str();
        (word.to_owned(), format!("{word} ({})", ctx.t(&format!("status-{}", word.to_lowercase()))))
    };
    let checked = own.iter().filter(|status| set.has(**status)).map(|status| status.as_str());
    let field = forms::field::<Choices>(ctx, NAME, "statuses").select(own.iter().map(choice)).values(checked);
    let is_locked = set.has(ClientUpdateProhibited) && !ctx.is_staff();
    if is_locked { field.hint("statuses-locked-hint").build() } else { field.build() }
}

/// The statuses to add, and those to remove.
pub fn changes(ctx: &RequestContext, all: &[Status], set: Statuses) -> [Vec<String>; 2] {
    let Ok(Some(checked)) = forms::read::<Edited<Choices>>(ctx, NAME, NAME, None) else {
        return Default::default();
    };
    let is_checked = |status: Status| checked.iter().any(|word| word == status.as_str());
    [true, false].map(|is_on| {
        let is_switched = |status: &Status| is_checked(*status) == is_on && set.has(*status) != is_on;
        own(ctx, all).into_iter().filter(is_switched).map(|status| status.as_str().to_owned()).collect()
    })
}
