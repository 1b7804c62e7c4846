/** Vitest runs this before each test file. With one seed, a property fails only for the change that broke it. */
import * as fc from 'fast-check';

const { K8SOP_TEST_SEED: seed = '1' } = process.env;
if (!/^-?\d+$/.test(seed)) throw new Error(`K8SOP_TEST_SEED is "${seed}"; set it to an integer, or unset it`);

fc.configureGlobal({ seed: Number(seed) });
