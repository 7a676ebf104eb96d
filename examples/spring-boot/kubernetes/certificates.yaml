# For cert-manager: a CA for this cluster only, one certificate for all pods, and one for an operator.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: shop-self-signed, namespace: retail}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: shop-ca, namespace: retail}
spec:
  secretName: shop-ca
  issuerRef: {name: shop-self-signed}
  isCA: true
  commonName: shop-ca
  duration: 87600h
  privateKey: {algorithm: ECDSA, rotationPolicy: Never} # a new CA key needs the steps of Muster's docs/security.md
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: shop-ca, namespace: retail}
spec:
  ca: {secretName: shop-ca}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: shop-tls, namespace: retail}
spec:
  secretName: shop-tls
  issuerRef: {name: shop-ca}
  uris: ["spiffe://cluster.local/ns/retail/sa/shop"] # security.shared.identity
  dnsNames: ["*.shop-nodes.retail.svc"]
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, rotationPolicy: Always} # before 1.18, cert-manager would keep a leaked key
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: shop-admin, namespace: retail}
spec:
  secretName: shop-admin
  issuerRef: {name: shop-ca}
  uris: ["spiffe://cluster.local/operator/admin"]
  usages: [digital signature, client auth]
  privateKey: {algorithm: ECDSA, rotationPolicy: Always}
