import { fastTestsOf } from '../../../vitest.shared.ts';

export default fastTestsOf(import.meta.dirname);
