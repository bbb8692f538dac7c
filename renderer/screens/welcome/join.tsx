/** “I already use VIVIM”: adds this computer to an account with a link from the other computer. */
import { useEffect, useState } from 'react'
import { Link } from 'wouter'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { isLoopbackUrl } from '../../../node-core/contract/loopback-url.ts'
import { isComputerLink } from '../../../node-core/contract/pairing.ts'
import { useText } from '../../app/language/language.tsx'
import { BackLink } from '../../components/back-link.tsx'
import { Button } from '../../components/button.tsx'
import { TextArea } from '../../components/forms/fields.tsx'
import { PlainForm } from '../../components/forms/form.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { Page, PageHead } from '../../components/page.tsx'
import type { MessageId } from '../../messages/shape.ts'
import { type JoinState, useJoin } from '../../queries/join.ts'
import { useProfile } from '../../queries/social.ts'
import pairing from '../settings/devices/pair-device.module.css'
import { onPendingNode, takePendingNode } from '../settings/devices/pending-node.ts'
import { useOwnerState } from './owner-gate.tsx'
import css from './welcome.module.css'

export default function Join() {
  const text = useText()
  const { state, start, cancel } = useJoin()
  const profile = useProfile().data?.profile
  const isElsewhere = useOwnerState().state === 'elsewhere'
  const [link, setLink] = useState('')
  const merges = state.event === 'form' && isVivimError(state.failure?.error, 'store-exists')
  useEffect(() => {
    const take = (): void => {
      const handed = takePendingNode()
      if (handed) setLink(handed.url)
    }
    take()
    return onPendingNode(take)
  }, [])
  return (
    <Page back={<BackLink to="/" name={text('welcome.back')} />}>
      <PageHead title={text('nodes.join.title')} />
      {state.event !== 'form' ? (
        <Progress state={state} cancel={cancel} />
      ) : isElsewhere ? (
        <p>{text('nodes.join.elsewhere')}</p>
      ) : (
        <PlainForm className={css.first} onSubmit={() => start(link, merges)}>
          <p className={css.lead}>{text('nodes.join.how')}</p>
          <TextArea
            label={text('nodes.join.link')}
            required
            autoFocus
            dir="ltr"
            spellCheck={false}
            limit={4000}
            value={link}
            onChange={({ target }) => setLink(target.value)}
          />
          {state.failure && <Failure {...state.failure} />}
          {merges && <p>{text('restore.merge.text')}</p>}
          {profile && !merges && <p>{text('nodes.join.replaces', { name: profile.name || profile.username })}</p>}
          <div>
            <Button kind="primary" type="submit">
              {text(merges ? 'restore.merge' : 'nodes.join.start')}
            </Button>
          </div>
          <p className={pairing.soft}>{text('nodes.join.connects')}</p>
          <p>
            {text('nodes.join.lost')} <Link href="/restore">{text('restore.link')}</Link>
          </p>
        </PlainForm>
      )}
    </Page>
  )
}

function Progress({ state, cancel }: { state: Exclude<JoinState, { event: 'form' }>; cancel(): void }) {
  const text = useText()
  return (
    <div className={pairing.claim}>
      <div role="status" className={pairing.claim}>
        <p>{text(`nodes.join.${state.event}`)}</p>
        {state.event === 'confirm' && (
          <p className={pairing.number} dir="ltr">
            {state.data.fingerprint}
          </p>
        )}
      </div>
      {state.event === 'copying' && state.data.events > 0 && (
        <p className={pairing.soft}>{text('nodes.join.count', { count: state.data.events })}</p>
      )}
      {state.event !== 'done' && (
        <Button autoFocus onClick={cancel}>
          {text('app.cancel')}
        </Button>
      )}
    </div>
  )
}

/** The usual messages would speak of this computer, or of addresses and certificates. */
function explain(link: string, error: unknown): MessageId | undefined {
  if (isVivimError(error, 'store-exists')) return 'nodes.join.error.in-use'
  // A loopback address leads to this very computer, which does not know the link.
  if (isVivimError(error, 'pairing-invalid'))
    return URL.canParse(link) && isLoopbackUrl(link) ? 'nodes.join.error.phone' : 'nodes.join.error.used'
  if (isVivimError(error, 'forbidden')) return 'nodes.join.error.refused'
  const isDirect = !isComputerLink(link) && link.includes('#pair=')
  if (isDirect && isVivimError(error, 'unavailable', 'peer-unreachable', 'certificate-unknown', 'bad-request', 'not-found'))
    return 'nodes.join.error.phone'
  if (isVivimError(error, 'bad-request'))
    return link.includes('invite/') ? 'nodes.join.error.invite' : 'nodes.join.error.malformed'
  if (isVivimError(error, 'peer-unreachable')) return 'nodes.computer.no-relay'
  return isVivimError(error, 'unavailable') ? 'nodes.join.error.silent' : undefined
}

function Failure({ link, error }: { link: string; error: unknown }) {
  const text = useText()
  const message = explain(link, error)
  return <ErrorNotice error={error} words={message && text(message)} />
}
