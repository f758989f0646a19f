//! The EPP client instant-epp takes a domain through its lifecycle.

use crate::clients::registry;
use async_trait::async_trait;
use epp_client::{Trust, tls};
use instant_epp::{
    EppClient, Error,
    client::Connector,
    domain::{
        DomainAuthInfo, DomainCreate, DomainDelete, DomainInfo, DomainRenew, DomainTransfer, DomainUpdate,
        InfoData, ONE_YEAR, Status, TWO_YEARS,
        update::{DomainAdd, DomainChangeInfo},
    },
    extensions::rgp::request::{RgpRestoreRequest, Update},
    login::Login,
    logout::Logout,
    poll::{Ack, Poll, PollData},
};
use rustls::pki_types::ServerName;
use std::{net::SocketAddr, time::Duration};
use tests::test_cluster::TestCluster;
use tokio::net::TcpStream;
use tokio_rustls::{TlsConnector, client::TlsStream};

const DOMAIN: &str = "instant.example";
const SECRET: &str = "k9-Bq7.tR2_xW5+zD8=hJ3";
const LIMIT: Duration = Duration::from_secs(60);

struct Node {
    address: SocketAddr,
    tls: TlsConnector,
}

#[async_trait]
impl Connector for Node {
    type Connection = TlsStream<TcpStream>;

    async fn connect(&self, _: Duration) -> Result<Self::Connection, Error> {
        let stream = TcpStream::connect(self.address).await?;
        Ok(self.tls.connect(ServerName::try_from("localhost").unwrap(), stream).await?)
    }
}

/// Opens a session that announces only these extensions. instant-epp can parse an answer only if it has the extensions
/// that it expects.
async fn session(registry: &TestCluster, node: u64, registrar: &str, extensions: &[&str]) -> EppClient<Node> {
    let trust = Trust::File(registry.data_dir.join("node-1/ca.crt"));
    let tls = TlsConnector::from(tls(&trust, None, rustls::ALL_VERSIONS).unwrap());
    let connector = Node { address: registry.at(node, 7700), tls };
    let mut client = EppClient::new(connector, registrar.to_owned(), LIMIT).await.unwrap();
    let password = format!("{registrar}-secret");
    client.transact(&Login::new(registrar, &password, None, Some(extensions)), "login").await.unwrap();
    client
}

async fn info(client: &mut EppClient<Node>) -> InfoData {
    let response = client.transact(&DomainInfo::new(DOMAIN, None), "info").await.unwrap();
    response.res_data.unwrap().into_inner()
}

#[tokio::test]
#[ignore = "system test: run with tests/run --all"]
async fn instant_epp_runs_domain_lifecycle() {
    let registry = registry("example");
    let mut alpha = session(&registry, 1, "alpha", &[]).await;
    let mut beta = session(&registry, 2, "beta", &[]).await;
    let mut restorer = session(&registry, 3, "beta", &["urn:ietf:params:xml:ns:rgp-1.0"]).await;

    let create = DomainCreate::new(DOMAIN, TWO_YEARS, None, None, SECRET, None);
    let created = alpha.transact(&create, "create").await.unwrap().res_data.unwrap().into_inner();
    let expiry = created.expiring_at.unwrap();
    assert_eq!(info(&mut alpha).await.expiring_at, Some(expiry));
    let renew = DomainRenew::new(DOMAIN, expiry.date_naive(), ONE_YEAR);
    let renewed = alpha.transact(&renew, "renew").await.unwrap().res_data.unwrap().into_inner();
    assert!(renewed.expiring_at.unwrap() > expiry);
    let mut update = DomainUpdate::new(DOMAIN);
    update.add(DomainAdd { ns: None, contacts: None, statuses: Some(&[Status::ClientHold]) });
    update.info(DomainChangeInfo { registrant: None, auth_info: Some(DomainAuthInfo::new(SECRET)) });
    alpha.transact(&update, "update").await.unwrap();

    let request = DomainTransfer::new(DOMAIN, Some(ONE_YEAR), SECRET);
    let asked = beta.transact(&request, "request").await.unwrap().res_data.unwrap().into_inner();
    assert_eq!((asked.transfer_status.as_str(), asked.requester_id.as_str()), ("pending", "beta"));
    let reported = alpha.transact(&Poll, "poll").await.unwrap();
    let message = reported.message_queue.as_ref().unwrap();
    alpha.transact(&Ack { message_id: &message.id }, "ack").await.unwrap();
    let Some(PollData::DomainTransfer(transfer)) = reported.res_data() else { panic!("{reported:?}") };
    assert_eq!(transfer.name, DOMAIN);
    alpha.transact(&DomainTransfer::approve(DOMAIN), "approve").await.unwrap();
    assert_eq!(info(&mut beta).await.client_id, "beta");

    beta.transact(&DomainDelete::new(DOMAIN), "delete").await.unwrap();
    assert!(info(&mut beta).await.statuses.unwrap().contains(&Status::PendingDelete));
    let mut restore = DomainUpdate::new(DOMAIN);
    restore.info(DomainChangeInfo { registrant: None, auth_info: None });
    let request = Update { data: RgpRestoreRequest::default() };
    restorer.transact((&restore, &request), "restore").await.unwrap();
    let statuses = info(&mut beta).await.statuses.unwrap();
    assert!(statuses.contains(&Status::ClientHold) && !statuses.contains(&Status::PendingDelete));
    for mut client in [alpha, beta, restorer] {
        client.transact(&Logout, "logout").await.unwrap();
    }
}
