import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import {
  type NodeContext,
  prepareContainer,
  refreshDownwardVolumes,
  type Sandbox,
  withArguments,
} from './container.ts';
import { entryPointOf } from './images.ts';
import type { Container, Pod } from './objects.ts';
import { runProbes } from './probes.ts';
import { type Command, ProcessGroup } from './process-group.ts';

/** A kubelet backs off from 10 s to 5 minutes. */
const RESTART_MS = 1_000;
/** The exit code of a container that was killed. */
const KILLED = 137;

interface ContainerStatus {
  readonly name: string;
  readonly image: string;
  readonly imageID: string;
  state: object;
  ready: boolean;
  started: boolean;
  restartCount: number;
}

/** Runs the containers of one pod, and keeps its status. */
export class PodRunner implements Sandbox {
  pod: Pod;
  readonly ip: string;
  readonly directory: string;
  readonly logFile: string;
  readonly #node: NodeContext;
  readonly #onStart: () => void;
  readonly #statuses = new Map<Container, ContainerStatus>();
  readonly #startTime = now();
  #phase: 'Pending' | 'Running' | 'Succeeded' | 'Failed' = 'Pending';
  #readiness = { isReady: false, since: now() };
  #child: ProcessGroup | undefined;
  #command: Command | undefined;
  #isStopping = false;
  #isFinished = false;
  readonly #finished: Promise<void>;

  constructor(node: NodeContext, pod: Pod, ip: string, onStart: () => void) {
    const { namespace, name, uid } = pod.metadata;
    this.pod = pod;
    this.ip = ip;
    this.directory = join(node.directory, 'pods', `${namespace}_${name}_${uid.slice(0, 8)}`);
    this.logFile = join(this.directory, 'log');
    this.#node = node;
    this.#onStart = onStart;
    mkdirSync(this.directory, { recursive: true });
    writeFileSync(this.logFile, '');
    for (const container of [...(pod.spec.initContainers ?? []), ...pod.spec.containers]) {
      const { name, image } = container;
      const state = { waiting: { reason: 'PodInitializing' } };
      this.#statuses.set(container, { name, image, imageID: '', state, ready: false, started: false, restartCount: 0 });
    }
    this.#finished = this.#run();
  }

  get isReady(): boolean {
    return this.#readiness.isReady;
  }

  get hasProcess(): boolean {
    return this.#child?.hasExited === false;
  }

  /** True if no process runs, and none will start. */
  get isFinished(): boolean {
    return this.#isFinished;
  }

