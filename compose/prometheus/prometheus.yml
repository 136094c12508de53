# Scrape targets and alert rules. With Docker Compose, Prometheus is at http://127.0.0.1:9090.

global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: restreplicas
    # If the cluster has API keys: a file with a key that has the scope monitor.
    # authorization: { credentials_file: /run/secrets/prometheus-key }
    static_configs:
      - targets: ["n1:8081", "n2:8082", "n3:8083"]

  # Each further cluster (compose.clusters.yaml) is a job of its own, whose name begins with restreplicas.
  # - job_name: restreplicas-2
  #   static_configs:
  #     - targets: ["restreplicas-2-n1:8181", "restreplicas-2-n2:8182", "restreplicas-2-n3:8183"]
