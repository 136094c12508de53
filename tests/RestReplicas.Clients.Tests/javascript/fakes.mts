// Fakes that programs have written for the declarations of earlier releases. They must compile; nothing runs them.
import type {
  CountedPage, Document, Id, ReplicaCollection, ReplicaQuery, Subscription, TypedCollection, Written,
} from 'restreplicas';

interface Order { total: number; at: Date }
type Orders = TypedCollection<Order>;

declare const written: Document<Written<Order>>;
declare const page: CountedPage<any>;

export const inferred: Pick<Orders, 'put' | 'add'> = {
  put: async (id, value) => ({ id: String(id), value, version: '1.1' }),
  add: async () => written,
};

export class Declared implements Pick<Orders, 'put' | 'add'> {
  async put(id: Id, value: Written<Order>): Promise<Document<Written<Order>>> {
    return { id: String(id), value, version: '1.1' };
  }

  async add(_first: Id | Written<Order>, _second?: unknown) {
    return written;
  }
}

export const subscription: Subscription = { isLeading: true, error: undefined, stop: async () => {} };
export const subscribing: Pick<ReplicaCollection<Order>, 'subscribe'> = { subscribe: (_name, _handler) => subscription };
export const watching: Pick<ReplicaQuery<Order>, 'watch'> = { async *watch() { yield page; } };
