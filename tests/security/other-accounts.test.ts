/** A second account on the node gets 404 for every id of the first, sees none of its data in lists, and changes none of it. */
import { createHash } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type Api, api } from '../../node-core/contract/api/index.ts'
import type { Method } from '../../node-core/contract/method.ts'
import { plantedChatgpt, plantsOf } from '../kit/exports/planted.ts'
import { type Content, contentOf } from '../kit/nodes/account-content.ts'
import { newDid } from '../kit/nodes/http-server.ts'
import { type Machine, type Serving, warmMachine } from '../kit/nodes/machine.ts'
import { importEnds, type PlainHttp, signIn } from '../kit/nodes/plain-http.ts'

/** Fields that name an account's data. Every input field must be listed here, in `socialFields` or in `otherFields`. */
const idFields = [
  'conversation',
  'message',
  'unit',
  'note',
  'import',
  'session',
  'device',
  'node',
  'blob',
  'pairing',
  'target',
  'leaf',
  'start',
  'cursor',
  'lastEventId',
] as const
const socialFields = ['circle', 'chat', 'share', 'post', 'items', 'omit', 'highlightUnit', 'cardUnit', 'versions', 'token']
type IdField = (typeof idFields)[number]
/** Fields that name nothing private to an account. */
const otherFields = new Set(
  `keepDeleted accountOnly suspended uses group count member earlierPosts stored keepChanges remembered via homeServer action input
  minQuestions maxQuestions lastBefore folded timeZone wait search filters keepsPrivate report
  readers restore backupKey lacks marker remote assistants
  upTo later made above rest recall showSecrets perConversation withoutSecrets guestReplies invite except
  headings add newMessages accept budget discoverable helpFriends indexable language portMapping program publicStun unchanged withInvite withName words
  into lift preview private projectLimit assistantsSearchCircle reads programs folders offersSummary summary question before withSessions
  approve number messages retoldBy meaning tailnet level use cards known with highlight quotePassage backup total
  author approved muted notices phone assistant document ask
  stream subscription route input place pictures site stopped discardProfile merge all
  automatic extent refresh replace reusable hidePersonal hideSecrets since written me open toolOutput unchecked
  auth content emoji endpoint everyone in p256dh passphrase proof replyTo titles nameModel names
  after alone alt anonymous answer approveFollowers archived at attachments authority bio capabilities caret challenge
  changes circles code cold comment conversations csv current days description did digest domain draft drafts drop enabled
  encryption every expires federate file files fingerprint folder forward from full given handle history host ice id
  include index inferred input ipfs keep key kind lastSeen limit link listed megabytes members mode model name nearest
  newest next now on online order path paths peer person phrase pointers policy posts prefix project projections projects
  provider publicKey q quota quote reason recent redact region relation relayOnly relays remotePort replies requests
  review revision role rotateDays rule save scope scopes sdp secret seq signature source stakeholders starred status tag
  tags terms text title tls to tool torOnly type until update url vectorClock verified version visibility wanted warning
  who whole within`.split(/\s+/),
)

