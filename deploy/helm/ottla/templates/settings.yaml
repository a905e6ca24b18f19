{{- include "ottla.checkValues" . }}
{{- include "ottla.checkSettings" . }}
{{- include "ottla.checkChanges" . -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  namespace: {{ quote .Release.Namespace }}
data: {{- include "ottla.settings" . | nindent 2 }}
