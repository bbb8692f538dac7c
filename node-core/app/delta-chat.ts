/** Wires up Delta Chat, with the three things that an own phone may do. */
import { Readable } from 'node:stream'
import type { Captured } from '../contract/api/library/capture.ts'
import type { Dispatch } from '../dispatch/dispatch.ts'
import type { createCapture } from '../library/capture/capture.ts'
import type { DeltaChatDeps, PhoneActions } from '../social/delta-chat/deps.ts'
import { internalApi } from './internal-api.ts'

const phoneActions = (capture: ReturnType<typeof createCapture>, dispatch: () => Dispatch): PhoneActions => ({
  async capture(account, text, signal) {
    const body = { bytes: Readable.from([Buffer.from(text)]), size: undefined, mediaType: undefined }
    const saved = await capture.handlers['captures.paste'](
      { keepDeleted: false },
      { account, body, signal, caller: 'local', capabilities: [] },
    )
    return (saved as Captured).messages
  },
  sendMessage: (account, message) => internalApi(dispatch(), account)('chats.send', message),
  reply: (account, reply) => internalApi(dispatch(), account)('feed.reply', reply),
})

export const deltaChatCalls = (
  capture: ReturnType<typeof createCapture>,
  dispatch: () => Dispatch,
): Pick<DeltaChatDeps, 'actions' | 'revokeDevice'> => ({
  actions: phoneActions(capture, dispatch),
  revokeDevice(account, device, phrase) {
    const call = internalApi(dispatch(), account)
    const input = { device, changes: 'keep' } as const
    return phrase === undefined ? call('devices.revoke', input) : call('account.revoke-device', { ...input, phrase })
  },
})
