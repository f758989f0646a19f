# Three voters and an edge on one machine. Untried with a container engine; tests/scripts/play_compose.py runs these commands in
# plain namespaces.
#
#   cargo build --release && cd packaging/compose
#   docker compose up --build --detach
#   docker compose exec node-1 namingo-admin cluster status
#
# Each node fetches cluster.toml once, when it joins. After that, its own copy is in its volume.
name: namingo

x-container: &container
  build:
    context: ../../target/release
    dockerfile: ../../packaging/Containerfile
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-node: &node
  <<: *container
  depends_on: [authority]
  restart: unless-stopped
  stop_grace_period: 60s
  ulimits:
    nofile: 65536
  healthcheck:
    test: [CMD, namingo-admin, cluster, status]
    start_period: 60s

services:
  # Creates the cluster, and ends once all nodes have joined. Each token works once, and only its node sees it. The key of
  # the certificate authority stays in this volume.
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
    environment:
      NAMINGO_CONFIG: /etc/namingo/cluster.toml
    volumes:
      - ./cluster.toml:/etc/namingo/cluster.toml:ro
      - authority:/var/lib/namingo
      - token-1:/var/lib/namingo-token-1
      - token-2:/var/lib/namingo-token-2
      - token-3:/var/lib/namingo-token-3
      - token-4:/var/lib/namingo-token-4

  node-1:
    <<: *node
    command: [join, --run, --token-file, /var/lib/namingo-tokens/node-1.token]
    ports: ["127.0.0.1:7700:7700", "127.0.0.1:7070:7070"]
    volumes:
      - node-1:/var/lib/namingo
      - token-1:/var/lib/namingo-tokens:ro
      - backup:/var/lib/namingo-backup

  node-2:
    <<: *node
    command: [join, --run, --token-file, /var/lib/namingo-tokens/node-2.token]
    ports: ["127.0.0.1:7800:7700", "127.0.0.1:7170:7070"]
    volumes:
      - node-2:/var/lib/namingo
      - token-2:/var/lib/namingo-tokens:ro
      - backup:/var/lib/namingo-backup

  node-3:
    <<: *node
    command: [join, --run, --token-file, /var/lib/namingo-tokens/node-3.token]
    ports: ["127.0.0.1:7900:7700", "127.0.0.1:7270:7070"]
    volumes:
      - node-3:/var/lib/namingo
      - token-3:/var/lib/namingo-tokens:ro
      - backup:/var/lib/namingo-backup

  # The edge has no keys, and doesn't see the backups.
  node-4:
    <<: *node
    command: [join, --run, --token-file, /var/lib/namingo-tokens/node-4.token]
    ports: ["127.0.0.1:7343:7043", "127.0.0.1:7344:7044", "127.0.0.1:7380:7080"]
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
