/** What leaves is what the user sees: Continue, the brief and MCP give a passage as the user edited it. */
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import type { ConversationId, UnitId } from '../../node-core/contract/ids.ts'
import { versionOf } from '../../node-core/contract/library/unit-version.ts'
import { rebaseEdits } from '../../node-core/text/rebase.ts'
import { fileFolder } from '../kit/cleanup.ts'
import { importTurns } from '../kit/exports/made-chats.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'
import { claudeSession } from '../kit/social/sessions.ts'

const home = fileFolder()
const folder = join(home, 'orchard')
const phone = '5550142'
const password = 'plum7-Orbit4x'
const line = 'export const openingHours = readHours(seasonTable)'
let ada: SocialNode
let conversation: ConversationId

const tool = async (name: string, input: object, access = {}): Promise<string> =>
  JSON.stringify(await ada.call('assistant.call', { name: 'test', tool: name as 'search', input: { ...input }, ...access }))
const unitsOf = async (id: ConversationId) => (await ada.call('conversations.units', { conversation: id, limit: 200 })).items

const readers: Record<string, () => Promise<string>> = {
  'Continue': async () => JSON.stringify(await ada.call('continuations.prepare', { id: conversation })),
  'the brief': async () => (await ada.call('agents.brief', { folder })).text,
  'read_conversation': () => tool('read_conversation', { conversation }),
  'read_conversation with secrets': () => tool('read_conversation', { conversation }, { showSecrets: true }),
  'an overview': () => tool('read_conversation', { conversation, overview: true }),
  'list_conversations': () => tool('list_conversations', {}),
  'search': () => tool('search', { query: 'cooper' }),
  'search within the conversation': () => tool('search', { query: 'cooper', conversation }),
  'blame': () => tool('blame', { path: join(folder, 'hours.ts'), text: line }),
}

beforeAll(async () => {
  mkdirSync(folder)
  ada = await socialNode({ handle: 'ada', home })
  const session = claudeSession(home, { cwd: folder })
  session.turn(`Ask the cooper on ${phone} about the barrels`, `I wrote the hours of the cooper on ${phone} into the page.`, {
    name: 'Write',
    input: { file_path: join(folder, 'hours.ts'), content: `${line}\n` },
    result: 'File created',
    preamble: `The cooper on ${phone} has summer hours.`,
  })
  conversation = await session.importInto(ada)
  // These reads also fill every cache with the original text.
  for (const [name, read] of Object.entries(readers)) expect(await read(), name).toContain(phone)
  for (const { id, text } of await unitsOf(conversation))
    if (text.includes(phone)) await ada.call('units.edit', { unit: id, text: text.replace(`on ${phone}`, 'upstream') })
  return ada.close
})

it.each(Object.entries(readers))('gives the edited passage in %s', async (_, read) => {
  const text = await read()
  expect(text).toContain('cooper upstream')
  expect(text).not.toContain(phone)
})

it.each([phone, `cooper ${phone}`, '555*'])('does not confirm removed text to a search for “%s”', async (query) => {
  expect(JSON.parse(await tool('search', { query })).items).toEqual([])
})

it('keeps both versions in the API', async () => {
  expect(JSON.stringify(await unitsOf(conversation))).toContain(phone)
  expect(JSON.stringify(await ada.call('notes.list', { target: conversation }))).toContain('cooper upstream')
})

describe('a passage that lost its first paragraph', () => {
  let other: ConversationId
  let first: UnitId
  beforeAll(async () => {
    const session = claudeSession(home)
    session.turn(
      `The cellar password is ${password} at Vintry Lane.\n\nHow long do staves dry?`,
      `Two years. Change ${password} soon.`,
    )
    session.turn('Is Vintry far?', 'No.')
    other = await session.importInto(ada)
    first = (await unitsOf(other))[0].id
    await ada.call('units.edit', { unit: first, text: ' ' })
  })

  it('still gives away no password that the original labelled', async () => {
    const texts = [
      await tool('read_conversation', { conversation: other }),
      await tool('search', { query: 'staves' }),
      JSON.stringify(await ada.call('continuations.prepare', { id: other })),
    ]
    for (const text of texts) {
      expect(text).toContain('How long do staves dry?')
      expect(text).not.toMatch(/Orbit|cellar/)
    }
  })

  it('is found by another passage with the removed word', async () => {
    expect(JSON.parse(await tool('search', { query: 'Vintry' })).items).toMatchObject([{ text: 'Is Vintry far?' }])
  })

  it('is given whole again once the edit is discarded', async () => {
    const [note] = (await ada.call('notes.list', { target: first })).items
    await ada.call('notes.delete', { note: note.id })
    expect(await tool('read_conversation', { conversation: other })).toContain('The cellar password')
  })
})

