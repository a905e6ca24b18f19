apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../node
  - services.yaml
  - disruption-budget.yaml
  - network-policy.yaml
# Every setting of `ottla manual settings`, by its environment variable. A change restarts the pods one by one.
configMapGenerator:
  - name: ottla
    literals:
      - OTTLA_CLUSTER_ID=kubernetes
      - OTTLA_METADATA_NODES=10@ottla-0.ottla-nodes:9094,11@ottla-1.ottla-nodes:9094,12@ottla-2.ottla-nodes:9094
