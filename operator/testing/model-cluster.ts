import assert from 'node:assert/strict';
import type { NodeHealth, Observation, Pod, ValidatorObjects } from '../core/observation.ts';
import type { Journal } from '../core/resource.ts';
import type { Action } from '../core/step.ts';
import { ModelChain } from './model-chain.ts';

/** A pod with such a revision never starts. */
export const BROKEN = 'broken';
/** A pod with this revision starts and becomes ready, but never votes. */
export const MUTE = 'mute';

/** A halted chain makes its nodes unready after this many ticks. */
const HALT_TICKS = 8;

export function emptyJournal(): Journal {
  return { members: [], nextId: 1, height: 0n };
}

interface ModelPod extends Pod {
  /** Ticks until it has started, or until it is gone if it is terminating. */
  readonly countdown: number;
}

type ModelObjects = { -readonly [Key in keyof ValidatorObjects]: ValidatorObjects[Key] } & { pod?: ModelPod };

/** The API server, its controllers, the kubelet and the nodes. It asserts what must hold whatever else goes wrong. */
export class ModelCluster {
  spec = { validators: 4, revision: 'v1', stake: 20n, isSuspended: false, genesisRevision: 'g1' };
  journal = emptyJournal();
  resourceVersion = 0;
  treasury: string | undefined;
  genesis: Observation['genesis'];
  budget: Observation['budget'];
  chain: ModelChain | undefined;
  readonly objects = new Map<number, ModelObjects>();
  /** The validators whose machines are down. */
  readonly down = new Set<number>();
  /** The validators that vote, but answer the operator's health requests too late. */
  readonly busy = new Set<number>();
  /** The revisions whose pods the API server does not admit. */
  readonly refused = new Set<string>();
  /** The ticks since the last block. */
  haltedTicks = 0;
  /** The validators that the operator stopped while they were in the set. */
  readonly interrupted: number[] = [];
  #peers: string | undefined;
  #hasRpcService = false;
  /** The volume on which each key has run. */
  readonly #homes = new Map<string, string>();
  readonly #keyIds = new Set<number>();
  readonly #draw: (below: number) => number;
  #serial = 0;

  constructor(draw: (below: number) => number) {
    this.#draw = draw;
  }

  edit(changes: Partial<ModelCluster['spec']>): void {
    this.spec = { ...this.spec, ...changes };
    this.resourceVersion++;
  }

  addressOf(id: number): string {
    return this.objects.get(id)!.key!.address;
  }

  /** The IDs of the pods whose revision passes the test. */
  podsWith(test: (revision: string) => boolean): number[] {
    return [...this.objects].filter(([, { pod }]) => pod && !pod.isTerminating && test(pod.revision)).map(([id]) => id);
  }

  /** Returns the refusal of a pod with this revision, if there is one. */
  admit(revision: string): string | undefined {
    return this.refused.has(revision) ? `${revision} is forbidden` : undefined;
  }

