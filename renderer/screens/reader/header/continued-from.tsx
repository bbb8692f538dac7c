import { Link } from 'wouter'
import { useText } from '../../../app/language/language.tsx'
import type { Conversation } from '../../../queries/library/conversation.ts'

/** Links a continued session to its source. */
export function ContinuedFrom({ conversation }: { conversation: Conversation }) {
  const text = useText()
  const source = conversation.extra?.['continuedFrom']
  return (
    typeof source === 'string' && (
      <li>
        <Link href={`/c/${encodeURIComponent(source)}`}>{text('agents.continue.source')}</Link>
      </li>
    )
  )
}
