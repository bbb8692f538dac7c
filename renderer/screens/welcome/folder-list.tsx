/** Chooses a folder or a backup on the node's computer. A browser has no dialog that returns a path. */
import { CornerLeftUp, FileArchive, Folder, HardDrive } from 'lucide-react'
import { type ReactNode, useRef, useState } from 'react'
import { firstRun } from '../../../node-core/contract/api/first-run.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { Actions } from '../../components/parts.tsx'
import { Pending } from '../../components/social/controls.tsx'
import { useSnapshot } from '../../queries/api.ts'
import { useProofCheck } from './owner-gate.tsx'
import css from './welcome.module.css'

interface Props {
  hint: string
  /** Labels the button that chooses the open folder. */
  action: string
  busy?: boolean
  /** Also lists the folder's backup files, each of which can be chosen. */
  withBackups?: boolean
  choose(path: string): void
  children?: ReactNode
}

export function FolderList({ hint, action, busy = false, withBackups = false, choose, children }: Props) {
  const text = useText()
  const [trail, setTrail] = useState<string[]>([])
  const heading = useRef<HTMLParagraphElement>(null)
  const path = trail.at(-1)
  const folders = useSnapshot('folders', firstRun['first-run.folders'], { path }, { keepPrevious: true })
  const { data, error, isPlaceholderData } = folders
  useProofCheck(error)
  if (!data)
    return (
      <>
        <Pending error={error} />
        {error && path && <Button onClick={() => setTrail(trail.slice(0, -1))}>{text('welcome.back')}</Button>}
      </>
    )
  const row = (name: string, to: string, Icon: typeof Folder) => (
    <Button
      key={to}
      kind="quiet"
      onClick={() => {
        setTrail([...trail, to])
        heading.current?.focus()
      }}
    >
      <Icon size={16} aria-hidden />
      <bdi>{name}</bdi>
    </Button>
  )
  return (
    <div className={css.section}>
      <Actions>{data.places.map((place) => row(place.name, place.path, HardDrive))}</Actions>
      <p ref={heading} tabIndex={-1} role="status" className={css.path} dir="ltr">
        {data.path}
      </p>
      <div className={css.folders}>
        {data.parent !== null && row(text('welcome.folder.up'), data.parent, CornerLeftUp)}
        {data.folders.map((folder) => row(folder.name, folder.path, Folder))}
        {withBackups &&
          data.backups.map(({ name, path: file }) => (
            <Button key={file} kind="quiet" disabled={isPlaceholderData} onClick={() => choose(file)}>
              <FileArchive size={16} aria-hidden />
              <bdi>{name}</bdi>
            </Button>
          ))}
      </div>
      <p className={css.soft}>{hint}</p>
      {children}
      <Button kind="primary" disabled={busy || isPlaceholderData} onClick={() => choose(data.path)}>
        {action}
      </Button>
    </div>
  )
}
