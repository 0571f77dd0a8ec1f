/**
 * The entry point of a thread that imports its actor's module directly. Bundles have their own (scripts/build/bundle.mjs).
 */
import { serveActor } from './actor/serve-actor.ts';

serveActor(({ module }) => import(module));
