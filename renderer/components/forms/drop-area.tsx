import { useRef } from 'react'
import { useHost } from '../../app/host-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { type Picked, pickFiles, pickFolder } from '../../app/uploads/picking.ts'
import { usePrivateImports, useUploads } from '../../app/uploads/uploads-context.tsx'
import { useImportsChanged } from '../../queries/library/imports.ts'
import { useWrite } from '../../queries/write.ts'
import { Button } from '../button.tsx'
import { useIsTouch } from '../hooks/use-media.ts'
import css from './drop-area.module.css'

/** Supported by all browsers but missing from React's types. */
const wholeFolders = { webkitdirectory: '' }

interface DropAreaProps {
  restores?: boolean
  /** Another button on the screen is the filled one. */
  isSecondary?: boolean
  chosen?: () => void
}

/** File and folder pickers for imports. Drops are handled window-wide. A phone has neither drops nor folders. */
export function DropArea({ restores = false, isSecondary = false, chosen }: DropAreaProps) {
  const text = useText()
  const [, uploads] = useUploads()
  const [isPrivate] = usePrivateImports()
  const files = useRef<HTMLInputElement>(null)
  const folder = useRef<HTMLInputElement>(null)
  const host = useHost()
  const isTouch = useIsTouch()
  const changed = useImportsChanged()
  function add(picked: readonly Picked[]): void {
    uploads.add(picked.map((one) => ({ ...one, restores })))
    chosen?.()
  }
  const pickInShell = useWrite(
    (_, kind: 'files' | 'folder') => host.call('files.choose', { kind, ...(isPrivate && { private: true }) }),
    {
      answered: ({ invite }) => (invite ? uploads.add(pickFiles([new File([invite.html], invite.name)])) : changed()),
      reload: false,
    },
  )
  /** Desktop imports by path through a native dialog. Browsers upload the files. */
  const choose = (kind: 'files' | 'folder', field: HTMLInputElement | null) => {
    if (restores || !host.offers('files.choose')) return field?.click()
    void pickInShell.run(kind)
  }
  return (
    <div className={css.area} data-restores={restores || undefined}>
      {!restores && <p className={css.lead}>{text(isTouch ? 'imports.area.touch' : 'imports.area')}</p>}
      <p className={css.what}>
        {text(restores ? 'library.deleted.choose' : isTouch ? 'imports.area.touch.what' : 'imports.drop.what')}
      </p>
      <div className={css.actions}>
        <Button kind={isTouch || isSecondary ? 'plain' : 'primary'} onClick={() => choose('files', files.current)}>
          {text('imports.choose.files')}
        </Button>
        {!isTouch && <Button onClick={() => choose('folder', folder.current)}>{text('imports.choose.folder')}</Button>}
      </div>
      <input
        ref={files}
        type="file"
        multiple
        hidden
        data-kind="files"
        onChange={({ currentTarget }) => {
          add(pickFiles([...(currentTarget.files ?? [])]))
          // The same file can be chosen again.
          currentTarget.value = ''
        }}
      />
      <input
        ref={folder}
        type="file"
        {...wholeFolders}
        hidden
        data-kind="folder"
        onChange={({ currentTarget }) => {
          add(pickFolder([...(currentTarget.files ?? [])]))
          currentTarget.value = ''
        }}
      />
    </div>
  )
}
