import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { blocksOf } from './markdown.ts'

/** Kinds and slices, which together must be the text. */
function split(text: string): [string, string][] {
  const blocks = blocksOf(text)
  expect(blocks.map((block) => text.slice(block.start, block.end)).join('')).toBe(text)
  return blocks.map((block) => [block.kind, text.slice(block.start, block.end)])
}
const kinds = (text: string) => split(text).map(([kind]) => kind)

describe('splitting Markdown into blocks', () => {
  it('returns one block per paragraph, with blank lines attached to the preceding paragraph', () => {
    expect(split('\n\none\nmore\n\n\ntwo\n')).toEqual([
      ['prose', '\n\none\nmore\n\n\n'],
      ['prose', 'two\n'],
    ])
  })

  it('returns one block for empty or blank text', () => {
    expect(split('')).toEqual([['prose', '']])
    expect(split(' \n\n')).toEqual([['prose', ' \n\n']])
  })

  it('classifies headings, prose, code, lists, quotes, tables, math, images and HTML by kind', () => {
    const text = [
      '# Title',
      'Intro\nline.',
      '```ts\nlet a = 1\n```',
      '- a\n- b',
      '> said',
      '| a | b |\n|---|:-:|\n| 1 | 2 |',
      '$$\nx^2\n$$',
      '![a picture](file.png "t")',
      '<div>\n<b>x</b>\n</div>',
      '\\[ y = 1 \\]',
      'Under\n=====',
      '---',
      '    indented',
    ].join('\n\n')
    expect(kinds(text)).toEqual([
      'heading',
      'prose',
      'code',
      'list',
      'quote',
      'table',
      'math',
      'image',
      'html',
      'math',
      'heading',
      'prose',
      'code',
    ])
  })

  it('recognizes code blocks and tables in text with CRLF line endings', () => {
    expect(kinds('a\r\n\r\n```js\r\nx\r\n```\r\n| a |\r\n| - |\r\n| 1 |\r\n')).toEqual(['prose', 'code', 'table'])
    expect(blocksOf('```js\r\nx\r\ny\r\n```\r\n')[0]).toMatchObject({ code: 'x\r\ny', language: 'js' })
  })

  describe('a fenced code block', () => {
    const code = (text: string) =>
      blocksOf(text)
        .filter((block) => block.kind === 'code')
        .map((block) => [block.language, block.code])

    it('yields the text between its fences as the code, and the lower-cased language name', () => {
      expect(code('Look:\n```Python title="x"\n\na\n\n```\nafter')).toEqual([['python', '\na\n']])
      expect(code('~~~\n```\n~~~~\n')).toEqual([[undefined, '```']])
      expect(code('````markdown\n```js\nx\n```\n````')).toEqual([['markdown', '```js\nx\n```']])
      expect(code('```\n```')).toEqual([[undefined, '']])
    })
    it('has the opening fence’s indentation removed from each line', () => {
      expect(code('  ```c++\n  a\n    b\nc\n  ```')).toEqual([['c++', 'a\n  b\nc']])
    })
    it('runs to the end of the text when the fence is not closed', () => {
      expect(code('```js\na\n\nb')).toEqual([['js', 'a\n\nb']])
      expect(code('```js')).toEqual([['js', '']])
    })
    it('is not opened or closed by backticks that do not form a valid fence', () => {
      expect(kinds('``` not ` code\nmore')).toEqual(['prose'])
      expect(kinds('``x``\n``')).toEqual(['prose'])
      expect(kinds('```\na\n    ```\n``` x\nb\n```\nc')).toEqual(['code', 'prose'])
    })
    it('ends a numbered list if the fence is not indented, and stays part of the list item if the fence is indented', () => {
      expect(kinds('1. one\n```js\nx\n```\n2. two')).toEqual(['list', 'code', 'list'])
      expect(kinds('1. one\n   ```js\n   x\n\n   - y\n   ```\n2. two\n\nafter')).toEqual(['list', 'prose'])
    })
  })

  describe('Markdown lists', () => {
    it('form one block together with nested items, loose items and lazy continuation lines', () => {
      expect(kinds('- a\nlazy\n\n  inside\n  1. b\n\n- c\n\nafter')).toEqual(['list', 'prose'])
      expect(kinds('1. a\n- b\n2. c')).toEqual(['list'])
    })
    it('end when a different kind of list starts after a blank line', () => {
      expect(kinds('- a\n\n1. b\n\n1) c')).toEqual(['list', 'list', 'list'])
    })
    it('can interrupt a paragraph with “1.” or “* ”, but not with “1986.” or emphasis', () => {
      expect(kinds('In\n1986. was')).toEqual(['prose'])
      expect(kinds('So:\n1. a')).toEqual(['prose', 'list'])
      expect(kinds('So:\n* a')).toEqual(['prose', 'list'])
      expect(kinds('a\n*b*')).toEqual(['prose'])
    })
    it('are split into one block per item when the list is long', () => {
      const item = (n: number) => `${n}. ${'word '.repeat(100)}\n   - nested\n\n`
      const text = [1, 2, 3, 4, 5, 6].map(item).join('')
      expect(split(text)).toEqual([1, 2, 3, 4, 5, 6].map((n) => ['list', item(n)]))
    })
  })

  it('recognizes a table only when its header row is followed by a delimiter row with the same number of columns', () => {
    expect(kinds('So:\n| a | b |\n|---|---|\n| 1 | 2 |\n\nafter')).toEqual(['prose', 'table', 'prose'])
    expect(kinds('a | b\n--|--\n1 | 2\n# x')).toEqual(['table', 'heading'])
    expect(kinds('| a | b |\n|---|\nx')).toEqual(['prose'])
    expect(kinds('| a \\| b |\n|---|\nx')).toEqual(['table'])
    expect(kinds('| a |\n| x |')).toEqual(['prose'])
  })

  it('treats a $$ or LaTeX display formula as a math block only when it is on its own lines', () => {
    expect(kinds('$$a$$ and $$b$$')).toEqual(['prose'])
    expect(kinds('costs $$ 5\n\nand no more')).toEqual(['prose', 'prose'])
    expect(kinds('So\n$$ a\n\nb $$\nthen')).toEqual(['prose', 'math', 'prose'])
    expect(kinds('\\[1\\] says\n\n\\[1\\]')).toEqual(['prose', 'math'])
  })

  it('classifies a paragraph as an image block only when the paragraph contains one image and nothing else', () => {
    expect(kinds('![a](b) and text')).toEqual(['prose'])
    expect(kinds('![a](b) ![c](d)')).toEqual(['prose'])
    expect(kinds('![a (x)](b_(1).png)\n')).toEqual(['image'])
    expect(kinds('[![a](b)](c)')).toEqual(['image'])
    expect(kinds('[![a](b) x](c)')).toEqual(['prose'])
  })

  it('ends an HTML comment or script block at its closing marker, and other HTML blocks at a blank line', () => {
    expect(kinds('<!-- a\n\nb -->\nafter')).toEqual(['html', 'prose'])
    expect(kinds('<details>\n<summary>x</summary>\n\n```js\ny\n```\n\n</details>')).toEqual(['html', 'code', 'html'])
    expect(kinds('<https://example.org>\n\n<b>x</b>\n\n<thinking>\nx')).toEqual(['prose', 'prose', 'html'])
    expect(kinds('<script>\n\na\n</SCRIPT>\n\nb')).toEqual(['html', 'prose'])
  })

  it('returns one block for a quote, including its code fences and continuation lines without “>”', () => {
    expect(kinds('> a\nlazy\n> ```\n> x\n> ```\n\n> b\n# c')).toEqual(['quote', 'quote', 'heading'])
  })

  it('covers any text with contiguous blocks, and returns the same blocks on a second call', async () => {
    const piece = fc.constantFrom(
      '```',
      '~~~',
      '`',
      '\n',
      '\n\n',
      '\r\n',
      '\r',
      ' ',
      '    ',
      '\t',
      '- ',
      '* ',
      '1. ',
      '2) ',
      '# ',
      '> ',
      '|',
      '|-|',
      '---',
      '===',
      '$$',
      '\\[',
      '\\]',
      '![',
      '](',
      ')',
      '[',
      '<div>',
      '<!--',
      '-->',
      '</',
      '<x>',
      'word',
      'é',
      '\ud83d',
      '\udd25',
      '\0',
      '\u2028',
    )
    const text = fc.array(piece, { maxLength: 60 }).map((pieces) => pieces.join(''))
    await fc.assert(
      fc.property(text, (any) => {
        const blocks = blocksOf(any)
        expect(blocks[0]?.start).toBe(0)
        expect(blocks.at(-1)?.end).toBe(any.length)
        for (let i = 1; i < blocks.length; i++) {
          expect(blocks[i]?.start).toBe(blocks[i - 1]?.end)
          expect(any.slice(blocks[i]?.start, blocks[i]?.end)).toMatch(/[^ \t\r\n]/)
        }
        expect(blocksOf(any)).toEqual(blocks)
      }),
      { numRuns: 2000 },
    )
  })

  it('gives a block the same kind when it is parsed alone as when it is parsed within the whole text', () => {
    // A block that is shared alone must look as it did in its message.
    const text = '# a\n\ntext\n\n```js\nx\n```\n\n- a\n  - b\n\n> q\n\n| a |\n|---|\n| 1 |\n\n$$\nx\n$$\n'
    for (const [kind, slice] of split(text)) expect(split(slice)).toEqual([[kind, slice]])
  })

  it('does work proportional to the text’s length when the text repeats a Markdown marker thousands of times', () => {
    const size = 20_000
    const hostile = [
      '`',
      '```\n',
      '``` `\n',
      '~~~ \n',
      '|',
      '|\n',
      '|-',
      '|-|\n|',
      '| a |\n',
      '-',
      '- ',
      '- \n',
      '-\n',
      '[',
      '![',
      '](',
      '<',
      '<a',
      '<a\n',
      '<!--\n',
      '<!\n',
      '$$',
      '$$\n',
      '$$ a\n',
      '$$ x $$ y\n',
      '\\[\n',
      '\\[ \\] x\n',
      '>',
      '> ',
      '>\n',
      '> ```\n',
      '1. ',
      '1. a\n',
      ' ',
      '    \n',
      '\t- ',
      '#',
      '# ',
      '*',
      '* * ',
      '_ ',
      '=',
      'a\n=',
      'a|b\n',
      'a\n',
      '\n',
      '\r',
      '- ```\n',
      '<script>\n',
      '<div\n',
      '![a](b)\n',
      '![](\n',
    ]
    for (const piece of hostile) {
      const short = readsOf(piece.repeat(size / 10 / piece.length))
      const long = readsOf(piece.repeat(size / piece.length))
      expect([piece, long < 12 * short + 1000]).toEqual([piece, true])
    }
  })
})

/** How many lines are begun and characters looked at while cutting `text`: work, counted rather than timed. */
function readsOf(text: string): number {
  let reads = 0
  const counted = new Proxy(Object(text), {
    get(target, name) {
      const value = Reflect.get(target, name)
      if (typeof value !== 'function') return value
      return (...input: unknown[]) => {
        const result = value.apply(text, input)
        // A search or a slice costs what it passes over.
        if (name === 'indexOf') reads += (result < 0 ? text.length : result) - Number(input[1] ?? 0)
        else if (name === 'slice') reads += result.length
        reads++
        return result
      }
    },
  })
  blocksOf(counted)
  return reads
}
