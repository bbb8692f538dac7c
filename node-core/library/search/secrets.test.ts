import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { sized } from '../../../tests/kit/soak.ts'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import type { Conversation, Part } from '../../contract/content.ts'

const text = (words: string): Part => ({ type: 'text', text: words })
const chat = (key: string, title: string, ...parts: Part[]): Conversation => ({
  source: 'chatgpt',
  key,
  title,
  updated: 1_700_000_000_000,
  messages: parts.map((part, at) => ({
    id: `${at}`,
    parent: at > 0 ? `${at - 1}` : null,
    role: part.type === 'tool-result' ? 'tool' : at % 2 ? 'assistant' : 'user',
    time: 1_700_000_000_000 + at * 1000,
    parts: [part],
  })),
})

/** Credentials of the same shape. The passwords are letters only, so that typos and stems reach them. */
const right = { token: 'd8f3k2m9x7q1w5z4r6t0b3n8v2c7', password: 'marmalading', key: 'p4ssw0rdzq81', inTitle: 'd7x9k2m4q8w1z5r3' }
const wrong = {
  token: 'c1g5h7j2y9u4e6a8s3l0o5i7p9f2',
  password: 'tortellining',
  key: 'l3tm31nqz472',
  inTitle: 'v2b6n8j3h5g7f9s1',
}

const libraryWith = ({ token, password, key, inTitle }: typeof right): Conversation[] => [
  chat(
    'env',
    'Deploy the shop',
    text('the deploy fails, look at the settings'),
    { type: 'tool-result', text: `HOST=shop.example\nDB_PASSWORD="${password}"\nDEBUG=true\nAPI_TOKEN=${token}` },
    text('the database settings look fine'),
    ...Array.from({ length: 5 }, (_, n) => text(`curl -H "Authorization: Bearer ${token}" deploy step ${n}`)),
  ),
  chat('call', 'Database login', text('connect to the database'), {
    type: 'tool-call',
    name: 'connect',
    input: { host: 'shop', password: key },
  }),
  chat('flag', `Why is API_KEY=${inTitle} refused`, text(`mysql -u shop -p${key} fails to deploy`)),
  chat('plain', 'Marmalade', text('marmalade for the shop'), text('a secret recipe, redacted by nobody'), text('deploy the jam')),
  ...Array.from({ length: 4 }, (_, n) => chat(`other ${n}`, `Notes ${n}`, text(`deploy the database ${'soon '.repeat(n)}`))),
]

async function storeWith(secrets: typeof right): Promise<TestStore> {
  const store = await testStore()
  const [first, ...rest] = libraryWith(secrets)
  await store.import(rest)
  await store.import(first ? [first] : [])
  await store.call('notes.create', { text: `shop login\npassword: ${secrets.key}` })
  return store
}

async function pagesOf(store: TestStore, input: { q: string }) {
  const pages = [await store.call('search.find', { withoutSecrets: true, ...input })]
  for (const { next: cursor } of pages)
    if (cursor) pages.push(await store.call('search.find', { withoutSecrets: true, ...input, cursor }))
  return pages
}

const names = fc.constantFrom(...(Object.keys(right) as (keyof typeof right)[]))
const common = fc.constantFrom('deploy', 'database', 'shop', 'settings', 'secret', 'redacted', 'bearer', 'marmalade', 'p', 'the')
const options = fc.record({
  prefix: fc.boolean(),
  nearest: fc.boolean(),
  perConversation: fc.boolean(),
  order: fc.constantFrom('rank', 'newest'),
  limit: fc.constantFrom(2, 20),
})
/** Ways to guess at a credential, of which the first `letters` are known. */
const guesses: ((secret: string, letters: number) => string)[] = [
  (secret) => secret,
  (secret) => `"${secret}"`,
  (secret) => `p${secret}`,
  (secret) => `${secret.slice(0, -1)}x`,
  (secret) => secret.replace(/ing$/, 'ed'),
  (secret, letters) => `${secret.slice(0, letters)}*`,
  (secret, letters) => secret.slice(0, letters),
  (secret, letters) => `API_TOKEN=${secret.slice(0, letters)}*`,
  (secret, letters) => `"bearer ${secret.slice(0, letters)}`,
]
const frames: ((guess: string, word: string, other: string) => string)[] = [
  (guess) => guess,
  (guess, word) => `${word} ${guess}`,
  (guess, word, other) => `${word} ${other} ${guess}`,
  (guess, word) => `${word} -${guess}`,
  (guess, word, other) => `${word} ${guess} -${other}`,
  (guess, word) => `${word} OR ${guess}`,
  (guess, word) => `Authorization: Bearer ${guess} ${word}`,
]
const frame = fc.tuple(fc.constantFrom(...frames), common, common)

