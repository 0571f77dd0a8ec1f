import { supervisionLimits } from './memory.ts';
import {
  CONFIG_ENTRY,
  GENESIS_ENTRY,
  KEY_ENTRY,
  PORTS,
  podName,
  REVISION_ANNOTATION,
  sharedName,
  TREASURY_ANNOTATION,
  validatorHost,
  validatorName,
} from './names.ts';
import { hashOf, objectLabels, podTemplate, selectorLabels } from './pod-template.ts';
import { GROUP, KIND, type Network, VERSION } from './resource.ts';

/** Renders the objects of a network. */

export const API_VERSIONS = {
  Secret: 'v1',
  ConfigMap: 'v1',
  PersistentVolumeClaim: 'v1',
  Service: 'v1',
  Pod: 'v1',
  StatefulSet: 'apps/v1',
  PodDisruptionBudget: 'policy/v1',
} as const;

export type ObjectKind = keyof typeof API_VERSIONS;

export interface Manifest {
  readonly apiVersion: string;
  readonly kind: ObjectKind;
  readonly metadata: { readonly name: string; readonly annotations?: Record<string, string> };
  readonly [field: string]: unknown;
}

/** An object that outlives the resource, because it cannot be made again. */
function retained({ metadata }: Network, kind: ObjectKind, name: string, id?: number): Manifest {
  const own = { name, namespace: metadata.namespace, labels: objectLabels(metadata.name, id) };
  return { apiVersion: API_VERSIONS[kind], kind, metadata: own };
}

/** An object that Kubernetes deletes with the resource. */
function owned(network: Network, kind: ObjectKind, name: string, id?: number): Manifest {
  const { name: owner, uid } = network.metadata;
  const ownerReferences = [{ apiVersion: `${GROUP}/${VERSION}`, kind: KIND, name: owner, uid, controller: true }];
  const object = retained(network, kind, name, id);
  const metadata = { ...object.metadata, ownerReferences };
  return { ...object, metadata };
}

/** @param id undefined for the treasury */
export function keySecret(network: Network, keyFile: string, id?: number): Manifest {
  const { name } = network.metadata;
  const secret = id === undefined ? sharedName(name, 'treasury') : validatorName(name, id);
  return { ...retained(network, 'Secret', secret, id), immutable: true, stringData: { [KEY_ENTRY]: keyFile } };
}

export function genesisConfigMap(network: Network, text: string, treasury: string): Manifest {
  const object = retained(network, 'ConfigMap', sharedName(network.metadata.name, 'genesis'));
  const annotations = { [REVISION_ANNOTATION]: hashOf(network.spec.genesis), [TREASURY_ANNOTATION]: treasury };
  return { ...object, metadata: { ...object.metadata, annotations }, immutable: true, data: { [GENESIS_ENTRY]: text } };
}

/** Nodes read it when they start, so a change of members restarts none. Running nodes are dialled by the new ones. */
export function nodeConfig({ metadata, spec, status }: Network): string {
  const peers = status.journal.members.map(({ id }) => `/dns/${validatorHost(metadata, id)}/tcp/${PORTS.p2p}`);
  const memoryLimit = spec.resources.limits?.memory;
  const config = {
    version: 1,
    p2p: { listen: [`/ip4/0.0.0.0/tcp/${PORTS.p2p}`], peers },
    rpc: { host: '0.0.0.0', port: PORTS.rpc },
    telemetry: { host: '0.0.0.0', port: PORTS.metrics },
    // The default counts the cores of the machine, not those of the pod.
    utility: { verify_threads: 0 },
    supervision: memoryLimit ? supervisionLimits(memoryLimit) : undefined,
  };
  return `${JSON.stringify(config, null, 2)}\n`;
}

export function nodeConfigMap(network: Network): Manifest {
  const object = owned(network, 'ConfigMap', sharedName(network.metadata.name, 'config'));
  return { ...object, data: { [CONFIG_ENTRY]: nodeConfig(network) } };
}

export function rpcService(network: Network): Manifest {
  const { name } = network.metadata;
  const spec = { selector: selectorLabels(name), ports: [{ name: 'rpc', port: PORTS.rpc }] };
  return { ...owned(network, 'Service', sharedName(name, 'rpc')), spec };
}

/** Keeps a drain from evicting a validator while another is down. */
export function disruptionBudget(network: Network): Manifest {
  const { name } = network.metadata;
  const spec = {
    maxUnavailable: 1,
    selector: { matchLabels: selectorLabels(name) },
    unhealthyPodEvictionPolicy: 'AlwaysAllow',
  };
  return { ...owned(network, 'PodDisruptionBudget', sharedName(name, 'validators')), spec };
}

export function volumeClaim(network: Network, id: number): Manifest {
  const { size, className, accessMode } = network.spec.storage;
  const spec = { accessModes: [accessMode], storageClassName: className, resources: { requests: { storage: size } } };
  return { ...retained(network, 'PersistentVolumeClaim', validatorName(network.metadata.name, id), id), spec };
}

export function peerService(network: Network, id: number): Manifest {
  const { name } = network.metadata;
  const spec = {
    clusterIP: 'None',
    // A node becomes ready only after it has reached its peers.
    publishNotReadyAddresses: true,
    selector: selectorLabels(name, id),
    ports: Object.entries(PORTS).map(([name, port]) => ({ name, port })),
  };
  return { ...owned(network, 'Service', validatorName(name, id), id), spec };
}

/** One for each validator: its pod mounts only its own key, and keeps its version if it is evicted in a rollout. */
export function workload(network: Network, id: number): Manifest {
  const { name } = network.metadata;
  const spec = {
    replicas: 1,
    serviceName: validatorName(name, id),
    podManagementPolicy: 'Parallel',
    // The operator deletes the pod when the chain allows it. The controller creates the next only once it is gone.
    updateStrategy: { type: 'OnDelete' },
    selector: { matchLabels: selectorLabels(name, id) },
    template: podTemplate(network, id),
  };
  return { ...owned(network, 'StatefulSet', validatorName(name, id), id), spec };
}

/** The pod that a StatefulSet would make from the desired template. A policy may refuse a pod that has no owner. */
export function nextPod(network: Network, id: number, workloadUid: string): Manifest {
  const { name: networkName, namespace } = network.metadata;
  const [name, owner] = [podName(networkName, id), validatorName(networkName, id)];
  const template = podTemplate(network, id);
  const metadata = {
    ...template.metadata,
    name,
    namespace,
    labels: {
      ...template.metadata.labels,
      'statefulset.kubernetes.io/pod-name': name,
      'apps.kubernetes.io/pod-index': '0',
    },
    ownerReferences: [
      { apiVersion: API_VERSIONS.StatefulSet, kind: 'StatefulSet', name: owner, uid: workloadUid, controller: true },
    ],
  };
  return {
    apiVersion: API_VERSIONS.Pod,
    kind: 'Pod',
    metadata,
    spec: { ...template.spec, hostname: name, subdomain: owner },
  };
}
