// Leases on nodes that answer late or not at all.
import { same, sleep, until } from '../support/checks.mjs';
import { json } from '../support/responses.mjs';
import { agree, neverAnswer, stubbed } from '../support/stubs.mjs';
import { test } from '../support/test.mjs';

/** @import { Sent } from '../support/stubs.mjs' */

test('A lease is acquired again if it may have expired before the responses arrived', async () => {
  /** @param {Sent} sent */
  async function respond({ method, number }) {
    if (method === 'GET') {
      return json(404, { type: 'not-found' });
    }

    const isLate = number <= 3; // the first acquisition, and its renewal
    await sleep(isLate ? 1_000 : 0);
    return json(200, { position: `1.${number}` });
  }

  const lease = await stubbed(respond).store.lease('report', { ttl: 1_000 });
  await lease.release();
  same(lease.token === '1.2', false);
});

test("A lease's signal aborts when its renewals get no response", async () => {
  /** @param {Sent} sent */
  function respond(sent) {
    if (sent.method === 'GET') {
      return json(404, { type: 'not-found' });
    }

    return isHeld ? neverAnswer(sent) : agree(sent);
  }

  let isHeld = false;
  const lease = await stubbed(respond).store.lease('report', { ttl: 1_000 });
  isHeld = true;
  await until(() => lease.signal.aborted);
  const { reason } = lease.signal;
  same([reason.lease, reason.message], ['report', "The lease 'report' was not renewed in time."]);
});
