//! What the mocks of HTTP servers have in common.

use std::{
    io::{self, BufRead},
    net::{SocketAddr, TcpListener, TcpStream},
    sync::Arc,
    thread,
};

/// Takes a free port on loopback.
pub fn bind() -> (TcpListener, SocketAddr) {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let address = listener.local_addr().expect("an address");
    (listener, address)
}

/// Serves each connection on its own thread, until the test's process ends.
pub fn accept(listener: TcpListener, serve: impl Fn(&TcpStream) -> io::Result<()> + Send + Sync + 'static) {
    let serve = Arc::new(serve);
    thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let serve = serve.clone();
            thread::spawn(move || serve(&stream));
        }
    });
}

pub struct Request {
    pub method: String,
    /// With the query.
    pub path: String,
    pub body: String,
    head: String,
}

impl Request {
    /// Fails if the connection ends before the request does.
    pub fn read(reader: &mut impl BufRead) -> io::Result<Request> {
        let mut head = String::new();
        while !head.ends_with("\r\n\r\n") {
            if reader.read_line(&mut head)? == 0 {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
        }
        let word = |index| head.split(' ').nth(index).unwrap_or_default().to_owned();
        let mut request = Request { method: word(0), path: word(1), body: String::new(), head };

        let mut body = vec![0; request.header("content-length").parse().unwrap_or(0)];
        reader.read_exact(&mut body)?;
        request.body = String::from_utf8(body).map_err(io::Error::other)?;
        Ok(request)
    }

    /// Empty if there is no such header.
    pub fn header(&self, name: &str) -> &str {
        let mut headers = self.head.lines().filter_map(|line| line.split_once(": "));
        headers.find(|(key, _)| key.eq_ignore_ascii_case(name)).map_or("", |(_, value)| value)
    }
}
