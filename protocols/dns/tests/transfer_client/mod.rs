//! A secondary that stores what it receives as lines of a zone file.

use crate::random_commands::{PROVIDER, Registrar, SECRET};
use domain::{
    base::{
        Message, MessageBuilder, Name, ParsedName, Record, Serial, StreamTarget, Ttl,
        iana::{Class, Rtype},
        zonefile_fmt::{DisplayKind, ZonefileFmt},
    },
    rdata::{Soa, ZoneRecordData, tsig::Time48},
    tsig::{Algorithm, ClientSequence, Key, KeyName},
};
use net::{ClientTimeouts, Listener, ListenerLimits, Metrics, Service, ShutdownTrigger};
use registry::zone;
use std::{collections::BTreeSet, net::SocketAddr, str::FromStr, sync::Arc, time::Duration};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::{TcpSocket, TcpStream, UdpSocket},
};

pub type Lines = BTreeSet<String>;

pub struct Secondary {
    pub at: SocketAddr,
    key: Arc<Key>,
    _serving: Option<ShutdownTrigger>,
}

fn key(secret: [u8; zone::TSIG_SECRET_LEN]) -> Arc<Key> {
    let name = KeyName::from_str(PROVIDER).unwrap();
    Arc::new(Key::new(Algorithm::Sha256, &secret, name, None, None).unwrap())
}

impl Secondary {
    /// Serves the node that leads now on its own ports.
    pub async fn start(registrar: &Registrar) -> Secondary {
        let metrics = Metrics::register(&mut prometheus_client::registry::Registry::default());
        let second = Duration::from_secs(1);
        let limits = ListenerLimits {
            connections: 40,
            connections_per_source: 40,
            handshake: second,
            drain: second,
            timeout: ClientTimeouts { idle: 60 * second, write: 60 * second },
        };
        let any = ([127, 0, 0, 1], 0).into();
        // A port that is free for TCP may be taken for UDP.
        let (listener, datagrams) = loop {
            let listener = Listener::bind(any, Service::Dns, limits, metrics.clone()).await.unwrap();
            match dns::ReplySocket::bind(listener.address()).await {
                Err(error) if error.kind() == std::io::ErrorKind::AddrInUse => {}
                bound => break (listener, bound.unwrap()),
            }
        };
        let (trigger, shutdown) = net::shutdown();
        let at = listener.address();
        let context = Arc::new(dns::DnsContext::new(registrar.keys(), "main", &metrics));
        tokio::spawn(dns::serve(listener, datagrams, registrar.nodes[0].clone(), context, shutdown));
        Secondary { at, key: key(SECRET), _serving: Some(trigger) }
    }

    pub fn with_secret(other: &Secondary, secret: [u8; zone::TSIG_SECRET_LEN]) -> Secondary {
        Secondary { at: other.at, key: key(secret), _serving: None }
    }

    /// All records of a response, each as a line with its type. The first and the last are the SOA.
    async fn transfer(&mut self, zone: &str, qtype: Rtype, known: Option<u32>) -> Vec<(Rtype, String, u32)> {
        let apex = Name::<Vec<u8>>::vec_from_str(zone).unwrap();
        let mut question = MessageBuilder::from_target(StreamTarget::new_vec()).unwrap().question();
        question.push((&apex, qtype)).unwrap();
        let mut authority = question.authority();
        if let Some(serial) = known {
            let zero = Ttl::ZERO;
            let soa = Soa::new(apex.clone(), apex.clone(), Serial(serial), zero, zero, zero, zero);
            authority.push((&apex, Class::IN, zero, soa)).unwrap();
        }
        let mut request = authority.additional();
        let mut sequence = ClientSequence::request(self.key.clone(), &mut request, Time48::now()).unwrap();
        let mut stream = TcpStream::connect(self.at).await.unwrap();
        stream.write_all(request.finish().as_stream_slice()).await.unwrap();
        let mut lines: Vec<(Rtype, String, u32)> = Vec::new();
        let mut newest = None;
        loop {
            let mut bytes = vec![0; stream.read_u16().await.unwrap().into()];
            stream.read_exact(&mut bytes).await.unwrap();
            let mut message = Message::from_octets(bytes).unwrap();
            sequence.answer(&mut message, Time48::now()).unwrap();
            assert!(message.no_error(), "{:?}", message.header().rcode());
            for record in message.answer().unwrap().limit_to::<ZoneRecordData<_, ParsedName<_>>>() {
                let record: Record<_, _> = record.unwrap();
                let serial = match record.data() {
                    ZoneRecordData::Soa(soa) => soa.serial().into_int(),
                    _ => 0,
                };
                lines.push((
                    record.rtype(),
                    record.display_zonefile(DisplayKind::Simple).to_string(),
                    serial,
                ));
            }
            let first = *newest.get_or_insert(lines[0].2);
            let ends = |known: Option<u32>| match known {
                // only the SOA: the copy is current
                Some(known) if lines.len() == 1 => known == first,
                // differences end with the newest SOA, after the earlier ones
                _ => {
                    let soas =
                        lines.iter().filter(|(rtype, _, serial)| *rtype == Rtype::SOA && *serial == first);
                    let differs = lines.get(1).is_some_and(|(rtype, ..)| *rtype == Rtype::SOA);
                    lines.last().unwrap().0 == Rtype::SOA && soas.count() == if differs { 3 } else { 2 }
                }
            };
            if ends(known) {
                sequence.done().unwrap();
                return lines;
            }
        }
    }

