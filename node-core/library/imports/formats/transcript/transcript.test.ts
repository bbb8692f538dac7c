import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { sourceOf } from '../../../../../tests/kit/exports/exports.ts'
import { importInto } from '../../../../../tests/kit/store/importing.ts'
import { type TestStore, testStore } from '../../../../../tests/kit/store/store.ts'
import { createIntake } from '../../intake/intake.ts'
import { transcriptOf } from './turns.ts'

let store: TestStore
beforeEach(async () => {
  store = await testStore()
})
afterEach(() => store[Symbol.asyncDispose]())

const listed = async () => (await store.call('conversations.list', {})).items
const units = async () => (await store.call('conversations.units', { conversation: (await listed())[0]?.id ?? '' })).items
/** Imports the text, and returns the paragraphs that a share holds by default. */
async function saidIn(text: string) {
  await importInto(store, sourceOf({ 'a.md': text }))
  const own = (await units()).filter(({ kind }) => !kind.startsWith('tool-') && kind !== 'reasoning')
  return own.map(({ role, text }) => `${role}: ${text.trim()}`)
}
/** Stores turns as an earlier release read them. */
async function storeTurns(...turns: ['user' | 'assistant', string][]) {
  const intake = createIntake(store.intakeParts(store.random(16)))
  await intake.add(
    transcriptOf({ before: [], turns: turns.map(([role, text]) => ({ role, lines: [text] })) }) ?? expect.unreachable(),
  )
  await intake.flush()
}

describe('SpecStory', () => {
  const file = (answer: string) => `## Why\n\n_**User**_\n\nWhy?\n\n---\n\n_**Agent**_\n\n${answer}`
  const tool = (name: string, body: string) =>
    `<tool-use data-tool-name="${name}"><details>\n<summary>Tool use: **${name}**</summary>\n${body}\n</details></tool-use>`
  const listing = '<details>\n    <summary>Listed directory club</summary>\n\ndues\n\n</details>\n\n---\n\n_****_'

  it.each([
    ['details without a tool tag', listing],
    ['a call without tags', 'Tool use: **Bash**\n\n```\n---\ndues\n```\n\n---'],
    ['a file that was read', 'Read file: /home/ada/dues\n\n---'],
    ['output that names the closing tag', tool('Read', '7→</details></tool-use>\n8→dues')],
    ['output that is another transcript', tool('Bash', `${tool('Read', 'x')}\n\n---\n\n_**User**_\n\ndues`)],
    ['a block that is never closed', '<tool-use data-tool-name="Bash">\n```\ndues\n\n_**Agent**_'],
    ['a subagent’s messages', '_**Agent - sidechain (small)**_\n\ndues\n\n_**Agent**_'],
  ])('keeps %s as tool content', async (_, block) => {
    expect(await saidIn(file(`${block}\n\nBecause.`))).toEqual(['user: Why?', 'assistant: Because.'])
    expect(JSON.stringify(await units())).toContain('dues')
  })

  it('is recognized although the first prompt is very long', async () => {
    expect(await saidIn(file('Because.').replace('Why?', 'word '.repeat(20_000)))).toContain('assistant: Because.')
  })

  it('leaves an answer’s own details in the answer', async () => {
    expect((await saidIn(file('<details><summary>More</summary>Because.</details>'))).join()).toContain('Because.')
  })

  it('shows an answer to a question and the reason for a refusal as the person’s', async () => {
    const question = tool('AskUserQuestion', '**Colour?**\n\nOptions:\n- **Red** - warm\n\n**Answer:** Blue')
    const refusal = tool(
      'Bash',
      "`rm a`\n```text\nThe user doesn't want to proceed with this tool use. So the user said:\nKeep it\n```",
    )
    expect(await saidIn(file(`${question}\n${refusal}`))).toEqual([
      'user: Why?',
      'assistant: Colour?',
      'user: Blue',
      'user: Keep it',
    ])
  })

  it('keeps a note on its paragraph when a stored answer’s details become tool content', async () => {
    await storeTurns(['user', 'Why?'], ['assistant', `${listing}\n\nBecause.`])
    const { id = '' } = (await units()).at(-1) ?? {}
    await store.call('notes.create', { target: id, text: 'Check this' })
    for (let round = 0; round < 2; round++)
      expect(await saidIn(file(`${listing}\n\nBecause.`))).toEqual(['user: Why?', 'assistant: Because.'])
    expect(await store.call('units.get', { unit: id })).toMatchObject({ text: 'Because.' })
  })
})

