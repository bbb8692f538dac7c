/** Private and deletion reach each kind of copy. `every-copy.test.ts` looks for kinds that are not listed here. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { testFolder } from '../kit/cleanup.ts'
import { soon, until } from '../kit/mail/nodes.ts'
import type { SocialNode } from '../kit/nodes/social-node.ts'
import { answerOf } from '../kit/nodes/token-calls.ts'
import { type TwoComputers, twoComputers } from '../kit/nodes/two-computers.ts'
import { placesOf, plantedChat } from '../kit/social/planted-chat.ts'

let world: TwoComputers
let ada: SocialNode
beforeAll(async () => {
  world = await twoComputers()
  ada = world.desktop
})
afterAll(async () => {
  await world[Symbol.asyncDispose]()
  expect([...ada.errors, ...world.laptop.errors]).toEqual([])
})

const makePrivate = (conversation: never) => ada.call('projects.set-private', { conversations: [conversation], private: true })
const remove = (conversation: never) => ada.call('conversations.delete', { conversation })
const tokenReads = async (name: string, input: object = {}) => (await answerOf(ada, name, input)).text
const problems = async () => (await ada.call('problems.list', {})).items.map(({ kind }) => kind)

describe('two computers change a sent share before they sync', () => {
  async function shared(name: string) {
    const planted = plantedChat(name)
    const { conversation } = await planted.importInto(ada)
    const { id: share } = await ada.call('shares.create', { items: [conversation], policy: { people: [world.friend.did] } })
    const received = async () => JSON.stringify(await world.friend.call('posts.open', { post: share }))
    return { ...planted, conversation, share, received }
  }

  it('keeps a word hidden that the earlier change hid, and the comment of the later one', async () => {
    const { word, share, received } = await shared('ibex')
    await world.apart({
      desktop: () => ada.call('shares.edit', { share, redact: [word.answer] }),
      laptop: () => world.laptop.call('shares.edit', { share, comment: 'Worth a try' }),
    })
    expect(await received()).toContain('Worth a try')
    expect(await received()).toContain(word.prompt)
    expect(await received()).not.toContain(word.answer)
    expect((await world.laptop.call('shares.get', { share })).source.redact).toEqual([word.answer])
    expect(await problems()).not.toContain('share-held')
  })

  it('omits what either computer omitted, also after a later edit and after the conversation is deleted', async () => {
    const { word, conversation, share, received } = await shared('lemur')
    const { items } = await ada.call('conversations.units', { conversation })
    const unitWith = (text: string) => [items.find((unit) => unit.text.includes(text))?.id as never]
    await world.apart({
      desktop: () => ada.call('shares.edit', { share, omit: unitWith(word.prompt) }),
      async laptop() {
        await world.laptop.call('shares.edit', { share, omit: unitWith(word.answer) })
        await world.laptop.call('conversations.delete', { conversation })
      },
    })
    await ada.call('shares.edit', { share, comment: 'Shorter now' })
    await world.sync()
    expect(await received()).toMatch(/(?=.*Shorter now)(?=.*Make the plan shorter)/s)
    expect(await received()).not.toMatch(new RegExp(`${word.prompt}|${word.answer}`))
  })

  it('lets a user who has seen a restriction lift it', async () => {
    const { word, share, received } = await shared('marten')
    await ada.call('shares.edit', { share, redact: [word.answer] })
    await world.apart({
      desktop: () => ada.call('shares.edit', { share, policy: { permissions: { save: false } } }),
      laptop: () => world.laptop.call('shares.edit', { share, redact: [] }),
    })
    expect(await received()).toContain(word.answer)
  })
})

describe.each([
  ['private', makePrivate],
  ['deleted', remove],
] as const)('once a chat is %s, a token cannot read', (state, restrict) => {
  it('the copy that its share link gave', async () => {
    const planted = plantedChat(`otter${state}`)
    const copy = await planted.saveLink(ada)
    const { conversation } = await planted.importInto(ada)
    await until(async () => (await ada.call('conversations.get', { conversation: copy })).archived)
    const read = async () => planted.wordsIn(await tokenReads('conversations.units', { conversation: copy }))
    expect(await read()).not.toEqual([])
    await restrict(conversation as never)
    expect(await read()).toEqual([])
    expect(planted.wordsIn(await ada.call('conversations.units', { conversation: copy }))).not.toEqual([])
  })

  it('the message in which it was sent', async () => {
    const planted = plantedChat(`puffin${state}`)
    const { conversation } = await planted.importInto(ada)
    const { id: chat } = await ada.call('chats.open', { who: world.friend.did })
    await ada.call('chats.send', { chat, share: { items: [conversation] } })
    const read = async () => planted.wordsIn([await tokenReads('chats.messages', { chat }), await tokenReads('chats.list')])
    expect(await read()).not.toEqual([])
    await restrict(conversation as never)
    expect(await read()).toEqual([])
    expect(planted.wordsIn(await ada.call('chats.messages', { chat }))).not.toEqual([])
  })

  it('a draft of a share, and cannot publish it', async () => {
    const planted = plantedChat(`raven${state}`)
    const { conversation } = await planted.importInto(ada)
    const { id: share } = await ada.call('shares.create', { items: [conversation], draft: true })
    await restrict(conversation as never)
    expect(planted.wordsIn(await tokenReads('shares.list'))).toEqual([])
    expect((await answerOf(ada, 'shares.confirm', { share, policy: { link: true } })).code).toBe('not-found')
  })
})

it('hides from tokens a note that another computer added while a private chat was deleted', async () => {
  const { conversation } = await plantedChat('saiga').importInto(ada)
  await makePrivate(conversation as never)
  await world.apart({
    desktop: () => remove(conversation as never),
    laptop: () => world.laptop.call('notes.create', { target: conversation, text: 'The second opinion' }),
  })
  await soon(async () => JSON.stringify(await ada.call('notes.list', {}))).toContain('The second opinion')
  expect(await tokenReads('notes.list')).not.toContain('The second opinion')
  expect(await tokenReads('search.find', { q: 'opinion', in: 'all' })).not.toContain('second')
})

describe('a deleted chat', () => {
  it('takes the name of its file out of the list of imports', async () => {
    const planted = plantedChat('takin')
    const { conversation } = await planted.importInto(ada)
    expect(planted.wordsIn(await ada.call('imports.list', {}))).toEqual([planted.word.file])
    await remove(conversation as never)
    await soon(async () => planted.wordsIn(await ada.call('imports.list', {}))).toEqual([])
  })

  it('gives a token no name of its file, even before the sweep', async () => {
    const planted = plantedChat('tahr')
    const { conversation, run } = await planted.importInto(ada)
    await remove(conversation as never)
    const reads = [tokenReads('imports.list'), ...['get', 'report'].map((verb) => tokenReads(`imports.${verb}`, { import: run }))]
    expect(planted.wordsIn(await Promise.all(reads))).toEqual([])
  })

  it('gives a token no name of a file that was left out', async () => {
    const planted = plantedChat('topi')
    await remove((await planted.importInto(ada)).conversation as never)
    const { run } = await planted.importInto(ada)
    expect(planted.wordsIn([await tokenReads('imports.list'), await tokenReads('imports.get', { import: run })])).toEqual([])
    expect(planted.wordsIn(await ada.call('imports.get', { import: run }))).toEqual([planted.word.file])
  })

  it('is left out when its text is pasted again, until the user asks for it', async () => {
    const paste = (input = {}) =>
      ada
        .client()
        .upload('captures.paste', input, Readable.from([Buffer.from('User: Where do okapis live?\n\nAssistant: In forests.')]))
    const { id } = await paste()
    await remove(id as never)
    expect(await paste()).toMatchObject({ id: null, deleted: true })
    expect(await paste({ keepDeleted: false })).toMatchObject({ id })
  })

  it('keeps its notes out of an import of an earlier export of VIVIM, until the user asks for it', async () => {
    const { conversation } = await plantedChat('suni').importInto(ada)
    await ada.call('notes.create', { target: conversation, text: 'A remark on duikers' })
    const exported = await buffer((await ada.client().download('export.get', { conversation: [conversation] })).bytes)
    await remove(conversation as never)
    async function notesAfterImport(choices = {}) {
      await ada.client().upload('imports.upload', { name: 'vivim.zip', ...choices }, Readable.from([exported]))
      await ada.node.idle()
      return JSON.stringify(await ada.call('notes.list', {}))
    }
    expect(await notesAfterImport()).not.toContain('duikers')
    expect(await notesAfterImport({ keepDeleted: false })).toContain('duikers')
  })

  it('returns with a click on the extension', async () => {
    const planted = plantedChat('oribi')
    const conversation = await planted.saveLink(ada)
    await remove(conversation as never)
    expect(await planted.saveLink(ada)).toBe(conversation)
  })

  it('loses the title of its revoked share, also if the node stopped before it erased that', async () => {
    const planted = plantedChat('urial')
    const { conversation } = await planted.importInto(world.laptop)
    const { id: share } = await world.laptop.call('shares.create', { items: [conversation], policy: { link: true } })
    await world.laptop.call('shares.revoke', { share })
    await world.apart({ desktop: async () => {}, laptop: () => world.laptop.call('conversations.delete', { conversation }) })
    for (const node of [ada, world.laptop]) await soon(() => placesOf(node, Object.values(planted.word))).toEqual([])
  })

  it('is left out of a later export, until the user asks for it', async () => {
    const planted = plantedChat('vicuna')
    await remove((await planted.importInto(ada)).conversation as never)
    const { conversation, run } = await planted.importInto(ada)
    expect(conversation).toBeUndefined()
    expect((await ada.call('imports.report', { import: run })).conversations).toMatchObject({ imported: 0, deleted: 1 })
    const again = await planted.importInto(ada, { keepDeleted: false })
    expect((await ada.call('imports.report', { import: again.run })).conversations).toMatchObject({ imported: 1, restored: 1 })
  })

  it('does not return through a watched folder, whose report can bring it back', async () => {
    const planted = plantedChat('wombat')
    const { conversation } = await planted.importInto(ada)
    await remove(conversation as never)
    const path = testFolder()
    writeFileSync(join(path, 'conversations.json'), planted.exported)
    await ada.call('watching.set', { path, kind: 'exports', given: true })
    const watched = async () => (await ada.call('imports.list', {})).items.find((run) => run.watched && run.state === 'done')
    await soon(watched).toMatchObject({ restorable: true })
    await expect(ada.call('conversations.get', { conversation })).rejects.toMatchObject({ code: 'not-found' })
    await ada.call('imports.restore-deleted', { import: (await watched())?.id as never })
    await soon(() => ada.call('conversations.get', { conversation }).catch(String)).toMatchObject({ id: conversation })
  })
})
