{{- range (include "potoroo.workloads" . | fromJson).gateway }}
{{- $workload := set (set . "role" "gateway") "root" $ }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .name }}
  labels:
    {{- include "potoroo.labels" $ | nindent 4 }}
    app.kubernetes.io/component: gateway
spec:
  replicas: {{ $.Values.gateway.replicas }}
  selector:
    matchLabels: {{- include "potoroo.selector" $workload | nindent 6 }}
  template: {{- include "potoroo.pod" $workload | nindent 4 }}
{{- end }}
