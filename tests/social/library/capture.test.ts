/** Captures, share links, pasted text and add-only tokens, on a whole node. */
import { hash } from 'node:crypto'
import { Readable } from 'node:stream'
import * as fc from 'fast-check'
import { afterAll, beforeEach, describe, expect, it } from 'vitest'
import { directDialer } from '../../../node-core/adapters/web/connections.ts'
import { api } from '../../../node-core/contract/api/index.ts'
import { type Capture, chatSites as siteNames } from '../../../node-core/contract/capture.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { addressOf, type Method } from '../../../node-core/contract/method.ts'
import { chatgptShareIn } from '../../../node-core/library/imports/formats/capture/turbo-stream.ts'
import { chatgptSharePage, chatSites, geminiReply, repliesOf, siteReplies } from '../../kit/browser/chat-sites.ts'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'

const sites = await chatSites()
let resolved = '93.184.216.34'
const node = await socialNode({
  outbound: {
    authorities: sites.authority,
    names: { addressesOf: async () => [resolved] },
    dial: (target, signal) => directDialer({ ...target, addresses: ['127.0.0.1'], port: sites.port }, signal),
  },
})
afterAll(() => Promise.all([node.close(), sites[Symbol.asyncDispose]()]))
beforeEach(() => void Object.assign(sites.state, { mode: 'usual', requests: [] }))

const bytes = (text: string) => Readable.from([Buffer.from(text)])
const capture = (captured: Capture) => node.client().upload('extension.capture', {}, bytes(JSON.stringify(captured)))
const paste = (text: string) => node.client().upload('captures.paste', {}, bytes(text))
const units = async (id: ConversationId | null) =>
  (await node.call('conversations.units', { conversation: id as ConversationId })).items
const texts = async (id: ConversationId | null) => (await units(id)).filter(({ file }) => !file).map(({ text }) => text.trim())
const expected = (site: string, count: number) => Array.from({ length: count }, (_, n) => `${site} message ${n}`)
async function importFile(name: string, content: string) {
  const { id } = await node.client().upload('imports.upload', { name }, bytes(content))
  for await (const _ of node.client().events('imports.events', { import: id }));
  return await node.call('imports.report', { import: id })
}

describe('an automatic save', () => {
  const chat = (uuid: string, count: number): Capture => ({
    site: 'claude',
    replies: [JSON.stringify({ ...siteReplies.claude(count), uuid })],
  })
  const save = (captured: Capture) =>
    node.client().upload('extension.capture', { automatic: 'claude' }, bytes(JSON.stringify(captured)))

  it('never restores a deleted conversation, although a click does', async () => {
    const conversation = (await save(chat('deleted', 4))).id as ConversationId
    await node.call('conversations.delete', { conversation })
    expect(await save(chat('deleted', 6))).toMatchObject({ id: null, deleted: true })
    await expect(node.call('conversations.get', { conversation })).rejects.toMatchObject({ code: 'not-found' })
    expect(await capture(chat('deleted', 6))).toMatchObject({ id: conversation })
  })

  it('learns which of its files the library lacks, and keeps the others', async () => {
    const captured: Capture = {
      site: 'chatgpt',
      replies: [JSON.stringify({ ...siteReplies.chatgpt(4), conversation_id: 'files' })],
    }
    const missing = async (saved: Capture, pointers = ['file_01', 'file_other']) =>
      (await node.call('extension.missing-files', { import: (await save(saved)).import, pointers })).pointers
    expect(await missing(captured, [])).toEqual([])
    expect(await missing(captured)).toEqual(['file_01'])
    expect(await missing({ ...captured, files: [{ pointer: 'file_01', mime: 'image/png', base64: 'AA==' }] })).toEqual([])
    expect(await missing(captured)).toEqual([])
    await node.call('conversations.delete', { conversation: (await save(captured)).id as ConversationId })
  })

  it('is the only import whose files the extension can ask about', async () => {
    const asked = { import: (await capture(chat('clicked', 2))).import, pointers: ['picture'] }
    await expect(node.call('extension.missing-files', asked)).rejects.toMatchObject({ code: 'not-found' })
  })

  it('leaves one entry in the list of imports, and dates its source only if it brought something', async () => {
    const started = Date.now()
    await save(chat('repeated', 4))
    const sources = await node.call('sources.list', {})
    expect(sources.items[0]?.last).toBeGreaterThanOrEqual(started)
    await node.call('extension.report', { site: 'claude', stopped: 'challenge' })
    expect((await node.call('sources.list', {})).stoppedSites).toMatchObject([{ site: 'claude', reason: 'challenge' }])
    expect(await save(chat('repeated', 4))).toMatchObject({ unchanged: true })
    expect(await node.call('sources.list', {})).toEqual(sources)
    expect((await node.call('imports.list', {})).items.filter(({ watched }) => watched)).toHaveLength(1)
  })
})

