# The names of the single pods: ottla-0.ottla-nodes, … A node needs the others before it is ready.
apiVersion: v1
kind: Service
metadata:
  name: ottla-nodes
  labels:
    app.kubernetes.io/name: ottla
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: ottla
  ports:
    - { name: kafka, port: 9092, targetPort: kafka }
    - { name: grpc, port: 9093, targetPort: grpc }
    - { name: peer, port: 9094, targetPort: peer }
    - { name: http, port: 9095, targetPort: http }
---
# The bootstrap address for clients: ottla:9092 for Kafka, ottla:9093 for the SDKs.
apiVersion: v1
kind: Service
metadata:
  name: ottla
  labels:
    app.kubernetes.io/name: ottla
spec:
  selector:
    app.kubernetes.io/name: ottla
    app.kubernetes.io/component: broker
  ports:
    - { name: kafka, port: 9092, targetPort: kafka }
    - { name: grpc, port: 9093, targetPort: grpc }
    # The Schema Registry and the REST API. With the name http, Prometheus would scrape each broker twice.
    - { name: api, port: 9095, targetPort: http }
