//! A worker pool for hashing passwords. One argon2id hash takes 19 MiB and about 20 ms of a core, so at most half of
//! the cores work on them. The queue is limited: one source may use only a few places, and one neighbourhood at most
//! half. When the queue is full, logins wait in order for a few seconds. Their sessions read nothing meanwhile.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use net::{block_of, neighbourhood_of};
use registry::password::{SALT, seal, verify, verify_nobody};
use registry::seal::{Keys, NONCE, SealFault, Sealed};
use tokio::sync::{AcquireError, OwnedSemaphorePermit, Semaphore};
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use crate::secret::Secret;
use crate::shares::{Here, Shares};

/// Logins that may wait for a worker.
const QUEUE: usize = 64;
/// Logins of one source that may wait or be in progress.
const QUEUE_OF_SOURCE: usize = QUEUE / 4;

/// How long a login waits for a place in the queue.
const PATIENCE: Duration = Duration::from_secs(5);

/// The worker pool. Clones share it.
#[derive(Clone, Debug)]
pub struct Passwords {
    /// Places for logins that wait or are in progress.
    places: Arc<Semaphore>,
    shares: Shares<IpAddr>,
    neighbourhoods: Shares<IpAddr>,
    workers: Arc<Semaphore>,
}

/// Why a password could not be checked.
#[derive(Debug)]
pub enum Unchecked {
    /// The queue stayed full, or the source already uses its share.
    Busy,
    /// This node can't decrypt the stored hash.
    Sealed(SealFault),
}

impl From<SealFault> for Unchecked {
    fn from(fault: SealFault) -> Unchecked {
        Unchecked::Sealed(fault)
    }
}

/// A place in the queue. It is free again when this is dropped.
#[derive(Debug)]
pub struct Place {
    _shares: [OwnedSemaphorePermit; 2],
    _here: [Here<IpAddr>; 2],
    _place: OwnedSemaphorePermit,
}

/// The owner of a password: the repository and the folded clID.
#[derive(Clone, Debug)]
pub struct Owner {
    pub repository: String,
    pub handle: String,
}

impl Passwords {
    /// Computes `workers` hashes at a time. Usually that is half the number of cores.
    pub fn new(workers: usize) -> Passwords {
        let workers = workers.max(1);
        Passwords {
            places: Arc::new(Semaphore::new(workers + QUEUE)),
            shares: Shares::new(QUEUE_OF_SOURCE),
            neighbourhoods: Shares::new((workers + QUEUE) / 2),
            workers: Arc::new(Semaphore::new(workers)),
        }
    }

    /// Waits for a place for a login from `source`. Places are given in order, but a source that has used its share
    /// lets others pass.
    ///
    /// # Errors
    /// [`Unchecked::Busy`] after a few seconds.
    pub async fn place(&self, source: IpAddr) -> Result<Place, Unchecked> {
        let place = async {
            // Start with the narrowest limit, so that logins that wait there take no places from the wider ones.
            let here =
                [self.shares.enter(block_of(source)), self.neighbourhoods.enter(neighbourhood_of(source))];
            let shares = [here[0].take(1).await?, here[1].take(1).await?];
            let place = Arc::clone(&self.places).acquire_owned().await?;
            Ok::<_, AcquireError>(Place { _shares: shares, _here: here, _place: place })
        };
        match timeout(PATIENCE, place).await {
            Ok(Ok(place)) => Ok(place),
            Ok(Err(_)) | Err(_) => Err(Unchecked::Busy),
        }
    }

    /// Checks whether `cleartext` is the password behind `sealed`. Without `sealed` the result is false, and takes just as
    /// long.
    pub async fn check(
        &self,
        place: Place,
        keys: Arc<Keys>,
        owner: Owner,
        sealed: Option<Sealed>,
        cleartext: Secret,
    ) -> Result<bool, Unchecked> {
        self.run(place, move || match sealed {
            Some(sealed) => verify(&keys, &owner.repository, &owner.handle, &sealed, cleartext.reveal()),
            None => {
                verify_nobody(cleartext.reveal());
                Ok(false)
            }
        })
        .await
    }

    /// Hashes and encrypts a new password for storage.
    pub async fn seal(
        &self,
        place: Place,
        keys: Arc<Keys>,
        owner: Owner,
        random: ([u8; SALT], [u8; NONCE]),
        cleartext: Secret,
    ) -> Result<Sealed, Unchecked> {
        self.run(place, move || seal(&keys, &owner.repository, &owner.handle, random, cleartext.reveal()))
            .await
    }

