/** The parts of signing up and signing in with a recovery phrase. */
import { entropyToMnemonic } from '@scure/bip39'
import { wordlist } from '@scure/bip39/wordlists/english.js'
import { type ReactNode, useState } from 'react'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { useText } from '../../app/language/language.tsx'
import { useRandom } from '../../app/random-context.tsx'
import { Button } from '../../components/button.tsx'
import { PlainForm } from '../../components/forms/form.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { useWrite } from '../../queries/write.ts'
import css from './hosted-entry.module.css'

/** Keeps secrets away from spell checkers and form history. */
export const secret = { autoComplete: 'off', autoCapitalize: 'none', spellCheck: false, dir: 'ltr', required: true } as const
const focus = (heading: HTMLElement | null): void => heading?.focus()

export function useNewPhrase(): readonly string[] {
  const random = useRandom()
  return useState(() => entropyToMnemonic(random(32), wordlist).split(' '))[0]
}

export function PhraseWords({ words }: { words: readonly string[] }) {
  const text = useText()
  return (
    <ol className={css.words} dir="ltr" lang="en" translate="no" aria-label={text('hosting.phrase')}>
      {words.map((word, index) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: a word can occur twice, and the list never changes
        <li key={index}>{word}</li>
      ))}
    </ol>
  )
}

export function Step(props: {
  title: string
  lead: string
  submit: string
  action(form: FormData): Promise<void>
  children: ReactNode
}) {
  const text = useText()
  const { run, isPending, error } = useWrite((_, form: FormData) => props.action(form))
  return (
    <>
      <h1 ref={focus} tabIndex={-1} className={css.title}>
        {props.title}
      </h1>
      <p>{props.lead}</p>
      <PlainForm className={css.form} busy={isPending} onSubmit={(form) => run(new FormData(form))}>
        {props.children}
        <ErrorNotice error={error} words={isVivimError(error, 'not-found') && text('hosting.sign-in.unknown')} />
        <Button kind="primary" type="submit" aria-busy={isPending}>
          {props.submit}
        </Button>
      </PlainForm>
    </>
  )
}
