/** The library's home and list. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { DAY } from '../../node-core/contract/durations.ts'
import { siteReplies } from '../kit/browser/chat-sites.ts'
import { forTest, testFolder } from '../kit/cleanup.ts'
import { fill, openApp, press, screen, shows, user, waitFor } from '../kit/dom/app.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { claudeSession, importFile } from '../kit/social/sessions.ts'

/** A node that imported one session for each prompt. */
async function nodeWith(...prompts: string[]) {
  const node = forTest(await socialNode())
  const home = mkdtempSync(join(tmpdir(), 'vivim-library-'))
  onTestFinished(() => rmSync(home, { recursive: true }))
  for (const prompt of prompts) claudeSession(home).turn(prompt, 'Done.')
  await importFile(node, join(home, '.claude', 'projects'))
  return node
}

it('says how to update a source that has brought nothing for weeks', async () => {
  await openApp(await nodeWith('Fix the cart'), '/', {
    async intercept(route, send) {
      if (!route.includes('/sources')) return await send()
      const sources = await (await send()).json()
      for (const source of sources.items) source.last -= 30 * DAY
      return Response.json(sources)
    },
  })
  await shows('Nothing from Claude Code for 4 weeks. If you still use it')
})

it('brings in a downloaded export from the notice, and continues one of its chats', async () => {
  const home = testFolder()
  mkdirSync(join(home, 'Downloads'))
  const node = forTest(await socialNode({ home }))
  const chat = (n: number, count: number) => ({
    ...siteReplies.chatgpt(count),
    conversation_id: `0a1b2c3d-0000-4000-8000-00000000000${n}`,
  })
  writeFileSync(join(home, 'conversations.json'), JSON.stringify([chat(1, 2), chat(2, 2)]))
  await importFile(node, join(home, 'conversations.json'))
  await openApp(node, '/', {
    async intercept(route, send) {
      if (!route.includes('/sources')) return await send()
      const sources = await (await send()).json()
      for (const source of sources.items) source.last -= 8 * DAY
      return Response.json(sources)
    },
  })
  await shows('Nothing from ChatGPT for a week.')
  await shows('saves new chats without another export')
  await press('Get the new chats')
  await press('Watch Downloads')
  await shows('you only need to download the export')
  writeFileSync(join(home, 'Downloads', 'conversations.json'), JSON.stringify([chat(1, 2), chat(2, 4), chat(3, 6), chat(4, 2)]))
  await shows('2 new, 1 continued', screen.getByRole('dialog'))

  const [newest] = (await node.call('conversations.list', {})).items
  await openApp(node, `/c/${newest.id}`)
  const original = await screen.findByRole<HTMLAnchorElement>('link', { name: 'Continue in ChatGPT' })
  expect(original.href).toBe(`https://chatgpt.com/c/${chat(3, 6).conversation_id}`)
  await press('Continue in another assistant')
  // What came from Downloads is closed to assistants until the user says otherwise.
  await press('Let assistants read', await screen.findByRole('dialog'))
  await press('Copy as a prompt')
  expect(await navigator.clipboard.readText()).toContain('chatgpt message 5')
  expect(screen.queryByRole('button', { name: 'Codex' })).toBeNull()
})

it.each([
  [[], 'Pictures and files that are left out: 1'],
  [[{ id: 'file-AbCdEfGhIjKlMnOpQrStUv', name: 'lease.pdf' }], 'Files that are left out (2): lease.pdf, …'],
])('counts a left-out picture that has no name in the Continue dialog, without its id: %j', async (attachments, shown) => {
  const node = forTest(await socialNode())
  const picture = { content_type: 'image_asset_pointer', asset_pointer: 'sediment://file_000000001234abcd1234abcd1234abcd' }
  const content = { content_type: 'multimodal_text', parts: [picture, 'What is this?'] }
  const message = { id: 'a', author: { role: 'user' }, content, metadata: { attachments } }
  const mapping = { a: { id: 'a', parent: null, children: [], message } }
  const path = join(testFolder(), 'conversations.json')
  writeFileSync(path, JSON.stringify([{ id: 'door', title: 'A door', current_node: 'a', mapping }]))
  await importFile(node, path)
  await openApp(node, `/c/${(await node.call('conversations.list', {})).items[0]?.id}`)
  await press(/^Continue/)
  await shows(shown, await screen.findByRole('dialog'))
})

