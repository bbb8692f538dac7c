/** Writes imported conversations straight into a simulated node, which has no threads to run an import. */
import { randomBytes } from 'node:crypto'
import { vi } from 'vitest'
import { createKeyring } from '../../../node-core/account/identity/keyring.ts'
import { createIntake } from '../../../node-core/library/imports/intake/intake.ts'
import type { Machine } from '../../network/simulator/machine.ts'
import { nodeOf } from '../../network/simulator/own-computers.ts'

export function intakeOn(machine: Machine) {
  const { context } = nodeOf(machine)
  const account = context.accountOf(machine.did)
  const keyring = createKeyring(context.random)
  keyring.open(account)
  const keys = { keys: keyring.keysOf(account.id), searchSealer: keyring.searchSealer(account.id) }
  const writer = { ...context.writer, reserve: async () => 1000 }
  return createIntake({
    ...context,
    ...keys,
    account,
    writer,
    import: randomBytes(16),
    spill: vi.fn(),
    readSpilled: vi.fn(),
  })
}
