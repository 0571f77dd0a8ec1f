/**
 * Runs the instructions of deploy/docker/Dockerfile without a container engine, on a copy of the build context, and
 * starts a node from the result as the image's user. Each stage is a temporary directory, to which the absolute paths
 * of the instructions are redirected. The Node.js of this machine stands in for the base image. Like a Docker build, it
 * needs root.
 */
import assert from 'node:assert/strict';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { findCommit } from '../build/commit.mjs';
import { contextFiles, parseDockerfile } from './dockerfile.mjs';

const root = join(import.meta.dirname, '../..');
const DOCKERFILE = join(root, 'deploy/docker/Dockerfile');
const START_TIMEOUT_MS = 120_000;
const POLL_MS = 500;

const commit = findCommit(root);
/** In a Git worktree, .git is a file and the context has no commit. The documented build argument supplies it. */
const BUILD_ARGUMENTS = existsSync(join(root, '.git', 'HEAD')) ? {} : { POTOROO_COMMIT: commit };

const scratch = mkdtempSync(join(tmpdir(), 'potoroo-image-'));
chmodSync(scratch, 0o755);
const stages = [];

function redirect(stage, text) {
  return text.replaceAll(/(?<=^|[\s=])\/(?=\w)/g, `${stage.root}/`);
}

const INSTRUCTIONS = {
  FROM(_previous, argument) {
    const directory = join(scratch, `stage-${stages.length}`);
    const prefix = join(directory, 'usr/local');
    mkdirSync(join(prefix, 'lib'), { recursive: true });
    const env = { PATH: `${join(prefix, 'bin')}:${process.env.PATH}` };
    const buildEnv = { npm_config_prefix: prefix, npm_config_prefer_offline: 'true' };
    stages.push({ name: / AS (\S+)/.exec(argument)?.[1], root: directory, cwd: directory, env, buildEnv });
  },
  ARG(stage, name) {
    stage.buildEnv[name] = BUILD_ARGUMENTS[name];
  },
  ENV(stage, argument) {
    const [name, value] = redirect(stage, argument).split('=');
    stage.env[name] = value;
  },
  WORKDIR(stage, path) {
    stage.cwd = redirect(stage, path);
    mkdirSync(stage.cwd, { recursive: true });
  },
  COPY(stage, argument) {
    if (argument === '. .') {
      const files = contextFiles(root, readFileSync(`${DOCKERFILE}.dockerignore`, 'utf8'));
      for (const file of files) cpSync(join(root, file), join(stage.cwd, file));
      return;
    }
    const [, name, source, target] = /^--from=(\S+) (\S+) (\S+)$/.exec(argument) ?? assert.fail(`COPY ${argument}`);
    const from = stages.find((one) => one.name === name);
    cpSync(redirect(from, source), redirect(stage, target), { recursive: true });
  },
  RUN(stage, command) {
    const env = { ...process.env, ...stage.buildEnv, ...stage.env };
    execFileSync('sh', ['-c', redirect(stage, command)], { cwd: stage.cwd, env, ...stage.user });
  },
  USER(stage, argument) {
    const [uid, gid] = argument.split(':').map(Number);
    stage.user = { uid, gid };
  },
  HEALTHCHECK(stage, argument) {
    stage.healthcheck = JSON.parse(argument.split(' CMD ')[1]);
  },
  ENTRYPOINT(stage, argument) {
    stage.entrypoint = JSON.parse(argument);
  },
  CMD(stage, argument) {
    stage.command = JSON.parse(argument);
  },
  VOLUME() {},
  EXPOSE() {},
};

async function freePort() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  await once(server.close(), 'close');
  return port;
}

/** Creates a network of one validator in the image's home, and runs it until the image's health check passes. */
async function startImage({ entrypoint: [program], command, healthcheck, cwd, env, user }) {
  const options = { cwd, env, ...user, encoding: 'utf8' };
  const run = (...words) => execFileSync(program, words, options);
  if (commit !== undefined) assert.match(run('--version'), new RegExp(commit));

  const home = env.POTOROO_HOME;
  const port = await freePort();
  const key = JSON.parse(
    run('keys', 'create', '--name', 'validator', '--keys-dir', join(home, 'keys'), '--unencrypted', '--json'),
  );
  const members = ['--account', `${key.address}=1000000pokt`, '--validator', `${key.public_key}@127.0.0.1:${port}`];
  run('genesis', join(home, 'genesis.json'), '--chain-id', 'image', '--owner', 'referendum', ...members);
  const config = {
    log: { level: 'warn' },
    p2p: { listen: [`/ip4/127.0.0.1/tcp/${port}`] },
    rpc: { port: 0 },
    telemetry: { port: 0 },
  };
  execFileSync('tee', [join(home, 'config.json')], { ...options, input: JSON.stringify(config) });

  const node = spawn(program, command, { ...options, stdio: ['ignore', 'ignore', 'inherit'] });
  const exited = once(node, 'exit');
  try {
    const deadline = Date.now() + START_TIMEOUT_MS;
    for (;;) {
      await sleep(POLL_MS);
      const { status, stdout, stderr } = spawnSync(healthcheck[0], healthcheck.slice(1), options);
      if (status === 0) break;
      assert.ok(node.exitCode === null && Date.now() < deadline, `the health check fails:\n${stdout}${stderr}`);
    }
  } finally {
    node.kill('SIGTERM');
    await exited;
  }
  assert.equal(node.exitCode, 0, 'exit code after SIGTERM');
}

try {
  for (const { instruction, argument } of parseDockerfile(readFileSync(DOCKERFILE, 'utf8'))) {
    assert.ok(instruction in INSTRUCTIONS, `scripts/check/image.mjs does not implement ${instruction}`);
    INSTRUCTIONS[instruction](stages.at(-1), argument);
  }
  await startImage(stages.at(-1));
  console.error('container image: built, healthy, and stopped cleanly');
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
