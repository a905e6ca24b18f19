global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: ottla
    scheme: https
    tls_config: { ca_file: /etc/ottla/ca.pem }
    static_configs:
      - targets: ['ottla-1:9095', 'ottla-2:9095', 'ottla-3:9095']
