import { migrateSchema } from './earlier-rows.ts';

// Migrates a schema in a process of its own, which a test can kill. Arguments: the URL and the schema.
await migrateSchema(process.argv[2]!, process.argv[3]!);
