import { AUTHOR, type Outcome, type World } from './world.ts';

/** The defaults of the gossipsub specification: D, D_high, D_lazy, the heartbeat and the gossip window. */
const MESH_DEGREE = 6;
const MAX_MESH_DEGREE = 12;
const GOSSIP_PEERS = 6;
const HEARTBEAT_MS = 1_000;
const GOSSIP_HEARTBEATS = 3;
/** An IHAVE, IWANT or IDONTWANT with one message id. */
const CONTROL_BYTES = 80;

/**
 * One broadcast in a model of gossipsub; the library itself does not run. Modelled: a random mesh, forwarding to every
 * mesh peer that has not sent the message, IHAVE to six random peers at three heartbeats, and one IWANT per heartbeat.
 * Left out: scores, mesh repair, adaptive gossip, and flood publishing, which would be direct sending.
 * @param hasIdontwant whether a node tells its mesh that it has the message, as in gossipsub 1.2
 */
export function broadcastByGossipsub(world: World, hasIdontwant: boolean): Outcome {
  const { nodes } = world.conditions;
  const mesh = buildMesh(world);
  /** For each node, the peers that it knows to have the message. */
  const holders = mesh.map(() => new Set<number>());
  const reached = new Set<number>();
  const askedAtMs = new Map<number, number>();

  function onBody(node: number, from: number): void {
    holders[node]!.add(from);
    if (reached.has(node)) return;
    reached.add(node);
    world.reach(node, from);
    if (world.behaviourOf(node) === 'honest') forward(node);
    const phaseMs = world.fraction() * HEARTBEAT_MS;
    for (let beat = 0; beat < GOSSIP_HEARTBEATS; beat++) world.after(phaseMs + beat * HEARTBEAT_MS, () => gossip(node));
  }

  function forward(node: number): void {
    const peers = [...mesh[node]!].filter((peer) => !holders[node]!.has(peer));
    if (hasIdontwant) {
      for (const peer of peers) world.sendFrame(node, peer, CONTROL_BYTES, () => holders[peer]!.add(node));
    }
    pushNext(node, peers);
  }

  function pushNext(node: number, peers: number[]): void {
    const [peer, ...rest] = hasIdontwant ? peers.filter((one) => !holders[node]!.has(one)) : peers;
    if (peer === undefined) return;
    const onProgress = (isDone: boolean): void => (isDone ? pushNext(node, rest) : undefined);
    world.sendBody(node, peer, () => onBody(peer, node), onProgress);
  }

  function gossip(node: number): void {
    for (let count = 0; count < GOSSIP_PEERS; count++) {
      const peer = world.random.between(0, nodes);
      if (peer !== node && !mesh[node]!.has(peer))
        world.sendFrame(node, peer, CONTROL_BYTES, () => onIhave(peer, node));
    }
  }

  function onIhave(node: number, from: number): void {
    if (reached.has(node) || world.nowMs < (askedAtMs.get(node) ?? -HEARTBEAT_MS) + HEARTBEAT_MS) return;
    askedAtMs.set(node, world.nowMs);
    world.sendFrame(node, from, CONTROL_BYTES, () => {
      if (world.behaviourOf(from) === 'honest') world.sendBody(from, node, () => onBody(node, from));
    });
  }

  onBody(AUTHOR, AUTHOR);
  return world.finish();
}

/** Every node grafts random peers until it has MESH_DEGREE. */
function buildMesh({ conditions: { nodes }, random }: World): Set<number>[] {
  const mesh = Array.from({ length: nodes }, () => new Set<number>());
  mesh.forEach((peers, node) => {
    while (peers.size < Math.min(MESH_DEGREE, nodes - 1)) {
      const peer = random.between(0, nodes);
      if (peer === node || mesh[peer]!.size >= MAX_MESH_DEGREE) continue;
      peers.add(peer);
      mesh[peer]!.add(node);
    }
  });
  return mesh;
}