  get status(): object {
    const { initContainers = [], containers } = this.pod.spec;
    const { isReady, since } = this.#readiness;
    const condition = (type: string, holds: boolean, lastTransitionTime = this.#startTime) => ({
      type,
      status: holds ? 'True' : 'False',
      lastTransitionTime,
    });
    return {
      phase: this.#phase,
      podIP: this.ip,
      podIPs: [{ ip: this.ip }],
      startTime: this.#startTime,
      conditions: [
        condition('PodScheduled', true),
        condition('Initialized', this.#phase !== 'Pending'),
        condition('ContainersReady', isReady, since),
        condition('Ready', isReady, since),
      ],
      initContainerStatuses: initContainers.map((container) => this.#statuses.get(container)),
      containerStatuses: containers.map((container) => this.#statuses.get(container)),
    };
  }

  /** The home of the running container, on this machine. */
  get home(): string {
    return this.#command!.env.POTOROO_HOME!;
  }

  async updateMetadata({ metadata }: Pod): Promise<void> {
    if (isDeepStrictEqual(metadata.annotations, this.pod.metadata.annotations)) return;
    this.pod = { ...this.pod, metadata };
    await refreshDownwardVolumes(this.#node, this);
  }

  /** Like `kubectl exec POD -- potoroo ARGS`. Resolves with the output, or rejects with it. */
  async exec(args: readonly string[]): Promise<string> {
    if (!this.hasProcess) throw new Error(`${this.pod.metadata.name} has no running container`);
    const command = new ProcessGroup(withArguments(this.#command!, args));
    const code = await command.exit;
    if (code !== 0) throw new Error(`potoroo ${args.join(' ')} exited with ${code}:\n${command.output}`);
    return command.output;
  }

  kill(): void {
    this.#child?.kill();
  }

  /** Ends the pod. Later calls only wait. */
  stop(graceSeconds: number): Promise<void> {
    if (!this.#isStopping) void this.#child?.stop(graceSeconds * 1_000);
    this.#isStopping = true;
    return this.#finished;
  }

  async #run(): Promise<void> {
    const { initContainers = [], containers, restartPolicy } = this.pod.spec;
    if (containers.length > 1) throw new Error('the stand-in supports one main container in a pod');
    const isRetried = (code: number) => code !== 0 && restartPolicy !== 'Never';
    let isOk = true;
    for (const container of initContainers) isOk &&= await this.#runWithRestarts(container, isRetried);
    isOk &&= await this.#runWithRestarts(containers[0]!, restartPolicy === 'Always' ? () => true : isRetried);
    this.#phase = isOk ? 'Succeeded' : 'Failed';
    this.#isFinished = true;
  }

  /** Resolves with true if the last run succeeded. */
  async #runWithRestarts(container: Container, isRestarted: (code: number) => boolean): Promise<boolean> {
    const status = this.#statuses.get(container)!;
    for (let runs = 0; !this.#isStopping; await sleep(RESTART_MS)) {
      const child = await this.#start(container, status);
      if (child === undefined) continue;
      status.restartCount = runs++;
      const code = await this.#supervise(container, status, child);
      if (this.#isStopping || !isRestarted(code)) return code === 0;
    }
    return false;
  }

  /** Undefined if the container cannot start yet. Its status then says why. */
  async #start(container: Container, status: ContainerStatus): Promise<ProcessGroup | undefined> {
    const isPulled = entryPointOf(container, this.#node.released) !== undefined;
    try {
      if (!isPulled) throw new Error(`there is no image ${container.image}`);
      const command = await prepareContainer(this.#node, this, container);
      if (this.#isStopping) return undefined;
      this.#command = command;
      this.#child = new ProcessGroup(command, this.logFile);
    } catch (error) {
      const { message } = error as Error;
      status.state = { waiting: { reason: isPulled ? 'CreateContainerConfigError' : 'ErrImagePull', message } };
      appendFileSync(this.logFile, `kubelet: ${message}\n`);
      return undefined;
    }
    this.#onStart();
    return this.#child;
  }

  async #supervise(container: Container, status: ContainerStatus, child: ProcessGroup): Promise<number> {
    const isMain = this.pod.spec.containers.includes(container);
    const startedAt = now();
    const setReady = (isReady: boolean): void => {
      status.ready = isReady;
      if (isReady !== this.isReady) this.#readiness = { isReady, since: now() };
    };
    const probing = new AbortController();
    status.state = { running: { startedAt } };
    if (isMain) {
      this.#phase = 'Running';
      const onStarted = (): void => {
        status.started = true;
      };
      const onFailed = (): void => {
        appendFileSync(this.logFile, 'kubelet: the startup or liveness probe failed\n');
        void child.stop(this.pod.spec.terminationGracePeriodSeconds * 1_000);
      };
      void runProbes(container, this.ip, { onStarted, onReadiness: setReady, onFailed }, probing.signal);
    }
    const exitCode = (await child.exit) ?? KILLED;
    probing.abort();
    setReady(false);
    status.started = false;
    const reason = exitCode === 0 ? 'Completed' : 'Error';
    status.state = { terminated: { exitCode, reason, startedAt, finishedAt: now() } };
    return exitCode;
  }
}

function now(): string {
  return new Date().toISOString().replace(/\.\d+/, '');
}