  evict(id: number): void {
    const own = this.objects.get(id);
    if (own?.pod?.isTerminating !== false) return;
    own.pod = { ...own.pod, isTerminating: true, countdown: 1 + this.#draw(3) };
  }

  annotateMaintenance(id: number, isInMaintenance: boolean): void {
    const own = this.objects.get(id)!;
    own.pod = { ...own.pod!, isInMaintenance };
  }

  /** One block interval passes. */
  tick(): void {
    for (const [id, own] of this.objects) this.#runControllers(id, own);
    const voters = [...this.objects].filter(([id, { pod }]) => this.#isRunning(id) && pod!.revision !== MUTE);
    const addresses = new Set(voters.flatMap(([, { key }]) => key?.address ?? []));
    this.haltedTicks = this.chain?.advance(addresses, this.#draw(4) === 0) ? 0 : this.haltedTicks + 1;
  }

  #runControllers(id: number, own: ModelObjects): void {
    const { workload, volume, key } = own;
    if (own.pod === undefined && volume?.isTerminating) own.volume = undefined;
    if (workload === undefined) this.evict(id);
    else if (this.#draw(2) === 0) own.workload = { ...workload, isObserved: true };
    const { pod } = own;
    if (pod === undefined) {
      if (workload === undefined || key === undefined || own.volume === undefined) return;
      own.refusal = this.admit(workload.revision);
      if (own.refusal !== undefined) return;
      const status = {
        ip: undefined,
        problem: undefined,
        isReady: false,
        isTerminating: false,
        isInMaintenance: false,
      };
      const { revision } = workload;
      own.pod = { ...status, uid: this.#uid(), revision, image: revision, countdown: 1 + this.#draw(15) };
      const home = this.#homes.get(key.address) ?? own.volume.uid;
      // A late process can recreate the objects of a retired validator for a moment. Its key can no longer vote.
      if (this.chain?.active.includes(key.address)) assert.equal(own.volume.uid, home, 'a key got a second volume');
      this.#homes.set(key.address, home);
    } else if (pod.isTerminating && pod.countdown === 0) {
      own.pod = undefined;
    } else {
      // The kubelet's view lags by a tick.
      own.pod = { ...pod, countdown: Math.max(0, pod.countdown - 1), isReady: this.#health(id)?.isReady === true };
    }
  }

  #isRunning(id: number): boolean {
    const pod = this.objects.get(id)?.pod;
    if (pod === undefined || pod.isInMaintenance || this.down.has(id)) return false;
    return !pod.isTerminating && pod.countdown === 0 && !pod.revision.startsWith(BROKEN);
  }

  #health(id: number): NodeHealth | undefined {
    if (!this.#isRunning(id) || this.chain === undefined) return undefined;
    const { height } = this.chain;
    return { isReady: height > 0n && this.haltedTicks < HALT_TICKS, height, reasons: [] };
  }

  readObjects(journal: Journal) {
    return {
      treasury: this.treasury,
      genesis: this.genesis,
      isConfigCurrent: this.#peers === peersOf(journal),
      hasRpcService: this.#hasRpcService,
      budget: this.budget,
      objects: new Map([...this.objects].map(([id, own]) => [id, { ...own }])),
    };
  }

  /** The node that answers may lag. */
  readChain(journal: Journal, objects: Observation['objects']): Pick<Observation, 'nodes' | 'chain'> {
    const nodes = new Map<number, NodeHealth>();
    for (const [id, { pod }] of objects) {
      const health = pod?.uid === this.objects.get(id)!.pod?.uid ? this.#health(id) : undefined;
      if (health !== undefined && !this.busy.has(id)) nodes.set(id, health);
    }
    const isServed = [...nodes].some(([id, { isReady }]) => isReady && !objects.get(id)!.pod!.isTerminating);
    const height = (this.chain?.height ?? 0n) - BigInt(this.#draw(3));
    const chain = isServed && height >= journal.height ? this.chain!.stateAt(height, journal.transaction) : undefined;
    return { nodes, chain };
  }

  /** Has the preconditions of io/perform.ts. An action whose precondition fails does nothing. */
  perform(action: Action, { journal, desired, objects, treasury }: Observation): void {
    if ('id' in action) {
      this.#performOnValidator(action, desired.revision);
    } else if (action.kind === 'submit') {
      this.chain!.submit(action.transaction, objects.get(action.transaction.id)!.key!.address);
    } else if (action.kind === 'writeConfig') {
      this.#peers = peersOf(journal);
    } else if (action.kind === 'createTreasury') {
      assert.ok(this.treasury !== undefined || this.chain === undefined, 'the treasury key was generated again');
      this.treasury ??= this.#uid();
    } else if (action.kind === 'createRpcService') {
      this.#hasRpcService = true;
    } else if (action.kind === 'createDisruptionBudget') {
      this.budget ??= { resourceVersion: this.#uid(), allowsEviction: true };
    } else if (action.kind === 'updateDisruptionBudget') {
      if (this.budget?.resourceVersion !== action.resourceVersion) return;
      this.budget = { resourceVersion: this.#uid(), allowsEviction: action.allowsEviction };
    } else if (this.genesis === undefined) {
      assert.equal(this.chain, undefined, 'the genesis file was generated again');
      this.genesis = { hash: this.#uid(), revision: desired.genesisRevision, treasury: treasury! };
      this.chain = new ModelChain(journal.members.map(({ address }) => address!));
    }
  }

  #performOnValidator(action: Extract<Action, { id: number }>, revision: string): void {
    const { id } = action;
    const own = this.objects.getOrInsert(id, {});
    const { workload, pod, volume, key } = own;
    const isActive = this.chain?.active.includes(key?.address ?? '') === true;
    const fresh = { resourceVersion: this.#uid(), revision, replicas: 1, isObserved: false };
    switch (action.kind) {
      case 'createKey':
        assert.ok(key !== undefined || !this.#keyIds.has(id), 'a validator key was generated again');
        this.#keyIds.add(id);
        own.key ??= { address: this.#uid(), publicKey: '' };
        break;
      case 'createVolume':
        own.volume ??= { uid: this.#uid(), isTerminating: false };
        break;
      case 'createService':
      case 'deleteService':
        own.hasService = action.kind === 'createService';
        break;
      case 'createWorkload':
        own.workload ??= fresh;
        break;
      case 'updateWorkload':
        if (workload?.resourceVersion === action.resourceVersion) own.workload = fresh;
        break;
      case 'resetReplicas':
        own.workload &&= { ...own.workload, replicas: 1 };
        break;
      case 'deleteWorkload':
        assert.ok(!isActive, 'the StatefulSet of an active validator was deleted');
        assert.ok(!this.chain?.lastMembers.includes(key?.address ?? ''), 'a validator was stopped before it had left');
        own.workload = undefined;
        break;
      case 'deletePod':
        if (pod?.uid !== action.uid || pod.isTerminating) break;
        if (isActive) this.interrupted.push(id);
        this.evict(id);
        break;
      case 'deleteVolume':
        assert.ok(!isActive, 'the volume of an active validator was deleted');
        if (volume?.uid === action.uid) own.volume = { ...volume, isTerminating: true };
    }
  }

  #uid(): string {
    return `u${++this.#serial}`;
  }
}

function peersOf({ members }: Journal): string {
  return members.map(({ id }) => id).join();
}
