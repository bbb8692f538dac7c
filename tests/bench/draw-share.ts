/**
 * The memory and time that drawing one share takes, as a file and for a link host, for the largest shares of each kind. Each
 * drawing has a new process, and the figure is how far that process's peak memory rises.
 */
import { execFileSync } from 'node:child_process'
import type { PostUnit } from '../../node-core/contract/social/post.ts'
import { drawPage } from '../../node-core/render/render-page.ts'
import { printFigures, rounded, timed } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'

const TARGET_MEGABYTES = 300
const units = (count: number, kind: PostUnit['kind'], text: (n: number) => string, more = {}): PostUnit[] =>
  Array.from({ length: count }, (_, n) => ({ role: 'assistant', kind, text: Buffer.from(text(n)).toString(), ...more }))
const table = (rows: number): string => `|a|b|c|\n|-|-|-|\n${'| 1 | a row | 7 |\n'.repeat(rows)}`
const edit = JSON.stringify({ file_path: 'a.ts', old_string: '', new_string: 'const a = f(1)\n'.repeat(10_000) })
/** `scale` is lower for a link host, which takes less text. */
const shares: Record<string, (scale: number) => PostUnit[]> = {
  'a table of 20,000 rows': () => units(1, 'table', () => table(20_000)),
  '40 tables of 2,300 rows': () => units(40, 'table', () => table(2300)),
  '5,000 formulas': () => units(5000, 'math', (n) => `$$\\sum_{i=1}^{${n}} \\frac{x_i^2}{\\sqrt{y}}$$`),
  '100 diagrams': () => units(100, 'artifact', (n) => `graph LR\n${`A${n} --> B --> C\n`.repeat(5)}`, { language: 'mermaid' }),
  'the most prose': (scale) => units(160 * scale, 'prose', () => 'Eine größere Tür – zu. '.repeat(7000)),
  'the most code': (scale) => units(160 * scale, 'code', () => 'if (a < b) f("c")\n'.repeat(10_000), { language: 'js' }),
  'the most edits': (scale) => units(190 * scale, 'tool-call', () => edit, { name: 'Edit' }),
}

const [, , mode, name = '', surface] = process.argv
if (mode === 'one') {
  const content = { units: shares[name]?.(surface === 'link' ? 0.39 : 1) ?? [], attachments: [] }
  const before = process.memoryUsage.rss()
  const { milliseconds, result } = await timed(() =>
    drawPage({
      language: 'en',
      blocks: [{ kind: 'article', published: 0, files: [], content }],
      ...(surface === 'link' && { host: { hasReplies: true, hasFiles: true } }),
    }),
  )
  // Writing the page out joins its pieces.
  const bytes = Buffer.byteLength(result.html)
  const megabytes = Math.round((process.resourceUsage().maxRSS * 1024 - before) / 1e6)
  console.log(JSON.stringify({ megabytes, ms: rounded(milliseconds), bytes }))
} else {
  const { size } = readOptions({ size: Object.keys(shares).length, seed: 1, rounds: 1 })
  const runs = Object.keys(shares)
    .slice(0, size)
    .flatMap((share) =>
      ['file', 'link'].map((as): [string, { megabytes: number }] => [
        `${share}, as a ${as}`,
        JSON.parse(execFileSync(process.execPath, [import.meta.filename, 'one', share, as]).toString()),
      ]),
    )
  const ours = Math.max(...runs.map(([, { megabytes }]) => megabytes))
  printFigures({
    name: 'draw-share',
    size,
    unit: 'MB for the costliest share',
    ours,
    limit: TARGET_MEGABYTES,
    target: `≤ ${TARGET_MEGABYTES} MB`,
    ok: ours <= TARGET_MEGABYTES,
    details: Object.fromEntries(runs),
  })
}
