import { meterThread } from '../actor/vitals/node-meters.ts';
import type { MainMeters } from './meters.ts';
import { supervisorMetrics } from './metrics.ts';

export const MAIN_METERS: MainMeters = { meterThread, supervisorMetrics };
