/** One replica of the operator as a process that can be killed. TRIED and CALM name its namespaces. */
import { elected, subject } from './subject.ts';

const { TRIED: tried = '', CALM: calm = '' } = process.env;
const places = { tried, calm };
await subject(places).withLeaderElection(elected(places)).run();
