import { lazy, Suspense, useState } from 'react'
import { useText } from '../../app/language/language.tsx'
import { useOfflineState } from '../../app/offline-context.tsx'
import { usePreference } from '../../app/preferences-context.tsx'
import type { SignOutReason } from '../../app/session/session.ts'
import { useSession } from '../../app/session/session-context.tsx'
import { Button } from '../../components/button.tsx'
import { PlainCommand } from '../../components/command.tsx'
import { Notice } from '../../components/notice.tsx'
import { Gate } from './gate.tsx'
import { Starting } from './starting.tsx'
import { useHosting } from './use-hosting.ts'

const HostedEntry = lazy(() => import('./hosted-entry.tsx'))
const HouseholdEntry = lazy(() => import('./household-entry.tsx'))

interface Props {
  why: SignOutReason
  pair: () => void
}

/** On a node that hosts accounts, offers sign-up and the recovery phrase first, unless the reason concerns a paired device. */
export function SignedOut({ why, pair }: Props) {
  const session = useSession()
  const { hosts, isHomeServer, code } = useHosting()
  const [chosen, setChosen] = useState<'hosted' | 'other'>()
  const { lost } = useOfflineState()
  const [{ held }] = usePreference()
  const concernsDevice =
    held || lost.length > 0 || ['other-node', 'forked', 'unconfirmed', 'revoked', 'link-invalid'].includes(why)
  // A home server becomes another node only by a restore. Its members have no computer to pair with.
  const isRestored = why === 'other-node' && isHomeServer === true
  const shown = chosen ?? (concernsDevice && !isRestored && code === undefined ? 'other' : 'hosted')
  if (!session || !hosts || shown === 'other')
    return <WithoutSession why={why} pair={pair} showHosted={hosts ? () => setChosen('hosted') : undefined} />
  if (isHomeServer === undefined) return <Starting />
  const entry = { session, code, otherWays: () => setChosen('other') }
  return (
    <Suspense fallback={<Starting />}>
      {isHomeServer ? <HouseholdEntry key={code} {...entry} isRestored={isRestored} /> : <HostedEntry key={code} {...entry} />}
    </Suspense>
  )
}

/** Says why there is no session, and how to get a link. */
function WithoutSession({ why: reason, pair, showHosted }: Props & { showHosted: (() => void) | undefined }) {
  const text = useText()
  const [{ held, signedOut }] = usePreference()
  // Preferences record a cache but the credentials are gone, so the browser evicted them.
  const why = reason !== 'no-session' ? reason : held ? 'dropped' : (signedOut ?? reason)
  const { figures } = useOfflineState()
  const waiting = (figures?.waiting ?? 0) + (figures?.refused.length ?? 0)
  // This was a paired device that may have local data, so suggest pairing again.
  const again = why === 'other-node' || why === 'forked' || why === 'unconfirmed' || why === 'dropped'
  // A copied link to a post opens in the browser, also for someone who uses only the desktop app.
  const post = /^\/post\/([a-z2-7]{26})$/.exec(location.pathname)?.[1]
  return (
    <Gate>
      <h1>{text(`app.signed-out.${why}.title`)}</h1>
      <p>{text(`app.signed-out.${why}.text`)}</p>
      {post && (
        <p>
          <a href={`vivim://post/${post}`}>{text('team.link.app')}</a>
        </p>
      )}
      {why === 'forked' && waiting > 0 && (
        <Notice>
          <p>{text('app.signed-out.forked.waiting', { count: waiting })}</p>
        </Notice>
      )}
      {!again && (
        <>
          <div>{text('app.signed-out.how')}</div>
          <PlainCommand
            line="vivim link"
            hint={text('app.clone', { line: 'npm run -s vivim -- link' })}
            within="npm run -s vivim -- link"
          />
          <div>{text('app.signed-out.pair')}</div>
        </>
      )}
      <Button kind={again ? 'primary' : 'plain'} onClick={pair}>
        {text(why === 'forked' ? 'app.signed-out.forked.action' : 'app.signed-out.pair.action')}
      </Button>
      {showHosted && <Button onClick={showHosted}>{text('hosting.use-phrase')}</Button>}
      <LostChanges />
    </Gate>
  )
}

/** Shows unsynced changes one last time after the cache is deleted. */
function LostChanges() {
  const text = useText()
  const { lost } = useOfflineState()
  if (lost.length === 0) return null
  return (
    <section>
      <h2>{text('app.lost')}</h2>
      <p>{text('app.lost.text')}</p>
      <ul>
        {lost.map(({ text: written }, at) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: the list never changes
          <li key={at} dir="auto">
            {written}
          </li>
        ))}
      </ul>
    </section>
  )
}
