import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { SharedTip } from '#actors/pocket/persistence/shared-tip.ts';
import { rpcConfigSchema } from '#actors/pocket/rpc/config.ts';
import { NodePosition } from '#actors/pocket/rpc/core/node-position.ts';
import { createApi } from '#actors/pocket/rpc/io/api.ts';
import { Database } from '#actors/pocket/rpc/io/database.ts';
import { rpcMetrics } from '#actors/pocket/rpc/metrics.ts';
import { systemClock } from '#runtime/clock.ts';
import { CodedError } from '#runtime/errors.ts';
import { keptText } from '#runtime/io/files/testing/kept-text.ts';

/** Generates the document that a node serves at /v1/openapi.json. The API is constructed but never started. */
export async function openapiReference(root: string): Promise<string> {
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string };
  const config = rpcConfigSchema.parse({});
  const metrics = rpcMetrics(new Registry());
  const tip = new SharedTip();
  const nobody = {
    ready: false,
    tell: () => false,
    ask: () => Promise.reject(new CodedError('ACTOR_RESTARTED', 'the reference is made without a node')),
  };
  const { app } = await createApi({
    tip,
    position: new NodePosition('', tip, systemClock, async () => false),
    config,
    version,
    genesis: keptText(''),
    networkId: '',
    addressPrefix: '',
    token: '',
    txWindowBlocks: 0,
    blockIntervalMs: 0,
    emptyBlockIntervalMs: 0,
    crashes: '',
    home: '',
    log: pino({ level: 'silent' }),
    clock: systemClock,
    metrics,
    database: new Database({
      url: 'postgresql://nobody@127.0.0.1/none',
      schema: 'potoroo',
      connections: 1,
      statementTimeoutMs: config.statement_timeout_ms,
      maxQueries: 1,
      clock: systemClock,
      metrics,
    }),
    utility: nobody,
    consensus: nobody,
    p2p: nobody,
    persistence: nobody,
    checkpointer: nobody,
    supervisor: nobody,
  });
  await app.ready();
  return `${JSON.stringify(app.swagger(), null, 2)}\n`;
}
