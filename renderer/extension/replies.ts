/** Reasons in a site's reply not to save it without a click. */
import { type Capture, listAt, parseOrUndefined, textAt, valueAt } from '../../node-core/contract/capture.ts'

const isTemporary = (reply: unknown): boolean =>
  ['is_temporary_chat', 'is_temporary', 'temporary'].some(
    (flag) => valueAt(valueAt(reply, 'conversation') ?? reply, flag) === true,
  )

/** The replies of Claude and Gemini are not known to mark an unfinished answer. Their pages do. */
function isUnfinished(reply: unknown): boolean {
  const list = ['messages', 'chat_messages', 'responses'].flatMap((name) =>
    listAt(valueAt(reply, 'data', 'biz_data') ?? reply, name),
  )
  const last = valueAt(reply, 'mapping', textAt(reply, 'current_node') ?? '', 'message') ?? list.at(-1)
  return /^(?:in_progress|WIP)$/.test(textAt(last, 'status') ?? '') || valueAt(last, 'partial') === true
}

export function reasonToSkip({ replies }: Capture): 'temporary' | 'unfinished' | undefined {
  const parsed = replies.slice(0, 2).map(parseOrUndefined)
  return parsed.some(isTemporary) ? 'temporary' : parsed.some(isUnfinished) ? 'unfinished' : undefined
}
