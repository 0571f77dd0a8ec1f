{{- define "potoroo.devnetMetadata" -}}
name: {{ include "potoroo.fullname" .root }}-create-devnet
labels: {{- include "potoroo.labels" .root | nindent 2 }}
annotations:
  helm.sh/hook: pre-install,pre-upgrade
  {{- if .isJob }}
  helm.sh/hook-delete-policy: before-hook-creation
  {{- else }}
  # The account and its rights exist only while the Job runs.
  helm.sh/hook-weight: "-1"
  helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
  {{- end }}
{{- end }}

{{- if and .Values.devnet.enabled (include "potoroo.isEnabled" .Values) }}
{{- $devnet := .Values.devnet }}
{{- $fullname := include "potoroo.fullname" . }}
{{- $workloads := include "potoroo.workloads" . | fromJson }}
---
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "potoroo.devnetMetadata" (dict "root" .) | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- include "potoroo.devnetMetadata" (dict "root" .) | nindent 2 }}
rules:
  # Kubernetes cannot restrict `create` by name. The Job cannot delete or list anything.
  - apiGroups: [""]
    resources: [secrets, configmaps]
    verbs: [create]
  - apiGroups: [""]
    resources: [secrets]
    # It annotates the objects of release 0.5.0. They are immutable, so no patch can change a key.
    verbs: [get, patch]
    resourceNames:
      - {{ $fullname }}-owner
      - {{ $fullname }}-gateway
      {{- range $workloads.validator }}
      - {{ .secret }}
      {{- end }}
      {{- /* Also while servicers are disabled, so that the genesis stakes them. */}}
      {{- range until (int $devnet.servicers) }}
      - {{ $fullname }}-servicer-{{ add1 . }}
      {{- end }}
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get, patch]
    resourceNames: [{{ $fullname }}-genesis{{ range $workloads.sentry }}, {{ .validator }}-address{{ end }}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- include "potoroo.devnetMetadata" (dict "root" .) | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $fullname }}-create-devnet }
subjects:
  - { kind: ServiceAccount, name: {{ $fullname }}-create-devnet, namespace: {{ quote .Release.Namespace }} }
---
apiVersion: batch/v1
kind: Job
metadata: {{- include "potoroo.devnetMetadata" (dict "root" . "isJob" true) | nindent 2 }}
spec:
  backoffLimit: 2
  # Its log lists the addresses of the keys.
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels: {{- include "potoroo.selector" (dict "root" . "role" "create-devnet") | nindent 8 }}
    spec:
      {{- include "potoroo.podSettings" . | nindent 6 }}
      serviceAccountName: {{ $fullname }}-create-devnet
      restartPolicy: Never
      {{- with pick .Values.validator "nodeSelector" "tolerations" }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
      containers:
        - name: create-devnet
          {{- include "potoroo.containerSettings" (dict "root" . "role" "validator") | nindent 10 }}
          args:
            - kubernetes
            - create-devnet
            - --service-account=/var/run/secrets/kubernetes.io/serviceaccount
            - --name={{ $fullname }}
            - --validators={{ $devnet.validators }}
            - --servicers={{ $devnet.servicers }}
            {{- range $devnet.hiddenValidators }}
            - --hidden={{ . }}
            {{- end }}
            - --label=app.kubernetes.io/name=potoroo
            # Not app.kubernetes.io/instance, by which Argo CD finds what to prune.
            - --label=potoroo-release={{ .Release.Name }}
            {{- range $id, $_ := (include "potoroo.config" (dict "root" . "role" "servicer") | fromJson).servicer.services }}
            - --service={{ $id }}
            {{- end }}
            {{- range $devnet.accounts }}
            - --account={{ . }}
            {{- end }}
            {{- with $devnet.chainId }}
            - {{ printf "--chain-id=%s" . | quote }}
            {{- end }}
            {{- with $devnet.genesis }}
            - {{ printf "--entries=%s" (toJson .) | quote }}
            {{- end }}
          resources:
            requests: { cpu: 100m, memory: 128Mi }
            limits: { memory: 512Mi }
{{- end }}
