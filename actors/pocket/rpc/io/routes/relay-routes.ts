import type { FastifyInstance } from 'fastify';
import type { StakedActor } from '#api/routes/actors.ts';
import { getSession, listClaims, listFishermanSessions } from '#api/routes/relays/relays.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { ACTOR_TYPE_NAMES, type Actor } from '#chain/state/actor.ts';
import { actorOptionsJson } from '#chain/state/actor-options.ts';
import { serviceSettingsJson } from '#chain/state/record-json.ts';
import { keyRangeOf } from '../../core/cursor.ts';
import type { Serializable } from '../../core/json.ts';
import { pageOf, paginate, rangeOf } from '../../core/paging.ts';
import type { ApiContext } from '../context.ts';
import { register } from '../register.ts';

/** Routes for relay sessions and claims. */
export function registerRelayRoutes(app: FastifyInstance, { queries, persistence }: ApiContext): void {
  register(app, getSession, async ({ app_address, chain, session_height }) => {
    const request = { application: fromHex(app_address), service: chain, height: session_height };
    const session = await persistence.ask('session', request);
    return {
      session_id: toHex(session.id),
      session_number: session.number,
      session_height: session.height,
      num_session_blocks: session.blocks,
      chain,
      geozone: session.application.geoZone ?? '',
      service: serviceSettingsJson(session.settings),
      application: { ...renderActor(session.application), gateways: session.application.gateways.map(toHex) },
      servicers: session.servicers.map(renderActor),
      fishermen: session.fishermen.map(renderActor),
    };
  });
  register(app, listFishermanSessions, async (request) => {
    const wanted = { fisherman: fromHex(request.address), height: request.session_height, ...rangeOf(request) };
    const { height, blocks, total, sessions } = await persistence.ask('fishermanSessions', wanted);
    const items = sessions.map(({ application, service }) => ({ application: toHex(application), service }));
    return { session_height: height, num_session_blocks: blocks, ...pageOf('sessions', request, { items, total }) };
  });
  register(app, listClaims, async ({ height, servicer, servicers, application, ...request }) => {
    const filter = {
      height: await queries.resolve(height),
      servicers: servicer === undefined ? servicers : [servicer],
      application,
    };
    const total = await queries.claimCount(filter);
    const page = paginate(request, total);
    const { items: claims, ...next } = await queries.claims(filter, keyRangeOf(request));
    return { claims, total_claims: total, ...next, ...page };
  });
}

function renderActor(actor: Actor): Serializable<StakedActor> {
  return {
    address: toHex(actor.address),
    actor_type: ACTOR_TYPE_NAMES[actor.type]!,
    public_key: toHex(actor.publicKey),
    chains: actor.chains,
    service_url: actor.serviceUrl,
    staked_amount: actor.stakedAmount.toString(),
    paused_height: actor.pausedHeight,
    unstaking_height: actor.unstakingHeight,
    output_addr: toHex(actor.output),
    missed_blocks: actor.missedBlocks,
    punished_height: actor.punishedHeight,
    ...actorOptionsJson(actor),
  };
}
