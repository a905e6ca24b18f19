{{- include "ottla.prepare" . }}
{{- include "ottla.checkValues" . }}
{{- include "ottla.checkAccounts" . }}
{{- include "ottla.checkSettings" . }}
{{- include "ottla.checkConnect" . }}
{{- include "ottla.checkName" . }}
{{- include "ottla.checkChanges" . }}
{{- $plain := include "ottla.settings" . | fromYaml }}
{{- $secret := include "ottla.secretSettings" . | fromYaml }}
{{- range keys $secret }}{{ $_ := unset $plain . }}{{ end -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .FullName }}
  namespace: {{ quote .Release.Namespace }}
  {{ include "ottla.labelsField" (list $) }}
data: {{- toYaml $plain | nindent 2 }}
{{- if $secret }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .FullName }}-from-values
  namespace: {{ quote .Release.Namespace }}
  {{ include "ottla.labelsField" (list $) }}
data: {{- toYaml $secret | nindent 2 }}
{{- end }}
