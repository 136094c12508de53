// Leases, and batches that are fenced by them, on real nodes.
import { refused, same, until } from '../support/checks.mjs';
import { connect, listedIds, newCollection, uniqueName } from '../support/cluster.mjs';
import { test } from '../support/test.mjs';

/** Longer than any test takes, so that no lease expires by chance. */
const LONG_TTL = 600_000;

/** Acquires a new lease, and returns it with its store and a new collection. */
async function holdLease() {
  const store = connect();
  const name = uniqueName();
  const lease = await store.lease(name, { ttl: LONG_TTL, holder: 'first' });
  return { store, name, lease, reports: newCollection(store) };
}

test('A conflict in a fenced batch names the operation, and not the lease', async () => {
  const { store, lease, reports } = await holdLease();
  await store.batch().fence(lease).put(reports, 'a', {}).execute();
  const error = await refused(store.batch().fence(lease).add(reports, 'a', {}).execute());
  await lease.release();
  same([error.statusCode, error.operation, error.lease], [412, 0, undefined]);
});

test('A timeout or a signal ends the wait for a lease, and its holder keeps it', async () => {
  const { name, lease } = await holdLease();
  const other = connect();
  const controller = new AbortController();
  const aborted = refused(other.lease(name, { signal: controller.signal }));
  same((await refused(other.lease(name, { timeout: 1 }))).lease, name);
  controller.abort();
  same([(await aborted).name, lease.signal.aborted], ['AbortError', false]);
  await lease.release();
});

test("A released lease goes to the store that waits, and the former holder's fenced batches are refused", async () => {
  const { store, name, lease: first, reports } = await holdLease();
  await store.batch().fence(first).put(reports, 'a', {}).execute();
  const other = connect();
  const waiting = other.lease(name, { ttl: LONG_TTL });
  await refused(other.lease(name, { timeout: 1 })); // meanwhile the other call has found the lease taken

  await first.release();
  const second = await waiting;
  const fenced = await refused(store.batch().fence(first).put(reports, 'b', {}).execute());
  await first.release(); // the second time, it must not end the next holder's lease
  await other.batch().fence(second).put(reports, 'c', {}).execute();
  same([first.signal.aborted, fenced.statusCode, fenced.lease], [true, 412, name]);
  const overtaken = await refused(store.batch().fence(first).add(reports, 'c', {}).execute());
  same([overtaken.statusCode, overtaken.lease, overtaken.operation], [412, name, undefined]);
  same(await listedIds(other.collection(reports.name)), 'a c');
  await second.release();
});

test("After a lease has expired, a fenced batch is refused and aborts the lease's signal", async () => {
  const { store, name, lease, reports } = await holdLease();
  await store.collection('leases').delete(`${name}.holder`); // as if it had expired
  await refused(store.batch().fence(lease).put(reports, 'a', {}).execute());
  same(lease.signal.reason.lease, name);
});

test('Fenced batches succeed while their lease is renewed', async () => {
  const store = connect();
  const leases = store.collection('leases');
  const id = uniqueName();
  const reports = uniqueName();

  // On a busy machine a short lease may really be lost. Then another one is tried.
  await until(async () => {
    const lease = await store.lease(id, { ttl: 2_000 });
    const versions = new Set();
    try {
      while (versions.size < 3) {
        await store.batch().fence(lease).put(reports, 'renewed', {}).execute();
        versions.add((await leases.get(`${id}.holder`))?.version);
      }

      return true;
    } catch (error) {
      same([Object(error).lease, await leases.get(`${id}.holder`, { consistency: 'linearizable' })], [id, null]);
      return false;
    } finally {
      await lease.release();
    }
  });
});
