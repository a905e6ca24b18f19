{{/*
No label has the version of the chart: selectors cannot change, and a new label would restart the pods.
The instance is not the name of the release, which an application and a second cluster may share.
*/}}
{{- define "ottla.labels" -}}
app.kubernetes.io/name: ottla
app.kubernetes.io/instance: {{ .FullName | quote }}
{{- end }}

{{/* Takes the root and a component. */}}
{{- define "ottla.componentLabels" -}}
{{ include "ottla.labels" (first .) }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/* The name of each StatefulSet, by its component. */}}
{{- define "ottla.sets" -}}
broker: {{ .FullName | quote }}
{{- if .Values.metadata.dedicated }}
metadata: {{ .FullName }}-metadata
{{- end }}
{{- end }}

{{/* A node id is this digit followed by the index of the pod. */}}
{{- define "ottla.brokerDigit" -}}
{{ ternary 2 1 .Values.metadata.dedicated }}
{{- end }}

{{/* Takes the root and a number of voters. Lists them as `metadata.nodes` does. */}}
{{- define "ottla.voters" -}}
{{- $root := first . }}
{{- $set := print $root.FullName (ternary "-metadata" "" $root.Values.metadata.dedicated) }}
{{- range until (int (last .)) }}
{{- if . }},{{ end }}1{{ . }}@{{ $set }}-{{ . }}.{{ $root.FullName }}-nodes:9094
{{- end }}
{{- end }}

{{- define "ottla.initialVoters" -}}
{{ include "ottla.voters" (list . .Values.metadata.initialVoters) }}
{{- end }}

{{/* Gives a text if pods beyond the initial voters join with the setting `join`. Those of a cluster with `dedicated` need none. */}}
{{- define "ottla.joins" -}}
{{ if not (or .Values.metadata.dedicated .Values.metadata.addVotersByHand) }}yes{{ end }}
{{- end }}

{{/* The number of brokers in a pod whose ports are open. */}}
{{- define "ottla.openBrokers" -}}
{{ max .Values.broker.perPod .Values.broker.portsFor }}
{{- end }}

{{- define "ottla.command" -}}
kubectl -n {{ .Release.Namespace }} exec {{ .FullName }}-0 -c ottla -- ottla
{{- end }}

{{/* A value as text. Helm would print the number 604800000 of a values file as 6.048e+08. */}}
{{- define "ottla.text" -}}
{{ if kindIs "string" . }}{{ . }}{{ else if kindIs "slice" . }}{{ join "," . }}{{ else }}{{ toJson . }}{{ end }}
{{- end }}

{{/* The API server returns 1.5Gi as 1536Mi, and 1.1Gi in thousandths of a byte. */}}
{{- define "ottla.mebibytes" -}}
{{- divf (include "ottla.amount" .) 1048576 | int }}
{{- end }}

{{/* Takes the root and an image, whose empty fields are those of the nodes. */}}
{{- define "ottla.image" -}}
{{- $root := first . }}
{{- $tag := coalesce (last .).tag $root.Values.image.tag $root.Chart.AppVersion }}
{{- $name := print ((last .).repository | default $root.Values.image.repository) ":" (include "ottla.text" $tag) -}}
image: {{ quote $name }}
{{- with (last .).pullPolicy | default $root.Values.image.pullPolicy }}
imagePullPolicy: {{ . }}
{{- end }}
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
{{- else if and (kindIs "float64" $value) (ge (float64 $value) 9007199254740992.0) }}
{{- /* Helm has rounded the number. Kafka's settings often have the largest 64-bit integer, which becomes 2^63. */}}
{{- if ne $value 9223372036854775808.0 }}
  {{- fail (printf "settings has a number for %s that Helm may have rounded. Put it in quotes." $name) }}
{{- end }}
{{ quote $name }}: "9223372036854775807"
{{- else if not (kindIs "invalid" $value) }}
{{ quote $name }}: {{ include "ottla.text" $value | quote }}
{{- end }}
{{- end }}
{{- end }}

