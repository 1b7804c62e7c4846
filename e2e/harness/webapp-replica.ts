/** The program of a replica, unless an experiment brings its own. */
import { operator } from './webapp-operator.ts';

await operator.run();
