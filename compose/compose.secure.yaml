# Like compose.yaml, but for a machine that others can reach: clients need a key, and TLS is used with clients, between the
# replicas, and between HAProxy and the replicas. secure.sh makes the certificates, the cluster's secret and the keys, and prints
# the operator key.
#
#   compose/secure.sh
#   docker compose -f compose/compose.secure.yaml up --build
#   curl --cacert compose/secure/shared/authority.pem https://localhost:8443/v1/books/edda \
#       -X PUT -H "Authorization: Bearer rr_operator_…" -H 'Content-Type: application/json' -d '{"title":"Edda"}'
#
# Port 8443 is HAProxy: writes to the leader, reads to all. The other ports are for this machine only: port 9090 is Prometheus, which
# asks for no key, and 8081 to 8083 are the replicas.

# Limits the logs of all services, which would otherwise grow without bound.
x-logging: &logging
  driver: json-file
  options: { max-size: 20m, max-file: "5" }

x-replica: &replica
  image: restreplicas
  logging: *logging
  restart: unless-stopped
  init: true
  # Longer than a replica needs to hand over its leadership and close its file.
  stop_grace_period: 20s
  # For "docker compose ps" and "up --wait". A node may need minutes to fetch the data.
  healthcheck:
    test: restreplicas-health "$$Node__PublicListen"
    interval: 5s
    timeout: 5s
    start_period: 1h # a new node may fetch data for so long, and `up --wait` gives up afterwards
  # The data is not in /data, where compose.yaml mounts its volumes: docker-compose 1 would reuse the volumes of the containers that it replaces.
  tmpfs: /data

x-settings: &settings
  Node__DataDirectory: /secured
  Node__PeerListen: https://0.0.0.0:9081
  Cluster__Name: restreplicas
  Cluster__SecretFile: /run/shared/secret
  Cluster__Voters__n1: https://n1:9081
  Cluster__Voters__n2: https://n2:9081
  Cluster__Voters__n3: https://n3:9081
  Tls__Certificate: /run/own/tls.pem
  Tls__Authority: /run/shared/authority.pem
  Access__KeysFile: /run/shared/keys.json
  Lease__Redis__0: redis:6379
  # A client behind HAProxy cannot reach the leader's own address; followers forward instead of redirecting.
  Writes__OnFollower: Forward
  # Clients of the balancer cannot know which node answers, so each read sees all earlier writes.
  Reads__Current: "true"

services:
  # Folders are mounted, not files: if a mounted file is replaced, the container still sees the old one.
  n1:
    <<: *replica
    # Builds the image for all three replicas: if several services build the same image, Docker refuses the second one as "already exists".
    build:
      context: ..
      dockerfile: compose/Dockerfile
    hostname: n1
    environment:
      <<: *settings
      Node__Name: n1
      Node__PublicUrl: https://n1:8081
      Node__PublicListen: https://0.0.0.0:8081
      Node__PeerUrl: https://n1:9081
    ports: ["127.0.0.1:8081:8081"]
    volumes: ["n1:/secured", "./secure/n1:/run/own:ro", "./secure/shared:/run/shared:ro"]

  n2:
    <<: *replica
    pull_policy: never
    hostname: n2
    environment:
      <<: *settings
      Node__Name: n2
      Node__PublicUrl: https://n2:8082
      Node__PublicListen: https://0.0.0.0:8082
      Node__PeerUrl: https://n2:9081
    ports: ["127.0.0.1:8082:8082"]
    volumes: ["n2:/secured", "./secure/n2:/run/own:ro", "./secure/shared:/run/shared:ro"]

  n3:
    <<: *replica
    pull_policy: never
    hostname: n3
    environment:
      <<: *settings
      Node__Name: n3
      Node__PublicUrl: https://n3:8083
      Node__PublicListen: https://0.0.0.0:8083
      Node__PeerUrl: https://n3:9081
    ports: ["127.0.0.1:8083:8083"]
    volumes: ["n3:/secured", "./secure/n3:/run/own:ro", "./secure/shared:/run/shared:ro"]

  # Holds the lease only: no data, and nothing that the data's safety depends on.
  redis:
    image: redis:7-alpine
    command: ["redis-server", "--save", "", "--appendonly", "no"]
    logging: *logging
    restart: unless-stopped

  haproxy:
    image: haproxy:2.8-alpine
    logging: *logging
    restart: unless-stopped
    depends_on: [n1, n2, n3]
    environment:
      RESTREPLICAS_BIND: 0.0.0.0:8443 ssl crt /run/own/tls.pem alpn h2,http/1.1
      # A recreated container has a new address, so HAProxy keeps resolving the names.
      RESTREPLICAS_N1: n1:8081 ssl verify required ca-file /run/own/authority.pem verifyhost n1 resolvers system resolve-opts allow-dup-ip init-addr last,libc,none
      RESTREPLICAS_N2: n2:8082 ssl verify required ca-file /run/own/authority.pem verifyhost n2 resolvers system resolve-opts allow-dup-ip init-addr last,libc,none
      RESTREPLICAS_N3: n3:8083 ssl verify required ca-file /run/own/authority.pem verifyhost n3 resolvers system resolve-opts allow-dup-ip init-addr last,libc,none
    ports: ["8443:8443"]
    volumes: ["./haproxy:/usr/local/etc/haproxy:ro", "./secure/haproxy:/run/own:ro"]

  prometheus:
    image: prom/prometheus:v2.53.0
    command: ["--config.file=/etc/prometheus/prometheus.secure.yml", "--storage.tsdb.path=/prometheus"]
    logging: *logging
    restart: unless-stopped
    ports: ["127.0.0.1:9090:9090"]
    volumes: ["./prometheus:/etc/prometheus:ro", "./secure/prometheus:/run/own:ro"]

# Separate from the volumes of compose.yaml, which would open these documents to everybody. secure.sh writes a prefix for their names to .env.
# Volumes that were created without the prefix keep their names (docs/reference/upgrade-notes.md, Older data).
volumes:
  n1:
    name: ${COMPOSE_PROJECT_NAME:-compose}_${RESTREPLICAS_SECURE_VOLUMES-}n1
  n2:
    name: ${COMPOSE_PROJECT_NAME:-compose}_${RESTREPLICAS_SECURE_VOLUMES-}n2
  n3:
    name: ${COMPOSE_PROJECT_NAME:-compose}_${RESTREPLICAS_SECURE_VOLUMES-}n3
