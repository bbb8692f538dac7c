/** The list of problems in the window. */
import { expect, it } from 'vitest'
import { forTest } from '../kit/cleanup.ts'
import { hides, openApp, press, screen, shows, user } from '../kit/dom/app.ts'
import { backUp } from '../kit/nodes/restores.ts'
import { settled, socialNode } from '../kit/nodes/social-node.ts'

it('leads from a held member list to the choice to send anyway', async () => {
  const [ada, bo] = [forTest(await socialNode({ handle: 'ada' })), forTest(await socialNode({ handle: 'bo' }))]
  await bo.call('people.follow', { who: await ada.invite() })
  await settled(ada, bo)
  const { id: circle } = await ada.call('circles.create', { name: 'Weavers' })
  await ada.call('circles.invite', { circle, who: bo.did })
  await settled(ada, bo)
  await bo.call('circles.accept', { circle })
  await settled(ada, bo)
  await bo.stop()
  await forTest(await backUp(ada)).restore()

  await openApp(ada, '/')
  await press(/\d problem/)
  await shows('Nothing is sent to “Weavers”')
  await user.click(await screen.findByRole('link', { name: 'Show details' }))
  await press('Send anyway')
  await hides('Nothing is sent to')
  expect((await ada.call('reconcile.status', {})).held).toEqual([])
})

it('names a new release when nothing else is wrong', async () => {
  const node = forTest(await socialNode())
  await node.call('library.capture', { text: 'More water' })
  await node.context.problems.report(node.did, { kind: 'new-release', subject: '9.0.0' })
  await openApp(node, '/')
  await press(/\d problem/)
  await shows('VIVIM 9.0.0 is available.')
})
