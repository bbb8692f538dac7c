import * as fc from 'fast-check'
import { fromMarkdown } from 'mdast-util-from-markdown'
import { gfmFromMarkdown } from 'mdast-util-gfm'
import { gfm } from 'micromark-extension-gfm'
import { expect, it } from 'vitest'
import { postMarkdown } from './post-markdown.ts'

const NOON = Date.UTC(2026, 4, 1, 12)
const person = (name: string) => ({ id: name, name, handle: name.toLowerCase(), avatar: null })
const reply = (id: string, name: string, text: string, more = {}) => ({
  id,
  parent: null,
  author: person(name),
  text,
  published: NOON,
  verified: true,
  ...more,
})
const unit = (role: string, text: string, more = {}) => ({ role, kind: 'prose', text, first: true, ...more })
const write = async (content: object, more = {}, pathOf?: (index: number) => string) =>
  (
    await Array.fromAsync(
      postMarkdown(
        {
          author: person('Ada'),
          own: true,
          published: NOON,
          thread: [],
          content: { units: [], attachments: [], ...content },
          ...more,
        } as never,
        pathOf,
      ),
    )
  ).join('')
const treeOf = (markdown: string) => fromMarkdown(markdown, { extensions: [gfm()], mdastExtensions: [gfmFromMarkdown()] })
const nodesIn = (node) => [node, ...(node.children ?? []).flatMap(nodesIn)]

it('writes the speakers, the dates, and each reply with its passage', async () => {
  const units = [
    unit('user', 'How long?'),
    unit('assistant', 'An hour, at 220 degrees.\n\n'),
    unit('assistant', 'Then let it cool.', { first: false }),
    unit('assistant', 'Ninety minutes.', { model: 'Claude' }),
  ]
  const thread = [
    reply('a', 'Bo', 'Too hot', { passage: { unit: 1, text: '220 degrees' } }),
    reply('b', 'Ada', 'True', { parent: 'a', passage: null }),
  ]
  expect(
    await write({ title: 'Bread', comment: 'Try it', model: 'gpt-4o', units }, { thread, circle: { name: 'Kitchen' } }),
  ).toBe(
    `# Bread

Shared by Ada (@ada) in Kitchen · 2026-05-01 12:00 UTC

> Try it

## Conversation

### Ada

> How long?

### ChatGPT (gpt-4o)

> An hour, at 220 degrees.
>
> Then let it cool.

### Claude

> Ninety minutes.

## Replies

### Bo (@bo) · 2026-05-01 12:00 UTC

*About this passage:*

> 220 degrees

*Reply:*

> Too hot

### Ada (@ada) · 2026-05-01 12:00 UTC

*In answer to Bo, 2026-05-01 12:00 UTC.*

*It answers a passage that was changed or removed since.*

> True
`,
  )
})

it('keeps code as it is, and shows other HTML as text', async () => {
  const code = '<blockquote>\n\t```\n</blockquote>'
  const units = [
    unit('assistant', 'Use `<div>`, not <script>.<br>See <https://example.org>.'),
    unit('assistant', '', { kind: 'code', code, language: 'html', first: false }),
  ]
  const nodes = nodesIn(treeOf(await write({ units })))
  const valuesOf = (type: string) => nodes.filter((node) => node.type === type).map(({ value, url }) => value ?? url)
  expect(['code', 'inlineCode', 'html', 'link'].map(valuesOf)).toEqual([[code], ['<div>'], [], ['https://example.org']])
})

it('links to a file that is included, and names one that is not', async () => {
  const content = { attachments: [{ kind: 'image', name: 'loaf.png', alt: 'A loaf' }] }
  expect(await write(content, {}, () => 'files/a b.png')).toContain('![A loaf](files/a%20b.png)')
  expect(await write(content)).toContain('loaf.png (file not included)')
})

it('says that a copy is incomplete', async () => {
  expect(await write({}, { truncated: true })).toContain('This copy is incomplete')
})

const marks = [
  '\n',
  '\r',
  '\n\n',
  '\t',
  ' ',
  '# ',
  '### ',
  '> ',
  '- ',
  '```',
  '~~~',
  '`',
  '~~',
  '*',
  '_',
  '\\',
  '$',
  '&amp;',
  '[a](b)',
]
const hostile = fc.string({
  unit: fc.constantFrom(...marks, '</blockquote>', '<pre>', '<!--', '<br>', '---', '\u2028', 'x'),
  maxLength: 12,
})

it('keeps any title as text', async () => {
  await fc.assert(
    fc.asyncProperty(hostile, async (text) => {
      const title = `A${text}Z`
      expect(treeOf(await write({ title })).children[0]).toMatchObject({
        type: 'heading',
        children: [{ type: 'text', value: title.replace(/\s+/g, ' ') }],
      })
    }),
    { numRuns: 200, seed: 1 },
  )
})

it('lets no text add a heading to the file or close its quotation', async () => {
  const kinds = ['prose', 'code', 'reasoning', 'tool-result', 'artifact']
  await fc.assert(
    fc.asyncProperty(hostile, hostile, async (one, other) => {
      const units = kinds.map((kind) => unit('assistant', other, { kind, code: other, name: one, first: false }))
      const thread = [reply('a', `Bo${one}`, one + other, { passage: { unit: 0, text: other }, warning: one })]
      const tree = treeOf(await write({ title: one, comment: other, units: [unit('assistant', one), ...units] }, { thread }))
      expect(tree.children.flatMap((node) => (node.type === 'heading' ? node.depth : []))).toEqual([1, 2, 3, 2, 3])
      expect(nodesIn(tree).filter(({ type, value }) => type === 'html' && value.includes('</blockquote'))).toEqual([])
    }),
    { numRuns: 200, seed: 1 },
  )
})

it('says that someone else’s post may lack replies', async () => {
  const files = await Promise.all([true, false].map((own) => write({ comment: 'Hello' }, { own })))
  expect(files.map((file) => file.includes('lacks any replies'))).toEqual([false, true])
})

it.each([
  '$<img src=//example.org/a>$',
  '![a](https://example.org/a.png)',
  '$![a](//example.org/a)$',
  '$$\n<script>a</script>\n$$',
])('writes no HTML and no picture for the reply %j', async (text) => {
  const types = nodesIn(treeOf(await write({}, { thread: [reply('a', 'Bo', text)] }))).map(({ type }) => type)
  expect(types.filter((type) => ['html', 'image'].includes(type))).toEqual([])
})
