import assert from 'node:assert/strict';
import { once } from 'node:events';
import { cpSync, readFileSync } from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isSettled } from '#actors/pocket/relay/earnings/earnings.ts';
import { readEarnings } from '#cli/relays/earnings-command.ts';
import { homeLayout } from '#config/home-layout.ts';
import { createKey } from '#keys/keystore.ts';
import { chooseAdditionalPorts } from '#local-network/ports.ts';
import { NO_VALKEY, ValkeyServer } from '#runtime/io/valkey/testing/server.ts';
import { potoroo } from '#test/support/command.ts';
import { listenLocally } from '#test/support/http.ts';
import { type Fixture, startBackend } from '#test/support/relays/fixture.ts';
import { CLAIM_OPEN, PROOF_OPEN, type RelayChain, SESSION } from '../relay-chain.ts';
import { createRole, stake } from '../roles.ts';
import { applicationKey, gatewayUrl, RELAYED_SERVICE } from './node.ts';

/** Two relayers of one servicer on Valkey, under load: the claiming one is killed, and then Valkey. See ../README.md. */

const CLIENTS = 4;
const PAUSE_MS = 20;
const ANSWERS = 25;

/** Hands each connection to the next port that accepts it. */
function createBalancer(ports: readonly number[]): Server {
  let turn = 0;
  return createServer(async (client) => {
    client.on('error', () => undefined);
    const first = turn++;
    for (let i = 0; i < ports.length; i++) {
      const relayer = connect(ports[(first + i) % ports.length]!, '127.0.0.1').on('error', () => undefined);
      if (!(await once(relayer, 'connect').catch(() => null))) continue;
      relayer
        .on('close', () => client.destroy())
        .pipe(client.on('close', () => relayer.destroy()))
        .pipe(relayer);
      return;
    }
    client.destroy();
  });
}

/** Sends relays, and counts those that a relayer answers. */
class Traffic {
  answered = 0;
  #sent = 0;
  readonly #chain: RelayChain;
  readonly #servicer: string;

  constructor(chain: RelayChain, servicer: string) {
    this.#chain = chain;
    this.#servicer = servicer;
  }

