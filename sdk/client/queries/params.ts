import type { Connection } from '#api/client/connection.ts';
import { getGovernance, getParam, listParams } from '#api/routes/governance/governance.ts';
import { orNull } from '#runtime/errors.ts';
import { atHeight, type QueryOptions } from './options.ts';

/**
 * `listParams` takes no height, and `getGovernance` leaves out protocol state such as `protocol_version`. The names
 * that it lacks are therefore read one by one.
 */
export async function readParams(node: Connection, options?: QueryOptions): Promise<Map<string, string>> {
  const { height } = atHeight(options);
  const past = height === undefined ? null : await node.call(getGovernance, { height }, options);
  const latest = await node.call(listParams, undefined, options);
  if (past === null) return new Map(latest.map((one) => [one.parameter_name, one.parameter_value]));
  const params = new Map(past.parameters.map(({ name, value }) => [name, value]));
  for (const { parameter_name: name } of latest.filter((one) => !params.has(one.parameter_name))) {
    const found = await orNull(node.call(getParam, { param_name: name, height }, options), 'PARAM_NOT_FOUND');
    if (found !== null) params.set(name, found.parameter_value);
  }
  return params;
}
