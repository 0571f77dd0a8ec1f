import { describeStandbys } from '#actors/pocket/signer/protocol.ts';
import type { SignerRole } from '#api/routes/node.ts';
import type { Validator } from '#chain/consensus/validators.ts';
import { allowListInForce, openNetworkWarning, shortEpochWarning } from '#chain/consensus/voting-rules.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { type Params, pendingUpgrade, protocolVersion } from '#chain/governance/protocol-state.ts';
import { hasRule, RULES_SINCE } from '#chain/governance/versions.ts';
import { isGroupAddress } from '#chain/state/groups/group.ts';
import { ACL_OWNER, DEFAULT_OWNER, ownerParamsIn } from '#chain/state/params.ts';
import { serviceHost } from '#chain/transactions/service-url.ts';
import { mayBePublicHost } from '#runtime/formats/ip-address.ts';

const PAGE = 'docs/operate/troubleshooting.md#warnings';

/** The risks in a network's rules. @param validators the set of the next height */
export function networkWarnings(
  params: Params,
  validators: readonly Pick<Validator, 'power' | 'serviceUrl'>[],
): string[] {
  const hasOneVoteEach = validators.every(({ power }) => power === 1n);
  // Local networks have short epochs on purpose.
  const isPublic = validators.some(({ serviceUrl }) => mayBePublicHost(serviceHost(serviceUrl)));
  return [
    hasOneVoteEach ? openNetworkWarning(params, validators.length) : null,
    steeringWarning(params),
    isPublic ? shortEpochWarning(params) : null,
    ownersWarning(params),
  ].filter((warning) => warning !== null);
}

/** The active node still votes, so this is no problem of its own. */
export function standbyWarnings(role: SignerRole | undefined): string[] {
  if (role?.state !== 'active' || role.nodes.ready > 0) return [];
  const page = 'docs/operate/troubleshooting.md#no-standby-is-ready';
  return [`no standby is ready to take over (${describeStandbys(role)}): see ${page}.`];
}

/** The peers choose these IDs, so only the first is quoted. @param otherNetworks one ID for each such persistent peer */
export function otherNetworkWarnings(networkId: string, otherNetworks: readonly string[]): string[] {
  const [first] = otherNetworks;
  if (first === undefined) return [];
  const count = otherNetworks.filter((id) => id === first).length;
  const peers = count === 1 ? '1 configured peer is' : `${count} configured peers are`;
  const fix = 'After a new launch, each node needs `potoroo genesis relaunch` (docs/network/launch.md#launch-again)';
  return [`this node is on ${networkId}, but ${peers} on ${JSON.stringify(first)}: see \`potoroo peer list\`. ${fix}.`];
}

/** Every schedule without epochs takes the leader from the set that the previous proposer has left. */
function steeringWarning(params: Params): string | null {
  const version = protocolVersion(params);
  if (hasRule(version, 'epochs') || allowListInForce(params) !== '') return null;
  const risk = `anyone can stake, and in protocol version ${version} a small holder can steer who leads, censor transactions and get honest validators slashed`;
  return `${risk}. ${upgradeAdvice(params)} (${PAGE}).`;
}

function upgradeAdvice(params: Params): string {
  const upgrade = pendingUpgrade(params);
  if (upgrade !== null && hasRule(upgrade.version, 'epochs')) {
    return `Version ${upgrade.version}, which prevents this, begins at height ${upgrade.height}`;
  }
  const first = hasRule(protocolVersion(params), 'governance') ? '' : ', switch to version 2';
  return `Install this release on all nodes${first}, then run \`potoroo governance upgrade KEY ${RULES_SINCE.epochs} HEIGHT\``;
}

/** Giving `acl_owner` to a group looks like a handover, but moves no other owner. */
function ownersWarning(params: Params): string | null {
  const version = protocolVersion(params);
  const isGroup = (owner: string): boolean => isGroupAddress(fromHex(owner));
  if (!hasRule(version, 'groups') || !isGroup(params.get(ACL_OWNER) ?? DEFAULT_OWNER)) return null;
  const isKey = (owner: string): boolean => owner !== DEFAULT_OWNER && !isGroup(owner);
  const keys = ownerParamsIn(params).filter((name) => isKey(params.get(name)!));
  if (keys.length === 0) return null;
  const owners = keys.length === 1 ? 'is a single key' : `and ${keys.length - 1} more are single keys`;
  const fix = hasRule(version, 'setOwners')
    ? 'Let the group run `potoroo governance set-owners`'
    : `Let the group change each owner, or upgrade to protocol version ${RULES_SINCE.setOwners} for \`potoroo governance set-owners\``;
  return `${ACL_OWNER} is a group, but ${keys[0]} ${owners}, which can change parameters alone. ${fix} (${PAGE}).`;
}
