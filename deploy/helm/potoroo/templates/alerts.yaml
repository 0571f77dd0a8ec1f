{{- $monitor := .Values.monitoring.serviceMonitor }}
{{- $alerts := .Values.monitoring.alerts | default dict }}
{{- if and $monitor.enabled (include "potoroo.isEnabled" .Values) (include "potoroo.isEnabled" $alerts) }}
{{- $namespace := printf "namespace=%q" .Release.Namespace }}
{{- $workloads := include "potoroo.workloads" . | fromJson }}

{{- /* A pod without an address is no target, so its `up` ends instead of becoming 0. */}}
{{- $missing := list }}
{{- $common := dict "alert" "PotorooPodMissing" "for" "2m" }}
{{- $page := "docs/operate/troubleshooting.md#a-pod-is-missing" }}
{{- range $role := list "validator" "sentry" "full-node" "servicer" }}
  {{- range $workload := get $workloads $role }}
    {{- range until ((get $.Values (include "potoroo.valuesKey" (dict "role" $role))).replicas | default 1 | int) }}
      {{- $pod := printf "%s-%d" $workload.name . }}
      {{- $rule := dict "expr" (printf "absent(up{%s, job=~\"potoroo(-relays)?\", instance=%q})" $namespace $pod) "labels" (dict "severity" "critical" "instance" $pod) }}
      {{- $missing = append $missing (merge $rule $common (dict "annotations" (dict "summary" (printf "The pod %s is missing or has no address" $pod) "page" $page))) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- range $workloads.gateway }}
  {{- /* Its pods have no stable names. */}}
  {{- $replicas := int $.Values.gateway.replicas }}
  {{- $rule := dict "expr" (printf "(count(up{%s, job=\"potoroo-relays\", instance=~\"%s-[^-]+(-[^-]+)?\"}) or vector(0)) < %d" $namespace .name $replicas) "labels" (dict "severity" "critical" "instance" .name) }}
  {{- $missing = append $missing (merge $rule $common (dict "annotations" (dict "summary" (printf "%s has {{ $value }} of %d pods" .name $replicas) "page" $page))) }}
{{- end }}

{{- $shipped := (.Files.Get "rules/potoroo.json" | replace "RELEASE_NAMESPACE" .Release.Namespace | fromJson).groups }}
{{- $known := list "PotorooPodMissing" }}
{{- $disabled := $alerts.disabled | default list }}
{{- $groups := list }}
{{- range prepend $shipped (dict "name" "potoroo-pods" "rules" $missing) }}
  {{- $rules := list }}
  {{- range .rules }}
    {{- $known = append $known .alert }}
    {{- /* Sums drop the namespace, and pods in two namespaces can have the same name. */}}
    {{- $_ := set .labels "namespace" $.Release.Namespace }}
    {{- if not (has .alert $disabled) }}{{ $rules = append $rules . }}{{ end }}
  {{- end }}
  {{- if $rules }}{{ $groups = append $groups (dict "name" .name "rules" $rules) }}{{ end }}
{{- end }}
{{- range $disabled }}
  {{- if not (has . $known) }}{{ fail (printf "monitoring.alerts.disabled has %q: use a name from docs/reference/alerts.md, such as PotorooNoPeers" .) }}{{ end }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "potoroo.fullname" . }}
  labels: {{- merge (deepCopy ($alerts.labels | default $monitor.labels | default dict)) (include "potoroo.labels" . | fromYaml) | toYaml | nindent 4 }}
spec:
  groups: {{- toYaml $groups | nindent 4 }}
{{- end }}
