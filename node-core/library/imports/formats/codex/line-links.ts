/** Names every way in which `session.ts` and `thread.ts` let a line depend on earlier ones. A new way must be added here. */

import type { JsonObject } from '../../../../contract/content.ts'
import { obj, objects, text } from '../fields.ts'
import type { LineLinks } from '../format.ts'
import { isCopiedTurn } from './copies.ts'
import { goalContext } from './goals.ts'

export function lineLinks(line: JsonObject): LineLinks {
  const payload = obj(line['payload']) ?? {}
  const { type, role, content, summary, item, message } = payload
  // Items and events that have the same text are matched across the whole file.
  const texts = [
    message,
    content,
    ...[payload, ...[content, summary, obj(item)?.['content']].flatMap(objects)].map((one) => one['text']),
  ]
    .flatMap((value) => text(value) ?? [])
    .flatMap((whole) => (type === 'reasoning' ? [whole, ...whole.split('\n\n')] : whole))
    .map((piece) => piece.trim())
  return {
    has: texts,
    needs: texts,
    isStart: line['type'] === 'turn_context' && text(payload['model']) !== undefined,
    role: line['type'] !== 'response_item' ? undefined : role === 'user' ? 'prompt' : role === 'developer' ? undefined : 'answer',
    needsAll:
      !line['payload'] ||
      line['type'] === 'session_meta' ||
      type === 'thread_rolled_back' ||
      isCopiedTurn(line) ||
      texts.some((one) => goalContext.test(one)),
  }
}
