/** Onboarding: name, invite and network, import, recovery, then sharing. Shown once, and every step is optional. */
import { type ReactNode, type Ref, useEffect, useRef } from 'react'
import { useLocation } from 'wouter'
import { useEntryState } from '../../app/entry-state.ts'
import { useText } from '../../app/language/language.tsx'
import { usePreference } from '../../app/preferences-context.tsx'
import { Button } from '../../components/button.tsx'
import { Page } from '../../components/page.tsx'
import type { MessageId } from '../../messages/shape.ts'
import { useImports } from '../../queries/library/imports.ts'
import { BackupStep } from './backup-step.tsx'
import { ChatsStep } from './chats-step.tsx'
import { IdentityStep, type Leave, OtherStarts } from './identity-step.tsx'
import { StartStep } from './start-step.tsx'
import css from './welcome.module.css'

interface Step {
  readonly name: MessageId
  readonly title: MessageId
  readonly content: (move: (to: number) => void, finish: (path: string) => void, leave: Ref<Leave>) => ReactNode
}
const chats = 1
const steps: readonly Step[] = [
  {
    name: 'welcome.identity',
    title: 'welcome.identity.title',
    content: (move, finish, leave) => (
      <>
        <IdentityStep ref={leave} next={() => move(chats)} finish={finish} />
        <OtherStarts />
      </>
    ),
  },
  { name: 'welcome.chats', title: 'welcome.chats.title', content: () => <ChatsStep /> },
  { name: 'welcome.safe', title: 'welcome.safe.title', content: () => <BackupStep /> },
  { name: 'welcome.start', title: 'welcome.start.title', content: (move) => <StartStep toImport={() => move(chats)} /> },
]

export default function Welcome() {
  const text = useText()
  const [, go] = useLocation()
  const [, change] = usePreference()
  const [at, setAt] = useEntryState('step', 0)
  const { runs } = useImports()
  const title = useRef<HTMLHeadingElement>(null)
  const moved = useRef(false)
  const leave = useRef<Leave>(null)
  const last = steps.length - 1
  const step = steps[at]

  // Scroll to the top and focus the heading so screen readers announce the step.
  useEffect(() => {
    if (!moved.current || at < 0) return
    document.getElementById('main')?.scrollTo({ top: 0 })
    title.current?.focus({ preventScroll: true })
  }, [at])

  const move = (to: number) => {
    moved.current = true
    setAt(to)
  }
  const finish = (path: string) => {
    change({ welcomed: true })
    go(path)
  }
  if (!step) return null
  return (
    <Page>
      <ol className={css.steps} aria-label={text('welcome.steps')}>
        {steps.map(({ name }, index) => (
          <li key={name} data-done={index < at || undefined} aria-current={index === at ? 'step' : undefined}>
            <button type="button" onClick={() => (leave.current ? leave.current(() => move(index)) : move(index))}>
              <span>{text(name)}</span>
            </button>
          </li>
        ))}
      </ol>
      <h1 className={css.title} ref={title} tabIndex={-1}>
        {text(step.title)}
      </h1>
      {step.content(move, finish, leave)}
      {at > 0 && (
        <div className={css.actions}>
          <Button onClick={() => move(at - 1)}>{text('welcome.back')}</Button>
          <Button kind="primary" onClick={() => (at < last ? move(at + 1) : finish('/'))}>
            {text(at === last ? 'welcome.finish' : at === chats && runs?.length === 0 ? 'welcome.skip' : 'welcome.next')}
          </Button>
        </div>
      )}
    </Page>
  )
}
