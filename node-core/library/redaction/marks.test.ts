import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { type RedactOptions, redact } from './redact.ts'

const marksOf = async (text: string, options: RedactOptions = {}) =>
  (await redact([{ text }], options)).marks[0]?.map(({ kind, start, end }) => `${kind}: ${text.slice(start, end)}`)

it.each([
  ['./deploy 9f86d081884c7d659a2feaa0c55ad015', 'uncertain: 9f86d081884c7d659a2feaa0c55ad015'],
  ['Run `acmectl connect Zx81kQp0Lm3vRt7w` first.', 'uncertain: Zx81kQp0Lm3vRt7w'],
  ['the wifi pass is sunflower88', 'uncertain: sunflower88'],
  ['She has depression and takes sertraline, is that a problem?', 'health: depression'],
  ['She has depression and takes sertraline, is that a problem?', 'health: sertraline'],
  ['Does he really earn £48,000?', 'money: £48,000'],
  ['What helps against depression?', 'word: depression'],
  ['Is zolvatrex 20 mg a lot?', 'word: zolvatrex'],
  ['Is $86,000 a good salary?', 'word: $86,000'],
  ['The key safe is 9920', 'secret: 9920'],
  ['Net pay 1,902.44', 'money: 1,902.44'],
  ['Pt: OYELARAN, FUNMILAYO', 'name: OYELARAN, FUNMILAYO'],
  ['Holder: KOWALSKI, ANNA', 'name: KOWALSKI, ANNA'],
])('marks the doubtful value in “%s”', async (text, mark) => {
  expect(await marksOf(text)).toContain(mark)
})

it.each([
  'git checkout 9f86d081884c7d659a2feaa0c55ad0159f86d081',
  'then pass utf8mb4 to it',
  'Chapter 1,902.44',
  'the pass is closed',
  'The key safe is 1200 mm from the ground.',
  'Why does std::sort fail, and what is $1 in awk?',
  'my brother doesnt like it and my friend recomended another',
  'Mark the date in the calendar.',
])('marks nothing in “%s”', async (text) => {
  expect(await marksOf(text)).toEqual([])
})

it.each([
  ['Mark\nHere is the draft.', ['Mark']],
  ['Mark E Haedicke\nPlease be brief.', ['Mark', 'Haedicke']],
  ['per my call\nJohn Lamb@ENRON\nIt is attached.', ['John', 'Lamb']],
])('marks a name that fills a line although it is made of ordinary words, in %j', async (text, parts) => {
  for (const part of parts) expect((await marksOf(text))?.join()).toContain(part)
})

it.each([
  ['file:///c%3A/Users/Ada%20Quillfeather/notes.md', 'file://~/notes.md'],
  ['path=C%3A%5CUsers%5CAda%2520Quillfeather%5Cnotes', 'path=~%5Cnotes'],
  ['cd /mnt/c/Users/Ada\\ Quillfeather/notes', 'cd ~/notes'],
  ['/home/ren%C3%A9e/notes', '~/notes'],
  ['C:\\Users\\Ada&#32;Quillfeather\\notes', '~\\notes'],
  ['C:\\Users\\Ada Quillfeather>dir', '~>dir'],
])('removes the whole home folder from %s', async (text, result) => {
  expect((await redact([{ text }], {})).texts).toEqual([result])
})

it('hides a faint find only when it is accepted, and then in the answer too', async () => {
  const fields = [{ text: 'What helps against asthma?' }, { text: 'Asthma is common, like eczema.', voice: 'assistant' as const }]
  const { texts, otherWords } = await redact(fields, { hidePersonal: true })
  expect([texts, otherWords]).toMatchObject([fields.map(({ text }) => text), [{ text: 'asthma', applied: false }]])
  expect((await redact(fields, { accept: otherWords.map(({ id }) => id) })).texts).toEqual([
    'What helps against [redacted word 1]?',
    '[redacted word 1] is common, like eczema.',
  ])
})

it('hides possible secrets with hideSecrets, except those that are kept', async () => {
  const text = 'my pass is sunflower88'
  const { texts, uncertain } = await redact([{ text }], { hideSecrets: true })
  expect(texts).toEqual(['my pass is [redacted secret]'])
  expect((await redact([{ text }], { hideSecrets: true, keep: uncertain.map(({ id }) => id) })).texts).toEqual([text])
})

it('shows the whole of a phone number with a country code when its one mark is kept', async () => {
  const text = 'Try +1 (415) 555-0132 today'
  const [marks = []] = (await redact([{ text }], {})).marks
  expect(marks).toHaveLength(1)
  expect((await redact([{ text }], { keep: marks.map(({ id }) => id) })).texts).toEqual([text])
})

it('marks a thousand finds, and lets one beyond the list be shown', async () => {
  const text = Array.from({ length: 1200 }, (_, n) => `user${n}@mail.example.org`).join(' ')
  const [marks = []] = (await redact([{ text }], {})).marks
  expect(new Set(marks.map(({ id }) => id)).size).toBe(1200)
  expect((await redact([{ text }], { keep: [marks.at(-1)?.id ?? ''] })).texts[0]).toMatch(/user1199@mail\.example\.org$/)
})

it('hides a selection that is spelled with JSON’s escapes', async () => {
  const text = JSON.stringify({ command: 'echo "plum"\nquince' })
  expect((await redact([{ text }], { redact: ['\\"plum\\"\\nquince'] })).texts).toEqual(['{"command":"echo [redacted]"}'])
})

const piece = fc.constantFrom(
  'Tell my landlord, Gareth Pembleton, about it.',
  'My son Theo was diagnosed with asthma last year.',
  'I work at Brightwell.',
  'Write to ines@mail.example.org or call +44 20 7946 0958.',
  'Net pay 1,902.44',
  'my pass is sunflower88',
  'We met Zentrix there. 🙂',
  '**Nothing** to see, _really_.',
)
const paragraph = fc.array(piece, { minLength: 1, maxLength: 4 }).map((pieces) => pieces.join('\n'))

it('sends exactly the text that its marks show, and nothing of a hidden find, for generated texts and choices', async () => {
  await fc.assert(
    fc.property(
      fc.array(paragraph, { minLength: 1, maxLength: 3 }),
      paragraph,
      fc.array(fc.boolean()),
      async (prose, code, ticks) => {
        const order = prose.length
        const fields = [
          ...prose.map((text, at) => ({ text, order: at })),
          { text: `\`\`\`\n${code}\n\`\`\``, order },
          { text: code, order, isCopy: true, voice: 'tool' as const },
        ]
        const ids = [...new Set((await redact(fields, {})).marks.flat().map(({ id }) => id))]
        const accept = ids.filter((_, at) => ticks[at])
        const { texts, marks } = await redact(fields, { accept, keep: ids.filter((_, at) => ticks[at] === false) })
        for (const [at, { text }] of fields.entries()) {
          const own = marks[at] ?? []
          const hidden = own.filter((mark) => mark.hidden)
          const shown = hidden.reduceRight(
            (all, { start, end, replacement }) => all.slice(0, start) + replacement + all.slice(end),
            text,
          )
          expect(texts[at]).toBe(shown)
          expect(own.filter((mark) => !mark.hidden && accept.includes(mark.id))).toEqual([])
          for (const { start, end } of hidden) expect(texts.join('\n')).not.toContain(text.slice(start, end))
        }
      },
    ),
    { numRuns: 60 },
  )
})
