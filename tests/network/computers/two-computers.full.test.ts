/** Ada has a desktop and a laptop, which reach each other and her friends only by mail. Time is simulated. */

import { randomBytes } from 'node:crypto'
import { Readable } from 'node:stream'
import { decodeGroupState } from 'ts-mls'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { grantKeysOf } from '../../../node-core/account/identity/accounts.ts'
import { decrypt } from '../../../node-core/adapters/mail/openpgp.ts'
import { inProcessClient } from '../../../node-core/bin/client/in-process.ts'
import { fromCbor } from '../../../node-core/network/delivery/index.ts'
import { provenRevocation, revocationProof } from '../../../node-core/network/delivery/wire/card.ts'
import { cipherTextIn, unpackItems } from '../../../node-core/network/mail/format.ts'
import { readSetup } from '../../../node-core/network/mail/state.ts'
import type { Copy } from '../../../node-core/social/messages/key-copies.ts'
import { createSessions } from '../../../node-core/social/messages/sessions.ts'
import { postGroup } from '../../../node-core/social/sharing/rules/messages.ts'
import { intakeOn } from '../../kit/nodes/intake.ts'
import { DAY, HOUR } from '../simulator/chance.ts'
import { chatsOf, type PreparedComputers, prepareComputers, startComputerWorld, textsOn } from '../simulator/computer-world.ts'
import type { Machine } from '../simulator/machine.ts'

let prepared: PreparedComputers
let chats: Awaited<ReturnType<typeof chatsOf>>
beforeAll(async () => {
  prepared = await prepareComputers()
  await using world = startComputerWorld(prepared.images)
  const [desktop, , bo] = world.machines as [Machine, Machine, Machine]
  chats = await world.visit(bo, () => chatsOf(bo, desktop))
}, 120_000)
afterAll(() => prepared[Symbol.dispose]())

function setUp() {
  const world = startComputerWorld(prepared.images)
  const [desktop, laptop, bo, cy] = world.machines as [Machine, Machine, Machine, Machine]
  onTestFinished(async () => {
    await world[Symbol.asyncDispose]()
    expect(world.machines.flatMap(({ errors }) => errors)).toEqual([])
  })
  return {
    ...world,
    desktop,
    laptop,
    bo,
    cy,
    use: ({ call }: Machine) => call('delivery.set-home', {}).then(() => world.wait(1000)),
    read: (machine: Machine) => world.visit(machine, () => textsOn(machine)),
  }
}
const nodeOf = ({ node }: Machine) => node ?? expect.unreachable('The machine is off.')
const deviceOf = (machine: Machine) => nodeOf(machine).context.accountOf(machine.did)
const grantKeys = (machine: Machine) => grantKeysOf(machine.image(), deviceOf(machine).device)
const post = ({ call }: Machine, comment: string) => call('shares.create', { comment, policy: { circles: [prepared.group] } })
const publish = ({ call }: Machine, comment: string) => call('shares.create', { comment, policy: { public: true } })
const say = ({ call }: Machine, text: string, chat = chats.direct) => call('chats.send', { chat, text })
const homeAt = async ({ call }: Machine) => (await call('computers.home', {})).state

it('shows how much of the library the other computer lacks, until it says that it has everything', async () => {
  const { desktop, laptop, visit, wait } = setUp()
  const lacks = async () => (await desktop.call('computers.list', {})).items[0]?.lacks
  const { id } = await visit(desktop, () => desktop.call('library.capture', { text: 'Only on the desktop' }))
  expect(await visit(desktop, lacks)).toBeNull()
  await visit(laptop, () => wait(1000))
  expect(await visit(desktop, lacks)).toBe(1)
  await visit(desktop, () => desktop.call('computers.send', { conversation: id ?? expect.unreachable() }))
  await visit(laptop, () => wait(1000))
  expect(await visit(desktop, lacks)).toBe(0)
})

