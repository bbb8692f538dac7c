/** Ada revokes her laptop on her desktop, and the laptop is used again. No two nodes run together. Time is simulated. */

import { randomBytes } from 'node:crypto'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { composeMail, withSender } from '../../../node-core/network/mail/format.ts'
import { HOUR } from '../simulator/chance.ts'
import { type PreparedComputers, prepareComputers, startComputerWorld, textsOn } from '../simulator/computer-world.ts'
import type { Machine } from '../simulator/machine.ts'

let prepared: PreparedComputers
beforeAll(async () => {
  prepared = await prepareComputers()
}, 120_000)
afterAll(() => prepared[Symbol.dispose]())

const nodeOf = ({ node }: Machine) => node ?? expect.unreachable('The machine is off.')
const addressesOf = async ({ call }: Machine) => (await call('mail.status', {})).relays.flatMap(({ address }) => address ?? [])
async function revokeLaptop({ call }: Machine): Promise<void> {
  for (const { did, name } of (await call('devices.list', {})).items)
    if (name === 'laptop') await call('devices.revoke', { device: did })
}

function setUp() {
  const world = startComputerWorld(prepared.images)
  const [desktop, laptop, bo] = world.machines as [Machine, Machine, Machine]
  onTestFinished(async () => {
    await world[Symbol.asyncDispose]()
    expect(world.machines.flatMap(({ errors }) => errors)).toEqual([])
  })
  return {
    ...world,
    desktop,
    laptop,
    bo,
    readAtBo: () => world.visit(bo, () => textsOn(bo)),
    /** Each text gets a mail to itself. */
    writeOnLaptop: (texts: string[]) =>
      world.visit(laptop, async () => {
        await laptop.call('delivery.set-home', {})
        const { id: chat } = await laptop.call('chats.open', { who: bo.did })
        for (const text of texts) await world.wait(6000).then(() => laptop.call('chats.send', { chat, text }))
      }),
    /** A direct attempt to reach a friend who is off takes longer than replacing the mailboxes. */
    revokeWithSlowDial: () =>
      world.visit(desktop, async () => {
        nodeOf(desktop).delivery.addTransport({
          name: 'slow',
          reaches: () => true,
          async send() {
            await vi.waitUntil(async () => (await addressesOf(desktop)).length === 4, 30_000)
            throw new Error('No answer')
          },
        })
        await revokeLaptop(desktop)
      }),
  }
}

describe('a friend whose mailbox holds the revocation', () => {
  it.each([0, 40])('refuses the revoked computer’s later messages in a backlog with %i mails from strangers', async (count) => {
    const { bo, visit, relays, revokeWithSlowDial, writeOnLaptop, readAtBo } = setUp()
    const to = await visit(bo, () => addressesOf(bo))
    for (let sent = 0; sent < count; sent++) {
      const bytes = withSender(`stranger${sent}@one.example`, composeMail(randomBytes(32).toString('hex'), 1))
      relays.deliver(to, { sender: 'stranger', isOwn: false, bytes })
    }
    await revokeWithSlowDial()
    await writeOnLaptop(Array(8).fill('Forged'))
    expect(await readAtBo()).toEqual([])
  })

  it('refuses them if the revocation came from an address that the friend does not know yet', async () => {
    const { relays, revokeWithSlowDial, writeOnLaptop, readAtBo } = setUp()
    await revokeWithSlowDial()
    for (const { bytes } of relays.stored()) bytes.write('unknown', 'From: <'.length)
    await writeOnLaptop(Array(8).fill('Forged'))
    expect(await readAtBo()).toEqual([])
  })

  it('refuses a later message that is dated before the revocation, and keeps one that was sent before it', async () => {
    const { desktop, laptop, visit, wait, writeOnLaptop, readAtBo } = setUp()
    await writeOnLaptop(['Genuine'])
    await wait(3 * HOUR)
    await visit(desktop, () => revokeLaptop(desktop))
    await wait(HOUR)
    laptop.skew = -2 * HOUR
    await writeOnLaptop(['Forged'])
    expect(await readAtBo()).toEqual(['Genuine'])
  })

  it.each(['desktop', 'laptop'])(
    'refuses a later message if the desktop quit at once, and the %s was the home node',
    async (home) => {
      const { desktop, start, quit, writeOnLaptop, readAtBo } = setUp()
      if (home === 'laptop') await writeOnLaptop([])
      await start(desktop)
      await revokeLaptop(desktop)
      await quit(desktop)
      await writeOnLaptop(['Forged'])
      expect(await readAtBo()).toEqual([])
    },
  )
})

describe('the notice to a revoked computer', () => {
  const isWarned = async ({ call }: Machine) => (await call('delivery.status', {})).revoked === true

  it.each(['online', 'offline'])('is mailed once after an %s revocation, and its warning outlasts a restart', async (how) => {
    const { desktop, laptop, visit, relays, offline, writeOnLaptop } = setUp()
    if (how === 'offline') offline.add(desktop)
    else await writeOnLaptop([])
    await visit(desktop, () => revokeLaptop(desktop))
    offline.clear()
    for (const machine of [desktop, desktop, laptop, laptop])
      expect(await visit(machine, () => isWarned(machine))).toBe(machine === laptop)
    const before = relays.submitted.length
    await visit(desktop)
    expect(relays.submitted.slice(before).filter(({ isOwn }) => isOwn)).toEqual([])
  })

  it('is ignored by another computer, and if it was altered', async () => {
    const { desktop, laptop, start, offline } = setUp()
    offline.add(laptop)
    await start(desktop, laptop)
    await revokeLaptop(desktop)
    const { device } = nodeOf(laptop).context.accountOf(laptop.did)
    const notice = (await nodeOf(desktop).delivery.revocationNotice(desktop.did, device)) ?? expect.unreachable()
    const take = (machine: Machine, bytes: Uint8Array) => nodeOf(machine).delivery.takeRevocationNotice(machine.did, bytes)
    const altered = notice.with(-1, (notice.at(-1) ?? 0) ^ 1)
    expect([await take(desktop, notice), await take(laptop, altered), await take(laptop, notice)]).toEqual([false, false, true])
  })
})
