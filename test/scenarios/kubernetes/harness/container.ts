import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type ApiAccess, type KubernetesApi, SERVICE_ACCOUNT_DIRECTORY } from '#cli/commands/kubernetes/api.ts';
import { BIN, ONE_THREAD_BIN } from '#test/support/command.ts';
import { entryPointOf } from './images.ts';
import { writeKubeconfig } from './kubeconfig.ts';
import type { Claim, Container, EnvVar, KeyRef, Pod, Projection, Selection, Volume } from './objects.ts';
import { createVolumeDirectory } from './pod-user.ts';
import type { Command } from './process-group.ts';

/** Turns a container's specification into a local command, with directories in place of its volumes. */

const PRELOAD = new URL('./pod-network.ts', import.meta.url).href;

export interface NodeContext {
  readonly api: KubernetesApi;
  readonly access: Pick<ApiAccess, 'url' | 'ca'>;
  readonly directory: string;
  readonly dnsFile: string;
  readonly podUser: number | undefined;
  /** A built checkout of release 0.5.0, which is the image of that tag. */
  readonly released: string | undefined;
}

/** A pod, and what the stand-in has assigned to it. */
export interface Sandbox {
  readonly pod: Pod;
  readonly ip: string;
  readonly directory: string;
}

/** @throws if a Secret, ConfigMap or claim is missing, or if the container uses what the stand-in does not support */
export async function prepareContainer(node: NodeContext, sandbox: Sandbox, container: Container): Promise<Command> {
  if (container.command || container.envFrom) throw new Error('the stand-in supports neither command nor envFrom');
  const mounts = new Map<string, string>();
  for (const { name, mountPath, subPath = '' } of container.volumeMounts ?? []) {
    const volume = sandbox.pod.spec.volumes!.find((one) => one.name === name)!;
    mounts.set(mountPath, join(await mountVolume(node, sandbox, volume), subPath));
  }
  const env: Record<string, string> = {};
  const expand = (text: string) => text.replace(/\$\((\w+)\)/g, (reference, name: string) => env[name] ?? reference);
  for (const variable of container.env ?? []) {
    env[variable.name] = variable.valueFrom
      ? await readVariable(node, sandbox, variable)
      : expand(variable.value ?? '');
  }
  const local = (text: string) => toLocalPath(text, mounts);
  return {
    program: process.execPath,
    args: [
      '--import',
      PRELOAD,
      entryPointOf(container, node.released)!,
      ...(container.args ?? []).map(expand).map(local),
    ],
    cwd: sandbox.directory,
    user: node.podUser,
    env: {
      PATH: process.env.PATH,
      HOME: sandbox.directory,
      HOSTNAME: sandbox.pod.metadata.name,
      STAND_IN_POD_IP: sandbox.ip,
      STAND_IN_NAMESPACE: sandbox.pod.metadata.namespace,
      STAND_IN_DNS_FILE: node.dnsFile,
      // An actor that waits for the CPU has not stalled.
      ...(container.args?.[0] === 'start' && { POTOROO_SUPERVISION__STALL_TIMEOUT_MS: '60000' }),
      ...apiEnvironment(node, sandbox, mounts.get(SERVICE_ACCOUNT_DIRECTORY)),
      ...Object.fromEntries(Object.entries(env).map(([name, value]) => [name, local(value)])),
    },
  };
}

/** Another command of the same image, with the container's variables and volumes. */
export function withArguments(command: Command, args: readonly string[]): Command {
  const script = command.args[command.args.indexOf(PRELOAD) + 1]!;
  return { ...command, args: ['--import', PRELOAD, script === ONE_THREAD_BIN ? BIN : script, ...args] };
}

/** A kubelet rewrites these files while the pod runs. */
export async function refreshDownwardVolumes(node: NodeContext, sandbox: Sandbox): Promise<void> {
  for (const volume of sandbox.pod.spec.volumes ?? []) if (volume.downwardAPI) await mountVolume(node, sandbox, volume);
}

/** Rewrites a path below a mount point, also after `--option=`. Any other path would be one of this machine. */
function toLocalPath(text: string, mounts: ReadonlyMap<string, string>): string {
  const [, option = '', path] = /^(--[\w-]+=)?(\/.*)$/.exec(text) ?? [];
  if (path === undefined) return text;
  const [mountPath] = [...mounts.keys()]
    .filter((one) => `${path}/`.startsWith(`${one}/`))
    .sort((a, b) => b.length - a.length);
  if (mountPath === undefined) throw new Error(`${path} is not on a volume of the container`);
  return option + mounts.get(mountPath) + path.slice(mountPath.length);
}

/** Client libraries get the token through KUBECONFIG, because its fixed path cannot be mounted here. */
function apiEnvironment({ access }: NodeContext, sandbox: Sandbox, account: string | undefined): NodeJS.ProcessEnv {
  if (account === undefined) return {};
  const kubeconfig = join(account, 'kubeconfig');
  const token = readFileSync(join(account, 'token'), 'utf8');
  writeKubeconfig(kubeconfig, { ...access, token }, sandbox.pod.metadata.namespace);
  const { hostname, port } = new URL(access.url);
  return { KUBERNETES_SERVICE_HOST: hostname, KUBERNETES_SERVICE_PORT: port, KUBECONFIG: kubeconfig };
}

