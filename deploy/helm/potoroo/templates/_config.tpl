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
{{- mergeOverwrite $defaults (deepCopy $values.config) (deepCopy $own) (include "potoroo.managedConfig" . | fromJson) | toPrettyJson -}}
{{- end }}
