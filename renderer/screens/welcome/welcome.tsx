/**
 * The first run asks one thing on each screen: a name, any agents and a conversation. Once there is something to lose, a backup
 * folder and the recovery phrase follow. All are optional.
 */

import { ClipboardPaste, Import } from 'lucide-react'
import { lazy, type ReactNode, Suspense, useEffect, useRef, useState } from 'react'
import { Link, useLocation, useSearch } from 'wouter'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { useText } from '../../app/language/language.tsx'
import { usePreference } from '../../app/preferences-context.tsx'
import { WhoReads } from '../../components/assistants/who-reads.tsx'
import { Button } from '../../components/button.tsx'
import { useLatch } from '../../components/hooks/use-latch.ts'
import { Page } from '../../components/page.tsx'
import type { MessageId } from '../../messages/shape.ts'
import { useAccount } from '../../queries/account.ts'
import { useReaders, useSetupPlan } from '../../queries/agents.ts'
import { useBackupsApply } from '../../queries/applies.ts'
import { useScheduledBackups } from '../../queries/backup.ts'
import { useRole } from '../../queries/hosting.ts'
import { useImports } from '../../queries/library/imports.ts'
import { PasteAndShare } from '../imports/paste-and-share.tsx'
import { MakeBackup } from '../settings/data/make-backup.tsx'
import { PhraseSteps } from '../settings/keys/phrase-steps.tsx'
import { isSetUp, RecallOffer } from '../settings/recall-offer.tsx'
import { BackupFolder } from './backup-folder.tsx'
import { ChatsStep } from './chats-step.tsx'
import { IdentityStep } from './identity-step.tsx'
import css from './welcome.module.css'

const ShareDialog = lazy(() => import('../../components/social/sharing/share-dialog.tsx'))

const titles = {
  name: 'welcome.identity.title',
  agents: 'recall.title',
  paste: 'welcome.paste.title',
  import: 'welcome.chats.title',
  phrase: 'welcome.phrase',
  backup: 'welcome.backup',
} as const satisfies Record<string, MessageId>
type Step = keyof typeof titles
const isStep = (name: string | null): name is Step => Object.hasOwn(titles, name ?? '')
const pathOf = (step: Step): string => (step === 'name' ? '/welcome' : `/welcome?step=${step}`)

