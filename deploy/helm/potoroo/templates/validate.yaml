{{/*
Renders nothing. values.schema.json checks names, types and ranges. This file checks formats and combinations, for which
a schema error could not say what to do.
*/}}

{{- define "potoroo.requireFormat" -}}
{{- if and .value (not (regexMatch .pattern .value)) }}{{ fail (printf "%s is %q: use %s" .field .value .fix) }}{{ end -}}
{{- end }}

{{/* YAML reads an unquoted 0021 as the octal number 17. */}}
{{- define "potoroo.requireServiceId" -}}
{{- if not (and (kindIs "string" .value) (regexMatch "^[0-9A-Za-z]{4}$" .value)) -}}
  {{- fail (printf "%s has the service ID %v: use four letters or digits and quote them, as in \"0021\" or with --set-string. Without quotes, YAML reads 0021 as the number 17" .field .value) -}}
{{- end -}}
{{- end }}

{{- if include "potoroo.isEnabled" .Values }}
{{- $v := .Values }}
{{- $network := $v.network }}
{{- $workloads := include "potoroo.workloads" . | fromJson }}
{{- /* --reuse-values from an earlier chart has no such section. */}}
{{- $sentry := $v.sentry | default dict }}
{{- $hasNode := include "potoroo.rpcRole" . }}

{{- /* Formats */}}
{{- $name := dict "pattern" "^[a-z]([a-z0-9-]{0,50}[a-z0-9])?$" "fix" "at most 52 lowercase letters, digits and dashes, beginning with a letter" }}
{{- $address := dict "pattern" "^(/.+|([A-Za-z0-9._-]+|\\[[0-9A-Fa-f:]+\\]):[1-9][0-9]{0,4})$" "fix" "host:port or a multiaddr, such as node.example.org:42069" }}
{{- $repository := dict "pattern" "^(.+/)?[^/:]+(@sha256)?$" "fix" "a repository without a tag, and put the tag in image.tag" }}
{{- $checks := list
  (dict "field" "the name of the release" "value" (include "potoroo.fullname" .) "pattern" "^[a-z]([a-z0-9-]{0,36}[a-z0-9])?$" "fix" "fullnameOverride to set at most 38 lowercase letters, digits and dashes, beginning with a letter")
  (merge (dict "field" "image.repository" "value" $v.image.repository) $repository)
  (merge (dict "field" "fullNode.announce" "value" ($v.fullNode.announce | default "" | replace "{index}" "0")) $address)
  (dict "field" "network.genesisHash" "value" $network.genesisHash "pattern" "^[0-9A-Fa-f]{64}$" "fix" "the 64 hex digits that sha256sum prints")
  (dict "field" "network.genesisFrom" "value" $network.genesisFrom "pattern" "^https?://.+" "fix" "the URL of a node's API, such as https://rpc.example.org")
  (dict "field" "monitoring.serviceMonitor.interval" "value" $v.monitoring.serviceMonitor.interval "pattern" "^[0-9]+[smh]$" "fix" "a duration such as 15s")
}}
{{- range $role := list "validator" "sentry" "fullNode" "servicer" "gateway" }}
  {{- $checks = append $checks (merge (dict "field" (printf "%s.image.repository" $role) "value" ((get $v $role | default dict).image).repository) $repository) }}
  {{- $checks = append $checks (dict "field" (printf "%s.storage" $role) "value" (get $v $role | default dict).storage "pattern" "^[0-9]+(\\.[0-9]+)?[MGT]i?$" "fix" "a size such as 10Gi") }}
{{- end }}
{{- range $role := list "servicer" "gateway" }}
  {{- $id := (get $v $role).readinessService }}
  {{- if ne (toString $id) "" }}{{ include "potoroo.requireServiceId" (dict "field" (printf "%s.readinessService" $role) "value" $id) }}{{ end }}
{{- end }}
{{- range $i, $account := $v.devnet.accounts }}
  {{- $checks = append $checks (dict "field" (printf "devnet.accounts[%d]" $i) "value" $account "pattern" "^[0-9A-Fa-f]{40}$" "fix" "an address of 40 hex digits") }}
{{- end }}
{{- range $i, $peer := $network.peers }}
  {{- $checks = append $checks (merge (dict "field" (printf "network.peers[%d]" $i) "value" $peer) $address) }}
{{- end }}
{{- $secrets := list }}
{{- range $role := list "validator" "servicer" }}
  {{- range $i, $key := (get $v $role).keys }}
    {{- $field := printf "%s.keys[%d]" $role $i }}
    {{- $checks = append $checks (merge (dict "field" (printf "%s.secret" $field) "value" .secret) $name) }}
    {{- $checks = append $checks (merge (dict "field" (printf "%s.announce" $field) "value" .announce) $address) }}
    {{- $checks = append $checks (dict "field" (printf "%s.address" $field) "value" .address "pattern" "^[0-9A-Fa-f]{40}$" "fix" "an address of 40 hex digits") }}
    {{- $checks = append $checks (merge (dict "field" (printf "%s.sentries.announce" $field) "value" ((.sentries).announce | default "" | replace "{index}" "0")) $address) }}
    {{- if has .secret $secrets }}
      {{- fail (printf "%s.secret is %q, which is listed twice: give each pod a key of its own, or both would sign with it" $field .secret) }}
    {{- end }}
    {{- $secrets = append $secrets .secret }}
  {{- end }}
{{- end }}
{{- range $checks }}{{ include "potoroo.requireFormat" . }}{{ end }}

