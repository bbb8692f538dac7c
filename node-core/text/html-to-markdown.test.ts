import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { htmlToMarkdown } from './html-to-markdown.ts'

describe('htmlToMarkdown', () => {
  it.each([
    ['<p>One</p><p>two<br>three</p>', 'One\n\ntwo\nthree'],
    ['<h2>A <b>head</b></h2>text', '## A **head**\n\ntext'],
    ['a <strong>bold </strong>and <i>slanted</i> <del>x</del>', 'a **bold** and *slanted* ~~x~~'],
    ['<b><strong>once</strong></b>', '**once**'],
    ['<b>a<p>b</p></b>', '**a**\n\n**b**'],
    ['x &lt;b&gt; &amp; 1 &lt; 2&nbsp;!', 'x \\<b> & 1 < 2 !'],
    ['<ul><li>a<li>b<ul><li>c</ul><li>d</ul>', '- a\n- b\n  - c\n- d'],
    ['<ol start="3"><li><p>a</p><p>b</p></li><li>c</li></ol>', '3. a\n\n   b\n4. c'],
    ['<blockquote><p>q</p></blockquote>', '> q'],
    ['<pre><code class="language-python">def f():\n  return 1 &lt; 2\n</code></pre>', '```python\ndef f():\n  return 1 < 2\n```'],
    ['<pre>a\n```\nb</pre>', '````\na\n```\nb\n````'],
    ['use <code>a`b</code>', 'use ``a`b``'],
    [
      '<table><thead><tr><th>A</th><th>B</th></tr></thead><tr><td>1|2<td><p>x</p><p>y</p></table>',
      '| A | B |\n| --- | --- |\n| 1\\|2 | x y |',
    ],
    ['<a href="https://x.org/a(b)">l</a>', '[l](https://x.org/a%28b%29)'],
    ['<img src="https://x.org/i.png" alt="pic"> <img src="data:,x" alt="dot">', '![pic](https://x.org/i.png) dot'],
    ['a<hr>b', 'a\n\n---\n\nb'],
    ['line one\nline two', 'line one\nline two'],
    ['', ''],
  ])('converts the HTML %j to the equivalent Markdown', (html, markdown) => {
    expect(htmlToMarkdown(html)).toBe(markdown)
  })

  it.each([
    '<script>alert(1)</script>ok',
    '<style>p{}</style>ok',
    '<svg><script>1</script></svg>ok',
    '<iframe srcdoc="x">y</iframe>ok',
    '<template>no</template>ok',
    '<a href="javascript:alert(1)">ok</a>',
    '<a href=" java\nscript:alert(1)">ok</a>',
    '<a href="data:text/html,x">ok</a>',
    '<p onclick="x()">ok</p>',
  ])('removes scripts, styles, embedded content and unsafe links from the HTML %j', (html) => {
    expect(htmlToMarkdown(html)).toBe('ok')
  })

  it('outputs no unescaped script, svg, div or table tag for any random sequence of tags', async () => {
    const tag = fc.constantFrom(
      'p',
      'b',
      'ul',
      'ol',
      'li',
      'pre',
      'code',
      'table',
      'tr',
      'td',
      'a',
      'blockquote',
      'h1',
      'div',
      'script',
      'svg',
    )
    const piece = fc.oneof(
      tag.map((name) => `<${name}>`),
      tag.map((name) => `</${name}>`),
      fc.constantFrom('text', ' ', '&lt;', '<', '\n'),
    )
    await fc.assert(
      fc.property(fc.array(piece, { maxLength: 40 }), (pieces) => {
        expect(htmlToMarkdown(pieces.join(''))).not.toMatch(/(?<!\\)<(script|svg|div|table)\b/)
      }),
      { numRuns: 500 },
    )
  })

  it('converts tags nested 20,000 deep to Markdown that is less than four times as long as the HTML', () => {
    // Output stays proportional to input despite deeply nested line prefixes.
    const nested = '<blockquote><ul><li>a'.repeat(20_000)
    expect(htmlToMarkdown(nested).length).toBeLessThan(nested.length * 4)
    expect(htmlToMarkdown(`${'<b>'.repeat(50_000)}x${'</i>'.repeat(50_000)}`)).toBe('**x**')
  })
})
