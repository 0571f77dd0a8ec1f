/** `node call.ts MODULE FUNCTION [ARGUMENT…]` calls a function that a module exports. */
import { pathToFileURL } from 'node:url';

const [module, name, ...args] = process.argv.slice(2) as [string, string, ...string[]];
await (await import(pathToFileURL(module).href))[name](...args);
