import { createHash } from 'node:crypto';
import { parseKeyFile } from '../../keys/key-format.ts';
import { CodedError } from '../../runtime/errors.ts';
import {
  CONFIG_ENTRY,
  GENESIS_ENTRY,
  KEY_ENTRY,
  podName,
  REVISION_ANNOTATION,
  sharedName,
  TREASURY_ANNOTATION,
  validatorName,
} from '../core/names.ts';
import { nodeConfig } from '../core/objects.ts';
import type { Observation, ValidatorObjects } from '../core/observation.ts';
import { type KubernetesObject, parseBudget, parsePod, parseWorkload, validatorId } from '../core/parse-objects.ts';
import { hashOf, podRevision } from '../core/pod-template.ts';
import type { Network } from '../core/resource.ts';
import { findNextToReplace } from '../core/rollout.ts';
import { Chain } from './chain.ts';
import type { Cluster } from './cluster.ts';
import { dryRunPod, readRefusals } from './refusals.ts';

/** An observation, and what the actions need besides. */
export interface Snapshot {
  readonly observation: Observation;
  readonly hasConfig: boolean;
  readonly chain: Chain;
}

/** Reads a network's objects, then its nodes and its chain. The resource must have been read before. */
export async function observe(cluster: Cluster, network: Network): Promise<Snapshot> {
  const { metadata, spec, status } = network;
  const { name } = metadata;
  const [secrets, configMaps, volumes, services, workloads, pods, budgets] = await Promise.all([
    cluster.list('Secret', name),
    cluster.list('ConfigMap', name),
    cluster.list('PersistentVolumeClaim', name),
    cluster.list('Service', name),
    cluster.list('StatefulSet', name),
    cluster.list('Pod', name),
    cluster.list('PodDisruptionBudget', name),
  ]);
  const objects = new Map<number, ValidatorObjects>();
  const collect = (list: KubernetesObject[], parse: (object: KubernetesObject) => ValidatorObjects): void => {
    for (const object of list) {
      const id = validatorId(object);
      // A copy under another name, such as a backup, has the same labels.
      if (id === undefined || object.metadata.name !== (list === pods ? podName : validatorName)(name, id)) continue;
      objects.set(id, { ...objects.get(id), ...parse(object) });
    }
  };
  const seeds = new Map<string, string>();
  collect(secrets, (secret) => {
    const { address, publicKey, seed } = readKey(secret);
    seeds.set(publicKey, seed);
    return { key: { address, publicKey } };
  });
  collect(volumes, ({ metadata }) => ({
    volume: { uid: metadata.uid, isTerminating: metadata.deletionTimestamp !== undefined },
  }));
  collect(services, () => ({ hasService: true }));
  collect(workloads, (workload) => ({ workload: parseWorkload(workload) }));
  collect(pods, (pod) => ({ pod: parsePod(pod) }));
  const listed = { workloads, pods, volumes };
  for (const [id, refusal] of await readRefusals(cluster, network, listed))
    objects.set(id, { ...objects.get(id), refusal });

  const find = (list: KubernetesObject[], part: Parameters<typeof sharedName>[1]): KubernetesObject | undefined =>
    list.find((object) => object.metadata.name === sharedName(name, part));
  const [treasury, genesis, config, budget] = [
    find(secrets, 'treasury'),
    find(configMaps, 'genesis'),
    find(configMaps, 'config'),
    find(budgets, 'validators'),
  ];
  const treasuryKey = treasury && readKey(treasury);
  const chain = new Chain(network, objects, treasuryKey?.seed, seeds);
  const observation = {
    name,
    desired: {
      validators: spec.validators,
      stake: BigInt(spec.stake),
      isSuspended: spec.suspend,
      revision: podRevision(network),
      genesisRevision: hashOf(spec.genesis),
    },
    journal: status.journal,
    treasury: treasuryKey?.address,
    genesis: genesis && readGenesis(genesis),
    isConfigCurrent: config?.data[CONFIG_ENTRY] === nodeConfig(network),
    hasRpcService: find(services, 'rpc') !== undefined,
    budget: budget && parseBudget(budget),
    objects,
    ...(await chain.observe()),
  };
  const next = findNextToReplace(observation);
  const dryRunRefusal = next && (await dryRunPod(cluster, network, next.id, listed));
  return { observation: { ...observation, dryRunRefusal }, hasConfig: config !== undefined, chain };
}

/** @throws KEY_FILE_INVALID */
function readKey({ metadata, data }: KubernetesObject): { address: string; publicKey: string; seed: string } {
  const source = `${KEY_ENTRY} in Secret ${metadata.name}`;
  const file = parseKeyFile(Buffer.from(data[KEY_ENTRY] ?? '', 'base64').toString(), source);
  if ('seed' in file) return file;
  throw new CodedError('KEY_FILE_INVALID', `${source} is encrypted. Restore the Secret that the operator created`);
}

function readGenesis({ metadata: { annotations }, data }: KubernetesObject): Observation['genesis'] {
  return {
    hash: createHash('sha256')
      .update(data[GENESIS_ENTRY] ?? '')
      .digest('hex'),
    revision: annotations[REVISION_ANNOTATION] ?? '',
    treasury: annotations[TREASURY_ANNOTATION] ?? '',
  };
}
