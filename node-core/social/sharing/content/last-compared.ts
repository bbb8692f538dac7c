/** Remembers which version of its conversation a share is current with, so that showing its state checks no text. */
import { createCache } from '../../../base/cache/index.ts'
import type { ContextWith } from '../../../base/feature.ts'
import type { SharePreview } from '../../../contract/api/social/share-preview.ts'
import { ignoreErrors } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'

/** The fields of a preview that describe the whole content. They hold no text. */
type Totals = Pick<SharePreview, 'digest' | 'omitted' | 'parts' | 'moreWords' | 'otherLanguage' | 'nameModel'>
type Compared = Totals & { version?: string | undefined }
export type Unchanged = ReturnType<typeof createUnchanged>

export function createUnchanged(context: ContextWith<'clock' | 'storage'>) {
  const cache = createCache<{ version: string; totals: Totals }>(context, {
    name: 'sharing.unchanged',
    source: 'none',
    subject: 'none',
    time: () => context.clock.now(),
    limits: () => ({ items: 10_000, bytes: 8 * 1024 * 1024 }),
  })
  return {
    async note(account: Did, share: string, compared: Compared): Promise<void> {
      const { version, digest, omitted, parts, moreWords, otherLanguage, nameModel } = compared
      if (version)
        await cache
          .put(account, share, { version, totals: { digest, omitted, parts, moreWords, otherLanguage, nameModel } })
          .catch(ignoreErrors())
    },
    /** Undefined unless this version gave content with this digest. */
    async totals(
      account: Did,
      share: string,
      { version, digest }: Pick<Compared, 'version' | 'digest'>,
    ): Promise<Totals | undefined> {
      const known = await cache.get(account, share)
      return known && known.version === version && known.totals.digest === digest ? known.totals : undefined
    },
  }
}
