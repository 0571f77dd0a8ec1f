import { toBuffer, toByteText } from '../../../util/buffer.ts';
import type { BackendSecrets } from './backend-secrets.ts';
import { Redactor } from './redactor.ts';

/** These name the backend's machines by addresses that the configuration does not contain. */
const UPSTREAM_HEADER = /^(?:via|x-served-by|x-(?:backend|upstream|forwarded)(?:-.*)?|x-real-ip|forwarded)$/;
/** The `result` or `error` of a JSON-RPC response follows only its version and id, which is usually short. */
const START_BYTES = 96;
/** A client chooses the id, so an id that contains `"result"` must not match. Bitcoin's errors have a null result. */
const RESULT_START = /^\s*\{(?:\s*"(?:jsonrpc|id)"\s*:\s*(?:[\w.+-]+|"[^"\\]*")\s*,)*\s*"result"\s*:\s*[^\sn]/;
const ERROR_NAME = Buffer.from('"error"');
/** A header's name with so many masked characters has a key in it, and not a word of the URL's path. */
const MASKED_KEY = /\*{12}/;
/** Clients sign for the chain that a result names, so its ID stays whole even if it looks like a key in the URL. */
const IN_CHAIN_ID = /"(?:network|chain|\w*chain[-_]?id|genesis_?hash)"\s*:\s*"[\w.:-]*$/i;
const BATCH_START = /^\s*\[\s*\{/;

/** Chooses how strictly each part of a backend's response is masked. */
export class ResponseMasks {
  /** For headers and error responses. */
  readonly strict: Redactor;
  /** For results, in which a short credential may be a coincidence. */
  readonly results: Redactor;
  readonly #splitJson: (text: string) => string[];

  /** @param splitJson returns the source text of a JSON array's elements, or of an object's keys and values in turn */
  constructor(secrets: BackendSecrets, splitJson: (text: string) => string[], masksResults = true) {
    const { credentials, shortCredentials, addresses, loopbackAddresses } = secrets;
    this.strict = new Redactor([...credentials, ...shortCredentials, ...addresses, ...loopbackAddresses]);
    this.results = new Redactor(masksResults ? [...credentials, ...addresses] : [], IN_CHAIN_ID);
    this.#splitJson = splitJson;
  }

  /** Returns the same object if it contains no secret. @param request the body of the request, if there was one */
  body(status: number, body: Uint8Array, request?: Uint8Array): Uint8Array {
    if (status >= 300) return this.strict.bytes(body);
    const start = toBuffer(body).toString('latin1', 0, START_BYTES);
    const namesError = toBuffer(body).includes(ERROR_NAME);
    if (!namesError && RESULT_START.test(start)) return this.results.bytes(body);
    const isRpcCall = request !== undefined && toBuffer(request).includes('"jsonrpc"');
    // Such as a subscription's event, or a REST response. The search for rare spellings would be in vain.
    if (!namesError && !isRpcCall) return this.results.bytes(body);
    const asError = this.strict.bytes(body);
    // Only a body that contains a secret is taken apart.
    if (asError === body) return body;
    if (BATCH_START.test(start)) return this.#maskBatch(body, asError, isRpcCall);
    return this.#isError(toByteText(body), isRpcCall) ? asError : this.results.bytes(body);
  }

  /** True if no client may see the header. */
  hidesHeader(name: string): boolean {
    return UPSTREAM_HEADER.test(name) || MASKED_KEY.test(this.strict.text(name));
  }

  /** Like `Redactor.stream`. A JSON error that is slow enough to become a stream is still masked as an error. */
  stream(): (chunk: Uint8Array | null) => Uint8Array {
    const [asResult, asError] = [this.results.stream(), this.strict.stream()];
    let start = '';
    let isError = false;
    return (chunk) => {
      if (isError) return asError(chunk);
      if (chunk === null || start.length === START_BYTES) return asResult(chunk);
      start = (start + toByteText(chunk.subarray(0, START_BYTES))).trimStart().slice(0, START_BYTES);
      isError = mayBeginError(start);
      return isError ? asError(Buffer.concat([asResult(null), chunk])) : asResult(chunk);
    };
  }

  /** A batch can mix results and errors. */
  #maskBatch(body: Uint8Array, asErrors: Uint8Array, isRpcCall: boolean): Uint8Array {
    const masked = Buffer.from(this.results.bytes(body));
    const text = toByteText(body);
    let end = 0;
    for (const response of this.#splitJson(text.trimStart())) {
      const start = text.indexOf(response, end);
      end = start + response.length;
      if (this.#isError(response, isRpcCall)) masked.set(asErrors.subarray(start, end), start);
    }
    return masked.equals(body) ? body : masked;
  }

  /** JSON-RPC sends its errors with status 200. So do some proxies, in any format. */
  #isError(response: string, isRpcCall: boolean): boolean {
    const text = response.trimStart();
    const members = text.startsWith('{') ? this.#splitJson(text) : [];
    const findMember = (name: string) => members.find((_, i) => i % 2 === 1 && members[i - 1] === `"${name}"`);
    return (findMember('error') ?? 'null') !== 'null' || (isRpcCall && findMember('result') === undefined);
  }
}

/** True if a stream begins with an error, or with a JSON-RPC response whose long id hides what follows. */
function mayBeginError(start: string): boolean {
  if (!/^[[{]/.test(start) || RESULT_START.test(start.replace(/^\[/, ''))) return false;
  const isUndecided = start.length === START_BYTES && start.includes('"jsonrpc"');
  return isUndecided || /[{,]\s*"error"\s*:\s*[^\sn]/.test(start);
}
