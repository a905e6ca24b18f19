- { op: add, path: /spec/endpoints/0/scheme, value: https }
# Prometheus connects to the addresses of the pods, which no certificate has. All of them have the name localhost.
- op: add
  path: /spec/endpoints/0/tlsConfig
  value: { serverName: localhost, ca: { secret: { name: ottla-security, key: ca.pem } } }
