import { config } from 'zod';

/** The page's Content Security Policy forbids `eval`, with which zod would compile each schema. */
config({ jitless: true });
