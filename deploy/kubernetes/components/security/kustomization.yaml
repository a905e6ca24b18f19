# TLS, logins and ACLs, from the files of `ottla security init` in the Secret ottla-security. List it after the other components.
# Probes stay in plain text. Nodes read a changed certificate without a restart.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { kind: StatefulSet }
    path: files.yaml
  - target: { kind: ServiceMonitor }
    path: metrics.yaml
  - path: protocols.yaml
  # An overlay may have Services of its own. A replacement cannot select names by a pattern, so this marks ours.
  - target: { kind: Service, name: 'ottla(-[0-9])?-external|ottla' }
    patch: |
      apiVersion: v1
      kind: Service
      metadata: { name: any, annotations: { ottla/protocol: tls } }
# All their gRPC ports get the protocol, including those that other components have added.
replacements:
  - source: { kind: Service, name: ottla-nodes, fieldPath: 'spec.ports.[name=grpc].appProtocol' }
    targets:
      - select: { kind: Service, annotationSelector: ottla/protocol=tls }
        fieldPaths: ['spec.ports.[name=grpc].appProtocol']
        options: { create: true }
