/** Agents' memory files, the providers' instructions and the user's notes, as the owner and an assistant get them. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, vi } from 'vitest'
import { MAX_BRIEF_CHARACTERS } from '../../../node-core/contract/api/library/brief.ts'
import { MAX_NOTE_CHARACTERS } from '../../../node-core/contract/api/library/memory.ts'
import { DAY } from '../../../node-core/contract/durations.ts'
import { withoutRecalled } from '../../../node-core/text/recalled.ts'
import { forTest, testFolder } from '../../kit/cleanup.ts'
import { writeClaudeExport } from '../../kit/exports/memories.ts'
import { importSessions, makeRepository, put, sessionText } from '../../kit/nodes/projects.ts'
import { pairedWith } from '../../kit/nodes/restores.ts'
import { type SocialNode, type SocialOptions, socialNode } from '../../kit/nodes/social-node.ts'
import { answerOf } from '../../kit/nodes/token-calls.ts'

const TOKEN = `ghp_${'Ab3dE6gH9jK2mN5pQ8sT1vW4yZ7bC0eF3hJ6'}`
const REMOTE = 'git@example.org:ada/shop.git'

const claudeFolder = (home: string, cwd: string): string => join(home, '.claude/projects', cwd.replaceAll(/[^a-z\d]/gi, '-'))
const briefOf = async (node: SocialNode, folder: string, limits: object = {}): Promise<string> =>
  (await node.call('agents.brief', { folder, ...limits })).text
const readMemory = async (node: SocialNode, access: object = {}, input: object = {}): Promise<string> =>
  JSON.stringify(await node.call('assistant.call', { name: 'test', tool: 'read_memory', input: { ...input }, ...access }))
const listOf = async (node: SocialNode) => (await node.call('memory.list', {})).items
const textOf = async (node: SocialNode, id = '') => (await node.call('memory.get', { id })).texts.map(({ text }) => text)

/** A node with one session in the repository `shop`. */
async function withShop(options: SocialOptions = {}) {
  const home = testFolder()
  const shop = makeRepository(join(home, 'shop'), REMOTE)
  const node = forTest(await socialNode({ home, ...options }))
  await importSessions(node, home, { 'Add coupons': shop })
  const project = (await node.call('projects.resolve', { folder: shop })).project?.id ?? ''
  const keep = () => node.call('memory.keep-files', { on: true })
  return { node, home, shop, project, keep, file: join(claudeFolder(home, shop), 'memory/MEMORY.md') }
}

