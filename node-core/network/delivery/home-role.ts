/** Keeps a node from acting as the home node on what it knew before the account's other computers wrote to it. */
import { z } from 'zod'
import type { Did } from '../../contract/ids.ts'
import type { OwnComputers } from './computer-types.ts'
import type { Identities } from './identities.ts'
import type { Extension, Transport } from './types.ts'
import { fromCbor } from './wire/encoding.ts'
import type { Payload } from './wire/envelope.ts'
import { type ActorId, isDid } from './wire/message.ts'

interface HomeRoleDeps {
  identities: Pick<Identities, 'isHome'>
  computers: OwnComputers
  transports: readonly Transport[]
  removalChecks: readonly NonNullable<Extension['isRemoved']>[]
}
export interface HomeRole {
  start(): void
  /** See `Transport.ownMailRead`. */
  ownMailRead(account: Did): Promise<void>
  isHome(account: Did): Promise<boolean>
  /** With other computers, resolves once the friends' waiting mail is handled too. */
  collected(account: Did): Promise<void>
  /** See `Extension.isRemoved`. */
  isRemoved(account: Did, to: ActorId, message: Pick<Payload, 'type' | 'body'>): Promise<boolean>
}

export function createHomeRole({ identities, computers, transports, removalChecks }: HomeRoleDeps): HomeRole {
  let isServing = false
  const hasOthers = async (account: Did): Promise<boolean> => (await computers.otherComputers(account)).length > 0
  async function ownMailRead(account: Did): Promise<void> {
    for (const transport of transports) if (isServing && transport.ownMailRead) await transport.ownMailRead(account)
  }
  return {
    ownMailRead,
    start() {
      isServing = true
    },
    async isHome(account) {
      // A command that only opens the store reads no mail, so it leaves the home node's work to the next start.
      if (!isServing && (await hasOthers(account))) return false
      await ownMailRead(account)
      return await identities.isHome(account)
    },
    async collected(account) {
      if (await hasOthers(account)) await Promise.all(transports.map((transport) => transport.collected?.(account)))
    },
    async isRemoved(account, to, { type, body }) {
      if (!isDid(to) || !(await hasOthers(account))) return false
      const message = { type, body: () => fromCbor(z.unknown(), body) }
      return (await Promise.all(removalChecks.map((check) => check(account, to, message)))).includes(true)
    },
  }
}
