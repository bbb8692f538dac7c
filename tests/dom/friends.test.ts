/** Becoming friends, and what a friend's feed shows. */
import { afterAll, expect, it } from 'vitest'
import { fill, hides, openApp, press, screen, shows, user, waitFor, within } from '../kit/dom/app.ts'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { follow } from '../kit/social/feed.ts'

const all = await Promise.all(['ada', 'bo', 'cy'].map((handle) => socialNode({ handle })))
const [ada, bo, cy] = all
afterAll(() => Promise.all(all.map((node) => node.close())))
await bo.call('invites.accept', { text: (await ada.call('invites.create', {})).link })
await settled(...all)
await follow(bo, cy)

it('opens People on friends, without those who do not follow back', async () => {
  await openApp(bo, '/people')
  screen.getByRole('button', { name: 'Friends', pressed: true })
  await shows('@ada')
  await hides('@cy')
  await press(/^Following/)
  await shows('@cy')
})

it('focuses the paste field in the first run', async () => {
  await openApp(cy, '/welcome?step=backup')
  await press('Back')
  await waitFor(() => expect(document.activeElement).toBe(screen.getByRole('textbox')))
})

it('says a pasted chat’s first line once on its card, with a chip for a hidden detail', async () => {
  await openApp(ada, '/welcome?step=paste')
  await fill(
    screen.getByRole('textbox'),
    'You said:\nWhere do I order rye?\n\nChatGPT said:\nWrite to mill@mail.example.org today.',
  )
  await press('Add to library')
  await user.click(await screen.findByRole('checkbox', { name: 'All my friends' }))
  await press('Share', screen.getByRole('dialog'))
  await screen.findByRole('link', { name: 'Manage' })
  await settled(...all)
  await openApp(bo, '/feed')
  const card = await screen.findByRole('article')
  expect(card.textContent.match(/Where do I order rye/g)).toHaveLength(1)
  expect(within(card).getByText('[redacted email]').parentElement.dataset['label']).toBe('email')
})

it('asks to connect before it accepts an invite on an unconnected node', async () => {
  await using home = await socialNode({ handle: 'di', settings: { allowLoopbackPeers: false } })
  const requests: string[] = []
  await openApp(home, '/people', {
    // The node must not join the public network, so the request to connect is answered here.
    async intercept(route, send) {
      if (!/^(?!GET).*\/(?:network|invites\/accept)$/.test(route)) return await send()
      requests.push(route.replace(/.*\//, ''))
      return route.includes('network') ? Response.json(await home.call('network.status', {})) : await send()
    },
  })
  await press('Add a friend')
  await fill(screen.findByLabelText(/^Got an invite/), (await cy.call('invites.create', {})).link)
  await press('Accept invite')
  await shows('Accepting connects VIVIM over the internet.')
  expect(screen.queryByRole('alert')).toBeNull()
  expect(requests).toEqual(['accept'])
  await press('Connect and accept')
  await expect.poll(() => requests.slice(-2)).toEqual(['network', 'accept'])
})
