/** A text that is checked again after it has grown, as in a share's update, against a check of the same text from nothing. */
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { samplesOf } from '../../../tests/kit/redaction/corpus.ts'
import { sized, testSeed } from '../../../tests/kit/soak.ts'
import { createScanner, type Scans } from './detect/blocks.ts'
import type { Field } from './field.ts'
import { createReading } from './people/context.ts'
import { type Redacted, redact } from './redact.ts'

const options = { region: 'US', hidePersonal: true, hideSecrets: true }
const filler = (number: number) => `Step ${number} reads the table and checks each row. `.repeat(number % 40)
const sample = (file: string) => fc.constantFrom(...samplesOf(file))
/** A sample is cut into two messages at times, so that a find's context is in the message before it. */
const turn = fc.oneof(
  sample('everyday.txt').map((chat) => chat.split(' » ')),
  sample('everyday-look-alikes.txt').map((chat) => chat.split(' » ')),
  sample('secrets.txt').map((text) => [text]),
  sample('secrets.txt').map((text) => text.split('\n', 2)),
  { weight: 3, arbitrary: fc.nat(10_000).map((number) => [`What about step ${number}?`, filler(number)]) },
)
const fieldsOf = (turns: string[][]): Field[] =>
  turns
    .flatMap((texts) => texts.map((text, at): Field => ({ text, voice: at % 2 ? 'assistant' : 'user' })))
    .map((field, order) => ({ ...field, order }))
/** As in a share, attached files follow all messages. */
const attached: Field = { text: `${filler(39)}\nMy landlord Vondrak has the keys.\n${filler(38)}`, order: 0 }

/** Each piece that `fresh` hides and `updated` does not. */
function leftVisible(fields: Field[], fresh: Redacted, updated: Redacted): string[] {
  return fields.flatMap(({ text }, index) => {
    const isHidden = new Uint8Array(text.length)
    for (const { start, end, hidden } of updated.marks[index] ?? []) if (hidden) isHidden.fill(1, start, end)
    const missed = fresh.marks[index]?.filter(({ start, end, hidden }) => hidden && isHidden.subarray(start, end).includes(0))
    return missed?.map(({ start, end }) => text.slice(start, end)) ?? []
  })
}

/** The stand-ins of `before` that `after` has in the same place with another text. */
const renumbered = (before: Redacted, after: Redacted): string[] =>
  before.marks.slice(0, -1).flatMap((marks, index) =>
    marks.flatMap(({ start, end, kind, hidden, replacement }) => {
      const now = after.marks[index]?.find((mark) => mark.start === start && mark.end === end && mark.kind === kind)
      return hidden && now && now.replacement !== replacement ? `${replacement} → ${now.replacement}` : []
    }),
  )

it('hides in an update all that a fresh share of the same text hides', { timeout: sized(60_000, 900_000) }, async () => {
  const turns = (minLength: number, maxLength: number) => fc.array(turn, { minLength, maxLength })
  await fc.assert(
    fc.property(turns(40, 50), fc.array(turns(1, 3), { minLength: 3, maxLength: 3 }), async (first, additions) => {
      let all = first
      let shared = await redact([...fieldsOf(all), attached], options)
      for (const added of additions) {
        all = [...all, ...added]
        const fields = [...fieldsOf(all), attached]
        const fresh = await redact(fields, options)
        const { scans, names } = shared
        expect(await redact(fields, { ...options, scans })).toEqual({ ...fresh, scans: expect.any(Map) })
        const updated = await redact(fields, { ...options, scans, names })
        expect(leftVisible(fields, fresh, updated)).toEqual([])
        expect(renumbered(shared, updated)).toEqual([])
        shared = updated
      }
    }),
    { seed: testSeed, numRuns: sized(6, 200), endOnFailure: true },
  )
})

const long = Array.from({ length: 60 }, (_, number) => [`What about step ${number}?`, filler(number)])

it.each([
  ['a name', 'Then ask Vondrak.', 'My landlord Vondrak called.', 'Then ask [redacted name 1].'],
  ['a password', 'It printed Plum-Tart62 once.', 'DB_PASSWORD=Plum-Tart62', 'It printed [redacted secret] once.'],
  ['a condition', 'What is asthma?', 'I was diagnosed with asthma.', 'What is [redacted health detail 1]?'],
])('hides %s in an old turn once a new turn reveals it', async (_, old, added, expected) => {
  const { texts, scans } = await redact(fieldsOf([[old], ...long]), options)
  const updated = await redact(fieldsOf([[old], ...long, [added]]), { ...options, scans })
  expect([texts[0], updated.texts[0]]).toEqual([old, expected])
})

it('follows a pasted chat whose speakers are known only from the line before, through many messages', async () => {
  const lines = Array.from({ length: 120 }, (_, at) => {
    const letter = (place: number) => String.fromCharCode(97 + (place % 26))
    return [`Zq${letter(at)}${letter(Math.floor(at / 26))}x: ${'so it goes on '.repeat(14)}`]
  })
  const chat = [['Priya: hello'], ...lines]
  const { scans } = await redact(fieldsOf(chat.slice(0, -1)), options)
  expect((await redact(fieldsOf(chat), { ...options, scans })).texts.at(-1)).toMatch(/^\[redacted name 121\]: /)
})

it('gives a rule only the end of a long text that has gained a message', () => {
  function lengthRead(text: string, earlier?: Scans) {
    const reading = createReading(text, () => 'user')
    const { scan, scans } = createScanner(reading, '', earlier)
    let length = 0
    scan('rule', (part) => {
      length += part.text.length
      return []
    })
    return { length, scans }
  }
  const text = Array.from({ length: 500 }, (_, number) => filler(number)).join('\0')
  const first = lengthRead(text)
  expect(first.length).toBe(text.length)
  expect(lengthRead(`${text}\0One more.`, first.scans).length).toBeLessThan(text.length / 10)
})
