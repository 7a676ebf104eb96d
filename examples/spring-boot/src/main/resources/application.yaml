# One node on an embedded H2 database. For a cluster, give each node its id, its port, the list of voters and two replicas; see run.sh.
shop:
  dir: target/run
  replicas: 1

muster.broker.endpoints.http: ${server.address}:${server.port}

server:
  address: 127.0.0.1
  port: 8080

# A rollout waits for /actuator/health/readiness.
management.endpoint.health:
  probes.enabled: true
  group.readiness.include: readinessState, musterReadiness

spring:
  main.banner-mode: off
  mvc.servlet.load-on-startup: 1
  datasource.url: jdbc:h2:./${shop.dir}/shop;MODE=PostgreSQL;DB_CLOSE_ON_EXIT=FALSE
  # With the default of 30 s, a database outage would take all request threads, and the probes would time out.
  datasource.hikari.connection-timeout: 1000
  sql.init.mode: always

---
spring.config.activate.on-profile: "!kubernetes"
muster:
  cluster.name: shop
  node.id: 1
  controller.quorum.voters: 1@127.0.0.1:7011
  log.dir: ${shop.dir}/${muster.node.id}

---
# For kubernetes/shop.yaml. The node's settings are in a file, which Muster's command line can read too.
spring.config.activate.on-profile: kubernetes
shop.replicas: 2
muster.config: /etc/muster/node.properties
management.endpoint.health.group.readiness.include: readinessState, musterRollout

---
# With --spring.profiles.active=postgres and your own spring.datasource.url. Load schema.sql first.
spring:
  config.activate.on-profile: postgres
  datasource:
    url: jdbc:postgresql://127.0.0.1/shop
    # A paused owner must not keep the lock on its token row.
    hikari.connection-init-sql: SET idle_in_transaction_session_timeout = '2s'
  sql.init.mode: never
