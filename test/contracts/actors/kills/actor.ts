/** An actor that writes and reads without pause, also while it stops, so that its thread is killed at any point. */
import { type ActorContext, defineActor, defineProtocol, message, request, TIMEOUT_MS } from '../library.ts';

interface Parcel {
  readonly incarnation: number;
  readonly number: number;
  readonly bytes: Uint8Array;
  readonly text: string;
}

export const PROTOCOLS = ['a', 'b'].map((name) =>
  defineProtocol(name, {
    tell: { take: message<Parcel>() },
    ask: {
      echo: request<Parcel, Parcel>('high', TIMEOUT_MS),
      progress: request<object, object>('control', TIMEOUT_MS),
    },
  }),
);

/** Within a frame in shared memory, moved beside one, and in a frame that does not fit there. */
const SIZES = [...Array(8).fill([9, 0]), [3_000, 10], [20_000, 10], [9, 20_000]] as [number, number][];
/** An actor has made progress after this many calls to its peer. */
const CALLS = 100;

function parcelOf(incarnation: number, number: number): Parcel {
  const [bytes, letters] = SIZES[number % SIZES.length]!;
  return { incarnation, number, bytes: new Uint8Array(bytes).fill(number), text: `${number % 10}`.repeat(letters) };
}

function requireWhole(parcel: Parcel, number: number): Parcel {
  const { bytes, text } = parcelOf(parcel.incarnation, number);
  if (parcel.number === number && parcel.text === text && Buffer.compare(parcel.bytes, bytes) === 0) return parcel;
  throw new Error(`message ${number} arrived as ${parcel.number}, or damaged`);
}

const own = Number(new URL(import.meta.url).searchParams.get('index'));

export default defineActor({
  protocol: PROTOCOLS[own]!,
  uses: [PROTOCOLS[1 - own]!],
  start({ incarnation, peer, fail }: ActorContext<(typeof PROTOCOLS)[number]>) {
    const other = peer(PROTOCOLS[1 - own]!);
    /** The next message of each incarnation of the peer. Those before the first were for an earlier receiver. */
    const next = new Map<number, number>();
    let [told, asked, answered] = [0, 0, 0];
    let onProgress = (): void => undefined;
    async function converse(): Promise<never> {
      for (;;) {
        await other.room(TIMEOUT_MS);
        for (let call = 0; call < CALLS; call++) {
          if (call % 10 === 0 && other.tell('take', parcelOf(incarnation, told), { mayDrop: true })) told++;
          requireWhole(await other.ask('echo', parcelOf(incarnation, ++asked)), asked);
          if (++answered % CALLS === 0) onProgress();
        }
      }
    }
    const run = (): void =>
      void converse().catch((error) => {
        if (['ACTOR_RESTARTED', 'ACTOR_DOWN'].includes(error.code)) setTimeout(run, 1);
        else fail(error);
      });
    return {
      tell: {
        take(parcel) {
          next.set(parcel.incarnation, requireWhole(parcel, next.get(parcel.incarnation) ?? parcel.number).number + 1);
        },
      },
      ask: { echo: (parcel) => parcel, progress: () => new Promise((resolve) => (onProgress = () => resolve({}))) },
      ready: run,
      stop: () => new Promise<never>(() => {}),
    };
  },
});
