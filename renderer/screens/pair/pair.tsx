import { useEffect, useState } from 'react'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { fingerprintOf } from '../../../node-core/contract/pairing.ts'
import { useText } from '../../app/language/language.tsx'
import type { Session } from '../../app/session/session.ts'
import { lazyDeviceStart } from '../../app/shell/start-parts.ts'
import { Button } from '../../components/button.tsx'
import { ErrorNotice, Notice } from '../../components/notice.tsx'
import { makeDeviceKeys, type PairedDevice } from '../../device/key.ts'
import { awaitConfirmation, claim, type PendingPairing } from '../../device/pairing.ts'
import { Gate } from '../gate/gate.tsx'
import css from './pair.module.css'
import { PairingForm } from './pairing-form.tsx'

type Claimed = PendingPairing & Required<Pick<PendingPairing, 'claimed'>>
const isClaimed = (pairing: PendingPairing): pairing is Claimed => pairing.claimed !== undefined

/** Pairs this browser by link secret or code, or resumes a pairing. */
export default function Pair({ session, secret }: { session: Session; secret: string | undefined }) {
  const text = useText()
  const { pairing: parts } = session
  const [pending, setPending] = useState<PendingPairing | 'none'>()
  const [kept, setKept] = useState<PairedDevice>()
  const [failed, setFailed] = useState<unknown>()
  /** Retries with a new key if the node reports this one as forked. */
  const claimAsNew = async (pairing: PendingPairing): Promise<PendingPairing> => {
    try {
      return await claim(parts, pairing)
    } catch (error) {
      const keys = isVivimError(error, 'device-forked') ? await makeDeviceKeys(crypto) : undefined
      if (!keys) throw error
      setKept(await parts.device.load())
      return await claim(parts, { ...pairing, keys })
    }
  }
  const ask = (pairing: PendingPairing) => {
    setFailed(undefined)
    claimAsNew(pairing).then(setPending, (error: unknown) => {
      setFailed(error)
      setPending(isVivimError(error, 'unavailable') ? pairing : 'none')
    })
  }
  useEffect(() => {
    // A different link replaces the pending pairing. The same link resumes it.
    const restore = async () => {
      setKept(await parts.device.load())
      const kept = await parts.pending.load()
      return kept && (secret === undefined || kept.secret === secret) ? kept : ('none' as const)
    }
    restore().then(setPending, () => setPending('none'))
  }, [parts, secret])
  // biome-ignore lint/correctness/useExhaustiveDependencies: claims a pending pairing only once
  useEffect(() => {
    if (pending !== undefined && pending !== 'none' && !isClaimed(pending) && failed === undefined) ask(pending)
  }, [pending])

  const leave = async () => {
    await parts.pending.clear()
    await session.start()
  }
  if (pending === undefined) return <Gate busy>{text('app.starting')}</Gate>
  if (pending !== 'none' && isClaimed(pending)) return <Waiting session={session} pairing={pending} leave={leave} />
  return (
    <Gate>
      <h1>{text(kept ? 'devices.pair.again.title' : 'devices.pair.new.title')}</h1>
      <p>
        {kept
          ? text(kept.forked ? 'devices.pair.again.forked' : 'devices.pair.again', { name: kept.name })
          : text('devices.pair.new.text')}
      </p>
      <ErrorNotice error={failed} words={isVivimError(failed, 'event-not-granted') && text('server.may-not-pair')} />
      {pending === 'none' ? (
        // After a link fails, ask for the code instead.
        <PairingForm
          fetch={parts.fetch}
          secret={failed === undefined ? secret : undefined}
          kept={kept}
          ask={ask}
          leave={leave}
          forget={() => session.forget()}
        />
      ) : (
        <Button kind="primary" onClick={() => ask(pending)}>
          {text('app.again')}
        </Button>
      )}
    </Gate>
  )
}

/** The user needs a while to approve, in which the code for the first page can load. A failure shows when it is used. */
function preloadFirstPage(): void {
  void Promise.allSettled([
    import('../../offline/layer.ts'),
    import('../../app/shell/computer-away.tsx'),
    import('../feed/feed.tsx'),
    lazyDeviceStart.begin(),
  ])
}

/** Shows the fingerprint until it is confirmed on the other device. */
function Waiting({ session, pairing, leave }: { session: Session; pairing: Claimed; leave: () => Promise<void> }) {
  const text = useText()
  const [answers, setAnswers] = useState(true)
  const [ended, setEnded] = useState<'refused' | 'over' | Error>()
  useEffect(preloadFirstPage, [])
  useEffect(() => {
    const abort = new AbortController()
    awaitConfirmation(session.pairing, pairing, setAnswers, abort.signal)
      .then((outcome) => (outcome === 'confirmed' ? session.paired() : setEnded('refused')))
      .catch((error: unknown) => {
        if (abort.signal.aborted) return
        setEnded(isVivimError(error, 'pairing-invalid') ? 'over' : error instanceof Error ? error : new Error(String(error)))
      })
    return () => abort.abort()
  }, [session, pairing])
  if (ended === 'refused' || ended === 'over')
    return (
      <Gate>
        <h1>{text(`devices.pair.${ended}.title`)}</h1>
        <p>{text(`devices.pair.${ended}.text`)}</p>
        <Button kind="primary" onClick={() => void leave()}>
          {text('devices.pair.back')}
        </Button>
      </Gate>
    )
  return (
    <Gate>
      <h1>{text('devices.pair.waiting.title')}</h1>
      <p>{text('devices.pair.waiting.text', { name: pairing.name })}</p>
      <output className={css.number} dir="ltr">
        {fingerprintOf(pairing.keys.did, pairing.keys.encryption)}
      </output>
      {!answers && (
        <Notice kind="warning">
          <p>{text('devices.pair.unreachable')}</p>
        </Notice>
      )}
      <ErrorNotice error={ended} />
      <Button onClick={() => void leave()}>{text('app.cancel')}</Button>
    </Gate>
  )
}
