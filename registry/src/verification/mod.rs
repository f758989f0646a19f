//! Verified holders (NIS2, Article 28): what the holder of a name must prove, by when, and what happens otherwise.
//!
//! A contact keeps a [`Mark`] for each verified claim. A [`Case`] lists what a holder must still prove in a zone, and
//! covers all affected names. `ask` opens cases, `turn` handles their deadlines, `answer` closes them, and `decide` has the
//! actions of staff.

mod answer;
mod ask;
mod case;
mod claim;
mod decide;
mod distrust;
pub mod figures;
mod holder;
mod link;
mod list;
mod mark;
mod names;
mod open;
mod state;
mod turn;

pub use answer::{Answer, HolderAnswer, HolderJudge, MailBounced};
pub(crate) use answer::{answered, ask_again, attest, revise};
pub(crate) use ask::{
    Doubt, Occasion, ask, ask_about_all, copied, must_be_proved, renewed, restored, taken, transferred,
};
pub use case::{Case, CaseStep, Concern, Reason, Step, of_holder};
pub(crate) use case::{next, remove_all};
pub use claim::{Claim, Claims, HolderKind};
pub use decide::{CaseDecide, CaseOpen, Decision};
pub use distrust::{Distrust, RegistrarDistrust};
pub(crate) use distrust::{next_of_distrust, turn_of_distrust};
pub use holder::{Holder, Serials};
pub use link::{Link, Purpose};
pub use list::{CaseItem, list};
pub use mark::{Mark, Method, Proof, Verifier};
pub use names::{case_about, is_out};
pub(crate) use names::{foresee, must_be_settled, next_date, overdue};
pub use open::{Joined, Opened, address_link, is_ours, join, open, open_all};
pub use state::{CaseState, ClaimState, HolderEvent, HolderState, is_offered, state};
pub use turn::Brake;
pub(crate) use turn::{end_all, next_of_zone, turn, turn_of_zone, unlocked};
