/** Steady writes to a cluster, with a record of what it acknowledged. */
import { tmpdir } from 'node:os'
import { setTimeout } from 'node:timers/promises'
import { expect } from 'vitest'
import { socketClient } from '../../node-core/bin/client/socket.ts'
import type { Cursor, Did } from '../../node-core/contract/ids.ts'
import { localAddress } from '../../node-core/http/listeners/local.ts'
import type { ClusterNode } from '../../resources/cluster/cluster.ts'
import { longPoll } from '../kit/nodes/paired-nodes.ts'
import { send, type User } from './client.ts'

export const local = ({ dataDirectory }: ClusterNode, account?: Did) =>
  socketClient(localAddress({ dataDirectory, shortDirectory: tmpdir(), platform: process.platform }), account)

export type Load = ReturnType<typeof startLoad>

export function startLoad(url: string, users: readonly User[], pauseMs: number) {
  const acknowledged = new Map(users.map(({ did }) => [did, [] as string[]]))
  const idsOf = ({ did }: User): string[] => acknowledged.get(did) ?? []
  /** The status, Retry-After and body of every refused write. */
  const refusals: { user: User; answer: string }[] = []
  /** The errors of connections that broke. Their writes do not count as acknowledged. */
  const broken: string[] = []
  let stopped = false
  const loops = users.map(async (user) => {
    while (!stopped) {
      try {
        const response = await send(url, 'notes.create', { text: `note ${idsOf(user).length}` }, user.token)
        const body = await response.text()
        if (response.ok) idsOf(user).push(JSON.parse(body).id)
        else refusals.push({ user, answer: `${response.status} ${response.headers.get('retry-after')} ${body}` })
      } catch (error) {
        broken.push(String((error as Error).cause ?? error))
      }
      await setTimeout(pauseMs)
    }
  })

  /** The ids of all the users' notes. */
  async function stored(): Promise<string[]> {
    const ids: string[] = []
    for (const user of users)
      for (let cursor: Cursor | null | undefined; cursor !== null;) {
        const page = await user.call(url, 'notes.list', { limit: 100, ...(cursor && { cursor }) })
        ids.push(...page.items.map(({ id }) => id))
        cursor = page.next
      }
    return ids
  }

  return {
    idsOf,
    refusals,
    broken,
    stored,
    /** Waits for three more writes of each user. */
    async goesOn(some = users): Promise<void> {
      const before = some.map((user) => idsOf(user).length)
      await expect.poll(() => some.every((user, n) => idsOf(user).length >= (before[n] ?? 0) + 3), longPoll).toBe(true)
    },
    async stop(): Promise<void> {
      stopped = true
      await Promise.all(loops)
    },
    /** The acknowledged notes that the cluster does not have. */
    async lost(): Promise<string[]> {
      const missing = new Set(users.flatMap(idsOf))
      for (const id of await stored()) missing.delete(id)
      return [...missing]
    },
    /** The proxy answers 502 for a request that was inside a killed node. */
    unclearRefusals: (): string[] => refusals.map(({ answer }) => answer).filter((answer) => !/^(503 1|502) /.test(answer)),
  }
}