{{/* The variables that all nodes share. */}}
{{- define "ottla.settings" -}}
{{- $voters := add .Values.metadata.initialVoters .Values.metadata.addedVoters }}
{{- $all := dict "OTTLA_CLUSTER_ID" .Values.clusterId "OTTLA_METADATA_NODES" (include "ottla.voters" (list . $voters)) }}
{{- $own := include "ottla.variables" (list "OTTLA" .Values.settings) | fromYaml }}
{{- $pods := .Values.broker.replicas }}
{{- if include "ottla.joins" . }}
{{- /* No variable may depend on the number of pods, or growing would restart the first one. Its topics get three replicas by default. */}}
{{- $pods = $voters }}
{{- $_ := set $all "OTTLA_JOIN" (include "ottla.voters" (list . (max 3 $pods))) }}
{{- end }}
{{- $copies := get $own "OTTLA_DEFAULT_REPLICATION_FACTOR" | default (min 3 $pods) | int }}
{{- /* Topics are refused until that many brokers have registered. They would get one replica otherwise. */}}
{{- if gt $copies 1 }}{{ $_ := set $all "OTTLA_DEFAULT_REPLICATION_FACTOR" (toString $copies) }}{{ end }}
{{- if gt $copies 2 }}{{ $_ := set $all "OTTLA_MIN_INSYNC_REPLICAS" "2" }}{{ end }}
{{- with .Values.bucket.url }}
{{- $_ := set $all "OTTLA_REMOTE_STORAGE_URL" . }}
{{- $_ := set $all "OTTLA_BACKUP_ENABLE" (toString $.Values.bucket.backup) }}
{{- end }}
{{- /* The console calls the workers. */}}
{{- if and .Values.security.secret .Values.connect.enabled .Values.connect.tls }}{{ $_ := set $all "NODE_EXTRA_CA_CERTS" "/etc/ottla/ca.pem" }}{{ end }}
{{- mergeOverwrite $all $own | toYaml }}
{{- end }}

{{/* Those of them that are not secret. */}}
{{- define "ottla.plainSettings" -}}
{{- $plain := include "ottla.settings" . | fromYaml }}
{{- range include "ottla.secretSettings" . | fromYaml | keys }}{{ $_ := unset $plain . }}{{ end }}
{{- toYaml $plain }}
{{- end }}

{{/* The plain variables that this release sets, or has ever set. */}}
{{- define "ottla.ownVariables" -}}
{{- $earlier := lookup "v1" "ConfigMap" .Release.Namespace .FullName | dig "metadata" "annotations" "ottla/own-variables" "" | splitList "," }}
{{- include "ottla.plainSettings" . | fromYaml | keys | concat $earlier | compact | uniq | sortAlpha | join "," }}
{{- end }}

{{/* The plain settings, with the entries that a user has added to the ConfigMap NAME by hand. Pods of a chart before 0.8.0 got those too. */}}
{{- define "ottla.podSettings" -}}
{{- $installed := lookup "v1" "ConfigMap" .Release.Namespace .FullName }}
{{- $added := dict }}
{{- range dig "metadata" "managedFields" list $installed }}
  {{- if hasPrefix "kubectl" (toString .manager) }}
    {{- range dig "fieldsV1" "f:data" dict . | keys }}{{ $added = merge $added (pick $installed.data (trimPrefix "f:" .)) }}{{ end }}
  {{- end }}
{{- end }}
{{- /* kubectl remains an owner of an entry that has moved to the values. Removing it there must end it. */}}
{{- range include "ottla.ownVariables" . | splitList "," | concat (include "ottla.secretSettings" . | fromYaml | keys) }}{{ $_ := unset $added . }}{{ end }}
{{- include "ottla.plainSettings" . | fromYaml | mergeOverwrite $added | toYaml }}
{{- end }}

{{/* The ConfigMap that the pods read. Other settings get another name, so a bad value cannot reach an old pod whose container restarts. */}}
{{- define "ottla.settingsMap" -}}
{{ .FullName }}-settings-{{ include "ottla.podSettings" . | sha256sum | trunc 10 }}
{{- end }}

{{/* The data of each such ConfigMap that pods may need, by its name. Helm deletes those that an upgrade does not render again. */}}
{{- define "ottla.settingsMaps" -}}
{{- $current := include "ottla.settingsMap" . }}
{{- $names := lookup "v1" "ConfigMap" .Release.Namespace .FullName | dig "metadata" "annotations" "ottla/settings-maps" "" | splitList "," }}
{{- $inUse := list }}
{{- range include "ottla.sets" . | fromYaml }}
  {{- $set := lookup "apps/v1" "StatefulSet" $.Release.Namespace . }}
  {{- $isObserved := eq (dig "status" "observedGeneration" 0 $set | int) (dig "metadata" "generation" -1 $set | int) }}
  {{- $isUpdated := eq (dig "status" "updatedReplicas" 0 $set | int) (dig "status" "replicas" 0 $set | int) }}
  {{- /* During an update, a pod may have any of them. An upgrade with the same settings changes nothing. */}}
  {{- if and $isObserved $isUpdated (not (has $current $names)) }}
    {{- range $names }}{{ if contains . (toJson $set.spec.template) }}{{ $inUse = append $inUse . }}{{ end }}{{ end }}
  {{- else }}
    {{- $inUse = $names }}
  {{- end }}
{{- end }}
{{- $maps := dict }}
{{- range $name := compact $inUse }}
  {{- with lookup "v1" "ConfigMap" $.Release.Namespace $name }}{{ $_ := set $maps $name .data }}{{ end }}
{{- end }}
{{- set $maps $current (include "ottla.podSettings" . | fromYaml) | toYaml }}
{{- end }}