it('asks for the list before the home’s sections and the sources', async () => {
  const asked: string[] = []
  await openApp(await nodeWith('Fix the cart'), '/', {
    intercept(route, send) {
      asked.push(...(/\b(?:conversations|positions|sources)\b/.exec(route) ?? []))
      return send()
    },
  })
  await expect.poll(() => [...new Set(asked)]).toEqual(['conversations', 'positions', 'sources'])
})

it('shows the shortcuts when “?” is pressed', async () => {
  await openApp(await nodeWith('Fix the cart'))
  await user.keyboard('?')
  await shows('Rename the conversation', await screen.findByRole('dialog'))
})

it('selects all that match beyond the loaded page, without the sessions that are folded away', async () => {
  await openApp(await nodeWith('ls', ...Array.from({ length: 70 }, (_, n) => `Fix bug ${n}`)))
  await press('List options')
  await press('Select')
  await press('Select all')
  await shows('70 selected')
  await press('Show test sessions and subagents')
  await press('Select all')
  await shows('71 selected')
})

it('leaves out the home’s sections that cannot be loaded, without an error', async () => {
  await openApp(await nodeWith('Fix the cart'), '/', {
    intercept: (route, send) => (/positions|stars|visits/.test(route) ? Promise.reject(new TypeError('Offline.')) : send()),
  })
  await screen.findByRole('region', { name: 'Projects' })
  expect(screen.queryByText('Starred passages')).toBeNull()
  expect(screen.queryByRole('alert')).toBeNull()
})

it('shows the older starred passages on their own page', async () => {
  const node = await nodeWith('Fix the cart', 'Fix the till')
  for (const { id: conversation } of (await node.call('conversations.list', {})).items)
    for (const { id } of (await node.call('conversations.units', { conversation })).items)
      await node.call('stars.add', { target: id })
  await openApp(node)
  const passages = await screen.findByRole('region', { name: 'Starred passages' })
  expect(passages.querySelectorAll('li')).toHaveLength(3)
  await user.click(screen.getByRole('link', { name: 'Show all' }))
  expect((await screen.findByRole('list', { name: 'Starred passages' })).children).toHaveLength(4)
})

describe('the list’s rows', () => {
  const titles = () =>
    [...document.querySelectorAll('[data-conversation]')].map((row) => /Chat \d+|Ferry/.exec(row.textContent)?.[0])
  const row = (title: string) => document.querySelectorAll<HTMLElement>('[data-conversation]')[titles().indexOf(title)]
  /** Chat 0 is the newest. */
  async function nodeWithChats(count: number) {
    const node = forTest(await socialNode())
    const path = join(testFolder(), 'conversations.json')
    const chat = (n: number) => ({ ...siteReplies.chatgpt(2 * (count - n)), conversation_id: `chat${n}`, title: `Chat ${n}` })
    writeFileSync(path, JSON.stringify(Array.from({ length: count }, (_, n) => chat(n))))
    await importFile(node, path)
    return node
  }

  it('begin with a starred chat that is beyond the first page', async () => {
    const node = await nodeWithChats(62)
    const oldest = (await node.call('conversations.list', { limit: 100 })).items.at(-1)
    await node.call('conversations.edit', { conversation: oldest.id, starred: true })
    await openApp(node, '/')
    await expect.poll(() => titles().slice(0, 2)).toEqual(['Chat 61', 'Chat 0'])
  })

  it('are selected as a range with Shift', async () => {
    await openApp(await nodeWithChats(5), '/')
    await user.keyboard('{Shift>}')
    for (const title of ['Chat 3', 'Chat 1']) await user.click(await waitFor(() => row(title) ?? expect.unreachable()))
    await user.keyboard('{/Shift}')
    expect(titles().filter((title) => row(title).ariaChecked === 'true')).toEqual(['Chat 1', 'Chat 2', 'Chat 3'])
  })

  it('are renamed and shared from their menu', async () => {
    await openApp(await nodeWithChats(1), '/')
    await press('Actions')
    await press('Rename')
    await fill(screen.findByRole('textbox', { name: 'Title' }), 'Ferry')
    await press('Save')
    await expect.poll(titles).toEqual(['Ferry'])
    await press('Actions')
    await press('Share')
    await shows('chatgpt message 0', await screen.findByRole('dialog'))
  })
})
