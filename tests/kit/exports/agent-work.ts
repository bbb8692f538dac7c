/** The same work as each agent records it: a command fails, a file is edited, the command passes, and the change is committed. */
import { hash, randomUUID } from 'node:crypto'
import { mkdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import Database from 'better-sqlite3'
import { makeRepository, put } from '../nodes/projects.ts'
import { jsonLines } from '../store/importing.ts'

export const work = {
  file: 'fares/price.py',
  line: '    return max(MINIMUM_FARE, km * tariff.per_kilometre)',
  error: "NameError: name 'rate' is not defined",
  subject: 'Charge a minimum fare on short trips',
}
const [prompt, answer, before, after] = ['Repair the cormorant fare and commit.', 'Done.', '    return km * rate', work.line]
/** The command is no known check, so only its recorded ending shows that it failed. The edit has no command. */
const steps = [
  { id: 'c1', command: 'python3 -m fares 2', output: work.error, exit: 1 },
  { id: 'c2', command: '', output: 'Updated.', exit: 0 },
  { id: 'c3', command: 'python3 -m fares 2', output: '2.50', exit: 0 },
  { id: 'c4', command: `git commit -am "${work.subject}"`, output: `[main 3f9a1c2] ${work.subject}`, exit: 0 },
]
type Step = (typeof steps)[number]
const time = '2026-12-03T09:00:00.000Z'
const words = (text: string) => [{ type: 'text', text }]
const replacement = { file_path: work.file, old_string: before, new_string: after }
const diff = `@@ -1 +1 @@\n-${before}\n+${after}\n`
const block = `<<<<<<< SEARCH\n${before}\n=======\n${after}\n>>>>>>> REPLACE`
const fenced = (language: string, code: string) => `\`\`\`${language}\n${code}\n\`\`\``
const lines = (path: string, ...records: unknown[]) => put(path, jsonLines(...records))

/** A step's tool and input. */
const tool = ({ command }: Step, shell: string, edit: string, change: object = replacement) =>
  command ? { name: shell, input: { command } } : { name: edit, input: change }
const each = (write: (step: Step) => object | object[]): object[] => steps.flatMap(write)

/** Messages as in Anthropic's API. */
const blocks = (call: (step: Step) => object, result: (step: Step) => object) => [
  { role: 'user', content: words(prompt) },
  ...steps.flatMap((step) => [
    { role: 'assistant', content: [{ type: 'tool_use', id: step.id, ...call(step) }] },
    { role: 'user', content: [{ type: 'tool_result', tool_use_id: step.id, ...result(step) }] },
  ]),
  { role: 'assistant', content: words(answer) },
]
const linked = (cwd: string, records: object[], sessionId = randomUUID()) =>
  records.map((one, at) => ({ uuid: `u${at}`, parentUuid: at ? `u${at - 1}` : null, sessionId, cwd, ...one }))
const entries = (messages: object[]) => messages.map((message, at) => ({ type: 'message', id: `m${at}`, message }))
const googleCall = (step: Step, edit: string) => {
  const { name, input: args } = tool(step, 'run_shell_command', edit)
  return { id: step.id, name, args }
}
const googleResult = ({ id, output, exit }: Step) => [
  { functionResponse: { id, response: { output: `Output: ${output}\nExit Code: ${exit}` } } },
]

function database(path: string, tables: Record<string, object[]>): string {
  mkdirSync(dirname(path), { recursive: true })
  const file = new Database(path)
  for (const [name, rows] of Object.entries(tables)) {
    const columns = [...new Set(rows.flatMap(Object.keys))]
    file.exec(`CREATE TABLE ${name} (${columns})`)
    const insert = file.prepare(`INSERT INTO ${name} VALUES (${columns.map(() => '?')})`)
    for (const row of rows) insert.run(columns.map((key) => (row[key] instanceof Object ? JSON.stringify(row[key]) : row[key])))
  }
  file.close()
  return path
}

const piSession = (folder: string, header: object, shell: string, ending: (step: Step) => object) =>
  lines(
    join(folder, 'a.jsonl'),
    { type: 'session', id: randomUUID(), ...header },
    ...entries([
      { role: 'user', content: words(prompt) },
      ...each((step) => {
        const { name, input } = tool(step, shell, 'edit', { path: work.file, edits: [{ oldText: before, newText: after }] })
        return [
          { role: 'assistant', content: [{ type: 'toolCall', id: step.id, name, arguments: input }] },
          { role: 'toolResult', toolCallId: step.id, content: words(step.output), ...ending(step) },
        ]
      }),
      { role: 'assistant', content: words(answer) },
    ]),
  )

/** By source, with the format after a space. Each writes into `folder`, for work in `cwd`, and returns the path to import. */
export const agentWork: Record<string, (folder: string, cwd: string) => string> = {
  'claude-code'(folder, cwd) {
    const result = ({ output, exit }: Step) => ({ content: exit ? `Exit code 1\n${output}` : output, is_error: exit > 0 })
    const messages = blocks((step) => tool(step, 'Bash', 'Edit'), result)
    return lines(
      join(folder, 'a.jsonl'),
      ...linked(
        cwd,
        messages.map((message) => ({ type: message.role, message })),
      ),
    )
  },
  'codex'(folder, cwd) {
    const item = (payload: object) => ({ timestamp: time, type: 'response_item', payload })
    const change = { type: 'FileChange', changes: { [join(cwd, work.file)]: { type: 'update', unified_diff: diff } } }
    const script = ({ id, command, output, exit }: Step) => {
      const run = { type: 'CommandExecution', command: ['bash', '-lc', command], aggregated_output: output, exit_code: exit }
      return [
        item({ type: 'custom_tool_call', status: 'completed', call_id: id, name: 'exec', input: `await next('${work.file}')` }),
        { type: 'event_msg', payload: { type: 'item_completed', item: { id: `exec-${id}`, ...(command ? run : change) } } },
        item({ type: 'custom_tool_call_output', call_id: id, output: `Script completed\nOutput:\n${output}` }),
      ]
    }
    return lines(
      join(folder, 'a.jsonl'),
      { timestamp: time, type: 'session_meta', payload: { id: randomUUID(), cwd } },
      item({
        type: 'additional_tools',
        role: 'developer',
        tools: [{ name: 'exec', description: 'Runs a script for the model.' }],
      }),
      item({ type: 'message', role: 'user', content: prompt }),
      ...each(script),
      item({ type: 'message', role: 'assistant', content: answer }),
    )
  },
  'gemini-cli'(folder, cwd) {
    put(join(folder, '.project_root'), cwd)
    const toolCalls = each((step) => ({ ...googleCall(step, 'replace'), result: googleResult(step) }))
    return lines(
      join(folder, 'chats/session-a.jsonl'),
      { sessionId: 's', projectHash: hash('sha256', cwd) },
      { id: 'a', type: 'user', content: prompt },
      { id: 'b', type: 'gemini', toolCalls },
      { id: 'c', type: 'gemini', content: answer },
    )
  },
  'qwen-code'(folder, cwd) {
    const line = (type: string, parts: object[]) => ({ type, message: { parts } })
    const calls = each((step) => [
      line('assistant', [{ functionCall: googleCall(step, 'edit') }]),
      line('tool_result', googleResult(step)),
    ])
    return lines(
      join(folder, 'a.jsonl'),
      ...linked(cwd, [line('user', [{ text: prompt }]), ...calls, line('assistant', [{ text: answer }])]),
    )
  },
  'cursor transcript'(folder, cwd) {
    put(join(folder, '.workspace-trusted'), JSON.stringify({ workspacePath: cwd }))
    const calls = each((step) => ({ type: 'tool_use', ...tool(step, 'Shell', 'StrReplace') }))
    return lines(
      join(folder, 'agent-transcripts/a/a.jsonl'),
      { role: 'user', message: { content: words(prompt) } },
      { role: 'assistant', message: { content: [...calls, ...words(answer)] } },
    )
  },
  'cursor database'(folder, cwd) {
    const calls = each((step) => {
      const { name, input } = tool(step, 'run_terminal_cmd', 'search_replace')
      return {
        type: 2,
        toolFormerData: { name, rawArgs: input, result: JSON.stringify({ output: step.output, exitCodeV2: step.exit }) },
      }
    })
    const conversation = [{ type: 1, text: prompt }, ...calls, { type: 2, text: answer }]
    const value = { workspaceIdentifier: { uri: { fsPath: cwd } }, conversation }
    return database(join(folder, 'state.vscdb'), { cursorDiskKV: [{ key: 'composerData:a', value }] })
  },
  'claude-code SpecStory'(_, cwd) {
    const calls = steps.map(({ command, output, exit }) => {
      const name = command ? 'Bash' : 'Edit'
      const result = command ? `${exit ? 'Exit code 1\n' : ''}${output}` : `The file ${work.file} has been updated.`
      const body = `${fenced(command ? 'bash' : 'diff', command || diff)}\n\n${fenced('text', result)}`
      return `<tool-use data-tool-name="${name}"><details>\n<summary>Tool use: **${name}**</summary>\n${body}\n</details></tool-use>`
    })
    const header = '<!-- Generated by SpecStory -->\n\n<!-- Claude Code Session a -->'
    return put(
      join(cwd, '.specstory/history/a.md'),
      [header, '_**User**_', prompt, '---', '_**Agent**_', ...calls, answer].join('\n\n'),
    )
  },
  'github-copilot CLI'(folder, cwd) {
    const event = (type: string, data: object) => ({ type, data, id: randomUUID() })
    const toolRequests = each((step) => {
      const { name, input } = tool(step, 'bash', 'edit', { path: work.file, old_str: before, new_str: after })
      return { toolCallId: step.id, name, arguments: input }
    })
    const results = each(({ id, output, exit }) =>
      event('tool.execution_complete', { toolCallId: id, success: true, result: `${output}\n<exited with exit code ${exit}>` }),
    )
    return lines(
      join(folder, 'events.jsonl'),
      event('session.start', { sessionId: 's', context: { cwd } }),
      event('user.message', { content: prompt }),
      event('assistant.message', { toolRequests }),
      ...results.reverse(),
      event('assistant.message', { content: answer }),
    )
  },
  'github-copilot VS Code'(folder, cwd) {
    put(join(folder, 'workspace.json'), JSON.stringify({ folder: pathToFileURL(cwd) }))
    const calls = each(({ command, output: text, exit: exitCode }) => {
      if (!command) return { kind: 'textEditGroup', uri: { path: join(cwd, work.file) }, edits: [[{ text: after }]] }
      const data = { commandLine: { original: command }, terminalCommandState: { exitCode }, terminalCommandOutput: { text } }
      return { kind: 'toolInvocationSerialized', toolId: 'run_in_terminal', toolSpecificData: data }
    })
    const requests = [{ requestId: 'r', message: { text: prompt }, response: [...calls, { value: answer }] }]
    return lines(join(folder, 'chatSessions/a.json'), { responderUsername: 'GitHub Copilot', requests })
  },
  'opencode'(folder, directory) {
    const calls = each((step) => {
      const { name, input } = tool(step, 'bash', 'edit', { filePath: work.file, oldString: before, newString: after })
      // A call without output has no result.
      const state = { status: 'completed', input, output: step.id === 'c3' ? '' : step.output, metadata: { exit: step.exit } }
      return { type: 'tool', callID: step.id, tool: name, state }
    })
    const messages = [
      { info: { id: 'a', role: 'user' }, parts: words(prompt) },
      { info: { id: 'b', role: 'assistant' }, parts: [...calls, ...words(answer)] },
    ]
    return lines(join(folder, 'a.json'), { info: { id: 'ses_a', directory }, messages })
  },
  'aider'(_, cwd) {
    const report = `> Applied edit to ${work.file}  \n> Commit 3f9a1c2 ${work.subject}  \n`
    const all = ['# aider chat started at 2026-12-03 09:00:00', `#### ${prompt}  `, `${work.file}\n${fenced('', block)}`, report]
    return put(join(cwd, '.aider.chat.history.md'), all.join('\n\n'))
  },
  'pi': (folder, cwd) => piSession(folder, { cwd }, 'bash', ({ exit }) => ({ isError: exit > 0 })),
  'openclaw': (folder, cwd) => piSession(folder, { cwd, __openclaw: 1 }, 'exec', ({ exit }) => ({ details: { exitCode: exit } })),
  'antigravity'(folder, cwd) {
    const edit = {
      name: 'replace_file_content',
      args: { TargetFile: work.file, TargetContent: before, ReplacementContent: after },
    }
    const calls = each(({ command, output, exit }) => [
      { tool_calls: [command ? { name: 'run_command', args: { CommandLine: JSON.stringify(command), Cwd: cwd } } : edit] },
      {
        type: 'RUN_COMMAND',
        content: `The command ${exit ? 'failed with exit code: 1' : 'completed successfully.'}\nOutput:\n${output}`,
      },
    ])
    const all = [{ type: 'USER_INPUT', content: prompt }, ...calls, { content: answer }]
    return lines(
      join(folder, 'transcript.jsonl'),
      ...all.map((one, at) => ({ step_index: at, source: 'MODEL', type: 'PLANNER_RESPONSE', ...one })),
    )
  },
  'cline task'(folder, cwd) {
    const said = (role: string, ...texts: string[]) => ({ role, content: texts.flatMap(words) })
    const calls = each(({ command, output, exit }) => {
      const [name, body] = command
        ? ['execute_command', `<command>${command}</command>`]
        : ['apply_diff', `<path>${work.file}</path>\n<diff>\n${block}\n</diff>`]
      return [
        said('assistant', `<${name}>\n${body}\n</${name}>`),
        said('user', `[${name}] Result:`, `Command executed in terminal. Exit code: ${exit}\nOutput:\n${output}`),
      ]
    })
    const details = `<environment_details>\n# Current Workspace Directory (${cwd}) Files\n</environment_details>`
    const end = said('assistant', `<attempt_completion>\n<result>${answer}</result>\n</attempt_completion>`)
    return lines(join(folder, 'api_conversation_history.json'), [said('user', `<task>${prompt}</task>`, details), ...calls, end])
  },
  'cline session'(folder, cwd) {
    const edit = { name: 'editor', input: { path: work.file, old_text: before, new_text: after } }
    const messages = blocks(
      ({ command }) => (command ? { name: 'run_commands', input: { commands: [command] } } : edit),
      ({ output, exit }) => ({ content: JSON.stringify([{ result: output, success: !exit }]) }),
    )
    lines(join(folder, '1796288400000_a.json'), { cwd })
    return dirname(lines(join(folder, '1796288400000_a.messages.json'), { version: 1, agent: 'lead', sessionId: 's', messages }))
  },
  'goose'(folder, cwd) {
    const row = (role: string, ...content_json: object[]) => ({
      session_id: 's',
      role,
      content_json,
      created_timestamp: 1796288400,
    })
    const calls = each((step) => {
      const { name, input } = tool(step, 'developer__shell', 'developer__text_editor', {
        path: work.file,
        old_str: before,
        new_str: after,
      })
      const value = { content: words(step.output), isError: step.exit > 0 }
      return [
        row('assistant', { type: 'toolRequest', id: step.id, toolCall: { value: { name, arguments: input } } }),
        row('user', { type: 'toolResponse', id: step.id, toolResult: { value } }),
      ]
    })
    const messages = [row('user', ...words(prompt)), ...calls, row('assistant', ...words(answer))]
    return database(join(folder, 'sessions.db'), { sessions: [{ id: 's', working_dir: cwd }], messages })
  },
  'zed'(folder, cwd) {
    const content = each((step) => ({ ToolUse: { id: step.id, ...tool(step, 'terminal', 'edit_file', { path: work.file }) } }))
    const tool_results = each(({ id, command, output, exit }) => {
      const failure = exit ? `Command "${command}" failed with exit code 1.\n\n` : ''
      return {
        tool_use_id: id,
        content: command ? failure + fenced('', output) : `Edited ${work.file}:\n\n${fenced('diff', diff)}`,
      }
    }).reverse()
    const messages = [
      { User: { content: [{ Text: prompt }] } },
      { Agent: { content, tool_results } },
      { Agent: { content: [{ Text: answer }] } },
    ]
    const data = { messages, initial_project_snapshot: { worktree_snapshots: [{ worktree_path: cwd }] } }
    return database(join(folder, 'threads.db'), {
      threads: [{ id: 's', summary: 'Fares', updated_at: time, data_type: 'json', data }],
    })
  },
  'hermes'(folder, cwd) {
    const calls = each((step) => {
      const { name, input } = tool(step, 'terminal', 'patch')
      return [
        { role: 'assistant', tool_calls: [{ id: step.id, function: { name, arguments: input } }] },
        { role: 'tool', tool_call_id: step.id, content: { output: step.output, exit_code: step.exit } },
      ]
    })
    const all = [{ role: 'user', content: prompt }, ...calls, { role: 'assistant', content: answer }]
    const messages = all.map((one, at) => ({ session_id: 's', timestamp: 1796288400 + at, ...one }))
    return database(join(folder, 'state.db'), { sessions: [{ id: 's', source: 'cli', started_at: time, cwd }], messages })
  },
  'kimi-code'(folder, workDir) {
    const messages = blocks(
      (step) => tool(step, 'Bash', 'Edit'),
      ({ output, exit }) => ({ content: output, is_error: exit > 0 }),
    )
    const events = messages.map((one, at) => ({
      type: 'context.append_message',
      message: at > 0 && one.role === 'user' ? { ...one, role: 'tool' } : one,
    }))
    lines(join(folder, 'agents/main/wire.jsonl'), { type: 'metadata', protocol_version: '1', created_at: time }, ...events)
    return dirname(lines(join(folder, 'state.json'), { workDir }))
  },
  'droid'(folder, cwd) {
    const result = ({ output, exit }: Step) => ({ content: `${output}\n\n[Process exited with code ${exit}]` })
    const messages = blocks((step) => tool(step, 'Execute', 'Edit'), result)
    return lines(join(folder, 'a.jsonl'), { type: 'session_start', id: 's', cwd }, ...entries(messages))
  },
  'grok-build'(folder, cwd) {
    const calls = each((step) => {
      const { name, input } = tool(step, 'run_terminal_command', 'search_replace')
      return [
        { type: 'assistant', tool_calls: [{ id: step.id, name, arguments: input }] },
        { type: 'tool_result', tool_call_id: step.id, content: `exit: ${step.exit}\n${step.output}` },
      ]
    })
    lines(join(folder, 'chat_history.jsonl'), { type: 'user', content: prompt, prompt_index: 0 }, ...calls, {
      type: 'assistant',
      content: answer,
    })
    return dirname(lines(join(folder, 'summary.json'), { info: { id: 's', cwd } }))
  },
}

/** Writes every format below `root`, each with a repository of its name. */
export function writeAgentWork(root: string): string {
  for (const [format, write] of Object.entries(agentWork))
    write(join(root, format, 'agent'), makeRepository(join(root, format, format)))
  return root
}
