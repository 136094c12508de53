// Uses of typed collections and queries that must compile, or must not. tests/tools/lint-javascript checks this file; nothing
// runs it.
import {
  and, eq, equalsIgnoreCase, exists, gt, gte, hasAll, hasLength, hasType, isNull, isProblem, jsonFilter, like, lt,
  matches, ne, noneOf, not, oneOf, or, some, startsWith,
  type Filter, type ReplicaStore, type Stored, type TypedCollection,
} from 'restreplicas';

interface Line { sku: string; count: number; price: number }
interface Order {
  status: 'open' | 'paid' | 'cancelled';
  total: number;
  placedAt: Date;
  until?: Date | null;
  customer: { name: string; address?: { city: string; zip: string } };
  lines: Line[];
  tags: string[];
  note?: string;
}
interface Product {
  name: string;
  category: 'tea' | 'cups';
  stock: number;
  sold: Record<string, number>;
  extra?: unknown;
}

type IsSame<A, B> = (<X>() => X extends A ? 1 : 2) extends (<X>() => X extends B ? 1 : 2) ? true : false;
declare function hasExactly<Expected>(): <Actual>(
  value: Actual, ...proof: IsSame<Actual, Expected> extends true ? [] : [never]) => void;

declare const store: ReplicaStore;
declare const sku: string;
declare const order: Order;
const orders = store.typedCollection<Order>('orders');
const products = store.typedCollection<Product>('products');

export function filtersThatCompile() {
  orders.where({ status: oneOf(['open', 'paid']), until: or(isNull(), gt(new Date())), lines: some({ sku }) });
  orders.where({}).where({ total: and(gte(10), lt(20n)), placedAt: gte('2027-01-01'), note: not(exists()) });
  orders.where({ 'customer.address.city': like('ulm'), 'customer.name': equalsIgnoreCase('Bo'), note: matches(/a/i) });
  orders.where({ 'lines.sku': startsWith('tea-'), 'lines[].count': gt(1), 'lines.0.price': 5, 'tags.0': 'vip' });
  orders.where({ tags: 'vip' }).where({ tags: ['a', 'b'] }).where({ tags: or(hasAll(['a']), hasLength(0), ne('b')) });
  orders.where({ tags: some(and(startsWith('a'), ne('ab'))), lines: not(some(or({ count: gt(1) }, { sku }))) });
  orders.where({ lines: some(eq({ sku, count: 1, price: 2 })), 'customer.address': { city: 'Oslo', zip: '1' } });
  orders.where(or({ status: 'open' }, and({ total: gt(1) }, not({ status: or('paid', 'open') })), jsonFilter({})));
  orders.where({ '.id': noneOf(new Set(['a'])), '.updatedAt': gt(new Date()), '.valid': false, note: hasType('null') });
  orders.where(and(...['ida', 'falk'].map(word => ({ 'customer.name': like(word) }))));
  orders.where({ 'customer.name': and(...['ida', 'falk'].map(like)) });
  products.where({ 'sold.2027': gt(1), extra: 5, 'extra.any.path': like('a') });

  const isOpen = oneOf(['open', 'paid']);
  const large: Filter<Order> = or({ total: gt(100) }, { lines: some({ count: gt(10) }) });
  orders.where({ status: isOpen }).where(large);
}

