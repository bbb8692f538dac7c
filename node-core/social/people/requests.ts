/** The bounded queue in which strangers' follows and content wait for the user. A full queue refuses; it never evicts. */

import { hash } from 'node:crypto'
import { createSharedCache } from '../../base/cache/index.ts'
import type { people } from '../../contract/api/social/people.ts'
import { DAY } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { createLocks } from '../../util/lock.ts'
import { trusted } from './collections.ts'
import type { PeopleDeps } from './deps.ts'
import type { Directory } from './directory.ts'
import { hostOf } from './rules.ts'
import type { RequestKind, RequestQueue } from './types.ts'

export const requestLimits = { total: 500, perHost: 100, perSender: 10 } as const

interface Held {
  id: string
  kind: string
  from: string
  text: string
  time: number
  value: unknown
  /** When the request's content expires. */
  expires?: number | undefined
}
export type Requests = ReturnType<typeof createRequests>

export function createRequests(deps: PeopleDeps, directory: Directory) {
  const { records, clock } = deps.context
  const { notifications } = deps
  const held = createSharedCache<Held>(deps.context, {
    name: 'people.request',
    source: 'post',
    subject: { person: ({ from }) => from, requests: 'any' },
    keyOf: ({ id }) => id,
    time: ({ time }) => time,
    groups: ({ from }) => [from, hostOf(from) ?? from],
    limits: () => ({ items: requestLimits.total, bytes: Infinity, age: 30 * DAY }),
  })
  const kinds = new Map<string, RequestKind<unknown>>()
  const exclusive = createLocks()

  const isFull = async (account: Did, from: string): Promise<boolean> =>
    (await held.count(account)) >= requestLimits.total ||
    (await held.count(account, { group: from })) >= requestLimits.perSender ||
    (await held.count(account, { group: hostOf(from) ?? from })) >= requestLimits.perHost

  const isCurrent = ({ expires = Infinity }: Held): boolean => expires > clock.now()

  async function remove(account: Did, id: string): Promise<void> {
    if (!(await held.get(account, id))) return
    await held.delete(account, id)
    await notifications.retractAll(account, id)
  }

  function define<T>(kind: RequestKind<T>): RequestQueue<T> {
    kinds.set(kind.name, kind)
    const idOf = (from: string, key: string): string => hash('sha256', JSON.stringify([kind.name, from, key])).slice(0, 20)
    return {
      hold: (account, { from, key, text, value, expires }) =>
        exclusive(account, async () => {
          const id = idOf(from, key)
          if (!(await held.get(account, id)) && (await isFull(account, from)))
            throw new VivimError('too-many-requests', 'The recipient has too many open requests.')
          await held.put(account, id, { id, kind: kind.name, from, text: text.slice(0, 200), time: clock.now(), value, expires })
          await notifications.notify(account, { kind: kind.name === 'follow' ? 'follow-request' : 'request', from, subject: id })
        }),
      async get(account, from, key) {
        const request = await held.get(account, idOf(from, key))
        return request && kind.schema.safeParse(request.value).data
      },
      withdraw: (account, from, key) => remove(account, idOf(from, key)),
    }
  }

  async function settle(account: Did, id: string, answer: 'accept' | 'decline'): Promise<Record<string, never>> {
    const request = await held.get(account, id)
    const kind = request && kinds.get(request.kind)
    if (!kind) throw new VivimError('not-found', 'There is no such request.')
    if (answer === 'accept') await records(account).update((batch) => batch.put(trusted, request.from, true))
    await kind[answer]?.(account, request.from, kind.schema.parse(request.value))
    await remove(account, id)
    return {}
  }

  const handlers = {
    async 'requests.list'(page, { account }) {
      const { items, next } = await held.list(account, page)
      const views = items
        .filter(isCurrent)
        .map(async ({ value: _, expires: _expires, from, ...rest }) => ({ ...rest, from: await directory.person(account, from) }))
      return { items: await Promise.all(views), next }
    },
    'requests.accept': ({ id }, { account }) => settle(account, id, 'accept'),
    'requests.decline': ({ id }, { account }) => settle(account, id, 'decline'),
  } satisfies Partial<Handlers<typeof people>>

  async function trim(account: Did): Promise<void> {
    for (const request of (await held.list(account, { limit: requestLimits.total })).items)
      if (!isCurrent(request)) await remove(account, request.id)
    await held.trim(account)
  }

  return { define, dropFrom: held.deleteGroup, trim, handlers }
}
