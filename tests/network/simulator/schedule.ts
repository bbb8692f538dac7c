/**
 * One schedule. A seed chooses its posts, revocations, membership changes, crashes, partitions, lost mailboxes, clock changes
 * and restore. Keys, ids and the order of concurrent work still vary between runs.
 */
import assert from 'node:assert/strict'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { seededRandom } from '../../kit/clock.ts'
import type { Image, Machine } from './machine.ts'
import { type Prepared, startWorld } from './world.ts'

const STEPS = 14
const HOUR = 3_600_000

interface Post {
  id: string
  author: Machine
  kind: 'circle' | 'exception' | 'direct'
  /** Whom the author named or its node listed as members, less exceptions and removals that every member knew of. */
  audience: Set<Machine>
  /** Those who were seen to have it, and those who were then seen to drop it after its revocation. */
  readers: Set<Machine>
  dropped: Set<Machine>
  /** True if only its author can send it, and a restore took it from the author. Those who lack it then never get it. */
  isLost?: boolean
  /** Whether the author's present store has confirmed the post, or its revocation, to the user. */
  confirmed?: 'active' | 'revoked' | undefined
  /** `requested` until the author's store is seen to hold it, because a crash before the commit discards it. */
  revocation?: 'requested' | 'stored'
}

/** An action may be refused, for example on a node that does not know yet that it is no longer a member. */
const allowRefusal = (error: unknown): undefined => {
  if (!isVivimError(error) || error.code === 'internal') throw error
}
const namesOf = (machines: readonly Machine[]): string[] => machines.map(({ name }) => name)
const feedOf = async ({ call }: Machine): Promise<string[]> => (await call('feed.list', { limit: 200 })).items.map(({ id }) => id)
const stateOf = async ({ author, id }: Post): Promise<string | undefined> =>
  (await author.call('shares.get', { share: id }).catch(allowRefusal))?.state

