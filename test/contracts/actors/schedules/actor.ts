import { type ActorContext, defineActor } from '../library.ts';
import { Journal } from './journal.ts';
import { type JobProtocol, Participant, PROTOCOLS, perLane, protocolOf } from './participant.ts';
import type { Name } from './schedule.ts';

interface Config {
  readonly journal: SharedArrayBuffer;
  readonly parallel: number;
}

export function actorNamed(name: Name): ReturnType<typeof defineActor<JobProtocol, Config>> {
  const others = PROTOCOLS.filter((protocol) => protocol.name !== name);
  return defineActor({
    protocol: protocolOf(name),
    uses: others,
    listens: others,
    start(context: ActorContext<JobProtocol, Config>) {
      const participant = new Participant(name, new Journal(context.config.journal), context);
      return {
        tell: perLane(['tell'], () => participant.handle),
        ask: perLane(['ask'], () => participant.handle),
        on: participant.listeners(),
        parallel: { normal: context.config.parallel },
        ready: () => void participant.note('ready'),
        stop: () => void participant.note('stop'),
      };
    },
  });
}

/** A thread learns its name from the URL of this module. */
export default actorNamed((new URL(import.meta.url).searchParams.get('name') ?? 'a') as Name);
