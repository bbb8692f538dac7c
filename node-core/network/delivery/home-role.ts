import type { Did } from '../../contract/ids.ts'
import type { OwnComputers } from './computer-types.ts'
import type { Identities } from './identities.ts'
import type { Transport } from './types.ts'

interface HomeRoleDeps {
  identities: Pick<Identities, 'isHome'>
  computers: OwnComputers
  transports: readonly Transport[]
}
export interface HomeRole {
  start(): void
  /** See `Transport.ownMailRead`. */
  ownMailRead(account: Did): Promise<void>
  isHome(account: Did): Promise<boolean>
  /** With other computers, resolves once the friends' waiting mail is handled too. */
  collected(account: Did): Promise<void>
}

export function createHomeRole({ identities, computers, transports }: HomeRoleDeps): HomeRole {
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
  }
}
