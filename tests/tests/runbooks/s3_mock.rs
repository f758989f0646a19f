//! A storage server that speaks S3: that of the Python package `moto`.

use std::{
    io::{Read, Write},
    net::TcpStream,
    process::{Command, Stdio},
};
use tests::{process::Process, wait_until};

/// The value in `[backup]` for this server.
pub const LOCATION: &str = "s3://namingo/main";

pub struct S3Mock {
    _server: Process,
    pub port: u16,
}

impl S3Mock {
    /// Starts the server and creates the bucket. If it is not installed, says so and returns `None`.
    pub fn open(port: u16) -> Option<S3Mock> {
        let program = tests::package_dir().join(".venv/bin/moto_server");
        if !program.exists() {
            test_support::not_installed("moto");
            return None;
        }
        let mut command = Command::new(program);
        command.args(["-H", "127.0.0.1", "-p", &port.to_string()]);
        let server = Process::spawn(command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()));
        let bucket = S3Mock { _server: server, port };
        wait_until!(
            bucket.request("PUT", "", "").is_ok_and(|response| response.starts_with("HTTP/1.1 200")),
            "the store does not answer"
        );
        Some(bucket)
    }

    /// Sends a request about the bucket, such as `GET` with the query `?versions`, and returns the whole response.
    pub fn request(&self, method: &str, rest: &str, body: &str) -> std::io::Result<String> {
        let mut stream = TcpStream::connect(("127.0.0.1", self.port))?;
        let request = format!(
            "{method} /namingo{rest} HTTP/1.1\r\nHost: localhost\r\nContent-Length: {}\r\nConnection: close\r\n\r\n{body}",
            body.len()
        );
        stream.write_all(request.as_bytes())?;
        let mut response = String::new();
        stream.read_to_string(&mut response)?;
        Ok(response)
    }

    /// The environment variables with which programs find the server.
    pub fn environment(&self) -> Vec<(&'static str, String)> {
        vec![
            ("AWS_ACCESS_KEY_ID", "test".to_owned()),
            ("AWS_SECRET_ACCESS_KEY", "test".to_owned()),
            ("AWS_REGION", "us-east-1".to_owned()),
            ("AWS_ENDPOINT_URL", format!("http://127.0.0.1:{}", self.port)),
            ("AWS_ALLOW_HTTP", "true".to_owned()),
        ]
    }
}
