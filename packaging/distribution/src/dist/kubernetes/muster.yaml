# Plain Muster nodes, for Kubernetes 1.31 or newer; see docs/kubernetes.md. For an application, start from examples/spring-boot/kubernetes.
apiVersion: v1
kind: ConfigMap
metadata:
  name: muster-config
data:
  # Pods 1 to 3 are voters and brokers, and further pods are brokers only. Do not set process.roles.
  node.properties: |
    cluster.name=${CLUSTER_ID:${CLUSTER_NAME}}
    log.dir=/var/lib/muster/data
    listener=0.0.0.0:9090
    advertised.listener=muster-${node.id}.muster.${POD_NAMESPACE}.svc:9090
    http.listener=0.0.0.0:9091
    quorum.listener=0.0.0.0:9093
    controller.quorum.voters=1@muster-1.muster:9093,2@muster-2.muster:9093,3@muster-3.muster:9093
    controller.quorum.bootstrap.servers=muster-1.muster.${POD_NAMESPACE}.svc:9090,muster-2.muster.${POD_NAMESPACE}.svc:9090,muster-3.muster.${POD_NAMESPACE}.svc:9090
    security.mode=required
    security.shared.identity=spiffe://cluster.local/muster
    security.key.file=/etc/tls/tls.key
    security.certificate.file=/etc/tls/tls.crt
    security.ca.file=/etc/tls/ca.crt
    broker.forget.after.ms=600000
---
apiVersion: v1
kind: Service
metadata:
  name: muster
spec:
  clusterIP: None
  publishNotReadyAddresses: true # no pod is ready before the voters have found each other
  selector: {app: muster}
  ports:
    - {name: grpc, port: 9090}
    - {name: http, port: 9091}
    - {name: quorum, port: 9093}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: muster
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: muster}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: muster
spec:
  serviceName: muster
  replicas: 3 # never fewer
  ordinals: {start: 1}
  podManagementPolicy: Parallel # the first pod cannot become ready alone
  selector:
    matchLabels: {app: muster}
  template:
    metadata:
      labels: {app: muster}
    spec:
      enableServiceLinks: false # they would set variables that begin with MUSTER_
      terminationGracePeriodSeconds: 405 # preStop, and a stop that waits five minutes for running work
      securityContext: {runAsNonRoot: true, runAsUser: 10001, fsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: muster}
      containers:
        - name: muster
          image: muster
          imagePullPolicy: IfNotPresent
          command:
            - sh
            - -ec
            - |
              exec muster node -c /etc/muster/node.properties
          env:
            - name: MUSTER_NODE_ID
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}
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
            - {name: MUSTER_CONFIG, value: /etc/muster/node.properties} # for commands in this container
            - {name: MUSTER_LOG_FORMAT, value: json}
            - {name: MUSTER_HEAP_OPTS, value: "-Xms256m -Xmx512m"} # at most half of the memory limit
            # A JMX port or a Java agent goes into MUSTER_NODE_OPTS: commands in this container inherit MUSTER_OPTS.
          resources: # no CPU limit: a throttled node misses its heartbeats
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          startupProbe:
            httpGet: {path: /livez, port: 9091}
            periodSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /livez, port: 9091}
            timeoutSeconds: 3
          readinessProbe: # includes the rollout gate, so a broken version stops at the first pod
            httpGet: {path: /rolloutz, port: 9091}
            periodSeconds: 3
            timeoutSeconds: 3
          lifecycle:
            preStop: # SIGTERM follows, and then the node drains: it hands its partitions over
              exec:
                command:
                  - bash
                  - -c
                  - |
                    sleep 5 # until Services have stopped sending requests to this pod
                    until (exec 3<>"/dev/tcp/$POD_IP/9091" && printf 'GET /can-stop HTTP/1.0\r\n\r\n' >&3 && timeout 3 grep -q '200 OK' <&3); do
                      ((SECONDS < 45)) || exit 1
                      sleep 1
                    done
          volumeMounts:
            - {name: data, mountPath: /var/lib/muster}
            - {name: config, mountPath: /etc/muster}
            - {name: tls, mountPath: /etc/tls}
      volumes:
        - name: config
          configMap: {name: muster-config}
        - name: tls
          secret: {secretName: muster-tls, optional: true} # from certificates.yaml; absent with the plaintext overlay
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 5Gi}
