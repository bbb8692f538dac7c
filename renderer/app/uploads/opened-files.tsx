import { lazy, Suspense, useEffect, useState } from 'react'
import type { ShellInput, ShellOutput } from '../../../node-core/contract/desktop/shell.ts'
import { useWrite } from '../../queries/write.ts'
import { useHost } from '../host-context.tsx'
import { usePrivateImports } from './uploads-context.tsx'

const ReadersDialog = lazy(() => import('./readers-dialog.tsx'))

/** Asks about the files that the operating system passed to the desktop app, also those that came while it was locked. */
export function OpenedFiles() {
  const host = useHost()
  const [isPrivate] = usePrivateImports()
  const [files, setFiles] = useState<ShellOutput<'files.waiting'>>([])
  const send = useWrite((_, input: ShellInput<'files.answer'>) => host.call('files.answer', input), { reload: false })
  useEffect(() => {
    // biome-ignore lint/plugin: a read that the shell's event repeats.
    const load = () => void host.call('files.waiting', undefined).then(setFiles, () => {})
    load()
    return host.on(({ type }) => type === 'files-waiting' && load())
  }, [host])
  if (files.length === 0) return null
  function answer(choice: 'import' | 'private' | 'cancel'): void {
    setFiles([])
    void send.run({ ids: files.map(({ id }) => id), choice })
  }
  return (
    <Suspense>
      <ReadersDialog files={files} start={() => answer(isPrivate ? 'private' : 'import')} close={() => answer('cancel')} />
    </Suspense>
  )
}
