{{- $workloads := include "potoroo.workloads" . | fromJson }}
{{- range $role := list "validator" "sentry" "full-node" }}
{{- range get $workloads $role }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ quote .name }}
  labels: {{- include "potoroo.labels" $ | nindent 4 }}
spec:
  clusterIP: None
  # A node needs peers to become ready.
  publishNotReadyAddresses: true
  selector: {{- include "potoroo.selector" (dict "root" $ "role" $role "name" .name) | nindent 4 }}
  ports:
    - { name: p2p, port: 42069, targetPort: p2p }
    - { name: http, port: 50832, targetPort: http }
{{- if and .service (ne $role "validator") }}
{{- $workload := . }}
{{- range until (int (get $.Values (include "potoroo.valuesKey" (dict "role" $role))).replicas) }}
{{- $pod := printf "%s-%d" $workload.name . }}
---
{{ include "potoroo.service" (dict "root" $ "role" $role "name" $workload.name "pod" $pod "index" . "serviceName" (printf "%s-p2p" $pod) "service" $workload.service "isP2p" true) }}
{{- end }}
{{- else if .service }}
---
{{ include "potoroo.service" (dict "root" $ "role" $role "name" .name "serviceName" (printf "%s-p2p" .name) "service" .service "isP2p" true) }}
{{- end }}
{{- end }}
{{- end }}

{{- with include "potoroo.rpcRole" . }}
{{- /* A client that moves between nodes can see the height go back. But AWS creates no load balancer for a Service with affinity. */}}
{{- $service := merge (deepCopy $.Values.rpc.service) (dict "sessionAffinity" (eq $.Values.rpc.service.type "LoadBalancer" | ternary "None" "ClientIP")) }}
---
{{ include "potoroo.service" (dict "root" $ "role" . "serviceName" (printf "%s-rpc" (include "potoroo.fullname" $)) "service" $service) }}
{{- end }}

{{- range $workloads.servicer }}
---
{{ include "potoroo.service" (dict "root" $ "role" "servicer" "name" .name "serviceName" .name "service" .service) }}
{{- end }}

{{- range $workloads.gateway }}
---
{{ include "potoroo.service" (dict "root" $ "role" "gateway" "serviceName" .name "service" $.Values.gateway.service) }}
{{- end }}
