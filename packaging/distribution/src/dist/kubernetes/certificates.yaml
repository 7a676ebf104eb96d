# For cert-manager: a CA for this cluster only, and the certificates of the other manifests. Replace NAMESPACE; see docs/kubernetes.md.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: muster-self-signed}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: muster-ca}
spec:
  secretName: muster-ca
  issuerRef: {name: muster-self-signed}
  isCA: true
  commonName: muster-ca
  duration: 87600h
  privateKey: {algorithm: ECDSA, rotationPolicy: Never} # a new CA key needs the steps of docs/security.md
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: muster-ca}
spec:
  ca: {secretName: muster-ca}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: muster-tls}
spec:
  secretName: muster-tls
  issuerRef: {name: muster-ca}
  uris: ["spiffe://cluster.local/muster"] # security.shared.identity
  dnsNames: ["*.muster.NAMESPACE.svc", muster-1.muster, muster-2.muster, muster-3.muster]
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, rotationPolicy: Always} # before 1.18, cert-manager would keep a leaked key
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: muster-broker-tls}
spec:
  secretName: muster-broker-tls
  issuerRef: {name: muster-ca}
  uris: ["spiffe://cluster.local/node/auto"] # it cannot vote
  dnsNames: ["*.NAMESPACE.pod"]
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, rotationPolicy: Always}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: muster-admin}
spec:
  secretName: muster-admin
  issuerRef: {name: muster-ca}
  uris: ["spiffe://cluster.local/operator/admin"]
  usages: [digital signature, client auth]
  privateKey: {algorithm: ECDSA, rotationPolicy: Always}
