//! The settings of the S3 client. The choice of credentials sends no request; clients only talk to a mock on loopback.

use backup::{BackupLocation, CredentialEnvironment, CredentialSource, LogArchiver, S3Settings};
use std::{
    fs,
    io::{BufRead, BufReader, Read, Write},
    net::TcpListener,
    os::unix::fs::PermissionsExt,
    path::Path,
    sync::mpsc,
    thread,
};

const KEYS: &str = "AWS_ACCESS_KEY_ID=env-id AWS_SECRET_ACCESS_KEY=secret";

fn environment(variables: &str, file: &Path, is_ec2: bool) -> CredentialEnvironment {
    let pairs = variables.split_whitespace().map(|pair| pair.split_once('=').unwrap());
    CredentialEnvironment {
        variables: pairs.map(|(name, value)| (name.into(), value.into())).collect(),
        file: file.into(),
        is_ec2,
    }
}

fn write(file: &Path, text: &str, mode: u32) {
    fs::write(file, text).unwrap();
    fs::set_permissions(file, fs::Permissions::from_mode(mode)).unwrap();
}

/// Starts a store without conditional writes. Returns its URL, and the head of each request in lower case.
fn mock() -> (String, mpsc::Receiver<String>) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let (heads, received) = mpsc::channel();
    thread::spawn(move || {
        for stream in listener.incoming() {
            let mut stream = BufReader::new(stream.unwrap());
            let mut head = String::new();
            while stream.read_line(&mut head).unwrap() > 2 {}
            let head = head.to_lowercase();
            let length = head.lines().find_map(|line| line.strip_prefix("content-length: "));
            stream.read_exact(&mut vec![0; length.map_or(0, |length| length.parse().unwrap())]).unwrap();
            let status = match (head.starts_with("put"), head.contains("if-none-match")) {
                (true, true) => "501 Not Implemented",
                (true, false) => "200 OK",
                (false, _) => "404 Not Found",
            };
            heads.send(head).unwrap();
            let response =
                format!("HTTP/1.1 {status}\r\nETag: \"1\"\r\nContent-Length: 0\r\nConnection: close\r\n\r\n");
            stream.get_mut().write_all(response.as_bytes()).unwrap();
        }
    });
    (url, received)
}

fn archive(variables: &str, file: &Path) -> LogArchiver {
    let settings = S3Settings::new(&environment(variables, file, false)).unwrap();
    LogArchiver::begin(&BackupLocation::bucket("s3://bucket/prefix", settings).unwrap(), 1, 1)
}

#[test]
fn the_role_of_an_instance_is_used_only_on_request_or_within_amazon() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("credentials");
    let chosen = |variables: &str, is_ec2| {
        S3Settings::new(&environment(variables, &file, is_ec2))
            .map(|s| s.credentials)
            .map_err(|e| e.to_string())
    };
    for (variables, is_ec2, expected) in [
        ("", false, None),
        ("AWS_ROLE_ARN=a", false, None),
        ("AWS_CONTAINER_CREDENTIALS_FULL_URI=a", false, None),
        ("AWS_EC2_METADATA_DISABLED=true", true, None),
        ("AWS_ENDPOINT_URL=https://127.0.0.1:9000", true, None),
        ("AWS_ENDPOINT_URL=https://amazonaws.com.example", true, None),
        ("", true, Some(CredentialSource::Ec2)),
        ("AWS_ENDPOINT_URL=https://s3.eu-west-1.amazonaws.com/", true, Some(CredentialSource::Ec2)),
        ("AWS_EC2_METADATA_DISABLED=false", false, Some(CredentialSource::Role)),
        ("AWS_METADATA_ENDPOINT=a", false, Some(CredentialSource::Role)),
        ("AWS_ROLE_ARN=a AWS_WEB_IDENTITY_TOKEN_FILE=b", false, Some(CredentialSource::Role)),
        ("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI=/a", false, Some(CredentialSource::Role)),
        ("AWS_SKIP_SIGNATURE=true", false, Some(CredentialSource::Environment)),
        (KEYS, true, Some(CredentialSource::Environment)),
    ] {
        assert_eq!(chosen(variables, is_ec2).ok(), expected, "{variables:?}, on EC2: {is_ec2}");
    }
    let error = chosen("", false).unwrap_err();
    assert!(error.starts_with(&format!("no S3 credentials: {}: No such file", file.display())), "{error}");
    assert!(error.contains("AWS_EC2_METADATA_DISABLED=false"), "{error}");

    let keys = "[default]\naws_access_key_id = id\naws_secret_access_key = hunter2\n";
    write(&file, &keys.replace("aws_", "#aws_"), 0o640);
    assert!(chosen("", false).unwrap_err().contains("[default] needs aws_access_key_id"));
    assert_eq!(chosen("", true), Ok(CredentialSource::Ec2), "the package's empty file changes nothing");
    write(&file, keys, 0o644);
    let error = chosen("", false).unwrap_err();
    assert!(error.contains("change its mode to 640") && !error.contains("hunter2"), "{error}");
    write(&file, keys, 0o640);
    assert_eq!(chosen("", true), Ok(CredentialSource::File));
}

