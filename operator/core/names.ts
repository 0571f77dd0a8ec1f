import { GROUP } from './resource.ts';

/** The names, labels and annotations of the objects that belong to a network. */

export const NETWORK_LABEL = `${GROUP}/network`;
export const VALIDATOR_LABEL = `${GROUP}/validator`;
/** On pods: the hash of their template. On the genesis ConfigMap: the hash of `spec.genesis`. */
export const REVISION_ANNOTATION = `${GROUP}/revision`;
/** On a pod, set by a user: `true` stops its node and keeps the pod. */
export const MAINTENANCE_ANNOTATION = `${GROUP}/maintenance`;
/** On the genesis ConfigMap: the address of the treasury. */
export const TREASURY_ANNOTATION = `${GROUP}/treasury`;

export const KEY_ENTRY = 'key.json';
export const GENESIS_ENTRY = 'genesis.json';
export const CONFIG_ENTRY = 'config.json';

export const PORTS = { p2p: 42_069, rpc: 50_832, metrics: 9_100 } as const;

/** The name of a validator's Secret, volume claim, Service and StatefulSet. */
export function validatorName(network: string, id: number): string {
  return `${network}-validator-${id}`;
}

export function podName(network: string, id: number): string {
  return `${validatorName(network, id)}-0`;
}

export function validatorHost({ name, namespace }: { name: string; namespace: string }, id: number): string {
  return `${validatorName(name, id)}.${namespace}.svc`;
}

/** The name of an object that a network has one of. */
export function sharedName(network: string, part: 'treasury' | 'genesis' | 'config' | 'rpc' | 'validators'): string {
  return `${network}-${part}`;
}
