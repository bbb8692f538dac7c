/** Imports GitHub Copilot CLI sessions: JSON Lines of `{type, data, id, timestamp}` events. */

import type { JsonObject, Message, Part, Role } from '../../../../contract/content.ts'
import { textBeside } from '../../reading/beside.ts'
import { ident, obj, objects, str, text, time } from '../fields.ts'
import type { Format, FormatContext } from '../format.ts'
import { shapeOf } from '../heads.ts'
import { projectAt } from '../message-builders.ts'
import { contentParts, outputText, toolParts } from '../shared/content-parts.ts'
import { allRecords, fileFormat } from '../shared/file-format.ts'
import { markInjected, separateInjected } from '../shared/injected.ts'
import { buildMessage, linearConversation } from '../shared/linear.ts'
import { foldSubagents } from '../shared/subagents.ts'
import { noteUnknown } from '../shared/unknown.ts'
import { speakerOf } from '../speakers.ts'

/** Events that repeat a message, or hold settings and progress. */
const otherEvent =
  /^(?:(?:session|tool|subagent|hook|skill|permission|user_input)\.\w+|assistant\.(?:turn_\w+|intent|usage|\w+_delta)|system\.notification|abort)$/

export const copilotCli: Format = fileFormat({
  source: 'github-copilot',
  name: 'github-copilot-cli',
  endings: ['.jsonl'],
  matches: (head) => shapeOf(head).has('data') && /^(?:session\.\w+|user\.message)$/.test(shapeOf(head).get('type') ?? ''),
  async *read(file, context, from) {
    const messages: Message[] = []
    const events: JsonObject[] = []
    const agents = new Map<Message, string>()
    const callers = new Map<string, Message>()
    for (const event of yield* allRecords(file, context.signal)) {
      const data = obj(event['data']) ?? {}
      const content = await contentOf(str(event['type']) ?? '', data, context)
      const agent = text(event['agentId']) ?? text(data['parentToolCallId'])
      const caller = event['type'] === 'subagent.started' && callers.get(str(data['toolCallId']) ?? '')
      if (agent && caller) callers.set(agent, caller)
      if (!content) {
        events.push(event)
        continue
      }
      const facts = { id: ident(event['id']), time: time(event['timestamp']), model: text(data['model']) }
      const message = buildMessage(...content, facts, data)
      messages.push(message)
      for (const call of objects(data['toolRequests']))
        if (text(call['toolCallId'])) callers.set(String(call['toolCallId']), message)
      if (agent) agents.set(message, agent)
      // A prompt names its source if it comes from a skill, a hook or another agent.
      else if (message.role === 'user' && (text(data['source']) ?? 'user') !== 'user') markInjected(message)
    }
    const start = obj(events.find((event) => event['type'] === 'session.start')?.['data']) ?? {}
    const conversation = linearConversation('github-copilot', messages, {
      key: text(start['sessionId']),
      created: time(start['startTime']),
      model: text(start['selectedModel']),
      project: projectAt(
        obj(start['context'])?.['cwd'] ??
          /^cwd: ["']?(.+?)["']?$/m.exec((await textBeside(file, 'workspace.yaml', from)) ?? '')?.[1],
      ),
      extra: { events },
    })
    if (conversation) foldSubagents(conversation, agents, callers)
    noteUnknown(
      conversation,
      events.filter(({ type }) => !otherEvent.test(str(type) ?? '')),
    )
    yield separateInjected(conversation)
  },
})

async function contentOf(type: string, data: JsonObject, context: FormatContext): Promise<[Role, Part[]] | undefined> {
  if (type === 'tool.execution_complete')
    return [
      'tool',
      [
        {
          type: 'tool-result',
          text: outputText(data['result'] ?? data['error']),
          ...(data['success'] === false && { error: true }),
        },
      ],
    ]
  if (type === 'assistant.reasoning') return ['assistant', [{ type: 'reasoning', text: str(data['content']) ?? '' }]]
  const role = speakerOf(/^(\w+)\.message$/.exec(type)?.[1])
  if (role === 'unknown') return undefined
  const thought = text(data['reasoningText'])
  const parts: Part[] = thought ? [{ type: 'reasoning', text: thought }] : []
  const calls = objects(data['toolRequests']).flatMap((call) => toolParts(call['name'], call['arguments']))
  return [role, [...parts, ...(await contentParts(data['content'], context)), ...calls]]
}
