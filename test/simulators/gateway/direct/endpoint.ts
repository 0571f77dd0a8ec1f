import { decodeText } from '#actors/pocket/relay/wire/json-text.ts';
import { sleep } from '#runtime/clock.ts';
import { type Call, describe, type Outcome } from '../oracle/history.ts';
import type { Backend } from '../world/backend.ts';
import { API_KEYS } from '../world/gateway.ts';
import { ModelSocket } from '../world/socket.ts';
import type { World } from '../world/world.ts';

/** The URL that a client is given: a backend's or the gateway's. */
export interface Endpoint {
  readonly name: string;
  /** @param isGet sends it as CometBFT's `GET /method?name=value` */
  call(call: Call, isGet?: boolean): Promise<Outcome>;
  /** Opens a WebSocket, and sends one message on it. */
  open(message: string, onMessage: (text: string) => void): void;
}

export function directEndpoint(world: World, backend: Backend): Endpoint {
  return {
    name: `b${backend.index}`,
    async call(call) {
      await sleep(world.clock, 2 * backend.drawDelayMs());
      return backend.run(call);
    },
    open(message, onMessage) {
      const socket = new ModelSocket(world, world.clock, undefined, backend);
      socket.onMessage(({ data }) => onMessage(decodeText(data)));
      void socket.send({ data: Buffer.from(message), isBinary: false });
    },
  };
}

/** All clients have the same API key. @param id the gateway cannot tell clients with the same id apart */
export function gatewayEndpoint(world: World, client: string, id = client): Endpoint {
  const gateway = world.gateways[0]!;
  const [key] = API_KEYS;
  return {
    name: gateway.name,
    async call(call, isGet) {
      const sentMs = world.clock.monotonicMs();
      const reply = await (isGet
        ? gateway.request(key, `/${call.method}?value=${call.params[0]}`, '', id)
        : gateway.request(key, '', JSON.stringify({ jsonrpc: '2.0', id: 1, ...call }), id));
      const text = decodeText(reply!.body);
      world.trace?.(`${client} > ${gateway.name} (sent ${sentMs}) ${describe(call)} = ${text}`);
      const outcome: Outcome = JSON.parse(text);
      world.oracle.counts[outcome.error ? 'errors' : 'answers']++;
      return outcome;
    },
    open(message, onMessage) {
      const trace = (text: string) => world.trace?.(`${client} < ${gateway.name} ${text}`);
      const receive = (text: string): void => {
        trace(text);
        onMessage(text);
      };
      gateway.connect(key, id, { onMessage: receive, onClose: trace })(message);
    },
  };
}
