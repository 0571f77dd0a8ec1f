import { join } from 'node:path';
import { type ConsensusStart, consensusConfigSchema } from '#actors/pocket/consensus/config.ts';
import consensus from '#actors/pocket/consensus/index.ts';
import { consensusProtocol } from '#actors/pocket/consensus/protocol.ts';
import { NETWORK_ID } from '#actors/pocket/consensus/testing/settings.ts';
import { p2pProtocol } from '#actors/pocket/p2p/protocol.ts';
import { persistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import type { SignerStart } from '#actors/pocket/signer/config.ts';
import signer from '#actors/pocket/signer/index.ts';
import { utilityProtocol } from '#actors/pocket/utility/protocol.ts';
import { type ConsensusMessage, decodeConsensusMessage, encodeConsensusMessage } from '#chain/consensus/consensus.ts';
import { firstEpoch } from '#chain/consensus/epochs.ts';
import type { ValidatorSet } from '#chain/consensus/validators.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { createKey } from '#keys/keystore.ts';
import { type Behaviour, type Context, defineActor, type Observation, type Peer } from '#runtime/actor/actor.ts';
import { CodedError } from '#runtime/errors.ts';
import { defineProtocol, type Protocol } from '#runtime/messaging/protocol.ts';
import { ignored, unasked } from '#runtime/testing/actors/unasked.ts';
import { type HostedActor, SingleThreadHost } from '#runtime/testing/single-thread.ts';
import { GENESIS_MS } from '../../kit/timeline.ts';
import { Disk } from './disk.ts';

/** The configurations of the real actors. */
interface OwnConfigs {
  readonly signer: SignerStart;
  readonly consensus: ConsensusStart;
}

/**
 * One validator with the real signer and consensus actors in virtual time. Its key and record are real files, and its
 * database and ledger are the simulator's. The test acts as its network.
 */
export class HostedValidator {
  readonly disk: Disk;
  readonly host: SingleThreadHost;
  /** Path of its consensus journal. */
  readonly journal: string;
  /** Path of its signer's record. */
  readonly record: string;
  /** The messages that it has sent, in order. */
  readonly sent: ConsensusMessage[] = [];
  /** How often consensus has looked for missing changes of the validator set. */
  gapChecks = 0;
  #store: Context<typeof persistenceProtocol, unknown> | undefined;
  #network: Context<typeof p2pProtocol, unknown> | undefined;
  #ledger: Context<typeof utilityProtocol, unknown> | undefined;
  #probe: Context<typeof PROBE, unknown> | undefined;

  private constructor(validators: ValidatorSet, own: OwnConfigs) {
    this.journal = own.consensus.consensus.journal_file;
    this.record = own.signer.signer.record_file;
    const configs = new Map<string, unknown>(Object.entries(own));
    this.disk = new Disk(validators);
    const definitions = [signer, this.#persistence(), this.#utility(), this.#p2p(), consensus, this.#observer()];
    const actors = definitions.map((definition) => ({
      definition,
      config: configs.get(definition.protocol.name) ?? {},
    })) as unknown as HostedActor[];
    this.host = new SingleThreadHost(actors, { seed: 1n, startMs: GENESIS_MS });
  }

  /**
   * @param home the directory of its key and its record, which may exist from an earlier run
   * @param genesis further fields of its genesis file
   * @param config further keys of the section `consensus`
   */
  static async start(
    home: string,
    validators: ValidatorSet,
    seed: Uint8Array,
    genesis = {},
    config = {},
  ): Promise<HostedValidator> {
    const { path } = await createKey(home, { unencrypted: true, name: 'validator', seed });
    const own: OwnConfigs = {
      signer: {
        signer: {
          key_file: path,
          record_file: join(home, 'record'),
          password_file: '',
          remote: '',
          remote_key_file: '',
        },
        networkId: NETWORK_ID,
        validators: validators.list,
      },
      consensus: {
        consensus: consensusConfigSchema.parse({ journal_file: join(home, 'consensus', 'journal'), ...config }),
        genesis: parseGenesis(genesisOf(validators, genesis)),
        version: 'test',
      },
    };
    const validator = new HostedValidator(validators, own);
    await validator.host.start();
    return validator;
  }

  get consensus(): Peer<typeof consensusProtocol> {
    return this.#probe!.peer(consensusProtocol);
  }

  /** Delivers messages of other validators, and processes their immediate effects. */
  async receive(...messages: ConsensusMessage[]): Promise<void> {
    for (const message of messages) {
      this.#network?.emit('consensusMessage', { from: message.address, message: encodeConsensusMessage(message) });
      await this.host.advance(1);
    }
  }

  async reportPeers(addresses: Uint8Array[]): Promise<void> {
    this.#network!.emit('connected', { validators: addresses.length, addresses });
    await this.host.advance(1);
  }

  async reportMempool(transactions: number): Promise<void> {
    this.#ledger!.emit('mempool', { transactions, bytes: transactions, height: BigInt(this.disk.committed.length) });
    await this.host.advance(1);
  }

  async reportDamagedChange(): Promise<void> {
    this.#store!.emit('changeDamaged', {});
    await this.host.advance(1);
  }

  /** Advances virtual time until it has sent a matching message. @throws after `limitMs` */
  async waitForSent(wanted: (message: ConsensusMessage) => boolean, limitMs: number): Promise<ConsensusMessage> {
    for (const endMs = this.host.clock.now() + limitMs; this.host.clock.now() < endMs; await this.host.advance(10)) {
      const found = this.sent.find(wanted);
      if (found) return found;
    }
    throw new Error(`no such message within ${limitMs} ms of virtual time`);
  }

  /** Kills the actors in this order, and restarts them in a node's order. @param meanwhile runs while they are down */
  async replace(names: readonly string[], meanwhile: () => void = () => undefined): Promise<void> {
    for (const name of names) await this.host.kill(name);
    meanwhile();
    for (const name of ORDER.filter((one) => names.includes(one))) await this.host.restart(name);
  }

  /** The sum of a metric of an actor's current incarnation, over the series with this label value. */
  async metric(actor: string, name: string, label = ''): Promise<number> {
    const observed = await this.answer(this.#probe!.observe(1_000));
    const metrics = observed.find((one) => one.actor === actor)?.metrics as Observation['metrics'];
    const values = metrics.find((metric) => metric.name === name)?.values ?? [];
    const wanted = values.filter(({ labels }) => label === '' || Object.values(labels).includes(label));
    return wanted.reduce((sum, { value }) => sum + value, 0);
  }

  /** The state that its consensus actor reports. */
  state() {
    return this.answer(this.consensus.ask('state', {}));
  }

  /** Awaits a request to an actor while virtual time advances. */
  async answer<T>(asked: Promise<T>): Promise<T> {
    asked.catch(() => undefined); // awaited below
    await this.host.advance(1);
    return asked;
  }

  #persistence() {
    const { disk } = this;
    // One endless epoch gives it the leader's policy of the latest protocol version.
    const epoch = { ...firstEpoch(1n, disk.state.validators.list), lastHeight: 1n << 60n };
    const actor = stubActor(persistenceProtocol, {
      tip: () => ({ ...disk.tip(), epoch }),
      save: ({ blockHash }) => {
        disk.stage(disk.require(blockHash));
        return {};
      },
      commit: ({ blockHash, commitQc }) => {
        disk.commit(blockHash.slice(), commitQc.slice());
        const { height, validators } = disk.tip();
        return { height, validators, epoch };
      },
      block: ({ blockHash }) => ({ block: disk.find(blockHash) }),
      historyPolicy: () => ({ retention: 'archive', startFrom: 'genesis', stateFrom: 0n, joiningUntil: 0n }) as const,
      changeGap: () => {
        this.gapChecks++;
        return { gap: null };
      },
      changes: () => ({ headers: [], next: null, setBefore: new Uint8Array() }),
      headers: () => ({ headers: [] }),
    });
    const start = (context: Context<typeof persistenceProtocol, unknown>) => {
      this.#store = context;
      return actor.start();
    };
    return { ...actor, start };
  }

  #utility() {
    const { disk } = this;
    const actor = stubActor(utilityProtocol, {
      propose: (plan) => disk.propose(copied(plan), []),
      executeRun: ({ blocks }) => ({ executed: disk.executeRun(blocks.map((block) => block.slice())) }),
      execute: ({ block }) => {
        disk.check(block.slice());
        disk.stage(block.slice());
        return { blockHash: new Uint8Array(32) };
      },
    });
    const start = (context: Context<typeof utilityProtocol, unknown>) => {
      this.#ledger = context;
      return actor.start();
    };
    return { ...actor, start };
  }

  #p2p() {
    const onSent = ({ message }: { message: Uint8Array }): void => {
      this.sent.push(decodeConsensusMessage(message.slice()));
    };
    return defineActor({
      protocol: p2pProtocol,
      uses: [],
      listens: [],
      start: (context: Context<typeof p2pProtocol, unknown>) => {
        this.#network = context;
        return {
          tell: {
            ...ignored(p2pProtocol),
            broadcast: onSent,
            broadcastByReference: onSent,
            send: onSent,
            remind: onSent,
          },
          ask: { ...unasked(p2pProtocol), request: unreachable },
          stop: () => undefined,
        };
      },
    });
  }

  #observer() {
    return defineActor({
      protocol: PROBE,
      uses: [consensusProtocol],
      listens: [],
      observes: true,
      start: (context: Context<typeof PROBE, unknown>) => {
        this.#probe = context;
        return { tell: {}, ask: {}, stop: () => undefined };
      },
    });
  }
}

