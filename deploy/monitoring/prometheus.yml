# Prometheus configuration for a local three-node cluster. List every node, so that metrics continue when one is lost.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: weir
    static_configs:
      - targets: ["127.0.0.1:7071", "127.0.0.1:7081", "127.0.0.1:7091"]
    # For nodes with a token, and with TLS:
    # authorization: {credentials_file: /etc/prometheus/weir-token}
    # scheme: https
    # tls_config: {ca_file: /etc/prometheus/weir-ca.pem}