export function filtersThatDoNotCompile() {
  // @ts-expect-error
  orders.where({ stauts: 'open' });
  // @ts-expect-error
  orders.where({ status: 'open', 'customer.nmae': 'Ann' });
  // @ts-expect-error
  orders.where({ status: 'opne' });
  // @ts-expect-error
  orders.where({ status: oneOf(['open', 'piad']) });
  // @ts-expect-error
  orders.where({ status: or('open', 'piad') });
  // @ts-expect-error
  orders.where({ total: '10' });
  // @ts-expect-error
  orders.where({ total: gt('10') });
  // @ts-expect-error
  orders.where({ total: { $gt: 10 } });
  // @ts-expect-error
  orders.where({ total: like('1') });
  // @ts-expect-error
  orders.where({ total: some(gt(1)) });
  // @ts-expect-error
  orders.where({ until: null });
  // @ts-expect-error
  orders.where({ until: or(isNull(), gt(5)) });
  // @ts-expect-error
  orders.where({ until: ne(null) });
  // @ts-expect-error
  orders.where({ tags: hasAll([1]) });
  // @ts-expect-error
  orders.where({ lines: some({ sku, cuont: 1 }) });
  // @ts-expect-error
  orders.where({ lines: not(some(or({ sku }, { count: gt('1') }))) });
  // @ts-expect-error
  orders.where({ customer: { name: like('Ann') } });
  // @ts-expect-error
  orders.where(or({ status: 'open' }, not({ status: 'paid', totla: 1 })));
  // @ts-expect-error
  orders.where(gt(1));
  // @ts-expect-error
  orders.where(undefined);
  // @ts-expect-error
  products.where({ 'sold.2027': 'many' });
  // @ts-expect-error
  store.collection<Order>('orders').where({ stauts: 'open' });
}

export async function sortsAreChecked() {
  await orders.where({}).page({ sort: '-total', limit: 20 });
  await orders.where({}).all({ sort: ['customer.name[folded]', '-.updatedAt', 'lines.0.price'] });
  // @ts-expect-error
  await orders.where({}).page({ sort: '-totla' });
  // @ts-expect-error
  await orders.where({}).first({ sort: 'lines.price' });
  // @ts-expect-error
  await orders.where({}).all({ limit: 5 });
}

export async function aDateComesBackAsAString() {
  const found = await orders.get('o1');
  hasExactly<string | undefined>()(found?.value.placedAt);
  hasExactly<string | null | undefined>()((await orders.where({}).all())[0].value.until);
  for await (const change of orders.changes()) {
    hasExactly<string | undefined>()(change.value?.placedAt);
  }

  await orders.put('o1', order);
  await orders.add(found!.value);
  await orders.update('o1', stored => ({ ...stored, until: new Date(stored.placedAt) }));
  await orders.update('o1', stored => { stored.tags.push('vip'); });
  // @ts-expect-error
  await orders.update('o1', stored => { stored.placedAt.getTime(); });
  // @ts-expect-error
  await orders.add('o1', { ...order, totla: 1 });
}

export async function fieldsNarrowTheResult() {
  const { items, count } = await orders.where({})
    .page({ fields: ['total', 'customer.name', 'lines.sku'], count: true });
  hasExactly<{ total: number; customer: { name: string }; lines: { sku: string }[] }>()(items[0].value);
  hasExactly<number>()(count);
  hasExactly<{ placedAt: string } | undefined>()((await orders.where({}).first({ fields: 'placedAt' }))?.value);
  hasExactly<{ stock: number }>()((await products.page({ category: 'tea', fields: ['stock'] })).items[0].value);
  for await (const page of orders.where({}).watch({ fields: ['note'] })) {
    hasExactly<{ note?: string }>()(page.items[0].value);
  }

  // @ts-expect-error
  await orders.where({}).page({ fields: ['totla'] });
}