/** Returns the number of crashes. */
export async function runSchedule({ circle, images, phrases }: Prepared, seed: number): Promise<number> {
  await using world = await startWorld(images)
  const { machines, wait, collect } = world
  const random = seededRandom(`delivery ${seed}`)
  const below = (limit: number): number => Buffer.from(random(2)).readUInt16BE() % limit
  const pick = <T>(items: readonly T[]): T => items[below(items.length || 1)] as T
  const running = (): Machine[] => machines.filter(({ node }) => node)
  const [owner, guest] = [machines[0], machines.at(-1)] as [Machine, Machine]
  const steps: string[] = []
  const posts: Post[] = []
  const removed = new Set<Machine>()
  /** Removed, as every remaining member knows. */
  const expelled = new Set<Machine>()
  /** Includes removals that were lost in a restore. */
  const everRemoved = new Set<Machine>()

  async function membersAt({ call }: Machine): Promise<Machine[]> {
    const { members = [] } = (await call('circles.get', { circle }).catch(allowRefusal)) ?? {}
    return machines.filter(({ did }) => members.some(({ person, state }) => person.id === did && state === 'active'))
  }

  /** An author also withdraws circle posts from a removed member, so that loss does not prove that a revocation was stored. */
  const showsRevocation = ({ revocation, kind }: Post, reader: Machine): boolean =>
    revocation === 'stored' || (revocation === 'requested' && (kind === 'direct' || !everRemoved.has(reader)))

  /** Checks who reads what, and notes which removals and revocations have been acknowledged. */
  async function observe(): Promise<void> {
    for (const post of posts)
      if (post.revocation === 'requested' && (await stateOf(post)) === 'revoked') post.revocation = 'stored'
    for (const machine of posts.length > 0 ? running().filter(({ hasChanged }) => hasChanged) : []) {
      machine.hasChanged = false
      const feed = await feedOf(machine)
      for (const [index, post] of posts.entries()) {
        if (feed.includes(post.id)) {
          assert(post.audience.has(machine), `Outsider: ${machine.name} reads post ${index}`)
          assert(!post.dropped.has(machine), `Revocation undone: post ${index} is back for ${machine.name}`)
          post.readers.add(machine)
        } else if (showsRevocation(post, machine) && machine !== post.author && post.readers.has(machine))
          post.dropped.add(machine)
      }
    }
    if (removed.size === expelled.size || running().length < machines.length) return
    const listed = await Promise.all(machines.filter((one) => !removed.has(one)).map(membersAt))
    const hasWitness = listed.filter(({ length }) => length > 0).length > 1
    for (const one of removed) if (hasWitness && !listed.flat().includes(one)) expelled.add(one)
  }

  async function share(author: Machine, policy: object, audience: Machine[], kind: Post['kind']): Promise<void> {
    const { id } = await author.call('shares.create', { comment: `Post ${posts.length}`, policy })
    const confirmed = author.node && 'active'
    posts.push({ id, author, kind, confirmed, audience: new Set(audience), readers: new Set(), dropped: new Set() })
  }
  async function postToCircle(author: Machine, excepted?: Machine): Promise<void> {
    const audience = (await membersAt(author)).filter((one) => one === author || (one !== excepted && !expelled.has(one)))
    await share(
      author,
      { circles: [circle], except: excepted ? [excepted.did] : [] },
      audience,
      excepted ? 'exception' : 'circle',
    )
  }
  const otherThan = (machine: Machine): Machine => pick(machines.filter((one) => one !== machine))

  const actions = {
    'post': (author) => postToCircle(author),
    'post with an exception': (author) => postToCircle(author, otherThan(author)),
    async 'post to a follower'(author) {
      const recipient = machines[machines.indexOf(author) + 1] ?? owner
      await share(author, { people: [recipient.did] }, [author, recipient], 'direct')
    },
    async revoke() {
      const post: Post | undefined = pick(posts)
      if (!post) return
      await post.author.call('shares.revoke', { share: post.id })
      post.revocation = post.author.node ? 'stored' : (post.revocation ?? 'requested')
      post.confirmed = post.author.node && 'revoked'
    },
    async invite() {
      if (removed.has(guest)) return
      await owner.call('circles.invite', { circle, who: guest.did })
      await wait(1000)
      await collect(guest)
      await guest.call('circles.accept', { circle })
    },
    async remove(member) {
      if (member === owner || !(await membersAt(owner)).includes(member)) return
      await owner.call('circles.remove', { circle, who: member.did })
      removed.add(member)
      everRemoved.add(member)
    },
    'rotate': () => owner.call('circles.rotate', { circle }),
    'reconcile': ({ call }) => call('reconcile.run', {}),
    collect,
    'partition': async (machine) => Object.assign(machine, { side: 1 - machine.side }),
    'skew': async (machine) => Object.assign(machine, { skew: machine.skew ? 0 : pick([2 * HOUR, -2 * HOUR, HOUR / 6]) }),
    'lose mailboxes': async () => machines.map(({ mailbox }) => mailbox.splice(0)),
    'stop': (machine) => machine.stop(),
  } satisfies Record<string, (machine: Machine) => Promise<unknown>>
  const choices = [...Object.keys(actions), 'post', 'post', 'post', 'revoke', 'revoke'] as (keyof typeof actions)[]

  async function act(): Promise<void> {
    const [machine, action] = [pick(machines), pick(choices)]
    const victim = below(4) === 0 ? pick([machine, owner, pick(machines)]) : undefined
    if (victim) victim.crashIn = 1 + below(10)
    steps.push(
      `${machine.name} ${machine.node ? action : 'start'}${victim ? ` (${victim.name} fails in ${victim.crashIn})` : ''}`,
    )
    await (machine.node ? actions[action](machine).catch(allowRefusal) : machine.start())
  }

  async function restore(machine: Machine, backup: Image): Promise<void> {
    steps.push(`${machine.name} restore`)
    await machine.restore(backup, phrases[machines.indexOf(machine)] ?? '')
    for (const post of posts) {
      if (post.author === machine && post.kind === 'exception') post.isLost = !(await stateOf(post))
      post.readers.delete(machine)
      post.dropped.delete(machine)
      if (post.author === machine) post.confirmed = undefined
    }
    // A removal that not every member knew of may be lost with the owner's disk.
    if (machine === owner) for (const one of removed) if (!expelled.has(one)) removed.delete(one)
  }

  /** Ends all faults. The nodes must then agree after at most three rounds of reconciliation. */
  async function heal(): Promise<void> {
    for (const machine of machines) Object.assign(machine, { side: 0, skew: 0, crashIn: Infinity })
    for (const machine of machines) if (!machine.node) await machine.start()
    for (let round = 1; ; round++) {
      for (const machine of machines) {
        await collect(machine)
        await machine.call('delivery.retry', {})
      }
      await wait(1000)
      for (const { call } of machines) {
        await call('reconcile.run', {})
        await call('reconcile.resume', {})
      }
      await wait(1000)
      await observe()
      try {
        return await checkOutcome()
      } catch (error) {
        if (round === 3) throw error
      }
      // Nodes reject a statement that is dated more than an hour ahead, so wait until its date.
      if (round === 2 && steps.some((step) => step.includes(' skew'))) await wait(2 * HOUR)
    }
  }

  async function checkOutcome(): Promise<void> {
    const members = await membersAt(owner)
    assert.deepEqual(namesOf(members.filter((one) => expelled.has(one))), [], 'Revocation undone: removed members are back')
    for (const member of members)
      assert.deepEqual(namesOf(await membersAt(member)), namesOf(members), `No convergence: ${member.name}’s member list`)
    const feeds = await Promise.all(machines.map(feedOf))
    for (const [index, post] of posts.entries()) {
      const { id, author, kind, audience, readers, dropped, confirmed, isLost } = post
      const state = await stateOf(post)
      const holders = machines.filter((_, at) => feeds[at]?.includes(id))
      assert.equal(state, confirmed ?? state, `Lost in a crash: post ${index} is not ${confirmed}`)
      const reached = kind === 'direct' ? machines : members.includes(author) ? members : []
      if (state === 'revoked' || dropped.size > 0)
        assert.deepEqual(namesOf(holders.filter((one) => reached.includes(one))), [], `Revocation undone: post ${index} is held`)
      else if (state === 'active') {
        const lacking = reached.filter((one) => (isLost ? readers : audience).has(one) && !holders.includes(one))
        assert.deepEqual(namesOf(lacking), [], `No convergence: post ${index} is missing`)
      }
    }
    assert.deepEqual(
      machines.flatMap(({ errors }) => errors),
      [],
    )
  }

  try {
    const restorer = pick([owner, pick(machines)])
    const backupAt = below(STEPS / 2)
    const restoreAt = backupAt + 2 + below(STEPS - 2)
    let backup: Image | undefined
    for (let step = 0; step < STEPS; step++) {
      if (step === backupAt) {
        steps.push(`${restorer.name} backup`)
        backup = restorer.image()
        await wait(1)
      }
      await (backup && step === restoreAt ? restore(restorer, backup) : act())
      await world.quiet()
      await wait(pick([100, 100, 100, 3000]))
      await observe()
    }
    await heal()
    return machines.reduce((sum, { crashes }) => sum + crashes, 0)
  } catch (cause) {
    throw new Error(`DELIVERY_SEED=${seed}: ${steps.join(', ')}`, { cause })
  }
}
