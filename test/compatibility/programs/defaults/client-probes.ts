/** Each probe calls the public client without an option, and returns what the client did instead. */
import assert from 'node:assert/strict';
import type * as Sdk from '#sdk/client.ts';

export interface Setup {
  readonly sdk: typeof Sdk;
  /** The real node. */
  readonly node: Sdk.Transport;
  /** Makes a client whose requests all go to `respond`, whatever their URL. */
  connect(respond: Sdk.Transport, url?: string): Sdk.Client;
}

type Probe = (setup: Setup) => unknown;

const [ALICE, BOB, SEED, HASH] = ['a1'.repeat(20), 'b0'.repeat(20), '07'.repeat(32), '09'.repeat(32)];
const MNEMONIC = `${'abandon '.repeat(11)}about`;
/** Polls and backoff add a little to a limit, and may change freely. */
const RESOLUTION_S = 5;
const [BURST_READS, BURST_PAYMENTS] = [1_000, 100];

const hang: Sdk.Transport = ({ signal }) =>
  new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
const refuse: Sdk.Transport = () => Promise.reject(Object.assign(new Error('refused'), { code: 'ECONNREFUSED' }));
const transfer = ({ addressToBech32, messages, signerFromKey }: typeof Sdk): Sdk.Message =>
  messages.send({ from: signerFromKey(SEED).address, to: addressToBech32(BOB), amount: 1n });

/** The time until a call fails with this code, or with a relay's error that has it as its reason. */
async function secondsUntil(code: string, call: Promise<unknown>): Promise<string> {
  const startMs = performance.now();
  await assert.rejects(call, (error: Sdk.CodedError) => [error.code, error.data.reason].includes(code));
  return `${RESOLUTION_S * Math.round((performance.now() - startMs) / 1_000 / RESOLUTION_S)} s`;
}

/** A transport that also keeps its requests. */
function record(respond: Sdk.Transport): Sdk.Transport & { requests: Sdk.TransportRequest[] } {
  const requests: Sdk.TransportRequest[] = [];
  const transport: Sdk.Transport = (request) => {
    requests.push(request);
    return respond(request);
  };
  return Object.assign(transport, { requests });
}

function describe({ url, body }: Sdk.TransportRequest): unknown[] {
  const { pathname, search } = new URL(url);
  return [pathname + search, ...(body ? [JSON.parse(String(body))] : [])];
}

/** A probe of the last request of a query, which has the query's defaults. */
function requestOf(query: (client: Sdk.Client) => Promise<unknown>): Probe {
  return async ({ connect, node }) => {
    const transport = record(node);
    // The node may refuse the request of an earlier release.
    await Promise.allSettled([query(connect(transport))]);
    return describe(transport.requests.at(-1)!);
  };
}

/** Lets calls make their first requests. The calls are then abandoned, with the clock of their probe. */
const pause = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, 1_000));

async function lifetime({ sdk, connect, node }: Setup, options: Sdk.PrepareOptions): Promise<bigint> {
  const client = connect(node);
  return (await client.prepare(transfer(sdk), options)).validUntilHeight - (await client.height());
}

/** Sends a relay to the only servicer of a session. Nothing else in the session bears on a default. */
function relay(client: Sdk.Client, signer: Sdk.Signer, { body = '', computeUnits = 1n, host = 'servicer.invalid' }) {
  const actor = { address: BOB, serviceUrl: `https://${host}:443` } as Sdk.Actor;
  const parties = { application: actor, servicers: [actor], fishermen: [] };
  const service = { computeUnits, methods: [] };
  const session = { ...parties, sessionId: HASH, sessionHeight: 1n, numSessionBlocks: 1n, service };
  return client.relay(signer, { service: '0021', ...(body && { body }) }, { session });
}

