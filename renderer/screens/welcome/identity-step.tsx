import { type Ref, useEffect, useImperativeHandle, useRef, useState } from 'react'
import { Link, useLocation, useSearch } from 'wouter'
import { invites } from '../../../node-core/contract/api/social/invites.ts'
import { MAX_NAME_LENGTH, people } from '../../../node-core/contract/api/social/people.ts'
import { isComputerLink } from '../../../node-core/contract/pairing.ts'
import { MAX_PASTED_LENGTH } from '../../../node-core/contract/social/invite-text.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { handleSubmit } from '../../components/forms/handle-submit.ts'
import { ErrorNotice } from '../../components/notice.tsx'
import { Actions } from '../../components/parts.tsx'
import { Field, TextArea } from '../../components/social/controls.tsx'
import { profilePath } from '../../components/social/person.tsx'
import { useIsHostedUser } from '../../queries/hosting.ts'
import { useAction, useProfile } from '../../queries/social.ts'
import { acceptInvite, suggestHandle } from '../network/accept-invite.ts'
import { ConnectConsent, ConnectOverInternet, NetworkChoices, useNetworkStatus } from '../network/connect.tsx'
import { ConnectionProgress, useConnections } from '../network/connections.tsx'
import { OpenInviteFile } from '../network/open-invite-file.tsx'
import { setPendingNode } from '../settings/devices/pending-node.ts'
import css from './welcome.module.css'

/** Saves the name that was typed, and then calls `go`. An invalid name keeps the step open. */
export type Leave = (go: () => void) => void

interface Props {
  ref: Ref<Leave>
  next(): void
  /** Ends the introduction at this path. */
  finish(path: string): void
}

/** Onboarding step: name, invite and network mode. Submitting an empty form creates no profile. */
export function IdentityStep({ ref, next, finish }: Props) {
  const text = useText()
  const profile = useProfile().data?.profile
  const [, navigate] = useLocation()
  const isHosted = useIsHostedUser()
  const status = useNetworkStatus().data
  const linked = new URLSearchParams(useSearch()).get('invite')
  const { mutate, error, isPending } = useAction()
  const [typedName, setName] = useState<string>()
  const [typedHandle, setHandle] = useState<string>()
  const [invite, setInvite] = useState(linked ? `vivim://invite/${linked}` : undefined)
  const [inviter, setInviter] = useState<string>()
  const connection = useConnections().find(({ id }) => id === inviter)
  const name = typedName ?? profile?.name ?? ''
  const handle = typedHandle ?? profile?.username ?? suggestHandle(name)
  const hasInvite = invite !== undefined
  const isWaiting = connection !== undefined && connection.state !== 'failed'
  const accepts = Boolean(invite?.trim()) && !isComputerLink(invite ?? '') && !isWaiting
  /** Whether accepting may connect over the internet. The form then says what that means. */
  const mayConnect = hasInvite && status?.mode === 'off' && !status.torOnly

  // After a one-way link, the step stays in view to say so.
  const friend = connection?.state === 'connected' && !connection.oneWay ? connection.id : undefined
  useEffect(() => {
    if (friend) finish(profilePath(friend))
  }, [friend, finish])

  const saveThen = (onSuccess: () => void): void =>
    handle ? mutate((call) => call(people['profile.set'], { name, handle }), { onSuccess }) : onSuccess()
  const form = useRef<HTMLFormElement>(null)
  const leave: Leave = (go) => {
    if (!handle || form.current?.reportValidity()) saveThen(go)
  }
  useImperativeHandle(ref, () => leave)
  function submit(): void {
    if (isPending) return
    if (invite && isComputerLink(invite)) {
      setPendingNode({ url: invite, code: '' })
      navigate('/join')
    } else if (!accepts) saveThen(next)
    else
      mutate(async (call) => {
        await call(people['profile.set'], { name, handle })
        const accept = () => call(invites['invites.accept'], { text: invite ?? '' })
        setInviter((await acceptInvite(call, accept, mayConnect)).id)
      })
  }

  return (
    <form ref={form} className={css.first} onSubmit={handleSubmit(submit)}>
      <p className={css.lead}>{text('welcome.identity.text')}</p>
      <div className={css.identity}>
        <Field
          label={text('social.profile.name')}
          required={accepts && !handle}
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
        {hasInvite ? (
          <TextArea
            label={text('welcome.invite.paste')}
            autoFocus={!linked}
            maxLength={MAX_PASTED_LENGTH}
            readOnly={isWaiting}
            value={invite}
            onChange={(event) => setInvite(event.target.value)}
          />
        ) : (
          <Actions>
            <Button onClick={() => setInvite('')}>{text('welcome.invite')}</Button>
            {!isHosted && <Button onClick={() => navigate('/join')}>{text('nodes.join.offer')}</Button>}
          </Actions>
        )}
        {hasInvite && !isWaiting && <OpenInviteFile before={leave} />}
      </div>
      {error && <ErrorNotice error={error} />}
      {hasInvite && (
        <div role="status" className={css.progress}>
          {isPending && accepts ? (
            <p>{text('welcome.invite.looking')}</p>
          ) : (
            connection && <ConnectionProgress connection={connection} onLeave={() => finish(profilePath(connection.id))} />
          )}
        </div>
      )}
      {mayConnect ? (
        <div>
          <p>{text('welcome.invite.connects')}</p>
          <ConnectConsent />
        </div>
      ) : (
        // Mailboxes belong to a profile.
        <ConnectOverInternet before={async (call) => handle && (await call(people['profile.set'], { name, handle }))} />
      )}
      <div className={css.actions}>
        <Button kind="quiet" className={css.skip} onClick={() => leave(() => finish('/'))}>
          {text('welcome.skip-all')}
        </Button>
        <Button kind="primary" type="submit" aria-busy={isPending}>
          {text(accepts ? 'friends.paste.submit' : 'welcome.next')}
        </Button>
      </div>
    </form>
  )
}

/** The less common choices of the first step. They hold forms of their own. */
export function OtherStarts() {
  const text = useText()
  return (
    <div className={css.section}>
      <NetworkChoices />
      <p>
        <Link href="/restore">{text('restore.link')}</Link>
      </p>
    </div>
  )
}
