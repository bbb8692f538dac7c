/** A restore while mail waits, with the built program and a real mail relay. */
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { testFolder } from '../../kit/cleanup.ts'
import { connectedToMail, exchanged, mailMachine, soon } from '../../kit/mail/nodes.ts'
import { mailRelay } from '../../kit/mail/relay.ts'
import { noisePicture } from '../../kit/network/public-network.ts'
import { userOn } from '../../kit/nodes/process-node.ts'
import { requires } from '../../kit/requires.ts'
import { textsOn } from '../simulator/computer-world.ts'

it('gets a large share and a message that waited during a restore once their sender returns', {
  timeout: 300_000,
}, async (context) => {
  await requires(context, 'mail')
  await using relay = await mailRelay()
  // That address cannot be reached, so friends have only mail.
  const settings = { mail: true, publicUrl: 'https://127.0.0.1:1' }
  await using ada = await userOn(await mailMachine([relay]), 'ada', undefined, settings)
  await using lost = await userOn(await mailMachine([relay]), 'bo', undefined, settings)
  for (const node of [ada, lost]) await connectedToMail(node, 1)
  await lost.call('people.follow', { who: await ada.invite() })
  await ada.call('people.follow', { who: await lost.invite() })
  for (const node of [ada, lost, ada, lost]) await exchanged(node, [relay])
  const folder = testFolder()
  const { path } = await lost.call('backups.create', { path: folder })
  await writeFile(join(folder, 'phrase'), (await lost.call('account.phrase', {})).phrase)
  await lost.stop()

  const picture = noisePicture()
  const { blob } = await ada.upload('shares.add-picture', {}, picture)
  const { id: post } = await ada.call('shares.create', { comment: 'Large', pictures: [{ blob }], policy: { people: [lost.did] } })
  await ada.call('chats.send', { chat: (await ada.call('chats.open', { who: lost.did })).id, text: 'Small' })
  await soon(async () => (await ada.call('shares.get', { share: post })).delivery?.state).toBe('on-its-way')
  await exchanged(ada, [relay])
  await ada.stop()

  const machine = await mailMachine([relay])
  await machine.done(['restore', path, '--phrase-file', join(folder, 'phrase')])
  await using bo = await userOn(machine, 'bo', undefined, settings)
  await soon(async () => (await bo.call('reconcile.status', {})).awaited).toMatchObject([{ id: ada.did }])
  expect(await textsOn(bo)).toEqual([])

  await ada.start()
  await soon(() => textsOn(bo)).toEqual(['Large', 'Small'])
  await soon(async () => (await ada.call('shares.get', { share: post })).delivery?.state).toBe('delivered')
  await ada.stop()
  expect((await bo.download('posts.file', { post, index: 0 })).equals(picture)).toBe(true)
  expect((await bo.call('reconcile.status', {})).awaited).toEqual([])
})
