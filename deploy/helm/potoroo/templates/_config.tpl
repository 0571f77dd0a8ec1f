{{/* The settings of .role that its probes, Services and peers depend on, as JSON. Values cannot override them. */}}
{{- define "potoroo.managedConfig" -}}
{{- $config := dict "telemetry" (dict "host" "0.0.0.0" "port" 9100) -}}
{{- if has .role (list "servicer" "gateway") -}}
  {{- $_ := set $config .role (dict "host" "0.0.0.0" "port" (include "potoroo.httpPort" . | int) "metrics_port" 9100) -}}
{{- else -}}
  {{- $peers := list -}}
  {{- range (include "potoroo.workloads" .root | fromJson).validator -}}
    {{- if (.sentries).enabled -}}
      {{- $peers = concat $peers (include "potoroo.sentryAddresses" (dict "root" $.root "name" .name) | fromJsonArray) -}}
    {{- else -}}
      {{- $peers = append $peers (printf "/dns/%s.%s.svc/tcp/42069" .name $.root.Release.Namespace) -}}
    {{- end -}}
  {{- end -}}
  {{- range .root.Values.network.peers -}}
    {{- $peers = append $peers (include "potoroo.multiaddr" .) -}}
  {{- end -}}
  {{- $_ := set $config "p2p" (dict "listen" (list "/ip4/0.0.0.0/tcp/42069") "peers" $peers) -}}
  {{- $_ := set $config "rpc" (dict "host" "0.0.0.0" "port" (include "potoroo.httpPort" . | int)) -}}
{{- end -}}
{{- toJson $config -}}
{{- end }}

{{- define "potoroo.httpPort" -}}
{{ get (dict "servicer" 8900 "gateway" 8800) .role | default 50832 }}
{{- end }}

{{/* A quantity, such as 2Gi, 1.5G or 1e9, in MiB. */}}
{{- define "potoroo.mebibytes" -}}
{{- $text := toString . -}}
{{- $unit := regexFind "[A-Za-z]*$" $text -}}
{{- $units := dict "m" 0.001 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "E" 1e18 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 "Pi" 1125899906842624 "Ei" 1152921504606846976 -}}
{{- divf (mulf (trimSuffix $unit $text | float64) (get $units $unit | default 1)) 1048576 | int -}}
{{- end }}

{{/*
The settings of .role that follow from the memory limit of its pods, as JSON. One actor may take three quarters of the pod.
The supervisor then restarts it before the kernel kills the whole process. operator/core/memory.ts has the same rule.
*/}}
{{- define "potoroo.memoryConfig" -}}
{{- $config := dict -}}
{{- $resources := (get .root.Values (include "potoroo.valuesKey" .)).resources -}}
{{- with ($resources.limits).memory -}}
  {{- $limit := include "potoroo.mebibytes" . | int -}}
  {{- $external := div $limit 2 | max 64 | min 1024 -}}
  {{- $_ := set $config "supervision" (dict "max_heap_mb" (div $limit 4 | max 64 | min 1024) "max_external_mb" $external) -}}
  {{- if has $.role (list "servicer" "gateway") -}}
    {{- /* It applies to three kinds of buffer. They must fill up before the supervisor steps in. */ -}}
    {{- $_ := set $config $.role (dict "max_buffered_bytes" (div $external 5 | mul 1048576)) -}}
  {{- end -}}
{{- end -}}
{{- toJson $config -}}
{{- end }}

{{/* The config.json of .role. */}}
{{- define "potoroo.config" -}}
{{- $values := .root.Values -}}
{{- $rpcUrl := printf "http://%s-rpc.%s.svc:50832" (include "potoroo.fullname" .root) .root.Release.Namespace -}}
{{- $defaults := dict -}}
{{- if has .role (list "servicer" "gateway") -}}
  {{- $_ := set $defaults .role (dict "node_url" (include "potoroo.rpcRole" .root | empty | ternary "" $rpcUrl)) -}}
  {{- if and (eq .role "servicer") $values.devnet.enabled -}}
    {{- $_ := set $defaults.servicer "services" (dict "0001" (dict "url" $rpcUrl)) -}}
  {{- end -}}
{{- else -}}
  {{- /* Node.js counts the machine's cores, not the pod's. Any pod can reach the API, so only a DevNet serves diagnostics. */ -}}
  {{- $defaults = dict "utility" (dict "verify_threads" 0) "rpc" (dict "page" $values.devnet.enabled) -}}
{{- end -}}
{{- $own := (get $values (include "potoroo.valuesKey" .)).config -}}
{{- mergeOverwrite $defaults (include "potoroo.memoryConfig" . | fromJson) (deepCopy $values.config) (deepCopy $own) (include "potoroo.managedConfig" . | fromJson) | toPrettyJson -}}
{{- end }}
