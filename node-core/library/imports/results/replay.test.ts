import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { Conversation, Json, JsonObject, Message, Part, Source } from '../../../contract/content.ts'
import { addLibraryFiles, libraryFileOf } from '../formats/chatgpt/library.ts'
import { completeResults } from './index.ts'
import { createPatternEditor } from './python-pattern.ts'

const call = (name: string, input: Json, id?: string): Part => ({ type: 'tool-call', name, input, ...(id && { id }) })
const artifact = (input: JsonObject) => call('artifacts', { id: 'a', command: input.content ? 'create' : 'update', ...input })
const bash = (command: string) => call('bash_tool', { command })
const present = (...filepaths: string[]) => call('present_files', { filepaths })
const out = '/mnt/user-data/outputs'

/** Each message follows the one before, unless it names a parent. */
function completed(source: Source, ...turns: (Part[] | Partial<Message>)[]): Conversation {
  const messages = turns.map((turn, at): Message => {
    const own = Array.isArray(turn) ? { parts: turn } : turn
    return { id: `${at}`, parent: at > 0 ? `${at - 1}` : null, role: 'assistant', parts: [], ...own }
  })
  const conversation = { source, key: 'k', messages }
  completeResults(conversation)
  return conversation
}
const versionsIn = ({ messages }: Conversation) =>
  messages.flatMap(({ parts }) => parts.filter((part) => part.type === 'artifact'))
function texts(conversation: Conversation): string[] {
  const again = structuredClone(conversation)
  completeResults(again)
  expect(again).toEqual(conversation)
  return versionsIn(conversation).map(({ text, doubt }) => (doubt ? `${text} (${doubt})` : text))
}

describe('Claude’s artifacts', () => {
  it('hold only the edits of their own branch, in any tree and any order of the file', async () => {
    const trees = fc.array(fc.tuple(fc.nat(), fc.nat()), { minLength: 1, maxLength: 20 })
    await fc.assert(
      fc.property(trees, (tree) => {
        const expected = ['$']
        const edits = tree.map(([pick, order], at) => {
          const parent = pick % (at + 1)
          expected.push(expected[parent].replace('$', () => `${at} $`))
          return { order, id: `${at + 1}`, parent: `${parent}`, parts: [artifact({ old_str: '$', new_str: `${at} $` })] }
        })
        const conversation = completed('claude', [artifact({ content: '$' })], ...edits.sort((a, b) => a.order - b.order))
        expect(texts(conversation)).toEqual(conversation.messages.map(({ id }) => expected[Number(id)]))
      }),
    )
  })

  it('make no version of a refused edit among parallel calls', () => {
    const result = (error: boolean): Part => ({ type: 'tool-result', name: 'artifacts', text: '', error })
    const edits = [artifact({ old_str: 'a', new_str: 'x' }), artifact({ old_str: 'b', new_str: 'y' })]
    expect(texts(completed('claude', [artifact({ content: 'a b' })], [...edits, result(true), result(false)]))).toEqual([
      'a b',
      'a y',
    ])
  })

  it('stay doubtful from an edit that does not match until they are rewritten', () => {
    const edits = [{ content: 'a' }, { old_str: 'z', new_str: 'x' }, { old_str: 'a', new_str: 'b' }, { content: 'c' }]
    expect(
      texts(
        completed(
          'claude',
          edits.map((one) => artifact(one as JsonObject)),
        ),
      ),
    ).toEqual(['a', 'a (unmatched-edit)', 'b (unmatched-edit)', 'c'])
  })

  it('say so if their start is missing', () => {
    expect(texts(completed('claude', [artifact({ old_str: 'a', new_str: 'b' })]))).toEqual(['b (missing-start)'])
  })

  it('keep a report’s sources on their passages through an edit', () => {
    const md_citations = [0, 5].map((start_index) => ({ url: `${start_index}`, start_index, end_index: start_index + 4 }))
    const edited = completed('claude', [
      artifact({ content: 'Heat Cold', md_citations }),
      artifact({ old_str: 'Heat', new_str: 'x' }),
    ])
    expect(versionsIn(edited)[1].citations).toEqual([{ url: '5', start_index: 2, end_index: 6 }])
  })

  it('keep the last of 1,000 versions of a large text within a bounded size', () => {
    const edits = Array.from({ length: 1000 }, (_, at) => [artifact({ old_str: `<${at}>`, new_str: `<${at + 1}>` })])
    const versions = versionsIn(completed('claude', [artifact({ content: `<0>${'x'.repeat(500_000)}` })], ...edits))
    expect(versions.at(-1)?.text.slice(0, 7)).toBe('<1000>x')
    expect(versions.reduce((sum, { text }) => sum + text.length, 0)).toBeLessThan(20_000_000)
  })
})

