# Like prometheus.yml, for replicas that use TLS and require a key (compose.secure.yaml).

global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: restreplicas
    scheme: https
    tls_config:
      ca_file: /run/own/authority.pem
    authorization:
      credentials_file: /run/own/key
    static_configs:
      - targets: ["n1:8081", "n2:8082", "n3:8083"]
