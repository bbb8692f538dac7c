/** One account on several nodes: concurrent keys, promotion, revocation and restore. The tests build on each other. */
import { afterAll, beforeAll, expect, it } from 'vitest'
import { z } from 'zod'
import { systemClock, systemRandom } from '../../../node-core/adapters/clock.ts'
import { restoreBackup } from '../../../node-core/app/restore/restore.ts'
import { testFolder } from '../../kit/cleanup.ts'
import { longPoll } from '../../kit/nodes/paired-nodes.ts'
import { pairedWith } from '../../kit/nodes/restores.ts'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { echo, type MessagingNode, text, withMessaging } from '../../kit/social/messaging.ts'

const machine = { clock: systemClock, random: systemRandom, device: { name: 'server', kind: 'server' } } as const
let laptop: MessagingNode
let server: MessagingNode
let bob: MessagingNode
beforeAll(async () => {
  ;[laptop, bob] = await Promise.all([socialNode().then(withMessaging), socialNode({ handle: 'bob' }).then(withMessaging)])
  server = await socialNode({ prepare: pairedWith(laptop, machine.device) }).then(withMessaging)
})
afterAll(() => Promise.all([laptop, server, bob].map((node) => node.close())))

const homes = () => Promise.all([laptop, server].map(({ delivery, did }) => delivery.isHome(did)))
const knownToBob = () => bob.delivery.contact(bob.did, laptop.did)
const pointsAt = (node: MessagingNode) => expect.poll(async () => (await knownToBob())?.urls, longPoll).toEqual([node.url])
/** Without deduplication, a message that was sent again would show. */
const forgetSeen = () => bob.context.writer.execute([{ sql: 'DELETE FROM delivery_seen', parameters: [] }])

/** Whether the node has the private key for a card. */
async function hasKeyOf({ context, did }: MessagingNode, card: { key: Uint8Array } | undefined) {
  const keys = await context.records(did).all({ name: 'delivery.key', schema: z.unknown() })
  return keys.some(({ key }) => key === Buffer.from(card?.key ?? []).toString('base64url'))
}

it('refuses to create an invite, and answers 404 at /.well-known/vivim, while the account has no profile', async () => {
  expect(await laptop.context.reader.all("SELECT 1 FROM event WHERE type LIKE 'social.%'")).toEqual([])
  expect((await fetch(`${laptop.url}/.well-known/vivim`)).status).toBe(404)
  await expect(laptop.invite()).rejects.toMatchObject({ code: 'profile-needed' })
})

it('delivers to only one of an account’s two nodes when both enabled messaging while disconnected from each other', async () => {
  const activate = ({ context, delivery, did }: MessagingNode) =>
    context.records(did).update((batch) => delivery.activate(batch, did))
  await server.stop()
  await activate(laptop)
  await bob.resolve(await laptop.invite())
  const known = await knownToBob()
  await laptop.stop()
  await server.start()
  await activate(server)
  await laptop.start()
  server.node.syncNow()
  await expect.poll(homes, longPoll).toEqual([false, true])
  await expect.poll(() => hasKeyOf(server, known), longPoll).toBe(true)
  await bob.send('to the old address', laptop.did)
  await settled(bob)
  expect([laptop.received, server.received]).toEqual([[], ['to the old address']])
})

it('sends only undelivered messages when another of an account’s nodes becomes the one that delivers its messages', async () => {
  await laptop.resolve(await bob.invite())
  await laptop.send('history', bob.did)
  expect(await laptop.delivery.request(laptop.did, bob.did, echo, 'asked')).toBe('asked')
  await settled(laptop, server)
  await pointsAt(server)
  await forgetSeen()
  await server.stop()
  await laptop.send('waiting', bob.did)
  expect(await laptop.call('delivery.set-home', {})).toMatchObject({ here: true })
  await settled(laptop)
  await pointsAt(laptop)
  await server.start()
  await expect.poll(homes, longPoll).toEqual([true, false])
  expect(bob.received.splice(0)).toEqual(['history', 'waiting'])
})

it('rotates the account’s messaging key when a device is revoked, and contacts then refuse that device', async () => {
  const { device } = server.context.accountOf(server.did)
  const before = await knownToBob()
  await server.stop()
  await laptop.call('devices.revoke', { device })
  await expect.poll(async () => (await knownToBob())?.key, longPoll).not.toEqual(before?.key)
  await bob.resolve(await laptop.invite())
  await laptop.stop()
  await server.start()
  expect(await hasKeyOf(server, await knownToBob())).toBe(false)
  await server.call('delivery.set-home', {})
  await expect(server.delivery.request(server.did, bob.did, echo, 'stolen')).rejects.toMatchObject({ code: 'proof-invalid' })
  for (const date of [0, Date.now(), Number.MAX_SAFE_INTEGER]) {
    const statement = await server.delivery.sign(server.did, text, 'stolen', date)
    await expect(bob.delivery.verify(bob.did, text, statement)).rejects.toMatchObject({
      detail: 'The signing device was revoked.',
    })
  }
  await pointsAt(laptop)
  await server.stop()
  await laptop.start()
})

it('sends only the messages that were still undelivered once the restore of a backup on a new node is confirmed', async () => {
  const folder = testFolder()
  await settled(laptop)
  await forgetSeen()
  await bob.stop()
  await laptop.send('unsent', bob.did)
  const statement = await laptop.delivery.sign(laptop.did, text, 'by the lost node')
  const { phrase } = await laptop.call('account.phrase', {})
  const { path } = await laptop.call('backups.create', { path: folder })
  await laptop.stop()
  await bob.start()
  await using restored = await socialNode({
    prepare: (dataDirectory, keychain) => restoreBackup(path, { ...machine, dataDirectory, keychain, phrase }),
  }).then(withMessaging)
  await pointsAt(restored)
  await settled(restored)
  expect(bob.received).toEqual([])
  await restored.call('shares.keep-links', {})
  await settled(restored)
  expect(bob.received).toEqual(['unsent'])

  const check = () =>
    bob.delivery.verify(bob.did, text, statement).then(
      () => 'valid',
      ({ code }) => code,
    )
  expect(await check()).toBe('valid')
  await restored.call('account.succeed', { phrase, keep: [] })
  await expect.poll(check, longPoll).toBe('proof-invalid')
  await bob.send('welcome back', laptop.did)
  await settled(bob)
  expect(restored.received).toEqual(['welcome back'])
})
