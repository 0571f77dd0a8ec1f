import type { BackendSecrets } from './backend-secrets.ts';
import { Redactor } from './redactor.ts';

/** These name the backend's machines by addresses that the configuration does not contain. */
export const UPSTREAM_HEADER = /^(?:via|x-served-by|x-(?:backend|upstream|forwarded)(?:-.*)?|x-real-ip|forwarded)$/;
/** The `error` member of a JSON-RPC response follows only its version and id. */
const ERROR_START_BYTES = 96;
const BATCH_START = /^\s*\[\s*\{/;

/** Chooses how strictly each part of a backend's response is masked. */
export class ResponseMasks {
  /** For headers and error responses. */
  readonly strict: Redactor;
  /** For results, in which a short credential may be a coincidence. */
  readonly results: Redactor;
  readonly #splitBatch: (text: string) => string[];

  /** @param splitBatch returns the source text of each element of a JSON array */
  constructor(secrets: BackendSecrets, splitBatch: (text: string) => string[], masksResults = true) {
    const { credentials, shortCredentials, addresses, loopbackAddresses } = secrets;
    this.strict = new Redactor([...credentials, ...shortCredentials, ...addresses, ...loopbackAddresses]);
    this.results = new Redactor(masksResults ? [...credentials, ...addresses] : []);
    this.#splitBatch = splitBatch;
  }

  /** Returns the same object if it contains no secret. */
  body(status: number, body: Uint8Array): Uint8Array {
    if (status >= 300) return this.strict.bytes(body);
    const start = Buffer.from(body.subarray(0, ERROR_START_BYTES)).toString('latin1');
    if (BATCH_START.test(start)) return this.#maskBatch(body);
    return (isRpcError(start) ? this.strict : this.results).bytes(body);
  }

  /** Like `Redactor.stream`. A JSON error that is slow enough to become a stream is still masked as an error. */
  stream(): (chunk: Uint8Array | null) => Uint8Array {
    const [asResult, asError] = [this.results.stream(), this.strict.stream()];
    let start = '';
    let isError = false;
    return (chunk) => {
      if (isError) return asError(chunk);
      if (chunk === null || start.length === ERROR_START_BYTES) return asResult(chunk);
      start = (start + Buffer.from(chunk.subarray(0, ERROR_START_BYTES)).toString('latin1'))
        .trimStart()
        .slice(0, ERROR_START_BYTES);
      isError = /^[[{]/.test(start) && isRpcError(start);
      return isError ? asError(Buffer.concat([asResult(null), chunk])) : asResult(chunk);
    };
  }

  /** A batch can mix results and errors. It is split only if it contains a secret. */
  #maskBatch(body: Uint8Array): Uint8Array {
    const asErrors = this.strict.bytes(body);
    if (asErrors === body) return body;
    const masked = Buffer.from(this.results.bytes(body));
    const text = Buffer.from(body).toString('latin1');
    let end = 0;
    for (const response of this.#splitBatch(text.trimStart())) {
      const start = text.indexOf(response, end);
      end = start + response.length;
      if (isRpcError(response.slice(0, ERROR_START_BYTES))) masked.set(asErrors.subarray(start, end), start);
    }
    return masked.equals(body) ? body : masked;
  }
}

/** JSON-RPC sends its errors with status 200. */
function isRpcError(start: string): boolean {
  return start.includes('"error"') && !start.includes('"result"');
}
