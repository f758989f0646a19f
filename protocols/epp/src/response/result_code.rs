//! Result codes (RFC 5730 section 3). The registry knows the code of each refusal.

use crate::xml::ParseStage;

macro_rules! codes {
    ($($(#[$meta:meta])* $code:ident $number:literal $message:literal,)*) => {
        /// The codes that this server sends.
        #[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
        #[repr(u16)]
        pub enum ResultCode {
            $($(#[$meta])* $code = $number,)*
        }

        impl ResultCode {
            /// The standard text in RFC 5730.
            pub fn message(self) -> &'static str {
                match self {
                    $(ResultCode::$code => $message,)*
                }
            }

            /// Returns the code with this number, or `Failed` if this server does not use it.
            pub fn from_number(number: u16) -> ResultCode {
                match number {
                    $($number => ResultCode::$code,)*
                    _ => ResultCode::Failed,
                }
            }
        }
    };
}

codes! {
    #[default]
    Ok 1000 "Command completed successfully",
    OkPending 1001 "Command completed successfully; action pending",
    NoMessages 1300 "Command completed successfully; no messages",
    MessageWaits 1301 "Command completed successfully; ack to dequeue",
    OkEnding 1500 "Command completed successfully; ending session",
    UnknownCommand 2000 "Unknown command",
    CommandSyntax 2001 "Command syntax error",
    CommandUse 2002 "Command use error",
    ParameterMissing 2003 "Required parameter missing",
    ParameterRange 2004 "Parameter value range error",
    ParameterSyntax 2005 "Parameter value syntax error",
    UnimplementedVersion 2100 "Unimplemented protocol version",
    UnimplementedCommand 2101 "Unimplemented command",
    UnimplementedOption 2102 "Unimplemented option",
    UnimplementedExtension 2103 "Unimplemented extension",
    Billing 2104 "Billing failure",
    NotTransferable 2106 "Object is not eligible for transfer",
    Authentication 2200 "Authentication error",
    Authorization 2201 "Authorization error",
    AuthInfo 2202 "Invalid authorization information",
    PendingTransfer 2300 "Object pending transfer",
    NotPendingTransfer 2301 "Object not pending transfer",
    Exists 2302 "Object exists",
    DoesNotExist 2303 "Object does not exist",
    StatusProhibits 2304 "Object status prohibits operation",
    Association 2305 "Object association prohibits operation",
    ParameterPolicy 2306 "Parameter value policy error",
    UnimplementedObject 2307 "Unimplemented object service",
    Failed 2400 "Command failed",
    FailedEnding 2500 "Command failed; server closing connection",
    AuthenticationEnding 2501 "Authentication error; server closing connection",
    SessionLimit 2502 "Session limit exceeded; server closing connection",
}

impl ResultCode {
    pub fn number(self) -> u16 {
        self as u16
    }

    /// Returns the code for a frame that failed a check.
    pub fn from_stage(stage: ParseStage) -> ResultCode {
        match stage {
            ParseStage::WellFormed | ParseStage::Schema => ResultCode::CommandSyntax,
            ParseStage::KnownCommand => ResultCode::UnknownCommand,
        }
    }
}