it('counts an extension as outdated until it has named the node’s version', async () => {
  const extension = async () => (await node.call('sources.list', {})).extension
  await node.call('extension.check', {})
  expect(await extension()).toEqual({ version: null, outdated: true })
  const { version } = await node.call('extension.versions', { version: '0.0.0-a' })
  expect(await extension()).toEqual({ version: '0.0.0-a', outdated: true })
  await node.call('extension.versions', { version })
  await node.call('extension.check', {})
  expect(await extension()).toEqual({ version, outdated: false })
})

it('warns in the share preview about markup that was not understood', async () => {
  const { id } = await paste('## User\nHow hot?\n## Assistant\n<Gauge level="3"/>')
  expect((await node.call('shares.preview', { items: [id ?? ''] })).notUnderstood).toMatchObject([{ unknownMarkup: 1 }])
})

describe('a conversation captured from a website', () => {
  it.each(siteNames)('gains the new messages, and is not duplicated, when captured again from the chat site %s', async (site) => {
    const first = await capture({ site, id: 'chat01', replies: repliesOf(site, 4) })
    expect(first).toMatchObject({ messages: 5, incomplete: false })
    const second = await capture({ site, id: 'chat01', replies: repliesOf(site, 6) })
    const unchanged = await capture({ site, id: 'chat01', replies: repliesOf(site, 6) })
    expect([second.id, unchanged.id]).toEqual([first.id, first.id])
    expect(await texts(second.id)).toEqual(expected(site, 6))
    expect(await node.call('conversations.get', { conversation: first.id as ConversationId })).toMatchObject({
      source: site,
      messages: 7,
      branches: 1,
    })
  })

  it('is not duplicated, and still has its attached file, after the provider’s full export is imported', async () => {
    const entry = { ...siteReplies.claude(4), uuid: 'exported' }
    const files = [{ pointer: 'f1', mime: 'image/png', base64: 'AAAA' }]
    const { id, missingFiles } = await capture({ site: 'claude', replies: [JSON.stringify(entry)], files })
    expect(missingFiles).toBe(0)
    expect(await importFile('conversations.json', JSON.stringify([entry]))).toMatchObject({
      conversations: { imported: 0 },
      messages: { added: 0 },
    })
    expect((await units(id))[0]?.file?.blob).toBeDefined()
  })

  it('is not duplicated when the site is Gemini and a Google Takeout export of the same chat is imported later', async () => {
    await capture({
      site: 'gemini',
      id: 'takeout1',
      replies: repliesOf('gemini', 2).map((one) => one.replaceAll('gemini', 'own')),
    })
    const record = {
      header: 'Gemini Apps',
      products: ['Gemini Apps'],
      title: 'Prompted own message 0',
      time: new Date(1_790_000_000_300).toISOString(),
      safeHtmlItem: [{ html: '<p>own message 1</p>' }],
    }
    expect(await importFile('MyActivity.json', JSON.stringify([record]))).toMatchObject({
      conversations: { imported: 0 },
      messages: { added: 0 },
    })
  })

  it('includes Gemini’s citations and info card text, but not Gemini’s placeholder URLs for cards and images', async () => {
    const source = ['https://example.org/walnuts', 'Walnuts', 'https://example.org/icon']
    const answers = [
      { 1: ['In October.'], 2: [null, [[['In October.'], [1], [source]]]] },
      { 1: ['http://googleusercontent.com/card_content/0'], 22: ['Sunny all day.'] },
      {
        1: ['Edited.http://googleusercontent.com/image_generation_content/0\n'],
        12: [{ 8: [['https://lh3.googleusercontent.com/gg/edited']] }],
      },
    ]
    const turns = answers.map((answer, n) => [null, null, [[`Prompt ${n}`]], [[Object.assign([`rc_${n}`], answer)]], [n + 1]])
    const { id, missingFiles } = await capture({ site: 'gemini', id: 'sources', replies: [geminiReply([turns.toReversed()])] })
    expect(await texts(id)).toEqual(['Prompt 0', 'In October.', 'Prompt 1', 'Sunny all day.', 'Prompt 2', 'Edited.'])
    expect((await units(id))[1]).toMatchObject({ citations: [{ url: source[0], title: 'Walnuts' }] })
    expect(missingFiles).toBe(1)
  })

  it('includes an uploaded file, and a cited web page’s URL and title, when the site is DeepSeek', async () => {
    const opened = (id: number) => ({ id, type: 'TOOL_OPEN', result: { url: `https://example.org/${id}`, title: `Page ${id}` } })
    const references = [{ id: 3, type: 'TOOL_OPEN' }]
    const fragments = [opened(2), opened(3), { id: 4, type: 'RESPONSE', content: 'In October.[reference:0]', references }]
    const upload = { id: 0, type: 'FILE', files: [{ id: 'file-1', file_name: 'orchard.pdf' }] }
    const chat_messages = [
      { message_id: 1, parent_id: null, role: 'USER', fragments: [upload, { id: 1, type: 'REQUEST', content: 'When?' }] },
      { message_id: 2, parent_id: 1, role: 'ASSISTANT', fragments },
    ]
    const reply = JSON.stringify({ data: { biz_data: { chat_session: { id: 'sources' }, chat_messages } } })
    const { id } = await capture({ site: 'deepseek', replies: [reply] })
    expect((await units(id))[0]?.file?.mime).toBe('application/pdf')
    expect((await units(id)).at(-1)).toMatchObject({
      text: 'In October.',
      citations: [{ url: 'https://example.org/3', title: 'Page 3' }],
    })
  })

  it('is stored as an ordinary conversation when Grok’s response has a “kind” field of its own', async () => {
    const head = JSON.stringify({ conversation: { conversationId: 'with-kind', kind: 'CONVERSATION_KIND_CHAT' } })
    const { id } = await capture({ site: 'grok', replies: [head, JSON.stringify(siteReplies.grok(2))] })
    expect(await node.call('conversations.get', { conversation: id as ConversationId })).toMatchObject({ kind: null })
  })

  it('includes Grok’s reasoning steps, but not the tool usage markup among those steps', async () => {
    const steps = [{ text: ['Comparing dates'] }, { text: ['<xai:tool_usage_card>search</xai:tool_usage_card>'] }]
    const [prompt, answer] = siteReplies.grok(2).responses
    const { id } = await capture({
      site: 'grok',
      id: 'steps',
      replies: [JSON.stringify({ responses: [prompt, { ...answer, steps }] })],
    })
    expect(await texts(id)).toEqual(['grok message 0', 'Comparing dates', 'grok message 1'])
  })

  it('has an answer placed after its prompt when Grok gives the answer an unknown parent id', async () => {
    const responses = siteReplies
      .grok(2)
      .responses.slice(0, 2)
      .map((one, n) => ({ ...one, parentResponseId: `unlisted${n}` }))
    const { id, incomplete } = await capture({ site: 'grok', id: 'unlisted', replies: [JSON.stringify({ responses })] })
    expect([await texts(id), incomplete]).toEqual([expected('grok', 2), false])
  })

  it('is refused when the site has renamed a required field', async () => {
    const renamed = repliesOf('grok', 4).map((reply) => reply.replaceAll('"message"', '"body"').replaceAll('fileAtt', 'x'))
    await expect(capture({ site: 'grok', id: 'x', replies: renamed })).rejects.toMatchObject({ code: 'site-changed' })
    await expect(capture({ site: 'gemini', id: 'x', replies: ['{}'] })).rejects.toMatchObject({ code: 'site-changed' })
  })

  it('is tagged “possibly incomplete” when its earlier messages are missing or were not loaded', async () => {
    const whole = siteReplies.claude(6)
    const gap = { ...whole, uuid: 'gap', chat_messages: whole.chat_messages.slice(2, 6) }
    const messages = Object.values(siteReplies.chatgpt(4).mapping).map(({ message }) => message)
    for (const [site, reply] of [
      ['claude', gap],
      ['chatgpt', { messages, page_info: { has_previous_page: true } }],
    ] as const) {
      const { id, incomplete } = await capture({ site, id: 'partial', replies: [JSON.stringify(reply)] })
      expect(incomplete).toBe(true)
      expect((await node.call('conversations.get', { conversation: id as ConversationId })).tags).toEqual(['possibly incomplete'])
    }
  })
})

