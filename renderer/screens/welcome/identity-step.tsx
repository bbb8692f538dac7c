import { useState } from 'react'
import { Link } from 'wouter'
import { MAX_NAME_LENGTH, people } from '../../../node-core/contract/api/social/people.ts'
import { useText } from '../../app/language/language.tsx'
import { handleSubmit } from '../../components/forms/handle-submit.ts'
import { ErrorNotice } from '../../components/notice.tsx'
import { Field } from '../../components/social/controls.tsx'
import { useAction, useProfile } from '../../queries/social.ts'
import { ConnectOverInternet, NetworkChoices } from '../network/connect.tsx'
import css from './welcome.module.css'

const suggestHandle = (name: string): string => name.normalize('NFKD').replace(/\W/g, '').toLowerCase().slice(0, 30)

/** Onboarding step: name and network mode. Submitting an empty form creates no profile. */
export function IdentityStep({ formId, next }: { formId: string; next: () => void }) {
  const text = useText()
  const profile = useProfile().data?.profile
  const { mutate, error } = useAction()
  const [typedName, setName] = useState<string>()
  const [typedHandle, setHandle] = useState<string>()
  const name = typedName ?? profile?.name ?? ''
  const handle = typedHandle ?? profile?.username ?? suggestHandle(name)
  return (
    <div className={css.content}>
      <p className={css.lead}>{text('welcome.identity.text')}</p>
      <form
        id={formId}
        className={css.identity}
        onSubmit={handleSubmit(() => {
          if (handle) mutate((call) => call(people['profile.set'], { name, handle }), { onSuccess: next })
          else next()
        })}
      >
        <Field
          label={text('social.profile.name')}
          maxLength={MAX_NAME_LENGTH}
          value={name}
          onChange={(event) => setName(event.target.value)}
        />
        <Field
          label={text('social.profile.handle')}
          required={name.trim() !== ''}
          pattern="\w([\w.\-]{0,28}\w)?"
          value={handle}
          onChange={(event) => setHandle(event.target.value)}
        />
      </form>
      {error && <ErrorNotice error={error} />}
      <ConnectOverInternet />
      <NetworkChoices />
      <p>
        <Link href="/restore">{text('restore.link')}</Link>
      </p>
    </div>
  )
}
