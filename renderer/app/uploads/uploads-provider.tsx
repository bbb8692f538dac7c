import { lazy, type ReactNode, Suspense, useEffect, useRef, useState } from 'react'
import { useLocation } from 'wouter'
import type { ImportId } from '../../../node-core/contract/ids.ts'
import { isWatchedSessionImport } from '../../../node-core/contract/library/import-notifications.ts'
import { importResult } from '../../components/format/import-result.ts'
import { useToast } from '../../components/overlays/toasts.tsx'
import { type ImportRun, isInProgress, useImports, useImportsChanged } from '../../queries/library/imports.ts'
import { useClient } from '../client-context.tsx'
import { useHost } from '../host-context.tsx'
import { useText } from '../language/language.tsx'
import { DropAnywhere } from './drop-anywhere.tsx'
import { askingAboutInvites, type InviteFile } from './invite-files.ts'
import { createUploads } from './uploads.ts'
import { PrivateImportsContext, UploadsContext, useUploads } from './uploads-context.tsx'

const InviteFileDialog = lazy(() => import('../../screens/network/invite-file-dialog.tsx'))

/** Runs uploads across screens, accepts dropped files and announces finished imports. */
export function UploadsProvider({ children }: { children: ReactNode }) {
  const client = useClient()
  const changed = useRef(useImportsChanged()).current
  const [expected] = useState(() => new Set<ImportId>())
  const host = useHost()
  const [invite, setInvite] = useState<InviteFile>()
  const privateImports = useState(false)
  const isPrivate = useRef(false)
  isPrivate.current = privateImports[0]
  const [uploads] = useState(() => {
    const arrived = (run: Pick<ImportRun, 'id'>) => {
      expected.add(run.id)
      return changed()
    }
    return askingAboutInvites(
      createUploads(client, arrived, host.openFiles, () => isPrivate.current),
      setInvite,
    )
  })
  return (
    <UploadsContext value={uploads}>
      <UnloadGuard />
      <ImportAnnouncer expected={expected} />
      <PrivateImportsContext value={privateImports}>
        {children}
        <DropAnywhere />
        <Suspense>{invite && <InviteFileDialog {...invite} close={() => setInvite(undefined)} />}</Suspense>
      </PrivateImportsContext>
    </UploadsContext>
  )
}

/** Prompts before closing the page during an upload. */
function UnloadGuard() {
  const [uploads] = useUploads()
  const busy = uploads.some(({ state }) => state !== 'failed')
  useEffect(() => {
    if (!busy) return
    const ask = (event: BeforeUnloadEvent) => event.preventDefault()
    window.addEventListener('beforeunload', ask)
    return () => window.removeEventListener('beforeunload', ask)
  }, [busy])
  return null
}

/** Whether the screen shows this import's result. A row in the import list does not count. */
const showsImport = (path: string, id: ImportId): boolean => path === `/import/${id}` || path === '/welcome'

/** Announces finished imports with a toast, or only to screen readers if the result is already visible. */
function ImportAnnouncer({ expected }: { expected: Set<ImportId> }) {
  const text = useText()
  const toast = useToast()
  const { runs } = useImports()
  const [path, navigate] = useLocation()
  const where = useRef(path)
  where.current = path
  const [announcement, setAnnouncement] = useState('')
  useEffect(() => {
    const say = (run: ImportRun) => {
      const { id, name, state, unreadable = 0, deleted } = run
      if (state !== 'done' && state !== 'failed') return
      if (state === 'done' && isWatchedSessionImport(run)) return
      if (run.error?.choices) {
        const [to, words] = [`/import/${id}`, text('imports.speakers.waiting')]
        if (where.current === '/import') navigate(to)
        else if (where.current !== to) toast({ words: name, link: { to, words } })
        return
      }
      const result = text(`imports.toast.${unreadable > 0 ? 'partial' : state}`, {
        name,
        result: importResult(run, text),
        unreadable,
      })
      const words = deleted ? `${result} ${text('library.deleted.left-out', { count: deleted })}` : result
      if (showsImport(where.current, id)) setAnnouncement(words)
      else toast({ words, link: { to: `/import/${id}`, words: text('imports.toast.report') } })
    }
    for (const run of runs ?? []) {
      if (isInProgress(run)) expected.add(run.id)
      else if (expected.delete(run.id)) say(run)
    }
  }, [runs, expected, text, toast, navigate])
  return (
    <p className="visually-hidden" role="status">
      {announcement}
    </p>
  )
}
