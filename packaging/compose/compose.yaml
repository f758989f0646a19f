# Three voters and an edge on one machine. This file has never run under a container engine.
# docs/how-to/containers.md says what is tested instead, and has the steps after these.
#
# A release's archive has the programs. In a checkout, run `cargo build --release` first.
#
#   cd packaging/compose
#   docker compose up --build --detach
#   docker compose exec node-1 namingo-admin cluster status
#
# Each node fetches cluster.toml once, when it joins. After that, its own copy is in its volume.
name: namingo

x-container: &container
  build:
    context: ../../target/release
    dockerfile: ../../packaging/Containerfile
    # From your environment. If it is not set, the Containerfile's default applies.
    args: [BASE_IMAGE]
  # The kernel drops a signal that process 1 doesn't handle. With an init process, a container can be stopped at any time.
  init: true
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

# Asks the metrics port for the path in its argument, and prints the node's reason. The image has bash, but no curl.
x-health-script: &health-script |
  exec 3<>/dev/tcp/127.0.0.1/7090
  printf 'GET %s HTTP/1.0\r\n\r\n' "$$1" >&3
  read -r _ status _ <&3
  sed '1,/^\r$$/d' <&3
  test "$$status" = 200

x-node: &node
  <<: *container
  depends_on: [authority]
  # `backup verify` builds a whole state there, and /tmp is memory.
  environment:
    TMPDIR: /var/lib/namingo
  restart: unless-stopped
  stop_grace_period: 60s
  ulimits:
    nofile: 65536
  # A voter is healthy only while there is a leader.
  healthcheck: &healthcheck
    test: [CMD, bash, -ec, *health-script, healthcheck, /readyz]
    interval: 10s
    timeout: 5s
    start_period: 60s

services:
  # Creates the cluster, and ends once all nodes have joined. Each token works once, and only its node sees it. The key of
  # the certificate authority stays in this volume. The recovery key goes to node 1, where `doctor` finds it until it is
  # taken away.
  authority:
    <<: *container
    entrypoint: [sh, -ec]
    command:
      - |
        for node in 1 2 3 4; do
          test ! -e /var/lib/namingo/joined-$$node || continue
          namingo-admin cluster invite $$node --init --listen authority:7002 --token-dir /var/lib/namingo-token-$$node
          touch /var/lib/namingo/joined-$$node
        done
        test ! -e /var/lib/namingo/recovery.keys || mv /var/lib/namingo/recovery.keys /var/lib/namingo-node-1
    environment:
      NAMINGO_CONFIG: /etc/namingo/cluster.toml
    volumes:
      - ./cluster.toml:/etc/namingo/cluster.toml:ro
      - authority:/var/lib/namingo
      - node-1:/var/lib/namingo-node-1
      - token-1:/var/lib/namingo-token-1
      - token-2:/var/lib/namingo-token-2
      - token-3:/var/lib/namingo-token-3
      - token-4:/var/lib/namingo-token-4

  node-1:
    <<: *node
    command: [join, --run, --token-file, /var/lib/namingo-tokens/node-1.token]
    ports: ["127.0.0.1:7700:7700", "127.0.0.1:7070:7070", "127.0.0.1:7053:7053", "127.0.0.1:7053:7053/udp"]
    volumes:
      - node-1:/var/lib/namingo
      - token-1:/var/lib/namingo-tokens:ro
      - backup:/var/lib/namingo-backup

  node-2:
    <<: *node
    command: [join, --run, --token-file, /var/lib/namingo-tokens/node-2.token]
    ports: ["127.0.0.1:7800:7700", "127.0.0.1:7170:7070", "127.0.0.1:7153:7053", "127.0.0.1:7153:7053/udp"]
    volumes:
      - node-2:/var/lib/namingo
      - token-2:/var/lib/namingo-tokens:ro
      - backup:/var/lib/namingo-backup

  node-3:
    <<: *node
    command: [join, --run, --token-file, /var/lib/namingo-tokens/node-3.token]
    ports: ["127.0.0.1:7900:7700", "127.0.0.1:7270:7070", "127.0.0.1:7253:7053", "127.0.0.1:7253:7053/udp"]
    volumes:
      - node-3:/var/lib/namingo
      - token-3:/var/lib/namingo-tokens:ro
      - backup:/var/lib/namingo-backup

  # The edge has no keys, gets only its part of cluster.toml, and doesn't see the backups.
  node-4:
    <<: *node
    command: [join, --run, --token-file, /var/lib/namingo-tokens/node-4.token]
    ports: ["127.0.0.1:7343:7043", "127.0.0.1:7344:7044", "127.0.0.1:7380:7080"]
    # It answers the public without a leader, so it stays healthy without one.
    healthcheck:
      <<: *healthcheck
      test: [CMD, bash, -ec, *health-script, healthcheck, /servingz]
    volumes:
      - node-4:/var/lib/namingo
      - token-4:/var/lib/namingo-tokens:ro

volumes:
  authority:
  token-1:
  token-2:
  token-3:
  token-4:
  backup:
  node-1:
  node-2:
  node-3:
  node-4:
