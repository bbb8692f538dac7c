/** A post with numbered parts and headings. */
import { text as readText } from 'node:stream/consumers'
import { afterAll, describe, expect, it } from 'vitest'
import type { ShareSource } from '../../../node-core/contract/api/social/shares.ts'
import { cardOf } from '../../../node-core/contract/social/card.ts'
import { isPartHeading } from '../../../node-core/contract/social/parts.ts'
import { fileFolder } from '../../kit/cleanup.ts'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { circleOf } from '../../kit/social/feed.ts'
import { importTurns } from '../../kit/social/turns.ts'

const ada = await socialNode({ handle: 'ada' })
afterAll(() => ada.close())

const preview = (source: ShareSource) => ada.call('shares.preview', source)
const textsOf = async (source: ShareSource) => (await preview(source)).content.units.map(({ text }) => text.trim())
const headingsOf = async (source: ShareSource) =>
  (await preview(source)).content.units.filter(isPartHeading).map(({ text }) => text.trim())
const headed = (...parts: [item: string, text: string][]) =>
  ({ items: parts.map(([item]) => item), headings: parts.map(([item, text]) => ({ items: [item], text })) }) as ShareSource
const described = async (...items: string[]) => (await ada.call('shares.describe-parts', { items })).items
async function suggested(...items: string[]) {
  const headings = (await described(...items)).map(({ item, heading, from }) => ({ items: [item], text: heading, from }))
  return { items, headings } as ShareSource
}

const bees = await importTurns(
  ada,
  ['When do bees swarm?', 'In May.\n\nMostly at noon.', 'How is a swarm caught?', 'With a box.'],
  { title: 'Beekeeping', folder: fileFolder() },
)
const plums = await importTurns(ada, ['When do plums ripen?', 'In August.'], { title: 'Orchard', folder: fileFolder() })

