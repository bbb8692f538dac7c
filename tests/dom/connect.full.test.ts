/** Settings' “Connect Claude or ChatGPT”. */
import { afterAll, beforeAll, expect, it } from 'vitest'
import { openApp, screen, user, waitFor, within } from '../kit/dom/app.ts'
import { type ConnectorNode, connectorNode, RESOURCE } from '../kit/nodes/connector-node.ts'
import { socialNode } from '../kit/nodes/social-node.ts'

let world: ConnectorNode
beforeAll(async () => {
  world = await connectorNode()
})
afterAll(() => world[Symbol.asyncDispose]())

const press = async (name: string, place = screen) => await user.click(await place.findByRole('button', { name }))
async function enter(number: string): Promise<void> {
  const field = await screen.findByRole('textbox', { name: 'Number' })
  await user.clear(field)
  await user.type(field, `${number}{Enter}`)
}

it('leads to getting a web address if the node has none', async () => {
  await using node = await socialNode()
  await openApp(node, '/settings/api')
  await press('Connect Claude or ChatGPT')
  await screen.findByText(/needs a lasting web address first/)
  expect(screen.queryByRole('button', { name: 'Start' })).toBeNull()
  await press('Get a web address')
  await screen.findByRole('dialog', { name: 'Get a web address' })
  await screen.findByRole('radio', { name: /a lasting address/ })
  expect(screen.queryByRole('radio', { name: /a temporary address/ })).toBeNull()
})

it('says that an app is connected only once it has used its code', async () => {
  await openApp(world.node, '/settings/connect')
  await screen.findByText(/If a proxy or CDN handles HTTPS/)
  await press('Start')
  await screen.findByText(RESOURCE)
  const page = world.pageAt(world.authorizeUrl())
  const { number } = await page()
  await enter(number.replace(/^\d/, (digit) => (Number(digit) + 1) % 10))
  await screen.findByText(/No waiting request has this number/)
  // As an Arabic keyboard types it.
  await enter(number.replace(/\d/g, (digit) => '٠١٢٣٤٥٦٧٨٩'[digit]))
  await within(await screen.findByRole('dialog')).findByText('claude.ai')
  await user.click(screen.getByRole('radio', { name: /Everything that is not private/ }))
  await press('Allow')
  await screen.findByText(/^Approved. Go back/)

  await world.redeem(new URL((await page()).redirect))
  await screen.findByText(/^Claude \(claude.ai\) is connected/)
  expect((await world.node.call('tokens.list', {})).items).toMatchObject([{ reads: 'all', scopes: ['read'] }])
  await press('Turn off')
  await press('Turn off', within(await screen.findByRole('alertdialog')))
  await waitFor(() => expect(screen.queryByText('Connected apps')).toBeNull())
  expect(screen.queryByText(/^Approved. Go back/)).toBeNull()
  expect((await world.node.call('tokens.list', {})).items).toEqual([])
})

it('shows an app’s name as text, and sends it away if the user refuses', async () => {
  const [client_id, redirect_uri, client_name] = ['https://app.example/client', 'https://app.example/back', '<b>Claude</b>']
  world.documents.set(client_id, { client_id, client_name, redirect_uris: [redirect_uri] })
  await openApp(world.node, '/settings/connect')
  await press('Start')
  await screen.findByText(RESOURCE)
  const page = world.pageAt(world.authorizeUrl({ client_id, redirect_uri }))
  await enter((await page()).number)
  const dialog = within(await screen.findByRole('dialog'))
  for (const shown of [client_name, 'app.example']) dialog.getByText(shown)
  await press('Refuse')
  await waitFor(async () => expect((await page()).redirect).toContain('error=access_denied'))
})

it('warns that an app cannot recall what it saves only while it is limited to coding sessions', async () => {
  await world.node.call('connectors.open', {})
  await openApp(world.node, '/settings/connect')
  await enter((await world.pageAt(world.authorizeUrl())()).number)
  const warning = /cannot recall the chats that it saves/
  await user.click(await screen.findByRole('checkbox', { name: /^Let it save chats/ }))
  await screen.findByText(warning)
  await user.click(screen.getByRole('radio', { name: /Everything that is not private/ }))
  expect(screen.queryByText(warning)).toBeNull()
})
