import type { HaltCause } from '#actors/pocket/rpc/core/health/halt-causes.ts';
import { isQuorumOf } from '#chain/consensus/validators.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import type { INCIDENTS } from '../faults/faults.ts';
import { checkRejoin, checkResume, checkTrickle, TRICKLE_WINDOW_MS } from './bounds.ts';
import type { Host } from './host.ts';
import { checkStatus, STALL_MS } from './status.ts';
import type { TopologyWorld } from './topology-world.ts';

const HOUR_MS = 3_600_000;

/** A fault of one validator, and its repair. */
export interface Incident {
  readonly kind: (typeof INCIDENTS)[number];
  readonly victim: Host;
  readonly durationMs: number;
  /** Validators that are down until the chain has resumed, so that it needs the victim. */
  readonly absent?: readonly Host[];
  /** A pause or an outage hits the victim's sentries instead. A signer is remote, and its node is not restarted. */
  readonly isRemote?: boolean;
  readonly clockErrorMs?: number;
}

/** Half of the incidents halt the chain. Only a small network halts for hours, because each node ticks twice a second. */
export function drawIncident(world: TopologyWorld, random: RandomSource, kind: Incident['kind']): Incident {
  const { validators, keys, hosts } = world;
  const clockErrorMs = random.pick([-1, 1]) * random.pick([30_000, 3 * HOUR_MS]);
  const common = { kind, isRemote: random.happens(0.3), clockErrorMs };
  if (random.happens(0.5)) {
    const victim = random.pick(random.happens(0.5) ? validators : validators.filter(({ role }) => role === 'hidden'));
    return { ...common, victim, durationMs: random.between(2_000, 6_000) };
  }
  // Validator 0 is never absent, because it connects the others.
  const rest = [validators[0]!, ...random.sample(validators.slice(1), validators.length)];
  const lost: Host[] = [];
  while (
    isQuorumOf(
      keys.validators,
      rest.map(({ node }) => node.options),
    )
  )
    lost.unshift(rest.pop()!);
  const isLong = (kind === 'outage' || kind === 'signer') && hosts.length <= 10 && random.happens(0.15);
  const durationMs = isLong ? random.between(HOUR_MS, 3 * HOUR_MS) : STALL_MS + random.between(5_000, 20_000);
  return { ...common, victim: lost[0]!, absent: lost.slice(1), durationMs };
}

/** A chain that commits this many blocks in an incident is not halted by it, so the repair comes early. */
const MAX_BLOCKS = 6;

/** Causes an incident, repairs it and checks the bounds. @returns the causes that nodes named @throws Violation */
export function runIncident(world: TopologyWorld, incident: Incident): HaltCause[] {
  const { kind, victim, durationMs, absent = [] } = incident;
  const { checker, trace } = world;
  trace.note(world.nowMs, victim.node.name, kind);
  for (const { node } of absent) node.crash();
  const repair = strike(incident);
  const lastHeight = checker.height + MAX_BLOCKS;
  const runFor = (ms: number) => world.run(ms, () => checker.height >= lastHeight);
  const windowMs = Math.min(durationMs, TRICKLE_WINDOW_MS);
  runFor(durationMs - windowMs);
  if (kind !== 'clock' && world.nowMs + windowMs - world.blockMs > STALL_MS) checkTrickle(world);
  else runFor(windowMs);
  const causes =
    world.nowMs - world.blockMs > STALL_MS ? checkStatus(world, (host) => expectCauses(incident, host)) : [];
  trace.note(world.nowMs, victim.node.name, 'is repaired');
  repair();
  checkResume(world, victim.node);
  for (const { node } of absent) node.start();
  checkRejoin(world);
  return causes;
}

/** @returns the repair */
function strike({ kind, victim, isRemote = false, clockErrorMs = 0 }: Incident): () => void {
  const { node } = victim;
  const machines = isRemote ? victim.outlets.map((outlet) => outlet.node) : [node];
  switch (kind) {
    case 'pause':
      for (const one of machines) one.pause();
      return () => {
        for (const one of machines) one.resume();
      };
    case 'outage':
      for (const one of machines) one.crash('power');
      return () => {
        for (const one of machines) one.start();
      };
    case 'signer': {
      const height = BigInt(node.height + 2 * MAX_BLOCKS);
      const cause = node.index % 2 === 0 ? { floor: height } : { stale: { height, round: 0 } };
      node.guard = { fresh: false, stale: null, hold: null, floor: 0n, ...cause };
      return () => {
        if (!isRemote) node.crash();
        node.guard = null;
        node.start();
      };
    }
    case 'clock':
      node.clockErrorMs = clockErrorMs;
      return () => {
        node.clockErrorMs = 0;
      };
  }
}

function expectCauses({ kind, victim }: Incident, host: Host): HaltCause[] {
  // A validator knows of a wrong clock only once it has rejected a proposal.
  if (kind === 'clock') return ['halt: CLOCKS_DIFFER', 'halt: ROUNDS_FAIL'];
  return kind === 'signer' && host === victim ? ['signer: *'] : ['halt: VALIDATORS_SILENT', 'validators: NO_QUORUM'];
}
