/** Imports Perplexity's account export: `{conversations: [{context_uuid, entries: [{query, answer}]}]}`. */

import type { Conversation, JsonObject, Message } from '../../../../contract/content.ts'
import { importReason } from '../../../../contract/library/import-reasons.ts'
import { titleFromText } from '../../../../contract/library/title.ts'
import { jsonElements } from '../../reading/json.ts'
import { arr, obj, objects, refOf, str, text, time, unmappedFields } from '../fields.ts'
import type { Format } from '../format.ts'
import { shapeOf } from '../heads.ts'
import { answerParts } from '../message-builders.ts'
import { fileFormat } from '../shared/file-format.ts'
import { buildMessage, linearConversation } from '../shared/linear.ts'
import { unknownParts } from '../shared/unknown.ts'
import { withoutDeadMarkers } from './markers.ts'

export const perplexityAccount: Format = fileFormat({
  source: 'perplexity',
  name: 'perplexity-account',
  endings: ['.json'],
  matches: (head) => shapeOf(head).has('conversations[].context_uuid'),
  async *read(file, { signal }) {
    for await (const element of jsonElements(file, { signal })) {
      const ref = refOf(file.path, element.index)
      const raw = 'error' in element ? undefined : obj(element.value)
      if (raw && arr(raw['entries'])) yield readThread(raw) ?? { type: 'warning', ref, reason: importReason('chat-empty') }
      else
        yield {
          type: 'unreadable',
          ref,
          reason: 'error' in element ? element.error : importReason('no-messages', { field: 'entries' }),
        }
    }
  },
})

const threadFields = new Set(['context_uuid', 'context_title', 'created_at', 'updated_at', 'entries'])

/** Unless the user has renamed a thread, its title is the whole first prompt. */
const titleOf = (title: string | undefined, prompt = ''): string | undefined =>
  title && (title.includes('\n') || prompt.trim().startsWith(title.trim())) ? titleFromText(title) : title

function readThread(raw: JsonObject): Conversation | undefined {
  const entries = objects(raw['entries'])
  const isDated = entries.every((entry) => time(entry['created_at']))
  if (isDated) entries.sort((a, b) => (time(a['created_at']) ?? 0) - (time(b['created_at']) ?? 0))
  return linearConversation('perplexity', entries.flatMap(readEntry), {
    key: text(raw['context_uuid']),
    title: titleOf(text(raw['context_title']), str(entries[0]?.['query'])),
    created: time(raw['created_at']),
    updated: time(raw['updated_at']),
    extra: unmappedFields(raw, threadFields),
  })
}

function readEntry({ answer, ...entry }: JsonObject): Message[] {
  const [id, at] = [text(entry['entry_uuid']), time(entry['created_at'])]
  const unknown = entry['query'] === undefined && !answer ? unknownParts('entry', entry) : []
  if (unknown.length > 0) return [buildMessage('system', unknown, { id, time: at })]
  const prompt = buildMessage('user', [{ type: 'text', text: str(entry['query']) ?? '' }], { id, time: at }, entry)
  if (!answer) return [prompt]
  const facts = { id: id && `${id}-answer`, time: at }
  if (typeof answer !== 'string')
    return [prompt, buildMessage('assistant', [{ type: 'unknown', kind: 'answer', raw: answer }], facts)]
  const shown = withoutDeadMarkers(answer)
  const message = buildMessage('assistant', answerParts(shown), facts)
  return [prompt, shown === answer ? message : { ...message, extra: { written: [answer] } }]
}
