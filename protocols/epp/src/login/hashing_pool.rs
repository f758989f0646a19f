//! A worker pool for hashing passwords. One argon2id hash takes 19 MiB and about 20 ms of a core, so at most half of
//! the cores work on them. The queue is limited: one source may hold only a few permits, and one wider network at most
//! half. When the queue is full, logins wait in order for a few seconds. Their sessions read nothing meanwhile.

use std::{net::IpAddr, sync::Arc, time::Duration};

use net::{neighbourhood_of, source_block};
use registry::crypto::{
    password_hash::{SALT_LEN, seal, verify, verify_dummy},
    seal::{Keys, NONCE_BYTES, SealError, Sealed},
};
use tokio::{
    sync::{AcquireError, OwnedSemaphorePermit, Semaphore},
    task::spawn_blocking,
    time::{Instant, timeout_at},
};

use super::password_cache::PasswordCache;
use crate::{
    per_client_semaphore::{Quota, QuotaMember},
    secret_string::SecretText,
};

/// Logins that may wait for a worker.
const QUEUE_MAX: usize = 64;
/// Logins of one source that may wait or be in progress.
const QUEUE_PER_SOURCE: usize = QUEUE_MAX / 4;

/// How long a login waits for a place in the queue.
const QUEUE_TIMEOUT: Duration = Duration::from_secs(5);

/// The worker pool. Clones share it.
#[derive(Clone, Debug)]
pub struct PasswordPool {
    /// Permits for logins that wait or are in progress.
    permits: Arc<Semaphore>,
    source_quota: Quota<IpAddr>,
    network_quota: Quota<IpAddr>,
    workers: Arc<Semaphore>,
    /// Passwords that need no worker.
    pub(crate) cache: Arc<PasswordCache>,
}

/// Why a password could not be checked.
#[derive(Debug)]
pub enum PasswordPoolError {
    /// The queue stayed full, or the source already uses its share.
    Busy,
    /// This node can't decrypt the stored hash.
    Sealed(SealError),
}

impl From<SealError> for PasswordPoolError {
    fn from(error: SealError) -> PasswordPoolError {
        PasswordPoolError::Sealed(error)
    }
}

/// A permit to wait in the queue. It is released when this is dropped.
#[derive(Debug)]
pub struct QueuePermit {
    _shares: [OwnedSemaphorePermit; 2],
    _members: [QuotaMember<IpAddr>; 2],
    _permit: OwnedSemaphorePermit,
}

/// The owner of a password: the repository and the folded clID.
#[derive(Clone, Debug)]
pub struct PasswordOwner {
    pub repository: String,
    pub handle: String,
}

impl PasswordPool {
    /// Computes `workers` hashes at a time. Usually that is half the number of cores.
    pub fn new(workers: usize) -> PasswordPool {
        let workers = workers.max(1);
        PasswordPool {
            permits: Arc::new(Semaphore::new(workers + QUEUE_MAX)),
            source_quota: Quota::new(QUEUE_PER_SOURCE),
            network_quota: Quota::new((workers + QUEUE_MAX) / 2),
            workers: Arc::new(Semaphore::new(workers)),
            cache: Arc::new(PasswordCache::new()),
        }
    }

    /// Waits for a permit for a login from `source`. Permits are given in order, but a source that has used its quota
    /// lets others pass.
    ///
    /// # Errors
    /// [`PasswordPoolError::Busy`] after a few seconds.
    pub async fn acquire(&self, source: IpAddr) -> Result<QueuePermit, PasswordPoolError> {
        self.acquire_since(source, Instant::now()).await
    }

    /// The same for a login that has waited since `arrival`, which counts towards its timeout.
    pub(crate) async fn acquire_since(
        &self,
        source: IpAddr,
        arrival: Instant,
    ) -> Result<QueuePermit, PasswordPoolError> {
        let permit = async {
            // Start with the narrowest limit, so that logins that wait there take no places from the wider ones.
            let members = [
                self.source_quota.join(source_block(source)),
                self.network_quota.join(neighbourhood_of(source)),
            ];
            let shares = [members[0].acquire(1).await?, members[1].acquire(1).await?];
            let permit = Arc::clone(&self.permits).acquire_owned().await?;
            Ok::<_, AcquireError>(QueuePermit { _shares: shares, _members: members, _permit: permit })
        };
        match timeout_at(arrival + QUEUE_TIMEOUT, permit).await {
            Ok(Ok(permit)) => Ok(permit),
            Ok(Err(_)) | Err(_) => Err(PasswordPoolError::Busy),
        }
    }

    /// Checks whether `cleartext` is the password behind `sealed`. Without `sealed` the result is false, and takes just as
    /// long.
    pub async fn check(
        &self,
        permit: QueuePermit,
        keys: Arc<Keys>,
        owner: PasswordOwner,
        sealed: Option<Sealed>,
        cleartext: SecretText,
    ) -> Result<bool, PasswordPoolError> {
        self.run(permit, move || match sealed {
            Some(sealed) => verify(&keys, &owner.repository, &owner.handle, &sealed, cleartext.reveal()),
            None => {
                verify_dummy(cleartext.reveal());
                Ok(false)
            }
        })
        .await
    }

    /// Hashes and encrypts a new password for storage.
    pub async fn seal(
        &self,
        permit: QueuePermit,
        keys: Arc<Keys>,
        owner: PasswordOwner,
        salt: [u8; SALT_LEN],
        nonce: [u8; NONCE_BYTES],
        cleartext: SecretText,
    ) -> Result<Sealed, PasswordPoolError> {
        self.run(permit, move || {
            seal(&keys, &owner.repository, &owner.handle, salt, nonce, cleartext.reveal())
        })
        .await
    }

