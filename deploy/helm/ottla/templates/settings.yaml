{{- include "ottla.prepare" . }}
{{- include "ottla.checkValues" . }}
{{- include "ottla.checkAccounts" . }}
{{- include "ottla.checkSettings" . }}
{{- include "ottla.checkConnect" . }}
{{- include "ottla.checkName" . }}
{{- include "ottla.checkChanges" . }}
{{- include "ottla.checkSettingsSecret" . }}
{{- $secret := include "ottla.secretSettings" . | fromYaml -}}
# A copy of the settings in the pods' specification. The next upgrade compares its values with it, and pods of a chart before 0.8.0 read it.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .FullName }}
  namespace: {{ quote .Release.Namespace }}
  {{ include "ottla.labelsField" (list $) }}
data: {{- include "ottla.plainSettings" . | nindent 2 }}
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
