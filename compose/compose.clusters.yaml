# Two more clusters in addition to the one in compose.yaml, for more writes than one leader can handle. Each has its own leader and collections.
#
#   docker compose -f compose/compose.yaml -f compose/compose.clusters.yaml up --build
#
# HAProxy, on port 8080 as before, sends each collection to the cluster that clusters.map names. Ports 8181 to 8183 are the replicas of
# restreplicas-2, and 8281 to 8283 those of restreplicas-3. Port 8070 takes HAProxy's commands. n1, n2 and n3 stand for machines here. In
# production, each machine has one replica of every cluster: docs/operate/multiple-clusters.md.

x-replica: &replica
  image: restreplicas
  # As in compose.yaml.
  logging:
    driver: json-file
    options: { max-size: 20m, max-file: "5" }
  pull_policy: never
  restart: unless-stopped
  init: true
  stop_grace_period: 20s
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
  Cluster__SecretFile: /run/secrets/cluster_secret
  Lease__Redis__0: redis:6379
  Writes__OnFollower: Forward
  # Clients of the balancer cannot know which node answers, so each read sees all earlier writes.
  Reads__Current: "true"

x-cluster-2: &cluster-2
  <<: *settings
  Cluster__Name: restreplicas-2
  Cluster__Voters__n1: http://restreplicas-2-n1:9081
  Cluster__Voters__n2: http://restreplicas-2-n2:9081
  Cluster__Voters__n3: http://restreplicas-2-n3:9081

x-cluster-3: &cluster-3
  <<: *settings
  Cluster__Name: restreplicas-3
  Cluster__Voters__n1: http://restreplicas-3-n1:9081
  Cluster__Voters__n2: http://restreplicas-3-n2:9081
  Cluster__Voters__n3: http://restreplicas-3-n3:9081

services:
  n1:
    environment:
      Cluster__Neighbours__restreplicas-2: http://restreplicas-2-n1:8181
      Cluster__Neighbours__restreplicas-3: http://restreplicas-3-n1:8281

  n2:
    environment:
      Cluster__Neighbours__restreplicas-2: http://restreplicas-2-n2:8182
      Cluster__Neighbours__restreplicas-3: http://restreplicas-3-n2:8282

  n3:
    environment:
      Cluster__Neighbours__restreplicas-2: http://restreplicas-2-n3:8183
      Cluster__Neighbours__restreplicas-3: http://restreplicas-3-n3:8283

  restreplicas-2-n1:
    <<: *replica
    environment:
      <<: *cluster-2
      Node__Name: n1
      Node__PublicUrl: http://restreplicas-2-n1:8181
      Node__PublicListen: http://0.0.0.0:8181
      Node__PeerUrl: http://restreplicas-2-n1:9081
      Cluster__Neighbours__restreplicas: http://n1:8081
      Cluster__Neighbours__restreplicas-3: http://restreplicas-3-n1:8281
    ports: ["127.0.0.1:8181:8181"]
    volumes: ["restreplicas-2-n1:/data"]

  restreplicas-2-n2:
    <<: *replica
    environment:
      <<: *cluster-2
      Node__Name: n2
      Node__PublicUrl: http://restreplicas-2-n2:8182
      Node__PublicListen: http://0.0.0.0:8182
      Node__PeerUrl: http://restreplicas-2-n2:9081
      Cluster__Neighbours__restreplicas: http://n2:8082
      Cluster__Neighbours__restreplicas-3: http://restreplicas-3-n2:8282
    ports: ["127.0.0.1:8182:8182"]
    volumes: ["restreplicas-2-n2:/data"]

  restreplicas-2-n3:
    <<: *replica
    environment:
      <<: *cluster-2
      Node__Name: n3
      Node__PublicUrl: http://restreplicas-2-n3:8183
      Node__PublicListen: http://0.0.0.0:8183
      Node__PeerUrl: http://restreplicas-2-n3:9081
      Cluster__Neighbours__restreplicas: http://n3:8083
      Cluster__Neighbours__restreplicas-3: http://restreplicas-3-n3:8283
    ports: ["127.0.0.1:8183:8183"]
    volumes: ["restreplicas-2-n3:/data"]

  restreplicas-3-n1:
    <<: *replica
    environment:
      <<: *cluster-3
      Node__Name: n1
      Node__PublicUrl: http://restreplicas-3-n1:8281
      Node__PublicListen: http://0.0.0.0:8281
      Node__PeerUrl: http://restreplicas-3-n1:9081
      Cluster__Neighbours__restreplicas: http://n1:8081
      Cluster__Neighbours__restreplicas-2: http://restreplicas-2-n1:8181
    ports: ["127.0.0.1:8281:8281"]
    volumes: ["restreplicas-3-n1:/data"]

  restreplicas-3-n2:
    <<: *replica
    environment:
      <<: *cluster-3
      Node__Name: n2
      Node__PublicUrl: http://restreplicas-3-n2:8282
      Node__PublicListen: http://0.0.0.0:8282
      Node__PeerUrl: http://restreplicas-3-n2:9081
      Cluster__Neighbours__restreplicas: http://n2:8082
      Cluster__Neighbours__restreplicas-2: http://restreplicas-2-n2:8182
    ports: ["127.0.0.1:8282:8282"]
    volumes: ["restreplicas-3-n2:/data"]

  restreplicas-3-n3:
    <<: *replica
    environment:
      <<: *cluster-3
      Node__Name: n3
      Node__PublicUrl: http://restreplicas-3-n3:8283
      Node__PublicListen: http://0.0.0.0:8283
      Node__PeerUrl: http://restreplicas-3-n3:9081
      Cluster__Neighbours__restreplicas: http://n3:8083
      Cluster__Neighbours__restreplicas-2: http://restreplicas-2-n3:8183
    ports: ["127.0.0.1:8283:8283"]
    volumes: ["restreplicas-3-n3:/data"]

  haproxy:
    environment:
      RESTREPLICAS_MAP: /usr/local/etc/haproxy/clusters.map
      # For move-collection.sh, on this machine.
      RESTREPLICAS_ADMIN: 0.0.0.0:8070
      RESTREPLICAS_2_N1: restreplicas-2-n1:8181 resolvers system resolve-opts allow-dup-ip init-addr last,libc,none
      RESTREPLICAS_2_N2: restreplicas-2-n2:8182 resolvers system resolve-opts allow-dup-ip init-addr last,libc,none
      RESTREPLICAS_2_N3: restreplicas-2-n3:8183 resolvers system resolve-opts allow-dup-ip init-addr last,libc,none
      RESTREPLICAS_3_N1: restreplicas-3-n1:8281 resolvers system resolve-opts allow-dup-ip init-addr last,libc,none
      RESTREPLICAS_3_N2: restreplicas-3-n2:8282 resolvers system resolve-opts allow-dup-ip init-addr last,libc,none
      RESTREPLICAS_3_N3: restreplicas-3-n3:8283 resolvers system resolve-opts allow-dup-ip init-addr last,libc,none
    ports: ["127.0.0.1:8070:8070"]

volumes:
  restreplicas-2-n1:
  restreplicas-2-n2:
  restreplicas-2-n3:
  restreplicas-3-n1:
  restreplicas-3-n2:
  restreplicas-3-n3:
