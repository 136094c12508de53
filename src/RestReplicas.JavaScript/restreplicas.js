// The client of RestReplicas for browsers, Node.js, Deno and Bun. restreplicas.d.ts describes every call.
// @ts-self-types="./restreplicas.d.ts"

import { ReplicaStoreError } from './src/shared/errors.js';
import { ReplicaStore } from './src/store.js';

export { ReplicaStore, ReplicaStoreError };
