import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { CompleteLink } from '#actors/pocket/ibc-relayer/config.ts';
import { Chains } from '#actors/pocket/ibc-relayer/io/chains.ts';
import type { ChannelSide } from '#actors/pocket/ibc-relayer/packet-job.ts';
import { sidesOf } from '#actors/pocket/ibc-relayer/relayer.ts';
import { pathPrefix, voucherDenom } from '#chain/ibc/packet.ts';
import { TRANSFER_PORT } from '#chain/ibc/paths.ts';
import { loadIbcConfig, updateIbcConfig } from '#config/ibc.ts';
import { relayerProcess } from '#local-network/ibc/relayer.ts';
import { ONE_THREAD_BIN } from '#test/support/command.ts';
import { cli } from './cli.ts';
import type { User } from './users.ts';

/** The nodes are local. */
const POLL_INTERVAL_MS = 250;

/** A chain, with the user who sends and receives on it. */
export interface Party {
  readonly user: User;
  /** The arguments of `ibc add-chain` after the name. */
  readonly endpoint: readonly string[];
}

export interface End extends ChannelSide {
  readonly user: User;
}

/** One direction of a link. */
export interface Route {
  readonly link: Link;
  readonly from: End;
  readonly to: End;
}

/** The output of `ibc relay --once`. */
interface RelayCounts {
  readonly received: number;
  readonly acknowledged: number;
  readonly timed_out: number;
}

/** A channel with its own ibc.json, so that a scenario relays only the packets that it means to. */
export class Link {
  readonly config: string;
  readonly #directory: string;
  readonly #chains: Chains;
  readonly #ends: readonly End[];

  private constructor(directory: string, link: CompleteLink, parties: readonly Party[]) {
    this.#directory = directory;
    this.config = join(directory, 'ibc.json');
    this.#chains = new Chains(loadIbcConfig(this.config));
    this.#ends = sidesOf(link, this.#chains).map((side, index) => ({ ...side, user: parties[index]!.user }));
  }

  /** `a` begins the handshakes. `trustingPeriod` is that of the client on `a` alone */
  static async open(
    directory: string,
    a: Party,
    b: Party,
    { trustingPeriod, linkOptions = [] }: { trustingPeriod?: string; linkOptions?: readonly string[] } = {},
  ): Promise<Link> {
    mkdirSync(directory);
    const file = join(directory, 'ibc.json');
    const names = [a.user.chain, b.user.chain] as const;
    for (const { user, endpoint } of [a, b]) await cli('ibc', 'add-chain', user.chain, ...endpoint, '--config', file);
    updateIbcConfig(file, (content) => ({ ...content, poll_interval_ms: POLL_INTERVAL_MS }));
    if (trustingPeriod !== undefined) {
      // Without a recent header, the command waits before it wakes the chain.
      await b.user.advance();
      const options = ['--trusting-period', trustingPeriod, '--config', file];
      const { client } = await cli<{ client: string }>('ibc', 'create-client', ...names, ...options);
      const links = [{ a: { chain: names[0], client }, b: { chain: names[1] } }];
      updateIbcConfig(file, (content) => ({ ...content, links }));
    }
    // The chains may have the channel of another test.
    const fresh = trustingPeriod === undefined ? ['--new'] : [];
    return new Link(
      directory,
      await cli<CompleteLink>('ibc', 'link', ...names, ...fresh, ...linkOptions, '--config', file),
      [a, b],
    );
  }

  /** The direction away from this user's chain. */
  from({ chain }: User): Route {
    const index = this.#ends.findIndex(({ user }) => user.chain === chain);
    return { link: this, from: this.#ends[index]!, to: this.#ends[1 - index]! };
  }

  /** Runs `ibc relay --once`, which must do exactly this and leave no packet open. */
  async relay(expected: Partial<RelayCounts>): Promise<void> {
    const counts = await cli<RelayCounts>('ibc', 'relay', '--once', '--config', this.config);
    assert.deepEqual(counts, { received: 0, acknowledged: 0, timed_out: 0, ...expected });
    for (const end of this.#ends) assert.deepEqual(await openSequences(end), []);
  }

  /** Runs `ibc relay` until `work` has ended. */
  async withRelayer(work: () => Promise<void>): Promise<void> {
    const directory = this.#directory;
    const files = { directory, relayerConfig: this.config, relayerLog: join(directory, 'relayer.log') };
    const relayer = relayerProcess(files, { script: ONE_THREAD_BIN, note: console.log });
    try {
      await relayer.start();
      await work();
      assert.equal(relayer.restarts, 0, 'the relayer crashed');
    } finally {
      await relayer.stop();
    }
  }

  /** The client at this end, as `ibc status` shows it. */
  async clientStatus({ user }: End): Promise<string | undefined> {
    const ends = await cli<{ chain: string; status: string }[]>('ibc', 'status', '--config', this.config);
    return ends.find(({ chain }) => chain === user.chain)?.status;
  }

  close(): Promise<void> {
    return this.#chains.close();
  }
}

export function reverse({ link, from, to }: Route): Route {
  return { link, from: to, to: from };
}

/** In ascending order. */
export async function openSequences({ client, channel }: End): Promise<bigint[]> {
  const { items } = await client.host.commitments(channel, null, 100);
  return items.map(({ sequence }) => sequence).sort((a, b) => Number(a - b));
}

/** A token as one chain knows it. */
export interface Token {
  readonly path: string;
  readonly denom: string;
}

export function ownToken({ path, token }: User): Token {
  return { path, denom: token };
}

/** The voucher that the route's destination mints for a token. */
export function voucherFor({ to }: Route, token: Token): Token {
  const path = pathPrefix({ portId: TRANSFER_PORT, channelId: to.channel }) + token.path;
  return { path, denom: voucherDenom(path) };
}
