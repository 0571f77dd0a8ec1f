import { createServer, type RequestListener } from 'node:http';
import { closeHttp } from '#runtime/io/http/listen.ts';
import { listenLocally } from '../http.ts';
import type { ScenarioContext } from '../scenario.ts';

/** A scenario or a RelayWorld. It stops the servers and processes that are started for it. */
export type Fixture = Pick<ScenarioContext, 'directory' | 'defer'>;

/** Starts a backend with this handler, and returns its URL. */
export function startBackend(fixture: Fixture, answer: RequestListener): Promise<string> {
  const server = createServer(answer);
  fixture.defer(() => closeHttp(server));
  return listenLocally(server);
}
