//! A rolled-back server below level 8 starts while its bucket is slow.

use crate::runbooks::s3_mock::{LOCATION, S3Mock};
use std::{
    io::{self, Read, Write},
    net::{Shutdown, SocketAddr, TcpListener, TcpStream},
    thread,
    time::Duration,
};
use tests::admin_cli::admin;

/// A dead first resolver, and the handshakes at 600 ms.
const FIRST_CONNECTION: Duration = Duration::from_secs(7);
/// A file of 2 MiB at 1 Mbit/s.
const DOWNLOAD: Duration = Duration::from_secs(17);

fn slow_proxy(port: u16) -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let at = listener.local_addr().unwrap();
    thread::spawn(move || {
        for (number, client) in listener.incoming().flatten().enumerate() {
            if number == 0 {
                thread::sleep(FIRST_CONNECTION);
            }
            thread::spawn(move || forward(client, port));
        }
    });
    at
}

fn forward(mut client: TcpStream, port: u16) -> io::Result<()> {
    let mut server = TcpStream::connect(("127.0.0.1", port))?;
    let mut from_server = server.try_clone()?;
    let mut to_client = client.try_clone()?;
    thread::spawn(move || io::copy(&mut from_server, &mut to_client).and(to_client.shutdown(Shutdown::Both)));

    let mut buffer = [0; 8192];
    loop {
        let length = client.read(&mut buffer)?;
        if length == 0 {
            return Ok(());
        }
        let request = String::from_utf8_lossy(&buffer[..length]);
        if request.starts_with("GET ") && request.contains("/log/") {
            thread::sleep(DOWNLOAD);
        }
        server.write_all(&buffer[..length])?;
    }
}

/// CI runs `a_slow_location_is_waited_for_but_a_silent_one_is_not` instead.
#[test]
#[ignore = "full size: run with tests/run --full-size"]
fn full_size_a_write_inside_the_last_legacy_file_is_found_in_a_slow_bucket() {
    let mut registry = super::local_directory::start_0_2_0();
    let Some(bucket) = S3Mock::open(7999 + registry.ports.offset) else { return };
    let shell = super::Shell::new(&registry, Vec::new());
    let environment = bucket.environment();
    let mut environment = Vec::from_iter(environment.iter().map(|(name, value)| (*name, value.as_str())));
    assert!(registry.stop());
    registry.configure("to = \"backup\"", &format!("to = {LOCATION:?}"));
    registry.configure("log_every_s = 1", "log_every_s = 3600");
    registry.spawn_with(1, &environment);
    registry.wait_node(1);
    admin(&registry, "backup create");

    // The stop uploads both writes in one file, whose name shows only its first entry.
    admin(&registry, "tld create kept --minimum-data");
    registry.pause(1);
    shell.run("cp -a node-1 snapshot");
    registry.resume(1);
    admin(&registry, "tld create lost --minimum-data");
    registry.terminate_node(1);
    shell.run("rm -r node-1; mv snapshot node-1");

    let endpoint = format!("http://{}", slow_proxy(bucket.port));
    environment.push(("AWS_ENDPOINT_URL", &endpoint));
    registry.spawn_with(1, &environment);
    registry.wait_logged("its backups have writes that it lacks");
}
