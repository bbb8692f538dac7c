/**
 * One schedule in which each person opens VIVIM in a rhythm of their own, from six hours to 60 days, and never two together. Mail
 * expires as on a relay. Who may and who must get what follows from the schedule's actions alone, never from what a node lists.
 */
import assert from 'node:assert/strict'
import { rmSync } from 'node:fs'
import { Readable } from 'node:stream'
import { inProcessClient } from '../../../node-core/bin/client/in-process.ts'
import { loggedResponses } from '../../../node-core/social/feed/responses.ts'
import { keptPackages } from '../../../node-core/social/sharing/store/collections.ts'
import { noisePicture } from '../../kit/network/public-network.ts'
import { allowRefusal, chanceOf, DAY, HOUR } from './chance.ts'
import { startComputerWorld } from './computer-world.ts'
import type { Machine } from './machine.ts'
import { trace, watchTraffic } from './trace.ts'
import { newFolder, type Prepared, startWorld } from './world.ts'

const RHYTHMS = [6 * HOUR, DAY, 3 * DAY, 10 * DAY, 22 * DAY, 22 * DAY, 30 * DAY, 35 * DAY, 60 * DAY]
/** Someone this regular reads even a large mail in time, and renews their answers in time. */
const QUICK_MS = 3 * DAY
const RETENTION_MS = 20 * DAY
const MAX_HOLD_MS = 30 * DAY
/** A quick person who has no mail skips visits for up to this long, which saves most of a schedule's time. */
const NAP_MS = 4 * DAY
/** In one of this many schedules, nobody leaves VIVIM open on a sleeping computer, and a picture has two pieces. */
const COSTLY_EVERY = 10
const ACTIONS = 6
const NAMES = ['ada', 'bo', 'cy', 'di']
/** Both are large enough for the relays' shorter time limit, also after compression. */
const PICTURES = { small: noisePicture(120), large: noisePicture(300) }

interface Written {
  kind: 'post' | 'picture' | 'reply' | 'message'
  id: string
  writer: Machine
  time: number
  /** The members when it was written, as the owner's actions had made them. */
  audience: Machine[]
  readers: Set<Machine>
  under?: Written
}
/** With `newcomer`, the machines use the real mail code, and the last one joins through an invite link. */
type PreparedRhythms = Prepared & { readonly newcomer?: boolean }

