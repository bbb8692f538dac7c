import { CornerLeftUp, Folder, HardDrive } from 'lucide-react'
import { type ReactNode, useRef, useState } from 'react'
import { Link } from 'wouter'
import { backups } from '../../../node-core/contract/api/backups.ts'
import { firstRun } from '../../../node-core/contract/api/first-run.ts'
import { useHost } from '../../app/host-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import dialog from '../../components/overlays/dialog.module.css'
import { Modal } from '../../components/overlays/modal.tsx'
import { Actions } from '../../components/parts.tsx'
import { Pending } from '../../components/social/controls.tsx'
import { useItems, useSnapshot } from '../../queries/api.ts'
import { useScheduledBackups } from '../../queries/backup.ts'
import { useWrite } from '../../queries/write.ts'
import { OwnerGate, useOwnerState, useProofCheck } from './owner-gate.tsx'
import css from './welcome.module.css'

/** `kind` is that of the first button, until a folder is chosen. `children` are further buttons. */
export function BackupFolder({ kind = 'plain', children }: { kind?: 'plain' | 'primary'; children?: ReactNode }) {
  const text = useText()
  const host = useHost()
  const { state } = useOwnerState()
  const { data: plan } = useScheduledBackups()
  // Without a folder, the desktop app asks for one.
  const choose = useWrite(async (call, given: string | undefined) => {
    const folder = given ?? (await host.call('folders.choose', undefined)).path
    if (folder !== null && plan) await call(backups['backups.set-schedule'], { folder, every: plan.every, keep: plan.keep })
  })
  const { isPending: pending, error } = choose
  const [browsing, setBrowsing] = useState(false)
  const places = useItems(backups['backups.places'], { enabled: plan?.folder === null, fresh: true }).data
  const isNative = host.offers('folders.choose')
  if (!plan) return null
  const mayBrowse = isNative || (state && state !== 'elsewhere')
  return (
    <>
      <p role="status">
        {text(plan.folder === null ? 'welcome.folder.text' : 'welcome.folder.chosen')}{' '}
        {plan.folder !== null && (
          <bdi dir="ltr" className={css.path}>
            {plan.folder}
          </bdi>
        )}
      </p>
      <ErrorNotice error={error} />
      <Actions>
        {plan.folder === null &&
          places?.map(({ name, path }, at) => (
            <Button key={path} kind={at === 0 ? kind : 'plain'} title={path} disabled={pending} onClick={() => choose.run(path)}>
              {text('protect.place', { name })}
            </Button>
          ))}
        {mayBrowse ? (
          <Button
            kind={plan.folder === null && places?.length === 0 ? kind : 'plain'}
            disabled={pending}
            onClick={() => (isNative ? choose.run(undefined) : setBrowsing(true))}
          >
            {text(plan.folder === null ? 'welcome.folder' : 'welcome.folder.change')}
          </Button>
        ) : (
          <Link href="/settings/backup">{text('problems.backup-old.action')}</Link>
        )}
        {children}
      </Actions>
      {browsing && (
        <Modal title={text('welcome.folder')} close={() => setBrowsing(false)}>
          <OwnerGate>
            <FolderList chosen={() => setBrowsing(false)} />
          </OwnerGate>
          <div className={dialog.actions}>
            <Button onClick={() => setBrowsing(false)}>{text('app.cancel')}</Button>
          </div>
        </Modal>
      )}
    </>
  )
}

function FolderList({ chosen }: { chosen: () => void }) {
  const text = useText()
  const [trail, setTrail] = useState<string[]>([])
  const heading = useRef<HTMLParagraphElement>(null)
  const path = trail.at(-1)
  const folders = useSnapshot('folders', firstRun['first-run.folders'], { path }, { keepPrevious: true })
  const { data, error, isPlaceholderData } = folders
  useProofCheck(error)
  const use = useWrite(firstRun['first-run.back-up'], { done: chosen })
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
      </div>
      <p className={css.soft}>{text('welcome.folder.hint')}</p>
      <ErrorNotice error={use.error} />
      <Button kind="primary" disabled={use.isPending || isPlaceholderData} onClick={() => use.run({ path: data.path })}>
        {text('welcome.folder.use')}
      </Button>
    </div>
  )
}
