//! Finds the credentials for a bucket. Left alone, `object_store` would ask the instance metadata address on any
//! machine that has no keys.

use object_store::aws::AmazonS3ConfigKey as Key;
use std::{
    collections::{BTreeMap, HashMap},
    fs, io,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
};

/// The package creates this file.
const FILE: &str = "/etc/namingo/s3-credentials";

/// Settings of the S3 client.
pub(super) type S3Config = HashMap<Key, String>;

/// What the choice of credentials depends on.
pub struct CredentialEnvironment {
    /// The environment variables.
    pub variables: BTreeMap<String, String>,
    /// The credentials file, unless `AWS_SHARED_CREDENTIALS_FILE` names another.
    pub file: PathBuf,
    pub is_ec2: bool,
}

/// Where the credentials come from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CredentialSource {
    /// Keys in the environment, or `AWS_SKIP_SIGNATURE`.
    Environment,
    File,
    /// A role that the environment asks for: of a web identity, a container or the instance.
    Role,
    /// Nothing is configured, but both the machine and the bucket are Amazon's: the role of the instance.
    Ec2,
}

/// Why the S3 client can't be configured.
#[derive(Debug, thiserror::Error)]
pub enum S3ConfigError {
    #[error(
        "no S3 credentials: {file}: {cause}. Put the keys there, or set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or \
         set AWS_EC2_METADATA_DISABLED=false to use the role of this instance"
    )]
    NoCredentials { file: PathBuf, cause: CredentialsFileError },
    #[error("the endpoint uses HTTP without TLS; set AWS_ALLOW_HTTP=true to allow it")]
    PlainHttp,
}

/// Why the credentials file can't be used. Never quotes the file.
#[derive(Debug, thiserror::Error)]
pub enum CredentialsFileError {
    #[error(transparent)]
    Io(#[from] io::Error),
    #[error("[{profile}] needs aws_access_key_id and aws_secret_access_key")]
    MissingKeys { profile: String },
    #[error("all users have access to it; change its mode to 640 or 600")]
    WorldAccessible,
}

impl CredentialEnvironment {
    pub(super) fn current() -> CredentialEnvironment {
        let text = |(name, value): (std::ffi::OsString, std::ffi::OsString)| {
            Some((name.into_string().ok()?, value.into_string().ok()?))
        };
        let begins = |path, start| fs::read_to_string(path).is_ok_and(|text| text.starts_with(start));
        // Nitro and Xen instances
        let is_ec2 =
            begins("/sys/class/dmi/id/sys_vendor", "Amazon EC2") || begins("/sys/hypervisor/uuid", "ec2");
        CredentialEnvironment {
            variables: std::env::vars_os().filter_map(text).collect(),
            file: FILE.into(),
            is_ec2,
        }
    }

    fn get(&self, name: &str) -> Option<&str> {
        self.variables.get(name).map(String::as_str)
    }
}

/// Returns the settings with their credentials. The environment wins over the file.
pub(super) fn resolve(
    environment: &CredentialEnvironment,
) -> Result<(S3Config, CredentialSource), S3ConfigError> {
    let variables = environment.variables.iter().filter(|(name, _)| name.starts_with("AWS_"));
    let values: S3Config = variables.filter_map(|(name, value)| setting(name, value)).collect();
    let has = |key| values.contains_key(&key);

    let is_unsigned = values.get(&Key::SkipSignature).is_some_and(|value| is_true(value));
    if has(Key::AccessKeyId) || has(Key::SecretAccessKey) || is_unsigned {
        return Ok((values, CredentialSource::Environment));
    }

    let metadata_allowed = environment.get("AWS_EC2_METADATA_DISABLED").map(|value| !is_true(value));
    // The same conditions as in `AmazonS3Builder::build`, whose last resort is the instance.
    if has(Key::WebIdentityTokenFile) && has(Key::RoleArn)
        || has(Key::ContainerCredentialsRelativeUri)
        || has(Key::ContainerCredentialsFullUri) && has(Key::ContainerAuthorizationTokenFile)
        || metadata_allowed.unwrap_or(has(Key::MetadataEndpoint) || has(Key::ImdsV1Fallback))
    {
        return Ok((values, CredentialSource::Role));
    }

    let file = environment.get("AWS_SHARED_CREDENTIALS_FILE").map_or(environment.file.as_path(), Path::new);
    match read(file, environment.get("AWS_PROFILE").unwrap_or("default")) {
        Ok(mut from_file) => {
            from_file.extend(values);
            Ok((from_file, CredentialSource::File))
        }
        Err(_)
            if environment.is_ec2
                && metadata_allowed.is_none()
                && endpoint(&values).is_none_or(is_amazon) =>
        {
            Ok((values, CredentialSource::Ec2))
        }
        Err(cause) => Err(S3ConfigError::NoCredentials { file: file.to_owned(), cause }),
    }
}

/// Reads a profile from a file in the format of `~/.aws/credentials`.
fn read(file: &Path, profile: &str) -> Result<S3Config, CredentialsFileError> {
    let text = config::bounded_read::read_text(file)?;
    let mut values = S3Config::new();
    let mut is_wanted = false;
    for line in text.lines().map(str::trim) {
        if let Some((section, _)) = line.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
            is_wanted = section.trim() == profile;
        } else if let Some((name, value)) = line.split_once('=').filter(|_| is_wanted) {
            // Comments and the keys of other programs are no settings.
            values.extend(setting(name.trim(), value.trim()));
        }
    }
    if [Key::AccessKeyId, Key::SecretAccessKey].iter().any(|key| values.get(key).is_none_or(String::is_empty))
    {
        return Err(CredentialsFileError::MissingKeys { profile: profile.to_owned() });
    }
    if fs::metadata(file)?.permissions().mode() & 0o006 != 0 {
        return Err(CredentialsFileError::WorldAccessible);
    }
    Ok(values)
}

fn setting(name: &str, value: &str) -> Option<(Key, String)> {
    Some((name.to_ascii_lowercase().parse().ok()?, value.to_owned()))
}

pub(super) fn endpoint(values: &S3Config) -> Option<&str> {
    values.get(&Key::S3Endpoint).or(values.get(&Key::Endpoint)).map(String::as_str)
}

fn is_amazon(endpoint: &str) -> bool {
    let host = endpoint.split_once("://").map_or(endpoint, |(_, rest)| rest).split(['/', ':']).next();
    host.is_some_and(|host| [".amazonaws.com", ".amazonaws.com.cn"].iter().any(|end| host.ends_with(end)))
}

/// The spellings that `object_store` accepts.
pub(super) fn is_true(value: &str) -> bool {
    ["1", "true", "on", "yes", "y"].iter().any(|word| value.eq_ignore_ascii_case(word))
}
