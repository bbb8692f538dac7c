/** Leads from “Nothing from ChatGPT for 2 weeks” to an imported export. */
import { ExternalLink } from 'lucide-react'
import { useState } from 'react'
import { Link } from 'wouter'
import { watching } from '../../../../node-core/contract/api/library/watching.ts'
import type { Source } from '../../../../node-core/contract/content.ts'
import { sourceFacts } from '../../../../node-core/contract/library/sources.ts'
import { useText } from '../../../app/language/language.tsx'
import { useIsOwnComputer } from '../../../app/own-computer.ts'
import buttons from '../../../components/button.module.css'
import { Button } from '../../../components/button.tsx'
import { importResult } from '../../../components/format/import-result.ts'
import { sourceName } from '../../../components/format/source-name.ts'
import { DropArea } from '../../../components/forms/drop-area.tsx'
import { ErrorNotice, Notice } from '../../../components/notice.tsx'
import dialog from '../../../components/overlays/dialog.module.css'
import { Modal } from '../../../components/overlays/modal.tsx'
import { Actions } from '../../../components/parts.tsx'
import type { MessageId } from '../../../messages/shape.ts'
import { useImports } from '../../../queries/library/imports.ts'
import { useFolderSuggestions, useWatchedFolders } from '../../../queries/library/watching.ts'
import { useWrite } from '../../../queries/write.ts'
import { ActiveImports } from '../../imports/active-imports.tsx'
import css from './home.module.css'

export default function UpdateDialog({ source, close }: { source: Source; close(): void }) {
  const text = useText()
  const service = sourceName(source, text)
  const { messages = [], page } = sourceFacts.find((one) => one.source === source)?.steps ?? {}
  const { runs = [] } = useImports()
  const [earlier] = useState(() => new Set(runs.map(({ id }) => id)))
  const done = runs.find(({ id, state, download, watched }) => !earlier.has(id) && state === 'done' && (download || !watched))
  return (
    <Modal title={text('imports.update.title', { service })} close={close}>
      {done ? (
        <Notice>
          <p role="status">
            {text('imports.toast.done', { name: done.name, result: importResult(done, text) })}{' '}
            <Link href={`/import/${done.id}`}>{text('imports.toast.report')}</Link>
          </p>
        </Notice>
      ) : (
        <>
          <ol className={css.steps}>
            {messages.map((step) => (
              <li key={step}>{text(`imports.steps.${step}` as MessageId)}</li>
            ))}
          </ol>
          {page && (
            <Actions>
              <a href={page} target="_blank" rel="noopener noreferrer" className={`${buttons['button']} ${buttons['primary']}`}>
                {text('imports.steps.open', { service })}
                <ExternalLink size={16} aria-hidden />
              </a>
            </Actions>
          )}
          <WatchDownloads />
          <DropArea isSecondary={page !== undefined} />
          <ActiveImports />
        </>
      )}
      <div className={dialog.actions}>
        <Button onClick={close}>{text('app.done')}</Button>
      </div>
    </Modal>
  )
}

/** A phone's or another computer's downloads never reach the node's folder. */
function WatchDownloads() {
  const text = useText()
  const folders = useWatchedFolders().data
  const downloads = useFolderSuggestions().data?.find(({ program }) => program === 'downloads')
  const watch = useWrite(watching['watching.set'])
  if (!useIsOwnComputer() || !folders || !downloads) return null
  const { path, kind } = downloads
  const watched = folders.find((folder) => folder.path === path)
  if (watched?.trouble) return <Notice kind="warning">{text(`error.${watched.trouble.code}`)}</Notice>
  return (
    <Notice>
      <p role="status">{text(watched ? 'imports.update.watching' : 'imports.update.watch.offer')}</p>
      {!watched && (
        <Actions>
          <Button aria-busy={watch.isPending} onClick={() => watch.run({ path, kind, given: false })}>
            {text('imports.update.watch')}
          </Button>
        </Actions>
      )}
      <ErrorNotice error={watch.error} />
    </Notice>
  )
}