export default function Welcome() {
  const text = useText()
  const [, go] = useLocation()
  const [{ welcomed }, change] = usePreference()
  const asked = new URLSearchParams(useSearch()).get('step')
  const step = isStep(asked) ? asked : 'name'
  const { runs } = useImports()
  const { data: account } = useAccount()
  const { data: plan, isLoading, refetch } = useSetupPlan()
  const hasFolder = Boolean(useScheduledBackups().data?.folder)
  const [pasted, setPasted] = useState<ConversationId>()
  const [hasAnswered, setAnswered] = useState(false)
  const title = useRef<HTMLHeadingElement>(null)
  const paste = useRef<HTMLDivElement>(null)
  const shown = useRef(step)
  const hasAgents = useLatch(step === 'agents' || (plan && !isSetUp(plan)))
  const hasBackups = useLatch(useBackupsApply() || step === 'backup' || step === 'phrase')
  const applies: Partial<Record<Step, boolean>> = { agents: hasAgents, backup: hasBackups, phrase: hasBackups }
  const steps = (['name', 'agents', 'paste', 'backup', 'phrase'] as const).filter((one) => applies[one] !== false)
  const afterChats = hasBackups ? 'backup' : undefined

  // Screen readers announce the step when its heading takes the focus.
  useEffect(() => {
    if (shown.current === step) return
    shown.current = step
    document.getElementById('main')?.scrollTo({ top: 0 })
    title.current?.focus({ preventScroll: true })
  }, [step])
  useEffect(() => {
    if (step === 'paste') paste.current?.querySelector('textarea')?.focus()
  }, [step])
  // Past the first screen, the library no longer leads back to it.
  useEffect(() => {
    if (step !== 'name' && !welcomed) change({ welcomed: true })
  }, [step, welcomed, change])

  function finish(path: string): void {
    change({ welcomed: true })
    go(path)
  }
  async function leaveName(): Promise<void> {
    const found = isLoading ? (await refetch({ cancelRefetch: false })).data : plan
    // The user may have skipped the introduction meanwhile.
    if (title.current) go(pathOf(found && !isSetUp(found) ? 'agents' : 'paste'))
  }
  /** The step's own button is the filled one, until the step is done. */
  const buttons = (back: Step, next: Step | undefined, isDone = false, isFilled = isDone): ReactNode => (
    <div className={css.actions} data-step-actions>
      <Button kind="quiet" className={css.skip} onClick={() => go(pathOf(back))}>
        {text('welcome.back')}
      </Button>
      <Button kind={isFilled ? 'primary' : 'plain'} onClick={() => (next ? go(pathOf(next)) : finish('/'))}>
        {text(!next ? 'welcome.finish' : isDone ? 'welcome.next' : 'welcome.skip')}
      </Button>
    </div>
  )
  return (
    <Page>
      <header className={css.head}>
        <StepCount at={steps.indexOf(step === 'import' ? 'paste' : step)} count={isLoading ? undefined : steps.length} />
        <h1 className={css.title} ref={title} tabIndex={-1}>
          {text(titles[step])}
        </h1>
      </header>
      {step === 'name' && <IdentityStep next={() => void leaveName()} finish={finish} />}
      {step === 'agents' && (
        <div className={css.first}>
          {plan && <RecallOffer plan={plan} kind="primary" done={() => setAnswered(true)} />}
          {buttons('name', 'paste', hasAnswered || (plan && isSetUp(plan)))}
        </div>
      )}
      {step === 'paste' && (
        <div ref={paste} className={css.first}>
          <PasteLead />
          <Ways chosen={step} />
          <PasteAndShare kind="primary" saved={setPasted} />
          {buttons('name', afterChats)}
        </div>
      )}
      {step === 'import' && (
        <>
          <ChatsStep>
            <Ways chosen={step} />
          </ChatsStep>
          {buttons('name', afterChats, Boolean(runs?.length), false)}
        </>
      )}
      {step === 'phrase' && (
        <div className={css.first}>
          <p className={css.lead} aria-live="polite">
            {text(account?.phraseConfirmed ? 'welcome.phrase.confirmed' : 'welcome.phrase.text')}
          </p>
          {account && !account.phraseConfirmed && <PhraseSteps kind="primary" />}
          {buttons('backup', undefined, account?.phraseConfirmed)}
        </div>
      )}
      {step === 'backup' && (
        <div className={css.first}>
          <p className={css.lead}>
            {text('protect.lead')} {text('welcome.backup.text')}
          </p>
          <BackupFolder kind="primary" />
          <MakeBackup kind="plain" />
          {buttons('paste', 'phrase', hasFolder)}
        </div>
      )}
      <Suspense>
        {pasted && (
          <ShareDialog
            initial={{ items: [pasted] }}
            share={undefined}
            close={() => {
              setPasted(undefined)
              go(pathOf('backup'))
            }}
          />
        )}
      </Suspense>
    </Page>
  )
}

/** `at` counts from 0. It keeps its place while `count` is not known. */
function StepCount({ at, count }: { at: number; count: number | undefined }) {
  const text = useText()
  if (count === undefined) return <p className={css.count} />
  return (
    <p className={css.count}>
      <span aria-hidden>
        {Array.from({ length: count }, (_, n) => n).map((n) => (
          <i key={n} data-reached={n <= at || undefined} />
        ))}
      </span>
      {text('welcome.step', { step: at + 1, count })}
    </p>
  )
}

/** The two ways to bring in conversations. */
function Ways({ chosen }: { chosen: Step }) {
  const text = useText()
  return (
    <div className={css.ways}>
      <Link href={pathOf('paste')} aria-current={chosen === 'paste' && 'step'}>
        <ClipboardPaste size={20} aria-hidden />
        {text('welcome.paste.one')}
      </Link>
      <Link href={pathOf('import')} aria-current={chosen === 'import' && 'step'}>
        <Import size={20} aria-hidden />
        {text('welcome.paste.all')}
      </Link>
    </div>
  )
}

/** A pasted chat is no coding session, so only those who read everything get it. */
function PasteLead() {
  const text = useText()
  const { readers } = useReaders()
  const wide = readers?.filter(({ reads, isLimited }) => reads === 'all' && !isLimited) ?? []
  const role = useRole().data?.role
  return (
    <div className={css.lead}>
      {role === 'user' && <p>{text('hosting.stored')}</p>}
      {wide.length > 0 ? <WhoReads readers={wide} /> : role === 'operator' && <p>{text('welcome.paste.text')}</p>}
    </div>
  )
}