describe('switching computers', () => {
  it('sends at once after each of four switches, and ends with everything on both computers and confirmed', async () => {
    const { desktop, laptop, bo, visit, use, read, wait } = setUp()
    const written: string[] = []
    async function write(machine: Machine, mark: string): Promise<void> {
      await post(machine, `post ${mark}`)
      await publish(machine, `public ${mark}`)
      for (const [name, chat] of Object.entries(chats)) await say(machine, `${name} ${mark}`, chat)
      written.push(...['post', 'public', ...Object.keys(chats)].map((name) => `${name} ${mark}`))
    }
    for (const [turn, computer] of [laptop, desktop, laptop, desktop].entries()) {
      await wait(HOUR)
      await visit(computer, () => use(computer).then(() => write(computer, `a${turn}`)))
      await visit(bo, async () => {
        expect(await textsOn(bo)).toEqual(written.toSorted())
        await write(bo, `b${turn}`)
      })
    }
    await visit(desktop)
    for (const computer of [laptop, desktop]) expect(await read(computer)).toEqual(written.toSorted())
    // Bo first answers the desktop's request for new copies.
    for (const machine of [bo, desktop]) await visit(machine)
    const { items } = await visit(bo, () => bo.call('chats.messages', { chat: chats.direct }))
    expect(items.filter(({ own }) => own).map(({ delivery }) => delivery?.state)).toEqual(Array(4).fill('delivered'))
  })

  it('reads what a friend wrote while both computers were off, after each switch', async () => {
    const { desktop, laptop, bo, visit, use } = setUp()
    const written: string[] = []
    for (const [turn, computer] of [laptop, desktop].entries()) {
      await visit(bo, async () => {
        for (const [name, chat] of Object.entries(chats)) written.push((await say(bo, `${name} ${turn}`, chat)).text)
      })
      expect(await visit(computer, () => use(computer).then(() => textsOn(computer)))).toEqual(written.toSorted())
    }
  })

  it('copies no signing key to the other computer, and replaces the chat’s keys when that computer is revoked', async () => {
    const { desktop, laptop, bo, visit } = setUp()
    const sessionsOf = (machine: Machine) => createSessions(nodeOf(machine).context)
    const { device, copy } = await visit(laptop, async () => ({
      device: deviceOf(laptop).device,
      copy: Object.values(await sessionsOf(laptop).getCopies<Copy>(laptop.did, chats.own))[0]?.group,
    }))
    expect(decodeGroupState(new Uint8Array(copy?.state ?? []), 0)?.[0].signaturePrivateKey).toHaveLength(0)
    await visit(desktop, () => desktop.call('devices.revoke', { device }))
    await visit(bo)
    const own = await visit(desktop, () => sessionsOf(desktop).get(desktop.did, chats.own))
    expect(own?.group?.era).toBeGreaterThan(copy?.era ?? Infinity)
  })

  it('passes a chat message on unconfirmed if it has no copy of the keys, and says so', async () => {
    const { desktop, laptop, bo, visit, use, read, relays } = setUp()
    const stateAtBo = () =>
      visit(bo, async () => (await bo.call('chats.messages', { chat: chats.direct })).items[0]?.delivery?.state)
    const waitAtLaptop = async () => (await laptop.call('chats.get', { chat: chats.direct })).awaitsKeys
    await visit(laptop, () => createSessions(nodeOf(laptop).context).deleteAll(laptop.did))
    await visit(bo, () => say(bo, 'Hello'))
    expect(await visit(laptop, () => use(laptop).then(waitAtLaptop))).toEqual({ unopened: 1, unsent: 0 })
    expect(await stateAtBo()).not.toBe('delivered')
    relays.lose(({ sender }) => sender === 'bo')
    expect(await read(desktop)).toEqual(['Hello'])
    expect(await visit(laptop, async () => [await textsOn(laptop), await waitAtLaptop()])).toEqual([['Hello'], undefined])
  })

  it('leaves a friend’s mail to the new home node when the former one returns', async () => {
    const { desktop, laptop, bo, visit, use, read, relays } = setUp()
    await visit(laptop, () => use(laptop))
    await visit(bo, () => post(bo, 'For Ada'))
    expect(await read(desktop)).toEqual([])
    expect(relays.submitted.filter(({ sender, isOwn }) => sender === 'desktop' && !isOwn)).toEqual([])
    expect(await read(laptop)).toEqual(['For Ada'])
  })

  it.each(['online', 'offline'])(
    'gives a member who was removed on the laptop nothing that the desktop writes %s',
    async (how) => {
      const { desktop, laptop, bo, cy, visit, read, offline, start } = setUp()
      await visit(laptop, async () => {
        await laptop.call('circles.remove', { circle: prepared.group, who: cy.did })
        await laptop.call('chats.remove', { chat: chats.own, who: cy.did })
      })
      if (how === 'offline') offline.add(desktop)
      await desktop.start()
      await Promise.all([post(desktop, 'Secret'), say(desktop, 'Whisper', chats.own)])
      await visit(desktop)
      offline.clear()
      await visit(desktop)
      await cy.start()
      const received: string[] = []
      nodeOf(cy).delivery.extend({ filter: ({ type }) => received.push(type) > 0 })
      await start(cy)
      expect(received).toContain('chats.update')
      expect(received.filter((type) => [postGroup.type, 'chats.data', 'chats.first'].includes(type))).toEqual([])
      expect(await read(bo)).toEqual(['Secret', 'Whisper'])
    },
  )

  it('settles on one home node after both acted as it, and keeps what each confirmed', async () => {
    const { desktop, laptop, bo, visit, use, read, relays, wait, start } = setUp()
    await visit(bo, () => Promise.all([post(bo, 'One'), publish(bo, 'Two')]))
    await visit(laptop, () => use(laptop))
    relays.lose(({ isOwn }) => isOwn)
    await visit(bo, () => Promise.all([post(bo, 'Three'), publish(bo, 'Four')]))
    await start(desktop)
    // A new address makes the desktop claim the role too.
    await desktop.call('mail.configure', { relays: ['one.example', 'three.example'] })
    expect(await read(desktop)).toEqual(['Four', 'Three'])
    await wait(HOUR)
    await start(laptop, desktop, bo)
    expect([await homeAt(desktop), await homeAt(laptop)].filter((state) => state === 'here')).toHaveLength(1)
    // Either of them may own the direct chat, so the groups cover both cases in every run.
    for (const chat of Object.values(chats)) await say(bo, 'Five', chat)
    // The home node mails a change after up to two pauses of eight seconds.
    for (const pause of [1000, 9000, 9000]) await wait(pause)
    for (const computer of [desktop, laptop])
      expect(await textsOn(computer)).toEqual(['Five', 'Five', 'Five', 'Four', 'One', 'Three', 'Two'])
  })

  const heldAt = async ({ call }: Machine) => (await call('reconcile.status', {})).held.map(({ name }) => name)

  it('holds no group when it takes the role back after 24 days in which the other computer read the mail', async () => {
    const { desktop, laptop, visit, use, wait } = setUp()
    await visit(laptop, () => use(laptop))
    for (const comment of ['One', 'Two']) {
      await wait(12 * DAY)
      await visit(laptop, () => post(laptop, comment))
    }
    await visit(desktop, () => use(desktop))
    expect(await visit(desktop, () => heldAt(desktop))).toEqual([])
  })

  it.each(['is still off', 'has just returned'])(
    'holds a friend’s group on a first takeover after 24 days without either computer, if the home node %s',
    async (how) => {
      const { desktop, laptop, visit, use, wait } = setUp()
      await visit(desktop, () => post(desktop, 'Before'))
      await visit(laptop)
      await wait(24 * DAY)
      if (how === 'has just returned') await visit(desktop, () => post(desktop, 'After'))
      await visit(laptop, () => use(laptop))
      expect(await visit(laptop, () => heldAt(laptop))).toEqual(['Other'])
    },
  )

  it('says when the home node is away, and takes over only then if that is remembered', async () => {
    const { desktop, laptop, start, wait, quit } = setUp()
    await start(laptop)
    expect(await homeAt(laptop)).toBe('checking')
    for (const pause of [1000, 30_000]) await wait(pause)
    expect(await laptop.call('computers.home', {})).toEqual({
      name: 'desktop',
      state: 'away',
      remembered: false,
      preferred: null,
    })
    await start(desktop)
    await laptop.call('computers.remember', { remembered: true })
    await wait(30_000)
    expect(await homeAt(laptop)).toBe('online')
    await quit(desktop)
    await wait(1000)
    expect(await homeAt(laptop)).toBe('here')
  })
})

