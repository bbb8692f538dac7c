import * as fc from 'fast-check'
import { fromMarkdown } from 'mdast-util-from-markdown'
import { gfmFromMarkdown } from 'mdast-util-gfm'
import { mathFromMarkdown } from 'mdast-util-math'
import { gfm } from 'micromark-extension-gfm'
import { math } from 'micromark-extension-math'
import { expect, it } from 'vitest'
import { sized } from '../../../tests/kit/soak.ts'
import { heading, quotation, written } from '../../text/markdown-nodes.ts'
import { writeMarkdown, writeUnparsed } from './write.ts'

const write = (...texts: string[]): string => writeMarkdown(texts.map((text) => written(text))).trimEnd()

it.each([
  ['\\(L_0\\) and `\\(a\\)`', '$L_0$ and `\\(a\\)`'],
  ['So \\[T = 2\\pi\\] holds', 'So\n\n$$\nT = 2\\pi\n$$\n\nholds'],
  ['\\[\n- a\n=\nb \\\\\nc\n\\]', '$$\n-a =\nb \\\\\nc\n$$'],
  ['\\(a<b\\)\\(5%\\)', '$a< b$ $5\\%$'],
  ['$5 and $6', '\\$5 and \\$6'],
  ['| a |\n| - |\n| $P(a|b)$<br>c |', '| a |\n| - |\n| $P(a\\vert b)$<br>c |'],
  ['in <module>, Queue<Sack>', 'in \\<module>, Queue\\<Sack>'],
  ['<div>\na\n</div>', '```\n<div>\na\n</div>\n```'],
  ['H<sub>2</sub>O is <b>wet</b>', 'H<sub>2</sub>O is **wet**'],
  ['**배지(IBS)**가 **60%**를', '**배지(IBS**)가 **60**%를'],
  ['これは**「大事」**です', 'これは「**大事**」です'],
  ['**Note:**read, **(a)** b', '**Note**:read, **(a)** b'],
  ['one\ntwo', 'one  \ntwo'],
  ['```js\nopen', '```js\nopen\n```'],
  ['```markdown\n# A\n\n```sh\nmake\n```\n```\n\nAfter', '````markdown\n# A\n\n```sh\nmake\n```\n````\n\nAfter'],
  ['![A cat](https://example.org/a.png)', '[A cat](https://example.org/a.png)'],
  ['[a](javascript:b) [c][d]\n\n[d]: https://example.org', 'a [c](https://example.org)'],
  ['[^1]: Nothing refers to this.', 'Nothing refers to this.'],
  ['$\\href{https://example.org}{a}$', '`\\href{https://example.org}{a}`'],
  ['```mermaid\ngraph\nA[<img src=a>]\n```', '```\ngraph\nA[<img src=a>]\n```'],
  ['```{=html}\n<b>\n```\n\n`<b>`{=html}', '```\n<b>\n```\n\n`<b>`\\{=html}'],
])('writes %j as %j', (source, expected) => {
  expect(write(source)).toBe(expected)
})

it('gives each text’s footnotes their own numbers', () => {
  expect(write('a[^1]\n\n[^1]: A', 'b[^1]\n\n[^1]: B')).toBe('a[^1]\n\n[^1]: A\n\nb[^2]\n\n[^2]: B')
})

it('writes text that is not parsed as code', () => {
  expect(writeUnparsed([quotation([written('<b>')])])).toBe('> ```\n> <b>\n> ```\n')
  expect(write(`${'>'.repeat(60)} <b>`)).toMatch(/^```\n>+ <b>\n```$/)
})

const viewers = [
  {},
  { extensions: [gfm()], mdastExtensions: [gfmFromMarkdown()] },
  { extensions: [gfm(), math()], mdastExtensions: [gfmFromMarkdown(), mathFromMarkdown()] },
]
const nodesIn = (node) => [node, ...(node.children ?? []).flatMap(nodesIn)]
const active = ['<img src=x>', '![a](//example.org/a)', '[a](javascript:b)', '<!--', '</blockquote>', '<javascript:a>']
const marks = ['\n', '\n\n', '\r', '&#10;', ' ', '\t', '# ', '> ', '- ', '```', '~~~', '`', '``', '**', '*', '\\', '!', '<', 'x']
const pairs = [
  '$',
  '$$',
  '\\(',
  '\\)',
  '\\[',
  '\\]',
  '[',
  '](a)',
  '](https://a.example)',
  '<sub>',
  '</sub>',
  '<b>',
  '</b>',
  '<br>',
]
const others = ['|', '\\|', '| a |\n| - |\n| ', '[^1]', '[^1]: ', '[a]: ', 'www.a.example', '%']
const hostile = fc.string({ unit: fc.constantFrom(...active, ...marks, ...pairs, ...others), maxLength: 16, size: 'max' })
const wrapped = fc
  .array(fc.tuple(fc.constantFrom('$', '$$', '`', '**', ''), hostile), { maxLength: 3 })
  .map((all) => all.map(([mark, text]) => mark + text + mark).join(''))

it('writes no HTML, picture or unsafe link, whether or not the viewer knows formulas and tables', async () => {
  await fc.assert(
    fc.property(wrapped, (source) => {
      const markdown = writeMarkdown([quotation([written(source)]), heading(2, 'Next')])
      for (const viewer of viewers) {
        const tree = fromMarkdown(markdown, viewer)
        const isActive = ({ type, value, url }) =>
          type.startsWith('image') ||
          (type === 'html' && !/^<\/?(?:sub|br)>$/.test(value)) ||
          (type === 'link' && /^(?!https?:|mailto:)\w+:/.test(url))
        expect(nodesIn(tree).filter(isActive), markdown).toEqual([])
        expect(tree.children.map(({ type }) => type)).toEqual(['blockquote', 'heading'])
      }
    }),
    { numRuns: sized(400, 20_000), seed: 1 },
  )
})
