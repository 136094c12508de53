// The client of RestReplicas for browsers, Node.js, Deno and Bun. restreplicas.d.ts describes every call.
// @ts-self-types="./restreplicas.d.ts"

import {
  and, eq, equalsIgnoreCase, exists, gt, gte, hasAll, hasLength, hasType, isNull, jsonFilter, like, lt, lte, matches,
  ne, noneOf, not, oneOf, or, some, startsWith,
} from './src/queries/operators.js';
import { isProblem, ReplicaStoreError } from './src/shared/errors.js';
import { ReplicaStore } from './src/store.js';
import {
  addToSet, inc, max, min, pull, pullWhere, push, renameFrom, setOnInsert, unset,
} from './src/updates/operators.js';

export { isProblem, ReplicaStore, ReplicaStoreError };
export {
  and, eq, equalsIgnoreCase, exists, gt, gte, hasAll, hasLength, hasType, isNull, jsonFilter, like, lt, lte, matches,
  ne, noneOf, not, oneOf, or, some, startsWith,
};
export { addToSet, inc, max, min, pull, pullWhere, push, renameFrom, setOnInsert, unset };
