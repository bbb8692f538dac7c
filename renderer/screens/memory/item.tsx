/** One memory: who can read it, its text, and what the user can do with it. */
import { Eye, Lock } from 'lucide-react'
import { useState } from 'react'
import { useIntl } from 'react-intl'
import { Link } from 'wouter'
import { type Memory, type MemoryText, memory } from '../../../node-core/contract/api/library/memory.ts'
import { projects } from '../../../node-core/contract/api/library/projects.ts'
import type { Reader } from '../../../node-core/contract/library/readers.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { Markdown } from '../../components/content/markdown/markdown.tsx'
import { ConfirmDeletion } from '../../components/deleting/confirm-deletion.tsx'
import { DotSeparated } from '../../components/dotted.tsx'
import { fileName } from '../../components/format/file-name.ts'
import { ActionButton } from '../../components/forms/action-button.tsx'
import { Disclosure } from '../../components/forms/disclosure.tsx'
import { downloadBlob } from '../../components/save-file.ts'
import { Pending } from '../../components/social/controls.tsx'
import { useRead } from '../../queries/api.ts'
import { useDeleteConversation } from '../../queries/library/conversations.ts'
import css from './memory.module.css'
import { ReaderNames } from './reader-names.tsx'

export function MemoryItem({ item, readers }: { item: Memory; readers: readonly Reader[] }) {
  const text = useText()
  const intl = useIntl()
  const { id, kind, title, project, date, file, access } = item
  const isPrivate = access === 'private' || access === 'private-project'
  // Only a file or a Gem has a title of its own. The others repeat their kind or their project's name.
  const name = (file || (kind === 'instructions' && !project) ? title : null) ?? text(`memory.kind.${kind}`)
  const able = isPrivate ? [] : readers.filter(({ reads }) => reads === 'all' || access === 'sessions')
  const Icon = isPrivate ? Lock : Eye
  return (
    <li className={css.item} aria-label={name}>
      <p className={css.head}>
        <b dir="auto">{name}</b>
        <small>
          <DotSeparated
            facts={[file && text(`memory.kind.${kind}`), file?.computer, intl.formatDate(date, { dateStyle: 'medium' })]}
          />
        </small>
      </p>
      <p className={css.access}>
        <Icon size={16} aria-hidden />
        <span>
          {text(`memory.access.${access}`)} <ReaderNames readers={able} />
        </span>
      </p>
      <Disclosure title={text('memory.text')} isSet={!file && (kind === 'memory' || access === 'chats')}>
        <Content id={id} name={name} />
      </Disclosure>
    </li>
  )
}

function Content({ id, name }: Pick<Memory, 'id'> & { name: string }) {
  const text = useText()
  const { data, error } = useRead(memory['memory.get'], { id })
  const [isDeleting, setDeleting] = useState(false)
  const remove = useDeleteConversation(() => setDeleting(false))
  if (!data) return <Pending error={error} />
  const { texts, file, access } = data
  const headingOf = (one: MemoryText): string | undefined =>
    one.aboutProject ? text('memory.about-project', { name: one.name ?? text('projects.unnamed') }) : one.name
  function save(): void {
    const content = texts.map((one) => (headingOf(one) ? `## ${headingOf(one)}\n\n${one.text}` : one.text)).join('\n\n')
    downloadBlob(new Blob([content], { type: 'text/markdown' }), file?.path.split(/[\\/]/).at(-1) ?? fileName(name, 'md'))
  }
  const opens = access === 'private'
  return (
    <>
      {file && (
        <small className={css.path}>
          <bdi>{file.path}</bdi>
        </small>
      )}
      {texts.map((one, at) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: the texts have no ids.
        <div key={at} className={css.text} dir="auto" data-file={file && ''}>
          {headingOf(one) && <b>{headingOf(one)}</b>}
          {file ? one.text : <Markdown id={`memory ${id} ${at}`} text={one.text} />}
        </div>
      ))}
      <div className={css.buttons}>
        {access !== 'chats' && access !== 'private-project' && (
          <ActionButton
            label={text(opens ? 'memory.open' : 'projects.private.make')}
            warning={opens ? text('memory.open.warning') : undefined}
            action={(call) => call(projects['projects.set-private'], { conversations: [id], private: !opens, lift: opens })}
          />
        )}
        <Button onClick={save}>{text('memory.save')}</Button>
        {access === 'chats' ? (
          <Link href={`/c/${id}`}>{text('memory.chat')}</Link>
        ) : (
          <Button kind="quiet" onClick={() => setDeleting(true)}>
            {text('library.delete')}
          </Button>
        )}
      </div>
      {isDeleting && (
        <ConfirmDeletion
          conversations={[{ id, title: data.title }]}
          words={{ title: text('memory.delete'), text: text('memory.delete.text') }}
          busy={remove.isPending}
          error={remove.error}
          confirm={() => void remove.run(id)}
          close={() => setDeleting(false)}
        />
      )}
    </>
  )
}
