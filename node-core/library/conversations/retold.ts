/** A chat that an assistant wrote down from its own context. It is stored as a snippet with several messages. */

import type { snippets } from '../../contract/api/library/snippets.ts'
import type { PartOf } from '../../contract/events.ts'
import { snippetPart } from '../../contract/library/snippet.ts'
import { titleFromText } from '../../contract/library/title.ts'
import type { Input } from '../../contract/method.ts'
import { encode } from '../../log/encoding/dag-cbor.ts'
import { shortHash } from './ids.ts'

type Retold = Omit<Input<(typeof snippets)['library.save-retold']>, 'key' | 'tags'>

export function retoldPart(
  conversation: Uint8Array,
  key: string,
  { messages: retold, retoldBy, title, ...placing }: Retold,
  time: number,
): PartOf<'library.conversations-imported'> {
  const written = { ...placing, text: '', title: title ?? titleFromText(retold[0]?.text ?? '') }
  const [meta, { fields }] = snippetPart(conversation, key, written, time)
  const extra = { retoldBy: retoldBy.toWellFormed() }
  // As a message, the mark also reaches shares, exports and devices on older releases.
  const mark = { role: 'assistant', text: '*Retold by the assistant. The original chat may differ.*' }
  const messages = [mark, ...retold].map(({ role, text }, index) => ({
    id: String(index),
    parent: index > 0 ? String(index - 1) : null,
    role,
    time,
    ...(role === 'assistant' && { author: extra.retoldBy }),
    // The model wrote down the user's words too.
    parts: [{ type: 'text', text: text.toWellFormed(), ...(role === 'user' && { author: 'model' }) }],
  }))
  const orders = messages.map((_, index) => index)
  return [meta, { fields: { ...fields, extra: shortHash(encode(extra)) }, extra, messages, orders }]
}
