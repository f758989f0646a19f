//! Waits for something that another process does.

pub use test_support::TIMEOUT;

/// The longest pause between two checks.
pub const PAUSE_MAX: std::time::Duration = std::time::Duration::from_millis(500);

/// Like `assert!`, but waits up to [`TIMEOUT`] for the condition to become true.
#[macro_export]
macro_rules! wait_until {
    ($condition:expr, $($message:tt)+) => {
        $crate::wait_within!($crate::wait::TIMEOUT, $condition, $($message)+)
    };
}

/// Like [`wait_until!`], for a test that checks a shorter limit.
#[macro_export]
macro_rules! wait_within {
    ($timeout:expr, $condition:expr, $($message:tt)+) => {{
        let began = std::time::Instant::now();
        let until = began + $timeout;
        let mut pause_ms = 2;
        loop {
            let asked = std::time::Instant::now();
            let is_true: bool = $condition;
            if is_true {
                break;
            }
            assert!(std::time::Instant::now() < until, $($message)+);
            // A short wait ends promptly, and a long one costs little, even if each check starts a program.
            let rest = (4 * asked.elapsed()).min(began.elapsed() / 10).min($crate::wait::PAUSE_MAX);
            std::thread::sleep(rest.max(std::time::Duration::from_millis(pause_ms)));
            pause_ms = (pause_ms + 2).min(100);
        }
    }};
}
