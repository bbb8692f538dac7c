import * as fc from 'fast-check'
import type { ReactNode } from 'react'
import { renderToStaticMarkup } from 'react-dom/server'
import { IntlProvider } from 'react-intl'
import { describe, expect, it, vi } from 'vitest'
import { KitContext } from '../../../../node-core/view/kit.ts'
import { markCitations } from '../../../../node-core/view/markdown/citation-marks.ts'
import { safeHref } from '../../../../node-core/view/markdown/links.ts'
import { definitionsIn, formulaIn, missingNotes, parseMarkdown } from '../../../../node-core/view/markdown/parse.ts'
import { renderTree } from '../../../../node-core/view/markdown/render.ts'
import english from '../../../messages/en/index.ts'
import { appKit } from '../kit.ts'

// The history entry remembers which sections were expanded.
vi.stubGlobal('window', {})
vi.stubGlobal('history', {})
vi.stubGlobal('location', { pathname: '/' })

const html = (content: ReactNode): string =>
  renderToStaticMarkup(
    <IntlProvider locale="en" messages={english}>
      <KitContext value={appKit}>{content}</KitContext>
    </IntlProvider>,
  )
function shown(text: string, definitions?: string): string {
  const tree = parseMarkdown(text, definitions)
  return tree ? html(renderTree(tree, { source: text, id: 'u' })) : text
}
/** The visible text. */
const words = (markup: string): string =>
  markup
    .replace(/<br\/?>/g, '\n')
    .replace(/<[^>]*>/g, '')
    .replaceAll('&lt;', '<')
    .replaceAll('&gt;', '>')
    .replaceAll('&quot;', '"')
    .replaceAll('&#x27;', "'")
    .replaceAll('&amp;', '&')

/** Pieces that Markdown, HTML and addresses are made of, in any order: more of it parses than of random letters. */
const piece = fc.constantFrom(
  ...[
    '[',
    ']',
    '(',
    ')',
    '!',
    '<',
    '>',
    '"',
    "'",
    '&',
    ';',
    '#',
    '*',
    '_',
    '`',
    '```',
    '~~',
    '|',
    '\n',
    '\n\n',
    '    ',
    '- ',
    '1. ',
    '> ',
  ],
  ...[
    '$',
    '$$',
    '\\(',
    '\\)',
    '\\[',
    '\\]',
    '\\',
    '\\href{javascript:a}{b}',
    'a',
    'word ',
    ' ',
    '\t',
    '\0',
    '\u202e',
    '😀',
    '\ud800',
    '[^1]',
    '[^1]: ',
  ],
  ...[
    'javascript:alert(1)',
    'JaVaScRiPt&colon;a',
    'java\nscript:a',
    'data:text/html,x',
    'vbscript:x',
    'https://e.example/?a=b',
    '//e.example',
    'mailto:a@e.example',
  ],
  ...[
    '<script>a()</script>',
    '<img src=x onerror=a()>',
    '<svg onload=a()>',
    '<a href="javascript:a()">',
    '<!--',
    '-->',
    '<br>',
    '<sub>',
    '</sub>',
    '<sub onclick=a()>',
    '**',
    '\ufdd2',
    'https://e.example，',
    '<math>',
    '&#106;avascript:a',
    '[a]: javascript:a\n',
  ],
)
const text = fc.oneof(
  fc.array(piece, { maxLength: 40 }).map((pieces) => pieces.join('')),
  fc.string({ unit: 'binary', maxLength: 200 }),
)

