/**
 * One schedule of posts. A seed chooses its posts, revocations, membership changes, crashes, partitions, mailbox faults, clock
 * changes, absence and restore. Keys, ids and the order of concurrent work still vary between runs.
 */
import assert from 'node:assert/strict'
import { allowRefusal, chanceOf, HOUR, namesOf, stayAway } from './chance.ts'
import type { Image, Machine } from './machine.ts'
import { type Prepared, startWorld } from './world.ts'

const STEPS = 14

interface Post {
  id: string
  author: Machine
  kind: 'circle' | 'exception' | 'direct'
  /** Whom the author named or its node listed as members, less exceptions and removals that every member knew of. */
  audience: Set<Machine>
  /** Someone who was invited to the circle, and so may get the post before the author lists them as a member. */
  invited: Machine | undefined
  /** Those who were seen to have it, and those who were then seen to drop it after its revocation. */
  readers: Set<Machine>
  dropped: Set<Machine>
  /** Those to whom the author's node has shown it as delivered. */
  shownDelivered: Set<Machine>
  /** True if only its author can send it, and a restore took it from the author. Those who lack it then never get it. */
  isLost?: boolean
  /** Whether the author's present store has confirmed the post, or its revocation, to the user. */
  confirmed?: 'active' | 'revoked' | undefined
  /** `requested` until the author's store is seen to hold it, because a crash before the commit discards it. */
  revocation?: 'requested' | 'stored'
}

const feedOf = async ({ call }: Machine): Promise<string[]> => (await call('feed.list', { limit: 200 })).items.map(({ id }) => id)
const stateOf = async ({ author, id }: Post): Promise<string | undefined> =>
  (await author.call('shares.get', { share: id }).catch(allowRefusal))?.state

