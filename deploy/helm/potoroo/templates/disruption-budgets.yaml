{{- range $role, $members := include "potoroo.workloads" . | fromJson }}
{{- if and $members $.Values.podDisruptionBudget.enabled }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "potoroo.fullname" $ }}-{{ $role }}
  labels: {{- include "potoroo.labels" $ | nindent 4 }}
spec:
  maxUnavailable: 1
  # Otherwise pods that are not ready would block every drain, for example while the chain is halted.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "potoroo.selector" (dict "root" $ "role" $role) | nindent 6 }}
{{- end }}
{{- end }}
