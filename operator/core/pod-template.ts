import { toHex } from '../../chain/encoding/hex.ts';
import { sha256 } from '../../wasm/hash/hash.ts';
import {
  CONFIG_ENTRY,
  GENESIS_ENTRY,
  KEY_ENTRY,
  MAINTENANCE_ANNOTATION,
  NETWORK_LABEL,
  PORTS,
  REVISION_ANNOTATION,
  sharedName,
  VALIDATOR_LABEL,
  validatorName,
} from './names.ts';
import type { Network } from './resource.ts';

const HOME = '/var/lib/potoroo';
const INPUTS = '/etc/potoroo';
/** The user of the node image. */
const USER = 1_000;
/** Clients do not share this port, so they cannot make a probe fail. */
const LIVENESS = { path: '/health', port: 'metrics' };
const READINESS = { path: '/health?ready', port: 'metrics' };

interface PodTemplate {
  readonly metadata: { readonly labels: Record<string, string>; readonly annotations: Record<string, string> };
  readonly spec: object;
}

/** The API server returns the keys of a resource in sorted order, so equal specs have equal texts. */
export function hashOf(value: object): string {
  return toHex(sha256(new TextEncoder().encode(JSON.stringify(value)))).slice(0, 16);
}

/** Changes whenever validators must be restarted, and is the same for all of them. */
export function podRevision(network: Network): string {
  return hashOf(renderTemplate(network, 0, ''));
}

export function podTemplate(network: Network, id: number): PodTemplate {
  return renderTemplate(network, id, podRevision(network));
}

export function selectorLabels(network: string, id?: number): Record<string, string> {
  return { [NETWORK_LABEL]: network, ...(id === undefined ? {} : { [VALIDATOR_LABEL]: String(id) }) };
}

export function objectLabels(network: string, id?: number): Record<string, string> {
  return {
    'app.kubernetes.io/name': 'potoroo',
    'app.kubernetes.io/managed-by': 'potoroo-operator',
    ...selectorLabels(network, id),
  };
}

/** test/scenarios/kubernetes/chart.integration.test.ts keeps this equal to a validator's pod in the Helm chart. */
function renderTemplate({ metadata: { name }, spec }: Network, id: number, revision: string): PodTemplate {
  const container = {
    image: spec.image,
    imagePullPolicy: spec.imagePullPolicy,
    resources: spec.resources,
    terminationMessagePolicy: 'FallbackToLogsOnError',
    securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: ['ALL'] } },
  };
  const writable = [
    { name: 'home', mountPath: HOME },
    { name: 'tmp', mountPath: '/tmp' },
  ];
  const input = (name: string) => ({ name, mountPath: `${INPUTS}/${name}`, readOnly: true });
  const env = Object.entries({ POTOROO_HOME: HOME, ...spec.env }).map(([name, value]) => ({ name, value }));
  const maintenance = {
    path: 'requested',
    fieldRef: { fieldPath: `metadata.annotations['${MAINTENANCE_ANNOTATION}']` },
  };
  const probe = (httpGet: object, periodSeconds: number, failureThreshold: number) => ({
    httpGet,
    periodSeconds,
    failureThreshold,
    timeoutSeconds: 5,
  });
  const otherValidators = {
    topologyKey: 'kubernetes.io/hostname',
    labelSelector: { matchLabels: selectorLabels(name) },
  };
  return {
    metadata: {
      labels: { ...spec.podLabels, ...objectLabels(name, id) },
      annotations: { ...spec.podAnnotations, [REVISION_ANNOTATION]: revision },
    },
    spec: {
      automountServiceAccountToken: false,
      // Kubernetes would add POTOROO_* variables for a Service whose name begins with potoroo.
      enableServiceLinks: false,
      // The pause container then reaps the processes of an embedded PostgreSQL server that lost its parent.
      shareProcessNamespace: true,
      terminationGracePeriodSeconds: 60,
      securityContext: {
        runAsNonRoot: true,
        runAsUser: USER,
        runAsGroup: USER,
        fsGroup: USER,
        // Otherwise each start would make the keys and the database readable by the group, and both would be refused.
        fsGroupChangePolicy: 'OnRootMismatch',
        seccompProfile: { type: 'RuntimeDefault' },
      },
      imagePullSecrets: spec.imagePullSecrets,
      priorityClassName: spec.priorityClassName,
      nodeSelector: spec.nodeSelector,
      tolerations: spec.tolerations,
      affinity: {
        podAntiAffinity: {
          preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm: otherValidators }],
        },
      },
      initContainers: [
        {
          name: 'prepare-home',
          ...container,
          args: [
            'kubernetes',
            'prepare-home',
            `--config=${INPUTS}/config/${CONFIG_ENTRY}`,
            `--genesis=${INPUTS}/genesis/${GENESIS_ENTRY}`,
            `--validator-key=${INPUTS}/key/${KEY_ENTRY}`,
            '--pod=$(POD_NAME)',
          ],
          // It checks the configuration and chooses a retention, so it needs the node's variables.
          env: [
            { name: 'POD_NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
            { name: 'POD_NAMESPACE', valueFrom: { fieldRef: { fieldPath: 'metadata.namespace' } } },
            ...env,
          ],
          volumeMounts: [...writable, ...['config', 'genesis', 'key'].map(input)],
        },
      ],
      containers: [
        {
          name: 'node',
          ...container,
          args: ['start'],
          env: [{ name: 'POTOROO_MAINTENANCE_FILE', value: `${INPUTS}/maintenance/requested` }, ...env],
          ports: Object.entries(PORTS).map(([name, containerPort]) => ({ name, containerPort })),
          // The first start of a new version may convert the database. It gets six hours.
          startupProbe: probe(LIVENESS, 2, 10_800),
          livenessProbe: probe(LIVENESS, 10, 6),
          readinessProbe: probe(READINESS, 2, 5),
          volumeMounts: [...writable, input('maintenance')],
        },
      ],
      volumes: [
        // One claim rather than a claim template: a second replica must not get a volume of its own.
        { name: 'home', persistentVolumeClaim: { claimName: validatorName(name, id) } },
        { name: 'tmp', emptyDir: {} },
        { name: 'maintenance', downwardAPI: { items: [maintenance] } },
        { name: 'config', configMap: { name: sharedName(name, 'config') } },
        { name: 'genesis', configMap: { name: sharedName(name, 'genesis') } },
        {
          name: 'key',
          secret: {
            secretName: validatorName(name, id),
            defaultMode: 0o440,
            items: [{ key: KEY_ENTRY, path: KEY_ENTRY }],
          },
        },
      ],
    },
  };
}
