import { useState } from 'react'
import { Link } from 'wouter'
import { backups } from '../../../../node-core/contract/api/backups.ts'
import { damage } from '../../../../node-core/contract/api/damage.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../../components/button.tsx'
import { FolderField } from '../../../components/forms/folder-field.tsx'
import { ErrorNotice } from '../../../components/notice.tsx'
import { Confirm } from '../../../components/overlays/confirm.tsx'
import { Actions } from '../../../components/parts.tsx'
import { useRead } from '../../../queries/api.ts'
import { useWrite } from '../../../queries/write.ts'
import { PhraseForm } from '../../locked/phrase-form.tsx'
import css from './damage.module.css'

const MAX_LISTED = 10

/** Names the damaged data, and repairs it. It asks for the recovery phrase only if a backup is needed. */
export function DamageRepair({ isDamaged }: { isDamaged: boolean }) {
  const text = useText()
  const { data: list } = useRead(damage['damage.list'], {}, { enabled: isDamaged })
  const { data: schedule } = useRead(backups['backups.schedule'], {}, { enabled: isDamaged })
  const repair = useWrite(damage['damage.repair'])
  const accept = useWrite(damage['damage.accept'], { done: () => close(), failed: () => close() })
  const [step, setStep] = useState<'backup' | 'searched' | 'accept'>()
  const [typedPath, setPath] = useState<string>()
  const path = typedPath ?? schedule?.folder ?? ''
  const close = () => setStep(undefined)
  const error = repair.error ?? accept.error
  const { items = [], total = 0 } = list ?? {}

  if (!isDamaged)
    return (
      (repair.isPending || repair.isDone) && !accept.isPending && !accept.isDone && <p role="status">{text('damage.repaired')}</p>
    )
  return (
    <section className={css.damage} aria-label={text('damage.title')}>
      <h3>{text('damage.title')}</h3>
      <ul>
        {items.slice(0, MAX_LISTED).map(({ kind, title }, at) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: parts have no id, and their rows no state
          <li key={at}>
            {text(`damage.kind.${kind}`)}
            {title && (
              <>
                : <bdi>{title}</bdi>
              </>
            )}
          </li>
        ))}
        {total > MAX_LISTED && <li>{text('damage.more', { count: total - MAX_LISTED })}</li>}
      </ul>
      {step === 'backup' ? (
        <div>
          <FolderField
            label={text('settings.backup.check.path')}
            hint={text('damage.backup.hint')}
            value={path}
            change={setPath}
          />
          <PhraseForm
            action={text('damage.backup')}
            give={(call, phrase) => call(damage['damage.repair'], { backup: { path: path.trim(), phrase } })}
            done={() => setStep('searched')}
            close={close}
          />
        </div>
      ) : repair.isDone ? (
        <>
          <p role="status">{text(step === 'searched' ? 'damage.backup.lacks' : 'damage.left')}</p>
          <Actions>
            <Button kind="primary" onClick={() => setStep('backup')}>
              {text('damage.backup')}
            </Button>
            <Button aria-busy={accept.isPending} onClick={() => setStep('accept')}>
              {text('damage.accept')}
            </Button>
          </Actions>
        </>
      ) : (
        <Actions>
          <Button kind="primary" aria-busy={repair.isPending} onClick={() => repair.run({})}>
            {text('problems.damage.action')}
          </Button>
          {repair.isPending && <progress aria-label={text('problems.damage.action')} />}
        </Actions>
      )}
      <ErrorNotice error={error} />
      {(Boolean(error) || step === 'searched') && <Link href="/restore">{text('restore.title')}</Link>}
      {step === 'accept' && (
        <Confirm
          danger
          title={text('damage.accept')}
          action={text('damage.accept')}
          busy={accept.isPending}
          confirm={() => accept.run({ total })}
          close={close}
        >
          {text('damage.accept.warning')}
        </Confirm>
      )}
    </section>
  )
}
