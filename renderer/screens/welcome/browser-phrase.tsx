import { useState } from 'react'
import { useIntl } from 'react-intl'
import { firstRun } from '../../../node-core/contract/api/first-run.ts'
import { recoverySheet, SHEET_NAME } from '../../../node-core/contract/recovery-sheet.ts'
import { useText } from '../../app/language/language.tsx'
import { useRandom } from '../../app/random-context.tsx'
import { Button } from '../../components/button.tsx'
import { InputError } from '../../components/errors.ts'
import { Field } from '../../components/forms/fields.tsx'
import { Form } from '../../components/forms/form.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { Actions } from '../../components/parts.tsx'
import { downloadBlob } from '../../components/save-file.ts'
import { useScheduledBackups } from '../../queries/backup.ts'
import { useWrite } from '../../queries/write.ts'
import { OwnerGate, useOwnerState } from './owner-gate.tsx'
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
  const show = useWrite(firstRun['first-run.phrase'])
  const words = show.answer?.phrase.split(' ')
  if (words && asked) return <Check words={words} asked={asked} back={() => setAsked(undefined)} />
  if (!words)
    return (
      <>
        <ErrorNotice error={show.error} />
        <Actions>
          <Button kind={kind} aria-busy={show.isPending} onClick={() => show.run({})}>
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
  return (
    <div className={css.identity}>
      <Form
        submit={text('settings.keys.words.app.confirm')}
        action={async (call, field) => {
          const wrong = asked.find((index) => field(String(index)).toLowerCase() !== words[index])
          if (wrong !== undefined) throw new InputError(text('welcome.phrase.wrong', { number: wrong + 1 }))
          await call(firstRun['first-run.confirm'], { phrase: words.join(' ') })
        }}
        buttons={<Button onClick={back}>{text('welcome.phrase.again')}</Button>}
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
      </Form>
    </div>
  )
}
