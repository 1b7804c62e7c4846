/** The linter's rules that are this repository's own. */
import { relative, resolve } from 'node:path';
import olderCasts from './object-casts.json' with { type: 'json' };

const root = resolve(import.meta.dirname, '..');
const message = 'Object(x) has the type any; narrow x with a guard, such as isObject in builders/src/is-object.ts';

/** A file may keep as many casts as `object-casts.json` lists. Lower its number when you replace one. */
const noObjectCast = {
  create(context) {
    let left = olderCasts[relative(root, context.filename)] ?? 0;
    return { 'CallExpression[callee.name="Object"]': (node) => left-- > 0 || context.report({ node, message }) };
  },
};

export default { meta: { name: 'k8sop' }, rules: { 'no-object-cast': noObjectCast } };
