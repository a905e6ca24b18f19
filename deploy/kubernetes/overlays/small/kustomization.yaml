# Three nodes that keep the metadata and serve partitions. One may fail.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: ottla
resources: [../../base]
components: [../../components/external]
images: [{ name: ottla, newTag: latest }]
configMapGenerator:
  - name: ottla
    behavior: merge
    literals:
      # Until the third broker has registered, topics are refused. They would get one replica otherwise.
      - OTTLA_DEFAULT_REPLICATION_FACTOR=3
      - OTTLA_MIN_INSYNC_REPLICAS=2