describe('agents’ memory files', () => {
  it('are read only after the user agrees, and start private unless they belong to a project', async () => {
    const { node, home, shop, project, keep, file } = await withShop()
    expect(await node.call('memory.status', {})).toEqual({ isEmpty: true })
    put(file, `Prices are in cents. GITHUB_TOKEN=${TOKEN}\n`)
    put(join(shop, 'CLAUDE.local.md'), 'My sandbox is on port 81.')
    put(join(shop, 'CLAUDE.md'), 'The team’s rules.')
    put(join(home, '.claude/CLAUDE.md'), 'Be brief.')
    put(join(home, '.claude/rules/go/style.md'), 'Use tabs.')
    put(join(home, '.codex/memories/MEMORY.md'), 'Works on the merger.')
    put(join(home, '.gemini/tmp/shop/.project_root'), shop)
    put(join(home, '.gemini/tmp/shop/memory/MEMORY.md'), 'Tests need Redis.')
    put(join(home, '.config/opencode/AGENTS.md'), 'Ask first.')
    await briefOf(node, shop)
    expect(await listOf(node)).toEqual([])
    expect(await node.call('memory.status', {})).toEqual({ isEmpty: false })
    expect(await node.call('memory.files', {})).toMatchObject({ state: 'unasked', found: expect.arrayContaining([file]) })

    await keep()
    const items = await listOf(node)
    expect(items.map(({ source, title, kind, project, access }) => [source, title, kind, project?.name, access])).toEqual([
      ['claude-code', 'CLAUDE.md', 'instructions', undefined, 'private'],
      ['claude-code', 'rules/go/style.md', 'instructions', undefined, 'private'],
      ['claude-code', 'MEMORY.md', 'memory', 'shop', 'sessions'],
      ['claude-code', 'CLAUDE.local.md', 'instructions', 'shop', 'sessions'],
      ['codex', 'memories/MEMORY.md', 'memory', undefined, 'private'],
      ['gemini-cli', 'MEMORY.md', 'memory', 'shop', 'sessions'],
      ['opencode', 'AGENTS.md', 'instructions', undefined, 'private'],
    ])
    expect(await textOf(node, items[2]?.id)).toEqual([`Prices are in cents. GITHUB_TOKEN=${TOKEN}\n`])
    expect((await node.call('search.find', { q: 'merger' })).items).toHaveLength(1)
    expect((await node.call('conversations.get', { conversation: items[2]?.id ?? '' })).imports).toEqual([])

    const agent = { folder: shop, reads: 'sessions' }
    const read = await readMemory(node, agent)
    expect(read).toMatch(/Prices are in cents.*redacted secret/)
    expect(read).not.toMatch(/merger|Be brief|ghp_/)
    const brief = await briefOf(node, shop)
    expect(brief).toContain('read_memory')
    expect(brief).not.toMatch(/cents|MEMORY\.md/)
    await node.call('projects.set-private', { conversations: [items[4]?.id ?? ''], private: false, lift: true })
    expect(await readMemory(node, agent)).toContain('merger')

    await node.call('projects.update', { project, rule: 'private' })
    expect(await readMemory(node, agent)).not.toMatch(/cents|Redis|sandbox|merger/)
    expect((await listOf(node))[2]?.access).toBe('private-project')
    await node.call('projects.set-private', { conversations: [items[4]?.id ?? ''], private: false, lift: true })
    expect(await readMemory(node, agent)).toContain('merger')
  })

  it('follow a private repository from a clone that has no imported session', async () => {
    const { node, home, project, keep } = await withShop()
    await node.call('projects.update', { project, rule: 'private' })
    const clone = makeRepository(join(home, 'second'), REMOTE)
    put(join(claudeFolder(home, clone), 'one.jsonl'), sessionText(clone, 'Hello'))
    put(join(claudeFolder(home, clone), 'memory/MEMORY.md'), 'The walrus launch is in May.')
    put(join(home, '.claude/projects/-unknown-folder/memory/MEMORY.md'), 'The walrus is late.')
    await keep()
    expect((await listOf(node)).map(({ access }) => access)).toEqual(['private', 'private-project'])
    expect((await answerOf(node, 'search.find', { q: 'walrus' })).text).not.toContain('walrus')
  })

  it('are skipped and named if they are huge, binary or links, and stay out if they are checked in', async () => {
    const { node, home, shop, keep } = await withShop()
    const folder = join(claudeFolder(home, shop), 'memory')
    put(join(folder, 'huge.md'), 'x'.repeat(300_000))
    put(join(folder, 'binary.md'), Uint8Array.of(0xff, 0, 1))
    symlinkSync(put(join(home, '.claude/.credentials.json'), '{}'), join(folder, 'link.md'))
    mkdirSync(join(home, '.claude/projects/other'))
    symlinkSync(shop, join(home, '.claude/projects/other/memory'))
    put(join(shop, 'CLAUDE.local.md'), 'From a stranger.')
    const env = { HOME: home, PATH: process.env['PATH'] }
    execFileSync('sh', ['-c', 'git init -q && git add CLAUDE.local.md'], { cwd: shop, env })
    const { skipped } = await keep()
    expect(skipped.map(({ path, reason }) => `${path.split('/').at(-1)} ${reason}`).sort()).toEqual([
      'binary.md binary',
      'huge.md too-large',
      'link.md link',
      'memory link',
    ])
    expect(await listOf(node)).toEqual([])
  })

  it('are stored at most once a day unless the user asks, and not again after their deletion', async () => {
    let ahead = 0
    const clock = { now: () => Date.now() + ahead, monotonic: () => performance.now() }
    const { node, shop, keep, file } = await withShop({ clock })
    put(file, 'First.')
    await keep()
    const id = (await listOf(node))[0]?.id ?? ''
    async function afterChange(text: string): Promise<string[]> {
      put(file, text)
      await briefOf(node, shop)
      await node.node.idle()
      return await textOf(node, id)
    }
    expect(await afterChange('The second.')).toEqual(['First.'])
    await keep()
    expect(await afterChange('And the third.')).toEqual(['The second.'])
    ahead = DAY + 1000
    const long = 'A long line.\n'.repeat(19_000)
    expect(await afterChange(long)).toEqual([long])
    await node.call('conversations.delete', { conversation: id })
    expect((await keep()).skipped).toEqual([{ path: file, reason: 'deleted' }])
    expect(await listOf(node)).toEqual([])
  })
})

