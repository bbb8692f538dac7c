/** The dialog that deletes a conversation, an import that leaves it out, and the links after a restore. */
import { generateKeyPairSync, randomBytes } from 'node:crypto'
import { afterAll, expect, it } from 'vitest'
import { didOf } from '../../node-core/crypto/ed25519.ts'
import { newPhrase } from '../../node-core/crypto/phrase.ts'
import { hides, loaded, openApp, press, screen, shows, user, within } from '../kit/dom/app.ts'
import { axeFindings } from '../kit/dom/axe.ts'
import { soon, until } from '../kit/mail/nodes.ts'
import { backUp } from '../kit/nodes/restores.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { plantedChat } from '../kit/social/planted-chat.ts'

const ada = await socialNode({ handle: 'ada' })
afterAll(() => ada.close())
const exists = (conversation: never) => ada.call('conversations.get', { conversation }).then(Boolean, () => false)

it('removes the copies that the user ticks, and no others', async () => {
  const planted = plantedChat('yak')
  const copy = await planted.saveLink(ada)
  const { conversation } = await planted.importInto(ada)
  await until(async () => (await ada.call('conversations.get', { conversation: copy })).archived)
  const share = async (title: string, more: object) =>
    (await ada.call('shares.create', { title, items: [conversation], ...more })).id
  const [revoked, kept] = [await share('First', { policy: { link: true } }), await share('Second', { policy: { link: true } })]
  await share('Unsent', { draft: true })

  await openApp(ada, `/c/${conversation}`)
  await press('Conversation options')
  await press(/^Delete/)
  const dialog = await screen.findByRole('alertdialog')
  for (const name of [/^First · Link · \w/, 'Unsent', /^How do I keep/])
    await user.click(await within(dialog).findByRole('checkbox', { name }))
  expect(await axeFindings(dialog)).toEqual([])
  await press('Delete permanently', dialog)
  await soon(() => exists(conversation as never)).toBe(false)
  expect(await exists(copy as never)).toBe(false)
  expect((await ada.call('shares.list', {})).items).toMatchObject([
    { id: kept, state: 'active' },
    { id: revoked, state: 'revoked' },
  ])
})

it('says that an import left a deleted conversation out, and brings it back from the same file', async () => {
  const planted = plantedChat('gnu')
  const { conversation } = await planted.importInto(ada)
  await ada.call('conversations.delete', { conversation })
  await openApp(ada, `/import/${(await planted.importInto(ada)).run}`)
  await shows('1 conversation that you had deleted was left out.')
  await press('Bring it back')
  await user.upload(document.querySelector('input[data-kind=files]') as HTMLElement, new File([planted.exported], 'chat.json'))
  await soon(() => exists(conversation as never)).toBe(true)
})

it('ends the offer to bring a conversation back once its file was dropped on the window', async () => {
  const planted = plantedChat('tapir')
  const { conversation } = await planted.importInto(ada)
  await ada.call('conversations.delete', { conversation })
  const { run } = await planted.importInto(ada)
  const { name } = await ada.call('imports.get', { import: run })
  await openApp(ada, `/import/${run}`)
  await press('Bring it back')
  const dataTransfer = { types: ['Files'], items: [], files: [new File([planted.exported], name)] }
  window.dispatchEvent(Object.assign(new window.Event('drop'), { dataTransfer }))
  await soon(() => exists(conversation as never)).toBe(true)
  await ada.node.idle()
  await openApp(ada, `/import/${run}`)
  await screen.findByRole('button', { name: 'Undo this import' })
  await loaded()
  expect(document.body.textContent).not.toContain('Bring it back')
})

it('says right after an upload that it left a deleted conversation out', async () => {
  const planted = plantedChat('okapi')
  await ada.call('conversations.delete', { conversation: (await planted.importInto(ada)).conversation })
  await openApp(ada, '/import')
  await user.upload(document.querySelector('input[data-kind=files]') as HTMLElement, new File([planted.exported], 'chat.json'))
  await shows('nothing new. 1 conversation that you had deleted was left out.')
})

it('warns a hosted user who signs out of their only device, but not the node’s owner', async () => {
  const { code } = await ada.call('hosting.create-invite', {})
  const { did } = await ada.call('hosting.sign-up', { code, phrase: newPhrase(randomBytes) })
  for (const account of [ada.did, did]) {
    await openApp({ url: ada.url, call: ada.client(account).call }, '/settings/devices')
    await press('Sign out of this browser')
    await loaded()
    expect(/only device/.test((await screen.findByRole('alertdialog')).textContent)).toBe(account === did)
  }
})

it('asks about the links and phones that a restore brought back', async () => {
  const device = didOf(generateKeyPairSync('ed25519').publicKey)
  await ada.call('devices.grant', { device, name: 'Pixel', kind: 'phone', capabilities: ['read'], encryption: 'A'.repeat(43) })
  await using backup = await backUp(ada)
  await backup.restore()
  await openApp(ada, '/shares')
  await shows('Closed since the restore')
  await openApp(ada, '/restore/finish')
  await shows(/no new readers.*Second/)
  await press('Confirm the rest')
  await hides('Check what the backup brought back')
  await shows('Refused since the restore')
  expect(screen.queryByText(/was added to your account/)).toBeNull()
  await press('Confirm Pixel')
  await hides('Phones and browsers from the backup')
  await openApp(ada, '/shares')
  await loaded()
  expect(screen.queryByText('Closed since the restore')).toBeNull()
})
