{{- define "potoroo.fullname" -}}
{{- .Values.fullnameOverride | default (contains "potoroo" .Release.Name | ternary .Release.Name (printf "%s-potoroo" .Release.Name)) -}}
{{- end }}

{{- define "potoroo.releaseSelector" -}}
app.kubernetes.io/name: potoroo
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "potoroo.labels" -}}
{{ include "potoroo.releaseSelector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end }}

{{/* Selects the pods of .role, or only those of the workload .name. */}}
{{- define "potoroo.selector" -}}
{{ include "potoroo.releaseSelector" .root }}
app.kubernetes.io/component: {{ .role }}
{{- with .name }}
potoroo-workload: {{ . | quote }}
{{- end }}
{{- end }}

{{/* Not empty unless these values have `enabled: false`. After --reuse-values from an earlier chart, the key is missing. */}}
{{- define "potoroo.isEnabled" -}}
{{- if ne (toString .enabled) "false" }}true{{ end -}}
{{- end }}

{{/* The repository, tag and pullPolicy of .role, as JSON. */}}
{{- define "potoroo.image" -}}
{{- $own := (get .root.Values (include "potoroo.valuesKey" .)).image | default dict -}}
{{- merge (deepCopy $own) .root.Values.image (dict "tag" .root.Chart.AppVersion) | toJson -}}
{{- end }}

{{/* The values of .role. */}}
{{- define "potoroo.valuesKey" -}}
{{ eq .role "full-node" | ternary "fullNode" .role }}
{{- end }}

{{/*
The workloads of the release, as JSON: a list of {name, secret, …} for each role.
A workload with a key has the name of its Secret, so two workloads in a namespace cannot share one.
*/}}
{{- define "potoroo.workloads" -}}
{{- $fullname := include "potoroo.fullname" . -}}
{{- $all := dict -}}
{{- range $role := list "validator" "servicer" -}}
  {{- $members := list -}}
  {{- range (get $.Values $role).keys -}}
    {{- $members = append $members (merge (dict "name" .secret) .) -}}
  {{- end -}}
  {{- if $.Values.devnet.enabled -}}
    {{- range until (get $.Values.devnet (printf "%ss" $role) | int) -}}
      {{- $name := printf "%s-%s-%d" $fullname $role (add1 .) -}}
      {{- $isHidden := and (eq $role "validator") (has (toString (add1 .)) (toStrings $.Values.devnet.hiddenValidators)) -}}
      {{- $members = append $members (dict "name" $name "secret" $name "sentries" (dict "enabled" $isHidden)) -}}
    {{- end -}}
  {{- end -}}
  {{- $_ := set $all $role (include "potoroo.isEnabled" (get $.Values $role) | empty | ternary list $members) -}}
{{- end -}}
{{- $sentries := list -}}
{{- range $all.validator -}}
  {{- if (.sentries).enabled -}}
    {{- if not $.Values.sentry }}{{ fail "sentry has no values: upgrade with --reset-then-reuse-values instead of --reuse-values" }}{{ end -}}
    {{- $own := dict "name" (printf "%s-sentry" .name) "validator" .name "validatorAddress" .address -}}
    {{- $sentries = append $sentries (merge $own (pick .sentries "announce" "service")) -}}
  {{- end -}}
{{- end -}}
{{- $_ := set $all "sentry" $sentries -}}
{{- $fullNode := merge (dict "name" (printf "%s-full-node" $fullname)) (pick .Values.fullNode "announce" "service" "dataSource") -}}
{{- $_ := set $all "full-node" (gt (int .Values.fullNode.replicas) 0 | ternary (list $fullNode) list) -}}
{{- $gateway := merge (dict "name" (printf "%s-gateway" $fullname)) .Values.gateway.key -}}
{{- if .Values.devnet.enabled }}{{ $_ := set $gateway "secret" $gateway.name }}{{ end -}}
{{- $_ := set $all "gateway" (and (gt (int .Values.gateway.replicas) 0) (not (empty $gateway.secret)) | ternary (list $gateway) list) -}}
{{- range $role := keys $all -}}
  {{- $values := get $.Values (include "potoroo.valuesKey" (dict "role" $role)) | default dict -}}
  {{- if not (and (include "potoroo.isEnabled" $.Values) (include "potoroo.isEnabled" $values)) }}{{ $_ := set $all $role list }}{{ end -}}
{{- end -}}
{{- toJson $all -}}
{{- end }}

{{/* The role whose pods serve the HTTP API. Empty if the release has no node. */}}
{{- define "potoroo.rpcRole" -}}
{{- $workloads := include "potoroo.workloads" . | fromJson -}}
{{- if get $workloads "full-node" }}full-node{{ else if $workloads.sentry }}sentry{{ else if $workloads.validator }}validator{{ end -}}
{{- end }}

{{- define "potoroo.genesisConfigMap" -}}
{{- if not .Values.network.genesisFrom -}}
{{ .Values.network.genesisConfigMap | default (printf "%s-genesis" (include "potoroo.fullname" .)) }}
{{- end -}}
{{- end }}

{{/* The multiaddrs of the sentries of the validator .name inside the cluster, as JSON. */}}
{{- define "potoroo.sentryAddresses" -}}
{{- $addresses := list -}}
{{- range until (int .root.Values.sentry.replicas) -}}
  {{- $addresses = append $addresses (printf "/dns/%[1]s-sentry-%[2]d.%[1]s-sentry.%[3]s.svc/tcp/42069" $.name . $.root.Release.Namespace) -}}
{{- end -}}
{{- toJson $addresses -}}
{{- end }}

{{/* Converts host:port to a multiaddr. A multiaddr is returned unchanged. */}}
{{- define "potoroo.multiaddr" -}}
{{- if hasPrefix "/" . -}}
{{ . }}
{{- else -}}
{{- $host := regexReplaceAll ":[0-9]+$" . "" -}}
{{- $kind := hasPrefix "[" $host | ternary "ip6" (regexMatch "^[0-9.]+$" $host | ternary "ip4" "dns") -}}
/{{ $kind }}/{{ trimAll "[]" $host }}/tcp/{{ regexFind "[0-9]+$" . }}
{{- end -}}
{{- end }}
