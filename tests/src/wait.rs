//! Waits for something that another process does.

pub use test_support::TIMEOUT;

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
        let until = std::time::Instant::now() + $timeout;
        let mut pause_ms = 2;
        loop {
            let is_true: bool = $condition;
            if is_true {
                break;
            }
            assert!(std::time::Instant::now() < until, $($message)+);
            // A short wait ends promptly, and a long one costs little.
            std::thread::sleep(std::time::Duration::from_millis(pause_ms));
            pause_ms = (pause_ms + 2).min(100);
        }
    }};
}
