// The code of a blog, as it must compile or must not. tests/tools/lint-javascript checks this file; nothing runs it.
import {
  addToSet, gt, inc, like, max, min, oneOf, or, pull, pullWhere, push, renameFrom, setOnInsert, unset,
  type Document, type Filter, type ReplicaCollection, type ReplicaStore, type SortKey, type Stored,
  type TypedCollection, type Update,
} from 'restreplicas';

interface Authored { author: string }
interface Article extends Authored {
  state: 'draft' | 'public';
  body: string;
  summary: string | null;
  note?: string;
  at: Date;
  views: number;
  likes: number;
  tags: string[];
  votes: Record<string, number>;
  comments: { by: string; stars: number }[];
}

declare const store: ReplicaStore;
declare const draft: Article;
declare const user: string;
declare const position: number;
declare const counter: 'views' | 'likes';
const articles = store.typedCollection<Article>('articles');
const plain = store.collection<Article>('articles');

export async function aWrittenDocumentKeepsItsType(): Promise<Article[]> {
  const added: Article = (await articles.add(draft)).value;
  const named: Document<Article> = await articles.add('a', { ...draft, tags: [] });
  return [added, named.value, (await articles.put('a', draft)).value, (await plain.add(draft)).value];
}

export async function refinedResultsAreChecked(): Promise<[string, number]> {
  // @ts-expect-error
  await articles.put('a', { ...draft, veiws: 1 });
  // @ts-expect-error
  const _other: Document<{ price: number }> = await articles.add(draft);
  // @ts-expect-error
  articles.where({}).watch().state;
  return [articles.where({}).watch().status, (await articles.subscribe('a', () => {}).getLag()).changes];
}

export async function helpersMayBeGeneric<T extends object>(
  collection: TypedCollection<T>, document: T, part: Partial<T>, update: Update<T>, key: keyof T & string, sort: SortKey<T>,
): Promise<[T, Stored<T>, Document<Stored<T>>[]]> {
  await collection.where({ '.id': oneOf(['a']) }).page({ sort, offset: 20, count: true });
  await collection.where({ [key]: 'a' }).modify(update);
  await collection.page({ limit: 20, sort: '-.updatedAt' });
  await collection.patch('a', part);
  await collection.update('a', () => document);
  store.typedBatch().put(collection, 'a', document).modify(collection, 'b', update);
  const added = await collection.add(document);
  return [added.value, (await collection.modify('a', part)).value, await collection.getMany(['a'])];
}

export async function helpersMayTakeAPlainCollection<T>(collection: ReplicaCollection<T>): Promise<T> {
  await collection.where({ '.id': oneOf(['a']) }).all();
  return (await collection.modify('a', { views: inc(1), tags: addToSet('a'), note: unset() })).value;
}

export async function helpersMayKnowSomeFields<T extends Authored>(collection: TypedCollection<T>) {
  const found: Document<Stored<T>>[] = await collection.where({ author: user }).all();
  // @ts-expect-error
  collection.where({ auhtor: user });
  return found;
}

export const queriesStayCovariant: Pick<TypedCollection<Authored>, 'where'> = articles;

export async function aLoopFollowsTheCursor() {
  let cursor: string | null | undefined;
  do {
    const page = await articles.where({}).page({ cursor, limit: 20 });
    cursor = page.next;
  } while (cursor);

  let other: string | undefined;
  do {
    const { next } = await plain.page({}, { cursor: other });
    other = next ?? undefined;
  } while (other);
}

export async function pathsMayBeComputed() {
  articles.where({ [`votes.${user}`]: gt(1) }).where({ state: 'public', [`comments.${position}.stars`]: 5 });
  articles.where(or({ [counter]: 0 }, { ['votes.' + user]: 1 }));
  await articles.page({ [`votes.${user}[gt]`]: 1, state: 'public', sort: `-${counter}` });
  await articles.deleteWhere({ [`votes.${user}`]: 1 });
  await articles.increment('a', { [`votes.${user}`]: 1, [counter]: 1 });
  await articles.modify('a', { [`votes.${user}`]: unset(), [counter]: inc(1), tags: pull('new') });
  // @ts-expect-error
  articles.where({ [counter]: 0, state: 'pubic' });
}

export async function filtersAndUpdatesMayBeBuiltInSteps() {
  const filter: Filter<Article> = {};
  filter.author = user;
  filter[`votes.${user}`] = gt(1);
  const update: Update<Article> = {};
  update.views = inc(1);
  update[`votes.${user}`] = 2;
  await articles.where(filter).modify(update);
}

export async function updatesAreChecked(): Promise<string[]> {
  await articles.modify('a', { summary: null, note: unset(), 'votes.ann': 2, 'votes.bo': unset(), at: new Date() });
  await articles.modify('a', { tags: addToSet(...draft.tags), comments: push({ by: user, stars: 1 }), likes: min(3) });
  await articles.modify('a', { tags: pullWhere(like('a')), comments: pullWhere({ stars: gt(1) }), at: max(new Date()) });
  await articles.modify('a', { state: setOnInsert('draft'), body: renameFrom('text') }, { upsert: true });
  await articles.where({ 'comments.by': user }).modify({ 'comments.$.stars': inc(1), 'tags.$[]': 'a' });
  store.typedBatch().modify(plain, 'a', { n: 1 }).modify('b', 'a', {}).upsert(articles, { author: user }, { views: inc(1) });
  // @ts-expect-error
  await articles.modify('a', { views: 1, lkes: inc(1) });
  // @ts-expect-error
  await articles.modify('a', { body: inc(1) });
  // @ts-expect-error
  await articles.modify('a', { body: null });
  // @ts-expect-error
  await articles.modify('a', { body: unset() });
  // @ts-expect-error
  await articles.modify('a', { views: 1, 'votes.ann': 'two' });
  // @ts-expect-error
  await articles.modify('a', { tags: addToSet(['a']) });
  // @ts-expect-error
  await articles.modify('a', { comments: pull({ by: user }) });
  // @ts-expect-error
  await articles.modify('a', { comments: pullWhere({ strs: 1 }) });
  // @ts-expect-error
  store.typedBatch().modify(articles, 'a', { veiws: inc(1) });
  // @ts-expect-error
  (await articles.where({}).modifyFirst({ state: 'public' }, { sort: '-at' })).value;
  return (await articles.where({ author: user }).modifyFirst({ views: inc(1) }, { upsert: true })).value.tags;
}

export async function pagesAndTopGroupsAreChecked(): Promise<[number, string, string | null]> {
  const { items, count } = await articles.where({}).page({ offset: 20, count: true, omit: ['body', 'comments.stars'] });
  const top = await articles.where({}).summarize({ group: 'at[week]', sum: 'views', sort: ['-sum.views', 'by.at'] });
  await articles.summarize({}, { group: 'tags[]', sort: '-count', limit: 10 });
  // @ts-expect-error
  items[0].value.body;
  // @ts-expect-error
  items[0].value.comments[0].stars;
  // @ts-expect-error
  await articles.where({}).summarize({ group: 'author', sort: '-sum.views' });
  // @ts-expect-error
  await articles.getMany('a');
  return [count, items[0].value.comments[0].by, top.items[0].by.at];
}
