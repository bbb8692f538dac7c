import { expect, it } from 'vitest'
import { markdownToHtml } from '../markup/to-html.ts'
import { readContent } from './content.ts'

const quote = 'https://b.example/notes/7'
const textOf = (content: string, fields = {}): string => readContent({ type: 'Note', content, ...fields }).comment ?? ''

it.each([
  ['FINAL SCORE: 7 to 4', { quote }],
  ['RE: your question', { quoteUrl: quote }],
  ['RE: <a href="https://c.example/">this</a>', { quote }],
  [`MORE: <a href="${quote}0">this</a>`, { quote }],
  ['The same', { tag: { type: 'Link', mediaType: 'application/activity+json', href: quote } }],
])('adds the link to the quoted post to “%s”', (content, fields) => {
  expect(textOf(content, fields).split('\n').at(-1)).toMatch(/^RE: .*notes\/7\b/)
})

it.each([`See <a href="${quote}">this</a>`, '<p class="quote-inline">RE: <a href="https://b.example/@b/7">this</a></p>'])(
  'adds no second link to “%s”',
  (content) => expect(textOf(content, { quote })).toBe(textOf(content)),
)

it.each([
  ['<ol start="4"><li>a</li><li>b</li></ol>', '4. a 5. b'],
  ['<ol start="0"><li>a</li></ol>', '0. a'],
  ['<ol start="x"><li>a</li></ol>', '1. a'],
  ['<ol reversed><li>a</li><li>b</li></ol>', '2\\. a 1\\. b'],
  ['<ol><li>a</li><li value="7">b</li><li>c</li></ol>', '1\\. a 7\\. b 8\\. c'],
  ['<strike>Monday</strike> Friday', '~~Monday~~ Friday'],
  ['<ruby>佐渡<rt>さど</rt></ruby>', '佐渡(さど)'],
  ['<ruby>佐渡<rp>（</rp><rt>さど</rt><rp>）</rp></ruby>', '佐渡(さど)'],
])('reads %s as %s', (html, markdown) => expect(textOf(html).replace(/\n+/g, ' ')).toBe(markdown))

it.each([
  '<ol start="4"><li>a</li></ol><ol start="9"><li>b</li></ol><ol><li>c</li></ol>',
  '<p>「<del>月曜。</del>金曜」</p>',
  '<p>これは<strong>「本」</strong>です</p>',
])('shows %s with the same formatting', (html) => expect(markdownToHtml(textOf(html)).text.replace(/[\n\u2060]/g, '')).toBe(html))