    pub async fn axfr(&mut self, zone: &str) -> (u32, Lines) {
        let lines = self.transfer(zone, Rtype::AXFR, None).await;
        let whole: Lines = lines.iter().map(|(_, line, _)| line.clone()).collect();
        assert_eq!(whole.len(), lines.len() - 1, "only the SOA comes twice");
        (lines[0].2, whole)
    }

    /// Updates a copy, and returns how many differences were received.
    pub async fn ixfr(&mut self, zone: &str, serial: &mut u32, copy: &mut Lines) -> usize {
        let lines = self.transfer(zone, Rtype::IXFR, Some(*serial)).await;
        let newest = lines[0].2;
        if lines.len() == 1 {
            return 0;
        }
        assert_eq!(
            (lines[1].0, lines[1].2),
            (Rtype::SOA, *serial),
            "differences from the serial that was asked for"
        );
        let mut adds = true;
        let mut count = 0;
        for (rtype, line, at) in &lines[1..lines.len() - 1] {
            if *rtype == Rtype::SOA {
                adds = !adds;
                assert!(adds || *at == *serial, "a gap between {serial} and {at}");
                (*serial, count) = (*at, count + usize::from(adds));
            }
            let is_expected = if adds { copy.insert(line.clone()) } else { copy.remove(line) };
            assert!(is_expected, "{line}");
        }
        assert_eq!(*serial, newest);
        count
    }

    /// Requests the zone again and again without reading, until the server can't send any more.
    pub async fn stalled_axfr(&self) -> TcpStream {
        let mut question = MessageBuilder::from_target(StreamTarget::new_vec()).unwrap().question();
        question.push((Name::<Vec<u8>>::vec_from_str("example").unwrap(), Rtype::AXFR)).unwrap();
        let mut request = question.additional();
        ClientSequence::request(self.key.clone(), &mut request, Time48::now()).unwrap();
        let socket = TcpSocket::new_v4().unwrap();
        socket.set_recv_buffer_size(1).unwrap();
        // The server's send buffer grows with the size of a segment, on loopback to megabytes.
        #[cfg(target_os = "linux")]
        nix::sys::socket::setsockopt(&socket, nix::sys::socket::sockopt::TcpMaxSeg, &536).unwrap();
        let mut stream = socket.connect(self.at).await.unwrap();
        let requests = request.finish().as_stream_slice().repeat(100_000);
        drop(tokio::time::timeout(Duration::from_millis(20), stream.write_all(&requests)).await);
        stream
    }

    /// Sends UDP messages that repeat the same question, each as often as `messages` says. Returns how many questions
    /// the first response repeats.
    pub async fn repeated(&self, messages: &[usize]) -> u16 {
        let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        for times in messages {
            let mut question = MessageBuilder::from_target(StreamTarget::new_vec()).unwrap().question();
            for _ in 0..*times {
                question.push((Name::<Vec<u8>>::vec_from_str("example").unwrap(), Rtype::SOA)).unwrap();
            }
            let mut request = question.additional();
            ClientSequence::request(self.key.clone(), &mut request, Time48::now()).unwrap();
            socket.send_to(request.finish().as_dgram_slice(), self.at).await.unwrap();
        }
        let mut bytes = vec![0; 4096];
        let length = socket.recv(&mut bytes).await.unwrap();
        Message::from_octets(bytes[..length].to_vec()).unwrap().header_counts().qdcount()
    }

    /// The response code of a transfer's first message.
    pub async fn axfr_rcode(&self, zone: &str) -> String {
        let mut question = MessageBuilder::from_target(StreamTarget::new_vec()).unwrap().question();
        question.push((Name::<Vec<u8>>::vec_from_str(zone).unwrap(), Rtype::AXFR)).unwrap();
        let mut request = question.additional();
        ClientSequence::request(self.key.clone(), &mut request, Time48::now()).unwrap();
        let mut stream = TcpStream::connect(self.at).await.unwrap();
        stream.write_all(request.finish().as_stream_slice()).await.unwrap();
        let mut bytes = vec![0; stream.read_u16().await.unwrap().into()];
        stream.read_exact(&mut bytes).await.unwrap();
        Message::from_octets(bytes).unwrap().header().rcode().to_string()
    }

    /// The response code for an SOA query over UDP.
    pub async fn rcode(&mut self, zone: &str, is_signed: bool) -> String {
        let mut question = MessageBuilder::from_target(StreamTarget::new_vec()).unwrap().question();
        question.push((Name::<Vec<u8>>::vec_from_str(zone).unwrap(), Rtype::SOA)).unwrap();
        let mut request = question.additional();
        if is_signed {
            ClientSequence::request(self.key.clone(), &mut request, Time48::now()).unwrap();
        }
        let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        socket.send_to(request.finish().as_dgram_slice(), self.at).await.unwrap();
        let mut bytes = vec![0; 4096];
        let length = socket.recv(&mut bytes).await.unwrap();
        Message::from_octets(bytes[..length].to_vec()).unwrap().header().rcode().to_string()
    }
}
