/** A short batch of the histories of `npm run lab -- sim versions`, and single cases, on the embedded API server. */
import { openEmbeddedServer } from './embedded-server.ts';
import { describeVersions } from './version-cases.ts';

// Invariant `one-version`.
describeVersions('the embedded API server', openEmbeddedServer);