export async function patchesAreChecked(position: number) {
  await products.patch('tea', { stock: 1, sold: { 2026: null, 2027: 3 } });
  await orders.patch('o1', { note: null, until: new Date(), customer: { address: { city: 'Oslo' } }, tags: ['a'] });
  await orders.where({ status: 'open' }).patch([
    { op: 'test', path: '/status', value: 'open' },
    { op: 'add', path: '/lines/-', value: { sku, count: 1, price: 2 } },
    { op: 'increment', path: `/lines/${position}/count`, value: 1 },
    { op: 'move', from: '/note', path: '/customer/name' },
    { op: 'remove', path: '/until' },
  ]);
  // @ts-expect-error
  await products.patch('tea', { stok: 1 });
  // @ts-expect-error
  await products.patch('tea', { stock: '1' });
  // @ts-expect-error
  await products.patch('tea', { stock: null });
  // @ts-expect-error
  await orders.patch('o1', { 'customer.name': 'Ann' });
  // @ts-expect-error
  await orders.patch('o1', { lines: [{ sku }] });
  // @ts-expect-error
  await orders.where({ status: 'open' }).patch({ $inc: { total: 1 } });
  // @ts-expect-error
  await orders.patch('o1', { op: 'remove', path: '/note' });
  // @ts-expect-error
  await orders.patch('o1', [{ op: 'replace', path: '/totla', value: 1 }]);
  // @ts-expect-error
  await orders.patch('o1', [{ op: 'replace', path: '/total', value: 'paid' }]);
}

export async function incrementsAreChecked() {
  await products.increment('tea', { stock: -1, 'sold.2027': 1 });
  await orders.increment('o1', { 'lines.0.count': 1 });
  // @ts-expect-error
  await products.increment('tea', { stok: 1 });
  // @ts-expect-error
  await products.increment('tea', { name: 1 });
}

export async function filtersOfUrlsAreChecked() {
  await products.page({ category: 'tea', 'stock[gt]': 0, 'name[like]': ['green'], sort: '-stock', limit: 5 });
  await products.page({ 'sold.2027[in]': [1, 2], 'extra[exists]': true });
  await orders.deleteWhere({ 'status[in]': ['open', 'paid'], 'tags[contains]': 'vip', 'lines[].sku[prefix]': 'tea' });
  orders.list({ 'placedAt[gte]': new Date(), 'note[exists]': false, '[note,customer.name][like]': 'ida', until: null });
  // @ts-expect-error
  await products.page({ categroy: 'tea' });
  // @ts-expect-error
  await products.page({ category: 'coffee' });
  // @ts-expect-error
  await products.deleteWhere({ 'stock[gtt]': 1 });
  // @ts-expect-error
  await products.patchWhere({ stock: 0 }, { stok: 1 });
}

export async function indexesAreChecked() {
  await orders.putIndex('sku', 'lines[].sku');
  await orders.putIndex('newest', ['status', '.updatedAt', 'customer.name[folded]']);
  await orders.putIndex('note', { paths: ['note', 'tags[]'], unique: true, where: { 'status[ne]': 'cancelled' } });
  await orders.putIndex('note', { path: 'note', unique: true, filter: { until: isNull() } });
  // @ts-expect-error
  await orders.putIndex('sku', 'lines[].skuu');
  // @ts-expect-error
  await orders.putIndex('note', { path: 'note', unique: true, where: { 'stauts[ne]': 'cancelled' } });
  // @ts-expect-error
  await orders.putIndex('note', { path: 'note', unique: true, filter: { untl: isNull() } });
}

export async function totalsHaveThePathsThatWereAskedFor() {
  const options = { group: ['placedAt[month]', 'status'], sum: 'lines[].price', avg: 'total' } as const;
  const [group] = (await orders.where({}).summarize(options)).items;
  hasExactly<{ placedAt: string | null; status: Order['status'] | null }>()(group.by);
  hasExactly<number>()(group.sum['lines[].price']);
  hasExactly<number | undefined>()(group.avg.total);
  hasExactly<string | null>()((await orders.summarize({}, { group: 'lines[].sku' })).items[0].by['lines[].sku']);
  // @ts-expect-error
  group.sum.total;
  // @ts-expect-error
  await orders.where({}).summarize({ sum: 'status' });
  // @ts-expect-error
  await orders.where({}).summarize({ group: 'total[month]' });
}

