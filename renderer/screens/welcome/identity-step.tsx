import { Library, Users } from 'lucide-react'
import { useEffect, useState } from 'react'
import { useLocation, useSearch } from 'wouter'
import { invites } from '../../../node-core/contract/api/social/invites.ts'
import { MAX_NAME_LENGTH } from '../../../node-core/contract/api/social/people.ts'
import { isComputerLink } from '../../../node-core/contract/pairing.ts'
import { MAX_PASTED_LENGTH } from '../../../node-core/contract/social/invite-text.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { ErrorSubject } from '../../components/errors.ts'
import { Field, TextArea } from '../../components/forms/fields.tsx'
import { PlainForm } from '../../components/forms/form.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { profilePath } from '../../components/social/people/person.tsx'
import { saveName } from '../../components/social/people/save-name.ts'
import { useIsHostedUser, useRole } from '../../queries/hosting.ts'
import { useProfile } from '../../queries/social.ts'
import { useWrite } from '../../queries/write.ts'
import { acceptInvite, canAskAnyway } from '../network/accept-invite.ts'
import { ConnectConsent, useNetworkStatus } from '../network/connect.tsx'
import { ConnectionProgress, useConnections } from '../network/connections.tsx'
import { OpenInviteFile } from '../network/open-invite-file.tsx'
import { setPendingNode } from '../settings/devices/pending-node.ts'
import css from './welcome.module.css'

interface Props {
  next(): void
  /** Ends the introduction at this path. */
  finish(path: string): void
}

/** Onboarding step: the name, and an invite if the user has one. Submitting an empty form creates no profile. */
export function IdentityStep({ next, finish }: Props) {
  const text = useText()
  const profile = useProfile().data?.profile
  const [, navigate] = useLocation()
  const isHosted = useIsHostedUser()
  const isOwnServer = useRole().data?.role === 'operator'
  const status = useNetworkStatus().data
  const linked = new URLSearchParams(useSearch()).get('invite')
  const save = useWrite(async (call, { name }: { name: string; after(): void }) => await saveName(call, name), {
    done: (_, { after }) => after(),
  })
  const join = useWrite(
    async (call, { ask }: { ask: boolean }) => {
      await saveName(call, name)
      return await acceptInvite(
        call,
        () => call(invites['invites.accept'], { text: invite ?? '', ...(ask && { ask }) }),
        mayConnect,
      )
    },
    { answered: ({ id }) => setInviter(id) },
  )
  const isPending = save.isPending || join.isPending
  const [typedName, setName] = useState<string>()
  const [invite, setInvite] = useState(linked ? `vivim://invite/${linked}` : undefined)
  const [inviter, setInviter] = useState<string>()
  const connection = useConnections().find(({ id }) => id === inviter)
  const name = typedName ?? profile?.name ?? ''
  const hasInvite = invite !== undefined
  const isWaiting = connection !== undefined && (connection.state !== 'failed' || connection.asked === true)
  const accepts = Boolean(invite?.trim()) && !isComputerLink(invite ?? '') && !isWaiting
  const ask = canAskAnyway(join.error)
  /** Whether accepting may connect over the internet. The form then says what that means. */
  const mayConnect = hasInvite && status?.mode === 'off' && !status.torOnly

  // After a one-way link, the step stays in view to say so.
  const friend = connection?.state === 'connected' && !connection.oneWay ? connection.id : undefined
  useEffect(() => {
    if (friend) finish(profilePath(friend))
  }, [friend, finish])

  const saveThen = (after: () => void): void => (name.trim() ? void save.run({ name, after }) : after())
  function submit(): void {
    if (invite && isComputerLink(invite)) {
      setPendingNode({ url: invite, code: '' })
      navigate('/join')
    } else if (!accepts) saveThen(next)
    else void join.run({ ask })
  }

  return (
    <PlainForm className={css.first} busy={isPending} onSubmit={submit}>
      {!hasInvite && isOwnServer && <p className={css.server}>{text('welcome.server')}</p>}
      {!hasInvite && <Purposes />}
      <p className={hasInvite ? css.lead : undefined}>{text('welcome.identity.text')}</p>
      <div className={css.identity}>
        <Field
          label={text('social.profile.name')}
          required={accepts && !profile}
          pattern=".*\S.*"
          autoFocus={!linked}
          limit={MAX_NAME_LENGTH}
          value={name}
          onChange={(event) => setName(event.target.value)}
        />
        {hasInvite && (
          <TextArea
            label={text('welcome.invite.paste')}
            autoFocus={!linked}
            limit={MAX_PASTED_LENGTH}
            readOnly={isWaiting}
            value={invite}
            onChange={(event) => {
              setInvite(event.target.value)
              if (ask) join.reset()
            }}
          />
        )}
        {hasInvite && !isWaiting && <OpenInviteFile before={saveThen} />}
      </div>
      <ErrorSubject value="invite">
        <ErrorNotice error={join.error ?? save.error} />
      </ErrorSubject>
      {hasInvite && (
        <div role="status" className={css.progress}>
          {isPending && accepts ? (
            <p>{text('welcome.invite.looking')}</p>
          ) : (
            connection && <ConnectionProgress connection={connection} onLeave={() => finish(profilePath(connection.id))} />
          )}
        </div>
      )}
      {mayConnect && !isWaiting && <ConnectConsent onAccepting />}
      <div>
        <Button kind="primary" type="submit" aria-busy={isPending}>
          {text(ask ? 'friends.ask-anyway' : accepts ? 'friends.paste.submit' : 'welcome.next')}
        </Button>
      </div>
      <div className={css.others}>
        {!hasInvite && (
          <Button kind="quiet" onClick={() => setInvite('')}>
            {text('welcome.invite')}
          </Button>
        )}
        {!hasInvite && !isHosted && (
          <Button kind="quiet" onClick={() => navigate('/join')}>
            {text('nodes.join.offer')}
          </Button>
        )}
        <Button kind="quiet" onClick={() => saveThen(() => finish('/'))}>
          {text('welcome.skip-all')}
        </Button>
      </div>
    </PlainForm>
  )
}

/** The two things that VIVIM is for. */
function Purposes() {
  const text = useText()
  return (
    <ul className={css.purposes}>
      <li>
        <Library size={20} aria-hidden />
        <b>{text('welcome.keep')}</b>
        {text('welcome.keep.text')}
      </li>
      <li>
        <Users size={20} aria-hidden />
        <b>{text('welcome.share')}</b>
        {text('welcome.share.text')}
      </li>
    </ul>
  )
}
