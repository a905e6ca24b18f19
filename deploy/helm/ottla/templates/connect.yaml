{{- if .Values.connect.enabled }}
{{- $name := print .Release.Name "-connect" }}
{{- $labels := dict "app.kubernetes.io/name" "ottla-connect" "app.kubernetes.io/instance" .Release.Name | toYaml }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- $labels | nindent 4 }}
spec:
  replicas: {{ .Values.connect.replicas }}
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
      {{- with .Values.connect.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "ottla.podOptions" (list . .Values.connect) | nindent 6 }}
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: connect
          image: {{ include "ottla.image" (list . .Values.connect.image) }}
          # If the cluster has no logins, only the NetworkPolicy guards the API.
          args: [connect, worker{{ if not .Values.security.secret }}, --allow-anonymous{{ end }}]
          envFrom:
            - secretRef: { name: {{ $name }}, optional: {{ empty .Values.security.secret }} }
          env:
            - { name: OTTLA_BOOTSTRAP_SERVER, value: '{{ .Release.Name }}:9093' }
            - { name: OTTLA_CONNECT_HOST, value: 0.0.0.0 }
            {{- if .Values.security.secret }}
            - { name: OTTLA_TLS_CA_FILE, value: /etc/ottla/ca.pem }
            {{- end }}
          ports:
            - { name: http, containerPort: 8083 }
          readinessProbe:
            httpGet: { path: /health, port: http }
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe:
            httpGet: { path: /livez, port: http }
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          {{- include "ottla.containerLimits" .Values.connect.resources | nindent 10 }}
      {{- with .Values.security.secret }}
          volumeMounts:
            - { name: security, mountPath: /etc/ottla, readOnly: true }
      volumes:
        # Workers get neither the keys of the nodes nor the password of admin.
        - name: security
          secret: { secretName: {{ quote . }}, items: [{ key: ca.pem, path: ca.pem }] }
      {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
spec:
  selector: {{- $labels | nindent 4 }}
  ports:
    - { name: http, port: 8083, targetPort: http }
{{- if .Values.networkPolicy.enabled }}
---
# Only pods of this namespace reach the workers.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
spec:
  podSelector:
    matchLabels: {{- $labels | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {}
      ports:
        - { protocol: TCP, port: http }
{{- end }}
{{- end }}
