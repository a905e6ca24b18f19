# Istio would take a port named grpc or http for plain text.
apiVersion: v1
kind: Service
metadata:
  name: ottla-nodes
spec:
  ports:
    - { port: 9093, appProtocol: tls }
    - { port: 9095, appProtocol: https }
