import { podName, sharedName, validatorName } from './names.ts';
import type { Observation, ValidatorObjects } from './observation.ts';
import type { Member } from './resource.ts';
import { act, record, type Step, stall, wait } from './step.ts';
import type { Validator } from './validators.ts';

/** The rules that create, repair and delete Kubernetes objects. They also apply while the chain is unreachable. */

/** Stands for the volume of an adopted validator that has none. No real volume has this UID. */
const LOST_VOLUME = 'lost';

export function planProvisioning(observation: Observation, validators: readonly Validator[]): Step | undefined {
  if (observation.journal.members.length === 0) return planMembers(observation);
  return (
    firstStep(validators, (validator) => planKey(observation, validator)) ??
    planGenesis(observation) ??
    planShared(observation) ??
    planBudget(observation, validators) ??
    firstStep(validators, (validator) => planWorkload(observation, validator)) ??
    planCleanup(observation)
  );
}

function firstStep<T>(items: Iterable<T>, plan: (item: T) => Step | undefined): Step | undefined {
  return Array.from(items, plan).find((step) => step !== undefined);
}

/** A resource without a journal is either a new network, or was created again over the data of an earlier one. */
function planMembers({ name, desired, genesis, objects }: Observation): Step {
  const hasVolumes = [...objects.values()].some(({ volume }) => volume !== undefined);
  const lastId = Math.max(0, ...objects.keys());
  if (genesis === undefined) {
    if (hasVolumes) return genesisMissing(name);
    const members = Array.from({ length: desired.validators }, (_, index) => ({ id: index + 1 }));
    const nextId = Math.max(lastId, members.length) + 1;
    return record('Creating', `Creating a network of ${members.length} validators`, { members, nextId });
  }
  if (!hasVolumes) {
    return stall(
      'VolumesMissing',
      `ConfigMap ${sharedName(name, 'genesis')} belongs to an earlier network whose volumes are gone. To start a new network, delete that ConfigMap and the network's Secrets`,
    );
  }
  const members = [...objects]
    .filter(([, { key, volume }]) => key !== undefined || volume !== undefined)
    .map(([id, { key, volume }]) => ({ id, address: key?.address, volumeUid: volume?.uid ?? LOST_VOLUME }))
    .sort((a, b) => a.id - b.id);
  return record('Adopting', 'Adopting the keys and volumes of an earlier resource', { members, nextId: lastId + 1 });
}

function planKey(observation: Observation, { id, name, member, key, isLost }: Validator): Step | undefined {
  if (isLost || (key !== undefined && key.address === member.address)) return undefined;
  if (member.address === undefined && key !== undefined) {
    return record(
      'Creating',
      `${name} has the address ${key.address}`,
      amend(observation, id, { address: key.address }),
    );
  }
  if (member.address === undefined && member.volumeUid === undefined) {
    return act('Creating', `Creating the key of ${name}`, { kind: 'createKey', id });
  }
  return stall(
    'KeyMissing',
    `Secret ${name} is missing or holds another key. Restore it from a backup, or delete PersistentVolumeClaim ${name} to replace the validator`,
  );
}

function planGenesis({ name, desired, journal, treasury, genesis }: Observation): Step | undefined {
  if (journal.genesisHash !== undefined && genesis?.hash !== journal.genesisHash) return genesisMissing(name);
  if (genesis === undefined) {
    if (journal.members.some(({ volumeUid }) => volumeUid !== undefined)) return genesisMissing(name);
    return treasury === undefined
      ? act('Creating', 'Creating the treasury key', { kind: 'createTreasury' })
      : act('Creating', 'Creating the genesis file', { kind: 'createGenesis' });
  }
  if (treasury !== genesis.treasury) {
    return stall(
      'KeyMissing',
      `Secret ${sharedName(name, 'treasury')} is missing or does not hold the key of ${genesis.treasury}. Restore it from a backup`,
    );
  }
  if (journal.genesisHash !== undefined) return undefined;
  if (genesis.revision !== desired.genesisRevision) {
    return stall(
      'GenesisMismatch',
      `ConfigMap ${sharedName(name, 'genesis')} was made from another spec.genesis. Restore that spec.genesis, or give the new network another name`,
    );
  }
  return record('Creating', `The genesis file has the SHA-256 ${genesis.hash}`, { genesisHash: genesis.hash });
}

