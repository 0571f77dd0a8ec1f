import type { RandomSource } from '../../kit/random-source.ts';
import type { Backend } from './backend.ts';
import { type BackendFault, type Fault, HARMLESS_FAULTS, LASTING } from './faults.ts';
import type { World } from './world.ts';

/** Deep enough to reach several parts of a split range. */
const MID_READ_DEPTH = 12;
const IDLE_MS = 12_000;

/** Schedules a fault. Each has its own random stream, so that removing one leaves the others as they were. */
export function inject(world: World, fault: Fault): void {
  const { chain, clock, faultsMs } = world;
  const random = world.random(fault);
  const sometimes = (most: number, act: () => void): void => {
    for (let count = random.between(1, most + 1); count > 0; count--) {
      clock.after(random.between(1, faultsMs), () => {
        world.trace?.(fault);
        act();
      });
    }
  };
  const drawDepth = (): number => random.between(1, (random.happens(0.8) ? 3 : chain.safeDepth) + 1);
  switch (fault) {
    case 'reorg':
      sometimes(4, () => chain.reorganize(drawDepth(), 1));
      break;
    case 'shorter':
      sometimes(2, () => chain.reorganize(drawDepth() + 1, -random.between(0, 3)));
      break;
    case 'mid-read':
      sometimes(3, () => {
        let rangesLeft = random.between(1, 4);
        world.onRange = () => {
          if (--rangesLeft === 0 && clock.monotonicMs() < faultsMs) chain.reorganize(MID_READ_DEPTH, 1);
        };
      });
      break;
    case 'sessions':
      sometimes(3, () => world.sessions.rotate(random));
      break;
    case 'restart':
      sometimes(2, () => world.restart(random.between(0, world.gateways.length)));
      break;
    case 'idle':
      sometimes(1, () => world.pauseClients(IDLE_MS));
      break;
    case 'outage':
      schedule(world, world.servicers, fault, random);
      break;
    case 'unsealed':
      break;
    default:
      for (const backend of drawVictims(world, random)) schedule(world, [backend], fault, random);
  }
}

function drawVictims({ scenario, servicers, fallback }: World, random: RandomSource): Backend[] {
  if (scenario.profile === 'one-broken') return servicers.slice(0, 1);
  const all = [...servicers, fallback];
  return random.sample(all, Math.ceil(all.length * random.pick([0.2, 0.5, 0.5, 1])));
}

function schedule(world: World, backends: readonly Backend[], fault: BackendFault, random: RandomSource): void {
  const { clock, faultsMs } = world;
  if (!HARMLESS_FAULTS.includes(fault)) for (const backend of backends) world.faulty.add(backend);
  const isLasting = fault in LASTING;
  const fromMs = isLasting ? 0 : Math.max(0, random.between(-faultsMs / 4, (faultsMs * 3) / 4));
  const untilMs = isLasting ? faultsMs : Math.min(faultsMs, fromMs + random.between(500, faultsMs));
  const set = (isActive: boolean) => (): void => {
    world.trace?.(`${fault} ${isActive ? 'begins' : 'ends'} at ${backends.map(({ index }) => `b${index}`).join()}`);
    for (const backend of backends) backend.set(fault, isActive);
  };
  clock.after(fromMs, set(true));
  clock.after(untilMs, set(false));
}
