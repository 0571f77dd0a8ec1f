import * as z from 'zod';

const MAX_URLS = 8;

const isHttpUrl = (text: string): boolean => /^https?:\/\//i.test(text) && URL.canParse(text);

/** The `node_url` of a role. @param purpose completes "URL of the node" */
export function nodeUrlSchema(purpose: string) {
  return z
    .union([z.string(), z.array(z.string()).max(MAX_URLS)], `must be a URL, or a list of up to ${MAX_URLS}`)
    .refine((urls) => urls === '' || [urls].flat().every(isHttpUrl), 'must be a URL such as http://127.0.0.1:50832')
    .default('')
    .describe(
      `URL of the node ${purpose}, or a list of up to ${MAX_URLS} in order of preference. A URL may have a login or a query. If empty, the node of this home is used.`,
    );
}
