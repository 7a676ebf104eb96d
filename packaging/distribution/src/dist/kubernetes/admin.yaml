# The command line with an operator's certificate: kubectl exec muster-admin -- muster health
apiVersion: v1
kind: ConfigMap
metadata: {name: muster-admin}
data:
  operator.properties: |
    security.shared.identity=spiffe://cluster.local/muster
    security.key.file=/etc/tls/tls.key
    security.certificate.file=/etc/tls/tls.crt
    security.ca.file=/etc/tls/ca.crt
---
apiVersion: v1
kind: Pod
metadata: {name: muster-admin}
spec:
  enableServiceLinks: false
  terminationGracePeriodSeconds: 1
  securityContext: {runAsNonRoot: true, runAsUser: 10001, fsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: muster
      image: muster
      imagePullPolicy: IfNotPresent
      command: [sleep, infinity]
      env:
        - {name: MUSTER_CONFIG, value: /etc/muster/operator.properties}
        - {name: MUSTER_BOOTSTRAP, value: "muster-1.muster:9090,muster-2.muster:9090,muster-3.muster:9090"}
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: config, mountPath: /etc/muster}
        - {name: tls, mountPath: /etc/tls}
  volumes:
    - name: config
      configMap: {name: muster-admin}
    - name: tls
      secret: {secretName: muster-admin}
