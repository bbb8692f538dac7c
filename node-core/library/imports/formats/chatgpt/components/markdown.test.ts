import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { componentsAsMarkdown } from './markdown.ts'

it.each([
  [
    'a loop over literals',
    `{#each [{n:'A}',p:1.25},{n:"B",p:2}] as m, i}<text>{i+1}. {m.n} {m.p.toFixed(2)}%</text>{/each}`,
    '1. A} 1.25%\n\n2. B 2.00%',
  ],
  [
    'nested loops over a constant',
    '{@body const all=[["A",["x","y"]]]}{#each all as [name,rows]}<title>{name}</title>{#each rows as r (r)}<checkbox onChange={v=>set(p=>v>p)}>{r}</checkbox>{/each}{/each}',
    '**A**\n\n- [ ] x\n\n- [ ] y',
  ],
  [
    'each branch that the person could choose',
    '{@body const [on,set]=DIL.useState(false)}{#if on}Yes{:else}No{/if}',
    'Yes\n\nNo',
  ],
  ['the branch that the data chooses', '{#each [{a:1},{}] as x}{#if x.a}Yes{:else}No{/if}{/each}', 'Yes\n\nNo'],
  [
    'a chart',
    '<Chart content={{chartType:"bar",series:[{label:"Heat"}],data:[{m:"May",v:3}]}}/>',
    '| m | Heat |\n| --- | --- |\n| May | 3 |',
  ],
  [
    'indented Markdown and code',
    '<box gap=2>\n    - a\n      - b\n\n    ```js\n    <row>{x}</row>\n    ```\n</box>',
    '- a\n  - b\n\n```js\n<row>{x}</row>\n```',
  ],
  [
    'a table',
    '<table>\n <table-row><table-cell>a</table-cell> <table-cell>b|c</table-cell></table-row>\n <table-row><table-cell>1</table-cell><table-cell>2</table-cell></table-row></table>',
    '| a | b\\|c |\n| --- | --- |\n| 1 | 2 |',
  ],
  ['braces and brackets in prose', '<text>x^{2}, /users/{id} and List<String></text>', 'x^{2}, /users/{id} and List<String>'],
])('writes %s as Markdown', (_, source, text) => expect(componentsAsMarkdown(source)).toEqual({ text, isWhole: true }))

it.each([
  ['computed rows', '{@body const a=[{n:"A",p:1}]}{#each a.filter(x=>x.p) as x}{x.n}{/each}', '- A · 1'],
  ['an unknown component', '<Gauge title="Heat" data={[["May",3]]}>Rising</Gauge>', 'Heat\n\n- May · 3\n\nRising'],
  [
    'the text around a function, which it never runs',
    '{@body const f=()=>"ran"}<text>It {f()} {f.constructor("return 1")()}</text>',
    'It … …',
  ],
])('keeps the words of %s, and reports that they may be incomplete', (_, source, text) =>
  expect(componentsAsMarkdown(source)).toEqual({ text, isWhole: false }),
)

it('leaves loops as they are if they expand beyond the limit', () => {
  const source = `{@body const a=[1,2,3,4,5,6,7,8,9]}${'{#each a as x}'.repeat(20)}${'word '.repeat(100)}`
  expect(componentsAsMarkdown(source)).toEqual({ text: source, isWhole: false })
})

it('keeps the text before any broken markup', async () => {
  const piece = fc.constantFrom(
    '<box',
    '>',
    '</box>',
    ' a={',
    '}',
    '{#each ',
    ' as ',
    '{/each}',
    '{@body ',
    '"',
    '`',
    '[1]',
    'x',
    '\n',
  )
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 30 }), (pieces) =>
      componentsAsMarkdown(`<text>Start</text>${pieces.join('')}`).text.startsWith('Start'),
    ),
  )
})