describe('pasting text or a link to import it', () => {
  it.each([
    ['chatgpt', 'https://chatgpt.com/share/share01'],
    ['claude', 'Look at this https://claude.ai/share/share01'],
    ['gemini', 'https://g.co/gemini/share/short01'],
    ['deepseek', 'https://chat.deepseek.com/share/share01\n'],
    ['grok', 'https://grok.com/share/share01?from=app'],
    ['claude', 'claude.ai/share/share01'],
  ])('imports the whole conversation for a public share link of the chat site %s', async (site, link) => {
    const { id, incomplete } = await paste(link)
    expect([await texts(id), incomplete]).toEqual([expected(site, 6), false])
    expect(await node.call('conversations.get', { conversation: id as ConversationId })).toMatchObject({
      key: 'share:share01',
      title: `${site} title`,
    })
  })

  it('imports an answer that ChatGPT shares as a post', async () => {
    expect(await texts((await paste('https://chatgpt.com/s/t_share01')).id)).toEqual(expected('chatgpt', 6))
    expect(await texts((await paste('https://chatgpt.com/s/dr_share01')).id)).toEqual(expected('chatgpt', 6))
  })

  it('imports a shared Codex task, with its remarks and changes as steps', async () => {
    const { id } = await paste('https://chatgpt.com/s/cx_share01')
    const { items } = await node.call('conversations.units', { conversation: id as ConversationId })
    expect(items.map(({ kind }) => kind)).toEqual(['prose', 'reasoning', 'tool-result', 'prose'])
    expect([items[0]?.text, items[3]?.text]).toEqual(['Count the jars.', 'Twelve.'])
  })

  it('fails with “site-challenge”, without retrying, when the chat site answers a share link with a bot check', async () => {
    await expect(paste('https://grok.com/share/deleted')).rejects.toMatchObject({ code: 'not-found' })
    Object.assign(sites.state, { mode: 'challenge', requests: [] })
    await expect(paste('https://claude.ai/share/share01')).rejects.toMatchObject({ code: 'site-challenge' })
    expect(sites.state.requests).toHaveLength(1)
  })

  it('keeps a refused link until the extension saves its chat, or the user removes it', async () => {
    const waiting = async () => (await node.call('captures.refused', {})).items.map(({ url }) => url).sort()
    const problems = async () => (await node.call('problems.list', {})).items.filter(({ kind }) => kind === 'link-refused')
    const [first, second] = ['https://claude.ai/share/share01', 'https://claude.ai/share/share02']
    sites.state.mode = 'challenge'
    for (const link of [first, `Look: ${first}?from=app`, second]) await expect(paste(link)).rejects.toThrow()
    expect(await waiting()).toEqual([first, second])
    expect(await problems()).toMatchObject([{ subject: 'Claude' }])
    await capture({ site: 'claude', id: 'share01', shared: true, replies: [JSON.stringify(siteReplies.claude(6))] })
    await expect.poll(waiting).toEqual([second])
    await node.call('captures.forget', { url: second })
    expect([await waiting(), await problems()]).toEqual([[], []])
  })

  describe('a chat that came by its share link', () => {
    const chat = (topic: string, count: number) =>
      JSON.parse(JSON.stringify(siteReplies.claude(count)).replaceAll('claude message', topic))
    const byLink = async (topic: string, count: number) =>
      (await capture({ site: 'claude', id: topic, shared: true, replies: [JSON.stringify(chat(topic, count))] }))
        .id as ConversationId
    const byExport = (topic: string, count: number) =>
      importFile('conversations.json', JSON.stringify([{ ...chat(topic, count), uuid: topic }]))
    async function isArchived(conversation: ConversationId) {
      await settled(node)
      return (await node.call('conversations.get', { conversation })).archived
    }

    it('is archived when a later export has its messages', async () => {
      const copy = await byLink('walnuts', 4)
      expect(await isArchived(copy)).toBe(false)
      await byExport('walnuts', 6)
      expect(await isArchived(copy)).toBe(true)
    })

    it('is archived when an earlier export has its messages', async () => {
      await byExport('quinces', 4)
      expect(await isArchived(await byLink('quinces', 4))).toBe(true)
    })

    it.each([true, false])('is found once after its export has come (perConversation: %s)', async (perConversation) => {
      const q = perConversation ? 'rowans' : 'sloes'
      const copy = await byLink(q, 4)
      await byExport(q, 4)
      expect(await isArchived(copy)).toBe(true)
      const { items, total } = await node.call('search.find', { q, perConversation, kind: ['message'] })
      expect(items).toHaveLength(perConversation ? 1 : 4)
      expect(total).toBe(items.length)
      expect(items.map(({ conversation }) => conversation?.id)).not.toContain(copy)
    })

    it('is still found when it was archived without an export', async () => {
      const conversation = await byLink('hazels', 2)
      await node.call('conversations.edit', { conversation, archived: true })
      await settled(node)
      expect((await node.call('search.find', { q: 'hazels', kind: ['message'] })).items).toHaveLength(2)
    })

    it('stays in the list when it has messages that the export lacks', async () => {
      await byExport('medlars', 2)
      expect(await isArchived(await byLink('medlars', 6))).toBe(false)
    })

    it('stays in the list once the user has brought it back', async () => {
      await byExport('damsons', 4)
      const conversation = await byLink('damsons', 4)
      await settled(node)
      await node.call('conversations.edit', { conversation, archived: false })
      await byLink('damsons', 4)
      await byExport('damsons', 6)
      expect(await isArchived(conversation)).toBe(false)
    })
  })

  it.each([
    ['**Sourdough** needs *time* and `flour`.\n\nFeed it daily.', 'Sourdough needs time and flour.'],
    ['## **Steps**\n\n1. Mix', 'Steps'],
    ['2 * 3 * 4 is 24.', '2 * 3 * 4 is 24.'],
  ])('saves the copied answer %j as the assistant’s, with a plain title', async (answer, title) => {
    const { id, warnings } = await paste(answer)
    expect(warnings).toMatchObject([{ code: 'kept-whole' }])
    expect(new Set((await units(id)).map(({ role }) => role))).toEqual(new Set(['assistant']))
    expect(await node.call('conversations.get', { conversation: id as ConversationId })).toMatchObject({ title })
  })

  it('marks the personal details in a share of pasted text that it marks in a prompt', async () => {
    const note = 'i asked priya about the rent yesterday\n\nSalary: 48,000\n\nMy landlord Tomasz Kowalczyk has not answered.'
    async function markedIn(pasted: string) {
      const items = [(await paste(pasted)).id as ConversationId]
      const { uncertain } = await node.call('shares.preview', { items, title: 'Rent' })
      return uncertain.map(({ text }) => text).sort()
    }
    const inPrompt = await markedIn(`User: ${note}\n\nAssistant: Write again.`)
    expect(inPrompt).not.toEqual([])
    expect(await markedIn(note)).toEqual(inPrompt)
  })

  it.each([
    ['https://chatgpt.com.example/share/share01', 'chatgpt.com.example/share/share01'],
    ['https://www.plots.example/', 'plots.example'],
    ['Sowing leeks\nhttps://plots.example/leeks?a=1', 'Sowing leeks'],
    ['ネギの育て方 https://plots.example/negi', 'ネギの育て方'],
  ])('saves %j, which is no chat, as a snippet without a fetch', async (text, title) => {
    const conversation = (await paste(text)).id as ConversationId
    expect(await node.call('conversations.get', { conversation })).toMatchObject({ source: 'vivim', title, messages: 1 })
    expect((await texts(conversation)).at(-1)).toBe(text.split(/\s/).at(-1))
    expect(sites.state.requests).toEqual([])
  })

  it('fetches a share link that a token uploads', async () => {
    const { id, token } = await node.call('tokens.create', { name: 'Phone', scopes: ['upload'] })
    const body = 'A chat\nhttps://claude.ai/share/share01'
    const answer = await fetch(`${node.url}/api/v1/uploads`, {
      method: 'POST',
      headers: { authorization: `Bearer ${token}` },
      body,
    })
    expect(await answer.json()).toMatchObject({ state: 'imported', format: 'capture' })
    const { items } = await node.call('conversations.list', { source: ['claude'] })
    expect(items.filter(({ uploadedBy }) => uploadedBy?.id === id)).toHaveLength(1)
  })

  it('refuses, without a fetch, a chat’s link that is no share link or whose host resolves to a private address', async () => {
    await expect(paste('https://chatgpt.com/c/chat01')).rejects.toMatchObject({ code: 'bad-request' })
    resolved = '10.0.0.1'
    await expect(paste('https://chat.openai.com/share/share01')).rejects.toMatchObject({ code: 'forbidden' })
    expect(sites.state.requests).toEqual([])
  })

  it('splits a copied chat into messages at the labels “You said:” and “ChatGPT said:”', async () => {
    expect(await texts((await paste('You said:\nHow far?\nChatGPT said:\nTen miles.')).id)).toEqual(['How far?', 'Ten miles.'])
    const whole = await paste('Only an answer.')
    expect(whole).toMatchObject({ messages: 1, incomplete: false, warnings: [{ code: 'kept-whole' }] })
    expect((await node.call('conversations.get', { conversation: whole.id as ConversationId })).updated).toBeGreaterThan(0)
  })

  it('imports the messages of a ChatGPT or Claude share page saved as HTML, and refuses a page without messages', async () => {
    const saved = chatgptSharePage({ ...siteReplies.chatgpt(4), conversation_id: 'saved' })
    expect(await importFile('page.html', saved)).toMatchObject({ messages: { added: 5 }, warnings: [] })
    const shell = '<!-- saved from url=(0031)https://claude.ai/share/share01 --><html><body>'
    const turns = '<div data-testid="user-message"><p>Why?</p></div><div class="a font-claude-response"><div>Because.</div></div>'
    expect(await importFile('page.html', shell + turns)).toMatchObject({
      messages: { added: 2 },
      warnings: [],
    })
    await expect(paste(`${shell}Loading`)).rejects.toMatchObject({ code: 'site-changed' })
  })

  it('imports an uploaded file as a new import once its question is answered', async () => {
    const asked = await importFile('chat.txt', 'Ada: Why?\nRobo: Rain.\nAda: When?\nRobo: Today.')
    expect(asked).toMatchObject({ state: 'failed', error: { choices: [{ speakers: [{ label: 'Ada' }, { label: 'Robo' }] }] } })
    const { id } = await node.call('imports.resume', { import: asked.id, me: 'Ada' })
    for await (const _ of node.client().events('imports.events', { import: id }));
    expect(await node.call('imports.report', { import: id })).toMatchObject({ state: 'done', messages: { added: 4 } })
    await expect(node.call('imports.get', { import: asked.id })).rejects.toMatchObject({ code: 'not-found' })
  })

  it('decodes any JSON value embedded in a ChatGPT share page, and returns undefined for a circular reference', async () => {
    await fc.assert(
      fc.property(fc.dictionary(fc.string(), fc.jsonValue()), (value) => {
        const data = JSON.parse(JSON.stringify(value))
        expect(JSON.stringify(chatgptShareIn(chatgptSharePage(data)))).toBe(JSON.stringify(data))
      }),
    )
    expect(chatgptShareIn('streamController.enqueue("[[0,0]]")')).toBeUndefined()
  })
})

