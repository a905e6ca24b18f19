# OpenShift assigns the user and the group of a pod, and rejects ids outside the range of its namespace.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { kind: StatefulSet|Deployment, name: ottla|ottla-metadata|ottla-connect }
    patch: |
      - { op: remove, path: /spec/template/spec/securityContext/runAsUser }
      - { op: remove, path: /spec/template/spec/securityContext/runAsGroup }
      - { op: remove, path: /spec/template/spec/securityContext/fsGroup }
