import { Archive, ArchiveRestore, Download, FolderInput, Lock, LockOpen, type LucideIcon, Trash2 } from 'lucide-react'
import { useRef, useState } from 'react'
import { useLocation } from 'wouter'
import { conversations } from '../../../node-core/contract/api/library/conversations.ts'
import { chosenExports } from '../../../node-core/contract/api/library/exports.ts'
import { notes } from '../../../node-core/contract/api/library/notes.ts'
import { MAX_TAG_LENGTH } from '../../../node-core/contract/content.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import type { Call } from '../../client.ts'
import { Button, IconButton } from '../../components/button.tsx'
import { ConfirmDeletion } from '../../components/deleting/confirm-deletion.tsx'
import fields from '../../components/forms/fields.module.css'
import { LimitNote } from '../../components/forms/fields.tsx'
import { PlainForm } from '../../components/forms/form.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { type ProjectAction, ProjectDialog } from '../../components/projects/project-dialog.tsx'
import { saveFile } from '../../components/save-file.ts'
import { ShareSelection } from '../../components/social/parts/share-selection.tsx'
import type { MessageId } from '../../messages/shape.ts'
import { useProjectsApply } from '../../queries/applies.ts'
import type { Work } from '../../queries/write.ts'
import { useWrite } from '../../queries/write.ts'
import { saveMarkdown } from '../reader/copy/save-markdown.ts'
import css from './bulk-bar.module.css'
import type { Entry } from './entries.ts'

interface BulkBarProps {
  readonly selected: readonly Entry[]
  readonly open: ConversationId | undefined
  readonly deselect: (id: ConversationId) => void
  readonly isSelectingAll: boolean
  readonly selectAll: () => void
  readonly done: () => void
}

/** Shares, tags, moves, exports, archives or deletes the selection. After an error, unprocessed conversations stay selected. */
export default function BulkBar({ selected, open, deselect, isSelectingAll, selectAll, done }: BulkBarProps) {
  const text = useText()
  const client = useClient()
  const [, go] = useLocation()
  const [tag, setTag] = useState('')
  const [confirming, setConfirming] = useState(false)
  const [asked, ask] = useState<ProjectAction>()
  const field = useRef<HTMLInputElement>(null)
  const { run, isPending, error } = useWrite(
    async (call, action: Work<ConversationId, unknown>) => {
      for (const { id } of selected) {
        await action(call, id)
        deselect(id)
      }
    },
    { done },
  )
  const remove = async (call: Call, conversation: ConversationId) => {
    await call(conversations['conversations.delete'], { conversation })
    if (conversation === open) go('/')
  }
  const hasProjects = useProjectsApply()
  const count = selected.length
  const saving = useWrite(
    () => {
      const [only] = selected
      if (only && count === 1) return saveMarkdown(client, only.id, only.title ?? '')
      const input = { conversations: selected.map(({ id }) => id) }
      const download = (signal: AbortSignal) => client.download(chosenExports['export.selection'], input, signal)
      return saveFile('vivim-export.zip', download, new AbortController())
    },
    { reload: false, done: (saved) => saved && done() },
  )
  const disabled = isPending || isSelectingAll || saving.isPending || count === 0
  const archived = count === 0 || selected.some(({ summary }) => !summary?.archived)
  const isPrivate = count > 0 && selected.every(({ summary }) => summary?.private)
  const action = (name: MessageId, Icon: LucideIcon, act: () => void) => (
    <IconButton label={text(name)} disabled={disabled} onClick={act}>
      <Icon size={16} aria-hidden />
    </IconButton>
  )
  return (
    <div className={css.bulk}>
      <span role="status">
        {text(isSelectingAll ? 'app.loading' : saving.isPending ? 'reader.exporting' : 'library.filter.chosen', { count })}
      </span>
      <Button kind="quiet" disabled={isPending} onClick={selectAll}>
        {text('library.bulk.all')}
      </Button>
      <PlainForm
        className=""
        busy={disabled}
        onSubmit={() => run((call, target) => call(notes['tags.add'], { target, tag: tag.trim() }))}
      >
        <input
          ref={field}
          className={fields.field}
          dir="auto"
          aria-label={text('library.filter.tag')}
          placeholder={text('library.filter.tag')}
          value={tag}
          onChange={(event) => setTag(event.target.value)}
        />
        <Button type="submit" disabled={disabled || !tag.trim()}>
          {text('reader.tag.add')}
        </Button>
      </PlainForm>
      <LimitNote field={field} limit={MAX_TAG_LENGTH} />
      <div className={css.actions}>
        {action(archived ? 'library.archive' : 'library.unarchive', archived ? Archive : ArchiveRestore, () =>
          run((call, conversation) => call(conversations['conversations.edit'], { conversation, archived })),
        )}
        {hasProjects && action('projects.move', FolderInput, () => ask('move'))}
        {isPrivate
          ? action('projects.lift', LockOpen, () => ask('lift'))
          : action('projects.private.make', Lock, () => ask('private'))}
        {action('library.bulk.export', Download, () => saving.run())}
        {action('library.delete', Trash2, () => setConfirming(true))}
      </div>
      <ShareSelection parts={selected.map(({ id }) => [id])} disabled={disabled} />
      <ErrorNotice error={error} />
      <ErrorNotice error={saving.error} />
      {asked && (
        <ProjectDialog action={asked} conversations={selected.map(({ id }) => id)} done={done} close={() => ask(undefined)} />
      )}
      {confirming && (
        <ConfirmDeletion
          conversations={selected}
          close={() => setConfirming(false)}
          confirm={() => {
            setConfirming(false)
            void run(remove)
          }}
        />
      )}
    </div>
  )
}