/** Returns the number of crashes. */
export async function runSchedule({ group: circle, images, phrases }: Prepared, seed: number): Promise<number> {
  await using world = await startWorld(images)
  const { machines, wait, collect } = world
  const { below, pick } = chanceOf(`delivery ${seed}`)
  /** A stream of its own, so that the seeds which once found faults keep their actions. */
  const extra = chanceOf(`faults ${seed}`)
  const running = (): Machine[] => machines.filter(({ node }) => node)
  const [owner, guest] = [machines[0], machines.at(-1)] as [Machine, Machine]
  const steps: string[] = []
  const posts: Post[] = []
  const removed = new Set<Machine>()
  /** Removed, as every remaining member knows. */
  const expelled = new Set<Machine>()
  /** Includes removals that were lost in a restore. */
  const everRemoved = new Set<Machine>()

  const restored = new Set<Machine>()
  let isGuestInvited = false

  async function listedAt({ call }: Machine, listed: 'active' | 'invited'): Promise<Machine[]> {
    const { members = [] } = (await call('circles.get', { circle }).catch(allowRefusal)) ?? {}
    return machines.filter(({ did }) => members.some(({ person, state }) => person.id === did && state === listed))
  }
  const membersAt = (machine: Machine): Promise<Machine[]> => listedAt(machine, 'active')

  /** An author also withdraws circle posts from a removed member, so that loss does not prove that a revocation was stored. */
  const showsRevocation = ({ revocation, kind }: Post, reader: Machine): boolean =>
    revocation === 'stored' || (revocation === 'requested' && (kind === 'direct' || !everRemoved.has(reader)))

  /** No node shows a state that is false. A claim about a node that is off is checked when it is back. */
  async function checkStates(): Promise<void> {
    for (const [index, post] of posts.entries()) {
      const { id, author, shownDelivered, readers } = post
      const share = await author.call('shares.get', { share: id }).catch(allowRefusal)
      for (const one of machines) if (share?.delivery?.received.some((person) => person.id === one.did)) shownDelivered.add(one)
      for (const one of running().filter((machine) => shownDelivered.has(machine) && !restored.has(machine))) {
        const mayBeGone = post.revocation || everRemoved.has(one) || everRemoved.has(author)
        assert(readers.has(one) || mayBeGone, `False state: post ${index} is shown as delivered to ${one.name}`)
        const isTold = share?.state === 'revoked' && !share.notTold?.people.some((person) => person.id === one.did)
        if (isTold && !restored.has(author))
          assert(!(await feedOf(one)).includes(id), `False state: ${one.name} is shown as told of revocation ${index}`)
      }
    }
  }

  /** Checks who reads what, and notes which removals and revocations have been acknowledged. */
  async function observe(): Promise<void> {
    for (const post of posts)
      if (post.revocation === 'requested' && (await stateOf(post)) === 'revoked') post.revocation = 'stored'
    for (const machine of posts.length > 0 ? running().filter(({ hasChanged }) => hasChanged) : []) {
      machine.hasChanged = false
      const feed = await feedOf(machine)
      for (const [index, post] of posts.entries()) {
        if (feed.includes(post.id)) {
          assert(post.audience.has(machine) || post.invited === machine, `Outsider: ${machine.name} reads post ${index}`)
          assert(!post.dropped.has(machine), `Revocation undone: post ${index} is back for ${machine.name}`)
          post.readers.add(machine)
        } else if (showsRevocation(post, machine) && machine !== post.author && post.readers.has(machine))
          post.dropped.add(machine)
      }
    }
    await checkStates()
    if (removed.size === expelled.size || running().length < machines.length) return
    const listed = await Promise.all(machines.filter((one) => !removed.has(one)).map(membersAt))
    const hasWitness = listed.filter(({ length }) => length > 0).length > 1
    for (const one of removed) if (hasWitness && !listed.flat().includes(one)) expelled.add(one)
  }

  async function share(
    author: Machine,
    policy: object,
    audience: Machine[],
    kind: Post['kind'],
    invited?: Machine,
  ): Promise<void> {
    const { id } = await author.call('shares.create', { comment: `Post ${posts.length}`, policy })
    const confirmed = author.node && 'active'
    posts.push({
      id,
      author,
      kind,
      confirmed,
      invited,
      audience: new Set(audience),
      readers: new Set(),
      dropped: new Set(),
      shownDelivered: new Set(),
    })
  }
  async function postToCircle(author: Machine, excepted?: Machine): Promise<void> {
    const audience = (await membersAt(author)).filter((one) => one === author || (one !== excepted && !expelled.has(one)))
    // The owner's signed key names invited people, so the author can know of one whom it does not list yet.
    const isInvited = everRemoved.has(guest) ? (await listedAt(author, 'invited')).includes(guest) : isGuestInvited
    await share(
      author,
      { circles: [circle], except: excepted ? [excepted.did] : [] },
      audience,
      excepted ? 'exception' : 'circle',
      isInvited && guest !== excepted && !expelled.has(guest) ? guest : undefined,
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
      isGuestInvited = true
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
    'collect': (machine) => (extra.below(2) ? collect(machine) : extra.collectBadly(world, machine)),
    'partition': async (machine) => Object.assign(machine, { side: 1 - machine.side }),
    'skew': async (machine) => Object.assign(machine, { skew: machine.skew ? 0 : pick([2 * HOUR, -2 * HOUR, HOUR / 6]) }),
    'lose mailboxes': async () => machines.map(({ mailbox }) => mailbox.splice(0)),
    async stop(machine) {
      if (extra.below(3) > 0 || steps.includes('for 15 days')) return await machine.stop()
      steps.push('for 15 days')
      await stayAway(world, machine)
    },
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
    restored.add(machine)
    await machine.restore(backup, phrases[machines.indexOf(machine)] ?? '')
    await machine.call('shares.keep-links', {})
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
        const { outstanding = [] } = (await author.call('shares.get', { share: id })).delivery ?? {}
        const unconfirmed = holders.filter(
          (one) => reached.includes(one) && outstanding.some(({ person }) => person.id === one.did),
        )
        assert.deepEqual(namesOf(unconfirmed), [], `False state: post ${index} is shown as ${JSON.stringify(outstanding)}`)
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
