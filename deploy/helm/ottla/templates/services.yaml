{{- include "ottla.prepare" . }}
# The names of the single pods. A node needs the others before it is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .FullName }}-nodes
  namespace: {{ quote $.Release.Namespace }}
  {{ include "ottla.labelsField" (list $ (include "ottla.labels" .) (include "ottla.monitoredLabels" .)) }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "ottla.labels" . | nindent 4 }}
  ports:
    - { name: kafka, port: 9092, targetPort: kafka }
    - { name: grpc, port: 9093, targetPort: grpc{{ include "ottla.appProtocol" (list $ "tls") }} }
    - { name: peer, port: 9094, targetPort: peer }
    - { name: http, port: 9095, targetPort: http{{ include "ottla.appProtocol" (list $ "https") }} }
---
# The bootstrap address for clients.
apiVersion: v1
kind: Service
metadata:
  name: {{ .FullName }}
  namespace: {{ quote $.Release.Namespace }}
  {{ include "ottla.labelsField" (list $ (include "ottla.labels" .)) }}
{{- include "ottla.serviceOptions" .Values.service }}
  selector: {{- include "ottla.componentLabels" (list . "broker") | nindent 4 }}
  ports:
    - { name: kafka, port: 9092, targetPort: kafka }
    - { name: grpc, port: 9093, targetPort: grpc{{ include "ottla.appProtocol" (list $ "tls") }} }
    # The Schema Registry and the REST API. With the name http, Prometheus would scrape each broker twice.
    - { name: api, port: 9095, targetPort: http }
