/** Pairs two machines' nodes, as a user at both machines would. */
import { socketClient } from '../../../node-core/bin/client/socket.ts'
import { until } from '../mail/nodes.ts'
import type { Machine } from './machine.ts'
import { socketOf } from './socket-path.ts'

/** Polling options for work in other processes, which is slow on a busy machine. */
export const longPoll = { timeout: 60_000 } as const

/** Opens a pairing on the node at `origin`. Returns its secret for the other node, and a function that confirms the claim. */
export async function openPairing(machine: Machine, origin: string) {
  const local = socketClient(socketOf(machine), undefined)
  const { pairing, link, code } = await local.call('pairings.create', {})
  const claimed = async () => (await local.call('pairings.list', {})).items.find((one) => one.pairing === pairing)?.device
  return {
    link: `${origin}${link}`,
    code: code ?? '',
    claimed,
    /** Returns the confirmed number. */
    async confirm(): Promise<string> {
      await until(async () => Boolean(await claimed()))
      const fingerprint = (await claimed())?.fingerprint ?? ''
      await local.call('pairings.confirm', { pairing, fingerprint })
      return fingerprint
    },
  }
}

/** Makes a machine's node follow another one that runs at `origin`. */
export async function followNode(
  machine: Machine,
  other: Machine,
  origin: string,
  options: readonly string[] = [],
): Promise<void> {
  const { link, confirm } = await openPairing(other, origin)
  await Promise.all([confirm(), machine.done(['device', 'add-node', link, ...options])])
}
