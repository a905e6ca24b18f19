{{- include "ottla.prepare" . }}
{{- if .Values.external.enabled }}
{{- $kafka := int .Values.external.firstPort }}
{{- $grpc := add $kafka 100 }}
{{- $tls := include "ottla.appProtocol" (list . "tls") }}
# The bootstrap address for clients outside of Kubernetes.
# With two IP families, the address of a machine, which brokers advertise, need not be of the family that Services get by default.
apiVersion: v1
kind: Service
metadata:
  name: {{ .FullName }}-external
  namespace: {{ quote .Release.Namespace }}
  {{ include "ottla.labelsField" (list $) }}
spec:
  type: NodePort
  ipFamilyPolicy: PreferDualStack
  selector: {{- include "ottla.componentLabels" (list . "broker") | nindent 4 }}
  ports:
    - { name: kafka, port: 19092, targetPort: kafka-external, nodePort: {{ $kafka }} }
    - { name: grpc, port: 19093, targetPort: grpc-external, nodePort: {{ $grpc }}{{ $tls }} }
{{- range $pod := until (int .Values.broker.replicas) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $.FullName }}-{{ $pod }}-external
  namespace: {{ quote $.Release.Namespace }}
  {{ include "ottla.labelsField" (list $) }}
spec:
  type: NodePort
  ipFamilyPolicy: PreferDualStack
  externalTrafficPolicy: Local
  # A broker can lead partitions before its pod is ready, because its other replicas are not in sync yet.
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: {{ $.FullName }}-{{ $pod }}
  ports:
    - { name: kafka, port: 19092, targetPort: kafka-external, nodePort: {{ add $kafka 10 $pod }} }
    - { name: grpc, port: 19093, targetPort: grpc-external, nodePort: {{ add $grpc 10 $pod }}{{ $tls }} }
    {{- range untilStep 1 (int (include "ottla.openBrokers" $)) 1 }}
    {{- $step := mul . 10 }}
    - { name: kafka-{{ . }}, port: {{ add 19092 $step }}, nodePort: {{ add $kafka 10 $pod $step }} }
    - { name: grpc-{{ . }}, port: {{ add 19093 $step }}, nodePort: {{ add $grpc 10 $pod $step }}{{ $tls }} }
    {{- end }}
{{- end }}
{{- end }}
