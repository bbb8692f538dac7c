/**
 * One schedule in which no two nodes ever run together, from the first invitation on. A seed chooses the visits, what people do
 * in them, and the faults: lost and reordered mail, weeks in which mail expires, crashes, and a restore. Once the faults stop,
 * everyone must hold exactly what they are entitled to after two rounds of visits.
 */
import assert from 'node:assert/strict'
import { Readable } from 'node:stream'
import { inProcessClient } from '../../../node-core/bin/client/in-process.ts'
import { keptPackages } from '../../../node-core/social/sharing/store.ts'
import { noisePicture } from '../../kit/network/public-network.ts'
import { allowRefusal, chanceOf, DAY, HOUR, namesOf } from './chance.ts'
import type { Image, Machine } from './machine.ts'
import { type Prepared, startWorld } from './world.ts'

const STEPS = 12
const ROUNDS = 2
/** Large enough for the relays' shorter time limit. */
const picture = noisePicture(130)

interface Post {
  id: string
  author: Machine
  hasPicture: boolean
  /** The only recipient of a post that is not for the circle. */
  to: Machine | undefined
  /** Those who may read it, and those who must. A guest whom the author had not heard of is only among the first. */
  audience: Machine[]
  entitled: Machine[]
  /** Those who were seen with all of it, and those who were then seen without it after its revocation. */
  readers: Set<Machine>
  dropped: Set<Machine>
  isRevoked?: boolean
}
/** What a node showed at its last visit. */
interface View {
  feed: string[]
  /** The posts that can be read with their picture. */
  whole: string[]
  /** Its own shares that are not revoked. */
  active: string[]
  members: Machine[]
  isHeld: boolean
}

