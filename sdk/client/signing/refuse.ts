import { checkArgument } from '#api/client/errors.ts';
import { CodedError } from '#runtime/errors.ts';
import { allowanceFor, withoutAllowed } from '../review/allowance.ts';
import type { Hazard, SignerKnowledge } from '../review/types.ts';

export interface HazardOptions extends SignerKnowledge {
  /** The hazards to sign despite, as the error's `data.allow` names them. Default: none. */
  readonly allow?: readonly string[] | undefined;
}

/** The hazards that the options do not allow. @throws ARGUMENT_INVALID */
export function openHazards(hazards: readonly Hazard[], { allow = [] }: HazardOptions): Hazard[] {
  const isList = Array.isArray(allow) && allow.every((one) => typeof one === 'string');
  checkArgument(isList, 'allow', "a list of hazards, such as ['OWNER_CHANGE']");
  return withoutAllowed(hazards, allow);
}

/** @throws the code of the first hazard that the options do not allow */
export function refuseHazards(hazards: readonly Hazard[], options: HazardOptions, data: object = {}): void {
  const open = openHazards(hazards, options);
  if (open.length === 0) return;
  const { code, address, problem, remedy } = open[0]!;
  const allow = open.map(allowanceFor);
  const place = address === undefined ? '' : `${address}: `;
  const fix = `If you mean it, pass the option allow: ${JSON.stringify(allow)}`;
  throw new CodedError(code, `${place}${problem}. ${remedy}. Nothing was signed. ${fix}`, {
    ...data,
    hazards: open,
    allow,
  });
}
