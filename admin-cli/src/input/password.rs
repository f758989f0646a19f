//! Gets a new password: from standard input, the terminal, the command line, or at random.

use crate::output::{generated_secrets::GeneratedSecrets, result::CliError};
use clap::Args;
use operations::values::Secret;
use rustix::termios::{LocalModes, OptionalActions, Termios, tcgetattr, tcsetattr};
use std::{
    fs::{File, OpenOptions},
    io,
    io::{BufRead, BufReader, Read, Write},
    path::Path,
};

/// Without any of these a password is generated and shown once.
#[derive(Debug, Args)]
#[group(multiple = false)]
#[command(next_help_heading = "The password (generated and shown once if none is given)")]
pub struct PasswordArgs {
    /// Read the password from standard input, one line
    #[arg(long)]
    password_stdin: bool,

    /// Ask for the password at the terminal, twice
    #[arg(long)]
    password_prompt: bool,

    /// The password itself; other users of this machine can see it in the list of processes
    #[arg(long, value_name = "PASSWORD")]
    password: Option<Secret>,
}

/// The longest line to read as a password.
const LINE_MAX: u64 = 1024;
/// Letters and digits that can't be confused with each other.
const ALPHABET: &[u8; 57] = b"abcdefghijkmnopqrstuvwxyzABCDEFGHJKLMNPQRSTUVWXYZ23456789";
/// The longest password in plain EPP (RFC 5730, pwType). It has 93 random bits.
const GENERATED_LENGTH: usize = 16;

/// A password, and whether to show it because it was just generated.
#[derive(Debug)]
pub struct NewPassword {
    pub password: Secret,
    pub generated: bool,
}

impl NewPassword {
    /// What must be shown: the password, if it was generated.
    pub fn secrets(&self) -> GeneratedSecrets<'_> {
        GeneratedSecrets {
            password: self.generated.then(|| self.password.expose()),
            ..GeneratedSecrets::default()
        }
    }
}

impl PasswordArgs {
    pub fn choose(&self) -> Result<NewPassword, CliError> {
        let supplied = |password| NewPassword { password, generated: false };
        match &self.password {
            Some(password) => Ok(supplied(password.clone())),
            None if self.password_stdin => read_line(io::stdin().lock()).map(supplied),
            None if self.password_prompt => prompt_twice().map(supplied),
            None => Ok(NewPassword { password: generate(), generated: true }),
        }
    }
}

fn read_line(from: impl Read) -> Result<Secret, CliError> {
    let failed = |e: io::Error| CliError::Failed(format!("the password could not be read: {e}"));
    let mut text = String::new();
    BufReader::new(from.take(LINE_MAX)).read_line(&mut text).map_err(failed)?;
    let end = text.trim_end_matches(['\r', '\n']).len();
    text.truncate(end);
    Ok(Secret::new(text))
}

fn prompt_twice() -> Result<Secret, CliError> {
    let [first, again] = prompt_hidden(["New password: ", "The same again: "], "--password-stdin")?;
    if first != again {
        return Err(CliError::Failed("the two passwords differ; nothing was done".into()));
    }
    Ok(first)
}

/// An existing password: the first line of a file, otherwise from a prompt.
pub fn read_existing(owner: &str, file: Option<&Path>) -> Result<Secret, CliError> {
    let Some(path) = file else {
        let [password] = prompt_hidden([&format!("Password of {owner}: ")], "a file with the password")?;
        return Ok(password);
    };
    File::open(path).map_err(|e| CliError::Usage(format!("{}: {e}", path.display()))).and_then(read_line)
}

/// Prompts at the terminal without showing the input.
fn prompt_hidden<const N: usize>(prompts: [&str; N], instead: &str) -> Result<[Secret; N], CliError> {
    let failed =
        |e: io::Error| CliError::Failed(format!("there is no terminal to ask at: {e}; use {instead}"));
    #[allow(clippy::disallowed_methods, reason = "a terminal is no file on a disk")]
    let tty = OpenOptions::new().read(true).write(true).open("/dev/tty").map_err(failed)?;
    let _silent = EchoGuard::new(&tty).map_err(failed)?;
    let mut inputs = [const { None }; N];
    for (prompt, input) in prompts.iter().zip(&mut inputs) {
        (&tty).write_all(crate::output::one_line(prompt).as_bytes()).map_err(failed)?;
        *input = Some(read_line(OneLine(&tty))?);
        (&tty).write_all(b"\n").map_err(failed)?;
    }
    Ok(inputs.map(|input| input.expect("each prompt was asked")))
}

/// Reads one line from a terminal. A terminal returns one line at a time. Reading byte by byte leaves the next line for
/// the next prompt.
struct OneLine<'t>(&'t File);

impl Read for OneLine<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let one = buffer.len().min(1);
        self.0.read(&mut buffer[..one])
    }
}

/// Stops a terminal from showing the input until the value is dropped.
struct EchoGuard<'t> {
    tty: &'t File,
    before: Termios,
}

impl<'t> EchoGuard<'t> {
    fn new(tty: &'t File) -> io::Result<EchoGuard<'t>> {
        let before = tcgetattr(tty)?;
        let mut silent = before.clone();
        silent.local_modes.remove(LocalModes::ECHO);
        tcsetattr(tty, OptionalActions::Flush, &silent)?;
        Ok(EchoGuard { tty, before })
    }
}

impl Drop for EchoGuard<'_> {
    fn drop(&mut self) {
        // This fails only if the terminal is gone.
        let _ = tcsetattr(self.tty, OptionalActions::Flush, &self.before);
    }
}

/// A random password or token.
pub fn generate() -> Secret {
    let mut password = String::with_capacity(GENERATED_LENGTH);
    while password.len() < GENERATED_LENGTH {
        let [byte] = random::bytes::<1>();
        // Accept only values below the largest multiple of the alphabet's length, so that every character is equally
        // likely.
        if usize::from(byte) < 256 / ALPHABET.len() * ALPHABET.len() {
            password.push(char::from(ALPHABET[usize::from(byte) % ALPHABET.len()]));
        }
    }
    Secret::new(password)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn generated_passwords_have_full_length_and_differ() {
        let a = generate();
        let b = generate();
        assert_ne!(a, b);
        assert_eq!(a.expose().len(), GENERATED_LENGTH);
        assert!(a.expose().bytes().all(|c| ALPHABET.contains(&c)));
    }

    #[test]
    fn reads_one_line_without_the_line_ending() {
        assert_eq!(read_line("alpha-secret\r\nmore\n".as_bytes()).unwrap().expose(), "alpha-secret");
        assert_eq!(read_line("alpha secret".as_bytes()).unwrap().expose(), "alpha secret");
    }
}
