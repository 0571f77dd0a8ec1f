{{- $fullname := include "potoroo.fullname" . }}
{{- $isEnabled := include "potoroo.isEnabled" .Values }}
{{- with .Values.monitoring.serviceMonitor }}
{{- if and .enabled $isEnabled }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $fullname }}-metrics
  labels:
    {{- include "potoroo.labels" $ | nindent 4 }}
    app.kubernetes.io/component: metrics
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "potoroo.releaseSelector" $ | nindent 4 }}
  ports:
    - { name: metrics, port: 9100, targetPort: metrics }
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $fullname }}
  labels: {{- merge (deepCopy .labels) (include "potoroo.labels" $ | fromYaml) | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "potoroo.selector" (dict "root" $ "role" "metrics") | nindent 6 }}
  endpoints:
    - port: metrics
      interval: {{ .interval }}
      honorLabels: true
      # The job names are those of deploy/prometheus/potoroo.rules.yml. A pod's name is stable, and its address is not.
      relabelings:
        - { action: replace, targetLabel: job, replacement: potoroo }
        - action: replace
          sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_component]
          regex: servicer|gateway
          targetLabel: job
          replacement: potoroo-relays
        - { action: replace, sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance }
        # In our metrics, `service` is a relay service. A Prometheus may be set to ignore honorLabels.
        - { action: labeldrop, regex: service }
{{- end }}
{{- end }}

{{- with .Values.monitoring.dashboards }}
{{- if and .enabled $isEnabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $fullname }}-dashboards
  labels: {{- merge (deepCopy .labels) (include "potoroo.labels" $ | fromYaml) | toYaml | nindent 4 }}
data: {{- ($.Files.Glob "dashboards/*.json").AsConfig | nindent 2 }}
{{- end }}
{{- end }}
