/** Tells the author, before sharing, which parts will look different to readers without VIVIM than in the preview. */
import type { z } from 'zod'
import type { SharePreview } from '../../../../node-core/contract/api/social/share-preview.ts'
import { webLinks } from '../../../../node-core/contract/api/social/web-links.ts'
import { hasDrawnMarkup, mayHaveParts } from '../../../../node-core/contract/social/page-parts.ts'
import { useText } from '../../../app/language/language.tsx'
import { useSnapshot } from '../../../queries/social.ts'
import { Notice } from '../../notice.tsx'

/** Where the share will be read. */
interface Places {
  /** A page that the node draws: a link host's page, a file, the public page, or the page in Delta Chat. */
  drawn: boolean
  /** VIVIM's viewer on a static site. */
  site?: boolean
  /** A link host that formats nothing. */
  plain?: boolean
  fediverse?: boolean
}

/** The dialog disables its button while `isLoading`, so that the author sees the notes before sharing. */
export function usePageNotes(
  { comment, title: _title, ...source }: z.input<(typeof webLinks)['web-links.preview']['input']>,
  preview: SharePreview | undefined,
  places: Places,
) {
  const text = useText()
  const enabled = Object.values(places).includes(true) && preview !== undefined && mayHaveParts(preview.content)
  // Typing a plain comment must not draw the page again.
  const input = { ...source, ...(hasDrawnMarkup(comment) && { comment }), highlight: '', cardUnit: undefined }
  const { data, error, isFetching } = useSnapshot('page-parts', webLinks['web-links.preview'], input, {
    enabled,
    keepPrevious: true,
  })
  const { formulas = 0, drawings = 0, pages = 0, notDrawn = 0, unformatted = 0, hasTables = false } = data ?? {}
  const isRich = formulas + drawings + pages > 0 || hasTables
  const sentences = [
    error && text('links.parts.unknown'),
    places.plain && text('links.parts.plain'),
    (places.drawn || places.site) && pages > 0 && text('links.parts.pages', { count: pages }),
    places.drawn && notDrawn > 0 && text('links.parts.not-drawn', { count: notDrawn }),
    places.drawn && unformatted > 0 && text('links.parts.unformatted', { count: unformatted }),
    places.fediverse && isRich && text('links.parts.fediverse'),
  ].filter(Boolean)
  return {
    isLoading: enabled && isFetching,
    notes: (enabled || places.plain) && sentences.length > 0 && (
      <Notice>
        <p role="status">{sentences.join(' ')}</p>
      </Notice>
    ),
  }
}
