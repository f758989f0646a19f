//! Translates what a command leaves undone.

use crate::{
    components::{Alert, Block, Severity},
    pages::domain::unicode,
    request_context::RequestContext,
};
use operations::Caveat;

pub(super) fn blocks(ctx: &RequestContext, caveat: &Caveat) -> Vec<Block> {
    let text = match caveat {
        Caveat::InnerTldsLeftOut { tlds, .. } => {
            let names = Vec::from_iter(tlds.iter().map(|name| format!(".{}", unicode(name))));
            ctx.t_args("review-inner-tlds", &[("names", names.join(", ").into())])
        }
    };
    vec![Alert::new(Severity::Warn, text).into()]
}
