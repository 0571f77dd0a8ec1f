/** Checks the observer's file for double signs. */
import { createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';
import type { Line } from './record-line.ts';
import { isProven, keysOf, readMessage, STEP_NAMES, type Statement, signedBytes, VOTE } from './statement.ts';

/** Two validly signed statements of one key at the same position. */
export interface Contradiction {
  /** Address of the signer. */
  readonly address: string;
  readonly position: string;
  /** For each: block hash, justifying certificate hash, signature, and how it was received. */
  readonly statements: readonly string[];
}

export interface Verdict {
  /** Messages that the observer's validators received. A broadcast counts once for each. */
  readonly messages: number;
  /** Distinct statements, including those in certificates. */
  readonly statements: number;
  /** The victim's distinct votes, and how many of them appeared only in certificates. */
  readonly victim_votes: number;
  readonly victim_votes_in_certificates: number;
  readonly victim_proposals: number;
  /** The victim's distinct statements by kind. */
  readonly victim_by_kind: Readonly<Record<string, number>>;
  /** The last height at which the victim has signed something. */
  readonly height: string;
  /** Statements with an invalid signature. */
  readonly unproven: number;
  /** Messages that reached a validator of the observer and were not recorded. */
  readonly missed: number;
  readonly contradictions: readonly Contradiction[];
}

interface Position {
  readonly name: string;
  /** By the signed bytes, as hex. */
  readonly statements: Map<string, { statement: Statement; how: string }>;
}

/** Collects statements by signer and position. */
export class Ledger {
  readonly #keys: ReturnType<typeof keysOf>;
  readonly #positions = new Map<string, Position & { address: string }>();
  #unproven = 0;

  /** @param genesisFile the file's text, which lists the keys */
  constructor(genesisFile: string) {
    this.#keys = keysOf(genesisFile);
  }

  /** Adds a received statement. One with an invalid signature is only counted. */
  take(statement: Statement, how: string): void {
    const { address, networkId, type, height, round, step } = statement;
    const kind = kindOf(statement);
    const name = `network ${networkId}, height ${height}, round ${round}, ${kind}`;
    const id = `${address} ${networkId} ${type} ${height} ${round} ${step}`;
    const content = Buffer.from(signedBytes(statement)).toString('hex');
    const position = this.#positions.get(id) ?? { address, name, statements: new Map() };
    // Ed25519 signatures are deterministic, so only the first copy is verified.
    if (position.statements.has(content)) return;
    if (!isProven(statement, this.#keys)) {
      this.#unproven++;
      return;
    }
    position.statements.set(content, { statement, how });
    this.#positions.set(id, position);
  }

  /** Adds a message's own statement and those in its certificates. */
  takeMessage(message: Uint8Array): void {
    const { statement, certified } = readMessage(message);
    this.take(statement, 'message');
    for (const one of certified) this.take(one, 'certificate');
  }

  get contradictions(): Contradiction[] {
    return [...this.#positions.values()]
      .filter(({ statements }) => statements.size > 1)
      .map(({ address, name, statements }) => ({
        address,
        position: name,
        statements: [...statements.values()].map(
          ({ statement, how }) =>
            `block ${statement.blockHash || 'none'}, justified by ${statement.justifyHash || 'none'}, signature ${statement.signature}, received in a ${how}`,
        ),
      }));
  }

  verdict(victim: string): Omit<Verdict, 'messages' | 'missed'> {
    const all = [...this.#positions.values()].flatMap(({ statements }) => [...statements.values()]);
    const own = all.filter(({ statement }) => statement.address === victim);
    const votes = own.filter(({ statement }) => statement.type === VOTE);
    const byKind: Record<string, number> = {};
    for (const { statement } of own) byKind[kindOf(statement)] = (byKind[kindOf(statement)] ?? 0) + 1;
    const heights = own.map(({ statement }) => statement.height).sort((a, b) => (a < b ? -1 : 1));
    return {
      statements: all.length,
      victim_votes: votes.length,
      victim_votes_in_certificates: votes.filter(({ how }) => how === 'certificate').length,
      victim_proposals: own.length - votes.length,
      victim_by_kind: byKind,
      height: (heights.at(-1) ?? 0n).toString(),
      unproven: this.#unproven,
      contradictions: this.contradictions,
    };
  }
}

/** Reads the observer's whole file. @param victim its address */
export async function findContradictions(file: string, genesisFile: string, victim: string): Promise<Verdict> {
  const ledger = new Ledger(genesisFile);
  let [messages, missed] = [0, 0];
  for await (const text of createInterface({ input: createReadStream(file) })) {
    const line = JSON.parse(text) as Line;
    if ('end' in line) {
      missed += line.dropped;
      continue;
    }
    messages++;
    ledger.takeMessage(Buffer.from(line.message, 'base64'));
  }
  return { messages, missed, ...ledger.verdict(victim) };
}

export function kindOf({ type, step }: { type: number; step: number }): string {
  return `${type === VOTE ? 'vote' : 'proposal'} ${STEP_NAMES[step] ?? step}`;
}
