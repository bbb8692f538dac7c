/** Brings a Codex task that was shared as `chatgpt.com/s/cx_…` into the shape of ChatGPT's list of messages. */
import { listAt, textAt, valueAt } from '../../../../contract/capture.ts'

const textContent = (...parts: unknown[]): object => ({ content_type: 'multimodal_text', parts })

function partOf(block: unknown): unknown {
  if (textAt(block, 'type') === 'image') return { content_type: 'image_asset_pointer', asset_pointer: textAt(block, 'url') }
  return textAt(block, 'text') ?? block
}

function messageOf(item: unknown): object {
  const type = textAt(item, 'type')
  if (type === 'userMessage') return { author: { role: 'user' }, content: textContent(...listAt(item, 'content').map(partOf)) }
  const words =
    textAt(item, 'text') ??
    [valueAt(item, 'summary')]
      .flat()
      .filter((one) => typeof one === 'string')
      .join('\n\n')
  if (type === 'agentMessage' || type === 'reasoning') {
    // The page shows remarks on the progress only in the folded log of the work.
    const isThought = type === 'reasoning' || textAt(item, 'phase') === 'commentary'
    return { author: { role: 'assistant' }, content: textContent(words), metadata: { is_thinking_preamble_message: isThought } }
  }
  return { author: { role: 'tool', name: type }, content: { content_type: 'execution_output', text: JSON.stringify(item) } }
}

/** Undefined for any other reply. */
export function codexShareIn(reply: unknown): object | undefined {
  const items = listAt(reply, 'turns').flatMap((turn) => listAt(turn, 'items'))
  if (items.length === 0) return undefined
  return { title: textAt(reply, 'title'), messages: items.map((item, at) => ({ id: `item-${at}`, ...messageOf(item) })) }
}