/** Inputs of each method that takes ids, made of A's. Several where an id can stand in several ways. */
const inputs: { [Name in keyof Api]?: (a: Record<IdField, string>) => Record<string, unknown>[] } = {
  'conversations.list': ({ import: one }) => [{ import: one }],
  'conversations.select': ({ import: one }) => [{ import: one }],
  'continuations.prepare': ({ conversation }) => [{ id: conversation }],
  'computers.prefer': ({ device }) => [{ device }],
  'computers.send': ({ conversation, device }) => [{ conversation }, { conversation, device }],
  'shares.prepare': ({ conversation }) => [{ conversation }],
  'conversations.get': ({ conversation }) => [{ conversation }],
  'memory.get': ({ conversation }) => [{ id: conversation }],
  'conversations.tree': ({ conversation }) => [{ conversation }],
  'conversations.messages': ({ conversation, message }) => [
    { conversation },
    { conversation, leaf: message },
    { conversation, start: message },
  ],
  'conversations.units': ({ conversation, message, unit }) => [
    { conversation },
    { conversation, leaf: message },
    { conversation, start: unit },
  ],
  'conversations.outline': ({ conversation, message }) => [{ conversation }, { conversation, leaf: message }],
  'conversations.copies': ({ conversation }) => [{ conversation: [conversation] }],
  'conversations.work': ({ conversation }) => [{ conversation }],
  'conversations.summary': ({ conversation }) => [{ conversation }],
  'conversations.turns': ({ conversation }) => [{ conversation }],
  'conversations.original': ({ conversation }) => [{ conversation }],
  'conversations.edit': ({ conversation }) => [{ conversation, title: 'taken' }],
  'conversations.delete': ({ conversation }) => [{ conversation }],
  'messages.get': ({ message }) => [{ message }],
  'units.get': ({ unit }) => [{ unit }],
  'tags.list': ({ conversation, message, unit }) =>
    [conversation, message, unit].flatMap((target) => [{ target }, { target, within: true }]),
  'tags.add': ({ conversation, message, unit }) => [conversation, message, unit].map((target) => ({ target, tag: 'taken' })),
  'tags.remove': ({ conversation, message }) => [
    { target: conversation, tag: 'mine' },
    { target: message, tag: 'mine' },
  ],
  'notes.list': ({ conversation }) => [{ target: conversation }],
  'notes.create': ({ conversation, message, unit }) => [conversation, message, unit].map((target) => ({ target, text: 'taken' })),
  'notes.get': ({ note }) => [{ note }],
  'units.edit': ({ unit }) => [{ unit, text: 'taken' }],
  'notes.update': ({ note }) => [{ note, text: 'taken' }],
  'notes.delete': ({ note }) => [{ note }],
  'notes.follow': ({ note }) => [{ note }],
  'notes.change': ({ note }) => [{ note, peer: 'A'.repeat(22) }],
  'notes.point': ({ note }) => [{ note, peer: 'A'.repeat(22), caret: null }],
  'search.find': ({ conversation }) => [{ q: plantsOf('chatgpt')['prose'], conversation }],
  'extension.missing-files': ({ import: one }) => [{ import: one, pointers: [] }],
  'imports.get': ({ import: one }) => [{ import: one }],
  'imports.report': ({ import: one }) => [{ import: one }],
  'imports.cancel': ({ import: one }) => [{ import: one }],
  'imports.resume': ({ import: one }) => [{ import: one }],
  'imports.undo': ({ import: one }) => [{ import: one }],
  'imports.events': ({ import: one }) => [{ import: one }],
  'imports.list': ({ cursor }) => [{ cursor }],
  'blobs.get': ({ blob }) => [{ blob }, { blob, type: 'image/png' }],
  'export.get': ({ conversation }) => [{ conversation: [conversation] }],
  'export.markdown': ({ conversation }) => [{ conversation }],
  'positions.list': () => [{}],
  'positions.get': ({ conversation }) => [{ conversation }],
  'positions.set': ({ conversation, message }) => [{ conversation }, { conversation, leaf: message, index: 0 }],
  'stars.list': ({ conversation }) => [{}, { conversation }],
  'stars.add': ({ message, unit }) => [{ target: message }, { target: unit }],
  'stars.remove': ({ message }) => [{ target: message }],
  'sessions.end': ({ session }) => [{ session }],
  'pairings.confirm': ({ pairing }) => [{ pairing, fingerprint: '1234 5678 9012' }],
  'servers.authorize': ({ device }) => [{ device }],
  'servers.add-person': ({ device }) => [{ device }],
  'servers.back-up': ({ device }) => [{ device }],
  'servers.set-address': ({ device }) => [{ device, url: null }],
  'pairings.cancel': ({ pairing }) => [{ pairing }],
  'devices.revoke': ({ device }) => [{ device }],
  'delta-chat.revoke-device': ({ device }) => [{ device }],
  'devices.authorize': ({ device }) => [{ device }],
  'devices.confirm': ({ device }) => [{ device }],
  'devices.changes': ({ device }) => [{ device }],
  'devices.review': ({ device }) => [{ device, later: 'discard' }],
  'devices.rename': ({ device }) => [{ device, name: 'taken' }],
  'nodes.sync': ({ node: one }) => [{ node: one }],
  'nodes.remove': ({ node: one }) => [{ node: one }],
}
/** Filters by something of A's: an empty page is as good as “not found”. */
const listings = new Set<string>([
  'conversations.copies',
  'positions.list',
  'stars.list',
  'conversations.list',
  'conversations.select',
  'tags.list',
  'notes.list',
  'search.find',
  'imports.list',
])

