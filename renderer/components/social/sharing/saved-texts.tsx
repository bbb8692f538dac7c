import type { SavedText } from '../../../../node-core/contract/social/saved-copy.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../button.tsx'
import { Notice } from '../../notice.tsx'
import css from '../social.module.css'

/** Says what follows from sharing another member's text with their circle. */
export function CopyLimits({ saved }: { saved: readonly SavedText[] }) {
  const text = useText()
  return [...new Set(saved.map(({ author }) => author.name))].map((name) => (
    <p key={name} className={css.soft}>
      {text('updates.copy', { name })}
    </p>
  ))
}

/** Says why text from someone else's private post cannot go to the chosen audience. */
export function SavedTexts({ refused, leaveOut }: { refused: readonly SavedText[]; leaveOut?: (() => void) | undefined }) {
  const text = useText()
  const reasons = refused.map(({ author: { name }, circle }) =>
    circle ? text('social.saved.circle', { name, circle: circle.name }) : text('social.saved.direct', { name }),
  )
  if (reasons.length === 0) return null
  return (
    <Notice kind="warning">
      {[...new Set(reasons)].map((reason) => (
        <p key={reason} role="status">
          {reason}
        </p>
      ))}
      {leaveOut && <Button onClick={leaveOut}>{text('social.saved.leave-out')}</Button>}
    </Notice>
  )
}
