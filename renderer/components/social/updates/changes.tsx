/** Shows an update's changes to the text that readers already have. */

import { diffWords } from 'diff'
import { useMemo } from 'react'
import type { UpdatePreview } from '../../../../node-core/contract/api/social/share-updates.ts'
import { headingLine, isPartHeading } from '../../../../node-core/contract/social/parts.ts'
import type { PostUnit } from '../../../../node-core/contract/social/post.ts'
import { countMessages } from '../../../../node-core/contract/social/turns.ts'
import { plainLine } from '../../../../node-core/text/strip-markdown.ts'
import { useText } from '../../../app/language/language.tsx'
import { Notice } from '../../notice.tsx'
import css from '../social.module.css'
import own from './updates.module.css'

/** Beyond this many changed words, a paragraph counts as rewritten. */
const MAX_WORD_EDITS = 500

function Difference({ before, after }: { before: string; after: string }) {
  const pieces = useMemo(() => {
    // Japanese and Chinese have no spaces between words.
    const intlSegmenter = new Intl.Segmenter(undefined, { granularity: 'word' })
    const changes = diffWords(before, after, { intlSegmenter, maxEditLength: MAX_WORD_EDITS }) ?? [
      { value: `${before}\n`, added: false, removed: true },
      { value: after, added: true, removed: false },
    ]
    return changes.map(({ value, added, removed }, at) => {
      const Piece = added ? 'ins' : removed ? 'del' : 'span'
      // biome-ignore lint/suspicious/noArrayIndexKey: the pieces have no state.
      return <Piece key={at}>{value}</Piece>
    })
  }, [before, after])
  return (
    <p className={own.difference} dir="auto">
      {pieces}
    </p>
  )
}

const shownText = (unit: PostUnit | undefined): string =>
  unit && isPartHeading(unit) ? headingLine(unit) : (unit?.text.trim() ?? '')

export function Changes({ preview: { content, corrections, removed, title } }: { preview: UpdatePreview }) {
  const text = useText()
  const titleLabel = text('social.share.title')
  const undone = removed.filter((_, at) => !corrections.some((one) => one.removed === at))
  return (
    <>
      {(corrections.length > 0 || title) && (
        <section className={css.card} aria-label={text('updates.difference')}>
          <b>{text('updates.difference')}</b>
          {title && <Difference before={`${titleLabel}: ${title.before}`} after={`${titleLabel}: ${title.after}`} />}
          {corrections.map((one) => (
            <Difference key={one.added} before={shownText(removed[one.removed])} after={shownText(content.units[one.added])} />
          ))}
          <p className={css.soft}>{text('updates.difference.replies')}</p>
        </section>
      )}
      {undone.length > 0 && (
        <>
          <Notice kind="warning">
            <p>{text('updates.removed', { count: Math.max(1, countMessages(undone)) })}</p>
          </Notice>
          <div className={css.card}>
            {[...new Set(undone.slice(0, 20).map((unit) => plainLine(unit.text || (unit.name ?? ''), 300)))].map((line) => (
              <p key={line} dir="auto">
                {line}
              </p>
            ))}
          </div>
        </>
      )}
    </>
  )
}
