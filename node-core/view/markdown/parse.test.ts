import * as fc from 'fast-check'
import type { Nodes } from 'mdast'
import { fromMarkdown } from 'mdast-util-from-markdown'
import { gfmFromMarkdown } from 'mdast-util-gfm'
import { describe, expect, it } from 'vitest'
import { withoutMarkers } from '../../contract/library/inline-markers.ts'
import { markdownSyntax, mayHaveAddress, syntaxFor } from '../../text/markdown-syntax.ts'
import { stripMarkdown } from '../../text/strip-markdown.ts'
import { markCitations } from './citation-marks.ts'
import { mask } from './mask.ts'
import { parseMarkdown } from './parse.ts'
import { texOf } from './tex.ts'

/** The tree as `type(content)`, without the types of paragraphs and text. */
function outline(node: Nodes | undefined): string {
  if (!node || node.type === 'text') return node?.value ?? ''
  const inside = 'children' in node ? node.children.map(outline).join('') : 'value' in node ? node.value : ''
  if (node.type === 'root' || node.type === 'paragraph') return inside
  return `${node.type === 'tag' ? node.name : node.type === 'link' ? `link[${node.url}]` : node.type}(${inside})`
}
const parsed = (text: string): string => outline(parseMarkdown(text))
const cells = (row: string): string[] => {
  const [table] = parseMarkdown(`| a | b |\n|---|---|\n${row}`)?.children ?? []
  return table?.type === 'table' ? (table.children[1]?.children.map(({ children }) => children.map(outline).join('')) ?? []) : []
}

describe('Markdown as models write it', () => {
  it.each([
    ['습도는 **60%**를, **상토(배양토)**에', '습도는 strong(60%)를, strong(상토(배양토))에'],
    ['これは**「大事」**です。~~旧（古）~~新', 'これはstrong(「大事」)です。delete(旧（古）)新'],
    ['**Note:**read it, and **soon ** too', 'strong(Note:)read it, and strong(soon ) too'],
    ['Then **Water it `daily`', 'Then strong(Water it inlineCode(daily))'],
    ['## **config is saved, and', 'heading(strong(config is saved, and))'],
    ['## Last step**', 'heading(Last step)'],
    ['2~3일, 18~24도, ~5 or ~6', '2~3일, 18~24도, ~5 or ~6'],
    ['반지름 $r$이면 $ \\pi $', '반지름 inlineMath(r)이면 inlineMath(\\pi)'],
    ['1. Sum:\n   \\[\n   T\n   =\n   - 2\n   \\]\n   **Done**', 'list(listItem(Sum:inlineMath(T\n   =\n   - 2)strong(Done)))'],
    ['- $$a \\\\\n  b$$\n  **c**', 'list(listItem(inlineMath(a \\\\\n  b)strong(c)))'],
    ['> $$\n> a\n> $$', 'blockquote(math(a))'],
    ['So \\boxed{15}', 'So inlineMath(\\boxed{15})'],
    ['CO<sub>2</sub> <b>m<SUP>2</SUP></b>', 'COsub(2) b(msup(2))'],
    ['见 https://a.example/b，**好**', '见 link[https://a.example/b](https://a.example/b)，strong(好)'],
    ['(https://a.example/b)에서', '(link[https://a.example/b](https://a.example/b))에서'],
    ['“https://a.example/b” said', '“link[https://a.example/b](https://a.example/b)” said'],
    ['看Https://a.example/b然后', '看link[Https://a.example/b](Https://a.example/b)然后'],
    ['www.a.example/b，好', 'link[http://www.a.example/b](www.a.example/b)，好'],
    ['[redacted name 1]: Yes', '[redacted name 1]: Yes'],
    ['[redacted name 1](2020)', '[redacted name 1](2020)'],
    ['https://a.example에서', 'link[https://a.example](https://a.example)에서'],
    ['```md\n# A\n```sh\nls\n```\nB\n```\n\n**C**', 'code(# A\n```sh\nls\n```\nB)strong(C)'],
    ['```md\nRun:\n```\nls\n```\n```\n\n**C**', 'code(Run:\n```\nls\n```)strong(C)'],
    ['```sh\nls\n```\n```\n\n**C**', 'code(ls)strong(C)'],
  ])('reads %j', (text, tree) => expect(parsed(text)).toBe(tree))

  it.each([
    'f(**kwargs) and **opts',
    '2**3 and a ** b',
    'src/**/*.ts',
    '김** 님, ****8701',
    '$5에서 $6까지, $100달러와 200$로',
    '- Cheap: $$\n- Dear: $$',
  ])('leaves the text %j as it is', (text) => expect(parsed(text)).not.toMatch(/strong|math/i))

  it.each([
    ['<sub class="a">2</sub>', 'html(<sub class="a">)2html(</sub>)'],
    ['a <ul><li>b</li></ul>', 'a html(<ul>)html(<li>)bhtml(</li>)html(</ul>)'],
    ['a <b>open', 'a html(<b>)open'],
    ['```sh\necho $$\n```\n\n```sh\nkill $$\n```', 'code(echo $$)code(kill $$)'],
    ['    cost $a$ **b **', 'code(cost $a$ **b **)'],
    ['[a](https://a.example/$b$)', 'link[https://a.example/$b$](a)'],
    ['https://a.example/wiki/東京', 'link[https://a.example/wiki/東京](https://a.example/wiki/東京)'],
    ['```md\nA\n```\nB\n```\nC\n```', 'code(A)Bcode(C)'],
  ])('reads %j as CommonMark does', (text, tree) => expect(parsed(text)).toBe(tree))

  it.each([
    ['| \\(P(E|H)\\) | $|x|$ |', ['inlineMath(P(E|H))', 'inlineMath(|x|)']],
    ['| `a | b` | `c \\| d` |', ['inlineCode(a | b)', 'inlineCode(c | d)']],
    ['| $5 | 6$ |', ['$5', '6$']],
    ['| $$ | $$ |', ['$$', '$$']],
    ['| <ul><li>a</li></ul> | “b | c” |', ['ul(li(a))', '“b | c”']],
    ['| a | b |\ufdd00\ufdd1', ['a', 'b\ufdd00\ufdd1']],
  ])('divides the row %j', (row, expected) => expect(cells(row)).toEqual(expected))

  it('takes a percent sign after a figure or within braces for a percentage', () => {
    expect(['5% + 6\\%', '\\text{in %}', 'a % a comment'].map(texOf)).toEqual(['5\\% + 6\\%', '\\text{in \\%}', 'a % a comment'])
  })

  it('removes the same marks from a snippet', () => {
    expect(stripMarkdown({ text: '습도는**60%**를, CO<sub>2</sub> 2~3', marks: [] }).text).toBe('습도는60%를, CO2 2~3')
  })
})

