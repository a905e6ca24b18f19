# The overlay `small` with a bucket for tiered topics and the backup: see `ottla manual backup`.
# Unless the pods have a role, put the keys into the Secret ottla:
#   kubectl -n ottla create secret generic ottla \
#     --from-literal=OTTLA_REMOTE_STORAGE_ACCESS_KEY_ID=… --from-literal=OTTLA_REMOTE_STORAGE_SECRET_ACCESS_KEY=…
# For a server with a private CA, add &ca-file=/etc/ottla-bucket/ca.pem to the URL:
#   kubectl -n ottla create configmap ottla-bucket --from-file=ca.pem
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: ottla
resources: [../small]
configMapGenerator:
  - name: ottla
    behavior: merge
    literals:
      - OTTLA_REMOTE_STORAGE_URL=s3://your-bucket/ottla?region=eu-west-1
      - OTTLA_BACKUP_ENABLE=true
patches:
  # The cache and the uploads need memory beyond memory.max.bytes.
  - target: { kind: StatefulSet, name: ottla }
    patch: |
      - op: replace
        path: /spec/template/spec/containers/0/resources
        value:
          requests: { cpu: 500m, memory: 3Gi }
          limits: { memory: 3Gi }
  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: ottla }
      spec:
        template:
          spec:
            containers:
              - name: ottla
                volumeMounts:
                  - { name: bucket, mountPath: /etc/ottla-bucket, readOnly: true }
            volumes:
              - name: bucket
                configMap: { name: ottla-bucket, optional: true }
