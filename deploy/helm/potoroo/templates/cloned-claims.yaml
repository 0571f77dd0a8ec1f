{{- /* A claim template cannot change in an upgrade. A StatefulSet uses a claim that already has the right name. */}}
{{- range get (include "potoroo.workloads" . | fromJson) "full-node" }}
{{- $workload := set (set . "role" "full-node") "root" $ }}
{{- if .dataSource }}
{{- range untilStep (int $.Values.fullNode.dataSourceStartIndex) (int $.Values.fullNode.replicas) 1 }}
{{- $name := printf "home-%s-%d" $workload.name . }}
{{- if and (eq $workload.dataSource.kind "PersistentVolumeClaim") (eq $workload.dataSource.name $name) }}
  {{- fail (printf "%s would be a clone of itself: set fullNode.dataSourceStartIndex to the number of full nodes that already have a volume" $name) }}
{{- end }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}
  labels: {{- include "potoroo.selector" $workload | nindent 4 }}
  # It outlives the release, as the claims of a StatefulSet do.
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec:
  {{- include "potoroo.claimSpec" $workload | nindent 2 }}
  dataSource: {{ toJson $workload.dataSource }}
{{- end }}
{{- end }}
{{- end }}
