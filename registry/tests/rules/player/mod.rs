//! Carries out the steps of stories, and compares their facts with the state and the journal. The test of the same
//! stories over EPP uses it, too, so it needs nothing but `kit` and `story`.

pub mod desk;
pub mod holders;
pub mod names;
