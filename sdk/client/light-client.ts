import { Connection, type ConnectionOptions, type RequestOptions } from '#api/client/connection.ts';
import type { NodeUrls } from '#api/client/transport.ts';
import { parseProofResponse } from '#chain/proofs/parse-state-proof.ts';
import type { Proven, Trust } from '#chain/proofs/state-proof.ts';
import { followAndVerify } from './follow-validators.ts';

/** Verifies proofs from nodes that it does not trust, and follows the validator set from a root of trust. */
export class LightClient extends Connection {
  #trust: Trust;

  /** @throws ARGUMENT_INVALID */
  constructor(urls: NodeUrls, trust: Trust, options?: ConnectionOptions) {
    super(urls, options);
    this.#trust = trust;
  }

  /** The latest verified header, or the root of trust before the first proof. */
  get trust(): Trust {
    return this.#trust;
  }

  /**
   * Fetches and verifies a proof. Check that the result's `tree` and `key` are the ones you requested.
   * @param route the last part of the path of a proof route, such as `account`
   * @throws PROOF_*, LIGHT_*, QC_*
   */
  async prove(route: string, request: object, options?: RequestOptions): Promise<Proven> {
    // Read before the request, because a concurrent call may move it past this proof.
    const trust = this.#trust;
    const proof = parseProofResponse(await this.postJson(`/v1/proof/${route}`, request, options));
    const proven = await followAndVerify(this, proof, trust, options);
    if (this.#trust.kind !== 'header' || this.#trust.trusted.header.height < proven.header.header.height)
      this.#trust = { kind: 'header', trusted: proven.header };
    return proven;
  }
}
