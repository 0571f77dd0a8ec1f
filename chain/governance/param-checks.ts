import { CodedError } from '#runtime/errors.ts';
import { explainRule, findBrokenRules } from './param-rules.ts';
import { findTypeFix, type ParamSpec } from './param-spec.ts';
import { PARAM_SPECS } from './parameters.ts';
import type { Params } from './protocol-state.ts';

/** A value that is out of range, or a broken rule. */
interface ParamProblem {
  readonly names: readonly string[];
  /** A whole clause, which has the names and their values. */
  readonly fix: string;
}

/**
 * Checks the parameters that a network begins with, or has when it gains relays. Governance cannot make them invalid.
 * @throws UTILITY_PARAM_INVALID, RELAY_PARAMS_INVALID
 */
export function checkNetworkParams(params: Params, hasRelays: boolean): void {
  for (const { name, needsRelays } of PARAM_SPECS.values()) {
    if (params.has(name) && (hasRelays || !needsRelays)) checkedParam(params, name);
  }
  const broken = findBrokenRules(params).filter(
    ({ binds }) => binds === 'network' || (hasRelays && binds === 'relays'),
  );
  const [first] = broken;
  if (first === undefined) return;
  // A shortened period can break several rules, and the reader should not need a run for each.
  const fix = broken.map((rule) => explainRule(rule, params)).join('; ');
  throw invalid({ names: first.names, fix });
}

/**
 * The value of a known parameter, if a network can have it.
 * @throws UTILITY_PARAM_INVALID, RELAY_PARAMS_INVALID
 */
export function checkedParam(params: Params, name: string): string {
  const { genesisType, unit } = PARAM_SPECS.get(name)!;
  const value = params.get(name) ?? '';
  const fix = findTypeFix(genesisType, unit, value);
  if (fix === null) return value;
  throw invalid({ names: [name], fix: `${name} is "${value.slice(0, 40)}": ${fix}` });
}

/** What a node accepts in these parameters, but governance could not set, and so could not restore after a change. */
export function findUngovernable(params: Params): ParamProblem[] {
  // Without relays, their parameters are placeholders.
  const isInUse = ({ name, needsRelays }: ParamSpec): boolean =>
    params.has(name) && (!needsRelays || params.has('session_grace'));
  const specs = [...PARAM_SPECS.values()].filter(isInUse);
  const inUse = new Map(specs.map(({ name }) => [name, params.get(name)!]));
  return [
    ...specs.flatMap(({ name, type, unit }) => {
      const fix = findTypeFix(type, unit, params.get(name)!);
      return fix === null
        ? []
        : { names: [name], fix: `${name} is ${params.get(name)}, which governance could not set: ${fix}` };
    }),
    ...findBrokenRules(inUse).map((rule) => ({
      names: rule.names,
      fix: `governance could not set these values: ${explainRule(rule, params)}`,
    })),
  ];
}

function invalid({ names, fix }: ParamProblem): CodedError {
  const isAboutRelays = names.some(
    (name) => PARAM_SPECS.get(name)!.applies === 'session' || name === 'app_max_gateways',
  );
  const code = isAboutRelays ? 'RELAY_PARAMS_INVALID' : 'UTILITY_PARAM_INVALID';
  return new CodedError(code, `genesis: ${fix}`, { name: names[0]!, names: [...names], fix });
}
