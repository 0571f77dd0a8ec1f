import type { HttpResponse } from '#chain/relays/relay.ts';
import { readClientResponse } from '../../core/client-response.ts';

/** These are about the path. Other statuses may be about one backend's credentials, load or proxy. */
const NOT_FOUND: ReadonlySet<number> = new Set([404, 410]);

/** The responses with which backends have refused one WebSocket handshake. */
export class HandshakeRefusals {
  readonly #byStatus = new Map<number, { readonly response: HttpResponse; readonly owners: Set<string> }>();
  readonly #isKnownPath: boolean;

  /** @param isKnownPath true if some backend has accepted the path before. Others may serve no WebSockets at all. */
  constructor(isKnownPath: boolean) {
    this.#isKnownPath = isKnownPath;
  }

  /** True if no further servicer need be tried. */
  get isConclusive(): boolean {
    return !this.#isKnownPath && [...NOT_FOUND].some((status) => (this.#byStatus.get(status)?.owners.size ?? 0) >= 2);
  }

  /** A response with the status that most owners have given. */
  get response(): HttpResponse | undefined {
    return [...this.#byStatus.values()].sort((a, b) => b.owners.size - a.owners.size)[0]?.response;
  }

  /** @param payload an encoded HttpResponse. An invalid one is ignored. */
  add(owner: string, payload: Uint8Array): void {
    const response = readClientResponse(payload)?.response;
    if (response === undefined || response.status < 300) return;
    const entry = this.#byStatus.getOrInsert(response.status, { response, owners: new Set() });
    entry.owners.add(owner);
  }
}
