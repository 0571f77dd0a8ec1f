{{- range (include "potoroo.workloads" . | fromJson).sentry }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ quote .validator }}
  labels: {{- include "potoroo.labels" $ | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "potoroo.selector" (dict "root" $ "role" "validator" "name" .validator) | nindent 6 }}
  policyTypes: [Ingress]
  # The API is closed too, because it lists the validator's peer id and addresses. Probes are always allowed.
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "potoroo.selector" (dict "root" $ "role" "sentry" "name" .name) | nindent 14 }}
      ports:
        - { port: p2p }
    - ports:
        - { port: metrics }
{{- end }}
