/** A restriction only removes: no choice in the share dialog brings back what was hidden or left out. */
import * as fc from 'fast-check'
import { afterAll, describe, expect, it } from 'vitest'
import type { SharePreview } from '../../node-core/contract/api/social/share-preview.ts'
import type { ShareSource } from '../../node-core/contract/api/social/shares.ts'
import { STAND_IN } from '../../node-core/social/sharing/rules/compare-units.ts'
import { trimmed, trims, turnStarts } from '../../renderer/components/social/review/trim.ts'
import { testFolder } from '../kit/cleanup.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { sized, testSeed } from '../kit/soak.ts'
import { claudeSession } from '../kit/social/sessions.ts'
import { importTurns } from '../kit/social/turns.ts'

const ada = await socialNode({ handle: 'ada' })
afterAll(() => ada.close())

const preview = (source: ShareSource) => ada.call('shares.preview', source)
const textOf = ({ content }: Pick<SharePreview, 'content'>): string =>
  [content.title, ...content.units.flatMap(({ text, code }) => [text, code])].join('\n')
const findsOf = (shown: SharePreview) => [...shown.uncertain, ...shown.otherWords, ...(shown.documents ?? [])]

const introduction = ['My sister Marguerite Okonkwo keeps bees.', 'How many hives?', 'Four.', 'Then Marguerite can split one.']
const password = 'plum7-Orbit4x'
const letter = [
  'Please check this letter:',
  'Dear Sir or Madam,',
  'I am writing to end my tenancy of the flat above the cooperage, because the damp has never been repaired.',
  'I expect my deposit back within a fortnight, as the tribunal has ruled.',
  'Yours sincerely,\nIngrid Vasquez',
].join('\n\n')

describe('a turn that is left out', () => {
  it('leaves the name that it introduced hidden, under the same id', async () => {
    const { id, messages } = await importTurns(ada, introduction)
    const accept = (await preview({ items: [id] })).uncertain.map((find) => find.id)
    const shown = await preview({ items: [id], accept, omit: messages.slice(0, 2) })
    expect(textOf(shown)).toContain('Then [redacted name 1] can split one.')
    expect(shown.uncertain).toMatchObject([{ id: accept[0], text: 'Marguerite', applied: true }])
  })

  it('leaves the password that it labelled hidden', async () => {
    const turns = [`My database password is ${password}`, 'Noted.', 'How do I connect?', `Type ${password} when asked.`]
    const { id, messages } = await importTurns(ada, turns)
    const shown = await preview({ items: [id], omit: messages.slice(0, 2) })
    expect(textOf(shown)).toContain('Type [redacted secret] when asked.')
    expect(shown.redactions).toMatchObject([{ kind: 'secret', count: 1 }])
  })

  it('is neither listed, numbered nor stored', async () => {
    const turns = [`My son Theodor Lindqvist uses the password ${password}`, 'Noted.', ...introduction]
    const { messages } = await importTurns(ada, turns)
    const source = { items: messages.slice(4), hidePersonal: true }
    const { id } = await ada.call('shares.create', { ...source, policy: { link: true } })
    const [shown, share] = [await preview(source), await ada.call('shares.get', { share: id })]
    expect(share.source.names).toEqual([{ kind: 'name', number: 1, spellings: ['Marguerite'] }])
    expect(JSON.stringify([shown, share])).not.toMatch(/Theodor|Lindqvist|Okonkwo|Orbit/)
  })

  it('does not pause an update with its finds', async () => {
    const chat = crypto.randomUUID()
    const turns = [`My son Theodor Lindqvist uses the password ${password}`, 'Noted.', 'When do plums ripen?', 'In August.']
    const { id, messages } = await importTurns(ada, turns, { id: chat })
    const share = await ada.call('shares.create', { items: [id], omit: messages.slice(0, 2), policy: { link: true } })
    await importTurns(ada, [...turns, 'And pears?', 'In September.'], { id: chat })
    expect(await ada.call('shares.preview-update', { share: share.id })).toMatchObject({ turns: 1, reasons: ['audience'] })
  })
})

it('hides a password that only a tool’s output labels', async () => {
  const session = claudeSession(testFolder())
  const call = { name: 'Bash', input: { command: 'cat .env' }, result: `DB_PASSWORD=${password}` }
  session.turn('Why does it fail?', `The server rejects ${password} since Monday.`, call)
  expect(textOf(await preview({ items: [await session.importInto(ada)] }))).toContain('rejects [redacted secret] since')
})

