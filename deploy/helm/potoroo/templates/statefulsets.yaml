{{- $workloads := include "potoroo.workloads" . | fromJson }}
{{- range $role := list "validator" "sentry" "full-node" "servicer" }}
{{- range get $workloads $role }}
{{- $workload := set (set . "role" $role) "root" $ }}
{{- $values := get $.Values (include "potoroo.valuesKey" $workload) }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ quote .name }}
  labels:
    {{- include "potoroo.labels" $ | nindent 4 }}
    app.kubernetes.io/component: {{ $role }}
spec:
  {{- if .secret }}
  # The init container of a second pod would fail, because it has the same key.
  replicas: 1
  {{- else }}
  replicas: {{ $values.replicas }}
  {{- end }}
  serviceName: {{ quote .name }}
  # With OrderedReady, a pod that never becomes ready would block the update that repairs it.
  podManagementPolicy: Parallel
  {{- if eq $role "validator" }}
  updateStrategy:
    type: {{ $values.updateStrategy | default ($.Values.devnet.enabled | ternary "RollingUpdate" "OnDelete") }}
  {{- end }}
  selector:
    matchLabels: {{- include "potoroo.selector" $workload | nindent 6 }}
  template: {{- include "potoroo.pod" $workload | nindent 4 }}
  volumeClaimTemplates:
    - metadata:
        name: home
      spec: {{- include "potoroo.claimSpec" $workload | nindent 8 }}
{{- end }}
{{- end }}
