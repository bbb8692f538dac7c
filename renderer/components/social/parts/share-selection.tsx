/** The Share button of a selection. Several parts become one post, with a suggested heading for each. */
import { Share2 } from 'lucide-react'
import { lazy, Suspense, useState } from 'react'
import { MAX_ITEMS, MAX_PARTS, type PartHeading, type ShareSource } from '../../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../button.tsx'
import { ErrorNotice, Notice } from '../../notice.tsx'
import { type Part, usePartDescriptions } from './parts.ts'

const ShareDialog = lazy(() => import('../sharing/share-dialog.tsx'))

interface Props {
  parts: readonly Part[]
  /** The title to start with, for several parts. */
  title?: string | undefined
  disabled?: boolean
  shared?: () => void
}

export function ShareSelection({ parts, title, disabled, shared }: Props) {
  const text = useText()
  // The dialog keeps the parts that it was opened with, even if the list behind it changes.
  const [asked, ask] = useState<readonly Part[]>()
  const { data, error, isFetching, refetch } = usePartDescriptions(asked ?? [], asked !== undefined)
  const headings = (asked ?? []).flatMap((items): PartHeading | [] => {
    const found = data?.items.find(({ item }) => item === items[0])
    return found && !found.private ? { items, text: found.heading, from: found.from } : []
  })
  const source: ShareSource = { items: headings.flatMap(({ items }) => items), ...(headings.length > 1 && { headings, title }) }
  const skipped = asked && data ? asked.length - headings.length : 0
  const note = skipped > 0 && <Notice kind="warning">{text('redaction.part.skipped', { count: skipped })}</Notice>
  const isTooMany = parts.length > MAX_PARTS || parts.flat().length > MAX_ITEMS
  return (
    <>
      <Button
        kind="primary"
        disabled={disabled || parts.length === 0 || isTooMany}
        aria-busy={isFetching}
        onClick={() => ask(parts)}
      >
        <Share2 size={16} aria-hidden />
        {text('social.share')}
      </Button>
      {isTooMany && <Notice>{text('redaction.part.too-many', { parts: MAX_PARTS, items: MAX_ITEMS })}</Notice>}
      <ErrorNotice error={error} again={() => void refetch()} />
      {headings.length === 0 ? (
        note
      ) : (
        <Suspense>
          <ShareDialog initial={source} share={undefined} note={note} shared={shared} close={() => ask(undefined)} />
        </Suspense>
      )}
    </>
  )
}