function genesisMissing(name: string): Step {
  return stall(
    'GenesisMissing',
    `ConfigMap ${sharedName(name, 'genesis')} is missing or has changed, but the network has data. Restore it from a backup or from a node's /v1/genesis`,
  );
}

function planShared({ isConfigCurrent, hasRpcService }: Observation): Step | undefined {
  if (!isConfigCurrent) return act('Creating', 'Writing the list of peers', { kind: 'writeConfig' });
  return hasRpcService ? undefined : act('Creating', 'Creating the API Service', { kind: 'createRpcService' });
}

/**
 * Kubernetes counts a paused validator with a ready pod as available, and would let a drain evict another one. So
 * evictions are forbidden from before the first pause of a rollout until after its last unpause.
 */
function planBudget({ budget, chain, journal }: Observation, validators: readonly Validator[]): Step | undefined {
  if (budget === undefined) {
    return act('Creating', 'Creating the PodDisruptionBudget', { kind: 'createDisruptionBudget' });
  }
  // Without the chain, it is not known which validators are paused.
  if (chain === undefined) return undefined;
  const isUpdating = validators.some(
    ({ isLeaving, isOutdated, stake, pod }) =>
      !isLeaving && (isOutdated || pod?.isInMaintenance || stake?.pausedHeight !== undefined),
  );
  const allowsEviction = !isUpdating && journal.transaction?.type !== 'pause';
  if (allowsEviction === budget.allowsEviction) return undefined;
  const message = allowsEviction ? 'Allowing evictions again' : 'Forbidding evictions until every validator is active';
  const { resourceVersion } = budget;
  return act('Replacing', message, { kind: 'updateDisruptionBudget', allowsEviction, resourceVersion });
}

function planWorkload(observation: Observation, validator: Validator): Step | undefined {
  const { id, name, member, volume, hasService, workload, pod, isLost } = validator;
  if (workload !== undefined && workload.replicas !== 1) {
    return act('Repairing', `Resetting StatefulSet ${name} to one replica`, { kind: 'resetReplicas', id });
  }
  if (isLost) return undefined;
  if (volume === undefined) return act('Creating', `Creating the volume of ${name}`, { kind: 'createVolume', id });
  if (member.volumeUid === undefined) {
    return record('Creating', `${name} has a volume`, amend(observation, id, { volumeUid: volume.uid }));
  }
  if (!hasService) return act('Creating', `Creating the Service of ${name}`, { kind: 'createService', id });
  if (workload === undefined) {
    return act('Creating', `Creating the StatefulSet of ${name}`, { kind: 'createWorkload', id });
  }
  // The spec was reverted before the pod was replaced. This restarts nothing.
  const { revision } = observation.desired;
  if (workload.revision === revision || pod?.revision !== revision || pod.isTerminating) return undefined;
  const { resourceVersion } = workload;
  return act('Repairing', `Restoring the pod template of ${name}`, { kind: 'updateWorkload', id, resourceVersion });
}

/** A higher ID than these belongs to a validator that another process added after this one read the journal. */
function retiredObjects({ journal, objects }: Observation): [id: number, objects: ValidatorObjects][] {
  return [...objects].filter(([id]) => id < journal.nextId && !journal.members.some((one) => one.id === id));
}

/** Its volume is deleted afterwards. Other work goes on, because a pod on an unreachable machine may never stop. */
export function awaitRetiredPods(observation: Observation): Step[] {
  return retiredObjects(observation)
    .filter(([, { pod }]) => pod !== undefined)
    .map(([id]) => wait('Removing', `Waiting for pod ${podName(observation.name, id)} to stop`));
}

/** Deletes what retired validators have left, except their keys, which may hold block rewards. */
function planCleanup(observation: Observation): Step | undefined {
  const { name } = observation;
  return firstStep(retiredObjects(observation), ([id, { workload, hasService, pod, volume }]) => {
    const message = (kind: string): string => `Deleting the ${kind} of ${validatorName(name, id)}`;
    if (workload !== undefined) return act('Removing', message('StatefulSet'), { kind: 'deleteWorkload', id });
    if (hasService) return act('Removing', message('Service'), { kind: 'deleteService', id });
    if (pod !== undefined || volume === undefined || volume.isTerminating) return undefined;
    return act('Removing', message('volume'), { kind: 'deleteVolume', id, uid: volume.uid });
  });
}

export function amend({ journal }: Observation, id: number, changes: Partial<Member>): { members: Member[] } {
  return { members: journal.members.map((member) => (member.id === id ? { ...member, ...changes } : member)) };
}
