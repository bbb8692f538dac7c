/** Helpers for tests of presence, signalling and topics. */
import type { Access } from '../../../node-core/contract/api/tokens.ts'
import { type LiveOptions, openLive } from '../nodes/live.ts'
import type { SocialNode } from '../nodes/social-node.ts'

export async function tokenOf(node: SocialNode, scopes: Access['scopes'] = ['read', 'share', 'messages']): Promise<string> {
  return (await node.call('tokens.create', { name: 'test', scopes })).token
}

/** Opens a WebSocket with a new API token, and subscribes to `topics`. */
export async function liveOf(node: SocialNode, topics: string[] = [], options: LiveOptions = {}) {
  const live = await openLive(Number(new URL(node.url).port), { token: options.token ?? (await tokenOf(node)), ...options })
  for (const topic of topics) live.send('subscribe', { topic })
  /** Skips messages until one has this type. */
  async function nextOf(type: string) {
    for (;;) {
      const message = await live.next()
      if (message.type === type) return message
    }
  }
  for (const _ of topics) await nextOf('subscribe')
  return { ...live, nextOf }
}

/** A session description whose DTLS fingerprint repeats one byte. */
export const sdpWith = (byte: string): string =>
  `v=0\r\nm=application 9 UDP/DTLS/SCTP webrtc-datachannel\r\na=fingerprint:sha-256 ${Array(32).fill(byte).join(':')}\r\n`
