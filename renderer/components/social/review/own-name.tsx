/** Asks whether a name beside an email address is the user's own. The node remembers the answer, and does not ask again. */
import { shares } from '../../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../../app/language/language.tsx'
import { useWrite } from '../../../queries/write.ts'
import { Button } from '../../button.tsx'
import { ErrorNotice, Notice } from '../../notice.tsx'
import css from './review.module.css'
import type { Review } from './use-review.ts'

export function OwnNameQuestion({ review }: { review: Review }) {
  const text = useText()
  const write = useWrite(shares['shares.set-words'], { reload: false })
  // Skip the question for a plain post, whose words the user has just typed.
  const asked = review.preview?.nameModel && review.preview.ownName
  if (!asked || write.isDone) return null
  const { id, text: name } = asked
  async function answer(isOwn: boolean): Promise<void> {
    if ((await write.run({ names: [{ name, isOwn }] })) && isOwn) review.set([id], true)
  }
  return (
    <Notice>
      <div className={css.document}>
        <p>{text('redaction.own-name', { name })}</p>
        <Button onClick={() => answer(true)}>{text('redaction.own-name.yes')}</Button>
        <Button onClick={() => answer(false)}>{text('redaction.own-name.no')}</Button>
      </div>
      <ErrorNotice error={write.error} />
    </Notice>
  )
}
