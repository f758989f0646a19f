//! A cluster that loses its leader.

mod fast_failover;
mod leader_loss;
mod real_labels;
mod sick_leader;
mod undo_with_leader_loss;
mod unreachable_leader;
