/**
 * Five whole nodes on a simulated network with mailboxes. A seed chooses each schedule's posts, revocations, membership
 * changes, restarts, partitions, lost mailboxes, clock changes and restore. Each schedule uses a new circle.
 */
import { expect } from 'vitest'
import { systemClock } from '../../../node-core/adapters/clock.ts'
import { isVivimError, VivimError } from '../../../node-core/contract/errors.ts'
import type { Did } from '../../../node-core/contract/ids.ts'
import { seededRandom } from '../clock.ts'
import { backUp } from '../nodes/restores.ts'
import { type SocialNode, socialNode } from '../nodes/social-node.ts'
import { feedIds } from './feed.ts'

const STEPS = 24
const SKEW_MS = 2 * 3_600_000

interface Account {
  node: SocialNode
  up: boolean
  /** Accounts on different sides reach only each other's mailboxes. */
  side: number
  skew: number
  mailbox: Uint8Array[]
}
interface Post {
  id: string
  author: Account
  /** Whom the author's node listed as members, less exceptions and removals that every member knew of. */
  audience: Set<Account>
  readers: Set<Account>
  revoked?: 'sent' | 'acknowledged'
}
export type World = Awaited<ReturnType<typeof createWorld>>

export async function createWorld() {
  const accounts: Account[] = []
  const accountOf = (did: Did) => accounts.find(({ node }) => node.did === did)
  for (const handle of ['ada', 'bo', 'cy', 'di', 'eve']) {
    const state = { up: true, side: 0, skew: 0, mailbox: [] }
    const node = await socialNode({
      handle,
      settings: { allowLoopbackPeers: false, rateLimit: 1_000_000 },
      clock: { ...systemClock, now: () => systemClock.now() + state.skew },
      setup({ delivery }) {
        delivery.setMode('lan')
        delivery.addTransport({
          name: 'simulated',
          reaches: () => true,
          async send(to, envelope) {
            const other = accountOf(to.account)
            if (!other?.up || other.side !== state.side) throw new VivimError('peer-unreachable')
            return await other.node.delivery.receive(envelope)
          },
        })
        delivery.addTransport({
          name: 'simulated mailbox',
          mailbox: true,
          reaches: () => true,
          send: async (to, envelope) => void accountOf(to.account)?.mailbox.push(envelope),
        })
        delivery.addResolver(async (did) => {
          const other = accountOf(did)
          return other?.up ? (await other.node.delivery.card(did)).bytes : undefined
        })
      },
    })
    accounts.push(Object.assign(state, { node }))
  }
  return { accounts, [Symbol.asyncDispose]: async () => void (await Promise.all(accounts.map(({ node }) => node.close()))) }
}

/** An action may be refused, for example on a node that does not know yet that it is no longer a member. */
const allowRefusal = (error: unknown): undefined => {
  if (!isVivimError(error) || error.code === 'internal') throw error
}

