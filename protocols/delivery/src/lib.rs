//! How deposits and reports leave the registry: `.ryde` files, SFTP, and ICANN's reporting interface. What is sent when
//! is not decided here.

pub mod icann_api;
pub mod ryde;
pub mod sftp;
