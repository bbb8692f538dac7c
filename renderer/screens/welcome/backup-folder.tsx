import { type ReactNode, useState } from 'react'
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
import { useItems } from '../../queries/api.ts'
import { useScheduledBackups } from '../../queries/backup.ts'
import { useWrite } from '../../queries/write.ts'
import { FolderList } from './folder-list.tsx'
import { OwnerGate, useOwnerState } from './owner-gate.tsx'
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
            <FolderForBackups chosen={() => setBrowsing(false)} />
          </OwnerGate>
          <div className={dialog.actions}>
            <Button onClick={() => setBrowsing(false)}>{text('app.cancel')}</Button>
          </div>
        </Modal>
      )}
    </>
  )
}

function FolderForBackups({ chosen }: { chosen: () => void }) {
  const text = useText()
  const use = useWrite(firstRun['first-run.back-up'], { done: chosen })
  return (
    <FolderList
      hint={text('welcome.folder.hint')}
      action={text('welcome.folder.use')}
      busy={use.isPending}
      choose={(path) => use.run({ path })}
    >
      <ErrorNotice error={use.error} />
    </FolderList>
  )
}
