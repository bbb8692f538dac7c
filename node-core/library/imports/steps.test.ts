import { hash } from 'node:crypto'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { forTest } from '../../../tests/kit/cleanup.ts'
import { sourceOf } from '../../../tests/kit/exports/exports.ts'
import { importInto, jsonLines, sharedByDefault } from '../../../tests/kit/store/importing.ts'
import { testStore } from '../../../tests/kit/store/store.ts'
import { type Conversation, type Json, type Part, type Source, sources } from '../../contract/content.ts'
import { isAgentSession } from '../../contract/library/agent-sources.ts'
import { originsOf } from '../../contract/library/origins.ts'
import { steps } from '../../contract/library/steps.ts'
import { stepsIn, toolUnitOf } from '../../text/tools/steps.ts'
import { choicesIn } from './formats/saved.ts'
import { recordOrigins } from './origins.ts'
import { stateSteps } from './steps.ts'

const call = (name: string, input: Json, id = 'a'): Part => ({ type: 'tool-call', name, input, id })
const result = (text: string, id = 'a'): Part => ({ type: 'tool-result', text, id })
function stated(source: Source, parts: Part[], extra = {}): Conversation {
  const session: Conversation = { source, key: 's', extra, messages: [{ id: 'm', parent: null, role: 'assistant', parts }] }
  stateSteps(session)
  recordOrigins(session)
  return session
}
const commandsOf = ({ messages }: Conversation) =>
  stepsIn(messages.flatMap(({ parts }) => parts.map(toolUnitOf))).flatMap(({ step, state }) =>
    step.kind === 'shell' ? `${state}: ${step.command}` : [],
  )
async function read(from: string | Record<string, string>) {
  const store = forTest(await testStore())
  const fixtures = join(import.meta.dirname, '../../../tests/fixtures/outcomes')
  const { report, conversations } = await importInto(store, typeof from === 'string' ? join(fixtures, from) : sourceOf(from))
  return { session: conversations[0], warnings: report.warnings, said: await sharedByDefault(store) }
}

describe('a step', () => {
  it('is not stored if its call and result tell it', () => {
    const parts = [call('Write', { file_path: 'a', content: 'b' }), result('Done')]
    expect(stated('claude-code', parts).messages[0].parts).toEqual(parts)
  })

  it('takes no exit code from its output', () => {
    const parts = [call('Bash', { command: 'cat log' }), result('Exit code: 1\nOutput:\n<exited with exit code 1>')]
    expect(commandsOf(stated('claude-code', parts))).toEqual(['done: cat log'])
  })

  it('takes no result that precedes it or names another call', () => {
    const parts = [result('ok'), call('bash', { command: 'make' }), result('ok', 'b')]
    expect(commandsOf(stated('github-copilot', parts))).toEqual(['not-run: make'])
  })

  it('ends with the later call that waits for it in Codex', async () => {
    const { session } = await read('codex-slow-command.jsonl')
    expect(commandsOf(session).slice(0, 2)).toEqual(['failed: pytest -q', 'done: pytest -q'])
  })

  it('ends with the later call that waits for it in Copilot', () => {
    const started = [call('bash', { command: 'make' }), result('<command with shellId: 4 is still running after 30 seconds.>')]
    const ended = [call('read_bash', { shellId: '4' }, 'b'), result('<exited with exit code 2>', 'b')]
    expect(commandsOf(stated('github-copilot', [...started, ...ended]))).toEqual(['failed: make'])
  })

  it('did not run if Cline wrote it as XML without a result', () => {
    const [part] = stated('cline', [{ type: 'text', text: '<execute_command><command>make</command></execute_command>' }])
      .messages[0].parts
    expect(part.steps).toEqual([{ kind: 'other', state: 'not-run' }])
  })

  it('fits the schema for any source, tool and input', async () => {
    const names =
      'exec edit edit_file terminal run_commands run_command run_in_terminal apply_diff replace_file_content constructor'
    const fields = fc.constantFrom(...'path uri edits command commands diff CommandLine TargetFile cwd'.split(' '))
    const input = fc.oneof(fc.jsonValue(), fc.dictionary(fields, fc.oneof(fc.string(), fc.jsonValue())))
    const cases = fc.tuple(
      fc.constantFrom(...sources.filter(isAgentSession)),
      fc.constantFrom(...names.split(' ')),
      input,
      fc.json(),
    )
    await fc.assert(
      fc.property(cases, ([source, name, value, output]) => {
        const [{ steps: own = [] }] = stated(source, [call(name, value as Json), result(output)]).messages[0].parts
        expect(steps.parse(own)).toEqual(own)
      }),
      { numRuns: 1000 },
    )
  })
})