it('gives an assistant the same answers whatever the credentials in the library are', async () => {
  await using one = await storeWith(right)
  await using other = await storeWith(wrong)
  await fc.assert(
    fc.property(
      names,
      fc.constantFrom(...guesses),
      fc.integer({ min: 1, max: 10 }),
      frame,
      options,
      async (name, guess, letters, [around, ...words], rest) => {
        const input = { ...rest, q: around(guess(right[name], letters), ...words) }
        const pages = await pagesOf(one, input)
        expect(pages, input.q).toEqual(await pagesOf(other, input))
        for (const secret of Object.values(right))
          expect(JSON.stringify(pages).replaceAll(/"typed":"\w+/g, '')).not.toContain(secret.slice(0, 10))
      },
    ),
    { numRuns: sized(200, 5000) },
  )
})

it('gives an assistant the same answer for a right and a wrong guess at a credential', async () => {
  await using store = await storeWith(right)
  await fc.assert(
    fc.property(
      fc.constantFrom('token', 'key', 'inTitle'),
      fc.constantFrom(...guesses),
      fc.integer({ min: 2, max: 10 }),
      frame,
      options,
      async (name, guess, letters, [around, ...words], rest) => {
        const ask = (secrets: typeof right) => pagesOf(store, { ...rest, q: around(guess(secrets[name], letters), ...words) })
        expect(await ask(right)).toEqual(await ask(wrong))
      },
    ),
    { numRuns: sized(100, 2000) },
  )
})

it('does not match a password where it recurs without its label in the same conversation', async () => {
  await using store = await testStore()
  const bare = Array.from({ length: 4 }, (_, n) => text(`attempt ${n} with zq81horse7 was refused`))
  await store.import([chat('login', 'Login', ...bare, text('password: zq81horse7'))])
  for (const q of ['zq81horse7', 'zq8*', '"with zq81horse7"'])
    expect(await pagesOf(store, { q }), q).toEqual([{ items: [], next: null, total: 0 }])
  expect(await pagesOf(store, { q: 'attempt -zq81horse7' })).toEqual(await pagesOf(store, { q: 'attempt -zq81horse8' }))
})

it('does not match an unlabelled password in its conversation when other conversations have the same word', async () => {
  await using store = await testStore()
  const bare = Array.from({ length: 4 }, (_, n) => text(`attempt ${n} with zq81horse7 was refused`))
  const login = chat('login', 'Login', ...bare, text('password: zq81horse7'))
  await store.import([login, ...[1, 2, 3].map((n) => chat(`race ${n}`, 'Race', text(`with zq81horse7 in lane ${n}`)))])
  for (const perConversation of [false, true]) {
    const titles = async (q: string) =>
      (await pagesOf(store, { q, prefix: false, perConversation })).flatMap(({ items }) =>
        items.map(({ conversation }) => conversation?.title),
      )
    for (const q of ['zq81horse7', 'z*', '"with zq81horse7"']) expect(await titles(q), q).toEqual(['Race', 'Race', 'Race'])
    expect(await titles('attempt zq81horse7')).toEqual([])
    expect(await titles('attempt -zq81horse7')).toEqual(await titles('attempt -zq81horse8'))
  }
})

it('finds each credential for the user', async () => {
  await using store = await storeWith(right)
  for (const q of Object.values(right)) expect(JSON.stringify(await store.call('search.find', { q }))).toContain(q)
})

it('finds the words beside a credential for an assistant', async () => {
  await using store = await storeWith(right)
  const [page] = await pagesOf(store, { q: 'DB_PASSWORD debug' })
  expect(page?.items.map(({ snippet }) => snippet.text)).toEqual([
    'HOST=shop.example\nDB_PASSWORD="[redacted secret]"\nDEBUG=true\nAPI_TOKEN=[redacted secret]',
  ])
})

it('lists the same hits for an assistant as for the user where no credential is involved', async () => {
  await using store = await storeWith(right)
  for (const q of ['deploy -database', 'database', 'settings shop', '"the database" OR jam'])
    for (const perConversation of [false, true]) {
      const input = { q, prefix: false, nearest: true, perConversation }
      const ids = ({ items }: { items: { message?: string | undefined }[] }) => items.map(({ message }) => message)
      const pages = await pagesOf(store, { ...input, limit: 3 })
      expect(pages.flatMap(ids), q).toEqual(ids(await store.call('search.find', { ...input, limit: 50 })))
    }
})

it('does not let the words of conversations outside the filter decide whether a word is a typo', async () => {
  await using store = await testStore()
  const allowed = chat('allowed', 'Allowed', text('a coffee break'))
  await store.import([allowed, chat('private', 'Private', text('bread'), text('bread'), text('bread'))])
  const [page] = await pagesOf(store, { q: 'bread', conversation: store.idOf(allowed) })
  expect(page?.items[0]?.corrected).toEqual([{ typed: 'bread', found: 'break' }])
})

it.each<[string, (secret: string) => Part[]]>([
  [
    'a command’s whole output',
    (secret) => [
      { type: 'tool-call', name: 'Bash', id: 'a', input: { command: 'op read op://shop/x' } },
      { type: 'tool-result', id: 'a', text: secret },
    ],
  ],
  ['the reply to a question', (secret) => [text('What is the database password?'), text(secret)]],
  ['a value in numbered lines', (secret) => [{ type: 'tool-result', text: `  1\t- name: DB_PASSWORD\n  2\t  value: ${secret}` }]],
])('confirms no guess at %s, or where it recurs', async (_, partsOf) => {
  await using store = await testStore()
  const secret = right.token
  await store.import([chat('bare', 'Bare', text('deploy it'), ...partsOf(secret), text(`I tried ${secret} twice`))])
  expect((await store.call('search.find', { q: secret })).total).toBe(2)
  for (const guess of guesses)
    for (const around of frames)
      expect(await pagesOf(store, { q: around(guess(secret, 6), 'tried', 'twice') })).toEqual(
        await pagesOf(store, { q: around(guess(wrong.token, 6), 'tried', 'twice') }),
      )
})

it('finds a commit for an assistant whose command is in the message before', async () => {
  await using store = await testStore()
  const commit = '9fceb02d0ae598e95dc970b74767f19372d61af8'
  const call: Part = { type: 'tool-call', name: 'Bash', id: 'a', input: { command: 'git rev-parse HEAD' } }
  await store.import([chat('commit', 'Commit', text('which one?'), call, { type: 'tool-result', id: 'a', text: commit })])
  expect((await pagesOf(store, { q: commit }))[0]?.items.map(({ snippet }) => snippet.text)).toEqual([commit])
})
