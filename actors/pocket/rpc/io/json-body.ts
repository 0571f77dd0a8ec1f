import type { FastifyInstance } from 'fastify';
import { CodedError } from '#runtime/errors.ts';
import { findExcess, MAX_DEPTH } from '#runtime/formats/json-limits.ts';

/** Far more than any route takes, so that a list that is somewhat too long gets the error of its own field. */
const MAX_VALUES = 50_000;

/** Makes Fastify count the levels and values of a JSON body before it parses them. */
export function limitJsonBodies(app: FastifyInstance): void {
  const parse = app.getDefaultJsonParser('error', 'error');
  app.addContentTypeParser<string>('application/json', { parseAs: 'string' }, (request, body, done) => {
    const limit = findExcess(body, MAX_VALUES)?.limit;
    if (limit === 'depth')
      done(new CodedError('BODY_NOT_JSON', `The body is nested more than ${MAX_DEPTH} levels deep.`));
    else if (limit === 'values')
      done(new CodedError('INVALID_REQUEST', `The body has more than ${MAX_VALUES} values.`));
    else void parse(request, body, done);
  });
}
