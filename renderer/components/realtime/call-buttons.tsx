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
import { ActionMenu } from '../overlays/action-menu.tsx'
import type { Action } from '../overlays/popup-menu.tsx'
import { useToast } from '../overlays/toasts.tsx'
import css from './realtime.module.css'

/** Starts a voice call, a video call or a direct file transfer, where possible. With `menu`, the transfer joins its actions. */
export function CallButtons({ id, menu }: { id: string; menu?: { label: string; actions: readonly Action[] } | undefined }) {
  const text = useText()
  const intl = useIntl()
  const toast = useToast()
  const random = useRandom()
  const list = callListOf(useClient())
  const inCall = useSyncExternalStore(list.subscribe, list.inCall)
  const picker = useRef<HTMLInputElement>(null)
  const enabled = useCapability('share') && actorKind(id) === 'node' && 'RTCPeerConnection' in window
  const available = useRead(calls['calls.settings'], {}, { enabled }).data?.available
  if (!enabled || !available) return menu && <ActionMenu label={menu.label} groups={[menu.actions]} />

  const dial = (kind: CallKind, file?: File): void => list.dial(toBase32(random(16)), id as Did, kind, file)
  function send(input: HTMLInputElement): void {
    const file = input.files?.[0]
    input.value = ''
    if (!file) return
    if (file.size <= MAX_DIRECT_FILE_BYTES) dial('file', file)
    else toast({ words: text('realtime.file.too-large', { size: formatBytes(MAX_DIRECT_FILE_BYTES, intl) }) })
  }
  const transfer = { name: text('realtime.start.file'), icon: FileUp, act: () => picker.current?.click() }
  return (
    <span className={css.buttons}>
      <IconButton label={text('realtime.start.audio')} disabled={inCall} onClick={() => dial('audio')}>
        <Phone size={16} aria-hidden />
      </IconButton>
      <IconButton label={text('realtime.start.video')} disabled={inCall} onClick={() => dial('video')}>
        <Video size={16} aria-hidden />
      </IconButton>
      {menu ? (
        <ActionMenu label={menu.label} groups={[[transfer, ...menu.actions]]} />
      ) : (
        <IconButton label={transfer.name} onClick={transfer.act}>
          <FileUp size={16} aria-hidden />
        </IconButton>
      )}
      <input ref={picker} type="file" hidden onChange={({ currentTarget }) => send(currentTarget)} />
    </span>
  )
}