#[tokio::test]
async fn a_profile_of_the_file_gives_keys_region_and_endpoint() {
    let dir = tempfile::tempdir().unwrap();
    let (url, heads) = mock();
    let file = dir.path().join("credentials");
    let text = format!(
        "[default]\naws_access_key_id=other\n[backup]\r\naws_access_key_id = file-id\r\naws_secret_access_key = a=b\n\
         region = eu-west-9\noutput = json\nendpoint_url = {url}\nallow_http = true\nconditional_put = disabled\n"
    );
    write(&file, &text, 0o600);
    for (variables, region) in [("", "eu-west-9"), ("AWS_REGION=us-west-9", "us-west-9")] {
        archive(&format!("AWS_PROFILE=backup {variables}"), &file).append(&[(1, None)]).await.unwrap();
        let head = heads.try_iter().last().unwrap();
        assert!(head.contains("credential=file-id/") && head.contains(&format!("/{region}/s3/")), "{head}");
    }
}

#[tokio::test]
async fn http_needs_permission_in_any_spelling_and_a_proxy_is_used() {
    let (url, direct) = mock();
    let (proxy, proxied) = mock();
    let variables = format!("{KEYS} AWS_ENDPOINT_URL={url} AWS_CONDITIONAL_PUT=disabled");
    let error = S3Settings::new(&environment(&variables, Path::new(""), false)).err().unwrap().to_string();
    assert!(error.contains("AWS_ALLOW_HTTP=true"), "{error}");
    for spelling in ["1", "True"] {
        archive(&format!("{variables} AWS_ALLOW_HTTP={spelling}"), Path::new(""))
            .append(&[(1, None)])
            .await
            .unwrap();
        assert!(direct.try_iter().last().unwrap().starts_with("put /bucket/prefix/log/000000000001-1 "));
    }
    let variables = format!("{variables} AWS_ALLOW_HTTP=true AWS_PROXY_URL={proxy}");
    archive(&variables, Path::new("")).append(&[(1, None)]).await.unwrap();
    assert!(proxied.try_iter().last().unwrap().starts_with(&format!("put {url}/bucket/")));
    assert_eq!(direct.try_iter().count(), 0);
}

#[tokio::test]
async fn a_store_without_conditional_writes_is_asked_whether_the_name_is_free() {
    let (url, heads) = mock();
    let mut archive = archive(&format!("{KEYS} AWS_ENDPOINT_URL={url} AWS_ALLOW_HTTP=true"), Path::new(""));
    archive.append(&[(1, None)]).await.unwrap();
    assert!(heads.try_iter().collect::<Vec<_>>()[0].contains("if-none-match: *"));
    archive.append(&[(2, None)]).await.unwrap();
    let methods: Vec<String> =
        heads.try_iter().map(|head| head.split(' ').next().unwrap().to_owned()).collect();
    assert_eq!(methods, ["head", "put"]);
}
