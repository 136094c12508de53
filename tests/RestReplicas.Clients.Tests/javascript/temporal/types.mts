// Uses of Temporal that must compile, or must not. tests/tools/lint-javascript checks this file; nothing runs it.
import { gt, gte, max, type ReplicaStore } from 'restreplicas';

interface Meeting { at: Temporal.ZonedDateTime; day: string; took: Temporal.Duration }

declare const store: ReplicaStore;
const meetings = store.typedCollection<Meeting>('meetings');

export async function timesAreBounds(at: Temporal.ZonedDateTime, took: Temporal.Duration) {
  meetings.where({ at: gt(at), day: gte(at.toPlainDate()), '.updatedAt': gt(at.toInstant()) });
  meetings.where({ at, took });
  await meetings.page({ 'at[lt]': at.toInstant() });
  await meetings.modify('a', { at: max(at) }, { expires: at });
  await meetings.where({}).summarize({ group: 'at[day]' });
  // @ts-expect-error
  meetings.where({ took: gt(took) });
  // @ts-expect-error
  await meetings.put('a', { at, day: '', took }, { expires: at.toPlainDate() });
  const stored: string | undefined = (await meetings.get('a'))?.value.at;
  return stored;
}
