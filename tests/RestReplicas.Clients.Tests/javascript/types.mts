// Uses of the client's types that must compile, or must not. tests/tools/lint-javascript checks this file; nothing runs it.
import type { Change, Page, Query, ReplicaBatch, ReplicaCollection, ReplicaStore, RestoreResult } from 'restreplicas';

interface Booking { room: number }
interface Filters { room?: number; 'guest[in]': string[] }
interface NestedFilters { room: { gte: number } }
interface NotedChange extends Change<Booking> { note: string }

declare const store: ReplicaStore;
declare const filters: Filters;
declare const nested: NestedFilters;
declare const query: Query;
const bookings = store.collection<Booking>('bookings');

export async function idsMayBeNumbers() {
  await bookings.get(1);
  await bookings.add(1, { room: 12 });
  await store.batch().delete(bookings, 1).check('guests', 2n, null).execute();
  // @ts-expect-error
  await bookings.get(undefined);
}

export async function queriesMayBeInterfaces() {
  bookings.list(filters);
  await Promise.all([bookings.page(filters), bookings.summarize(filters), bookings.restore('2026', filters)]);
  await Promise.all([bookings.deleteWhere(filters), bookings.patchWhere(filters, {})]);
  await Promise.all([bookings.page(), bookings.page(query), bookings.page('n=1'), bookings.page(new URLSearchParams())]);
  // @ts-expect-error
  bookings.list(nested);
  // @ts-expect-error
  bookings.list({ room: { gte: 2 } });
  // @ts-expect-error
  bookings.list(12);
}

export async function onlyACountedPageHasACount(): Promise<number> {
  // @ts-expect-error
  (await bookings.page({})).count.toFixed();
  return (await bookings.page({}, { count: true })).count;
}

export async function onlyADeletionLacksAValue() {
  for await (const { kind, value } of bookings.changes()) {
    // @ts-expect-error
    value.room.toFixed();
    if (kind !== 'deleted') {
      value.room.toFixed();
    }
  }
}

export function aSubscriptionKnowsItsDocumentsAndSendsItsBatchItself(): Promise<number> {
  bookings.subscribe('rooms', (change, { batch }) => {
    if (change.kind !== 'deleted') {
      batch.put('rooms', change.value.room, {});
    }

    // @ts-expect-error
    batch.execute();
  }, { onError: error => error.id });
  return store.lead('job', async lease => lease.token.length);
}

export async function theUndoOfThePageCompiles() {
  const { at, until } = await bookings.deleteWhere({ 'from[prefix]': '2027-08' });
  if (at) {
    (await bookings.restore(at, {}, { until, preview: true })).items[0].value.room.toFixed();
    (await bookings.restore(at, {}, { until })).restored.toFixed();
  }
}

export async function plainTypesFit(noted: NotedChange) {
  const feed: AsyncGenerator<Change<Booking>, void> = bookings.changes();
  const page: Page<Booking> = await bookings.page({}, { count: true });
  const hint: string | undefined = (await bookings.putIndex('room', 'room')).hint;
  return [noted, feed, page, hint];
}

interface DatedBooking extends Booking { from: Date; guests: { name: string }[] }

export function collectionsStayCovariant<T extends Booking>(
  dated: ReplicaCollection<DatedBooking>, some: ReplicaCollection<T>,
) {
  const asBookings: ReplicaCollection<Booking>[] = [dated, some];
  const asObjects: ReplicaCollection<object>[] = [dated, some];
  const asRecords: ReplicaCollection<Record<string, unknown>> = store.collection<{ room: number }>('bookings');
  const asUnknown: ReplicaCollection<unknown>[] = [dated, some];
  const asAny: ReplicaCollection<any>[] = [dated, some];
  const fromAny: ReplicaCollection<T> = asAny[0];
  return [asBookings, asObjects, asRecords, asUnknown, fromAny];
}

export async function aPlainCollectionKeepsItsLooseTypes<T>(some: ReplicaCollection<T>, document: T) {
  const dated = store.collection<DatedBooking>('bookings');
  const from: Date | undefined = (await dated.get('a'))?.value.from;
  await dated.patch('a', { unknown: 1 });
  await dated.page({ unknown: 1, sort: 'a,b' });
  await dated.increment('a', { unknown: 1 });
  await store.batch().put(some, 'a', document).patch(dated, 'a', { unknown: 1 }).add(dated, 'b', '{}').execute();
  const deletions: boolean[] = await Promise.all(['a'].map(id => dated.delete(id)));
  const fake: Pick<ReplicaCollection<T>, 'delete'> = { delete: async () => true };
  return [from, deletions, fake];
}

export function fakeBatch(real: ReplicaBatch): Pick<ReplicaStore, 'batch'> {
  const fake: ReplicaBatch = {
    put: (collection, id, document) => real.put(collection, id, document),
    add: <T,>(collection: ReplicaCollection<T> | string, id: string, document: T | string) => (
      real.add(collection, id, document)),
    patch: (collection, id, patch) => real.patch(collection, id, patch),
    increment: () => fake,
    delete: (collection, id) => real.put(collection, id, '{}'),
    check: () => fake,
    fence: () => fake,
    execute: async options => options?.idempotencyKey ?? '1.1',
  };
  return { batch: () => fake };
}

export const fakeRestoreResult: RestoreResult = { restored: 1, skipped: 0 };