const ORDER = ['signer', 'persistence', 'p2p', 'utility', 'consensus'];

const PROBE = defineProtocol('probe', {});

/** An actor that serves these requests and no others. */
function stubActor<P extends Protocol>(protocol: P, ask: Partial<Behaviour<P>['ask']>) {
  const behaviour = { tell: ignored(protocol), ask: { ...unasked(protocol), ...ask }, stop: () => undefined };
  return { protocol, uses: [], listens: [], start: () => behaviour };
}

function genesisOf(validators: ValidatorSet, fields: object): string {
  return JSON.stringify({
    genesis_time: new Date(GENESIS_MS).toISOString(),
    chain_id: NETWORK_ID,
    accounts: [],
    validators: validators.list.map(({ address, publicKey, serviceUrl }) => ({
      address: toHex(address),
      public_key: toHex(publicKey),
      service_url: serviceUrl,
      staked_amount: '1',
      output: toHex(address),
    })),
    ...fields,
  });
}

function unreachable(): never {
  throw new CodedError('PEER_UNREACHABLE', 'nobody else has blocks');
}

/** Copies the byte arrays, which are views into a frame. */
function copied<T extends object>(fields: T): T {
  const entries = Object.entries(fields).map(([name, value]) => [
    name,
    value instanceof Uint8Array ? Uint8Array.from(value) : value,
  ]);
  return Object.fromEntries(entries) as T;
}
