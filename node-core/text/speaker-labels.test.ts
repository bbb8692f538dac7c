import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { testSeed } from '../../tests/kit/soak.ts'
import { Labels, speakerChoices } from './speaker-labels.ts'

const offered = (text: string) => speakerChoices(text)[0]?.speakers.map(({ label }) => label)
const chat = (user: string, assistant: string, exchanges = 2) =>
  Array.from({ length: exchanges }, (_, n) =>
    `${user}\n\nWhy ${n}?\n\n${assistant}\n\nBecause ${n}.`.replaceAll('§', `${n + 1}`),
  ).join('\n\n')

it('finds two unknown labels that take turns, on their own lines or before the text', async () => {
  const words = fc.array(fc.constantFrom('Why is that?', 'Note: it rains.', '', '- a list'), { maxLength: 1 })
  await fc.assert(
    fc.property(fc.array(words, { minLength: 6, maxLength: 12 }), fc.constantFrom(': ', ':\n', '\n', '：'), (turns, gap) => {
      const text = turns.map((more, at) => `${at % 2 ? 'Robo' : 'Ada'}${gap}${at} words\n${at < 2 ? more.join('\n') : ''}`)
      expect(offered(text.join('\n'))).toEqual(['Ada', 'Robo'])
    }),
    { seed: testSeed },
  )
})

it.each([
  ['known labels', 'You said:\n1\nChatGPT said:\n2\nYou said:\n3\nChatGPT said:\n4'],
  ['common labels', 'User: 1\nAssistant: 2\nUser: 3\nAssistant: 4'],
  ['labels that do not take turns', 'Ada: 1\nAda: 2\nRobo: 3\nRobo: 4'],
  ['one exchange', 'Ada: 1\nRobo: 2'],
])('asks nothing about %s', (_, text) => expect(offered(text)).toBeUndefined())

it.each([
  ['## [USER]', '## [ASSISTANT]'],
  ['**human** (2026-01-0§ 10:00:00)', '**assistant** (2026-01-0§ 10:00:05)'],
  ['> [!QUESTION] User', '> [!NOTE] Claude'],
  ['### 🧑‍💻 Turn § — User', '### 🤖 Turn § — GPT-4o'],
  ['[10:0§] You:', '[10:0§] Bot:'],
  ['=== USER ===', '=== ASSISTANT ==='],
  ['## User <sup>5/2§/2026, 7:42:54 PM</sup>', '## Assistant <sup>5/2§/2026, 7:43:03 PM</sup>'],
  ['## Prompt §', '## Response §'],
  ['## User', '### Assistant · model-§'],
  ['**用户：**', '**助手：**'],
  ['## The curious user', '## The helpful assistant'],
])('is certain that “%s” and “%s” are labels', (user, assistant) => {
  expect(Labels.of(chat(user, assistant)).certain()).toMatchObject({ user: { role: 'user' }, assistant: { role: 'assistant' } })
})

it.each([
  ['“Question” and “Answer”', chat('## Question', '## Answer')],
  ['one exchange with an agent', chat('User:', 'Agent:', 1)],
  ['a section that holds the conversation', `I asked about my hives on Sunday.\n\n## Conversation\n\n${chat('User:', 'AI:')}`],
])('splits %s without asking, as released versions do', (_, text) => expect(Labels.of(text).certain()).toBeDefined())

it.each([
  ['an interview', `# An interview\n\n${chat('**Q:**', '**A:**', 5)}`],
  ['questions after an introduction', `She has kept bees on her roof for ten years.\n\n${chat('Q:', 'A:', 5)}`],
  [
    'a README’s sections',
    '# Tool\n\n## User guide\n\nRun it.\n\n## AI model\n\nSmall.\n\n## User\n\nAn account.\n\n## Model\n\nA table.',
  ],
  [
    'a README’s example',
    '# Tool\n\nA small program that answers questions.\n\n## Example\n\nUser: Why?\nAssistant: Because.\n\n## Licence\n\nMIT',
  ],
])('does not split %s without asking', (_, text) => expect(Labels.of(text).certain()).toBeUndefined())

it.each([
  ['Option A:', 'Option B:'],
  ['**Pros:**', '**Cons:**'],
])('does not offer “%s” and “%s” as speakers', (first, second) => expect(offered(chat(first, second, 3))).toBeUndefined())

it('asks about the speakers around a chat that one of them quotes', () => {
  const text = `${chat('Ada:', 'Robo:', 3)}\n\nAda:\nChatGPT said:\nRain.\n\nRobo:\nNo.\n\n${chat('Ada:', 'Robo:')}`
  expect(offered(text)).toEqual(['Ada', 'Robo'])
})

it('shows each offered speaker’s first words', () => {
  expect(speakerChoices(chat('## Speaker 1', '## Speaker 2'))).toEqual([
    {
      speakers: [
        { label: 'Speaker 1', example: 'Why 0?' },
        { label: 'Speaker 2', example: 'Because 0.' },
      ],
      turns: 4,
    },
  ])
})