it('hides a password that a later step of a growing session labels', async () => {
  const session = claudeSession(testFolder())
  session.turn('Why does it fail?', `The server rejects ${password} since Monday.`)
  const items = [await session.importInto(ada)]
  expect(textOf(await preview({ items }))).toContain(password)
  session.turn('Look again', 'Done.', { name: 'Bash', input: { command: 'cat .env' }, result: `DB_PASSWORD=${password}` })
  await session.importInto(ada)
  expect(textOf(await preview({ items }))).not.toContain(password)
})

it('keeps a git author hidden when the step that named them is left out', async () => {
  const session = claudeSession(testFolder())
  const result = 'commit 3f2a9c1\nAuthor: Ottoline Brandvold <ob@firma.de>\n\n    Add the press'
  session.turn('Show the log', 'Done.', { name: 'Bash', input: { command: 'git log' }, result })
  session.turn('Who broke it?', 'Brandvold did.')
  const source: ShareSource = { items: [await session.importInto(ada)], include: ['tools'] }
  const shown = await preview({ ...source, ...trimmed(source, await preview(source), 0, 'out') })
  expect(textOf(shown)).toContain('[redacted name 1] did.')
})

it('hides a name from a branch that was undone', async () => {
  const session = claudeSession(testFolder())
  session.turn('Hello', 'Hello.')
  session.turn('My sister Marguerite Okonkwo keeps bees.', 'How many hives?')
  session.undo()
  session.turn('Who could split a hive?', 'Okonkwo could.')
  const shown = await preview({ items: [await session.importInto(ada)], hidePersonal: true })
  expect(textOf(shown)).toContain('[redacted name 1] could.')
})

it('hides what the original of an edited passage gave away', async () => {
  const turns = [`My sister Marguerite Okonkwo has the password ${password}`, `Marguerite should replace ${password} soon.`]
  const { id, units } = await importTurns(ada, turns, { title: 'New chat' })
  await ada.call('units.edit', { unit: units[0], text: 'Is this login safe?' })
  const shown = await preview({ items: [id], hidePersonal: true })
  expect(textOf(shown)).toContain('[redacted name 1] should replace [redacted secret] soon.')
  expect(shown.content.title).toBe('Is this login safe?')
})

it('keeps a document out when one of its paragraphs is left out too', async () => {
  const { id, units } = await importTurns(ada, [letter, 'It reads well.'])
  const accept = (await preview({ items: [id] })).documents?.map((one) => one.id)
  expect(accept).toHaveLength(1)
  const shown = await preview({ items: [id], accept, omit: units.slice(1, 2) })
  expect(textOf(shown)).not.toMatch(/cooperage|tribunal/)
  expect(shown.documents).toMatchObject([{ id: accept?.[0], applied: true }])
})

it('shares one turn of a conversation that is larger than a share can be', async () => {
  const filler = Array.from({ length: 22 }, (_, at) => `Row ${at}: ${'the orchard was quiet all day. '.repeat(3300)}`)
  const turns = [...introduction.slice(0, 2), ...filler, ...introduction.slice(2)]
  const { id, messages } = await importTurns(ada, turns)
  await expect(preview({ items: [id] })).rejects.toMatchObject({ code: 'too-large' })
  expect(textOf(await preview({ items: messages.slice(-2), hidePersonal: true }))).toContain('Then [redacted name 1] can')
})

/** Each first turn gives away something that the second repeats without saying what it is. */
const pairs: [string, string][][] = [
  [
    ['My sister Marguerite Okonkwo keeps bees.\n\nShe has four hives.', 'That is a good start.'],
    ['What next?', 'Marguerite should split a hive.\n\nAsk Okonkwo about the queen.'],
  ],
  [
    [`My database password is ${password}`, 'Noted.'],
    ['How do I connect?', `Run this:\n\n\`\`\`sh\necho ${password} | pbcopy\n\`\`\``],
  ],
  [
    ['I work at Brightwater Logistics as a planner.', 'Planning is demanding.'],
    ['Draft a greeting.', 'Greetings from everyone here, and thanks to Brightwater Logistics.'],
  ],
  [
    ['My insurance number is K4829173650.', 'Keep it safe.'],
    ['Fill in the blank.', 'Write K4829173650 in the first box.'],
  ],
  [
    ['Is the view from Zarnowitz worth the climb?', 'Many say so.'],
    ['Which season?', 'Zarnowitz is best in autumn.'],
  ],
  [
    [letter, 'It reads well.'],
    ['Shorter, please.', 'Vasquez gives notice.'],
  ],
  [
    ['Open /home/mirela/shop/app.ts', 'It is open.'],
    ['Who owns it?', 'It belongs to mirela.'],
  ],
]

type Step = (source: ShareSource, shown: SharePreview, pick: <T>(items: readonly T[]) => T | undefined) => ShareSource
const trim =
  (kind: (typeof trims)[number]): Step =>
  (source, shown, pick) =>
    trimmed(source, shown, pick([...turnStarts(shown).keys()]) ?? 0, kind)
