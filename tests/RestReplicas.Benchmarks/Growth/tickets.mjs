// The documents of the benchmark `growth`. Each follows from its number.
import { createHash } from 'node:crypto';

const WORDS = ['printer', 'invoice', 'password', 'refund', 'delivery', 'licence', 'export', 'login', 'upgrade'];
const START = Date.UTC(2026, 0, 1);

/** @param {number} number */
export const idOf = number => createHash('md5').update(`ticket ${number}`).digest('hex').slice(0, 20);

/**
 * Returns about 450 bytes. A tenth of the tickets have the same team, and ten have the same customer.
 * @param {number} number
 */
export function ticketOf(number) {
  const random = parseInt(idOf(number).slice(-8), 16);
  const wordAt = (/** @type {number} */ place) => WORDS[Math.floor(random / WORDS.length ** place) % WORDS.length];
  return {
    reference: `T-${random.toString(36)}-${number}`,
    team: number % 10,
    customer: `c${Math.floor(number / 10)}`,
    minutes: random % 600,
    openedAt: new Date(START + 30_000 * number).toISOString(),
    subject: `A question about the ${wordAt(0)} and the ${wordAt(1)}`,
    replies: [2, 3, 4].map(place => ({
      by: `agent-${random % (10 * place)}`,
      text: `Thank you for writing. Please check the ${wordAt(place)} once more, and tell us.`,
    })),
  };
}