async function readVariable(node: NodeContext, sandbox: Sandbox, { name, valueFrom }: EnvVar): Promise<string> {
  const { fieldRef, secretKeyRef, configMapKeyRef } = valueFrom!;
  if (fieldRef) return readField(sandbox, fieldRef.fieldPath);
  const ref: KeyRef | undefined = secretKeyRef ?? configMapKeyRef;
  if (ref === undefined) throw new Error(`the stand-in does not support the source of ${name}`);
  const selection = { name: ref.name, items: [{ key: ref.key, path: name }] };
  const files = await readEntries(node, sandbox, secretKeyRef ? 'secrets' : 'configmaps', selection);
  return files[0]![1].toString();
}

function readField({ pod, ip }: Sandbox, path: string): string {
  const [, map, key] = /^metadata\.(labels|annotations)\['(.+)'\]$/.exec(path) ?? [];
  if (map !== undefined) return pod.metadata[map as 'labels' | 'annotations']?.[key!] ?? '';
  const { name, namespace, uid } = pod.metadata;
  const fields = { 'metadata.name': name, 'metadata.namespace': namespace, 'metadata.uid': uid, 'status.podIP': ip };
  if (!Object.hasOwn(fields, path)) throw new Error(`the stand-in does not support the field ${path}`);
  return fields[path as keyof typeof fields];
}

/** Returns the directory of a volume. That of a claim outlives the pod. */
async function mountVolume(node: NodeContext, sandbox: Sandbox, volume: Volume): Promise<string> {
  const { secret, configMap, downwardAPI, projected, persistentVolumeClaim: claim } = volume;
  const directory = claim ? await provisionClaim(node, sandbox, claim.claimName) : join(sandbox.directory, volume.name);
  createVolumeDirectory(directory, node.podUser);
  if (claim || volume.emptyDir) return directory;
  const sources = projected?.sources ?? [
    { secret: secret && { ...secret, name: secret.secretName }, configMap, downwardAPI },
  ];
  const mode = (projected ?? secret ?? configMap)?.defaultMode ?? 0o644;
  for (const source of sources) {
    for (const [name, content] of await project(node, sandbox, source))
      writeMounted(join(directory, name), content, mode);
  }
  return directory;
}

/** Binds a claim and returns its directory, which begins as a copy of its data source. */
async function provisionClaim(node: NodeContext, sandbox: Sandbox, name: string): Promise<string> {
  const { metadata, spec, status } = await read<Claim>(node, sandbox, 'persistentvolumeclaims', name);
  const directory = join(node.directory, 'claims', metadata.uid.slice(0, 8));
  if (spec.dataSource && !existsSync(directory)) {
    execFileSync('cp', ['-a', await provisionClaim(node, sandbox, spec.dataSource.name), directory]);
  }
  if (status.phase !== 'Bound') {
    const path = `/api/v1/namespaces/${metadata.namespace}/persistentvolumeclaims/${name}/status`;
    await node.api.request('PATCH', path, { status: { phase: 'Bound' } }, 'application/merge-patch+json');
  }
  return directory;
}

/** In a cluster, root owns these files and the pod reads them through its group. Other users here must not. */
function writeMounted(path: string, content: string | Buffer, mode: number): void {
  rmSync(path, { force: true });
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  chmodSync(path, process.getuid!() === 0 ? mode & 0o770 : mode & 0o700);
}

type File = readonly [path: string, content: string | Buffer];

async function project(node: NodeContext, sandbox: Sandbox, source: Projection): Promise<File[]> {
  const { secret, configMap, downwardAPI, serviceAccountToken } = source;
  if (secret) return readEntries(node, sandbox, 'secrets', secret);
  if (configMap) return readEntries(node, sandbox, 'configmaps', configMap);
  if (downwardAPI) return downwardAPI.items.map(({ path, fieldRef }) => [path, readField(sandbox, fieldRef.fieldPath)]);
  if (!serviceAccountToken) throw new Error('the stand-in does not support this kind of volume');
  const { metadata, spec } = sandbox.pod;
  const path = `/api/v1/namespaces/${metadata.namespace}/serviceaccounts/${spec.serviceAccountName}/token`;
  const boundObjectRef = { apiVersion: 'v1', kind: 'Pod', name: metadata.name, uid: metadata.uid };
  const { status } = await node.api.request<{ status: { token: string } }>('POST', path, { spec: { boundObjectRef } });
  return [[serviceAccountToken.path, status.token]];
}

async function readEntries(
  node: NodeContext,
  sandbox: Sandbox,
  kind: 'secrets' | 'configmaps',
  { name, items }: Selection & { readonly name: string },
): Promise<File[]> {
  const { data = {}, binaryData } = await read<Record<string, Record<string, string>>>(node, sandbox, kind, name);
  const entries = { ...data, ...binaryData };
  return (items ?? Object.keys(entries).map((key) => ({ key, path: key }))).map(({ key, path }) => {
    if (entries[key] === undefined) throw new Error(`${kind}/${name} has no entry ${key}`);
    return [path, Buffer.from(entries[key], kind === 'configmaps' && key in data ? 'utf8' : 'base64')];
  });
}

function read<T>({ api }: NodeContext, { pod }: Sandbox, kind: string, name: string): Promise<T> {
  return api.request<T>('GET', `/api/v1/namespaces/${pod.metadata.namespace}/${kind}/${name}`);
}
