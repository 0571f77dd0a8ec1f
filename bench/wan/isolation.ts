import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { networkInterfaces } from 'node:os';

/** The Debian package of each program. */
const PROGRAMS = {
  unshare: 'util-linux',
  nsenter: 'util-linux',
  ip: 'iproute2',
  vde_switch: 'vde-switch',
  wirefilter: 'vde-wirefilter',
};

/** What this machine lacks to run test hosts, with the remedies. */
export function findMissing(): string[] {
  if (process.platform !== 'linux') return ['Linux'];
  const succeeds = (program: string, ...words: string[]): boolean => spawnSync(program, words).status === 0;
  const programs = Object.entries(PROGRAMS).filter(([program]) => !succeeds('/bin/sh', '-c', `command -v ${program}`));
  const missing = programs.map(([program, name]) => `the program ${program} (on Debian: apt install ${name})`);
  if (process.getuid?.() !== 0) missing.push('root, to create network namespaces');
  if (missing.length > 0 || succeeds('unshare', '--net', 'ip', 'tuntap', 'add', 'probe', 'mode', 'tap')) return missing;
  return [
    'permission to create network namespaces and TAP devices (in a container: SYS_ADMIN, NET_ADMIN and /dev/net/tun)',
  ];
}

/**
 * Runs `use` in a new network namespace, which has no route to the machine's networks. A process cannot change its
 * namespace, so the benchmark starts itself again there and ends with the exit code of that copy.
 */
export async function runIsolated(benchmark: string, use: () => Promise<void>): Promise<void> {
  // The copy has a channel to its parent, and no interface of a new namespace is up.
  if (process.channel !== undefined && Object.keys(networkInterfaces()).length === 0) {
    process.once('disconnect', () => process.kill(process.pid)).channel?.unref();
    execFileSync('ip', ['link', 'set', 'lo', 'up']);
    return use();
  }
  const [node, script, ...options] = process.argv;
  const copy = spawn('unshare', ['--net', node!, script!, benchmark, ...options], {
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    env: { ...process.env, NO_PROXY: '*', no_proxy: '*' },
  });
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => copy.kill());
  process.exitCode = (await once(copy, 'exit'))[0] ?? 1;
}
