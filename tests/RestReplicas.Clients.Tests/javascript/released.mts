// Ordinary code for release 1.0.1785. Each expected error is a break that upgrade-notes.md lists, followed by its fix.
import { ReplicaStore } from 'restreplicas';
import type * as api from 'restreplicas';

interface Invoice { total: number; sentAt: Date }

const store = new ReplicaStore('http://127.0.0.1:8081');
const invoices = store.typedCollection<Invoice>('invoices');

export const report = (options: api.SummaryOptions) => store.collection('invoices').where({}).summarize(options);

let added = await invoices.add({ total: 1, sentAt: new Date() });
// @ts-expect-error
added = await invoices.update(added.id, invoice => { invoice.total++; });
export const updated = await invoices.update(added.id, invoice => { invoice.total++; });

declare const fake: api.Subscription;
// @ts-expect-error
[invoices.subscribe('send', () => {})].push(fake);
export const all: api.Subscription[] = [invoices.subscribe('send', () => {}), fake];

declare function traced<P>(pages: AsyncGenerator<P, void>): AsyncGenerator<P, void>;
let pages = invoices.where({}).watch();
// @ts-expect-error
pages = traced(pages);
export const tracedPages = traced(pages);

declare const options: api.SubscriptionOptions;
// @ts-expect-error
export const forward = (error: api.SubscriptionError) => options.onError?.(error);
export const forwardFailure = (error: api.SubscriptionFailure) => options.onError?.(error);

type Batch = api.SubscriptionContext['batch'];
declare const fakeBatch: Omit<Batch, 'modify' | 'upsert'>;
// @ts-expect-error
export const incomplete: Batch = fakeBatch;
export const batch = fakeBatch as Batch;

type Labels = Record<NonNullable<api.ReadOptions['consistency']>, string>;
// @ts-expect-error
export const twoLabels: Labels = { local: 'quick', linearizable: 'current' };
export const labels: Partial<Labels> = { local: 'quick', linearizable: 'current' };
