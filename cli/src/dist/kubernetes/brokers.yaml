# Brokers without state, for an autoscaler. They join the three nodes of muster.yaml; see docs/kubernetes.md.
apiVersion: v1
kind: ConfigMap
metadata:
  name: muster-broker
data:
  node.properties: |
    node.id=auto
    process.roles=broker
    log.dir=/var/lib/muster/data
    listener=0.0.0.0:9090
    advertised.listener=${POD_IP}:9090
    http.listener=0.0.0.0:9091
    controller.quorum.bootstrap.servers=muster-1.muster:9090,muster-2.muster:9090,muster-3.muster:9090
    security.mode=off
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: muster-broker
spec:
  replicas: 2
  selector:
    matchLabels: {app: muster-broker}
  template:
    metadata:
      labels: {app: muster-broker}
    spec:
      enableServiceLinks: false # they would set variables that begin with MUSTER_
      terminationGracePeriodSeconds: 60
      securityContext: {runAsNonRoot: true, runAsUser: 10001, fsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: muster
          image: muster
          imagePullPolicy: IfNotPresent
          command:
            - sh
            - -ec
            - |
              muster storage format -c /etc/muster/node.properties --cluster-id "$CLUSTER_ID" --ignore-formatted
              exec muster node -c /etc/muster/node.properties
          env:
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            - name: CLUSTER_ID
              valueFrom:
                configMapKeyRef: {name: muster-cluster, key: id}
            - {name: MUSTER_LOG_FORMAT, value: json}
          resources:
            requests: {cpu: 250m, memory: 512Mi}
            limits: {memory: 512Mi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          readinessProbe:
            httpGet: {path: /readyz, port: 9091}
            periodSeconds: 3
            timeoutSeconds: 3
          volumeMounts:
            - {name: data, mountPath: /var/lib/muster}
            - {name: config, mountPath: /etc/muster}
      volumes:
        - name: data
          emptyDir: {}
        - name: config
          configMap: {name: muster-broker}
