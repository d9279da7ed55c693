# The values with which render_manifests.py generates deploy/kubernetes.
image:
  tag: latest
tls:
  existingSecret: weir-tls
token:
  existingSecret: weir-token
service:
  annotations:
    prometheus.io/scrape: "true"
    prometheus.io/scheme: https
    prometheus.io/port: "7071"
    prometheus.io/path: /metrics
# Installed clusters depend on these paths: their data is in the root of the volume, and their Secret has the files of `weir cert`.
env:
  - {name: WEIR_NODE_DATA, value: /var/lib/weir}
  - {name: WEIR_NODE_TLS_CERTIFICATE, value: /etc/weir/tls/$(WEIR_NODE_NAME).pem}
  - {name: WEIR_NODE_TLS_KEY, value: /etc/weir/tls/$(WEIR_NODE_NAME).key}
  - {name: WEIR_NODE_TLS_CA, value: /etc/weir/tls/ca.pem}
  - {name: WEIR_CA, value: /etc/weir/tls/ca.pem}
