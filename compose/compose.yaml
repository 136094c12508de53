# Three replicas, the Redis for their lease, HAProxy in front of them, and Prometheus:
#
#   (umask 022 && openssl rand -hex 32 > compose/secret)
#   docker compose -f compose/compose.yaml up --build
#   curl -X PUT http://127.0.0.1:8080/v1/books/edda -H 'Content-Type: application/json' -d '{"title":"Edda"}'
#
# The umask lets the containers' user read the secret.
# Port 8080 is HAProxy: writes to the leader, reads to all. Port 9090 is Prometheus. Ports 8081 to 8083 are the replicas
# themselves; they use the host names n1, n2 and n3, also in redirects. To follow those from outside, map the names to
# 127.0.0.1 in /etc/hosts. Anybody who reaches one of these ports can read and change everything: compose.secure.yaml has keys and TLS.

# Folders are mounted, not files: if a mounted file is replaced, the container still sees the old one.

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
  secrets:
    - cluster_secret

x-settings: &settings
  Node__PeerListen: http://0.0.0.0:9081
  # For trials: clients need no key, and the ports are published only on loopback.
  Access__Anonymous: "true"
  Cluster__Name: restreplicas
  Cluster__SecretFile: /run/secrets/cluster_secret
  Cluster__Voters__n1: http://n1:9081
  Cluster__Voters__n2: http://n2:9081
  Cluster__Voters__n3: http://n3:9081
  Lease__Redis__0: redis:6379
  # A client behind HAProxy cannot reach the leader's own address; followers forward instead of redirecting.
  Writes__OnFollower: Forward
  # Clients of the balancer cannot know which node answers, so each read sees all earlier writes.
  Reads__Current: "true"

services:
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
      Node__PublicUrl: http://n1:8081
      Node__PublicListen: http://0.0.0.0:8081
      Node__PeerUrl: http://n1:9081
    ports: ["127.0.0.1:8081:8081"]
    volumes: ["n1:/data"]

  n2:
    <<: *replica
    pull_policy: never
    hostname: n2
    environment:
      <<: *settings
      Node__Name: n2
      Node__PublicUrl: http://n2:8082
      Node__PublicListen: http://0.0.0.0:8082
      Node__PeerUrl: http://n2:9081
    ports: ["127.0.0.1:8082:8082"]
    volumes: ["n2:/data"]

  n3:
    <<: *replica
    pull_policy: never
    hostname: n3
    environment:
      <<: *settings
      Node__Name: n3
      Node__PublicUrl: http://n3:8083
      Node__PublicListen: http://0.0.0.0:8083
      Node__PeerUrl: http://n3:9081
    ports: ["127.0.0.1:8083:8083"]
    volumes: ["n3:/data"]

  # No persistence: Redis holds only the lease, which is useless after a restart.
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
      RESTREPLICAS_BIND: 0.0.0.0:8080
      # A recreated container has a new address, so HAProxy keeps resolving the names.
      RESTREPLICAS_N1: n1:8081 resolvers system resolve-opts allow-dup-ip init-addr last,libc,none
      RESTREPLICAS_N2: n2:8082 resolvers system resolve-opts allow-dup-ip init-addr last,libc,none
      RESTREPLICAS_N3: n3:8083 resolvers system resolve-opts allow-dup-ip init-addr last,libc,none
    ports: ["127.0.0.1:8080:8080"]
    volumes: ["./haproxy:/usr/local/etc/haproxy:ro"]

  prometheus:
    image: prom/prometheus:v2.53.0
    logging: *logging
    restart: unless-stopped
    ports: ["127.0.0.1:9090:9090"]
    volumes: ["./prometheus:/etc/prometheus:ro"]

secrets:
  cluster_secret:
    file: ./secret

volumes:
  n1:
  n2:
  n3:
