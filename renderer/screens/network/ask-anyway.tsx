import { isVivimError } from '../../../node-core/contract/errors.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'

export const canAskAnyway = (error: unknown): boolean => isVivimError(error, 'invite-used', 'invite-expired')

/** Offers to ask the inviter, if `error` says that their invite is used or has expired. */
export function AskAnyway({ error, ask }: { error: unknown; ask(): void }) {
  const text = useText()
  if (!canAskAnyway(error)) return null
  return (
    <div>
      <Button onClick={ask}>{text('friends.ask-anyway')}</Button>
    </div>
  )
}
