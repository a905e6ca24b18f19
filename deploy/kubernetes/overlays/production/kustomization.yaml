# Three nodes for the metadata, and brokers with their zones as racks. The number of brokers can change.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: ottla
resources:
  - ../../base
  - metadata
  - metadata-disruption-budget.yaml
components:
  - ../../components/external
  - ../../components/monitoring
  - ../../components/zones
images: [{ name: ottla, newTag: latest }]
configMapGenerator:
  - name: ottla
    behavior: merge
    literals:
      - OTTLA_METADATA_NODES=10@ottla-metadata-0.ottla-nodes:9094,11@ottla-metadata-1.ottla-nodes:9094,12@ottla-metadata-2.ottla-nodes:9094
      # Until the third broker has registered, topics are refused. They would get one replica otherwise.
      - OTTLA_DEFAULT_REPLICATION_FACTOR=3
      - OTTLA_MIN_INSYNC_REPLICAS=2
patches:
  - target: { kind: StatefulSet, labelSelector: app.kubernetes.io/component=broker }
    path: brokers.yaml