    async fn run<T: Send + 'static>(
        &self,
        _permit: QueuePermit,
        work: impl FnOnce() -> Result<T, SealError> + Send + 'static,
    ) -> Result<T, PasswordPoolError> {
        let worker = Arc::clone(&self.workers).acquire_owned().await.map_err(|_| PasswordPoolError::Busy)?;
        // If the session ends now, the worker remains busy, because it is still computing the hash.
        let done = spawn_blocking(move || {
            let _worker = worker;
            work()
        });
        match done.await {
            Ok(result) => Ok(result?),
            Err(_) => Err(PasswordPoolError::Busy),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::{collections::BTreeMap, net::Ipv4Addr};
    use tokio::{sync::mpsc, time::sleep};

    const SOURCE: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 0, 2, 7));

    fn keys() -> Arc<Keys> {
        Arc::new(Keys::new(&BTreeMap::from([(1, [1; 64])])))
    }

    fn owner() -> PasswordOwner {
        PasswordOwner { repository: "main".to_owned(), handle: "alpha".to_owned() }
    }

    fn secret(text: &str) -> SecretText {
        SecretText::new(text.to_owned())
    }

    #[tokio::test]
    async fn checks_passwords_and_rejects_unknown_registrars() {
        let pool = PasswordPool::new(1);
        let permit = async || pool.acquire(SOURCE).await.unwrap();
        let salt = [1; SALT_LEN];
        let nonce = [2; NONCE_BYTES];
        let sealed =
            pool.seal(permit().await, keys(), owner(), salt, nonce, secret("alpha-secret")).await.unwrap();
        let check = async |cleartext, of| {
            pool.check(permit().await, keys(), owner(), of, secret(cleartext)).await.unwrap()
        };
        assert!(check("alpha-secret", Some(sealed.clone())).await);
        assert!(!check("beta-secret", Some(sealed)).await);
        assert!(!check("alpha-secret", None).await);
    }

    #[tokio::test(start_paused = true)]
    async fn full_queue_waits_then_reports_busy() {
        let pool = PasswordPool::new(1);
        let taken = Arc::clone(&pool.permits).acquire_many_owned(65).await.unwrap();
        assert!(matches!(pool.acquire(SOURCE).await, Err(PasswordPoolError::Busy)));
        tokio::spawn(async move {
            sleep(QUEUE_TIMEOUT / 2).await;
            drop(taken);
        });
        assert!(pool.acquire(SOURCE).await.is_ok());
    }

    /// Starts a task that waits for a place, sends `nth` when it has one, and keeps the place for a minute.
    fn spawn_acquire(pool: &PasswordPool, source: IpAddr, nth: u8, served_tx: &mpsc::UnboundedSender<u8>) {
        let pool = pool.clone();
        let served_tx = served_tx.clone();
        tokio::spawn(async move {
            let _permit = pool.acquire(source).await.unwrap();
            served_tx.send(nth).unwrap();
            sleep(Duration::from_secs(60)).await;
        });
    }

    #[tokio::test(start_paused = true)]
    async fn permits_are_granted_in_order() {
        let pool = PasswordPool::new(1);
        let mut taken = Arc::clone(&pool.permits).acquire_many_owned(65).await.unwrap();
        let (served_tx, mut served) = mpsc::unbounded_channel();
        for nth in 0..4 {
            spawn_acquire(&pool, IpAddr::V4(Ipv4Addr::new(192, 0, 2, nth)), nth, &served_tx);
            sleep(Duration::from_millis(1)).await;
            // Whenever a place is free, a newcomer asks for it too.
            if nth > 1 {
                drop(taken.split(1));
            }
        }
        assert_eq!((served.recv().await, served.recv().await), (Some(0), Some(1)));
        drop(taken);
        assert_eq!((served.recv().await, served.recv().await), (Some(2), Some(3)));
    }

    #[tokio::test(start_paused = true)]
    async fn one_source_cannot_fill_the_queue() {
        let pool = PasswordPool::new(1);
        let mut taken = Vec::new();
        for _ in 0..QUEUE_PER_SOURCE {
            taken.push(pool.acquire(SOURCE).await.unwrap());
        }
        assert!(matches!(pool.acquire(SOURCE).await, Err(PasswordPoolError::Busy)));
        let (served_tx, mut served) = mpsc::unbounded_channel();
        spawn_acquire(&pool, SOURCE, 0, &served_tx);
        sleep(Duration::from_millis(1)).await;
        spawn_acquire(&pool, IpAddr::V4(Ipv4Addr::new(192, 0, 2, 8)), 1, &served_tx);
        assert_eq!(served.recv().await, Some(1));
        taken.pop();
        assert_eq!(served.recv().await, Some(0));
    }

    #[tokio::test(start_paused = true)]
    async fn one_network_gets_at_most_half_of_the_queue() {
        let pool = PasswordPool::new(1);
        let of = |network: u16, n: u16| IpAddr::V6(format!("2001:db8:{network:x}:{n:x}::1").parse().unwrap());
        let mut taken = Vec::new();
        for n in 0..32 {
            taken.push(pool.acquire(of(1, n)).await.unwrap());
        }
        assert!(matches!(pool.acquire(of(1, 99)).await, Err(PasswordPoolError::Busy)));
        assert!(pool.acquire(of(2, 99)).await.is_ok());
        taken.pop();
        assert!(pool.acquire(of(1, 99)).await.is_ok());
    }
}