  /** Loads the gateway. The relayers must answer before the fault, and after it. */
  async around(fault?: () => Promise<unknown>): Promise<void> {
    let isLoading = true;
    const clients = Array.from({ length: CLIENTS }, async () => {
      for (; isLoading; await sleep(PAUSE_MS)) {
        // One client would stay with one servicer, which need not be that of the relayers.
        const headers = { 'relay-client': String(this.#sent++) };
        const answer = await fetch(`${gatewayUrl(this.#chain)}/v1/${RELAYED_SERVICE}`, { headers }).then(
          (response) => response.text(),
          String,
        );
        if (answer.startsWith('/relayer-')) this.answered++;
      }
    });
    const answers = (goal = this.answered + ANSWERS) =>
      this.#chain.network.until('answers', () => this.answered >= goal);
    try {
      await answers();
      await fault?.().then(() => answers());
    } finally {
      isLoading = false;
      await Promise.all(clients);
    }
  }

  /** Sends one relay on a new connection, and returns the error output. */
  async sendOne(): Promise<string> {
    const options = ['--servicer', this.#servicer, '--node', this.#chain.network.node(1).rpc_url];
    const { code, stderr } = await potoroo('relay', 'send', applicationKey(this.#chain), RELAYED_SERVICE, ...options);
    if (code === 0) this.answered++;
    return stderr;
  }
}

/** Stakes the servicer. Its relayers are not started yet. */
async function createRelayers(fixture: Fixture, chain: RelayChain, valkeyUrl: string) {
  const { directory } = fixture;
  /** The backend answers with its path, which tells who served the relay. */
  const executed = new Map<string, number>();
  const backend = await startBackend(fixture, ({ url }, response) => {
    executed.set(url!, (executed.get(url!) ?? 0) + 1);
    response.end(url);
  });
  const ports = await chooseAdditionalPorts([], 2);
  const key = await createKey(join(directory, 'relayer-keys'), { unencrypted: true });
  const [first, second] = ports.map((port, i) => {
    const [home, path] = [join(directory, `relayer-${i}`), `/relayer-${i}`];
    cpSync(join(directory, 'relayer-keys'), homeLayout(home).servicerKeys, { recursive: true });
    const services = { [RELAYED_SERVICE]: { url: backend + path } };
    return {
      managed: createRole(fixture, chain, 'servicer', { home, port, services, valkey_url: valkeyUrl }),
      readiness: async () => (await fetch(`http://127.0.0.1:${port}/v1/ready`)).status,
      hasClaimed: () => /now claims/.test(readFileSync(`${home}.log`, 'utf8')),
      executed: () => executed.get(path) ?? 0,
      earnings: () => readEarnings(homeLayout(home).relays),
    };
  });
  const balancer = createBalancer(ports);
  fixture.defer(() => balancer.close());
  await stake(chain, 'servicer', key, RELAYED_SERVICE, await listenLocally(balancer));
  return { servicer: key.address, first: first!, second: second! };
}

/**
 * Relays must be refused with RELAY_STORE_DOWN while Valkey is down. Every answered relay must be in a claim, and
 * every claim must be proved, paid and counted by one relayer.
 */
export async function checkRelayers(
  fixture: Fixture,
  chain: RelayChain,
  { isCluster }: { readonly isCluster: boolean },
): Promise<void> {
  assert.ok(!NO_VALKEY, String(NO_VALKEY));
  const { network } = chain;
  const valkeys = isCluster ? await ValkeyServer.startCluster() : [await ValkeyServer.start()];
  for (const valkey of valkeys) fixture.defer(() => valkey.stop());
  const { servicer, first, second } = await createRelayers(fixture, chain, valkeys[0]!.url);
  const traffic = new Traffic(chain, servicer);
  await first.managed.start();
  const start = await chain.nextSession();
  const seat = { servicer, application: network.status.relays!.gateway.address, service: RELAYED_SERVICE };
  chain.expected.push(...[0, 1, 2].map((session) => ({ ...seat, session_height: start + session * SESSION })));
  await traffic.around();
  await chain.commitSubmissions(start + CLAIM_OPEN);
  assert.ok(first.hasClaimed());

  // It starts only now, so that it can prove that claim only by taking it over.
  await second.managed.start();
  await traffic.around(async () => {
    // A gateway keeps its connection, so new ones are needed to reach the other relayer.
    await network.until('relays at both relayers', async () => second.executed() > 0 || void (await traffic.sendOne()));
    await first.managed.end('SIGKILL');
  });
  await chain.commitSubmissions(start + PROOF_OPEN);
  assert.ok(second.hasClaimed());

  await traffic.around(async () => {
    for (const valkey of valkeys) await valkey.kill();
    await network.until('the refusal', async () => /RELAY_STORE_DOWN/.test(await traffic.sendOne()));
    assert.equal(await second.readiness(), 503);
    for (const valkey of valkeys) await valkey.restart();
    await network.until('readiness', async () => (await second.readiness()) === 200);
  });
  await first.managed.start();
  await chain.settle();
  chain.expected.length = 0;

  const { answered } = traffic;
  const areSettled = () => [first, second].every(({ earnings }) => earnings().sessions.every(isSettled));
  const total = (field: 'relays' | 'lost') => first.earnings().settled[field] + second.earnings().settled[field];
  await network.until('the earnings', () => total('relays') >= answered && areSettled());
  await Promise.all([first, second].map(({ managed }) => managed.end('SIGTERM')));
  // A root ends with its number of relays.
  const counts = chain.submissions.claimsOf(servicer).map(({ root }) => Number.parseInt(root.slice(-16), 16));
  const inClaims = counts.reduce((sum, relays) => sum + relays, 0);
  const executed = first.executed() + second.executed();
  console.log(`${executed} relays executed, ${answered} answered, ${inClaims} in ${counts.length} claims`);
  assert.ok(answered <= inClaims && inClaims <= executed, 'every answered relay is in a claim');
  assert.deepEqual([total('relays'), total('lost')], [inClaims, 0], 'every claim is paid, and counted by one relayer');
}
