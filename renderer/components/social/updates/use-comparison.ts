import { isUpToDate, shareUpdates, type UpdatePreview } from '../../../../node-core/contract/api/social/share-updates.ts'
import { useRead, useSnapshot } from '../../../queries/social.ts'

/**
 * How a share differs from its conversations now. `preview` is undefined while that is not known. With `isGrowing`, an earlier
 * difference stays meanwhile, so that its button does not vanish at each new step.
 */
export function useComparison(share: string, isGrowing = false): { preview: UpdatePreview | undefined; error: unknown } {
  const source = useRead(shareUpdates['shares.source-version'], { share }, { fresh: true })
  const isKnown = source.isSuccess && source.isFetchedAfterMount
  const compared = useSnapshot(
    `update ${source.data?.version}`,
    shareUpdates['shares.preview-update'],
    { share, nameModel: 'skip' },
    { enabled: isKnown, keepPrevious: isGrowing },
  )
  const holds = isKnown && compared.isSuccess && !(compared.isPlaceholderData && isUpToDate(compared.data))
  return { preview: holds ? compared.data : undefined, error: source.error ?? compared.error }
}

/** Undefined without corrections. `hasNews` is true if the conversations have other changes too. */
export const correctsOf = ({ corrections, title, turns, removed }: UpdatePreview): { hasNews: boolean } | undefined =>
  corrections.length > 0 || title ? { hasNews: turns > 0 || removed.length > corrections.length } : undefined
