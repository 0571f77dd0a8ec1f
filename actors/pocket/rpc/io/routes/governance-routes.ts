import type { FastifyInstance } from 'fastify';
import {
  getGovernance,
  getParam,
  listParamChanges,
  listParams,
  listSessions,
} from '#api/routes/governance/governance.ts';
import { CodedError } from '#runtime/errors.ts';
import { renderGovernance } from '../../core/governance.ts';
import type { ApiContext } from '../context.ts';
import { register } from '../register.ts';

const MAX_HISTORY = 1_000;

/** Routes for parameters, upgrades and features. */
export function registerGovernanceRoutes(app: FastifyInstance, context: ApiContext): void {
  const { database, queries, persistence, blockIntervalMs } = context;
  register(app, listParams, async () =>
    (await queries.params()).map(({ name, value }) => ({ parameter_name: name, parameter_value: value })),
  );
  register(app, getParam, async ({ param_name: name, height: at }) => {
    const { value, height } = await queries.param(name, at);
    return { parameter_name: name, parameter_value: value, height };
  });
  register(app, getGovernance, async ({ height }) => {
    const at = await queries.resolve(height);
    const rows = await queries.paramsAt(at);
    const [size] = await database.query(
      'state_size',
      (sql) => sql<{ bytes: bigint }[]>`
        select state_bytes as bytes from v_state_size where height = ${at} and require_state(${at})`,
    );
    return { ...renderGovernance(rows, at, size && Number(size.bytes)), block_interval_ms: blockIntervalMs };
  });
  register(app, listParamChanges, async ({ param_name: name, height }) => {
    const at = await queries.resolve(height);
    const rows = await database.query(
      'param_history',
      (sql) => sql<{ height: bigint; parameter_value: string }[]>`
        select height, value as parameter_value from v_param_history
        where name = ${name} and height <= ${at} and require_state(${at}) order by height desc limit ${MAX_HISTORY}`,
    );
    if (rows.length > 0) return { parameter_name: name, changes: rows };
    throw new CodedError('PARAM_NOT_FOUND', `the network has no parameter ${name} at height ${at}`, { name });
  });
  register(app, listSessions, async () => {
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