export async function batchesAreChecked() {
  const batch = store.typedBatch().add(orders, 'o1', order).put(orders, 'o2', order).patch(orders, 'o3', { status: 'paid' });
  batch.increment(products, 'tea', { stock: -1 }).delete(orders, 'o4').check(products, 'cup', null);
  hasExactly<string>()(await batch.execute());
  hasExactly<string | undefined>()((await batch.execute({ undoable: true })).at);
  hasExactly<string | undefined>()((await orders.delete('o1', { undoable: true })).until);
  // @ts-expect-error
  batch.patch(products, 'tea', { stok: 1 });
  // @ts-expect-error
  batch.increment(products, 'tea', { stok: 1 });
  // @ts-expect-error
  batch.put(products, 'tea', order);
  // @ts-expect-error
  batch.add(products, 'tea', { name: 'Tea' });
}

export function aCollectionMayBeMadeInTheCallOfABatch() {
  store.typedBatch().put(store.collection('beats'), 'a', { at: 1 }).add(store.collection('beats'), 'b', { at: 1 });
  store.typedBatch().patch(store.collection('beats'), 'a', { at: 1 }).increment(store.collection('beats'), 'b', { at: 1 });
  // @ts-expect-error
  store.typedBatch().patch(store.typedCollection<Product>('products'), 'tea', { stok: 1 });
}

export function problemTypesAreChecked(error: unknown) {
  if (isProblem(error, 'not-unique', 'precondition-failed')) {
    hasExactly<string | undefined>()(error.holder);
  }

  // @ts-expect-error
  isProblem(error, 'not-uniqe');
}

export async function anUntypedCollectionTakesAnyPath() {
  const anything = store.collection('anything');
  const query = anything.where({ a: or(isNull(), gt(1)), 'b.c': some({ d: like('e') }), f: { g: 1 }, '.id': 'a' });
  (await query.where(not({ a: 1 })).page({ sort: '-a', fields: ['b.c'] })).items[0].value.b.c.toFixed();
  (await query.summarize({ group: 'a[month]', sum: ['b'] })).items[0].sum.b.toFixed();
  await query.patch({ any: 1 });
  await store.collection<Record<string, unknown>>('records').where({ a: gt(1), b: 'c' }).all({ sort: 'a' });
}

type Json = string | number | boolean | null | Json[] | { [name: string]: Json };
interface Category { name: string; parent?: Category; children: Category[]; data: Json }
type Shape = { kind: 'circle'; radius: number } | { kind: 'square'; side: number };

export async function recursiveTypesAndUnionsHavePaths() {
  const categories = store.typedCollection<Category>('categories');
  await categories.where({ 'parent.parent.name': 'a', children: some({ name: 'b' }), 'data.a': 1 })
    .all({ sort: 'name' });
  await categories.patch('a', { parent: { name: 'b' }, data: { a: [1] } });
  await categories.page({ 'parent.name': 'a', 'parent.parent.parent.parent.name[like]': 'b' });
  categories.where({ 'children.children.name': 'a', 'children.children': some({ name: 'b' }) });
  // @ts-expect-error
  categories.where({ 'parent.nmae': 'a' });

  const shapes = store.typedCollection<Shape>('shapes');
  hasExactly<Shape>()((await shapes.where({ kind: oneOf(['circle', 'square']), radius: gt(1) }).all())[0].value);
  await shapes.patch('a', { side: 2 });
}

export async function helpersMayBeGeneric<T extends object>(collection: TypedCollection<T>, filter: Filter<T>) {
  const found: Stored<T> | undefined = (await collection.where(filter).first())?.value;
  return found;
}

export async function changesOfAQueryHaveItsType() {
  const paid = store.typedCollection<Order>('orders').where({ status: 'paid' });
  for await (const change of paid.changes({ includePrevious: true })) {
    hasExactly<boolean | null>()(change.matched.before);
    hasExactly<Order['status'] | undefined>()(change.previous?.status);
    // @ts-expect-error
    hasExactly<unknown>()(change.previous?.stauts);
  }
}
