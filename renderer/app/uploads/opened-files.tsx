import { lazy, Suspense, useEffect, useState } from 'react'
import type { ShellOutput } from '../../../node-core/contract/desktop/shell.ts'
import { useHost } from '../host-context.tsx'
import { usePrivateImports } from './uploads-context.tsx'

const ReadersDialog = lazy(() => import('./readers-dialog.tsx'))

/** Asks about the files that the operating system passed to the desktop app, also those that came while it was locked. */
export function OpenedFiles() {
  const host = useHost()
  const [isPrivate] = usePrivateImports()
  const [files, setFiles] = useState<ShellOutput<'files.waiting'>>([])
  useEffect(() => {
    const load = () => void host.call('files.waiting', undefined).then(setFiles, () => {})
    load()
    return host.on(({ type }) => type === 'files-waiting' && load())
  }, [host])
  if (files.length === 0) return null
  function answer(choice: 'import' | 'private' | 'cancel'): void {
    setFiles([])
    void host.call('files.answer', { ids: files.map(({ id }) => id), choice })
  }
  return (
    <Suspense>
      <ReadersDialog files={files} start={() => answer(isPrivate ? 'private' : 'import')} close={() => answer('cancel')} />
    </Suspense>
  )
}
