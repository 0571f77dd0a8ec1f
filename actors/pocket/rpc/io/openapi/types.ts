/** The parts of OpenAPI 3.1 that the node's document uses. */

export interface JsonSchema {
  $ref?: string;
  title?: string;
  description?: string;
  type?: string | string[];
  enum?: unknown[];
  /** The values so far. A later release may add others. */
  'x-extensible-enum'?: unknown[];
  default?: unknown;
  maximum?: number;
  required?: string[];
  properties?: Record<string, JsonSchema>;
  additionalProperties?: JsonSchema | boolean;
  items?: JsonSchema;
  anyOf?: JsonSchema[];
  oneOf?: JsonSchema[];
}

export interface Media {
  schema: JsonSchema;
  example?: unknown;
}

export interface Response {
  $ref?: string;
  description?: string;
  content?: Record<string, Media>;
}

export interface Operation {
  operationId: string;
  summary: string;
  tags: string[];
  parameters?: (Media & { name: string; in: string; required: boolean; description?: string })[];
  requestBody?: { content: Record<string, Media> };
  responses: Record<string, Response>;
}

export interface Components {
  schemas: Record<string, JsonSchema>;
  responses: Record<string, Response>;
}

export interface Document {
  paths: Record<string, Record<string, Operation>>;
  components: Components;
}

/** A request to a real node, and its response. */
export interface Example {
  request: Record<string, unknown>;
  response: unknown;
}
