/** What the syntax of one file does not tell about error codes. */

const NOT_OURS = [
  // The codes of Node.js, OpenSSL, undici and Fastify, and of PostgreSQL and its driver.
  /^(E[A-Z]+|(EAI|ERR|FST|HPE|UND_ERR)_\w+)$/,
  /^([0-9][0-9A-Z]{4}|PT[0-9]{3}|CONNECTION_(CLOSED|DESTROYED|ENDED)|SASL_SIGNATURE_MISMATCH)$/,
  // Environment variables, and a file.
  /^((POTOROO|POD)_\w+|PG\w+|\w+_PROXY|GENESIS_FILE|HALT_HEIGHT|OUTPUT_ADDRESSES|RELAYS_FROM_HEIGHT|SKIP_UPGRADES)$/,
  // A placeholder in the commands that the page shows.
  /^NODE_URL$/,
  // Protobuf enums, and the exports of the trie kernel.
  /^(ORDER_(UN)?ORDERED|HOTSTUFF_STEP_\*)$/,
  /^(BATCH_MAX|DELETE_FLAGS|(FOLDED|SIDES)_BYTES|(KEY|VALUE)_OFFSETS|NO_ROOM|SIDE_COUNTS)$/,
  // The `cause` in an error's data, and reasons in health reports, logs and metrics.
  /^(ENCODING_UNSUPPORTED|HANDSHAKE_FAILED|QUEUE_TIMEOUT|(CODE|STATUS|WEBSOCKET)_\*)$/,
  /^(CHAIN_ID_DISPUTED|CLIENT_GONE|NO_(ANSWER|APPLICATION|QUORUM|USABLE_SERVICER)|ONLY_FULL_NODES|ORDERED)$/,
  /^((AHEAD|BEHIND)_BY|NO_(BLOCK|PEERS)_FOR|SENTRY_(ISOLATED|REFUSED|UNREACHABLE))$/,
  /^(BEFORE_GENESIS|CLOCKS_DIFFER|PEERS_STALLED|ROUNDS_FAIL|TRANSACTIONS_WAITING|VALIDATORS_SILENT)$/,
  /^(DROPPED|FOREIGN_OUTPUT|LOW_UPTIME|MISSED_BLOCKS|PAUSED|PENDING|SYNCING|UNSTAKING)$/,
  /^((APPLICATION|BACKEND|KEY|URL)_\*|BACKEND_(DOWN|FAILING|MISSING)|LOW_BALANCE|NO_SERVICES|NOT_(RESPONDING|RUNNING))$/,
  /^(APPLICATION_LOW_STAKE|LOW_SCORE)$/,
];

/** True for a name that only looks like one of Potoroo's error codes. */
export const isForeign = (code) => NOT_OURS.some((pattern) => pattern.test(code));

/** These lists hold the responses of an HTTP server, so they repeat the codes that it passes on. */
export const RESPONSE_LISTS = ['RPC_ERRORS', 'SERVICER_ERRORS', 'TELEMETRY_ERRORS'];

const captures = (text, pattern) => [...text.matchAll(pattern)].map((match) => match[1]);

/** For each composed code, the values of its variable part. @param sources the text of all files */
export function findVariableParts(sources) {
  const formats = captures(captures(sources, /type CodePrefix =([^;]+);/g).join(), /'(\w+)'/g);
  const answers = captures(captures(sources, /const ANSWER = \{([^}]+)\}/g).join(), /([A-Z_]+): \d/g);
  return {
    '*_MALFORMED': formats,
    '*_NOT_CANONICAL': formats,
    '*_TOO_LARGE': formats,
    '*_VERSION_UNSUPPORTED': captures(sources, /ensureVersion\([^')]+'(\w+)'/g),
    'RELAY_*': answers.filter((name) => name !== 'SERVED'),
  };
}