{{- /* Sentries */}}
{{- range $i, $key := $v.validator.keys }}
  {{- if (.sentries).enabled }}
    {{- $field := printf "validator.keys[%d]" $i }}
    {{- if not .address }}
      {{- fail (printf "%s.address is empty, but its sentries need it: set what `potoroo keys show NAME --field address` prints" $field) }}
    {{- end }}
    {{- range $public := list "announce" "service" }}
      {{- if get $key $public }}{{ fail (printf "%[1]s.%[2]s would expose a hidden validator: use %[1]s.sentries.%[2]s" $field $public) }}{{ end }}
    {{- end }}
    {{- if and .sentries.announce (gt (int $sentry.replicas) 1) (not (contains "{index}" .sentries.announce)) }}
      {{- fail (printf "%s.sentries.announce is the same for every sentry: put {index} in it, as in sentry-{index}.example.org:42069" $field) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- range $v.devnet.hiddenValidators }}
  {{- if not $v.devnet.enabled }}{{ fail "devnet.hiddenValidators is set, but devnet.enabled is false: use validator.keys[].sentries" }}{{ end }}
  {{- if gt (int .) (int $v.devnet.validators) }}
    {{- fail (printf "devnet.hiddenValidators has %d: use numbers from 1 to devnet.validators" (int .)) }}
  {{- end }}
{{- end }}
{{- range $workloads.sentry }}
  {{- if gt (len .name) 52 }}{{ fail (printf "the name %s is too long: give a hidden validator a name of at most 45 characters" .name) }}{{ end }}
  {{- if has .name $secrets }}{{ fail (printf "%s is the name of the sentries of %s: rename that Secret" .name .validator) }}{{ end }}
{{- end }}

{{- /* Full nodes */}}
{{- if and $v.fullNode.announce (gt (int $v.fullNode.replicas) 1) (not (contains "{index}" $v.fullNode.announce)) }}
  {{- fail "fullNode.announce is the same for every pod: put {index} in it, as in node-{index}.example.org:42069" }}
{{- end }}
{{- with $source := $v.fullNode.dataSource }}
  {{- /* The API server drops a source that it does not understand, and the volume starts empty. */}}
  {{- if not (and .kind .name (eq (empty .apiGroup) (eq .kind "PersistentVolumeClaim"))) }}
    {{- fail "fullNode.dataSource is not valid: use {kind: PersistentVolumeClaim, name: NAME} or {kind: VolumeSnapshot, apiGroup: snapshot.storage.k8s.io, name: NAME}" }}
  {{- end }}
  {{- if $v.fullNode.databaseSecret }}{{ fail "fullNode.dataSource is set, but with fullNode.databaseSecret the chain is not on the volume: remove one of them" }}{{ end }}
  {{- range $workloads.validator }}
    {{- if eq $source.name (printf "home-%s-0" .name) }}
      {{- fail (printf "fullNode.dataSource is the volume of the validator %s, whose key could then sign twice: use that of a full node" .name) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- /* Such an image would silently ignore maintenance, or report readiness too early. */}}
{{- range $role, $members := $workloads }}
  {{- if and $members (regexMatch "^v?0\\.[0-6]\\.[0-9]+" (include "potoroo.image" (dict "root" $ "role" $role) | fromJson).tag) }}
    {{- fail (printf "the image of %s is too old for this chart: set image.tag to 1.0.0 or later" $role) }}
  {{- end }}
{{- end }}

