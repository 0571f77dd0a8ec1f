import type { HttpHeader } from '#chain/relays/relay.ts';

/** Headers that describe the client or its way here. Any other one may change the backend's answer. */
const NEUTRAL_HEADER =
  /^(?:accept(?:-language)?|content-type|user-agent|via|referer|cache-control|pragma|priority|dnt|sec-.*|traceparent|tracestate|baggage|sentry-trace|x-(?:request|correlation|amzn-trace)-id|x-(?:b3|envoy|datadog|forwarded)-.*|x-cloud-trace-context|cf-.*|cdn-loop)$/;

/** Requests can share an answer only if this is equal. */
export function sharingKey(headers: readonly HttpHeader[]): string {
  let key = '';
  for (const { name, value } of headers) {
    const isOtherCharset =
      name === 'content-type' && !/^(?:application\/json|text\/plain)(?:; ?charset=utf-8)?$/i.test(value);
    if (isOtherCharset || !NEUTRAL_HEADER.test(name)) key += `${name}: ${value}\n`;
  }
  return key;
}
