/** Whether other people can open the account's links and public pages. */
import type { Share } from '../../../contract/api/social/shares.ts'
import type { Did } from '../../../contract/ids.ts'
import { isLoopbackUrl } from '../../../contract/loopback-url.ts'
import { readHomeAddresses } from '../../../network/computers/index.ts'
import type { EditingServices } from './services.ts'

interface WebAddress {
  /** The home node's origin. It may be a loopback one. */
  readonly origin: string | undefined
  readonly state: 'none' | 'down' | 'ready'
  readonly lostAt: number | undefined
}

const warnings = {
  none: 'Nobody else can open this on the web, because this node has no web address. Get one with “vivim tunnel up”, or share with --file.',
  down: 'This node’s web address is not answering, so this may not open. “vivim tunnel status” says why.',
}

export async function webAddressOf(
  { context, delivery, tunnel }: Pick<EditingServices, 'context' | 'delivery' | 'tunnel'>,
  account: Did,
  use: 'links' | 'profile',
): Promise<WebAddress> {
  async function ofHomeNode(): Promise<string | undefined> {
    const { instance, urls } = await delivery.card(account)
    const told = await readHomeAddresses(context, account, instance)
    // Up to 0.6.0, an address in the card served both uses.
    return told ? (told[use] ?? undefined) : urls[0]
  }
  const isHome = await delivery.isHome(account)
  const own = use === 'links' ? delivery.publicUrl() : delivery.profileUrl()
  const origin = isHome ? own : await ofHomeNode()
  const links = isHome ? tunnel.links() : undefined
  return { origin, state: !origin || isLoopbackUrl(origin) ? 'none' : links?.isDown ? 'down' : 'ready', lostAt: links?.lostAt }
}

/** The fields that say whether the link of a share made at `created` opens. */
export const linkFacts = (
  { state, lostAt }: WebAddress,
  created: number,
): Pick<Share, 'reachable' | 'linkWarning' | 'linkLostAt'> => ({
  reachable: state === 'ready',
  ...(state !== 'ready' && { linkWarning: warnings[state] }),
  ...(lostAt !== undefined && created < lostAt && { linkLostAt: lostAt }),
})
