/**
 * `npm run generate -- builders`: rewrites the generated sources of `@k8sop/builders`, which the embedded API server reads, too.
 * `npm run generate -- protobuf DIR`: the table of Kubernetes' protobuf messages, from the `generated.proto` files below DIR.
 */
import { writeBuilders } from './generate-builders.ts';

const [name = 'builders', directory] = process.argv.slice(2).filter((argument) => argument !== '--');
if (name === 'builders') console.log(`builders: ${await writeBuilders()}`);
else if (name === 'protobuf') {
  const { generateMessageFields } = await import('./generate-message-fields.ts');
  console.log(`protobuf: ${await generateMessageFields(directory)}`);
} else {
  console.error(`generate: no generator "${name}"; there are builders, protobuf`);
  process.exitCode = 1;
}
