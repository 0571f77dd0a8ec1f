/** A route of the node's HTTP API, declared once for the server, OpenAPI and every client. */

/** Every response names the node's network in this header, once the node knows it. */
export const NETWORK_HEADER = 'potoroo-network';
/** The node's latest height when the request arrived. The response reflects at least that block. */
export const HEIGHT_HEADER = 'potoroo-height';
/** Present while the node knows that it is not in sync. */
export const SYNCING_HEADER = 'potoroo-syncing';
/** The latest block that changed a parameter. Absent unless the node has committed one since it started. */
export const PARAMS_HEADER = 'potoroo-params-height';
/** A request header by which a node recognizes its own extensions. */
export const EXTENSION_HEADER = 'potoroo-extension';

/** The content type of a `binaryRequest`. */
export const BINARY_TYPE = 'application/octet-stream';

/** Validates and converts a response. A zod schema is one. */
export interface ResponseSchema<T> {
  safeParse(json: unknown): { success: true; data: T } | { success: false };
}

/** A schema of zod or zod/mini. The type names neither, because the client's declarations compile without them. */
export interface Schema<Input = unknown, Output = unknown> extends ResponseSchema<Output> {
  readonly '~standard': { readonly types?: { readonly input: Input; readonly output: Output } | undefined };
}

/** Clients repeat a request whose response is lost, so every route must be safe to repeat. */
export interface Route<Request extends Schema | undefined = Schema | undefined, Response extends Schema = Schema> {
  /** Generated clients name their functions after it, so it never changes. */
  readonly operationId: string;
  readonly method: 'GET' | 'POST';
  /** A segment such as `:name` is filled from the request's field of that name. */
  readonly path: string;
  /** The section of the OpenAPI document. Default: the path's segment after `/v1`. */
  readonly tag?: string;
  readonly summary: string;
  /** The JSON body of a POST, or the query string and path parameters of a GET. Only the server applies it. */
  readonly request?: Request;
  /** Describes a binary body that the route accepts in place of the JSON. `call` always sends JSON. */
  readonly binaryRequest?: string;
  /** The JSON of a successful response. */
  readonly response: Response;
  /** Set if that response is not JSON. `call` cannot read it. */
  readonly contentType?: string;
  /** The statuses of its errors, for OpenAPI. Default: those of a query. */
  readonly errors?: readonly number[];
  /** The bodies that are not a plain `{code, message}`, by status. */
  readonly errorResponses?: Readonly<Record<number, Schema>>;
}

export function defineRoute<Response extends Schema, Request extends Schema | undefined = undefined>(
  route: Route<Request, Response>,
): Route<Request, Response> {
  return route;
}

/** `report_cards` as `ReportCards`, for the names of operations and schemas. */
export function toPascalCase(name: string): string {
  return name.replace(/(?:^|_)(.)/g, (_match, letter: string) => letter.toUpperCase());
}

type TypesOf<S extends Schema> = NonNullable<S['~standard']['types']>;
type RequestSchemaOf<R extends Route> = NonNullable<R['request']>;

/** A client may give a bigint for a number. */
type Sendable<T> = { readonly [Key in keyof T]: T[Key] | (number extends T[Key] ? bigint : never) };

/** What a client passes to `call`. */
export type RequestOf<R extends Route> = [RequestSchemaOf<R>] extends [never]
  ? undefined
  : Sendable<TypesOf<RequestSchemaOf<R>>['input']>;

/** What the server's handler receives. */
export type ParsedRequestOf<R extends Route> = [RequestSchemaOf<R>] extends [never]
  ? undefined
  : TypesOf<RequestSchemaOf<R>>['output'];

/** What `call` returns. */
export type ResponseOf<R extends Route> = TypesOf<R['response']>['output'];
