import { BACKEND_ADVICE } from '#actors/pocket/relay/status/core/backend-advice.ts';
import { listRelayProblems } from '#actors/pocket/relay/status/core/problems.ts';
import { getAdvice, NOT_RUNNING } from '#actors/pocket/rpc/core/health/advice.ts';
import { parseReason } from '#api/health-reason.ts';
import { GENERATED, markdownTable } from '../modules.ts';
import { HEALTH_REASONS } from './health-reasons.ts';
import { linkToPage } from './page-link.ts';

/** Lists the health reasons, with the fixes that `potoroo status` prints for them. */
export function healthReference(): string {
  const relayRows = listRelayProblems()
    .sort((a, b) => (a.reason < b.reason ? -1 : 1))
    .map(({ reason, todo, page }) => [`\`${reason}\``, todo, linkToPage(page)]);
  const backendRows = BACKEND_ADVICE.map(([{ source }, todo]) => [`\`${source.replaceAll('|', '`, `')}\``, todo]);
  return `${GENERATED}# Health reasons

\`potoroo status\` and the web page show these reasons and their fixes. \`GET /v1/health\` returns 200 as long as the node runs, with these fields:

- \`ready\`: the node follows the chain and serves every route. \`GET /v1/health/ready\` returns 503 if it does not.
- \`degraded\`: something needs attention. The node stays ready if the trouble is with its validator, signer, quorum, clock, standbys, pending
  transactions, telemetry or supervisor, because it can still answer queries.
- \`reasons\`: one entry for each affected part, and up to two for transactions.

If \`status\` says \`stopped\`, see ${linkToPage(NOT_RUNNING.page)}.

${Object.entries(HEALTH_REASONS)
  .map(([title, reasons]) => nodeSection(title, reasons))
  .join('\n')}
## When a reason appears

- \`NO_BLOCK_FOR\` and \`PENDING\` wait for a minute, or for ten times \`empty_block_interval_ms\` if that is longer. A node that has just synced counts from the
  timestamp of its last block, and a restart begins the minute again. \`NO_BLOCK_FOR\` is not reported with \`consensus.manual\`.
- \`TRANSACTIONS_WAITING\` covers the time until then, and leaves the node ready. It needs a minute with transactions in the mempool, a quorum and no block,
  after \`block_interval_ms\`. It is not reported before the genesis time, after a halt height, during a sync or with \`consensus.manual\`.
- \`VALIDATORS_SILENT\` appears on a validator once a round has waited 4 s for a quorum to enter it.
- \`NO_PEERS_FOR\` appears after a minute, unless this node's validator has more than two thirds of the voting power.
- \`NO_QUORUM\` gives a new validator 10 s, or three block intervals, to find the others.
- \`clock\` needs a difference of more than \`consensus.max_clock_drift_ms\`, and of at least 2 s. A validator rejects a proposal that is further ahead than that
  key allows (\`time_ahead\` in the log). While IBC is on, it also rejects one that is more than a minute behind (\`time_behind\`).
- The [warning](../operate/troubleshooting.md#warnings) about short epochs needs a validator whose service URL has a public IP address, or a name that can be
  public. Names are not resolved.

## Servicers, gateways and fishermen

\`ROLE\` is one of these three. A servicer or gateway also reports its state at \`GET /v1/ready\`.

${markdownTable(['reason', 'to do', 'more'], relayRows)}

## Backends

\`servicer: BACKEND_DOWN\` and \`servicer: BACKEND_FAILING\` name a service and a cause. The first row that matches applies.

${markdownTable(['the cause contains', 'to do'], backendRows)}
`;
}

function nodeSection(title: string, reasons: Readonly<Record<string, string>>): string {
  const rows = Object.entries(reasons).map(([reason, meaning]) => {
    const { todo, page } = getAdvice(parseReason(reason));
    return [`\`${reason}\``, meaning, todo, linkToPage(page)];
  });
  return `## ${title}\n\n${markdownTable(['reason', 'meaning', 'to do', 'more'], rows)}\n`;
}