describe('a code block in a transcript', () => {
  const later = '\n## User\nGo on\n## Assistant\n```js\nb()\n```'

  it('hides no later turn if it was interrupted, and a stored reading is repaired in place', async () => {
    await storeTurns(['user', 'Why?'], ['assistant', `\`\`\`js\na(${later}`])
    expect(await saidIn(`## User\nWhy?\n## Assistant\n\`\`\`js\na(${later}`)).toContain('user: Go on')
    expect(await listed()).toMatchObject([{ messages: 4, branches: 0 }])
  })

  it('is not split if it quotes a transcript with code', async () => {
    await saidIn(`## User\nWhy?\n## Assistant\n\`\`\`markdown${later}\n\`\`\``)
    expect(await listed()).toMatchObject([{ messages: 2 }])
  })
})

describe('copied text', () => {
  const all = ['user: Why?', 'assistant: Rain. It fell.', 'user: When?', 'assistant: Today.']

  it.each([
    [
      'from Claude without line breaks',
      'You said: Why?Why?9:14 AMClaude responded: Rain.Rain. It fell.You said: When?When?Nov 4Claude responded: Tod…Today.',
    ],
    [
      'from Gemini with its buttons',
      'You said\nWhy?\n\nShow thinking\nGemini said\nRain. It fell.\nYou said\nWhen?\nGemini said\nToday.',
    ],
    ['without its first label', 'Why?\nChatGPT a dit :\nRain. It fell.\nVous avez dit :\nWhen?\nChatGPT a dit :\nToday.'],
  ])('is split %s', async (_, text) => expect(await saidIn(text)).toEqual(all))

  it('is split if it is one exchange with only the answer’s label', async () => {
    expect(await saidIn('Why?\nShow more\n09:14\nClaude responded: Rain.\nRain. It fell.')).toEqual(all.slice(0, 2))
  })

  it('gains its unlabelled first prompt in the conversation that an earlier release stored', async () => {
    await storeTurns(['assistant', 'Rain. It fell.'], ['user', 'When?'], ['assistant', 'Today.'])
    expect(await saidIn('Why?\nChatGPT said:\nRain. It fell.\nYou said:\nWhen?\nChatGPT said:\nToday.')).toEqual(all)
    expect(await listed()).toMatchObject([{ messages: 4, branches: 0 }])
  })
})

describe('a first prompt with another label', () => {
  const rest = (mark: (name: string) => string) =>
    `${mark('Assistant')}In May.\n\n${mark('User')}Why?\n\n${mark('Assistant')}Frost.`
  const heading = (name: string) => `## ${name}\n\n`
  const bold = (name: string) => `**${name}:** `

  it.each([
    ['Question', heading],
    ['Initial request', heading],
    ['Ada', bold],
    ['Task', (name: string) => `${name}: `],
  ])('is kept under the label “%s”', async (name, mark) => {
    const said = await saidIn(`# Beans\n\nDate: 2026-05-01\n\n${mark(name)}When do I sow?\n\n${rest(mark)}`)
    expect(said).toEqual(['user: When do I sow?', 'assistant: In May.', 'user: Why?', 'assistant: Frost.'])
  })

  it('is set aside with a warning if it has no label', async () => {
    const { report } = await store.run(sourceOf({ 'a.md': `When do I sow?\n\n${rest(heading)}` }))
    expect((await units())[0]).toMatchObject({ text: 'In May.', setAside: true })
    expect(JSON.stringify(report)).toContain('layout')
  })
})
