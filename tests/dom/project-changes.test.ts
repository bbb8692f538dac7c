/** Moving conversations, Private, and a project's name and rule. */
import { join } from 'node:path'
import { beforeEach, expect, it } from 'vitest'
import { forTest, testFolder } from '../kit/cleanup.ts'
import { fill, hides, openApp, openSetting, press, screen, shows, user, waitFor, within } from '../kit/dom/app.ts'
import { importSessions, makeRepository, put, titlesByProject } from '../kit/nodes/projects.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'

let node: SocialNode
let home: string
let diary: { id: never; project: string }
beforeEach(async () => {
  home = testFolder()
  node = forTest(await socialNode({ handle: 'alice', home }))
  const id = (await importSessions(node, home, { Monday: join(home, 'diary'), Cart: join(home, 'shop') })).Monday as never
  diary = { id, project: (await node.call('conversations.get', { conversation: id })).projectId ?? '' }
})

const dialog = () => screen.findByRole('dialog')
const sidebar = () => screen.findByRole('region', { name: 'Sidebar' })
const choose = async (label: string, option: string) =>
  user.selectOptions(await screen.findByRole('combobox', { name: label }), option)

it('moves the selected conversations into a new project', async () => {
  await openApp(node, '/')
  await press('List options')
  await press('Select')
  await press('Select all')
  await press('Move to a project')
  await press('New project', await dialog())
  await fill(screen.findByRole('textbox', { name: 'Name' }), 'Thesis')
  await press('Create')
  await press('Move')
  // Until the move is done, the dialog and the list of projects already show the name twice.
  await waitFor(() => expect(screen.queryByRole('dialog')).toBeNull())
  await shows(/Thesis.*Thesis/)
  expect(await titlesByProject(node)).toEqual([['Thesis', ['Cart', 'Monday']]])
})

it('closes the sidebar’s dialog once the new project is created', async () => {
  await openApp(node, '/')
  await press('New project', await sidebar())
  await fill(screen.findByRole('textbox', { name: 'Name' }), 'Thesis')
  await press('Create')
  await screen.findByRole('heading', { level: 1, name: 'Thesis' })
  expect(screen.queryByRole('dialog')).toBeNull()
})

it('shows in the open list what another program changed', async () => {
  await openApp(node, '/')
  await shows('Monday')
  await node.call('projects.update', { project: diary.project, name: 'Journal' })
  await shows('Journal')
  await node.call('projects.set-private', { conversations: [diary.id], private: true })
  await screen.findByRole('img', { name: 'Private' })
})

it('names a conversation’s shares before it becomes private, and then offers no sharing', async () => {
  const { id: share } = await node.call('shares.create', { items: [diary.id], title: 'My Monday', policy: { link: true } })
  await openApp(node, `/c/${diary.id}`)
  await press('Conversation options')
  await press('Make private')
  await shows('My Monday', await dialog())
  await press('Revoke these shares')
  await hides('My Monday', await dialog())
  await press('Make private', await dialog())
  await waitFor(() => expect(screen.queryByRole('dialog')).toBeNull())
  await waitFor(() => expect(screen.queryByRole('button', { name: 'Share' })).toBeNull())
  expect((await node.call('shares.get', { share })).state).toBe('revoked')
})

it('warns that a move lifts Private and widens a token that the app limited', async () => {
  await node.call('projects.update', { project: diary.project, rule: 'private' })
  await openSetting(node, 'New token')
  await press('New token')
  await fill(screen.findByRole('textbox', { name: 'Name' }), 'Shop agent')
  await user.click(await screen.findByText('Limit to projects (optional)'))
  await user.click(await screen.findByRole('checkbox', { name: 'shop' }))
  await press('Create')
  await shows('Only shop')
  await openApp(node, `/c/${diary.id}`)
  await press('Conversation options')
  await press('Move to a project')
  await choose('Project', 'shop')
  await shows(/This lifts Private.*can then read more conversations: Shop agent/)
  await shows('Assistants that you limited to a project can read whatever joins it.')
  await press('Lift Private', await dialog())
  await waitFor(async () => expect((await node.call('conversations.list', { private: true })).items).toEqual([]))
})

it('says that a move into a repository’s project opens a chat to assistants', async () => {
  await importSessions(node, home, { Oven: makeRepository(join(home, 'bakery')) })
  await openApp(node, `/c/${diary.id}`)
  await press('Conversation options')
  await press('Move to a project')
  await choose('Project', 'bakery')
  await shows(/can also read its web chats/)
  await choose('Project', 'shop')
  await shows(/can read whatever joins it/)
  await hides(/can also read its web chats/)
})

it('leads from the library to a project, which can be made private and merged', async () => {
  await openApp(node, '/')
  await user.click(await within(await sidebar()).findByRole('link', { name: 'diary' }))
  await press('Edit project')
  await user.click(await screen.findByRole('radio', { name: /^Private/ }))
  await shows('can still read them with “vivim show”')
  await press('Save')
  await waitFor(() => expect(screen.queryByRole('dialog')).toBeNull())
  await press('Merge')
  await choose('Merge into', 'shop')
  await press('Lift Private')
  await screen.findByRole('heading', { level: 1, name: 'shop' })
  expect(await titlesByProject(node)).toEqual([['shop', ['Cart', 'Monday']]])
})

it('asks for the name of a ChatGPT project', async () => {
  const message = { id: 'm', author: { role: 'user' }, content: { content_type: 'text', parts: ['Hello'] } }
  const chat = {
    id: 'c',
    title: 'Hello',
    gizmo_id: 'g-p-abc',
    current_node: 'm',
    mapping: { m: { id: 'm', message, children: [] } },
  }
  await node.call('imports.open', { paths: [put(join(home, 'conversations.json'), JSON.stringify([chat]))] })
  await node.node.idle()
  await openApp(node, '/')
  await user.click(await within(await sidebar()).findByRole('link', { name: 'Unnamed ChatGPT project' }))
  await fill(screen.findByRole('textbox', { name: /What is it called/ }), 'Garden')
  await press('Save')
  await screen.findByRole('heading', { level: 1, name: 'Garden' })
})

it('asks on the home whether a removed folder belongs to a private project', async () => {
  const { Tax } = await importSessions(node, home, { Tax: makeRepository(join(home, 'books')), Vat: join(home, 'books-vat') })
  const project = (await node.call('conversations.get', { conversation: Tax as never })).projectId ?? ''
  await node.call('projects.update', { project, rule: 'private' })
  await openApp(node, '/overview')
  await shows('Does this belong to the private project “books”?')
  await press('Let assistants read')
  await hides(/Does this belong/)
  expect((await node.call('conversations.list', { private: true })).items.map(({ title }) => title)).toEqual(['Tax'])
})