describe('a browser extension’s API token, which can only add conversations', () => {
  const extension = 'chrome-extension://abcdefgh'
  const send = (token: string, path: string, init: RequestInit & { origin?: string } = {}) =>
    fetch(node.url + path, {
      ...init,
      headers: { authorization: `Bearer ${token}`, ...(init.origin && { origin: init.origin }) },
    })

  it('is accepted from the extension only after pairing and until the token is revoked', async () => {
    const token = 'vivim_generated-by-the-extension'
    const body = JSON.stringify({ site: 'text', replies: ['Hello'] })
    const status = async (origin: string) =>
      (await send(token, '/api/v1/extension/captures', { method: 'POST', body, origin })).status
    expect(await status(extension)).toBe(401)
    const { id } = await node.call('tokens.pair', { name: 'Extension', key: hash('sha256', token) })
    expect(await status(extension)).toBe(200)
    for (const origin of ['https://chatgpt.com', 'null']) expect(await status(origin)).toBe(403)
    await node.call('tokens.revoke', { token: id })
    expect(await status(extension)).toBe(401)
  })

  it('is refused by every API method that is not meant for the extension', async () => {
    const { token } = await node.call('tokens.create', { name: 'Adder', scopes: ['add'] })
    const allowed = []
    for (const [name, method] of Object.entries<Method>(api)) {
      if (method.callers === 'open') continue
      const { verb, path } = addressOf(method)
      if ((await send(token, path.replace(/\{\w+\}/g, 'x'), { method: verb })).status !== 403) allowed.push(name)
    }
    expect(allowed).toEqual([
      'extension.check',
      'extension.capture',
      'extension.missing-files',
      'extension.versions',
      'extension.report',
    ])
    expect((await send(token, '/mcp', { method: 'POST' })).status).toBe(403)
    await expect(node.call('tokens.create', { name: 'Both', scopes: ['add', 'read'] })).rejects.toMatchObject({
      code: 'bad-request',
    })
  })

  it('fails with “import-damaged” when used to upload a provider’s full export instead of one captured chat', async () => {
    const body = JSON.stringify([{ ...siteReplies.claude(2), uuid: 'export' }])
    await expect(node.client().upload('extension.capture', {}, bytes(body))).rejects.toMatchObject({ code: 'import-damaged' })
  })

  it('is required for requests from the extension’s origin, where an ordinary API token gets 403', async () => {
    const { token } = await node.call('tokens.create', { name: 'Reader' })
    expect((await send(token, '/api/v1/conversations', { origin: extension })).status).toBe(403)
    expect((await send(token, '/api/v1/extension/token', { origin: extension })).status).toBe(403)
  })
})
