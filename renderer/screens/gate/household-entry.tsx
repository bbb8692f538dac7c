/** Joining a home server with the owner's QR code, and getting back in with the recovery sheet. */
import { useRef, useState } from 'react'
import { useIntl } from 'react-intl'
import { hosting } from '../../../node-core/contract/api/hosting.ts'
import { MAX_NAME_LENGTH } from '../../../node-core/contract/api/social/people.ts'
import { householdSheet, phraseOnSheet, SHEET_NAME } from '../../../node-core/contract/recovery-sheet.ts'
import { useText } from '../../app/language/language.tsx'
import { usePreference } from '../../app/preferences-context.tsx'
import { isPhone } from '../../app/session/location.ts'
import type { Session } from '../../app/session/session.ts'
import { requestJson } from '../../client.ts'
import { Button } from '../../components/button.tsx'
import { Field, TextArea } from '../../components/forms/fields.tsx'
import { MAX_SHEET_LENGTH, SheetFile } from '../../components/forms/sheet-file.tsx'
import { Switch } from '../../components/forms/switch.tsx'
import { Notice } from '../../components/notice.tsx'
import { downloadBlob } from '../../components/save-file.ts'
import { PhraseWords, Step, secret, useNewPhrase } from './entry-steps.tsx'
import { Gate } from './gate.tsx'
import css from './hosted-entry.module.css'
import { enter, enterAsPhone, signUp } from './hosted-sign-in.ts'

interface Props {
  session: Session
  /** The invite code from the URL. */
  code: string | undefined
  /** This phone was paired before the server was restored. */
  isRestored: boolean
  /** Switches to sign-in links and pairing. */
  otherWays(): void
}

export default function HouseholdEntry({ session, code, isRestored, otherWays }: Props) {
  const text = useText()
  const [hasAccount, setHasAccount] = useState(false)
  const isJoining = code !== undefined && !hasAccount
  return (
    <Gate>
      {isJoining ? <Join session={session} code={code} /> : <SignIn session={session} isRestored={isRestored} />}
      <div className={css.others}>
        <Button kind="quiet" onClick={isJoining ? () => setHasAccount(true) : otherWays}>
          {text(isJoining ? 'hosting.have-account' : 'hosting.other-ways')}
        </Button>
      </div>
    </Gate>
  )
}

/** Enters without the introduction, which is about setting up a computer. */
function useEnter(session: Session): (signedUp: { link: string }, revokesOthers?: boolean) => Promise<void> {
  const [, prefer] = usePreference()
  return async (signedUp, revokesOthers = false) => {
    prefer({ welcomed: true })
    const isDevice = isPhone(navigator.userAgent) || (await session.pairing.device.load()) !== undefined
    return isDevice ? enterAsPhone(session, signedUp, { revokesOthers }) : enter(session, signedUp)
  }
}

function Join({ session, code }: { session: Session; code: string }) {
  const text = useText()
  const { locale } = useIntl()
  const { fetch } = session.pairing
  const words = useNewPhrase()
  const phrase = words.join(' ')
  const open = useEnter(session)
  const [name, setName] = useState<string>()
  if (name === undefined)
    return (
      <Step
        key="name"
        title={text('household.join')}
        lead={text('household.join.lead')}
        submit={text('server.address.next')}
        action={async (form) => {
          await requestJson(fetch, hosting['hosting.check-code'], { code })
          setName(String(form.get('name')).trim())
        }}
      >
        <Field label={text('social.profile.name')} name="name" required limit={MAX_NAME_LENGTH} />
        <Notice kind="warning">
          <p>{text('household.owner-reads')}</p>
        </Notice>
      </Step>
    )
  return (
    <Step
      key="sheet"
      title={text('household.sheet')}
      lead={text('household.sheet.lead')}
      submit={text('household.sheet.kept')}
      action={async () => await open(await signUp(fetch, { code, phrase, name }))}
    >
      <PhraseWords words={words} />
      <Button onClick={() => downloadBlob(new Blob([householdSheet(phrase, location.host, locale)]), SHEET_NAME)}>
        {text('protect.sheet.save')}
      </Button>
    </Step>
  )
}

function SignIn({ session, isRestored }: Pick<Props, 'session' | 'isRestored'>) {
  const text = useText()
  const open = useEnter(session)
  const field = useRef<HTMLTextAreaElement>(null)
  const [isLost, setIsLost] = useState(false)
  function read(words: string): void {
    if (!field.current) return
    field.current.value = words
    // The field checks itself on input.
    field.current.dispatchEvent(new Event('input', { bubbles: true }))
  }
  async function signIn(form: FormData): Promise<void> {
    const phrase = phraseOnSheet(String(form.get('phrase')))
    await open(await requestJson(session.pairing.fetch, hosting['hosting.recover'], { phrase }), isLost)
  }
  return (
    <Step
      title={text('hosting.sign-in')}
      lead={text(isRestored ? 'household.restored' : 'household.sign-in.lead')}
      submit={text('hosting.sign-in')}
      action={signIn}
    >
      <SheetFile read={read} />
      <TextArea ref={field} label={text('hosting.phrase')} name="phrase" rows={4} limit={MAX_SHEET_LENGTH} {...secret} />
      {isPhone(navigator.userAgent) && (
        <Switch label={text('household.lost')} more={text('household.lost.more')} checked={isLost} change={setIsLost} />
      )}
    </Step>
  )
}
