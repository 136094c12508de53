// Uses the JavaScript client, a feed, Swagger UI and the dashboard through each balancer, until balanced-hosts.sh
// creates /tmp/enough. Arguments: Playwright's folder, and the balancers' URLs.
import assert from 'node:assert/strict';
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { ReplicaStore } from '../../src/RestReplicas.JavaScript/node.js';

const [playwright, ...urls] = process.argv.slice(2);
const apiKey = readFileSync('admin.key', 'utf8').trim();
const { chromium } = await import(`${playwright}/index.mjs`);
const browser = await chromium.launch({ executablePath: '/usr/bin/chromium-headless-shell', args: ['--disable-gpu'] });

async function repeat(name, pause, action) {
  for (let round = 1; !existsSync('/tmp/enough'); round++) {
    await action(round);
    appendFileSync(`/tmp/rounds/${name}`, '\n');
    await sleep(pause);
  }
}

async function open(url) {
  const page = await browser.newPage({ reducedMotion: 'reduce' });
  page.setDefaultTimeout(120_000);
  page.on('response', response => assert.ok(response.status() < 500, `${response.status()} from ${response.url()}`));
  await page.goto(url);
  return page;
}

/** Each write must appear in the feed, once and in order. */
async function useClient(url, index) {
  const store = new ReplicaStore(url, { apiKey });
  const items = store.collection(`javascript${index}`);
  const feed = items.changes({ since: await store.getPosition() });
  await repeat(`javascript${index}`, 300, async round => {
    await items.put('last', { round });
    assert.deepEqual((await items.get('last')).value, { round });
    assert.deepEqual((await feed.next()).value.value, { round });
  });
  await feed.return();
}

async function useSwagger(url, index) {
  const page = await open(`${url}/swagger`);
  await page.locator('.auth-wrapper .authorize').click();
  await page.getByLabel('Value:').first().fill(apiKey);
  await page.locator('.auth-btn-wrapper .authorize').first().click();
  await page.locator('.auth-btn-wrapper .btn-done').first().click();
  const operation = page.locator('#operations-Documents-createDocument');
  await operation.locator('.opblock-summary-control').click();
  await repeat(`swagger${index}`, 3000, async () => {
    const answered = page.waitForResponse(response => response.url().startsWith(`${url}/v1/books`));
    await operation.locator('button.execute').click();
    assert.equal((await answered).status(), 201);
  });
}

/** The open list must show each write, and in the end the cluster's page must show the added node. */
async function useDashboard(url, index) {
  const items = new ReplicaStore(url, { apiKey }).collection(`dashboard${index}`);
  await items.put('last', { title: 'Round 0' });
  const page = await open(`${url}/#/data/dashboard${index}`);
  await page.getByLabel('Key', { exact: true }).fill(apiKey);
  await page.getByRole('button', { name: 'Continue' }).click();
  await repeat(`dashboard${index}`, 3000, async round => {
    await items.put('last', { title: `Round ${round}` });
    await page.getByText(`Round ${round}`).first().waitFor();
  });
  await page.locator('#to-cluster').click();
  await page.locator('#nodes').getByRole('link', { name: 'n4' }).waitFor();
}

await Promise.all([useClient, useSwagger, useDashboard].flatMap(use => urls.map(use)));
await browser.close();