{{- /* Services and pods */}}
{{- $services := dict "rpc.service" $v.rpc.service "gateway.service" $v.gateway.service "fullNode.service" ($v.fullNode.service | default dict) }}
{{- range $role := list "validator" "servicer" }}
  {{- range $i, $key := (get $v $role).keys }}
    {{- $_ := set $services (printf "%s.keys[%d].service" $role $i) (.service | default dict) }}
    {{- $_ := set $services (printf "%s.keys[%d].sentries.service" $role $i) ((.sentries).service | default dict) }}
  {{- end }}
{{- end }}
{{- range $field, $service := $services }}
  {{- range $key := list "nodePort" "externalTrafficPolicy" }}
    {{- if and (get $service $key) (eq ($service.type | default "ClusterIP") "ClusterIP") }}
      {{- fail (printf "%[1]s.%[2]s is set, but the Service is not exposed: set %[1]s.type to NodePort or LoadBalancer" $field $key) }}
    {{- end }}
  {{- end }}
  {{- range $key := list "loadBalancerClass" "loadBalancerSourceRanges" }}
    {{- if and (get $service $key) (ne (toString $service.type) "LoadBalancer") }}
      {{- fail (printf "%[1]s.%[2]s is set, but the Service has no load balancer: set %[1]s.type to LoadBalancer" $field $key) }}
    {{- end }}
  {{- end }}
  {{- range $i, $range := $service.loadBalancerSourceRanges }}
    {{- include "potoroo.requireFormat" (dict "field" (printf "%s.loadBalancerSourceRanges[%d]" $field $i) "value" $range "pattern" "^[0-9A-Fa-f.:]+/[0-9]{1,3}$" "fix" "a network such as 203.0.113.0/24, or /32 for one address") }}
  {{- end }}
  {{- if and $service.loadBalancerSourceRanges (hasKey ($service.annotations | default dict) "service.beta.kubernetes.io/azure-allowed-ip-ranges") }}
    {{- fail (printf "%s has both loadBalancerSourceRanges and the annotation azure-allowed-ip-ranges, which Azure refuses: remove one of them" $field) }}
  {{- end }}
{{- end }}
{{- range $role := list "validator" "sentry" "fullNode" "servicer" "gateway" }}
  {{- range $label := list "app.kubernetes.io/name" "app.kubernetes.io/instance" "app.kubernetes.io/component" "potoroo-workload" }}
    {{- if hasKey ((get $v $role | default dict).podLabels | default dict) $label }}
      {{- fail (printf "%s.podLabels has %s: remove it, because Services select pods by it" $role $label) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- $nodes := list }}
{{- range concat $workloads.validator $workloads.sentry (get $workloads "full-node") }}{{ $nodes = append $nodes .name }}{{ end }}
{{- range $v.maintenance }}
  {{- if not (has . $nodes) }}{{ fail (printf "maintenance has %q: use the name of a node's StatefulSet: %s" . (sortAlpha $nodes | join ", ")) }}{{ end }}
{{- end }}

