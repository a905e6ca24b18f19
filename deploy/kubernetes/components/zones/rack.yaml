apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ottla
spec:
  template:
    spec:
      serviceAccountName: ottla
      containers:
        - name: ottla
          # The rack is a variable, because a node reads only one settings file, and the component `security` needs that.
          command: [sh, -ec, '[ -n "$OTTLA_BROKER_RACK" ] || read -r OTTLA_BROKER_RACK < "$RACK_FILE"; export OTTLA_BROKER_RACK; exec ottla "$@"', sh]
          args: [start]
      initContainers:
        - name: rack
          image: ottla
          command: [node, /scripts/rack.mjs]
          env:
            - name: MACHINE
              valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
            - { name: NODE_EXTRA_CA_CERTS, value: /kubernetes/ca.crt }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          resources:
            requests: { cpu: 50m, memory: 128Mi }
            limits: { memory: 128Mi }
          volumeMounts:
            - { name: rack, mountPath: /rack }
            - { name: rack-script, mountPath: /scripts }
            - { name: kubernetes, mountPath: /kubernetes }
      volumes:
        - name: rack
          emptyDir: {}
        - name: rack-script
          configMap: { name: ottla-rack }
        # The token of the service account, which only the init container gets.
        - name: kubernetes
          projected:
            sources:
              - serviceAccountToken: { path: token }
              - configMap: { name: kube-root-ca.crt, items: [{ key: ca.crt, path: ca.crt }] }