const sharedUnits = ({ unitIds = [] }: SharePreview) => [...new Set(unitIds.filter((id) => id !== null))]
const wordsIn = (text = ''): string[] =>
  text
    .split(STAND_IN)
    .join(' ')
    .match(/[\p{L}\p{N}]+/gu) ?? []
const steps: Record<string, Step> = {
  ...Object.fromEntries(trims.map((kind) => [`trim ${kind}`, trim(kind)])),
  'leave out a paragraph': ({ omit = [] }, shown, pick) => ({ omit: [...omit, ...[pick(sharedUnits(shown)) ?? []].flat()] }),
  'select fewer': (_, shown, pick) => {
    const dropped = pick(sharedUnits(shown))?.replace(/-\d+$/, '-') ?? ''
    return { items: sharedUnits(shown).filter((id) => !id.startsWith(dropped)) }
  },
  'hide a find': ({ accept = [] }, shown, pick) => ({ accept: [...accept, pick(findsOf(shown))?.id ?? ''] }),
  'hide every find': ({ accept = [] }, shown) => ({ accept: [...accept, ...findsOf(shown).map(({ id }) => id)] }),
  'hide all personal details': () => ({ hidePersonal: true }),
  'hide a phrase': ({ redact = [] }, shown, pick) => ({
    redact: [...redact, pick(wordsIn(textOf(shown)).filter(({ length }) => length > 6)) ?? 'nothing'],
  }),
}

/** The words of each unit, and under `''` those of the whole post with its card. */
function wordsByPlace(shown: SharePreview): Map<string, string[]> {
  const places = new Map([
    ['', wordsIn(`${textOf(shown)} ${shown.highlight?.text ?? ''} ${shown.highlight?.parts?.headings ?? ''}`)],
  ])
  for (const [at, { text, code }] of shown.content.units.entries())
    if (shown.unitIds?.[at]) places.set(shown.unitIds[at], wordsIn(`${text} ${code ?? ''}`))
  return places
}

it('reveals no word by any order of Leave out, Trim, Hide and selection', async () => {
  const somePairs = fc.shuffledSubarray(pairs, { minLength: 3, maxLength: 4 })
  const chats = []
  /** Each turn is a part, under the suggested heading. */
  const headings = new Map()
  for (const [at, some] of (await fc.sample(somePairs, { seed: testSeed, numRuns: sized(6, 30) })).entries()) {
    const turns = [...some.map(([first]) => first), ...some.map(([, second]) => second)].flat()
    // Without a title of its own, a chat is named after a prompt.
    const { id, messages } = await importTurns(ada, turns as string[], { title: at % 2 ? 'New chat' : 'Advice for Marguerite' })
    chats.push(id)
    const { items } = await ada.call('shares.describe-parts', { items: messages.filter((_, index) => index % 2 === 1) })
    headings.set(
      id,
      items.map(({ item, heading, from }) => ({ items: [from, item], text: heading, from })),
    )
  }
  const choices = fc.array(fc.tuple(fc.constantFrom(...Object.keys(steps)), fc.nat(50)), { minLength: 3, maxLength: 8 })
  await fc.assert(
    fc.property(fc.constantFrom(...chats), choices, fc.boolean(), async (chat, chosen, hasHeadings) => {
      let source: ShareSource = { items: [chat], headings: hasHeadings ? headings.get(chat) : undefined }
      let shown = await preview(source)
      for (const [name, number] of chosen) {
        const next = { ...source, ...steps[name]?.(source, shown, (items) => items[number % items.length]) }
        const after = await preview(next)
        if (after.content.units.length === 0) continue
        const before = wordsByPlace(shown)
        for (const [place, words] of wordsByPlace(after)) {
          // A hidden phrase can leave a piece of a longer word.
          const revealed = words.filter((word) => !before.get(place)?.some((earlier) => earlier.includes(word)))
          expect(revealed, `after “${name}”`).toEqual([])
        }
        const leftOut = source.headings?.filter(({ from = '' }) => next.omit?.includes(from as never)) ?? []
        for (const { text } of leftOut.filter((one) => one.text.length > 20))
          expect(after.content.units.map((unit) => unit.text).join()).not.toContain(text)
        ;[source, shown] = [next, after]
      }
      const { name } = await ada.call('shares.file', source)
      const allowed = wordsIn(`${shown.content.title} conversation html redacted name secret organization word id address`)
      expect(wordsIn(name).filter((word) => !allowed.includes(word) && !/^\d$/.test(word))).toEqual([])
    }),
    { numRuns: sized(60, 2000) },
  )
})
