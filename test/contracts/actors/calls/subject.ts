/** The actor of the rules about single calls. Recipes reach it as JSON text. */
import type * as Library from '#runtime/index.ts';
import { defineActor, defineProtocol, message, request, TIMEOUT_MS } from '../library.ts';
import { inStyle, type Style } from '../styles.ts';
import { describe } from './oracle.ts';
import { build } from './recipe.ts';
import { buildThrown } from './thrown.ts';

export const { transfer }: typeof Library = await import(process.env.ACTORS_BUNDLE ?? 'potoroo/actors');

type Order = { json: string; style: Style };

export const subject = defineProtocol('subject', {
  tell: { take: message<object>(), hang: message() },
  ask: {
    accept: request<object, object>('normal', TIMEOUT_MS),
    /** Describes the bodies of `take` and `accept` since the last report. */
    report: request<object, { taken: string[]; incarnation: number }>('normal', TIMEOUT_MS),
    reply: request<Order, object>('normal', TIMEOUT_MS),
    publish: request<Order, object>('normal', TIMEOUT_MS),
    raise: request<Order, object>('normal', TIMEOUT_MS),
    /** Transfers the bytes back, in the reply or in an event. */
    giveBack: request<{ bytes: Uint8Array; asEvent: boolean }, object>('normal', TIMEOUT_MS),
    /** The length that the bytes of the last `giveBack` have now. */
    kept: request<object, { length: number }>('normal', TIMEOUT_MS),
    isMethod: request<object, { isMethod: boolean }>('normal', TIMEOUT_MS),
    /** Whether the next body crashes the actor. */
    arm: request<{ crashes: boolean }, object>('normal', TIMEOUT_MS),
    wait: request<object, object>('high', TIMEOUT_MS),
  },
  emit: { published: message<object>() },
});

export default defineActor({
  protocol: subject,
  start(context) {
    const taken: string[] = [];
    let isArmed = false;
    let given: Uint8Array = new Uint8Array(0);

    function take(body: object): void {
      if (isArmed) throw new WebAssembly.RuntimeError('unreachable');
      taken.push(describe(body));
    }

    const ask = {
      accept: take as (body: object) => never,
      report: () => ({ taken: taken.splice(0), incarnation: context.incarnation }),
      reply: ({ json, style }: Order) => inStyle(style, () => build(JSON.parse(json)).value as object),
      publish({ json }: Order) {
        const { value, mutate } = build(JSON.parse(json));
        context.emit('published', value as object);
        mutate();
        return {};
      },
      raise: ({ json, style }: Order) =>
        inStyle(style, () => {
          throw buildThrown(JSON.parse(json));
        }),
      giveBack({ bytes, asEvent }: { bytes: Uint8Array; asEvent: boolean }) {
        given = transfer(bytes);
        if (asEvent) context.emit('published', { bytes });
        return asEvent ? {} : { list: [bytes] };
      },
      kept: () => ({ length: given.length }),
      isMethod(): { isMethod: boolean } {
        return { isMethod: this === ask };
      },
      arm({ crashes }: { crashes: boolean }) {
        isArmed = crashes;
        return {};
      },
      wait: () => new Promise<never>(() => {}),
    };
    return { tell: { take, hang: ask.wait }, ask };
  },
});