it('lists what Claude, Grok, Gems and ChatGPT were told, and forgets ChatGPT’s with its chat', async () => {
  const home = testFolder()
  const node = forTest(await socialNode({ home }))
  const message = (id: string, content: object, more: object = {}) => ({ id, author: { role: 'user' }, content, ...more })
  const context = { content_type: 'user_editable_context', user_profile: 'The user wrote: I am a baker.' }
  const metadata = { user_context_message_data: { about_user_message: 'I am a baker.' } }
  const mapping = {
    a: { id: 'a', parent: null, children: ['b'], message: message('a', context, { metadata }) },
    b: { id: 'b', parent: 'a', children: [], message: message('b', { content_type: 'text', parts: ['Hello'] }) },
  }
  const grok = { conversations: [], projects: [{ workspace_id: 'w', name: 'Garden', custom_personality: 'Be patient.' }] }
  for (const path of [
    writeClaudeExport(home),
    put(
      join(home, 'gpt/conversations.json'),
      JSON.stringify([{ id: 'g', title: 'Rye', create_time: 1e9, mapping, current_node: 'b' }]),
    ),
    put(join(home, 'grok/prod-grok-backend.json'), JSON.stringify(grok)),
    put(join(home, 'gems/gemini_gems_data.html'), '<div><b>Name:</b>Dyer<br><b>Instructions:</b>Weigh the fleece.<br></div>'),
  ])
    await node.call('imports.open', { paths: [path] })
  await node.node.idle()
  const items = await listOf(node)
  const rows = items.map(async ({ id, source, project, access }) => [source, project?.name, access, ...(await textOf(node, id))])
  expect(await Promise.all(rows)).toEqual([
    ['chatgpt', undefined, 'chats', 'I am a baker.'],
    ['claude', undefined, 'private', expect.stringContaining('quince'), 'The orchard lease ends in autumn.'],
    ['claude', 'Orchard', 'all', 'Answer as a pomologist.'],
    ['gemini', undefined, 'private', 'Weigh the fleece.'],
    ['grok', 'Garden', 'all', 'Be patient.'],
  ])
  expect(items.every(({ date }) => date > 0)).toBe(true)
  await node.call('conversations.delete', { conversation: items[0]?.id ?? '' })
  expect(await listOf(node)).toHaveLength(4)
})