describe('a file that Claude presents', () => {
  const draft = call('create_file', { path: '/home/claude/a.md', file_text: 'one\n' })

  it.for([
    [`cp a.md ${out}/`, 'one\n'],
    [`mkdir -p ${out} && cp /home/claude/*.md ${out}`, 'one\n'],
    [`cd ${out}; mv "/home/claude/a.md" a.md; wc -l a.md`, 'one\n'],
    [`cat <<'END' > ${out}/a.md\n$two; rm a.md\nEND\nls`, '$two; rm a.md\n'],
    [`cat <<-END | tee ${out}/a.md >/dev/null\n\ttwo\n\tEND`, 'two\n'],
    [`cp a.md ${out} && echo "two" >> ${out}/a.md`, 'one\ntwo\n'],
    [`cat > ${out}/a.md <<END\n$(date)\nEND`, '$(date)\n (changed-by-command)'],
    [`sed -i 's/one/two/' a.md && cp a.md ${out}`, 'one\n (changed-by-command)'],
    [`cp a.md ${out}; python3 - <<E\nopen('${out}/a.md', 'w')\nE`, 'one\n (changed-by-command)'],
  ])('is known after %j', ([command, text]) => {
    expect(texts(completed('claude', [draft], [bash(command), present(`${out}/a.md`)]))).toEqual([text])
  })

  it('becomes doubtful when a later command changes it', () => {
    expect(texts(completed('claude', [draft, present('a.md')], [bash('sed -i s/o/x/ *.md')]))).toEqual([
      'one\n',
      'one\n (changed-by-command)',
    ])
  })

  it('stays a working file on a branch that does not present it', () => {
    const { messages } = completed('claude', [draft], [present('a.md')], { parent: '0' })
    expect(messages.map(({ parts }) => parts.map(({ type }) => type).join())).toEqual(['tool-call', 'tool-call,artifact', ''])
  })

  it('is a missing file if a script made it', () => {
    const [{ parts }] = completed('claude', [bash('python3 make.py'), present(`${out}/a.docx`)]).messages
    expect(parts.at(-1)).toMatchObject({ type: 'attachment', name: 'a.docx', origin: 'made' })
  })

  it('is read from any command without an error', async () => {
    const words = fc.constantFrom(...'cat cp tee cd a.md * << <<- > >> | ; && E \' " \\ $( ) # \n'.split(' '), ' ', ' ')
    await fc.assert(
      fc.property(fc.array(words), (some) => void texts(completed('claude', [draft, bash(some.join('')), present('a.md')]))),
    )
  })
})

describe('Claude Code', () => {
  const write = call('Write', { file_path: '/p/a.html', content: 'a a' })
  const edit = (new_string: string) =>
    call('Edit', { file_path: '/p/a.html', old_string: 'a', new_string, replace_all: true }, new_string)
  const publish = call('Artifact', { file_path: '/p/a.html' })

  it('publishes a file as it stands at the call', () => {
    const refused = { role: 'tool', parts: [{ type: 'tool-result', id: 'x', text: '', error: true }] } satisfies Partial<Message>
    expect(texts(completed('claude-code', [write], [edit('x')], refused, [edit('ab')], [publish, edit('private')]))).toEqual([
      'ab ab',
    ])
  })

  it('makes a document of an inline visual', () => {
    const drawn = completed('claude-code', [call('mcp__visualize__show_widget', { title: 'Flow', widget_code: '<svg></svg>' })])
    expect(texts(drawn)).toEqual(['<svg></svg>'])
    expect(versionsIn(drawn)).toMatchObject([{ kind: 'image/svg+xml', title: 'Flow' }])
  })
})

