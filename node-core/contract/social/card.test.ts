import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { cardOf } from './card.ts'
import { highlightAt } from './highlight.ts'
import { highlight, type PostContent, type PostUnit, storedPost } from './post.ts'

const ask = (text: string): PostUnit => ({ role: 'user', kind: 'prose', text, first: true })
const more = (text: string, kind: PostUnit['kind'] = 'prose'): PostUnit => ({ role: 'assistant', kind, text })
const answer = (text: string): PostUnit => ({ ...more(text), first: true })
const contentOf = (...units: PostUnit[]): PostContent => ({ units, attachments: [] })
const rye = contentOf(ask('Why rye?'), answer('Rye keeps longer.'))

it('shows the first real answer without its lead-in, under its own question', () => {
  const content = contentOf(
    ask('Read my recipe at this address'),
    answer('I’m sorry, but I cannot browse the web, so the recipe at that address is out of my reach.'),
    ask('Hey ChatGPT, why is my **rye** bread sticky?'),
    answer('Certainly! Here are the usual causes:'),
    more('- **Cut too early.** Rye sets overnight.', 'list'),
  )
  expect(cardOf({ content: { ...content, title: '`rye`\ufffc bread', model: 'text-davinci-002-render-sha' } })).toMatchObject({
    title: 'rye bread',
    question: 'why is my rye bread sticky?',
    highlight: { text: '- **Cut too early.** Rye sets overnight.' },
    assistant: 'ChatGPT',
    length: 4,
  })
})

it.each([
  ['Baking is a rewarding craft with many traditions.', /^- Sift/],
  ['No, rye flour does not need kneading.', /^No, rye/],
])('starts at an answer’s list unless “%s” is a verdict', (opening, shown) => {
  const content = contentOf(ask('Knead rye?'), answer(opening), more('- Sift the flour.', 'list'))
  expect(cardOf({ content }).highlight?.text).toMatch(shown)
})

it('shows a session’s closing report under the heading of its plan', () => {
  const content = contentOf(
    ask('Implement the following plan:\n\n# Round the tax\n\nIt is off by a cent.'),
    answer('Let me read the module that adds up the basket, and then its callers.'),
    answer('All tests pass. The tax now rounds once per basket.'),
    ask('commit'),
    answer('Committed.'),
  )
  expect(cardOf({ content: { ...content, stepsNotShared: 9 } })).toMatchObject({
    question: 'Round the tax',
    highlight: { text: 'The tax now rounds once per basket.' },
  })
})

it('shows nothing of a post under a content warning or a view limit', () => {
  expect(cardOf({ content: { ...rye, title: 'Rye', warning: 'Food' } })).toEqual({ warning: 'Food' })
  expect(cardOf({ content: rye, limited: true })).toEqual({ limited: true })
})

it.each([{ lastUnit: 9 }, { start: 99 }, { end: 99 }, { unit: 1 }, { start: 4, end: 2 }])(
  'gives the default for a range with %j',
  (wrong) => {
    const copy = { unit: 0, start: 0, lastUnit: 0, end: 3, text: 'Other', chosen: true, ...wrong }
    for (const truncated of [false, true])
      expect(cardOf({ content: rye, truncated, extent: { units: 5, turns: 2 }, highlight: copy }).highlight?.text).toBe(
        'Rye keeps longer.',
      )
  },
)

it('ignores a malformed copy instead of refusing its post', () => {
  expect(storedPost.pick({ highlight: true }).parse({ highlight: { unit: -1 } })).toEqual({})
})

it.each<[PostUnit['kind'], string, string, string]>([
  ['prose', 'Use **very cold water** here.', 'cold water** here.', '**cold water** here.'],
  ['prose', 'See [the mill](https://mill.example).', 'mill]', '[the mill](https://mill.example)'],
  ['list', '1. Mix.\n2. **Rest** it.', 'Rest** it.', '2. **Rest** it.'],
  ['table', '| a |\n| - |\n| 1 |\n| 2 |', '2', '| a |\n| - |\n| 2 |'],
  ['math', '$$x^2 + y$$', '2 +', '$$x^2 + y$$'],
])('keeps the formatting of a passage from the middle of %s', (kind, text, passage, shown) => {
  const start = text.indexOf(passage)
  expect(highlightAt([more(text, kind)], { unit: 0, start, lastUnit: 0, end: start + passage.length })?.text).toBe(shown)
})

it('closes a list’s code block inside the list when the passage ends in it', () => {
  const text = '1. Mix:\n\n   ```\n   flour\n   water\n   ```\n2. Bake.'
  const range = { unit: 0, start: 0, lastUnit: 0, end: text.indexOf('\n   water') }
  expect(highlightAt([more(text, 'list')], range)?.text).toBe('1. Mix:\n\n   ```\n   flour\n   …\n   ```')
})

it('gives a bounded, well-formed highlight for any units, including lines of 10,000 characters', async () => {
  const piece = fc.constantFrom('word ', 'x', '𝒳', '| a ', '\n', '**', '`', '$$', '\\frac{a}', '[a](b)', '語。', ' ', ': ', '[')
  const text = fc
    .tuple(fc.array(piece, { maxLength: 5 }), fc.constantFrom(1, 40, 10_000))
    .map(([run, times]) => `a${run.join('').repeat(times)}`)
  const unit = fc.record({
    role: fc.constantFrom('user', 'assistant'),
    kind: fc.constantFrom('prose', 'table', 'math', 'code', 'list', 'heading'),
    text,
  })
  await fc.assert(
    fc.property(fc.array(unit, { minLength: 1, maxLength: 4 }), (units) => {
      expect(highlight.parse(cardOf({ content: contentOf(...units) }).highlight).text.isWellFormed()).toBe(true)
    }),
  )
})

