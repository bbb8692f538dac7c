import { Maximize2, Mic, MicOff, Minimize2, PhoneOff, Video, VideoOff, X } from 'lucide-react'
import { useEffect, useRef, useState } from 'react'
import { useIntl } from 'react-intl'
import { people } from '../../../node-core/contract/api/social/people.ts'
import { presence } from '../../../node-core/contract/api/social/presence.ts'
import { type Text, useText } from '../../app/language/language.tsx'
import type { CallEntry } from '../../calls/call-list.ts'
import type { CallState } from '../../calls/peer-call.ts'
import { playRingtone } from '../../calls/ringtone.ts'
import { useRead } from '../../queries/social.ts'
import { Button, IconButton } from '../button.tsx'
import { formatBytes } from '../format/bytes.ts'
import { ErrorNotice } from '../notice.tsx'
import { downloadBlob } from '../save-file.ts'
import { PersonRow } from '../social/people/person.tsx'
import css from './realtime.module.css'

function statusOf({ kind, phase, outgoing, outcome = 'ended', path, received, error }: CallState, text: Text): string {
  if (received) return text('realtime.file.received')
  if (phase === 'ringing') return text(outgoing ? 'realtime.ringing' : `realtime.incoming.${kind}`)
  if (phase === 'connecting') return text('realtime.connecting')
  if (phase === 'active') return text(path ? `realtime.connected.${path}` : 'realtime.connected')
  if (outcome === 'transferred') return text('realtime.file.sent')
  if (kind === 'file' && (outcome === 'ended' || outcome === 'missed')) return text('realtime.file.cancelled')
  return text(`realtime.outcome.${error || outcome === 'elsewhere' ? 'ended' : outcome}`)
}

/** A call or transfer. It is not modal and takes no focus, so a key press meant for the page cannot answer it. */
export function CallCard({ entry, dismiss }: { entry: CallEntry; dismiss: () => void }) {
  const { call, state } = entry
  const { kind, phase, outgoing, file, received } = state
  const text = useText()
  const intl = useIntl()
  const person = useRead(people['people.get'], { person: state.peer }).data
  const [large, setLarge] = useState(false)
  const card = useRef<HTMLElement>(null)
  const incoming = phase === 'ringing' && !outgoing
  const inCall = kind !== 'file' && phase !== 'ended' && !incoming
  useEffect(() => {
    if (outgoing) card.current?.focus()
  }, [outgoing])
  /** The pressed button disappears, so the focus moves to the card. */
  const accept = (withCamera: boolean) => (): void => {
    card.current?.focus()
    call.accept(withCamera)
  }
  return (
    <section
      ref={card}
      tabIndex={-1}
      className={css.card}
      data-large={large && inCall}
      aria-label={text(file ? 'realtime.title.file' : 'realtime.title.call', {
        name: person?.name ?? '',
        file: file?.name ?? '',
      })}
    >
      {person && (
        <PersonRow person={person}>
          {inCall && (
            <IconButton label={text('realtime.enlarge')} aria-pressed={large} onClick={() => setLarge(!large)}>
              {large ? <Minimize2 size={16} aria-hidden /> : <Maximize2 size={16} aria-hidden />}
            </IconButton>
          )}
          {(phase === 'ended' || received) && (
            <IconButton label={text('app.close')} onClick={dismiss}>
              <X size={16} aria-hidden />
            </IconButton>
          )}
        </PersonRow>
      )}
      <p role="alert" className={css.status}>
        {statusOf(state, text)}
        {inCall && state.remoteMuted && ` · ${text('realtime.remote-muted')}`}
      </p>
      {state.error !== undefined && <ErrorNotice error={state.error} />}
      {file && (
        <p className={css.file}>
          <bdi>{file.name}</bdi> <span className={css.status}>{formatBytes(file.size, intl)}</span>
        </p>
      )}
      {file && phase === 'active' && !received && <progress aria-label={file.name} max={file.size} value={state.bytes ?? 0} />}
      {inCall && <Pictures state={state} />}
      {inCall && state.cameraFailed && <p className={css.status}>{text('realtime.no-camera')}</p>}
      {incoming && kind !== 'file' && <Ringtone />}
      <div className={css.actions}>
        {incoming && (
          <>
            <Button kind="danger" onClick={() => call.end('declined')}>
              {text('social.decline')}
            </Button>
            {kind === 'video' && <Button onClick={accept(false)}>{text('realtime.accept.audio')}</Button>}
            <Button kind="primary" onClick={accept(kind === 'video')}>
              {text('social.accept')}
            </Button>
          </>
        )}
        {inCall && <CallControls entry={entry} />}
        {file && !incoming && !received && phase !== 'ended' && (
          <Button onClick={() => call.end('ended')}>{text('app.cancel')}</Button>
        )}
        {file && received && (
          <Button kind="primary" onClick={() => downloadBlob(received, file.name)}>
            {text('realtime.file.save')}
          </Button>
        )}
      </div>
    </section>
  )
}

function CallControls({ entry: { call, state } }: { entry: CallEntry }) {
  const text = useText()
  const { muted = false, camera } = state
  return (
    <>
      <IconButton label={text('realtime.mute')} aria-pressed={muted} onClick={() => call.setMuted(!muted)}>
        {muted ? <MicOff size={20} aria-hidden /> : <Mic size={20} aria-hidden />}
      </IconButton>
      <IconButton label={text('realtime.camera')} aria-pressed={Boolean(camera)} onClick={() => void call.setCamera(!camera)}>
        {camera ? <Video size={20} aria-hidden /> : <VideoOff size={20} aria-hidden />}
      </IconButton>
      <Button kind="danger" onClick={() => call.end('ended')}>
        <PhoneOff size={16} aria-hidden />
        {text('realtime.hang-up')}
      </Button>
    </>
  )
}

/** Sound has its own element: a video element stays silent until its first frame, which a voice call never sends. */
function Pictures({ state: { remote, remoteCamera, camera } }: { state: CallState }) {
  const text = useText()
  return (
    <>
      <Player stream={remote} kind="audio" />
      {(remoteCamera || camera) && (
        <div className={css.pictures}>
          {remoteCamera && <Player stream={remote} kind="video" className={css.remote} label={text('realtime.video.remote')} />}
          {camera && <Player stream={camera} kind="video" className={css.own} label={text('realtime.video.own')} />}
        </div>
      )}
    </>
  )
}

interface PlayerProps {
  stream: MediaStream | undefined
  kind: 'audio' | 'video'
  className?: string | undefined
  label?: string
}
function Player({ stream, kind: Tag, className, label }: PlayerProps) {
  const element = useRef<HTMLVideoElement>(null)
  useEffect(() => {
    if (element.current && stream)
      element.current.srcObject = new MediaStream(stream.getTracks().filter(({ kind }) => kind === Tag))
  }, [stream, Tag])
  return <Tag ref={element} className={className} aria-label={label} autoPlay playsInline muted={Tag === 'video'} />
}

/** Silent while the user's status is Busy. */
function Ringtone() {
  const status = useRead(presence['presence.settings'], {}).data?.status
  const audible = status !== undefined && status !== 'busy'
  useEffect(() => (audible ? playRingtone() : undefined), [audible])
  return null
}