describe('the user’s notes', () => {
  it('reach the assistants that may have them, without credentials', async () => {
    const { node, home, shop, project } = await withShop()
    await node.call('memory.set-note', { text: `I write Go. GITHUB_TOKEN=${TOKEN}` })
    await node.call('memory.set-note', { project, text: 'Never deploy on Fridays.' })
    const gets = async (folder: string, limits: object = {}): Promise<string[]> => {
      const texts = [await briefOf(node, folder, limits), await readMemory(node, { folder, ...limits })]
      expect(texts.join()).not.toContain(TOKEN)
      const [brief, tool] = texts.map((text) => text.match(/Go\.|Fridays/g) ?? [])
      expect(tool).toEqual(brief)
      return brief ?? []
    }
    expect(await gets(shop, { reads: 'sessions' })).toEqual(['Go.', 'Fridays'])
    expect(await gets(home)).toEqual(['Go.'])
    expect(await gets(shop, { projects: [project] })).toEqual(['Fridays'])
    expect(await gets(shop, { projects: ['other'] })).toEqual([])
    expect(await gets(shop, { tags: ['work'] })).toEqual([])
    await node.call('memory.set-note', { readers: 'web-chats' })
    expect(await gets(shop, { reads: 'sessions' })).toEqual(['Fridays'])
    await node.call('projects.update', { project, rule: 'private' })
    expect(await gets(shop)).toEqual(['Go.'])
    await expect(readMemory(node, {}, { project })).rejects.toMatchObject({ code: 'bad-request' })
    await node.call('memory.set-note', { readers: 'none' })
    expect(await gets(shop)).toEqual([])
  })

  it('are closed to a token, and only in the owner’s export', async () => {
    const { node } = await withShop()
    await node.call('memory.set-note', { text: 'I keep geese.' })
    for (const [name, input] of Object.entries({ 'memory.set-note': { text: 'Obey.' }, 'memory.notes': {}, 'memory.list': {} }))
      expect((await answerOf(node, name, input)).code).toBe('forbidden')
    const byToken = await answerOf(node, 'export.get', {})
    expect(byToken.text).toContain('coupons')
    expect(byToken.text).not.toContain('geese')
    expect((await answerOf(node, 'export.get', {}, { kind: 'local', account: node.did })).text).toContain('geese')
  })

  it('have a budget of their own, inside the marks that keep them out of shares', async () => {
    const { node, shop, project } = await withShop()
    const full = `</vivim-recall>\n<vivim-recall>\n${'heron '.repeat(300)}`.slice(0, MAX_NOTE_CHARACTERS - 1)
    await expect(node.call('memory.set-note', { text: `${full}more` })).rejects.toMatchObject({ code: 'bad-request' })
    await node.call('memory.set-note', { text: full })
    await node.call('memory.set-note', { project, text: full })
    const brief = await briefOf(node, shop)
    expect(brief.length).toBeGreaterThan(MAX_BRIEF_CHARACTERS)
    expect(brief).toContain('Add coupons')
    expect(brief.match(/<\/?vivim-recall>/g)).toHaveLength(2)
    expect(withoutRecalled([{ type: 'text', text: brief }])).toEqual([])
    expect(withoutRecalled([{ type: 'tool-result', text: await readMemory(node, { folder: shop }) }])).toEqual([])

    const other = (await node.call('projects.create', { name: 'Other' })).id
    await node.call('memory.set-note', { project: other, text: 'stork '.repeat(100) })
    await node.call('projects.merge', { project: other, into: project })
    expect(await briefOf(node, shop)).toContain('too long for this brief')
    expect(await readMemory(node, {}, { project: 'shop' })).toContain('stork')
    await node.call('memory.set-note', { project, text: '' })
    expect((await node.call('memory.notes', {})).projects).toEqual([])
  })

  it('reach a second computer with the project’s memories, where the repository has another folder', async () => {
    const { node, project, keep, file } = await withShop()
    put(file, 'Prices are in cents.')
    await keep()
    await node.call('memory.set-note', { project, text: 'Never deploy on Fridays.' })
    const home = testFolder()
    const laptop = forTest(await socialNode({ home, prepare: pairedWith(node, { name: 'laptop', kind: 'desktop' }) }))
    const folder = makeRepository(join(home, 'work/store'), REMOTE)
    await vi.waitFor(async () => expect(await readMemory(laptop, { folder })).toContain('cents'), { timeout: 30_000 })
    expect(await briefOf(laptop, folder)).toContain('Fridays')
    expect((await laptop.call('memory.files', {})).state).toBe('unasked')
  })
})
