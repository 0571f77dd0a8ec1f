import { databaseConfigSchema } from '#actors/pocket/persistence/config.ts';
import persistence from '#actors/pocket/persistence/index.ts';
import type { PersistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import type { TestServer } from '#actors/pocket/persistence/testing/harness.ts';
import { utilityConfigSchema } from '#actors/pocket/utility/config.ts';
import utility from '#actors/pocket/utility/index.ts';
import type { DeliveryStatus, DryRunReply, SubmitResult, UtilityProtocol } from '#actors/pocket/utility/protocol.ts';
import { submitResults } from '#actors/pocket/utility/protocol.ts';
import { decodeBlock } from '#chain/blocks/block.ts';
import { encodeQc, STEP_COMMIT } from '#chain/consensus/consensus.ts';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import type { Behaviour, Envelope, Peer } from '#runtime/actor/actor.ts';
import { systemClock } from '#runtime/clock.ts';
import { keptText } from '#runtime/io/files/testing/kept-text.ts';
import type { Protocol } from '#runtime/messaging/protocol.ts';
import { type Frame, FrameCodec } from '#runtime/messaging/wire.ts';
import { testContext } from '#runtime/testing/context.ts';
import { beaconAfter } from './real-ledger.ts';

const codec = new FrameCodec();

/** The utility and persistence actors of one node on a real database. Their messages pass through the real codec. */
export class LedgerNode {
  /** False drops `committed` events, as if they were still on their way. */
  deliversEvents = true;
  /** The validators that the next certificates lack. */
  absent: readonly { readonly address: Uint8Array }[] = [];
  /** The types of the one-way messages that its actors have sent, such as `gossip`. */
  readonly told: string[] = [];
  readonly persistence: Peer<PersistenceProtocol>;
  readonly #genesis: Genesis;
  #store!: Behaviour<PersistenceProtocol>;
  #ledger!: Behaviour<UtilityProtocol>;

  private constructor(genesis: Genesis) {
    this.#genesis = genesis;
    const ask = async (type: string, body: object) => {
      const handler = this.#store.ask[type as never] as (body: object, envelope: Envelope) => Promise<object>;
      return overWire(await handler(overWire(body), envelope()));
    };
    this.persistence = {
      ready: true,
      tell: (type: string) => this.told.push(type) > 0,
      ask,
    } as unknown as Peer<PersistenceProtocol>;
  }

  /** @param config the `utility` section of the configuration */
  static async start(
    server: Pick<TestServer, 'url' | 'home'>,
    schema: string,
    genesisText: string,
    config = {},
  ): Promise<LedgerNode> {
    const genesis = parseGenesis(genesisText);
    const node = new LedgerNode(genesis);
    const peer = <P extends Protocol>() => node.persistence as unknown as Peer<P>;
    const database = databaseConfigSchema.parse({
      url: server.url,
      schema,
      snapshot_interval_blocks: 0,
      durable_storage: true,
    });
    node.#store = await persistence.start({
      ...testContext(schema, {
        database,
        genesis,
        genesisSource: keptText(genesisText),
        relaysFrom: null,
        snapshots: `${server.home}/${schema}`,
        trieCache: `${server.home}/${schema}-cache`,
      }),
      peer,
      emit: (type, body) => {
        if (node.deliversEvents) void node.#ledger.on?.persistence?.[type]?.(overWire(body) as never, envelope());
      },
    });
    await node.#store.ready?.();
    node.#ledger = await utility.start({
      ...testContext(schema, {
        journalFile: `${server.home}/${schema}.journal`,
        utility: utilityConfigSchema.parse({ verify_threads: 0, ...config }),
        genesis,
        relaysFrom: null,
      }),
      peer,
    });
    await node.#ledger.ready?.();
    return node;
  }

  async stop(): Promise<void> {
    await this.#ledger.stop();
    await this.#store.stop();
  }

  async submit(...transactions: Uint8Array[]): Promise<SubmitResult[]> {
    return submitResults(await this.#ledger.ask.submit({ transactions: joinByteList(transactions) }, envelope()));
  }

  async dryRun(signBytes: Uint8Array): Promise<DryRunReply> {
    return this.#ledger.ask.dryRun({ signBytes }, envelope());
  }

  async execute(block: Uint8Array): Promise<void> {
    await this.#ledger.ask.execute({ block }, envelope());
  }

  /** Delivers an event of the p2p actor. */
  async receive(type: string, body: object): Promise<void> {
    await this.#ledger.on?.p2p?.[type]?.(body as never, envelope());
  }

  /** The number of transactions in the mempool. */
  async pending(): Promise<number> {
    return (await this.#ledger.ask.load({}, envelope())).transactions;
  }

  async delivery(): Promise<DeliveryStatus> {
    return this.#ledger.ask.delivery({}, envelope());
  }

  /** Builds the next block, and has this node and the others commit it. Returns its transactions. */
  async decide(...others: LedgerNode[]): Promise<Uint8Array[]> {
    const { block, commit } = await this.propose(...others);
    for (const node of [this, ...others]) await node.persistence.ask('commit', commit);
    return decodeBlock(block).transactions;
  }

  /** Builds the next block, and has the others execute it. `commit` is the request that decides it. */
  async propose(...others: LedgerNode[]) {
    const tip = await this.persistence.ask('tip', {});
    const height = tip.height + 1n;
    const terms = {
      parent: tip.blockHash,
      height,
      timestamp_ms: tip.timestamp_ms + 1n,
      proposer: tip.validators[0]!.address,
      quorumCertificate: tip.commitQc ?? new Uint8Array(),
      ...beaconAfter(tip, { genesis: this.#genesis }),
    };
    const { block, blockHash } = await this.#ledger.ask.propose(terms, envelope());
    for (const other of others) await other.execute(block);
    const present = tip.validators.filter(
      ({ address }) => !this.absent.some((one) => equalBytes(one.address, address)),
    );
    const signatures = present.map(({ address }) => ({ address, signature: new Uint8Array(64).fill(1) }));
    const commitQc = encodeQc({ height, round: 0, step: STEP_COMMIT, blockHash, signatures });
    return { block, commit: { blockHash, commitQc } };
  }
}

function overWire<T>(body: T): T {
  return codec.decode(codec.encode({ envelopes: [{ body }] } as Frame)).envelopes[0]!.body as T;
}

function envelope(): Envelope {
  return { from: 'test', trace: '', deadlineMs: systemClock.monotonicMs() + 30_000 };
}
