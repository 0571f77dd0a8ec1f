{{- range $role, $members := include "potoroo.workloads" . | fromJson }}
{{- if $members }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "potoroo.fullname" $ }}-{{ $role }}-config
  labels: {{- include "potoroo.labels" $ | nindent 4 }}
data:
  config.json: | {{- include "potoroo.config" (dict "root" $ "role" $role) | nindent 4 }}
{{- end }}
{{- end }}

{{- with and (include "potoroo.isEnabled" .Values) .Values.network.genesis }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "potoroo.genesisConfigMap" $ }}
  labels: {{- include "potoroo.labels" $ | nindent 4 }}
# Binary, so that the file keeps its encoding, line endings and hash.
binaryData:
  genesis.json: {{ b64enc . }}
{{- end }}
