{{/* A Service named .serviceName, with the settings in .service, for one port of the pods that potoroo.selector selects, or of .pod, whose .index is added to the node port. */}}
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
  {{- with $settings.externalTrafficPolicy }}
  externalTrafficPolicy: {{ . }}
  {{- end }}
  selector: {{- include "potoroo.selector" . | nindent 4 }}
    {{- with .pod }}
    statefulset.kubernetes.io/pod-name: {{ . }}
    {{- end }}
  {{- if .isP2p }}
  # A node needs peers to become ready.
  publishNotReadyAddresses: true
  {{- end }}
  ports:
    - name: {{ .isP2p | empty | ternary "http" "p2p" }}
      port: {{ .isP2p | empty | ternary (include "potoroo.httpPort" .) "42069" }}
      targetPort: {{ .isP2p | empty | ternary "http" "p2p" }}
      {{- with $settings.nodePort }}
      nodePort: {{ add . ($.index | default 0) }}
      {{- end }}
{{- end }}
