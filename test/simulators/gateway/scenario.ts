import { RandomSource } from '../kit/random-source.ts';
import { CLIENT_NAMES, type ClientName } from './clients/clients.ts';
import { DIRECT_CLIENT_NAMES, DIRECT_CLIENTS, type DirectClientName } from './direct/clients.ts';
import { SOFTWARE, SOFTWARE_NAMES, type SoftwareName } from './nodes/software.ts';
import { DIALECT_NAMES, type DialectName } from './world/dialects.ts';
import { FAULT_NAMES, type Fault, HARMLESS_FAULTS, WIDE_FAULTS } from './world/faults.ts';
import { hasFullNodes, isBilled, MIN_OWNERS, type Profile, type WorldSettings } from './world/settings.ts';

export const MAX_BACKENDS = 24;
export const MAX_GATEWAYS = 3;

/** What the command line can choose. The seed determines everything else. */
export interface Scenario extends WorldSettings {
  readonly clients: readonly (ClientName | DirectClientName)[];
}

export type Choices = { readonly [K in Exclude<keyof Scenario, 'seed'>]?: Scenario[K] | undefined };

/** A seed has only some of the faults and clients, because one fault often hides another. */
export function scenarioOf(seed: number, choices: Choices = {}): Scenario {
  const random = (purpose: string): RandomSource => RandomSource.of(seed, purpose);
  const profile = choices.profile ?? drawProfile(seed, choices);
  const chain = choices.chain ?? drawChain(seed, profile, choices);
  const blockMs = choices.blockMs ?? random('pace').pick([250, 1_000, 2_000, 12_000]);
  const common = { seed, profile, chain, blockMs, software: choices.software ?? drawSoftware(seed, profile, chain) };
  if (isBilled(profile)) return { ...common, backends: MAX_BACKENDS, gateways: 1, faults: [], clients: [] };
  if (profile === 'direct') return { ...common, ...drawHealthy(seed, chain, choices) };
  const backends = choices.backends ?? random('backends').pick([1, 2, 3, 3, 4, 6, 10, MAX_BACKENDS]);
  const faults = choices.faults ?? [
    ...some(seed, 'faults', FAULT_NAMES, 1, 8),
    ...some<Fault>(seed, 'forks', ['reorg'], 0, 1),
  ];
  const clients = choices.clients ?? some(seed, 'clients', CLIENT_NAMES, 2, 4);
  const isChaos = profile === 'chaos';
  return {
    ...common,
    backends: isChaos ? backends : Math.max(MIN_OWNERS, backends),
    gateways: choices.gateways ?? random('gateways').pick([1, 1, 2, MAX_GATEWAYS]),
    faults: FAULT_NAMES.filter((fault) => faults.includes(fault) && (isChaos || !WIDE_FAULTS.includes(fault))),
    clients: CLIENT_NAMES.filter((client) => clients.includes(client)),
  };
}

/** The methods that a software serves. */
export function dialectOf(name: SoftwareName): DialectName {
  const { network } = SOFTWARE[name];
  return network === 'solana' || network === 'cometbft' ? network : 'ethereum';
}

function drawProfile(seed: number, { faults, clients, gateways, chain, software }: Choices): Profile {
  if (clients?.some((name) => name in DIRECT_CLIENTS)) return 'direct';
  // `direct` and `polling` could not honour these options.
  const isFree = (faults ?? clients ?? gateways) === undefined && chain !== 'unknown' && software?.length !== 0;
  if (isFree && seed % 40 === 10) return 'polling';
  if (isFree && (seed % 5 === 2 || seed % 5 === 4)) return 'direct';
  if (seed % 20 === 0) return 'steady';
  return seed % 3 === 0 ? 'one-broken' : 'chaos';
}

function drawChain(seed: number, profile: Profile, { software }: Choices): DialectName {
  if (software?.[0] !== undefined) return dialectOf(software[0]);
  const random = RandomSource.of(seed, 'dialect');
  if (hasFullNodes(profile)) return random.happens(0.75) ? 'ethereum' : random.pick(['solana', 'cometbft'] as const);
  return seed % 7 === 0 ? random.pick(DIALECT_NAMES.slice(1)) : 'ethereum';
}

function drawSoftware(seed: number, profile: Profile, chain: DialectName): readonly SoftwareName[] {
  if (!hasFullNodes(profile) && chain !== 'ethereum') return [];
  const candidates = SOFTWARE_NAMES.filter((name) => dialectOf(name) === chain);
  const { network } = SOFTWARE[RandomSource.of(seed, 'network').pick(candidates)];
  return some(
    seed,
    'software',
    candidates.filter((name) => SOFTWARE[name].network === network),
    1,
    4,
  );
}

function drawHealthy(
  seed: number,
  chain: DialectName,
  choices: Choices,
): Pick<Scenario, 'backends' | 'gateways' | 'faults' | 'clients'> {
  const known = DIRECT_CLIENT_NAMES.filter((name) => chain in DIRECT_CLIENTS[name][1]);
  const clients = choices.clients ?? some(seed, 'clients', known, 2, 4);
  const faults = choices.faults ?? some(seed, 'faults', FAULT_NAMES, 1, 8);
  return {
    backends: choices.backends ?? RandomSource.of(seed, 'backends').pick([1, 2, 3, 4, 6, 6, 8]),
    gateways: 1,
    faults: HARMLESS_FAULTS.filter((fault) => faults.includes(fault)),
    clients: known.filter((client) => clients.includes(client)),
  };
}

function some<T>(seed: number, purpose: string, names: readonly T[], least: number, most: number): readonly T[] {
  const random = RandomSource.of(seed, purpose);
  return random.sample(names, random.between(least, most + 1));
}
