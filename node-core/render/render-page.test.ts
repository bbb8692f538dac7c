import { DomUtils, parseDocument } from 'htmlparser2'
import { expect, it } from 'vitest'
import { unitKinds } from '../contract/api/library/conversations.ts'
import type { PostUnit } from '../contract/social/post.ts'
import type { RenderJob } from './job.ts'
import { createPageThread } from './render-page.ts'
import { staticPage } from './static-page.ts'

const jobOf = (units: PostUnit[], text?: string): RenderJob => ({
  language: 'en',
  blocks: [
    { kind: 'article', published: 0, files: [], content: { title: text, comment: text, model: text, units, attachments: [] } },
  ],
})
const unit = (kind: PostUnit['kind'], text: string, more = {}): PostUnit => ({ role: 'assistant', kind, text, ...more })
const call = (name: string, input: unknown) => unit('tool-call', JSON.stringify(input), { name })

it('renders maths as MathML, and highlights code', () => {
  const html = staticPage(
    jobOf([unit('prose', '$\\mathbb{R}^n \\mathbf{v}$ $\\nope$'), unit('code', 'def f(): pass', { language: 'python' })]),
  )
  expect(html).toMatch(/<math.*ℝ.*𝐯.*<\/math>.*class="v-tex".*\\nope.*class="t-keyword">def</su)
})

it('summarizes an AI agent’s consecutive tool calls in one line of the page, and shows the files they changed', () => {
  const edit = call('Edit', { file_path: '/app/a.txt', old_string: 'old', new_string: 'new' })
  const html = staticPage(
    jobOf([call('Read', { path: 'a' }), edit, call('Bash', { command: 'pytest' }), call('Other', { q: 'a\nb' })]),
  )
  expect(html).toMatch(
    /1 changed file.*Read 1 file, edited 1 file, ran tests, made 1 tool call.*<del>old<\/del><ins>new<\/ins>.*>a\nb<\/dd>/s,
  )
})

it('escapes HTML in a post’s title, comment, messages and tool calls, so that no script, image or link is injected', () => {
  const text = '"></script></style><script>alert(1)</script><img src=x onerror=alert(1)>'
  const fields = {
    path: text,
    old_string: '',
    new_string: text,
    command: text,
    todos: [{ content: text }],
    prompt: text,
    [text]: text,
  }
  const units = [
    ...unitKinds.map((kind) => unit(kind, text, { name: text, title: text, language: text })),
    ...['Edit', 'Bash', 'TodoWrite', 'Task', text].map((name) => call(name, fields)),
    unit('prose', `$\\text{${text}}$ $\\href{javascript:alert(1)}{x}$ [x](javascript:alert(1))`),
  ]
  const elements = DomUtils.findAll(() => true, parseDocument(staticPage(jobOf(units, text))))
  expect(
    elements.filter(
      ({ name, attribs }) => /^(?:script|style|img)$/.test(name) || 'onerror' in attribs || /^[^#]/.test(attribs['href'] ?? ''),
    ),
  ).toEqual([])
})

it('renders a conversation as plain text when rendering its Markdown exceeds the time limit', async () => {
  const text = '**bold** [a] '.repeat(500)
  expect((await createPageThread(1)(jobOf([unit('prose', text)]))).html).toContain(`class="v-plain" dir="auto">${text}`)
})

it('shows a hidden detail as a chip that keeps the stored text, except in code', () => {
  const page = parseDocument(staticPage(jobOf([unit('prose', '[redacted health detail 3], [redacted] and `[redacted secret]`')])))
  const chips = DomUtils.findAll(({ attribs }) => attribs['class'] === 'v-hidden', page)
  expect(chips.map((chip) => [chip.attribs['data-label'], DomUtils.textContent(chip)])).toEqual([
    ['health 3', '[redacted health detail 3]'],
    ['hidden', '[redacted]'],
  ])
})

it.each([
  ['Why rye?', 'visually-hidden'],
  ['Bread', 'v-title'],
])('shows the title %j only if the first prompt does not repeat it', (title, className) => {
  expect(staticPage(jobOf([unit('prose', 'Why rye? It is sour.', { role: 'user' })], title))).toContain(
    `<h1 class="${className}"`,
  )
})
