# One node. For a cluster, give each node its id and the list of voters; see run.sh.
service:
  dir: target/run
  work: 1500ms

muster:
  cluster.name: integration
  node.id: 1
  controller.quorum.voters: 1@127.0.0.1:7011
  log.dir: ${service.dir}/${muster.node.id}
  broker.session.timeout.ms: 10s
  leader-roles: poller

spring:
  main.banner-mode: off
  threads.virtual.enabled: true