describe('the extensions that are chosen for a text', () => {
  const piece = fc.constantFrom(
    ...'a _ + - . : | :- -: @ &#64; &#119;ww www WWW. http Https:// \\ .example [^1] [x] ~~ [ ] ]( ) !'.split(' '),
    ...[' ', '\n', '\n\n', '- '],
  )
  const text = fc.array(piece, { maxLength: 10 }).map((pieces) => pieces.join(''))

  it('give the same tree as all extensions', async () => {
    const isSame = (one: string): void => {
      const toTree = gfmFromMarkdown()
      const chosen = toTree.filter(({ transforms }) => !transforms || mayHaveAddress(one))
      expect(fromMarkdown(one, { extensions: syntaxFor(one), mdastExtensions: chosen })).toEqual(
        fromMarkdown(one, { extensions: markdownSyntax, mdastExtensions: toTree }),
      )
    }
    const examples: [string][] = [['a\n:-'], ['a\n-:'], ['a&#64;b.example'], ['&#119;ww.a.example'], ['a_b@c.example']]
    await fc.assert(fc.property(text, isSame), { seed: 1, numRuns: 1000, examples })
  })
})

describe('markers', () => {
  it.each([
    [':::writing{variant="email" subject="Key"}\nHello\n:::\n', '**Key**\n\nHello\n'],
    [':::contextList\n【{"image_fetch": "a"}】\nA【3:1†b.pdf†L1-L2】\n:::\ue206', 'A\n'],
    ['```\n:::\n```\n`【1†a】` 【大事】', '```\n:::\n```\n`【1†a】` 【大事】'],
  ])('are removed from %j outside code', (text, shown) => expect(withoutMarkers(text)).toBe(shown))

  it('are replaced whole by a citation that ends inside them', () => {
    expect(markCitations('Frost \ue200cite\ue202turn0\ue201.', [{ number: 1, start: 5, end: 9 }])).toBe('Frost \ufdd00\ufdd1.')
  })
})

describe('the text that the parser gets', () => {
  const piece = fc.constantFrom(
    ...'$ $$ \\( \\) \\[ \\] ` ``` md | ** * : “ ” a 가 ， https://a.example'.split(' '),
    ' ',
    '\n',
    '\n\n',
    '> ',
  )
  const text = fc.array(piece, { maxLength: 40 }).map((pieces) => pieces.join(''))

  it('has the length of the source, so that positions hold', async () => {
    await fc.assert(
      fc.property(text, (one) => mask(one).text.length === one.length),
      { seed: 1, numRuns: 1000 },
    )
  })

  it('leaves no mask in the tree', async () => {
    await fc.assert(
      fc.property(text, (one) => !/[\ufdd2-\ufdef]/.test(outline(parseMarkdown(one) ?? { type: 'text', value: '\ufdd2' }))),
      { seed: 1, numRuns: 1000 },
    )
  })

  it.each(['*a ', '**a', 'a*_', '~~a ', '[', ']', '![a', '*a\n|b|\n', '*a\n2. b\n'])(
    'has a bounded number of marks for %j repeated',
    (one) => {
      expect(mask(one.repeat(6000)).text.match(/[*_~[\]]/g)?.length ?? 0).toBeLessThanOrEqual(6000 / 2 + 1)
    },
  )

  it.each(['[a', '![a', '[a]'])('has no unclosed bracket when %j is repeated', (one) => {
    const { text } = mask(one.repeat(3000))
    expect(text.split('[').length).toBe(text.split(']').length)
  })

  it('keeps an open bracket and a later link in a long paragraph', () => {
    const text = `[0, 1) ${'word '.repeat(500)}`
    expect(parseMarkdown(`${text}[a](https://example.org)`)?.children).toMatchObject([
      { children: [{ value: text }, { type: 'link' }] },
    ])
  })

  it.each(['*', '~', '$', '$a ', '$$a\n', '[', '\\[', '\\(', '<b>'])('is parsed for %j repeated', (one) => {
    expect(parsed(`a ${one.repeat(3000)}`).length).toBeGreaterThan(3000)
  })
})