let machine: Machine
let node: Serving
let a: PlainHttp
let b: PlainHttp
let ids: Record<IdField, string>
let before: Content
beforeAll(async () => {
  machine = await warmMachine()
  node = await machine.serve()
  a = await signIn(node.link)
  const { did } = (await machine.done(['account', 'new', '--json', '--name', 'B'])).json()
  b = await signIn((await machine.done(['link', '--json', '--account', did])).json().link)
  expect([a.account, b.account]).toEqual([expect.stringMatching(/^did:key:/), did])

  const path = join(machine.folder, 'export.zip')
  await writeFile(path, await plantedChatgpt())
  for (const name of ['first.zip', 'second.zip']) {
    const run = await a.json('imports.upload', { name }, { body: await plantedChatgpt() })
    await importEnds(a, run.id)
  }
  const [{ id: conversation }] = await a.all('conversations.list')
  const [unit] = (await a.all('conversations.units', { conversation })).filter(({ file }) => file?.blob)
  await a.json('tags.add', { target: conversation, tag: 'mine' })
  await a.json('tags.add', { target: unit.message, tag: 'mine' })
  await a.json('stars.add', { target: unit.message })
  await a.json('positions.set', { conversation, index: 0 })
  const note = await a.json('notes.create', { target: conversation, text: 'mine' })
  const page = await a.json('imports.list', { limit: 1 })
  const { items } = await a.json('sessions.list')
  ids = {
    conversation,
    message: unit.message,
    leaf: unit.message,
    unit: unit.id,
    start: unit.id,
    note: note.id,
    import: page.items[0].id,
    cursor: page.next,
    session: items[0].id,
    device: (await a.json('account.get')).device.did,
    // A follows none
    node: `${'b'.repeat(25)}a`,
    blob: unit.file.blob,
    pairing: (await a.json('pairings.create')).pairing,
    target: conversation,
    lastEventId: '1',
  }
  before = await contentOf(a)
})
afterAll(() => machine?.[Symbol.asyncDispose]())

const isSocial = (name: string, { input }: Method) =>
  (name.startsWith('feed.') && Object.keys(input.shape).length > 0) ||
  (name !== 'search.find' && socialFields.some((field) => field in input.shape))
const taking = Object.entries<Method>(api)
  .filter(
    ([name, method]) =>
      method.callers === 'session' &&
      !isSocial(name, method) &&
      // Pages and streams of the caller's own data.
      !/^(activities|calls|chats|circles|consents|domains|live|notifications|people|presence|reports|requests|shares|tunnel)\./.test(
        name,
      ) &&
      name !== 'assistant.activity' &&
      Object.keys(method.input.shape).some((field) => (idFields as readonly string[]).includes(field)),
  )
  .map(([name]) => name as keyof Api)

