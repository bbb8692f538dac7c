import { useIntl } from 'react-intl'
import { Link, useLocation } from 'wouter'
import type { ListedProblem } from '../../node-core/contract/api/problems.ts'
import { problemKindOf } from '../../node-core/contract/problem-kinds.ts'
import { useText } from '../app/language/language.tsx'
import type { MessageId } from '../messages/shape.ts'
import css from './problem-list.module.css'

interface ProblemListProps {
  items: readonly ListedProblem[]
  onLeave?: () => void
  /** They are another node's, so no screen here solves them. */
  isRemote?: boolean
}

/** Each problem with its cause and its one action. What this page has no message for appears in the node's English. */
export function ProblemList({ items, onLeave, isRemote }: ProblemListProps) {
  const text = useText()
  const { messages } = useIntl()
  const [here] = useLocation()
  const known = (id: string, subject = ''): string | undefined =>
    Object.hasOwn(messages, id) ? text(id as MessageId, { subject }) : undefined
  return (
    <ul className={css.list}>
      {items.map(({ kind, subject, cause, since, text: english }) => {
        const title = known(`problems.${kind}`, subject)
        const screen = problemKindOf(kind)?.screen ?? '/settings/status'
        return (
          <li key={`${kind} ${subject} ${since}`}>
            <p dir="auto">{title ?? english}</p>
            {title && cause && (
              <p dir="auto" className={css.cause}>
                {known(`problems.cause.${cause}`) ?? known(`error.${cause}`) ?? cause}
              </p>
            )}
            {!isRemote && (onLeave || screen !== here) && (
              <Link href={screen} onClick={() => onLeave?.()}>
                {known(`problems.${kind}.action`) ?? text('problems.details')}
              </Link>
            )}
          </li>
        )
      })}
    </ul>
  )
}
