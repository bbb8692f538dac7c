import { expect, it } from 'vitest'
import type { PostUnit } from '../../../contract/social/post.ts'
import { portableHtml, summaryOf } from './content.ts'

const post = {
  id: 'https://a.example/1',
  url: 'https://a.example/@a/1',
  title: '',
  comment: '',
  warning: '',
  files: [],
  published: 0,
}
const prompt = (text: string): PostUnit => ({ role: 'user', kind: 'prose', text })
const answer = (text: string): PostUnit => ({ role: 'assistant', kind: 'prose', text })
const firstLink = (html: string) => /href="([^"]*)"/.exec(html)?.[1]

it.each(['word ', '"', '𝒳', '#a ', 'www.a.example '])(
  'shortens a post of 10,000 repetitions of “%s” to at most 24 KiB of HTML that links to the full post',
  (piece) => {
    const text = piece.repeat(10_000)
    const html = portableHtml({ ...post, comment: text, units: [answer(text)] })
    expect(Buffer.byteLength(JSON.stringify(html))).toBeLessThanOrEqual(24 * 1024)
    expect(firstLink(html)).toBe(post.url)
    expect(html.isWellFormed()).toBe(true)
  },
)

it('renders a federated post as the author’s comment, the title, a link, and an excerpt of whole paragraphs', () => {
  const paragraphs = Array.from({ length: 30 }, (_, n) => answer(`See https://b.example/${n} ${'word '.repeat(30)}end.`))
  const html = portableHtml({ ...post, comment: 'Look', title: 'Tides', units: [prompt('Why?'), ...paragraphs] })
  expect(html).toMatch(
    /^<p>Look<\/p><p><strong>Tides<\/strong><\/p><p><a href="https:\/\/a.example\/@a\/1">.*Why\?.*end\.<\/p><p><em>\[…\].*$/s,
  )
  expect(html.replace(/<[^>]*>/g, '').length).toBeLessThan(850)
})

it('makes a post’s own URL the first link in its HTML, even when the author’s comment or the AI answer has links', () => {
  const units = [answer('See https://b.example')]
  for (const comment of ['', 'From https://c.example'])
    expect(firstLink(portableHtml({ ...post, comment, units }))).toBe(post.url)
})

it('builds a shared conversation’s description from its question and answer, leaving out tool calls', () => {
  const units = [prompt('Why **tides**?'), { ...answer('{"a":1}'), kind: 'tool-call' as const }, answer('The Moon.')]
  expect(summaryOf({ ...post, units, model: 'gpt-5' }, 'Ada').description).toBe('“Why tides?” ChatGPT: The Moon.')
})

it.each(['code', 'prose'] as const)('marks a code block that was cut, in a unit of kind %s', (kind) => {
  const text = `\`\`\`py\n${'print(1)\n'.repeat(500)}\`\`\``
  expect(portableHtml({ ...post, units: [{ role: 'assistant', kind, text }] })).toMatch(/print\(1\)\n…\n<\/code>/)
})

it('pairs an answer with its own question when the first answer is only a table', () => {
  const table = { ...answer('| a |\n| - |\n| 1 |'), kind: 'table' as const }
  const units = [
    prompt('Times?'),
    table,
    { ...prompt('Why two tides?'), first: true },
    answer('The Moon pulls water. '.repeat(200)),
  ]
  expect(summaryOf({ ...post, units }, 'Ada').description).toMatch(/^“Why two tides\?” Answer: The Moon/)
  expect(portableHtml({ ...post, units })).toMatch(/Why two tides.*The Moon.*All 4 messages/s)
})

it('marks no cut in a whole conversation, even if it ends on a question', () => {
  expect(portableHtml({ ...post, units: [prompt('Why?'), answer('Because.'), prompt('Really?')] })).toMatch(
    /Really\?<\/p><\/blockquote>$/,
  )
})
