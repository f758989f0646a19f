//! Makes a panic end the process, because a node that silently lost a thread of consensus or storage is worse than one
//! that restarts.

use super::{logging, runtimes};
use std::{panic, process, thread};

pub fn install() {
    let print_panic = panic::take_hook();
    panic::set_hook(Box::new(move |info| {
        print_panic(info);
        if !is_handled_elsewhere() {
            logging::flush();
            process::abort();
        }
    }));
}

/// Whether the node has a better response to a panic at this place than to abort.
fn is_handled_elsewhere() -> bool {
    // Only that connection ends, or that job, which `stop_signal::wait_for_stop` notices.
    if thread::current().name() == Some(runtimes::SERVE_THREAD) {
        return true;
    }

    // `registry::engine::apply` reports an internal error for that command only.
    if registry::engine::apply::is_inside_rule() {
        return true;
    }

    // A panic inside redb counts as damage to the state file.
    storage::is_inside_state_file()
}
