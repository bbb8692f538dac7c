import { Link } from 'wouter'
import { type Project, projects, type Question } from '../../../node-core/contract/api/library/projects.ts'
import { useText } from '../../app/language/language.tsx'
import { useItems } from '../../queries/api.ts'
import { useReloadProjects } from '../../queries/library/projects.ts'
import { Notice } from '../notice.tsx'
import { ActionButton } from '../social/controls.tsx'
import social from '../social/social.module.css'
import css from './projects.module.css'

/** On a project's page: what may belong to it, and whether it may belong to another. */
const isAbout = ({ id, folders, repositories }: Project, { project, place }: Question): boolean =>
  project?.id === id ||
  folders.some((folder) => `${folder}/`.startsWith(`${place}/`)) ||
  repositories.some(({ remote }) => remote !== undefined && remote === place)

/** Asks about what is hidden because it is probably private, one question at a time. */
export default function PrivateQuestions({ about }: { about?: Project }) {
  const text = useText()
  const reload = useReloadProjects()
  const all = useItems(projects['projects.questions'], { fresh: true }).data ?? []
  const [question, ...others] = all.filter((one) => !about || isAbout(about, one))
  if (!question) return null
  const { id, reason, place, project, conversations, newest } = question
  const answer = (isPrivate: boolean) => (
    <ActionButton
      key={`${id} ${isPrivate}`}
      label={text(isPrivate ? 'projects.question.keep' : 'projects.lift')}
      action={async (call) => {
        await call(projects['projects.answer'], { question: id, private: isPrivate, lift: !isPrivate })
        await reload()
      }}
    />
  )
  return (
    <Notice>
      <p>
        <strong>{text(`projects.question.${reason}`, { name: project?.name ?? text('projects.unnamed') })}</strong>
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
      <div className={social.row}>
        {answer(true)}
        {answer(false)}
        {others.length > 0 && <span className={social.soft}>{text('projects.question.more', { count: others.length })}</span>}
      </div>
    </Notice>
  )
}
