# Muster's command line with an operator's certificate: kubectl exec shop-admin -- muster health
apiVersion: v1
kind: ConfigMap
metadata: {name: shop-admin, namespace: retail}
data:
  operator.properties: |
    security.shared.identity=spiffe://cluster.local/ns/retail/sa/shop
    security.key.file=/etc/tls/tls.key
    security.certificate.file=/etc/tls/tls.crt
    security.ca.file=/etc/tls/ca.crt
---
apiVersion: v1
kind: Pod
metadata: {name: shop-admin, namespace: retail}
spec:
  enableServiceLinks: false
  terminationGracePeriodSeconds: 1
  securityContext: {runAsNonRoot: true, runAsUser: 10001, fsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: muster
      image: muster # from the Dockerfile in Muster's archive
      imagePullPolicy: IfNotPresent
      command: [sleep, infinity]
      env:
        - {name: MUSTER_CONFIG, value: /etc/muster/operator.properties}
        - name: MUSTER_BOOTSTRAP
          value: shop-1.shop-nodes.retail.svc:7001,shop-2.shop-nodes.retail.svc:7001,shop-3.shop-nodes.retail.svc:7001
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: config, mountPath: /etc/muster}
        - {name: tls, mountPath: /etc/tls}
  volumes:
    - name: config
      configMap: {name: shop-admin}
    - name: tls
      secret: {secretName: shop-admin}
