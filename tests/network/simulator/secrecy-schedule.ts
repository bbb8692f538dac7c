/**
 * A thief records all mail of Ada, who has two computers, and of Bo. The seed chooses visits over months, posts, switches, an
 * absence of 200 days, a restore, and when the thief takes a disk.
 * - Backups open no content, except an envelope for someone whom its sender had not heard from for 180 days.
 * - A disk, with the keys in the mail that it opens, adds nothing that is older than 62 days.
 * - In the end, everyone holds every post.
 */
import assert from 'node:assert/strict'
import { parseCard } from '../../../node-core/network/delivery/wire/card.ts'
import { chanceOf, DAY, HOUR } from './chance.ts'
import { type PreparedComputers, startComputerWorld, textsOn } from './computer-world.ts'
import type { Image, Machine } from './machine.ts'
import { decide, deviceOf, faultsLoggedBy, nodeOf } from './own-computers.ts'
import { createThief, keysInBackup, keysOnDisk } from './thief.ts'
import { trace, watchTraffic } from './trace.ts'

const STEPS = 14
const MAX_ROUNDS = 4
const PROMISED_MS = 62 * DAY
const SILENCE_MS = 180 * DAY
const PAUSES = [HOUR, DAY, 4 * DAY, 12 * DAY, 18 * DAY, 33 * DAY]