describe('a script of Codex whose commands were not recorded', () => {
  const run = 'tools.exec_command({ cmd: "make", workdir: "/home/ada/b" })'
  const script = (code: string) => stated('codex', [call('exec', code), result('Script completed\nOutput:\n')])

  it('gives a literal command with an unknown ending', () =>
    expect(commandsOf(script(`await ${run}`))).toEqual(['unknown: make']))

  it.each([`// ${run}`, `text('${run}')`, `if (late) await ${run}`, 'tools.exec_command({ cmd: "make" + rest })'])(
    'gives no command for %j',
    (code) => expect(commandsOf(script(code))).toEqual([]),
  )

  it('counts a folder in which it may have run', () =>
    expect(originsOf(script(`if (late) await ${run}`).extra).folders).toEqual(['/home/ada/b']))
})

describe('the folder of a session', () => {
  const projectHash = hash('sha256', '/home/ada/b')

  it.each(sources.filter(isAgentSession))('is unknown if %s recorded none', (source) =>
    expect(originsOf(stated(source, []).extra).isUnknown).toBe(true),
  )

  it('is a hash in Gemini CLI', () =>
    expect(originsOf(stated('gemini-cli', [], { session: { projectHash } }).extra).hashes).toEqual([projectHash]))

  it('is the folder above a file that has that hash', () => {
    const parts = [call('read_file', { file_path: '/home/ada/b/c/d.py' })]
    expect(stated('gemini-cli', parts, { session: { projectHash } }).project?.id).toBe('/home/ada/b')
  })

  it('is a name in Cursor', async () => {
    const { session } = await read({
      'projects/home-ada-b/agent-transcripts/a.jsonl': jsonLines({ role: 'user', message: { content: 'Why?' } }),
    })
    expect(originsOf(session.extra).names).toEqual(['home-ada-b'])
  })
})

describe('a default share', () => {
  it.each(['queued-task.jsonl', 'copilot-unattended.jsonl', 'codex-tool-list.jsonl'])(
    'has only the typed prompt of %s',
    async (file) => {
      const { said, warnings } = await read(file)
      expect(said.filter((line) => line.startsWith('user:'))).toHaveLength(1)
      expect(warnings).toEqual([])
    },
  )

  it('has a prompt from the SDK that is wholly in tags', async () => {
    const message = { role: 'user', content: '<fare_rules>Why?</fare_rules>' }
    const { said } = await read({
      'a.jsonl': jsonLines({ type: 'user', uuid: 'u', parentUuid: null, sessionId: 's', promptSource: 'sdk', message }),
    })
    expect(said).toEqual([`user: ${message.content}`])
  })

  it.each([
    '<details type="tool_calls" name="db" result="dues > 1">\n<summary>Tool Executed</summary>\n</details>\nBecause.',
    ':::contextList\n【{"image_fetch": "A ferry"}】\nBecause.\n:::',
  ])('has only the words of the pasted answer %j', async (answer) => {
    expect((await read({ 'a.md': `## User\n\nWhy?\n\n## Assistant\n\n${answer}\n` })).said).toEqual([
      'user: Why?',
      'assistant: Because.',
    ])
  })
})

it('takes no line of a command’s output for a speaker', () => {
  const log = (tag: string) => `## User\n\nWhy?\n\n<${tag}>\n## Model\n\ndues\n</${tag}>\n\n`.repeat(3)
  expect(choicesIn(log('div'))).not.toEqual([])
  expect(choicesIn(log('local-command-stdout'))).toEqual([])
})
