/** Sign-up with an invite code and sign-in with the recovery phrase, on a node that hosts accounts. */
import { entropyToMnemonic } from '@scure/bip39'
import { wordlist } from '@scure/bip39/wordlists/english.js'
import { type ReactNode, useState } from 'react'
import { hosting } from '../../../node-core/contract/api/hosting.ts'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { useText } from '../../app/language/language.tsx'
import { useRandom } from '../../app/random-context.tsx'
import type { Session } from '../../app/session/session.ts'
import { requestJson } from '../../client.ts'
import { Button } from '../../components/button.tsx'
import fields from '../../components/forms/fields.module.css'
import { handleSubmit } from '../../components/forms/handle-submit.ts'
import { ErrorNotice, Notice } from '../../components/notice.tsx'
import { Gate } from './gate.tsx'
import css from './hosted-entry.module.css'

interface Props {
  session: Session
  /** The invite code from the URL. */
  code: string | undefined
  /** Switches to sign-in links and pairing. */
  otherWays(): void
}

/** Keeps secrets away from spell checkers and form history. */
const secret = { autoComplete: 'off', autoCapitalize: 'none', spellCheck: false, dir: 'ltr', required: true } as const
const focus = (heading: HTMLElement | null): void => heading?.focus()

async function enter(session: Session, { link }: { link: string }): Promise<void> {
  history.replaceState(history.state, '', '/')
  await session.start({ link: link.slice(link.indexOf('=') + 1) })
}

export default function HostedEntry({ session, code, otherWays }: Props) {
  const text = useText()
  const [signingUp, setSigningUp] = useState(code !== undefined)
  const recover = async (form: FormData): Promise<void> =>
    await enter(
      session,
      await requestJson(session.pairing.fetch, hosting['hosting.recover'], { phrase: String(form.get('phrase')) }),
    )
  return (
    <Gate>
      {signingUp ? (
        <SignUp session={session} code={code} />
      ) : (
        <Step
          title={text('hosting.sign-in')}
          lead={text('hosting.sign-in.lead')}
          submit={text('hosting.sign-in')}
          action={recover}
        >
          <label>
            {text('hosting.phrase')}
            <textarea className={fields.field} name="phrase" rows={6} maxLength={500} {...secret} />
          </label>
        </Step>
      )}
      <div className={css.others}>
        <Button onClick={() => setSigningUp(!signingUp)}>{text(signingUp ? 'hosting.have-account' : 'hosting.have-code')}</Button>
        <Button kind="quiet" onClick={otherWays}>
          {text('hosting.other-ways')}
        </Button>
      </div>
    </Gate>
  )
}

function SignUp({ session, code }: Omit<Props, 'otherWays'>) {
  const text = useText()
  const random = useRandom()
  const [words] = useState(() => entropyToMnemonic(random(32), wordlist).split(' '))
  // One word from each third of the phrase.
  const [asked] = useState(() => [...random(3)].map((byte, third) => third * 8 + (byte % 8)))
  const [written, setWritten] = useState(false)
  const [mistyped, setMistyped] = useState(false)

  async function create(form: FormData): Promise<void> {
    const wrong = asked.some(
      (index) =>
        String(form.get(`word-${index}`))
          .trim()
          .toLowerCase() !== words[index],
    )
    setMistyped(wrong)
    if (wrong) return
    const { fetch } = session.pairing
    const phrase = words.join(' ')
    const created = await requestJson(fetch, hosting['hosting.sign-up'], { code: String(form.get('code')), phrase }).catch(
      (error: unknown) => {
        // An earlier attempt may have succeeded although its response was lost.
        if (!isVivimError(error, 'already-there', 'invite-invalid')) throw error
        return requestJson(fetch, hosting['hosting.recover'], { phrase }).catch(() => Promise.reject(error))
      },
    )
    await enter(session, created)
  }

  if (!written)
    return (
      <Step
        key="write"
        title={text('hosting.sign-up')}
        lead={text('hosting.sign-up.lead')}
        submit={text('hosting.sign-up.written')}
        action={async () => setWritten(true)}
      >
        <ol className={css.words} dir="ltr" lang="en" translate="no" aria-label={text('hosting.phrase')}>
          {words.map((word, index) => (
            // biome-ignore lint/suspicious/noArrayIndexKey: a word can occur twice, and the list never changes
            <li key={index}>{word}</li>
          ))}
        </ol>
        <Notice kind="warning">
          <p>{text('hosting.operator-reads')}</p>
        </Notice>
      </Step>
    )
  return (
    <Step
      key="check"
      title={text('hosting.check')}
      lead={text('hosting.check.lead')}
      submit={text('hosting.create')}
      action={create}
    >
      {asked.map((index) => (
        <label key={index}>
          {text('hosting.check.word', { position: index + 1 })}
          <input className={fields.field} name={`word-${index}`} {...secret} />
        </label>
      ))}
      <label>
        {text('hosting.code')}
        <input className={fields.field} data-exact name="code" defaultValue={code} maxLength={100} {...secret} />
      </label>
      {mistyped && (
        <Notice kind="danger">
          <p>{text('hosting.check.wrong')}</p>
        </Notice>
      )}
      <Button kind="quiet" onClick={() => setWritten(false)}>
        {text('hosting.check.show')}
      </Button>
    </Step>
  )
}

function Step(props: {
  title: string
  lead: string
  submit: string
  action(form: FormData): Promise<void>
  children: ReactNode
}) {
  const text = useText()
  const [busy, setBusy] = useState(false)
  const [error, setError] = useState<unknown>()
  const send = (form: HTMLFormElement): void => {
    setBusy(true)
    setError(undefined)
    props
      .action(new FormData(form))
      .catch(setError)
      .finally(() => setBusy(false))
  }
  return (
    <>
      <h1 ref={focus} tabIndex={-1} className={css.title}>
        {props.title}
      </h1>
      <p>{props.lead}</p>
      <form
        className={css.form}
        onSubmit={handleSubmit((event) => {
          if (!busy) send(event.currentTarget)
        })}
      >
        {props.children}
        {isVivimError(error, 'not-found') ? (
          <Notice kind="danger">
            <p>{text('hosting.sign-in.unknown')}</p>
          </Notice>
        ) : (
          error !== undefined && <ErrorNotice error={error} />
        )}
        <Button kind="primary" type="submit" aria-busy={busy}>
          {props.submit}
        </Button>
      </form>
    </>
  )
}