    async fn run<T: Send + 'static>(
        &self,
        _place: Place,
        work: impl FnOnce() -> Result<T, SealFault> + Send + 'static,
    ) -> Result<T, Unchecked> {
        let worker = Arc::clone(&self.workers).acquire_owned().await.map_err(|_| Unchecked::Busy)?;
        // If the session ends now, the worker remains busy, because it is still computing the hash.
        let done = spawn_blocking(move || {
            let _worker = worker;
            work()
        });
        match done.await {
            Ok(result) => Ok(result?),
            Err(_) => Err(Unchecked::Busy),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeMap;
    use std::net::Ipv4Addr;
    use tokio::sync::mpsc;
    use tokio::time::sleep;

    const SOURCE: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 0, 2, 7));

    fn keys() -> Arc<Keys> {
        Arc::new(Keys::new(&BTreeMap::from([(1, [1; 64])])))
    }

    fn owner() -> Owner {
        Owner { repository: "main".to_owned(), handle: "alpha".to_owned() }
    }

    fn secret(text: &str) -> Secret {
        Secret::new(text.to_owned())
    }

    #[tokio::test]
    async fn a_password_is_checked_against_its_hash_and_nobody_has_one() {
        let pool = Passwords::new(1);
        let place = async || pool.place(SOURCE).await.unwrap();
        let random = ([1; SALT], [2; NONCE]);
        let sealed = pool.seal(place().await, keys(), owner(), random, secret("alpha-secret")).await.unwrap();
        let check = async |cleartext, of| {
            pool.check(place().await, keys(), owner(), of, secret(cleartext)).await.unwrap()
        };
        assert!(check("alpha-secret", Some(sealed.clone())).await);
        assert!(!check("beta-secret", Some(sealed)).await);
        assert!(!check("alpha-secret", None).await);
    }

    #[tokio::test(start_paused = true)]
    async fn a_full_queue_is_waited_for_and_then_told() {
        let pool = Passwords::new(1);
        let taken = Arc::clone(&pool.places).acquire_many_owned(65).await.unwrap();
        assert!(matches!(pool.place(SOURCE).await, Err(Unchecked::Busy)));
        tokio::spawn(async move {
            sleep(PATIENCE / 2).await;
            drop(taken);
        });
        assert!(pool.place(SOURCE).await.is_ok());
    }

    /// Starts a task that waits for a place, sends `nth` when it has one, and keeps the place for a minute.
    fn ask(pool: &Passwords, source: IpAddr, nth: u8, served_tx: &mpsc::UnboundedSender<u8>) {
        let (pool, served_tx) = (pool.clone(), served_tx.clone());
        tokio::spawn(async move {
            let _place = pool.place(source).await.unwrap();
            served_tx.send(nth).unwrap();
            sleep(Duration::from_secs(60)).await;
        });
    }

    #[tokio::test(start_paused = true)]
    async fn who_came_first_has_a_place_first() {
        let pool = Passwords::new(1);
        let mut taken = Arc::clone(&pool.places).acquire_many_owned(65).await.unwrap();
        let (served_tx, mut served) = mpsc::unbounded_channel();
        for nth in 0..4 {
            ask(&pool, IpAddr::V4(Ipv4Addr::new(192, 0, 2, nth)), nth, &served_tx);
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
    async fn a_source_has_a_share_of_the_queue_and_leaves_the_rest_to_others() {
        let pool = Passwords::new(1);
        let mut taken = Vec::new();
        for _ in 0..QUEUE_OF_SOURCE {
            taken.push(pool.place(SOURCE).await.unwrap());
        }
        assert!(matches!(pool.place(SOURCE).await, Err(Unchecked::Busy)));
        let (served_tx, mut served) = mpsc::unbounded_channel();
        ask(&pool, SOURCE, 0, &served_tx);
        sleep(Duration::from_millis(1)).await;
        ask(&pool, IpAddr::V4(Ipv4Addr::new(192, 0, 2, 8)), 1, &served_tx);
        assert_eq!(served.recv().await, Some(1));
        taken.pop();
        assert_eq!(served.recv().await, Some(0));
    }

    #[tokio::test(start_paused = true)]
    async fn a_crowd_of_one_neighbourhood_leaves_half_of_the_queue_to_others() {
        let pool = Passwords::new(1);
        let of = |site: u16, n: u16| IpAddr::V6(format!("2001:db8:{site:x}:{n:x}::1").parse().unwrap());
        let mut taken = Vec::new();
        for n in 0..32 {
            taken.push(pool.place(of(1, n)).await.unwrap());
        }
        assert!(matches!(pool.place(of(1, 99)).await, Err(Unchecked::Busy)));
        assert!(pool.place(of(2, 99)).await.is_ok());
        taken.pop();
        assert!(pool.place(of(1, 99)).await.is_ok());
    }
}