export async function runRhythmSchedule(prepared: PreparedRhythms, seed: number): Promise<number> {
  const { group: circle, chat = '', images, newcomer: hasNewcomer } = prepared
  await using world = hasNewcomer ? startComputerWorld(images, NAMES) : await startWorld(images, images.length, 'off')
  const isCostly = seed % COSTLY_EVERY === 0
  const picture = PICTURES[isCostly ? 'large' : 'small']
  const { below, pick } = chanceOf(`rhythms ${seed}`)
  const [owner, bo, cy, last] = world.machines as [Machine, Machine, Machine, Machine]
  const newcomer = hasNewcomer ? last : undefined
  const people = [owner, bo, cy, ...(newcomer ? [newcomer] : [])]
  const rhythms = new Map(people.map((one) => [one, pick(one === owner && below(3) > 0 ? RHYTHMS.slice(0, 3) : RHYTHMS)]))
  const rhythmOf = (one: Machine): number => rhythms.get(one) ?? 0
  const isQuick = (one: Machine): boolean => rhythmOf(one) <= QUICK_MS
  const steps = people.map((one) => `${one.name} every ${rhythmOf(one) / DAY} d`)
  const written: Written[] = []
  let members = [owner, bo, cy]
  let removal: { who: Machine; time: number } | undefined
  let hasJoined = !newcomer
  let now = 0

  function note(kind: Written['kind'], writer: Machine, { id }: { id: string }, under?: Written): void {
    written.push({ kind, id, writer, time: now, audience: members, readers: new Set([writer]), ...(under && { under }) })
  }
  async function share(author: Machine, kind: 'post' | 'picture'): Promise<void> {
    const client = kind === 'picture' && author.node && inProcessClient(author.node, author.did)
    const pictures = client ? [await client.upload('shares.add-picture', {}, Readable.from([picture]))] : []
    note(kind, author, await author.call('shares.create', { comment: 'Hello', pictures, policy: { circles: [circle] } }))
  }
  const actions = {
    'posts': (author) => share(author, 'post'),
    'posts a picture': (author) => share(author, 'picture'),
    'writes to the group': async (writer) => note('message', writer, await writer.call('chats.send', { chat, text: 'Hello' })),
    async 'replies under an own post'(writer) {
      const post = written.find((one) => one.writer === writer && (one.kind === 'post' || one.kind === 'picture'))
      if (post) note('reply', writer, await writer.call('feed.reply', { id: post.id, text: 'More' }), post)
      else await share(writer, 'post')
    },
    async removes() {
      if (removal) return
      const who = pick([bo, cy])
      await owner.call('circles.remove', { circle, who: who.did })
      await owner.call('chats.remove', { chat, who: who.did })
      removal = { who, time: now }
      members = members.filter((one) => one !== who)
    },
  } satisfies Record<string, (machine: Machine) => Promise<unknown>>
  const plan = Array.from({ length: ACTIONS }, () => {
    const action = pick(Object.keys(actions) as (keyof typeof actions)[])
    return { action, actor: action === 'removes' ? owner : pick(members), time: below(4) * below(15) * DAY }
  })

  /** threat-model.md's exception: the owner stays silent until the hold of someone who missed the removal has run out. */
  const mayHoldHaveRunOut = (): boolean =>
    !isQuick(owner) &&
    people.some((one) => one !== owner && rhythmOf(one) > RETENTION_MS) &&
    now >= (removal?.time ?? 0) + RETENTION_MS + MAX_HOLD_MS

  async function observe(machine: Machine): Promise<void> {
    const { call, did, name, node } = machine
    // Opening a post would ask for what it lacks, and so help the node along.
    const records = (node ?? assert.fail()).context.records(did)
    const shown = [
      ...(await call('feed.list', { limit: 200 })).items.map(({ id }) => id),
      ...(await call('chats.messages', { limit: 200 })).items.map(({ id }) => id),
      ...(await records.all(loggedResponses)).map(({ key }) => key),
    ]
    for (const [index, { id, kind, writer, audience, readers }] of written.entries()) {
      if (writer !== machine && shown.includes(id)) {
        const isAllowed = audience.includes(machine) || (machine === newcomer && kind !== 'message') || mayHoldHaveRunOut()
        assert(isAllowed, `Leak: ${name} reads ${kind} ${index} of ${writer.name}`)
        if (kind !== 'picture' || (await records.get(keptPackages, id))) readers.add(machine)
      }
      if (writer !== machine || (kind !== 'post' && kind !== 'picture')) continue
      const { received = [] } = (await call('shares.get', { share: id })).delivery ?? {}
      for (const one of members.filter((other) => received.some((person) => person.id === other.did)))
        assert(
          readers.has(one) || !members.includes(writer),
          `False state: ${kind} ${index} is shown as delivered to ${one.name}`,
        )
    }
    if (machine !== newcomer) return
    const { following, follower } = await call('people.get', { person: owner.did }).catch(() => ({ following: '', follower: '' }))
    const isMember = (await call('circles.list', {})).items.some(({ state }) => state === 'active')
    hasJoined = isMember && following === 'accepted' && follower === 'accepted'
  }

  /** When `to` must have it, or undefined if the rhythms need not allow the trips. */
  function deadlineOf(one: Written, to: Machine): number | undefined {
    const { kind, writer, time, under } = one
    // New chat keys come from the owner.
    if (!(isQuick(writer) || isQuick(to)) || (kind === 'message' && removal && !isQuick(owner))) return undefined
    const hold = rhythmOf(writer) <= RETENTION_MS || writer === owner ? 0 : rhythmOf(writer) + (isQuick(owner) ? 0 : MAX_HOLD_MS)
    // The reader's first visit may find only expired mail, and asks. A chat message may also have to wait for keys.
    const trips = kind === 'message' && removal ? 2 : 1
    const arrival = time + hold + rhythmOf(to) + trips * (rhythmOf(writer) + rhythmOf(to) + NAP_MS)
    return Math.max(arrival, (under && deadlineOf(under, to)) ?? 0)
  }
  function* awaited(): Iterable<{ deadline: number; what: string }> {
    for (const [index, one] of written.entries())
      for (const to of members.includes(one.writer) ? members.filter((member) => !one.readers.has(member)) : []) {
        const deadline = deadlineOf(one, to)
        if (deadline) yield { deadline, what: `${to.name} lacks ${one.kind} ${index} of ${one.writer.name}` }
      }
    if (newcomer && !hasJoined && isQuick(owner))
      yield { deadline: rhythmOf(newcomer) + 2 * NAP_MS, what: `${newcomer.name} is not a friend and member` }
  }

  const visited = new Map(people.map((one) => [one, 0]))
  // The offsets keep two people with the same rhythm apart.
  const due = new Map(people.map((one, index) => [one, rhythmOf(one) + index * HOUR]))
  const dueOf = (one: Machine): number => due.get(one) ?? 0
  const hasMail = (one: Machine): boolean => ('relays' in world ? world.relays.hasMailFor(one.name) : one.mailbox.length > 0)

  async function visit(machine: Machine): Promise<void> {
    const own = plan.filter(({ actor, time }) => actor === machine && time <= dueOf(machine))
    const time = dueOf(machine)
    due.set(machine, time + rhythmOf(machine))
    // A file is uploaded again on the day before it expires, so it takes a visit on the day before its reader comes.
    const owesFile = written.some(
      ({ kind, writer, readers }) =>
        kind === 'picture' && writer === machine && members.some((one) => !readers.has(one) && dueOf(one) <= dueOf(machine)),
    )
    const pause = time + rhythmOf(machine) - (visited.get(machine) ?? 0)
    const isEmpty = own.length === 0 && !hasMail(machine)
    if (isEmpty && !owesFile && pause <= NAP_MS) return
    await world.wait(time - now)
    now = time
    visited.set(machine, now)
    trace(`Day ${(now / DAY).toFixed(1)}: ${machine.name} finds ${machine.mailbox.length} mails`)
    // A start costs most of an empty visit. Whatever a visit brings is still followed by a restart.
    const sleeps = isEmpty && !newcomer && isQuick(machine) && !isCostly
    if (!isEmpty) await machine.stop()
    async function work(): Promise<void> {
      for (const step of own) {
        plan.splice(plan.indexOf(step), 1)
        steps.push(`day ${Math.floor(now / DAY)} ${machine.name} ${step.action}`)
        await actions[step.action](machine).catch(allowRefusal)
      }
      await world.wait(1000)
      await observe(machine)
    }
    if (!machine.node) await machine.start()
    const traffic = watchTraffic(machine, people)
    await world.visit(machine, work, sleeps ? 'sleep' : 'stop')
    if (traffic.length > 0) trace(`  ${traffic.join(' ')}`)
  }

  try {
    if (newcomer) {
      const { link } = await world.visit(owner, () => owner.call('invites.create', { circle }))
      await world.visit(newcomer, async () => {
        const accepting = newcomer.call('invites.accept', { text: link })
        // The call waits for a reply for some seconds of simulated time.
        for (let isDone = false; !isDone;)
          isDone = await Promise.race([accepting.then(() => true), world.wait(1000).then(() => false)])
      })
    }
    while (
      plan.length > 0 ||
      [...awaited()].length > 0 ||
      (removal && (visited.get(removal.who) ?? 0) <= (written.at(-1)?.time ?? 0))
    ) {
      await visit(people.reduce((first, one) => (dueOf(one) < dueOf(first) ? one : first)))
      const late = [...awaited()].filter(({ deadline }) => deadline < now)
      assert(late.length === 0, `On day ${Math.floor(now / DAY)}: ${late.map(({ what }) => what).join('; ')}`)
    }
    assert.deepEqual(
      people.flatMap(({ errors }) => errors),
      [],
    )
    return 0
  } catch (cause) {
    throw new Error(`Rhythms, DELIVERY_SEED=${seed}: ${steps.join(', ')}`, { cause })
  }
}

