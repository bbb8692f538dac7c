import { FileUp, Phone, Video } from 'lucide-react'
import { useRef, useSyncExternalStore } from 'react'
import { useIntl } from 'react-intl'
import { type CallKind, calls, MAX_DIRECT_FILE_BYTES } from '../../../node-core/contract/api/social/calls.ts'
import { type Did, toBase32 } from '../../../node-core/contract/ids.ts'
import { actorKind } from '../../../node-core/contract/social/actor-kind.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { useRandom } from '../../app/random-context.tsx'
import { useCapability } from '../../app/session/session-context.tsx'
import { callListOf } from '../../calls/call-list.ts'
import { useRead } from '../../queries/social.ts'
import { IconButton } from '../button.tsx'
import { formatBytes } from '../format/bytes.ts'
import { useToast } from '../overlays/toasts.tsx'
import css from './realtime.module.css'

/** Starts a voice call, a video call or a direct file transfer. Renders nothing where none is possible. */
export function CallButtons({ id }: { id: string }) {
  const text = useText()
  const intl = useIntl()
  const toast = useToast()
  const random = useRandom()
  const list = callListOf(useClient())
  const inCall = useSyncExternalStore(list.subscribe, list.inCall)
  const picker = useRef<HTMLInputElement>(null)
  const enabled = useCapability('share') && actorKind(id) === 'node' && 'RTCPeerConnection' in window
  const available = useRead(calls['calls.settings'], {}, { enabled }).data?.available
  if (!enabled || !available) return null

  const dial = (kind: CallKind, file?: File): void => list.dial(toBase32(random(16)), id as Did, kind, file)
  function send(input: HTMLInputElement): void {
    const file = input.files?.[0]
    input.value = ''
    if (!file) return
    if (file.size <= MAX_DIRECT_FILE_BYTES) dial('file', file)
    else toast({ words: text('realtime.file.too-large', { size: formatBytes(MAX_DIRECT_FILE_BYTES, intl) }) })
  }
  return (
    <span className={css.buttons}>
      <IconButton label={text('realtime.start.audio')} disabled={inCall} onClick={() => dial('audio')}>
        <Phone size={16} aria-hidden />
      </IconButton>
      <IconButton label={text('realtime.start.video')} disabled={inCall} onClick={() => dial('video')}>
        <Video size={16} aria-hidden />
      </IconButton>
      <IconButton label={text('realtime.start.file')} onClick={() => picker.current?.click()}>
        <FileUp size={16} aria-hidden />
      </IconButton>
      <input ref={picker} type="file" hidden onChange={({ currentTarget }) => send(currentTarget)} />
    </span>
  )
}
