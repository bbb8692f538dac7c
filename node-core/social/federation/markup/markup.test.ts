import * as fc from 'fast-check'
import { Parser } from 'htmlparser2'
import type { Nodes } from 'mdast'
import { fromMarkdown } from 'mdast-util-from-markdown'
import { toString as textOf } from 'mdast-util-to-string'
import { describe, expect, it } from 'vitest'
import { sized, testSeed } from '../../../../tests/kit/soak.ts'
import { remoteHtmlToMarkdown } from './from-html.ts'
import { markup } from './html.ts'
import { markdownToHtml, namesIn, renderComment, withoutTables } from './to-html.ts'

const runs = { seed: testSeed, numRuns: sized(400, 20_000) }
const soup = fc
  .array(
    fc.constantFrom(
      ...'<p> </p> <br> <b> </b> <code> </code> <pre> </pre> <ul> </ul> <ol> <li> </li> <h1> <blockquote> </a> <script> </script> &lt;i&gt;'.split(
        ' ',
      ),
      ...'! [ ] ( ) ` ``` \\ * _ # - 1. > = &amp; " x #tag @a@b.example ](javascript:x) ![x](https://a.example)'.split(' '),
      ...[' ', '\n', '<a href="https://a.example/(x)">', '<a href="javascript:x">', '<img src=x onerror=x>'],
    ),
    { maxLength: 25, size: 'max' },
  )
  .map((pieces) => pieces.join(''))
const descendants = (node: Nodes): Nodes[] => [node, ...('children' in node ? node.children.flatMap(descendants) : [])]

describe('converting HTML from other servers to Markdown', () => {
  it.each([
    ['<p>a<br>b</p><p><strong>c </strong><em>d</em></p>', 'a\nb\n\n**c** *d*'],
    ['<a href="https://a.example/@b">@<span>b</span></a>', '[@b](https://a.example/@b)'],
    ['<pre><code class="language-js">a &lt; b<br>```</code></pre>', '````js\na < b\n```\n````'],
    ['<blockquote><ol><li>a<ul><li>b</li></ul></li> <li>c</li></ol></blockquote>', '> 1. a\n> \n>    - b\n> 2. c'],
    ['[a<code>]:b</code>', '&#91;a`]:b`'],
    ['<script>x</script><style>y</style><a href="javascript:x">snake_case</a> #tag', 'snake_case #tag'],
  ])('produces the equivalent Markdown for the HTML “%s”', (html, markdown) => expect(remoteHtmlToMarkdown(html)).toBe(markdown))

  it('never produces raw HTML, images or non-HTTP links', async () => {
    await fc.assert(
      fc.property(soup, (html) => {
        for (const node of descendants(fromMarkdown(remoteHtmlToMarkdown(html)))) {
          expect(['html', 'image', 'definition']).not.toContain(node.type)
          if (node.type === 'link') expect(node.url).toMatch(/^https:/)
        }
      }),
      runs,
    )
  })

  it('escapes text that looks like markup, so that it reads back as the same plain text', async () => {
    await fc.assert(
      fc.property(soup, (text) => {
        expect(textOf(fromMarkdown(remoteHtmlToMarkdown(markup`<p>${text}</p>`.text)))).toBe(text.replace(/\s+/g, ' ').trim())
      }),
      runs,
    )
  })

  it.each(['<blockquote>x', '<ul><li>x', '<b></i>', '<a a="', '&amp;', '<code>`', '*'])(
    'truncates the output to at most 200,000 characters when the HTML fragment “%s” is repeated 200,000 times',
    (piece) => {
      const markdown = remoteHtmlToMarkdown(`${piece.repeat(200_000)}END`)
      expect(markdown).not.toContain('END')
      expect(markdown.length).toBeLessThanOrEqual(200_000)
    },
  )
})

describe('Markdown rendered as HTML for other servers', () => {
  it('contains nothing that runs scripts or loads resources', async () => {
    const parser = new Parser({
      onopentag(name, { href = 'https:', ...attributes }) {
        expect(['script', 'img']).not.toContain(name)
        expect(href).toMatch(/^(?:https|mailto):/)
        expect(['rel', 'class', 'start']).toEqual(expect.arrayContaining(Object.keys(attributes)))
      },
    })
    await fc.assert(
      fc.property(soup, (text) => parser.parseComplete(renderComment(text, () => 'https://a.example/"x').text)),
      runs,
    )
  })

  it('shows a table as preformatted text and a formula as inline code', () => {
    expect(withoutTables(markdownToHtml('|a|b|\n|-|-:|\n|<|*2*|')).text).toBe('<pre><code>a | b\n&lt; | 2</code></pre>')
    expect(markdownToHtml('\\(a*b*c\\)').text).toBe('<p><code>a*b*c</code></p>')
  })

  it('is a plain <pre> block when the text has thousands of emphasis and link delimiters', () =>
    expect(markdownToHtml('*['.repeat(5000)).text).toMatch(/^<pre>/))

  it('treats #tag and @user@host as a hashtag and a mention, except inside code or a URL', () => {
    expect(namesIn('#été, @a@b.example. `#no` https://c.example/#no d@e.example #1')).toEqual(['#été', '@a@b.example'])
  })
})

it('drops control characters from rendered Markdown', () => {
  expect(markdownToHtml('a\u001b[2Jb\u0007 `c\u009b`').text).toBe('<p>a[2Jb <code>c</code></p>')
})

it.each([
  ['The set $\\{a\\,b\\}$ is $x_1 * y_1 * z$.', '<p>The set <code>\\{a\\,b\\}</code> is <code>x_1 * y_1 * z</code>.</p>'],
  ['From $5 to $10, or $5-$6', '<p>From $5 to $10, or $5-$6</p>'],
  ['`$a\\,b$`', '<p><code>$a\\,b$</code></p>'],
])('keeps the source of inline formulas, and leaves prices alone, in %s', (markdown, html) => {
  expect(markdownToHtml(markdown).text).toBe(html)
})

it('keeps superscripts and subscripts apart from their base', () => {
  expect(remoteHtmlToMarkdown('x<sup>2</sup> H<sub>2</sub>O e<sup>ix</sup> 10<sup>-3</sup>')).toBe('x² H₂O e^(ix) 10⁻³')
})

it('shows a MathML formula as its TeX source', () => {
  const formula = '<msup><mi>y</mi><mn>2</mn></msup><annotation encoding="application/x-tex">y^2</annotation>'
  expect(remoteHtmlToMarkdown(`<math><semantics>${formula}</semantics></math>`)).toBe('`y^2`')
})

it('marks remote HTML that was cut', () => {
  expect(remoteHtmlToMarkdown('<b>a</b> '.repeat(3000))).toMatch(/…$/)
})

it('ends a link for other servers before the sentence goes on, except in code', () => {
  const { text } = markdownToHtml('请看https://a.example/b，然后 `https://a.example/c，好`')
  expect(text).toMatch(/href="https:\/\/a.example\/b"[^>]*>https:\/\/a.example\/b<\/a>，然后 <code>https:\/\/a.example\/c，好</)
})

it('gives other servers the tags and mentions of any script', () => {
  expect(namesIn('＃料理 #نرم\u200cافزار 请@cy@a.example看')).toEqual(['#料理', '#نرم\u200cافزار', '@cy@a.example'])
})

it('shows a line that starts with a stand-in and a colon', () => {
  expect(markdownToHtml('[redacted name 1]: Yes').text).toBe('<p>[redacted name 1]: Yes</p>')
})