{{- /* A DevNet or an existing network */}}
{{- $sources := compact (list $network.genesis $network.genesisConfigMap $network.genesisFrom) }}
{{- if $v.devnet.enabled }}
  {{- if not $workloads.validator }}{{ fail "validator.enabled is false, but a DevNet needs its validators: set devnet.enabled to false" }}{{ end }}
  {{- $own := dict "network.genesis" $network.genesis "network.genesisConfigMap" $network.genesisConfigMap "network.genesisFrom" $network.genesisFrom "validator.keys" $v.validator.keys "servicer.keys" $v.servicer.keys "gateway.key.secret" $v.gateway.key.secret "gateway.key.encrypted" $v.gateway.key.encrypted }}
  {{- range $field, $value := $own }}
    {{- if $value }}{{ fail (printf "%s is set, but a DevNet creates its own keys and genesis: set devnet.enabled to false" $field) }}{{ end }}
  {{- end }}
  {{- range $entry, $field := dict "chain_id" "chainId" "validators" "validators" "accounts" "accounts" }}
    {{- if hasKey $v.devnet.genesis $entry }}{{ fail (printf "devnet.genesis.%s is generated: use devnet.%s" $entry $field) }}{{ end }}
  {{- end }}
{{- else if $hasNode }}
  {{- if ne (len $sources) 1 }}
    {{- fail "devnet.enabled is false: set exactly one of network.genesis, network.genesisConfigMap and network.genesisFrom" }}
  {{- end }}
  {{- if and $network.genesisFrom (not $network.genesisHash) }}
    {{- fail "network.genesisHash is empty, but network.genesisFrom needs it: set the SHA-256 of the genesis file, from a source you trust" }}
  {{- end }}
  {{- if not (or $network.peers $workloads.validator) }}
    {{- fail "network.peers is empty: add the host:port of a node of the network" }}
  {{- end }}
{{- end }}

{{- /* Configuration */}}
{{- $managed := dict
  "p2p.peers" "use network.peers"
  "database.url" "put the URL in a Secret, and name it in validator.databaseSecret, sentry.databaseSecret or fullNode.databaseSecret"
  "signer.key_file" "use validator.keys"
  "signer.password_file" "use validator.keys[].encrypted"
}}
{{- range list "p2p.listen" "rpc.host" "rpc.port" "telemetry.host" "telemetry.port" "servicer.host" "servicer.port" "servicer.metrics_port" "gateway.host" "gateway.port" "gateway.metrics_port" }}
  {{- $_ := set $managed . "remove it, because the probes and Services depend on it" }}
{{- end }}
{{- range $field, $config := dict "config" $v.config "validator.config" $v.validator.config "sentry.config" ($sentry.config | default dict) "fullNode.config" $v.fullNode.config "servicer.config" $v.servicer.config "gateway.config" $v.gateway.config }}
  {{- range $role := list "servicer" "gateway" "fisherman" }}
    {{- range $id, $_ := (get $config $role | default dict).services }}
      {{- include "potoroo.requireServiceId" (dict "field" (printf "%s.%s.services" $field $role) "value" $id) }}
    {{- end }}
  {{- end }}
  {{- range $path, $fix := $managed }}
    {{- $parts := splitList "." $path }}
    {{- if hasKey (get $config (first $parts) | default dict) (last $parts) }}
      {{- fail (printf "%s.%s is set by the chart: %s" $field $path $fix) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- if $workloads.sentry }}
  {{- $p2p := (include "potoroo.config" (dict "root" . "role" "sentry") | fromJson).p2p }}
  {{- range $key := list "sentries" "private_peers" }}
    {{- if get $p2p $key }}{{ fail (printf "p2p.%s of a sentry is set by the chart: remove it from config and sentry.config" $key) }}{{ end }}
  {{- end }}
{{- end }}
{{- range $role := list "servicer" "gateway" }}
  {{- if get $workloads $role }}
    {{- $section := get (include "potoroo.config" (dict "root" $ "role" $role) | fromJson) $role }}
    {{- if not $section.node_url }}
      {{- fail (printf "%s.config.%s.node_url is empty, and the release has no node: set it, or raise fullNode.replicas" $role $role) }}
    {{- end }}
    {{- if not (or (eq $role "gateway") $section.services $v.servicer.env) }}
      {{- fail "servicer.config.servicer.services is empty: add a backend, such as {\"0021\": {url: \"http://geth:8545\"}}" }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
