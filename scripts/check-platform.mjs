/**
 * Runs before an install or a build, and says what will not work on this machine. It stops only a command that cannot
 * succeed: the libraries, and nodes with another PostgreSQL, need less than a default node.
 */
import { statSync } from 'node:fs';
import { release } from 'node:os';
import { requireSupportedNode } from '../bin/node-version.js';

const DARWIN_OF_MACOS_13 = 22;
const { arch, env, platform } = process;

/** The name of this platform if the embedded PostgreSQL does not run on it. */
function findPlatformWithoutDatabase() {
  if (!['linux', 'darwin'].includes(platform) || !['x64', 'arm64'].includes(arch)) return `${platform} on ${arch}`;
  if (platform === 'darwin') return Number.parseInt(release(), 10) < DARWIN_OF_MACOS_13 ? 'macOS before 13' : null;
  return process.report.getReport().header.glibcVersionRuntime ? null : 'Linux without glibc, such as Alpine';
}

function findProblem() {
  if (platform === 'win32') {
    return 'Nodes and tests do not run on Windows itself. Run `wsl --install`, install Node.js in WSL 2, and clone Potoroo below ~ there.';
  }
  const name = findPlatformWithoutDatabase();
  if (name !== null) {
    return (
      `The embedded PostgreSQL does not run on ${name}. Install PostgreSQL and set POTOROO_DATABASE__PROGRAMS to the ` +
      'directory with initdb and postgres, or use a server: npm start -- --database-url URL. The libraries need neither.'
    );
  }
  const hasFixedModes = /microsoft/i.test(release()) && (statSync(new URL(import.meta.url)).mode & 0o777) === 0o777;
  return hasFixedModes
    ? 'This Windows drive stores no permissions, so a node cannot keep its keys here. Clone Potoroo below ~ instead of /mnt.'
    : null;
}

/** True before an npm script that begins with `exec`, if npm will give it to cmd.exe. */
function lacksShell() {
  return (
    platform === 'win32' && !env.npm_config_script_shell && /^pre(start|test|bench|sim)/.test(env.npm_lifecycle_event)
  );
}

requireSupportedNode();
// scripts/prepare.mjs sets the variable after its own check.
const problem = env.POTOROO_BUILD_LATER ? null : findProblem();
if (problem !== null && lacksShell()) {
  console.error(`error PLATFORM_UNSUPPORTED: ${problem} See docs/start.md#platforms.`);
  process.exit(1);
}
if (problem !== null) console.error(`warning PLATFORM_UNSUPPORTED: ${problem} See docs/start.md#platforms.`);
