{{- include "ottla.prepare" . }}
{{- include "ottla.checkValues" . }}
{{- include "ottla.checkAccounts" . }}
{{- include "ottla.checkSettings" . }}
{{- include "ottla.checkConnect" . }}
{{- include "ottla.checkName" . }}
{{- include "ottla.checkChanges" . }}
{{- $maps := include "ottla.settingsMaps" . | fromYaml }}
{{- $secret := include "ottla.secretSettings" . | fromYaml -}}
# A copy of the newest settings. The next upgrade compares its values with it, and pods of a chart before 0.8.0 read it.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .FullName }}
  namespace: {{ quote .Release.Namespace }}
  {{ include "ottla.labelsField" (list $) }}
  annotations:
    ottla/own-variables: {{ include "ottla.ownVariables" . | quote }}
    ottla/settings-maps: {{ keys $maps | sortAlpha | join "," | quote }}
data: {{- include "ottla.plainSettings" . | nindent 2 }}
{{- range $name, $data := $maps }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ quote $.Release.Namespace }}
  {{ include "ottla.labelsField" (list $) }}
  annotations:
    # Argo CD renders only the newest one, and must keep the others for pods that are not updated yet.
    # PruneLast would wait for healthy pods, so a bad setting would block the sync that corrects it.
    argocd.argoproj.io/sync-options: Prune=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
data: {{- toYaml $data | nindent 2 }}
{{- end }}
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
