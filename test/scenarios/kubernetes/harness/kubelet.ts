import { randomInt } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { CodedError } from '#runtime/errors.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import type { NodeContext } from './container.ts';
import { type List, type Pod, podPath, type Service } from './objects.ts';
import { PodRunner } from './pod-runner.ts';

const SYNC_MS = 400;
/** Services change rarely, and each listing costs CPU time. */
const SYNCS_PER_SERVICE_LIST = 5;
const MERGE_PATCH = 'application/merge-patch+json';
const NODE_NAME = 'stand-in';

export interface RunningPod {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly image: string;
  readonly pod: Pod;
}

/** Stands in for the scheduler, the kubelet and the cluster's DNS. Pods are local processes on loopback addresses. */
export class Kubelet {
  readonly #node: NodeContext;
  /** Every pod so far, by UID, oldest first. The logs of a deleted pod stay readable. */
  readonly #runners = new Map<string, PodRunner>();
  readonly #reported = new Map<string, string>();
  readonly #listeners = new Set<(started: RunningPod) => void>();
  /** Random, so that two runs on one machine do not share addresses. */
  readonly #subnet = `127.${randomInt(1, 255)}`;
  readonly #syncing: Promise<void>;
  #services: readonly Service[] = [];
  #syncs = 0;
  #records = '';
  #isStopped = false;

  constructor(node: NodeContext) {
    this.#node = node;
    this.#syncing = this.#syncUntilStopped();
  }

  url(namespace: string, pod: string, port: number): string {
    return `http://${this.#find(namespace, pod).ip}:${port}`;
  }

  logs(namespace: string, pod: string): string {
    return readFileSync(this.#find(namespace, pod).logFile, 'utf8');
  }

  home(namespace: string, pod: string): string {
    return this.#find(namespace, pod).home;
  }

  /** Runs `potoroo` with these arguments in the running container. */
  exec(namespace: string, pod: string, ...args: string[]): Promise<string> {
    return this.#find(namespace, pod).exec(args);
  }

  /** Kills the running container, which is then restarted according to the pod's policy. */
  kill(namespace: string, pod: string): void {
    this.#find(namespace, pod).kill();
  }

  /** The pods of a namespace that have a live process, including those that are terminating. */
  running(namespace: string): RunningPod[] {
    return [...this.#runners.values()]
      .filter(({ hasProcess, pod }) => hasProcess && pod.metadata.namespace === namespace)
      .map(({ pod }) => describe(pod));
  }

  /** Calls the listener whenever a process of a namespace has started. Returns a function that removes it. */
  onStart(namespace: string, listener: (started: RunningPod) => void): () => void {
    const filtered = (started: RunningPod) => started.namespace === namespace && listener(started);
    this.#listeners.add(filtered);
    return () => this.#listeners.delete(filtered);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#syncing;
    await Promise.all([...this.#runners.values()].map((one) => one.stop(one.pod.spec.terminationGracePeriodSeconds)));
  }

  /** The newest pod of this name. */
  #find(namespace: string, name: string): PodRunner {
    const runner = [...this.#runners.values()].findLast(
      ({ pod: { metadata } }) => metadata.namespace === namespace && metadata.name === name,
    );
    if (runner === undefined) throw new Error(`there has been no pod ${namespace}/${name}`);
    return runner;
  }

  async #syncUntilStopped(): Promise<void> {
    for (; !this.#isStopped; await sleep(SYNC_MS)) await this.#sync().catch(report);
  }

  async #sync(): Promise<void> {
    const { api } = this.#node;
    const { items: pods } = await api.request<List<Pod>>('GET', '/api/v1/pods');
    // A new pod may come with a new Service.
    const hasNewPod = pods.some(({ metadata }) => !this.#runners.has(metadata.uid));
    if (hasNewPod || ++this.#syncs % SYNCS_PER_SERVICE_LIST === 0) {
      this.#services = (await api.request<List<Service>>('GET', '/api/v1/services')).items;
    }
    // A pod that was deleted by force.
    for (const [uid, runner] of this.#runners) {
      if (!pods.some(({ metadata }) => metadata.uid === uid)) void runner.stop(0);
    }
    await Promise.all(pods.map((pod) => this.#syncPod(pod).catch(report)));
    this.#publishRecords(pods, this.#services);
  }

  async #syncPod(pod: Pod): Promise<void> {
    const { api } = this.#node;
    const { name, uid, deletionTimestamp, deletionGracePeriodSeconds = 0 } = pod.metadata;
    if (pod.spec.nodeName === undefined) {
      // The API server deletes a pod that has no node at once, without waiting for its processes.
      await api.request('POST', `${podPath(pod)}/binding`, { metadata: { name, uid }, target: { name: NODE_NAME } });
      return;
    }
    const runner = this.#runners.get(uid) ?? this.#startPod(pod);
    await runner.updateMetadata(pod);
    if (deletionTimestamp !== undefined) void runner.stop(deletionGracePeriodSeconds);
    const { status, isFinished } = runner;
    const text = JSON.stringify(status);
    if (this.#reported.get(uid) !== text) {
      await api.request('PATCH', `${podPath(pod)}/status`, { metadata: { uid }, status }, MERGE_PATCH);
      this.#reported.set(uid, text);
    }
    if (deletionTimestamp !== undefined && isFinished) {
      await api.request('DELETE', podPath(pod), { gracePeriodSeconds: 0, preconditions: { uid } });
    }
  }

  #startPod(pod: Pod): PodRunner {
    const index = this.#runners.size;
    const ip = `${this.#subnet}.${Math.floor(index / 250)}.${(index % 250) + 1}`;
    const runner = new PodRunner(this.#node, pod, ip, () => {
      for (const listener of this.#listeners) listener(describe(pod));
    });
    this.#runners.set(pod.metadata.uid, runner);
    return runner;
  }

  /** A Service resolves straight to its pods, because there is no proxy for cluster addresses. */
  #publishRecords(pods: readonly Pod[], services: readonly Service[]): void {
    const records: Record<string, string[]> = {};
    for (const service of services) {
      const domain = `${service.metadata.name}.${service.metadata.namespace}.svc.cluster.local`;
      for (const pod of pods.filter((one) => isSelected(one, service))) {
        const runner = this.#runners.get(pod.metadata.uid);
        const isServing = runner?.isReady && pod.metadata.deletionTimestamp === undefined;
        if (runner === undefined || !(isServing || service.spec.publishNotReadyAddresses)) continue;
        records[domain] = [...(records[domain] ?? []), runner.ip];
        if (pod.spec.subdomain === service.metadata.name) records[`${pod.spec.hostname}.${domain}`] = [runner.ip];
      }
    }
    const text = JSON.stringify(records);
    if (text !== this.#records) writeFileAtomically(this.#node.dnsFile, text);
    this.#records = text;
  }
}

function isSelected({ metadata }: Pod, { metadata: { namespace }, spec: { selector } }: Service): boolean {
  if (selector === undefined || namespace !== metadata.namespace) return false;
  return Object.entries(selector).every(([key, value]) => metadata.labels?.[key] === value);
}

function describe(pod: Pod): RunningPod {
  const { namespace, name, uid } = pod.metadata;
  return { namespace, name, uid, image: pod.spec.containers[0]!.image, pod };
}

/** The next pass repeats what has failed. It is normal for a pod to be deleted or replaced between two requests. */
function report(error: unknown): void {
  if (error instanceof CodedError && (error.data.status === 404 || error.data.status === 409)) return;
  console.error(`kubelet: ${(error as Error).message}`);
}
