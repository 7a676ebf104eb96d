# Muster's command line on the volume of a stopped voter. Replace SURVIVOR by its id; see Muster's docs/kubernetes.md.
apiVersion: v1
kind: Pod
metadata: {name: shop-recovery, namespace: retail}
spec:
  enableServiceLinks: false
  terminationGracePeriodSeconds: 1
  securityContext: {runAsNonRoot: true, runAsUser: 10001, fsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: muster
      image: muster # of the Muster version in the service
      imagePullPolicy: IfNotPresent
      command: [sleep, infinity]
      env:
        - {name: MUSTER_NODE_ID, value: "SURVIVOR"}
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: data, mountPath: /var/lib/shop}
        - {name: config, mountPath: /etc/muster}
        - {name: tls, mountPath: /etc/tls}
  volumes:
    - name: data
      persistentVolumeClaim: {claimName: data-shop-SURVIVOR}
    - name: config
      configMap: {name: shop}
    - name: tls
      secret: {secretName: shop-tls}
