import { useIntl } from 'react-intl'
import { shares } from '../../../../node-core/contract/api/social/shares.ts'
import { ignoreErrors } from '../../../../node-core/contract/errors.ts'
import { useText } from '../../../app/language/language.tsx'
import type { Call } from '../../../client.ts'
import type { Toast } from '../../overlays/toasts.tsx'

const HOST_PATIENCE_MS = 3000

/** The node answers only after the link host has. If the host hangs, this resolves once the share itself is revoked. */
async function revoke(call: Call, share: string): Promise<void> {
  // A retry finds that a draft is already gone.
  const answer = call(shares['shares.revoke'], { share }).catch(ignoreErrors('not-found'))
  const inTime = await Promise.race([answer.then(() => true), new Promise((resolve) => setTimeout(resolve, HOST_PATIENCE_MS))])
  const current = inTime ? undefined : await call(shares['shares.get'], { share }).catch(() => undefined)
  if (current?.state !== 'revoked' || !current.hostedLink?.deletingFrom.length) await answer
}

/** Revokes shares. Returns the link hosts that have not confirmed the deletion, or undefined if that could not be read. */
export async function revokeShares(call: Call, ids: readonly string[]): Promise<string[] | undefined> {
  const hosts = new Set<string>()
  let isKnown = true
  for (const share of ids) {
    await revoke(call, share)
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
