// The errors of bulk changes that have finished, but have left out documents.

import { ReplicaStoreError } from '../shared/errors.js';
import { undoAdvice } from './undo.js';

/** @import * as api from '../../restreplicas.js' */

/**
 * @param {api.PatchResult} result
 * @param {string} idempotencyKey
 */
export function incompletePatch(result, idempotencyKey) {
  const { patched, unfit, unfitDocuments } = result;
  const counts = `The call has changed ${patched} documents, and left ${unfit} matching documents unchanged.`;
  return incompleteChange(counts, unfitDocuments?.[0], result, idempotencyKey);
}

/**
 * @param {api.RestoreResult} result
 * @param {string} idempotencyKey
 */
export function incompleteRestore(result, idempotencyKey) {
  const { restored, skipped, conflicts = 0, conflicting, skippedDocuments } = result;
  const counts = `The call has restored ${restored} documents, skipped ${skipped}, and left out ${conflicts} `
    + 'because of a unique index.';

  // Prefer a conflict, because a skipped document does not always make a restore incomplete.
  const conflict = conflicting?.[0];
  const example = conflict && { id: conflict.id, reason: `It would break the unique index '${conflict.index}'.` };
  return incompleteChange(counts, example ?? skippedDocuments?.[0], result, idempotencyKey);
}

/**
 * @param {string} counts a sentence
 * @param {api.SkippedDocument | undefined} example
 * @param {api.PatchResult | api.RestoreResult} result
 * @param {string} idempotencyKey
 */
function incompleteChange(counts, example, result, idempotencyKey) {
  const { request } = result;
  const reason = example ? `For example, '${example.id}': ${example.reason} ` : '';
  const advice = `${undoAdvice(request)}To accept this in later calls, pass the option { allowIncomplete: true }.`;
  return new ReplicaStoreError(`${counts} ${reason}${advice}`, {
    outcome: 'applied',
    statusCode: 409,
    problem: 'incomplete',
    idempotencyKey,
    request,
    result,
  });
}
