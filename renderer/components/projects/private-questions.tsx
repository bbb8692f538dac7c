import { Link } from 'wouter'
import { type Project, projects, type Question } from '../../../node-core/contract/api/library/projects.ts'
import { useText } from '../../app/language/language.tsx'
import { useItems } from '../../queries/api.ts'
import { sourceName } from '../format/source-name.ts'
import { ActionButton } from '../forms/action-button.tsx'
import { Notice } from '../notice.tsx'
import social from '../social/social.module.css'
import css from './projects.module.css'

/** On a project's page: what may belong to it, and whether it may belong to another. */
const isAbout = ({ id, rule, folders, repositories }: Project, { reason, project, place }: Question): boolean =>
  (rule === 'private' && (reason === 'unplaced' || reason === 'unreadable')) ||
  project?.id === id ||
  folders.some((folder) => `${folder}/`.startsWith(`${place}/`)) ||
  repositories.some(({ remote }) => remote !== undefined && remote === place)

/** Asks about what is closed to assistants because it may be private, one question at a time. */
export default function PrivateQuestions({ about }: { about?: Project }) {
  const text = useText()
  const all = useItems(projects['projects.questions'], { fresh: true }).data ?? []
  const [question, ...others] = all.filter((one) => !about || isAbout(about, one))
  if (!question) return null
  const { id, reason, place, source, project, conversations, newest } = question
  const answer = (isPrivate: boolean) => (
    <ActionButton
      key={`${id} ${isPrivate}`}
      label={text(
        isPrivate ? (reason === 'download' ? 'projects.private.make' : 'projects.question.keep') : 'projects.question.open',
      )}
      action={(call) => call(projects['projects.answer'], { question: id, private: isPrivate, lift: !isPrivate })}
    />
  )
  return (
    <Notice>
      <p>
        <strong>
          {text(`projects.question.${reason}`, {
            name: project?.name ?? text('projects.unnamed'),
            source: source ? sourceName(source, text) : '',
          })}
        </strong>
      </p>
      {place && (
        <p className={css.place}>
          <bdi dir="ltr">{place}</bdi>
        </p>
      )}
      <p>
        {text('projects.question.hidden', { count: conversations })}{' '}
        <Link href={`/c/${newest.id}`}>
          <bdi>{newest.title ?? text('library.untitled')}</bdi>
        </Link>
      </p>
      {source && conversations > 1 && <p className={social.soft}>{text('projects.question.each')}</p>}
      <div className={social.row}>
        {answer(true)}
        {answer(false)}
        {others.length > 0 && <span className={social.soft}>{text('projects.question.more', { count: others.length })}</span>}
      </div>
    </Notice>
  )
}
