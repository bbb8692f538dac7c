import { useState } from 'react'
import { useIntl } from 'react-intl'
import { firstRun } from '../../../node-core/contract/api/first-run.ts'
import { recoverySheet, SHEET_NAME } from '../../../node-core/contract/recovery-sheet.ts'
import { useText } from '../../app/language/language.tsx'
import { useRandom } from '../../app/random-context.tsx'
import { Button } from '../../components/button.tsx'
import { handleSubmit } from '../../components/forms/handle-submit.ts'
import { ErrorNotice, Notice } from '../../components/notice.tsx'
import { Actions } from '../../components/parts.tsx'
import { downloadBlob } from '../../components/save-file.ts'
import { Field } from '../../components/social/controls.tsx'
import { useReload, useWrite } from '../../queries/api.ts'
import { useScheduledBackups } from '../../queries/backup.ts'
import { OwnerGate, useOwnerState, useProofCheck } from './owner-gate.tsx'
import { PrintSheet } from './print-sheet.tsx'
import css from './welcome.module.css'

/** One word is asked from each third of the 24. */
const THIRD = 8
const focus = (element: HTMLElement | null): void => element?.focus()
/** Centres the words, so that all of them and the button below are clear of the introduction's fixed footer. */
function reveal(element: HTMLElement | null): void {
  element?.focus({ preventScroll: true })
  element?.scrollIntoView({ block: 'center' })
}

export function BrowserPhrase({ kind }: { kind: 'plain' | 'primary' }) {
  const text = useText()
  const { state } = useOwnerState()
  const [started, setStarted] = useState(false)
  if (started || state === 'elsewhere' || state === 'proven')
    return (
      <OwnerGate>
        <Steps kind={kind} />
      </OwnerGate>
    )
  return (
    <Actions>
      <Button kind={kind} disabled={!state} onClick={() => setStarted(true)}>
        {text('settings.keys.words.app.show')}
      </Button>
    </Actions>
  )
}

function Steps({ kind }: { kind: 'plain' | 'primary' }) {
  const text = useText()
  const random = useRandom()
  const { locale } = useIntl()
  const backups = useScheduledBackups().data?.folder ?? null
  const [asked, setAsked] = useState<number[]>()
  // Not cached: the phrase is forgotten when the screen closes.
  const show = useWrite(firstRun['first-run.phrase'], { onError: useProofCheck(), gcTime: 0 })
  const words = show.data?.phrase.split(' ')
  if (words && asked) return <Check words={words} asked={asked} back={() => setAsked(undefined)} />
  if (!words)
    return (
      <>
        {show.isError && <ErrorNotice error={show.error} />}
        <Actions>
          <Button kind={kind} disabled={show.isPending} onClick={() => show.mutate({})}>
            {text('settings.keys.words.app.show')}
          </Button>
        </Actions>
      </>
    )
  const sheet = recoverySheet(words.join(' '), backups, locale)
  return (
    <>
      <p>{text('welcome.phrase.write')}</p>
      <ol
        ref={reveal}
        tabIndex={-1}
        className={css.words}
        dir="ltr"
        lang="en"
        translate="no"
        aria-label={text('settings.keys.words')}
      >
        {[...words.entries()].map(([index, word]) => (
          <li key={index}>{word}</li>
        ))}
      </ol>
      <Actions>
        <Button kind="primary" onClick={() => setAsked(Array.from(random(3), (byte, third) => third * THIRD + (byte % THIRD)))}>
          {text('settings.keys.words.app.written')}
        </Button>
        <Button onClick={() => downloadBlob(new Blob([sheet]), SHEET_NAME)}>{text('protect.sheet.save')}</Button>
        <PrintSheet sheet={sheet} />
      </Actions>
      <p className={css.soft}>{text('protect.sheet.keep')}</p>
    </>
  )
}

function Check({ words, asked, back }: { words: readonly string[]; asked: readonly number[]; back: () => void }) {
  const text = useText()
  const [wrong, setWrong] = useState<number>()
  const confirm = useWrite(firstRun['first-run.confirm'], {
    onError: useProofCheck(),
    onSuccess: useReload('account', 'status'),
    gcTime: 0,
  })
  return (
    <form
      className={css.identity}
      onSubmit={handleSubmit((event) => {
        const typed = new FormData(event.currentTarget)
        const mistake = asked.find(
          (index) =>
            String(typed.get(String(index)))
              .trim()
              .toLowerCase() !== words[index],
        )
        setWrong(mistake)
        if (mistake === undefined) confirm.mutate({ phrase: words.join(' ') })
      })}
    >
      <p>{text('welcome.phrase.check')}</p>
      {asked.map((index, place) => (
        <Field
          key={index}
          ref={place === 0 ? focus : undefined}
          required
          name={String(index)}
          dir="ltr"
          spellCheck={false}
          autoCapitalize="none"
          label={text('welcome.phrase.word', { number: index + 1 })}
        />
      ))}
      {wrong !== undefined && (
        <Notice kind="danger">
          <p>{text('welcome.phrase.wrong', { number: wrong + 1 })}</p>
        </Notice>
      )}
      {confirm.isError && <ErrorNotice error={confirm.error} />}
      <Actions>
        <Button kind="primary" type="submit" disabled={confirm.isPending}>
          {text('settings.keys.words.app.confirm')}
        </Button>
        <Button onClick={back}>{text('welcome.phrase.again')}</Button>
      </Actions>
    </form>
  )
}
