/** “About me” and the projects' notes. */
import { type ReactNode, useState } from 'react'
import { aboutReaders, type MemoryNotes, memory } from '../../../node-core/contract/api/library/memory.ts'
import { useText } from '../../app/language/language.tsx'
import { CopyButton } from '../../components/copy-button.tsx'
import { Select, TextArea } from '../../components/forms/fields.tsx'
import { Form } from '../../components/forms/form.tsx'
import { useSetting } from '../../components/forms/use-setting.ts'
import { ErrorNotice } from '../../components/notice.tsx'
import { distinctNames } from '../../components/projects/names.ts'
import { Pending } from '../../components/social/controls.tsx'
import { useReaders } from '../../queries/agents.ts'
import { useRead } from '../../queries/api.ts'
import { useProjects } from '../../queries/library/projects.ts'
import css from './memory.module.css'
import { ReaderNames } from './reader-names.tsx'

const setNote = memory['memory.set-note']

export function Notes() {
  const text = useText()
  const { data, error } = useRead(memory['memory.notes'], {})
  const all = useProjects().data ?? []
  const [added, setAdded] = useState<readonly string[]>([])
  if (!data) return <Pending error={error} />
  const names = new Map(distinctNames(all, text))
  const notes = new Map(data.projects.map((one) => [one.project, one]))
  const shown = [...[...notes.keys()].filter((id) => !added.includes(id)), ...added]
  const others = [...names].filter(([id]) => !shown.includes(id))
  const isPrivate = (id: string): boolean => notes.get(id)?.private ?? all.some((one) => one.id === id && one.rule === 'private')
  return (
    <div className={css.notes}>
      <NoteForm label={text('memory.about')} more={text('memory.about.more')} stored={data.about.text}>
        <AboutReaders stored={data.about.readers} />
      </NoteForm>
      {shown.map((id) => (
        <NoteForm
          key={id}
          project={id}
          label={text('memory.note', { name: names.get(id) ?? notes.get(id)?.name ?? text('projects.unnamed') })}
          more={text(isPrivate(id) ? 'memory.note.private' : 'memory.note.more')}
          stored={notes.get(id)?.text ?? ''}
        />
      ))}
      {others.length > 0 && (
        <Select
          label={text('memory.note.add')}
          value=""
          onChange={({ target }) => setAdded([...added, target.value])}
          options={[['', text('projects.choose')], ...others]}
        />
      )}
    </div>
  )
}

interface NoteProps {
  project?: string
  label: string
  more: string
  stored: string
  children?: ReactNode
}

function NoteForm({ project, label, more, stored, children }: NoteProps) {
  const text = useText()
  const [draft, setDraft] = useState<string>()
  const value = draft ?? stored
  return (
    <div className={css.section}>
      <Form
        keep
        method={setNote}
        submit={text('memory.note.save')}
        kind={project ? 'plain' : 'primary'}
        action={(call, field) => call(setNote, { project, text: field('text') })}
        // What was typed while the write was pending stays.
        done={(_, sent) => setDraft((now) => (now === sent.get('text') ? undefined : now))}
        buttons={value.trim() && <CopyButton wide what={text('memory.copy')} content={value.trim()} />}
      >
        <TextArea
          label={label}
          more={more}
          name="text"
          rows={6}
          value={value}
          onChange={({ target }) => setDraft(target.value)}
        />
        {children}
      </Form>
    </div>
  )
}

function AboutReaders({ stored }: { stored: MemoryNotes['about']['readers'] }) {
  const text = useText()
  const { value, set, error } = useSetting(stored, { save: (call, readers) => call(setNote, { readers }) })
  const { readers = [] } = useReaders()
  const able = readers.filter(({ reads, isLimited }) => !isLimited && value !== 'none' && (value === 'every' || reads === 'all'))
  return (
    <>
      <Select
        label={text('memory.about.readers')}
        more={
          <>
            <ReaderNames readers={able} /> {value !== 'none' && text('memory.about.readers.more')}
          </>
        }
        value={value}
        onChange={({ target }) => void set(aboutReaders.find((one) => one === target.value) ?? stored)}
        options={aboutReaders.map((one) => [one, text(`memory.about.readers.${one}`)])}
      />
      <ErrorNotice error={error} />
    </>
  )
}
