import type { FastifyInstance } from 'fastify';
import type { ProofRequest } from '#actors/pocket/persistence/protocol.ts';
import { refusePool } from '#api/refuse-pool.ts';
import * as routes from '#api/routes/proofs.ts';
import type { ParsedRequestOf } from '#api/routes/route.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { type StateProofJson, stateProofJson } from '#chain/proofs/state-proof-json.ts';
import { EPOCH_KEY } from '#chain/state/epoch.ts';
import { proposalKey } from '#chain/state/groups/proposal.ts';
import { REFERENDUM_INDEX_KEY, referendumKey } from '#chain/state/referenda/referendum.ts';
import { type ClaimId, claimKey } from '#chain/state/relays/claim.ts';
import { reportKey } from '#chain/state/relays/report.ts';
import { serviceKey } from '#chain/state/relays/service.ts';
import { sessionKey } from '#chain/state/relays/session-start.ts';
import { ACTOR_KINDS } from '#chain/state/state-values.ts';
import type { Limiter } from '../../core/limiter.ts';
import { renderValidatorChange, renderValidatorSet } from '../../core/validator-changes.ts';
import type { ApiContext } from '../context.ts';
import { register } from '../register.ts';

/** Routes that prove a value of the state or its absence at a recent height, and the changes of the validator set. */
export function registerProofRoutes(app: FastifyInstance, { persistence }: ApiContext, gate: Limiter): void {
  const prove = (request: ProofRequest): Promise<StateProofJson> =>
    gate.run(async () => {
      const { tree, key } = request;
      return stateProofJson({ tree, key, ...(await persistence.ask('prove', request)) });
    });

  register(app, routes.proveAccount, ({ address, height }) => {
    refusePool(address);
    return prove({ height, tree: 'account', key: fromHex(address) });
  });
  register(app, routes.proveActor, ({ actor_type, address, height }) =>
    prove({ height, tree: ACTOR_KINDS.find(({ name }) => name === actor_type)!.tree, key: fromHex(address) }),
  );
  register(app, routes.proveClaim, (request) =>
    prove({ height: request.height, tree: 'claim', key: claimKey(claimIdOf(request)) }),
  );
  register(app, routes.proveService, ({ id, height }) => prove({ height, tree: 'service', key: serviceKey(id) }));
  register(app, routes.proveReport, ({ fisherman, ...request }) => {
    const key = reportKey({ ...claimIdOf(request), fisherman: fromHex(fisherman) });
    return prove({ height: request.height, tree: 'report', key });
  });
  register(app, routes.proveReportCards, ({ servicer, height }) =>
    prove({ height, tree: 'card', key: fromHex(servicer) }),
  );
  register(app, routes.proveGroup, ({ address, height }) => prove({ height, tree: 'group', key: fromHex(address) }));
  register(app, routes.proveProposal, ({ group, id, height }) =>
    prove({ height, tree: 'proposal', key: proposalKey({ group: fromHex(group), id: BigInt(id) }) }),
  );
  register(app, routes.proveEpoch, ({ height }) => prove({ height, tree: 'epoch', key: EPOCH_KEY }));
  register(app, routes.proveBond, ({ address, height }) => prove({ height, tree: 'bond', key: fromHex(address) }));
  register(app, routes.proveProfile, ({ address, height }) =>
    prove({ height, tree: 'profile', key: fromHex(address) }),
  );
  register(app, routes.proveDelegator, ({ address, height }) =>
    prove({ height, tree: 'delegator', key: fromHex(address) }),
  );
  register(app, routes.proveReferendum, ({ id, height }) =>
    prove({ height, tree: 'referendum', key: id === undefined ? REFERENDUM_INDEX_KEY : referendumKey(BigInt(id)) }),
  );
  register(app, routes.proveSession, ({ session_height, height }) =>
    prove({ height, tree: 'session', key: sessionKey(session_height) }),
  );
  register(app, routes.proveParam, ({ param_name, height }) =>
    prove({ height, tree: 'params', key: new TextEncoder().encode(param_name) }),
  );
  register(app, routes.listValidatorChanges, ({ from }) =>
    gate.run(async () => {
      const { headers, next, setBefore } = await persistence.ask('changes', { from });
      return { validators: renderValidatorSet(setBefore), changes: headers.map(renderValidatorChange), next };
    }),
  );
}

function claimIdOf(request: ParsedRequestOf<typeof routes.proveClaim>): ClaimId {
  const { servicer, application, service, session_height } = request;
  return { servicer: fromHex(servicer), application: fromHex(application), service, sessionHeight: session_height };
}
