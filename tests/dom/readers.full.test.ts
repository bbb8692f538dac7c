/** The screens that say which assistants can read the library, an import or a conversation. */
import { fireEvent } from '@testing-library/react'
import { beforeEach, expect, it } from 'vitest'
import { forTest, testFolder } from '../kit/cleanup.ts'
import { fill, hides, loaded, openApp, press, screen, shows, user, waitFor } from '../kit/dom/app.ts'
import { playDesktopApp } from '../kit/dom/desktop.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'
import { claudeSession } from '../kit/social/sessions.ts'

const readsAll = 'Codex can read everything that is not private'
let node: SocialNode
let home: string
beforeEach(async () => {
  home = testFolder()
  node = forTest(await socialNode({ home }))
})

const conversations = async () => (await node.call('conversations.list', {})).items
const addCodex = (reads?: 'sessions' | 'all') => node.call('agents.set-up', { target: 'codex', on: true, reads })
async function pasteChat(): Promise<void> {
  await fill(
    screen.findByRole('textbox', { name: /^Paste a share link/ }),
    'User: Is this mole harmless?\nAssistant: Show it to a doctor.',
  )
  await press('Add to library')
  await waitFor(async () => expect(await conversations()).toHaveLength(1))
}

it('names no reader on the Import page if there is none', async () => {
  await node.call('tokens.create', { name: 'Extension', scopes: ['add'] })
  await openApp(node, '/import')
  expect(screen.queryByRole('region', { name: 'Who can read what you import' })).toBeNull()
})

it('names each reader on the Import page by how much it can read', async () => {
  await addCodex('all')
  await node.call('agents.set-up', { target: 'cursor', on: true, reads: 'sessions' })
  await node.call('tokens.create', { name: 'Recipes', tags: ['food'] })
  await openApp(node, '/import')
  await shows(readsAll)
  await shows('Cursor can read coding sessions, but not web chats.')
  await shows('Recipes can read only certain tags or projects.')
})

it('makes a pasted chat private if the user chose that on the Import page', async () => {
  await addCodex('all')
  await openApp(node, '/import')
  await user.click(await screen.findByRole('checkbox', { name: /^Import as private/ }))
  await pasteChat()
  expect(await conversations()).toMatchObject([{ private: true }])
})

it('starts no import of a file that was dropped on another screen before it has named the readers', async () => {
  await addCodex('all')
  const routes: string[] = []
  await openApp(node, '/settings', {
    intercept(route, send) {
      routes.push(route)
      return send()
    },
  })
  const dataTransfer = { types: ['Files'], items: [], files: [new File(['[]'], 'conversations.json')] }
  fireEvent.drop(window, { dataTransfer })
  await shows(readsAll, await screen.findByRole('alertdialog', { name: 'conversations.json' }))
  await press('Cancel')
  await loaded()
  expect(routes.filter((route) => route.startsWith('POST /api/v1/imports'))).toEqual([])
})

it('names the readers before it imports an invite file that the system opened', async () => {
  await addCodex('all')
  await using ada = await socialNode({ handle: 'ada' })
  await ada.call('profile.set', { name: 'Ada' })
  const { invite } = await ada.call('shares.invite', { comment: 'Hello' })
  const { html } = await ada.call('shares.invite-file', { link: invite.link })
  const { bridge, calls, tell } = playDesktopApp({})
  await openApp(node, '/notes', { bridge })
  await waitFor(() => expect(calls.map(({ name }) => name)).toContain('commands.state'))
  tell({ type: 'invite-file', name: 'invite.html', html })
  await press('Only import')
  await shows(readsAll, await screen.findByRole('alertdialog', { name: 'invite.html' }))
  expect((await node.call('imports.list', {})).items).toEqual([])
})

it('does not claim in the first run that a chat stays on this computer if an assistant reads everything', async () => {
  await addCodex('all')
  await openApp(node, '/welcome?step=paste')
  await shows(readsAll)
  expect(document.body.textContent).not.toContain('It stays on this computer')
})

it('tells the user once about an entry that reads everything without their choice', async () => {
  await addCodex()
  await openApp(node, '/settings')
  await shows(readsAll)
  await press('Keep it that way')
  await hides(readsAll)
})

it('shows that a web chat is closed to an assistant that reads only sessions', async () => {
  await addCodex('sessions')
  await openApp(node, '/import')
  await pasteChat()
  await openApp(node, `/c/${(await conversations())[0]?.id}`)
  await shows('Closed to assistants')
})

it('shows that assistants can read a session, and when one did', async () => {
  await addCodex('sessions')
  const session = claudeSession(home)
  session.turn('Count the walnuts', 'There are nine.')
  const conversation = await session.importInto(node)
  await node.call('assistant.call', { name: 'Codex', reads: 'sessions', tool: 'read_conversation', input: { conversation } })
  await openApp(node, `/c/${conversation}`)
  await shows('Assistants can read this')
  await shows('Last read by an assistant:')
})
