import { useState } from 'react'
import type { PostUnit } from '../../../node-core/contract/social/post.ts'
import { findPassage, quotableText } from '../../../node-core/text/passages.ts'
import { checksum } from '../../checksum.ts'
import { withoutSaved } from '../../queries/drafts.ts'
import { type DraftContent, useMessageDraft } from '../../queries/message-draft.ts'
import type { Quote } from './quote-field.tsx'

function wordsAt(units: readonly PostUnit[], { unit = -1, start = 0, length = 0 }: NonNullable<DraftContent['passage']>): string {
  const quoted = units[unit]
  return quoted ? quotableText(quoted).slice(start, start + length) : ''
}

/** A reply's draft. It holds only the position of its passage, so that revoking the post leaves none of its text behind. */
export function useReplyDraft(id: string, units: readonly PostUnit[]) {
  const { draft, change } = useMessageDraft(`reply ${id}`)
  const [typed, setTyped] = useState<Quote>()
  const { passage } = draft
  const stored = passage && wordsAt(units, passage)
  const isFound = passage?.unit !== undefined && stored && checksum(stored) === passage.checksum
  const quote = typed ?? (isFound ? { quote: stored, unit: passage.unit as number } : undefined)
  return {
    draft,
    change,
    quote,
    isPassageGone: passage !== undefined && !quote,
    setQuote(next: Quote | undefined): void {
      setTyped(next)
      const found = next && findPassage(units, next.quote, next.unit)
      change({ passage: found ? { ...found, checksum: checksum(wordsAt(units, found)) } : next?.quote.trim() ? {} : undefined })
    },
    /** Removes what was sent, and keeps what was typed or chosen since. */
    finish(sent: { text: string; quote: Quote | undefined; passage: DraftContent['passage'] }): void {
      setTyped((current) => (current === sent.quote ? undefined : current))
      change((current) => ({
        text: withoutSaved(sent.text)(current.text),
        passage: current.passage?.checksum === sent.passage?.checksum ? undefined : current.passage,
      }))
    },
  }
}
