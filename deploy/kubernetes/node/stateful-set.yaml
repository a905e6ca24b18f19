apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ottla
  labels: &labels
    app.kubernetes.io/name: ottla
    app.kubernetes.io/component: broker
spec:
  serviceName: ottla-nodes
  replicas: 3
  # A new cluster starts only when all its first nodes run. Updates still restart one pod after the other.
  podManagementPolicy: Parallel
  selector:
    matchLabels: *labels
  template:
    metadata:
      labels: *labels
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: *labels
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: *labels
      containers:
        - name: ottla
          image: ottla
          envFrom:
            - configMapRef: { name: ottla }
            - secretRef: { name: ottla, optional: true }
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            # Kubernetes 1.28 or newer sets this label.
            - name: POD_INDEX
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" } }
            # Nodes 10, 11, 12, … Another set has another first digit.
            - name: OTTLA_NODE_ID
              value: 1$(POD_INDEX)
            - name: OTTLA_ADVERTISED_HOST
              value: $(POD_NAME).ottla-nodes.$(POD_NAMESPACE).svc
          ports:
            - { name: kafka, containerPort: 9092 }
            - { name: grpc, containerPort: 9093 }
            - { name: peer, containerPort: 9094 }
            - { name: http, containerPort: 9095 }
          # After a restart, the next pod is updated only when the replicas of this one are in sync.
          startupProbe:
            httpGet: { path: /readyz/replicas, port: http }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 43200
          # Brokers stay in the bootstrap Services while the metadata has no majority, because they still serve their partitions.
          readinessProbe:
            httpGet: { path: /readyz/clients, port: http }
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe:
            httpGet: { path: /livez, port: http }
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          lifecycle:
            # New clients are sent elsewhere before the node stops. SIGTERM then moves its partition leaders to others.
            preStop:
              exec: { command: [sleep, '3'] }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          # For the heap of the node (half of the limit), memory.max.bytes, and the process of the HTTP routes.
          resources:
            requests: { cpu: 500m, memory: 2Gi }
            limits: { memory: 2Gi }
          volumeMounts:
            - { name: data, mountPath: /var/lib/ottla }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 20Gi }
