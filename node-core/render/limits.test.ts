import { expect, it } from 'vitest'
import type { PostUnit } from '../contract/social/post.ts'
import { escapeForHost } from './host/escape.ts'
import { hostPage } from './host/host-page.ts'
import type { RenderJob } from './job.ts'
import { withinLimits } from './limits.ts'
import { staticPage } from './static-page.ts'

const unit = (kind: PostUnit['kind'], text: string, more = {}): PostUnit => ({ role: 'assistant', kind, text, ...more })
const picture = { kind: 'image', name: 'a.png', mime: 'image/png', size: 3 } as const
const jobOf = (units: PostUnit[], files: string[] = []): RenderJob => ({
  language: 'en',
  blocks: [{ kind: 'article', published: 0, files, content: { units, attachments: files.map(() => picture) } }],
})
const table = (rows: number): string => `|a|b|\n|-|-|\n${'|<1>|2|\n'.repeat(rows)}|last|row|`

it('shows a table of 20,000 rows whole as plain text, and formats its neighbours', () => {
  const { job, unformatted, restore } = withinLimits(jobOf([unit('table', table(20_000)), unit('prose', '**Sum**')]))
  expect([unformatted, JSON.stringify(job).length < 5000]).toEqual([1, true])
  const html = restore(staticPage(job), (text) => text.replaceAll('<', '&lt;').replaceAll('>', '&gt;'))
  expect(html).toContain(table(20_000).replaceAll('<', '&lt;').replaceAll('>', '&gt;'))
  expect(html).toMatch(/Show all 20,003 lines.*<strong>Sum/s)
})

it('folds that table on a link host’s page', () => {
  const { job, restore } = withinLimits(jobOf([unit('table', table(20_000))]))
  const html = restore(hostPage(job, { hasReplies: false, hasFiles: true }).html, escapeForHost)
  expect(html).toContain(`Show all 20,003 lines</summary><pre><code>${escapeForHost(table(20_000))}<`)
})

it('stops formatting when many blocks have used up the page’s budget', () => {
  const { job, unformatted } = withinLimits(jobOf(Array.from({ length: 200 }, () => unit('table', table(1000)))))
  expect(unformatted).toBeGreaterThan(150)
  expect(job.blocks[0]).toMatchObject({ content: { units: { 0: { kind: 'table' }, 199: { kind: 'code' } } } })
})

it('keeps a huge edit whole, without rendering each line as an element', () => {
  const input = JSON.stringify({ file_path: 'a', old_string: '', new_string: `${'x\n'.repeat(50_000)}end` })
  const { job, restore } = withinLimits(jobOf([unit('tool-call', input, { name: 'Edit' })]))
  const html = restore(staticPage(job), (text) => text)
  expect([html.includes('<ins>'), html.split('x\\nend').length]).toEqual([false, 2])
})

it('keeps files off the render thread', () => {
  const url = 'data:image/png;base64,AQID'
  const { job, restore } = withinLimits(jobOf([], [url]))
  expect(JSON.stringify(job)).not.toContain(url)
  expect(restore(staticPage(job), escapeForHost)).toContain(`src="${url}" data-file="0"`)
})

it('leaves text that imitates a placeholder as it is', () => {
  const text = JSON.stringify(withinLimits(jobOf([], ['data:image/png;base64,AQID'])).job).match(/vivim-held[^"]*/)?.[0] ?? ''
  expect(text).toMatch(/^vivim-held/)
  const { job, restore } = withinLimits(jobOf([unit('prose', text)], ['data:image/png;base64,AQID']))
  expect(restore(staticPage(job), escapeForHost)).toContain(text)
})
