import type { FastifyInstance } from 'fastify';
import type * as z from 'zod';
import type { Peer } from '../../../../../runtime/actor/actor.ts';
import { CodedError } from '../../../../../runtime/errors.ts';
import type { Param } from '../../../chain/state/state-values.ts';
import type { PersistenceProtocol } from '../../../persistence/protocol.ts';
import { governanceResponse, paramHistoryResponse, renderGovernance, sessionsResponse } from '../../core/governance.ts';
import { heightRequest, paramHeightRequest } from '../../core/requests.ts';
import type { Database } from '../database.ts';
import type { Queries } from '../queries.ts';
import { about } from './query-routes.ts';

const MAX_HISTORY = 1_000;

/** Routes for parameters, upgrades and features. */
export function registerGovernanceRoutes(
  app: FastifyInstance,
  database: Database,
  queries: Queries,
  persistence: Peer<PersistenceProtocol>,
): void {
  app.post<{ Body: z.infer<typeof heightRequest> }>(
    '/v1/query/governance',
    about(
      'Get the protocol version, pending upgrade, features, and parameters with their owners.',
      governanceResponse,
      {
        body: heightRequest,
      },
    ),
    async ({ body }) => {
      const at = await queries.resolve(body.height);
      const rows = await database.query(
        'governance',
        (sql) => sql<Param[]>`select name, value, height from params_at(${at}) order by name collate "C"`,
      );
      const [size] = await database.query(
        'state_size',
        (sql) => sql<{ bytes: bigint }[]>`select state_bytes as bytes from v_state_size where height = ${at}`,
      );
      return renderGovernance(rows, at, size && Number(size.bytes));
    },
  );
  app.post<{ Body: z.infer<typeof paramHeightRequest> }>(
    '/v1/query/param_history',
    about('List the changes of a governance parameter.', paramHistoryResponse, { body: paramHeightRequest }),
    async ({ body: { param_name: name, height } }) => {
      const at = await queries.resolve(height);
      const rows = await database.query(
        'param_history',
        (sql) => sql<{ height: bigint; parameter_value: string }[]>`
        select height, value as parameter_value from v_param_history
        where name = ${name} and height <= ${at} order by height desc limit ${MAX_HISTORY}`,
      );
      if (rows.length > 0) return { parameter_name: name, changes: [...rows] };
      throw new CodedError('PARAM_NOT_FOUND', `the network has no parameter ${name} at height ${at}`, { name });
    },
  );
  app.get('/v1/query/sessions', about('List the open sessions with their parameters.', sessionsResponse), async () => {
    const { height, sessions } = await persistence.ask('sessions', {});
    return {
      height,
      sessions: sessions.map((session) => ({
        session_height: session.height,
        session_number: session.number,
        num_session_blocks: session.blocks,
        params: Object.fromEntries(session.params.map(({ name, value }) => [name, value])),
      })),
    };
  });
}