describe('isolation of two accounts on one node', () => {
  it('has a test case in this file for every API method that takes an id, apart from the listed exceptions', () => {
    for (const [name, method] of Object.entries<Method>(api)) {
      if (method.callers === 'open') continue
      for (const field of Object.keys(method.input.shape))
        expect.soft([...otherFields, ...idFields, ...socialFields].includes(field), `${name}: ${field}`).toBe(true)
    }
    // a listing's cursor and the position of hints are no names of anything: they are tried where they could tell something;
    // and any key may be let into one's own account
    // The agent methods and `imports.restore-deleted` are for the operator alone, which hosting.test.ts checks.
    expect(taking.filter((name) => !inputs[name]).sort()).toEqual([
      'agents.continue',
      'agents.set-up',
      'devices.grant',
      'events.stream',
      'hosting.accounts',
      'imports.restore-deleted',
      'sync.exchange',
      'sync.heads',
      'sync.stream',
    ])
  })

  it.each(taking.filter((name) => inputs[name]))(
    'answers 404 or an empty list when one account passes the other account’s id to the API method %s',
    async (name) => {
      for (const input of inputs[name]?.(ids) ?? []) {
        const answer = await b.ask(name, input)
        const text = await answer.text()
        expect(text).not.toContain(plantsOf('chatgpt')['prose'])
        if (listings.has(name) && answer.status === 200) expect(JSON.parse(text).items, JSON.stringify(input)).toEqual([])
        else {
          expect({ input, status: answer.status }).toEqual({ input, status: 404 })
          expect(['not-found', 'blob-not-found']).toContain(JSON.parse(text).code)
        }
        // The same request succeeds for the owner, so the account is what caused the refusal.
        if (api[name].http.startsWith('GET ')) expect((await a.ask(name, input)).status, JSON.stringify(input)).toBe(200)
      }
    },
  )

  it('gives the same response for an id that belongs to the other account as for an id that does not exist', async () => {
    const nobody = {
      ...ids,
      conversation: 'a'.repeat(26),
      note: 'a'.repeat(26),
      import: 'a'.repeat(26),
      session: 'a'.repeat(26),
      pairing: 'a'.repeat(26),
      device: newDid(),
      node: 'a'.repeat(26),
      message: `${'a'.repeat(26)}-${'a'.repeat(13)}`,
      unit: `${'a'.repeat(26)}-${'a'.repeat(13)}-0`,
      blob: `bafkrei${'a'.repeat(52)}`,
    }
    for (const name of taking) {
      for (const [n, input] of (inputs[name]?.(nobody) ?? []).entries()) {
        const other = inputs[name]?.(ids)[n]
        const [none, theirs] = await Promise.all([b.ask(name, input), b.ask(name, other)])
        expect([name, theirs.status, await theirs.text()]).toEqual([name, none.status, await none.text()])
      }
    }
  })

  it('shows none of the first account’s data in the second account’s lists, searches, exports or event streams', async () => {
    for (const name of ['conversations.list', 'tags.list', 'notes.list', 'imports.list'] as const)
      expect((await b.json(name)).items, name).toEqual([])
    expect((await b.json('sessions.list')).items.length).toBe(1)
    expect((await b.json('pairings.list')).items).toEqual([])
    expect((await a.json('pairings.list')).items).toHaveLength(1)
    expect((await b.json('search.find', { q: plantsOf('chatgpt')['prose'] })).total).toBe(0)
    expect(await b.json('facets.get')).toEqual({ sources: [], models: [], projects: [], tags: [] })
    expect((await b.json('status.get')).account).toMatchObject({ did: b.account, conversations: 0, messages: 0 })
    expect((await b.json('storage.get')).search).toBe(0)
    expect((await b.bytes('export.get')).includes(plantsOf('chatgpt')['title'] ?? '?')).toBe(false)

    // Change hints reach only the account that changed.
    const leaving = new AbortController()
    const received: string[] = []
    const listening = (async () => {
      for await (const { data } of b.events('events.stream', { lastEventId: '0' }, { signal: leaving.signal })) {
        received.push(...data.types)
        if (data.types.includes('library.note-written')) break
      }
    })()
    // So do events, even when the request names a position in A's log.
    const { epoch, seq } = (await a.json('sync.exchange')).newCursor
    const streams = [{}, { lastEventId: `${epoch}.${seq}` }, { conversations: [ids.conversation] }].map((input) =>
      b.events('sync.stream', input, { signal: leaving.signal })[Symbol.asyncIterator](),
    )
    for (const stream of streams) expect((await stream.next()).value.data.events).toEqual([])
    await a.json('tags.add', { target: ids.conversation, tag: 'heard by A alone' })
    await a.json('tags.remove', { target: ids.conversation, tag: 'heard by A alone' })
    // B may create a note with an id that A also used.
    expect(await b.json('notes.create', { id: ids.note, text: 'B’s own' })).toMatchObject({ id: ids.note, text: 'B’s own' })
    expect((await a.json('notes.get', { note: ids.note })).text).toBe('mine')
    await listening
    const { events } = await b.json('sync.exchange')
    for (const stream of streams) expect((await stream.next()).value.data.events).toEqual(events.slice(-1))
    leaving.abort()
    expect(received).toEqual(['account.created', 'device.granted', 'library.note-written'])
  })

  it('neither returns nor stores the first account’s events when the second account names them in sync requests', async () => {
    const theirs = await a.json('sync.exchange')
    expect(theirs.events.length).toBeGreaterThan(5)
    const { newCursor: cursor, vectorClock } = theirs
    const own = await b.json('sync.exchange')
    expect(Object.keys(own.vectorClock)).not.toEqual(expect.arrayContaining(Object.keys(vectorClock)))
    const asked = await b.json('sync.exchange', { cursor, vectorClock, changes: theirs.events })
    expect(asked.events).toEqual(own.events)
    expect(asked.vectorClock).toEqual(own.vectorClock)
    expect(asked.rejected.map(({ change }: { change: number }) => change)).toEqual(
      theirs.events.map((_: unknown, n: number) => n),
    )
    // Asking for A's parts by their hashes fails too.
    const parts = theirs.events.flatMap(({ chunks }: { chunks: string[] }) => chunks).slice(0, 16)
    const digests = parts.map((part: string) => createHash('sha256').update(Buffer.from(part, 'base64url')).digest('base64url'))
    const wanted = { parts: digests, blobs: [{ blob: ids.blob, from: 0 }] }
    expect((await a.json('sync.fill', { wanted })).given).toMatchObject({ parts, blobs: [{ blob: ids.blob }] })
    expect((await b.json('sync.fill', { wanted })).given).toEqual({ parts: [], blobs: [] })
    const scope = { conversations: [ids.conversation] }
    expect((await a.json('sync.parts', { scope })).parts.length).toBeGreaterThan(0)
    expect((await b.json('sync.parts', { scope })).parts).toEqual([])
    const scoped = await b.json('sync.exchange', { scope })
    expect(scoped.vectorClock).toEqual(own.vectorClock)
    for (const [device, seq] of Object.entries(vectorClock)) {
      expect((await b.json('sync.heads', { device, seq })).heads).toEqual([])
      expect((await a.json('sync.heads', { device, seq })).heads).toHaveLength(1)
    }
  })

  it('leaves the first account’s data unchanged after the second account has tried to edit and delete that data by id', async () => {
    expect(await contentOf(a)).toEqual(before)
    expect((await a.json('imports.list')).items.map(({ state }: { state: string }) => state)).toEqual(['done', 'done'])
    expect((await a.ask('account.get')).status).toBe(200)
  })

  it('gives a conversation a different id in each account when both accounts import the same export', async () => {
    const run = await b.json('imports.upload', { name: 'mine.zip' }, { body: await plantedChatgpt() })
    await importEnds(b, run.id)
    const [{ id }] = await b.all('conversations.list')
    expect(id).not.toBe(ids.conversation)
    expect((await b.ask('conversations.get', { conversation: ids.conversation })).status).toBe(404)
    // Identical bytes give the same file id, but each account has its own copy.
    expect((await b.ask('blobs.get', { blob: ids.blob })).status).toBe(200)
    await b.json('conversations.delete', { conversation: id })
    expect((await b.ask('blobs.get', { blob: ids.blob })).status).toBe(404)
    expect((await a.ask('blobs.get', { blob: ids.blob })).status).toBe(200)
  })
})