export async function runSchedule({ accounts }: World, seed: number): Promise<void> {
  const random = seededRandom(`delivery ${seed}`)
  const pick = <T>(items: readonly T[]): T => items[(random(1)[0] ?? 0) % items.length] as T
  const running = () => accounts.filter(({ up }) => up)
  const nameOf = ({ node }: Account): string => node.address.split('@')[0] ?? ''
  const steps: string[] = []
  const owner = pick(accounts)
  const { id: circle } = await owner.node.call('circles.create', { name: `Schedule ${seed}` })
  const posts: Post[] = []
  const uninvited = accounts.filter((one) => one !== owner)
  const removed = new Set<Account>()
  const expelled = new Set<Account>()

  const quiet = async () => {
    for (let round = 0; round < 3; round++) await Promise.all(running().map(({ node }) => node.node.idle()))
  }
  async function collect({ node, mailbox }: Account): Promise<void> {
    for (const envelope of mailbox.splice(0))
      await node.delivery.receive(envelope, 'mailbox').catch((error: VivimError) => error.retryable && mailbox.push(envelope))
  }
  async function membersAt({ node }: Account): Promise<Account[]> {
    const { members = [] } = (await node.call('circles.get', { circle }).catch(allowRefusal)) ?? {}
    return accounts.filter((one) => members.some(({ person, state }) => person.id === one.node.did && state === 'active'))
  }
  async function invite(): Promise<void> {
    const guest = uninvited.find(({ up }) => up)
    if (!guest || !owner.up) return
    uninvited.splice(uninvited.indexOf(guest), 1)
    await owner.node.call('circles.invite', { circle, who: await guest.node.invite() })
    await quiet()
    await collect(guest)
    await guest.node.call('circles.accept', { circle })
  }

  /** Checks that nobody reads what they should not, and notes which removals and revocations have been acknowledged. */
  async function observe(): Promise<void> {
    for (const account of running()) {
      const feed = await feedIds(account.node, { circle }).catch(allowRefusal)
      for (const post of feed ? posts : []) {
        if (feed?.includes(post.id)) {
          expect(post.audience.has(account), `${nameOf(account)} reads post ${posts.indexOf(post)}`).toBe(true)
          post.readers.add(account)
        } else if (post.revoked && account !== post.author && post.readers.has(account)) post.revoked = 'acknowledged'
      }
    }
    if (removed.size === expelled.size || running().length < accounts.length) return
    const listed = await Promise.all(accounts.filter((one) => !removed.has(one)).map(membersAt))
    const hasWitness = listed.filter(({ length }) => length > 0).length > 1
    for (const one of removed) if (hasWitness && !listed.flat().includes(one)) expelled.add(one)
  }

  const actions: Record<string, (account: Account) => Promise<unknown>> = {
    invite,
    collect,
    async post(author) {
      const members = await membersAt(author)
      const excepted = pick([undefined, undefined, pick(accounts)])
      const except = excepted && excepted !== author ? [excepted.node.did] : []
      const { id } = await author.node.call('shares.create', {
        comment: `Post ${posts.length}`,
        policy: { circles: [circle], except },
      })
      const audience = members.filter((one) => one === author || (one !== excepted && !expelled.has(one)))
      posts.push({ id, author, audience: new Set(audience), readers: new Set() })
    },
    async revoke() {
      const post = pick(posts)
      if (!post?.author.up) return
      await post.author.node.call('shares.revoke', { share: post.id })
      post.revoked ??= 'sent'
    },
    async remove(member) {
      if (!owner.up || member === owner || !(await membersAt(owner)).includes(member)) return
      await owner.node.call('circles.remove', { circle, who: member.node.did })
      removed.add(member)
    },
    rotate: async () => owner.up && owner.node.call('circles.rotate', { circle }),
    reconcile: ({ node }) => node.call('reconcile.run', {}),
    partition: async (account) => Object.assign(account, { side: 1 - account.side }),
    skew: async (account) => Object.assign(account, { skew: account.skew ? 0 : pick([SKEW_MS, -SKEW_MS]) }),
    'lose mailbox': async ({ mailbox }) => mailbox.splice(0),
    async stop(account) {
      if (running().length < 4) return
      account.up = false
      await account.node.stop()
    },
  }
  async function start(account: Account): Promise<void> {
    await account.node.start()
    account.up = true
  }

  try {
    for (let n = 0; n < 3; n++) await invite()
    await quiet()
    const restorer = pick([owner, pick(accounts)])
    await using backup = await backUp(restorer.node)
    const restoreAt = STEPS / 2 + pick([0, 4, 8, STEPS])
    for (let step = 0; step < STEPS; step++) {
      const account = step === restoreAt ? restorer : pick(accounts)
      const action = pick([...Object.keys(actions), 'post', 'post', 'post', 'collect'])
      steps.push(`${nameOf(account)} ${step === restoreAt ? 'restore' : account.up ? action : 'start'}`)
      if (step === restoreAt) {
        account.up = false
        await backup.restore()
        account.up = true
        for (const post of posts) post.readers.delete(account)
        // A removal that not every member knew of may be lost with the owner's disk.
        if (account === owner) for (const one of removed) if (!expelled.has(one)) removed.delete(one)
      } else await (account.up ? actions[action]?.(account).catch(allowRefusal) : start(account))
      await quiet()
      await observe()
    }

    for (const account of accounts) Object.assign(account, { side: 0, skew: 0 })
    for (const account of accounts) if (!account.up) await start(account)
    for (let round = 0; round < 3; round++) {
      for (const account of accounts) {
        await collect(account)
        await account.node.call('delivery.retry', {})
        await account.node.call('reconcile.run', {})
        if (round === 1) await account.node.call('reconcile.resume', {})
      }
      await quiet()
      await observe()
    }

    const members = await membersAt(owner)
    expect(members.filter((one) => expelled.has(one)).map(nameOf), 'removed members who are back').toEqual([])
    for (const member of members) {
      expect((await membersAt(member)).map(nameOf), `${nameOf(member)}’s member list`).toEqual(members.map(nameOf))
      const feed = await feedIds(member.node, { circle })
      for (const [index, { id, author, audience, revoked }] of posts.entries()) {
        const { state } = (await author.node.call('shares.get', { share: id }).catch(allowRefusal)) ?? {}
        const what = `${nameOf(member)} has post ${index}`
        if (revoked === 'acknowledged' || state === 'revoked') expect(feed.includes(id), what).toBe(false)
        else if (state === 'active' && members.includes(author) && audience.has(member))
          expect(feed.includes(id), what).toBe(true)
      }
    }
    expect(accounts.flatMap(({ node }) => node.errors)).toEqual([])
    await owner.node.call('circles.delete', { circle })
    await quiet()
  } catch (cause) {
    throw new Error(`Schedule ${seed}, owned by ${nameOf(owner)}: ${steps.join(', ')}`, { cause })
  }
}