describe('Markdown rendering', () => {
  it('marks short table cells as non-wrapping, and lays out a table of Arabic text from right to left', () => {
    const table = shown('| Region | A remark |\n|---|---|\n| North | Rain for most of the year |')
    expect(table.match(/<t[hd][^>]*data-short="true"[^>]*>[^<]*/g)?.map(words)).toEqual(['Region', 'A remark', 'North'])
    expect(table).toMatch(/<div[^>]* dir="ltr"/)
    expect(shown('| اليوم | المكان |\n|---|---|\n| الأول | القلعة |')).toMatch(/<div[^>]* dir="rtl"/)
  })

  it('never throws, and outputs only allowlisted HTML tags and no event handlers, for random input', async () => {
    const tags =
      /<(?!\/?(?:p|h[3-6]|em|strong|del|code|br|hr|blockquote|ol|ul|li|div|input|figure|figcaption|span|button|svg|path|rect|line|polyline|circle|pre|table|thead|tbody|tr|th|td|a|small|sup|sub)[\s/>])/
    await fc.assert(
      fc.property(text, text, (one, other) => {
        const markup = shown(one, definitionsIn(other))
        expect(markup.replace(/="[^"]*"/g, '=""')).not.toMatch(tags)
        expect(markup.replace(/="[^"]*"/g, '=""')).not.toMatch(/<[^>]*\s(?:on\w+|src|srcdoc|action|formaction|ping)=/)
      }),
      { numRuns: 1500 },
    )
  })

  it('creates only http, https and mailto links, for random input', async () => {
    await fc.assert(
      fc.property(text, text, (one, other) => {
        for (const [, address = ''] of shown(`[x](${one})${one}`, definitionsIn(other)).matchAll(/\shref="([^"]*)"/g))
          expect(words(address)).toMatch(/^(?:https?:\/\/|mailto:)/)
      }),
      { numRuns: 1500 },
    )
  })

  it('renders random text that has no Markdown syntax unchanged', async () => {
    const plain = fc.array(fc.stringMatching(/^[A-Za-zäéßπ日本語؟ע,;:'“”–]{1,12}$/), { minLength: 1, maxLength: 30 })
    await fc.assert(fc.property(plain, (all) => void expect(words(shown(all.join(' ')))).toBe(all.join(' '))))
  })

  it('shows HTML as plain text, except for line breaks', () => {
    expect(words(shown('a <b onclick="x()">b</b> <!-- c --> d<br>e'))).toBe('a <b onclick="x()">b</b> <!-- c --> d\ne')
    expect(shown('<script>alert(1)</script>')).toContain('&lt;script&gt;alert(1)&lt;/script&gt;')
  })

  it('shows an image as a labelled link instead of loading it', () => {
    const markup = shown('![a cat](https://e.example/cat.png)')
    expect(markup).not.toContain('<img')
    expect(markup).toContain('href="https://e.example/cat.png" target="_blank" rel="noopener noreferrer"')
    expect(words(markup)).toContain('a cat')
  })

  it('resolves a reference-style link whose definition is in another part of the same message', () => {
    const elsewhere = definitionsIn('Words.\n\n[site]: https://e.example/ "T"\n[^n]: The note.\n')
    const markup = shown('See [here][site].[^n]', elsewhere)
    expect(markup).toContain('href="https://e.example/"')
    expect(words(markup)).toContain('See here.')
    expect(words(markup)).not.toContain('site]:')
  })

  it('shows a footnote reference as a superscript label when the footnote’s definition is missing', () => {
    const text = 'Here.[^n] And [^2] and [^own].\n\n[^own]: Mine.'
    expect(missingNotes(text, '[^2]: Two.')).toBe('[^n]:')
    expect(shown(text, `[^2]: Two.\n\n${missingNotes(text, '[^2]: Two.')}`)).toContain('Here.<sup>n</sup>')
  })

  it('gives a footnote the text direction (left-to-right or right-to-left) of its own text', () => {
    expect(shown('Here.[^1]\n\n[^1]: Mine.')).toMatch(/<div class="[^"]*note[^"]*" dir="ltr">/)
    expect(shown('Here.[^1]\n\n[^1]: ملاحظة')).toMatch(/<div class="[^"]*note[^"]*" dir="rtl">/)
  })

  it('renders a message’s top-level heading as <h3>, and numbers a list that begins with “7.” from 7', () => {
    expect(shown('# a')).toMatch(/^<h3 /)
    expect(shown('## a\n\n#### b\n\n## c\n\n> ### d\n\n# e').match(/<h\d/g)).toEqual(['<h3', '<h4', '<h3', '<h4', '<h3'])
    const steps = '# a\n\n## b\n\n### c\n\n#### d\n\n##### e'
    expect(shown(steps).match(/<h\d/g)).toEqual(['<h3', '<h4', '<h5', '<h6', '<h6'])
    const tree = parseMarkdown('### a')
    expect(tree && html(renderTree(tree, { source: '### a', id: 'u', under: 1 }))).toMatch(/^<h4 .*data-depth="3"/)
    expect(shown('7. a\n8. b')).toContain('<ol start="7"')
    expect(shown('- [x] a')).toContain('checked=""')
  })

  it('renders text without throwing when a Markdown delimiter is repeated 8,000 times', () => {
    for (const one of ['>', '- ', '[', '*a ', '$a ', '\\(', '`', '![', '<a ', '~~', '|-', '_a'])
      expect(shown(one.repeat(8000)).length).toBeGreaterThan(0)
  }, 60_000)
})

describe('math formulas in Markdown', () => {
  const formulas = (text: string): string[] =>
    [...shown(text).matchAll(/<code[^>]*>([^<]*)<\/code>/g)].map(([, source = '']) => source)
  it.each([
    ['$a_b$ and \\(c*d*e\\)', ['a_b', 'c*d*e']],
    ['$$x$$ and \\[y\\]', ['x', 'y']],
    ['$$\nx\n\ny\n$$', ['x\n\ny']],
    ['- item\n  \\[\n  x_1\n  \\]', ['x_1']],
    ['it costs $5 and $6, US$7/US$8, $HOME/$USER', []],
    ['\\$a\\$ and \\\\(b\\\\)', []],
    ['\\(open and $open', []],
  ])('are recognized between math delimiters, but not in prices or after a backslash, in the text “%s”', (text, found) =>
    expect(formulas(text)).toEqual(found),
  )

  it('are extracted without their delimiters when a block holds only a display formula such as $$x$$', () => {
    expect(formulaIn('\n$$\nx\n$$\n\n').trim()).toBe('x')
    expect(formulaIn('\\[ y \\]').trim()).toBe('y')
  })
})

describe('citations', () => {
  it('are shown as numbers where the AI provider’s citation markers stood in the text', () => {
    const text = 'Soil \ue200cite\ue201 and rain.'
    const citations = [
      { number: 1, start: 5, end: 11, title: 'Soil', url: 'https://soil.example/' },
      { number: 2, start: 12, end: 20, title: 'Rain' },
    ]
    const tree = parseMarkdown(markCitations(text, citations))
    const markup = html(tree && renderTree(tree, { source: markCitations(text, citations), id: 'u', citations }))
    expect(words(markup)).toBe('Soil 1 and rain2.')
  })

  it('leave no internal marker characters in the rendered text, for any citation position', async () => {
    await fc.assert(
      fc.property(text, fc.nat(60), fc.nat(60), (one, a, b) => {
        const citations = [{ number: 1, start: Math.min(a, b), end: Math.max(a, b), title: 'T' }]
        const marked = markCitations(one, citations)
        const tree = parseMarkdown(marked)
        if (tree)
          expect(html(renderTree(tree, { source: marked, id: 'u', citations }))).not.toMatch(/[\ufdd0-\ufdef]|%EF%B7%[9A]/i)
      }),
      { numRuns: 1000 },
    )
  })
})

it('accepts only web and mail URLs without credentials as link targets', () => {
  expect(safeHref('https://e.example/a?b#c')).toBe('https://e.example/a?b#c')
  expect(safeHref('MAILTO:a@e.example')).toBe('mailto:a@e.example')
  for (const address of [
    'javascript:a',
    ' java\nscript:a',
    'data:,x',
    'vbscript:x',
    'blob:https://e.example/1',
    'file:///etc',
    '//e.example',
    '/a',
    '#a',
    'https://a@e.example',
    'https://a:b@e.example',
    'app://vivim/',
    'about:blank',
    '',
  ])
    expect(safeHref(address), address).toBeUndefined()
})
