//! The macros that expand the table of commands. The names in them are those that the table's file imports.

/// The column `locks` of a command's row.
macro_rules! locks {
    (unrelated) => { Locks::Unrelated };
    (ignored) => { Locks::Ignored };
    (inherited) => { Locks::Inherited };
    ([$($lock:ident),+]) => { Locks::StoppedBy(&[$(Lock::$lock),+]) };
}

/// The column `loss` of a command's row.
macro_rules! loss {
    (routine) => {
        Loss::Routine
    };
    (compared) => {
        Loss::Compared
    };
    (objects) => {
        Loss::Objects
    };
    (money) => {
        Loss::Listed(LostKind::Money)
    };
    (privacy) => {
        Loss::Listed(LostKind::Privacy)
    };
    (decision) => {
        Loss::Listed(LostKind::Decision)
    };
    (setting) => {
        Loss::Listed(LostKind::Setting)
    };
}

/// The column `resend` of a command's row.
macro_rules! resend {
    (yes) => {
        true
    };
    (no) => {
        false
    };
}

/// Declares `Command` and `CommandKind`, with a variant for each row.
macro_rules! commands {
    ($(
        $verb:ident($carries:ty) $name:literal since $level:literal, family $family:ident,
            approval $approval:ident, locks $locks:tt, loss $loss:ident, resend $resend:ident, step_up $step_up:ident;
    )*) => {
        /// The commands. The order is replicated: append only (pinned by a test).
        #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
        #[serde(remote = "Self")]
        pub enum Command {
            /// Advances state time. The leader sends it regularly.
            Heartbeat,
            /// Runs at most `limit` overdue tasks.
            Tick { limit: u16 },
            /// Records the digest of the state right after this entry.
            Checkpoint,
            $($verb($carries),)*
        }

        impl Command {
            /// The name and feature level of each command that has a rule, in their order.
            pub const LEVELS: &[(&str, u8)] = &[$(($name, $level),)*];

            /// The name of each command that has a rule, with the locks that stop it.
            pub const LOCKS: &[(&str, Locks)] = &[$(($name, locks!($locks)),)*];

            /// What the command's row declares about four-eyes approval, for the state before it.
            pub(crate) fn approval_need(
                &self,
                query: &ApprovalQuery<'_, impl Read>,
            ) -> Result<ApprovalNeed, StorageError> {
                match self {
                    Command::Heartbeat | Command::Tick { .. } | Command::Checkpoint => declarations::never(self, query),
                    $(Command::$verb(command) => declarations::$approval(command, query),)*
                }
            }

            /// Whether a user of the panel must have given a second factor recently, even if no approval is needed.
            pub fn needs_step_up(&self) -> bool {
                match self {
                    Command::Heartbeat | Command::Tick { .. } | Command::Checkpoint => false,
                    $(Command::$verb(command) => step_up::$step_up(command),)*
                }
            }

            /// The feature level that introduced the command. Its content may need a later one.
            pub fn since(&self) -> u8 {
                match self {
                    Command::Heartbeat | Command::Tick { .. } | Command::Checkpoint => FIRST,
                    $(Command::$verb(_) => $level,)*
                }
            }

            /// Which command it is. A command with terms or conditions has the kind of the command inside it.
            #[allow(unreachable_patterns, reason = "the two wrappers also have rows")]
            pub fn kind(&self) -> CommandKind {
                match self {
                    Command::CommandWithTerms(with_terms) => with_terms.command.kind(),
                    Command::Conditional(conditional) => conditional.command.kind(),
                    Command::Heartbeat => CommandKind::Heartbeat,
                    Command::Tick { .. } => CommandKind::Tick,
                    Command::Checkpoint => CommandKind::Checkpoint,
                    $(Command::$verb(_) => CommandKind::$verb,)*
                }
            }

            /// The command's rule. `None` for `Heartbeat`, `Tick` and `Checkpoint`, which have no journal row of their own.
            pub fn rule(&self) -> Option<&dyn Rule> {
                match self {
                    Command::Heartbeat | Command::Tick { .. } | Command::Checkpoint => None,
                    $(Command::$verb(rule) => Some(rule),)*
                }
            }
        }

        /// A [`Command`] without its data, for decisions. It is never stored or sent: rows hold its name.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum CommandKind {
            Heartbeat,
            Tick,
            Checkpoint,
            $($verb,)*
        }

        impl CommandKind {
            /// All kinds, in the order of [`Command`].
            pub const ALL: &[CommandKind] =
                &[CommandKind::Heartbeat, CommandKind::Tick, CommandKind::Checkpoint, $(CommandKind::$verb,)*];

            /// The name in the journal, metrics and logs.
            pub const fn name(self) -> &'static str {
                match self {
                    CommandKind::Heartbeat => "beat",
                    CommandKind::Tick => "tick",
                    CommandKind::Checkpoint => "mark",
                    $(CommandKind::$verb => $name,)*
                }
            }

            /// The kind with exactly this name.
            pub fn from_name(name: &str) -> Option<CommandKind> {
                match name {
                    "beat" => Some(CommandKind::Heartbeat),
                    "tick" => Some(CommandKind::Tick),
                    "mark" => Some(CommandKind::Checkpoint),
                    $($name => Some(CommandKind::$verb),)*
                    _ => None,
                }
            }

            /// The family that its row declares.
            pub fn family(self) -> CommandFamily {
                match self {
                    CommandKind::Heartbeat | CommandKind::Tick | CommandKind::Checkpoint => CommandFamily::Other,
                    $(CommandKind::$verb => CommandFamily::$family,)*
                }
            }

            /// What it means if a restore takes such a command back.
            pub fn loss(self) -> Loss {
                match self {
                    CommandKind::Heartbeat | CommandKind::Tick | CommandKind::Checkpoint => Loss::Routine,
                    $(CommandKind::$verb => loss!($loss),)*
                }
            }

            /// Whether the author of an outdated request for approval may send the same command again. That is safe
            /// only if it says just what changes. A command with a whole object would take back what has changed since.
            pub fn can_resend(self) -> bool {
                match self {
                    CommandKind::Heartbeat | CommandKind::Tick | CommandKind::Checkpoint => false,
                    $(CommandKind::$verb => resend!($resend),)*
                }
            }
        }
    };
}

pub(super) use {commands, locks, loss, resend};
