import { useIntl } from 'react-intl'
import { shares } from '../../../node-core/contract/api/social/shares.ts'
import { ignoreErrors } from '../../../node-core/contract/errors.ts'
import { useText } from '../../app/language/language.tsx'
import type { Call } from '../../client.ts'
import type { Toast } from '../overlays/toasts.tsx'

/** Revokes shares. Returns the link hosts that have not confirmed the deletion, or undefined if that could not be read. */
export async function revokeShares(call: Call, ids: readonly string[]): Promise<string[] | undefined> {
  const hosts = new Set<string>()
  let isKnown = true
  for (const share of ids) {
    // A retry finds that a draft is already gone.
    await call(shares['shares.revoke'], { share }).catch(ignoreErrors('not-found'))
    try {
      const after = await call(shares['shares.get'], { share }).catch(ignoreErrors('not-found'))
      for (const url of after?.hostedLink?.deletingFrom ?? []) hosts.add(new URL(url).host)
    } catch {
      isKnown = false
    }
  }
  return isKnown ? [...hosts] : undefined
}

/** Returns the function that makes the warning about links that may still open, if there are any. */
export function useOpenLinksWarning(): (hosts: string[] | undefined) => Toast | undefined {
  const text = useText()
  const { formatList } = useIntl()
  return (hosts) => {
    if (hosts?.length === 0) return undefined
    const words = hosts ? text('links.deleting', { host: formatList(hosts) }) : text('links.deleting.unknown')
    return { words, link: { to: '/shares', words: text('social.nav.shares') } }
  }
}