export async function runSecrecySchedule({ images, phrases }: PreparedComputers, seed: number): Promise<number> {
  await using world = startComputerWorld(images)
  const [desktop, laptop, bo, cy] = world.machines as [Machine, Machine, Machine, Machine]
  const people = [desktop, laptop, bo]
  const { below, pick } = chanceOf(`secrecy ${seed}`)
  const thief = createThief(world.relays.submitted)
  const start = images[0]?.time ?? 0
  const steps: string[] = []
  /** Each text with its writer and step. */
  let written: { text: string; writer: Machine; step: number }[] = []
  /** When a machine read mail from an account, and that mail's date. */
  let heard: { by: string; from: string; read: number; sent: number }[] = []
  /**
   * Visits of a computer that has missed a later switch of the home node. Friends prefer the other computer's card, so these
   * visits give them no new keys.
   */
  const outranked: { from: number; until: number }[] = []
  let latestTerm = 0
  const backedUpKeys: Uint8Array[] = []

  async function visit<T>(machine: Machine, work?: () => Promise<T>): Promise<T> {
    if (!machine.node) await machine.start()
    const { delivery, context } = nodeOf(machine)
    delivery.onContact((_, from, sent = 0) => heard.push({ by: machine.name, from, sent, read: context.clock.now() }))
    const from = context.clock.now()
    const traffic = watchTraffic(machine, world.machines)
    return await world.visit(machine, async () => {
      await decide(machine, 'keep')
      const result = await work?.()
      await world.wait(11_000)
      await thief.takeLastingKeys(machine)
      const term = machine.did === desktop.did ? parseCard((await delivery.card(machine.did)).bytes).term : latestTerm
      if (term < latestTerm) outranked.push({ from: from - 60_000, until: context.clock.now() + 60_000 })
      latestTerm = Math.max(latestTerm, term)
      trace(`Day ${((from - start) / DAY).toFixed(1)}, ${machine.name}: ${traffic.join(' ')}`)
      return result as T
    })
  }

  async function steal(machine: Machine): Promise<void> {
    const now = nodeOf(machine).context.clock.now()
    await thief.takeLastingKeys(machine)
    const describe = ({ kind, sender, time }: (typeof thief.recorded)[number]): string =>
      `an ${kind} from ${sender} of day ${((time - start) / DAY).toFixed(1)}`
    const withBackups = (await thief.open(backedUpKeys)).filter(({ hasContent }) => hasContent)
    for (const one of withBackups) {
      const earlier = heard.filter(({ by, from, read }) => by === one.sender && from === one.to && read < one.time - 60_000)
      const dates = earlier
        .map(({ sent }) => sent)
        .filter((sent) => !outranked.some(({ from, until }) => from <= sent && sent <= until))
      const silence = one.time - Math.max(start, ...dates)
      assert(
        one.kind === 'envelope' && silence >= SILENCE_MS,
        `Opened: backups open ${describe(one)} for ${world.machines.find(({ did }) => did === one.to)?.name}, after ${(silence / DAY).toFixed(0)} days of silence`,
      )
    }
    const declared = new Set(withBackups.map(({ bytes }) => bytes))
    const withDisk = (await thief.open(await keysOnDisk(machine))).filter((one) => one.hasContent && !declared.has(one.bytes))
    for (const one of withDisk)
      assert(now - one.time <= PROMISED_MS, `Opened: the disk of ${machine.name} opens ${describe(one)}`)
    trace(`Of ${thief.recorded.length}, backups open ${withBackups.length}, and the disk of ${machine.name} ${withDisk.length}`)
  }

  async function restore(
    machine: Machine,
    backup: { image: Image; step: number; phrase: string; device: string },
  ): Promise<void> {
    await machine.restore(backup.image, backup.phrase)
    await machine.call('shares.keep-links', {})
    if (machine === laptop) await machine.call('devices.revoke', { device: backup.device as never })
    // What only the lost disk held is gone.
    written = written.filter(({ writer, step }) => writer !== machine || step <= backup.step)
    heard = heard.filter(({ by, read }) => by !== machine.name || read <= backup.image.time)
    // The revocation replaces the mailboxes, and the desktop must hear of that while the relays keep the mail.
    for (const one of machine === laptop ? [laptop, desktop, laptop, desktop] : []) await visit(one)
  }

  async function lacking(machine: Machine): Promise<string[]> {
    const texts = await textsOn(machine)
    return written.flatMap(({ text }) => (texts.includes(text) ? [] : `${machine.name} lacks ${text}`))
  }

  try {
    for (const machine of [cy, ...people]) await visit(machine)
    const restorer = pick([bo, bo, laptop])
    const [backupAt, absenceAt] = [below(STEPS / 2), below(3 * STEPS)]
    const restoreAt = backupAt + 1 + below(STEPS)
    let backup: Parameters<typeof restore>[1] | undefined
    for (let step = 0; step < STEPS; step++) {
      const pause = step === absenceAt ? 200 * DAY : pick(PAUSES)
      await world.wait(pause)
      const machine = step === backupAt || step === restoreAt ? restorer : pick(people)
      const isSwitch = machine !== bo && below(2) === 0
      const isTheft = below(4) === 0
      const events = { switches: isSwitch, 'backs up': step === backupAt, restores: step === restoreAt, 'is stolen': isTheft }
      steps.push(`${(pause / DAY).toFixed(0)} d ${machine.name} ${Object.keys(events).filter((one) => Reflect.get(events, one))}`)
      if (backup && step === restoreAt) await restore(machine, backup)
      await visit(machine, async () => {
        if (isSwitch) await machine.call('delivery.set-home', {})
        const text = `${machine.name} ${step}`
        await machine.call('shares.create', { comment: text, policy: { people: [(machine === bo ? desktop : bo).did] } })
        written.push({ text, writer: machine, step })
        await world.wait(11_000)
        if (isTheft) await steal(machine)
        if (step !== backupAt) return
        const phrase = machine === bo ? (await bo.call('account.phrase', {})).phrase : (phrases[0] ?? '')
        backup = { image: await machine.backUp(), step, phrase, device: deviceOf(machine) }
        backedUpKeys.push(...keysInBackup(backup.image.directory, machine))
      })
    }
    for (let round = 1; ; round++) {
      await world.wait(2 * DAY)
      const faults: string[] = []
      for (const machine of people) faults.push(...(await visit(machine, () => lacking(machine))))
      trace(`After round ${round}: ${faults.join('; ')}`)
      if (faults.length === 0) break
      assert(round < MAX_ROUNDS, `After ${MAX_ROUNDS} rounds: ${faults.join('; ')}`)
    }
    const last = pick(people)
    await world.wait(pick(PAUSES))
    await visit(last, () => steal(last))
    assert.deepEqual(people.flatMap(faultsLoggedBy), [])
    return 0
  } catch (cause) {
    throw new Error(`Secrecy, DELIVERY_SEED=${seed}: ${steps.join('; ')}`, { cause })
  }
}
