{{/* A Service named .serviceName, with the settings in .service, for one port of the pods that potoroo.selector selects, or of .pod. */}}
{{- define "potoroo.service" -}}
{{- $settings := .service | default dict -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ quote .serviceName }}
  labels: {{- include "potoroo.labels" .root | nindent 4 }}
  {{- with $settings.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $settings.type | default "ClusterIP" }}
  selector: {{- include "potoroo.selector" . | nindent 4 }}
    {{- with .pod }}
    statefulset.kubernetes.io/pod-name: {{ . }}
    {{- end }}
  {{- if .isP2p }}
  # A node needs peers to become ready.
  publishNotReadyAddresses: true
  {{- end }}
  ports:
    {{- if .isP2p }}
    - { name: p2p, port: 42069, targetPort: p2p }
    {{- else }}
    - { name: http, port: {{ include "potoroo.httpPort" . }}, targetPort: http }
    {{- end }}
{{- end }}