/** Ada, Bo and Cy are in Ada's circle and group chat. Di knows nobody. All four have mailboxes on simulated relays. */
export async function prepareNewcomer(): Promise<PreparedRhythms> {
  await using world = startComputerWorld()
  const [ada, bo, cy] = NAMES.map((name) => world.add(name)) as [Machine, Machine, Machine]
  await world.start(...world.machines)
  for (const { name, call } of world.machines) await call('profile.set', { handle: name })
  await world.wait(1000)
  for (const member of [bo, cy]) {
    await member.call('people.follow', { who: (await ada.call('delivery.invite', {})).link })
    await ada.call('people.follow', { who: (await member.call('delivery.invite', {})).link })
  }
  const { id: group } = await ada.call('circles.create', { name: 'Friends' })
  for (const { did } of [bo, cy]) await ada.call('circles.invite', { circle: group, who: did })
  await world.wait(1000)
  const { id: chat } = await ada.call('chats.create', { name: 'Trip', members: [bo.did, cy.did] })
  for (const { call } of [bo, cy]) await call('circles.accept', { circle: group })
  for (const pause of [1000, 60_000]) await world.wait(pause)
  for (const machine of world.machines) await machine.stop()
  const folder = newFolder()
  const images = world.machines.map((machine) => machine.image(folder))
  return { group, chat, images, phrases: [], newcomer: true, [Symbol.dispose]: () => rmSync(folder, { recursive: true }) }
}
