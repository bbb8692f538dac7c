/** What an assistant gets from the MCP tools and from `continue`. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { removeCredentials } from '../../../node-core/library/redaction/index.ts'
import { briefMarks } from '../../../node-core/text/recalled.ts'
import { type SocialNode, socialNode } from '../../kit/nodes/social-node.ts'
import { claudeSession, importFile } from '../../kit/social/sessions.ts'

const token = 'ghp_Zk3Vb8Nw2Qx7Lm4Rt9Yc5Hd1Jf6Sg0PaEuXo'
const password = 'plum7-Orbit!x'
const pieces = [token.slice(4, 12), token.slice(-8), password]
const leaked = (value: unknown) => pieces.filter((piece) => JSON.stringify(value).includes(piece))

let ada: SocialNode
let home: string
beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'vivim-home-'))
  ada = await socialNode({ handle: 'ada', home })
})
afterAll(async () => {
  await ada.close()
  await rm(home, { recursive: true })
})

// biome-ignore lint/suspicious/noExplicitAny: a test reads what it expects.
const tool = (name: string, input: object, access = {}): Promise<any> =>
  ada.call('assistant.call', { name: 'test', tool: name as 'search', input: { ...input }, ...access })
const bash = (command: string, result: string) => ({ name: 'Bash', input: { command }, result })
function stored(write: (session: ReturnType<typeof claudeSession>) => void) {
  const session = claudeSession(home)
  write(session)
  return session.importInto(ada)
}
async function readAll(conversation: string, input = {}, access = {}) {
  const pages = [await tool('read_conversation', { conversation, ...input }, access)]
  while (pages.at(-1).next)
    pages.push(await tool('read_conversation', { conversation, ...input, cursor: pages.at(-1).next }, access))
  return pages
}

describe('credentials', () => {
  let conversation: string
  beforeAll(async () => {
    conversation = await stored((session) => {
      // The title is cut inside the token.
      session.turn(`Deploy:${'x'.repeat(50)},${token} please`, 'Looking.')
      session.turn(
        'Show the settings',
        'Read.',
        bash('cat /home/ada/app/.env', `BUCKET=pelican\nOWNER=ada@example.org\nDB_PASSWORD=${password}\nGITHUB_TOKEN=${token}`),
        bash(`curl -H "Authorization: Bearer ${token}" localhost`, 'ok'),
      )
      session.turn('Does the cormorant login work?', `The cormorant accepts ${password} now.`)
    })
    await ada.call('notes.create', { target: conversation as never, text: `The albatross key is ${token}` })
  })

  it('are removed from a conversation, while its paths and addresses stay', async () => {
    const pages = await readAll(conversation)
    expect(leaked(pages)).toEqual([])
    expect(JSON.stringify(pages)).toMatch(/cat \/home\/ada\/app\/\.env.*BUCKET=pelican.*ada@example\.org.*\[redacted secret\]/)
  })

  it.each(['pelican', 'Authorization', 'cormorant', 'albatross', 'Deploy'])(
    'are removed from the hits for “%s”',
    async (query) => {
      const found = await tool('search', { query })
      expect(found.items).not.toEqual([])
      expect(leaked(found)).toEqual([])
    },
  )

  it.each([
    [token, `${token.slice(0, -1)}Q`],
    [`${token.slice(4, 9)}*`, `${token.slice(4, 8)}Q*`],
    [`${token.slice(4, -1)}Q`, `QQQQ${token.slice(8, -1)}Q`],
    [`pelican -${token}`, `pelican -${token.slice(0, -1)}Q`],
  ])('get the same answer for the guesses “%s” and “%s”', async (right, wrong) => {
    expect(await tool('search', { query: right })).toEqual(await tool('search', { query: wrong }))
  })

  it('leave the name on the next line of a settings file', async () => {
    expect(await removeCredentials(['API_TOKEN=d8f3k2m9x7q1w5z4r6t0b3n8v2c7\nDB_PASSWORD="plum7-Orbit"'])).toEqual([
      'API_TOKEN=[redacted secret]\nDB_PASSWORD="[redacted secret]"',
    ])
  })

  it('are removed from a list’s titles and answers', async () => {
    const { items } = await tool('list_conversations', {})
    expect(items).toMatchObject([{ conversation, ended: 'The cormorant accepts [redacted secret] now.' }])
    expect(leaked(items)).toEqual([])
  })

  it('are removed from a continued session', async () => {
    for (const whole of [false, true])
      expect(leaked(await ada.call('continuations.prepare', { id: conversation, whole }))).toEqual([])
  })

  it('are returned if the user asks for them', async () => {
    expect(leaked(await readAll(conversation, {}, { showSecrets: true }))).toEqual(pieces)
    expect(leaked(await ada.call('continuations.prepare', { id: conversation, showSecrets: true }))).toEqual(pieces)
  })

  it('are removed from a hit that was found before a later turn labelled them', async () => {
    const session = claudeSession(home)
    session.turn('Does the gannet login work?', 'The gannet accepts quince42tart now.')
    await session.importInto(ada)
    const found = async () => JSON.stringify((await tool('search', { query: 'gannet' })).items)
    expect(await found()).toContain('quince42tart')
    session.turn('Show the settings', 'Read.', bash('cat .env', 'DB_PASSWORD=quince42tart'))
    await session.importInto(ada)
    expect(await found()).toContain('accepts [redacted secret]')
    expect(await found()).not.toContain('quince42tart')
  })

  it('are removed from a list that an assistant who may see them has just read', async () => {
    await stored((session) => session.turn(`Set DB_PASSWORD=${password} for the heron`, 'Done.'))
    const input = { outcomesOnly: true, limit: 20 }
    expect(leaked(await tool('list_conversations', input, { showSecrets: true }))).toContain(password)
    expect(leaked(await tool('list_conversations', input))).toEqual([])
  })

  it('are removed where a page or a shortened result would cut them in two', async () => {
    const filler = (length: number) => 'word '.repeat(length / 5)
    const id = await stored((session) => {
      session.turn(
        'Print',
        'Done.',
        bash('a', `${filler(23_975)}${token} end`),
        bash('b', `${filler(1925)}${token} ${filler(500)}`),
      )
    })
    const pages = await readAll(id)
    expect(pages).toHaveLength(2)
    expect(leaked([pages, await ada.call('continuations.prepare', { id })])).toEqual([])
  })

  it.each([
    ['sunflowerPie', /sunf/],
    ['xK9/mQ2+vB/7nR=aT4e/Zp', /xK9|7nR|aT4e/],
    ['Tr0ub(4dor;Zx)9q', /Tr0ub|4dor/],
    ['QwErTyUiOpAsDf12', /QwEr/],
  ])('are removed from titles, snippets and answers that repeat “%s” without its label', async (secret, piece) => {
    // The second answer is cut inside the password.
    for (const padding of ['', 'ok '.repeat(74)]) {
      const id = await stored((session) => {
        session.turn(`Connect with ${secret} now`, 'Read.', bash('cat .env', `DB_PASSWORD="${secret}"`))
        session.turn('And?', `${padding}bilby ${secret} works`)
      })
      const { items } = await tool('list_conversations', { limit: 50 })
      const listed = items.find((item: { conversation: string }) => item.conversation === id)
      const found = await tool('search', { query: 'bilby', conversation: id })
      expect([listed.title, found.items.length]).toEqual(['Connect with [redacted secret] now', 1])
      expect(JSON.stringify([listed.ended, found.items[0].text, found.items[0].ended])).not.toMatch(piece)
    }
  })

  it('are removed from a conversation that is too long for the calling thread', async () => {
    const id = await stored((session) => session.turn('Print', 'Done.', bash('a', `${'word '.repeat(30_000)}${token}`)))
    const pages = await readAll(id)
    expect(JSON.stringify(pages.at(-1))).toContain('word [redacted secret]')
  })

  it('fail the call if they cannot be checked', async () => {
    const long = ' '.repeat(150_000)
    const id = await stored((session) => session.turn('Print', `Start${long}${token}`))
    let isWaiting = true
    // Each of these takes its place in the thread's queue again as soon as it is free.
    const others = Array.from({ length: 32 }, async () => {
      while (isWaiting) await removeCredentials([long])
    })
    const failure = await tool('read_conversation', { conversation: id }).catch((error) => error)
    isWaiting = false
    await Promise.all(others)
    expect(failure).toMatchObject({ code: 'too-many-requests' })
  })
})

it('says when a document may differ from the original', async () => {
  const path = join(home, 'conversations.json')
  const text = 'Here it is.\n<antArtifact identifier="letter">\nDear Bo,'
  const message = { uuid: 'm', sender: 'assistant', text, created_at: '2024-07-01T00:00:00Z' }
  await writeFile(path, JSON.stringify([{ uuid: 'c', name: 'Letter', chat_messages: [message] }]))
  const [{ items }] = await readAll(await importFile(ada, path))
  expect(items.at(-1)).toMatchObject({ name: 'letter', warning: 'may differ from the original: the text stops early' })
})

it('refuses a period that ends before it starts', async () => {
  await expect(tool('list_conversations', { from: 'today', to: '7d' })).rejects.toMatchObject({ code: 'bad-request' })
})

describe('the tools', () => {
  let conversation: string
  beforeAll(async () => {
    conversation = await stored((session) => {
      session.turn(
        'The payment tests fail',
        'Two workers opened one file. I set a busy timeout.',
        bash('npm test -- payments', 'Error: SQLITE_BUSY: database is locked'),
        {
          name: 'Edit',
          input: { file_path: '/work/store.ts', old_string: 'open(a)', new_string: 'open(a, 5000)' },
          result: 'Updated',
        },
      )
      session.turn('Thanks', 'You are welcome.')
    })
  })

  it('give a hit’s date, project, source and link, and how its turn ended', async () => {
    const [hit] = (await tool('search', { query: 'SQLITE_BUSY' })).items
    expect(hit).toMatchObject({
      conversation,
      date: expect.stringMatching(/^202(5-12-31|6-01-01)$/),
      project: 'work',
      source: 'claude-code',
      link: `vivim://open/${conversation}/${hit.unit}`,
      ended: 'Two workers opened one file. I set a busy timeout.',
    })
  })

  it('give commands and edits', async () => {
    const { items } = await tool('read_conversation', { conversation })
    expect(items.filter(({ kind }) => kind === 'tool-call').map(({ text }) => text)).toEqual([
      'npm test -- payments',
      '/work/store.ts\n-open(a)\n+open(a, 5000)',
    ])
  })

  it('give only the talk on request, with each step as one line', async () => {
    expect((await tool('read_conversation', { conversation, talkOnly: true })).items.map(({ text }) => text)).toEqual([
      'The payment tests fail',
      'npm test -- payments',
      '/work/store.ts',
      'Two workers opened one file. I set a busy timeout.',
      'Thanks',
      'You are welcome.',
    ])
  })

  it.each(['search', 'list_conversations'])('filter “%s” by source and by day', async (name) => {
    const has = async (filters: object) =>
      JSON.stringify(await tool(name, { ...(name === 'search' && { query: 'payment' }), ...filters })).includes(conversation)
    expect(await has({ source: 'claude-code', from: '2025-12-31', to: '2026-01-01' })).toBe(true)
    expect([await has({ source: 'claude' }), await has({ from: 'yesterday' }), await has({ to: '2025-12-30' })]).toEqual([
      false,
      false,
      false,
    ])
  })

  it('filter by a project’s name in any letter case', async () => {
    expect((await tool('list_conversations', { project: 'WORK' })).items).toContainEqual(
      expect.objectContaining({ conversation }),
    )
  })

  it('name only the projects that the assistant may see when a project is unknown', async () => {
    const { id: diary } = await ada.call('library.capture', { text: 'Dear diary' })
    const { id: project } = await ada.call('projects.create', { name: 'Therapy' })
    await ada.call('projects.move', { conversations: [diary], project })
    const refusal = (name: string, access = {}) =>
      tool('list_conversations', { project: name }, access).catch(({ detail }) => detail)
    expect(await refusal('shop')).toMatch(/Therapy, work\.$/)
    expect(await refusal('Therapy', { projects: ['work'] })).toMatch(/projects: work\.$/)
    await ada.call('projects.update', { project, rule: 'private' })
    expect(await refusal('Therapy')).toBe(await refusal('shop'))
    expect(await refusal('shop')).toMatch(/projects: work\.$/)
  })

  it.each(['last week', '2026-02-30', '31.12.2026'])('name the valid forms for the date “%s”', async (from) => {
    await expect(tool('list_conversations', { from })).rejects.toMatchObject({ detail: expect.stringContaining('YYYY-MM-DD') })
  })

  it('keep a default page under 5,000 characters, with one hit for each conversation', async () => {
    const quoted = '"heron" '.repeat(100)
    const sessions = Array.from({ length: 11 }, () => claudeSession(join(home, 'many')))
    for (const session of [...sessions, ...sessions]) session.turn(quoted, `Yes, ${quoted}`)
    const run = { import: (await ada.call('imports.open', { paths: sessions.map(({ path }) => path) })).id }
    for await (const { event } of ada.client().events('imports.events', run)) if (event === 'done') break
    const found = await tool('search', { query: 'heron' })
    expect(new Set(found.items.map((hit) => hit.conversation)).size).toBe(5)
    for (const page of [found, await tool('list_conversations', {})]) expect(JSON.stringify(page).length).toBeLessThan(5000)
  })
})

describe('what VIVIM told an agent', () => {
  let conversation: string
  beforeAll(async () => {
    const { id } = await ada.call('library.capture', { text: 'My quetzal diary', title: 'Diary' })
    const result = JSON.stringify(await tool('read_conversation', { conversation: id }))
    await ada.call('conversations.delete', { conversation: id })
    conversation = await stored((session) =>
      session.turn(
        `${briefMarks.start}\n- The quetzal diary\n${briefMarks.end}\n\nWhat did I write?`,
        'Something private.',
        { name: 'read_conversation', input: { conversation: id }, result },
        bash(`vivim show ${id}`, 'My quetzal diary'),
        bash('ls', 'toucan.txt'),
      ),
    )
  })

  it('is not indexed', async () => {
    expect((await ada.call('search.find', { q: 'quetzal' })).items).toEqual([])
    expect((await ada.call('search.find', { q: 'toucan' })).items).toHaveLength(1)
  })

  it('is not recalled', async () => {
    const given = JSON.stringify([await readAll(conversation), await ada.call('continuations.prepare', { id: conversation })])
    expect([given.includes('quetzal'), given.includes('toucan'), given.includes('What did I write?')]).toEqual([
      false,
      true,
      true,
    ])
  })

  it('is not shared, even with everything included or when it is picked', async () => {
    const units = (await ada.call('conversations.units', { conversation: conversation as never })).items
    expect(units.filter(({ text }) => text.includes('quetzal'))).toHaveLength(3)
    for (const items of [[conversation], units.map(({ id }) => id)]) {
      const include = ['tools', 'system', 'reasoning', 'hidden']
      const shared = JSON.stringify((await ada.call('shares.preview', { items, include } as never)).content)
      expect([shared.includes('quetzal'), shared.includes('toucan')]).toEqual([false, true])
    }
  })
})
