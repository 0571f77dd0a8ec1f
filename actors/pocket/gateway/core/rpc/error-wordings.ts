/**
 * Nodes and providers agree on few error codes, so their wording decides. The patterns apply to lowercase text.
 * testing/node-errors.ts has samples, by the software that sends them.
 */

const anyOf = (...patterns: RegExp[]): RegExp => new RegExp(patterns.map(({ source }) => source).join('|'));

export const EXECUTION = anyOf(
  /revert|vm exception|vm execution|\bevm error|message execution failed|transaction simulation failed/,
  /out of gas|intrinsic gas|gas required|gas limit|insufficient (?:funds|balance|gas|sender balance)/,
  /invalid (?:opcode|jump|code:)|stack (?:underflow|limit reached)|max call depth|write protection/,
  /return data out of bounds|uint64 overflow|address collision|code size exceeded|during memory expansion/,
  /nonce (?:too|has max)|underpriced|already known|tx already exists|sender (?:is )?not an eoa/,
  /(?:fee per (?:blob )?gas|fee cap) (?:less|higher) than|gas price below current|upfront (?:gas )?cost exceeds/,
);

/** Besu gives these the code that providers use for a spent quota. */
export const GAS_LIMIT = /^transaction gas limit/;

/** Whatever their code, these are the client's mistake. */
export const MISTAKE = anyOf(
  /^invalid block range(?: params)?$|greater than to block|negative block number/,
  /exceeds? (?:the )?max(?:imum of \d+)? (?:topics|addresses)|too many (?:addresses|topics)|address count exceeds/,
  /can(?:'t|not) specify .{0,30}blockhash/,
  /^both gasprice and|^maxfeepergas \S+ < maxpriority|has both 'state' and|is not a precompile|chainid does not match/,
  /^block (?:numbers|timestamps) must be in order|^invalid reward percentile|^genesis is not traceable/,
  /not supported by the requesting client|^transaction signature (?:verification|length)/,
  /height must be greater than 0|heights must be non-negative|expected order_by|maximum query length/,
);

/** These are the client's mistake if the code agrees. A proxy also fails to unmarshal its upstream's response. */
export const MALFORMED = anyOf(
  /invalid (?:argument|address|topic|hex|bytecode|tracer config)|unmarshal|missing value|too many arguments/,
  /non-array args|storage key too long|^empty (?:request|input|transaction)|failed to decode signed/,
);

export const SKIPPED = /null round/;

export const NO_BLOCK = anyOf(
  /(?:header|block)(?: \S+)? not found|header for hash not found|unknown block|(?:could not|cannot|can't) find block/,
  /^(?:block )?(?:\d+|0x[0-9a-f]+|latest|safe|finalized) could not be found|blockoutofrange|block is out of range/,
  /(?:beyond|after|greater than|later than|exceeds) (?:the )?(?:current |last |latest )?(?:head|accepted|block height|latest)/,
  /unfinalized data|current blockchain height|height in the future|future epoch|> latest \(/,
  /context slot|not (?:yet )?available for slot|block \d+ is not executed/,
);

export const PRUNED = anyOf(
  /missing trie node|prun(?:ed|ing)|historical state|state\b.{0,80}(?:not available|unavailable)|no state available/,
  /maximum proof window|receipts? not available|data before txnum|block body is missing|lookbacks of more than/,
  /lowest height|failed to load state at height|not persisting|could not find .{0,20} for height/,
  /cleaned up|history is not available|histor(?:y|ies) (?:is not|ha(?:s|ve)n't been) (?:fully )?indexed/,
  /no (?:state|trienode) history|state history is not yet available|not fully downloaded|undo data not available/,
  // NEAR has one error for a block that it has dropped and for one that it has not seen.
  /garbage collected|db not found error|chunk missing|does(?: not|n't) track (?:the|this) shard|outcomes are not stored/,
  /state already discarded|failed to load state tree|too far in the past/,
);

export const RANGE = anyOf(
  /range|blocks distance|limited to \S+ blocks|too many (?:logs|blocks|results)|more than \S+ (?:results|logs|blocks)/,
  /max(?:imum)? (?:results|logs)|(?:response|result) (?:size|is too|too)|too (?:large|big|wide)/,
);

/** A refusal of a range with these words is about its result, even if it suggests a shorter range. */
export const RESULT_SIZE = /result|response|\blogs\b/;

export const UNSUPPORTED = anyOf(
  /method\b.{0,80}(?:not (?:found|supported|available|allowed|enabled|implemented|whitelisted)|does not exist|disabled)/,
  /(?:unsupported|unknown) method|method unavailable|^unimplemented$|indexing is disabled/,
  /use -txindex|index must be enabled|index is not enabled/,
  /not (?:authorized for|permitted to call) (?:this |any )?method/,
);

export const QUOTA = anyOf(
  /quota|rate.?limit|too many requests|(?:request|daily|monthly|usage|capacity|plan) (?:limit|count|rate)/,
  /credits|compute units|throughput|throttl|over capacity|payment required|unauthorized|api.?key/,
);

/** Providers also name their archives in the limits of their plans. */
export const NEEDS_ARCHIVE = /archiv(?:e|al)/;

export const SYNCING = anyOf(
  /not (?:yet |fully )?synced|syncing|out of sync|catching up|node is (?:behind|unhealthy|still)|indexing is in/,
  /healthy to serve traffic|backend offline|wait for first block|incorrect head block/,
  /initial sync is still|transaction pool not enabled|is in initial sync|is downloading blocks/,
  /no fully synchronized blocks|in the process of being indexed/,
);
