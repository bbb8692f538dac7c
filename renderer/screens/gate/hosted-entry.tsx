/** Sign-up with an invite code and sign-in with the recovery phrase, on a node that hosts accounts. */
import { useState } from 'react'
import { hosting } from '../../../node-core/contract/api/hosting.ts'
import { MAX_NAME_LENGTH } from '../../../node-core/contract/api/social/people.ts'
import { useText } from '../../app/language/language.tsx'
import { useRandom } from '../../app/random-context.tsx'
import type { Session } from '../../app/session/session.ts'
import { requestJson } from '../../client.ts'
import { Button } from '../../components/button.tsx'
import { InputError } from '../../components/errors.ts'
import { Field, TextArea } from '../../components/forms/fields.tsx'
import { Notice } from '../../components/notice.tsx'
import { PhraseWords, Step, secret, useNewPhrase } from './entry-steps.tsx'
import { Gate } from './gate.tsx'
import css from './hosted-entry.module.css'
import { enter, signUp } from './hosted-sign-in.ts'

interface Props {
  session: Session
  /** The invite code from the URL. */
  code: string | undefined
  /** Switches to sign-in links and pairing. */
  otherWays(): void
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
          <TextArea label={text('hosting.phrase')} name="phrase" rows={6} limit={500} {...secret} />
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
  const words = useNewPhrase()
  // One word from each third of the phrase.
  const [asked] = useState(() => [...random(3)].map((byte, third) => third * 8 + (byte % 8)))
  const [written, setWritten] = useState(false)
  const [isConfirmed, setConfirmed] = useState(false)
  const [invite, setInvite] = useState<{ code: string; circle: string | undefined }>()
  const { fetch } = session.pairing

  async function checkCode(form: FormData): Promise<void> {
    const given = { code: String(form.get('code')) }
    setInvite({ ...given, circle: (await requestJson(fetch, hosting['hosting.check-code'], given)).circle?.name })
  }
  if (!invite)
    return (
      <Step
        key="code"
        title={text('hosting.sign-up')}
        lead={text('hosting.code.lead')}
        submit={text('server.address.next')}
        action={checkCode}
      >
        <Field label={text('hosting.code')} data-exact name="code" defaultValue={code} limit={100} {...secret} />
        <Notice kind="warning">
          <p>{text('hosting.operator-reads')}</p>
        </Notice>
      </Step>
    )

  const finish = async (profile: { name?: string } = {}): Promise<void> =>
    await enter(session, await signUp(fetch, { ...profile, code: invite.code, phrase: words.join(' ') }))
  const create = async (form: FormData): Promise<void> => {
    const wrong = asked.some(
      (index) =>
        String(form.get(`word-${index}`))
          .trim()
          .toLowerCase() !== words[index],
    )
    if (wrong) throw new InputError(text('hosting.check.wrong'))
    if (invite.circle === undefined) await finish()
    else setConfirmed(true)
  }

  if (isConfirmed)
    return (
      <Step
        key="name"
        title={text('hosting.join', { name: invite.circle })}
        lead={text('hosting.join.lead')}
        submit={text('hosting.join.submit')}
        action={(form) => finish({ name: String(form.get('name')) })}
      >
        <Field label={text('social.profile.name')} name="name" required limit={MAX_NAME_LENGTH} />
      </Step>
    )
  if (!written)
    return (
      <Step
        key="write"
        title={text('hosting.sign-up')}
        lead={text('hosting.sign-up.lead')}
        submit={text('hosting.sign-up.written')}
        action={async () => setWritten(true)}
      >
        <PhraseWords words={words} />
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
        <Field key={index} label={text('hosting.check.word', { position: index + 1 })} name={`word-${index}`} {...secret} />
      ))}
      <Button kind="quiet" onClick={() => setWritten(false)}>
        {text('hosting.check.show')}
      </Button>
    </Step>
  )
}