it('leaves out a question that the title contains', () => {
  const content = contentOf(ask('Why does rye keep so long?'), answer('It holds water.'))
  expect(cardOf({ content }).question).toBe('Why does rye keep so long?')
  expect(cardOf({ content: { ...content, title: 'Hey, Why does rye keep so long? I bake…' } }).question).toBeUndefined()
})

it('skips an answer that asks back, and the flattery before the next one', () => {
  const content = contentOf(
    ask('Research rye'),
    answer('To get this right, a few details would help. Which region is the bread from? Should it be made with sourdough?'),
    ask('Danish, with sourdough'),
    answer('What a fascinating question! Danish rye rests overnight before anyone cuts it.'),
  )
  expect(cardOf({ content }).highlight?.text).toBe('Danish rye rests overnight before anyone cuts it.')
})

it('shows four rows of a wide table, and counts the rest', () => {
  const rows = Array.from({ length: 7 }, (_, n) => `| Flour ${n} | ${'keeps well and tastes sour '.repeat(12)} |`)
  const table = ['| Flour | Notes |', '| --- | --- |', ...rows].join('\n')
  const found = cardOf({ content: contentOf(ask('Compare flours'), { ...more(table, 'table'), first: true }) }).highlight
  expect(found?.text.split('\n')).toHaveLength(6)
  expect(found?.more).toBe(3)
})

it('counts the items of a list that follow the passage', () => {
  const list = Array.from({ length: 30 }, (_, n) => `- Knead loaf ${n} gently.\n  - Then rest it.`).join('\n')
  const found = cardOf({ content: contentOf(ask('List the steps'), { ...more(list, 'list'), first: true }) }).highlight
  expect((found?.text.match(/^- /gm)?.length ?? 0) + (found?.more ?? 0)).toBe(30)
})

it('shows a page by its title and the assistant’s words, and counts its message with the answer', () => {
  const page: PostUnit = {
    ...more('<style>b{color:red}</style>', 'artifact'),
    first: true,
    language: 'html',
    title: 'Loaf timer',
  }
  expect(cardOf({ content: contentOf(ask('Build a timer'), page, answer('The timer rings after each rise.')) })).toMatchObject({
    highlight: { result: { kind: 'page', title: 'Loaf timer' }, text: '**Loaf timer**\n\nThe timer rings after each rise.' },
    length: 2,
  })
})

const pageOf = (text: string): PostUnit => ({ ...more(text, 'artifact'), first: true, language: 'html', title: 'Timer' })

it('ends the words about a result before the closing offer', () => {
  const words = answer('The timer rings after each rise. Let me know if you need changes!')
  expect(cardOf({ content: contentOf(ask('Build a timer'), pageOf('<b>0</b>'), words) }).highlight?.text).toBe(
    '**Timer**\n\nThe timer rings after each rise.',
  )
})

it.each([
  answer('Please note that this is a simple example, which a real bakery would have to extend.'),
  answer('Save this as timer.html. Open it in your browser.'),
  more('- [ ] Start the server\n- [ ] Check the port', 'list'),
])('shows the request for a page in place of “$text”', (words) => {
  const content = contentOf(ask('Why rye?'), answer('It keeps.'), ask('Build a timer for each rise'), pageOf('<b>0</b>'), words)
  expect(cardOf({ content })).toMatchObject({ question: 'Build a timer for each rise', highlight: { text: '**Timer**' } })
})

it.each([
  ['a compliment', 'Add a bell to it', 'I love this project, it shows real care for bread!'],
  ['a repair', 'TypeError: rise is not a function', 'That should fix the parsing error in the dough timer.'],
  ['a request for code', 'Give me the full code', 'Paste the following code over your dough timer.'],
])('shows the prompt that asked for a page when the answer is only %s', (_, prompt, words) => {
  const card = cardOf({
    content: contentOf(ask('Build a timer for each rise'), answer('Gladly.'), ask(prompt), pageOf('<b>0</b>'), answer(words)),
  })
  expect(card.highlight?.text).toBe('**Timer**')
  expect(card.question).toBe(prompt.startsWith('Add') ? prompt : 'Build a timer for each rise')
})

it('takes the words about a document from the turn that made its first version', () => {
  const version = { ...pageOf('<b>0</b>'), name: 'document-1' }
  const turns = [
    ask('Build a timer'),
    version,
    answer('The timer rings after each rise.'),
    ask('Bigger'),
    version,
    answer('The digits are twice as tall.'),
  ]
  expect(cardOf({ content: contentOf(...turns) }).highlight).toMatchObject({
    unit: 4,
    text: '**Timer**\n\nThe timer rings after each rise.',
  })
})

it.each([
  ['loaf_timer_v2', '', 'Loaf timer v2'],
  ['loaf-timer', '<title>Rye timer</title>', 'Rye timer'],
  ['doc_68a1f0c2e4b7', '', undefined],
])('does not show the identifier %s as a page’s title', (title, page, shown) => {
  expect(
    cardOf({ content: contentOf(ask('Build a timer'), { ...pageOf(`${page}<b>0</b>`), title }) }).highlight?.result?.title,
  ).toBe(shown)
})

it('shows a page’s first paragraph of prose, as text', () => {
  const prose = 'Rye rises slowly, so this timer rings after each of the three rests'
  const page = pageOf(`<script>x = '<p>${'code '.repeat(20)}</p>'</script><p>Menu</p><p class="a"><b>${prose}</b><br>*1*</p>`)
  expect(cardOf({ content: contentOf(ask('Build a timer'), page, answer('I moved the button.')) }).highlight?.text).toBe(
    `**Timer**\n\n${prose} \\*1\\*`,
  )
})
