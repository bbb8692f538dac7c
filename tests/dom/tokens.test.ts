/** The page of tokens: what each reads, what it has uploaded, and what it has read. */
import { beforeEach, expect, it } from 'vitest'
import { forTest } from '../kit/cleanup.ts'
import { done, fill, openApp, press, screen, shows, user, within } from '../kit/dom/app.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'
import { assistantReads, uploaderOn } from '../kit/nodes/uploads.ts'

let node: SocialNode
beforeEach(async () => {
  node = forTest(await socialNode())
})
const page = '/settings/api'
const tokens = async () => (await node.call('tokens.list', {})).items
async function create(button: string, more?: () => Promise<unknown>): Promise<void> {
  await openApp(node, page)
  await press(button)
  await fill(screen.findByRole('textbox', { name: 'Name' }), 'Mine')
  await more?.()
  await user.dblClick(screen.getByRole('button', { name: 'Create' }))
  await done()
}

it('creates a token that reads no messages by default', async () => {
  await create('New token')
  expect(await tokens()).toMatchObject([{ scopes: ['read'] }])
  expect(screen.queryByText(/^Reads (your direct|the secret)/)).toBeNull()
})

it.each(['New token', 'New upload token'])('refuses a name that another token has, under “%s”', async (button) => {
  await node.call('tokens.create', { name: 'Mine', scopes: ['read'], expires: null })
  await openApp(node, page)
  await press(button)
  await fill(screen.findByRole('textbox', { name: 'Name' }), 'Mine ')
  await press('Create')
  await shows('Another token has this name.')
  expect(await tokens()).toHaveLength(1)
})

it('says of a token that it reads messages and secret links', async () => {
  await create('New token', async () => {
    await user.selectOptions(screen.getByRole('combobox', { name: 'Permissions' }), '3')
    await user.click(screen.getByRole('checkbox', { name: /direct and group messages/ }))
  })
  await shows('Reads your direct and group messages')
  await shows('Reads the secret links of your shares')
})

it('warns of a limit to a tag that no conversation has', async () => {
  await create('New token', () => fill(screen.findByRole('textbox', { name: /^Limit to tags/ }), 'frut'))
  expect(within(screen.getByRole('dialog')).getByText(/No conversation is tagged frut/)).toBeTruthy()
})

it('shows a Shortcut’s address and header, with which an upload works', async () => {
  await create('New upload token')
  expect(await tokens()).toMatchObject([{ scopes: ['upload'], expires: null }])
  await user.click(await screen.findByText('From an iPhone’s share sheet'))
  const [url, authorization] = [await screen.findByText(/\/api\/v1\/uploads$/), screen.getByText(/^Bearer /)].map(
    (one) => one.textContent,
  )
  expect((await fetch(url, { method: 'POST', headers: { authorization }, body: 'A note' })).status).toBe(200)
  await shows('1 conversation')
})

it('opens a token’s uploads to assistants', async () => {
  const server = await uploaderOn(node)
  await server.send('Leeks in April')
  await openApp(node, page)
  await user.click(await screen.findByRole('checkbox', { name: 'Assistants can read them' }))
  await done()
  expect(await assistantReads(node, (await server.brought())[0].id)).toBe(true)
})

it('undoes the uploads of a revoked token', async () => {
  const server = await uploaderOn(node)
  await server.send('Leeks in April')
  await node.call('tokens.revoke', { token: server.id })
  await openApp(node, page)
  await shows('Its token is revoked, expired or on another computer.')
  await press('Undo all')
  await user.click(within(await screen.findByRole('alertdialog')).getByRole('button', { name: 'Undo all' }))
  await done()
  expect(await server.brought()).toEqual([])
  expect(screen.queryByRole('region', { name: 'Uploads' })).toBeNull()
})

it('leads from the activity to the conversation, which names its token', async () => {
  const server = await uploaderOn(node)
  await node.call('uploads.allow', { token: server.id, assistants: true })
  await server.send('Leeks in April')
  await assistantReads(node, (await server.brought())[0].id)
  await openApp(node, page)
  await user.click(
    await within(await screen.findByRole('region', { name: 'Assistant activity' })).findByRole('link', {
      name: 'Leeks in April',
    }),
  )
  await shows('Uploaded by Server')
})

it('saves a shared page as a snippet with its title', async () => {
  await openApp(node, `/import/paste?${new URLSearchParams({ title: 'Sowing leeks', text: 'https://plots.example/leeks' })}`)
  await press('Add to library')
  await expect
    .poll(async () => (await node.call('conversations.list', {})).items)
    .toMatchObject([{ source: 'vivim', title: 'Sowing leeks' }])
})
