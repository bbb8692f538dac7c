/** Consent, edits and saved posts. `e2e/sharing` has the journey from a circle to a reply. */
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { testFolder } from '../kit/cleanup.ts'
import { fill, hides, openApp, press, screen, shows, user, within } from '../kit/dom/app.ts'
import { axeFindings } from '../kit/dom/axe.ts'
import { zipOf } from '../kit/exports/zip.ts'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { circleOf, feedIds, follow, publish } from '../kit/social/feed.ts'

const all = await Promise.all(['ada', 'bo', 'cy'].map((handle) => socialNode({ handle })))
const [ada, bo, cy] = all
afterAll(() => Promise.all(all.map((node) => node.close())))
await ada.call('profile.set', { name: 'Ada' })
await cy.call('profile.set', { name: 'Cy' })
await follow(cy, ada)
const circle = await circleOf(ada, 'Travellers', [bo])

const feedOfBo = async () => (await bo.call('feed.list', {})).items.map(({ text }) => text).join()

it('withholds a post until the user it mentions consents, and removes it when consent is withdrawn', async () => {
  await openApp(ada, '/feed')
  await press('New post')
  const dialog = await screen.findByRole('dialog')
  await fill(within(dialog).findByRole('textbox', { name: 'Your post' }), `Planned with @${cy.address}`)
  await user.click(await within(dialog).findByRole('checkbox', { name: /Travellers/ }))
  await shows('Cy will see this', dialog)
  await press('Share', dialog)
  await shows('Waiting for consent')

  // The answers never arrive, so only the live stream changes the button.
  await openApp(cy, '/notifications', {
    intercept: (route, send) => (/^(?!GET).*consents/.test(route) ? send().then(() => new Promise(() => {})) : send()),
  })
  await screen.findByRole('button', { name: 'Give consent' })
  expect(await axeFindings(screen.getByRole('main'))).toEqual([])
  await settled(...all)
  expect(await feedOfBo()).not.toContain('Planned with')
  await press('Give consent')
  await expect.poll(feedOfBo).toContain('Planned with')
  await press('Withdraw consent')
  await expect.poll(feedOfBo).not.toContain('Planned with')
})

it('offers a post that arrives in an open feed, and removes it when it is revoked', async () => {
  const first = await publish(ada, 'Take the tram', { circles: [circle] })
  await expect.poll(() => feedIds(bo)).toContain(first)
  await openApp(bo, '/feed')
  await shows('Take the tram')
  const share = await publish(ada, 'Take the ferry', { circles: [circle] })
  await press('1 new post')
  await shows('Take the ferry')
  await ada.call('shares.revoke', { share })
  await hides('Take the ferry')
})

it('saves an edit of a share whose only audience is an unused invite', async () => {
  const { id } = await ada.call('shares.invite', { comment: 'With a tpyo' })
  await openApp(ada, `/shares/${id}`)
  await press('Edit')
  const dialog = await screen.findByRole('dialog')
  await fill(within(dialog).findByRole('textbox', { name: 'Your post' }), 'Without a typo')
  await press('Save', dialog)
  await screen.findByRole('link', { name: 'Manage' })
  expect(await ada.call('shares.get', { share: id })).toMatchObject({ summary: 'Without a typo', noRecipients: 'invited' })
})

it('shows the author’s name for a saved post whose messages have no author names', async () => {
  const savedFrom = { post: 'gone', author: ada.did, handle: ada.address }
  const messages = [{ id: 'm0', parent: null, role: 'user', parts: [{ type: 'text', text: 'Which tram?' }] }]
  const counts = { conversations: 1, documents: 0, messages: 1, notes: 0, blobs: 0 }
  const path = join(testFolder(), 'saved.zip')
  const files = {
    'vivim-export.json': { format: 'vivim-export', version: 1, exported: 0, counts, incomplete: [] },
    'conversations/a.json': { source: 'vivim', key: 'a', title: 'Trams', messages, extra: { savedFrom } },
  }
  await writeFile(path, await zipOf(files))
  await bo.call('imports.open', { paths: [path] })
  const conversations = async () => (await bo.call('conversations.list', {})).items
  await expect.poll(conversations).toHaveLength(1)
  await openApp(bo, `/c/${(await conversations())[0].id}`)
  await within((await screen.findByText('Which tram?')).closest('article')).findByText('Ada')
})