it('answers 404 for another account’s circles, chats, shares, posts and tokens', async () => {
  await a.json('profile.set', { handle: 'ann' })
  await b.json('profile.set', { handle: 'ben' })
  const { did: third } = (await machine.done(['account', 'new', '--json'])).json()
  await machine.done(['profile', 'set', '--handle', 'cat', '--account', third])
  const circle = (await a.json('circles.create', { name: 'Private', visibility: 'secret' })).id
  const share = (await a.json('shares.create', { comment: 'For members', policy: { circles: [circle] } })).id
  const chat = (await a.json('chats.open', { who: third })).id
  const message = (await a.json('chats.send', { chat, text: 'Hello' })).id
  const token = (await a.json('tokens.create', { name: 'Script' })).id
  const uploader = (await a.json('tokens.create', { name: 'Server', scopes: ['upload'] })).id
  await a.json('uploads.allow', { token: uploader, assistants: false })
  const project = (await a.json('projects.create', { name: 'Mine' })).id
  const theirs: Record<string, unknown> = { circle, share, chat, token, project, post: share, id: share }
  const rest: Record<string, unknown> = {
    message,
    who: third,
    name: 'taken',
    text: 'taken',
    role: 'member',
    index: 0,
    answer: 'granted',
    level: 'none',
    emoji: '👍',
  }

  const special: Record<string, Record<string, unknown>> = {
    'chats.send': { chat, text: 'taken' },
    'circle-moderation.options': { circle, person: third },
    'circle-moderation.dismiss': { circle, report: share },
    'uploads.allow': { token: uploader, assistants: true },
    'uploads.undo': { token: uploader },
    'uploads.changes': { token: uploader, since: 0 },
    'servers.add-person': { circle, device: ids.device },
    'shares.invite': { items: [ids.conversation] },
    'shares.file': { items: [ids.conversation] },
    'shares.create': { items: [ids.conversation], policy: { public: true } },
  }
  const cases = Object.entries<Method>(api).flatMap(([name, method]) => {
    if (method.callers !== 'session' || !isSocial(name, method)) return []
    // These are about other accounts' public posts. See recent-posts.test.ts and moderation.test.ts.
    if (name === 'feed.fetch-recent' || name === 'reports.take-down') return []
    // Only the operator may invite, which hosting.test.ts checks. Parts that are not found are left out, which is checked below.
    if (name === 'hosting.create-invite' || name === 'shares.describe-parts') return []
    const input = Object.entries(method.input.shape).flatMap(([field, schema]) => {
      if (field in theirs) return [[field, theirs[field]]]
      return schema.safeParse(undefined).success ? [] : [[field, rest[field]]]
    })
    return [[name, special[name] ?? Object.fromEntries(input)] as [keyof Api, Record<string, unknown>]]
  })
  expect(cases.length).toBeGreaterThan(40)
  cases.push(
    ['projects.work', { project }],
    ['memory.set-note', { project, text: 'Mine now' }],
    ['projects.blame', { project, path: 'a.ts', text: 'const a = 1' }],
    ['projects.activity', { project, until: 0 }],
    ['offers.skip', { conversations: [ids.conversation] }],
    ['shares.file', { share: theirs['share'] }],
  )
  for (const [name, input] of cases) {
    const answer = await b.ask(name, input)
    const body = await answer.json()
    if (answer.status === 200 && name.endsWith('.list')) expect.soft(body.items, name).toEqual([])
    else expect.soft([answer.status, body.code], name).toEqual([404, 'not-found'])
  }
  expect((await b.json('shares.describe-parts', { items: [ids.conversation] })).items).toEqual([])
  const inCircle = { q: 'members', circle: [circle] }
  expect([(await a.json('search.find', inCircle)).total, (await b.json('search.find', inCircle)).total]).toEqual([1, 0])
  expect((await b.ask('related.list', { conversation: ids.conversation })).status).toBe(404)
  expect(await a.json('circles.get', { circle })).toMatchObject({ name: 'Private' })
  expect(await a.json('shares.get', { share })).toMatchObject({ state: 'active' })
  expect((await a.json('chats.messages', { chat })).items).toMatchObject([{ text: 'Hello' }])
  expect((await a.json('tokens.list')).items).toHaveLength(2)
})
