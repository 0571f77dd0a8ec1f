{{/* What all pods share, including that of the Job. */}}
{{- define "potoroo.podSettings" -}}
# A Service named potoroo-… would add POTOROO_… variables.
enableServiceLinks: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- with .Values.imagePullSecrets }}
imagePullSecrets: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "potoroo.containerSettings" -}}
{{- $image := include "potoroo.image" . | fromJson -}}
image: {{ printf "%s:%s" $image.repository $image.tag | quote }}
imagePullPolicy: {{ $image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}

{{/* The schema of the workload .name in an external database. It has at most 40 characters, with a pod's index. */}}
{{- define "potoroo.databaseSchema" -}}
{{- gt (len .name) 36 | ternary (printf "%s-%s" (trunc 27 .name) (sha256sum .name | trunc 8)) .name | replace "-" "_" -}}
{{- end }}

{{/* The pod template of a workload: .root, .role, and an entry of potoroo.workloads. A test keeps a validator's equal to the operator's. */}}
{{- define "potoroo.pod" -}}
{{- $root := .root -}}
{{- $values := get $root.Values (include "potoroo.valuesKey" .) -}}
{{- $network := $root.Values.network -}}
{{- $isNode := has .role (list "validator" "sentry" "full-node") -}}
{{- $genesis := $isNode | ternary (include "potoroo.genesisConfigMap" $root) "" -}}
{{- $config := include "potoroo.config" . -}}
{{- $annotations := dict "checksum/config" (sha256sum $config) -}}
{{- if has .name ($root.Values.maintenance | default list) }}{{ $_ := set $annotations "potoroo.dev/maintenance" "true" }}{{ end -}}
metadata:
  labels: {{- merge (include "potoroo.selector" . | fromYaml) ($values.podLabels | default dict) | toYaml | nindent 4 }}
  annotations: {{- merge $annotations $values.podAnnotations | toYaml | nindent 4 }}
spec:
  {{- include "potoroo.podSettings" $root | nindent 2 }}
  automountServiceAccountToken: false
  # The pause container becomes the init process, which reaps the database's processes.
  shareProcessNamespace: true
  terminationGracePeriodSeconds: {{ $isNode | ternary 60 (div (dig .role "drain_timeout_ms" 30000 (fromJson $config) | int) 1000 | add 35) }}
  {{- with $values.priorityClassName }}
  priorityClassName: {{ quote . }}
  {{- end }}
  {{- with $values.nodeSelector }}
  nodeSelector: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with $values.tolerations }}
  tolerations: {{- toYaml . | nindent 4 }}
  {{- end }}
  affinity:
    {{- if $values.affinity }}
    {{- toYaml $values.affinity | nindent 4 }}
    {{- else }}
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm:
            topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels: {{- include "potoroo.selector" (omit . "name") | nindent 16 }}
    {{- end }}
  {{- with $values.topologySpreadConstraints }}
  topologySpreadConstraints:
    {{- $ofRole := dict "matchLabels" (include "potoroo.selector" (omit $ "name") | fromYaml) }}
    {{- range . }}
    - {{ set (deepCopy .) "labelSelector" (.labelSelector | default $ofRole) | toJson }}
    {{- end }}
  {{- end }}
  initContainers:
    {{- with $values.extraInitContainers }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    - name: prepare-home
      {{- include "potoroo.containerSettings" . | nindent 6 }}
      args:
        - kubernetes
        - prepare-home
        - --config=/etc/potoroo/config/config.json
        {{- if $genesis }}
        - --genesis=/etc/potoroo/genesis/genesis.json
        {{- else if $isNode }}
        - {{ printf "--genesis-from=%s" $network.genesisFrom | quote }}
        {{- end }}
        {{- if and $isNode $network.genesisHash }}
        - --genesis-hash={{ $network.genesisHash }}
        {{- end }}
        {{- if .secret }}
        - --{{ .role }}-key=/etc/potoroo/key/key.json
        {{- end }}
        {{- with .address }}
        - --validator-address={{ . }}
        {{- end }}
        {{- if and .secret (ne .role "gateway") }}
        - --pod=$(POD_NAME)
        {{- end }}
        {{- if .dataSource }}
        - --cloned
        {{- end }}
      env:
        - name: POD_NAME
          valueFrom:
            fieldRef: { fieldPath: metadata.name }
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef: { fieldPath: metadata.namespace }
        {{- include "potoroo.env" . | trim | nindent 8 }}
      resources: {{- toYaml $values.resources | nindent 8 }}
      volumeMounts:
        {{- include "potoroo.volumeMounts" . | trim | nindent 8 }}
        - { name: config, mountPath: /etc/potoroo/config, readOnly: true }
        {{- if $genesis }}
        - { name: genesis, mountPath: /etc/potoroo/genesis, readOnly: true }
        {{- end }}
        {{- if .secret }}
        - { name: key, mountPath: /etc/potoroo/key, readOnly: true }
        {{- end }}
  containers:
    - name: potoroo
      {{- include "potoroo.containerSettings" . | nindent 6 }}
      args: {{ $isNode | ternary (list "start") (list .role "start") | toJson }}
      env:
        {{- if $isNode }}
        - { name: POTOROO_MAINTENANCE_FILE, value: /etc/potoroo/maintenance/requested }
        {{- end }}
        {{- include "potoroo.env" . | trim | nindent 8 }}
      ports:
        - { name: http, containerPort: {{ include "potoroo.httpPort" . }} }
        - { name: metrics, containerPort: 9100 }
        {{- if $isNode }}
        - { name: p2p, containerPort: 42069 }
        {{- end }}
      {{- if and (has .role (list "sentry" "full-node" "gateway")) (semverCompare ">=1.30.0-0" $root.Capabilities.KubeVersion.Version) }}
      # A Service sends new connections to a terminating pod until every machine has updated its rules.
      lifecycle:
        preStop:
          sleep: { seconds: 5 }
      {{- end }}
      # Clients do not share the metrics port, so they cannot make a probe fail.
      # Six hours, because a new version may have to convert a large database.
      startupProbe:
        httpGet: { path: /health, port: metrics }
        periodSeconds: 2
        timeoutSeconds: 5
        failureThreshold: 10800
      # The process restarts its own actors. Kubernetes steps in only after a minute without a response.
      livenessProbe:
        httpGet: { path: /health, port: metrics }
        periodSeconds: 10
        timeoutSeconds: 5
        failureThreshold: 6
      readinessProbe:
        httpGet: {{ include "potoroo.readiness" . }}
        periodSeconds: 2
        timeoutSeconds: 5
        failureThreshold: 5
      resources: {{- toYaml $values.resources | nindent 8 }}
      volumeMounts:
        {{- include "potoroo.volumeMounts" . | trim | nindent 8 }}
        {{- if $isNode }}
        - { name: maintenance, mountPath: /etc/potoroo/maintenance, readOnly: true }
        {{- end }}
    {{- with $values.extraContainers }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  volumes:
    {{- if eq .role "gateway" }}
    - { name: home, emptyDir: {} }
    {{- end }}
    - { name: tmp, emptyDir: {} }
    {{- if $isNode }}
    - name: maintenance
      downwardAPI:
        items:
          - path: requested
            fieldRef:
              fieldPath: metadata.annotations['potoroo.dev/maintenance']
    {{- end }}
    - name: config
      configMap: { name: {{ include "potoroo.fullname" $root }}-{{ .role }}-config }
    {{- with $genesis }}
    - name: genesis
      configMap: { name: {{ quote . }} }
    {{- end }}
    {{- with .secret }}
    {{- include "potoroo.secretVolume" (dict "name" "key" "secret" . "entry" "key.json") | nindent 4 }}
    {{- end }}
    {{- if .encrypted }}
    {{- include "potoroo.secretVolume" (dict "name" "password" "secret" .secret "entry" "password") | nindent 4 }}
    {{- end }}
    {{- with $values.databaseSecret }}
    # All entries, so that the URL can name certificates.
    - name: database
      secret: { secretName: {{ quote . }}, defaultMode: 288 }
    {{- end }}
    {{- with $values.extraVolumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}

{{/* The init container checks the configuration, so it has the same variables and files as the main one. */}}
{{- define "potoroo.env" -}}
{{- $values := get .root.Values (include "potoroo.valuesKey" .) }}
- { name: POTOROO_HOME, value: /var/lib/potoroo }
{{- if or (eq .role "sentry") $values.announce $values.databaseSecret }}
- name: POD_INDEX
  valueFrom:
    fieldRef:
      fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
{{- end }}
{{- if eq .role "sentry" }}
- name: POTOROO_P2P__PRIVATE_PEERS__0
  {{- if .validatorAddress }}
  value: {{ lower .validatorAddress | quote }}
  {{- else }}
  valueFrom:
    configMapKeyRef: { name: {{ .validator }}-address, key: address }
  {{- end }}
{{- else if (.sentries).enabled }}
- { name: POTOROO_P2P__SENTRIES, value: {{ include "potoroo.sentryAddresses" . | quote }} }
- { name: POTOROO_P2P__PEERS, value: "[]" }
{{- end }}
{{- with .announce }}
- { name: POTOROO_P2P__ANNOUNCE, value: {{ list (include "potoroo.multiaddr" . | replace "{index}" "$(POD_INDEX)") | toJson | quote }} }
{{- end }}
{{- if .encrypted }}
- { name: POTOROO_{{ eq .role "validator" | ternary "SIGNER" (upper .role) }}__PASSWORD_FILE, value: /etc/potoroo/password/password }
{{- end }}
{{- if $values.databaseSecret }}
- { name: POTOROO_DATABASE__SCHEMA, value: "{{ include "potoroo.databaseSchema" . }}_$(POD_INDEX)" }
- { name: POTOROO_DATABASE__URL__FILE, value: /etc/potoroo/database/url }
{{- end }}
{{- with $values.env }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "potoroo.volumeMounts" -}}
{{- $values := get .root.Values (include "potoroo.valuesKey" .) }}
- { name: home, mountPath: /var/lib/potoroo }
- { name: tmp, mountPath: /tmp }
{{- if .encrypted }}
- { name: password, mountPath: /etc/potoroo/password, readOnly: true }
{{- end }}
{{- if $values.databaseSecret }}
- { name: database, mountPath: /etc/potoroo/database, readOnly: true }
{{- end }}
{{- with $values.extraVolumeMounts }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* The readiness request of .role. Without a service ID it needs every service, so one dead backend would stop the others. */}}
{{- define "potoroo.readiness" -}}
{{- $service := (get .root.Values (include "potoroo.valuesKey" .)).readinessService -}}
{{- if and .root.Values.rpc.readyWhileHalted (eq .role (include "potoroo.rpcRole" .root)) }}{{ $service = "queries" }}{{ end -}}
{ path: "/health?ready{{ with $service }}={{ . }}{{ end }}", port: metrics }
{{- end }}

{{/* The spec of a volume claim of .role. */}}
{{- define "potoroo.claimSpec" -}}
{{- $values := get .root.Values (include "potoroo.valuesKey" .) -}}
accessModes: [{{ .root.Values.persistence.accessMode }}]
{{- with $values.storageClass | default .root.Values.persistence.storageClass }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests:
    storage: {{ $values.storage }}
{{- end }}

{{/* One entry of a Secret, with mode 0440. */}}
{{- define "potoroo.secretVolume" -}}
- name: {{ .name }}
  secret:
    secretName: {{ quote .secret }}
    defaultMode: 288
    items:
      - { key: {{ .entry }}, path: {{ .entry }} }
{{- end }}
