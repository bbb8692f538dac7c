/** Imports VS Code chat sessions: an exported or stored JSON object, or the newer JSON Lines log of changes to it. */

import type { JsonObject, Message, Part } from '../../../../contract/content.ts'
import { importReason } from '../../../../contract/library/import-reasons.ts'
import { placeOf, textBeside } from '../../reading/beside.ts'
import { baseName } from '../detect.ts'
import { arr, ident, num, obj, objects, refOf, str, text, time } from '../fields.ts'
import type { Format } from '../format.ts'
import { shapeOf } from '../heads.ts'
import { parsedJson, projectAt } from '../message-builders.ts'
import { toolParts } from '../shared/content-parts.ts'
import { allRecords, fileFormat } from '../shared/file-format.ts'
import { buildMessage, linearConversation } from '../shared/linear.ts'
import { pathOf } from '../shared/uris.ts'

export const vscodeChat: Format = fileFormat({
  source: 'github-copilot',
  endings: ['.json', '.jsonl'],
  matches: (head) =>
    ['responderUsername', 'requests[].message.text', 'v.responderUsername', 'v.requests'].some((path) => shapeOf(head).has(path)),
  async *read(file, context, from) {
    let session: JsonObject = {}
    for (const [index, record] of (yield* allRecords(file, context.signal)).entries()) {
      if (!record['kind']) session = obj(record['v']) ?? record
      else if (!applyChange(session, record))
        yield { type: 'unreadable', ref: refOf(file.path, index), reason: importReason('not-of-export', { place: 'k' }) }
    }
    const { requests, ...extra } = session
    const workspace = /(?:^|\/)chatSessions\/[^/]+$/.test(placeOf(file)) && (await textBeside(file, '../workspace.json', from))
    // An export has no session id, so the first exchange identifies both it and the stored session.
    yield linearConversation('github-copilot', objects(requests).flatMap(readRequest), {
      title: text(session['customTitle']),
      project: projectAt(pathOf(obj(parsedJson(workspace))?.['folder'])),
      extra,
    })
  },
})

const changeKinds = { set: 1, push: 2, remove: 3 } as const

/** Applies `{kind, k: path, v: value, i: length to keep}` in place. Returns false if the path is not in the session. */
function applyChange(session: JsonObject, { kind, k, v, i }: JsonObject): boolean {
  const path = (arr(k) ?? []).map((step) => ident(step) ?? '')
  const key = path.pop()
  let target: unknown = session
  // Own properties only, so that a path cannot reach a prototype.
  for (const step of path)
    target = target instanceof Object && Object.hasOwn(target, step) ? Reflect.get(target, step) : undefined
  if (!(target instanceof Object) || !key || key === '__proto__') return false
  if (Array.isArray(target) && !(Number(key) <= target.length)) return false
  if (kind === changeKinds.set || kind === changeKinds.remove) return Reflect.set(target, key, v ?? null)
  const kept = (arr(Reflect.get(target, key)) ?? []).slice(0, num(i))
  return kind === changeKinds.push && Reflect.set(target, key, kept.concat(arr(v) ?? []))
}

function readRequest({ message, variableData, ...request }: JsonObject): Message[] {
  const id = text(request['requestId'])
  const at = time(request['timestamp'])
  const prompt = str(obj(message)?.['text']) ?? str(message) ?? ''
  const parts: Part[] = []
  for (const part of objects(request['response']).flatMap(responseParts)) {
    const last = parts.at(-1)
    // Markdown is stored in streamed pieces, split at file references.
    if (part.type === 'text' && last?.type === 'text') last.text += part.text
    else parts.push(part)
  }
  // VS Code sends some prompts itself, such as a terminal's output.
  const role = request['isSystemInitiated'] === true ? 'system' : 'user'
  const messages = [
    buildMessage(role, [{ type: 'text', text: prompt }], { id, time: at }, { variableData: variableData ?? null }),
    buildMessage('assistant', parts, { id: id && `${id}-response`, time: at, model: text(request['modelId']) }, request),
  ]
  // An undone turn stays in the file until the next prompt. With `afterUndoStop`, only some of its edits were undone.
  const undo = obj(request['shouldBeRemovedOnSend'])
  if (request['isHidden'] === true || (undo && !undo['afterUndoStop'])) for (const one of messages) one.hidden = true
  return messages
}

/** Items that only drive VS Code's interface. Their values are kept in `extra`. */
const interfaceItem = /^(?:undoStop|prepareToolInvocation|mcpServersStarting|codeblockUri|progress\w+)$/
/** Plain Markdown has no kind. */
const textItem = /^(?:|markdownContent|markdownVuln|warning|info)$/

function responseParts(item: JsonObject): Part[] {
  const kind = text(item['kind'])
  const value = str(item['value']) ?? str(obj(item['content'])?.['value'])
  if (kind === 'thinking') return value ? [{ type: 'reasoning', text: value }] : []
  if (interfaceItem.test(kind ?? '')) return []
  if (value !== undefined && textItem.test(kind ?? '')) return [{ type: 'text', text: value }]
  if (kind === 'toolInvocationSerialized')
    return toolParts(item['toolId'], item['toolSpecificData'] ?? item['invocationMessage'], item['resultDetails'])
  if (kind === 'textEditGroup' || kind === 'notebookEditGroup' || kind === 'workspaceEdit') return toolParts('edit', item)
  if (kind === 'questionCarousel')
    return toolParts('question', { questions: item['questions'] ?? null }, { answers: item['data'] ?? {} })
  const reference = obj(item['inlineReference'])
  if (!reference) return [{ type: 'unknown', kind: kind ?? 'response', raw: item }]
  const name = text(item['name']) ?? text(reference['name']) ?? baseName(str((obj(reference['uri']) ?? reference)['path']) ?? '')
  return [{ type: 'text', text: `\`${name}\`` }]
}
