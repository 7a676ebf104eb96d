# Turns TLS off for the pods of muster.yaml and brokers.yaml: anyone who reaches them can then change the cluster.
# Apply it before those files, and only with a NetworkPolicy; see docs/kubernetes.md.
apiVersion: v1
kind: ConfigMap
metadata:
  name: muster-security
data:
  mode: "off"
