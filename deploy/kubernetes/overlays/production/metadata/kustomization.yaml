# The nodes that keep the metadata. They serve no partitions. They are in different zones, because a zone with two has the majority.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../../node]
nameSuffix: -metadata
labels:
  - pairs: { app.kubernetes.io/component: metadata }
    includeSelectors: true
patches:
  - target: { kind: StatefulSet }
    patch: |
      - { op: add, path: /spec/template/spec/containers/0/env/-, value: { name: OTTLA_ROLES, value: metadata } }
      - { op: replace, path: /spec/template/spec/topologySpreadConstraints/0/whenUnsatisfiable, value: DoNotSchedule }
      - { op: replace, path: /spec/template/spec/containers/0/resources/requests/cpu, value: 250m }
