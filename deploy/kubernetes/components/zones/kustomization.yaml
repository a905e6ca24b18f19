# The zone of a broker's machine is its rack, so replicas are in different zones.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [access.yaml]
configMapGenerator:
  - name: ottla-rack
    files: [rack.mjs]
patches:
  - target: { kind: StatefulSet, labelSelector: app.kubernetes.io/component=broker }
    path: rack.yaml
  - target: { kind: StatefulSet, labelSelector: app.kubernetes.io/component=broker }
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: { name: RACK_FILE, value: /rack/zone }
      - op: add
        path: /spec/template/spec/containers/0/volumeMounts/-
        value: { name: rack, mountPath: /rack, readOnly: true }
