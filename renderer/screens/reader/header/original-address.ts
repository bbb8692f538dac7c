/** A chat's address at its service. Only a checked id comes from the imported file. */
import { isShareKey } from '../../../../node-core/contract/capture.ts'
import { sourceFacts } from '../../../../node-core/contract/library/sources.ts'
import type { Original } from '../../../components/continue-original.tsx'

const uuid = '[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}'
const [own, shared] = [new RegExp(`^(${uuid})$`), new RegExp(`^share:(${uuid})$`)]

const addresses: readonly [source: string, key: RegExp, base: string][] = [
  ['chatgpt', own, 'https://chatgpt.com/c/'],
  ['chatgpt', shared, 'https://chatgpt.com/share/'],
  ['claude', own, 'https://claude.ai/chat/'],
  ['claude', shared, 'https://claude.ai/share/'],
  ['gemini', /^chat:(?:c_)?([0-9a-f]{8,32})$/, 'https://gemini.google.com/app/'],
  ['gemini', /^share:([0-9a-f]{8,32})$/, 'https://gemini.google.com/share/'],
  ['deepseek', own, 'https://chat.deepseek.com/a/chat/s/'],
  ['grok', own, 'https://grok.com/c/'],
]

type Chat = { source: string; key: string; kind: string | null }

export function originalAddress(chat: Chat): string | undefined {
  for (const [source, key, base] of addresses) {
    const id = source === chat.source && chat.kind === null && key.exec(chat.key)?.[1]
    if (id) return base + id
  }
  return undefined
}

/** Undefined for a share link's copy, because its address leads to a snapshot that may be someone else's. */
export function ownOriginal(chat: Chat): Original | undefined {
  const url = isShareKey(chat.key) ? undefined : originalAddress(chat)
  const service = sourceFacts.find(({ source }) => source === chat.source)?.name
  return url && service ? { service, url } : undefined
}
