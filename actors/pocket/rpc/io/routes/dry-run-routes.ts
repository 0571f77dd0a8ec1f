import type { FastifyInstance } from 'fastify';
import { dryRunTx } from '#api/routes/transactions/dry-run.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { Limiter } from '../../core/limiter.ts';
import { checkDryRun, renderDryRun } from '../../core/submit/dry-run.ts';
import type { ApiContext } from '../context.ts';
import { register } from '../register.ts';

/** A request keeps its place until utility replies, even if its client has left. */
export function registerDryRunRoute(app: FastifyInstance, { config, utility }: ApiContext): void {
  const gate = new Limiter(config.max_concurrent_dry_runs, 'rpc.max_concurrent_dry_runs');
  register(app, dryRunTx, ({ sign_bytes }) =>
    gate.run(async () => {
      const signBytes = fromHex(sign_bytes.toLowerCase());
      const message = checkDryRun(signBytes);
      return renderDryRun(message, await utility.ask('dryRun', { signBytes }));
    }),
  );
}
