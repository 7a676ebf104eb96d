# Brokers for an autoscaler. They join the three nodes of muster.yaml, and move their replicas away before they stop; see docs/kubernetes.md.
apiVersion: v1
kind: ConfigMap
metadata:
  name: muster-broker-config
data:
  node.properties: |
    cluster.name=${CLUSTER_ID:${CLUSTER_NAME}}
    node.id=auto
    process.roles=broker
    log.dir=/var/lib/muster/data
    listener=0.0.0.0:9090
    advertised.listener=[${POD_IP}]:9090
    http.listener=0.0.0.0:9091
    controller.quorum.bootstrap.servers=muster-1.muster:9090,muster-2.muster:9090,muster-3.muster:9090
    security.mode=required
    security.shared.identity=spiffe://cluster.local/muster
    security.key.file=/etc/tls/tls.key
    security.certificate.file=/etc/tls/tls.crt
    security.ca.file=/etc/tls/ca.crt
    broker.leave.on.shutdown=true
    shutdown.timeout.ms=300000
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: muster-broker
spec:
  maxUnavailable: 1 # the next eviction waits until a new pod is ready, but not for the copies
  selector:
    matchLabels: {app: muster-broker}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: muster-broker
spec:
  replicas: 2
  strategy:
    rollingUpdate: {maxUnavailable: 0} # a new pod is ready before an old one leaves
  selector:
    matchLabels: {app: muster-broker}
  template:
    metadata:
      labels: {app: muster-broker}
    spec:
      enableServiceLinks: false # they would set variables that begin with MUSTER_
      terminationGracePeriodSeconds: 635 # preStop, twice shutdown.timeout.ms, and 30 s; see docs/kubernetes.md
      securityContext: {runAsNonRoot: true, runAsUser: 10001, fsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
      topologySpreadConstraints: # only a preference, so that there may be more brokers than hosts
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: muster-broker}
      containers:
        - name: muster
          image: muster
          imagePullPolicy: IfNotPresent
          command:
            - sh
            - -ec
            - |
              if [ "$MUSTER_SECURITY_MODE" != off ]; then # a certificate cannot cover all pod addresses, but their DNS names
                export MUSTER_ADVERTISED_LISTENER="$(echo "$POD_IP" | sed 's/[.:]/-/g').$POD_NAMESPACE.pod:9090"
              fi
              exec muster node -c /etc/muster/node.properties
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            - name: CLUSTER_NAME
              valueFrom:
                configMapKeyRef: {name: muster-cluster, key: name, optional: true}
            - name: CLUSTER_ID # instead of the name, for a cluster that was formatted with an id
              valueFrom:
                configMapKeyRef: {name: muster-cluster, key: id, optional: true}
            - name: MUSTER_SECURITY_MODE # set only by overlays/plaintext.yaml
              valueFrom:
                configMapKeyRef: {name: muster-security, key: mode, optional: true}
            - name: MUSTER_SECURITY_DIAL_TLS
              valueFrom:
                configMapKeyRef: {name: muster-security, key: dial-tls, optional: true}
            - {name: MUSTER_LOG_FORMAT, value: json}
            - {name: MUSTER_HEAP_OPTS, value: "-Xms256m -Xmx512m"} # at most half of the memory limit
            # A JMX port or a Java agent goes into MUSTER_NODE_OPTS: commands in this container inherit MUSTER_OPTS.
            - name: MUSTER_BROKER_VERSION # changes with each rollout, so that partitions move to the new pods
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['pod-template-hash']"}
          resources:
            requests: {cpu: 250m, memory: 1024Mi}
            limits: {memory: 1024Mi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          readinessProbe: # includes the rollout gate
            httpGet: {path: /rolloutz, port: 9091}
            periodSeconds: 3
            timeoutSeconds: 3
          lifecycle:
            preStop: # until Services have stopped sending requests to this pod
              sleep: {seconds: 5}
          volumeMounts:
            - {name: data, mountPath: /var/lib/muster}
            - {name: config, mountPath: /etc/muster}
            - {name: tls, mountPath: /etc/tls}
      volumes:
        - name: data
          emptyDir: {}
        - name: config
          configMap: {name: muster-broker-config}
        - name: tls
          secret: {secretName: muster-broker-tls, optional: true} # from certificates.yaml; absent with the plaintext overlay
