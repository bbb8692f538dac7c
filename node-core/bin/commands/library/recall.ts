/** `vivim recall`: prints the brief, by hand or as an agent's hook. */

import { text as readText } from 'node:stream/consumers'
import { type AgentClient, agentClients } from '../../../contract/api/library/agents.ts'
import { attempt } from '../../../contract/attempt.ts'
import { valueAt } from '../../../contract/capture.ts'
import { command } from '../../cli/arguments.ts'
import type { Context } from '../../cli/context.ts'
import { limitOptions, limitsIn, readsOf } from '../../cli/limit-options.ts'
import { tagWarnings } from '../../cli/unknown-tags.ts'
import { oneOf } from '../../cli/values/validators.ts'
import { workingFolder } from '../../cli/working-folder.ts'
import type { InputOf } from '../../client/client.ts'
import { storeState } from '../../secrets/lost-store.ts'
import { BRIEF_DEADLINE_MS, hookOutput } from '../../thin/hook-output.ts'

/** Passes the brief to `print` before it closes the store. Never creates one. */
async function recall(context: Context, request: InputOf<'agents.brief'>, isHook: boolean, print: (text: string) => void) {
  if (context.config().databaseUrl === undefined && (await storeState(context.dataDirectory)) === 'new') return print('')
  await using node = await context.read({ unattended: isHook })
  print((await node.call('agents.brief', request, context.signal)).text)
  if (!isHook) for (const line of await tagWarnings(node, request.tags ?? [], context.signal)) context.terminal.say(line)
}

/**
 * The hook's part in the node, to which `thin/hook.ts` forwards it.
 * The limits are read from the program's MCP entry each time. So they cannot differ from those of its tools, and the hook's
 * command, which the user has trusted, never changes. Without that entry there is no brief.
 */
async function runHook(context: Context, client: AgentClient): Promise<void> {
  const { terminal } = context
  const { input: stream } = terminal.streams
  const { configuredServer, serverLists } = await import('../../../assistants/setup/server-entry.ts')
  const given = stream.isTTY ? '' : await readText(stream)
  const input: unknown = attempt(() => JSON.parse(given))
  const field = (name: string): string | undefined => [valueAt(input, name)].flat().find((one) => typeof one === 'string')
  const [list] = serverLists(context.config().agentFolders, client)
  const server = list && (await configuredServer(list))
  if (!server || server.entry['enabled'] === false || server.entry['disabled'] === true) return
  const key = field('session_id')
  const request = {
    // On Windows, Cursor writes /c:/Users/….
    folder: field('workspace_roots')?.replace(/^\/(?=[a-z]:)/i, '') ?? field('cwd') ?? workingFolder(),
    ...limitsIn(server.options),
    ...(key && { session: { source: client, key, compacted: field('source') === 'compact' } }),
  }
  await recall(context, request, true, (text) => text && terminal.print(hookOutput(client, text)))
}

export const recallCommand = command({
  name: 'recall',
  summary: 'prints the newest conversations of this folder’s project, for an agent',
  options: {
    ...limitOptions,
    hook: {
      type: 'string',
      value: 'PROGRAM',
      takes: oneOf(agentClients),
      summary: 'runs as that program’s hook, with the limits of its MCP entry',
    },
  },
  examples: [['recall', 'what an agent that starts here is told']],
  more: `As a hook it never asks and always exits with 0. If it has nothing within ${BRIEF_DEADLINE_MS / 1000} seconds, it only names the tools.`,
  async run({ values, context }) {
    const { terminal } = context
    const client = values.hook
    if (client) {
      await runHook(context, client)
      return 0
    }
    const request = {
      folder: workingFolder(),
      reads: readsOf(values.reads),
      tags: [...values.tag],
      projects: [...values.project],
      circles: [...values.circle],
    }
    await recall(context, request, false, (text) => {
      if (terminal.json) terminal.printJson({ text })
      else if (text) terminal.print(text)
      else terminal.say('There is nothing to recall for this folder.')
    })
    return 0
  },
})
