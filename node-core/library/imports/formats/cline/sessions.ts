/** Imports Cline's current store: `sessions/<id>/<id>.messages.json`, with the manifest `<id>.json` and its subagents beside it. */
import type { Message } from '../../../../contract/content.ts'
import { dirName, headText } from '../detect.ts'
import { obj, objects, text, time } from '../fields.ts'
import type { Format } from '../format.ts'
import { shapeOf } from '../heads.ts'
import { projectAt, put } from '../message-builders.ts'
import { allRecords } from '../shared/file-format.ts'
import { separateInjected } from '../shared/injected.ts'
import { linearConversation } from '../shared/linear.ts'
import { markResults, sessionFormat } from '../shared/session-format.ts'
import { speakerOf } from '../speakers.ts'
import { readMessage } from '../transcript/messages.ts'

export const clineSessions: Format = sessionFormat({
  source: 'cline',
  name: 'cline-sessions',
  ending: '.json',
  matches(head) {
    const shape = shapeOf(head)
    const isWrapped = shape.get('messages[].content[].text')?.startsWith('<user_input') === true
    return (
      shape.has('version') &&
      shape.has('messages') &&
      (isWrapped || /^(?:lead|subagent|teammate)$/.test(shape.get('agent') ?? ''))
    )
  },
  async link(file) {
    const isLead = (shapeOf(await headText(file)).get('agent') ?? 'lead') === 'lead'
    return isLead ? { id: dirName(file.path), parent: undefined } : { id: file.path, parent: dirName(file.path) }
  },
  async *read(file, context, beside) {
    const [session = {}] = yield* allRecords(file, context.signal)
    const messages: Message[] = []
    for (const raw of objects(session['messages'])) {
      const message = await readMessage(raw, context, speakerOf(raw['role']))
      put(message, 'time', time(raw['ts']))
      put(message, 'model', text(obj(raw['modelInfo'])?.['id']))
      messages.push(message)
    }
    const manifest = await beside.json(`${file.path.replace(/\.messages\.json$/, '')}.json`)
    const conversation = linearConversation('cline', messages, {
      title: text(obj(manifest['metadata'])?.['title'])?.replace(/<\/?user_input[^>]*>/g, ''),
      model: text(manifest['model']),
      project: projectAt(manifest['cwd']),
    })
    if (!conversation) return undefined
    // Earlier versions stored sessions as plain message lists. Those are repaired in place, keeping their notes and tags.
    if (await context.find?.('transcript', conversation.key)) conversation.source = 'transcript'
    else if ((session['agent'] ?? 'lead') === 'lead') put(conversation, 'key', text(session['sessionId']))
    put(conversation, 'created', time(manifest['started_at']))
    put(conversation, 'updated', conversation.updated ?? time(session['updated_at']))
    for (const message of messages) markResults(message)
    return separateInjected(conversation, { wrapper: 'user_input' })
  },
})