/** Returns the number of crashes. */
export async function runVisitSchedule({ group: circle, images, phrases }: Prepared, seed: number): Promise<number> {
  await using world = await startWorld(images, images.length, 'off')
  const { machines, wait } = world
  const { below, pick, collectBadly } = chanceOf(`visits ${seed}`)
  const [owner, guest] = [machines[0], machines.at(-1)] as [Machine, Machine]
  const steps: string[] = []
  const posts: Post[] = []
  const views = new Map<Machine, View>()
  const removed = new Set<Machine>()
  let isGuestInvited = false

  async function listedAt({ call }: Machine, ...states: string[]): Promise<Machine[]> {
    const { members = [] } = (await call('circles.get', { circle }).catch(allowRefusal)) ?? {}
    return machines.filter(({ did }) => members.some(({ person, state }) => person.id === did && states.includes(state)))
  }
  const isHeldAt = async ({ call }: Machine): Promise<boolean> => (await call('reconcile.status', {})).held.length > 0

  async function observe(machine: Machine): Promise<void> {
    const { call, name, node, did } = machine
    if (!node) return
    const feed = (await call('feed.list', { limit: 200 })).items.map(({ id }) => id)
    const view: View = {
      feed,
      whole: [],
      active: [],
      members: await listedAt(machine, 'active'),
      isHeld: await isHeldAt(machine),
    }
    const before = views.get(machine)
    views.set(machine, view)
    for (const [index, post] of posts.entries()) {
      const { id, readers, dropped } = post
      if (post.author === machine) {
        const share = await call('shares.get', { share: id }).catch(allowRefusal)
        if (share?.state === 'active') view.active.push(id)
        // A visit that ended in a crash was not observed.
        for (const one of machines.filter((other) => share?.delivery?.received.some((person) => person.id === other.did)))
          assert(
            readers.has(one) || one.crashes > 0 || post.isRevoked || removed.has(one) || removed.has(machine),
            `False state: post ${index} is shown as delivered to ${one.name}`,
          )
      } else if (feed.includes(id)) {
        assert(post.audience.includes(machine), `Outsider: ${name} reads post ${index}`)
        assert(!dropped.has(machine), `Revocation undone: post ${index} is back for ${name}`)
        // Opening the post would ask for a missing picture, and so help the node along.
        if (post.hasPicture && !(await node.context.records(did).get(keptPackages, id))) continue
        view.whole.push(id)
        readers.add(machine)
      } else if (post.isRevoked && before?.feed.includes(id) && !removed.has(machine)) dropped.add(machine)
    }
  }

  async function share(author: Machine, to?: Machine): Promise<void> {
    const hasPicture = below(3) === 0
    const client = author.node && hasPicture && inProcessClient(author.node, author.did)
    const pictures = client ? [await client.upload('shares.add-picture', {}, Readable.from([picture]))] : []
    const listed = await listedAt(author, 'active', 'invited')
    const audience = to ? [to] : [...listed, ...(isGuestInvited ? [guest] : [])]
    const policy = to ? { people: [to.did] } : { circles: [circle] }
    const { id } = await author.call('shares.create', { comment: `Post ${posts.length}`, pictures, policy })
    posts.push({ id, author, hasPicture, to, audience, entitled: to ? [to] : listed, readers: new Set(), dropped: new Set() })
  }
  const actions = {
    'reads': async () => {},
    'posts': (author) => share(author),
    'posts to a friend': (author) => share(author, author === owner ? pick(machines.slice(1)) : owner),
    async revokes(author) {
      const post: Post | undefined = pick(posts.filter((one) => one.author === author))
      if (post) await author.call('shares.revoke', { share: post.id }).then(() => Object.assign(post, { isRevoked: true }))
    },
    async invites() {
      if (isGuestInvited) return
      await owner.call('circles.invite', { circle, who: guest.did })
      isGuestInvited = true
    },
    async removes() {
      const member = pick(machines.slice(1))
      if (removed.size === 0) await owner.call('circles.remove', { circle, who: member.did }).then(() => removed.add(member))
    },
    'rotates': () => owner.call('circles.rotate', { circle }),
  } satisfies Record<string, (machine: Machine) => Promise<unknown>>
  const anyones = ['reads', 'posts', 'posts', 'posts to a friend', 'revokes'] as const
  const owners = [...anyones, 'invites', 'invites', 'removes', 'rotates'] as const

  async function visitWithFaults(machine: Machine): Promise<void> {
    const action = pick(machine === owner ? owners : anyones)
    const fault = pick(['', '', '', '', 'bad mailbox', 'lost mailbox', 'crash'])
    steps.push(`${machine.name} ${action}${fault && ` (${fault})`}`)
    if (fault === 'lost mailbox') machine.mailbox.length = 0
    if (!machine.node) await machine.start()
    if (fault === 'crash') machine.crashIn = 1 + below(20)
    if (fault === 'bad mailbox') await collectBadly(world, machine)
    await world.collect(machine)
    await wait(1000)
    machine.crashIn = Infinity
    if (machine === guest) await guest.call('circles.accept', { circle }).catch(allowRefusal)
    await actions[action](machine).catch(allowRefusal)
    await wait(11_000)
    await observe(machine)
    await machine.stop()
  }

  function checkOutcome(): void {
    const viewOf = (machine: Machine): View => views.get(machine) ?? assert.fail()
    const { members } = viewOf(owner)
    const faults: string[] = []
    for (const one of members) {
      if (viewOf(one).isHeld) faults.push(`${one.name} still holds the circle`)
      if (namesOf(viewOf(one).members).join() !== namesOf(members).join()) faults.push(`${one.name} has another member list`)
    }
    for (const [index, { id, author, to, entitled, dropped }] of posts.entries()) {
      const reached = to ? [to] : members.includes(author) ? members.filter((one) => one !== author) : []
      const isLive = viewOf(author).active.includes(id) && dropped.size === 0
      for (const one of reached)
        if (!isLive && viewOf(one).feed.includes(id))
          faults.push(`${one.name} has post ${index}, which its author does not share`)
        else if (isLive && entitled.includes(one) && !viewOf(one).whole.includes(id))
          faults.push(`${one.name} lacks post ${index}`)
    }
    assert(faults.length === 0, `After ${ROUNDS} rounds: ${faults.join('; ')}`)
    assert.deepEqual(
      machines.flatMap(({ errors }) => errors),
      [],
    )
  }

  /** Nobody presses a button. A round is a round trip for every pair: all visit in one order, and then in the opposite one. */
  async function heal(): Promise<void> {
    const first = below(machines.length)
    const order = [...machines.slice(first), ...machines.slice(0, first)]
    steps.push(`rounds from ${order[0]?.name}`)
    for (let round = 0; round < ROUNDS; round++) {
      await wait(2 * DAY)
      for (const machine of [...order, ...order.toReversed().slice(1)]) await world.visit(machine, () => observe(machine))
    }
    checkOutcome()
  }

  try {
    const restorer = pick([owner, ...machines])
    const backupAt = below(STEPS / 2)
    const restoreAt = backupAt + 3 + below(STEPS)
    let backup: Image | undefined
    for (let step = 0; step < STEPS; step++) {
      if (step === backupAt && restoreAt < STEPS) {
        steps.push(`${restorer.name} backup`)
        backup = restorer.image()
      }
      const pause = below(8) === 0 ? pick([10 * DAY, 25 * DAY]) : pick([HOUR, HOUR, DAY])
      if (pause >= DAY) steps.push(`${pause / DAY} d`)
      await wait(pause)
      if (backup && step === restoreAt) {
        steps.push(`${restorer.name} restore`)
        await restorer.restore(backup, phrases[machines.indexOf(restorer)] ?? '')
        views.delete(restorer)
        for (const { dropped } of posts) dropped.delete(restorer)
        await visitWithFaults(restorer)
      } else await visitWithFaults(pick([owner, ...machines]))
    }
    await heal()
    return machines.reduce((sum, { crashes }) => sum + crashes, 0)
  } catch (cause) {
    throw new Error(`Visits, DELIVERY_SEED=${seed}: ${steps.join(', ')}`, { cause })
  }
}
