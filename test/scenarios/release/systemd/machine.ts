/** A machine with a real systemd, made of namespaces. It has no network but its own loopback, and leaves nothing behind. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { outputOf, retryUntil, runProgram } from '#test/support/command.ts';
import { ROOT } from '#test/support/pages.ts';
import { findProgram } from '#test/support/programs.ts';
import { RunningProcess } from '#test/support/running-command.ts';
import type { ScenarioContext } from '#test/support/scenario.ts';

const BOOT = join(ROOT, 'test/scenarios/release/systemd/boot.sh');
const NAMESPACES = ['--mount', '--pid', '--net', '--ipc', '--uts', '--cgroup'];
const PATH = '/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** Runs commands as root in /files, and returns their output. */
export type Shell = (commands: string) => Promise<string>;

/** The directory of this process's control group, in version 2. */
function ownControlGroup(): string | undefined {
  const mount = /^\S+ (\S+) cgroup2 rw/m.exec(readFileSync('/proc/mounts', 'utf8'))?.[1];
  const path = /^0::(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1];
  return mount && path && join(mount, path);
}

/** What this machine lacks to boot another. */
export async function findMissing(): Promise<string[]> {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return ['root on Linux'];
  const missing = ['sudo', 'unshare', 'nsenter', 'journalctl'].filter((one) => findProgram(one) === undefined);
  if (!existsSync('/lib/systemd/systemd')) missing.push('systemd');
  if (ownControlGroup() === undefined) missing.push('a writable cgroup2');
  // The root of a container is an overlay already, and may not create namespaces.
  if ((await runProgram(['unshare', ...NAMESPACES, '--fork', 'true'])).code !== 0) missing.push('namespaces');
  return missing;
}

/** @param files the directory that the machine has at /files */
export async function bootMachine(files: string, { directory, defer, onFailure }: ScenarioContext): Promise<Shell> {
  const group = mkdtempSync(join(ownControlGroup()!, 'potoroo-test-'));
  const root = join(directory, 'machine');
  mkdirSync(root);
  const unshare = ['unshare', ...NAMESPACES, '--fork', '--kill-child', 'sh', BOOT, root, files];
  const machine = new RunningProcess(['sh', '-c', 'echo $$ > "$0/cgroup.procs" && exec "$@"', group, ...unshare], {
    env: { PATH },
  });
  onFailure(() => machine.output);
  defer(async () => {
    await machine.end('SIGKILL');
    await retryUntil('the control group is empty', () => outputOf(['find', group, '-depth', '-type', 'd', '-delete']));
  });
  const shell: Shell = (commands) => {
    const init = readFileSync(`/proc/${machine.pid}/task/${machine.pid}/children`, 'utf8').trim();
    const script = `set -eu; exec 2>&1; cd /files\n${commands}`;
    return outputOf(['nsenter', '--target', init, '--all', 'bash', '--norc', '-c', script], { env: { PATH } });
  };
  // Until systemd runs in the new root, a command would reach the real machine's.
  const isUp = '[ -d /old ] && [ "$(cat /proc/1/comm)" = systemd ] || exit 1; systemctl is-active systemd-journald';
  await retryUntil(
    'systemd is up',
    () => shell(isUp),
    undefined,
    () => machine.assertRunning(),
  );
  return shell;
}
