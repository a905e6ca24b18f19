# One node, for development. Its data survives restarts; there is no second copy.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: ottla
resources: [../../base]
images: [{ name: ottla, newTag: latest }]
replicas: [{ name: ottla, count: 1 }]
configMapGenerator:
  - name: ottla
    behavior: merge
    literals:
      - OTTLA_METADATA_NODES=10@ottla-0.ottla-nodes:9094
      # With a count of 3, the other two pods join the first one.
      - OTTLA_JOIN=10@ottla-0.ottla-nodes:9094,11@ottla-1.ottla-nodes:9094,12@ottla-2.ottla-nodes:9094