describe('a canvas', () => {
  const canvas = (tool: string, input: string | object): Partial<Message> => ({
    extra: { recipient: `canmore.${tool}_textdoc` },
    parts: [call(`canmore.${tool}_textdoc`, typeof input === 'string' ? input : JSON.stringify(input))],
  })
  const receipt = (facts: JsonObject): Partial<Message> => ({ role: 'tool', extra: { metadata: { canvas: facts } } })
  const update = (pattern: string, replacement: string) => canvas('update', { updates: [{ pattern, replacement }] })

  it.for([
    [String.raw`(?P<n>\d+) (\w+)`, String.raw`\2\n\g<n> $&`, '3 äpfel', 'äpfel\n3 $&'],
    ['## A.*?(?=## B)', '', '## A\nx\n## B', '## B'],
    [String.raw`\"a\" {b}\-\Z`, 'x', '"a" {b}-', 'x'],
    ['(?i)^B$', 'x', 'a\nb\nc', 'a\nx\nc'],
    [String.raw`\bé[]x]{,2}`, 'y', 'aé é]x', 'aé y'],
    ['(', 'x', '(', undefined],
  ])('applies Python’s pattern %s', ([pattern = '', replacement = '', before = '', after]) => {
    expect(createPatternEditor()(before, { pattern, replacement, multiple: false })).toBe(after)
  })

  it('applies an edit that follows an endless pattern', () => {
    const start = 'a'.repeat(60)
    const made = completed('chatgpt', canvas('create', { content: `${start} rent` }), update('(a+)+b', 'x'), update(' rent', ''))
    expect(versionsIn(made).at(-1)).toMatchObject({ text: start, doubt: 'unmatched-edit' })
  })

  it('gives up on patterns that would never end', () => {
    const endless = Array.from({ length: 15 }, () => update('(a+)+b', 'x'))
    const made = completed('chatgpt', canvas('create', { content: 'a'.repeat(60) }), ...endless, update('.*', 'new'))
    expect(
      versionsIn(made)
        .slice(-2)
        .map(({ doubt }) => doubt),
    ).toEqual(['unmatched-edit', undefined])
  })

  it.for([
    ['{"name": "a", "content": "x\\25B8\ty"}', 'x\\25B8\ty'],
    ['{"name": "a", "content": "say "no" twice"}', 'say "no" twice'],
    ['{"name": "a", "content": "one\\ntw', 'one\ntw (cut-off)'],
  ])('is read from %j', ([body, text]) => {
    expect(texts(completed('chatgpt', canvas('create', body)))).toEqual([text])
  })

  it('takes an edit for the document that its receipt names', () => {
    const two = ['1', '2'].flatMap((id) => [canvas('create', { content: `a${id}` }), receipt({ textdoc_id: id })])
    expect(texts(completed('chatgpt', ...two, update('a', 'b'), receipt({ textdoc_id: '1' })))).toEqual(['a1', 'a2', 'b1'])
  })

  it('says so if the person edited it in between', () => {
    const first = [canvas('create', { content: 'a' }), receipt({ textdoc_id: '1', version: 1 })]
    const made = completed('chatgpt', ...first, update('a', 'b'), receipt({ textdoc_id: '1', from_version: 3, version: 4 }))
    expect(texts(made)).toEqual(['a', 'b (edited-by-hand)'])
  })
})

describe('tags in an answer', () => {
  const answer = (text: string) => completed('claude', [{ type: 'text', text }])

  it.for([
    'Write `<antArtifact>` and `</antArtifact>`.',
    '```\n<antThinking>a</antThinking>\n```',
    'It uses <antThinking> tags.',
  ])('stay as text in %j', (text) => expect(answer(text).messages[0].parts).toEqual([{ type: 'text', text }]))

  it('are reasoning if they follow a sentence and the answer stops inside them', () => {
    expect(answer('Sure. <antThinking>She seems').messages[0].parts).toEqual([
      { type: 'text', text: 'Sure.' },
      { type: 'reasoning', text: 'She seems' },
    ])
  })

  it.for(['Press the ` key.', '```sh\nls\n'])('are reasoning after the unclosed code in %j', (start) => {
    expect(answer(`${start}<antThinking>She wants \`ls\`.</antThinking>`).messages[0].parts).toEqual([
      { type: 'text', text: start.trim() },
      { type: 'reasoning', text: 'She wants `ls`.' },
    ])
  })

  it('give a document that stops early its doubt', () => {
    expect(texts(answer('<antArtifact identifier="a" title="a > b">\n```\nx'))).toEqual(['```\nx (cut-off)'])
  })
})

describe('ChatGPT’s files', () => {
  const link: Part = { type: 'text', text: '[Get it](sandbox:/mnt/data/my%20plan(1).csv)' }
  const pointers = ({ messages }: Conversation) =>
    messages.map(({ parts }) => parts.flatMap((part) => ('pointer' in part ? part.pointer : [])).join())
  const record = (file_id: string, origination_message_id: string) =>
    libraryFileOf({ file_id, file_name: 'my plan(1).csv', origination_thread_id: 'k', origination_message_id }) ?? []

  it('never give a link the file of another branch, or an upload', () => {
    const made = completed('chatgpt', { role: 'user' }, [link], { parent: '0', parts: [{ ...link }] })
    addLibraryFiles(made, [record('file_up', '0'), record('file_a', '1')].flat())
    expect(pointers(made)).toEqual(['', 'file_a', 'sandbox:/mnt/data/my%20plan(1).csv'])
  })

  it('leave out a picture that the model drew while it reasoned', () => {
    const metadata = { aggregate_result: { messages: [{ image_url: 'file-service://file-1' }] } }
    expect(pointers(completed('chatgpt', { extra: { channel: 'analysis' } }, { role: 'tool', extra: { metadata } }))).toEqual([
      '',
      '',
    ])
  })
})
