/** Options and output that the social commands share. */

import type { DeliveryState } from '../../contract/api/social/delivery.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Cursor } from '../../contract/ids.ts'
import type { Person } from '../../contract/social/person.ts'
import type { NodeClient } from '../client/client.ts'
import type { Context } from './context.ts'
import { escapeControls, oneLine } from './format.ts'
import type { Values } from './options.ts'
import { collectPages } from './pagination.ts'
import { validators } from './values/validators.ts'

export const nameOf = ({ name, handle }: Person): string => oneLine(`${name} (@${handle})`)
export const namesOf = (people: readonly Pick<Person, 'name'>[]): string => oneLine(people.map(({ name }) => name).join(', '))

const undelivered = {
  waiting: 'waiting for',
  'on-its-way': 'on its way to',
  failed: 'failed for',
  overdue: 'not delivered yet to',
} as const
/** For example: “delivered to 1 of 3; waiting for Bo, Cy”. */
export function describeDelivery({ total, delivered, outstanding }: DeliveryState): string {
  const lacking = [...Map.groupBy(outstanding, ({ state, overdue }) => (overdue ? 'overdue' : state))].map(
    ([state, some]) => `${undelivered[state]} ${namesOf(some.map(({ person }) => person))}`,
  )
  const unlisted = total - delivered - outstanding.length
  return [
    ...(delivered > 0 ? [`delivered to ${delivered} of ${total}`] : []),
    ...lacking,
    ...(unlisted > 0 ? [`${unlisted} more not delivered`] : []),
  ].join('; ')
}

export const pageOptions = {
  limit: { type: 'string', value: 'N', takes: validators.amount, summary: 'maximum results (default: 20)' },
  cursor: { type: 'string', value: 'CURSOR', takes: validators.cursor, summary: 'continues from an earlier result’s “next”' },
} as const

export const readPages = <T>(
  values: Values<typeof pageOptions>,
  ask: (page: { limit: number; cursor: Cursor | undefined }) => Promise<{ items: T[]; next: Cursor | null }>,
) => collectPages(values.limit ?? 20, ask, values.cursor)

export const pageLines =
  <T>(empty: string, linesOf: (item: T) => string | string[]) =>
  ({ items, next }: { items: T[]; next: Cursor | null }): string[] => [
    ...(items.length > 0 ? items.flatMap(linesOf) : [empty]),
    ...(next ? ['There are more: --limit N.'] : []),
  ]

/** Runs `ask` against the node, and prints its result as JSON or as lines. */
export async function printResult<T extends object>(
  { connect, terminal, signal }: Context,
  ask: (node: NodeClient, signal: AbortSignal) => Promise<T>,
  linesOf: (result: T) => string | string[],
): Promise<0> {
  await using node = await connect()
  const result = await ask(node, signal)
  if (terminal.json) terminal.printJson(result)
  else for (const line of [linesOf(result)].flat()) terminal.print(line)
  return 0
}

/** Resolves a circle's name or id. */
export async function findCircle(node: NodeClient, wanted: string, signal: AbortSignal): Promise<string> {
  const { items } = await collectPages(Infinity, (page) => node.call('circles.list', page, signal))
  const [found, other] = items.filter(({ id, name }) => id === wanted || name.toLowerCase() === wanted.toLowerCase())
  if (!found) throw new VivimError('not-found', `There is no circle “${wanted}”.`)
  if (other) throw new VivimError('bad-request', 'Several circles have that name. Use the id from “vivim circle list”.')
  return found.id
}

/** Indenting keeps other people's text from posing as a heading line. */
export const indented = (text: string): string[] => text.split(/\r?\n/).map((line) => `  ${escapeControls(line)}`.trimEnd())