describe('headings', () => {
  it('stand before their parts, numbered in the order of the items', async () => {
    const source = headed([plums.messages[1], 'Plums'], [bees.messages[3], ''], [bees.units[2], 'Time of day'])
    expect(await textsOf(source)).toEqual([
      '## 1. Plums',
      'In August.',
      '## 2.',
      'With a box.',
      '## 3. Time of day',
      'Mostly at noon.',
    ])
  })

  it('are absent unless the caller gives them', async () => {
    expect(await textsOf({ items: [plums.messages[1], bees.messages[3]] })).toEqual(['In August.', 'With a box.'])
  })

  it('name the assistant again between passages of one answer', async () => {
    const { units } = (await preview(headed([bees.units[1], 'Month'], [bees.units[2], 'Hour']))).content
    expect(units.map(({ first, model }) => [first, model !== undefined])).toEqual([
      [true, false],
      [true, true],
      [true, false],
      [true, true],
    ])
  })

  it('are dropped when their part is left out', async () => {
    const source = headed([plums.messages[1], 'Plums'], [bees.messages[3], 'Swarms'])
    expect(await textsOf({ ...source, omit: [plums.messages[1]] })).toEqual(['## 1. Swarms', 'With a box.'])
  })

  it('leave a post from several conversations without a default title', async () => {
    expect((await preview(headed([plums.id, 'A'], [bees.id, 'B']))).content.title).toBeUndefined()
    expect((await preview(headed([bees.messages[1], 'A'], [bees.messages[3], 'B']))).content.title).toBe('Beekeeping')
  })

  it('stay text in Markdown, in a file and on the card', async () => {
    const text = '[x](https://example.org) <b>*a*</b> &amp; #\n# b'
    const source = headed([plums.messages[1], text])
    const shown = await preview(source)
    expect(shown.content.units[0]?.text).toBe('## 1. [x\\](https://example.org) \\<b\\>\\*a\\*\\</b\\> \\&amp; \\# \\# b\n\n')
    expect(cardOf(shown).parts?.headings).toEqual([text.replace('\n', ' ')])
    const { html } = await ada.call('shares.file', source)
    expect(html).toContain('1. [x](https://example.org) &lt;b&gt;*a*&lt;/b&gt; &amp;amp; # # b</h2>')
  })

  it('name an untitled share in the author’s list', async () => {
    const source = headed([plums.messages[1], 'Plums'], [bees.messages[3], 'Swarms'])
    expect((await ada.call('shares.create', { ...source, policy: { link: true } })).summary).toBe('1. Plums\n2. Swarms')
  })

  it('are the sections of a saved Markdown file', async () => {
    const source = headed([plums.messages[1], 'Plums'], [bees.messages[3], 'Swarms'])
    const { id } = await ada.call('shares.create', { ...source, policy: { public: true } })
    const markdown = await readText((await ada.client().download('export.post', { post: id })).bytes)
    expect(markdown.match(/^## .*|^### \w+/gm)).toEqual(['## Part 1. Plums', '### ChatGPT', '## Part 2. Swarms', '### ChatGPT'])
  })

  it('are limited to 100', async () => {
    const chat = await importTurns(ada, ['Count.', Array.from({ length: 101 }, (_, at) => `Line ${at}.`).join('\n\n')])
    const parts = chat.units.slice(1).map((unit): [string, string] => [unit, 'A line'])
    expect(cardOf(await preview(headed(...parts.slice(1)))).parts).toMatchObject({ count: 100, headings: { length: 8 } })
    await expect(preview(headed(...parts))).rejects.toMatchObject({ code: 'bad-request' })
  })
})

it('keeps a post’s title as text in a file and in its name', async () => {
  const { name, html } = await ada.call('shares.file', { items: [plums.id], title: '../<b>Plums</b>: *a*' })
  expect(name).toBe('b-Plums-b-a.html')
  expect(html).not.toContain('<b>Plums')
})

describe('a heading’s text', () => {
  it('is redacted before it is escaped', async () => {
    const shown = await preview({ ...headed([plums.messages[1], 'Ask bee_keeper@imkerei.de in part two']), redact: ['part'] })
    expect(shown.content.units[0]).toMatchObject({
      name: 'part-heading',
      text: '## 1. Ask [redacted email] in [redacted] two\n\n',
    })
    expect(shown.marked).toMatchObject([{ place: 'units.0.text', text: 'Ask bee_keeper@imkerei.de in part two' }])
  })

  it('loses a password that only an unshared turn labels', async () => {
    const turns = ['My database password is plum7-Orbit4x', 'Noted.', 'Why is plum7-Orbit4x refused at night?', 'It expired.']
    const { messages } = await importTurns(ada, turns)
    expect(await headingsOf(await suggested(messages[3]))).toEqual(['## 1. Why is [redacted secret] refused at night?'])
  })

  it('is dropped with the prompt that it repeats, also by a later edit', async () => {
    const source = await suggested(bees.id, plums.id)
    const { id } = await ada.call('shares.create', { ...source, policy: { link: true } })
    await ada.call('shares.edit', { share: id, omit: [bees.units[0]] })
    const { content } = await ada.call('shares.get', { share: id })
    expect(content?.units.filter(isPartHeading).map(({ text }) => text.trim())).toEqual(['## 1.', '## 2. Orchard'])
  })

  it('is dropped if it is a piece of a hidden phrase', async () => {
    const prompt = 'Should the twins change schools?\nTheir teacher thinks so.'
    const { id } = await importTurns(ada, [prompt, 'Wait a term.'], { title: 'New chat' })
    const source = await suggested(id)
    expect(await headingsOf(source)).toEqual(['## 1. Should the twins change schools?'])
    const shown = await preview({ ...source, redact: [prompt] })
    expect(JSON.stringify([shown.content, shown.highlight])).not.toContain('twins')
  })

  it('can be hidden after its conversation is deleted', async () => {
    const chat = await importTurns(ada, ['When are quinces picked?', 'In October.'])
    const source = headed([plums.messages[1], 'a_b'], [chat.messages[1], 'Quinces of Zarnowitz'])
    const { id } = await ada.call('shares.create', { ...source, policy: { link: true } })
    await ada.call('conversations.delete', { conversation: chat.id })
    await ada.call('shares.edit', { share: id, redact: ['Zarnowitz'] })
    const { content } = await ada.call('shares.get', { share: id })
    expect(content?.units.map(({ text }) => text.trim())).toEqual([
      '## 1. a\\_b',
      'In August.',
      '## 2. Quinces of [redacted]',
      'In October.',
    ])
  })
})

describe('a suggestion', () => {
  it('is the question for a passage, and the title for a whole conversation', async () => {
    expect(await described(bees.messages[3], bees.units[2], plums.id)).toMatchObject([
      { heading: 'How is a swarm caught?', from: bees.messages[2], assistant: 'ChatGPT', text: 'With a box.' },
      { heading: 'When do bees swarm?', from: bees.messages[0], text: 'Mostly at noon.', title: 'Beekeeping' },
      { heading: 'Orchard', from: plums.messages[0] },
    ])
  })

  it('is the title if the question only refers to an earlier answer', async () => {
    const turns = ['Is this a good year for plums?', 'Yes.', 'Thanks, can you say that in French?', 'Oui.']
    const { messages } = await importTurns(ada, turns, { title: 'Plum harvest' })
    expect((await described(messages[1], messages[3])).map(({ heading }) => heading)).toEqual([turns[0], 'Plum harvest'])
  })

  it('follows the user’s edit of the question', async () => {
    const { id, units, messages } = await importTurns(ada, ['Why did Ottoline lose her job?', 'Nobody knows.'], {
      title: 'New chat',
    })
    await ada.call('units.edit', { unit: units[0], text: 'Why do people lose their jobs?' })
    expect((await described(messages[1], id)).map(({ heading }) => heading)).toEqual(
      Array(2).fill('Why do people lose their jobs?'),
    )
  })

  it.each([
    ['Please rewrite this email to my bank “Good morning Ian,\n\nI am away.”', 'Letters'],
    ['Could you improve the layout of my plan? "Ongoing\n\nRent"', 'Could you improve the layout of my plan?'],
    ['What does “ongoing” mean in a plan?', 'What does “ongoing” mean in a plan?'],
  ])('does not end inside a quotation: %j', async (prompt, heading) => {
    const chat = await importTurns(ada, [prompt, 'Here it is.'], { title: 'Letters', folder: fileFolder() })
    expect(await described(chat.messages[1])).toMatchObject([{ heading }])
  })

  it('is never a truncated line', async () => {
    const long = `${'The orchard was quiet all day, '.repeat(10)}so call 030 1234567`
    const asking = `${long} today. Which of the old trees should be felled first?`
    const { messages } = await importTurns(ada, [long, 'Yes.', asking, 'The pear.'], { title: 'New chat' })
    expect((await described(messages[1], messages[3])).map(({ heading }) => heading)).toEqual([
      '',
      'Which of the old trees should be felled first?',
    ])
  })

  it('is empty for a private conversation, and absent for a deleted one', async () => {
    const [closed, gone] = [await importTurns(ada, ['What is the dose?', 'Low.']), await importTurns(ada, ['Why?', 'Because.'])]
    await ada.call('projects.set-private', { conversations: [closed.id], private: true })
    await ada.call('conversations.delete', { conversation: gone.id })
    expect(await described(closed.messages[1], gone.messages[1])).toMatchObject([{ heading: '', private: true }])
  })
})

describe('a friend’s card', async () => {
  const bo = await socialNode({ handle: 'bo' })
  afterAll(() => bo.close())
  const circle = await circleOf(ada, 'Growers', [bo])
  const long = await importTurns(ada, ['Describe the orchard.', 'The orchard was quiet all day.\n\n'.repeat(400)], {
    folder: fileFolder(),
  })
  async function received(more: ShareSource = {}) {
    const source = headed([long.messages[1], 'The orchard'], [plums.messages[1], 'Plums'], [bees.messages[3], ''])
    const { id } = await ada.call('shares.create', { ...source, ...more, policy: { circles: [circle] } })
    await settled(ada, bo)
    return (await bo.call('feed.list', { cards: true })).items.find((item) => item.id === id)
  }

  it('lists the parts, also those beyond the excerpt', async () => {
    const item = await received()
    expect(item && cardOf(item)).toMatchObject({
      highlight: undefined,
      parts: { count: 3, headings: ['The orchard', 'Plums', 'With a box.'] },
      assistant: 'ChatGPT',
      length: 3,
    })
  })

  it('has a passage too if the author chose one', async () => {
    const item = await received({ highlight: 'In August.' })
    expect(item && cardOf(item)).toMatchObject({ highlight: { text: 'In August.' }, parts: { count: 3 } })
  })

  it('lists nothing under a content warning', async () => {
    expect(JSON.stringify(await received({ warning: 'Fruit' }))).not.toContain('Plums')
  })
})

it('marks the visible details of a post as soon as it is edited, although one of its chats is private', async () => {
  const letter = await importTurns(ada, ['Write a letter.', 'Dear Mr Okafor,\n\nThank you.'], { folder: fileFolder() })
  const source = headed([letter.messages[1], 'Letter'], [plums.messages[1], 'Plums'])
  const { id: share } = await ada.call('shares.create', { ...source, policy: { link: true } })
  const marked = async () => (await ada.call('shares.preview', { share })).uncertain.map(({ text }) => text)
  const before = await marked()
  expect(before.join()).toContain('Okafor')
  await ada.call('projects.set-private', { conversations: [letter.id], private: true })
  expect(await marked()).toEqual(before)
})
