# Three members that manage themselves. Make their secret once. Only the first start needs the date:
#   (umask 077; echo "BALSA_CLUSTER_SECRET=$(openssl rand -base64 32)" > deploy/docker/.env)
#   BALSA_FOUND=$(date -u +%F) docker compose -f deploy/docker/compose.yaml up
name: balsa

x-member: &member
  image: balsa:0.13.0
  pull_policy: never
  environment:
    BALSA_MEMBERSHIP: managed
    BALSA_SEEDS: n1,n2,n3
    BALSA_CLUSTER_SECRET: ${BALSA_CLUSTER_SECRET:-}
    BALSA_FOUND: ${BALSA_FOUND:-}
    BALSA_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
    # The published ports have no login, so web pages must not reach them under names of their own.
    BALSA_HOST_WHITELIST: n1,n2,n3
    BALSA_INITIAL_CLUSTER_TOKEN: compose
    BALSA_QUOTA_BACKEND_BYTES: 512MiB
  healthcheck:
    test: ["CMD", "/opt/balsa/probe.sh", "2379", "/readyz"]
    interval: 5s
    timeout: 5s
    retries: 3
    start_period: 60s
  restart: unless-stopped
  stop_grace_period: 45s
  mem_limit: 1280m
  read_only: true
  tmpfs:
    - /tmp
  cap_drop:
    - ALL
  security_opt:
    - no-new-privileges:true

services:
  n1:
    <<: *member
    # Builds the image for all three: parallel builds of one tag can fail.
    build:
      context: ../..
      dockerfile: deploy/docker/Dockerfile
    command:
      - server
      - --name=n1
      - --advertise-client-urls=http://n1:2379
    ports:
      - "127.0.0.1:2379:2379"
    volumes:
      - n1:/var/lib/balsa
  n2:
    <<: *member
    command:
      - server
      - --name=n2
      - --advertise-client-urls=http://n2:2379
    ports:
      - "127.0.0.1:22379:2379"
    volumes:
      - n2:/var/lib/balsa
  n3:
    <<: *member
    command:
      - server
      - --name=n3
      - --advertise-client-urls=http://n3:2379
    ports:
      - "127.0.0.1:32379:2379"
    volumes:
      - n3:/var/lib/balsa

volumes:
  n1: {}
  n2: {}
  n3: {}
