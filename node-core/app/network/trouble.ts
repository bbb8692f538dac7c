/** Decides from what the node has already seen whether its own connection is down. */
import type { ConnectionTrouble } from '../../contract/api/connection.ts'
import type { Tunnel } from '../../network/tunnel/index.ts'

/** Whether something outside answers. Undefined while it is not in use, or has not been tried yet. */
type Answers = boolean | undefined

export interface ConnectionFacts {
  readonly hasNetwork: boolean
  /** Whether any of the node's relays answers, peer-to-peer or mail. */
  readonly relay: Answers
  /** Other signs of the internet, such as public peers. */
  readonly others: readonly Answers[]
  readonly tunnel: ReturnType<Tunnel['health']>
}

export function troubleOf({ hasNetwork, relay, others, tunnel }: ConnectionFacts): ConnectionTrouble | null {
  const address = tunnel === 'silent' || tunnel === 'failed' ? 'address-down' : null
  if (relay) return address
  if (others.includes(true) || tunnel === 'answers') return relay === false ? 'relay-down' : address
  if (!hasNetwork) return 'no-network'
  if (others.includes(false) || (relay === false && tunnel === 'silent')) return 'no-internet'
  return relay === false ? 'nothing-answers' : address
}