{{/* The variables that no ConfigMap may have, in base64. The pattern is for names that this version does not know. */}}
{{- define "ottla.secretSettings" -}}
{{- $declared := .Files.Get "files/settings.yaml" | fromYaml }}
{{- range $variable, $text := include "ottla.settings" . | fromYaml }}
{{- if eq "secret" (get $declared $variable | default (ternary "secret" "plain" (regexMatch "_(PASSWORD|SECRET_ACCESS_KEY)$" $variable))) }}
{{ $variable }}: {{ b64enc $text | quote }}
{{- end }}
{{- end }}
{{- end }}

{{/* Takes the values of a service account, and whether the pods need one. Gives a text if the chart creates it. */}}
{{- define "ottla.createsAccount" }}
{{- $account := first . }}
{{- if kindIs "invalid" $account.create }}
  {{- if or $account.annotations (and (last .) (not $account.name)) }}yes{{ end }}
{{- else if eq (toString $account.create) "true" }}yes{{ end }}
{{- end }}

{{/* The service account of the nodes. Empty for the default one of the namespace. */}}
{{- define "ottla.nodeAccount" }}
{{- $isCreated := include "ottla.createsAccount" (list .Values.serviceAccount .Values.zones.enabled) }}
{{- .Values.serviceAccount.name | default (ternary "" .FullName (empty $isCreated)) }}
{{- end }}

{{/* What the ServiceMonitor selects. Argo CD may overwrite the instance label of a Service with the name of the release. */}}
{{- define "ottla.monitoredLabels" -}}
{{- if eq .FullName .Release.Name }}{{ include "ottla.labels" . }}{{ else }}ottla/cluster: {{ quote .FullName }}{{ end }}
{{- end }}

{{/* Takes the root and the values of a component. */}}
{{- define "ottla.podOptions" -}}
automountServiceAccountToken: false
# A Service would set variables such as OTTLA_CONNECT_PORT.
enableServiceLinks: false
{{- $global := ((first .).Values.global | default dict).imagePullSecrets }}
{{- with (first .).Values.imagePullSecrets | default (ternary $global list (kindIs "slice" $global)) }}
imagePullSecrets:
  {{- range . }}
  - name: {{ if kindIs "map" . }}{{ quote .name }}{{ else }}{{ quote . }}{{ end }}
  {{- end }}
{{- end }}
{{- range $key, $value := pick (last .) "nodeSelector" "tolerations" "priorityClassName" }}
{{- if $value }}
{{ $key }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- end }}

{{/* Takes the values of a component, and the resources of one of its containers. */}}
{{- define "ottla.containerLimits" -}}
{{- $strict := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) -}}
securityContext: {{ include "ottla.overridden" (list $strict (first .).securityContext) }}
resources: {{ merge (deepCopy (last .)) (dict "requests" (pick (last .).limits "memory")) | toJson }}
{{- end }}

{{/* Takes the root and the values of a component. OpenShift assigns the user and the group, and rejects ids outside the range of the namespace. */}}
{{- define "ottla.podSecurityContext" -}}
{{- $strict := dict "runAsNonRoot" true "runAsUser" 1000 "runAsGroup" 1000 "fsGroup" 1000 "fsGroupChangePolicy" "OnRootMismatch" "seccompProfile" (dict "type" "RuntimeDefault") }}
{{- if (first .).Capabilities.APIVersions.Has "security.openshift.io/v1" }}{{ $strict = omit $strict "runAsUser" "runAsGroup" "fsGroup" }}{{ end }}
{{- include "ottla.overridden" (list $strict (last .).podSecurityContext) }}
{{- end }}

{{/* Takes the chart's fields and the user's. The defaults are not in values.yaml, which `helm upgrade --reuse-values` does not read. */}}
{{- define "ottla.overridden" -}}
{{- $all := first . }}
{{- range $key, $value := last . }}
{{- $_ := set $all $key $value }}
{{- if or (kindIs "invalid" $value) (eq (toString $value) "") }}{{ $_ := unset $all $key }}{{ end }}
{{- end }}
{{- toJson $all }}
{{- end }}

{{/* Takes the root, and then any number of texts with labels. Gives the field `labels` with commonLabels, if there are any. */}}
{{- define "ottla.labelsField" -}}
{{- $all := deepCopy ((first .).Values.commonLabels | default dict) }}
{{- range rest . }}{{ $all = mergeOverwrite $all (fromYaml . | default dict) }}{{ end }}
{{- with $all }}labels: {{ toJson . }}{{ end }}
{{- end }}

{{/* Takes the root and a protocol, for a port of a Service. Istio would take a port named grpc or http for plain text. */}}
{{- define "ottla.appProtocol" -}}
{{ if (first .).Values.security.secret }}, appProtocol: {{ last . }}{{ end }}
{{- end }}

{{/* Takes the values of a Service. Gives the end of its metadata, and the start of its spec. */}}
{{- define "ottla.serviceOptions" -}}
{{- with .annotations }}
  annotations: {{ toJson . }}
{{- end }}
spec:
{{- if ne (.type | default "ClusterIP") "ClusterIP" }}
  type: {{ .type }}
{{- end }}
{{- end }}
