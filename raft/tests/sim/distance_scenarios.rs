//! Long and thin links as fixed scenarios. All times are virtual.

use super::{
    client_workload::large_command,
    deterministic_runtime::Sim,
    failover_scenarios::{STANDBY, roles, simulate_with_clients, sleep_ms, write},
    shared_run_state::{VOTERS, World},
    simulated_links::SlowLink,
};
use futures_util::future::join_all;
use openraft::type_config::TypeConfigExt;
use registry::{Actor, Backend, Freshness};
use std::{sync::Arc, time::Duration};

const FARTHEST: SlowLink = SlowLink { round_trip_ms: 600, handshake_ms: 1_200, bytes_per_s: Some(250_000) };

async fn write_bytes(world: &World, id: u64, bytes: usize) {
    let command = large_command(bytes);
    let by = Actor::operator("simulation");
    let svtrid = world.lock().history.begin(id, 0, &by, &command);
    world.node(id).unwrap().0.submit(command, by, svtrid).await.unwrap();
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_distant_standby_reads_and_writes_after_a_slow_handshake_and_is_not_silent() {
    simulate_with_clients(15, 0, async |world: &Arc<World>| {
        world.lock().network.links.of_node.insert(STANDBY, SlowLink { handshake_ms: 3_500, ..FARTHEST });
        world.kill(STANDBY);
        world.boot(STANDBY);
        sleep_ms(6_000).await;

        let (index, _) = write(world, STANDBY).await;
        let (standby, _) = world.node(STANDBY).unwrap();
        standby.view(Freshness::Linearizable).await.unwrap();
        assert!(standby.store().applied() >= index);
        for _ in 0..50 {
            sleep_ms(100).await;
            assert!(world.leader().unwrap().status().silent.is_empty() && standby.status().silent.is_empty());
        }
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn overlapping_writes_take_one_round_trip_each_although_appends_overtake_each_other() {
    simulate_with_clients(17, 0, async |world: &Arc<World>| {
        let link = SlowLink { round_trip_ms: 100, ..SlowLink::default() };
        world.lock().network.links.of_node.extend(VOTERS.map(|id| (id, link)));
        world.lock().network.delay_ms = 15;
        let (leader, _) = roles(world);
        let writes = (0..200).map(|n| async move {
            sleep_ms(3 * n).await;
            write(world, leader).await.1
        });
        let longest = join_all(writes).await.into_iter().max().unwrap();
        assert!(longest < Duration::from_millis(160), "{longest:?}");
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn overlapping_reads_take_one_round_trip_each_at_every_voter() {
    simulate_with_clients(20, 0, async |world: &Arc<World>| {
        let link = SlowLink { round_trip_ms: 100, ..SlowLink::default() };
        world.lock().network.links.of_node.extend(VOTERS.map(|id| (id, link)));
        sleep_ms(1_000).await;

        for id in VOTERS {
            let voter = &world.node(id).unwrap().0;
            // The first read measures the distance.
            voter.view(Freshness::Linearizable).await.unwrap();
            let reads = (0..300).map(|n| async move {
                sleep_ms(n).await;
                let began = Sim::now();
                voter.view(Freshness::Linearizable).await.unwrap();
                Sim::now() - began
            });
            let longest = join_all(reads).await.into_iter().max().unwrap();
            assert!(longest <= Duration::from_millis(115), "{longest:?} at node {id}");
        }
    });
}

/// The check of the clients' history finds a stale read.
#[test]
#[ignore = "slow: run with tests/run --all"]
fn overlapping_reads_are_never_stale_although_answers_overtake_each_other() {
    for seed in super::seeds(test_support::by_size(1, 2)) {
        simulate_with_clients(seed, 8, async |world: &Arc<World>| {
            let (_, [follower, _]) = roles(world);
            let link = SlowLink { round_trip_ms: 100, ..SlowLink::default() };
            world.lock().network.links.of_node.extend([(follower, link), (STANDBY, link)]);
            world.lock().network.delay_ms = 20;
            sleep_ms(3_000).await;
        });
    }
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn the_largest_entry_travels_once_from_a_distant_standby_and_delays_no_other_write() {
    const BYTES: usize = 6 << 20;
    simulate_with_clients(18, 0, async |world: &Arc<World>| {
        world.lock().network.links.of_node.insert(STANDBY, FARTHEST);
        let (leader, _) = roles(world);

        let (standby, _) = world.node(STANDBY).unwrap();
        let large = async {
            write_bytes(world, STANDBY, BYTES).await;
            standby.view(Freshness::Linearizable).await.unwrap();
        };
        let others = async {
            for _ in 0..55 {
                sleep_ms(1_000).await;
                assert!(write(world, leader).await.1 < Duration::from_millis(50));
            }
        };
        tokio::join!(biased; large, others);

        let sent = world.lock().network.links.sent_bytes.clone();
        assert!(sent.values().all(|bytes| bytes / BYTES == 1), "{sent:?}");
    });
}

#[test]
#[ignore = "slow: run with tests/run --all"]
fn a_standby_that_is_slower_than_the_writes_gets_a_snapshot_instead_of_holding_the_log() {
    simulate_with_clients(19, 0, async |world: &Arc<World>| {
        world
            .lock()
            .network
            .links
            .of_node
            .insert(STANDBY, SlowLink { bytes_per_s: Some(20_000), ..FARTHEST });
        let leader = world.leader().unwrap();
        let before = world.lock().network.snapshot_calls;
        // The snapshot begins once the appends that are on their way have arrived.
        for second in 0..200 {
            write_bytes(world, leader.id(), 35_000).await;
            // After the flush, one call takes a snapshot, and the next one purges.
            for _ in 0..10 {
                leader.purge_log(0).await.unwrap();
                sleep_ms(100).await;
            }
            if world.lock().network.snapshot_calls > before {
                return assert!(second >= 60, "it was cut off after {second} s");
            }
        }
        panic!("{:?}", leader.status());
    });
}