describe('a passage that is taken out', () => {
  const long = `${'const filler = 1\n'.repeat(1500)}call(${phone})`
  it.each([
    ['a paragraph', phone],
    ['a code block', `\`\`\`js\ncall(${phone})\n\`\`\``],
    ['a code block that is longer than an edit', `\`\`\`js\n${long}\n\`\`\``],
  ])('is not handed over if it is %s', async (_, passage) => {
    const session = claudeSession(home)
    session.turn('Whom do I call?', `Call the cooper.\n\n${passage}\n\nHe answers at noon.`)
    const id = await session.importInto(ada)
    await ada.call('units.edit', { unit: (await unitsOf(id)).find(({ text }) => text.includes(phone)).id, text: ' ' })
    const { prompt } = await ada.call('continuations.prepare', { id, whole: true, budget: 100_000 })
    expect(prompt).toContain('He answers at noon.')
    expect(prompt + (await tool('read_conversation', { conversation: id }))).not.toContain(phone)
  })
})

describe('a long passage', () => {
  it.each([1500, 7000])('can be edited beyond the stored original, if it has %i lines', async (lines) => {
    const session = claudeSession(home)
    const filler = (count: number): string => 'const filler = 1\n'.repeat(count)
    session.turn('Whom do I call?', `\`\`\`js\n${filler(1400)}call(${phone})\n${filler(lines - 1400)}end()\n\`\`\``)
    const id = await session.importInto(ada)
    const unit = (await unitsOf(id)).find(({ text }) => text.includes(phone))
    const note = await ada.call('units.edit', { unit: unit.id })
    expect(versionOf(unit.text, [note])).toBeUndefined()
    const edited = await ada.call('units.edit', { unit: unit.id, text: note.text.replace(phone, 'cooper') })
    expect(versionOf(unit.text, [edited])?.text).toBe(unit.text.replace(phone, 'cooper'))
    // Release 0.10.0 merges every edit with the unit's text.
    expect(rebaseEdits(edited.edits.original, edited.text, unit.text)).not.toContain(phone)
  })
})

describe('a step, a document, a file or reasoning', () => {
  const parts = [
    { type: 'reasoning', text: 'Try zqreason first', summary: 'zqsummary' },
    { type: 'tool-call', name: 'lookup', id: 'one', input: { query: 'zqcall' } },
    { type: 'tool-result', id: 'one', text: 'zqresult' },
    { type: 'artifact', id: 'plan', kind: 'text/markdown', title: 'Plan', text: 'zqdraft' },
    { type: 'artifact', id: 'plan', kind: 'text/markdown', title: 'Plan', text: 'zqdocument' },
    { type: 'attachment', kind: 'file', name: 'zqname.txt', mime: 'text/plain', pointer: 'file', text: 'zqfile' },
    { type: 'text', text: 'He answers at noon.' },
  ]
  const wordsIn = (value: unknown): string[] => [...new Set(JSON.stringify(value).match(/(?<![a-z\d])zq[a-z]{3,8}\b/g))].sort()

  it('reaches no share, assistant or continuation once it is taken out or edited', async () => {
    const id = await importTurns(ada, 'Opening hours', ['When does he answer?', parts])
    const read = async () => ({
      share: wordsIn((await ada.call('shares.preview', { items: [id], include: ['reasoning', 'tools'] })).content),
      others: wordsIn([
        await ada.call('continuations.prepare', { id, whole: true }),
        await tool('read_conversation', { conversation: id }),
        await tool('search', { query: 'noon', conversation: id }),
      ]),
    })
    const before = await read()
    expect(before.share).toEqual(expect.arrayContaining(['zqcall', 'zqdocument', 'zqreason', 'zqresult']))
    expect(before.others).toEqual(expect.arrayContaining(['zqdocument', 'zqname']))
    for (const { id: unit, kind, text } of (await unitsOf(id)).slice(1, -1))
      if (text !== 'zqdraft') await ada.call('units.edit', { unit, text: kind === 'reasoning' ? 'Try zqedited first' : ' ' })
    const after = await read()
    // An earlier draft does not take the place of a version that was taken out.
    expect(after.share).toEqual(['zqedited'])
    expect(after.others.filter((word) => !['zqdraft', 'zqedited'].includes(word))).toEqual([])
  })
})
