import * as z from 'zod';
import { CodedError } from '#runtime/errors.ts';
import { respellKeys } from '#runtime/formats/key-case.ts';
import { parseJsonOrYaml } from '#runtime/formats/yaml.ts';

const count = z.int().min(0).max(1_000);
const port = z
  .int({ error: ({ input }) => (input === undefined ? 'missing. SRV records are not supported' : undefined) })
  .min(1)
  .max(65_535);
const host = z
  .string()
  .trim()
  .overwrite((text) => text.replace(/^\[(.*)\]$/, '$1'))
  .refine((text) => /^[\w.-]+$|^[\da-f.]*:[\da-f.]*:[\da-f.:]*(%\w+)?$/i.test(text), {
    error: 'expected a host name or an IP address, without a port',
  });
const accessPoints = z.array(z.object({ address: host, port }));
const roots = z.object({ accessPoints, advertise: z.boolean().default(false) });
const valencies = { valency: count.optional(), hotValency: count.optional(), warmValency: count.optional() };
const group = roots.extend({ ...valencies, behindFirewall: z.boolean().optional() });
const producers = z.array(z.object({ addr: host, port, valency: count.default(1) }));

/** 2019: one file for a whole cluster. */
const CLUSTER = z.array(z.object({ nodeId: z.int(), nodeAddress: z.object({ port: z.int() }), producers }));

const FILE = z.object({
  // From 2020.
  Producers: producers.optional(),
  // The first P2P format, of 2021.
  LocalRoots: z.object({ groups: z.array(z.object({ localRoots: roots, ...valencies })) }).optional(),
  PublicRoots: z.array(z.object({ publicRoots: roots })).optional(),
  // The current format.
  localRoots: z.array(group).optional(),
  publicRoots: z.array(roots).optional(),
  bootstrapPeers: accessPoints.nullish(),
});
/** The current format comes first, because two keys of 2021 differ from its keys only in letter case. */
const KEYS = Object.keys(FILE.shape).reverse();
/** Keys of cardano-node that name no peers. */
const OTHER_KEYS = ['useLedgerAfterSlot', 'peerSnapshotFile'];

/** A peer's host name or IP address, and its port, as configured. */
export interface AccessPoint {
  readonly address: string;
  readonly port: number;
}

/** A group of local roots, with its hot and warm valencies. */
interface LocalGroup {
  readonly accessPoints: readonly AccessPoint[];
  readonly hot: number;
  readonly warm: number;
  /** Whether they may be shared with other peers. */
  readonly advertise: boolean;
}

export interface Topology {
  readonly local: readonly LocalGroup[];
  readonly public: readonly AccessPoint[];
}

/** Selects a node in a file that lists several: by its id if it has one, and otherwise by its port. */
export interface OwnNode {
  readonly id?: number | undefined;
  readonly port?: number;
}

/** @param text a topology file in any of cardano-node's formats @throws TOPOLOGY_INVALID */
export function readTopology(text: string, own: OwnNode = {}): Topology {
  const { value } = parseJsonOrYaml(text, { name: 'invalid topology file', code: 'TOPOLOGY_INVALID' });
  if (Array.isArray(value)) return fromCluster(checked(CLUSTER, value), own);
  const spelled = respellKeys(checked(z.looseObject({}), value), KEYS);
  const file = checked(FILE, spelled);
  checkKeys(Object.keys(spelled));
  const formats = [
    fromProducers(file.Producers ?? []),
    fromRoots(
      file.LocalRoots?.groups.map(({ localRoots, ...rest }) => ({ ...localRoots, ...rest })),
      file.PublicRoots?.map(({ publicRoots }) => publicRoots),
    ),
    fromRoots(file.localRoots, [...(file.publicRoots ?? []), { accessPoints: file.bootstrapPeers ?? [] }]),
  ];
  return { local: formats.flatMap((one) => one.local).filter(hasPeers), public: formats.flatMap((one) => one.public) };
}

/** Other keys are allowed, because tools add their own. A file with no known key would silently give no peers. */
function checkKeys(keys: readonly string[]): void {
  const unknown = keys.filter((key) => !KEYS.includes(key) && !OTHER_KEYS.includes(key));
  if (unknown.includes('wallet') || unknown.includes('nodes'))
    throw invalid("This is cardano-sl's format. Its peers use the old protocol: see `potoroo byron proxy`");
  if (unknown.length > 0 && unknown.length === keys.length) throw invalid(`It has none of the keys ${KEYS.join(', ')}`);
}

function fromCluster(nodes: z.output<typeof CLUSTER>, { id, port }: OwnNode): Topology {
  const [node, other] = nodes.filter((one) => (id === undefined ? one.nodeAddress.port === port : one.nodeId === id));
  if (node !== undefined && other === undefined) return fromProducers(node.producers);
  const wanted = id === undefined ? `port ${port}` : `nodeId ${id}`;
  throw invalid(`It lists nodes, and exactly one must have ${wanted}. Select this node with NodeId or --port`);
}

function fromProducers(list: z.output<typeof producers>): Topology {
  return fromRoots(
    list.map(({ addr, port, valency }) => ({ accessPoints: [{ address: addr, port }], advertise: false, valency })),
  );
}

function fromRoots(
  groups: readonly z.output<typeof group>[] = [],
  publicRoots: readonly { accessPoints: readonly AccessPoint[] }[] = [],
): Topology {
  // Peers behind a firewall dial this node.
  const dialled = groups.filter(({ behindFirewall }) => !behindFirewall);
  const local = dialled.map(({ accessPoints, advertise, valency, hotValency, warmValency }) => {
    const hot = hotValency ?? valency ?? accessPoints.length;
    return { accessPoints, hot, warm: Math.max(hot, warmValency ?? hot), advertise };
  });
  return { local, public: publicRoots.flatMap(({ accessPoints }) => accessPoints) };
}

function hasPeers({ accessPoints }: LocalGroup): boolean {
  return accessPoints.length > 0;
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
