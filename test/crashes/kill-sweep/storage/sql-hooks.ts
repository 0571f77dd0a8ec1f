/** Kill points at the statements that persistence sends to PostgreSQL. */
import { Socket } from 'node:net';
import type { SqlTarget } from '../point.ts';
import { type Any, pass } from '../trigger.ts';

/** The first match counts. A pattern that no longer matches shows as a kill point that is not reached. */
const WORK: readonly (readonly [SqlTarget, RegExp])[] = [
  ['commit', /insert into "block" /],
  ['stage', /insert into proposal/],
  ['prune', /insert into beginning|remembered|delete from checkpoint where height <|overriding system value|^reindex/],
  ['checkpoint', /(insert into|update) "?checkpoint/],
  ['index', /(insert into|update|delete from) "?index_(segment|page)/],
  ['import', /^delete from journal/],
  ['genesis', /^(truncate |copy ")state_value/],
  ['deferral', /^savepoint empty/],
  ['restore', /^insert into genesis/],
  ['addresses', /insert into address select address from listed/],
  ['delegators', /^create index concurrently delegator_height/],
];

/** Follows the PostgreSQL messages that one connection sends. */
export class StatementReader {
  readonly #prepared = new Map<string, string>();
  /** The work of the open transaction, from its first recognized statement on. Undefined outside a transaction. */
  #open: SqlTarget | null | undefined;

  /** The work whose statement these messages execute, if any. */
  read(messages: Buffer): SqlTarget | null {
    let target: SqlTarget | null = null;
    for (let at = 0; at + 5 <= messages.length; at += 1 + messages.readUInt32BE(at + 1)) {
      const type = String.fromCharCode(messages[at]!);
      if (!'PBQ'.includes(type)) continue;
      const firstEnd = messages.indexOf(0, at + 5);
      const first = messages.toString('utf8', at + 5, firstEnd);
      const second = messages.toString('utf8', firstEnd + 1, messages.indexOf(0, firstEnd + 1));
      if (type === 'P') this.#prepared.set(first, second);
      else target = this.#execute(type === 'Q' ? first : (this.#prepared.get(second) ?? '')) ?? target;
    }
    return target;
  }

  #execute(sql: string): SqlTarget | null {
    const text = sql.trim();
    const target = this.#open ?? WORK.find(([, pattern]) => pattern.test(text))?.[0] ?? null;
    if (/^begin/i.test(text)) this.#open = null;
    else if (/^(commit|rollback)/i.test(text)) this.#open = undefined;
    else if (this.#open === null) this.#open = target;
    return text === 'commit' && (target === 'genesis' || target === 'restore') ? `${target}.commit` : target;
  }
}

/** Call in the persistence thread. */
export function hookStatements(): void {
  const readers = new WeakMap<Socket, StatementReader>();
  const { write } = Socket.prototype;
  function hooked(this: Socket, ...parameters: unknown[]): unknown {
    const [chunk] = parameters;
    const act = (): unknown => (write as Any).apply(this, parameters as never[]);
    if (!Buffer.isBuffer(chunk)) return act();
    const target = readers.getOrInsertComputed(this, () => new StatementReader()).read(chunk);
    if (target === null) return act();
    return pass(target, 'socketWrite', act, (part) => write.call(this, chunk.subarray(0, chunk.length * part)));
  }
  Object.assign(Socket.prototype, { write: hooked });
}
