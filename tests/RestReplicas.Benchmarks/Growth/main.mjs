// Runs one feature of the benchmark `growth`. The arguments are those of Feature.cs.
import { clientCalls } from './client-calls.mjs';
import { httpCalls } from './http-calls.mjs';

const [through, call, url, documents] = process.argv.slice(2);
await (through === 'http' ? httpCalls : clientCalls)(url, Number(documents))[call]();
