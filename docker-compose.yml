# Three nodes in containers; requires only Docker and Compose. The first start builds the image from this checkout, which takes
# a few minutes. ./scripts/compose-test runs this file and injects faults.
#
#   docker compose up -d         (add --build after the sources changed)
#   docker compose build n1      and then, for one node at a time: docker compose up -d --no-deps n1
#   docker compose exec n1 statehousectl --address n1:50051,n2:50051,n3:50051 cluster status
#   docker compose down          (add -v to delete the data as well)
#
# On the host, the nodes listen on 127.0.0.1:50051-50053 and, for health, metrics and JSON-RPC, on 3030-3032; give a client all
# three addresses. Inside the network they are n1, n2 and n3, and they advertise those names to clients. If all clients are outside
# the network, advertise other addresses with STATEHOUSE_ADVERTISED_ADDRS=n1=HOST:PORT,n2=...,n3=...
#
# The nodes restart with the machine. A node that refuses to start, or that was removed from the cluster, stays up
# but unhealthy, and logs the remedy.
#
# With --profile metrics, Prometheus on 127.0.0.1:9090 scrapes the nodes and evaluates the alert rules.
#
# There is no TLS here, hence STATEHOUSE_INSECURE: keep the published ports on loopback, as below.

x-node: &node
  image: statehouse:local
  # The image is not in a registry; n1 builds it for all nodes.
  pull_policy: never
  restart: unless-stopped
  # Leaves time to transfer leadership and drain in-flight calls.
  stop_grace_period: 30s
  read_only: true
  tmpfs: ["/tmp"]
  cap_drop: ["ALL"]
  security_opt: ["no-new-privileges:true"]

x-environment: &environment
  STATEHOUSE_MEMBERS: n1=n1:50061/n1:50051,n2=n2:50061/n2:50051,n3=n3:50061/n3:50051
  # A node that lost its volume still refuses to start, because the others report the existing cluster. To rejoin, start it with
  # STATEHOUSE_JOIN=1, then: statehousectl cluster replace
  STATEHOUSE_INIT: ${STATEHOUSE_INIT:-1}
  STATEHOUSE_JOIN: ${STATEHOUSE_JOIN:-0}
  STATEHOUSE_ADDR: 0.0.0.0:50051
  STATEHOUSE_HTTP_ADDR: 0.0.0.0:3030
  # The last name is how containers of other projects reach the host, if the engine defines it.
  STATEHOUSE_HTTP_HOSTS: n1,n2,n3,host.docker.internal
  STATEHOUSE_ADVERTISED_ADDRS: "${STATEHOUSE_ADVERTISED_ADDRS:-}"
  STATEHOUSE_REFUSAL_WAIT: "1"
  STATEHOUSE_INSECURE: "1"
  # Limits the heap, because three nodes share one machine and the image gives each half of its memory by default.
  STATEHOUSE_JVM_OPTS: ${STATEHOUSE_JVM_OPTS:--Xmx512m}

services:
  n1:
    <<: *node
    build:
      context: .
      args:
        BASE_IMAGE: ${STATEHOUSE_BASE_IMAGE:-debian:stable-slim}
        JDK_IMAGE: ${STATEHOUSE_JDK_IMAGE:-eclipse-temurin:25-jdk}
        GIT_SHA: ${GIT_SHA:-unknown}
    hostname: n1
    environment: { <<: *environment, STATEHOUSE_NODE_ID: n1 }
    volumes: ["n1:/var/lib/statehouse"]
    ports: ["127.0.0.1:50051:50051", "127.0.0.1:3030:3030"]
  n2:
    <<: *node
    hostname: n2
    environment: { <<: *environment, STATEHOUSE_NODE_ID: n2 }
    volumes: ["n2:/var/lib/statehouse"]
    ports: ["127.0.0.1:50052:50051", "127.0.0.1:3031:3030"]
  n3:
    <<: *node
    hostname: n3
    environment: { <<: *environment, STATEHOUSE_NODE_ID: n3 }
    volumes: ["n3:/var/lib/statehouse"]
    ports: ["127.0.0.1:50053:50051", "127.0.0.1:3032:3030"]
  prometheus:
    profiles: ["metrics"]
    image: ${STATEHOUSE_PROMETHEUS_IMAGE:-prom/prometheus}
    restart: unless-stopped
    volumes: ["./statehouse-node/src/dist/prometheus:/etc/prometheus:ro"]
    ports: ["127.0.0.1:9090:9090"]

volumes:
  n1:
  n2:
  n3:
