import * as z from 'zod';
import { CodedError } from '../../../../runtime/errors.ts';

const port = z.int().min(1).max(65_535);
const place = z.object({ address: z.string().min(1), port });
const count = z.int().min(0).max(1_000);

/** The current topology format. */
const ROOTS = z.object({
  localRoots: z
    .array(
      z.object({
        accessPoints: z.array(place),
        advertise: z.boolean().default(false),
        valency: count.optional(),
        hotValency: count.optional(),
        warmValency: count.optional(),
      }),
    )
    .default([]),
  publicRoots: z.array(z.object({ accessPoints: z.array(place), advertise: z.boolean().default(false) })).default([]),
  bootstrapPeers: z.array(place).nullish(),
});

/** The 2019 topology format. */
const PRODUCERS = z.object({
  Producers: z.array(z.object({ addr: z.string().min(1), port, valency: count.default(1) })),
});

/** A peer's host name or IP address, and its port, as configured. */
export interface AccessPoint {
  readonly address: string;
  readonly port: number;
}

/** A group of local roots, with its hot and warm valencies. */
interface LocalGroup {
  readonly places: readonly AccessPoint[];
  readonly hot: number;
  readonly warm: number;
  /** Whether they may be shared with other peers. */
  readonly advertise: boolean;
}

export interface Topology {
  readonly local: readonly LocalGroup[];
  readonly public: readonly AccessPoint[];
}

/** @param text a topology file in either format @throws TOPOLOGY_INVALID */
export function readTopology(text: string): Topology {
  const json = parse(text);
  if (typeof json === 'object' && json !== null && 'Producers' in json) {
    const { Producers } = checked(PRODUCERS, json);
    const local = Producers.map(({ addr, port, valency }) => ({
      places: [{ address: addr, port }],
      hot: valency,
      warm: valency,
      advertise: false,
    }));
    return { local, public: [] };
  }
  const { localRoots, publicRoots, bootstrapPeers } = checked(ROOTS, json);
  const local = localRoots.map(({ accessPoints, advertise, valency, hotValency, warmValency }) => {
    const hot = hotValency ?? valency ?? accessPoints.length;
    return { places: accessPoints, hot, warm: Math.max(hot, warmValency ?? hot), advertise };
  });
  const roots = publicRoots.flatMap(({ accessPoints }) => accessPoints);
  return { local, public: [...roots, ...(bootstrapPeers ?? [])] };
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw invalid(`it is not JSON: ${(error as Error).message}`);
  }
}

function checked<T>(schema: z.ZodType<T>, json: unknown): T {
  const result = schema.safeParse(json);
  if (result.success) return result.data;
  const [issue] = result.error.issues;
  throw invalid(`${issue?.path.join('.') || 'the file'}: ${issue?.message}`);
}

function invalid(reason: string): CodedError {
  const example =
    '{"localRoots": [{"accessPoints": [{"address": "203.0.113.7", "port": 3001}], "valency": 1}], "publicRoots": []}';
  return new CodedError('TOPOLOGY_INVALID', `invalid topology file. ${reason}. Example: ${example}`);
}
