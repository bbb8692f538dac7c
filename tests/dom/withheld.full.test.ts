/** A scheduled share that VIVIM holds back. */
import { afterAll, expect, it } from 'vitest'
import { DAY } from '../../node-core/contract/durations.ts'
import { done, hides, loaded, openApp, press, screen, shows, waitFor } from '../kit/dom/app.ts'
import { socialNode } from '../kit/nodes/social-node.ts'

const ada = await socialNode({ handle: 'ada' })
afterAll(() => ada.close())

it('is released by saving it again after its conversation was deleted', async () => {
  const { id: conversation } = await ada.call('library.capture', { title: 'Medlars', text: 'Pick them after the first frost.' })
  const { id } = await ada.call('shares.create', { items: [conversation], policy: { public: true, starts: Date.now() + DAY } })
  await ada.call('conversations.delete', { conversation })
  await openApp(ada, `/shares/${id}`)
  await shows('Held back: conversation deleted')

  await press('Edit')
  await loaded()
  await waitFor(() => expect(screen.getByRole('button', { name: 'Save' })).toHaveProperty('disabled', false))
  await press('Save')
  await done()
  await hides('Held back: conversation deleted')
  await shows('Scheduled')
})

it('labels a scheduled share “Scheduled” in its conversation, and not “Shared”', async () => {
  const { id: conversation } = await ada.call('library.capture', { title: 'Quinces', text: 'Bake them slowly.' })
  await ada.call('shares.create', { items: [conversation], policy: { public: true, starts: Date.now() + DAY } })
  await openApp(ada, `/c/${conversation}`)
  await shows('Scheduled · Public')
  await hides('Shared: Public')
})