describe('updates between computers', () => {
  it('mails a last change before a stop, one confirmation, and nothing once both are idle', async () => {
    const { desktop, laptop, cy, start, quit, visit, wait, relays } = setUp()
    await start(desktop)
    await desktop.call('people.mute', { who: cy.did })
    await quit(desktop)
    const muted = await visit(laptop, () => laptop.call('people.list', { relation: 'muted' }))
    expect(muted.items.map(({ id }) => id)).toEqual([cy.did])
    await visit(laptop)
    await start(desktop, laptop)
    for (const pause of [HOUR, DAY, 2 * DAY]) await wait(pause)
    expect(relays.submitted.map(({ sender }) => sender)).toEqual(['desktop', 'laptop'])
    const instance = nodeOf(laptop).context.instance.did
    expect((await desktop.call('computers.list', {})).items).toMatchObject([{ name: 'laptop', instance, upToDate: true }])
  })

  it('sends one mail for five minutes of a growing session', async () => {
    const { desktop, start, wait, relays } = setUp()
    await start(desktop)
    const intake = intakeOn(desktop)
    for (let turn = 0; turn < 12; turn++) {
      await intake.add({ source: 'codex', key: 'busy', messages: [{ id: `m${turn}`, parent: null, role: 'user', parts: [] }] })
      await intake.flush()
      await wait(30_000)
    }
    expect(relays.submitted.map(({ sender }) => sender)).toEqual(['desktop'])
  })

  it('mails nothing more once a blocked person has confirmed, and enforces the block on the other computer', async () => {
    const { desktop, laptop, bo, cy, visit, use, read, wait, relays } = setUp()
    await visit(desktop, () => desktop.call('people.block', { who: cy.did }))
    for (const machine of [cy, desktop, laptop, desktop]) await visit(machine)
    const before = relays.submitted.length
    await visit(desktop, () => wait(3 * DAY))
    expect(relays.submitted.slice(before).map(({ sender }) => sender)).toEqual([])
    await visit(laptop, () => use(laptop).then(() => post(laptop, 'Secret')))
    await visit(cy, async () => say(cy, 'Unwanted', (await cy.call('chats.open', { who: laptop.did })).id))
    expect([await read(laptop), await read(bo), await read(cy)]).toEqual([['Secret'], ['Secret'], ['Unwanted']])
  })

  it('sends a lost update again, and its large file when that is asked for', async () => {
    const { desktop, laptop, visit, read, wait, relays } = setUp()
    const bytes = randomBytes(1_200_000)
    const { blob } = await visit(desktop, async () => {
      const file = await inProcessClient(nodeOf(desktop), desktop.did).upload('chats.upload', {}, Readable.from([bytes]))
      await desktop.call('chats.send', {
        chat: chats.direct,
        text: 'File',
        files: [{ blob: file.blob, name: 'a.bin', mime: file.mime }],
      })
      return file
    })
    relays.lose(({ isOwn }) => isOwn)
    await wait(DAY + HOUR)
    await visit(desktop)
    expect(await read(laptop)).toEqual(['File'])
    await visit(desktop)
    expect(await visit(laptop, () => nodeOf(laptop).context.blobs.size(laptop.did, blob))).toBe(bytes.length)
  })

  it('gives a revoked computer no key to any later mail but its revocation, and takes none from it, while a third one stays up to date', async () => {
    const { desktop, laptop, bo, start, visit, read, wait, relays, addComputer } = setUp()
    await start(desktop)
    const third = await addComputer(desktop, 'third')
    await start(third, laptop)
    const { device } = deviceOf(laptop)
    const stolen = [await grantKeys(laptop), ...(await readSetup(nodeOf(laptop).context.records(laptop.did))).keys]
    for (const machine of [third, laptop]) await machine.stop()
    const before = relays.submitted.length
    await visit(desktop, () => desktop.call('devices.revoke', { device }))
    await visit(bo, () => post(bo, 'Later'))
    await visit(desktop)
    const later = relays.submitted.slice(before)
    expect(later.some(({ isOwn }) => isOwn)).toBe(true)
    const opened = await Promise.all(later.map(({ bytes }) => decrypt(cipherTextIn(bytes) ?? bytes, stolen)))
    const items = (await Promise.all(opened.flatMap((packed) => (packed ? unpackItems(packed) : [])))).flat()
    expect(items.map(({ bytes }) => provenRevocation(desktop.did, fromCbor(revocationProof.strict(), bytes)))).toEqual([
      expect.stringContaining(device),
    ])
    await visit(laptop, () => post(laptop, 'Forged'))
    await wait(HOUR)
    expect([await read(third), await read(desktop), await read(laptop)]).toEqual([['Later'], ['Later'], ['Forged']])
  })

  it.each(['the phrase', 'a stored root key', 'a new root key'])(
    'takes over and tells friends when the laptop revokes the desktop that added it, with %s',
    async (how) => {
      const { desktop, laptop, bo, visit, read, wait } = setUp()
      const [phrase = ''] = prepared.phrases
      await visit(laptop, async () => {
        const device = (await laptop.call('devices.list', {})).items.find(({ current }) => !current)?.did ?? laptop.did
        if (how === 'the phrase') await laptop.call('account.revoke-device', { device, phrase })
        else if (how === 'a new root key') await laptop.call('account.succeed', { phrase, keep: [] })
        else await laptop.call('account.set-root', { cold: false, phrase }).then(() => laptop.call('devices.revoke', { device }))
        await vi.waitUntil(() => wait(1000).then(async () => (await homeAt(laptop)) === 'here'), 30_000)
        await say(laptop, 'Stolen')
      })
      await visit(bo, () => Promise.all([post(bo, 'Later'), say(bo, 'Sorry')]))
      expect(await visit(desktop, () => post(desktop, 'Forged').then(() => textsOn(desktop)))).toEqual(['Forged'])
      // The chat needs a round trip for its new keys.
      for (const machine of [laptop, bo]) await visit(machine)
      for (const machine of [laptop, bo]) expect(await read(machine)).toEqual(['Later', 'Sorry', 'Stolen'])
    },
  )
})
