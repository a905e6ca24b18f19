# Without TLS, port 9094 has no access control of its own, so only Ottla's pods may connect to it.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: ottla
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: ottla
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: ottla
      ports:
        - { port: peer }
    - ports:
        - { port: kafka }
        - { port: grpc }
        - { port: http }
