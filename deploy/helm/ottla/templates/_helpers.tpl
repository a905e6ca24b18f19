{{/* No label has the version of the chart: selectors cannot change, and a new label would restart the pods. */}}
{{- define "ottla.labels" -}}
app.kubernetes.io/name: ottla
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Takes the root and a component. */}}
{{- define "ottla.componentLabels" -}}
{{ include "ottla.labels" (first .) }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/* The name of each StatefulSet, by its component. */}}
{{- define "ottla.sets" -}}
broker: {{ .Release.Name | quote }}
{{- if .Values.metadata.dedicated }}
metadata: {{ .Release.Name }}-metadata
{{- end }}
{{- end }}

{{/* A node id is this digit followed by the index of the pod. */}}
{{- define "ottla.brokerDigit" -}}
{{ ternary 2 1 .Values.metadata.dedicated }}
{{- end }}

{{- define "ottla.initialVoters" -}}
{{- $set := print .Release.Name (ternary "-metadata" "" .Values.metadata.dedicated) }}
{{- range until (int .Values.metadata.initialVoters) }}
{{- if . }},{{ end }}1{{ . }}@{{ $set }}-{{ . }}.{{ $.Release.Name }}-nodes:9094
{{- end }}
{{- end }}

{{/* The number of brokers in a pod whose ports are open. */}}
{{- define "ottla.openBrokers" -}}
{{ max .Values.broker.perPod .Values.broker.portsFor }}
{{- end }}

{{- define "ottla.command" -}}
kubectl -n {{ .Release.Namespace }} exec {{ .Release.Name }}-0 -c ottla -- ottla
{{- end }}

{{/* A value as text. Helm would print the number 604800000 of a values file as 6.048e+08. */}}
{{- define "ottla.text" -}}
{{ if kindIs "string" . }}{{ . }}{{ else if kindIs "slice" . }}{{ join "," . }}{{ else }}{{ toJson . }}{{ end }}
{{- end }}

{{- define "ottla.mebibytes" -}}
{{ mul (regexFind "^[0-9]+" .) (get (dict "Mi" 1 "Gi" 1024 "Ti" 1048576) (trunc -2 .)) }}
{{- end }}

{{/* Takes the root and an image, whose empty fields are those of the nodes. */}}
{{- define "ottla.image" -}}
{{- $root := first . }}
{{- $tag := coalesce (last .).tag $root.Values.image.tag $root.Chart.AppVersion }}
{{- print ((last .).repository | default $root.Values.image.repository) ":" (include "ottla.text" $tag) | quote }}
{{- end }}

{{/* Takes a prefix and settings, and gives their variables. `--set settings.log.retention.ms=1d` makes nested maps. */}}
{{- define "ottla.variables" -}}
{{- range $key, $value := last . }}
{{- $name := print (first $) "_" (regexReplaceAll "[.-]" (upper $key) "_") }}
{{- if kindIs "map" $value }}
{{- include "ottla.variables" (list $name $value) }}
{{- else if and (kindIs "bool" $value) (has $name (list "OTTLA_HTTP_API" "OTTLA_BALANCER_MODE")) }}
{{- /* Helm reads the words on and off as true and false, which these settings refuse. */}}
{{ quote $name }}: {{ ternary "on" "off" $value | quote }}
{{- else if not (kindIs "invalid" $value) }}
{{ quote $name }}: {{ include "ottla.text" $value | quote }}
{{- end }}
{{- end }}
{{- end }}

{{/* The variables that all nodes share. */}}
{{- define "ottla.settings" -}}
{{- $all := dict "OTTLA_CLUSTER_ID" .Values.clusterId "OTTLA_METADATA_NODES" (include "ottla.initialVoters" .) }}
{{- $own := include "ottla.variables" (list "OTTLA" .Values.settings) | fromYaml }}
{{- $copies := get $own "OTTLA_DEFAULT_REPLICATION_FACTOR" | default (min 3 .Values.broker.replicas) | int }}
{{- /* Topics are refused until that many brokers have registered. They would get one replica otherwise. */}}
{{- if gt $copies 1 }}{{ $_ := set $all "OTTLA_DEFAULT_REPLICATION_FACTOR" (toString $copies) }}{{ end }}
{{- if gt $copies 2 }}{{ $_ := set $all "OTTLA_MIN_INSYNC_REPLICAS" "2" }}{{ end }}
{{- with .Values.bucket.url }}
{{- $_ := set $all "OTTLA_REMOTE_STORAGE_URL" . }}
{{- $_ := set $all "OTTLA_BACKUP_ENABLE" (toString $.Values.bucket.backup) }}
{{- end }}
{{- mergeOverwrite $all $own | toYaml }}
{{- end }}

{{/* Takes the root and the values of a component. */}}
{{- define "ottla.podOptions" -}}
automountServiceAccountToken: false
# A Service would set variables such as OTTLA_CONNECT_PORT.
enableServiceLinks: false
{{- with (first .).Values.imagePullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- range $key, $value := pick (last .) "nodeSelector" "tolerations" "priorityClassName" }}
{{- if $value }}
{{ $key }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- end }}

{{/* Takes the resources of a container. */}}
{{- define "ottla.containerLimits" -}}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
resources: {{ merge (deepCopy .) (dict "requests" (pick .limits "memory")) | toJson }}
{{- end }}
