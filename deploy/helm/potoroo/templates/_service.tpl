{{/* A Service named .serviceName, with the settings in .service, for one port of the pods that potoroo.selector selects, or of .pod, whose .index is added to the node port and replaces {index} in annotations. */}}
{{- define "potoroo.service" -}}
{{- $settings := .service | default dict -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ quote .serviceName }}
  labels: {{- include "potoroo.labels" .root | nindent 4 }}
  {{- with $settings.annotations }}
  annotations: {{ toJson . | replace "{index}" ($.index | default 0 | toString) }}
  {{- end }}
spec:
  type: {{ $settings.type | default "ClusterIP" }}
  {{- range $key := list "externalTrafficPolicy" "sessionAffinity" "loadBalancerClass" "loadBalancerSourceRanges" }}
  {{- with get $settings $key }}
  {{- dict $key . | toYaml | nindent 2 }}
  {{- end }}
  {{- end }}
  selector: {{- include "potoroo.selector" . | nindent 4 }}
    {{- with .pod }}
    statefulset.kubernetes.io/pod-name: {{ . }}
    {{- end }}
  {{- /* A node needs peers to become ready. */}}
  {{- if or .isP2p $settings.publishNotReadyAddresses }}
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
