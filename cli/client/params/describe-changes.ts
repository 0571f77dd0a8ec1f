import { withTokenName } from '#api/text/amounts.ts';
import { formatParam, formatRange, paramMeaning } from '#api/text/params.ts';
import { EVIDENCE_AGE, explainRule, findBrokenRules } from '#chain/governance/param-rules.ts';
import { PARAM_SPECS } from '#chain/governance/parameters.ts';
import type { Params } from '#chain/governance/protocol-state.ts';
import { checkParamValue, splitAddresses } from '#chain/state/param-value.ts';
import { isOwnerParam } from '#chain/state/params.ts';
import { carriedBy } from '#chain/transactions/message-codecs.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { REFERENDUM_ADDRESS } from '#sdk/client/transactions/messages.ts';
import { quoted } from '../../terminal/columns.ts';
import { hintAtParam } from './cosmos-names.ts';

export interface ParamChange {
  readonly name: string;
  readonly value: string;
}

interface CurrentParams {
  readonly params: Params;
  /** Undefined if the node does not tell. */
  readonly blockIntervalMs: number | undefined;
  /** Default: hex. */
  readonly formatAddress?: (hex: string) => string;
}

/** The changes that a message makes or asks for, at any depth and in their order. */
export function paramChangesIn(message: Message): ParamChange[] {
  if (message.type === 'utility.MessageChangeParameter') return [message];
  return message.type === 'utility.MessageGroupRevoke' ? [] : carriedBy(message).flatMap(paramChangesIn);
}

/** The new numbers with their units, where no old value is at hand. */
export function describeNewValues(changes: readonly ParamChange[]): string[] {
  return changes.flatMap(({ name, value }) => {
    const shown = formatParam(name, value);
    return shown === value ? [] : `The new value of ${name} is ${shown}.`;
  });
}

/**
 * Says what each change replaces, and why it would fail. Each sees those before it, as on the chain. A change is
 * someone else's text, so only a valid one is shown without quotes.
 */
export function describeChanges(changes: readonly ParamChange[], current: CurrentParams): string[] {
  const params = new Map(current.params);
  return changes.flatMap(({ name, value }) => {
    const old = params.get(name);
    if (old === undefined) return `warning: this network has no parameter ${quoted(name)}${hintAtParam(name)}`;
    // Only the node can judge a parameter of a later release.
    if (!PARAM_SPECS.has(name) && !isOwnerParam(name)) return [];
    const problem = findValueProblem({ name, value }, current.blockIntervalMs);
    if (problem !== null) return `warning: ${problem}`;
    params.set(name, value);
    const broken = findBrokenRules(params).filter(({ names }) => names.includes(name));
    const warnings = broken.map((rule) => `today this change would fail: ${withTokenName(explainRule(rule, params))}`);
    return [
      `${name} ${describeDifference({ name, value }, old, current)}`,
      `  ${paramMeaning(name)}`,
      ...(broken.length > 0 ? warnings : findRisks({ name, value }, old)).map((text) => `warning: ${text}`),
    ];
  });
}

function findValueProblem({ name, value }: ParamChange, blockIntervalMs: number | undefined): string | null {
  const fix = checkParamValue(name, value);
  if (fix === null) return null;
  const type = PARAM_SPECS.get(name)?.type;
  const shown = /^\d{1,39}$/.test(value) ? formatParam(name, value, blockIntervalMs) : quoted(value.slice(0, 40));
  const range = type?.kind === 'integer' ? `its range is ${formatRange(name, type, blockIntervalMs)}` : fix;
  return `${name} cannot be ${shown}: ${range}`;
}

function describeDifference({ name, value }: ParamChange, old: string, current: CurrentParams): string {
  const { blockIntervalMs, formatAddress = (hex: string) => hex } = current;
  const show = (text: string): string =>
    text === REFERENDUM_ADDRESS ? 'referendum' : formatAddress(formatParam(name, text, blockIntervalMs)) || 'empty';
  if (value === old) return `is already ${show(old)}`;
  const spec = PARAM_SPECS.get(name);
  const when = spec?.applies === 'session' ? ', from the session after the change' : '';
  if (spec?.type.kind !== 'addresses') return `would change from ${show(old)} to ${show(value)}${when}`;
  const onlyIn = (list: string, other: string): string =>
    splitAddresses(list)
      .filter((one) => !other.includes(one))
      .map(show)
      .join(', ') || 'no address';
  return `would gain ${onlyIn(value, old)} and lose ${onlyIn(old, value)}${when}`;
}

/** What the chain allows, but may not be meant. */
function findRisks({ name, value }: ParamChange, old: string): string[] {
  const risks: string[] = [];
  if (PARAM_SPECS.has(name) && checkParamValue(name, old) !== null)
    risks.push("the old value is outside governance's range, so it cannot be restored");
  if (name === EVIDENCE_AGE && BigInt(value) > BigInt(old))
    risks.push('stake that is already leaving keeps its payout height, which may come before this age is reached');
  return risks;
}