/** What the signer of a relay is asked to sign. Undefined if the client refuses the relay before that. */
async function signedRelay({ sdk, connect }: Setup, fields: Parameters<typeof relay>[2]): Promise<unknown> {
  let asked: unknown;
  const sign = (_: Uint8Array, request: Sdk.SignRequest): never => {
    asked = request;
    throw new Error('declined');
  };
  await assert.rejects(relay(connect(refuse), { publicKey: sdk.signerFromKey(SEED).publicKey, sign }, fields));
  return asked;
}

/** By the name of an option in the declarations, or by a description if no option sets that behaviour. */
export const PROBES: Readonly<Record<string, Probe>> = {
  'ClientOptions.timeoutMs': ({ connect }) => secondsUntil('NODE_TIMEOUT', connect(hang).height({ retries: 0 })),
  async 'ClientOptions.retries'({ connect }) {
    const busy = record(async () => ({ status: 503, body: [] }));
    await assert.rejects(connect(busy).height());
    return busy.requests.length - 1;
  },
  async 'ClientOptions.maxBytes'({ connect }) {
    const chunk = new Uint8Array(2 ** 20);
    let acceptedMb = 0;
    function* endless(): Generator<Uint8Array> {
      for (; acceptedMb < 1_024; acceptedMb++) yield chunk;
    }
    await assert.rejects(connect(async () => ({ status: 200, body: endless() })).height(), { code: 'NODE_ANSWER' });
    return `${acceptedMb} MiB`;
  },
  async 'ClientOptions.headers'({ connect, node }) {
    const transport = record(node);
    await Promise.allSettled([connect(transport).balance(ALICE)]);
    return transport.requests.at(-1)!.headers;
  },
  'ClientOptions.connections': ({ connect, node }) => connect(node).limits.connections,
  async [`requests in flight, of ${BURST_READS} reads`]({ connect }) {
    const transport = record(hang);
    const client = connect(transport);
    const hashes = Array.from({ length: BURST_READS }, (_, index) => String(index).padStart(64, '0'));
    void Promise.allSettled(hashes.map((hash) => client.transaction(hash)));
    await pause();
    return transport.requests.length;
  },
  async [`requests that wait for a commit, of ${BURST_PAYMENTS} payments`]({ sdk, connect, node }) {
    const transport = record((request) => (request.url.includes('/broadcast_') ? hang(request) : node(request)));
    const [client, signer] = [connect(transport), sdk.signerFromKey(SEED)];
    const signed = await Promise.all(Array.from({ length: BURST_PAYMENTS }, () => client.sign(signer, transfer(sdk))));
    void Promise.allSettled(signed.map((one) => client.submit(one)));
    await pause();
    return transport.requests.filter(({ url }) => url.endsWith('/broadcast_tx_commit')).length;
  },

  'PrepareOptions.validForBlocks': async (setup) => [
    await lifetime(setup, {}),
    await lifetime(setup, { signsLater: true }),
  ],
  async 'PrepareOptions.maxFee'({ sdk, connect, node }) {
    return (await connect(node).prepare(transfer(sdk))).maxFee;
  },
  async 'SendOptions.allow'({ sdk, connect, node }) {
    const signer = sdk.signerFromKey(SEED);
    const burn = sdk.messages.send({ from: signer.address, to: '00'.repeat(20), amount: 1n });
    return connect(node)
      .sign(signer, burn)
      .then(
        () => 'signs a hazard',
        ({ code }) => code,
      );
  },
  async 'fields of a transaction'({ sdk, connect, node }) {
    return Object.keys(await connect(node).prepare(transfer(sdk))).sort();
  },
  async 'CommitOptions.stallMs'({ connect, node }) {
    const client = connect(node);
    const firstHeight = await client.height();
    const pending = { hash: HASH, firstHeight, lastHeight: firstHeight + 100n };
    return [
      await secondsUntil('TX_NOT_COMMITTED', client.waitForCommit(HASH)),
      await secondsUntil('TX_NOT_COMMITTED', client.waitForCommit(pending)),
    ];
  },
  'ReadinessOptions.startMs': ({ connect }) => secondsUntil('NODE_UNREACHABLE', connect(refuse).waitUntilReady()),
  async 'ReadinessOptions.syncingMs'({ connect, node }) {
    const notReady: Sdk.Transport = async (request) => {
      const { body, ...response } = await node(request);
      const health = JSON.parse(String(Buffer.concat(body as Uint8Array[])));
      return { ...response, body: [Buffer.from(JSON.stringify({ ...health, ready: false }))] };
    };
    return secondsUntil('NODE_SYNCING', connect(notReady).waitUntilReady());
  },

  'QueryOptions.height': requestOf((client) => client.balance(ALICE)),
  'request of history': requestOf((client) => client.history(ALICE).next()),
  'request of balanceHistory': requestOf((client) => client.balanceHistory(ALICE).next()),
  'request of balanceChanges': requestOf((client) => client.balanceChanges().next()),
  'request of referenda': requestOf((client) => client.referenda()),
  async 'SubscribeOptions.maxOutageMs'({ connect, node }) {
    let respond = node;
    const client = connect((request) => respond(request));
    await client.height();
    respond = refuse;
    return secondsUntil('NODE_UNREACHABLE', client.subscribe({ events: ['block'] }).next());
  },
  async 'SubscribeOptions.from'({ connect, node }) {
    const transport = record((request) => (request.url.includes('/subscribe') ? hang(request) : node(request)));
    const client = connect(transport);
    const height = await client.height();
    void Promise.allSettled([client.subscribe({ events: ['block'] }).next()]);
    await pause();
    return `the height + ${BigInt(new URL(transport.requests.at(-1)!.url).searchParams.get('from')!) - height}`;
  },

  'request of a relay': async (setup) => [await signedRelay(setup, {}), await signedRelay(setup, { body: '{}' })],
  'RelayOptions.timeoutMs': ({ sdk, connect }) =>
    secondsUntil('HTTP_TIMEOUT', relay(connect(hang), sdk.signerFromKey(SEED), {})),
  async 'RelayOptions.maxComputeUnits'(setup) {
    let most = 0n;
    for (let bit = 2n ** 24n; bit > 0n; bit /= 2n)
      if (await signedRelay(setup, { computeUnits: most + bit })) most += bit;
    return most;
  },
  async 'RelayOptions.allowPrivate'({ sdk, connect }) {
    const failureWith = (nodeUrl: string): Promise<unknown> =>
      relay(connect(refuse, nodeUrl), sdk.signerFromKey(SEED), { host: 'servicer.localhost' }).catch(
        ({ data }) => data.reason,
      );
    return [await failureWith('http://node.invalid'), await failureWith('http://node.localhost')];
  },

  'MnemonicOptions.index': ({ sdk }) => sdk.signerFromMnemonic(MNEMONIC).address,
  'words of a mnemonic': ({ sdk }) => sdk.createMnemonic().split(' ').length,
  'addressToBech32.prefix': ({ sdk }) => sdk.addressToBech32(ALICE),
  'fields of messages': ({ sdk: { messages, signerFromKey } }) => {
    const signer = ALICE;
    const { publicKey } = signerFromKey(SEED);
    return {
      send: messages.send({ from: signer, to: BOB, amount: 1n }),
      ibcTransfer: messages.ibcTransfer({ from: signer, channel: 'channel-0', receiver: 'other', amount: 1n }),
      stake: messages.stake({ signer, actorType: 'application', publicKey, amount: 1n, chains: ['0021'] }),
      unstake: messages.unstake({ signer, actorType: 'validator' }),
      delegate: messages.delegate({ signer, gateway: BOB }),
      createGroup: messages.createGroup({ signer, members: [BOB], threshold: 1, delayBlocks: 0n }),
      withdrawStake: messages.withdrawStake({ signer, validator: BOB }),
    };
  },
};
